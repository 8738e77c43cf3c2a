//! Converts an unquoted YAML scalar to a string as Compose does.
//!
//! Go's YAML library infers a type, and Compose prints the typed value: `010` becomes `8`, and
//! `10000000.0` becomes `1e+07`.

use alloc::format;
use alloc::string::{String, ToString as _};

/// Returns the string that Compose prints for the scalar, or `None` for null.
pub(super) fn normalize(text: &str) -> Option<String> {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => None,
        "True" | "TRUE" | "False" | "FALSE" => Some(text.to_ascii_lowercase()),
        _ => Some(normalize_number(text).unwrap_or_else(|| text.into())),
    }
}

/// Returns whether [`normalize`] is certain to leave the text unchanged.
pub(super) fn is_word(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_lowercase()) && text != "null"
}

/// Returns whether Go parses the scalar as a number or a boolean.
pub(super) fn is_number_or_bool(text: &str) -> bool {
    matches!(text, "true" | "True" | "TRUE" | "false" | "False" | "FALSE")
        || normalize_number(text).is_some()
}

fn normalize_number(text: &str) -> Option<String> {
    let is_numeric = |first: char| first.is_ascii_digit() || matches!(first, '+' | '-' | '.');
    if !text.starts_with(is_numeric) {
        return None;
    }
    let digits = text.replace('_', "");
    normalize_integer(&digits).or_else(|| normalize_float(&digits))
}

fn normalize_integer(text: &str) -> Option<String> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let (radix, digits) = match unsigned.split_at_checked(2) {
        Some(("0x" | "0X", digits)) => (16, digits),
        Some(("0o" | "0O", digits)) => (8, digits),
        Some(("0b" | "0B", digits)) => (2, digits),
        _ if unsigned.starts_with('0') => (8, unsigned),
        _ => (10, unsigned),
    };
    if digits.starts_with('+') {
        return None;
    }
    let value = u64::from_str_radix(digits, radix).ok()?;
    let sign = if text.starts_with('-') { "-" } else { "" };
    Some(format!("{sign}{value}"))
}

/// Prints the shortest digits, with an exponent for large and small numbers (Go's `%v`).
fn normalize_float(text: &str) -> Option<String> {
    let value = text.parse::<f64>().ok().filter(|value| value.is_finite())?;
    let scientific = format!("{value:e}");
    let (digits, exponent) = scientific.split_once('e')?;
    let exponent: i32 = exponent.parse().ok()?;
    Some(if (-4..6).contains(&exponent) {
        value.to_string()
    } else {
        format!("{digits}e{exponent:+03}")
    })
}
