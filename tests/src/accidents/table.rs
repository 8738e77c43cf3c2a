//! Reads the tables in `tests/data/accidents`, and checks that the remedies recover each row.
//!
//! A row is *recovered* if the node serves all its original records again.

use std::env;

use super::{Accident, DIRECTORIES, Operator, Property, RemedyOutcome};
use crate::golden;

/// A step that `doctor` can only advise, because the disks do not prove that it is right.
struct ManualStep {
    row: &'static str,
    /// Text that the advice of `doctor` must contain.
    advice: &'static str,
    command: &'static str,
    /// The log directories after the step.
    directories: [&'static str; 2],
    /// Additional flags for `doctor` after the step.
    flags: &'static [&'static str],
}

const MANUAL_STEPS: [ManualStep; 4] = [
    ManualStep {
        row: "cp-into-existing-nested",
        advice: "log.dirs",
        command: "sed -i 's|^log.dirs=.*|log.dirs=d1,d2/d2|' server.properties",
        directories: ["d1", "d2/d2"],
        flags: &[],
    },
    ManualStep {
        row: "data-one-level-down-parent-formatted",
        advice: "log.dirs",
        command: "sed -i 's|^log.dirs=.*|log.dirs=d1/data,d2/data|' server.properties",
        directories: ["d1/data", "d2/data"],
        flags: &[],
    },
    ManualStep {
        row: "tmpfiles-removed-write-once-files",
        advice: "--cluster-id",
        command: "true",
        directories: DIRECTORIES,
        flags: &["--cluster-id", "4L6g3nShT-eMCtK--X86sw"],
    },
    ManualStep {
        row: "cloned-vm-node-id-edited",
        advice: "node id",
        command: "sed -i 's/^node.id=2/node.id=1/; s/voters=2@/voters=1@/' d?/meta.properties *.properties",
        directories: DIRECTORIES,
        flags: &[],
    },
];

/// Rows that no command can recover: the operator must free space, or remount the disk writable.
const UNWRITABLE_ROWS: [&str; 7] = [
    "root-data-disk-full",
    "root-metadata-disk-full",
    "root-data-disk-no-inodes",
    "root-metadata-disk-16k-free",
    "root-ext4-data-disk-full",
    "root-data-disk-read-only",
    "root-metadata-disk-read-only",
];

/// The measured rows that are recovered only with `--accept-old-records`.
const ROWS_NEEDING_OLD_RECORDS: &[&str] = &["stray-after-start", "gzip-after-start"];

/// Disks on which a node was started after the accident, with the number of records it served.
const RESTARTED_DISKS: [(&str, usize); 2] = [("stray-after-start", 383), ("gzip-after-start", 191)];

/// A row of an accident table.
#[derive(Debug, Clone)]
pub struct Row {
    /// The change to the disk.
    pub accident: Accident,
    /// The number of records that a real node served without a remedy, if that was measured.
    pub records: Option<usize>,
}

impl Row {
    /// Returns the rows of the table `states` or `unseen`.
    pub fn all(table: &str) -> Vec<Self> {
        let text = golden::text(&format!("accidents/{table}.tsv"));
        let row = |line: &str| {
            let columns: Vec<&str> = line.split('\t').collect();
            let count = |word: &&str| word.replace('-', "0").parse().expect("a count");
            Self {
                accident: Accident {
                    name: columns[0].into(),
                    archive: format!("used-disks/{}", columns[1]),
                    command: columns[3].into(),
                },
                records: columns.get(6).map(count),
            }
        };
        text.lines().skip(1).map(row).collect()
    }

    /// Returns the rows of `states`, and the disks after a start.
    pub fn measured() -> Vec<Self> {
        let mut rows = Self::all("states");
        rows.extend(RESTARTED_DISKS.map(|(name, records)| Self {
            accident: Accident {
                name: name.into(),
                archive: format!("accidents/{name}.tar.gz"),
                command: "true".into(),
            },
            records: Some(records),
        }));
        rows
    }

    /// Keeps the rows whose names begin with a word of the variable `ACCIDENTS`, if it is set.
    pub fn selected(mut rows: Vec<Self>) -> Vec<Self> {
        rows.retain(Self::is_selected);
        assert!(!rows.is_empty(), "ACCIDENTS names no row of this test");
        rows
    }

    pub(super) fn is_selected(&self) -> bool {
        env::var("ACCIDENTS").ok().is_none_or(|prefixes| {
            prefixes
                .split_whitespace()
                .any(|prefix| self.accident.name.starts_with(prefix))
        })
    }

    /// Returns whether root runs the command, on the disk of another user.
    pub fn needs_root(&self) -> bool {
        self.accident.name.starts_with("root-")
    }

    /// Returns whether the node has to serve all records in the end.
    pub fn must_recover(&self, outcome: &RemedyOutcome) -> bool {
        outcome.before.has_all_batches() && !UNWRITABLE_ROWS.contains(&self.accident.name.as_str())
    }

    /// Runs the plain remedies, then the row's manual step and `--accept-old-records` if needed.
    /// Adds a violation if a recoverable row is not recovered.
    pub fn run_remedies(&self, mut operator: Operator) -> RemedyOutcome {
        let ledger = self.accident.ledger();
        let mut outcome = RemedyOutcome::run_plain_remedies(ledger, &operator);
        let step = MANUAL_STEPS
            .iter()
            .find(|step| step.row == self.accident.name);
        let is_healthy = outcome.is_recovered() && outcome.remedies.last.verdict() == "starts";
        if let Some(step) = step.filter(|_| !is_healthy) {
            if !outcome.remedies.last.mentions(step.advice) {
                let detail = format!("no finding says {:?}", step.advice);
                outcome.report(Property::Recovered, detail);
            }
            golden::shell(step.command, &operator.root);
            operator.directories = step.directories.into();
            operator.flags.extend(step.flags);
            outcome.append(RemedyOutcome::run_plain_remedies(ledger, &operator));
        }
        outcome.accept_old_records(&operator);
        let needs_flag = outcome.accepted_old_records && outcome.is_recovered();
        if self.records.is_some()
            && needs_flag != ROWS_NEEDING_OLD_RECORDS.contains(&self.accident.name.as_str())
        {
            let detail = format!("ROWS_NEEDING_OLD_RECORDS should list the row: {needs_flag}");
            outcome.report(Property::Recovered, detail);
        }
        if self.must_recover(&outcome) && !outcome.is_recovered() {
            let served = outcome.after.prediction.served.len();
            let all = ledger.log_by_batch.len();
            let detail = format!("the model serves {served} of {all} batches");
            outcome.report(Property::Recovered, detail);
        }
        outcome
    }
}
