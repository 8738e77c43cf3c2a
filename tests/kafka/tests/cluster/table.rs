//! Damages one node of a real cluster, follows the printed advice, and checks that no acknowledged
//! data is lost.

use std::collections::BTreeSet;

use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use serde_json::{Value, json};

use crate::advice::{Advice, Operator};
use crate::base::{Baseline, run_quorum};
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::damage::Damage;
use crate::ledger::History;
use crate::recovery::{Disaster, Order, steps};

/// Runs the commands that `doctor` prints, and returns its answer after them.
fn run_doctor(cluster: &Cluster, node: u32) -> Value {
    let doctor = format!("kafka-storage doctor --deep --json -c node-{node}.properties");
    let answer = cluster.home.bash(&doctor).json();
    let findings = answer["findings"].as_array().unwrap().iter();
    for command in findings.filter_map(|finding| finding["command"].as_str()) {
        cluster
            .home
            .bash(&format!("set -e; MOUNTED=yes; {command}"))
            .assert_output(0, "");
    }
    cluster.home.bash(&doctor).json()
}

impl Baseline {
    fn damage(&self, damage: Damage, node: u32) {
        let script = format!("set -e; cd n{node}; {}", damage.script());
        self.cluster.home.bash(&script).assert_output(0, "");
    }

    fn damage_and_repair(&mut self, damage: Damage, node: u32) -> String {
        let solo = format!("solo{node}-0");
        self.damage(damage, node);
        let listing = self.cluster.home.bash(&format!("ls n{node}/d?/{solo}"));
        let answer = match damage {
            Damage::NodeLost => run_quorum(&self.cluster, "n?/d1"),
            _ => run_doctor(&self.cluster, node),
        };
        let advice = Advice::parse_all(&answer);
        let mut operator = Operator {
            cluster: &mut self.cluster,
            ledger: &mut self.ledger,
            node,
            done: Vec::new(),
        };
        assert!(!advice.is_empty(), "{answer:#}");
        let gone = (listing.exit != 0).then_some(solo.as_str());
        if !operator.follow(&advice) {
            self.cluster.stop(&self.cluster.nodes());
            steps::restore(&self.cluster, "");
            self.cluster.start(&self.cluster.nodes());
            steps::finish(&self.cluster, "--release-all");
            return format!("restored, {}", self.assert_no_loss(gone));
        }
        if matches!(damage, Damage::NodeLost | Damage::MetadataDiskLost) {
            // Now that the node has the log, its directory id can be compared with the voter set.
            let later = Advice::parse_all(&run_quorum(operator.cluster, "n?/d1"));
            assert_eq!(later.is_empty(), operator.cluster.quorum == Quorum::Static);
            assert!(operator.follow(&later));
        }
        let mut done = operator.done;
        done.dedup();
        let kept = self.assert_no_loss(gone);
        format!("{kept} {done:?}")
    }

    fn repair_while_running(&mut self, damage: Damage, node: u32) -> String {
        self.start_and_sync();
        // After a kill, Kafka would cut the log at that batch.
        if damage == Damage::BatchDamaged {
            self.cluster.stop(&[node]);
        } else {
            self.cluster.kill(&[node]);
        }
        let row = self.damage_and_repair(damage, node);
        assert!(!row.starts_with("restored"), "the other nodes had to stop");
        row
    }

    /// Sets up the worst case for a node that is about to lose its disks. It has a topic that no
    /// snapshot has, and one other replica lacks records. All nodes are killed, and the others have
    /// run again, as pods do, before the diagnosis.
    fn restart_without(&mut self, node: u32) {
        let cluster = &mut self.cluster;
        let ledger = &mut self.ledger;
        cluster.set_all(
            "metadata.log.max.record.bytes.between.snapshots",
            "20971520",
        );
        cluster.start(&VOTERS);
        // The node leads a partition, so Kafka would elect it again.
        let others: Vec<u32> = VOTERS.into_iter().filter(|id| *id != node).collect();
        let assignment = [[node, others[0], others[1]], [others[1], others[0], node]];
        let topic = json!({"topic": "late", "assignment": assignment});
        ledger.call(cluster, "createTopic", &topic);
        ledger.wait_until_in_sync(cluster, &|_| true);
        ledger.write(cluster, "late", 10);
        ledger.kill_and_shrink_isr(cluster, others[0]);
        ledger.write(cluster, "late", 10);
        ledger.write(cluster, "ledger", 12);
        ledger.add(cluster, BTreeSet::new());
        cluster.kill(&[node, others[1]]);
        cluster.start(&others);
        until("the node to lead nothing", || {
            let mut all = ledger.describe(cluster).into_values();
            all.all(|row| row.leader() != Some(node)).then_some(())
        });
    }

