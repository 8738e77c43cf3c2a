//! The trials.

use std::env;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Instant;

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::schema::assert_valid;
use serde_json::Value;

use crate::advice::{Advice, Operator};
use crate::cluster::{Cluster, Quorum, Roles, VOTERS};
use crate::damage::Damage;
use crate::ledger::{History, Ledger};
use crate::majority;

/// A stopped cluster, from whose disks each trial begins.
struct Base {
    cluster: Cluster,
    ledger: Ledger,
    history: History,
    failures: Vec<String>,
}

/// Returns the answer of `quorum` about the nodes that have a metadata log directory.
pub(crate) fn ask_quorum(cluster: &Cluster) -> Value {
    let answer = cluster
        .home
        .bash("krabka-format quorum --json n?/d1")
        .json();
    assert_valid("quorum", &answer);
    answer
}

/// Runs the commands that `doctor` prints, and returns its answer after them.
fn ask_doctor(cluster: &Cluster, node: u32) -> Value {
    let ask = format!("kafka-storage doctor --deep --json -c node-{node}.properties");
    let answer = cluster.home.bash(&ask).json();
    let findings = answer["findings"].as_array().unwrap().iter();
    for command in findings.filter_map(|finding| finding["command"].as_str()) {
        cluster
            .home
            .bash(&format!("set -e; MOUNTED=yes; {command}"))
            .says(0, "");
    }
    cluster.home.bash(&ask).json()
}

impl Base {
    fn new(release: Release, roles: Roles, quorum: Quorum, history: History) -> Self {
        let mut cluster = Cluster::new(release, roles, quorum);
        let ledger = Ledger::fill(&mut cluster, history);
        Self {
            cluster,
            ledger,
            history,
            failures: Vec::new(),
        }
    }

    fn damage(&self, damage: Damage, node: u32) {
        let script = format!("set -e; cd n{node}; {}", damage.script());
        self.cluster.home.bash(&script).says(0, "");
    }

    /// Runs one trial on a copy of the disks, and prints its row. A failure ends only this trial.
    fn trial(&mut self, what: &str, node: u32, act: impl FnOnce(&mut Self) -> String) {
        if env::var("DAMAGE").is_ok_and(|chosen| !chosen.contains(what)) {
            return println!("{what}, node {node}: left out by DAMAGE");
        }
        let (begun, cluster) = (Instant::now(), &self.cluster);
        let (release, roles, quorum) = (cluster.release, cluster.roles, cluster.quorum);
        let name = format!(
            "{release} {roles:?} {quorum:?} {:?}: {what}, node {node}",
            self.history
        );
        cluster.home.bash("rm -rf n? && cp -a base/* .").says(0, "");
        let result = catch_unwind(AssertUnwindSafe(|| act(self))).unwrap_or_else(|_| {
            self.failures.push(name.clone());
            "FAILED".into()
        });
        self.cluster.stop(&self.cluster.nodes());
        println!("{name}: {result} ({} s)", begun.elapsed().as_secs());
    }

    fn assert_all_kept(&mut self, gone: Option<&str>) -> String {
        let (lost, size) = (self.ledger.lost(&self.cluster, gone), self.ledger.size());
        assert!(
            lost.is_empty(),
            "{} of {size} are lost: {}, …",
            lost.len(),
            lost[0]
        );
        format!("kept {size}")
    }

    fn follow(&mut self, damage: Damage, node: u32) -> String {
        let solo = format!("solo{node}-0");
        self.damage(damage, node);
        let is_there = self.cluster.home.bash(&format!("ls n{node}/d?/{solo}"));
        let answer = match damage {
            Damage::NodeLost => ask_quorum(&self.cluster),
            _ => ask_doctor(&self.cluster, node),
        };
        let advice = Advice::of(&answer);
        let mut operator = Operator {
            cluster: &mut self.cluster,
            ledger: &mut self.ledger,
            node,
            done: Vec::new(),
        };
        if advice.is_empty() || !operator.follow(&advice) {
            // With all replicas in sync, there must be a way. Otherwise only a backup is left.
            assert_ne!(self.history, History::Killed, "no way: {answer:#}");
            let restore = format!("rm -r n{node} && cp -a base/n{node} .");
            self.cluster.home.bash(&restore).says(0, "");
            self.cluster.start(&self.cluster.nodes());
            return format!("needs a backup, {}", self.assert_all_kept(None));
        }
        if matches!(damage, Damage::NodeLost | Damage::MetadataDiskLost) {
            // Now that the node has the log, its directory id can be compared with the voter set.
            let later = Advice::of(&ask_quorum(operator.cluster));
            assert_eq!(later.is_empty(), operator.cluster.quorum == Quorum::Static);
            assert!(operator.follow(&later));
        }
        let mut done = operator.done;
        done.dedup();
        let kept = self.assert_all_kept((is_there.exit != 0).then_some(&solo));
        format!("{kept} {done:?}")
    }

