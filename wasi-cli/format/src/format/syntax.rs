//! Hands the flags that clap has matched to the core's binder, and words its errors as clap does.

use std::convert::Infallible;
use std::ffi::OsStr;
use std::sync::{Arc, Mutex};

use clap::ArgMatches;
use clap::builder::TypedValueParser as _;
use krabka_format_formatter::internal::binder::{Cause, Syntax};
use krabka_format_formatter::internal::flags::mistakes::{KnownFlags, may_have_mistake};
use krabka_format_formatter::internal::flags::secrets::check_split_credential;
use krabka_format_formatter::internal::flags::{Command, Flag};

use super::flags;
use crate::system::Inputs;
use crate::usage::Usage;

/// A command line of `krabka-format [format]`.
pub(super) struct OwnSyntax<'a> {
    pub(super) matches: &'a ArgMatches,
    pub(super) inputs: &'a Inputs,
}

impl Syntax for OwnSyntax<'_> {
    fn command(&self) -> Command {
        Command::Format
    }

    fn flags(&self) -> Vec<(Flag, &str)> {
        let mut given = Vec::new();
        for flag in Command::Format.flags() {
            if flag.takes_value() {
                let values = self.matches.try_get_raw(flag.id()).ok().flatten();
                let texts = values.into_iter().flatten().filter_map(OsStr::to_str);
                given.extend(texts.map(|text| (flag, text)));
            } else if matches!(self.matches.try_get_one(flag.id()), Ok(Some(true))) {
                given.push((flag, ""));
            }
        }
        given
    }

    fn variable(&self, name: &str) -> Option<String> {
        self.inputs.variable(name)
    }

    /// clap reads `-strict` as `-s -t rict`.
    fn dash_mistakes(&self) -> Vec<String> {
        let words = self.inputs.typed_words();
        let mut short = words
            .iter()
            .filter(|word| word.starts_with('-') && may_have_mistake(word));
        Vec::from_iter(short.find_map(|word| KnownFlags::FORMAT.describe_dashes(word)))
    }

    fn likely_mistake(&self) -> Option<String> {
        describe_mistake(self.inputs)
    }

    /// Only a value parser can give clap's error a cause.
    fn invalid_value(&self, flag: Flag, value: &str, cause: Cause) -> String {
        let mut command = flags::command();
        command.build();
        let arg = command
            .get_arguments()
            .find(|arg| arg.get_id() == flag.id());
        let cause = Arc::new(Mutex::new(Some(cause)));
        let refuse = move |_: &str| -> Result<Infallible, Cause> {
            let cause = cause.lock().ok().and_then(|mut cause| cause.take());
            Err(cause.unwrap_or_else(|| "it is invalid".into()))
        };
        let Err(error) = refuse.parse_ref(&command, arg, value.as_ref());
        Usage::from_clap(error, self.inputs).text
    }

    fn usage_error(&self, message: String) -> String {
        Usage::new(message).text
    }
}

/// Describes the first mistake among the arguments that are certainly no piece of a split credential.
pub(super) fn describe_mistake(inputs: &Inputs) -> Option<String> {
    let words = inputs.typed_words();
    check_split_credential(&words).ok()?;
    words
        .iter()
        .find_map(|word| KnownFlags::FORMAT.describe_mistake(word))
}
