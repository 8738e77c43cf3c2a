//! `kafka-storage format --add-acl`. `tests/kafka/tests/quorum/format_guide.rs` has a real cluster
//! enforce such entries.

use krabka_format_tests::combined_node::{DYNAMIC, FORMAT, node};

const AUTHORIZER: &str =
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
const ENTRY: &str = "principal=User:app,host=*,operation=DESCRIBE_CONFIGS,permission=ALLOW,\
                     resource=TOPIC:orders:PREFIXED";

/// The numbers are the codes of Kafka's enumerations.
#[test]
fn stores_an_entry_in_the_spelling_of_kafka() {
    let stored = r#""resourceType":2,"resourceName":"orders","patternType":4,"principal":"User:app","host":"*","operation":10,"permissionType":3"#;
    node(&[DYNAMIC, AUTHORIZER])
        .bash(&format!(
            "{FORMAT} -s --add-acl '{ENTRY}' && krabka-format dump d1/bootstrap.checkpoint"
        ))
        .assert_output(0, stored);
}

#[test]
fn a_dry_run_shows_each_entry_whole() {
    let shown = "\n  principal=User:app,host=*,operation=DescribeConfigs,permission=Allow,\
                 resource=Topic:orders:Prefixed\n";
    for command in [
        &format!("{FORMAT} -s"),
        "krabka-format --kafka-version 4.3.1 --node-id 1 --log-dir d1",
    ] {
        node(&[DYNAMIC, AUTHORIZER])
            .bash(&format!("{command} --dry-run --add-acl '{ENTRY}'"))
            .assert_output(0, shown);
    }
}

#[test]
fn refuses_an_invalid_or_unsafe_entry_but_not_on_a_restart() {
    for (from, to, text) in [
        ("ALLOW", "PERMIT", "the valid values are [Allow, Deny]"),
        ("orders", "orders*", "matches no topic"),
    ] {
        let home = node(&[DYNAMIC, AUTHORIZER]);
        let faulty = format!("{FORMAT} -s -g --add-acl '{}'", ENTRY.replace(from, to));
        home.bash(&faulty).assert_output(1, text);
        assert!(!home.path().join("d1").exists());
        home.bash(&format!("{FORMAT} -s && {faulty}"))
            .assert_output(0, "already formatted");
    }
}
