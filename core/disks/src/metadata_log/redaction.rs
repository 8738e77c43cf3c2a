//! Removes the secrets from a metadata record.

use alloc::borrow::Cow;

use krabka_format_config::mask::known::ValueSyntax;
use krabka_format_config::mask::value::mask_value;
use krabka_format_formatter::internal::records::kafka::schema::{Message, Value};

use super::image::key;

/// Applies [`Message::redact`], and masks a secret that is joined to an allowed setting's value. A
/// stray backslash in a file of settings joins two lines, and Kafka stores the result.
pub(crate) fn redact(message: &mut Message) {
    message.redact();
    if message.api_key() != key::CONFIG {
        return;
    }
    let (Some(Value::String(name)), Some(Value::String(value))) =
        (message.field("name"), message.field("value"))
    else {
        return;
    };
    // The remaining keys are those of groups and client metrics, whose `match` has pairs of its own.
    let syntax = ValueSyntax::for_key(name).unwrap_or(ValueSyntax::Free);
    if let Cow::Owned(masked) = mask_value(value, syntax) {
        message.body_mut().set("value", masked.as_str());
    }
}
