//! The state of a simulated start script: its variables, and the properties that it has written.
//!
//! A variable's value may be unknown until the node runs, so `is_empty` and `has_value` can both be
//! false.

use alloc::borrow::Cow;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::java::properties::load_with_lines;
use zeroize::Zeroizing;

use super::container::{Container, Variable};
use super::translation::Translation;
use crate::java::properties::loads_unchanged;
use crate::mask::masked;
use crate::properties::dialect::Dialect;
use crate::properties::entry::Entry;
use crate::properties::node_environment::JAVA_OPTIONS;
use crate::rule::StaticText;

declare_rules! {
    fn needs(name: &str, reason: StaticText) {
        name: "images/needs",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: it needs {name}{reason}.",
        advice: "Set the named variable in the container's environment.",
    }

    pub(crate) fn some_builds_need(name: &str) {
        name: "images/some-builds-need",
        code: StartScriptVaries,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the image's start script may fail without {name}.",
        help: "Set the variable.",
    }

    fn file_missing(name: &str, path: &str) {
        name: "images/file-missing",
        code: NotFound,
        check: Error,
        message: "{name} needs the file {path}, which is missing",
        advice: "Mount the file at that path, or correct the variable.",
    }

    fn malformed_escape(error: Detail<'_>, source: &str) {
        name: "images/malformed-escape",
        code: ServerProperties,
        check: Error,
        message: "{error}",
        help: "In {source}, write each \\ as \\\\.",
        meaning: "a variable puts an invalid Unicode escape into the generated server.properties.",
        advice: "Write a literal backslash as two backslashes.",
    }

    fn several_lines(name: &str) {
        name: "images/several-lines",
        code: ValueAsTyped,
        check: Note,
        message: "{name} has several lines, and Kafka reads each line as a separate key.",
        help: "Join the lines, or end each with \\.",
    }

    fn trailing_backslash(name: &str) {
        name: "images/trailing-backslash",
        code: ValueAsTyped,
        check: Note,
        message: "{name} ends with \\, so the image's script may join another variable to it.",
        help: "Write \\\\.",
    }

    fn beyond_ascii(name: &str) {
        name: "images/beyond-ascii",
        code: ValueAsTyped,
        check: Note,
        message: "{name} has non-ASCII characters, which Kafka reads as ISO-8859-1.",
        help: "Write \\uXXXX.",
    }
}

/// A value, or `None` if it is not known before the node runs.
pub(super) type VariableValue = Option<Zeroizing<String>>;

#[expect(clippy::unnecessary_wraps, reason = "it makes a value of a text")]
pub(super) fn known_value(text: impl Into<String>) -> VariableValue {
    Some(Zeroizing::new(text.into()))
}

/// A start script during its simulation.
pub(super) struct ScriptState<'a> {
    pub(super) container: &'a Container<'a>,
    pub(super) dialect: Dialect,
    pub(super) result: Translation,
    /// The unset variables for lack of which the script fails.
    pub(super) missing_variables: Vec<String>,
    variables: BTreeMap<Cow<'a, str>, Cow<'a, Variable>>,
}

impl<'a> ScriptState<'a> {
    pub(super) fn new(container: &'a Container<'a>, dialect: Dialect) -> Self {
        let named = |variable: &'a Variable| (Cow::from(&variable.name), Cow::Borrowed(variable));
        let mut shell = Self {
            container,
            dialect,
            result: Translation::default(),
            missing_variables: Vec::new(),
            variables: container.variables.iter().map(named).collect(),
        };
        shell.result.is_complete = container.has_all_variables;
        let options: Option<Vec<&str>> = JAVA_OPTIONS.iter().map(|name| shell.text(name)).collect();
        let options = options.map(|options| Zeroizing::new(options.join(" ")));
        shell.result.java_options = options.and_then(|options| known_value(options.trim()));
        shell
    }

    pub(super) fn finish(self) -> Translation {
        self.result
    }

