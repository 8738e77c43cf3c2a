//! Tests the flags of `check` for CI pipelines and Git hooks, such as `--ignore` and `--each`.

use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::storage::KafkaHome;

/// Writes the same configuration, with a log directory in `/tmp`, to the files `a` and `b`.
fn duplicate_nodes() -> KafkaHome {
    let home = KafkaHome::with_version("4.3.1");
    let lines = [
        "process.roles=controller",
        "node.id=1",
        "listeners=CONTROLLER://c1:9093",
        "controller.listener.names=CONTROLLER",
        "controller.quorum.voters=1@c1:9093",
        "log.dirs=/tmp/kafka",
    ];
    home.write("a", lines.join("\n"));
    home.write("b", lines.join("\n"));
    home
}

#[test]
fn shows_the_code_that_ignore_takes() {
    let home = duplicate_nodes();
    let check = |flags: &str| home.bash(&format!("kafka-storage check {flags} a b"));
    check("").assert_output(3, "[node-id-repeated]");
    check("--ignore temporary-log-directory").assert_output(3, "[node-id-repeated]");
    let flags = "--ignore node-id-repeated,temporary-log-directory --ignore not-checked";
    let output = check(flags);
    output.assert_output(0, "findings are ignored.");
    assert_eq!(output.stderr, "");
    let report = check(&format!("--json {flags}")).json();
    assert_valid("check", &report);
    assert_eq!(report["findings"][0]["ignored"], true);
    check("--ignore nothing").assert_output(2, "--ignore nothing: there is no such code");
}

#[test]
fn the_each_flag_checks_files_independently() {
    let output = duplicate_nodes().bash("kafka-storage check --each a b");
    output.assert_output(0, "2 nodes checked: no errors found.");
}

/// The escapes are those of `@actions/core`.
#[test]
fn annotates_for_github() {
    let home = duplicate_nodes();
    let output = home.bash("mv b $'b,:%\\n::stop'; kafka-storage check --github ./a b*");
    output.assert_output(3, "::warning file=a,line=6,title=temporary-log-directory::");
    output.assert_output(3, "::error file=b%2C%3A%25");
    output.assert_output(3, "%3A%3Astop,line=2,title=node-id-repeated::");
    assert!(!output.stdout.contains("\n::stop") && !output.stderr.contains("\n::stop"));
    let both = home.bash("kafka-storage check --github --json a");
    both.assert_output(2, "--github cannot be used with --json");
}
