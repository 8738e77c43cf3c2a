//! Tests the handling of the default passwords in Bitnami's image. Its `kafka-env.sh` has them in
//! 4.1, but not in 4.3.

use krabka_format_tests::storage::{KafkaHome, ScriptOutput};

const SASL: &str = "KAFKA_CFG_PROCESS_ROLES=broker,controller KAFKA_CFG_NODE_ID=1 \
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER \
    KAFKA_CFG_LISTENERS=INTERNAL://:1,OUT://:2,CONTROLLER://:3 \
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=INTERNAL:SASL_PLAINTEXT,OUT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT \
    KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN \
    KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN";

const VARIABLES: [&str; 3] = [
    "KAFKA_INTER_BROKER_PASSWORD",
    "KAFKA_CONTROLLER_PASSWORD",
    "KAFKA_CLIENT_PASSWORDS",
];

fn properties(home: &KafkaHome, variables: &str) -> ScriptOutput {
    let command = "kafka-storage properties --from-environment --image bitnami --output -";
    home.bash(&format!("{SASL} {variables} {command}"))
}

/// The other commands examine what the image's own script would write.
#[test]
fn notes_each_default_password_of_the_image() {
    let command = "kafka-storage info --from-environment --image bitnami";
    let output = KafkaHome::with_version("4.1.1").bash(&format!("{SASL} {command}"));
    for name in VARIABLES {
        let note = format!("{name} is not set, so a login uses");
        assert_eq!(output.stderr.matches(&note).count(), 1, "{output:#?}");
    }
}

#[test]
fn writes_no_default_password() {
    for home in [
        KafkaHome::with_version("4.1.1"),
        KafkaHome::with_version("4.2.0"),
        KafkaHome::with_version("4.3.1"),
        KafkaHome::without_jars(),
    ] {
        let output = properties(&home, "");
        for name in VARIABLES {
            output.assert_output(0, &format!("{name} is not set, and only images up to"));
        }
        for login in ["password", "user_", "\"bitnami\""] {
            assert!(!output.stdout.contains(login), "{output:#?}");
        }
    }
}

#[test]
fn adds_no_client_to_the_logins_of_brokers() {
    let output = properties(
        &KafkaHome::with_version("4.3.1"),
        "KAFKA_INTER_BROKER_PASSWORD=b",
    );
    output.assert_output(0, r#"required username="user" password="b" user_user="b";"#);
}

#[test]
fn has_no_note_if_variables_set_the_logins() {
    let passwords = "KAFKA_INTER_BROKER_PASSWORD=b KAFKA_CLIENT_USERS=u KAFKA_CLIENT_PASSWORDS=p";
    for version in ["4.1.1", "4.3.1"] {
        for controllers in [
            "KAFKA_CONTROLLER_PASSWORD=c",
            "KAFKA_CFG_LISTENER_NAME_CONTROLLER_PLAIN_SASL_JAAS_CONFIG=own",
        ] {
            let output = properties(
                &KafkaHome::with_version(version),
                &format!("{passwords} {controllers}"),
            );
            assert_eq!(output.assert_output(0, r#"user_u="p""#).stderr, "");
            assert!(!output.stdout.contains("\"bitnami\""), "{output:#?}");
        }
    }
}
