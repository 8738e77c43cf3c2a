//! The validators of `ConfigDef`, which check a value that has the right type.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt::{self, Display};

use crate::java::double;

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
    /// Compares a number with a bound. An empty bound, and `NaN`, have no order.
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

/// The forms of Kafka's messages.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Fault {
    Value { value: String, why: String },
    Version(String),
    List(String),
}

impl Fault {
    pub(super) fn of(value: impl Display, why: String) -> Self {
        let value = value.to_string();
        Self::Value { value, why }
    }
}

/// Allowed words, with commas between them. They are displayed with a blank behind each comma.
#[derive(Debug, Clone, Copy, derive_more::Display)]
#[display("{}", _0.replace(',', ", "))]
pub(super) struct Words(&'static str);

impl Words {
    fn contains(self, text: &str) -> bool {
        self.0.split(',').any(|word| word == text)
    }

    fn require(self, text: &str) -> Result<(), Fault> {
        if self.contains(text) {
            return Ok(());
        }
        Err(Fault::of(text, format!("String must be one of: {self}")))
    }
}

/// A validator. `tests/kafka/java/Definitions.java` gives each of Kafka's its name in the table.
#[derive(Debug, Clone, Copy)]
pub(super) enum Check {
    Any,
    /// `Range`. A bound that is missing is empty.
    Range {
        least: &'static str,
        most: &'static str,
    },
    /// The levels of gzip (`CompressionType.levelValidator`).
    RangeOr {
        least: &'static str,
        most: &'static str,
        other: &'static str,
    },
    /// The sizes of thread pools in `RemoteLogManagerConfig` of Kafka 3.9.
    PositiveOr(&'static str),
    /// `ValidString`.
    Word(Words),
    /// `CaseInsensitiveValidString`. The words are in upper case.
    WordInAnyCase(Words),
    /// `NonEmptyString`.
    NotEmpty,
    /// `ValidList` before Kafka 4.2.
    Words(Words),
    /// `ValidList` from Kafka 4.2 on. Without words, each item is allowed that is not empty.
    Items {
        words: Words,
        may_be_empty: bool,
    },
    /// `ThrottledReplicaListValidator`.
    Replicas,
    /// `MetadataVersionValidator`.
    Version(Words),
}

impl Check {
    pub(super) fn named(name: &str, arguments: &'static str) -> Option<Self> {
        let (words, mut bounds) = (Words(arguments), arguments.split(','));
        Some(match name {
            // The voters and the bootstrap servers have their parsers in `krabka-format-check`.
            "any" | "quorum" => Self::Any,
            "range" => Self::Range {
                least: bounds.next()?,
                most: bounds.next()?,
            },
            "range-or" => Self::RangeOr {
                least: bounds.next()?,
                most: bounds.next()?,
                other: bounds.next()?,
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

    pub(super) fn apply(self, key: &str, value: &Value<'_>) -> Result<(), Fault> {
        let text = value.to_string();
        let why = match self {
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
            Self::Range { least, .. } if value.is_below(least) => {
                format!("Value must be at least {least}")
            }
            Self::Range { most, .. } if value.is_above(most) => {
                format!("Value must be no more than {most}")
            }
            Self::RangeOr { least, most, other }
                if text != other && (value.is_below(least) || value.is_above(most)) =>
            {
                format!("Value must be between {least} and {most} or equal to {other}")
            }
            Self::PositiveOr(other) if text != other && value.is_below("1") => {
                format!("Value can be {other} or greater than 0")
            }
            Self::WordInAnyCase(words) if !words.contains(&text.to_uppercase()) => {
                format!("String must be one of (case insensitive): {words}")
            }
            Self::NotEmpty if text.is_empty() => "String must be non-empty".into(),
            Self::Replicas if !are_replicas(value.items()) => format!(
                "{key} must be the literal '*' or a list of replicas in the following format: \
                 [partitionId]:[brokerId],[partitionId]:[brokerId],..."
            ),
            Self::Version(versions) if !versions.contains(&version_name(&text)) => {
                return Err(Fault::Version(text));
            }
            _ => return Ok(()),
        };
        Err(Fault::of(text, why))
    }
}

fn check_items(items: &[&str], words: Words, may_be_empty: bool) -> Result<(), Fault> {
    let is_free = words.0.is_empty();
    if items.is_empty() && !may_be_empty {
        let valid = if is_free {
            "any non-empty value".into()
        } else {
            format!("[{words}]")
        };
        return Err(Fault::List(format!(
            "must not be empty. Valid values include: {valid}"
        )));
    }
    items.iter().try_for_each(|item| match *item {
        "" => Err(Fault::List("values must not be empty.".into())),
        _ if is_free => Ok(()),
        item => words.require(item),
    })
}

fn are_replicas(items: &[&str]) -> bool {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let is_replica = |item: &&str| match item.split_once(':') {
        Some((partition, broker)) => is_number(partition) && is_number(broker),
        None => item.is_empty(),
    };
    items.iter().all(is_replica) || items.concat() == "*"
}

/// Drops the number of the patch: `2.8.1` is `2.8`, and `0.10.2.1` is `0.10.2`
/// (`MetadataVersion.fromVersionString`).
fn version_name(text: &str) -> String {
    let kept = if text.starts_with("0.") { 3 } else { 2 };
    let parts: Vec<&str> = text.trim_end_matches('.').split('.').collect();
    match parts.split_at_checked(kept) {
        Some((name, [_, ..])) => name.join("."),
        _ => text.into(),
    }
}
