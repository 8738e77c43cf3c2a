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
use crate::base::Base;
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::damage::Damage;
use crate::ledger::{History, Ledger};

/// A name that the script must keep as text.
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
const OTHERS: [Damage; 7] = [
    Damage::PartitionsRemoved,
    Damage::EpochsDamaged,
    Damage::DataDiskLost,
    Damage::VoteDamaged,
    Damage::MetadataLogDamaged,
    Damage::MetadataLogCut,
    Damage::MetadataDiskLost,
];

/// The copies in `stale` have an open transaction, a short retention, and earlier leaders.
fn live(cluster: &mut Cluster, ledger: &mut Ledger) {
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

/// One node keeps a sound metadata log, since there is no restore without one.
fn draw(random: &mut Random) -> [Vec<Accident>; 3] {
    let keeper = VOTERS[random.below(3)];
    VOTERS.map(|id| {
        if id != keeper && random.below(3) == 0 {
            return vec![Accident::Lost];
        }
        let other = Accident::Other(OTHERS[random.below(if id == keeper { 3 } else { 7 })]);
        let all = [Accident::Stale, Accident::Torn, Accident::Damaged, other];
        all.into_iter().filter(|_| random.below(5) < 2).collect()
    })
}

impl Accident {
    fn strike(self, cluster: &Cluster, id: u32, random: &mut Random) {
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

fn disasters(release: Release, quorum: Quorum, seeds: Range<u32>) {
    let mut cluster = Cluster::new(release, Roles::Combined, quorum);
    cluster.set_all("log.initial.task.delay.ms", "86400000");
    cluster.set_all("log.roll.ms", "1500");
    let mut base = Base::filling(cluster, History::Killed, live);
    let ever = audit::on_disks(&base.cluster, "");
    let acknowledged: BTreeSet<_> = base.ledger.records().map(audit::parse).collect();
    assert!(acknowledged.is_subset(&ever), "the disks are misread");
    for seed in seeds {
        let random = &mut random_for(&seed.to_string());
        let accidents = draw(random);
        base.trial(&format!("Seed({seed}) {accidents:?}"), |base| {
            for (id, own) in VOTERS.into_iter().zip(&accidents) {
                for accident in own {
                    accident.strike(&base.cluster, id, random);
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
            let had = &audit::on_disks(&base.cluster, "") & &ever;
            base.restore_and_audit(&had, flags, Order::ALL[random.below(3)])
                .row
        });
    }
    if quorum == Quorum::Static {
        base.trial("MarkersLost", |base| {
            lose_markers(&base.cluster);
            let had = audit::on_disks(&base.cluster, "");
            let audited = base.restore_and_audit(&had, "", Order::Mixed);
            assert!(audited.said.contains("Aborted the transaction of producer"));
            assert!(audited.said.contains(" in pair-"), "{}", audited.said);
            audited.row
        });
    }
    base.assert_passed();
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn static_3_9_1() {
    disasters(Release::V3_9_1, Quorum::Static, 0..10);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn dynamic_3_9_1() {
    disasters(Release::V3_9_1, Quorum::Dynamic, 10..20);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn static_4_4_0() {
    disasters(Release::V4_4_0, Quorum::Static, 20..30);
}

#[test]
#[ignore = "make test-nodes SUITE=recovery"]
fn dynamic_4_4_0() {
    disasters(Release::V4_4_0, Quorum::Dynamic, 30..40);
}
