//! Tests near misses of the cases in `tests/data/commands/check/files`.

use krabka_format_tests::storage::run_in_copy;

const FIX_PORT: &str = "sed -i s/9094/9093/ compose.yaml;";

#[track_caller]
fn assert_after(case: &str, setup: &str, exit: i64, text: &str) {
    run_in_copy(
        &format!("commands/check/files/{case}"),
        setup,
        "check --strict --ignore too-few-brokers .",
    )
    .assert_output(exit, text);
}

#[test]
fn follows_the_steps_of_the_image() {
    for (edit, exit, text) in [
        ("", 0, "1 node checked"),
        (
            "s,exec .*,kafka-server-start /etc/kafka/kafka.properties,",
            0,
            "1 node checked",
        ),
        ("s/--ignore-formatted//", 3, "[already-formatted]"),
        (
            "/kafka-storage/d",
            4,
            "how the log directories get formatted",
        ),
        ("/configure/d", 4, "replaces the start script"),
        ("2a export KAFKA_NODE_ID=2", 4, "the image's steps"),
    ] {
        assert_after(
            "image-steps-a",
            &format!("{FIX_PORT} sed -i '{edit}' up.sh;"),
            exit,
            text,
        );
    }
}

#[test]
fn a_separate_format_can_found_a_dynamic_quorum() {
    let setup = "sed -i 's/VOTERS: .*/BOOTSTRAP_SERVERS: events:9093/' compose.yaml;
        sed -i 's/ format / format --standalone /' up.sh;";
    assert_after("image-steps-a", setup, 0, "1 node checked");
}

#[test]
fn an_edit_between_the_steps_withholds_the_error_but_a_format_flag_does_not() {
    let edit = "sed -i '2a cat /more >>/etc/kafka/kafka.properties' up.sh;";
    assert_after("image-steps-a", edit, 4, "cannot analyse");
    let flag = "sed -i 's/ format / format --release-version 4.0 /' up.sh;";
    assert_after("image-steps-a", flag, 3, "[listener-mismatch]");
}

#[test]
fn a_guard_is_not_checked_until_its_file_exists() {
    assert_after("image-steps-b", FIX_PORT, 4, "gets past this test");
    assert_after(
        "image-steps-b",
        &format!("{FIX_PORT} touch keys/ready;"),
        0,
        "1 node checked",
    );
}

#[test]
fn only_a_volume_that_another_container_fills_may_supply_a_key() {
    let no_id = "sed -i /KAFKA_NODE_ID/d events.yaml;";
    let init = "echo '      initContainers: [{name: fill, image: tool, \
        volumeMounts: [{name: settings, mountPath: /out}]}]' >>events.yaml;";
    assert_after("empty-config-mount-a", no_id, 2, "node.id");
    assert_after(
        "empty-config-mount-a",
        &format!("{no_id}{init}"),
        4,
        "may set more keys",
    );
    assert_after("empty-config-mount-a", init, 3, "[node-id-repeated]");
}

#[test]
fn a_name_that_no_file_above_defines_is_an_error() {
    assert_after("overlay-below-a", "", 4, "only together with another file");
    let setup = "sed -i '/depends_on/s/events/event/' grow/compose.yaml;";
    assert_after(
        "overlay-below-a",
        setup,
        2,
        "Compose refuses the service event,",
    );
}

#[test]
fn only_confluent_server_has_the_keys_of_its_vendor() {
    for (edit, text) in [
        ("s/cp-server/cp-kafka/", "Correct the name"),
        ("s/LDAP_USER/DIRECTORY_USER/", "the effect of the variable"),
        (
            "s/ADVERTISED_LISTENERS.*/&\\n      KAFKA_INTER_BROKER_LISTENER_NAM: A/",
            "Correct the name",
        ),
    ] {
        assert_after(
            "vendor-keys-a",
            &format!("sed -i '{edit}' compose.yaml;"),
            4,
            text,
        );
    }
}

#[test]
fn a_worker_that_also_starts_a_node_is_not_checked() {
    let setup = r"sed -i 's,exec ,/opt/kafka/bin/kafka-server-start.sh /a \& ,' compose.yaml;";
    assert_after("connect-worker-a", setup, 4, "worker: not checked");
}

#[test]
fn an_unread_variable_may_override_a_mounted_file() {
    let file = r"mkdir conf; printf '%s\n' node.id=1 process.roles=controller listeners=C://:9093 \
        controller.listener.names=C controller.quorum.voters=1@events:9094 \
        >conf/old-name.properties;";
    assert_after("missing-config-a", file, 3, "[listener-mismatch]");
    let setup = format!("{file} echo '    env_file: node.env' >>compose.yaml;");
    assert_after("missing-config-a", &setup, 4, "node.env cannot be read");
}
