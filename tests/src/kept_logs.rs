//! Saves the server logs of real nodes, and scores how often `doctor` finds the cause of a failure
//! in them.
//!
//! A suite saves each log in `target/kept-logs/SUITE`. The name is `NAME.CODE+CODE.log`, with the
//! codes of the failure that the test injected, or `NAME.healthy.log`.
//! `tests/data/kept-logs.tar.gz` has a selection of these logs.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::forms::binary;
use crate::starts::SECRET;

/// The label, in place of a code, of a node that started.
pub const HEALTHY: &str = "healthy";

/// The messages that Kafka logs when it takes a directory offline, stops serving a stray
/// partition, or erases records in a recovery.
const DEGRADED_LINES: [&str; 8] = [
    "Stopping serving replicas in dir",
    "potentially offline log directories",
    "marked stray and renamed",
    "Found stray log dir",
    "Found invalid offset during recovery",
    "Found invalid messages in log segment",
    "Deleting all segments",
    "Deleting segments as part of log recovery",
];

/// A directory of logs.
#[derive(Debug)]
pub struct SavedLogs(pub PathBuf);

/// The accuracy of `doctor` on a directory of logs.
#[derive(Debug, Default)]
pub struct Score {
    /// The number of nodes that failed.
    pub failed: usize,
    /// The failed nodes for which `doctor` did not report the injected cause.
    pub missed: Vec<String>,
    /// The number of nodes that started.
    pub healthy: usize,
    /// The healthy nodes for which `doctor` reported a failure, or a degradation that the log does
    /// not show.
    pub false_alarms: Vec<String>,
}

impl SavedLogs {
    /// Returns the empty directory of a suite.
    pub fn new(suite: &str) -> Self {
        let logs = Self::open(suite);
        fs::remove_dir_all(&logs.0).expect("the directory is emptied");
        Self::open(suite)
    }

    /// Returns the directory of a suite without emptying it.
    pub fn open(suite: &str) -> Self {
        let target = binary().ancestors().nth(2).expect("target").to_owned();
        let directory = target.join("kept-logs").join(suite);
        fs::create_dir_all(&directory).expect("the directory is created");
        Self(directory)
    }

    /// Saves a log. `doctor` is right if it reports any of the `injected` codes.
    pub fn keep(&self, name: &str, injected: &[&str], log: &str) {
        let name = format!(
            "{}.{}.log",
            name.replace(['/', '.'], "-"),
            injected.join("+")
        );
        fs::write(self.0.join(name), log).expect("the log is kept");
    }

    /// Returns the paths of the logs.
    pub fn paths(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(&self.0).expect("the directory is listed");
        let mut paths: Vec<PathBuf> = entries
            .map(|entry| entry.expect("an entry").path())
            .collect();
        paths.sort();
        paths
    }

    /// Runs `doctor` on each log.
    pub fn score(&self) -> Score {
        let mut score = Score::default();
        for path in self.paths() {
            let name = path
                .file_name()
                .and_then(|name| name.to_str())
                .expect("a name");
            let injected = name.split('.').nth(1).expect(name);
            let diagnosis = run_doctor(&path);
            let summary = format!("{name}: {} {:?}", diagnosis["verdict"], codes(&diagnosis));
            if injected == HEALTHY {
                score.healthy += 1;
                let is_correct = codes(&diagnosis) == ["no-cause-in-log"]
                    || (diagnosis["verdict"] == "degraded" && shows_degradation(&path));
                score.false_alarms.extend((!is_correct).then_some(summary));
            } else {
                let found_cause = injected
                    .split('+')
                    .any(|code| codes(&diagnosis).contains(&code));
                score.failed += 1;
                score
                    .missed
                    .extend((diagnosis["verdict"] != "fails" || !found_cause).then_some(summary));
            }
        }
        score
    }
}

impl Score {
    /// Asserts that at least 90% of the causes were found, with no false alarm.
    #[allow(clippy::print_stdout, reason = "the score is the test's report")]
    #[track_caller]
    pub fn assert_acceptable(&self) {
        let failed = self.failed;
        let found = self.failed - self.missed.len();
        println!(
            "logs: {found} of {failed} causes named, {} healthy: {self:#?}",
            self.healthy
        );
        assert!(self.false_alarms.is_empty() && found * 10 >= failed * 9);
    }
}

/// Returns whether Kafka logged a degradation. A node can look healthy despite one, if the offline
/// directory or stray partition has no records that a client misses.
fn shows_degradation(log: &Path) -> bool {
    let bytes = fs::read(log).expect("the log is read");
    let text = String::from_utf8_lossy(&bytes);
    DEGRADED_LINES.iter().any(|line| text.contains(line))
}

fn run_doctor(log: &Path) -> Value {
    let mut doctor = Command::new(binary());
    let output = doctor
        .args(["doctor", "--json"])
        .arg(log)
        .output()
        .expect("doctor starts");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(!text.contains(SECRET), "{text}");
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {output:?}"))
}

/// Returns the codes of the first finding.
pub fn codes(diagnosis: &Value) -> Vec<&str> {
    let finding = &diagnosis["findings"][0];
    let others = finding["otherCodes"].as_array().into_iter().flatten();
    [&finding["code"]]
        .into_iter()
        .chain(others)
        .filter_map(Value::as_str)
        .collect()
}
