//! Tests the warnings of `kafka-storage format`, and `--strict`.

use krabka_format_tests::combined_node::{DYNAMIC, FORMAT, ID, STATIC, node};
use krabka_format_tests::golden::unpack;
use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tree::Tree;

const USER: &str = "-S 'SCRAM-SHA-256=[name=alice,password=example]'";

/// Asserts that `--strict` refuses a format without writing, that a plain run does so exactly for an
/// unsafe warning, that `--ignore` accepts it, and that `--strict` then lets the node restart.
#[track_caller]
fn assert_warning(home: &KafkaHome, flags: &str, codes: &str) {
    let code = codes.split(',').next().unwrap();
    let run = |extra: &str| home.bash(&format!("{FORMAT} -g --codes {flags} {extra}"));
    let before = Tree::capture(home.path());
    for extra in ["--strict", "--strict --dry-run"] {
        run(extra)
            .assert_output(1, &format!("KRABKA_FORMAT_IGNORE={codes}"))
            .assert_output(1, "[strict-refusal]");
    }
    let accepted = run(&format!("--strict --ignore {codes} --dry-run --json"));
    if accepted
        .assert_output(0, "Warning: ")
        .stdout
        .contains("\"refusal\":true")
    {
        run("").assert_output(1, "[unsafe-format]");
    } else {
        run("--dry-run").assert_output(0, "Warning: ");
    }
    assert_eq!(before.differences(&Tree::capture(home.path())), "");
    let report = run(&format!("--json --ignore {codes}"));
    let report = report.assert_output(0, &format!("[{code}]")).json();
    let notes = report["notes"].as_array().unwrap().iter();
    let matching: Vec<_> = notes.filter(|note| note["code"] == code).collect();
    assert!(
        matches!(matching[..], [note] if note["warning"] == true),
        "{report}"
    );
    run("--strict").assert_output(0, "already formatted");
}

#[test]
fn warns_about_an_accidental_cluster_id() {
    for (id, code) in [
        ("\"$UNSET\"", "cluster-id-malformed"),
        (&format!("$'{ID}\\n'"), "cluster-id-malformed"),
        (&format!("$'{ID}\\r'"), "cluster-id-malformed"),
        ("'$(CLUSTER_ID)'", "unexpanded-variable"),
        ("'${CLUSTER_ID}'", "unexpanded-variable"),
    ] {
        assert_warning(&node(&[STATIC]), &format!("-t {id}"), code);
    }
}

/// Both the format and its preview by `doctor` find the value. The second line's is masked.
#[test]
fn warns_once_about_a_value_that_kafka_refuses() {
    for line in ["log.segment.bytes=4000", "num.io.threads=3 # three"] {
        assert_warning(&node(&[STATIC, line]), "", "value-refused");
    }
}

#[test]
fn warns_about_a_path_that_only_a_shell_expands() {
    for line in ["log.dirs=~/kafka", "log.dirs=$DATA/kafka"] {
        assert_warning(&node(&[STATIC, line]), "", "unexpanded-variable");
    }
}

#[test]
fn warns_about_lost_and_found_only_where_a_broker_loads_partitions() {
    let with_lost_and_found = |keys| {
        let home = node(&[STATIC, keys]);
        home.write("d1/lost+found/#12", "");
        home
    };
    let home = with_lost_and_found("");
    home.bash(&format!("{FORMAT} --dry-run"))
        .assert_output(0, "set log.dirs to a new subdirectory of d1.");
    assert_warning(&home, "", "foreign-name");
    for keys in [
        "process.roles=controller\nlisteners=CONTROLLER://:9093",
        "metadata.log.dir=d1\nlog.dirs=d2",
    ] {
        with_lost_and_found(keys)
            .bash(&format!("{FORMAT} --strict"))
            .assert_output(0, "Formatting");
    }
}

#[test]
fn warns_about_a_path_above_the_data() {
    let home = node(&[STATIC]);
    home.bash(&format!("{FORMAT} --override log.dirs=d1/kafka"))
        .assert_output(0, "Formatting");
    home.bash(&format!("{FORMAT} --dry-run"))
        .assert_output(1, "in d1/kafka.");
    assert_warning(&home, "", "log-directory-below,foreign-name");
}

#[test]
fn warns_about_credentials_that_no_leader_reads() {
    let broker = "process.roles=broker\nnode.id=4\nlisteners=PLAINTEXT://:9092";
    assert_warning(&node(&[STATIC, broker]), USER, "credentials-ignored");
    assert_warning(
        &node(&["controller.quorum.bootstrap.servers=c2:9093"]),
        &format!("-N {USER}"),
        "credentials-ignored",
    );
    node(&[STATIC])
        .bash(&format!("{FORMAT} --strict {USER}"))
        .assert_output(0, "Formatting");
}

/// Scripts pass one list to all nodes, and a broker gets the voters from the leader (INV-16).
#[test]
fn does_not_warn_a_broker_about_the_list_of_voters() {
    let broker = "process.roles=broker\nnode.id=4\nlisteners=PLAINTEXT://:9092";
    let voters = "1@c1:9093:hV1n8sJ2R0eK4pL6tC9zXg,2@c1:9093:b7Qe2mT4SxW1y8Kc3NfUdw";
    node(&[DYNAMIC, broker])
        .bash(&format!("{FORMAT} --strict --codes -I {voters}"))
        .assert_output(0, "[voters-same-address]");
}

/// Kafka's tool stores any text, and a node compares cluster ids as text.
#[test]
fn keeps_the_spelling_of_a_hyphenated_cluster_id() {
    let id = "01020304-0506-0708-090a-0b0c0d0e0f10";
    node(&[STATIC])
        .bash(&format!("{FORMAT} -t {id} && cat d1/meta.properties"))
        .assert_output(0, &format!("cluster.id={id}\n"));
}

#[test]
fn refuses_only_a_missing_disk_also_if_a_refusal_is_waived() {
    for waived in ["", "--kafka-version 4.99 --feature mirror.version=1"] {
        let home = KafkaHome::with_version("4.3.1");
        unpack("node-states/base.tar.gz", home.path());
        let format = |directories: &str, flags: &str| {
            home.bash(&format!(
                "{FORMAT} -t gTBb85_WRXu6oQgq-brTQw -s -g --dry-run {waived} \
                 --override log.dirs={directories} {flags}"
            ))
        };
        format("d1,d3", "").assert_output(1, "pass --replaced-nodes 1");
        format("d1,d3", "--replaced-nodes 1").assert_output(0, "d3");
        // The log of a newer Kafka is not read, so an added disk needs consent too.
        let consent = if waived.is_empty() {
            ""
        } else {
            "--replaced-nodes 1"
        };
        format("d1,d2,d3", &format!("--strict {consent}")).assert_output(0, "d3");
    }
}

/// argparse4j accepts any unique prefix of a flag.
#[test]
fn ignore_without_a_value_abbreviates_ignore_formatted() {
    let home = node(&[STATIC]);
    home.bash(FORMAT).assert_output(0, "Formatting");
    for flags in ["--ignore", "--ignore -r 4.3"] {
        home.bash(&format!("{FORMAT} {flags}"))
            .assert_output(0, "already formatted");
    }
    home.bash(&format!("{FORMAT} --ignore new-directory"))
        .assert_output(1, "Use --ignore-formatted");
}
