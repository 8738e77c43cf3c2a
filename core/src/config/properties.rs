//! The values in a `server.properties`, as Kafka's `ConfigDef` and `ConfigTransformer` make them.

use alloc::borrow::Cow;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;
use core::fmt::Display;

use zeroize::Zeroizing;

use super::dialect::Dialect;
use super::mask::{Secret, has_secret, masked};
use super::providers::{Provider, Sources};
use super::refusal::{Refusal, RefusedLine};
use crate::Code;
use crate::java::properties::{load_with_lines, store_ascii};
use crate::java::text::trim;
use crate::shown::Shown;

/// The line that stands for the whole file, and for a key that the file lacks.
pub(super) const FIRST_LINE: usize = 1;

/// The maximum length of a value whose variables are replaced.
const MOST_VALUE_MIB: usize = 1;
const MOST_VALUE_BYTES: usize = MOST_VALUE_MIB << 20;

/// A note on a value that Kafka understands in another way than its author may have meant.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct ValueNote {
    /// The number of the line, from 1.
    pub line: usize,
    /// The message.
    pub text: String,
}

impl ValueNote {
    /// The code of all these notes.
    pub const CODE: Code = Code::ValueAsTyped;
}

/// A key and its value, from a file or from a variable.
#[derive(derive_more::Debug, Clone)]
#[non_exhaustive]
pub struct Entry {
    /// The number of the line that a finding about the key names.
    pub line: usize,
    /// The key.
    pub key: String,
    /// The value, if it can be resolved before the node runs.
    #[debug(skip)]
    pub value: Option<Zeroizing<String>>,
}

impl Entry {
    /// Creates an entry.
    pub const fn new(line: usize, key: String, value: Option<Zeroizing<String>>) -> Self {
        Self { line, key, value }
    }
}

/// The line of each key of a file.
#[derive(Debug, Clone, Default)]
pub(super) struct Lines(BTreeMap<String, usize>);

impl Lines {
    pub(super) fn of(&self, key: &str) -> usize {
        self.0.get(key).copied().unwrap_or(FIRST_LINE)
    }
}

/// The keys of a file. Only the values that are asked for are resolved, so that no password is
/// fetched.
#[derive(derive_more::Debug)]
pub struct ServerProperties<'a> {
    values: BTreeMap<String, Option<Secret>>,
    #[debug(skip)]
    bytes: Zeroizing<Vec<u8>>,
    #[debug(skip)]
    pub(super) sources: &'a dyn Sources,
    notes: RefCell<Vec<ValueNote>>,
    pub(super) lines: Lines,
    /// The Kafka that reads the file.
    pub(super) dialect: Dialect,
}

fn refused(line: usize, text: &str) -> RefusedLine {
    Refusal::new(Code::ServerProperties, text).in_line(line)
}

/// Returns the refusal of a file that lacks a required key.
pub(super) fn missing(key: &str) -> RefusedLine {
    let text = format!("Missing required configuration \"{key}\" which has no default value.");
    refused(FIRST_LINE, &text)
}

impl<'a> ServerProperties<'a> {
    /// Parses the bytes of a file as `java.util.Properties` does. `path` is only for messages.
    pub fn parse(
        path: &str,
        bytes: Vec<u8>,
        dialect: Dialect,
        sources: &'a dyn Sources,
    ) -> Result<Self, RefusedLine> {
        let bytes = Zeroizing::new(bytes);
        if has_wide_characters(&bytes) {
            let text = format!(
                "{} is in UTF-16 or UTF-32, which Kafka cannot read: save it as ASCII",
                Shown(path)
            );
            return Err(refused(FIRST_LINE, &text));
        }
        let pairs = load_with_lines(&bytes).map_err(|(line, error)| {
            let text = format!("{error} In line {line}, write each \\ of a path as / or \\\\.");
            refused(line, &text)
        })?;
        let mut notes = Vec::new();
        if bytes.starts_with(b"\xef\xbb\xbf") {
            let text = "the file begins with a byte order mark, so Kafka does not see a key in its \
                        first line. Save it without the mark.";
            notes.push(ValueNote {
                line: FIRST_LINE,
                text: text.into(),
            });
        }
        let entry = |(line, key, value)| Entry::new(line, key, Some(Zeroizing::new(value)));
        let entries = pairs.into_iter().map(entry).collect();
        Ok(Self {
            bytes,
            notes: notes.into(),
            ..Self::of_entries(entries, dialect, sources)
        })
    }

