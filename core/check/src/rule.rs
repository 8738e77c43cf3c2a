//! The macro that declares the rules of `check`, and the formatting of their message arguments.
//!
//! To add a rule, declare it with [`declare_rules!`] in the file that has its logic, and list that
//! file in `registry.rs`. Then add an input to `tests/data/rules`, and run
//! `make reference`.

use alloc::string::ToString as _;
use core::fmt::Display;

use krabka_format_config::definitions::InvalidValue;
use krabka_format_config::finding::{ConfigProblem, Rule};
use krabka_format_config::mask::{Masked, Quoted};
use krabka_format_formatter::internal::diagnostics::Detail;
use krabka_format_formatter::internal::shown::Shown;

/// Declares the rules of a file. Each rule becomes a function that returns its [`ConfigProblem`].
///
/// | field | meaning |
/// |---|---|
/// | `name` | what users write after `--ignore` |
/// | `code` | the [`Code`](krabka_format_formatter::Code) of the rule's group |
/// | `severity` | a [`Severity`](krabka_format_config::finding::Severity) |
/// | `refuses` | optional: the [formats](krabka_format_config::finding::Refuses) that it refuses without `--strict` |
/// | `message` | what is wrong. If Kafka refuses the same input, begin with Kafka's message |
/// | `help` | optional: what to do. It is printed after the message and a space |
/// | `meaning` | optional: replaces a `message` that is unclear without values in `explain` |
/// | `advice` | what `explain` prints instead of `help`. A rule without a `help` needs it |
///
/// `message` and `help` are format strings. Each parameter is rendered through [`MessageArgument`].
/// No parameter may hold any part of a JAAS login entry.
macro_rules! declare_rules {
    ($(
        $(#[$attribute:meta])*
        $visibility:vis fn $function:ident($($parameter:ident: $kind:ty),* $(,)?) {
            name: $name:literal,
            code: $code:ident,
            severity: $severity:ident,
            $(refuses: $refuses:ident,)?
            message: $message:literal,
            $(help: $help:literal,)?
            $(meaning: $meaning:literal,)?
            $(advice: $advice:literal,)?
        }
    )+) => {
        $(
            $(#[$attribute])*
            $visibility fn $function($($parameter: $kind),*) -> krabka_format_config::finding::ConfigProblem {
                const RULE: krabka_format_config::finding::Rule =
                    $crate::rule::declare_rules!(@rule $name, $code, $severity $(, $refuses)?);
                krabka_format_config::finding::ConfigProblem::from_rule(&RULE, format_args!(
                    concat!($message $(, " ", $help)?),
                    $($parameter = $crate::rule::MessageArgument::render($parameter),)*
                ))
            }
        )+

        pub(crate) const DECLARED_RULES: &[krabka_format_config::finding::Rule] =
            &[$($crate::rule::declare_rules!(@rule $name, $code, $severity $(, $refuses)?)),+];

        pub(crate) const DECLARED_TEXTS: &[$crate::rule::RuleTexts] = &[$($crate::rule::RuleTexts {
            rule: $crate::rule::declare_rules!(@rule $name, $code, $severity $(, $refuses)?),
            help: concat!($($help)?),
            meaning: $crate::rule::declare_rules!(@first $($meaning)? $message),
            advice: $crate::rule::declare_rules!(@first $($advice)? $($help)?),
        }),+];
    };
    (@first $first:literal $($fallback:literal)?) => { $first };
    (@first) => { compile_error!("a rule needs `help` or `advice`") };
    (@rule $name:literal, $code:ident, $severity:ident) => {
        $crate::rule::declare_rules!(@rule $name, $code, $severity, NoFormat)
    };
    (@rule $name:literal, $code:ident, $severity:ident, $refuses:ident) => {
        krabka_format_config::finding::Rule::new(
            $name,
            krabka_format_formatter::Code::$code,
            krabka_format_config::finding::Severity::$severity,
            krabka_format_config::finding::Refuses::$refuses,
        )
    };
}

pub(crate) use declare_rules;

/// The texts of a rule, with their placeholders, for `explain`.
pub(crate) struct RuleTexts {
    pub(crate) rule: Rule,
    pub(crate) help: &'static str,
    pub(crate) meaning: &'static str,
    pub(crate) advice: &'static str,
}

/// Constant text for a message. It cannot come from the user's files, so it needs no masking.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct StaticText(pub(crate) &'static str);

/// A parameter of a rule's message. Anything that may come from the user's files is wrapped in
/// [`Quoted`], so that it can be redacted later.
pub(crate) trait MessageArgument {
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
