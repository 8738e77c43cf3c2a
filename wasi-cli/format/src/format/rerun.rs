//! Tolerates invalid flag values on a *rerun*: a run with `--ignore-formatted` on a formatted node.
//!
//! Such a value becomes an error if the run needs it, and a note otherwise. Unknown flags and
//! missing values are always errors.

use clap::error::ContextKind;
use clap::value_parser;
use krabka_format_formatter::internal::format::NeededFor;

use super::arguments::{self, FLAG_ID, for_target};
use super::parsed::{InvalidArgument, ParsedFormat};
use crate::form::Inputs;
use crate::slips::KnownFlags;
use crate::usage::Usage;
use crate::usage::tips::context_text;

/// Returns the kind of run that needs the flag's value, or `None` if every run needs it.
/// Each flag here has a `WithFlagId` parser.
fn needed_for(flag_id: &str, inputs: &Inputs) -> Option<NeededFor> {
    match flag_id {
        "found_until" | "replaced_nodes" => Some(NeededFor::AnyDirectory),
        "kafka_version" | "krabka_version" => Some(NeededFor::Bootstrap),
        // krabka's specification refuses these values on every run.
        "feature" | "controller_listener" | "controller_listener_name" => {
            inputs.names_kafka().then_some(NeededFor::Bootstrap)
        }
        _ => None,
    }
}

/// Retries a format with `--ignore-formatted` that clap has rejected, without the invalid values.
/// Returns `None` if the command line has any other error.
pub fn parse_without_invalid_values(inputs: &Inputs) -> Option<ParsedFormat> {
    let words = arguments::format_words(inputs);
    let mut command = for_target(arguments::command(), inputs);
    let mut invalid_ids = Vec::new();
    let mut invalid_arguments = Vec::new();
    // Each round takes one flag's value as plain text, so that flag cannot fail again.
    let mut matches = loop {
        let error = match command.clone().try_get_matches_from(&words) {
            Ok(matches) => break matches,
            Err(error) => error,
        };
        let id = error.get(FLAG_ID)?.to_string();
        let needed_for = needed_for(&id, inputs)?;
        let value = context_text(&error, ContextKind::InvalidValue).unwrap_or_default();
        // The swallowed flag may be `--dry-run`, so no directory may be formatted without it.
        let flag = format!("--{}", id.replace('_', "-"));
        invalid_arguments.push(match KnownFlags::of(&command).check_value(&flag, value) {
            Some(swallowed) => InvalidArgument {
                needed_for: NeededFor::AnyDirectory,
                usage: Usage::new(swallowed.to_string()),
            },
            None => InvalidArgument {
                needed_for,
                usage: Usage::from_clap(error, inputs),
            },
        });
        command = command.mut_arg(&id, |flag| flag.value_parser(value_parser!(String)));
        invalid_ids.push(id);
    };
    for id in &invalid_ids {
        matches.try_clear_id(id).ok()?;
    }
    let mut parsed = ParsedFormat::new(&matches, inputs).ok()?;
    parsed.invalid_arguments.splice(..0, invalid_arguments);
    parsed.settings.ignore_formatted.then_some(parsed)
}
