//! A line of Kafka's log. Kafka, Java and shells repeat what they cannot parse, and that may be a secret.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::ops::Range;

use krabka_format_formatter::mask::HIDDEN;
use krabka_format_formatter::mask::known::{is_harmless, is_known, is_of_name};
use krabka_format_formatter::shown::Shown;

use super::fields::{directory_of_secret, known_messages};

/// The number of characters that are shown, so that an answer fits a screen.
const MOST_SHOWN: usize = 280;

/// Near these words, any other word may be a secret.
const OF_SECRETS: [&str; 17] = [
    "passw",
    "passphrase",
    "pwd",
    "secret",
    "jaas",
    "loginmodule",
    "login module",
    "token",
    "credential",
    "private key",
    "-----begin",
    "bearer",
    "api.key",
    "access.key",
    // A shell has taken the rest of a password after a `$` or a blank for a variable.
    "unbound variable",
    "bad substitution",
    "not a valid identifier",
];

/// The fields with which Kafka's loggers begin a message.
const FIELDS: [&str; 10] = [
    "id",
    "apiKey",
    "name",
    "dir",
    "partition",
    "broker",
    "incarnation",
    "listenerType",
    "epoch",
    "size",
];

/// The beginnings of classes and of the usual paths. A shorter one, such as `kafka.`, also begins passwords.
const BEGINNINGS: [&str; 31] = [
    "java.io.",
    "java.lang.",
    "java.net.",
    "java.nio.",
    "java.security.",
    "java.time.",
    "java.util.",
    "javax.",
    "org.apache.",
    "io.confluent.",
    "kafka.cluster.",
    "kafka.common.",
    "kafka.docker.",
    "kafka.log.",
    "kafka.network.",
    "kafka.raft.",
    "kafka.security.",
    "kafka.server.",
    "kafka.tools.",
    "kafka.utils.",
    "sun.nio.",
    "sun.security.",
    "/etc/",
    "/opt/",
    "/var/",
    "/tmp/",
    "/usr/",
    "/mnt/",
    "/data/",
    "/bitnami/",
    "/srv/",
];

/// The tools that the command of a container may call.
const TOOLS: [&str; 8] = [
    "kafka-acls",
    "kafka-configs",
    "kafka-features",
    "kafka-metadata-quorum",
    "kafka-run-class",
    "kafka-server-start",
    "kafka-storage",
    "kafka-topics",
];

/// These are also passwords of test clusters.
const ROLES: [&str; 2] = ["broker", "controller"];

const WORDS: [&str; 16] = [
    "ERROR",
    "WARN",
    "INFO",
    "Caused",
    "by",
    "Exception",
    "in",
    "thread",
    "main",
    "Error",
    "line",
    "kafka.Kafka",
    "kafka.Kafka$",
    "KAFKA_OPTS",
    "lost+found",
    "metadata.version",
];

/// How much is known about the words of a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trust {
    /// A row of the table has it. It shows no secret, unless it speaks of one.
    Known,
    /// No row has it, so its words are shown only if they are plain words, numbers or known names.
    Unknown,
    /// It is known to repeat a word of the user. Only known names are shown.
    None,
}

/// Returns a line without what may be a secret, and escaped. `texts` are Kafka's own words.
pub(crate) fn masked_log_line(line: &str, texts: &[&str], trust: Trust) -> String {
    let line = line.trim().trim_start_matches("Caused by: ");
    let line = line.trim_start_matches("Exception in thread \"main\" ");
    let mut harmless = harmless_ranges(line, trust);
    let mut trust = if may_have_secret(line) {
        Trust::None
    } else {
        trust
    };
    let (mut shown, mut rest, mut quote) = (String::new(), line, None);
    while let Some(sign) = rest.chars().next() {
        let before = line.strip_suffix(rest).unwrap_or_default();
        let length = rest.find(|next| !is_of_word(next)).unwrap_or(rest.len());
        let (word, after) = rest.split_at_checked(length).unwrap_or_default();
        if word.is_empty() {
            let was_open = quote.is_some();
            quote = quoting(quote, sign, before);
            // The signs between hidden words are parts of the secret.
            if !shown.ends_with(HIDDEN) || (quote.is_none() && (sign == ' ' || was_open)) {
                shown.push(sign);
            }
            rest = rest.strip_prefix(sign).unwrap_or_default();
            continue;
        }
        let place = before.len()..before.len().saturating_add(length);
        let is_own = is_in_texts(line, place, texts);
        let end = before
            .len()
            .saturating_add(word.trim_end_matches('.').len());
        let message_end = harmless
            .iter()
            .filter(|range| range.contains(&before.len()) && end <= range.end)
            .map(|range| range.end)
            .max();
        let is_shown = match trust {
            _ if message_end.is_some() => true,
            _ if is_own || is_name(word) || (before.ends_with(": line ") && is_number(word)) => {
                true
            }
            Trust::None => false,
            _ if ROLES.contains(&word) => true,
            _ if quote.is_some() => trust == Trust::Known && is_number(word),
            Trust::Known => true,
            Trust::Unknown => is_plain(word),
        };
        let secret_directory = directory_of_secret(word);
        if is_shown && let Some(directory) = secret_directory {
            shown.extend([directory, HIDDEN]);
        } else if is_shown {
            shown.push_str(word);
        } else if shown.trim_end().ends_with(HIDDEN) {
            shown.truncate(shown.trim_end().len());
        } else {
            shown.push_str(HIDDEN);
        }
        // Nothing shows where the value of an unknown key ends.
        let is_assigned = after.trim_start().starts_with('=') && !after.starts_with(" ==> ");
        let has_known_value = is_own || message_end.is_some_and(|it| end < it);
        let begins_value = is_assigned && !has_known_value && !is_field(word) && !is_harmless(word);
        if begins_value || secret_directory.is_some() {
            harmless.clear();
            trust = Trust::None;
        }
        rest = after;
    }
    escaped_and_shortened(&shown)
}

