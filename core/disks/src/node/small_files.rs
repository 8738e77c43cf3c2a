//! Parses the text files that Kafka reads at each start: checkpoints, `partition.metadata`,
//! `.kafka_cleanshutdown` and `quorum-state`. An error names the exception that Kafka would throw.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::java::number::parse_i32;
use krabka_format_formatter::internal::partition_name::is_java_space;
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::diagnostics::ParserException;

/// Splits a file as `BufferedReader.readLine` does.
fn lines(bytes: &[u8]) -> Result<impl Iterator<Item = &str>, ParserException> {
    let text = str::from_utf8(bytes).map_err(|_| ParserException::NOT_UTF_8)?;
    Ok(text.split_inclusive('\n').flat_map(|line| {
        let ended = line.trim_suffix('\n');
        ended.trim_suffix('\r').split('\r')
    }))
}

/// Splits a line at whitespace into exactly `N` fields. As in Java, leading whitespace yields an
/// empty first field.
fn split_fields<const N: usize>(line: &str) -> Result<[&str; N], ParserException> {
    let words = line.split(is_java_space).enumerate();
    let mut words = words.filter_map(|(at, word)| (at == 0 || !word.is_empty()).then_some(word));
    let mut fields = [""; N];
    for field in &mut fields {
        *field = words.next().ok_or(ParserException::CHECKPOINT_LINE)?;
    }
    words
        .next()
        .map_or(Ok(fields), |_| Err(ParserException::CHECKPOINT_LINE))
}

/// Reads a version, a count, and that many entries (`CheckpointFile`).
fn parse_checkpoint<'a, T>(
    bytes: &'a [u8],
    entry: impl Fn(&'a str) -> Result<T, ParserException>,
) -> Result<Vec<T>, ParserException> {
    let mut lines = lines(bytes)?;
    let mut number = || {
        lines
            .next()
            .map(|line| parse_i32(line).ok_or(ParserException::CHECKPOINT_LINE))
    };
    match number().transpose()? {
        None | Some(0) => {}
        Some(1..) => return Err(ParserException::CHECKPOINT_VERSION.for_newer_file()),
        Some(_) => return Err(ParserException::CHECKPOINT_VERSION),
    }
    let count = usize::try_from(number().transpose()?.unwrap_or(0));
    let count = count.map_err(|_| ParserException::NEGATIVE_COUNT)?;
    let entries = lines.map(entry).collect::<Result<Vec<T>, _>>()?;
    if entries.len() != count {
        return Err(ParserException::CHECKPOINT_COUNT);
    }
    Ok(entries)
}

/// A line of an offset checkpoint file.
pub(super) struct OffsetEntry<'a> {
    pub(super) topic: &'a str,
    pub(super) partition: i32,
    pub(super) offset: i64,
}

/// Reads an offset checkpoint file, such as `replication-offset-checkpoint`.
pub(super) fn parse_offset_checkpoint(
    bytes: &[u8],
) -> Result<Vec<OffsetEntry<'_>>, ParserException> {
    parse_checkpoint(bytes, |line| {
        let [topic, partition, offset] = split_fields(line)?;
        let partition = parse_i32(partition).ok_or(ParserException::NOT_A_NUMBER)?;
        Ok(OffsetEntry {
            topic,
            partition,
            offset: offset.parse().or(Err(ParserException::NOT_A_NUMBER))?,
        })
    })
}

/// An entry of `leader-epoch-checkpoint`: the offset at which an epoch begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(crate) struct EpochStart {
    pub(crate) epoch: i32,
    pub(crate) offset: i64,
}

/// Reads `leader-epoch-checkpoint`.
pub(super) fn parse_leader_epochs(bytes: &[u8]) -> Result<Vec<EpochStart>, ParserException> {
    let entries = parse_checkpoint(bytes, |line| {
        let [epoch, offset] = split_fields(line)?;
        let entry = parse_i32(epoch).zip(offset.parse::<i64>().ok());
        let (epoch, offset) = entry.ok_or(ParserException::NOT_A_NUMBER)?;
        Ok(EpochStart { epoch, offset })
    })?;
    if entries
        .iter()
        .any(|start| start.epoch < 0 || start.offset < 0)
    {
        return Err(ParserException::NEGATIVE_EPOCH);
    }
    Ok(entries)
}

/// Reads `partition.metadata` (`PartitionMetadataReadBuffer`).
pub(super) fn parse_topic_id(bytes: &[u8]) -> Result<Uuid, ParserException> {
    let mut lines = lines(bytes)?;
    // Each line is `key: value`. The first has the version, and the second the topic id.
    let mut next_value = || {
        let line = lines.next().ok_or(ParserException::TOPIC_ID_MISSING)?;
        let is_separator = |(at, _): &(usize, &str)| {
            let rest = line.get(at.saturating_add(1)..);
            rest.is_some_and(|rest| rest.starts_with(is_java_space))
        };
        let mut colons = line.match_indices(':').filter(is_separator);
        let (Some((at, _)), None) = (colons.next(), colons.next()) else {
            return Err(ParserException::TOPIC_ID_LINE);
        };
        let rest = line.get(at.saturating_add(1)..).unwrap_or_default();
        let rest = rest.trim_start_matches(is_java_space);
        (!rest.is_empty())
            .then_some(rest)
            .ok_or(ParserException::TOPIC_ID_LINE)
    };
    if parse_i32(next_value()?).ok_or(ParserException::TOPIC_ID_LINE)? < 0 {
        return Err(ParserException::TOPIC_ID_VERSION);
    }
    match Uuid::parse(next_value()?) {
        Ok(Uuid::ZERO) => Err(ParserException::TOPIC_ID_ZERO),
        Ok(id) => Ok(id),
        Err(_) => Err(ParserException::TOPIC_ID_MALFORMED),
    }
}

