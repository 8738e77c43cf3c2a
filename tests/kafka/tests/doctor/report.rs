//! Runs `krabka-format doctor` on a disk, and reads its report.

use std::collections::BTreeSet;
use std::env;
use std::ffi::OsString;
use std::fmt;
use std::process::Command;

use krabka_format_tests::forms::binary;
use serde::Deserialize;

use crate::disk::Disk;
use crate::table::Verdict;

/// The output of `doctor --json`.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Report {
    verdict: String,
    command: Option<String>,
    pub(crate) findings: Vec<Finding>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Finding {
    pub(crate) code: String,
    pub(crate) count: u64,
    pub(crate) message: String,
    consequence: String,
    path: Option<String>,
    kafka_logs: Option<String>,
    old_records_command: Option<String>,
    command: Option<String>,
}

impl Report {
    /// Runs `doctor` with `--deep` and the roles of the node.
    pub(crate) fn deep(disk: &Disk) -> Self {
        Self::run(
            disk,
            &["--deep", "--roles", &disk.properties()["process.roles"]],
        )
    }

    pub(crate) fn run(disk: &Disk, flags: &[&str]) -> Self {
        Self::run_with(Command::new(binary()), disk, flags)
    }

    /// Runs `doctor` through `program`.
    pub(crate) fn run_with(mut program: Command, disk: &Disk, flags: &[&str]) -> Self {
        program.args(["doctor", "--json"]).args(flags);
        program.args(disk.properties()["log.dirs"].split(','));
        let output = program.current_dir(disk.path()).output().unwrap();
        let report = serde_json::from_slice(&output.stdout);
        report.unwrap_or_else(|error| panic!("{program:?}: {error}: {output:?}"))
    }

    /// Returns the verdict, unless it is `unknown`.
    pub(crate) fn verdict(&self) -> Option<Verdict> {
        Verdict::parse(&self.verdict)
    }

    /// Returns the verdict without the findings with this code, unless it is `unknown`.
    pub(crate) fn verdict_without(&self, code: &str) -> Option<Verdict> {
        let worst = self.alarms().find(|finding| finding.code != code);
        Verdict::parse(worst.map_or("starts", |finding| &finding.consequence))
    }

    /// Returns whether the verdict is `unknown` only because of findings with this code.
    pub(crate) fn is_unknown_for(&self, code: &str) -> bool {
        self.verdict == "unknown" && self.alarms().all(|finding| finding.code == code)
    }

    /// Returns the command for all remedies, or else those of the findings that are not notes.
    /// If none is left, returns the first command with `--accept-old-records`.
    pub(crate) fn commands(&self) -> Vec<&str> {
        if let Some(command) = &self.command {
            return vec![command];
        }
        let plain: Vec<&str> = self
            .alarms()
            .filter_map(|finding| finding.command.as_deref())
            .collect();
        if !plain.is_empty() {
            return plain;
        }
        self.alarms()
            .filter_map(|finding| finding.old_records_command.as_deref())
            .take(1)
            .collect()
    }

    /// Returns the lines that the worst findings predict. A node stops at its first fault, so it
    /// need not log more than one of them.
    pub(crate) fn predicted_lines(&self) -> Vec<&str> {
        let worst = self
            .alarms()
            .filter(|finding| finding.consequence == self.verdict);
        worst
            .filter_map(|finding| finding.kafka_logs.as_deref())
            .collect()
    }

    /// Returns the codes of the findings that are not notes.
    pub(crate) fn codes(&self) -> Vec<&str> {
        let codes: BTreeSet<&str> = self.alarms().map(|finding| &*finding.code).collect();
        codes.into_iter().collect()
    }

    fn alarms(&self) -> impl Iterator<Item = &Finding> {
        self.findings
            .iter()
            .filter(|finding| finding.consequence != "note")
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let brief = |finding: &Finding| {
            let path = finding.path.as_deref().unwrap_or_default();
            format!("{} {} {path}", finding.consequence, finding.code)
        };
        let findings: Vec<String> = self.findings.iter().map(brief).collect();
        write!(f, "{} [{}]", self.verdict, findings.join("; "))
    }
}

/// Returns a value of `PATH` with which `krabka-format` is the tested binary.
pub(crate) fn search_path() -> OsString {
    let own = binary().parent().unwrap().to_owned();
    let others = env::var_os("PATH").unwrap_or_default();
    env::join_paths([own].into_iter().chain(env::split_paths(&others))).unwrap()
}
