//! The validators of `ConfigDef`, which check a value that has the right type.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt::{self, Display};

use krabka_format_formatter::internal::java::double;

/// A parsed value. It is displayed as Java prints it.
#[derive(Debug)]
pub(super) enum Value<'a> {
    Integer(i64),
    Double(f64),
    Text(&'a str),
    List(Vec<&'a str>),
}

impl Display for Value<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Integer(number) => number.fmt(f),
            Self::Double(number) => {
                let mut text = String::new();
                double::write(&mut text, *number);
                text.fmt(f)
            }
            Self::Text(text) => text.fmt(f),
            Self::List(items) => write!(f, "[{}]", items.join(", ")),
        }
    }
}

impl Value<'_> {
    /// Compares a number with a bound. Returns `None` for an empty bound, `NaN` or a non-number.
    fn compare(&self, bound: &str) -> Option<Ordering> {
        match self {
            Self::Integer(number) => Some(number.cmp(&bound.parse().ok()?)),
            Self::Double(number) => number.partial_cmp(&bound.parse().ok()?),
            Self::Text(_) | Self::List(_) => None,
        }
    }

    fn is_below(&self, bound: &str) -> bool {
        self.compare(bound).is_some_and(Ordering::is_lt)
    }

    fn is_above(&self, bound: &str) -> bool {
        self.compare(bound).is_some_and(Ordering::is_gt)
    }

    fn items(&self) -> &[&str] {
        match self {
            Self::List(items) => items,
            _ => &[],
        }
    }
}

/// The reason why a value is invalid. Each variant has its own message template in Kafka.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Violation {
    Value { value: String, reason: String },
    Version(String),
    List(String),
}

impl Violation {
    pub(super) fn invalid_value(value: impl Display, reason: String) -> Self {
        let value = value.to_string();
        Self::Value { value, reason }
    }
}