fn escaped_and_shortened(line: &str) -> String {
    let shown = Shown(line).to_string();
    match shown.char_indices().nth(MOST_SHOWN) {
        Some((end, _)) => [shown.get(..end).unwrap_or_default(), "…"].concat(),
        None => shown,
    }
}

/// Returns the places of known messages. After a mention of a secret, a field may be a part of it.
fn harmless_ranges(line: &str, trust: Trust) -> Vec<Range<usize>> {
    known_messages(line)
        .filter(|message| {
            let before = line.get(..message.range.start).unwrap_or(line);
            !message.has_fields || (trust != Trust::None && !may_have_secret(before))
        })
        .map(|message| message.range)
        .collect()
}

/// A text may begin or end inside a word, but no secret may be joined to it.
fn is_in_texts(line: &str, word: Range<usize>, texts: &[&str]) -> bool {
    let mut places = texts.iter().flat_map(|text| line.match_indices(text));
    places.any(|(begin, text)| {
        let end = begin.saturating_add(text.len());
        let beyond = begin
            .saturating_sub(word.start)
            .max(word.end.saturating_sub(end));
        begin < word.end && word.start < end && beyond <= 2
    })
}

fn is_field(name: &str) -> bool {
    FIELDS.contains(&name)
        || ["Id", "Epoch", "Level", "Offset", "Version"]
            .iter()
            .any(|end| name.ends_with(end))
}

fn is_number(word: &str) -> bool {
    word.len() <= 5 && word.chars().all(|next| next.is_ascii_digit())
}

fn is_of_word(character: char) -> bool {
    character.is_alphanumeric() || is_of_name(character) || matches!(character, '/' | '+' | '$')
}

/// Returns the quotation mark that is open after a sign. An apostrophe in a word opens none.
fn quoting(open: Option<char>, sign: char, before: &str) -> Option<char> {
    match open {
        // Kafka also quotes as in `1'.
        Some('`') if sign == '\'' => None,
        Some(mark) => (mark != sign).then_some(mark),
        None if before.ends_with(char::is_alphanumeric) => None,
        None => matches!(sign, '"' | '\'' | '`').then_some(sign),
    }
}

fn may_have_secret(line: &str) -> bool {
    let lower = line.to_ascii_lowercase();
    // A folder of mounted files is often named so.
    let lower = lower.replace("/secrets/", "/");
    let refused_key = line.split_once(" for configuration ").map(|(_, rest)| {
        rest.split(|next| !is_of_name(next))
            .next()
            .unwrap_or_default()
    });
    let has_user_or_query = line.split(' ').any(|word| {
        word.split_once("://")
            .is_some_and(|(_, address)| address.contains(['@', '?']))
    });
    OF_SECRETS.iter().any(|word| lower.contains(word))
        || refused_key.is_some_and(|key| !is_harmless(key))
        || has_user_or_query
}

fn is_name(word: &str) -> bool {
    let word = word.trim_end_matches('.');
    WORDS.contains(&word)
        || TOOLS.contains(&word.strip_suffix(".sh").unwrap_or(word))
        || is_known(word)
        || BEGINNINGS.iter().any(|start| word.starts_with(start))
}

/// Returns whether a word is one of a sentence, a name in camel case, or a small number.
fn is_plain(word: &str) -> bool {
    let word = word.trim_end_matches('.');
    let is_of_letters = word
        .chars()
        .all(|next| next.is_ascii_alphabetic() || matches!(next, '-' | '_'));
    is_number(word) || (word.len() <= 32 && is_of_letters)
}
