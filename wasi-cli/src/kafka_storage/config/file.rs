//! The values in a `server.properties`, as Kafka's `ConfigDef` and its providers make them.

use std::cell::RefCell;
use std::collections::BTreeMap;

use krabka_format_core::Code;
use krabka_format_core::filesystem::{ErrorKind, join};
use krabka_format_core::java::properties::{load, load_with_lines};
use krabka_format_core::shown::Shown;
use zeroize::Zeroizing;

use super::Fault;
use crate::form::InputFiles;
use crate::kafka_storage::Variables;
use crate::kafka_storage::dialect::Dialect;
use crate::kafka_storage::java::trim;
use crate::process::MOST_INPUT_BYTES;

const PROVIDERS: &str = "org.apache.kafka.common.config.provider.";

/// The keys of a file. Only the values that are asked for are resolved.
pub(in crate::kafka_storage) struct File<'a> {
    /// The line and the value of each key.
    entries: BTreeMap<String, (usize, Zeroizing<String>)>,
    bytes: Zeroizing<Vec<u8>>,
    files: &'a dyn InputFiles,
    variables: Variables<'a>,
    /// The Kafka that reads the file.
    pub(super) dialect: Dialect,
    /// The notes on how the file is understood.
    pub(in crate::kafka_storage) notes: RefCell<Vec<Fault>>,
}

impl<'a> File<'a> {
    pub(in crate::kafka_storage) fn read(
        path: &str,
        files: &'a dyn InputFiles,
        variables: Variables<'a>,
        dialect: Dialect,
    ) -> Result<Self, Fault> {
        let bytes = files
            .read_input_file(path, MOST_INPUT_BYTES)
            .map_err(|fault| {
                let text = match fault.kind {
                    ErrorKind::NotFound => {
                        format!("java.nio.file.NoSuchFileException: {}", Shown(path))
                    }
                    ErrorKind::FileTooLarge => format!(
                        "{} is longer than {} MiB",
                        Shown(path),
                        MOST_INPUT_BYTES >> 20
                    ),
                    _ => fault.clone().at(path).to_string(),
                };
                Fault::new(1, fault.code(), text)
            });
        let bytes = Zeroizing::new(bytes?);
        let front = &bytes[..];
        if front.starts_with(b"\xff\xfe")
            || front.starts_with(b"\xfe\xff")
            || front.iter().take(4).any(|byte| *byte == 0)
        {
            let text = format!(
                "{} is in UTF-16 or UTF-32, which Kafka cannot read: save it as ASCII",
                Shown(path)
            );
            return Err(Fault::new(1, Code::ServerProperties, text));
        }
        let entries = load_with_lines(&bytes).map_err(|(line, error)| {
            let text = format!("{error} In line {line}, write each \\ of a path as / or \\\\.");
            Fault::new(line, Code::ServerProperties, text)
        })?;
        let mut notes = Vec::new();
        if bytes.starts_with(b"\xef\xbb\xbf") {
            let text = "the file begins with a byte order mark, so Kafka does not see a key in its \
                        first line. Save it without the mark.";
            notes.push(Fault::new(1, Code::ValueAsTyped, text));
        }
        let entries = entries
            .into_iter()
            .map(|(line, key, value)| (key, (line, Zeroizing::new(value))));
        Ok(Self {
            entries: entries.collect(),
            bytes,
            files,
            variables,
            dialect,
            notes: notes.into(),
        })
    }

    /// Returns the line of a key, or else the first line.
    pub(in crate::kafka_storage) fn line(&self, key: &str) -> usize {
        self.entries.get(key).map_or(1, |(line, _)| *line)
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.entries.contains_key(key)
    }

    pub(super) fn fault(&self, key: &str, text: impl Into<String>) -> Fault {
        Fault::new(
            self.line(key),
            Code::ServerProperties,
            Shown(&text.into()).to_string(),
        )
    }

    pub(super) fn invalid(&self, key: &str, value: &str, why: &str) -> Fault {
        self.fault(
            key,
            format!("Invalid value {value} for configuration {key}: {why}"),
        )
    }

    pub(super) fn missing(key: &str) -> Fault {
        let text = format!("Missing required configuration \"{key}\" which has no default value.");
        Fault::new(1, Code::ServerProperties, text)
    }

    fn note(&self, key: &str, text: &str) {
        let note = Fault::new(self.line(key), Code::ValueAsTyped, format!("{key} {text}"));
        let mut notes = self.notes.borrow_mut();
        if !notes.contains(&note) {
            notes.push(note);
        }
    }

    pub(super) fn text(&self, key: &str) -> Result<Option<String>, Fault> {
        let Some((line, value)) = self.entries.get(key) else {
            return Ok(None);
        };
        let raw = self
            .bytes
            .split(|byte| *byte == b'\n')
            .nth(line - 1)
            .unwrap_or_default();
        let is_drive = |bytes: &[u8]| matches!(bytes, [b'=' | b',' | b' ' | b'"', b'A'..=b'Z' | b'a'..=b'z', b':', b'\\', next] if *next != b'\\');
        for (applies, text) in [
            (
                value.starts_with(['"', '\'']),
                "has quotation marks, which Kafka takes for a part of the value.",
            ),
            (
                value.contains(" #") || value.contains("\t#"),
                "has a comment behind its value, which Kafka takes for a part of the value.",
            ),
            (
                raw.windows(5).any(is_drive),
                "has a path of Windows, from which Kafka drops each \\. Write / or \\\\.",
            ),
            (
                !raw.is_ascii(),
                "has bytes beyond ASCII, which Kafka reads as ISO-8859-1. Write \\uXXXX.",
            ),
        ] {
            if applies {
                self.note(key, text);
            }
        }
        Ok(Some(trim(&self.resolve(key, value)?).into()))
    }

