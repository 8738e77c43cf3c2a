//! Finds keys that look right in an editor, but that Kafka does not recognise. Java reads each byte
//! of a properties file as one character, so an invisible character becomes part of the key.

use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::pasted;

use super::entry::Entry;
use super::keys;
use crate::definitions::{Key, Scope};
use crate::text::first_wide_line;

declare_rules! {
    fn hidden_key(key: &str, character: Detail<'_>) {
        name: "reading/hidden-key",
        code: ValueAsTyped,
        format: Refuse if NewPath else Warn,
        check: Defect,
        doctor: Note,
        message: "Kafka does not see {key}, since its name includes {character}.",
        help: "Remove that character.",
    }

    fn mixed_encodings() {
        name: "reading/mixed-encodings",
        code: ServerProperties,
        format: Warn,
        check: Error,
        doctor: Note,
        message: "from this line on, the file is in UTF-16, as PowerShell's >> appends it, so Kafka \
                  does not see its keys.",
        help: "Save the whole file as ASCII.",
    }
}

/// Returns the warning about a key with an invisible character.
pub(super) fn check_invisible_characters(entry: &Entry) -> Option<Diagnostic> {
    let saved = pasted::reinterpret_as_utf8(&entry.key);
    // `check_mixed_encodings` reports NUL bytes once for the whole file.
    let character = pasted::invisible_character(&saved).filter(|found| found.0 != '\0')?;
    let visible: String = saved.chars().filter(char::is_ascii_graphic).collect();
    // A non-breaking space used as the separator joins the value to the key.
    let is_key_char = |it: char| it.is_ascii_alphanumeric() || "._-".contains(it);
    let name = visible.split(|it| !is_key_char(it)).next()?;
    // A name without a dot is an indented comment or prose, not a setting.
    if !name.contains('.') {
        return None;
    }
    // Print only Kafka's own keys: after a forgotten backslash, part of a secret is parsed as a
    // key.
    let is_kafka_key = Key::find(Scope::Broker, name).is_some();
    let key = if is_kafka_key { name } else { "this key" };
    let finding = hidden_key(key, &character).at(&entry.place);
    Some(finding.changing_path(keys::names_directory(name)))
}

/// Reports UTF-16 text that was appended to an ASCII file. The node starts, but without those keys.
pub(super) fn check_mixed_encodings(
    bytes: &[u8],
    place_of_line: impl Fn(usize) -> Place,
) -> Option<Diagnostic> {
    let number = first_wide_line(bytes)?;
    Some(mixed_encodings().at(&place_of_line(number)))
}
