//! Reads and writes report files. A report file is the output of `quorum --json` for one node, and
//! has the report in its `report` field.
//!
//! The files are copied between machines by hand, so each is checked for its size, version and
//! checksum before it is used.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_config::text::TextFile;
use krabka_format_formatter::filesystem::{FsError, ReadFile};
use krabka_format_formatter::internal::filesystem::fill;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::records::crc32c;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::internal::text_file::EncodingError;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};
use serde_json::error::Category;

use crate::cluster::report::Report;
use crate::node::{Assignments, MAX_VOTERS};

/// The report format version. Raise it for every new field, because the checksum covers all fields.
const VERSION: u32 = 3;

/// The format of krabka-format 0.2.0, which has no partitions.
const OLDEST_VERSION: u32 = 1;

/// The maximum file size. A replica takes about 30 bytes, and a partition assignment about 5.
const MAX_MIB: u64 = 64;

/// The maximum number of replicas of one partition.
const MAX_REPLICAS: usize = 1000;

/// A report with its checksum. Without the checksum, one changed digit could make a stale log the
/// source of a restore.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Sealed {
    version: u32,
    /// The CRC-32C of `facts` as this program serialises them, so that reformatting the file does
    /// not invalidate it.
    checksum: u32,
    facts: Report,
    /// The assignments have a checksum of their own.
    #[serde(default)]
    assignments: Option<SealedAssignments>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SealedAssignments {
    checksum: u32,
    facts: Assignments,
}

/// The verified contents of a report file.
pub(crate) struct ReportFile {
    pub(crate) report: Report,
    pub(crate) assignments: Option<Assignments>,
}

/// The reason why a file cannot be used as a report.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ReportFileError {
    #[error(transparent)]
    Unread(#[from] FsError),
    #[error("it has {0} bytes, and a report has at most {MAX_MIB} MiB")]
    TooLarge(u64),
    #[error("{}", .0.to_string().trim_end_matches('.'))]
    Encoding(#[from] EncodingError),
    #[error("it is empty or truncated")]
    Truncated,
    #[error("it is not one JSON object, or has other text around it")]
    NotJson,
    #[error("it is not the output of krabka-format quorum --json")]
    NotQuorumOutput,
    #[error(
        "it has no report of a node. It comes from an earlier krabka-format release, or from a \
         run that did not inspect exactly one node"
    )]
    NoFacts,
    #[error("it has version {0}, and this krabka-format release reads versions up to {VERSION}")]
    Version(u32),
    #[error("it is damaged: {}", Shown(.0))]
    Damaged(String),
    #[error("it was changed: its facts have the checksum {found}, not {stated}")]
    Changed { found: u32, stated: u32 },
    #[error(
        "it has more than {MAX_VOTERS} voters, listeners of a voter or epochs, or {MAX_REPLICAS} replicas of a partition"
    )]
    TooLong,
}

/// The fields by which the output of `quorum --json` is recognised.
#[derive(Deserialize)]
struct QuorumOutput<T> {
    nodes: Option<IgnoredAny>,
    voters: Option<IgnoredAny>,
    report: Option<T>,
}

/// The one field that reports of every version have.
#[derive(Deserialize)]
struct Versioned {
    version: u32,
}

fn checksum(facts: &impl Serialize) -> u32 {
    crc32c(encoded(facts).as_bytes())
}

fn verify(facts: &impl Serialize, stated: u32) -> Result<(), ReportFileError> {
    match checksum(facts) {
        found if found == stated => Ok(()),
        found => Err(ReportFileError::Changed { found, stated }),
    }
}

impl Sealed {
    pub(crate) fn new(facts: Report, assignments: Option<Assignments>) -> Self {
        Self {
            version: VERSION,
            checksum: checksum(&facts),
            facts,
            assignments: assignments.map(|facts| SealedAssignments {
                checksum: checksum(&facts),
                facts,
            }),
        }
    }
}

pub(crate) fn read(file: &mut dyn ReadFile, path: &str) -> Result<ReportFile, ReportFileError> {
    let sealed = parse(&read_as_one_line(file, path)?)?;
    if let Some(assignments) = &sealed.assignments {
        verify(&assignments.facts, assignments.checksum)?;
        if !assignments.facts.has_lists_within(MAX_REPLICAS) {
            return Err(ReportFileError::TooLong);
        }
    }
    Ok(ReportFile {
        report: sealed.facts,
        assignments: sealed.assignments.map(|sealed| sealed.facts),
    })
}

/// Reads the file as UTF-8 without line breaks. A terminal or a mail program may have wrapped the
/// line anywhere, and a shell may have saved it as UTF-16.
fn read_as_one_line(file: &mut dyn ReadFile, path: &str) -> Result<Vec<u8>, ReportFileError> {
    let size = file.size();
    let length = usize::try_from(size).ok().filter(|_| size <= MAX_MIB << 20);
    let mut bytes = alloc::vec![0; length.ok_or(ReportFileError::TooLarge(size))?];
    let length = fill(file, &mut bytes).map_err(|fault| fault.at(path))?;
    bytes.truncate(length);
    let text = TextFile::decode(&bytes)?;
    let mut joined = Vec::with_capacity(text.len());
    for (_, line) in text.lines() {
        joined.extend_from_slice(line);
    }
    Ok(joined)
}

fn parse(json: &[u8]) -> Result<Sealed, ReportFileError> {
    let sealed = parse_report_field::<Sealed>(json);
    // A later version may fail to parse, and must be reported by its version rather than as
    // damaged.
    let version = match &sealed {
        Ok(sealed) => sealed.version,
        Err(_) => parse_report_field::<Versioned>(json)?.version,
    };
    if !(OLDEST_VERSION..=VERSION).contains(&version) {
        return Err(ReportFileError::Version(version));
    }
    let sealed = sealed?;
    verify(&sealed.facts, sealed.checksum)?;
    if !sealed.facts.summary.is_within_limits() {
        return Err(ReportFileError::TooLong);
    }
    Ok(sealed)
}

/// Parses the output of `quorum --json`, and returns its `report` field.
fn parse_report_field<T: DeserializeOwned>(json: &[u8]) -> Result<T, ReportFileError> {
    // serde's error for a value other than an object would quote the value, which may be a secret.
    if json
        .trim_ascii_start()
        .first()
        .is_some_and(|first| *first != b'{')
    {
        return Err(ReportFileError::NotJson);
    }
    let output: QuorumOutput<T> =
        serde_json::from_slice(json).map_err(|error| match error.classify() {
            Category::Eof => ReportFileError::Truncated,
            Category::Syntax | Category::Io => ReportFileError::NotJson,
            Category::Data => {
                // Drop the position, which refers to the joined lines and not to the file.
                let text = error.to_string();
                let cause = text
                    .rsplit_once(" at line ")
                    .map_or(&*text, |(cause, _)| cause);
                ReportFileError::Damaged(cause.chars().take(200).collect())
            }
        })?;
    match output.report {
        Some(report) => Ok(report),
        None if output.nodes.is_some() && output.voters.is_some() => Err(ReportFileError::NoFacts),
        None => Err(ReportFileError::NotQuorumOutput),
    }
}
