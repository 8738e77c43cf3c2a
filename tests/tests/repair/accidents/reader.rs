//! The judge itself: each property notices a remedy that violates it.

use krabka_format_tests::accidents::Property::{
    self, BytesKept, OnlySparesAside, OwnPartition, ServedOrNamed, StaysInService,
};
use krabka_format_tests::accidents::{Answer, Fault, Ledger, Survey};
use krabka_format_tests::golden;
use serde_json::json;

const BASE: &str = "node-states/base.tar.gz";

/// Judges a remedy after which a finding has the path `named`.
fn violated(accident: &str, remedy: &str, named: &str) -> Vec<Property> {
    let disk = tempfile::tempdir().unwrap();
    golden::unpack(BASE, disk.path());
    let [before, after] = [accident, remedy].map(|command| {
        golden::shell(command, disk.path());
        Survey::of(Ledger::of(BASE), disk.path())
    });
    let finding = json!({"consequence": "degraded", "paths": [named]});
    let answer = Answer(json!({"verdict": "degraded", "findings": [finding]}));
    Fault::all(&before, &after, &answer)
        .iter()
        .map(|fault| fault.property)
        .collect()
}

#[test]
fn an_unchanged_disk_serves_its_ledger() {
    for archive in [
        BASE,
        "used-disks/rich.tar.gz",
        "used-disks/rich-kill.tar.gz",
    ] {
        let disk = tempfile::tempdir().unwrap();
        golden::unpack(archive, disk.path());
        let survey = Survey::of(Ledger::of(archive), disk.path());
        assert!(survey.has_all() && survey.serves_all(), "{archive}");
    }
}

#[test]
fn gzipped_batches_have_to_be_served_or_named() {
    let gzip = "gzip d2/users-0/*.log";
    assert_eq!(violated(gzip, "true", "d2"), [ServedOrNamed]);
    assert_eq!(violated(gzip, "true", "d2/users-0"), []);
    assert_eq!(violated(gzip, "gzip -dk d2/users-0/*.gz", "d2"), []);
    assert_eq!(violated(gzip, "gzip -d d2/users-0/*.gz", "d2"), [BytesKept]);
}

#[test]
fn only_a_spare_copy_may_be_set_aside() {
    let aside = "d2/__cluster_metadata-999";
    let remedy = format!("mkdir {aside}; mv d2/users-0 {aside}");
    assert_eq!(violated("cp -a d2/users-0 d1", &remedy, "d2"), []);
    assert_eq!(
        violated("true", &remedy, aside),
        [StaysInService, OnlySparesAside]
    );
}

#[test]
fn partitions_of_one_topic_are_told_apart() {
    let accident = "rm -r d1/orders-0; mv d2/orders-1 d2/x";
    assert_eq!(
        violated(accident, "mv d2/x d2/orders-0", "d2/orders-0"),
        [OwnPartition]
    );
}
