//! A report as a file: the answer of `quorum --json` for one node, whose member `report` has it.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{FsError, ReadFile, fill};
use krabka_format_formatter::json::encoded;
use krabka_format_formatter::records::crc32c;
use krabka_format_formatter::shown::Shown;
use krabka_format_formatter::text_file::{EncodingError, TextFile};
use memchr::memmem;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};
use serde_json::error::Category;

use crate::cluster::report::Report;
use crate::node::{Assignments, MAX_VOTERS};

/// A new member of a report needs a new version, since the checksum covers it.
const VERSION: u32 = 3;

/// The reports of version 0.2.0 have no partitions.
const OLDEST_VERSION: u32 = 1;

/// A replica takes some 30 bytes, and a partition of the log some 5.
const MOST_MIB: u64 = 64;

const BLOCK_BYTES: usize = 64 << 10;

/// The maximum number of replicas of one partition.
const MOST_REPLICAS: usize = 1000;

/// A report with its checksum. One changed digit could make a stale log the source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Sealed<A = Option<SealedAssignments>> {
    version: u32,
    /// The CRC-32C of `facts` as this program writes them, so that a file may be laid out anew.
    checksum: u32,
    facts: Report,
    /// Only a plan reads these, so they have a checksum of their own.
    #[serde(default)]
    assignments: A,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SealedAssignments {
    checksum: u32,
    facts: Assignments,
}

/// What a plan reads from the answer of a node.
pub(crate) struct Contents {
    pub(crate) report: Report,
    pub(crate) assignments: Option<Assignments>,
}

/// The reason why a file is no report.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Unusable {
    #[error(transparent)]
    Unread(#[from] FsError),
    #[error("it has {0} bytes, and a report has at most {MOST_MIB} MiB")]
    TooLarge(u64),
    #[error("{}", .0.to_string().trim_end_matches('.'))]
    Encoding(#[from] EncodingError),
    #[error("it is empty or truncated")]
    CutOff,
    #[error("it is not one JSON object, or has other text around it")]
    NotJson,
    #[error("it is not the output of krabka-format quorum --json")]
    OtherAnswer,
    #[error(
        "it lacks the data for a plan. It comes from an earlier krabka-format release, or from a \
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
        "it has more than {MAX_VOTERS} voters, listeners of a voter or epochs, or {MOST_REPLICAS} replicas of a partition"
    )]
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

fn checksum(facts: &impl Serialize) -> u32 {
    crc32c(encoded(facts).as_bytes())
}

