//! Reads the verdict, findings and remedy commands from the output of `doctor --json`.

use std::fmt;
use std::path::Path;

use serde_json::Value;

/// The JSON that one run of `doctor` printed: a diagnosis or an error.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DoctorOutput(pub Value);

/// A command with `--accept-old-records`, and the paths of its finding.
pub(super) struct OldRecordsOffer<'a> {
    pub(super) command: &'a str,
    pub(super) sources: Vec<&'a Path>,
}

fn finding_paths(finding: &Value) -> impl Iterator<Item = &Path> {
    let paths = finding["paths"].as_array().into_iter().flatten();
    paths.filter_map(Value::as_str).map(Path::new)
}

impl DoctorOutput {
    /// Returns the verdict, or `none` if `doctor` failed.
    pub fn verdict(&self) -> &str {
        self.0["verdict"].as_str().unwrap_or("none")
    }

    /// Returns the combined command for all remedies if there is one, or else each finding's
    /// command.
    pub fn commands(&self) -> Vec<&str> {
        match self.0["command"].as_str() {
            Some(command) => vec![command],
            None => self
                .findings()
                .filter_map(|finding| finding["command"].as_str())
                .collect(),
        }
    }

    /// Returns whether a finding other than a note contains `words`.
    pub fn mentions(&self, words: &str) -> bool {
        self.problems()
            .any(|finding| finding.to_string().contains(words))
    }

    /// Returns the paths of all findings except notes.
    pub(super) fn paths(&self) -> impl Iterator<Item = &Path> {
        self.problems().flat_map(finding_paths)
    }

    /// Returns the first offer to copy old records, preferring a problem's offer to a note's.
    pub(super) fn old_records_offer(&self) -> Option<OldRecordsOffer<'_>> {
        self.problems().chain(self.findings()).find_map(|finding| {
            Some(OldRecordsOffer {
                command: finding["oldRecordsCommand"].as_str()?,
                sources: finding_paths(finding).collect(),
            })
        })
    }

    /// Returns the directories that prevent a start, and that `doctor` advises moving out of the
    /// log directory.
    pub(super) fn backups_to_move_out(&self) -> Vec<&Path> {
        let is_backup = |finding: &&Value| {
            let remedy = finding["remedy"].to_string().to_lowercase();
            let remedy = remedy.replace(" (and each of the others)", "");
            let path = finding_paths(finding).next().unwrap_or(Path::new(""));
            let advice = format!("move {} out of the log directory", path.display());
            finding["consequence"] == "fails" && remedy.contains(&advice.to_lowercase())
        };
        self.findings()
            .filter(is_backup)
            .flat_map(finding_paths)
            .collect()
    }

    /// Returns whether `doctor` printed any command, including those with an `--accept-…` flag.
    pub(super) fn has_any_command(&self) -> bool {
        !self.commands().is_empty()
            || self.old_records_offer().is_some()
            || self
                .findings()
                .any(|finding| finding["lossCommand"].is_string())
    }

    fn findings(&self) -> impl Iterator<Item = &Value> {
        self.0["findings"].as_array().into_iter().flatten()
    }

    /// Returns all findings except notes.
    fn problems(&self) -> impl Iterator<Item = &Value> {
        self.findings()
            .filter(|finding| finding["consequence"] != "note")
    }
}

impl fmt::Display for DoctorOutput {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let code_and_path = |finding: &Value| {
            ["code", "path"]
                .map(|key| finding[key].as_str().unwrap_or("-"))
                .join(" ")
        };
        let problems: Vec<String> = self
            .problems()
            .chain(self.0.get("error"))
            .map(code_and_path)
            .collect();
        write!(f, "{} [{}]", self.verdict(), problems.join("; "))
    }
}
