//! Tests the annotations for GitHub.

use krabka_format_tests::storage::KafkaHome;

use super::{INVALID_LINE, compose, manifests, properties};

#[test]
fn one_mistake_is_one_annotation() {
    let home = KafkaHome::without_jars();
    home.write("k.yaml", manifests("bus", 2, INVALID_LINE).join("---\n"));
    for id in 1..=3 {
        let voters = if id == 1 { 2 } else { 3 };
        home.write(&format!("p/{id}.properties"), properties(id, voters, "k"));
    }
    for path in ["k.yaml", "p"] {
        let output = home.bash(&format!("krabka-format check --github {path}"));
        assert_eq!(output.stdout.matches("::error ").count(), 1, "{output:?}");
    }
}

#[test]
fn a_file_name_cannot_inject_a_github_workflow_command() {
    let home = KafkaHome::without_jars();
    for name in ["::notice::x.yaml", " ::notice::y.yaml", "a##[error]b.yaml"] {
        home.write(name, compose(INVALID_LINE));
    }
    let output = home.bash("krabka-format check --github . 2>&1");
    let is_annotation = |line: &&str| line.starts_with("::error file=");
    let (annotations, others): (Vec<&str>, Vec<&str>) =
        output.stdout.lines().partition(is_annotation);
    assert_eq!((annotations.len(), others.len()), (3, 7), "{output:?}");
    for line in others {
        assert!(
            !line.trim_start().starts_with("::") && !line.contains("##["),
            "{line}"
        );
    }
}
