//! The rule that keeps passwords out of usage errors, for both parsers and for `check`.
//!
//! A shell splits an unquoted password at its spaces, and any piece can then look like a flag, a
//! value or an `@FILE`. So if a command line may have a secret, a rejected argument is named by its
//! position. Positions count from 1, after the name of the program.

use alloc::format;
use alloc::string::String;
use core::fmt;

use super::definition::Command;
use super::table::Flag;
use crate::shown::{NOT_SHOWN, looks_like_a_credential};

const SCRAM_FILE_FLAG: &str = Flag::AddScramFile.long();
const OVERRIDE_FLAG: &str = Flag::Override.long();

/// The first words of the keys about a node's identity, directories and addresses. No such key of
/// Kafka has a secret.
const HARMLESS_NAMESPACES: [&str; 8] = [
    "advertised",
    "broker",
    "controller",
    "listeners",
    "log",
    "metadata",
    "node",
    "process",
];

/// The position of an argument, which a message shows instead of its text.
#[derive(Debug, Clone, Copy)]
pub struct HiddenArgument(pub usize);

impl fmt::Display for HiddenArgument {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "argument {} {NOT_SHOWN}", self.0)
    }
}

/// Returns whether any of these arguments is a secret, or is a flag that takes one.
pub fn may_contain_secret(arguments: &[impl AsRef<str>]) -> bool {
    first_secret(arguments).is_some()
}

/// Returns the position of the first such argument. No earlier one can be a piece of a secret.
pub fn first_secret(arguments: &[impl AsRef<str>]) -> Option<usize> {
    let mut words = (1..).zip(arguments.iter().map(AsRef::as_ref));
    while let Some((position, word)) = words.next() {
        let (name, attached) = word
            .split_once('=')
            .map_or((word, None), |(name, value)| (name, Some(value)));
        let mut value = || {
            attached
                .or_else(|| Some(words.next()?.1))
                .unwrap_or_default()
        };
        let is_secret = match name {
            // A value with an equals sign is probably a credential instead of a path.
            SCRAM_FILE_FLAG => value().contains('='),
            OVERRIDE_FLAG => is_secret_setting(value()),
            _ => is_scram_flag(name) || mentions_password(word) || looks_like_a_credential(word),
        };
        if is_secret {
            return Some(position);
        }
    }
    None
}

/// Returns whether a word has the beginning of a SCRAM credential.
pub fn is_credential(word: &str) -> bool {
    word.contains("=[") && looks_like_a_credential(word)
}

/// Rejects a credential among the arguments of a command that takes none, and would print it as a
/// path.
///
/// # Errors
/// The message for the user, which has no part of the credential.
pub fn check_no_credential(arguments: &[impl AsRef<str>]) -> Result<(), String> {
    let mut words = arguments.iter().map(AsRef::as_ref);
    match words.position(|word| is_credential(word) && mentions_password(word)) {
        Some(index) => Err(format!(
            "{} is a credential, which only a format takes",
            HiddenArgument(index.saturating_add(1))
        )),
        None => Ok(()),
    }
}

/// Returns whether the `KEY=VALUE` of `--override` may have a secret.
pub fn is_secret_setting(setting: &str) -> bool {
    let namespace = setting.split(['.', '=']).next().unwrap_or_default();
    !HARMLESS_NAMESPACES.contains(&namespace) || mentions_password(setting)
}

fn mentions_password(word: &str) -> bool {
    word.as_bytes()
        .windows("password".len())
        .any(|part| part.eq_ignore_ascii_case(b"password"))
}

/// Returns whether a flag is `--add-scram`, an abbreviation of it, or `-S` after any short flags that
/// take no value. An `S` in the value of another flag, such as a cluster id, does not count.
fn is_scram_flag(name: &str) -> bool {
    [Command::Format, Command::DropInFormat]
        .into_iter()
        .any(|command| matches!(command.last_flag_in(name), Some((Flag::AddScram, _))))
}

/// Rejects a credential that ends in a later argument than it begins.
///
/// A parser accepts the pieces if they happen to be a flag and its value. Later messages would
/// print that value, and a rerun would even use it.
///
/// # Errors
/// The message for the user, which has no part of the credential.
pub fn check_split_credential(arguments: &[impl AsRef<str>]) -> Result<(), String> {
    let mut last_credential = None;
    for (position, word) in (1..).zip(arguments) {
        let word = word.as_ref().trim_end();
        if is_credential(word) {
            last_credential = Some((position, word));
        } else if let Some((first, credential)) = last_credential
            && word.ends_with(']')
            && (!credential.ends_with(']') || word.matches(']').count() > word.matches('[').count())
        {
            return Err(format!(
                "the credential in argument {first} continues up to {}. Put the whole credential in \
                 single quotes",
                HiddenArgument(position)
            ));
        }
    }
    Ok(())
}
