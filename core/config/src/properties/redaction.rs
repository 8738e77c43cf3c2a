//! Removes possible secrets from messages.
//!
//! A value may end in an *unprintable part*: a trailing comment, or the next setting, joined to it
//! by a stray backslash. Rules read the real value, and may split it or change its case before
//! quoting it. The words of that part are therefore recorded on reading, and masked in messages.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString as _};

use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::mask::HIDDEN;
use krabka_format_formatter::internal::shown::Shown;
use zeroize::Zeroize as _;

use crate::mask::known::{ValueSyntax, is_known};
use crate::mask::value;

/// The words, in upper case, that no message about a node may quote.
#[derive(Default)]
pub(super) struct Redaction {
    /// The words that occur only in the unprintable part of a value.
    secret_words: BTreeSet<String>,
    /// The words that occur in the printable part too, such as `3` in `3 # 3 brokers`.
    repeated_words: BTreeSet<String>,
}

impl Redaction {
    /// Records the words in the unprintable part of a value.
    pub(super) fn record(&mut self, text: &str, form: ValueSyntax) {
        let Some(hidden) = value::hidden_suffix(text, form) else {
            return;
        };
        let printable = text.strip_suffix(hidden).unwrap_or_default();
        let printable: BTreeSet<String> = words(printable).collect();
        // An escape such as `\n` joins a letter to the next word.
        let escaped = Shown(hidden).to_string();
        for word in words(hidden).chain(words(&escaped)) {
            if printable.contains(&word) {
                self.repeated_words.insert(word);
            } else {
                self.secret_words.insert(word);
            }
        }
    }

    /// Masks the values that a message quotes.
    pub(super) fn apply(&self, problem: Diagnostic) -> Diagnostic {
        if self.secret_words.is_empty() && self.repeated_words.is_empty() {
            return problem;
        }
        problem.map_values(&|part| self.mask(part))
    }

    /// Returns a value, or a piece of one, up to its first unprintable word.
    pub(super) fn mask(&self, text: &str) -> String {
        let is_recorded =
            |word: String| self.secret_words.contains(&word) || self.repeated_words.contains(&word);
        if is_known(text) || !words(text).any(is_recorded) {
            return text.into();
        }
        let mut masked = String::new();
        for piece in value::mask_value(text, ValueSyntax::Plain).split_inclusive(is_separator) {
            if words(piece).any(|word| self.secret_words.contains(&word)) {
                masked.push_str(HIDDEN);
                break;
            }
            masked.push_str(piece);
        }
        masked
    }
}

impl Drop for Redaction {
    fn drop(&mut self) {
        while let Some(mut word) = self.secret_words.pop_first() {
            word.zeroize();
        }
    }
}

fn is_separator(character: char) -> bool {
    !character.is_alphanumeric()
}

fn words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(is_separator).filter(|word| !word.is_empty());
    words.map(str::to_uppercase)
}
