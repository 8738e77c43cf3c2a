//! Typed access to the values of a `server.properties`, with the parsing of Kafka's `ConfigDef` and
//! the variable substitution of its `ConfigTransformer`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cell::RefCell;

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::java::properties::{load_with_lines, store_ascii};
use krabka_format_formatter::internal::java::text::trim;
use krabka_format_formatter::internal::mask::HIDDEN;
use krabka_format_formatter::internal::pasted::is_garbled;
use zeroize::Zeroizing;

use super::dialect::Dialect;
use super::entry::Entry;
use super::keys;
use super::providers::{Provider, Sources};
use super::redaction::Redaction;
use super::{edit_mistakes, hidden_keys, provider_limits};
use crate::mask::Secret;
use crate::mask::has_secret;
use crate::mask::known::ValueSyntax;
use crate::rule::StaticText;
use crate::text::first_wide_line;

declare_rules! {
    fn wide_characters(path: &str) {
        name: "reading/wide-characters",
        code: ServerProperties,
        check: Error,
        message: "{path} is in UTF-16 or UTF-32, which Kafka cannot read: save it as ASCII",
        advice: "Convert the file to ASCII, for example with iconv.",
    }

    fn malformed_escape(error: Detail<'_>, line: usize) {
        name: "reading/malformed-escape",
        code: ServerProperties,
        check: Error,
        message: "{error}",
        help: "In line {line}, write each \\ of a path as / or \\\\.",
        meaning: "the properties file has an invalid Unicode escape.",
        advice: "Write a literal backslash as two backslashes, or use forward slashes in paths.",
    }

    fn byte_order_mark() {
        name: "reading/byte-order-mark",
        code: ValueAsTyped,
        check: Note,
        message: "the file begins with a byte order mark, so Kafka does not see a key in its \
            first line.",
        help: "Save the file without a byte order mark.",
    }

    fn missing(key: &str) {
        name: "reading/missing",
        code: ServerProperties,
        check: Error,
        message: "Missing required configuration \"{key}\" which has no default value.",
        advice: "Add the named key to the node's configuration.",
    }

    fn not_a_number(key: &str, value: &str) {
        name: "reading/not-a-number",
        code: ServerProperties,
        check: Error,
        message: "Invalid value {value} for configuration {key}: Not a number of type INT",
        advice: "Write a whole number, without a unit or quotation marks.",
    }

    fn not_a_boolean(key: &str, value: &str) {
        name: "reading/not-a-boolean",
        code: ServerProperties,
        check: Error,
        message: "Invalid value {value} for configuration {key}: Expected value to be either true \
            or false",
        advice: "Write true or false, without quotation marks.",
    }

    pub(super) fn not_one_of(key: &str, value: &str, allowed: StaticText) {
        name: "reading/not-one-of",
        code: ServerProperties,
        check: Error,
        message: "Invalid value {value} for configuration {key}: String must be one of: {allowed}",
        advice: "Use one of the listed values.",
    }

    pub(super) fn empty_list(key: &str, allowed: StaticText) {
        name: "reading/empty-list",
        code: ServerProperties,
        check: Error,
        message: "Configuration '{key}' must not be empty. Valid values include: {allowed}",
        advice: "Set at least one of the valid values.",
    }

    pub(super) fn empty_item(key: &str) {
        name: "reading/empty-item",
        code: ServerProperties,
        check: Error,
        message: "Configuration '{key}' values must not be empty.",
        advice: "Remove the extra comma from the list.",
    }

    fn not_known_yet(key: &str) {
        name: "reading/not-known-yet",
        code: NotChecked,
        check: Note,
        message: "the value of {key} is not known before the node runs.",
        advice: "Supply the variable or the file that the value comes from, or accept the note.",
    }

    fn quotation_marks(key: &str) {
        name: "reading/quotation-marks",
        code: ValueAsTyped,
        format: Refuse if NewPath else Warn,
        check: Note,
        doctor: Note,
        message: "{key} has quotation marks, which Kafka reads as part of the value.",
        advice: "Remove the quotation marks.",
    }

    fn trailing_comment(key: &str) {
        name: "reading/trailing-comment",
        code: ValueAsTyped,
        format: Refuse if NewPath else Warn,
        check: Note,
        doctor: Note,
        message: "{key} has a trailing comment, which Kafka reads as part of the value.",
        advice: "Move the comment to its own line.",
    }

    fn windows_path(key: &str) {
        name: "reading/windows-path",
        code: ValueAsTyped,
        format: Refuse if NewPath else Warn,
        check: Note,
        doctor: Note,
        message: "{key} has a Windows path, from which Kafka drops each \\.",
        help: "Write / or \\\\.",
    }

    fn beyond_ascii(key: &str) {
        name: "reading/beyond-ascii",
        code: ValueAsTyped,
        format: Refuse if NewPath else Silent,
        check: Note,
        doctor: Note,
        message: "{key} has non-ASCII bytes, which Kafka reads as ISO-8859-1.",
        help: "Write \\uXXXX.",
    }

    fn too_long(key: &str, mebibytes: usize) {
        name: "reading/too-long",
        code: ServerProperties,
        check: Error,
        message: "{key} is longer than {mebibytes} MiB",
        advice: "Shorten the value, and check what its references expand to.",
    }

    fn allow_list_ignored(key: &str) {
        name: "reading/allow-list-ignored",
        code: ValueAsTyped,
        check: Note,
        message: "{key} is resolved without the allow list of its provider, which cannot be \
            evaluated here. The broker applies it.",
        advice: "Verify that the provider's allowlist.pattern or allowed.paths permits this \
                 reference.",
    }

    fn provider_needs_java(key: &str, class: &str) {
        name: "reading/provider-needs-java",
        code: ServerProperties,
        check: Error,
        message: "{key} needs the config provider {class}, but only Kafka's providers for the \
            environment, files and directories work without a JVM.",
        advice: "Write this value literally, or use Kafka's environment, file or directory provider.",
    }
}

