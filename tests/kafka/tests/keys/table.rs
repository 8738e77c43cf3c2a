//! Tests that the committed tables of feature levels and keys match what `tests/kafka/definitions`
//! generates.

use std::fs;
use std::process::Command;

use krabka_format_kafka_tests::release::{Release, repository};

use super::{CI_RELEASES, OLD_RELEASES, OTHER_RELEASES};

fn assert_current<const N: usize>(releases: [Release; N]) {
    let mut script = Command::new(repository().join("tests/kafka/definitions"));
    script.arg("--print").args(releases.map(Release::version));
    let output = script.output().expect("Python starts");
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    let files = [
        "features/releases/recorded.rs",
        "features/recorded_versions.rs",
        "key_table/recorded.rs",
    ];
    let read = |file| fs::read(repository().join("core/format/src").join(file)).unwrap();
    let committed = files.map(read).concat();
    assert!(output.stdout == committed, "run tests/kafka/definitions");
}

#[test]
fn has_the_levels_and_keys_of_the_usual_releases() {
    assert_current(CI_RELEASES);
}

#[test]
#[ignore = "needs the releases of make test-nodes SUITE=keys"]
fn has_the_levels_and_keys_of_the_other_releases() {
    assert_current(OTHER_RELEASES);
    assert_current(OLD_RELEASES);
}
