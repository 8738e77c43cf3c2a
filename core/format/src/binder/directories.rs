//! Parses `--log-dir` and `--metadata-log-dir`.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Display;

use crate::shown::Refused;

/// The whitespace of Java's regular expressions (`\s`), which Kafka trims from list items.
/// Non-ASCII whitespace is part of a name.
const JAVA_WHITESPACE: [char; 6] = [' ', '\t', '\n', '\x0b', '\x0c', '\r'];

/// The reason for refusing a value that has only blanks and commas.
pub const NO_DIRECTORY: &str = "it names no directory";

/// Splits the values of all `--log-dir` flags as Kafka parses a list: entries are trimmed,
/// and empty entries are left out.
///
/// # Errors
/// The usage error, if no entry remains.
pub fn log_directories(given: &[String]) -> Result<Vec<String>, String> {
    let entries = given.iter().flat_map(|value| value.split(','));
    let directories: Vec<String> = entries
        .map(|entry| entry.trim_matches(JAVA_WHITESPACE))
        .filter(|entry| !entry.is_empty())
        .map(str::to_owned)
        .collect();
    if directories.is_empty() {
        let given = given.join(",");
        return Err(invalid_value(&given, "--log-dir <DIR>", NO_DIRECTORY));
    }
    Ok(directories)
}

/// Trims the value of `--metadata-log-dir`, as Kafka trims a value.
///
/// # Errors
/// The usage error, if the value is blank.
pub fn metadata_log_directory(given: Option<String>) -> Result<Option<String>, String> {
    let Some(given) = given else {
        return Ok(None);
    };
    let path = given.trim_matches(JAVA_WHITESPACE);
    if path.is_empty() {
        return Err(invalid_value(
            &given,
            "--metadata-log-dir <DIR>",
            NO_DIRECTORY,
        ));
    }
    Ok(Some(path.to_owned()))
}

/// Words the error of a value as clap does, for one that only a later check refuses.
pub fn invalid_value(value: &str, flag: &str, cause: impl Display) -> String {
    format!("invalid value '{}' for '{flag}': {cause}", Refused(value))
}
