//! The lines of `kafka-dump-log --cluster-metadata-decoder`
//! (`org.apache.kafka.tools.DumpLogSegments` of Kafka 4.4).

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use core::fmt::{self, Write as _};

use krabka_format_formatter::internal::append;
use krabka_format_formatter::internal::date_time::IsoTime;
use krabka_format_formatter::internal::java::properties;
use krabka_format_formatter::internal::java::text::decode_utf8;
use krabka_format_formatter::internal::records::kafka::batch::{BatchHeader, Compression};
use krabka_format_formatter::internal::records::kafka::log::{Batch, Log, Record};
use krabka_format_formatter::internal::records::kafka::metadata;
use krabka_format_formatter::internal::shown::Shown;

use super::{bootstrap, payload};
use crate::dump::options::Options;
use crate::metadata_log::content::Content;
use crate::metadata_log::file_name::{FileKind, file_name};
use crate::metadata_log::{Event, Payload, Report, Sink};

/// The text before a metadata record.
const PAYLOAD: &str = " payload: {";

pub(super) struct TextSink {
    options: Options,
    time: TimestampCache,
}

/// Caches the last formatted timestamp, because the records of a metadata batch share one.
#[derive(Default)]
struct TimestampCache {
    ms: Option<i64>,
    text: String,
}

impl TextSink {
    pub(super) fn new(options: Options) -> Self {
        let time = TimestampCache::default();
        Self { options, time }
    }
}

impl TimestampCache {
    fn format(&mut self, header: &BatchHeader, ms: i64, iso: bool) -> &str {
        if self.ms.replace(ms) != Some(ms) {
            self.text.clear();
            write_timestamp(&mut self.text, header, ms, iso).ok();
        }
        &self.text
    }
}

impl Sink for TextSink {
    fn event(&mut self, event: Event<'_>, report: &mut Report<'_>) {
        let options = &self.options;
        let output = &mut *report.output;
        match event {
            Event::File(kind) => {
                output.line(&format!("Dumping {}", Shown(report.path)));
                output.line(&match kind {
                    FileKind::Segment(Some(offset)) | FileKind::Swap(offset) => {
                        format!("Log starting offset: {offset}")
                    }
                    FileKind::Checkpoint(Some((offset, epoch))) => {
                        format!("Snapshot end offset: {offset}, epoch: {epoch}")
                    }
                    FileKind::BootstrapCheckpoint => "KRaft bootstrap snapshot".into(),
                    _ => return,
                });
            }
            Event::Batch(batch) => {
                // The cached text includes the timestamp type, which can differ between batches.
                self.time.ms = None;
                // Writing to memory doesn't fail.
                write_batch_line(output.text(), batch, options.iso_time).ok();
                output.end_line();
            }
            Event::Trailing(bytes) if options.max_bytes.is_none() => {
                let name = Shown(file_name(report.path));
                output.line(&format!("Found {bytes} invalid bytes at the end of {name}"));
            }
            Event::BootstrapEntry(entry) => output.line(&format!(
                r#"| record: {} size: {} payload: {{"type":"{}","data":{}}}"#,
                entry.index,
                entry.size,
                metadata::schema(entry.record).type_name(),
                bootstrap::to_json(entry, !options.shows_secrets)
            )),
            Event::Properties(bytes) => {
                for (name, value) in properties::load(bytes).iter().flatten() {
                    output.line(&format!("| {}: {}", Shown(name), Shown(value)));
                }
            }
            Event::Log(_) | Event::Trailing(_) | Event::ByteLimit(_) => {}
        }
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>, report: &mut Report<'_>) -> Payload {
        let options = &self.options;
        let out = report.output.text();
        if !options.skip_record_metadata {
            let time = (self.time).format(&batch.header, record.timestamp_ms, options.iso_time);
            write_record_metadata(out, record, time).ok();
        } else if options.log == Log::Metadata && !batch.header.attributes.is_control() {
            out.push('|');
        } else {
            report.output.end_line(); // an empty line, as Kafka's tool prints
            return Payload::Unchecked;
        }
        let decoded = payload::print_or_decode(out, PAYLOAD, batch, record, options);
        if let Some(decoded) = &decoded {
            write_content(out, record.offset, decoded).ok();
        }
        report.output.end_line();
        decoded.map_or(Payload::Valid, |_| Payload::Unchecked)
    }

    fn fork(&self) -> Option<Box<dyn Sink + Send>> {
        Some(Box::new(Self::new(self.options.clone())))
    }
}

