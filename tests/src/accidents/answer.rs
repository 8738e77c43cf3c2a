//! The output of `doctor --json`.

use std::fmt;
use std::path::Path;

use serde_json::Value;

/// One answer, or a refusal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer(pub Value);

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
        let paths = self
            .alarms()
            .filter_map(|finding| finding["paths"].as_array());
        paths.flatten().filter_map(Value::as_str).map(Path::new)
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
