//! Removes secrets from messages about commands that were parsed with their unmasked arguments.

use alloc::collections::BTreeSet;
use alloc::string::String;

use krabka_format_formatter::internal::mask::HIDDEN;
use krabka_format_formatter::internal::shown::Shown;
use zeroize::{Zeroize as _, Zeroizing};

use super::masked_arguments;

/// The words that occur only in the masked parts of the added commands. Masking works on words,
/// because a parser may split or reorder a value before quoting it.
#[derive(Default, derive_more::Debug)]
#[debug("HiddenWords {{ .. }}")]
pub struct HiddenWords(BTreeSet<String>);

impl HiddenWords {
    /// Adds the arguments of one command.
    pub fn add(&mut self, arguments: &[String]) {
        let masked = Zeroizing::new(masked_arguments(arguments));
        if *masked == arguments {
            return;
        }
        let printable: BTreeSet<&str> = masked
            .iter()
            .flat_map(|it| it.split(is_separator))
            .collect();
        for argument in arguments {
            // An escape such as `\n` joins a letter to the next word.
            let raw_and_escaped = Zeroizing::new(alloc::format!("{argument} {}", Shown(argument)));
            let words = raw_and_escaped
                .split(is_separator)
                .filter(|word| !word.is_empty());
            self.0.extend(
                words
                    .filter(|word| !printable.contains(word))
                    .map(String::from),
            );
        }
    }

    /// Replaces each hidden word in a message with `***`.
    pub fn mask(&self, message: &str) -> String {
        let mut masked = String::new();
        for piece in message.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(is_separator);
            masked.push_str(if self.0.contains(word) { HIDDEN } else { word });
            masked.push_str(piece.strip_prefix(word).unwrap_or_default());
        }
        masked
    }
}

impl Drop for HiddenWords {
    fn drop(&mut self) {
        while let Some(mut word) = self.0.pop_first() {
            word.zeroize();
        }
    }
}

fn is_separator(character: char) -> bool {
    !character.is_alphanumeric()
}
