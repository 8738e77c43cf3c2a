//! The summary of the records in a metadata log (`--summary`).

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::records::kafka::log::{Batch, Log, Record};
use krabka_format_formatter::internal::records::kafka::metadata;
use krabka_format_formatter::internal::records::kafka::schema::ControlType;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::records::MetadataRecord;
use serde::Serialize;

use crate::metadata_log::content::Content;
use crate::metadata_log::{Event, Output, Payload, Report, Sink, Totals};

/// The maximum number of entries to keep in a list, so that no log fills the memory.
const MAX_LIST_ENTRIES: usize = 100_000;

/// The maximum number of bytes to keep for the names of topics. A name has at most 249 bytes in
/// Kafka, but a damaged name may be much longer.
const MAX_NAME_BYTES: usize = 16 << 20;

/// The maximum number of entries of a list to print.
const MAX_PRINTED_ENTRIES: usize = 100;

/// The number of records by type, the leaders, the registered brokers, and the existing topics.
#[derive(Debug, Default)]
pub(super) struct Summary {
    types: BTreeMap<&'static str, u64>,
    /// The number of records that cannot be decoded.
    unreadable: u64,
    /// The number of records in batches with a wrong checksum.
    invalid: u64,
    /// The lowest and the highest offset.
    offsets: Option<(i64, i64)>,
    /// The lowest and the highest leader epoch.
    epochs: Option<(i32, i32)>,
    /// The epoch and the leader id of each election.
    leaders: Vec<(i32, i64)>,
    brokers: BTreeSet<i64>,
    topics: BTreeMap<Uuid, String>,
    /// The total length of the names in `topics`, in bytes.
    name_bytes: usize,
    /// True if a list has dropped entries because of a limit.
    is_truncated: bool,
    log: Log,
    is_json: bool,
}

impl Sink for Summary {
    fn event(&mut self, event: Event<'_>, _: &mut Report<'_>) {
        if let Event::BootstrapEntry(entry) = event {
            self.count(metadata::schema(entry.record).type_name());
            if let MetadataRecord::Topic(topic) = entry.record {
                self.add_topic(topic.topic_id, &topic.name);
            }
        }
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>, _: &mut Report<'_>) -> Payload {
        let offset = record.offset;
        let content = &Content::read(batch, record, self.log);
        self.invalid = self.invalid.saturating_add(u64::from(!batch.is_valid));
        let (first, last) = self.offsets.unwrap_or((offset, offset));
        self.offsets = Some((first.min(offset), last.max(offset)));
        let epoch = batch.header.partition_leader_epoch;
        let (first, last) = self.epochs.unwrap_or((epoch, epoch));
        self.epochs = Some((first.min(epoch), last.max(epoch)));
        match content.type_name() {
            Some(name) => self.count(name),
            None => self.unreadable = self.unreadable.saturating_add(1),
        }
        match content {
            Content::Control(ControlType::LeaderChange, message) => {
                if let Some(leader) = message.get::<i64>("leaderId").copied() {
                    self.add_leader(epoch, leader);
                }
            }
            Content::Metadata(message) => match message.type_name() {
                "REGISTER_BROKER_RECORD" if self.has_room(self.brokers.len()) => {
                    self.brokers.extend(message.get::<i64>("brokerId").copied());
                }
                "UNREGISTER_BROKER_RECORD" => {
                    message
                        .get::<i64>("brokerId")
                        .copied()
                        .map(|broker| self.brokers.remove(&broker));
                }
                "TOPIC_RECORD" => {
                    if let Some(id) = message.get("topicId").copied() {
                        self.add_topic(id, message.get("name").map_or("", String::as_str));
                    }
                }
                "REMOVE_TOPIC_RECORD" => {
                    if let Some(id) = message.get("topicId").copied() {
                        self.remove_topic(id);
                    }
                }
                _ => {}
            },
            _ => {}
        }
        Payload::Unchecked
    }

    fn finish(&mut self, totals: &mut Totals, output: &mut dyn Output) {
        if self.is_json {
            return output.line(&self.json(totals.lacks_records));
        }
        for line in self.lines(totals.lacks_records) {
            output.line(&line);
        }
    }
}

impl Summary {
    pub(super) fn new(log: Log, is_json: bool) -> Self {
        Self {
            log,
            is_json,
            ..Self::default()
        }
    }

    /// Counts a record of this type.
    fn count(&mut self, type_name: &'static str) {
        let count = self.types.entry(type_name).or_default();
        *count = count.saturating_add(1);
    }