    fn advice(mut self, damages: &[Damage], nodes: &[u32]) -> Self {
        for damage in damages {
            for node in nodes {
                let what = format!("{damage:?}");
                self.trial(&what, *node, |base| base.follow(*damage, *node));
            }
        }
        self
    }

    fn lost_majority(mut self) -> Self {
        for survivor in VOTERS {
            self.trial("OnlySurvivor", survivor, |base| {
                let Err(why) = majority::recover(&mut base.cluster, &mut base.ledger, survivor)
                else {
                    return base.assert_all_kept(None);
                };
                // A leader that shuts down hands over, and may hear of its successor before it ends.
                let has_resigned = base.history == History::Stopped
                    && why.contains("of whose epoch it has no record");
                assert!(
                    base.cluster.roles == Roles::Combined || has_resigned,
                    "{why}"
                );
                format!("no steps: {why}")
            });
        }
        self
    }

    fn assert_passed(self) {
        assert!(self.failures.is_empty(), "{:#?}", self.failures);
    }
}

/// The case of CI.
#[test]
fn a_node_without_its_partitions_erases_nothing() {
    Base::new(
        Release::V4_4_0,
        Roles::Combined,
        Quorum::Dynamic,
        History::Killed,
    )
    .lost_majority()
    .advice(&[Damage::PartitionsRemoved], &[2])
    .assert_passed();
}

/// Shows that the judge sees a loss: merely starting the sound nodes first is not enough. On 3.9.1,
/// this order has lost nothing in the same trials.
#[test]
#[ignore = "make test-cluster"]
fn the_order_of_starts_alone_loses_records() {
    let mut base = Base::new(
        Release::V4_4_0,
        Roles::Combined,
        Quorum::Dynamic,
        History::Killed,
    );
    let mut most = 0;
    for node in VOTERS {
        base.trial("OnlyOrder", node, |base| {
            base.damage(Damage::PartitionsRemoved, node);
            let others: Vec<u32> = VOTERS.into_iter().filter(|id| *id != node).collect();
            base.cluster.start(&others);
            base.cluster.start(&[node]);
            let lost = base.ledger.lost(&base.cluster, None).len();
            most = most.max(lost);
            format!("lost {lost}")
        });
    }
    assert!(most >= 600, "{most}");
    base.assert_passed();
}

fn killed(release: Release) {
    let damages = [
        Damage::PartitionsRemoved,
        Damage::SegmentsShort,
        Damage::EpochsDamaged,
        Damage::DataDiskLost,
        Damage::VoteDamaged,
        Damage::MetadataLogDamaged,
        Damage::MetadataLogCut,
        Damage::MetadataLogLost,
        Damage::MetadataDiskLost,
        Damage::NodeLost,
    ];
    Base::new(release, Roles::Combined, Quorum::Dynamic, History::Killed)
        .lost_majority()
        .advice(&damages, &VOTERS)
        .assert_passed();
}

fn stopped(release: Release) {
    let damages = [
        Damage::PartitionsRemoved,
        Damage::BatchDamaged,
        Damage::NodeLost,
    ];
    Base::new(release, Roles::Combined, Quorum::Static, History::Stopped)
        .lost_majority()
        .advice(&damages, &VOTERS)
        .assert_passed();
}

fn uneven(release: Release) {
    let damages = [
        Damage::PartitionsRemoved,
        Damage::MetadataLogDamaged,
        Damage::MetadataDiskLost,
    ];
    Base::new(release, Roles::Combined, Quorum::Static, History::Uneven)
        .advice(&damages, &VOTERS)
        .assert_passed();
}

fn dedicated_killed(release: Release) {
    Base::new(release, Roles::Dedicated, Quorum::Dynamic, History::Killed)
        .advice(&[Damage::MetadataLogDamaged], &[4, 5, 6])
        .lost_majority()
        .assert_passed();
}

fn dedicated_stopped(release: Release) {
    Base::new(release, Roles::Dedicated, Quorum::Static, History::Stopped)
        .lost_majority()
        .assert_passed();
}

macro_rules! on_both_releases {
    ($($base:ident),*) => {$(
        mod $base {
            #[test]
            #[ignore = "make test-cluster"]
            fn on_3_9_1() {
                super::$base(super::Release::V3_9_1);
            }

            #[test]
            #[ignore = "make test-cluster"]
            fn on_4_4_0() {
                super::$base(super::Release::V4_4_0);
            }
        }
    )*};
}

on_both_releases!(killed, stopped, uneven, dedicated_killed, dedicated_stopped);