    /// Damages the brokers in turn, while all nodes are stopped.
    fn when_stopped(mut self, damages: &[Damage]) -> Self {
        for (damage, node) in damages
            .iter()
            .zip(self.cluster.brokers().into_iter().cycle())
        {
            self.trial(&format!("{damage:?}, node {node}"), |base| {
                base.damage_and_repair(*damage, node)
            });
        }
        self
    }

    /// Tries each damage on each broker, while the other nodes run.
    fn when_running(mut self, damages: &[Damage]) -> Self {
        for &damage in damages {
            for node in self.cluster.brokers() {
                let what = format!("{damage:?}, node {node} of a running cluster");
                self.trial(&what, |base| base.repair_while_running(damage, node));
            }
        }
        self
    }
}

/// The trials that CI runs. They share a cluster.
#[test]
fn neither_a_restore_nor_a_node_without_its_partitions_erases_anything() {
    Baseline::new(
        Release::V4_4_0,
        Roles::Combined,
        Quorum::Dynamic,
        History::Killed,
    )
    .open_transaction()
    .recovery(Disaster::OnlySurvivor(1), Order::RestoredFirst)
    .with_live_clients()
    .when_stopped(&[Damage::PartitionsRemoved])
    .assert_passed();
}

/// A negative control: merely starting the intact nodes first loses records. On 3.9.1, this order
/// has lost nothing in the same trials.
#[test]
#[ignore = "make test-nodes SUITE=cluster"]
fn the_order_of_starts_alone_loses_records() {
    let mut base = Baseline::new(
        Release::V4_4_0,
        Roles::Combined,
        Quorum::Dynamic,
        History::Killed,
    );
    let mut max_lost = 0;
    for node in VOTERS {
        base.trial(&format!("OnlyOrder, node {node}"), |base| {
            base.damage(Damage::PartitionsRemoved, node);
            let others: Vec<u32> = VOTERS.into_iter().filter(|id| *id != node).collect();
            base.cluster.start(&others);
            base.cluster.start(&[node]);
            let lost = base.ledger.lost_entries(&base.cluster, None).len();
            max_lost = max_lost.max(lost);
            format!("lost {lost}")
        });
    }
    assert!(max_lost >= 600, "{max_lost}");
    base.assert_passed();
}

fn killed(release: Release) {
    let damages = [
        Damage::PartitionsRemoved,
        Damage::SegmentsShort,
        Damage::BatchDamaged,
        Damage::EpochsDamaged,
        Damage::DataDiskLost,
        Damage::VoteDamaged,
        Damage::MetadataLogDamaged,
        Damage::MetadataLogCut,
        Damage::MetadataLogLost,
        Damage::MetadataDiskLost,
        Damage::NodeLost,
    ];
    Baseline::new(release, Roles::Combined, Quorum::Dynamic, History::Killed)
        .when_running(&damages)
        .assert_passed();
}

fn stopped(release: Release) {
    let damages = [
        Damage::PartitionsRemoved,
        Damage::BatchDamaged,
        Damage::NodeLost,
    ];
    Baseline::new(release, Roles::Combined, Quorum::Static, History::Stopped)
        .when_stopped(&damages)
        .assert_passed();
}

fn uneven(release: Release) {
    let damages = [
        Damage::PartitionsRemoved,
        Damage::MetadataLogDamaged,
        Damage::MetadataDiskLost,
    ];
    Baseline::new(release, Roles::Combined, Quorum::Static, History::Uneven)
        .when_stopped(&damages)
        .when_running(&[Damage::MetadataLogDamaged])
        .assert_passed();
}

fn restarted(release: Release) {
    let mut base =
        Baseline::with_short_log(release, Roles::Combined, Quorum::Dynamic, History::Killed);
    for node in VOTERS {
        base.trial(&format!("NodeLost after a restart, node {node}"), |base| {
            base.restart_without(node);
            base.damage_and_repair(Damage::NodeLost, node)
        });
    }
    base.assert_passed();
}

fn dedicated_killed(release: Release) {
    Baseline::new(release, Roles::Dedicated, Quorum::Dynamic, History::Killed)
        .when_running(&[Damage::MetadataLogDamaged])
        .assert_passed();
}

macro_rules! on_both_releases {
    ($($base:ident),*) => {$(
        mod $base {
            #[test]
            #[ignore = "make test-nodes SUITE=cluster"]
            fn loses_nothing_on_3_9_1() {
                super::$base(super::Release::V3_9_1);
            }

            #[test]
            #[ignore = "make test-nodes SUITE=cluster"]
            fn loses_nothing_on_4_4_0() {
                super::$base(super::Release::V4_4_0);
            }
        }
    )*};
}

on_both_releases!(killed, stopped, uneven, restarted, dedicated_killed);
