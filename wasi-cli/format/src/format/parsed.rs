//! The settings of a run, from the arguments and the environment.
//!
//! An invalid value is deferred: it refuses the run only if a directory that needs it is formatted
//! ([`NeededFor`]). `--found-until` is the deadline for *founding*, that is bootstrapping, a cluster.

use std::ffi::OsStr;

use clap::ArgMatches;
use krabka_format_formatter::format::{QuorumSettings, RunOptions};
use krabka_format_formatter::ids::{NegativeNodeId, NodeId};
use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::{
    FOUND_UNTIL_VARIABLE, NeededFor, REPLACED_NODES_VARIABLE, RawSettings, note_on_product,
    parse_ignore_variable,
};
use krabka_format_formatter::internal::java::properties::LAST_SECOND;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::voters::ControllerListener;

use super::arguments::GlobalFlags;
use super::directories::{log_directories, metadata_log_directory};
use super::flags::NegativeNumber;
use super::secret::SecretText;
use super::values::{InvalidArgument, TypedValues, Values, parse_warning};
use super::{found_until, kafka_version};
use crate::argument_mistakes::{KnownFlags, Swallowed, may_have_mistake};
use crate::secret_arguments::check_split_credential;
use crate::system::Inputs;
use crate::usage::Usage;

/// The command line of a format, with each value parsed by itself.
#[derive(Debug, Clone)]
pub struct ParsedFormat {
    /// The settings of the run. Each value is parsed, but not yet checked against the others.
    pub settings: RawSettings,
    /// The options of the run.
    pub options: RunOptions,
    /// True if the report is printed as JSON.
    pub json: bool,
    /// True if standard output has only the requested output.
    pub quiet: bool,
    /// The flags that every command has.
    pub global: GlobalFlags,
    /// The SCRAM credentials as they were given.
    pub(crate) scram: Vec<SecretText>,
    /// The path of the file of SCRAM credentials, or `-`.
    pub scram_file: Option<String>,
    /// The entries of the access control list as they were given.
    pub acls: Vec<String>,
    /// The invalid values whose errors are deferred, because a rerun may not need them.
    pub(crate) invalid_arguments: Vec<InvalidArgument>,
}

impl ParsedFormat {
    /// Creates a format with default options, and applies the environment variables.
    ///
    /// # Errors
    /// A variable is invalid.
    pub fn from_settings(settings: RawSettings, inputs: &Inputs) -> Result<Self, Usage> {
        let mut parsed = Self {
            settings,
            options: RunOptions::default(),
            json: false,
            quiet: false,
            global: GlobalFlags::default(),
            scram: Vec::new(),
            scram_file: None,
            acls: Vec::new(),
            invalid_arguments: Vec::new(),
        };
        let fail_after = inputs.fail_after.as_deref().filter(is_set);
        parsed.options.fail_after = fail_after.map(|name| name.to_string_lossy().into_owned());
        if let Some(text) = inputs.source_date_epoch.as_deref().filter(is_set) {
            let date_ms = source_date_ms(text);
            parsed.options.source_date_ms = parsed.defer(date_ms, NeededFor::AnyDirectory)?;
        }
        if let Some(list) = &inputs.ignore {
            let codes = parse_ignore_variable(&list.to_string_lossy());
            let codes = codes.map_err(|error| Usage::bare(error.to_string()));
            let codes = parsed.defer(codes, NeededFor::AnyDirectory)?;
            parsed.options.ignored = codes.unwrap_or_default();
        }
        Ok(parsed)
    }

    /// Applies `KRABKA_FORMAT_FOUND_UNTIL` and `KRABKA_FORMAT_REPLACED_NODES`, each only if the command
    /// lacks its flag.
    ///
    /// # Errors
    /// A variable is invalid.
    pub fn apply_deadline_variables(
        &mut self,
        inputs: &Inputs,
        has_flag: &dyn Fn(Flag) -> bool,
    ) -> Result<(), Usage> {
        let invalid = |name: &str, why: &str| Usage::bare(format!("{name} is invalid: {why}"));
        if let Some(text) = inputs.found_until.as_deref().filter(is_set)
            && !has_flag(Flag::FoundUntil)
        {
            let deadline = found_until::parse(&text.to_string_lossy());
            let deadline = deadline.map_err(|why| invalid(FOUND_UNTIL_VARIABLE, why));
            self.options.found_until_ms = self.defer(deadline, NeededFor::AnyDirectory)?;
        }
        if let Some(text) = inputs.replaced_nodes.as_deref().filter(is_set)
            && !has_flag(Flag::ReplacedNodes)
        {
            let nodes = found_until::parse_replaced(&text.to_string_lossy());
            let nodes = nodes.map_err(|why| invalid(REPLACED_NODES_VARIABLE, why));
            if let Some(nodes) = self.defer(nodes, NeededFor::AnyDirectory)? {
                nodes.apply(&mut self.options);
            }
        }
        Ok(())
    }