/// The maximum length of a value after variable substitution.
const MAX_VALUE_MIB: usize = 1;
const MAX_VALUE_BYTES: usize = MAX_VALUE_MIB << 20;

/// Where each key of a node was set.
#[derive(Debug, Clone)]
pub struct Places {
    /// The place of the whole configuration. Findings about a missing key are reported there.
    pub whole: Place,
    by_key: BTreeMap<String, Place>,
}

impl Places {
    pub fn has(&self, key: &str) -> bool {
        self.by_key.contains_key(key)
    }

    pub(super) fn all_mut(&mut self) -> impl Iterator<Item = &mut Place> {
        self.by_key.values_mut().chain([&mut self.whole])
    }

    pub fn for_key(&self, key: &str) -> Place {
        match self.by_key.get(key) {
            Some(place) => place.clone().with_key(key),
            None => self.whole.clone(),
        }
    }
}

/// A node's configuration entries. Values are resolved only on request, so that no password is
/// fetched from a config provider without need.
#[derive(derive_more::Debug)]
pub struct ServerProperties<'a> {
    values: BTreeMap<String, Option<Secret>>,
    #[debug(skip)]
    bytes: Zeroizing<Vec<u8>>,
    #[debug(skip)]
    pub(crate) sources: &'a dyn Sources,
    notes: RefCell<Vec<Diagnostic>>,
    #[debug(skip)]
    redaction: RefCell<Redaction>,
    /// Notes about duplicate keys and merge conflict markers. A format does not print them.
    pub(crate) edit_notes: Vec<Diagnostic>,
    /// False if more keys may come from a source that was not read.
    pub is_complete: bool,
    pub(crate) places: Places,
    /// The Kafka version that reads the file.
    pub dialect: Dialect,
}

impl<'a> ServerProperties<'a> {
    /// Parses the bytes of a file as `java.util.Properties` does. `path` is only for messages.
    pub fn of_file(
        path: &str,
        bytes: Vec<u8>,
        dialect: Dialect,
        sources: &'a dyn Sources,
    ) -> Result<Self, Diagnostic> {
        let bytes = Zeroizing::new(bytes);
        let path = Arc::<str>::from(path);
        let place_of_line = |number| Place::line(Arc::clone(&path), number);
        let whole = Place::file(Arc::clone(&path));
        if first_wide_line(&bytes) == Some(1) {
            return Err(wide_characters(&path).at(&whole));
        }
        let pairs = load_with_lines(&bytes)
            .map_err(|(line, error)| malformed_escape(&error, line).at(&place_of_line(line)))?;
        let entry =
            |(line, key, value)| Entry::at(place_of_line(line), key, Some(Zeroizing::new(value)));
        let entries: Vec<Entry> = pairs.into_iter().map(entry).collect();
        let mut notes: Vec<Diagnostic> = entries
            .iter()
            .filter_map(hidden_keys::check_invisible_characters)
            .collect();
        let hides_first_key = notes.first().is_some_and(|note| note.place().number() == 1);
        if bytes.starts_with(b"\xef\xbb\xbf") && !hides_first_key {
            notes.insert(0, byte_order_mark().at(&whole));
        }
        notes.extend(hidden_keys::check_mixed_encodings(&bytes, place_of_line));
        Ok(Self {
            bytes,
            notes: notes.into(),
            edit_notes: edit_mistakes::find(&entries),
            ..Self::of_keys(whole, entries, dialect, sources)
        })
    }

