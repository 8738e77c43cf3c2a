//! The lines of a file without its secrets. The file may be of any kind, and damaged, so no parser
//! says where a value ends: a secret goes on until a line clearly begins something else.

use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use super::names::is_of_name;
use super::{HIDDEN, search};
use crate::text_file::TextFile;

const PEM_END: &str = "-----END";

/// The words that may come before the flags of a node.
pub(super) const COMMANDS: [&str; 2] = ["krabka-format", "format"];

/// The length from which a line of nothing but base64 is taken for a part of a key.
const LEAST_BASE64: usize = 16;

/// Returns the lines of a file of properties, variables, flags or YAML, with `***` for all that may be
/// a secret. The first element is line 1. A file that [`TextFile`] cannot decode has no lines.
///
/// Control characters are left as they are.
#[doc(hidden)]
pub fn masked_lines(bytes: &[u8]) -> Vec<String> {
    let Ok(file) = TextFile::decode(bytes) else {
        return Vec::new();
    };
    let (mut lines, mut open, mut follows_name) = (Vec::new(), None, false);
    for (_, line) in file.lines() {
        let line = Zeroizing::new(String::from_utf8_lossy(line).into_owned());
        // Only the name in the line before shows that a value is no secret.
        if is_value(&line) && !follows_name {
            open.get_or_insert_with(|| OpenSecret::new(indentation(&line), ""));
        }
        follows_name = line.trim_start_matches([' ', '-']).starts_with("name:");
        lines.push(masked_line(&line, &mut open));
    }
    lines
}

/// A secret that the next line may continue.
struct OpenSecret {
    /// The indentation of the line with its key. YAML indents the rest of a value further.
    indentation: usize,
    /// True if its last line ends with a backslash.
    is_continued: bool,
    /// The quotation mark with which it begins, until that is closed.
    quote: Option<char>,
    is_in_pem: bool,
}

impl OpenSecret {
    fn new(indentation: usize, secret: &str) -> Self {
        let secret = secret.trim_start();
        let quote = secret.chars().next().filter(|first| "\"'".contains(*first));
        let mut open = Self {
            indentation,
            is_continued: false,
            quote,
            is_in_pem: false,
        };
        open.read(secret.strip_prefix(['"', '\'']).unwrap_or(secret));
        open
    }

    fn read(&mut self, text: &str) {
        self.is_continued = text.trim_end().ends_with('\\');
        self.quote.take_if(|quote| has_closing(*quote, text));
    }

    fn takes_in(&self, line: &str) -> bool {
        if self.is_in_pem || self.quote.is_some() {
            return true;
        }
        if is_command(line) {
            return false;
        }
        is_value(line)
            || self.is_continued
            || indentation(line) > self.indentation
            || !begins_statement(line)
    }
}

fn masked_line(line: &str, open: &mut Option<OpenSecret>) -> String {
    let text = line.trim_start();
    if text.is_empty() {
        return line.into();
    }
    let blanks = line.strip_suffix(text).unwrap_or_default();
    open.take_if(|secret| !secret.takes_in(line));
    let masked = if let Some(secret) = open {
        secret.read(text);
        // The line may have the key of the next secret, which then goes on in its own way.
        if let Some(next) = search::in_line(text).and_then(|start| text.get(start..)) {
            secret.indentation = secret.indentation.min(blanks.len());
            secret.quote = secret.quote.or(OpenSecret::new(0, next).quote);
        }
        [blanks, HIDDEN].concat()
    } else if text.contains('\0') || is_base64(text) {
        // Zero bytes are between the letters of UTF-16, in which no name is found.
        *open = Some(OpenSecret::new(blanks.len(), text));
        [blanks, HIDDEN].concat()
    } else {
        without_secrets(line, open)
    };
    if let Some(secret) = open {
        let (begin, end) = (text.rfind(search::PEM_BEGIN), text.rfind(PEM_END));
        if begin != end {
            secret.is_in_pem = begin > end;
        }
    }
    masked
}

/// Masks a line that continues no secret. In a command line, the next flag ends a secret.
fn without_secrets(line: &str, open: &mut Option<OpenSecret>) -> String {
    let parts = if is_command(line) {
        split_before_flags(line)
    } else {
        Vec::from([line])
    };
    let mut masked = String::new();
    for part in parts {
        *open = None;
        let split = search::in_line(part).and_then(|start| part.split_at_checked(start));
        let Some((visible, secret)) = split else {
            masked.push_str(part);
            continue;
        };
        masked.push_str(visible);
        if !secret.is_empty() {
            masked.push_str(HIDDEN);
        }
        *open = Some(OpenSecret::new(indentation(line), secret));
    }
    masked
}

/// Splits a command line before the blank of each long flag that is not quoted.
fn split_before_flags(line: &str) -> Vec<&str> {
    let (mut parts, mut start) = (Vec::new(), 0);
    let (mut quote, mut is_escaped) = (None, false);
    for (position, character) in line.char_indices() {
        match (quote, character) {
            _ if is_escaped => is_escaped = false,
            (None | Some('"'), '\\') => is_escaped = true,
            (None, '"' | '\'') => quote = Some(character),
            (Some(mark), _) if mark == character => quote = None,
            (None, ' ') if line.get(position.saturating_add(1)..).is_some_and(is_flag) => {
                parts.extend(line.get(start..position));
                start = position;
            }
            _ => {}
        }
    }
    parts.extend(line.get(start..));
    parts
}

/// Returns whether a line has the value of a variable of a manifest.
fn is_value(line: &str) -> bool {
    line.trim_start_matches([' ', '-']).starts_with("value:")
}

fn indentation(line: &str) -> usize {
    line.len().saturating_sub(line.trim_start().len())
}

fn is_command(line: &str) -> bool {
    let text = line.trim_start();
    let first = text.split_once(" -").map(|(first, _)| first);
    let is_named = |word| COMMANDS.contains(&word);
    is_flag(text) || first.is_some_and(|first| first.split(' ').all(is_named))
}

pub(super) fn is_flag(text: &str) -> bool {
    let name = text.strip_prefix("--").unwrap_or_default();
    name.starts_with(|first: char| first.is_ascii_lowercase())
}

fn has_closing(quote: char, text: &str) -> bool {
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        if character == quote {
            return true;
        }
        if character == '\\' {
            characters.next();
        }
    }
    false
}

/// Returns whether a line begins with a key and its sign, an item of a list, or a comment.
fn begins_statement(line: &str) -> bool {
    let text = line.trim_start();
    let starts = ["- ", "# ", "export ", "<<:"];
    if starts.iter().any(|start| text.starts_with(start)) {
        return true;
    }
    let behind_name = text.trim_start_matches(is_of_name);
    let name = text.strip_suffix(behind_name).unwrap_or_default();
    let sign = behind_name.trim_start();
    // The last line of base64 ends with `=` too, but has no dot and no underscore.
    let is_key = sign.starts_with('=') && name.contains(['.', '_']);
    let is_listeners = sign.starts_with('=') && name == "listeners";
    is_key || is_listeners || sign == ":" || sign.starts_with(": ")
}

fn is_base64(text: &str) -> bool {
    let text = text.trim_end_matches([' ', '\\', '"', '\'']);
    let text = text.trim_end_matches("\\n").trim_end_matches('=');
    text.len() >= LEAST_BASE64 && text.chars().all(search::is_of_base64)
}
