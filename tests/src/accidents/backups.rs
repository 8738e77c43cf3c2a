//! The tables in `tests/data/backups`. In any column, `-` demands nothing.
//!
//! | column | meaning |
//! |---|---|
//! | `config` | the file for `doctor -c` |
//! | `records` | what Kafka 4.3.1 served without a remedy: `KEPT+EXTRA`, or `fails` |
//! | `verdicts` | the right first verdicts |
//! | `words` | phrases between `;` that the first findings have, or lack if `!` is in front |
//! | `expected` | see [`Expected`] |

use super::{Accident, Answer, Judgement, Operator, Row};
use crate::golden;

/// The right result of the remedies. In no case do plain remedies resurrect a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Expected {
    /// The plain remedies bring all records back.
    Plain,
    /// All records come back, if need be with `--accept-old-records`.
    Flag,
    /// All records come back, but only with `--accept-old-records`, and no others with them.
    Consent,
    /// The node serves all current records, and no old one.
    Gone,
    /// Some current records are on no disk, and no old one takes their place.
    Partial,
    /// There is no command of any kind.
    Untouched,
}

/// A row with its right answer.
#[derive(Debug, Clone)]
pub struct BackupCase {
    /// The accident.
    pub row: Row,
    /// What a real node has served without a remedy, if that was measured.
    pub records: Option<String>,
    /// The right result.
    pub expected: Expected,
    config: String,
    verdicts: Option<String>,
    words: Option<String>,
}

impl BackupCase {
    /// Returns the rows of the table `states` or `unseen` that `ACCIDENTS` chooses, or else all.
    pub fn chosen(table: &str) -> Vec<Self> {
        let text = golden::text(&format!("backups/{table}.tsv"));
        let cases = text.lines().skip(1).map(Self::parse);
        let cases: Vec<Self> = cases.filter(|case| case.row.is_chosen()).collect();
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
                "plain" => Expected::Plain,
                "flag" => Expected::Flag,
                "consent" => Expected::Consent,
                "gone" => Expected::Gone,
                "partial" => Expected::Partial,
                "untouched" => Expected::Untouched,
                other => panic!("{other} is no expected result"),
            },
        }
    }

    /// Makes an operator ask with the row's configuration file, and without `--deep`.
    pub fn operator(&self, operator: Operator) -> Operator {
        Operator {
            config: Some(self.config.clone()),
            flags: Vec::new(),
            ..operator
        }
    }

    /// Returns what is wrong with the answer before any remedy.
    pub fn answer_faults(&self, answer: &Answer) -> Vec<String> {
        let mut faults = Vec::new();
        if let Some(verdicts) = &self.verdicts
            && !verdicts.contains(answer.verdict())
        {
            faults.push(format!("expected {verdicts}, but doctor says {answer}"));
        }
        let text = answer.0["findings"].to_string().to_lowercase();
        for phrase in self.words.iter().flat_map(|words| words.split(';')) {
            match phrase.strip_prefix('!') {
                Some(banned) if text.contains(banned) => {
                    faults.push(format!("a finding says {banned:?}"));
                }
                None if !text.contains(phrase) => {
                    faults.push(format!("no finding says {phrase:?}"));
                }
                _ => {}
            }
        }
        if self.expected == Expected::Untouched && answer.has_any_command() {
            faults.push(format!("there is a command: {answer}"));
        }
        faults
    }

    /// Follows the remedies, and accepts old records only where records have to come back.
    pub fn judge(&self, operator: &Operator) -> Judgement {
        let mut judgement = Judgement::of(self.row.accident.ledger(), operator);
        if matches!(
            self.expected,
            Expected::Plain | Expected::Flag | Expected::Consent
        ) {
            judgement.accept_old_records(operator);
        }
        judgement.move_backups_out(operator);
        judgement
    }

    /// Returns what is wrong with the result of the remedies, according to the model.
    pub fn remedy_faults(&self, judgement: &Judgement) -> Vec<String> {
        let mut faults: Vec<String> = judgement.faults.iter().map(ToString::to_string).collect();
        if self.expected != Expected::Partial && !judgement.is_cured() {
            faults.push(format!("not cured: {}", judgement.followed.last));
        }
        if self.expected == Expected::Plain && judgement.used_flag {
            faults.push("needs --accept-old-records despite the evidence on the disk".into());
        }
        if self.expected == Expected::Consent && !judgement.used_flag {
            faults.push("a copy that is not proven current returns without consent".into());
        }
        if matches!(self.expected, Expected::Gone | Expected::Consent)
            && judgement.after.exposes_old_records()
        {
            faults.push("old records are in service".into());
        }
        faults
    }
}
