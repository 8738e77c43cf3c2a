//! What `${NAME…}` does to a value.

use alloc::string::String;

use super::filters::MOST_LINE;
use super::pattern::{Pattern, Syntax};

/// Applies what follows the name, if the result is known.
pub(super) fn apply(operation: &str, value: &str) -> Option<String> {
    if value.len() > MOST_LINE || !value.is_ascii() {
        return None;
    }
    let (sign, rest) = operation.split_at_checked(1)?;
    let doubled = rest.strip_prefix(sign);
    let (is_doubled, pattern) = (doubled.is_some(), doubled.unwrap_or(rest));
    match sign {
        "#" | "%" => remove(pattern, value, sign == "#", is_doubled),
        "/" if !pattern.starts_with(['#', '%']) => {
            let (pattern, with) = pattern.split_once('/').unwrap_or((pattern, ""));
            Pattern::parse(pattern, Syntax::Glob)?.replace(value, is_doubled, &|_| with.into())
        }
        ":" => substring(rest, value).map(Into::into),
        _ => None,
    }
}

/// Removes the shortest or the longest beginning or end that matches.
fn remove(pattern: &str, value: &str, is_of_beginning: bool, is_longest: bool) -> Option<String> {
    let pattern = Pattern::parse(pattern, Syntax::Glob)?;
    let kept = |position: usize| {
        let (beginning, end) = value.split_at_checked(position)?;
        if is_of_beginning {
            pattern.matches_all_of(beginning).then_some(end)
        } else {
            pattern.matches_all_of(end).then_some(beginning)
        }
    };
    let mut positions = 0..=value.len();
    let kept = if is_of_beginning == is_longest {
        positions.rev().find_map(kept)
    } else {
        positions.find_map(kept)
    };
    (!pattern.is_exhausted()).then(|| kept.unwrap_or(value).into())
}

/// Applies `OFFSET[:LENGTH]`. A negative offset counts from the end.
fn substring<'a>(numbers: &str, value: &'a str) -> Option<&'a str> {
    let (offset, length) = match numbers.split_once(':') {
        Some((offset, length)) => (offset, length.trim().parse().ok()?),
        None => (numbers, usize::MAX),
    };
    let offset = offset.trim_matches([' ', '(', ')']);
    let start = match offset.strip_prefix('-') {
        Some(from_end) => value.len().checked_sub(from_end.parse().ok()?)?,
        None => offset.parse().ok()?,
    };
    let rest = value.get(start..).unwrap_or_default();
    rest.get(..length.min(rest.len()))
}
