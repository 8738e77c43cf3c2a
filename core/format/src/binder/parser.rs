//! Fills the [`FormatArguments`] from the flags and the environment variables.
//!
//! A *rerun* is a run with `--ignore-formatted` on a formatted node. It may not need a value, so an
//! invalid one is *deferred*: it becomes an error if the run needs it, and a note otherwise.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::error::Error;

use crate::flags::mistakes::{KnownFlags, Swallowed, may_have_mistake};
use crate::flags::{Command, Flag, FormatArguments, InvalidArgument, Value};
use crate::format::consent::{IGNORE_VARIABLE, parse_ignore_variable};
use crate::format::deferred::NeededFor;
use crate::format::notes::note_on_product;
use crate::java::properties::LAST_SECOND;
use crate::shown::Shown;

/// The variable with the time to store in the files.
pub const SOURCE_DATE_VARIABLE: &str = "SOURCE_DATE_EPOCH";

/// The variable with which a test makes a run fail after it has written the file of this name.
pub const FAIL_AFTER_VARIABLE: &str = "KRABKA_FORMAT_FAIL_AFTER";

/// The most invalid values of one flag that a rerun reports. Each message scans the whole command line
/// for secrets, and a further error would not change the result.
const MAX_ERRORS_OF_FLAG: usize = 10;

/// The reason why a value is invalid.
pub type Cause = Box<dyn Error + Send + Sync>;

/// A command line in our syntax, or in Kafka's.
pub trait Syntax {
    /// Returns the command, which decides what the flags are.
    fn command(&self) -> Command;

    /// Returns each flag with its value, which is empty for a switch.
    fn flags(&self) -> Vec<(Flag, &str)>;

    /// Returns the value of an environment variable.
    fn variable(&self, name: &str) -> Option<String>;

    /// Describes the long flags that were read as short ones.
    fn dash_mistakes(&self) -> Vec<String>;

    /// Describes a mistake in any argument, if that explains a refusal better than the value's error.
    fn likely_mistake(&self) -> Option<String>;

    /// Words the error of a value, without a secret.
    fn invalid_value(&self, flag: Flag, value: &str, cause: Cause) -> String;

    /// Completes any other usage error.
    fn usage_error(&self, message: String) -> String;
}

/// Parses the flags of `kafka-storage format`. Every error is deferred, since Kafka's tool first reports
/// those of the configuration. [`bind`](super::request::bind) raises them.
pub fn parse_arguments(syntax: &dyn Syntax) -> FormatArguments {
    let mut parser = Parser::new(syntax, |_| true);
    parser.apply_variables();
    parser.find_mistakes();
    parser.arguments
}

pub(super) struct Parser<'a> {
    pub(super) syntax: &'a dyn Syntax,
    flags: Vec<(Flag, &'a str)>,
    pub(super) arguments: FormatArguments,
    may_defer: bool,
    /// The flag of each deferred value.
    invalid_flags: Vec<Flag>,
    /// The first error that is not deferred.
    fatal: Option<String>,
}

impl<'a> Parser<'a> {
    /// Stores each flag. `may_defer` is told whether `--ignore-formatted` is among them.
    pub(super) fn new(syntax: &'a dyn Syntax, may_defer: fn(bool) -> bool) -> Self {
        let flags = syntax.flags();
        let mut parser = Self {
            syntax,
            arguments: FormatArguments::default(),
            may_defer: may_defer(flags.iter().any(|(flag, _)| *flag == Flag::IgnoreFormatted)),
            invalid_flags: Vec::new(),
            fatal: None,
            flags,
        };
        for flag in Flag::ALL {
            for value in parser.values(flag) {
                if let Err(requirement) = flag.store(&mut parser.arguments, value) {
                    parser.refuse(
                        flag,
                        value,
                        requirement.into(),
                        Some(NeededFor::AnyDirectory),
                    );
                }
            }
        }
        let version = parser.arguments.kafka_version.as_deref();
        let notes = &mut parser.arguments.options.argument_notes;
        notes.extend(version.and_then(note_on_product));
        parser
    }

