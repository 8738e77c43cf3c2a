//! Keys that an editor shows, but that Kafka does not see. Java reads each byte of a properties file
//! as one character, so an invisible character becomes a part of the key, which Kafka then ignores.

use alloc::string::String;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::definitions::{Key, Scope};
use krabka_format_formatter::diagnostics::Detail;
use krabka_format_formatter::pasted;

use super::entry::Entry;
use crate::rule::declare_rules;

declare_rules! {
    fn hidden_key(key: &str, character: Detail<'_>) {
        name: "reading/hidden-key",
        code: ValueAsTyped,
        severity: Warning,
        message: "Kafka does not see {key}, since its name includes {character}.",
        help: "Remove that character.",
    }

    fn mixed_encodings() {
        name: "reading/mixed-encodings",
        code: ServerProperties,
        severity: Error,
        message: "from this line on, the file is in UTF-16, as PowerShell's >> appends it, so Kafka \
                  does not see its keys.",
        help: "Save the whole file as ASCII.",
    }
}

/// Returns the warning about a key with an invisible character.
pub(super) fn in_entry(entry: &Entry) -> Option<ConfigFinding> {
    let saved = pasted::as_saved(&entry.key);
    // `in_mixed_encodings` reports NUL bytes once for the whole file.
    let character = pasted::invisible_character(&saved).filter(|found| found.0 != '\0')?;
    let visible: String = saved.chars().filter(char::is_ascii_graphic).collect();
    // A non-breaking space may stand in place of the separator, and so join the value to the key.
    let is_of_key = |it: char| it.is_ascii_alphanumeric() || "._-".contains(it);
    let name = visible.split(|it| !is_of_key(it)).next()?;
    // An indented comment, or a line of prose, hides no setting.
    if !name.contains('.') {
        return None;
    }
    // After a forgotten backslash, a part of a secret may stand in the place of a key.
    let is_kafkas = Key::find(Scope::Broker, name).is_some();
    let key = if is_kafkas { name } else { "this key" };
    Some(ConfigFinding::new(
        &entry.place,
        hidden_key(key, &character),
    ))
}

/// Returns the error about UTF-16 text after the beginning of a file. The node starts without it.
pub(super) fn in_mixed_encodings(
    bytes: &[u8],
    place_of_line: impl Fn(usize) -> Place,
) -> Option<ConfigFinding> {
    let is_utf16 = |window: &[u8]| matches!(window, [b'a'..=b'z', 0, b'a'..=b'z', 0]);
    let mut lines = (1..).zip(bytes.split(|byte| *byte == b'\n'));
    let (number, _) = lines.find(|(_, line)| line.contains(&0) && line.windows(4).any(is_utf16))?;
    Some(ConfigFinding::despite_start(
        &place_of_line(number),
        mixed_encodings(),
    ))
}