    /// Sets the values of `--add-scram` and `--add-scram-file`.
    pub fn set_credentials<'a>(
        &mut self,
        scram: impl Iterator<Item = &'a str>,
        scram_file: Option<&str>,
    ) {
        self.scram = scram.map(SecretText::new).collect();
        self.scram_file = scram_file.map(Into::into);
    }

    /// Unwraps a parsed value. With `--ignore-formatted`, records an error instead of returning it,
    /// because a formatted node may not need the value.
    ///
    /// # Errors
    /// The error of `value`, without `--ignore-formatted`.
    pub fn defer<T>(
        &mut self,
        value: Result<T, Usage>,
        needed_for: NeededFor,
    ) -> Result<Option<T>, Usage> {
        match value {
            Err(usage) if self.settings.ignore_formatted => {
                self.invalid_arguments
                    .push(InvalidArgument { usage, needed_for });
                Ok(None)
            }
            value => value.map(Some),
        }
    }

    /// Returns whether `--quiet` has an effect. JSON and the plan of a dry run are the requested output.
    pub const fn is_quiet(&self) -> bool {
        self.quiet && !self.json && !self.options.dry_run
    }

    /// Converts the matches of [`command`](super::command).
    ///
    /// # Errors
    /// The first invalid value that is not deferred.
    pub fn new(matches: &ArgMatches, inputs: &Inputs) -> Result<Self, Usage> {
        check_split_credential(&inputs.typed_words()).map_err(Usage::new)?;
        let values = &mut Values::new(
            matches,
            inputs,
            matches.get_flag(Flag::IgnoreFormatted.id()),
        );
        let mut typed = values.typed()?;
        let (deadline, replaced_nodes) = (typed.deadline_ms, typed.replaced_nodes.take());
        let mut parsed = Self::from_settings(settings(typed, values, matches, inputs)?, inputs)?;
        let invalid = values.invalid.iter().map(|(_, invalid)| invalid.clone());
        parsed.invalid_arguments = invalid.chain(parsed.invalid_arguments).collect();
        parsed.json = values.is_set(Flag::Json);
        parsed.quiet = values.is_set(Flag::Quiet);
        parsed.global = GlobalFlags::from_matches(matches);
        parsed.set_credentials(
            values.texts(Flag::AddScram).into_iter(),
            values.text(Flag::AddScramFile),
        );
        parsed.acls = values.strings(Flag::AddAcl);
        if inputs
            .typed_words()
            .iter()
            .any(|word| may_have_mistake(word))
        {
            parsed.check_mistakes(values, inputs)?;
        }
        let version = values
            .text(Flag::KafkaVersion)
            .filter(|_| parsed.settings.kafka_version.is_some());
        parsed
            .options
            .argument_notes
            .extend(version.and_then(note_on_product));
        parsed.options.found_until_ms = deadline;
        if let Some(nodes) = replaced_nodes {
            nodes.apply(&mut parsed.options);
        }
        parsed.apply_deadline_variables(inputs, &|flag| values.text(flag).is_some())?;
        parsed.set_options(values)?;
        parsed.apply_kafka_version()?;
        Ok(parsed)
    }

    fn check_mistakes(&mut self, values: &Values<'_>, inputs: &Inputs) -> Result<(), Usage> {
        let flags = KnownFlags::FORMAT;
        for flag in flags.0.flags().filter(|flag| flag.takes_value()) {
            if values.invalid.iter().any(|(invalid, _)| *invalid == flag) {
                continue;
            }
            for value in values.texts(flag) {
                self.add_swallowed(flags.check_value(flag, value), Usage::new)?;
            }
        }
        // clap reads `-strict` as `-s -t rict`.
        let words = inputs.typed_words();
        let mut short = words.iter().filter(|word| word.starts_with('-'));
        let mistake = short.find_map(|word| flags.describe_dashes(word));
        self.add_swallowed(mistake.map(Swallowed::Error), Usage::new)
    }

    /// Records the warning about a swallowed flag, or defers its error.
    ///
    /// # Errors
    /// The result of `usage`, without `--ignore-formatted`.
    pub fn add_swallowed(
        &mut self,
        swallowed: Option<Swallowed>,
        usage: fn(String) -> Usage,
    ) -> Result<(), Usage> {
        match swallowed {
            Some(Swallowed::Warning(note)) => self.options.argument_notes.push(note),
            Some(Swallowed::Error(text)) => {
                self.defer(Err::<(), _>(usage(text)), NeededFor::AnyDirectory)?;
            }
            None => {}
        }
        Ok(())
    }

    /// Applies the version before the other checks, so that its errors are errors of usage.
    fn apply_kafka_version(&mut self) -> Result<(), Usage> {
        if let Err(error) = self.settings.apply_kafka_version() {
            let usage = Usage::new(kafka_version::message(&error));
            if !error.is_only_for_bootstrap() {
                return Err(usage);
            }
            self.defer(Err::<(), _>(usage), NeededFor::Bootstrap)?;
        }
        Ok(())
    }

    fn set_options(&mut self, values: &Values<'_>) -> Result<(), Usage> {
        self.options.dry_run = values.is_set(Flag::DryRun);
        self.options.strict = values.is_set(Flag::Strict);
        for name in values.texts(Flag::Ignore) {
            let refused = |why| Usage::invalid_value(name, "--ignore <CODE>", why);
            let code = self.defer(
                parse_warning(name).map_err(refused),
                NeededFor::AnyDirectory,
            )?;
            self.options.ignored.extend(code);
        }
        Ok(())
    }
}

