//! One accident on a real node: the records that it serves without the remedies, and with them.

use std::path::Path;
use std::process::Command;
use std::{fmt, fs};

use krabka_format_kafka_tests::release::Release;
use krabka_format_tests::accidents::{RemedyOutcome, Row};
use krabka_format_tests::golden;

use crate::disk::Disk;
use crate::node_runner::NodeRunner;
use crate::served_records::Census;
use crate::table::Verdict;
use crate::workers;

/// A disk after its accident. What the accident has mounted is unmounted with it.
pub(crate) struct Scene {
    pub(crate) disk: Disk,
    has_mounts: bool,
}

impl Scene {
    pub(crate) fn of(judge: &NodeRunner, row: &Row) -> Self {
        let scene = Self {
            disk: Disk::empty(),
            has_mounts: row.accident.command.contains("mount "),
        };
        golden::unpack(&row.accident.archive, scene.disk.path());
        judge.chown_to_node_user(&scene.disk);
        let mut script = row.accident.script();
        if scene.has_mounts {
            // These rows write until that fails. Without its mount, only the limit would end one.
            script = format!("set +e; ulimit -f 65536\n{script}\ntrue");
        }
        golden::shell(&script, scene.disk.path());
        assert!(
            !scene.has_mounts || !scene.mount_points().is_empty(),
            "nothing was mounted: {script}"
        );
        if !row.needs_root() {
            judge.chown_to_node_user(&scene.disk);
        }
        scene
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

    pub(crate) fn census(&self, judge: &mut NodeRunner, row: &Row) -> Census {
        Census::of(judge, row.accident.ledger(), &self.disk)
    }
}

impl Drop for Scene {
    fn drop(&mut self) {
        if self.has_mounts {
            let points = self.mount_points();
            let _unmounted = Command::new("umount").arg("--lazy").args(points).output();
        }
    }
}

/// When `doctor` is asked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Moment {
    AtOnce,
    /// A supervisor has started the node on the changed disk.
    AfterAStart,
}

/// What the remedies have done for a row.
#[derive(Debug)]
pub(crate) struct Recovery {
    pub(crate) row: Row,
    pub(crate) judgement: RemedyOutcome,
    /// The node without the remedies, unless the count in the table is enough.
    pub(crate) before: Option<Census>,
    pub(crate) after: Census,
}

impl Recovery {
    /// Tries the rows, and prints a line for each.
    pub(crate) fn all(rows: Vec<Row>, moment: Moment) -> Vec<Self> {
        // Permissions do not bind root. The JVM of another user starts slowly, so few rows get one.
        let needs_a_user = |row: &Row| row.needs_root() || row.accident.command.contains("chmod");
        let (of_user, others): (Vec<Row>, Vec<Row>) = rows.into_iter().partition(needs_a_user);
        let work = |judge: &mut NodeRunner, row: &Row| {
            if needs_a_user(row) {
                judge.become_user();
            }
            let recovery = Self::of(judge, row, moment);
            println!("{recovery}");
            recovery
        };
        // A judge stays that user, so those rows come last.
        workers::each(Release::V4_3_1, &[others, of_user].concat(), work)
    }

    fn of(judge: &mut NodeRunner, row: &Row, moment: Moment) -> Self {
        let scene = Scene::of(judge, row);
        let mut before = (moment == Moment::AfterAStart).then(|| scene.census(judge, row));
        let judgement = row.run_remedies(judge.operator(&scene.disk));
        let after = scene.census(judge, row);
        if before.is_none() && (row.records.is_none() || !after.aborted.is_empty()) {
            before = Some(match judgement.followed.rounds {
                0 => after.clone(),
                _ => Scene::of(judge, row).census(judge, row),
            });
        }
        Self {
            row: row.clone(),
            judgement,
            before,
            after,
        }
    }

    /// Returns in what the remedies have made things worse.
    pub(crate) fn harms(&self) -> Vec<String> {
        let faults = self
            .judgement
            .faults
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
        if has_lost && self.judgement.followed.rounds > 0 {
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

    /// Returns whether `doctor` has said `starts` in the end, although the node is not well.
    pub(crate) fn is_silent(&self) -> bool {
        self.judgement.followed.last.verdict() == "starts"
            && self.after.verdict() != Verdict::Starts
    }
}

impl fmt::Display for Recovery {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let followed = &self.judgement.followed;
        let consent = if self.judgement.used_flag {
            " with the flag"
        } else {
            ""
        };
        let before = match &self.before {
            Some(census) => census.to_string(),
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
