//! Reads the TOML file of krabka's `--config-file`.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// The keys that affect neither whether the node starts, nor where its data is.
const HARMLESS_KEYS: [&str; 3] = ["auto_join", "inter_broker_listener_name", "rack"];

/// The keys that are compared with the format.
#[derive(Default)]
pub(super) struct ConfigFile {
    pub(super) broker_id: Option<i32>,
    pub(super) log_dir: Option<String>,
    pub(super) metadata_log_dir: Option<String>,
    pub(super) extra_log_dirs: Vec<String>,
    pub(super) voters: Vec<String>,
    pub(super) bootstrap_servers: Vec<String>,
    pub(super) roles: Vec<String>,
    pub(super) has_listeners: bool,
    /// The other top-level keys.
    pub(super) unchecked_keys: Vec<String>,
}

/// Why krabka refuses a file. The reason has none of its text, which may be a secret.
pub(super) struct InvalidFile {
    /// The number of the line, from 1.
    pub(super) line: usize,
    pub(super) reason: String,
}

/// A value of the wrong type.
struct WrongType {
    span: Range<usize>,
    expected: &'static str,
}

type Value<'a> = Spanned<DeValue<'a>>;

impl ConfigFile {
    pub(super) fn parse(text: &str) -> Result<Self, InvalidFile> {
        let invalid = |span: Option<Range<usize>>, reason| {
            let before = span.and_then(|span| text.get(..span.start));
            let line = before.unwrap_or_default().split('\n').count();
            InvalidFile { line, reason }
        };
        let table = DeTable::parse(text).map_err(|it| invalid(it.span(), it.message().into()))?;
        let mut file = Self::default();
        for (key, value) in table.get_ref() {
            file.set(key.get_ref(), value)
                .map_err(|it| invalid(Some(it.span), ["expected ", it.expected].concat()))?;
        }
        Ok(file)
    }

    fn set(&mut self, key: &str, value: &Value<'_>) -> Result<(), WrongType> {
        match key {
            "broker_id" => {
                let integer = value.get_ref().as_integer();
                let id = integer.and_then(|it| i32::from_str_radix(it.as_str(), it.radix()).ok());
                self.broker_id = Some(require(id, value, "a node id, without quotes")?);
            }
            "log_dir" => self.log_dir = Some(string(value)?),
            "metadata_log_dir" => self.metadata_log_dir = Some(string(value)?),
            "extra_log_dirs" => self.extra_log_dirs = strings(value)?,
            "controller_quorum_voters" => self.voters = strings(value)?,
            "bootstrap_servers" => self.bootstrap_servers = strings(value)?,
            "process" => {
                let table = require(value.get_ref().as_table(), value, "a table")?;
                self.roles = table
                    .get("roles")
                    .map(strings)
                    .transpose()?
                    .unwrap_or_default();
            }
            _ if HARMLESS_KEYS.contains(&key) => {}
            _ => {
                self.has_listeners |= key == "listeners";
                self.unchecked_keys.push(key.into());
            }
        }
        Ok(())
    }
}

fn require<T>(found: Option<T>, value: &Value<'_>, expected: &'static str) -> Result<T, WrongType> {
    let span = value.span();
    found.ok_or(WrongType { span, expected })
}

fn string(value: &Value<'_>) -> Result<String, WrongType> {
    require(
        value.get_ref().as_str().map(String::from),
        value,
        "a string",
    )
}

fn strings(value: &Value<'_>) -> Result<Vec<String>, WrongType> {
    let items = require(value.get_ref().as_array(), value, "an array of strings")?;
    items.iter().map(string).collect()
}