/// A Dockerfile that copies an unset `ARG` into `ENV` leaves the variable empty.
fn is_set(value: &&OsStr) -> bool {
    !value.is_empty()
}

fn settings(
    typed: TypedValues,
    values: &Values<'_>,
    matches: &ArgMatches,
    inputs: &Inputs,
) -> Result<RawSettings, Usage> {
    let TypedValues {
        kafka_version,
        mut krabka_version,
        cluster_id,
        features,
        listener,
        listener_name,
        ..
    } = typed;
    let names_kafka = values.text(Flag::KafkaVersion).is_some();
    if !names_kafka && values.text(Flag::KrabkaVersion).is_none() {
        krabka_version = inputs.default_krabka_version();
    }
    let node_id = node_id(matches)?;
    let mut settings = RawSettings::new(log_directories(&values.strings(Flag::LogDir))?, node_id);
    settings.quorum = quorum(values, listener.as_ref());
    settings.unrecorded_controller_listener = listener.filter(|_| !values.is_set(Flag::Standalone));
    settings.metadata_log_directory =
        metadata_log_directory(values.strings(Flag::MetadataLogDir).pop())?;
    settings.cluster_id = cluster_id;
    settings.directory_id = matches.get_one(Flag::DirectoryId.id()).copied();
    settings.features.release = values.strings(Flag::Release).pop();
    settings.features.features = features;
    settings.features.unstable = values.is_set(Flag::UnstableFeatures);
    settings.features.krabka = krabka_version;
    settings.kafka_version = kafka_version;
    settings.controller_listener_name = listener_name;
    settings.ignore_formatted = values.is_set(Flag::IgnoreFormatted);
    if names_kafka && kafka_version.is_none() {
        // The version was refused. A rerun still has to read the directories as Kafka does.
        settings.layout = Layout::Kafka;
        settings.features.default_version = Some(KafkaRelease::LATEST.latest(false));
    }
    Ok(settings)
}

fn node_id(matches: &ArgMatches) -> Result<NodeId, Usage> {
    match matches.get_one::<Result<NodeId, NegativeNumber>>(Flag::NodeId.id()) {
        Some(Ok(id)) => Ok(*id),
        Some(Err(NegativeNumber(number))) => Err(Usage::invalid_value(
            &number.to_string(),
            "--node-id <ID>",
            NegativeNodeId,
        )),
        None => Err(Usage::new("--node-id is required")),
    }
}

fn quorum(values: &Values<'_>, listener: Option<&ControllerListener>) -> QuorumSettings {
    let is_standalone = values.is_set(Flag::Standalone);
    match (&*values.texts(Flag::InitialControllers), listener) {
        (voters @ [_, ..], _) => QuorumSettings::InitialControllers(voters.join(",")),
        (_, Some(listener)) if is_standalone => QuorumSettings::Standalone(listener.clone()),
        // Only a rerun gets here with `--standalone`, if its listener was refused.
        _ if is_standalone || values.is_set(Flag::NoInitialControllers) => {
            QuorumSettings::NoInitialControllers
        }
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
