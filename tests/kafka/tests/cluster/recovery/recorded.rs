//! Restores the disks of `tests/data/cold-clusters`, and starts the Kafka release that wrote them.

use std::fs;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::golden::unpack;
use serde_json::{Value, json};

use super::audit::{self, AuditReport};
use super::{Order, steps};
use crate::base::Baseline;
use crate::cluster::{Cluster, Quorum, Roles};
use crate::segments;

/// Settings that keep the recorded data from expiring as the archives age.
pub(super) const NO_EXPIRY: [(&str, &str); 3] = [
    ("log.retention.ms", "-1"),
    ("offsets.retention.minutes", "50000000"),
    (
        "transaction.remove.expired.transaction.cleanup.interval.ms",
        "86400000",
    ),
];

/// Returns a stopped cluster with the disks of an archive.
pub(super) fn unpack_cluster(
    name: &str,
    release: Release,
    roles: Roles,
    quorum: Quorum,
    nodes: &[u32],
) -> Cluster {
    let mut cluster = Cluster::unformatted(release, roles, quorum, nodes);
    unpack(
        &format!("cold-clusters/{name}-{release}.tar.gz"),
        cluster.home.path(),
    );
    cluster.run(&format!(
        "[ {name} != behind ] || rm -r n1; for n in n?; do mv $n d1; mkdir $n; mv d1 $n; done"
    ));
    for &id in nodes {
        cluster.set(id, "log.dirs", &format!("{}/d1", cluster.directory(id)));
        for (key, value) in NO_EXPIRY {
            cluster.set(id, key, value);
        }
    }
    cluster
}

/// `on_disks` is the number of the ledger's records that the survivors have.
fn trial(name: &str, on_disks: usize, check: impl FnOnce(&mut Baseline, &AuditReport)) {
    trial_after(name, on_disks, |_| (), check);
}

fn trial_after(
    name: &str,
    on_disks: usize,
    change: impl FnOnce(&Cluster),
    check: impl FnOnce(&mut Baseline, &AuditReport),
) {
    let (release, quorum, nodes): (_, _, &[u32]) = match name {
        "settings" => (Release::V3_9_1, Quorum::Static, &[1, 2, 3]),
        "twice" => (Release::V4_3_1, Quorum::Static, &[1, 2, 3]),
        "txn" => (Release::V4_4_0, Quorum::Dynamic, &[1, 2, 3, 4]),
        "clients" | "damage" | "moves" => (Release::V4_3_1, Quorum::Dynamic, &[1, 2, 3, 4]),
        _ => (Release::V4_3_1, Quorum::Dynamic, &[0, 1, 2]),
    };
    let cluster = unpack_cluster(name, release, Roles::Combined, quorum, nodes);
    change(&cluster);
    let ledger = fs::read(cluster.home.path().join("ledger.json")).unwrap();
    let ledger: Vec<(String, i32, i64, String)> = serde_json::from_slice(&ledger).unwrap();
    let mut surviving = audit::on_disks(&cluster, "");
    // The ledger leaves out the padding of a value.
    surviving.retain(|it| {
        ledger.iter().any(|(topic, index, offset, value)| {
            it.offset == *offset
                && it.partition == format!("{topic}-{index}")
                && it.value.starts_with(value)
        })
    });
    assert_eq!(surviving.len(), on_disks);
    let mut base = Baseline::from_disks(cluster);
    base.trial(name, |base| {
        let flags = format!("--new-addresses {}", base.cluster.voters());
        let report = base.restore_and_audit(&surviving, &flags, Order::Mixed);
        check(base, &report);
        report.row
    });
    base.assert_passed();
}

