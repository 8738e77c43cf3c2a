//! Parses the values of a format's flags, after clap has matched them.
//!
//! A *rerun* is a run with `--ignore-formatted` on a formatted node. It may not need a value, so an
//! invalid one is deferred: it becomes an error if the run needs it, and a note otherwise.

use std::convert::Infallible;
use std::error::Error;
use std::ffi::OsStr;
use std::sync::{Arc, Mutex};

use clap::builder::TypedValueParser as _;
use clap::{Arg, ArgMatches, Command};
use krabka_format_formatter::Code;
use krabka_format_formatter::features::{KrabkaRelease, TargetKafka};
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::internal::features::{InvalidKafkaVersion, parse_feature_argument};
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::{FormatError, NeededFor};
use krabka_format_formatter::internal::voters::krabka_syntax;
use krabka_format_formatter::voters::{ControllerListener, ListenerName};

use super::flags;
use super::found_until::{self, ReplacedNodes};
use crate::argument_mistakes::{KnownFlags, may_have_mistake};
use crate::secret_arguments::check_split_credential;
use crate::system::Inputs;
use crate::usage::Usage;

/// The most invalid values of one flag that a rerun reports. Each message scans the whole command line
/// for secrets, and a further error would not change the result.
const MAX_ERRORS_OF_FLAG: usize = 10;

/// A refused value of a command line with `--ignore-formatted`.
#[derive(Debug, Clone)]
pub(crate) struct InvalidArgument {
    pub(crate) usage: Usage,
    pub(crate) needed_for: NeededFor,
}

impl InvalidArgument {
    pub(crate) fn error(&self) -> FormatError {
        FormatError::argument(Code::Usage, self.usage.summary())
    }
}

/// The parsed values. One that is absent, or whose error is deferred, is `None`.
pub(super) struct TypedValues {
    pub(super) kafka_version: Option<TargetKafka>,
    pub(super) krabka_version: Option<KrabkaRelease>,
    pub(super) cluster_id: Option<GivenClusterId>,
    pub(super) features: Vec<(String, i16)>,
    pub(super) deadline_ms: Option<i64>,
    pub(super) replaced_nodes: Option<ReplacedNodes>,
    pub(super) listener: Option<ControllerListener>,
    pub(super) listener_name: Option<ListenerName>,
}

/// The matched flags of a format.
pub(super) struct Values<'a> {
    matches: &'a ArgMatches,
    inputs: &'a Inputs,
    is_rerun: bool,
    /// The deferred errors, and their flags.
    pub(super) invalid: Vec<(Flag, InvalidArgument)>,
}

impl<'a> Values<'a> {
    pub(super) const fn new(matches: &'a ArgMatches, inputs: &'a Inputs, is_rerun: bool) -> Self {
        Self {
            matches,
            inputs,
            is_rerun,
            invalid: Vec::new(),
        }
    }

    pub(super) fn is_set(&self, switch: Flag) -> bool {
        self.matches.get_flag(switch.id())
    }

