//! Reads the tables in `tests/data/backups`, and checks `doctor` against them.
//!
//! Each row is an accident that involves an old backup or another cluster's data. A `-` in a column
//! means that the row has no such expectation.
//!
//! | column | meaning |
//! |---|---|
//! | `config` | the file for `doctor -c` |
//! | `records` | what Kafka 4.3.1 served without a remedy: `KEPT+EXTRA`, or `fails` |
//! | `verdicts` | the acceptable verdicts before any remedy |
//! | `words` | `;`-separated phrases that those findings must contain, or lack if after a `!` |
//! | `expected` | see [`ExpectedRecovery`] |

use super::{Accident, DoctorOutput, Operator, RemedyOutcome, Row};
use crate::golden;

/// The expected result of the remedies.
///
/// A *plain* remedy has no `--accept-…` flag. It must never bring back a deleted record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExpectedRecovery {
    /// The plain remedies bring all records back.
    Plain,
    /// All records come back, if need be with `--accept-old-records`.
    Flag,
    /// All records come back, but only with `--accept-old-records`, and no others with them.
    Consent,
    /// The node serves all current records, and no old one.
    Gone,
    /// Some current records are lost for good, and no old record replaces them.
    Partial,
    /// `doctor` must not offer any command.
    Untouched,
}

/// A table row: an accident, and the expected diagnosis and recovery.
#[derive(Debug, Clone)]
pub struct BackupCase {
    /// The accident.
    pub row: Row,
    /// The column `records`, if it was measured.
    pub records: Option<String>,
    /// The expected result of the remedies.
    pub expected: ExpectedRecovery,
    config: String,
    verdicts: Option<String>,
    words: Option<String>,
}

impl BackupCase {
    /// Returns the rows of the table `states` or `unseen`, filtered by the variable `ACCIDENTS`.
    pub fn selected(table: &str) -> Vec<Self> {
        let text = golden::text(&format!("backups/{table}.tsv"));
        let cases = text.lines().skip(1).map(Self::parse);
        let cases: Vec<Self> = cases.filter(|case| case.row.is_selected()).collect();
        assert!(!cases.is_empty(), "ACCIDENTS names no row of this test");
        cases
    }

    fn parse(line: &str) -> Self {
        let columns: Vec<&str> = line.split('\t').collect();
        let optional = |index: usize| (columns[index] != "-").then(|| columns[index].to_owned());
        let accident = Accident {
            name: columns[0].into(),
            archive: columns[1].into(),
            command: columns[2].into(),
        };
        Self {
            row: Row {
                accident,
                records: None,
            },
            config: columns[3].into(),
            records: optional(4),
            verdicts: optional(5),
            words: optional(6),
            expected: match columns[7] {
                "plain" => ExpectedRecovery::Plain,
                "flag" => ExpectedRecovery::Flag,
                "consent" => ExpectedRecovery::Consent,
                "gone" => ExpectedRecovery::Gone,
                "partial" => ExpectedRecovery::Partial,
                "untouched" => ExpectedRecovery::Untouched,
                other => panic!("{other} is not an expected result"),
            },
        }
    }

    /// Configures `operator` to run `doctor` with the row's configuration file, without `--deep`.
    pub fn operator(&self, operator: Operator) -> Operator {
        Operator {
            config: Some(self.config.clone()),
            flags: Vec::new(),
            ..operator
        }
    }

    /// Checks the diagnosis before any remedy, and returns a message for each mismatch.
    pub fn check_diagnosis(&self, diagnosis: &DoctorOutput) -> Vec<String> {
        let mut mismatches = Vec::new();
        if let Some(verdicts) = &self.verdicts
            && !verdicts.contains(diagnosis.verdict())
        {
            mismatches.push(format!("expected {verdicts}, but doctor says {diagnosis}"));
        }
        let text = diagnosis.0["findings"].to_string().to_lowercase();
        for phrase in self.words.iter().flat_map(|words| words.split(';')) {
            match phrase.strip_prefix('!') {
                Some(banned) if text.contains(banned) => {
                    mismatches.push(format!("a finding says {banned:?}"));
                }
                None if !text.contains(phrase) => {
                    mismatches.push(format!("no finding says {phrase:?}"));
                }
                _ => {}
            }
        }
        if self.expected == ExpectedRecovery::Untouched && diagnosis.has_any_command() {
            mismatches.push(format!("there is a command: {diagnosis}"));
        }
        mismatches
    }

    /// Runs the remedies. Accepts old records only if the row expects a full recovery.
    pub fn run_remedies(&self, operator: &Operator) -> RemedyOutcome {
        let mut outcome = RemedyOutcome::run_plain_remedies(self.row.accident.ledger(), operator);
        if matches!(
            self.expected,
            ExpectedRecovery::Plain | ExpectedRecovery::Flag | ExpectedRecovery::Consent
        ) {
            outcome.accept_old_records(operator);
        }
        outcome.move_backups_out(operator);
        outcome
    }

    /// Checks the result of the remedies, and returns a message for each mismatch.
    pub fn check_recovery(&self, outcome: &RemedyOutcome) -> Vec<String> {
        let mut mismatches: Vec<String> =
            outcome.violations.iter().map(ToString::to_string).collect();
        if self.expected != ExpectedRecovery::Partial && !outcome.is_recovered() {
            mismatches.push(format!("not cured: {}", outcome.remedies.last));
        }
        if self.expected == ExpectedRecovery::Plain && outcome.accepted_old_records {
            mismatches.push("needs --accept-old-records despite the evidence on the disk".into());
        }
        if self.expected == ExpectedRecovery::Consent && !outcome.accepted_old_records {
            mismatches.push("a copy that is not proven current returns without consent".into());
        }
        if matches!(
            self.expected,
            ExpectedRecovery::Gone | ExpectedRecovery::Consent
        ) && outcome.after.exposes_old_records()
        {
            mismatches.push("old records are in service".into());
        }
        mismatches
    }
}
