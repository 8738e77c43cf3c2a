//! Says why a value is invalid, in a usage error that hides the value.

use std::error::Error;

use krabka_format_formatter::ids::InvalidClusterId;
use krabka_format_formatter::internal::features::FeatureArgumentError;
use krabka_format_formatter::internal::ids::InvalidDirectoryId;
use krabka_format_formatter::internal::mask::HIDDEN;
use krabka_format_formatter::internal::voters::{ControllerListenerError, ListenerNameError};

const ID_SYNTAX: &str = "it must be a 22-character base64url id, or a hyphenated UUID";

/// Returns the message of a value parser's error, without any part of the value.
pub(super) fn without_value(cause: &(dyn Error + 'static)) -> String {
    if let Some(reason) = for_quoting_error(cause) {
        return reason.into();
    }
    // The other parsers state a fixed requirement. Only clap's own begins with the number.
    let reason = cause.to_string();
    match reason.split_once(' ') {
        Some((first, rest)) if first.parse::<i64>().is_ok() => format!("{HIDDEN} {rest}"),
        _ => reason,
    }
}

/// Returns a fixed text for each error whose own message quotes the value, or a part of it.
fn for_quoting_error(cause: &(dyn Error + 'static)) -> Option<&'static str> {
    if let Some(error) = cause.downcast_ref() {
        return Some(for_controller_listener(error));
    }
    if let Some(error) = cause.downcast_ref() {
        return Some(match error {
            FeatureArgumentError::NoEqualsSign { .. } => "it has no equals sign: use NAME=LEVEL",
            FeatureArgumentError::NotAShort { .. } => {
                "the level in NAME=LEVEL must be a whole number up to 32767"
            }
        });
    }
    if let Some(error) = cause.downcast_ref() {
        return Some(match error {
            InvalidDirectoryId::NotAnId(_) => ID_SYNTAX,
            InvalidDirectoryId::Reserved(_) => {
                "the id is reserved. Pass another id, or omit the flag to generate one"
            }
        });
    }
    if cause.is::<ListenerNameError>() {
        return Some("it must be one name, without a space, control character or comma");
    }
    cause.is::<InvalidClusterId>().then_some(ID_SYNTAX)
}

const fn for_controller_listener(error: &ControllerListenerError) -> &'static str {
    use ControllerListenerError as Listener;
    match error {
        Listener::NoPort { .. } => "it has no port: use HOST:PORT or [IPv6]:PORT",
        Listener::ListenerName { .. } => "it begins with a listener name: omit the name and '://'",
        Listener::NoBrackets { .. } => "it has more than one colon: use HOST:PORT or [IPv6]:PORT",
        Listener::NotIpv6 { .. } => "only an IPv6 address can be in brackets",
        Listener::InvalidHost { .. } => "the host may have only letters, digits and -._%",
        Listener::InvalidPort { .. } => "the port must be a number from 1 to 65535",
        Listener::BracketNotClosed { .. } => "it must be HOST:PORT or [IPv6]:PORT",
    }
}
