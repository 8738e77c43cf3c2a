//! Prints one JSON object per record, for tools such as `jq`.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString as _};
use core::fmt::{self, Write as _};

use krabka_format_formatter::internal::append;
use krabka_format_formatter::internal::java::properties;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::records::kafka::log::{Batch, Record};
use krabka_format_formatter::internal::records::kafka::metadata;

use super::text::size;
use super::{bootstrap, payload};
use crate::dump::options::Options;
use crate::metadata_log::content::Content;
use crate::metadata_log::{Event, Payload, Report, Sink};

#[derive(Clone)]
pub(super) struct JsonSink {
    options: Options,
    /// The path of the file, as a JSON string.
    file: String,
    /// The JSON text that starts the line of every record in the current batch.
    line_prefix: String,
}

impl JsonSink {
    pub(super) fn new(options: &Options) -> Self {
        Self {
            options: options.clone(),
            file: String::new(),
            line_prefix: String::new(),
        }
    }
}

impl Sink for JsonSink {
    fn event(&mut self, event: Event<'_>, report: &mut Report<'_>) {
        match event {
            Event::File(_) => self.file = encoded(report.path),
            Event::Batch(batch) => {
                let out = &mut self.line_prefix;
                out.clear();
                out.extend(["{\"file\":", &self.file]);
                append::labelled(out, ",\"position\":", batch.position);
                append::labelled(out, ",\"baseOffset\":", batch.header.base_offset);
                out.push_str(",\"offset\":");
            }
            Event::BootstrapEntry(entry) => report.output.line(&format!(
                "{{\"file\":{},\"position\":{},\"baseOffset\":null,\"offset\":{},\"epoch\":null,\
                 \"timestamp\":null,\"type\":\"{}\",\"version\":null,\"data\":{}}}",
                self.file,
                encoded(&entry.position),
                entry.index,
                metadata::schema(entry.record).type_name(),
                bootstrap::to_json(entry, !self.options.shows_secrets)
            )),
            Event::Properties(bytes) if let Ok(properties) = properties::load(bytes) => {
                report.output.line(&format!(
                    "{{\"file\":{},\"baseOffset\":null,\"offset\":null,\"epoch\":null,\
                     \"timestamp\":null,\"type\":\"META_PROPERTIES\",\"version\":null,\
                     \"data\":{}}}",
                    self.file,
                    encoded(&properties)
                ));
            }
            _ => {}
        }
    }

    fn record(&mut self, batch: &Batch, record: &Record<'_>, report: &mut Report<'_>) -> Payload {
        let header = &batch.header;
        let out = report.output.text();
        append::labelled(out, &self.line_prefix, record.offset);
        append::labelled(out, ",\"epoch\":", header.partition_leader_epoch);
        append::labelled(out, ",\"timestamp\":", record.timestamp_ms);
        append::flag(out, ",\"control\":", header.attributes.is_control());
        append::flag(out, ",\"valid\":", batch.is_valid);
        append::labelled(out, ",\"keySize\":", size(record.key));
        append::labelled(out, ",\"valueSize\":", size(record.value));
        let decoded = payload::print_or_decode(out, ",", batch, record, &self.options);
        if let Some(decoded) = &decoded {
            write_content(out, decoded).ok();
            out.push('}');
        }
        report.output.end_line();
        decoded.map_or(Payload::Valid, |_| Payload::Unchecked)
    }

    fn fork(&self) -> Option<Box<dyn Sink + Send>> {
        Some(Box::new(self.clone()))
    }
}

/// Writes the type, the version and the data of a record.
fn write_content(out: &mut String, content: &Content) -> fmt::Result {
    if let Some(message) = content.message() {
        payload::write_header(out, ",", message.type_name(), message.version());
        message.write_json(out);
        return Ok(());
    }
    let name = encoded(&content.type_name());
    write!(out, ",\"type\":{name},\"version\":null,\"data\":")?;
    let error = match content {
        Content::EndOfTransaction {
            coordinator_epoch, ..
        } => return write!(out, "{{\"coordinatorEpoch\":{coordinator_epoch}}}"),
        Content::UnknownControl(id) => return write!(out, "{{\"controlType\":{id}}}"),
        Content::UnreadableMetadata(error) => error.to_string(),
        Content::UnreadableControl(error) => error.to_string(),
        _ => return out.write_str("null"),
    };
    write!(out, "null,\"error\":{}", encoded(&error))
}
