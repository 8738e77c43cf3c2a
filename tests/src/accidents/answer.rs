//! The output of `doctor --json`.

use std::fmt;
use std::path::Path;

use serde_json::Value;

/// One answer, or a refusal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer(pub Value);

/// A command with `--accept-old-records`, and the paths of its finding.
pub(super) struct Offer<'a> {
    pub(super) command: &'a str,
    pub(super) sources: Vec<&'a Path>,
}

fn paths_of(finding: &Value) -> impl Iterator<Item = &Path> {
    let paths = finding["paths"].as_array().into_iter().flatten();
    paths.filter_map(Value::as_str).map(Path::new)
}

impl Answer {
    /// Returns the verdict, or `none` for a refusal.
    pub fn verdict(&self) -> &str {
        self.0["verdict"].as_str().unwrap_or("none")
    }

    /// Returns the command for all remedies if there is one, or else that of each finding.
    pub fn commands(&self) -> Vec<&str> {
        match self.0["command"].as_str() {
            Some(command) => vec![command],
            None => self
                .findings()
                .filter_map(|finding| finding["command"].as_str())
                .collect(),
        }
    }

    /// Returns whether a finding that is no note has these words.
    pub fn says(&self, words: &str) -> bool {
        self.alarms()
            .any(|finding| finding.to_string().contains(words))
    }

    /// Returns the paths of the findings that are no notes.
    pub(super) fn paths(&self) -> impl Iterator<Item = &Path> {
        self.alarms().flat_map(paths_of)
    }

    /// Returns the first offer to copy old records. One of a note comes last.
    pub(super) fn offer(&self) -> Option<Offer<'_>> {
        self.alarms().chain(self.findings()).find_map(|finding| {
            Some(Offer {
                command: finding["oldRecordsCommand"].as_str()?,
                sources: paths_of(finding).collect(),
            })
        })
    }

    /// Returns the folders that stop the node, and that a person is told to move out.
    pub(super) fn backups(&self) -> Vec<&Path> {
        let is_backup = |finding: &&Value| {
            let remedy = finding["remedy"].to_string().to_lowercase();
            let remedy = remedy.replace(" (and each of the others)", "");
            let path = paths_of(finding).next().unwrap_or(Path::new(""));
            let advice = format!("move {} out of the log directory", path.display());
            finding["consequence"] == "fails" && remedy.contains(&advice.to_lowercase())
        };
        self.findings()
            .filter(is_backup)
            .flat_map(paths_of)
            .collect()
    }

    /// Returns whether there is a command, with or without a flag of consent.
    pub(super) fn has_any_command(&self) -> bool {
        !self.commands().is_empty()
            || self.offer().is_some()
            || self
                .findings()
                .any(|finding| finding["lossCommand"].is_string())
    }

    fn findings(&self) -> impl Iterator<Item = &Value> {
        self.0["findings"].as_array().into_iter().flatten()
    }

    fn alarms(&self) -> impl Iterator<Item = &Value> {
        self.findings()
            .filter(|finding| finding["consequence"] != "note")
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let brief = |one: &Value| {
            ["code", "path"]
                .map(|key| one[key].as_str().unwrap_or("-"))
                .join(" ")
        };
        let alarms: Vec<String> = self
            .alarms()
            .chain(self.0.get("error"))
            .map(brief)
            .collect();
        write!(f, "{} [{}]", self.verdict(), alarms.join("; "))
    }
}