    /// Adds a topic, or replaces the name of a topic that was added before.
    fn add_topic(&mut self, id: Uuid, name: &str) {
        self.remove_topic(id);
        let name_bytes = self.name_bytes.saturating_add(name.len());
        if name_bytes > MAX_NAME_BYTES {
            self.is_truncated = true;
        } else if self.has_room(self.topics.len()) {
            self.name_bytes = name_bytes;
            self.topics.insert(id, name.to_string());
        }
    }

    fn remove_topic(&mut self, id: Uuid) {
        let length = self.topics.remove(&id).map_or(0, |name| name.len());
        self.name_bytes = self.name_bytes.saturating_sub(length);
    }

    fn add_leader(&mut self, epoch: i32, leader: i64) {
        if self.leaders.last() != Some(&(epoch, leader)) && self.has_room(self.leaders.len()) {
            self.leaders.push((epoch, leader));
        }
    }

    fn has_room(&mut self, length: usize) -> bool {
        let has_room = length < MAX_LIST_ENTRIES;
        self.is_truncated |= !has_room;
        has_room
    }

    fn records(&self) -> u64 {
        let counts = self.types.values().copied();
        counts.fold(self.unreadable, u64::saturating_add)
    }

    /// Returns the lines of the summary.
    fn lines(&self, lacks_records: bool) -> Vec<String> {
        let mut lines = Vec::new();
        lines.push(format!("Summary: {} records", self.records()));
        for (name, count) in &self.types {
            lines.push(format!("  {name}: {count}"));
        }
        for (label, count) in [
            ("unreadable", self.unreadable),
            ("in batches with a wrong checksum", self.invalid),
        ] {
            if count > 0 {
                lines.push(format!("  {label}: {count}"));
            }
        }
        if let Some((first, last)) = self.offsets {
            lines.push(format!("Offsets: {first} to {last}"));
        }
        if let Some((first, last)) = self.epochs {
            lines.push(format!("Leader epochs: {first} to {last}"));
        }
        let leaders = self.leaders.iter();
        let leaders = leaders.map(|(epoch, leader)| format!("{leader} (epoch {epoch})"));
        lines.push(format_list("Leaders", leaders));
        lines.push(format_list(
            "Brokers",
            self.brokers.iter().map(i64::to_string),
        ));
        let topics = self.topics.iter();
        let topics = topics.map(|(id, name)| format!("{} ({id})", Shown(name)));
        lines.push(format_list("Topics", topics));
        if lacks_records {
            lines.push("Some records were not read, and are not counted.".to_string());
        }
        if self.is_truncated {
            lines.push(format!(
                "The lists are incomplete: each list has at most {MAX_LIST_ENTRIES} entries, and \
                 the names of all topics together have at most {} MiB.",
                MAX_NAME_BYTES >> 20
            ));
        }
        lines
    }

    /// Returns the summary as a JSON object, with all kept entries of the lists.
    fn json(&self, lacks_records: bool) -> String {
        let leaders = self.leaders.iter();
        let topics = self.topics.iter();
        let summary = JsonSummary {
            records: self.records(),
            types: &self.types,
            unreadable: self.unreadable,
            invalid: self.invalid,
            offsets: self.offsets,
            epochs: self.epochs,
            leaders: leaders
                .map(|&(epoch, leader_id)| JsonLeader { epoch, leader_id })
                .collect(),
            brokers: &self.brokers,
            topics: topics
                .map(|(id, name)| JsonTopic {
                    name,
                    topic_id: id.to_string(),
                })
                .collect(),
            whole: !(self.is_truncated || lacks_records),
        };
        encoded(&JsonLine { summary })
    }
}

#[derive(Serialize)]
struct JsonLine<'a> {
    summary: JsonSummary<'a>,
}

#[derive(Serialize)]
struct JsonSummary<'a> {
    records: u64,
    types: &'a BTreeMap<&'static str, u64>,
    unreadable: u64,
    invalid: u64,
    offsets: Option<(i64, i64)>,
    epochs: Option<(i32, i32)>,
    leaders: Vec<JsonLeader>,
    brokers: &'a BTreeSet<i64>,
    topics: Vec<JsonTopic<'a>>,
    whole: bool,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonLeader {
    epoch: i32,
    leader_id: i64,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonTopic<'a> {
    name: &'a str,
    topic_id: String,
}

/// Formats a list on one line, with the number of its entries first.
fn format_list(label: &str, entries: impl ExactSizeIterator<Item = String>) -> String {
    let count = entries.len();
    let printed: Vec<String> = entries.take(MAX_PRINTED_ENTRIES).collect();
    match (
        printed.join(", "),
        count.saturating_sub(MAX_PRINTED_ENTRIES),
    ) {
        _ if count == 0 => format!("{label}: 0"),
        (printed, 0) => format!("{label}: {count}: {printed}"),
        (printed, more) => format!("{label}: {count}: {printed} and {more} more"),
    }
}