    /// Creates the keys that a start script writes. Of two entries for a key, the later one counts.
    pub fn of_entries(entries: Vec<Entry>, dialect: Dialect, sources: &'a dyn Sources) -> Self {
        let (mut values, mut lines) = (BTreeMap::new(), Lines::default());
        for Entry { line, key, value } in entries {
            lines.0.insert(key.clone(), line);
            values.insert(key, value.map(Secret::new));
        }
        Self {
            values,
            bytes: Zeroizing::default(),
            sources,
            notes: RefCell::default(),
            lines,
            dialect,
        }
    }

    /// Sets a key, whatever value it has.
    pub fn set(&mut self, Entry { line, key, value }: Entry) {
        self.lines.0.insert(key.clone(), line);
        self.values.insert(key, value.map(Secret::new));
    }

    /// Returns the first key whose value is not known.
    pub fn unresolved(&self) -> Option<&str> {
        let mut values = self.values.iter();
        values.find_map(|(key, value)| value.is_none().then_some(key.as_str()))
    }

    /// Returns a file from which Java loads the known values. Providers are left to the node.
    pub fn store(&self) -> Zeroizing<String> {
        let values = self.values.iter();
        let pairs = values.filter_map(|(key, value)| Some((&**key, value.as_ref()?.reveal())));
        Zeroizing::new(store_ascii(pairs))
    }

