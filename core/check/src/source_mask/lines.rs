//! The lines of a file, with only the values that are known to be harmless. The file may be of any
//! kind, and damaged, so no parser says what a line is: each must show it by itself.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::mask::known::{
    Form, is_harmless, is_harmless_field, is_known, is_of_name,
};
use krabka_format_formatter::mask::{HIDDEN, value};
use krabka_format_formatter::text_file::TextFile;
use zeroize::Zeroizing;

use super::arguments::Command;

const QUOTES: [char; 2] = ['"', '\''];

/// Returns the lines of a file of properties, variables, flags or YAML, with `***` for all that may be
/// a secret. The first element is line 1. A file that [`TextFile`] cannot decode has no lines.
///
/// Control characters are left as they are.
#[doc(hidden)]
pub fn masked_lines(bytes: &[u8]) -> Vec<String> {
    let Ok(file) = TextFile::decode(bytes) else {
        return Vec::new();
    };
    let text = |(_, line)| Zeroizing::new(String::from_utf8_lossy(line).into_owned());
    let lines: Vec<Zeroizing<String>> = file.lines().map(text).collect();
    let mut masked = Vec::new();
    for document in lines.split_inclusive(|line| line.trim_end() == "---") {
        let mut above = Above {
            is_secret: document.iter().any(|line| is_of_secret(line)),
            ..Above::default()
        };
        masked.extend(document.iter().map(|line| above.mask(line)));
    }
    masked
}

/// Hides the value in a line of [`masked_lines`], for a line that a parser has refused.
#[doc(hidden)]
pub fn without_value(masked_line: &str) -> String {
    let line = Line::of(masked_line);
    let value = line.setting().map_or(line.text, |setting| setting.value);
    hidden(masked_line, value)
}

/// Returns whether only a Secret of Kubernetes has such a line.
fn is_of_secret(line: &str) -> bool {
    line.contains("stringData") || (line.contains("kind") && line.contains("Secret"))
}

/// Returns a line without one of its ends.
fn hidden(line: &str, end: &str) -> String {
    if end.trim().is_empty() {
        return line.into();
    }
    [line.strip_suffix(end).unwrap_or_default(), HIDDEN].concat()
}

/// Returns a line up to where the value at its end is no longer that of a harmless key.
fn with_value(line: &str, value: &str) -> String {
    hidden(
        line,
        value::hidden_part(value, Form::Plain).unwrap_or_default(),
    )
}

/// A line, without what may stand before its name.
struct Line<'a> {
    indentation: usize,
    /// True if it begins an item of a list.
    is_item: bool,
    text: &'a str,
}

/// `NAME=VALUE`, `NAME: VALUE` or `NAME VALUE`.
struct Setting<'a> {
    name: &'a str,
    sign: Sign,
    value: &'a str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Sign {
    /// The colon of YAML, which a blank follows.
    Field,
    /// `=` or `:`.
    Assignment,
    Blank,
}

impl<'a> Line<'a> {
    fn of(line: &'a str) -> Self {
        let indented = line.trim_start();
        let item = indented.strip_prefix("- ");
        let text = item.unwrap_or(indented).trim_start_matches([' ', '{']);
        let text = text.strip_prefix("export ").unwrap_or(text);
        Self {
            indentation: line.len().saturating_sub(indented.len()),
            is_item: item.is_some(),
            text: text.strip_prefix(QUOTES).unwrap_or(text),
        }
    }

    fn setting(&self) -> Option<Setting<'a>> {
        let rest = self.text.trim_start_matches(is_of_name);
        let name = self
            .text
            .strip_suffix(rest)
            .filter(|name| !name.is_empty())?;
        let from_sign = rest.strip_prefix(QUOTES).unwrap_or(rest).trim_start();
        let (sign, value) = match from_sign.split_at_checked(1) {
            Some((":", value)) if value.is_empty() || value.starts_with(' ') => {
                (Sign::Field, value)
            }
            Some((":" | "=", value)) => (Sign::Assignment, value),
            _ if rest.is_empty() || rest.starts_with([' ', '\t']) => (Sign::Blank, from_sign),
            _ => return None,
        };
        let value = value.trim_start();
        Some(Setting { name, sign, value })
    }
}