    /// Creates a configuration from entries, such as those that a start script writes. The last
    /// entry for a key wins. Findings about a missing key are reported at `whole`.
    pub fn of_keys(
        whole: Place,
        entries: Vec<Entry>,
        dialect: Dialect,
        sources: &'a dyn Sources,
    ) -> Self {
        let mut file = Self {
            values: BTreeMap::new(),
            bytes: Zeroizing::default(),
            sources,
            notes: RefCell::default(),
            redaction: RefCell::default(),
            edit_notes: Vec::new(),
            is_complete: true,
            places: Places {
                whole,
                by_key: BTreeMap::new(),
            },
            dialect,
        };
        for entry in entries {
            file.set(entry);
        }
        file
    }

    /// Sets a key, replacing any earlier value.
    pub fn set(
        &mut self,
        Entry {
            place, key, value, ..
        }: Entry,
    ) {
        self.places.by_key.insert(key.clone(), place);
        self.values.insert(key, value.map(Secret::new));
    }

    /// Returns the configuration with other variables and files for its config providers.
    #[must_use]
    pub fn with_sources(mut self, sources: &'a dyn Sources) -> Self {
        self.sources = sources;
        self
    }

    /// Returns the first key whose value is not known.
    pub fn unresolved(&self) -> Option<&str> {
        let mut values = self.values.iter();
        values.find_map(|(key, value)| value.is_none().then_some(key.as_str()))
    }

    /// Serialises the known values as a Java properties file. Provider variables stay unresolved.
    pub fn store(&self) -> Zeroizing<String> {
        let values = self.values.iter();
        let pairs = values.filter_map(|(key, value)| Some((&**key, value.as_ref()?.reveal())));
        Zeroizing::new(store_ascii(pairs))
    }

