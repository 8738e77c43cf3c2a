//! The settings of a run, from the arguments and the environment.

use std::ffi::OsStr;
use std::mem;

use clap::{ArgMatches, FromArgMatches as _};
use krabka_format_disks::restore::legacy::Restore;
use krabka_format_formatter::format::{QuorumSettings, RunOptions, Settings};
use krabka_format_formatter::ids::NegativeNodeId;
use krabka_format_formatter::java::properties::LAST_SECOND;
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::shown::{Refused, Shown};

use super::arguments::{Arguments, NegativeNumber, command_alone, matches, parse_warning};
use super::found_until;
use super::secret::SecretText;
use crate::commands::directories::{log_directories, metadata_log_directory};
use crate::form::Inputs;
use crate::usage::Usage;

/// One invocation that formats.
#[derive(Debug, Clone)]
pub struct FormatInvocation {
    /// The settings of the run. Each value is parsed, but not yet checked against the others.
    pub settings: Settings,
    /// The options of the run.
    pub options: RunOptions,
    /// True if the report is printed as JSON.
    pub json: bool,
    /// True if standard output has only the requested output.
    pub quiet: bool,
    /// The SCRAM credentials as they were given.
    pub(crate) scram: Vec<SecretText>,
    /// The path of the file of SCRAM credentials, or `-`.
    pub(crate) scram_file: Option<String>,
    /// The entries of the access control list as they were given.
    pub(crate) acls: Vec<String>,
    /// The restore, if the run writes a survivor's log.
    #[doc(hidden)]
    pub restore: Option<Restore>,
}

impl FormatInvocation {
    /// Creates the invocation of `kafka-storage`, which has settings from another source.
    pub(crate) fn of<'a>(
        settings: Settings,
        scram: impl Iterator<Item = &'a str>,
        scram_file: Option<&str>,
        inputs: &Inputs,
    ) -> Result<Self, Usage> {
        Ok(Self {
            settings,
            options: options(inputs)?,
            json: false,
            quiet: false,
            scram: scram.map(SecretText::new).collect(),
            scram_file: scram_file.map(Into::into),
            acls: Vec::new(),
            restore: None,
        })
    }

    /// Returns whether `--quiet` has an effect. It has none with `--json` and on a dry run.
    pub const fn is_quiet(&self) -> bool {
        self.quiet && !self.json && !self.options.dry_run
    }

    /// Parses a command line without knowing the flags of other commands. Returns `None` if it
    /// names another command.
    pub(crate) fn parse(inputs: &Inputs) -> Result<Option<Self>, Usage> {
        let matches = matches(command_alone(), std::convert::identity, inputs)?;
        let formats = matches.subcommand().is_none();
        formats.then(|| Self::new(&matches, inputs)).transpose()
    }

    pub(crate) fn new(matches: &ArgMatches, inputs: &Inputs) -> Result<Self, Usage> {
        let mut arguments =
            Arguments::from_arg_matches(matches).map_err(|error| Usage::of_clap(error, inputs))?;
        let mut options = options(inputs)?;
        options.dry_run = arguments.dry_run;
        options.strict = arguments.strict;
        for name in &arguments.ignore {
            let refused = |why| Usage::value(&Refused(name).to_string(), "--ignore <CODE>", why);
            options.ignored.push(parse_warning(name).map_err(refused)?);
        }
        options.found_until_ms = arguments.found_until;
        options.replaced_nodes = arguments.replaced_nodes.take().map(|nodes| nodes.0);
        if arguments.found_until.is_some() {
            found_until::check(&quorum(&arguments)).map_err(Usage::new)?;
        }
        Ok(Self {
            options,
            json: arguments.json,
            quiet: arguments.quiet,
            scram: mem::take(&mut arguments.add_scram),
            scram_file: arguments.add_scram_file.take(),
            acls: mem::take(&mut arguments.add_acl),
            restore: None,
            settings: settings(arguments)?,
        })
    }
}

fn settings(arguments: Arguments) -> Result<Settings, Usage> {
    // The node id is checked before the other arguments.
    let node_id = match &arguments.node_id {
        Ok(node_id) => *node_id,
        Err(NegativeNumber(number)) => {
            return Err(Usage::value(
                &number.to_string(),
                "--node-id <ID>",
                NegativeNodeId,
            ));
        }
    };
    let mut settings = Settings::new(log_directories(&arguments.log_dir)?, node_id);
    settings.quorum = quorum(&arguments);
    if !arguments.standalone {
        settings.unrecorded_controller_listener = arguments.controller_listener;
    }
    settings.metadata_log_directory = metadata_log_directory(arguments.metadata_log_dir)?;
    settings.cluster_id = arguments.cluster_id;
    settings.directory_id = arguments.directory_id;
    settings.features.release = arguments.release_version;
    settings.features.features = arguments.feature;
    settings.features.unstable = arguments.unstable_feature_versions_enable;
    settings.features.krabka = arguments.krabka_version;
    settings.controller_listener_name = arguments.controller_listener_name;
    settings.ignore_formatted = arguments.ignore_formatted;
    if arguments.kafka_layout {
        settings.layout = Layout::Kafka;
    }
    if let Some(kafka) = arguments.kafka_version {
        let applied = kafka.apply(&mut settings);
        applied.map_err(|refusal| Usage::new(refusal.text))?;
    }
    Ok(settings)
}

fn quorum(arguments: &Arguments) -> QuorumSettings {
    match (
        &*arguments.initial_controllers,
        &arguments.controller_listener,
    ) {
        (voters @ [_, ..], _) => QuorumSettings::InitialControllers(voters.join(",")),
        (_, Some(listener)) if arguments.standalone => QuorumSettings::Standalone(listener.clone()),
        _ if arguments.no_initial_controllers => QuorumSettings::NoInitialControllers,
        _ => QuorumSettings::Static,
    }
}

fn source_date_ms(text: &OsStr) -> Result<i64, Usage> {
    text.to_str()
        .filter(|text| text.bytes().all(|byte| byte.is_ascii_digit()))
        .and_then(|text| text.parse::<i64>().ok())
        .filter(|seconds| *seconds <= LAST_SECOND)
        .and_then(|seconds| seconds.checked_mul(1000))
        .ok_or_else(|| {
            Usage::new(format!(
                "SOURCE_DATE_EPOCH={} is not a whole number of seconds from 0 to {LAST_SECOND}",
                Shown(&text.to_string_lossy()),
            ))
        })
}

/// Returns the options that the environment sets.
fn options(inputs: &Inputs) -> Result<RunOptions, Usage> {
    let mut options = RunOptions::default();
    let source_date = inputs.source_date_epoch.as_deref();
    options.source_date_ms = source_date.map(source_date_ms).transpose()?;
    let fail_after = inputs.fail_after.as_ref();
    options.fail_after = fail_after.map(|name| name.to_string_lossy().into_owned());
    Ok(options)
}