/// Writes the line of a batch (`printBatchLevel`).
fn write_batch_line(out: &mut String, batch: &Batch, iso: bool) -> fmt::Result {
    let header = &batch.header;
    let attributes = header.attributes;
    append::labelled(out, "baseOffset: ", header.base_offset);
    append::labelled(out, " lastOffset: ", header.last_offset());
    append::labelled(out, " count: ", header.count);
    // No batch of a metadata log has a producer.
    if let (-1, -1, -1) = (
        header.base_sequence,
        header.producer_id,
        header.producer_epoch,
    ) {
        out.push_str(" baseSequence: -1 lastSequence: -1 producerId: -1 producerEpoch: -1");
    } else {
        append::labelled(out, " baseSequence: ", header.base_sequence);
        append::labelled(out, " lastSequence: ", header.last_sequence());
        append::labelled(out, " producerId: ", header.producer_id);
        append::labelled(out, " producerEpoch: ", header.producer_epoch);
    }
    append::labelled(
        out,
        " partitionLeaderEpoch: ",
        header.partition_leader_epoch,
    );
    append::flag(out, " isTransactional: ", attributes.is_transactional());
    append::flag(out, " isControl: ", attributes.is_control());
    out.push_str(" deleteHorizonMs: ");
    if attributes.has_delete_horizon() {
        write!(out, "OptionalLong[{}]", header.base_timestamp_ms)?;
    } else {
        out.push_str("OptionalLong.empty");
    }
    append::labelled(out, " position: ", batch.position);
    write_timestamp(out, header, header.max_timestamp_ms, iso)?;
    append::labelled(out, " size: ", batch.size());
    append::labelled(out, " magic: ", header.magic);
    out.push_str(" compresscodec: ");
    match attributes.compression() {
        None => out.push_str("none"),
        Some(Compression::Unknown(_)) => out.push_str("unknown"),
        Some(known) => write!(out, "{known}")?,
    }
    append::labelled(out, " crc: ", header.checksum);
    append::flag(out, " isvalid: ", batch.is_valid);
    Ok(())
}

/// Appends the timestamp type and the timestamp.
fn write_timestamp(out: &mut String, header: &BatchHeader, ms: i64, iso: bool) -> fmt::Result {
    if header.attributes.is_log_append_time() {
        out.push_str(" LogAppendTime: ");
    } else {
        out.push_str(" CreateTime: ");
    }
    if iso {
        return write!(out, "{}", IsoTime(ms));
    }
    append::number(out, ms);
    Ok(())
}

/// Writes the end of the line of a record (`printControlRecord`, `printRecordContents`).
fn write_content(out: &mut String, offset: i64, content: &Content) -> fmt::Result {
    match content {
        Content::Metadata(message) => {
            payload::write_header(out, PAYLOAD, message.type_name(), message.version());
            message.write_json(out);
            out.push('}');
        }
        Content::UnreadableMetadata(error) => {
            write!(out, " payload: Error at {offset}, skipping. {error}")?;
        }
        Content::Control(kind, message) => {
            write!(out, " {} ", kind.dump_label())?;
            message.write_json(out);
        }
        Content::EndOfTransaction {
            committed,
            coordinator_epoch,
        } => {
            let marker = if *committed { "COMMIT" } else { "ABORT" };
            write!(
                out,
                " endTxnMarker: {marker} coordinatorEpoch: {coordinator_epoch}"
            )?;
        }
        Content::UnknownControl(id) => write!(out, " controlType: UNKNOWN({id})")?,
        Content::Data | Content::UnreadableControl(_) => {}
    }
    Ok(())
}

/// Writes the beginning of the line of a record (`printRecordMetadata`).
fn write_record_metadata(out: &mut String, record: &Record<'_>, time: &str) -> fmt::Result {
    append::labelled(out, "| offset: ", record.offset);
    append::short(out, time);
    append::labelled(out, " keySize: ", size(record.key));
    append::labelled(out, " valueSize: ", size(record.value));
    append::labelled(out, " sequence: ", record.sequence);
    out.push_str(" headerKeys: [");
    for (index, key) in record.header_keys().enumerate() {
        let comma = if index == 0 { "" } else { "," };
        write!(out, "{comma}{}", Shown(&decode_utf8(key)))?;
    }
    out.push(']');
    Ok(())
}

/// Returns the size of a key or a value, or -1 for null.
pub(super) fn size(bytes: Option<&[u8]>) -> i64 {
    bytes.map_or(-1, |bytes| i64::try_from(bytes.len()).unwrap_or(i64::MAX))
}
