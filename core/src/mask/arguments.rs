//! The arguments in a file of flags, without the secrets that have strayed into it.

use alloc::string::String;
use alloc::vec::Vec;

use super::lines::{COMMANDS, is_flag};
use super::{HIDDEN, has_secret, masked};

/// Masks the words of a command before it is parsed, since a refusal repeats them. `masked_line` is
/// its first line, from [`super::masked_lines`].
///
/// The values of `--add-scram` stay: they are compared, and their parser repeats nothing.
#[doc(hidden)]
pub fn masked_arguments(mut words: Vec<String>, masked_line: &str) -> Vec<String> {
    // Such a line goes on with the secret of an earlier one, unless it is a command.
    let is_command = |first: &String| first.starts_with('-') || COMMANDS.contains(&first.as_str());
    let mut is_in_secret =
        masked_line.trim_start() == HIDDEN && !words.first().is_some_and(is_command);
    let mut is_credential = false;
    for word in &mut words {
        let follows_scram_flag = is_credential;
        is_credential = is_scram_flag(word);
        if is_flag(word) {
            is_in_secret = false;
        }
        if is_in_secret {
            *word = HIDDEN.into();
        } else if !is_credential && !follows_scram_flag && has_secret(word) {
            *word = masked(word).into_owned();
            is_in_secret = true;
        }
    }
    words
}

/// Returns whether a word begins with `--add-scram`, or with `-S` among short flags without a value.
fn is_scram_flag(word: &str) -> bool {
    let short_flags = word.strip_prefix('-').unwrap_or_default();
    let short_flags = short_flags.trim_start_matches(['s', 'N', 'g', 'q']);
    word.starts_with("--add-scram") || short_flags.starts_with('S')
}
