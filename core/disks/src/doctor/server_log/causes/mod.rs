//! The known causes of a failed start, with the log patterns that identify them. To add a cause,
//! add a row to one of the `causes!` tables.
//!
//! A *pattern* is one or more literal fragments, separated by `…`. All fragments must occur in the
//! same log entry, which is a line with its stack trace. The line with the last fragment is quoted.
//! If an entry matches several rows, the first one wins, so specific rows precede general ones. But a
//! pattern that matches only a stack frame yields to one that matches the error's message.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::Code;

use crate::registry::REGISTRY;
use advice::{KEEP_FILES, KEEP_IDENTITY, RUN_CHECK, RUN_DOCTOR, RUN_QUORUM};

/// Defines a table. Each row has a kind, codes, alternative patterns, a meaning, and sentences of
/// advice.
macro_rules! causes {
    ($($kind:ident $($code:ident)|+, $($pattern:literal)|+, $meaning:literal, $($advice:tt),+;)+) => {
        pub(super) const ROWS: &[super::CauseRow] = &[$(super::CauseRow {
            kind: super::CauseKind::$kind,
            codes: &[$(krabka_format_formatter::Code::$code),+],
            patterns: &[$($pattern),+],
            meaning: $meaning,
            advice: &[$(causes!(@advice $advice)),+],
        }),+];
    };
    (@advice $text:literal) => { super::Advice::Text($text) };
    (@advice $constant:ident) => { $constant };
}

mod advice;
mod clients;
mod configuration;
mod degraded;
mod disks;
mod erased;
mod general;
mod java;
mod krabka;
mod launchers;
mod machine;
mod marks;
mod quorum;
mod scripts;
mod security;

pub(crate) use advice::Advice;
pub(crate) use marks::{
    FormatScript, KRABKA_BANNER, MARKS, Mark, STRIMZI_BANNER, Stage, VERSION_PREFIXES,
};

/// Predicted log lines that are not used as patterns, because other failures or healthy nodes log
/// them too.
const AMBIGUOUS_LINES: [&str; 6] = [
    "Corruption found in segment",
    "Encountered fatal fault",
    "Invalid value",
    "NumberFormatException",
    "Reading KRaft snapshot and log as part of the initialization",
    "meta.properties",
];

/// The role of a matching log entry in the diagnosis.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CauseKind {
    /// An error that stops the node. Matches only at `ERROR`, or in the output of a script or the
    /// JVM.
    Fatal,
    /// Like `Fatal`, but the line echoes user input, which may be part of a secret.
    FatalWithInput,
    /// Like `Fatal`, but only a summary. The actual error is logged shortly before or after it.
    Summary,
    /// At any level: another node rejects this one permanently.
    Rejected,
    /// At any level: a healthy start also logs this for a while, so it matters only if the start is
    /// stuck.
    Waiting,
    /// The node has timed out. An earlier `Waiting` match is the better explanation.
    GaveUp,
    /// At any level: the node runs without a log directory. An earlier error has the reason.
    Offline,
    /// At any level: the node runs, but has stopped serving some records.
    Degraded,
    /// At any level: a failure of every connection of some kind. It stops a start that needs one,
    /// and degrades a node that is up.
    Disconnected,
    /// At any level: the node has erased records, whatever becomes of its start.
    Erased,
    /// At any level: worth knowing, but a healthy node logs it too.
    Note,
}

impl CauseKind {
    pub(crate) const fn matches_at_any_level(self) -> bool {
        !matches!(
            self,
            Self::Fatal | Self::FatalWithInput | Self::Summary | Self::GaveUp
        )
    }
}

/// The program that has written a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Program {
    Kafka,
    /// A client of Kafka. The causes of a node apply to it too, since both run in a JVM.
    Client,
    Krabka,
}

struct CauseRow {
    kind: CauseKind,
    codes: &'static [Code],
    patterns: &'static [&'static str],
    meaning: &'static str,
    advice: &'static [Advice],
}

/// A known cause, from a `causes!` table or from a disk check's predicted log line.
#[derive(Debug)]
pub(crate) struct Cause {
    pub(crate) kind: CauseKind,
    pub(crate) program: Program,
    /// True if only a start script or the storage tool prints the cause, and never a running node.
    pub(crate) is_from_script: bool,
    /// The possible codes, the likeliest first. The log does not distinguish them.
    pub(crate) codes: Vec<Code>,
    pub(crate) patterns: Vec<&'static str>,
    pub(crate) meaning: &'static str,
    pub(crate) advice: &'static [Advice],
}

impl Cause {
    /// Returns the literal texts of all patterns.
    pub(crate) fn fragments(&self) -> Vec<&'static str> {
        let patterns = self.patterns.iter();
        patterns.flat_map(|pattern| pattern.split('…')).collect()
    }
}

/// Returns all causes in order of precedence: those of clients, the specific tables, then the log
/// lines that disk checks predict, then the fallbacks.
pub(crate) fn all() -> Vec<Cause> {
    let specific = [
        (launchers::ROWS, true),
        (security::ROWS, false),
        (java::ROWS, false),
        (machine::ROWS, false),
        (scripts::ROWS, true),
        (disks::ROWS, false),
        (configuration::ROWS, false),
        (quorum::ROWS, false),
        (degraded::ROWS, false),
        (erased::ROWS, false),
    ];
    let from_row = |row: &CauseRow| Cause {
        kind: row.kind,
        program: Program::Kafka,
        is_from_script: false,
        codes: row.codes.into(),
        patterns: row.patterns.into(),
        meaning: row.meaning,
        advice: row.advice,
    };
    let for_client = |row: &CauseRow| Cause {
        program: Program::Client,
        ..from_row(row)
    };
    let mut causes: Vec<Cause> = clients::ROWS.iter().map(for_client).collect();
    for (rows, is_from_script) in specific {
        causes.extend(rows.iter().map(|row| Cause {
            is_from_script,
            ..from_row(row)
        }));
    }
    let mut predicted = BTreeMap::<&str, Vec<Code>>::new();
    for declaration in REGISTRY.declarations() {
        if let Some(line) = declaration
            .logs
            .filter(|line| !AMBIGUOUS_LINES.contains(line))
        {
            let codes = predicted.entry(line).or_default();
            if !codes.contains(&declaration.rule.code) {
                codes.push(declaration.rule.code);
            }
        }
    }
    for (line, codes) in predicted {
        let has_line =
            |cause: &Cause| cause.program == Program::Kafka && cause.patterns.contains(&line);
        if !causes.iter().any(has_line) {
            let explained = codes.first().and_then(|code| REGISTRY.explanation(*code));
            causes.push(Cause {
                kind: CauseKind::Fatal,
                program: Program::Kafka,
                is_from_script: false,
                codes,
                patterns: [line].into(),
                meaning: explained.map_or("", |text| text.meaning),
                advice: &[RUN_DOCTOR, KEEP_FILES],
            });
        }
    }
    causes.extend(general::ROWS.iter().map(from_row));
    causes.extend(krabka::ROWS.iter().map(|row| Cause {
        program: Program::Krabka,
        ..from_row(row)
    }));
    causes
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A user of Testcontainers has a log, but no file to check.
    #[test]
    fn no_advice_only_sends_to_check() {
        for cause in all() {
            assert_ne!(cause.advice, [RUN_CHECK], "{}", cause.meaning);
        }
    }
}