    /// Returns the items of a list. From Kafka 4.2 on, repeated ones are dropped.
    pub(super) fn list(&self, key: &str) -> Result<Option<Vec<String>>, Fault> {
        let Some(text) = self.text(key)? else {
            return Ok(None);
        };
        let mut seen = std::collections::BTreeSet::new();
        let keeps_repeated = !self.dialect.has_typed_lists();
        let items = text
            .split(',')
            .map(trim)
            .filter(|item| !text.is_empty() && (keeps_repeated || seen.insert(*item)));
        Ok(Some(items.map(Into::into).collect()))
    }

    /// Returns a list that may be missing, but that has no empty item, and is not empty. Before
    /// Kafka 4.2, empty items are dropped instead (`Csv.parseCsvList`).
    pub(super) fn filled_list(&self, key: &str) -> Result<Option<Vec<String>>, Fault> {
        let rest = match self.list(key)? {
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
        Err(self.fault(key, format!("Configuration '{key}' {rest}")))
    }

    pub(super) fn number(&self, key: &str) -> Result<Option<i32>, Fault> {
        let parse = |text: String| {
            text.parse()
                .map_err(|_| self.invalid(key, &text, "Not a number of type INT"))
        };
        self.text(key)?.map(parse).transpose()
    }

    pub(super) fn flag(&self, key: &str) -> Result<bool, Fault> {
        match self.text(key)? {
            Some(text) if text.eq_ignore_ascii_case("true") => Ok(true),
            Some(text) if !text.eq_ignore_ascii_case("false") => {
                Err(self.invalid(key, &text, "Expected value to be either true or false"))
            }
            _ => Ok(false),
        }
    }

    /// Replaces each `${PROVIDER:[PATH:]KEY}` that has a value (`ConfigTransformer`).
    fn resolve(&self, key: &str, value: &str) -> Result<String, Fault> {
        let (mut resolved, mut rest) = (String::new(), value);
        while let Some((before, after)) = rest.split_once("${")
            && let Some((variable, after)) = after.split_once('}')
        {
            let found = self.provide(key, variable)?;
            resolved.extend([before, &found.unwrap_or_else(|| format!("${{{variable}}}"))]);
            if resolved.len() > MOST_INPUT_BYTES {
                return Err(self.fault(
                    key,
                    format!("{key} is longer than {} MiB", MOST_INPUT_BYTES >> 20),
                ));
            }
            rest = after;
        }
        Ok(resolved + rest)
    }

    fn provide(&self, key: &str, variable: &str) -> Result<Option<String>, Fault> {
        let literal = |key: &str| self.entries.get(key).map(|(_, value)| trim(value));
        let Some((provider, rest)) = variable.split_once(':') else {
            return Ok(None);
        };
        let mut listed = literal("config.providers")
            .unwrap_or_default()
            .split(',')
            .map(trim);
        let class = literal(&format!("config.providers.{provider}.class"));
        let Some(class) = class.filter(|_| listed.any(|one| one == provider)) else {
            return Ok(None);
        };
        let limits = ["allowlist.pattern", "allowed.paths"]
            .map(|name| literal(&format!("config.providers.{provider}.param.{name}")));
        if limits.iter().flatten().any(|limit| *limit != ".*") {
            self.note(
                key,
                "is resolved without the allow list of its provider, which the broker applies.",
            );
        }
        let (path, name) = rest.split_once(':').unwrap_or(("", rest));
        let read = |path: &str| {
            self.files
                .read_input_file(path, MOST_INPUT_BYTES)
                .map(Zeroizing::new)
        };
        match class.strip_prefix(PROVIDERS) {
            Some("EnvVarConfigProvider") if path.is_empty() => Ok((self.variables)(name)),
            Some("EnvVarConfigProvider") => Err(self.fault(
                key,
                format!("Path is not supported for EnvVarConfigProvider, invalid value '{path}'"),
            )),
            Some("FileConfigProvider" | "DirectoryConfigProvider") if path.is_empty() => Ok(None),
            Some("FileConfigProvider") => {
                let mut pairs = read(path).ok().and_then(|bytes| load(&bytes).ok());
                let pairs = pairs.as_mut().ok_or_else(|| {
                    self.fault(key, format!("Could not read properties from file {path}"))
                })?;
                // This provider reads UTF-8.
                Ok(pairs.remove(name).map(|text| {
                    let bytes: Option<Vec<u8>> =
                        text.chars().map(|one| u8::try_from(one).ok()).collect();
                    bytes
                        .and_then(|bytes| String::from_utf8(bytes).ok())
                        .unwrap_or(text)
                }))
            }
            Some("DirectoryConfigProvider") => match read(&join(path, name)) {
                Ok(bytes) if !name.contains('/') => {
                    Ok(Some(String::from_utf8_lossy(&bytes).into()))
                }
                Err(fault)
                    if !matches!(
                        fault.kind,
                        ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::IsADirectory
                    ) =>
                {
                    Err(self.fault(key, fault.at(join(path, name)).to_string()))
                }
                _ => Ok(None),
            },
            _ => Err(self.fault(
                key,
                format!(
                    "{key} needs the config provider {class}, but only Kafka's providers for the \
                 environment, files and directories work without a JVM."
                ),
            ).only_ours()),
        }
    }
}
