//! Rewrites syntax that Go's YAML library accepts although the YAML specification forbids it.
//!
//! Compose and `kubectl` use that library, whereas our parser follows the specification.

use alloc::string::String;

use granit_parser::{ErrorKind, Parser, ScanError};
use zeroize::Zeroizing;

pub(super) fn first_error(text: &str) -> Option<ScanError> {
    Parser::new_from_str(text).find_map(Result::err)
}

/// Rewrites the syntax at `error` as standard YAML, without changing line numbers. Returns `None`
/// if it is not one of the forms that Go is known to accept.
pub(super) fn rewrite_as_standard(text: &str, error: &ScanError) -> Option<Zeroizing<String>> {
    let (before, rest) = text.split_at_checked(error.marker().byte_offset()?)?;
    let joined = |parts: &[&str]| Some(Zeroizing::new(parts.concat()));
    match error.kind() {
        // `"a"#comment`
        ErrorKind::CommentNotSeparated if rest.starts_with('#') => joined(&[before, " ", rest]),
        // `[sh, -]`
        ErrorKind::PlainScalarStartsWithDashFlowIndicator => {
            joined(&[before, "'-'", rest.strip_prefix('-')?])
        }
        // `"it\'s"`
        ErrorKind::UnknownQuotedScalarEscape => {
            let (inside, rest) = without_escaped_apostrophes(rest.strip_prefix('"')?)?;
            joined(&[before, "\"", &inside, rest])
        }
        // A `|` or `>` right below its key.
        ErrorKind::SimpleKeyExpected if rest.starts_with(['|', '>']) => {
            let is_below_key = before.trim_end().ends_with(':');
            is_below_key.then(|| joined(&[before, " ", rest]))?
        }
        // `*alias: value`
        ErrorKind::UnknownAnchor | ErrorKind::SimpleKeyExpected => {
            let (name, rest) = split_alias(rest)?;
            let is_key = rest.starts_with(": ") || rest.starts_with(":\n");
            is_key.then(|| joined(&[before, "*", name, " ", rest]))?
        }
        // A tab that indents a line between brackets.
        ErrorKind::TabInBlockIndentation => {
            let (above, indent) = before.rsplit_once('\n')?;
            let is_tabbed = indent.contains('\t') && indent.trim_ascii().is_empty();
            (is_tabbed && ends_between_brackets(above))
                .then(|| joined(&[above, "\n", &indent.replace('\t', " "), rest]))?
        }
        _ => None,
    }
}

/// Replaces `\'` with `'` up to the closing `"`. Returns the new content and the remaining text, or
/// `None` if there is no such escape.
fn without_escaped_apostrophes(text: &str) -> Option<(Zeroizing<String>, &str)> {
    let mut inside = Zeroizing::new(String::new());
    let mut characters = text.chars();
    let mut is_changed = false;
    while !characters.as_str().starts_with('"') {
        match characters.next()? {
            '\\' => match characters.next()? {
                '\'' => {
                    inside.push('\'');
                    is_changed = true;
                }
                other => inside.extend(['\\', other]),
            },
            other => inside.push(other),
        }
    }
    is_changed.then_some((inside, characters.as_str()))
}

/// Splits a text that begins with `*alias` into the alias name and the remainder.
fn split_alias(text: &str) -> Option<(&str, &str)> {
    let text = text.strip_prefix('*')?;
    text.split_at_checked(text.find(|next: char| next.is_whitespace() || ":,[]{}".contains(next))?)
}

fn ends_between_brackets(text: &str) -> bool {
    let error = first_error(text);
    error.is_some_and(|error| matches!(error.kind(), ErrorKind::UnclosedFlowCollection { .. }))
}

/// Returns whether the error is an alias to an anchor in an earlier document, which Go allows.
pub(super) fn is_alias_across_documents(text: &str, error: &ScanError) -> bool {
    let offset = error.marker().byte_offset().unwrap_or_default();
    let (before, rest) = text.split_at_checked(offset).unwrap_or_default();
    let earlier = before.rsplit_once("\n---").unwrap_or_default().0;
    let mut anchors = earlier
        .split_whitespace()
        .map(|word| word.strip_prefix('&'));
    split_alias(rest).is_some_and(|(name, _)| anchors.any(|anchor| anchor == Some(name)))
}
