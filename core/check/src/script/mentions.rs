//! Recognises a format command in text that cannot be followed, such as an argument of `ssh`.

use crate::format_command::program_name;

/// The most words between `kafka-storage` and `format`: a version flag with its value, or an image.
const MAX_WORDS_BETWEEN: usize = 2;

/// Returns whether a text may have a format command.
pub(crate) fn mentions_formatter(text: &[u8]) -> bool {
    let has = |name: &str| memchr::memmem::find(text, name.as_bytes()).is_some();
    has("kafka-storage") || has("krabka-format")
}

/// Returns whether these texts, in their order, read like a format command.
pub(super) fn mentions_format<'a>(texts: impl IntoIterator<Item = &'a str>) -> bool {
    let is_separator = |next: char| next.is_whitespace() || "\"'`\\;&|()=,[]".contains(next);
    let words = texts.into_iter().flat_map(|text| text.split(is_separator));
    let mut words_since_storage = usize::MAX;
    let mut has_our_program = false;
    words.filter(|word| !word.is_empty()).any(|word| {
        let is_format = match word {
            "format" => words_since_storage <= MAX_WORDS_BETWEEN,
            "--log-dir" | "--node-id" | "--from-environment" => has_our_program,
            _ => false,
        };
        // An image has a tag after its name.
        let name = program_name(word).split([':', '@']).next();
        has_our_program |= name.is_some_and(|name| name.starts_with("krabka-format"));
        words_since_storage = match name {
            Some("kafka-storage") => 0,
            _ => words_since_storage.saturating_add(1),
        };
        is_format
    })
}

/// Returns whether the texts have the flag that tells a whole command from a message about one.
pub(super) fn names_node<'a>(texts: impl IntoIterator<Item = &'a str>) -> bool {
    let mut words = texts
        .into_iter()
        .flat_map(|text| text.split([' ', '=', '\n']));
    words.any(|word| matches!(word, "-c" | "--config" | "--from-environment" | "--log-dir"))
}