    /// Returns the variables whose names begin with `prefix`, in the order of their names.
    pub(super) fn with_prefix(&self, prefix: &str) -> Vec<Variable> {
        let variables = self.variables.values();
        let chosen = variables.filter(|variable| variable.name.starts_with(prefix));
        chosen.map(|variable| Variable::clone(variable)).collect()
    }

    pub(super) fn get(&self, name: &str) -> Option<&Variable> {
        self.variables.get(name).map(Cow::as_ref)
    }

    /// Returns `${NAME-}`, if it is known.
    pub(super) fn text(&self, name: &str) -> Option<&str> {
        match self.get(name) {
            Some(variable) => variable.value.as_deref().map(String::as_str),
            None => self.container.has_all_variables.then_some(""),
        }
    }

    /// Returns whether a variable is known to be unset or empty.
    pub(super) fn is_empty(&self, name: &str) -> bool {
        self.text(name) == Some("")
    }

    /// Returns whether a variable is known to have a value.
    pub(super) fn has_value(&self, name: &str) -> bool {
        self.text(name).is_some_and(|text| !text.is_empty())
    }

    /// Returns whether a variable is set, and has or may have a value.
    pub(super) fn may_have_value(&self, name: &str) -> bool {
        self.get(name).is_some() && !self.is_empty(name)
    }

    pub(super) fn place(&self, name: &str) -> &Place {
        let variable = self.get(name);
        variable.map_or(self.container.place, |variable| &variable.place)
    }

    /// Sets a variable that is derived from the variable `source`. Findings point to `source`.
    pub(super) fn export(&mut self, name: &str, value: VariableValue, source: &str) {
        let variable = Variable::at(self.place(source).clone(), name.into(), value);
        self.insert(variable);
    }

    fn insert(&mut self, variable: Variable) {
        let name = Cow::Owned(variable.name.clone());
        self.variables.insert(name, Cow::Owned(variable));
    }

    /// Does what `NAME=${NAME:-default}` does.
    pub(super) fn set_default(&mut self, name: &str, default: &str) {
        if self.is_empty(name) {
            let variable = Variable::at(
                self.container.place.clone(),
                name.into(),
                known_value(default),
            );
            self.insert(variable);
        }
    }

    pub(super) fn unset(&mut self, name: &str) {
        self.variables.remove(name);
    }

    /// Records that the script fails because of the variable `name`.
    pub(super) fn refuse(&mut self, name: &str, problem: Diagnostic) {
        let refusal = problem.at(self.place(name));
        if refusal.place() == self.container.place {
            self.missing_variables.push(name.into());
        }
        if !self.result.script_faults.contains(&refusal) {
            self.result.script_faults.push(refusal);
        }
    }

    /// Adds a note about the variable `name`, unless it is a duplicate.
    pub(super) fn note(&mut self, name: &str, problem: Diagnostic) {
        let note = problem.at(self.place(name));
        if !self.result.script_notes.contains(&note) {
            self.result.script_notes.push(note);
        }
    }

    /// Returns whether the image's own script will run. False if this program runs in the container
    /// and replaces the script.
    pub(super) fn uses_image_script(&self) -> bool {
        self.container.files.is_none()
    }

    /// Records that the script fails if a variable is unset or empty. `reason` extends the message.
    pub(super) fn require(&mut self, name: &str, reason: &'static str) {
        if self.is_empty(name) {
            self.refuse(name, needs(name, StaticText(reason)));
        }
    }

    /// Like [`Self::require`], for a script that would accept the empty variable `alternative` too.
    pub(super) fn require_either(&mut self, name: &str, alternative: &str, reason: &'static str) {
        self.require(name, reason);
        if self.missing_variables.iter().any(|missing| missing == name) {
            self.missing_variables.push(alternative.into());
        }
    }

