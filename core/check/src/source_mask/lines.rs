//! Masks secrets in the source lines that findings quote. A value is shown only if its key is known
//! to be harmless.
//!
//! The file may be of any kind, and malformed, so lines are classified by their shape instead of by
//! a parser.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::mask::known::{ValueSyntax, is_harmless, is_known, is_setting_name_char};
use krabka_format_config::mask::value;
use krabka_format_config::text::TextFile;
use krabka_format_formatter::internal::mask::HIDDEN;
use zeroize::Zeroizing;

use super::arguments::CommandMasker;
use crate::harmless_fields::is_harmless_field;

const QUOTES: [char; 2] = ['"', '\''];

/// Returns the lines of a properties, environment, flags or YAML file, with `***` for possible
/// secrets.
///
/// The first element is line 1. A file that [`TextFile`] cannot decode has no lines.
///
/// Control characters are left as they are.
pub fn masked_lines(bytes: &[u8]) -> Vec<String> {
    let Ok(file) = TextFile::decode(bytes) else {
        return Vec::new();
    };
    let text = |(_, line)| Zeroizing::new(String::from_utf8_lossy(line).into_owned());
    let lines: Vec<Zeroizing<String>> = file.lines().map(text).collect();
    let mut masked = Vec::new();
    for document in lines.split_inclusive(|line| line.trim_end() == "---") {
        let mut state = DocumentMasker {
            is_secret: document
                .iter()
                .any(|line| indicates_kubernetes_secret(line)),
            ..DocumentMasker::default()
        };
        masked.extend(document.iter().map(|line| state.mask(line)));
    }
    masked
}

/// Hides the value in a line of [`masked_lines`], for a line that a parser has refused.
pub fn without_value(masked_line: &str) -> String {
    let line = Line::parse(masked_line);
    let value = line.setting().map_or(line.text, |setting| setting.value);
    hide_suffix(masked_line, value)
}

fn indicates_kubernetes_secret(line: &str) -> bool {
    line.contains("stringData") || (line.contains("kind") && line.contains("Secret"))
}

/// Replaces `suffix` at the end of `line` with `***`, unless it is blank.
fn hide_suffix(line: &str, suffix: &str) -> String {
    if suffix.trim().is_empty() {
        return line.into();
    }
    [line.strip_suffix(suffix).unwrap_or_default(), HIDDEN].concat()
}

/// Shows the value of a harmless key, but hides a trailing comment or a setting that is joined to
/// it.
fn show_value(line: &str, value: &str) -> String {
    hide_suffix(
        line,
        value::hidden_suffix(value, ValueSyntax::Plain).unwrap_or_default(),
    )
}

/// A line, stripped of its indentation and of a leading `- `, `{`, `export ` or quote.
struct Line<'a> {
    indentation: usize,
    /// True if it begins an item of a list.
    is_item: bool,
    text: &'a str,
}

/// `NAME=VALUE`, `NAME: VALUE` or `NAME VALUE`.
struct Setting<'a> {
    name: &'a str,
    separator: Separator,
    value: &'a str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Separator {
    /// A colon that is followed by a space or ends the line.
    YamlColon,
    /// `=` or `:`.
    Assignment,
    Whitespace,
}

impl<'a> Line<'a> {
    fn parse(line: &'a str) -> Self {
        let indented = line.trim_start();
        let item = indented.strip_prefix("- ");
        let text = item.unwrap_or(indented).trim_start_matches([' ', '{']);
        let text = text.trim_prefix("export ");
        Self {
            indentation: line.len().saturating_sub(indented.len()),
            is_item: item.is_some(),
            text: text.trim_prefix(QUOTES),
        }
    }

    fn setting(&self) -> Option<Setting<'a>> {
        let rest = self.text.trim_start_matches(is_setting_name_char);
        let name = self
            .text
            .strip_suffix(rest)
            .filter(|name| !name.is_empty())?;
        let from_separator = rest.trim_prefix(QUOTES).trim_start();
        let (separator, value) = match from_separator.split_at_checked(1) {
            Some((":", value)) if value.is_empty() || value.starts_with(' ') => {
                (Separator::YamlColon, value)
            }
            Some((":" | "=", value)) => (Separator::Assignment, value),
            _ if rest.is_empty() || rest.starts_with([' ', '\t']) => {
                (Separator::Whitespace, from_separator)
            }
            _ => return None,
        };
        let value = value.trim_start();
        Some(Setting {
            name,
            separator,
            value,
        })
    }
}

/// Masks the lines of one document in order, and tracks the context that earlier lines give.
#[derive(Default)]
struct DocumentMasker {
    /// True if the document has a Kubernetes Secret. All its values are then hidden.
    is_secret: bool,
    /// True if the previous line ends with a backslash.
    is_continued: bool,
    /// The indentation of the line that began a hidden value. Deeper lines continue that value.
    hidden_value_indentation: Option<usize>,
    previous: PreviousLine,
}

