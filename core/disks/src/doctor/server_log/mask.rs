//! Masks possible secrets in a log line before `doctor` quotes it.
//!
//! Kafka, Java and shells echo input that they cannot parse, which may be a password. Each word is
//! shown or hidden according to the [`Trust`] in its line. Once a line mentions a secret or assigns
//! to an unknown key, only allow-listed words are shown.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::ops::Range;

use krabka_format_formatter::internal::mask::HIDDEN;
use krabka_format_formatter::internal::shown::Shown;

use super::known_messages::{directory_of_secret, is_variable_name, known_messages};
use krabka_format_config::mask::known::{is_harmless, is_known, is_setting_name_char};

/// The maximum number of characters to quote, so that the result fits on a screen.
const MAX_SHOWN_CHARS: usize = 280;

/// If a line contains one of these, any other word in it may be a secret.
const SECRET_KEYWORDS: [&str; 19] = [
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
    // A shell has read the part of a password after a `$` or a space as a variable.
    "unbound variable",
    "parameter not set",
    "parameter null",
    "bad substitution",
    "not a valid identifier",
];

/// The harmless keys in Kafka's log prefixes, as in `[RaftManager id=1]`.
const LOG_PREFIX_KEYS: [&str; 10] = [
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

/// The prefixes of class names and common paths. A shorter one, such as `kafka.`, could start a
/// password.
const SAFE_PREFIXES: [&str; 31] = [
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

/// The prefixes of the variables that images define.
const VARIABLE_PREFIXES: [&str; 4] = ["ALLOW_", "BITNAMI_", "CONFLUENT_", "KAFKA_"];

/// The tools that the command of a container may call.
pub(super) const TOOLS: [&str; 8] = [
    "kafka-acls",
    "kafka-configs",
    "kafka-features",
    "kafka-metadata-quorum",
    "kafka-run-class",
    "kafka-server-start",
    "kafka-storage",
    "kafka-topics",
];

/// These are not in `SAFE_WORDS`, because test clusters use them as passwords.
const ROLES: [&str; 2] = ["broker", "controller"];

const SAFE_WORDS: [&str; 16] = [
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

/// Decides which words of a line are shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trust {
    /// The line matches a known cause. Words outside quotation marks are shown.
    Known,
    /// The line matches no known cause. Only plain words, small numbers and known names are shown.
    Unknown,
    /// The line may echo user input. Only known names are shown.
    Sensitive,
}

/// Masks, escapes and shortens a line. `fragments` is the literal text of the cause's patterns,
/// which is safe to show.
pub(crate) fn masked_log_line(line: &str, fragments: &[&str], trust: Trust) -> String {
    let line = line.trim().trim_start_matches("Caused by: ");
    let line = line.trim_start_matches("Exception in thread \"main\" ");
    let mut harmless = harmless_ranges(line, trust);
    let mut trust = if may_have_secret(line) {
        Trust::Sensitive
    } else {
        trust
    };
    let mut shown = String::new();
    let mut rest = line;
    let mut quote = None;
    while let Some(character) = rest.chars().next() {
        let before = line.strip_suffix(rest).unwrap_or_default();
        let length = rest.find(|next| !is_word_char(next)).unwrap_or(rest.len());
        let (word, after) = rest.split_at_checked(length).unwrap_or_default();
        if word.is_empty() {
            let was_open = quote.is_some();
            quote = open_quote_after(quote, character, before);
            // Punctuation between hidden words is part of the secret.
            if !shown.ends_with(HIDDEN) || (quote.is_none() && (character == ' ' || was_open)) {
                shown.push(character);
            }
            rest = rest.strip_prefix(character).unwrap_or_default();
            continue;
        }
        let span = before.len()..before.len().saturating_add(length);
        let is_literal = is_in_fragment(line, span, fragments);
        let end = before
            .len()
            .saturating_add(word.trim_end_matches('.').len());
        let message_end = end_of_enclosing(&harmless, before.len()..end);
        let is_shown = match trust {
            _ if message_end.is_some() => true,
            _ if is_literal || is_safe_name(word) || is_script_location(before, word, after) => {
                true
            }
            Trust::Sensitive => false,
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
        // The value of an unknown key has no visible end, so distrust the rest of the line.
        let is_assigned = after.trim_start().starts_with('=') && !after.starts_with(" ==> ");
        let has_known_value = is_literal || message_end.is_some_and(|limit| end < limit);
        let begins_value =
            is_assigned && !has_known_value && !is_log_field(word) && !is_harmless(word);
        if begins_value || secret_directory.is_some() {
            // Fixed words are no secret, even if they follow one.
            harmless = harmless_ranges(line, Trust::Sensitive);
            trust = Trust::Sensitive;
        }
        rest = after;
    }
    escaped_and_shortened(&shown, fragments)
}

/// Returns the furthest end of the ranges that contain `word`.
fn end_of_enclosing(ranges: &[Range<usize>], word: Range<usize>) -> Option<usize> {
    ranges
        .iter()
        .filter(|range| range.contains(&word.start) && word.end <= range.end)
        .map(|range| range.end)
        .max()
}

/// Cuts a long line. If that would cut off the cause's own words, the middle is left out instead.
fn escaped_and_shortened(line: &str, fragments: &[&str]) -> String {
    let shown = Shown(line).to_string();
    let kept = first_chars(&shown, MAX_SHOWN_CHARS).len();
    let matches = fragments
        .iter()
        .filter_map(|text| Some((shown.find(text)?, text.len())));
    let cut_off = matches
        .filter(|(start, length)| start.saturating_add(*length) > kept)
        .min();
    let parts = cut_off.and_then(|(start, _)| shown.split_at_checked(start));
    match parts {
        Some((head, tail)) => [head, tail]
            .map(|part| shortened(part, MAX_SHOWN_CHARS / 2))
            .concat(),
        None => shortened(&shown, MAX_SHOWN_CHARS),
    }
}

fn first_chars(text: &str, count: usize) -> &str {
    let end = text
        .char_indices()
        .nth(count)
        .map_or(text.len(), |(end, _)| end);
    text.get(..end).unwrap_or(text)
}

fn shortened(text: &str, max_chars: usize) -> String {
    let kept = first_chars(text, max_chars);
    [kept, if kept.len() < text.len() { "…" } else { "" }].concat()
}

/// Returns the byte ranges of the known messages in a line. One with fields is excluded if the line
/// is sensitive or a secret is mentioned before it, because a field may be part of that secret.
fn harmless_ranges(line: &str, trust: Trust) -> Vec<Range<usize>> {
    known_messages(line)
        .filter(|message| {
            let before = line.get(..message.range.start).unwrap_or(line);
            !message.has_fields || (trust != Trust::Sensitive && !may_have_secret(before))
        })
        .map(|message| message.range)
        .collect()
}

/// Returns whether a word lies in one of `fragments`. It may stick out by at most two bytes on each
/// side, so that no secret can be attached to the fragment.
fn is_in_fragment(line: &str, word: Range<usize>, fragments: &[&str]) -> bool {
    let mut occurrences = fragments.iter().flat_map(|text| line.match_indices(text));
    occurrences.any(|(begin, text)| {
        let end = begin.saturating_add(text.len());
        let overhang = begin
            .saturating_sub(word.start)
            .max(word.end.saturating_sub(end));
        begin < word.end && word.start < end && overhang <= 2
    })
}

/// Returns whether a word is the script or the line number with which a shell begins an error:
/// `run.sh: line 3: ` in bash, and `run.sh: 3: ` in dash.
fn is_script_location(before: &str, word: &str, after: &str) -> bool {
    if is_number(word) {
        return before.ends_with(": line ")
            || (before.strip_suffix(": ").is_some_and(is_script) && after.starts_with(": "));
    }
    let place = after.strip_prefix(": ").unwrap_or_default();
    let number = place.trim_start_matches("-c: ").trim_start_matches("line ");
    before.is_empty() && is_script(word) && number.starts_with(|next: char| next.is_ascii_digit())
}

fn is_script(word: &str) -> bool {
    word.chars().all(is_word_char)
        && (word.starts_with(['/', '.']) || matches!(word.rsplit('.').next(), Some("sh" | "bash")))
}

fn is_log_field(name: &str) -> bool {
    LOG_PREFIX_KEYS.contains(&name)
        || ["Id", "Epoch", "Level", "Offset", "Version"]
            .iter()
            .any(|end| name.ends_with(end))
}

fn is_number(word: &str) -> bool {
    word.len() <= 5 && word.chars().all(|next| next.is_ascii_digit())
}

fn is_word_char(character: char) -> bool {
    character.is_alphanumeric()
        || is_setting_name_char(character)
        || matches!(character, '/' | '+' | '$')
}

/// Returns the quotation mark that is open after `character`. An apostrophe in a word opens none.
fn open_quote_after(open: Option<char>, character: char, before: &str) -> Option<char> {
    match open {
        // Kafka also quotes as in `1'.
        Some('`') if character == '\'' => None,
        Some(mark) => (mark != character).then_some(mark),
        None if before.ends_with(char::is_alphanumeric) => None,
        None => matches!(character, '"' | '\'' | '`').then_some(character),
    }
}

fn may_have_secret(line: &str) -> bool {
    let lower = line.to_ascii_lowercase();
    // `/secrets/` is a common mount directory, and does not indicate a secret in the line.
    let lower = lower.replace("/secrets/", "/");
    let refused_key = line.split_once(" for configuration ").map(|(_, rest)| {
        rest.split(|next| !is_setting_name_char(next))
            .next()
            .unwrap_or_default()
    });
    let has_user_or_query = line.split(' ').any(|word| {
        word.split_once("://")
            .is_some_and(|(_, address)| address.contains(['@', '?']))
    });
    SECRET_KEYWORDS.iter().any(|word| lower.contains(word))
        || refused_key.is_some_and(|key| !is_harmless(key))
        || has_user_or_query
}

fn is_safe_name(word: &str) -> bool {
    let word = word.trim_end_matches('.');
    SAFE_WORDS.contains(&word)
        || TOOLS.contains(&word.trim_suffix(".sh"))
        || is_known(word)
        || (VARIABLE_PREFIXES
            .iter()
            .any(|start| word.starts_with(start))
            && is_variable_name(word))
        || SAFE_PREFIXES.iter().any(|start| word.starts_with(start))
}

/// Returns whether a word looks like prose, a camel-case name or a small number.
fn is_plain(word: &str) -> bool {
    let word = word.trim_end_matches('.');
    let is_alphabetic = word
        .chars()
        .all(|next| next.is_ascii_alphabetic() || matches!(next, '-' | '_'));
    is_number(word) || (word.len() <= 32 && is_alphabetic)
}