    /// Returns the keys, in the order of their names.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.values.keys().map(String::as_str)
    }

    /// Returns the notes on the values that have been read so far.
    pub fn into_notes(self) -> Vec<ValueNote> {
        self.notes.into_inner()
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.values.contains_key(key)
    }

    /// Returns a refusal in the line of a key.
    pub(super) fn refuse(&self, key: &str, text: &str) -> RefusedLine {
        Refusal::new(Code::ServerProperties, Shown(text)).in_line(self.lines.of(key))
    }

    /// Returns a fault or a note in the line of a key.
    pub(super) fn finding(&self, code: Code, key: &str, text: impl Display) -> RefusedLine {
        Refusal::new(code, text).in_line(self.lines.of(key))
    }

    /// Returns the refusal of a value, in the words of `ConfigException`.
    pub(super) fn invalid(&self, key: &str, value: &str, why: &str) -> RefusedLine {
        let text = format!("Invalid value {value} for configuration {key}: {why}");
        self.refuse(key, &text)
    }

    /// Checks a condition, in the words of Scala's `require`.
    pub(super) fn require(&self, key: &str, holds: bool, text: &str) -> Result<(), RefusedLine> {
        if holds {
            return Ok(());
        }
        Err(self.refuse(key, &format!("requirement failed: {text}")))
    }

    /// Returns a value without blanks around it, with its variables replaced, and without secrets.
    pub(super) fn text(&self, key: &str) -> Result<Option<String>, RefusedLine> {
        let value = self.resolved(key)?;
        Ok(value.map(|value| trim(&value.masked(key)).into()))
    }

    /// Returns whether [`Self::text`] lacks a part of the value.
    pub(super) fn has_secret_in(&self, key: &str) -> bool {
        matches!(self.resolved(key), Ok(Some(value)) if has_secret(value.reveal()))
    }

    fn resolved(&self, key: &str) -> Result<Option<Secret>, RefusedLine> {
        let Some(value) = self.values.get(key) else {
            return Ok(None);
        };
        let Some(value) = value else {
            let key_shown = Shown(key);
            let text = format!("the value of {key_shown} is not known before the node runs.");
            return Err(Refusal::new(Code::NotChecked, text).in_line(self.lines.of(key)));
        };
        self.note_surprises(key, value.reveal());
        self.resolve(key, value.reveal()).map(Some)
    }

    /// Returns the items of a list. From Kafka 4.2 on, repeated ones are dropped.
    pub(super) fn list(&self, key: &str) -> Result<Option<Vec<String>>, RefusedLine> {
        let Some(text) = self.text(key)? else {
            return Ok(None);
        };
        if text.is_empty() {
            return Ok(Some(Vec::new()));
        }
        let mut seen = BTreeSet::new();
        let keeps_repeated = !self.dialect.has_typed_lists();
        let items = text.split(',').map(trim);
        let items = items.filter(|item| keeps_repeated || seen.insert(*item));
        Ok(Some(items.map(Into::into).collect()))
    }

    /// Returns a list that may be missing, but that has no empty item, and is not empty. Before
    /// Kafka 4.2, empty items are dropped instead (`Csv.parseCsvList`).
    pub(super) fn filled_list(&self, key: &str) -> Result<Option<Vec<String>>, RefusedLine> {
        let why = match self.list(key)? {
            Some(mut items) if !self.dialect.has_typed_lists() => {
                items.retain(|item| !item.is_empty());
                return Ok(Some(items));
            }
            Some(items) if items.is_empty() => {
                "must not be empty. Valid values include: any non-empty value"
            }
            Some(items) if items.iter().any(String::is_empty) => "values must not be empty.",
            items => return Ok(items),
        };
        Err(self.refuse(key, &format!("Configuration '{key}' {why}")))
    }

    pub(super) fn number(&self, key: &str) -> Result<Option<i32>, RefusedLine> {
        let parse = |text: String| {
            text.parse()
                .map_err(|_| self.invalid(key, &text, "Not a number of type INT"))
        };
        self.text(key)?.map(parse).transpose()
    }

    /// Returns a boolean whose default is false.
    pub(super) fn flag(&self, key: &str) -> Result<bool, RefusedLine> {
        match self.text(key)? {
            Some(text) if text.eq_ignore_ascii_case("true") => Ok(true),
            Some(text) if !text.eq_ignore_ascii_case("false") => {
                Err(self.invalid(key, &text, "Expected value to be either true or false"))
            }
            _ => Ok(false),
        }
    }

    fn note(&self, key: &str, text: &str) {
        let note = ValueNote {
            line: self.lines.of(key),
            text: format!("{key} {text}"),
        };
        let mut notes = self.notes.borrow_mut();
        if !notes.contains(&note) {
            notes.push(note);
        }
    }

    /// Notes the habits of other file formats, which `java.util.Properties` does not have.
    fn note_surprises(&self, key: &str, value: &str) {
        let mut lines = self.bytes.split(|byte| *byte == b'\n');
        let line = lines.nth(self.lines.of(key).saturating_sub(1));
        let line = line.unwrap_or_default();
        if value.starts_with(['"', '\'']) {
            let text = "has quotation marks, which Kafka takes for a part of the value.";
            self.note(key, text);
        }
        if value.contains(" #") || value.contains("\t#") {
            let text = "has a comment behind its value, which Kafka takes for a part of the value.";
            self.note(key, text);
        }
        if line.windows(5).any(is_unescaped_drive) {
            let text = "has a path of Windows, from which Kafka drops each \\. Write / or \\\\.";
            self.note(key, text);
        }
        if !line.is_ascii() {
            let text = "has bytes beyond ASCII, which Kafka reads as ISO-8859-1. Write \\uXXXX.";
            self.note(key, text);
        }
    }

    /// Replaces each `${PROVIDER:[PATH:]NAME}` that has a value (`ConfigTransformer`).
    fn resolve(&self, key: &str, value: &str) -> Result<Secret, RefusedLine> {
        let (mut resolved, mut rest) = (Zeroizing::new(String::new()), value);
        while let Some((before, after)) = rest.split_once("${")
            && let Some((variable, after)) = after.split_once('}')
        {
            let found = self.provide(key, variable)?;
            resolved.push_str(before);
            resolved.push_str(&found.unwrap_or_else(|| format!("${{{variable}}}")));
            if resolved.len() > MOST_VALUE_BYTES {
                let text = format!("{key} is longer than {MOST_VALUE_MIB} MiB");
                return Err(self.refuse(key, &text));
            }
            rest = after;
        }
        resolved.push_str(rest);
        Ok(Secret::new(resolved))
    }

    /// Returns a value whose variables are not replaced, as in the keys of the providers themselves.
    pub(super) fn literal(&self, key: &str) -> Option<Cow<'_, str>> {
        Some(match self.secret(key)?.masked(key) {
            Cow::Borrowed(whole) => trim(whole).into(),
            Cow::Owned(part) => String::from(trim(&part)).into(),
        })
    }

    /// Returns a value as it is written.
    pub(super) fn secret(&self, key: &str) -> Option<&Secret> {
        self.values.get(key)?.as_ref()
    }

    /// Returns the value of a variable. Only a provider that is in `config.providers` and has a
    /// class gives one (`AbstractConfig.instantiateConfigProviders`).
    fn provide(&self, key: &str, variable: &str) -> Result<Option<String>, RefusedLine> {
        let Some((name, reference)) = variable.split_once(':') else {
            return Ok(None);
        };
        let providers = self.literal("config.providers").unwrap_or_default();
        let is_listed = providers.split(',').any(|listed| trim(listed) == name);
        let class = self.literal(&format!("config.providers.{name}.class"));
        let Some(class) = class.filter(|_| is_listed) else {
            return Ok(None);
        };
        let limits = ["allowlist.pattern", "allowed.paths"]
            .map(|limit| self.literal(&format!("config.providers.{name}.param.{limit}")));
        if limits.iter().flatten().any(|limit| *limit != ".*") {
            let text =
                "is resolved without the allow list of its provider, which the broker applies.";
            self.note(key, text);
        }
        let Some(provider) = Provider::of_class(&class) else {
            let text = format!(
                "{key} needs the config provider {class}, but only Kafka's providers for the \
                 environment, files and directories work without a JVM."
            );
            return Err(self.refuse(key, &text).only_ours());
        };
        let value = provider.get(reference, self.sources);
        value.map_err(|text| self.refuse(key, &masked(&text)))
    }
}

