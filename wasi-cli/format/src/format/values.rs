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
use krabka_format_formatter::features::TargetKafka;
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::features::InvalidKafkaVersion;
use krabka_format_formatter::internal::format::NeededFor;

use super::arguments::describe_slip;
use super::parsed::InvalidArgument;
use crate::form::Inputs;
use crate::slips::KnownFlags;
use crate::usage::Usage;

/// The matched flags of a format.
pub(super) struct Values<'a> {
    matches: &'a ArgMatches,
    inputs: &'a Inputs,
    /// The deferred errors, and the names of their flags.
    pub(super) invalid: Vec<(&'static str, InvalidArgument)>,
}

impl<'a> Values<'a> {
    pub(super) const fn new(matches: &'a ArgMatches, inputs: &'a Inputs) -> Self {
        Self {
            matches,
            inputs,
            invalid: Vec::new(),
        }
    }

    pub(super) fn is_set(&self, switch: &str) -> bool {
        self.matches.get_flag(switch)
    }

    /// Returns the values of a flag as they were typed.
    pub(super) fn texts(&self, flag: &str) -> Vec<&'a str> {
        let values = self.matches.try_get_raw(flag).ok().flatten();
        values
            .into_iter()
            .flatten()
            .filter_map(OsStr::to_str)
            .collect()
    }

    pub(super) fn text(&self, flag: &str) -> Option<&'a str> {
        self.texts(flag).pop()
    }

    pub(super) fn strings(&self, flag: &str) -> Vec<String> {
        self.texts(flag).into_iter().map(String::from).collect()
    }

    /// Parses the value of a flag. Returns `None` if the flag is absent, or its error is deferred.
    pub(super) fn parse<T, E: Into<Cause>>(
        &mut self,
        flag: &'static str,
        parse: fn(&str) -> Result<T, E>,
    ) -> Result<Option<T>, Usage> {
        self.text(flag)
            .map_or(Ok(None), |text| self.parse_text(flag, text, parse))
    }

    /// Like [`Self::parse`], for one value of a repeated flag.
    pub(super) fn parse_text<T, E: Into<Cause>>(
        &mut self,
        flag: &'static str,
        text: &str,
        parse: fn(&str) -> Result<T, E>,
    ) -> Result<Option<T>, Usage> {
        match parse(text) {
            Ok(value) => Ok(Some(value)),
            Err(cause) => self.refuse(flag, text, cause.into()).map(|()| None),
        }
    }

    fn refuse(&mut self, flag: &'static str, text: &str, cause: Cause) -> Result<(), Usage> {
        let mut command = super::command();
        command.build();
        let known = KnownFlags::of(&command);
        let arg = command.get_arguments().find(|arg| arg.get_id() == flag);
        let usage = Usage::from_clap(clap_error(&command, arg, text, cause), self.inputs);
        let Some(needed_for) = self
            .needed_for(flag)
            .filter(|_| self.is_set("ignore-formatted"))
        else {
            return Err(describe_slip(&known, self.inputs).map_or(usage, Usage::new));
        };
        let invalid = match known.check_value(&format!("--{flag}"), text) {
            // The swallowed flag may be `--dry-run`, so no directory may be formatted without it.
            Some(swallowed) => InvalidArgument {
                needed_for: NeededFor::AnyDirectory,
                usage: Usage::new(swallowed.to_string()),
            },
            None => InvalidArgument { usage, needed_for },
        };
        self.invalid.push((flag, invalid));
        Ok(())
    }

    /// Returns the kind of run that needs the flag's value, or `None` if every run needs it.
    fn needed_for(&self, flag: &str) -> Option<NeededFor> {
        match flag {
            "found-until" | "replaced-nodes" => Some(NeededFor::AnyDirectory),
            "kafka-version" | "krabka-version" => Some(NeededFor::Bootstrap),
            // krabka's specification refuses these values on every run.
            "feature" | "controller-listener" | "controller-listener-name" => {
                self.text("kafka-version").map(|_| NeededFor::Bootstrap)
            }
            _ => None,
        }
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

/// A node id below zero, as it was given.
#[derive(Debug, Clone, Copy)]
pub(crate) struct NegativeNumber(pub(crate) i128);

pub(super) fn parse_kafka_version(text: &str) -> Result<TargetKafka, &'static str> {
    text.parse().map_err(InvalidKafkaVersion::requirement)
}

/// Parses a value of `--ignore`.
pub(super) fn parse_warning(name: &str) -> Result<Code, &'static str> {
    Code::of_format_note(name).ok_or("it must be the code of a warning, which --codes shows")
}

/// Parses a node id. A negative id is accepted here. It is refused with Kafka's message after
/// the rest of the command line was parsed.
pub(super) fn parse_node_id(text: &str) -> Result<Result<NodeId, NegativeNumber>, String> {
    let range = "it must be a whole number from 0 to 2147483647";
    let number: i128 = text.parse().map_err(|_| range.to_owned())?;
    if number < 0 {
        return Ok(Err(NegativeNumber(number)));
    }
    let id = i32::try_from(number)
        .ok()
        .and_then(|id| NodeId::new(id).ok());
    id.map(Ok).ok_or_else(|| range.to_owned())
}
