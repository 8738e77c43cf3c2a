//! Splits the text of a SCRAM specification into keys and values.

use alloc::string::String;

use zeroize::Zeroizing;

use super::error::ScramError;
use super::{KEYS, overrun};
use crate::java::text as java_text;
use crate::java::text::is_blank;
use crate::records::ScramMechanism;
use crate::seed::repeated::RepeatedKey;

/// The last value of each key. A value may be a secret, and so may an unknown key.
#[derive(Default)]
pub(super) struct Components {
    pub(super) name: Option<Zeroizing<String>>,
    pub(super) password: Option<Zeroizing<String>>,
    pub(super) salted_password: Option<Zeroizing<String>>,
    pub(super) salt: Option<Zeroizing<String>>,
    pub(super) iterations: Option<Zeroizing<String>>,
    /// The value of any other key.
    pub(super) unknown: Option<Zeroizing<String>>,
}

/// Splits `MECHANISM=[COMPONENTS]`. The closing bracket is the last character,
/// so brackets within the components need no quotes.
pub(super) fn split_mechanism(text: &str) -> Result<(ScramMechanism, &str), ScramError> {
    let (mechanism, configuration) = java_text::trim(text)
        .split_once('=')
        .ok_or(ScramError::NoEqualsSign)?;
    let mechanism = match mechanism {
        "SCRAM-SHA-256" => ScramMechanism::Sha256,
        "SCRAM-SHA-512" => ScramMechanism::Sha512,
        // The error cannot show the text, so it has to say that the name itself is right.
        other if other.contains("SCRAM-SHA-256") || other.contains("SCRAM-SHA-512") => {
            return Err(ScramError::TextBesideMechanism);
        }
        _ => return Err(ScramError::UnsupportedMechanism),
    };
    let components = configuration
        .strip_prefix('[')
        .ok_or(ScramError::NoOpeningBracket)?
        .strip_suffix(']')
        .ok_or(ScramError::NoClosingBracket)?;
    Ok((mechanism, components))
}

/// Splits `KEY=VALUE,KEY=VALUE…`.
///
/// As in Java's `String.split`, empty components at the end are dropped, but an
/// empty text is one empty component.
pub(super) fn split_components(text: &str) -> Result<(Components, RepeatedKey), ScramError> {
    if text.is_empty() {
        return Err(ScramError::NoEqualsSignInComponent);
    }
    let mut components = Components::default();
    let mut repeated = RepeatedKey::default();
    let mut rest = text.trim_end_matches(',');
    while !rest.is_empty() {
        let (key, after_key) = split_key(rest)?;
        let (value, after_value) = split_value(after_key)?;
        let field = match key {
            "name" => &mut components.name,
            "password" => &mut components.password,
            "saltedpassword" => &mut components.salted_password,
            "salt" => &mut components.salt,
            "iterations" => &mut components.iterations,
            _ => &mut components.unknown,
        };
        if field.as_ref().is_some_and(|earlier| *earlier != value) {
            repeated.add(key, &KEYS);
        }
        *field = Some(value);
        rest = after_value;
    }
    Ok((components, repeated))
}

fn split_key(text: &str) -> Result<(&str, &str), ScramError> {
    text.split_once('=')
        .filter(|(key, _)| !key.contains(','))
        .map(|(key, rest)| (java_text::trim(key), rest))
        .ok_or(ScramError::NoEqualsSignInComponent)
}

/// Returns the first value, and the text after the comma that ends it.
fn split_value(text: &str) -> Result<(Zeroizing<String>, &str), ScramError> {
    if let Some(quoted) = split_quoted(text) {
        return Ok(quoted);
    }
    let (value, rest) = text.split_once(',').unwrap_or((text, ""));
    let value = unquoted(value);
    overrun::check(value)?;
    Ok((Zeroizing::new(value.into()), rest))
}

/// Splits off a value in quotes, in which `\"` and `\\` are escapes. Returns `None` if the
/// quotes do not enclose the whole value.
fn split_quoted(text: &str) -> Option<(Zeroizing<String>, &str)> {
    let mut characters = text.trim_start_matches(is_blank).strip_prefix('"')?.chars();
    // The capacity is enough for the whole value, because a string that grows leaves copies
    // of the secret in memory.
    let mut value = Zeroizing::new(String::with_capacity(text.len()));
    loop {
        match characters.next()? {
            '"' => break,
            '\\' if characters.as_str().starts_with(['"', '\\']) => value.push(characters.next()?),
            character => value.push(character),
        }
    }
    let rest = characters.as_str().trim_start_matches(is_blank);
    if rest.is_empty() {
        return Some((value, rest));
    }
    Some((value, rest.strip_prefix(',')?))
}

/// Trims a value for which [`split_quoted`] returned `None`. As in Kafka, if the value
/// begins and ends with a quote, these two quotes are dropped.
fn unquoted(value: &str) -> &str {
    let value = java_text::trim(value);
    value.strip_circumfix('"', '"').unwrap_or(value)
}
