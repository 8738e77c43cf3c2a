//! Detects an unquoted value that runs past its intended end, as in `password=p iterations=8192`.
//!
//! Only a comma or the final bracket ends an unquoted value. Without this check, a following key,
//! comment or second credential would silently become part of a name or password.

use super::KEYS;
use super::error::ScramError;
use crate::java::text::is_blank;
use crate::records::ScramMechanism;

/// Checks a value that is not in quotes. Makes no copy of it, since it may be a secret.
pub(super) fn check(value: &str) -> Result<(), ScramError> {
    if value.split('[').skip(1).any(begins_with_key) || has_mechanism(value) {
        return Err(ScramError::SecondCredential);
    }
    if value.split(']').skip(1).any(is_comment) {
        return Err(ScramError::Comment);
    }
    if before_equals_signs(value).any(ends_with_separate_key) {
        return Err(ScramError::NoComma);
    }
    Ok(())
}

/// Returns the text before each equals sign, without blanks at its end.
fn before_equals_signs(value: &str) -> impl Iterator<Item = &str> {
    let parts = value.rsplit('=').skip(1);
    parts.map(|part| part.trim_end_matches(is_blank))
}

fn begins_with_key(text: &str) -> bool {
    text.split_once('=')
        .is_some_and(|(key, _)| KEYS.contains(&key.trim_matches(is_blank)))
}

fn has_mechanism(value: &str) -> bool {
    let names = [ScramMechanism::Sha256, ScramMechanism::Sha512].map(ScramMechanism::name);
    before_equals_signs(value).any(|text| names.iter().any(|name| text.ends_with(name)))
}

/// Requires whitespace before the `#`: a generated password may contain `]#`, but no spaces.
fn is_comment(text: &str) -> bool {
    text.starts_with(char::is_whitespace) && text.trim_start().starts_with('#')
}

fn ends_with_separate_key(text: &str) -> bool {
    text.rsplit_once(crate::pasted::is_mistaken_for_comma)
        .is_some_and(|(_, word)| KEYS.contains(&word))
}
