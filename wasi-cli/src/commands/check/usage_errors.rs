//! Words the error of a format command for `check`, whose output must have no secret.
//!
//! The real arguments decide whether the command is valid. Secrets are masked only in the message.

use krabka_format_check::source_mask::{HiddenWords, masked_arguments};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::mistakes::KnownFlags;
use krabka_format_formatter::internal::flags::secrets::check_split_credential;
use krabka_format_formatter::internal::pasted::{Artifact, invisible_character, stray_character};
use zeroize::Zeroizing;

/// Runs the command with other words, and returns its error.
type Rerun<'a> = &'a dyn Fn(&[String]) -> Option<Diagnostic>;

pub(super) fn message(refusal: &Diagnostic, words: &[String], rerun: Rerun<'_>) -> String {
    mistake_message(words)
        .or_else(|| invisible_character_message(words, rerun))
        .unwrap_or_else(|| masked_message(refusal, words, rerun))
}

/// Reports a mistake that masking would hide, such as two arguments in one.
fn mistake_message(words: &[String]) -> Option<String> {
    check_split_credential(words).ok()?;
    let flags = KnownFlags::FORMAT;
    let text = words.iter().find_map(|word| flags.describe_mistake(word))?;
    Some(format!("{text}."))
}

/// Reports an invisible character if removing it makes the command valid. The message omits the
/// value, which may be a secret.
fn invisible_character_message(words: &[String], rerun: Rerun<'_>) -> Option<String> {
    let position = words
        .iter()
        .position(|word| invisible_character(word).is_some())?;
    let (word, earlier) = words.get(..=position)?.split_last()?;
    let character = invisible_character(word)?;
    let cleaned: Vec<String> = words
        .iter()
        .map(|word| word.replace(character.0, ""))
        .collect();
    if rerun(&Zeroizing::new(cleaned)).is_some() {
        return None;
    }
    let flag = if word.starts_with("--") {
        word.split('=').next()?
    } else {
        earlier.last()?
    };
    is_long_flag(flag)
        .then(|| format!("the value of {flag} includes {character}. Remove that character."))
}

fn is_long_flag(word: &str) -> bool {
    let name = word.strip_prefix("--").unwrap_or_default();
    !name.is_empty()
        && name
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte == b'-')
}

/// Returns the error message without secrets.
///
/// If the masked arguments fail with the same code, their message is used, because it also hides a
/// secret's punctuation. Otherwise, the secret words are masked in the original message.
fn masked_message(refusal: &Diagnostic, words: &[String], rerun: Rerun<'_>) -> String {
    match rerun(&masked_with_stray_characters(words)) {
        Some(masked) if masked.code() == refusal.code() => masked.text().into(),
        _ => {
            let mut hidden = HiddenWords::default();
            hidden.add(words);
            hidden.mask(refusal.text())
        }
    }
}

/// Masks the arguments. A masked word keeps its stray character, so that the error can name it.
fn masked_with_stray_characters(words: &[String]) -> Zeroizing<Vec<String>> {
    let mut masked_words = Zeroizing::new(masked_arguments(words));
    for (masked, word) in masked_words.iter_mut().zip(words) {
        if stray_character(masked).is_none() {
            masked.extend(stray_character(word).and_then(Artifact::character));
        }
    }
    masked_words
}