fn verify(facts: &impl Serialize, stated: u32) -> Result<(), Unusable> {
    match checksum(facts) {
        found if found == stated => Ok(()),
        found => Err(Unusable::Changed { found, stated }),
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

pub(crate) fn read(file: &mut dyn ReadFile, path: &str) -> Result<Contents, Unusable> {
    let sealed: Sealed = parse(&one_line(file, path)?)?;
    if let Some(assignments) = &sealed.assignments {
        verify(&assignments.facts, assignments.checksum)?;
        if !assignments.facts.has_lists_within(MOST_REPLICAS) {
            return Err(Unusable::TooLong);
        }
    }
    Ok(Contents {
        report: sealed.facts,
        assignments: sealed.assignments.map(|sealed| sealed.facts),
    })
}

/// Leaves out the assignments, since a run has the log itself.
pub(crate) fn read_for_a_run(file: &mut dyn ReadFile, path: &str) -> Result<Report, Unusable> {
    Ok(parse::<IgnoredAny>(&one_line(file, path)?)?.facts)
}

/// Finds the facts in an answer that is laid out as this release prints it. They are a quarter of a
/// large answer. Returns `None` for any other file, which [`read_for_a_run`] then has to judge.
pub(crate) fn facts_as_printed(file: &mut dyn ReadFile) -> Option<Report> {
    if file.size() > MOST_MIB << 20 {
        return None;
    }
    let sealed = between(file, b",\"report\":{\"version\":", b",\"assignments\":")?;
    let (version, rest) = str::from_utf8(&sealed).ok()?.split_once(",\"checksum\":")?;
    version
        .parse()
        .ok()
        .filter(|it| (OLDEST_VERSION..=VERSION).contains(it))?;
    let (stated, facts) = rest.split_once(",\"facts\":")?;
    if stated.parse() != Ok(crc32c(facts.as_bytes())) {
        return None;
    }
    let facts: Report = serde_json::from_str(facts).ok()?;
    facts.summary.is_within_limits().then_some(facts)
}

/// Returns the bytes of a file between two marks, and does not hold the others.
fn between(file: &mut dyn ReadFile, first: &[u8], second: &[u8]) -> Option<Vec<u8>> {
    let (mut held, mut block) = (Vec::new(), alloc::vec![0; BLOCK_BYTES]);
    let mut read_on = |held: &mut Vec<u8>| {
        let length = fill(file, &mut block).ok().filter(|length| *length > 0)?;
        held.extend_from_slice(block.get(..length)?);
        Some(())
    };
    // A mark may lie in two blocks.
    loop {
        if let Some(place) = memmem::find(&held, first) {
            held.drain(..place.saturating_add(first.len()));
            break;
        }
        held.drain(..held.len().saturating_sub(first.len()));
        read_on(&mut held)?;
    }
    let mut searched = 0;
    loop {
        if let Some(place) = memmem::find(held.get(searched..)?, second) {
            held.truncate(searched.saturating_add(place));
            return Some(held);
        }
        searched = held.len().saturating_sub(second.len());
        read_on(&mut held)?;
    }
}

/// A terminal or a mail may have wrapped the line anywhere, and a shell may have saved it as UTF-16.
fn one_line(file: &mut dyn ReadFile, path: &str) -> Result<Vec<u8>, Unusable> {
    let size = file.size();
    let length = usize::try_from(size)
        .ok()
        .filter(|_| size <= MOST_MIB << 20);
    let mut bytes = alloc::vec![0; length.ok_or(Unusable::TooLarge(size))?];
    let length = fill(file, &mut bytes).map_err(|fault| fault.at(path))?;
    bytes.truncate(length);
    let line = bytes.trim_ascii_end();
    if line.starts_with(b"{\"") && !line.contains(&b'\n') && !line.contains(&b'\r') {
        bytes.truncate(line.len());
        return Ok(bytes);
    }
    let text = TextFile::decode(&bytes)?;
    bytes.clear();
    for (_, line) in text.lines() {
        bytes.extend(line);
    }
    Ok(bytes)
}

fn parse<A: DeserializeOwned + Default>(json: &[u8]) -> Result<Sealed<A>, Unusable> {
    let sealed = member::<Sealed<A>>(json);
    // A later version may have other members.
    let version = match &sealed {
        Ok(sealed) => sealed.version,
        Err(_) => member::<Versioned>(json)?.version,
    };
    if !(OLDEST_VERSION..=VERSION).contains(&version) {
        return Err(Unusable::Version(version));
    }
    let sealed = sealed?;
    verify(&sealed.facts, sealed.checksum)?;
    if !sealed.facts.summary.is_within_limits() {
        return Err(Unusable::TooLong);
    }
    Ok(sealed)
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

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn finds_marks_that_lie_in_two_blocks() {
        for before in BLOCK_BYTES - 4..=BLOCK_BYTES {
            for inside in [0, BLOCK_BYTES - 5, BLOCK_BYTES - 4, BLOCK_BYTES] {
                let (outside, inside) = ("-".repeat(before), "x".repeat(inside));
                let text = format!("{outside}<<<{inside}>>>-");
                let found = between(&mut text.as_bytes(), b"<<<", b">>>");
                assert_eq!(found, Some(inside.into_bytes()));
                assert_eq!(between(&mut text.as_bytes(), b">>>", b"<<<"), None);
            }
        }
    }
}