/// Reads `.kafka_cleanshutdown` (`CleanShutdownFileHandler`). A broker that never registered writes
/// -1.
pub(super) fn parse_broker_epoch(bytes: &[u8]) -> Option<i64> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct CleanShutdownFile {
        version: i32,
        broker_epoch: i64,
    }
    let content: CleanShutdownFile = serde_json::from_slice(bytes).ok()?;
    (content.version == 0 && content.broker_epoch >= 0).then_some(content.broker_epoch)
}

/// The content of `quorum-state`: the last election that a node knows.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct QuorumState {
    #[serde(rename = "data_version")]
    version: i16,
    pub(crate) leader_id: i32,
    pub(crate) leader_epoch: i32,
    pub(crate) voted_id: i32,
    voted_directory_id: Option<String>,
    cluster_id: Option<String>,
    applied_offset: Option<i64>,
    current_voters: Option<Vec<StaticVoter>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
struct StaticVoter {
    voter_id: i32,
}

/// The field that every version of `quorum-state` has.
#[derive(Deserialize)]
struct VersionHeader {
    data_version: i16,
}

impl QuorumState {
    /// Returns whether the node has run with `kraft.version` 1 (`KRaftVersion.quorumStateVersion`).
    pub(crate) const fn is_dynamic(&self) -> bool {
        self.version > 0
    }

    /// Parses the first JSON value of the first line, as Kafka's `FileQuorumStateStore` does.
    pub(crate) fn parse(bytes: &[u8]) -> Result<Self, ParserException> {
        let line = lines(bytes)
            .or(Err(ParserException::NOT_JSON))?
            .next()
            .ok_or(ParserException::NOT_JSON)?;
        let json = || serde_json::Deserializer::from_str(line);
        let is_object = line.trim_start().starts_with('{');
        if !is_object || IgnoredAny::deserialize(&mut json()).is_err() {
            return Err(ParserException::NOT_JSON);
        }
        // A newer version may have other fields, so the version is read first.
        if VersionHeader::deserialize(&mut json()).is_ok_and(|file| file.data_version > 1) {
            return Err(ParserException::UNUSABLE_ELECTION.for_newer_file());
        }
        let state = Self::deserialize(&mut json()).or(Err(ParserException::UNUSABLE_ELECTION))?;
        let has_required_fields = match (state.version, &state.voted_directory_id) {
            (0, _) => {
                state.cluster_id.is_some()
                    && state.applied_offset.is_some()
                    && state.current_voters.is_some()
            }
            (1, Some(id)) => Uuid::parse(id).is_ok(),
            _ => false,
        };
        if state.leader_epoch == i32::MAX {
            // The epoch cannot rise, so no election can follow and no leader is accepted.
            return Err(ParserException::UNUSABLE_ELECTION);
        }
        if state.leader_id < -1 {
            return Err(ParserException::NEGATIVE_LEADER);
        }
        has_required_fields
            .then_some(state)
            .ok_or(ParserException::UNUSABLE_ELECTION)
    }

    /// Returns whether krabka accepts the file (`load_quorum_state`). Unlike Kafka, krabka parses
    /// the whole file as one value, and rejects any field that the file's version does not define.
    pub(crate) fn is_valid_for_krabka(bytes: &[u8]) -> bool {
        let Ok(state) = serde_json::from_slice::<Self>(bytes) else {
            return false;
        };
        #[expect(clippy::zero_sized_map_values, reason = "a set is no JSON object")]
        let fields = serde_json::from_slice::<BTreeMap<String, IgnoredAny>>(bytes);
        let has_required_fields = match (state.version, fields.map(|fields| fields.len())) {
            (0, Ok(7)) => {
                state.krabka_cluster_id().is_some()
                    && state.applied_offset == Some(0)
                    && state.current_voters.is_some()
            }
            (1, Ok(5)) => state.voted_directory_id.as_deref().is_some_and(|text| {
                let id = Uuid::parse(text).ok().filter(|id| format!("{id}") == text);
                id.is_some_and(|id| state.voted_id != -1 || id.as_bytes() == &[0; 16])
            }),
            _ => false,
        };
        has_required_fields && state.leader_epoch >= 0 && state.voted_id >= -1
    }

    /// Returns the cluster id, which krabka writes with hyphens, and only for a static quorum.
    pub(crate) fn krabka_cluster_id(&self) -> Option<Uuid> {
        Uuid::parse_hyphenated(self.cluster_id.as_deref()?)
    }

    /// Returns the voters, which only the file of a static quorum lists.
    pub(crate) fn voters(&self) -> Vec<i32> {
        let voters = self.current_voters.iter().flatten();
        voters.map(|voter| voter.voter_id).collect()
    }
}

/// Returns the name of a partition's directory.
pub(crate) fn partition_key(topic: &str, partition: i32) -> String {
    format!("{topic}-{partition}")
}
