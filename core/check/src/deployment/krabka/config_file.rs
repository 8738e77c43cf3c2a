//! Reads the TOML file of krabka's `--config-file`.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::ops::Range;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::syntax::Syntax;

/// The keys that are checked. A value may have a placeholder.
#[derive(Default)]
pub(super) struct ConfigFile {
    pub(super) broker_id: Option<String>,
    pub(super) log_dir: Option<String>,
    pub(super) metadata_log_dir: Option<String>,
    pub(super) extra_log_dirs: Vec<String>,
    pub(super) voters: Vec<String>,
    pub(super) bootstrap_servers: Vec<String>,
    pub(super) roles: Vec<String>,
    pub(super) listeners: Vec<Listener>,
    pub(super) inter_broker_listener: Option<String>,
    /// The top-level keys whose values have a placeholder.
    pub(super) templated_keys: Vec<String>,
    /// The other top-level keys.
    pub(super) unchecked_keys: Vec<String>,
}

/// An entry of `[[listeners]]`.
pub(super) struct Listener {
    pub(super) name: String,
    pub(super) bind_address: String,
}

/// Returns whether a CI pipeline may still change a text.
pub(super) fn has_placeholder(text: &str) -> bool {
    text.contains("${") || text.contains("{{")
}

fn value_has_placeholder(value: &Value<'_>) -> bool {
    match value.get_ref() {
        DeValue::String(text) => has_placeholder(text),
        DeValue::Array(items) => items.iter().any(value_has_placeholder),
        DeValue::Table(table) => table.values().any(value_has_placeholder),
        DeValue::Integer(_) | DeValue::Float(_) | DeValue::Boolean(_) | DeValue::Datetime(_) => {
            false
        }
    }
}

/// Why krabka refuses a file. The reason has none of its text, which may be a secret.
pub(super) struct InvalidFile {
    /// The number of the line, from 1.
    pub(super) line: usize,
    pub(super) reason: String,
    /// True if the file is no TOML at all.
    pub(super) is_syntax_error: bool,
}

/// A value of the wrong type or form.
struct WrongType {
    span: Range<usize>,
    expected: &'static str,
}

type Value<'a> = Spanned<DeValue<'a>>;

impl ConfigFile {
    pub(super) fn parse(text: &str) -> Result<Self, InvalidFile> {
        let invalid = |span: Option<Range<usize>>, reason, is_syntax_error| {
            let before = span.and_then(|span| text.get(..span.start));
            let line = before.unwrap_or_default().split('\n').count();
            InvalidFile {
                line,
                reason,
                is_syntax_error,
            }
        };
        let table =
            DeTable::parse(text).map_err(|it| invalid(it.span(), it.message().into(), true))?;
        let mut file = Self::default();
        for (key, value) in table.get_ref() {
            file.set(key.get_ref(), value)
                .map_err(|it| invalid(Some(it.span), ["expected ", it.expected].concat(), false))?;
            if value_has_placeholder(value)
                && file
                    .unchecked_keys
                    .last()
                    .is_none_or(|last| last != key.get_ref())
            {
                file.templated_keys.push(key.get_ref().as_ref().into());
            }
        }
        Ok(file)
    }

    fn set(&mut self, key: &str, value: &Value<'_>) -> Result<(), WrongType> {
        match key {
            "broker_id" => {
                let integer = value.get_ref().as_integer();
                let id = integer.and_then(|it| i32::from_str_radix(it.as_str(), it.radix()).ok());
                let id = id.filter(|id| *id >= 0);
                self.broker_id = Some(require(id, value, "a node id, without quotes")?.to_string());
            }
            "log_dir" => self.log_dir = Some(string(value)?),
            "metadata_log_dir" => self.metadata_log_dir = Some(string(value)?),
            "extra_log_dirs" => self.extra_log_dirs = strings(value)?,
            "controller_quorum_voters" => self.voters = list_of(Syntax::Voters, value)?,
            "bootstrap_servers" => self.bootstrap_servers = list_of(Syntax::Servers, value)?,
            "process" => {
                let table = value.get_ref().as_table();
                let table = table.filter(|table| table.keys().all(|key| key.get_ref() == "roles"));
                if let Some(roles) = require(table, value, "a table with only roles")?.get("roles")
                {
                    self.roles = list_of(Syntax::Roles, roles)?;
                }
            }
            "inter_broker_listener_name" => self.inter_broker_listener = Some(string(value)?),
            // These affect neither whether the node starts, nor where its data is.
            "auto_join" => {
                require(
                    value.get_ref().as_bool(),
                    value,
                    Syntax::Boolean.description(),
                )?;
            }
            "rack" => drop(string(value)?),
            _ => {
                if key == "listeners" {
                    let tables = require(value.get_ref().as_array(), value, "[[listeners]]")?;
                    self.listeners = tables.iter().map(listener).collect::<Result<_, _>>()?;
                }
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

fn string_of(syntax: Syntax, value: &Value<'_>) -> Result<String, WrongType> {
    let text = Some(string(value)?).filter(|text| has_placeholder(text) || syntax.accepts(text));
    require(text, value, syntax.description())
}

fn list_of(syntax: Syntax, value: &Value<'_>) -> Result<Vec<String>, WrongType> {
    let items = require(value.get_ref().as_array(), value, "an array of strings")?;
    items.iter().map(|item| string_of(syntax, item)).collect()
}

fn listener(value: &Value<'_>) -> Result<Listener, WrongType> {
    const EXPECTED: &str = "a listener with name, bind_addr, advertised and protocol";
    let table = require(value.get_ref().as_table(), value, EXPECTED)?;
    let field = |key: &str| require(table.get(key), value, EXPECTED);
    string(field("advertised")?)?;
    string_of(Syntax::Protocol, field("protocol")?)?;
    Ok(Listener {
        name: string(field("name")?)?,
        bind_address: string_of(Syntax::BindAddress, field("bind_addr")?)?,
    })
}