pub(super) fn setting(base: &mut Baseline, topic: &str, key: &str) -> Value {
    base.ledger.call(
        &base.cluster,
        "setting",
        &json!({"topic": topic, "key": key}),
    )
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn a_torn_or_lagging_replica_does_not_lead() {
    for (name, records) in [
        ("volume-lost9-torn2", 120),
        ("volume-lost1-torn2", 120),
        ("behind", 180),
        ("twice", 180),
    ] {
        trial(name, records, |base, report| {
            assert_eq!(report.forecast["setAside"], json!([]));
            let key = "unclean.leader.election.enable";
            assert_eq!(setting(base, "u", key), "false");
            // The first restore of `twice` has left no trace of the original setting.
            if name != "twice" {
                steps::finish(&base.cluster, "--release u");
                until("unclean elections", || {
                    (setting(base, "u", key) == "true").then_some(())
                });
            }
        });
    }
}

/// The remedy of `doctor` for node 2, on which `--restore-from` was interrupted.
#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn a_restore_takes_over_from_an_interrupted_restore_from() {
    let follow_remedy = |cluster: &Cluster| {
        let doctor = cluster.home.bash("krabka-format doctor n2/d1");
        doctor.assert_output(3, "move its contents out of the log directories");
        cluster.run("mkdir partial-copy; mv n2/d1/* partial-copy");
    };
    trial_after("restore-from", 120, follow_remedy, |_, report| {
        assert_eq!(report.forecast["losses"], json!([]));
    });
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn a_damaged_replica_does_not_lead() {
    trial("damage", 540, |_, report| {
        assert!(report.row.starts_with("served 540,"));
    });
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn hanging_transactions_are_named_saved_and_aborted() {
    // Producers choose the timestamps, so they do not show the age of a transaction.
    let from_the_future = |cluster: &Cluster| {
        for directory in cluster.run("ls -d $PWD/n?/d1/stategone-0").lines() {
            segments::postdate(directory);
        }
    };
    trial_after("txn", 45, from_the_future, |base, report| {
        for topic in ["stategone", "datastale", "aborted", "half"] {
            assert!(
                report
                    .transcript
                    .contains(&format!("in {topic}-0, from offset 6")),
                "{}",
                report.transcript
            );
        }
        assert!(report.row.contains("unsaved 0"), "{}", report.transcript);
        let saved =
            ["datastale-0-6", "half-0-6"].map(|name| steps::saved_records(&base.cluster, name));
        let committed = saved.iter().flatten().filter(|record| {
            let value = BASE64_STANDARD.decode(record["value"].as_str().unwrap());
            String::from_utf8_lossy(&value.unwrap()).contains("committed:")
        });
        assert_eq!(committed.count(), 10, "{saved:?}");
    });
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn groups_skip_no_new_record() {
    trial("clients", 130, |_, report| {
        assert!(
            report.transcript.contains("from offset 80 to 0 in gone-0"),
            "{}",
            report.transcript
        );
    });
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn old_settings_delete_nothing_until_they_are_released() {
    trial("settings", 200, |base, report| {
        assert!(
            report.transcript.contains("disks fill"),
            "{}",
            report.transcript
        );
        let corrected = json!({"topic": "tocompact", "key": "retention.ms", "value": "-1"});
        base.ledger.call(&base.cluster, "configure", &corrected);
        until("the setting", || {
            (setting(base, "tocompact", "retention.ms") == "-1").then_some(())
        });
        steps::finish(&base.cluster, "--release raised --release tocompact");
        let early = |base: &Baseline, name: &str| {
            let all = audit::on_disks(&base.cluster, name).into_iter();
            all.filter(|it| it.value.starts_with("early")).count()
        };
        // A negative control: once released, the old retention does delete records.
        until("the old retention to delete", || {
            (early(base, "raised-0") == 0).then_some(())
        });
        assert_eq!(
            [early(base, "tocompact-0"), early(base, "todelete-0")],
            [50, 50]
        );
        steps::finish(&base.cluster, "--release-all");
        until("the old policy to compact", || {
            (early(base, "todelete-0") < 50).then_some(())
        });
    });
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn reassignments_continue_without_their_throttles() {
    trial("moves", 322, |base, report| {
        assert!(report.forecast["losses"].to_string().contains("movedaway"));
        assert_eq!(
            setting(base, "moving3to4", "leader.replication.throttled.replicas"),
            ""
        );
    });
}
