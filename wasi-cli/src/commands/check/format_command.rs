//! Checks the arguments of one format, as a run does before it reads the log directories.
//!
//! The real arguments decide whether the command is valid. Secrets are masked only in the message.

use krabka_format_check::cluster::CheckedNode;
use krabka_format_check::discovery::program_name;
use krabka_format_check::report::Finding;
use krabka_format_check::source_mask::{HiddenWords, masked_arguments};
use krabka_format_command::form::Inputs;
use krabka_format_command::format::{self, ParsedFormat};
use krabka_format_command::secret_arguments::check_split_credential;
use krabka_format_command::slips::KnownFlags;
use krabka_format_command::usage::Usage;
use krabka_format_command::usage::tips::Program;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::pasted::{Artifact, invisible_character, stray_character};
use zeroize::Zeroizing;

use crate::commands::format::check_first_format;

type CheckResult = Result<CheckedNode, Box<Finding>>;

/// Checks one format command, without reading its credentials file.
pub(super) fn check(words: &[String], line: usize) -> CheckResult {
    parse(words, line).map_err(|mut refusal| {
        refusal.message = slip_message(words)
            .or_else(|| invisible_character_message(words))
            .unwrap_or_else(|| masked_message(&refusal, words));
        refusal
    })
}

/// Reports a slip that masking would hide, such as two arguments in one.
fn slip_message(words: &[String]) -> Option<String> {
    check_split_credential(words).ok()?;
    let flags = KnownFlags::FORMAT;
    let text = words.iter().find_map(|word| flags.describe_slip(word))?;
    Some(format!("{text}."))
}

/// Reports an invisible character if removing it makes the command valid. The message omits the
/// value, which may be a secret.
fn invisible_character_message(words: &[String]) -> Option<String> {
    let position = words
        .iter()
        .position(|word| invisible_character(word).is_some())?;
    let (word, earlier) = words.get(..=position)?.split_last()?;
    let character = invisible_character(word)?;
    let cleaned: Vec<String> = words
        .iter()
        .map(|word| word.replace(character.0, ""))
        .collect();
    parse(&Zeroizing::new(cleaned), 1).ok()?;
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
fn masked_message(refusal: &Finding, words: &[String]) -> String {
    match parse(&masked_with_stray_characters(words), refusal.line) {
        Err(masked) if masked.code == refusal.code => masked.message,
        _ => {
            let mut hidden = HiddenWords::default();
            hidden.add(words);
            hidden.mask(&refusal.message)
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

fn parse(words: &[String], line: usize) -> CheckResult {
    const PROGRAM: &str = "krabka-format";
    let typed = words
        .iter()
        .map(String::as_str)
        .skip_while(|word| !word.starts_with('-') && program_name(word) == PROGRAM);
    let inputs = Inputs {
        arguments: std::iter::once(PROGRAM)
            .chain(typed)
            .map(Into::into)
            .collect(),
        ..Inputs::default()
    };
    let parsed = parse_format(&inputs);
    inputs.wipe();
    let usage = |why: &str| Finding::new(line, Code::Usage, why);
    let parsed = parsed
        .map_err(|error| usage(&error.summary()))?
        .ok_or_else(|| usage("the command does not format log directories"))?;
    check_first_format(parsed, line).map_err(|error| Finding::refused(line, &error).into())
}

/// Parses the command line of a format. Returns `None` for another command.
fn parse_format(inputs: &Inputs) -> Result<Option<ParsedFormat>, Usage> {
    let command = format::format_only_command();
    let matches = format::matches(command, Program::Full, inputs)?;
    let formats = matches.subcommand().is_none();
    formats
        .then(|| ParsedFormat::new(&matches, inputs))
        .transpose()
}
