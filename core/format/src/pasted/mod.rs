//! Detects artifacts of pasting, editors and templating in a value: surrounding quotes, invisible
//! characters and unexpanded variables. Kafka would store them as part of the value.
//!
//! A result reveals at most one quote or invisible character of the value, so it is safe to check
//! passwords.

mod characters;
mod randomness;
mod templates;
#[cfg(test)]
mod tests;

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use characters::is_quote;
pub use characters::{NamedCharacter, is_typographic_dash};
use randomness::is_typed_quotation;

/// The texts that jq, Python, JavaScript and Go templates print for a missing value.
const MISSING_VALUES: [&str; 5] = ["null", "None", "undefined", "<nil>", "<no value>"];

/// The kind of value, which decides what characters may be intentional.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Field {
    /// An id, a host, a user, or a part of an ACL.
    Name,
    Path,
    /// A generated password may have any printable character in any place.
    Password,
}

/// A probably unintended part of a value. Its text completes a sentence that begins with the
/// value's name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
pub enum Artifact {
    #[display("looks like an unexpanded variable or template")]
    Template,
    #[display("stands for a missing value")]
    MissingValue,
    #[display("is in quotes: it includes {_0}")]
    Quote(NamedCharacter),
    #[display("includes {_0}")]
    Invisible(NamedCharacter),
    #[display("begins or ends with a space")]
    Space,
}

impl Artifact {
    /// Returns the character that makes up the artifact, if it is a single one.
    pub const fn character(self) -> Option<char> {
        match self {
            Self::Quote(named) | Self::Invisible(named) => Some(named.0),
            Self::Space => Some(' '),
            Self::Template | Self::MissingValue => None,
        }
    }
}

/// Returns the first artifact in a value.
pub(crate) fn find(text: &str, field: Field) -> Option<Artifact> {
    let text = match field {
        Field::Password => Cow::Borrowed(text),
        Field::Name | Field::Path => reinterpret_as_utf8(text),
    };
    if MISSING_VALUES.contains(&&*text) {
        return Some(Artifact::MissingValue);
    }
    if templates::has_reference(&text, field) {
        return Some(Artifact::Template);
    }
    find_stray_character(&text, field)
}

/// Returns the first artifact in a password, of SCRAM or of PLAIN.
pub fn in_password(password: &str) -> Option<Artifact> {
    find(password, Field::Password)
}

/// Returns the quote, space or invisible character that may explain why an argument is refused. A
/// message that hides the argument can still name this character.
pub fn stray_character(argument: &str) -> Option<Artifact> {
    find_stray_character(argument, Field::Name)
}

fn find_stray_character(text: &str, field: Field) -> Option<Artifact> {
    if let Some(character) = invisible_character(text) {
        return Some(Artifact::Invisible(character));
    }
    if let Some(quote) = surrounding_quote(text, field) {
        return Some(Artifact::Quote(NamedCharacter(quote)));
    }
    // A password only keeps surrounding spaces if the user quoted it, so they are intentional.
    let has_space = text.starts_with(' ') || text.ends_with(' ');
    (has_space && field != Field::Password).then_some(Artifact::Space)
}

/// Returns the first character that an editor does not show, or shows as an ordinary space. One that
/// shapes an emoji or a word does not count.
pub fn invisible_character(text: &str) -> Option<NamedCharacter> {
    characters::first_invisible(text).map(NamedCharacter)
}

/// Returns whether text is UTF-8 that Java has read as ISO-8859-1.
pub fn is_garbled(text: &str) -> bool {
    reinterpret_as_utf8(text) != text
}

/// Undoes Java's reading of a UTF-8 properties file as ISO-8859-1, so that a message can name the
/// character that the editor has saved. Returns any other text unchanged.
pub fn reinterpret_as_utf8(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return text.into();
    }
    let bytes: Option<Vec<u8>> = text
        .chars()
        .map(|character| u8::try_from(character).ok())
        .collect();
    let decoded = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
    decoded.map_or(text.into(), Cow::Owned)
}

fn surrounding_quote(text: &str, field: Field) -> Option<char> {
    match field {
        Field::Name => opening_quote(text).or_else(|| closing_quote(text)),
        // A quoted variable may have supplied a single component. A trailing apostrophe can be part
        // of a directory name.
        Field::Path => opening_quote(text)
            .or_else(|| closing_quote(text).filter(|quote| *quote != '\''))
            .or_else(|| text.split('/').find_map(enclosing_quote)),
        Field::Password => enclosing_quote(text).filter(|quote| is_typed_quotation(text, *quote)),
    }
}

fn enclosing_quote(text: &str) -> Option<char> {
    let has_content = text.chars().nth(2).is_some();
    let opening = opening_quote(text).filter(|_| has_content)?;
    let closing = closing_quote(text)?;
    // Typographic quotes come in pairs of different characters.
    (opening == closing || !opening.is_ascii()).then_some(opening)
}

/// Returns the leading quote, even if it is backslash-escaped for a shell or JSON.
fn opening_quote(text: &str) -> Option<char> {
    let first = text.trim_start_matches('\\').chars().next();
    first.filter(|character| is_quote(*character))
}

fn closing_quote(text: &str) -> Option<char> {
    let last = text.chars().next_back();
    last.filter(|character| is_quote(*character))
}

/// Returns whether this character often takes the place of a list's comma, through a typo or a
/// multi-line YAML scalar.
pub const fn is_mistaken_for_comma(character: char) -> bool {
    character.is_whitespace() || character == ';'
}