/// The kind of the previous line, as far as it makes the current one harmless.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum PreviousLine {
    /// `name:` with a harmless variable, whose `value:` may follow.
    HarmlessName,
    /// A harmless field without a value, or an item of its list.
    HarmlessList,
    #[default]
    Other,
}

impl DocumentMasker {
    fn mask(&mut self, raw_line: &str) -> String {
        let line = Line::parse(raw_line);
        if line.text.trim().is_empty() || raw_line.trim_end() == "---" {
            return raw_line.into();
        }
        self.hidden_value_indentation
            .take_if(|parent| line.indentation <= *parent);
        let is_in_value = self.is_continued || self.hidden_value_indentation.is_some();
        self.is_continued = raw_line.trim_end().ends_with('\\');
        let previous = core::mem::take(&mut self.previous);
        if !self.is_secret
            && line
                .text
                .split(' ')
                .next()
                .is_some_and(CommandMasker::is_command_start)
        {
            return mask_command(raw_line, line.text);
        }
        let setting = line.setting();
        let is_field = setting
            .as_ref()
            .is_some_and(|setting| setting.separator == Separator::YamlColon);
        let setting = setting.filter(|it| looks_like_key(it) || (is_field && !is_in_value));
        let Some(Setting { name, value, .. }) = setting else {
            if line.is_item && previous == PreviousLine::HarmlessList {
                self.previous = previous;
                return show_value(raw_line, line.text);
            }
            self.hidden_value_indentation
                .get_or_insert(line.indentation);
            let command = mask_format_in(raw_line, line.text).filter(|_| !self.is_secret);
            return command.unwrap_or_else(|| hide_suffix(raw_line, line.text));
        };
        let is_shown = is_harmless(name)
            || is_harmless_field(name)
            || (name == "value" && previous == PreviousLine::HarmlessName && !line.is_item);
        if self.is_secret || !is_shown {
            if !value.is_empty() && !is_anchor(value) {
                self.hidden_value_indentation
                    .get_or_insert(line.indentation);
            }
            return hide_suffix(raw_line, value);
        }
        if name == "name" && is_harmless(value.trim_end().trim_matches(QUOTES)) {
            self.previous = PreviousLine::HarmlessName;
        } else if is_harmless_field(name) && value.is_empty() {
            self.previous = PreviousLine::HarmlessList;
        }
        show_value(raw_line, value)
    }
}

/// Returns whether a value is only the anchor of the map below it.
fn is_anchor(value: &str) -> bool {
    value.starts_with('&') && !value.trim_end().contains(' ')
}

/// Returns whether a name looks like a key or a variable, rather than part of a password. Unknown
/// names qualify too, because a finding about a misspelt key has to show it.
fn looks_like_key(setting: &Setting<'_>) -> bool {
    let name = setting.name;
    let is_property_name =
        name.contains('.') && !name.contains(|next: char| next.is_ascii_uppercase());
    let is_variable_name =
        name.contains('_') && !name.contains(|next: char| next.is_ascii_lowercase());
    let has_separator = setting.separator != Separator::Whitespace;
    (has_separator && (is_property_name || is_variable_name)) || is_known(name)
}

/// Masks a line of a script that runs a formatter. All before the program's name is hidden.
fn mask_format_in(raw_line: &str, text: &str) -> Option<String> {
    const PROGRAMS: [&str; 3] = ["kafka-storage.sh ", "kafka-storage ", "krabka-format "];
    let (program, (before, arguments)) = PROGRAMS
        .into_iter()
        .find_map(|program| Some((program, text.split_once(program)?)))?;
    // Inside quotation marks, the end of a password could look like a flag.
    let is_quoted = before.matches(QUOTES).count() % 2 == 1;
    if is_quoted || !CommandMasker::is_command_start(arguments.split(' ').next()?) {
        return None;
    }
    let indentation = raw_line.strip_suffix(text)?;
    let hidden = if before.is_empty() { "" } else { HIDDEN };
    let space = if before.ends_with(' ') { " " } else { "" };
    let arguments = mask_command(arguments, arguments);
    Some([indentation, hidden, space, program, &arguments].concat())
}

/// Masks a line of flags. Between quotation marks, only the first word may be shown.
fn mask_command(raw_line: &str, text: &str) -> String {
    let mut masked = String::from(raw_line.strip_suffix(text).unwrap_or_default());
    let mut state = CommandMasker::new();
    let mut is_quoted = false;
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
            masked.push_str(&state.mask(word));
            masked.push_str(piece.strip_prefix(word).unwrap_or_default());
        } else if !is_quoted {
            masked.extend([HIDDEN, piece.strip_prefix(word).unwrap_or_default()]);
        }
    }
    masked
}