    /// Returns the bytes of a file, or `None` if it is not there or the files cannot be read.
    pub(super) fn file(&self, path: &str) -> Result<Option<Zeroizing<Vec<u8>>>, Diagnostic> {
        match self.container.files.map(|files| files.file(path)) {
            None => Ok(None),
            Some(Ok(bytes)) => Ok(Some(Zeroizing::new(bytes))),
            Some(Err(fault)) => match fault.kind {
                ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::NotPreopened { .. } => {
                    Ok(None)
                }
                _ => {
                    let problem = Diagnostic::new(fault.code(), fault.at(masked(path)));
                    Err(problem.at(self.container.place))
                }
            },
        }
    }

    /// Returns `$(cat PATH)`. The variable `source` names the file.
    pub(super) fn read_text(&self, path: &str, source: &str) -> Result<VariableValue, Diagnostic> {
        if self.container.files.is_none() {
            return Ok(None);
        }
        let Some(bytes) = self.file(path)? else {
            return Err(file_missing(source, path).at(self.place(source)));
        };
        Ok(known_value(
            String::from_utf8_lossy(&bytes).trim_end_matches('\n'),
        ))
    }

    /// Adds the entries of a properties file. Returns whether the file has anything but whitespace.
    pub(super) fn copy_properties(&mut self, path: &str, bytes: &[u8]) -> Result<bool, Diagnostic> {
        self.load(self.container.place, path, bytes)?;
        Ok(bytes.iter().any(|byte| *byte > b' '))
    }

    /// Returns the value written for a key so far: empty if there is none, and `None` if it is
    /// unknown.
    pub(super) fn property(&self, key: &str) -> Option<&str> {
        let mut entries = self.result.entries.iter();
        let entry = entries.rfind(|entry| entry.key == key);
        entry.map_or(Some(""), |entry| {
            entry.value.as_deref().map(|text| text.trim())
        })
    }

    /// Adds an entry with exactly this value. Findings point to the variable `source`, or to the
    /// container if there is no such variable.
    pub(super) fn set_property(&mut self, key: &str, value: VariableValue, source: &str) {
        let entry = Entry::at(self.place(source).clone(), key.into(), value);
        self.result.entries.push(entry);
    }

    /// Adds the line `key=value` as the scripts do: in UTF-8, and without escaping. Java then
    /// decodes it as ISO-8859-1, interprets backslashes, and reads each further line as another
    /// key.
    pub(super) fn write_property(
        &mut self,
        key: &str,
        variable: &Variable,
    ) -> Result<(), Diagnostic> {
        let Some(value) = &variable.value else {
            self.set_property(key, None, &variable.name);
            return Ok(());
        };
        if loads_unchanged(key, value) {
            let entry = Entry::at(variable.place.clone(), key.into(), Some(value.clone()));
            self.result.entries.push(entry);
            return Ok(());
        }
        let text = Zeroizing::new([key, "=", value.as_str(), "\n"].concat());
        let key_count = self.load(&variable.place, &variable.name, text.as_bytes())?;
        let backslashes = value.bytes().rev().take_while(|byte| *byte == b'\\');
        let problem = if key_count > 1 {
            several_lines(&variable.name)
        } else if backslashes.count() % 2 == 1 {
            trailing_backslash(&variable.name)
        } else if !value.is_ascii() {
            beyond_ascii(&variable.name)
        } else {
            return Ok(());
        };
        let note = problem.at(&variable.place);
        self.result.script_notes.push(note);
        Ok(())
    }

    /// Adds the entries that Java loads from the bytes of `source`, and returns their number.
    fn load(&mut self, place: &Place, source: &str, bytes: &[u8]) -> Result<usize, Diagnostic> {
        let pairs = load_with_lines(bytes)
            .map_err(|(_, error)| malformed_escape(&error, source).at(place))?;
        let count = pairs.len();
        let entry = |(_, key, value)| Entry::at(place.clone(), key, Some(Zeroizing::new(value)));
        self.result.entries.extend(pairs.into_iter().map(entry));
        Ok(count)
    }
}
