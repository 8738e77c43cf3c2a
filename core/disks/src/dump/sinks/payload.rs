//! Prints metadata records for both text and JSON.

use alloc::string::String;

use krabka_format_formatter::append;
use krabka_format_formatter::records::kafka::log::{Batch, Record};

use crate::dump::options::Options;
use crate::metadata_log::content::{Content, undecoded};

/// Appends `before`, and the type, version and data of a sound metadata record, without decoding
/// it. If that is not possible, appends nothing, and returns the decoded content.
pub(super) fn print_or_decode(
    out: &mut String,
    before: &str,
    batch: &Batch,
    record: &Record<'_>,
    options: &Options,
) -> Option<Content> {
    if let Some(message) = undecoded(batch, record, options.log).filter(|_| !options.redact) {
        let length = out.len();
        begin(out, before, message.type_name(), message.version());
        if message.write_json(out).is_some() {
            out.push('}');
            return None;
        }
        out.truncate(length);
    }
    let mut content = Content::read(batch, record, options.log);
    if options.redact {
        content.redact();
    }
    Some(content)
}

/// Appends `before`, and the members of a JSON object up to the value of `data`.
#[inline]
pub(super) fn begin(out: &mut String, before: &str, type_name: &str, version: i16) {
    append::short(out, before);
    out.push_str("\"type\":\"");
    append::short(out, type_name);
    append::labelled(out, "\",\"version\":", version);
    out.push_str(",\"data\":");
}
