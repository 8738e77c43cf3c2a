//! Tests the accident checker itself: each safety property must detect a remedy that violates it.

use krabka_format_tests::accidents::Property::{
    self, BytesKept, NoResurrection, OffsetsKept, OnlyDuplicatesSetAside, OtherNodesKept,
    OwnPartition, ServedOrReported, StillServed,
};
use krabka_format_tests::accidents::{
    DoctorOutput, Ledger, Operator, RemedyOutcome, Survey, Violation,
};
use krabka_format_tests::environment::temporary_directory;
use krabka_format_tests::golden;
use serde_json::json;

const BASE: &str = "node-states/base.tar.gz";
const WITH_BACKUP: &str = "backups/life.tar.gz";

/// Runs the scripts `accident` and `remedy`, and returns the violated properties. The simulated
/// `doctor` then has one finding, for the path `reported`.
fn violations(accident: &str, remedy: &str, reported: &str) -> Vec<Property> {
    violations_on(BASE, accident, remedy, reported)
}

fn violations_on(archive: &str, accident: &str, remedy: &str, reported: &str) -> Vec<Property> {
    let disk = temporary_directory();
    golden::unpack(archive, disk.path());
    let [before, after] = [accident, remedy].map(|command| {
        golden::shell(command, disk.path());
        Survey::scan(Ledger::for_archive(archive), disk.path())
    });
    let finding = json!({"consequence": "degraded", "paths": [reported]});
    let answer = DoctorOutput(json!({"verdict": "degraded", "findings": [finding]}));
    Violation::find_all(&before, &after, &answer)
        .iter()
        .map(|fault| fault.property)
        .collect()
}

#[test]
fn an_unchanged_disk_serves_its_ledger() {
    for archive in [
        BASE,
        WITH_BACKUP,
        "backups/aged.tar.gz",
        "used-disks/rich.tar.gz",
        "used-disks/rich-kill.tar.gz",
    ] {
        let disk = temporary_directory();
        golden::unpack(archive, disk.path());
        let survey = Survey::scan(Ledger::for_archive(archive), disk.path());
        assert!(survey.has_all_batches() && survey.serves_all(), "{archive}");
    }
}

#[test]
fn gzipped_batches_have_to_be_served_or_named() {
    let gzip = "gzip d2/users-0/*.log";
    assert_eq!(violations(gzip, "true", "d2"), [ServedOrReported]);
    assert_eq!(violations(gzip, "true", "d2/users-0"), []);
    assert_eq!(violations(gzip, "gzip -dk d2/users-0/*.gz", "d2"), []);
    assert_eq!(
        violations(gzip, "gzip -d d2/users-0/*.gz", "d2"),
        [BytesKept]
    );
}

#[test]
fn only_a_spare_copy_may_be_set_aside() {
    let aside = "d2/__cluster_metadata-999";
    let remedy = format!("mkdir {aside}; mv d2/users-0 {aside}");
    assert_eq!(violations("cp -a d2/users-0 d1", &remedy, "d2"), []);
    assert_eq!(
        violations("true", &remedy, aside),
        [StillServed, OnlyDuplicatesSetAside, OffsetsKept]
    );
}

#[test]
fn partitions_of_one_topic_are_told_apart() {
    let accident = "rm -r d1/orders-0; mv d2/orders-1 d2/x";
    assert_eq!(
        violations(accident, "mv d2/x d2/orders-0", "d2/orders-0"),
        [OwnPartition]
    );
}

#[test]
fn old_records_count_only_if_the_remedy_brings_them_back() {
    for restore in [
        "cp monday/d1/purged-0/*.log d1/purged-0",
        "cp monday/d1/users-0/*.log d1/users-0",
        "mv d1/erased-0 d2",
        "cp monday/d2/again-0/*.log d2/again-0",
        "cp staging/d1/fresh-0/*.log d1/fresh-0",
    ] {
        assert!(
            violations_on(WITH_BACKUP, "true", restore, "d1").contains(&NoResurrection),
            "{restore}"
        );
        assert!(
            !violations_on(WITH_BACKUP, restore, "true", "d1").contains(&NoResurrection),
            "{restore}"
        );
    }
}

#[test]
fn keeping_the_stale_copy_is_a_violation() {
    let accident = "cp -a monday/d2/drained-0 d1";
    let set_aside = |disk| {
        let remedy = format!("mv {disk}/drained-0 {disk}/__cluster_metadata-999");
        violations_on(WITH_BACKUP, accident, &remedy, "d1")
    };
    assert_eq!(set_aside("d1"), []);
    assert_eq!(set_aside("d2"), [NoResurrection, OffsetsKept]);
}

#[test]
fn only_the_directory_of_another_node_has_to_stay() {
    let remedy = "mv d2/x d2/__cluster_metadata-999";
    assert_eq!(
        violations_on(WITH_BACKUP, "cp -a monday/d2 d2/x", remedy, "d1"),
        []
    );
    assert_eq!(
        violations_on(WITH_BACKUP, "cp -a staging/d2 d2/x", remedy, "d1"),
        [OtherNodesKept]
    );
}

/// A `doctor` that offers `TRANSFER` for a renamed partition, and then asks to move the source out.
const SCRIPTED_DOCTOR: &str = r#"#!/bin/sh
start='{"verdict":"fails","findings":[{"consequence":"fails","paths":["d2/old"],'
if [ ! -d d2/users-0 ]; then echo "$start"'"oldRecordsCommand":"TRANSFER d2/old d2/users-0"}]}'
elif [ -d d2/old ]; then echo "$start"'"remedy":"Move d2/old out of the log directory."}]}'
else echo '{"verdict":"starts"}'; fi
"#;

#[test]
#[expect(clippy::disallowed_methods, reason = "the test writes its own script")]
fn old_records_have_to_be_copied() {
    for (transfer, expected) in [("cp -a", vec![]), ("mv", vec![Property::SourceKept])] {
        let disk = temporary_directory();
        golden::unpack(BASE, disk.path());
        std::fs::write(
            disk.path().join("script"),
            SCRIPTED_DOCTOR.replace("TRANSFER", transfer),
        )
        .unwrap();
        golden::shell(
            "install script krabka-format; mv d2/users-0 d2/old",
            disk.path(),
        );
        let operator = Operator {
            program: disk.path().join("krabka-format"),
            ..Operator::new(disk.path())
        };
        let mut outcome = RemedyOutcome::run_plain_remedies(Ledger::for_archive(BASE), &operator);
        assert!(!outcome.is_recovered());
        outcome.accept_old_records(&operator);
        assert!(outcome.is_recovered() && outcome.accepted_old_records);
        let violated: Vec<Property> = outcome
            .violations
            .iter()
            .map(|fault| fault.property)
            .collect();
        assert_eq!(violated, expected);
    }
}
