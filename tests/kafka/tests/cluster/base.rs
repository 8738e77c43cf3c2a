//! Fills a cluster with data and stops it. Each *trial* then starts from a copy of its disks.

use std::env;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Instant;

use krabka_format_kafka_tests::cluster::until;
use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::schema::assert_valid;
use serde_json::Value;

use crate::cluster::{Cluster, Quorum, Roles};
use crate::ledger::{History, Ledger};
use crate::segments::{self, LOG};

/// Settings with which a small metadata log has snapshots and several segments, and deletes old
/// ones.
const SHORT_LOG: [(&str, &str); 3] = [
    ("metadata.log.max.record.bytes.between.snapshots", "1500"),
    ("metadata.log.segment.ms", "500"),
    ("metadata.max.retention.bytes", "1"),
];

/// A stopped cluster, from whose disks each trial begins.
pub(crate) struct Baseline {
    pub(crate) cluster: Cluster,
    pub(crate) ledger: Ledger,
    pub(crate) history: History,
    failures: Vec<String>,
}

pub(crate) fn run_quorum(cluster: &Cluster, arguments: &str) -> Value {
    let command = format!("krabka-format quorum --json {arguments}");
    let answer = cluster.home.bash(&command).json();
    assert_valid("quorum", &answer);
    answer
}

impl Baseline {
    pub(crate) fn new(release: Release, roles: Roles, quorum: Quorum, history: History) -> Self {
        Self::fill_and_stop(Cluster::new(release, roles, quorum), history, |_, _| {})
    }

    /// Like `new`, with a snapshot in every metadata log. After a kill, the beginning is deleted too.
    pub(crate) fn with_short_log(
        release: Release,
        roles: Roles,
        quorum: Quorum,
        history: History,
    ) -> Self {
        let mut cluster = Cluster::new(release, roles, quorum);
        for (key, value) in SHORT_LOG {
            cluster.set_all(key, value);
        }
        Self::fill_and_stop(cluster, history, |cluster, _| {
            for id in cluster.nodes() {
                let log = format!("{}/{LOG}", cluster.directory(id));
                until("a snapshot", || {
                    let has_snapshot = segments::snapshot_end(&log) > 0;
                    has_snapshot.then_some(())
                });
                // A node first cleans its log after a minute (`KafkaRaftClient`).
                if history == History::Killed {
                    until("a log without its beginning", || {
                        let first = segments::files(&log, "log").into_iter().next()?;
                        (!first.ends_with("00000000000000000000.log")).then_some(())
                    });
                }
            }
        })
    }

    /// Fills a cluster and stops it. `before_stop` runs in between.
    pub(crate) fn fill_and_stop(
        mut cluster: Cluster,
        history: History,
        before_stop: impl FnOnce(&mut Cluster, &mut Ledger),
    ) -> Self {
        let mut ledger = Ledger::fill(&mut cluster, history);
        before_stop(&mut cluster, &mut ledger);
        ledger.close(&mut cluster, history);
        // Two rounds of 300 records, a group offset, a user, an ACL and a setting.
        assert!(ledger.size() >= 608, "{}", ledger.size());
        cluster.save_baseline();
        Self {
            cluster,
            ledger,
            history,
            failures: Vec::new(),
        }
    }

    /// Uses recorded disks, with an empty ledger.
    pub(crate) fn from_disks(mut cluster: Cluster) -> Self {
        cluster.save_baseline();
        Self {
            ledger: Ledger::new(&cluster),
            cluster,
            history: History::Killed,
            failures: Vec::new(),
        }
    }

    /// Describes the cluster. The text also seeds the start order.
    pub(crate) fn name(&self) -> String {
        let cluster = &self.cluster;
        let release = cluster.release;
        let roles = cluster.roles;
        format!(
            "{release} {roles:?} {:?} {:?}",
            cluster.quorum, self.history
        )
    }

    /// Runs one trial on a copy of the disks, and prints its row. A failure ends only this trial.
    pub(crate) fn trial(&mut self, label: &str, body: impl FnOnce(&mut Self) -> String) {
        let is_chosen = |chosen: String| chosen.split(',').any(|part| label.contains(part));
        if !env::var("DAMAGE").map_or(true, is_chosen) {
            return println!("{label}: left out by DAMAGE");
        }
        let start_time = Instant::now();
        let name = format!("{}: {label}", self.name());
        self.cluster.reset_to_baseline();
        let contents = self.ledger.contents();
        let result = catch_unwind(AssertUnwindSafe(|| body(self))).unwrap_or_else(|_| {
            self.cluster.print_log_problems();
            if let Ok(directory) = env::var("FAILED_DISKS") {
                let copy = format!("cp -a . $(mktemp -dp {directory})");
                self.cluster.home.bash(&copy);
            }
            self.failures.push(name.clone());
            "FAILED".into()
        });
        self.cluster.stop(&self.cluster.nodes());
        self.ledger.reset_to(contents);
        println!("{name}: {result} ({} s)", start_time.elapsed().as_secs());
    }

    pub(crate) fn assert_no_loss(&mut self, gone: Option<&str>) -> String {
        let lost = self.ledger.lost_entries(&self.cluster, gone);
        let size = self.ledger.size();
        assert!(
            lost.is_empty(),
            "{} of {size} are lost: {}, …",
            lost.len(),
            lost[0]
        );
        format!("kept {size}")
    }

    pub(crate) fn assert_passed(self) {
        assert!(self.failures.is_empty(), "{:#?}", self.failures);
    }
}
