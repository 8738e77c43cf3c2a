//! Tests `--from-environment`, `--override`, and the command `properties`.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use krabka_format_tests::combined_node::{FORMAT, ID, STATIC, node};
use krabka_format_tests::storage::KafkaHome;

/// Exports the variables of a broker, with the prefix of an image.
fn broker_exports(prefix: &str) -> String {
    let keys = [
        "PROCESS_ROLES=broker",
        "NODE_ID=7",
        "CONTROLLER_QUORUM_VOTERS=1@c:9093",
        "CONTROLLER_LISTENER_NAMES=CONTROLLER",
        "ADVERTISED_LISTENERS=PLAINTEXT://b:9092",
        "LOG_DIRS=d1",
    ];
    let variables = keys.map(|key| format!("{prefix}{key}"));
    format!("export {};", variables.join(" "))
}

#[test]
fn formats_and_examines_the_node_of_each_image() {
    for (image, prefix, id) in [
        ("apache", "KAFKA_", "CLUSTER_ID"),
        ("cp-kafka", "KAFKA_", "CLUSTER_ID"),
        ("bitnami", "KAFKA_CFG_", "KAFKA_KRAFT_CLUSTER_ID"),
    ] {
        let home = KafkaHome::with_version("4.3.1");
        let run = |command: &str, cluster: &str| {
            home.bash(&format!(
                "{} {id}={cluster} kafka-storage {command} --from-environment --image {image}",
                broker_exports(prefix)
            ))
        };
        run("format", ID).assert_output(0, "Formatting metadata directory d1");
        run("info", ID)
            .assert_output(0, ID)
            .assert_output(0, "node.id=7");
        run("doctor", "another").assert_output(3, "another");
        run("format -g", "another").assert_output(1, "Invalid cluster.id");
        run(&format!("format -g -t {ID}"), "another").assert_output(0, "already formatted");
    }
}

#[test]
fn needs_a_cluster_id_unless_the_image_has_one() {
    let home = KafkaHome::with_version("4.3.1");
    let run = |line: &str| {
        home.bash(&format!(
            "{} kafka-storage {line}",
            broker_exports("KAFKA_")
        ))
    };
    run("format --from-environment --image cp-kafka").assert_output(1, "CLUSTER_ID is not set");
    run("format --from-environment").assert_output(0, "Formatting");
    run("info --from-environment").assert_output(0, "cluster.id=5L6g3nShT-eMCtK--X86sw");
}

#[test]
fn reads_variables_only_with_from_environment() {
    let home = node(&[STATIC]);
    let variables = broker_exports("KAFKA_");
    home.bash(&format!("{variables} {FORMAT} && cat d1/meta.properties"))
        .assert_output(0, "node.id=1");
    home.bash(&format!("{variables} kafka-storage info"))
        .assert_output(1, "argument --config/-c is required");
    home.bash(&format!("{FORMAT} --from-environment"))
        .assert_output(1, "not allowed with argument --config/-c");
    home.bash(&format!("{FORMAT} --image bitnami"))
        .assert_output(1, "needs argument --from-environment");
}

#[test]
fn lets_the_last_override_win() {
    let home = node(&[STATIC]);
    let overrides = "--override log.dirs=d2 --override=log.dirs=a=b";
    home.bash(&format!("{FORMAT} {overrides} && ls -d a=b"))
        .assert_output(0, "Formatting metadata directory a=b");
    home.bash("kafka-storage info -c server.properties --override 'log.dirs=a=b #x'")
        .assert_output(1, "Note: --override: log.dirs has a trailing comment");
    let output = home.bash(&format!("{FORMAT} --override hunter2"));
    assert!(
        !output
            .assert_output(1, "expected KEY=VALUE")
            .stderr
            .contains("hunter2")
    );
}

#[test]
fn keeps_the_meaning_of_kafkas_abbreviations() {
    let home = node(&[STATIC]);
    home.bash(&format!("{FORMAT} --f group.version=0"))
        .assert_output(0, "Formatting");
    home.bash(&format!("{FORMAT} --i"))
        .assert_output(1, "could match --ignore-formatted, --initial-controllers\n");
}

#[test]
fn refuses_a_value_that_it_cannot_know() {
    let home = KafkaHome::with_version("4.3.1");
    let properties = "kafka-storage properties --from-environment";
    home.bash(&format!("KAFKA_A=$'\\xff' OTHER=$'\\xff' {properties}"))
        .assert_output(2, "the variable for a is not UTF-8");
    let command = format!("KAFKA_NODE_ID_COMMAND='touch ran' {properties} --image bitnami");
    home.bash(&command).assert_output(2, "node.id");
    home.bash(&format!("{command} --override node.id=4"))
        .assert_output(0, "\nnode.id=4\n");
    assert!(!home.path().join("ran").exists());
}

#[test]
fn names_the_variable_of_a_note() {
    KafkaHome::with_version("4.3.1")
        .bash("KAFKA_LOG_DIRS='\"d\"' kafka-storage info --from-environment")
        .assert_output(1, "Note: KAFKA_LOG_DIRS: log.dirs has quotation marks");
}

/// The escapes are those that `java.util.Properties.load` documents.
#[test]
fn prints_a_file_that_java_loads() {
    let home = KafkaHome::with_version("4.3.1");
    home.write("f", "b = PLAINTEXT://:1\n");
    let printed =
        home.bash("kafka-storage properties -c f --output - --override $'#a b:= \\\\é\\n😀 '");
    let expected = "\\#a\\ b\\:=\\ \\\\\\u00E9\\n\\uD83D\\uDE00 \nb=PLAINTEXT://:1\n";
    assert_eq!(printed.stdout, expected);
}

#[test]
fn replaces_a_file_with_one_that_only_its_owner_reads() {
    let home = KafkaHome::with_version("4.3.1");
    home.write("etc/file", "old=1\n");
    let write = |path: &str| {
        let command = "KAFKA_A=1 kafka-storage properties --from-environment";
        home.bash(&format!("{command} --output '{path}'"))
    };
    assert_eq!(write("etc/file").assert_output(0, "").stdout, "");
    let path = home.path().join("etc/file");
    assert_eq!(fs::read_to_string(&path).unwrap(), "a=1\n");
    assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    home.bash("ln -s file etc/link").assert_output(0, "");
    for path in ["etc/link", "etc", "etc/", ""] {
        write(path).assert_output(2, "is not a regular file");
    }
    write("absent/file").assert_output(2, "create the directory absent");
    assert_eq!(home.bash("ls -A etc").stdout, "file\nlink\n");
}

#[test]
fn checks_the_nodes_of_the_compose_example() {
    let example = include_str!("../../../deploy/compose.yaml");
    let check = |text: &str| {
        let home = KafkaHome::without_jars();
        home.write("compose.yaml", text);
        home.bash("CLUSTER_ID=q7RbTzKxQ1e8mWc2VdYh5A FOUND_UNTIL=2099-01-01T00:00:00Z kafka-storage check compose.yaml")
    };
    assert_eq!(
        check(example).assert_output(0, "3 nodes checked").stderr,
        ""
    );
    let repeated = example.replace("KAFKA_NODE_ID: \"3\"", "KAFKA_NODE_ID: \"2\"");
    assert_eq!(check(&repeated).exit, 3);
    let overridden = repeated.replace("--output", "--override node.id=9 --output");
    check(&overridden).assert_output(
        4,
        "this kafka-storage command, which has a different subcommand",
    );
}
