//! Selects the records that a dump shows, by type, offset, time and topic.

mod given_time;
mod topic;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::pasted::is_mistaken_for_comma;
use krabka_format_formatter::internal::records::kafka::log::{Batch, Log, Record};
use krabka_format_formatter::internal::records::kafka::metadata;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, Note};

use crate::metadata_log::BootstrapEntry;
use crate::metadata_log::content::{Content, encoded_metadata};

pub use given_time::GivenTime;
pub(super) use topic::TopicIds;

/// The conditions that a record must meet to be shown. Without any, empty batches are shown too.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Filter {
    /// The types that are shown, by Kafka's names; empty for all.
    pub types: Vec<String>,
    /// The first offset that is shown.
    pub from: Option<i64>,
    /// The last offset that is shown.
    pub to: Option<i64>,
    /// The first time that is shown, in milliseconds since the epoch.
    pub since_ms: Option<i64>,
    /// The last time that is shown.
    pub until_ms: Option<i64>,
    /// The topic whose records are shown.
    pub topic: Option<String>,
}

impl Filter {
    /// Returns whether any condition is set.
    pub(super) fn is_active(&self) -> bool {
        *self != Self::default()
    }

    /// Returns whether the record is shown. Must be called for every record, in order, because it
    /// collects the topic's ids from the records.
    pub(super) fn shows(
        &self,
        batch: &Batch,
        record: &Record<'_>,
        log: Log,
        ids: &mut TopicIds,
    ) -> bool {
        let content = || Content::read(batch, record, log);
        let has_type = || match encoded_metadata(batch, record, log) {
            Some(message) => self.allows_type(message.type_name()) && message.is_well_formed(),
            None => (content().type_name()).is_some_and(|name| self.allows_type(name)),
        };
        let topic = self.topic.as_deref();
        let time = record.timestamp_ms;
        topic.is_none_or(|topic| ids.is_about(topic, &content()))
            && self.allows_offset(record.offset)
            && self.since_ms.is_none_or(|since| time >= since)
            && self.until_ms.is_none_or(|until| time <= until)
            && (self.types.is_empty() || has_type())
    }

    /// Returns whether a bootstrap record is shown. It has no timestamp, so any time limit excludes
    /// it.
    pub(super) fn shows_bootstrap(&self, entry: &BootstrapEntry<'_>, ids: &mut TopicIds) -> bool {
        let topic = self.topic.as_deref();
        topic.is_none_or(|topic| ids.is_bootstrap_about(topic, entry.record))
            && self.allows_offset(entry.index)
            && self.since_ms.or(self.until_ms).is_none()
            && self.allows_type(metadata::schema(entry.record).type_name())
    }

    fn allows_offset(&self, offset: i64) -> bool {
        self.from.is_none_or(|from| offset >= from) && self.to.is_none_or(|to| offset <= to)
    }

    fn allows_type(&self, name: &str) -> bool {
        self.types.is_empty() || self.types.iter().any(|shown| shown == name)
    }
}

/// Returns the note for a topic that no record has created.
pub(super) fn topic_not_found(topic: &str) -> Note {
    let advice = if topic.contains(',') || topic.contains(is_mistaken_for_comma) {
        "--topic takes one name: run one dump for each topic."
    } else {
        "Pass the file that contains the TOPIC_RECORD first."
    };
    let text = format!(
        "no TOPIC_RECORD of topic {} was read, so records that have only the topic's id are not \
         shown. {advice}",
        Shown(topic)
    );
    Note::new(Code::TopicNotFound, text)
}
