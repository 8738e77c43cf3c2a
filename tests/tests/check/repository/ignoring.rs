//! Tests ignored findings.

use krabka_format_tests::storage::KafkaHome;

use super::{INVALID_LINE, check, compose, manifests, properties};

#[test]
fn ignores_a_finding_by_flag_or_by_comment() {
    let home = KafkaHome::without_jars();
    let valid = properties(1, 1, "k");
    home.write("a.properties", format!("{valid}{INVALID_LINE}"));
    let rule = check(&home, "a.properties")["findings"][0]["rule"].clone();
    let rule = rule.as_str().unwrap();
    home.bash("krabka-format check --codes a.properties")
        .assert_output(2, &format!(" [{rule}] [server-properties]\n"));
    home.bash(&format!(
        "krabka-format check --strict --ignore {rule} a.properties"
    ))
    .assert_output(0, "1 finding is ignored");
    home.bash("kafka-storage check --ignore reading/missing a.properties")
        .assert_output(2, "num.partitions");
    home.bash("kafka-storage check --ignore reading/nothing a.properties")
        .assert_output(2, "no such code or rule");
    let comment = format!("# krabka-format: ignore no-volume, {rule} since it is a test");
    for (path, text, exit) in [
        (
            "a.properties",
            format!("{valid}{comment}\n{INVALID_LINE}"),
            0,
        ),
        (
            "a.properties",
            format!("{comment}\n{valid}{INVALID_LINE}"),
            2,
        ),
        (
            "a.properties",
            format!("{valid}num.partitions=1 {comment}"),
            2,
        ),
        (
            "compose.yaml",
            compose(INVALID_LINE).replace("many\"", &format!("many\" {comment}")),
            0,
        ),
        (
            "compose.yaml",
            compose(INVALID_LINE).replace("many\"", "many\" # krabka-format: ignore no-volume"),
            2,
        ),
    ] {
        home.write(path, &text);
        assert_eq!(check(&home, path)["exitCode"], exit, "{text}");
    }
}

#[test]
fn strict_fails_if_an_ignored_error_leaves_a_node_unchecked() {
    let home = KafkaHome::without_jars();
    home.write("sound/compose.yaml", compose(""));
    for (path, text, code) in [
        (
            "a.properties",
            properties(1, 1, "k").replace("node.id=1\n", ""),
            "server-properties",
        ),
        (
            "compose.yaml",
            compose("").replace("ID: \"1\"", "ID: x"),
            "server-properties",
        ),
        ("compose.yaml", compose("") + "\t[", "compose-file"),
        (
            "k.yaml",
            manifests("bus", 2, "").join("---\n") + "\t[",
            "manifest-file",
        ),
    ] {
        home.write(path, text);
        home.bash(&format!(
            "krabka-format check --strict --ignore {code} sound {path}"
        ))
        .assert_output(4, "the ignored error in this line stops its check");
    }
}
