//! Prints the payload of a metadata record, for both the text and the JSON output.

use alloc::string::String;

use krabka_format_formatter::internal::append;
use krabka_format_formatter::internal::records::kafka::log::{Batch, Record};
use krabka_format_formatter::internal::records::kafka::schema::may_hold_secret;

use crate::dump::options::Options;
use crate::metadata_log::content::{Content, encoded_metadata};

/// Appends `prefix` and a metadata record's type, version and data straight from its encoded bytes,
/// and returns `None`.
///
/// This fast path works only for valid metadata that needs no masking. Otherwise nothing is appended,
/// and the decoded content is returned for the caller to print.
pub(super) fn print_or_decode(
    out: &mut String,
    prefix: &str,
    batch: &Batch,
    record: &Record<'_>,
    options: &Options,
) -> Option<Content> {
    if let Some(message) = encoded_metadata(batch, record, options.log)
        && (options.shows_secrets || !may_hold_secret(message.type_name()))
    {
        let length = out.len();
        write_header(out, prefix, message.type_name(), message.version());
        if message.write_json(out).is_some() {
            out.push('}');
            return None;
        }
        out.truncate(length);
    }
    let mut content = Content::read(batch, record, options.log);
    if !options.shows_secrets {
        content.redact();
    }
    Some(content)
}

/// Appends `prefix`, followed by `"type":…,"version":…,"data":`.
#[inline]
pub(super) fn write_header(out: &mut String, prefix: &str, type_name: &str, version: i16) {
    append::short(out, prefix);
    out.push_str("\"type\":\"");
    append::short(out, type_name);
    append::labelled(out, "\",\"version\":", version);
    out.push_str(",\"data\":");
}