    /// Returns the values that count: each of a repeatable flag, and the last of any other.
    fn values(&self, flag: Flag) -> Vec<&'a str> {
        let given = self.flags.iter().filter(|(given, _)| *given == flag);
        let mut values = given.map(|(_, value)| *value);
        match flag.value() {
            Value::Repeated(..) if flag == Flag::Ignore => {
                values.flat_map(|it| it.split(',')).collect()
            }
            Value::Repeated(..) => values.collect(),
            Value::Switch | Value::Single(..) => values.next_back().into_iter().collect(),
        }
    }

    /// Records the error of a value. `needed_for` is `None` if every run needs the value.
    pub(super) fn refuse(
        &mut self,
        flag: Flag,
        value: &str,
        cause: Cause,
        needed_for: Option<NeededFor>,
    ) {
        let earlier = self.invalid_flags.iter().filter(|it| **it == flag);
        let is_at_limit = earlier.take(MAX_ERRORS_OF_FLAG).count() == MAX_ERRORS_OF_FLAG;
        if self.fatal.is_some() || is_at_limit && !may_have_mistake(value) {
            return;
        }
        let syntax = self.syntax;
        let Some(needed_for) = needed_for.filter(|_| self.may_defer) else {
            let mistake = syntax.likely_mistake().map(|text| syntax.usage_error(text));
            self.fatal = Some(mistake.unwrap_or_else(|| syntax.invalid_value(flag, value, cause)));
            return;
        };
        match KnownFlags(syntax.command()).check_value(flag, value) {
            // The swallowed flag may be `--dry-run`, so no directory may be formatted without it.
            Some(swallowed) => self.defer(
                syntax.usage_error(swallowed.to_string()),
                NeededFor::AnyDirectory,
            ),
            None if is_at_limit => return,
            None => self.defer(syntax.invalid_value(flag, value, cause), needed_for),
        }
        self.invalid_flags.push(flag);
    }

    /// Records an error that a rerun may not need to fix.
    pub(super) fn defer(&mut self, text: String, needed_for: NeededFor) {
        if self.may_defer {
            self.arguments
                .invalid
                .push(InvalidArgument { text, needed_for });
        } else {
            self.fatal.get_or_insert(text);
        }
    }

    /// Returns the first error that is not deferred.
    pub(super) fn check(&mut self) -> Result<(), String> {
        self.fatal.take().map_or(Ok(()), Err)
    }

    pub(super) fn apply_variables(&mut self) {
        // A Dockerfile that copies an unset `ARG` into `ENV` leaves the variable empty.
        let syntax = self.syntax;
        let variable = |name| syntax.variable(name).filter(|value| !value.is_empty());
        self.arguments.options.fail_after = variable(FAIL_AFTER_VARIABLE);
        match variable(SOURCE_DATE_VARIABLE)
            .as_deref()
            .map(source_date_ms)
            .transpose()
        {
            Ok(date_ms) => self.arguments.options.source_date_ms = date_ms,
            Err(text) => self.defer(syntax.usage_error(text), NeededFor::AnyDirectory),
        }
        match parse_ignore_variable(&variable(IGNORE_VARIABLE).unwrap_or_default()) {
            Ok(codes) => drop(self.arguments.options.ignored.splice(..0, codes)),
            Err(error) => self.defer(error.to_string(), NeededFor::AnyDirectory),
        }
        for flag in Flag::ALL {
            if let Some(name) = flag.variable()
                && self.values(flag).is_empty()
                && let Some(value) = variable(name)
                && let Err(requirement) = flag.store(&mut self.arguments, &value)
            {
                self.defer(
                    format!("{name} is invalid: {requirement}"),
                    NeededFor::AnyDirectory,
                );
            }
        }
    }

    /// Finds the flags that a valid value has swallowed, or that lack a dash.
    pub(super) fn find_mistakes(&mut self) {
        let known = KnownFlags(self.syntax.command());
        let mut errors = Vec::new();
        for (flag, value) in &self.flags {
            match known.check_value(*flag, value) {
                Some(_) if self.invalid_flags.contains(flag) => {}
                Some(Swallowed::Warning(note)) => self.arguments.options.argument_notes.push(note),
                Some(Swallowed::Error(text)) => errors.push(text),
                None => {}
            }
        }
        for text in errors.into_iter().chain(self.syntax.dash_mistakes()) {
            self.defer(self.syntax.usage_error(text), NeededFor::AnyDirectory);
        }
    }
}

fn source_date_ms(text: &str) -> Result<i64, String> {
    Some(text)
        .filter(|text| text.bytes().all(|byte| byte.is_ascii_digit()))
        .and_then(|text| text.parse::<i64>().ok())
        .filter(|seconds| *seconds <= LAST_SECOND)
        .and_then(|seconds| seconds.checked_mul(1000))
        .ok_or_else(|| {
            let text = Shown(text);
            format!("{SOURCE_DATE_VARIABLE}={text} is not a whole number of seconds from 0 to {LAST_SECOND}")
        })
}
