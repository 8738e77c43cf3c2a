//! The text that Compose makes of a YAML scalar without quotes. Go's YAML library gives it a type,
//! and Compose prints the typed value: `010` becomes `8`, and `10000000.0` becomes `1e+07`.

use alloc::format;
use alloc::string::{String, ToString as _};

/// Returns the text, or `None` for null.
pub(super) fn plain(text: &str) -> Option<String> {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => None,
        "True" | "TRUE" | "False" | "FALSE" => Some(text.to_ascii_lowercase()),
        _ => Some(number(text).unwrap_or_else(|| text.into())),
    }
}

/// Returns whether [`plain`] certainly leaves a text as it is.
pub(super) fn is_word(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_lowercase()) && text != "null"
}

/// Returns whether Go takes the scalar for a number or a boolean, and not for a string.
pub(super) fn is_typed(text: &str) -> bool {
    matches!(text, "true" | "True" | "TRUE" | "false" | "False" | "FALSE") || number(text).is_some()
}

fn number(text: &str) -> Option<String> {
    let is_numeric = |first: char| first.is_ascii_digit() || matches!(first, '+' | '-' | '.');
    if !text.starts_with(is_numeric) {
        return None;
    }
    let digits = text.replace('_', "");
    integer(&digits).or_else(|| float(&digits))
}

fn integer(text: &str) -> Option<String> {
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
fn float(text: &str) -> Option<String> {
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
