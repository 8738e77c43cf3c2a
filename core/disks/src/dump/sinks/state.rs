//! Replays the records, and prints the state of the cluster (`--state`).

use alloc::format;
use alloc::string::ToString as _;
use core::ops::Range;

use krabka_format_formatter::internal::records::kafka::log::{Batch, Log, Record, Unread};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, Note};

use super::state_tree::{print, print_topic_names};
use crate::dump::options::Options;
use crate::metadata_log::content::{Content, encoded_metadata};
use crate::metadata_log::damage::Damage;
use crate::metadata_log::image::Replay;
use crate::metadata_log::verdict::{NotRead, State, Verdict};
use crate::metadata_log::{Event, Output, Payload, Report, Sink, Totals};

/// The maximum number of bytes to replay from compressed batches. No node compresses its metadata
/// log, and a compressed batch of a few KB can expand to many GB.
const MAX_DECOMPRESSED_BYTES: usize = 8 << 20;

pub(super) struct StateSink {
    replay: Replay,
    options: Options,
    /// The number of bytes in the records of compressed batches so far.
    decompressed: usize,
}

impl StateSink {
    pub(super) fn new(options: &Options) -> Self {
        Self {
            replay: Replay::new(options.filter.to, options.filter.topic.clone()),
            options: options.clone(),
            decompressed: 0,
        }
    }

    /// Advances the replay past the offsets `records`, and reports a gap before them.
    fn check_continuity(&mut self, position: u64, records: &Range<i64>, report: &mut Report<'_>) {
        if let Some(missing) = self.replay.advance(records) {
            report.damage_at(
                position,
                records.start,
                &Damage::FilesDisagree(missing.to_string()),
            );
        }
    }

    /// Counts a record of a compressed batch, and returns whether it is within the limit.
    fn is_within_limit(
        &mut self,
        position: u64,
        record: &Record<'_>,
        report: &mut Report<'_>,
    ) -> bool {
        let before = self.decompressed;
        self.decompressed = before.saturating_add(record.value.map_or(0, <[u8]>::len));
        if (before..self.decompressed).contains(&MAX_DECOMPRESSED_BYTES) {
            let text = "the state has no room for more records of compressed batches";
            report.unread(position, record.offset, Unread::TooLarge(text.into()));
        }
        self.decompressed <= MAX_DECOMPRESSED_BYTES
    }
}

impl Sink for StateSink {
    fn event(&mut self, event: Event<'_>, report: &mut Report<'_>) {
        report.is_stopped = self.replay.image().is_err();
        match event {
            _ if report.is_stopped => {}
            Event::File(kind) => self.replay.begin_file(kind),
            Event::Log(_) if report.tally.log == Log::Partition => {
                report.tally.set_not_read(NotRead::PartitionLog);
            }
            Event::Log(Some(first)) => self.check_continuity(0, &(first..first), report),
            Event::ByteLimit(end) if !self.replay.stop_at_byte_limit() => {
                report.tally.set_not_read(NotRead::TooLarge(end));
            }
            Event::BootstrapEntry(entry) => {
                if let Err(error) = self.replay.add_bootstrap(entry.index, entry.record.clone()) {
                    report.bootstrap_damage(entry.position, entry.index, &error.to_string());
                }
            }
            _ => {}
        }
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>, report: &mut Report<'_>) -> Payload {
        let position = batch.position;
        let offset = record.offset;
        let attributes = batch.header.attributes;
        self.check_continuity(position, &(offset..offset.saturating_add(1)), report);
        let matches_schema = encoded_metadata(batch, record, Log::Metadata)
            .is_some_and(|message| message.is_well_formed());
        let is_readable = (attributes.compression().is_none()
            || self.is_within_limit(position, record, report))
            && (matches_schema
                || Content::read(batch, record, Log::Metadata)
                    .message()
                    .is_some());
        self.replay.add(batch, record, is_readable);
        while let Some(rejected) = self.replay.rejected.pop_front() {
            report.damage_at(position, offset, &Damage::Conflict(rejected.to_string()));
        }
        if matches_schema {
            Payload::Valid
        } else {
            Payload::Unchecked
        }
    }

    fn verdict(&mut self, verdict: &Verdict, _: &mut dyn Output) {
        if !matches!(verdict.state, State::Sound(_)) {
            self.replay.mark_file_invalid();
        }
    }

    fn finish(&mut self, totals: &mut Totals, output: &mut dyn Output) {
        let image = match self.replay.image() {
            Ok(image) => image,
            Err(cause) => {
                totals.found_unreadable = true;
                let text = format!(
                    "{cause}. Pass --topic to load only the partitions of one \
                                    topic."
                );
                return output.diagnosis(&Note::new(Code::StateTooLarge, text));
            }
        };
        if let Some(missing) = self.replay.missing_tail().filter(|_| !totals.stopped_early) {
            totals.found_damage = true;
            output.diagnosis(&Note::new(Code::FilesDisagree, missing.to_string()));
        }
        let json_exit_code = self.options.state_as_json.then(|| totals.exit_code());
        if self.options.topic_names {
            return print_topic_names(image, json_exit_code, output);
        }
        let topic = self.options.filter.topic.as_deref();
        if let Some(name) = topic.filter(|name| image.metadata.topics.named(name).is_none()) {
            let text = format!(
                "the state has no topic {}. --topic takes one name.",
                Shown(name)
            );
            output.diagnosis(&Note::new(Code::TopicNotFound, text));
        }
        print(image, topic, json_exit_code, output);
    }
}
