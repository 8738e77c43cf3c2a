//! Tests what fails `check` without a flag (INV-12), and what must pass.

use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

use krabka_format_tests::storage::run_in_copy;

const AUTHORIZER: &str =
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

/// `node ID [LINE…]` prints the file of one of three controllers, and `login USER` its PLAIN login.
const FUNCTIONS: &str = r#"
node() {
    printf '%s\n' process.roles=controller node.id=$1 listeners=CONTROLLER://c$1:9093 log.dirs=/data \
        controller.listener.names=CONTROLLER controller.quorum.voters=1@c1:9093,2@c2:9093,3@c3:9093 "${@:2}"
}
login() {
    printf '%s\n' listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT sasl.enabled.mechanisms=PLAIN \
        sasl.mechanism.controller.protocol=PLAIN
    echo "listener.name.controller.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule" \
        "required username=$1 password=w user_u1=w user_u2=w user_u3=w;"
}
put() { mkdir -p "$1"; cat >"$1/server.properties"; }
cluster() { for n in 1 2 3; do node $n "$@" | put c$n; done; }
"#;

fn run(setup: &str, command: &str) -> ScriptOutput {
    KafkaHome::without_jars().bash(&format!("{FUNCTIONS}\n{setup}\n{command} 2>&1"))
}

/// Both programs must give the same answer.
#[track_caller]
fn assert_check(setup: &str, flags: &str, exit: i64, text: &str) {
    for program in ["krabka-format", "kafka-storage"] {
        let output = run(setup, &format!("{program} check {flags}"));
        assert!(
            output.exit == exit && output.stdout.contains(text),
            "{setup}: {output:?}"
        );
    }
}

#[test]
fn the_reported_cases_have_their_answers() {
    let check = |case: &str| run_in_copy(&format!("commands/check/files/{case}"), "", "check .");
    check("far-script-a").assert_output(3, "metal/two/server.properties:");
    check("variants-merged-a").assert_output(0, "6 nodes checked: no errors found");
    check("empty-item-a").assert_output(4, "pass --kafka-version");
}

#[test]
fn the_last_line_says_how_to_accept_a_node_without_a_verdict() {
    for file in [
        "echo 'services: {k: {image: example/kafka:1, environment: {KAFKA_NODE_ID: 1}}}' >compose.yaml",
        "echo 'services: {k: {image: apache/kafka:4.3.1, env_file: absent.env}}' >compose.yaml",
        "node '{{ id }}' >server.properties.j2",
        "printf 'broker.id=1\\nzookeeper.connect=z\\n' >old.properties",
        "printf 'apiVersion: kafka.strimzi.io/v1\\nkind: Kafka\\nmetadata: {name: k}\\nspec: {}\\n' >k.yaml",
        "cluster; node 1 log.dirs=/a,/b, | put c1",
    ] {
        for setup in [file.to_owned(), format!("cluster; {file}")] {
            assert_check(&setup, ".", 4, "--ignore");
            let output = run(&setup, "krabka-format check .");
            let last = output.stdout.lines().last().unwrap();
            let flag = last
                .split("--ignore ")
                .nth(1)
                .unwrap()
                .trim_end_matches('.');
            assert_check(&setup, &format!("--ignore {flag} ."), 0, "ignored");
        }
    }
}

#[test]
fn a_partial_gap_fails_only_with_strict() {
    for setup in ["node 1 | put c1", "cluster; ln -s absent old.properties"] {
        assert_check(setup, ".", 0, "not checked");
        assert_check(setup, "--strict .", 4, "--strict");
    }
}

#[test]
fn only_a_hook_passes_without_a_node() {
    let setup = "echo 'a: {{ b }}' >kafka-client.yaml; ln -s absent b.yaml";
    for (command, exit) in [
        ("kafka-storage check .", 0),
        ("kafka-storage check --each kafka-client.yaml", 0),
        ("kafka-storage check kafka-client.yaml", 4),
        ("krabka-format check .", 4),
    ] {
        run(setup, command).assert_output(exit, "No node was checked");
    }
}

#[test]
fn a_value_that_only_some_versions_refuse_needs_a_version() {
    for line in [
        "log.dirs=/a,",
        "log.segment.bytes=4000",
        "controller.listener.names=CONTROLLER,",
    ] {
        let setup = format!("cluster {line}");
        assert_check(&setup, ".", 4, "pass --kafka-version");
        assert_check(&setup, "--kafka-version 3.9.1 .", 0, "no errors");
        assert_check(&setup, "--kafka-version 4.3.1 .", 2, "error");
    }
    assert_check("cluster log.dirs=/a, num.io.threads=many", ".", 2, "many");
}

#[test]
fn a_mistake_that_opens_a_node_or_moves_its_data_is_an_error() {
    let class = AUTHORIZER.split_once('=').unwrap().1;
    for (line, exit) in [
        (&*format!("authorizer.class={class}"), 3),
        ("authorizer.class.nam=com.example.Authorizer", 3),
        ("ssl.client_auth=required", 3),
        ("metadata.log.dirs=/metadata", 3),
        ("'log.dirs=\"/data\"'", 3),
        ("log.dris=/other", 0),
        ("num.partition=3", 0),
        ("authoriser.class.name=", 0),
    ] {
        let text = if exit == 0 { "no errors" } else { "3 errors" };
        assert_check(&format!("cluster {line}"), ".", exit, text);
    }
    assert_check(
        "cluster; sed -i s/log.dirs/log.dris/ c2/*",
        ".",
        3,
        "1 error",
    );
}

#[test]
fn voters_need_a_majority_that_authorizes_one_of_them() {
    for (lists, exit) in [
        (["u1;User:u2;User:u3"; 3], 0),
        (["u2;User:u3", "u1;User:u3", "u1;User:u2"], 0),
        (["u1", "u1", "u3"], 0),
        (["u1", "u2", "u3"], 2),
        (["admin"; 3], 2),
    ] {
        let node = |(n, list)| {
            format!(
                "{{ node {n} {AUTHORIZER} 'super.users=User:{list}'; login u{n}; }} | put c{n}\n"
            )
        };
        let setup: String = (1..).zip(lists).map(node).collect();
        assert_check(
            &setup,
            ".",
            exit,
            if exit == 0 {
                "no errors"
            } else {
                "elect no leader"
            },
        );
    }
    assert_check(
        "for n in 1 2 3; do { node $n; login other; } | put c$n; done",
        ".",
        3,
        "own login",
    );
}

#[test]
fn versions_of_a_file_are_one_node_but_a_copy_with_its_id_is_not() {
    let versions = "for n in 1 2 3; do node $n | put c$n/a; node $n | put c$n/b; done";
    for (setup, exit, text) in [
        (versions.to_owned(), 0, "6 nodes"),
        (
            format!("{versions}; sed -i s/9093/9094/g */b/*"),
            0,
            "6 nodes",
        ),
        (format!("{versions}; rm -r c3/b"), 0, "5 nodes"),
        (format!("{versions}; sed -i s/3@c3/3@c4/ c2/b/*"), 3, "c2/b"),
        ("cluster; node 2 | put c2/old".to_owned(), 0, "4 nodes"),
        (
            "cluster; sed -i s/id=2/id=1/ c2/*".to_owned(),
            3,
            "node-id-repeated",
        ),
        ("cluster; cp c1/* c2".to_owned(), 3, "node-id-repeated"),
    ] {
        assert_check(&setup, ".", exit, text);
    }
}