    /// Returns the values of a flag as they were typed.
    pub(super) fn texts(&self, flag: Flag) -> Vec<&'a str> {
        let values = self.matches.try_get_raw(flag.id()).ok().flatten();
        values
            .into_iter()
            .flatten()
            .filter_map(OsStr::to_str)
            .collect()
    }

    pub(super) fn text(&self, flag: Flag) -> Option<&'a str> {
        self.texts(flag).pop()
    }

    pub(super) fn strings(&self, flag: Flag) -> Vec<String> {
        self.texts(flag).into_iter().map(String::from).collect()
    }

    /// Parses the values that clap takes as text.
    pub(super) fn typed(&mut self) -> Result<TypedValues, Usage> {
        let mut features = Vec::new();
        for text in self.texts(Flag::Feature) {
            features.extend(self.parse_text(Flag::Feature, text, parse_feature_argument)?);
        }
        // Kafka takes any text as a cluster id.
        let parse_cluster_id: fn(&str) -> _ = match self.text(Flag::KafkaVersion) {
            Some(_) => GivenClusterId::parse_for_kafka,
            None => GivenClusterId::parse,
        };
        Ok(TypedValues {
            kafka_version: self.parse(Flag::KafkaVersion, parse_kafka_version)?,
            krabka_version: self.parse(Flag::KrabkaVersion, str::parse)?,
            cluster_id: self.parse(Flag::ClusterId, parse_cluster_id)?,
            features,
            deadline_ms: self.parse(Flag::FoundUntil, found_until::parse)?,
            replaced_nodes: self.parse(Flag::ReplacedNodes, found_until::parse_replaced)?,
            listener: self.parse(Flag::ControllerListener, ControllerListener::parse)?,
            listener_name: self.parse(Flag::ControllerListenerName, ListenerName::parse)?,
        })
    }

    /// Parses the value of a flag. Returns `None` if the flag is absent, or its error is deferred.
    fn parse<T, E: Into<Cause>>(
        &mut self,
        flag: Flag,
        parse: fn(&str) -> Result<T, E>,
    ) -> Result<Option<T>, Usage> {
        self.text(flag)
            .map_or(Ok(None), |text| self.parse_text(flag, text, parse))
    }

    /// Like [`Self::parse`], for one value of a repeated flag.
    fn parse_text<T, E: Into<Cause>>(
        &mut self,
        flag: Flag,
        text: &str,
        parse: fn(&str) -> Result<T, E>,
    ) -> Result<Option<T>, Usage> {
        match parse(text) {
            Ok(value) => Ok(Some(value)),
            Err(cause) => self.refuse(flag, text, cause.into()).map(|()| None),
        }
    }

    fn refuse(&mut self, flag: Flag, text: &str, cause: Cause) -> Result<(), Usage> {
        if self.count_errors(flag) >= MAX_ERRORS_OF_FLAG && !may_have_mistake(text) {
            return Ok(());
        }
        let mut command = flags::command();
        command.build();
        let arg = command
            .get_arguments()
            .find(|arg| arg.get_id() == flag.id());
        let usage = || Usage::from_clap(clap_error(&command, arg, text, cause), self.inputs);
        let Some(needed_for) = self.needed_for(flag, text).filter(|_| self.is_rerun) else {
            return Err(describe_mistake(self.inputs).map_or_else(usage, Usage::new));
        };
        let invalid = match KnownFlags::FORMAT.check_value(flag, text) {
            // The swallowed flag may be `--dry-run`, so no directory may be formatted without it.
            Some(swallowed) => InvalidArgument {
                needed_for: NeededFor::AnyDirectory,
                usage: Usage::new(swallowed.to_string()),
            },
            None if self.count_errors(flag) >= MAX_ERRORS_OF_FLAG => return Ok(()),
            None => InvalidArgument {
                usage: usage(),
                needed_for,
            },
        };
        self.invalid.push((flag, invalid));
        Ok(())
    }

    /// Counts the deferred errors of a flag, up to the limit.
    fn count_errors(&self, flag: Flag) -> usize {
        let of_flag = self.invalid.iter().filter(|(name, _)| *name == flag);
        of_flag.take(MAX_ERRORS_OF_FLAG).count()
    }

    /// Returns the kind of run that needs the flag's value, or `None` if every run needs it.
    fn needed_for(&self, flag: Flag, text: &str) -> Option<NeededFor> {
        // What krabka's own formatter refuses, its specification refuses on every run.
        let is_valid_for_krabka = match flag {
            Flag::FoundUntil | Flag::ReplacedNodes => return Some(NeededFor::AnyDirectory),
            Flag::KafkaVersion | Flag::KrabkaVersion => return Some(NeededFor::Bootstrap),
            Flag::Feature => false,
            // Without `--standalone`, krabka does not read the address.
            Flag::ControllerListener => {
                !self.is_set(Flag::Standalone) || krabka_syntax::accepts_address(text)
            }
            Flag::ControllerListenerName => krabka_syntax::accepts_listener_name(text),
            _ => return None,
        };
        let is_for_kafka = self.text(Flag::KafkaVersion).is_some();
        (is_for_kafka || is_valid_for_krabka).then_some(NeededFor::Bootstrap)
    }
}

type Cause = Box<dyn Error + Send + Sync>;

/// Returns clap's error for an invalid value. Only a value parser can give that error a cause.
fn clap_error(command: &Command, arg: Option<&Arg>, text: &str, cause: Cause) -> clap::Error {
    let cause = Arc::new(Mutex::new(Some(cause)));
    let refuse = move |_: &str| -> Result<Infallible, Cause> {
        let cause = cause.lock().ok().and_then(|mut cause| cause.take());
        Err(cause.unwrap_or_else(|| "it is invalid".into()))
    };
    let Err(error) = refuse.parse_ref(command, arg, text.as_ref());
    error
}

fn parse_kafka_version(text: &str) -> Result<TargetKafka, &'static str> {
    text.parse().map_err(InvalidKafkaVersion::requirement)
}

/// Parses a value of `--ignore`.
pub(super) fn parse_warning(name: &str) -> Result<Code, &'static str> {
    Code::of_format_note(name).ok_or("it must be the code of a warning, which --codes shows")
}

/// Describes the first mistake among the arguments that are certainly no piece of a split credential.
pub(super) fn describe_mistake(inputs: &Inputs) -> Option<String> {
    let words = inputs.typed_words();
    check_split_credential(&words).ok()?;
    words
        .iter()
        .find_map(|word| KnownFlags::FORMAT.describe_mistake(word))
}