/// A comma-separated list of allowed words. `Display` adds a space after each comma.
#[derive(Debug, Clone, Copy, derive_more::Display)]
#[display("{}", _0.replace(',', ", "))]
pub(super) struct Words(&'static str);

impl Words {
    fn contains(self, text: &str) -> bool {
        self.0.split(',').any(|word| word == text)
    }

    fn require(self, text: &str) -> Result<(), Violation> {
        if self.contains(text) {
            return Ok(());
        }
        Err(Violation::invalid_value(
            text,
            format!("String must be one of: {self}"),
        ))
    }
}

/// One of Kafka's validators. `tests/kafka/java/Definitions.java` assigns the names that they have
/// in the key table.
#[derive(Debug, Clone, Copy)]
pub(super) enum Validator {
    Any,
    /// `Range`. An empty bound means no limit.
    Range {
        min: &'static str,
        max: &'static str,
    },
    /// A range, or one special value: gzip levels (`CompressionType.levelValidator`).
    RangeOr {
        min: &'static str,
        max: &'static str,
        special: &'static str,
    },
    /// A positive number, or one special value: thread pool sizes in Kafka 3.9's
    /// `RemoteLogManagerConfig`.
    PositiveOr(&'static str),
    /// `ValidString`.
    Word(Words),
    /// `CaseInsensitiveValidString`. The words are in upper case.
    WordInAnyCase(Words),
    /// `NonEmptyString`.
    NotEmpty,
    /// `ValidList` before Kafka 4.2.
    Words(Words),
    /// `ValidList` since Kafka 4.2. If `words` is empty, any non-empty item is allowed.
    Items {
        words: Words,
        may_be_empty: bool,
    },
    /// `ThrottledReplicaListValidator`.
    Replicas,
    /// `MetadataVersionValidator`.
    Version(Words),
}

impl Validator {
    pub(super) fn from_name(name: &str, arguments: &'static str) -> Option<Self> {
        let words = Words(arguments);
        let mut bounds = arguments.split(',');
        Some(match name {
            // `krabka-format-check` validates the voters and bootstrap servers itself.
            "any" | "quorum" => Self::Any,
            "range" => Self::Range {
                min: bounds.next()?,
                max: bounds.next()?,
            },
            "range-or" => Self::RangeOr {
                min: bounds.next()?,
                max: bounds.next()?,
                special: bounds.next()?,
            },
            "positive-or" => Self::PositiveOr(arguments),
            "word" => Self::Word(words),
            "word-in-any-case" => Self::WordInAnyCase(words),
            "not-empty" => Self::NotEmpty,
            "words" => Self::Words(words),
            "items" | "some-items" => Self::Items {
                words,
                may_be_empty: name == "items",
            },
            "replicas" => Self::Replicas,
            "version" => Self::Version(words),
            _ => return None,
        })
    }

    pub(super) fn validate(self, key: &str, value: &Value<'_>) -> Result<(), Violation> {
        let text = value.to_string();
        let reason = match self {
            Self::Word(words) => return words.require(&text),
            Self::Words(words) => {
                return value
                    .items()
                    .iter()
                    .try_for_each(|item| words.require(item));
            }
            Self::Items {
                words,
                may_be_empty,
            } => {
                return check_items(value.items(), words, may_be_empty);
            }
            Self::Range { min, .. } if value.is_below(min) => {
                format!("Value must be at least {min}")
            }
            Self::Range { max, .. } if value.is_above(max) => {
                format!("Value must be no more than {max}")
            }
            Self::RangeOr { min, max, special }
                if text != special && (value.is_below(min) || value.is_above(max)) =>
            {
                format!("Value must be between {min} and {max} or equal to {special}")
            }
            Self::PositiveOr(special) if text != special && value.is_below("1") => {
                format!("Value can be {special} or greater than 0")
            }
            Self::WordInAnyCase(words) if !words.contains(&text.to_uppercase()) => {
                format!("String must be one of (case insensitive): {words}")
            }
            Self::NotEmpty if text.is_empty() => "String must be non-empty".into(),
            Self::Replicas if !is_replica_list(value.items()) => format!(
                "{key} must be the literal '*' or a list of replicas in the following format: \
                 [partitionId]:[brokerId],[partitionId]:[brokerId],..."
            ),
            Self::Version(versions) if !versions.contains(&version_name(&text)) => {
                return Err(Violation::Version(text));
            }
            _ => return Ok(()),
        };
        Err(Violation::invalid_value(text, reason))
    }
}

fn check_items(items: &[&str], words: Words, may_be_empty: bool) -> Result<(), Violation> {
    let allows_any_word = words.0.is_empty();
    if items.is_empty() && !may_be_empty {
        let valid = if allows_any_word {
            "any non-empty value".into()
        } else {
            format!("[{words}]")
        };
        return Err(Violation::List(format!(
            "must not be empty. Valid values include: {valid}"
        )));
    }
    items.iter().try_for_each(|item| match *item {
        "" => Err(Violation::List("values must not be empty.".into())),
        _ if allows_any_word => Ok(()),
        item => words.require(item),
    })
}

fn is_replica_list(items: &[&str]) -> bool {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let is_replica = |item: &&str| match item.split_once(':') {
        Some((partition, broker)) => is_number(partition) && is_number(broker),
        None => item.is_empty(),
    };
    items.iter().all(is_replica) || items.concat() == "*"
}

/// Drops the patch number: `2.8.1` becomes `2.8`, and `0.10.2.1` becomes `0.10.2`
/// (`MetadataVersion.fromVersionString`).
fn version_name(text: &str) -> String {
    let significant_parts = if text.starts_with("0.") { 3 } else { 2 };
    let parts: Vec<&str> = text.trim_end_matches('.').split('.').collect();
    match parts.split_at_checked(significant_parts) {
        Some((name, [_, ..])) => name.join("."),
        _ => text.into(),
    }
}
