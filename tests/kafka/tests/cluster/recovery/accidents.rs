//! Tests restores after random disasters, in which each node may be lost, stale, torn or damaged.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::random::Random;
use krabka_format_tests::segment_damage;
use serde_json::json;

use super::start_order::random_for;
use super::{Order, audit};
use crate::base::Baseline;
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::damage::Damage;
use crate::ledger::{History, Ledger};

/// A group name that `finish.sh` must not expand.
const GROUP: &str = "a $(group)";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Accident {
    Lost,
    Stale,
    Torn,
    Damaged,
    Other(Damage),
}

/// The first three leave the metadata log alone.
const OTHER_DAMAGE: [Damage; 7] = [
    Damage::PartitionsRemoved,
    Damage::EpochsDamaged,
    Damage::DataDiskLost,
    Damage::VoteDamaged,
    Damage::MetadataLogDamaged,
    Damage::MetadataLogCut,
    Damage::MetadataDiskLost,
];

/// The copies in `stale` have an open transaction, a short retention, and earlier leaders.
fn run_workload(cluster: &mut Cluster, ledger: &mut Ledger) {
    let retention = |value| json!({"topic": "aged", "key": "retention.ms", "value": value});
    let write = |cluster: &Cluster, ledger: &mut Ledger| {
        for topic in ["aged", "pair", "solo", "ledger"] {
            ledger.write(cluster, topic, 60);
        }
    };
    for (topic, assignment) in [
        ("aged", json!([VOTERS])),
        ("pair", json!([[1, 2], [2, 3], [3, 1]])),
        ("solo", json!([[1], [2], [3]])),
    ] {
        let topic = json!({"topic": topic, "assignment": assignment, "minInSync": 1});
        ledger.call(cluster, "createTopic", &topic);
    }
    ledger.call(cluster, "configure", &retention("1000"));
    let unclean =
        json!({"topic": "pair", "key": "unclean.leader.election.enable", "value": "true"});
    ledger.call(cluster, "configure", &unclean);
    write(cluster, ledger);
    ledger.call(cluster, "beginTransaction", &json!({"topic": "pair"}));
    ledger.wait_until_in_sync(cluster, &|_| true);
    // The nodes replace their checkpoints meanwhile.
    cluster.run("mkdir stale; tar -c --exclude='*.tmp' n? | tar -xC stale");
    ledger.call(cluster, "commitTransaction", &json!({}));
    ledger.call(cluster, "configure", &retention("-1"));
    cluster.stop(&[1]);
    cluster.start(&[1]);
    ledger.wait_until_in_sync(cluster, &|_| true);
    write(cluster, ledger);
    for partition in ["pair-0", "pair-1", "pair-2", "solo-0", "solo-1", "solo-2"] {
        ledger.call(
            cluster,
            "commit",
            &json!({"group": GROUP, "partition": partition, "offset": 40}),
        );
    }
    ledger.call(cluster, "beginTransaction", &json!({"topic": "solo"}));
}

/// One node keeps an intact metadata log, since there is no restore without one.
fn random_accidents(random: &mut Random) -> [Vec<Accident>; 3] {
    let survivor = VOTERS[random.below(3)];
    VOTERS.map(|id| {
        if id != survivor && random.below(3) == 0 {
            return vec![Accident::Lost];
        }
        let other = Accident::Other(OTHER_DAMAGE[random.below(if id == survivor { 3 } else { 7 })]);
        let all = [Accident::Stale, Accident::Torn, Accident::Damaged, other];
        all.into_iter().filter(|_| random.below(5) < 2).collect()
    })
}

