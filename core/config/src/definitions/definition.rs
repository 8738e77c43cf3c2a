//! The definition of a configuration key: its type, default and validator. Values are parsed as by
//! `ConfigDef.parseType`.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::internal::java::number::{parse_i16, parse_i32};
use krabka_format_formatter::internal::java::text::trim;
use krabka_format_formatter::internal::key_table::KeyRow;
use krabka_format_formatter::internal::shown::{Refused, Shown};

use super::double::parse_f64;
use super::validator::{Validator, Value, Violation};

/// A value that a release refuses. The message is Kafka's, with control characters escaped.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(&|value| Shown(value).to_string()))]
pub struct InvalidValue {
    key: &'static str,
    violation: Violation,
}

impl InvalidValue {
    /// Returns Kafka's message, with the value escaped by `quote`.
    pub fn message(&self, quote: &dyn Fn(&str) -> String) -> String {
        // After a trailing backslash, the value includes the next line, which may hold a password.
        let quoted = |value: &str| quote(&Refused(value).to_string());
        let (value, reason) = match &self.violation {
            Violation::Value { value, reason } => (value, reason.clone()),
            Violation::Version(value) => (
                value,
                format!("Version {} is not a valid version", quoted(value)),
            ),
            Violation::List(reason) => return format!("Configuration '{}' {reason}", self.key),
        };
        format!(
            "Invalid value {} for configuration {}: {reason}",
            quoted(value),
            self.key
        )
    }
}

/// A type of `ConfigDef`. It is displayed as Kafka names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
enum Type {
    #[display("BOOLEAN")]
    Boolean,
    #[display("SHORT")]
    Short,
    #[display("INT")]
    Int,
    #[display("LONG")]
    Long,
    #[display("DOUBLE")]
    Double,
    #[display("STRING")]
    Text,
    #[display("LIST")]
    List,
    #[display("CLASS")]
    Class,
    #[display("PASSWORD")]
    Password,
}

impl Type {
    fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "BOOLEAN" => Self::Boolean,
            "SHORT" => Self::Short,
            "INT" => Self::Int,
            "LONG" => Self::Long,
            "DOUBLE" => Self::Double,
            "STRING" => Self::Text,
            "LIST" => Self::List,
            "CLASS" => Self::Class,
            "PASSWORD" => Self::Password,
            _ => return None,
        })
    }

    fn parse(self, text: &str) -> Option<Value<'_>> {
        match self {
            Self::Boolean => {
                let is_word = |word| text.eq_ignore_ascii_case(word);
                (is_word("true") || is_word("false")).then_some(Value::Text(text))
            }
            Self::Short => parse_i16(text).map(i64::from).map(Value::Integer),
            Self::Int => parse_i32(text).map(i64::from).map(Value::Integer),
            Self::Long => text.parse().ok().map(Value::Integer),
            Self::Double => parse_f64(text).map(Value::Double),
            Self::List if text.is_empty() => Some(Value::List(Vec::new())),
            Self::List => Some(Value::List(text.split(',').map(trim).collect())),
            Self::Text | Self::Class | Self::Password => Some(Value::Text(text)),
        }
    }
}

/// The definition of a key in one release.
#[derive(Debug, Clone, Copy)]
pub struct Definition {
    key: &'static str,
    value_type: Type,
    default: &'static str,
    validator: Validator,
}

impl Definition {
    pub(super) fn from_row(row: &KeyRow) -> Option<Self> {
        Some(Self {
            key: row.key,
            value_type: Type::from_name(row.value_type)?,
            default: row.default,
            validator: Validator::from_name(row.validator, row.arguments)?,
        })
    }

    /// Returns the default, as it would be written in a properties file.
    pub fn default(self) -> Option<&'static str> {
        Some(self.default).filter(|default| *default != "null")
    }

    /// Returns whether the value is a secret, which no message may show.
    pub fn is_secret(self) -> bool {
        self.value_type == Type::Password
    }

    /// Returns whether the value is a class name. Kafka loads the class while it parses the key.
    pub fn is_class(self) -> bool {
        self.value_type == Type::Class
    }

    /// Returns whether [`Self::check`] accepts every value.
    pub fn accepts_any_text(self) -> bool {
        let is_text = matches!(self.value_type, Type::Text | Type::List | Type::Class);
        self.is_secret() || (is_text && matches!(self.validator, Validator::Any))
    }

    /// Checks a value as `ConfigDef.parse` does, but loads no class.
    ///
    /// # Errors
    /// If the value has the wrong type, or the key's validator rejects it.
    pub fn check(self, text: &str) -> Result<(), InvalidValue> {
        if self.accepts_any_text() {
            return Ok(());
        }
        let key = self.key;
        let violation = match self.value_type.parse(trim(text)) {
            Some(value) => self.validator.validate(key, &value).err(),
            None => Some(self.wrong_type(text)),
        };
        violation.map_or(Ok(()), |violation| Err(InvalidValue { key, violation }))
    }

    fn wrong_type(self, text: &str) -> Violation {
        let reason = match self.value_type {
            Type::Boolean => "Expected value to be either true or false".to_string(),
            number => format!("Not a number of type {number}"),
        };
        Violation::invalid_value(text, reason)
    }
}
