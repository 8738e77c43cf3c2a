//! The causes of a failed start, by what Kafka's log shows of them. A new cause is a new row.
//!
//! A *sign* is a text, or several with `…` between them. All have to be in one entry of the log, which
//! is a line with its stack trace. The line with the last of them is shown. If an entry has the signs
//! of several rows, the first row counts, so a special row comes before a general one.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::Code;

use super::explanation;
use logged::logged;

/// Defines the rows of a file: kind, codes, signs, meaning, and the sentences of the next step.
macro_rules! causes {
    ($($kind:ident $($code:ident)|+, $($sign:literal)|+, $meaning:literal, $($step:expr),+;)+) => {
        pub(super) const ROWS: &[super::CauseRow] = &[$(super::CauseRow {
            kind: super::CauseKind::$kind,
            codes: &[$(krabka_format_formatter::Code::$code),+],
            signs: &[$($sign),+],
            meaning: $meaning,
            step: &[$($step),+],
        }),+];
    };
}

mod configuration;
mod degraded;
mod disks;
mod general;
mod java;
mod launchers;
mod logged;
mod machine;
mod marks;
mod quorum;
mod scripts;
mod security;

pub(crate) use marks::{MARKS, Mark, STRIMZI_BANNER, Stage};

/// A log cannot show that a change to a disk is safe.
const ASK_DISKS: &str =
    "Stop the node, and run krabka-format doctor -c server.properties on its disks.";
const ASK_QUORUM: &str = "Stop the nodes, and run krabka-format quorum on their log directories.";
pub(crate) const ASK_CHECK: &str =
    "Run krabka-format check on the server.properties, compose file or manifests.";

// The usual advice for these causes loses data.
const KEEP_IDENTITY: &str = "Do not delete meta.properties or the data, and do not format: the node \
    would lose its records, and can then erase other replicas.";
const KEEP_FILES: &str = "Do not delete files or the data: they may be the only copy.";

/// The lines of the rows about disks that other faults, or sound nodes, log too.
const AMBIGUOUS_LINES: [&str; 5] = [
    "Encountered fatal fault",
    "Invalid value",
    "NumberFormatException",
    "Reading KRaft snapshot and log as part of the initialization",
    "meta.properties",
];

/// When a sign counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CauseKind {
    /// In an error, or in what a script or Java prints.
    Ends,
    /// Likewise. The line repeats a word of a command, which may be a part of a secret.
    Quotes,
    /// Likewise, but it only sums up. The entry with the fault comes shortly before it, or after it.
    Sums,
    /// At any level: another node refuses this one for good.
    Refuses,
    /// At any level, but a sound start logs it for a while. So it counts only if the start is stuck.
    Waits,
    /// The node has stopped waiting. What it has waited for counts first.
    GivesUp,
    /// At any level: the node runs without a log directory. An earlier error has the reason.
    Offline,
    /// At any level: the node runs, but has stopped serving some records.
    Degrades,
    /// At any level: worth knowing, but a healthy node logs it too.
    Notes,
}

impl CauseKind {
    pub(crate) const fn counts_at_any_level(self) -> bool {
        !matches!(self, Self::Ends | Self::Quotes | Self::Sums | Self::GivesUp)
    }
}

struct CauseRow {
    kind: CauseKind,
    codes: &'static [Code],
    signs: &'static [&'static str],
    meaning: &'static str,
    step: &'static [&'static str],
}

/// A row of the table.
#[derive(Debug)]
pub(crate) struct Cause {
    pub(crate) kind: CauseKind,
    /// The likeliest code first. The log does not tell them apart.
    pub(crate) codes: Vec<Code>,
    pub(crate) signs: Vec<&'static str>,
    pub(crate) meaning: &'static str,
    pub(crate) step: &'static [&'static str],
}

/// Returns all rows, in the order in which they count. Each line that a row about disks foretells is a
/// sign too.
pub(crate) fn all() -> Vec<Cause> {
    let special = [
        launchers::ROWS,
        security::ROWS,
        java::ROWS,
        machine::ROWS,
        scripts::ROWS,
        disks::ROWS,
        configuration::ROWS,
        quorum::ROWS,
        degraded::ROWS,
    ];
    let written = |row: &CauseRow| Cause {
        kind: row.kind,
        codes: row.codes.into(),
        signs: row.signs.into(),
        meaning: row.meaning,
        step: row.step,
    };
    let mut causes: Vec<Cause> = special.into_iter().flatten().map(written).collect();
    let mut foretold = BTreeMap::<&str, Vec<Code>>::new();
    for row in logged().filter(|row| !AMBIGUOUS_LINES.contains(&row.line)) {
        let codes = foretold.entry(row.line).or_default();
        if !codes.contains(&row.code) {
            codes.push(row.code);
        }
    }
    for (line, codes) in foretold {
        if !causes.iter().any(|cause| cause.signs.contains(&line)) {
            let explained = codes.first().and_then(|code| explanation(*code));
            causes.push(Cause {
                kind: CauseKind::Ends,
                codes,
                signs: [line].into(),
                meaning: explained.map_or("", |it| it.meaning),
                step: &[ASK_DISKS, KEEP_FILES],
            });
        }
    }
    causes.extend(general::ROWS.iter().map(written));
    causes
}
