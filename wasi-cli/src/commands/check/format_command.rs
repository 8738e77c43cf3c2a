//! Checks the arguments of one format, as a run does before it reads the log directories.
//!
//! The real arguments decide the verdict. Only the text of a refusal is masked.

use krabka_format_check::cluster::CheckedNode;
use krabka_format_check::report::Finding;
use krabka_format_check::source_mask::{HiddenWords, masked_arguments};
use krabka_format_formatter::Code;
use krabka_format_formatter::pasted::invisible_character;
use zeroize::Zeroizing;

use crate::InputFiles;
use crate::commands::format::first_format;
use crate::commands::restore_from;
use crate::form::Inputs;

type Verdict = Result<CheckedNode, Box<Finding>>;

/// Does not read a file of credentials.
pub(super) fn check(words: &[String], line: usize, files: &dyn InputFiles) -> Verdict {
    parse(words, line, files).map_err(|mut refusal| {
        refusal.message = joined_flag(words)
            .or_else(|| pasted_character(words, files))
            .unwrap_or_else(|| masked_message(&refusal, words, files));
        refusal
    })
}

/// A list in a manifest has no shell that would split `--flag value`.
fn joined_flag(words: &[String]) -> Option<String> {
    let firsts = words
        .iter()
        .filter_map(|word| word.trim_end().split_once(' '));
    let flag = firsts
        .map(|(first, _)| first)
        .find(|first| is_long_flag(first))?;
    Some(format!(
        "{flag} and the text after it are one argument. Write {flag}=VALUE, or separate arguments."
    ))
}

/// Names an invisible character without which the command is valid, but not the value around it.
fn pasted_character(words: &[String], files: &dyn InputFiles) -> Option<String> {
    let position = words
        .iter()
        .position(|word| invisible_character(word).is_some())?;
    let (word, earlier) = words.get(..=position)?.split_last()?;
    let character = invisible_character(word)?;
    let cleaned: Vec<String> = words
        .iter()
        .map(|word| word.replace(character.0, ""))
        .collect();
    parse(&Zeroizing::new(cleaned), 1, files).ok()?;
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

/// The same refusal of the masked arguments also hides the punctuation of a secret.
fn masked_message(refusal: &Finding, words: &[String], files: &dyn InputFiles) -> String {
    match parse(
        &Zeroizing::new(masked_arguments(words)),
        refusal.line,
        files,
    ) {
        Err(masked) if masked.code == refusal.code => masked.message,
        _ => {
            let mut hidden = HiddenWords::default();
            hidden.add(words);
            hidden.mask(&refusal.message)
        }
    }
}

fn parse(words: &[String], line: usize, files: &dyn InputFiles) -> Verdict {
    const PROGRAM: &str = "krabka-format";
    let typed = words
        .iter()
        .map(String::as_str)
        .skip_while(|word| *word == PROGRAM);
    let inputs = Inputs {
        arguments: std::iter::once(PROGRAM)
            .chain(typed)
            .map(Into::into)
            .collect(),
        ..Inputs::default()
    };
    let parsed = restore_from::parse(&inputs);
    inputs.wipe();
    let usage = |why: &str| Finding::new(line, Code::Usage, why);
    let invocation = parsed
        .map_err(|error| usage(&error.summary()))?
        .ok_or_else(|| usage("the command does not format log directories"))?;
    first_format(invocation, line, files).map_err(|error| Finding::refused(line, &error).into())
}