    /// Returns the keys in sorted order.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.values.keys().map(String::as_str)
    }

    /// Returns a copy of the notes on the values that have been read so far.
    pub fn findings(&self) -> Vec<Diagnostic> {
        self.notes.borrow().clone()
    }

    /// Removes and returns the notes so far.
    pub(super) fn take_findings(&self) -> Vec<Diagnostic> {
        self.notes.take()
    }

    pub fn has(&self, key: &str) -> bool {
        self.values.contains_key(key)
    }

    /// Returns whether the key is set, or is certain to have its default.
    pub(crate) fn is_final(&self, key: &str) -> bool {
        self.is_complete || self.has(key)
    }

    /// Returns whether the key is certainly absent or empty.
    pub(crate) fn is_blank(&self, key: &str) -> bool {
        match self.values.get(key) {
            Some(value) => value
                .as_ref()
                .is_some_and(|value| trim(value.reveal()).is_empty()),
            None => self.is_complete,
        }
    }

    /// Returns whether the key is given, but its value is not known before the node runs.
    pub(crate) fn is_unknown(&self, key: &str) -> bool {
        matches!(self.values.get(key), Some(None))
    }

    /// Creates a finding at the place of `key`, with any quoted secret redacted.
    pub fn finding(&self, key: &str, problem: Diagnostic) -> Diagnostic {
        self.redaction
            .borrow()
            .apply(problem)
            .at(&self.places.for_key(key))
    }

    /// Masks a value, or a piece of one, for output that is not a [`Self::finding`].
    pub(crate) fn printable(&self, text: &str) -> String {
        self.redaction.borrow().mask(text)
    }

    /// Returns the real value, and records what messages must redact. Passwords stay hidden: they
    /// are available only through [`Self::secret`].
    fn reveal_to_rule<'v>(&self, key: &str, value: &'v Secret) -> &'v str {
        let Some(form) = ValueSyntax::for_key(key) else {
            return HIDDEN;
        };
        self.redaction.borrow_mut().record(value.reveal(), form);
        trim(value.reveal())
    }

    /// Returns the error for a required key that is missing or empty.
    pub(crate) fn missing(&self, key: &str) -> Diagnostic {
        missing(key).at(&self.places.whole)
    }

    /// Refuses a key unless a condition holds.
    pub(crate) fn require(
        &self,
        key: &str,
        holds: bool,
        problem: impl FnOnce() -> Diagnostic,
    ) -> Result<(), Diagnostic> {
        if holds {
            return Ok(());
        }
        Err(self.finding(key, problem()))
    }

    /// Returns a trimmed value, with its variables substituted.
    pub(crate) fn text(&self, key: &str) -> Result<Option<String>, Diagnostic> {
        let value = self.resolved(key)?;
        Ok(value.map(|value| self.reveal_to_rule(key, &value).into()))
    }

    /// Returns whether another setting, which may be a secret, was accidentally joined to the
    /// value.
    pub(crate) fn has_secret_in(&self, key: &str) -> bool {
        matches!(self.resolved(key), Ok(Some(value)) if has_secret(value.reveal()))
    }

    fn resolved(&self, key: &str) -> Result<Option<Secret>, Diagnostic> {
        let Some(value) = self.values.get(key) else {
            return Ok(None);
        };
        let Some(value) = value else {
            return Err(self.finding(key, not_known_yet(key)));
        };
        self.note_syntax_mistakes(key, value.reveal());
        self.substitute_variables(key, value.reveal(), self.sources)
            .map(Some)
    }

    /// Returns the items of a list. From Kafka 4.2 on, repeated ones are dropped.
    pub(crate) fn list(&self, key: &str) -> Result<Option<Vec<String>>, Diagnostic> {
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

    /// Returns an optional list, and refuses an empty list or item. Before Kafka 4.2, empty items
    /// are dropped instead (`Csv.parseCsvList`).
    pub(crate) fn non_empty_list(&self, key: &str) -> Result<Option<Vec<String>>, Diagnostic> {
        let problem = match self.list(key)? {
            Some(mut items) if !self.dialect.has_typed_lists() => {
                items.retain(|item| !item.is_empty());
                return Ok(Some(items));
            }
            Some(items) if items.is_empty() => empty_list(key, StaticText("any non-empty value")),
            Some(items) if items.iter().any(String::is_empty) => empty_item(key),
            items => return Ok(items),
        };
        Err(self.finding(key, problem))
    }

    pub(crate) fn number(&self, key: &str) -> Result<Option<i32>, Diagnostic> {
        let parse = |text: String| {
            text.parse()
                .map_err(|_| self.finding(key, not_a_number(key, &text)))
        };
        self.text(key)?.map(parse).transpose()
    }

    /// Returns a boolean whose default is false.
    pub(crate) fn flag(&self, key: &str) -> Result<bool, Diagnostic> {
        match self.text(key)? {
            Some(text) if text.eq_ignore_ascii_case("true") => Ok(true),
            Some(text) if !text.eq_ignore_ascii_case("false") => {
                Err(self.finding(key, not_a_boolean(key, &text)))
            }
            _ => Ok(false),
        }
    }

    fn note(&self, key: &str, problem: fn(&str) -> Diagnostic) {
        self.add_note(
            self.finding(key, problem(key))
                .changing_path(keys::names_directory(key)),
        );
    }

    fn add_note(&self, note: Diagnostic) {
        let mut notes = self.notes.borrow_mut();
        if !notes.contains(&note) {
            notes.push(note);
        }
    }

    /// Notes syntax that works in other file formats, but not in `java.util.Properties`: quotes,
    /// trailing comments, single backslashes and UTF-8.
    fn note_syntax_mistakes(&self, key: &str, value: &str) {
        if value.starts_with(['"', '\'']) {
            self.note(key, quotation_marks);
        }
        // Fast path: few values contain `#`, and searching for one character is much faster.
        if value.contains('#') && (value.contains(" #") || value.contains("\t#")) {
            self.note(key, trailing_comment);
        }
        let has_garbled_path = keys::names_directory(key) && value.split(',').any(is_garbled);
        if has_garbled_path {
            self.note(key, beyond_ascii);
        }
        // Fast path: few files have such bytes, and finding the key's line rescans the file.
        if self.bytes.is_ascii() && !self.bytes.contains(&b'\\') {
            return;
        }
        let mut lines = self.bytes.split(|byte| *byte == b'\n');
        let number = self.places.for_key(key).in_file().map(|line| line.number);
        let line = number.and_then(|number| lines.nth(number.saturating_sub(1)));
        let line = line.unwrap_or_default();
        if number.is_some() && super::windows_path::loses_backslash([line].into_iter().chain(lines))
        {
            self.note(key, windows_path);
        }
        // A file that is saved as ISO-8859-1 has the intended path.
        if !line.is_ascii() && !has_garbled_path {
            self.add_note(self.finding(key, beyond_ascii(key)));
        }
    }

    /// Replaces each `${PROVIDER:[PATH:]NAME}` that has a value (`ConfigTransformer`).
    pub(crate) fn substitute_variables(
        &self,
        key: &str,
        value: &str,
        sources: &dyn Sources,
    ) -> Result<Secret, Diagnostic> {
        let mut resolved = Zeroizing::new(String::new());
        let mut rest = value;
        // Fast path: few values contain `$`, and searching for one character is much faster.
        while rest.contains('$')
            && let Some((before, after)) = rest.split_once("${")
            && let Some((variable, after)) = after.split_once('}')
        {
            let found = self.look_up_variable(key, variable, sources)?;
            resolved.push_str(before);
            resolved.push_str(&found.unwrap_or_else(|| format!("${{{variable}}}")));
            if resolved.len() > MAX_VALUE_BYTES {
                return Err(self.finding(key, too_long(key, MAX_VALUE_MIB)));
            }
            rest = after;
        }
        resolved.push_str(rest);
        Ok(Secret::new(resolved))
    }

    /// Returns whether `text`, a part of the value of `key`, has a `${PROVIDER:…}` that Kafka is known
    /// to leave as it is. The values of the other references are fetched, and dropped at once.
    pub(crate) fn keeps_reference(&self, key: &str, text: &str, sources: &dyn Sources) -> bool {
        let references = text.split("${").skip(1);
        let mut variables = references.filter_map(|rest| Some(rest.split_once('}')?.0));
        variables.any(|variable| {
            let value = self.look_up_variable(key, variable, sources);
            variable.contains(':') && value.is_ok_and(|it| it.map(Zeroizing::new).is_none())
        })
    }

    /// Returns a value without variable substitution, as Kafka reads the `config.providers` keys.
    pub(crate) fn literal(&self, key: &str) -> Option<&str> {
        Some(self.reveal_to_rule(key, self.secret(key)?))
    }

    /// Returns the raw value, which may be a password.
    pub(crate) fn secret(&self, key: &str) -> Option<&Secret> {
        self.values.get(key)?.as_ref()
    }

    /// Returns the value of a variable. Only a provider that is in `config.providers` and has a
    /// class gives one (`AbstractConfig.instantiateConfigProviders`).
    fn look_up_variable(
        &self,
        key: &str,
        variable: &str,
        sources: &dyn Sources,
    ) -> Result<Option<String>, Diagnostic> {
        let Some((name, reference)) = variable.split_once(':') else {
            return Ok(None);
        };
        let class_key = format!("config.providers.{name}.class");
        let is_uncertain = |key| self.is_unknown(key) || !self.is_final(key);
        if is_uncertain("config.providers") || is_uncertain(&class_key) {
            return Err(self.finding(key, not_known_yet(key)));
        }
        let providers = self.literal("config.providers").unwrap_or_default();
        if !providers.split(',').any(|listed| trim(listed) == name) {
            return Ok(None);
        }
        let Some(class) = self.literal(&class_key) else {
            return Ok(None);
        };
        let Some(provider) = Provider::from_class(class) else {
            let problem = provider_needs_java(key, class);
            return Err(self.finding(key, problem).stricter_than_kafka());
        };
        let parameter = provider_limits::parameter(provider);
        let limit_key = format!("config.providers.{name}.param.{parameter}");
        let admits = |limit: &Secret| {
            provider_limits::admits(provider, limit.reveal(), reference, self.dialect, sources)
        };
        let is_admitted = match self.values.get(&limit_key) {
            Some(limit) => limit.as_ref().and_then(admits),
            None => Some(true),
        };
        if is_admitted == Some(false) {
            return Ok(None);
        }
        let value = provider.get(key, reference, sources);
        if is_admitted.is_none() && matches!(value, Ok(Some(_))) {
            self.note(key, allow_list_ignored);
        }
        value.map_err(|problem| self.finding(key, problem))
    }
}

#[cfg(test)]
mod tests {
    use crate::properties::testing::{assert_refused, file, read};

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
            file("4.3.1", &changes).text("log.dirs").unwrap().unwrap()
        };
        assert_eq!(value("log.dirs=${e:DATA}/1"), "/from/variable/1");
        assert_eq!(value("log.dirs=${f:etc/paths:data}"), "/from/filé");
        assert_eq!(value("log.dirs=${e:UNSET}"), "${e:UNSET}");
        assert_eq!(value("log.dirs=${unlisted:DATA}"), "${unlisted:DATA}");
    }
}