/// What the earlier lines of a document say about the next one.
#[derive(Default)]
struct Above {
    /// True if the document has a Secret of Kubernetes.
    is_secret: bool,
    /// True if the last line ends with a backslash.
    is_continued: bool,
    /// The indentation of a line with a hidden value. YAML indents the rest of a value further.
    hidden_value: Option<usize>,
    last: Last,
}

/// The last line, if it makes the next one harmless.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Last {
    /// `name:` with a harmless variable, whose `value:` may follow.
    HarmlessName,
    /// A harmless field without a value, or an item of its list.
    HarmlessList,
    #[default]
    Other,
}

impl Above {
    fn mask(&mut self, whole: &str) -> String {
        let line = Line::of(whole);
        if line.text.trim().is_empty() || whole.trim_end() == "---" {
            return whole.into();
        }
        self.hidden_value
            .take_if(|above| line.indentation <= *above);
        let is_in_value = self.is_continued || self.hidden_value.is_some();
        self.is_continued = whole.trim_end().ends_with('\\');
        let last = core::mem::take(&mut self.last);
        if !self.is_secret && line.text.split(' ').next().is_some_and(Command::begins) {
            return command(whole, line.text);
        }
        let setting = line.setting();
        let is_field = setting
            .as_ref()
            .is_some_and(|setting| setting.sign == Sign::Field);
        let setting = setting.filter(|it| is_key(it) || (is_field && !is_in_value));
        let Some(Setting { name, value, .. }) = setting else {
            if line.is_item && last == Last::HarmlessList {
                self.last = last;
                return with_value(whole, line.text);
            }
            self.hidden_value.get_or_insert(line.indentation);
            return hidden(whole, line.text);
        };
        let is_shown = is_harmless(name)
            || is_harmless_field(name)
            || (name == "value" && last == Last::HarmlessName && !line.is_item);
        if self.is_secret || !is_shown {
            if !value.is_empty() && !is_anchor(value) {
                self.hidden_value.get_or_insert(line.indentation);
            }
            return hidden(whole, value);
        }
        if name == "name" && is_harmless(value.trim_end().trim_matches(QUOTES)) {
            self.last = Last::HarmlessName;
        } else if is_harmless_field(name) && value.is_empty() {
            self.last = Last::HarmlessList;
        }
        with_value(whole, value)
    }
}

/// Returns whether a value is only the anchor of the map below it.
fn is_anchor(value: &str) -> bool {
    value.starts_with('&') && !value.trim_end().contains(' ')
}

/// Returns whether a name is written like a key or a variable, so that it is no part of a password. A
/// finding about a misspelt one marks it.
fn is_key(setting: &Setting<'_>) -> bool {
    let name = setting.name;
    let is_of_key = name.contains('.') && !name.contains(|next: char| next.is_ascii_uppercase());
    let is_of_variable =
        name.contains('_') && !name.contains(|next: char| next.is_ascii_lowercase());
    let has_sign = setting.sign != Sign::Blank;
    (has_sign && (is_of_key || is_of_variable)) || is_known(name)
}

/// Masks a line of flags. Between quotation marks, only the first word may be shown.
fn command(whole: &str, text: &str) -> String {
    let mut masked = String::from(whole.strip_suffix(text).unwrap_or_default());
    let (mut command, mut is_quoted) = (Command::shown(), false);
    for piece in text.split_inclusive(' ') {
        let word = piece.trim_end_matches(' ');
        if !is_quoted && word.starts_with('#') {
            masked.extend(["#", HIDDEN]);
            break;
        }
        let was_quoted = is_quoted;
        is_quoted ^= word.matches(QUOTES).count() % 2 == 1;
        if word.is_empty() || word == "\\" {
            masked.push_str(piece);
        } else if !was_quoted {
            masked.push_str(&command.mask(word));
            masked.push_str(piece.strip_prefix(word).unwrap_or_default());
        } else if !is_quoted {
            masked.extend([HIDDEN, piece.strip_prefix(word).unwrap_or_default()]);
        }
    }
    masked
}
