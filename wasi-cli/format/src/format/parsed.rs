//! The command line of a format.

use clap::ArgMatches;
use krabka_format_formatter::internal::binder::parse_node;
use krabka_format_formatter::internal::flags::secrets::check_split_credential;
use krabka_format_formatter::internal::flags::{Flag, FormatArguments};
use krabka_format_formatter::internal::format::RawSettings;

use super::arguments::GlobalFlags;
use super::syntax::OwnSyntax;
use crate::system::Inputs;
use crate::usage::Usage;

/// The command line of a format, with each value parsed by itself.
#[derive(Debug, Clone)]
pub struct ParsedFormat {
    /// What the flags and the variables ask of the run.
    pub arguments: FormatArguments,
    /// The node. Its values are not yet checked against each other.
    pub settings: RawSettings,
    /// True if the report is printed as JSON.
    pub json: bool,
    /// True if standard output has only the requested output.
    pub quiet: bool,
    /// The flags that every command has.
    pub global: GlobalFlags,
}

impl ParsedFormat {
    /// Converts the matches of [`command`](super::command).
    ///
    /// # Errors
    /// The first invalid value that is not deferred.
    pub fn new(matches: &ArgMatches, inputs: &Inputs) -> Result<Self, Usage> {
        check_split_credential(&inputs.typed_words()).map_err(Usage::new)?;
        let (arguments, settings) =
            parse_node(&OwnSyntax { matches, inputs }).map_err(Usage::bare)?;
        Ok(Self {
            arguments,
            settings,
            json: matches.get_flag(Flag::Json.id()),
            quiet: matches.get_flag(Flag::Quiet.id()),
            global: GlobalFlags::from_matches(matches),
        })
    }

    /// Returns whether `--quiet` has an effect. JSON and the plan of a dry run are the requested output.
    pub const fn is_quiet(&self) -> bool {
        self.quiet && !self.json && !self.arguments.options.dry_run
    }
}
