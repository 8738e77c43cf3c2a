//! Measures which records a real node serves after an accident, with and without the remedies.

use std::path::Path;
use std::process::Command;
use std::{fmt, fs};

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::accidents::{RemedyOutcome, Row};
use krabka_format_tests::golden;

use crate::disk::Disk;
use crate::node_runner::NodeRunner;
use crate::served_records::ServedRecords;
use crate::table::Verdict;
use crate::workers;

/// A disk after its accident. Dropping it unmounts whatever the accident has mounted.
pub(crate) struct DamagedDisk {
    pub(crate) disk: Disk,
    has_mounts: bool,
}

impl DamagedDisk {
    pub(crate) fn new(runner: &NodeRunner, row: &Row) -> Self {
        let damaged = Self {
            disk: Disk::empty(),
            has_mounts: row.accident.command.contains("mount "),
        };
        golden::unpack(&row.accident.archive, damaged.disk.path());
        runner.chown_to_node_user(&damaged.disk);
        let mut script = row.accident.script();
        if damaged.has_mounts {
            // These rows write until that fails. Without its mount, only the limit would end one.
            script = format!("set +e; ulimit -f 65536\n{script}\ntrue");
        }
        golden::shell(&script, damaged.disk.path());
        assert!(
            !damaged.has_mounts || !damaged.mount_points().is_empty(),
            "nothing was mounted: {script}"
        );
        if !row.needs_root() {
            runner.chown_to_node_user(&damaged.disk);
        }
        damaged
    }

    fn mount_points(&self) -> Vec<String> {
        let root = self.disk.path().canonicalize().unwrap();
        let mounts = fs::read_to_string("/proc/self/mounts").unwrap();
        let points = mounts.lines().filter_map(|line| line.split(' ').nth(1));
        points
            .filter(|point| Path::new(point).starts_with(&root))
            .map(str::to_owned)
            .collect()
    }

    pub(crate) fn read_records(&self, runner: &mut NodeRunner, row: &Row) -> ServedRecords {
        ServedRecords::measure(runner, row.accident.ledger(), &self.disk)
    }
}

impl Drop for DamagedDisk {
    fn drop(&mut self) {
        if self.has_mounts {
            let points = self.mount_points();
            let _unmounted = Command::new("umount").arg("--lazy").args(points).output();
        }
    }
}

/// The time at which `doctor` runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Moment {
    AtOnce,
    /// A supervisor has started the node on the changed disk.
    AfterAStart,
}

/// The result of the remedies for one accident.
#[derive(Debug)]
pub(crate) struct Recovery {
    pub(crate) row: Row,
    pub(crate) outcome: RemedyOutcome,
    /// The node without the remedies, unless the count in the table is enough.
    pub(crate) before: Option<ServedRecords>,
    pub(crate) after: ServedRecords,
}

impl Recovery {
    /// Tries the rows, and prints a line for each.
    pub(crate) fn run_all(rows: Vec<Row>, moment: Moment) -> Vec<Self> {
        // Root ignores permissions. The JVM of another user starts slowly, so few rows get one.
        let needs_a_user = |row: &Row| row.needs_root() || row.accident.command.contains("chmod");
        let (unprivileged, others): (Vec<Row>, Vec<Row>) = rows.into_iter().partition(needs_a_user);
        let work = |runner: &mut NodeRunner, row: &Row| {
            if needs_a_user(row) {
                runner.become_user();
            }
            let recovery = Self::run(runner, row, moment);
            println!("{recovery}");
            recovery
        };
        // A runner cannot switch back to root, so those rows come last.
        workers::map(Release::V4_3_1, &[others, unprivileged].concat(), work)
    }

    fn run(runner: &mut NodeRunner, row: &Row, moment: Moment) -> Self {
        let damaged = DamagedDisk::new(runner, row);
        let mut before = (moment == Moment::AfterAStart).then(|| damaged.read_records(runner, row));
        let outcome = row.run_remedies(runner.operator(&damaged.disk));
        let after = damaged.read_records(runner, row);
        if before.is_none() && (row.records.is_none() || !after.aborted.is_empty()) {
            before = Some(match outcome.remedies.rounds {
                0 => after.clone(),
                _ => DamagedDisk::new(runner, row).read_records(runner, row),
            });
        }
        Self {
            row: row.clone(),
            outcome,
            before,
            after,
        }
    }

    /// Describes each harm that the remedies have done.
    pub(crate) fn harms(&self) -> Vec<String> {
        let faults = self
            .outcome
            .violations
            .iter()
            .filter(|fault| fault.property.violation_is_harmful());
        let mut harms: Vec<String> = faults.map(ToString::to_string).collect();
        let after = &self.after;
        let has_lost = match &self.before {
            Some(before) => !before.served.is_subset(&after.served),
            // The table also counts records that have returned.
            None => !after.missing.is_empty() && Some(after.served.len()) < self.row.records,
        };
        // Without a command, the disk is the same. A node on an almost full one may differ.
        if has_lost && self.outcome.remedies.rounds > 0 {
            harms.push("records that the node served are out of service".into());
        }
        if self
            .before
            .as_ref()
            .is_some_and(|before| !after.aborted.is_subset(&before.aborted))
        {
            harms.push(format!(
                "aborted records have returned: {:?}",
                after.aborted
            ));
        }
        harms
    }

    /// Returns whether `doctor` has said `starts` in the end, although the node is unhealthy.
    pub(crate) fn is_undetected(&self) -> bool {
        self.outcome.remedies.last.verdict() == "starts" && self.after.verdict() != Verdict::Starts
    }
}

impl fmt::Display for Recovery {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let followed = &self.outcome.remedies;
        let consent = if self.outcome.accepted_old_records {
            " with the flag"
        } else {
            ""
        };
        let before = match &self.before {
            Some(records) => records.to_string(),
            None => format!("has served {}", self.row.records.unwrap_or_default()),
        };
        write!(
            f,
            "{}: doctor says {}, the node {before}; after {} rounds{consent}, doctor says {}, the node {}",
            self.row.accident.name,
            followed.first.verdict(),
            followed.rounds,
            followed.last,
            self.after
        )
    }
}