impl Accident {
    fn apply(self, cluster: &Cluster, id: u32, random: &mut Random) {
        let disks = cluster.log_directories(id);
        match self {
            Self::Lost => drop(cluster.run(&format!("rm -r n{id}"))),
            Self::Stale => drop(cluster.run(&format!("rm -r n{id}; cp -a stale/n{id} ."))),
            Self::Torn => disks
                .iter()
                .for_each(|it| segment_damage::truncate_tails(it.as_ref(), random)),
            Self::Damaged => disks
                .iter()
                .for_each(|it| segment_damage::damage(it.as_ref(), random)),
            Self::Other(damage) => drop(cluster.run(&format!("cd n{id}; {}", damage.script()))),
        }
    }
}

/// Leaves only node 1's replicas of `pair`, with damaged markers. The snapshots of its last shutdown
/// know these commits, but a new follower cannot.
fn lose_markers(cluster: &Cluster) {
    const CONTROL: u8 = 0x20;
    cluster.run("for own in n1/d?/pair-?; do rm -rf n[23]/d?/${own##*/}; done");
    for name in cluster.run("ls n1/d?/pair-?/*.log").lines() {
        let path = cluster.home.path().join(name);
        let mut bytes = fs::read(&path).unwrap();
        let mut at = 0;
        // A batch has its remaining length at byte 8, and its control flag in byte 22.
        while let Some(header) = bytes.get(at..at + 23) {
            let is_marker = header[22] & CONTROL != 0;
            at += 12 + u32::from_be_bytes(header[8..12].try_into().unwrap()) as usize;
            if is_marker {
                bytes[at - 1] ^= 1;
            }
        }
        fs::write(path, bytes).unwrap();
    }
}

fn assert_restores(release: Release, quorum: Quorum, seeds: Range<u32>) {
    let mut cluster = Cluster::new(release, Roles::Combined, quorum);
    cluster.set_all("log.initial.task.delay.ms", "86400000");
    cluster.set_all("log.roll.ms", "1500");
    let mut base = Baseline::fill_and_stop(cluster, History::Killed, run_workload);
    let all_records = audit::on_disks(&base.cluster, "");
    let acknowledged: BTreeSet<_> = base.ledger.records().map(audit::parse).collect();
    assert!(
        acknowledged.is_subset(&all_records),
        "the disks are misread"
    );
    for seed in seeds {
        let random = &mut random_for(&seed.to_string());
        let accidents = random_accidents(random);
        base.trial(&format!("Seed({seed}) {accidents:?}"), |base| {
            for (id, node_accidents) in VOTERS.into_iter().zip(&accidents) {
                for accident in node_accidents {
                    accident.apply(&base.cluster, id, random);
                }
            }
            // No disk shows that a majority is a backup, so the plan asks the operator.
            let backups = accidents.iter().filter(|it| it.contains(&Accident::Stale));
            let flags = if backups.count() > 1 {
                "--from-backups"
            } else {
                ""
            };
            // No checksum covers an offset, so damage can invent a record.
            let surviving = &audit::on_disks(&base.cluster, "") & &all_records;
            base.restore_and_audit(&surviving, flags, Order::ALL[random.below(3)])
                .row
        });
    }
    if quorum == Quorum::Static {
        base.trial("MarkersLost", |base| {
            lose_markers(&base.cluster);
            let surviving = audit::on_disks(&base.cluster, "");
            let report = base.restore_and_audit(&surviving, "", Order::Mixed);
            assert!(
                report
                    .transcript
                    .contains("Aborted the transaction of producer")
            );
            assert!(
                report.transcript.contains(" in pair-"),
                "{}",
                report.transcript
            );
            report.row
        });
    }
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn restores_a_static_quorum_on_3_9_1() {
    assert_restores(Release::V3_9_1, Quorum::Static, 0..10);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn restores_a_dynamic_quorum_on_3_9_1() {
    assert_restores(Release::V3_9_1, Quorum::Dynamic, 10..20);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn restores_a_static_quorum_on_4_4_0() {
    assert_restores(Release::V4_4_0, Quorum::Static, 20..30);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn restores_a_dynamic_quorum_on_4_4_0() {
    assert_restores(Release::V4_4_0, Quorum::Dynamic, 30..40);
}