/// Returns whether a file begins as UTF-16 and UTF-32 do, with or without a byte order mark.
fn has_wide_characters(bytes: &[u8]) -> bool {
    bytes.starts_with(b"\xff\xfe")
        || bytes.starts_with(b"\xfe\xff")
        || bytes.iter().take(4).any(|byte| *byte == 0)
}

/// Returns whether five bytes are like `=C:\d`.
fn is_unescaped_drive(bytes: &[u8]) -> bool {
    let [b'=' | b',' | b' ' | b'"', drive, b':', b'\\', next] = bytes else {
        return false;
    };
    drive.is_ascii_alphabetic() && *next != b'\\'
}

#[cfg(test)]
mod tests {
    use crate::config::testing::{assert_refused, file, read};

    #[test]
    fn refuses_an_empty_item_only_in_a_typed_list() {
        let changes = ["listeners=PLAINTEXT://localhost:23092,CONTROLLER://localhost:23093,"];
        assert_refused(
            &changes,
            "Configuration 'listeners' values must not be empty.",
        );
        assert_eq!(read("3.9.1", &changes).unwrap().listeners.bound.len(), 2);
    }

    /// KIP-297 leaves a variable without a value as it is.
    #[test]
    fn replaces_the_variables_of_listed_providers() {
        let value = |line| {
            let changes = [
                "config.providers=e,f",
                "config.providers.e.class=org.apache.kafka.common.config.provider.\
                 EnvVarConfigProvider",
                "config.providers.f.class=org.apache.kafka.common.config.provider.\
                 FileConfigProvider",
                line,
            ];
            file("4.3.1", &changes).text("path").unwrap().unwrap()
        };
        assert_eq!(value("path=${e:DATA}/1"), "/from/variable/1");
        assert_eq!(value("path=${f:etc/paths:data}"), "/from/filé");
        assert_eq!(value("path=${e:UNSET}"), "${e:UNSET}");
        assert_eq!(value("path=${unlisted:DATA}"), "${unlisted:DATA}");
    }
}
