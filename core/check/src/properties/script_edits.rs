//! Finds out which keys of a `server.properties` a script may change before Kafka reads the file.
//!
//! The script is not interpreted. It may change each key that it names, and every key if it writes
//! to the file without naming one.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::definitions::{Key, Scope};
use krabka_format_config::finding::ConfigFinding;
use krabka_format_formatter::internal::diagnostics::Detail;

use crate::rule::declare_rules;

declare_rules! {
    fn may_be_changed(source: Detail<'_>, error: Detail<'_>) {
        name: "inputs/may-be-changed",
        code: NotChecked,
        severity: Note,
        message: "not checked: {source} may change these settings. As they are written: {error}.",
        help: "Check the file that Kafka finally reads.",
    }
}

/// Restates an error as not checked, because `source` may cure it.
pub(crate) fn curable_by(source: &str, error: &ConfigFinding) -> ConfigFinding {
    let problem = may_be_changed(&source, &error.text().trim_end_matches('.'));
    ConfigFinding::new(error.place(), problem)
}

/// The changes that scripts may make to one file.
#[derive(Debug, Clone)]
pub(crate) struct ScriptEdits {
    /// The path of the first script.
    pub(crate) script: String,
    /// The keys that may be set or removed. `None` if any key may be.
    keys: Option<BTreeSet<String>>,
}

impl ScriptEdits {
    /// Returns the edits of the script at `path` to the file `name`, or `None` if it makes none.
    pub(crate) fn parse(path: &str, text: &str, name: &str) -> Option<Self> {
        let text = text.replace("\\\n", " ");
        let lines = text.lines().map(str::trim);
        let lines: Vec<&str> = lines.filter(|line| !line.starts_with('#')).collect();
        let file = FileNames::find(&lines, name);
        let setting_lines = lines.iter().filter(|line| may_set_keys(line, &file));
        let keys: BTreeSet<String> = setting_lines.flat_map(|line| named_keys(line)).collect();
        let is_unbounded = lines.iter().any(|line| file.is_changed_freely_by(line));
        let is_edited = lines.iter().any(|line| file.is_written_by(line));
        // A script may also pass `--override`, or edit a copy.
        (is_edited || !keys.is_empty()).then(|| Self {
            script: path.into(),
            keys: (!is_unbounded && !keys.is_empty()).then_some(keys),
        })
    }

    /// Adds the edits of another script.
    pub(crate) fn merge(mut self, other: Self) -> Self {
        self.keys = self.keys.zip(other.keys).map(|(own, more)| &own | &more);
        self
    }

    pub(crate) fn may_change(&self, key: &str) -> bool {
        self.keys.as_ref().is_none_or(|keys| keys.contains(key))
    }
}

/// The words by which a script refers to a file: its name, and the variables that hold its path.
struct FileNames(Vec<String>);

impl FileNames {
    fn find(lines: &[&str], name: &str) -> Self {
        let mut names = Vec::from([String::from(name)]);
        for (before, value) in lines.iter().filter_map(|line| line.split_once('=')) {
            let variable = before.rsplit(' ').next().unwrap_or(before);
            let is_variable = !variable.is_empty() && variable.chars().all(is_variable_char);
            if is_variable && value.contains(name) {
                names.extend([format!("${variable}"), format!("${{{variable}}}")]);
            }
        }
        Self(names)
    }

    fn is_in(&self, text: &str) -> bool {
        self.0.iter().any(|name| text.contains(name))
    }

    /// Returns whether the first word of `text` is the file.
    fn begins(&self, text: &str) -> bool {
        let first = text.split_whitespace().next();
        first.is_some_and(|word| self.is_in(word))
    }

    /// Returns whether a line writes to the file, or writes a changed copy of it.
    fn is_written_by(&self, line: &str) -> bool {
        let is_target = line.split('>').skip(1).any(|rest| self.begins(rest));
        let is_in_place = |flag: &str| flag.starts_with("-i") || flag.starts_with("--in-place");
        let has_output = line.contains('>') || line.split_whitespace().any(is_in_place);
        let is_filtered = runs(line, "tee")
            || runs(line, "envsubst")
            || ((runs(line, "sed") || runs(line, "perl")) && has_output);
        is_target || (is_filtered && self.is_in(line))
    }

    /// Returns whether a line may change keys of the file that the script does not name.
    fn is_changed_freely_by(&self, line: &str) -> bool {
        let without_appends = line.replace(">>", " ");
        let mut targets = without_appends.split('>').skip(1);
        let is_replaced = targets.any(|rest| self.begins(rest));
        // The keys of a here-document or a block are on other lines.
        let has_body = line.contains("<<") || line.starts_with(['}', ')']);
        // Each expression of `sed` is an edit of its own.
        let mut edits = line.split(" -e ").skip(usize::from(line.contains(" -e ")));
        let has_keyless_edit = !has_body && edits.any(|edit| named_keys(edit).is_empty());
        is_replaced || (self.is_written_by(line) && has_keyless_edit)
    }
}

const fn is_variable_char(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

fn runs(line: &str, program: &str) -> bool {
    line.split(|next| !is_variable_char(next))
        .any(|word| word == program)
}

/// Excludes the lines that only look a key up, or only talk about one.
fn may_set_keys(line: &str, file: &FileNames) -> bool {
    file.is_written_by(line) || runs(line, "sed") || (line.contains('=') && !runs(line, "grep"))
}

/// Returns the words of a line that are keys of a node. A pattern may escape their dots.
fn named_keys(line: &str) -> Vec<String> {
    let line = line.replace("\\.", ".").replace("\\n", " ");
    let words = line.split(|next| !is_variable_char(next) && next != '.' && next != '-');
    let words = words.map(|word| word.trim_matches('.'));
    let is_key = |word: &&str| {
        word.starts_with("listener.name.") || Key::find(Scope::Broker, word).is_some()
    };
    words.filter(is_key).map(String::from).collect()
}
