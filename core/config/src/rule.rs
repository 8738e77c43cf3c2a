//! The macro that declares the rules of `check`, and the formatting of their message arguments.
//!
//! To add a rule, declare it with [`declare_rules!`] in the file that has its logic, and list that
//! file in its crate's `registry.rs`. Then add an input to `tests/data/rules`, and run
//! `make reference`.

use alloc::string::{String, ToString as _};
use core::fmt::Display;

use krabka_format_formatter::internal::diagnostics::Detail;
use krabka_format_formatter::internal::shown::Shown;

use crate::definitions::InvalidValue;
use crate::finding::{ConfigProblem, Rule};
use crate::mask::{Masked, Quoted};

/// Declares the rules of a file. Each rule becomes a function that returns its [`ConfigProblem`].
///
/// | field | meaning |
/// |---|---|
/// | `name` | what users write after `--ignore` |
/// | `code` | the [`Code`](krabka_format_formatter::Code) of the rule's group |
/// | `severity` | a [`Severity`](crate::finding::Severity) |
/// | `in_format` | optional: its [effect](crate::finding::InFormat) on `kafka-storage format` |
/// | `message` | what is wrong. If Kafka refuses the same input, begin with Kafka's message |
/// | `help` | optional: what to do. It is printed after the message and a space |
/// | `meaning` | optional: replaces a `message` that is unclear without values in `explain` |
/// | `advice` | what `explain` prints instead of `help`. A rule without a `help` needs it |
///
/// `message` and `help` are format strings. Each parameter is rendered through [`MessageArgument`].
/// No parameter may hold any part of a JAAS login entry.
#[macro_export]
macro_rules! declare_rules {
    ($(
        $(#[$attribute:meta])*
        $visibility:vis fn $function:ident($($parameter:ident: $kind:ty),* $(,)?) {
            name: $name:literal,
            code: $code:ident,
            severity: $severity:ident,
            $(in_format: $in_format:ident,)?
            message: $message:literal,
            $(help: $help:literal,)?
            $(meaning: $meaning:literal,)?
            $(advice: $advice:literal,)?
        }
    )+) => {
        $(
            $(#[$attribute])*
            $visibility fn $function($($parameter: $kind),*) -> $crate::finding::ConfigProblem {
                const RULE: $crate::finding::Rule =
                    $crate::rule::declare_rules!(@rule $name, $code, $severity $(, $in_format)?);
                $crate::finding::ConfigProblem::from_rule(&RULE, format_args!(
                    concat!($message $(, " ", $help)?),
                    $($parameter = $crate::rule::MessageArgument::render($parameter),)*
                ))
            }
        )+

        pub(crate) const DECLARED_RULES: &[$crate::finding::Rule] =
            &[$($crate::rule::declare_rules!(@rule $name, $code, $severity $(, $in_format)?)),+];

        pub(crate) const DECLARED_TEXTS: &[$crate::rule::RuleTexts] = &[$($crate::rule::RuleTexts {
            rule: $crate::rule::declare_rules!(@rule $name, $code, $severity $(, $in_format)?),
            help: concat!($($help)?),
            meaning: $crate::rule::declare_rules!(@first $($meaning)? $message),
            advice: $crate::rule::declare_rules!(@first $($advice)? $($help)?),
        }),+];
    };
    (@first $first:literal $($fallback:literal)?) => { $first };
    (@first) => { compile_error!("a rule needs `help` or `advice`") };
    (@rule $name:literal, $code:ident, $severity:ident) => {
        $crate::rule::declare_rules!(@rule $name, $code, $severity, BySeverity)
    };
    (@rule $name:literal, $code:ident, $severity:ident, $in_format:ident) => {
        $crate::finding::Rule::new(
            $name,
            krabka_format_formatter::Code::$code,
            $crate::finding::Severity::$severity,
            $crate::finding::InFormat::$in_format,
        )
    };
}

/// Collects the rules of each module.
///
/// `RULE_TEXTS` holds a second copy of every message. Only explanations, hints and reference pages
/// read it, so that the linker can drop it from a program without them.
#[macro_export]
macro_rules! register {
    ($($($module:ident)::+,)+) => {
        pub const RULES: &[&[$crate::finding::Rule]] = &[$($($module)::+::DECLARED_RULES),+];
        pub const RULE_TEXTS: &[&[$crate::rule::RuleTexts]] = &[$($($module)::+::DECLARED_TEXTS),+];
    };
}

pub use {declare_rules, register};

/// The texts of a rule, with their placeholders, for `explain`.
#[derive(Debug)]
pub struct RuleTexts {
    pub rule: Rule,
    pub help: &'static str,
    pub meaning: &'static str,
    pub advice: &'static str,
}

impl RuleTexts {
    /// Returns the rule's advice, unless its message includes a help text.
    pub fn unprinted_advice(&self) -> Option<String> {
        self.help
            .is_empty()
            .then(|| with_readable_placeholders(self.advice))
    }
}

/// Turns `{host}` in a format string into `<host>`, and a doubled brace into a single one.
pub fn with_readable_placeholders(template: &str) -> String {
    let mut text = String::new();
    let mut characters = template.chars().peekable();
    while let Some(character) = characters.next() {
        text.push(match character {
            '{' | '}' if characters.next_if_eq(&character).is_some() => character,
            '{' => '<',
            '}' => '>',
            _ => character,
        });
    }
    text
}

/// Constant text for a message. It cannot come from the user's files, so it needs no masking.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StaticText(pub &'static str);

/// A parameter of a rule's message. Anything that may come from the user's files is wrapped in
/// [`Quoted`], so that it can be redacted later.
pub trait MessageArgument {
    fn render(self) -> impl Display;
}

/// Any string may come from a file, so it is masked.
impl MessageArgument for &str {
    fn render(self) -> impl Display {
        Quoted(Masked(self))
    }
}

impl MessageArgument for StaticText {
    fn render(self) -> impl Display {
        self.0
    }
}

impl MessageArgument for &ConfigProblem {
    fn render(self) -> impl Display {
        self.quoting()
    }
}

/// A location, an id or an error. The caller must already have masked any secret in it.
impl MessageArgument for Detail<'_> {
    fn render(self) -> impl Display {
        Quoted(Shown(&self.to_string()).to_string())
    }
}

impl MessageArgument for &InvalidValue {
    fn render(self) -> impl Display {
        self.message(&|value| Quoted(Shown(value)).to_string())
    }
}

macro_rules! impl_for_numbers {
    ($($number:ty),+) => {
        $(impl MessageArgument for $number {
            fn render(self) -> impl Display {
                Quoted(self)
            }
        })+
    };
}

impl_for_numbers!(i16, u16, i32, i64, usize);
