//! A report as a file: the answer of `quorum --json` for one directory, whose member `report` has it.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};
use serde_json::error::Category;

use crate::filesystem::{Fault, FsError, ReadFile, in_blocks};
use crate::json::encoded;
use crate::node::MOST_VOTERS;
use crate::records::crc32c;
use crate::rules::quorum::report::Report;
use crate::shown::Shown;
use crate::text_file::{EncodingError, TextFile};

/// A new member of a report needs a new version, since the checksum covers it.
const VERSION: u32 = 1;

const MOST_BYTES: u64 = 1 << 20;

/// A report with its checksum. One changed digit could make a stale log the source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Sealed {
    version: u32,
    /// The CRC-32C of `facts` as this program writes them, so that a file may be laid out anew.
    checksum: u32,
    facts: Report,
}

/// The reason why a file is no report.
#[derive(Debug, thiserror::Error)]
pub(super) enum Unusable {
    #[error(transparent)]
    Unread(#[from] FsError),
    #[error("it has {0} bytes, and a report has at most 1 MiB")]
    TooLarge(u64),
    #[error("{}", .0.to_string().trim_end_matches('.'))]
    Encoding(#[from] EncodingError),
    #[error("it is empty, or ends in the middle")]
    CutOff,
    #[error("it is not one JSON object, or has other text around it")]
    NotJson,
    #[error("it is not the answer of krabka-format quorum --json")]
    OtherAnswer,
    #[error(
        "it lacks the facts for a plan. An earlier release wrote it, or a run that was not given \
         exactly one directory"
    )]
    NoFacts,
    #[error("it has version {0}, and this release reads version {VERSION}")]
    Version(u32),
    #[error("it is damaged: {}", Shown(.0))]
    Damaged(String),
    #[error("it was changed: its facts have the checksum {found}, not {stated}")]
    Changed { found: u32, stated: u32 },
    #[error("it has more than {MOST_VOTERS} voters, listeners of a voter, or epochs")]
    TooLong,
}

#[derive(Deserialize)]
struct Answer<T> {
    nodes: Option<IgnoredAny>,
    voters: Option<IgnoredAny>,
    report: Option<T>,
}

#[derive(Deserialize)]
struct Versioned {
    version: u32,
}

fn checksum(report: &Report) -> u32 {
    crc32c(encoded(report).as_bytes())
}

impl Sealed {
    pub(super) fn new(facts: Report) -> Self {
        Self {
            version: VERSION,
            checksum: checksum(&facts),
            facts,
        }
    }
}

pub(super) fn read(file: &mut dyn ReadFile, path: &str) -> Result<Report, Unusable> {
    let (size, mut bytes) = (file.size(), Vec::new());
    if size > MOST_BYTES {
        return Err(Unusable::TooLarge(size));
    }
    let read = in_blocks(file, size, &mut |block| {
        bytes.extend(block);
        Ok(())
    });
    read.map_err(|fault: Fault| fault.at(path))?;
    // A terminal or a mail may have wrapped the line anywhere.
    let text = TextFile::decode(&bytes)?;
    let json: Vec<u8> = text.lines().flat_map(|(_, line)| line).copied().collect();
    parse(&json)
}

fn parse(json: &[u8]) -> Result<Report, Unusable> {
    let Versioned { version } = member(json)?;
    if version != VERSION {
        return Err(Unusable::Version(version));
    }
    let sealed: Sealed = member(json)?;
    let (found, stated) = (checksum(&sealed.facts), sealed.checksum);
    if found != stated {
        return Err(Unusable::Changed { found, stated });
    }
    let is_within_limits = sealed.facts.summary.is_within_limits();
    is_within_limits
        .then_some(sealed.facts)
        .ok_or(Unusable::TooLong)
}

/// Returns the member `report` of an answer.
fn member<T: DeserializeOwned>(json: &[u8]) -> Result<T, Unusable> {
    // The error of another value would quote it, and it may be a secret.
    if json
        .trim_ascii_start()
        .first()
        .is_some_and(|first| *first != b'{')
    {
        return Err(Unusable::NotJson);
    }
    let answer: Answer<T> =
        serde_json::from_slice(json).map_err(|error| match error.classify() {
            Category::Eof => Unusable::CutOff,
            Category::Syntax | Category::Io => Unusable::NotJson,
            Category::Data => {
                // The place is in the joined lines.
                let text = error.to_string();
                let cause = text
                    .rsplit_once(" at line ")
                    .map_or(&*text, |(cause, _)| cause);
                Unusable::Damaged(cause.chars().take(200).collect())
            }
        })?;
    match answer.report {
        Some(report) => Ok(report),
        None if answer.nodes.is_some() && answer.voters.is_some() => Err(Unusable::NoFacts),
        None => Err(Unusable::OtherAnswer),
    }
}
