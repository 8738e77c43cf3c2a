//! Parses the command line into an [`Invocation`]: one command with its options.

use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{Arg, ArgMatches, Command, FromArgMatches as _, Subcommand};
use krabka_format_command::format::{self, GlobalFlags, ParsedFormat};
use krabka_format_command::names;
use krabka_format_command::system::Inputs;
use krabka_format_command::usage::tips::Program;
use krabka_format_command::usage::{Usage, overview};
use krabka_format_formatter::internal::flags::secrets::check_no_credential;

use crate::commands::check::CheckInvocation;
use crate::commands::configured::{ConfiguredInvocation, Task};
use crate::commands::doctor::{DoctorArguments, DoctorInvocation};
use crate::commands::dump::{DumpArguments, DumpInvocation};
use crate::commands::explain::ExplainArguments;
use crate::commands::features::{FeatureDependenciesArguments, VersionMappingArguments};
use crate::commands::info::{InfoArguments, InfoInvocation};
use crate::commands::initial_controllers::InitialControllersInvocation;
use crate::commands::query::{Query, QueryInvocation};
use crate::commands::quorum::QuorumInvocation;
use crate::commands::random_uuid::RandomUuidArguments;
use crate::commands::repair::{RepairArguments, RepairInvocation};
use crate::commands::restore::{RestoreArguments, RestoreInvocation};
use crate::kafka_storage::Delegated;
use crate::render::{fit_examples, with_tiers};
use crate::terminal::{detect_screen, is_known_terminal};

// The commands other than `format`, in the order of the flag reference. clap would print a doc
// comment.
#[derive(Subcommand)]
enum OtherCommand {
    #[command(name = names::CHECK)]
    Check(CheckInvocation),
    #[command(name = names::INFO)]
    Info(InfoArguments),
    #[command(name = names::EXPLAIN)]
    Explain(ExplainArguments),
    #[command(name = names::RANDOM_UUID)]
    RandomUuid(RandomUuidArguments),
    #[command(name = names::INITIAL_CONTROLLERS)]
    InitialControllers(InitialControllersInvocation),
    #[command(name = names::VERSION_MAPPING)]
    VersionMapping(VersionMappingArguments),
    #[command(name = names::FEATURE_DEPENDENCIES)]
    FeatureDependencies(FeatureDependenciesArguments),
    #[command(name = names::DOCTOR)]
    Doctor(DoctorArguments),
    #[command(name = names::REPAIR)]
    Repair(RepairArguments),
    #[command(name = names::QUORUM)]
    Quorum(QuorumInvocation),
    #[command(name = names::RESTORE)]
    Restore(RestoreArguments),
    #[command(name = names::DUMP)]
    Dump(DumpArguments),
}

/// Returns the commands that are handled before clap runs. clap only lists them in the help.
fn help_only_commands() -> [Command; 2] {
    let any = Arg::new("any").num_args(0..).allow_hyphen_values(true);
    [
        Command::new(names::KAFKA_STORAGE)
            .arg(any.hide(true))
            .about("Run the drop-in replacement for kafka-storage.sh"),
        Command::new(names::HELP).about("Print a summary, or the help of a command"),
    ]
}

/// Builds the whole command line: the flags of `format` at the top level, and the
/// subcommands. With a subcommand, no flag of `format` is required.
pub fn command() -> Command {
    OtherCommand::augment_subcommands(format_command()).subcommands(help_only_commands())
}

/// Builds the top level of the command line, without the subcommands.
fn format_command() -> Command {
    let command = format::command();
    if is_known_terminal(&std::io::stdout()) {
        command
    } else {
        command.term_width(format::PIPE_HELP_WIDTH)
    }
}

/// One invocation of the program.
#[derive(Debug, Clone)]
pub enum Invocation {
    /// Format log directories.
    Format(Box<ParsedFormat>),
    /// Print a metadata log.
    Dump(DumpInvocation),
    /// Print the state of log directories.
    Info(InfoInvocation),
    /// Check the command lines of a cluster.
    Check(CheckInvocation),
    /// Say whether a node will start.
    Doctor(DoctorInvocation),
    /// Describe a quorum from its disks.
    Quorum(QuorumInvocation),
    /// Carry out a remedy.
    Repair(RepairInvocation),
    /// Run `kafka-storage`.
    Delegated(Delegated),
    /// Run `info`, `doctor`, `repair` or `restore` on the node that a configuration describes.
    Configured(Box<ConfiguredInvocation>),
    /// Do a step of a restore.
    Restore(RestoreInvocation),
    /// Print ids, features or an explanation.
    Query(QueryInvocation),
    /// Print a value for `--initial-controllers`.
    InitialControllers(InitialControllersInvocation),
}

/// The parsed command line: the command, and whether the sandbox executes it.
#[derive(Debug, Clone)]
pub struct Typed {
    /// The command.
    pub invocation: Invocation,
    /// True if the embedded guest executes the command.
    pub sandbox: bool,
    /// True if `--codes` was passed.
    pub codes: bool,
}

impl Invocation {
    /// Returns whether errors are also printed as JSON. `dump --json` never does that.
    pub fn refuses_in_json(&self) -> bool {
        match self {
            Self::Format(invocation) => invocation.json,
            Self::Info(invocation) => invocation.json,
            Self::Doctor(invocation) => invocation.json,
            Self::Repair(invocation) => invocation.json,
            Self::Restore(invocation) => invocation.json,
            Self::Quorum(invocation) => invocation.json,
            Self::Check(invocation) => invocation.json,
            Self::Delegated(invocation) => invocation.is_json(),
            Self::Configured(invocation) => invocation.json,
            Self::InitialControllers(invocation) => invocation.json,
            Self::Query(invocation) => invocation.json,
            Self::Dump(_) => false,
        }
    }
}

impl Typed {
    /// Parses the command line and the environment.
    ///
    /// # Errors
    /// [`Usage`].
    pub fn parse(inputs: &Inputs) -> Result<Self, Usage> {
        let styled = |usage: Usage| usage.with_output_flags(inputs);
        if let Some(usage) = overview::if_requested(inputs) {
            return Err(styled(usage));
        }
        if let Some(inputs) = overview::with_help_as_flag(inputs) {
            return Self::parse(&inputs);
        }
        if let Some(delegated) = Delegated::from_inputs(inputs) {
            // The drop-in has its own parser, so clap sees none of its arguments.
            let global = GlobalFlags {
                sandbox: inputs.has_switch("--sandbox"),
                codes: inputs.has_switch("--codes"),
            };
            return Ok(Self::new(Invocation::Delegated(delegated), global));
        }
        let matches = matches(inputs).map_err(styled)?;
        let invocation = invocation(&matches, inputs).map_err(styled)?;
        Ok(Self::new(invocation, GlobalFlags::from_matches(&matches)))
    }

    const fn new(invocation: Invocation, global: GlobalFlags) -> Self {
        Self {
            invocation,
            sandbox: global.sandbox,
            codes: global.codes,
        }
    }
}

/// Runs clap, first without the subcommands.
///
/// Every pod start runs a format, and building the subcommands would be a third of its work. If
/// that first attempt fails, the full parser runs, because help and errors may name subcommands.
fn matches(inputs: &Inputs) -> Result<ArgMatches, Usage> {
    let parse_with = |command| format::matches(command, Program::Full, inputs);
    if !format::may_name_another_command(inputs)
        && let Ok(matches) = parse_with(format_command())
    {
        return Ok(matches);
    }
    let command = with_tiers(command());
    parse_with(match detect_screen(&std::io::stdout()) {
        Some(screen) => with_fitted_examples(command, screen.width),
        None => command,
    })
}

fn with_fitted_examples(command: Command, width: usize) -> Command {
    let help = command.get_after_long_help();
    let command = match help.map(|help| fit_examples(&help.to_string(), width)) {
        Some(fitted) => command.after_long_help(fitted),
        None => command,
    };
    command.mut_subcommands(|subcommand| with_fitted_examples(subcommand, width))
}

fn invocation(matches: &ArgMatches, inputs: &Inputs) -> Result<Invocation, Usage> {
    let Some((name, own_matches)) = matches.subcommand() else {
        let parsed = ParsedFormat::new(matches, inputs)?;
        return Ok(Invocation::Format(Box::new(parsed)));
    };
    let usage = |error| Usage::from_clap(error, inputs);
    if help_only_commands()
        .iter()
        .any(|all| all.get_name() == name)
    {
        let text = format!("write '{name}' first, and the flags after it");
        return Err(usage(command().error(ErrorKind::ArgumentConflict, text)));
    }
    if let Some(text) = misplaced_flag(matches, name) {
        return Err(usage(command().error(ErrorKind::ArgumentConflict, text)));
    }
    check_no_credential(&inputs.typed_words()).map_err(Usage::new)?;
    let command = OtherCommand::from_arg_matches(matches).map_err(usage)?;
    other_invocation(command, own_matches, inputs)
}

/// Converts the arguments of a subcommand. `matches` are those of that subcommand.
fn other_invocation(
    command: OtherCommand,
    matches: &ArgMatches,
    inputs: &Inputs,
) -> Result<Invocation, Usage> {
    let global = GlobalFlags::from_matches(matches);
    let configured = |node, task, json| {
        Invocation::Configured(ConfiguredInvocation::new(inputs, node, task, json).into())
    };
    let query = |query, json| Invocation::Query(QueryInvocation { query, json });
    Ok(match command {
        OtherCommand::Dump(mut arguments) => {
            arguments
                .validate()
                .map_err(|error| Usage::from_clap(error, inputs))?;
            arguments.configs.locate(matches, &["paths"], inputs);
            Invocation::Dump(DumpInvocation::new(arguments))
        }
        OtherCommand::Info(arguments) => match arguments.node_options() {
            Some(node) => configured(node, Task::Info, arguments.json),
            None => Invocation::Info(InfoInvocation::new(&arguments)?),
        },
        OtherCommand::Doctor(arguments) => match arguments.node_options() {
            Some(node) => configured(node, Task::doctor(&arguments), arguments.json),
            None => Invocation::Doctor(DoctorInvocation::new(arguments, inputs)?),
        },
        OtherCommand::Repair(arguments) => {
            let node = arguments.node_options();
            let repair = RepairInvocation::new(arguments, global.sandbox)?;
            let json = repair.json;
            match node {
                Some(node) => configured(node, Task::Repair(repair.into()), json),
                None => Invocation::Repair(repair),
            }
        }
        OtherCommand::Restore(arguments) => {
            let node = arguments.node_options();
            let step = RestoreInvocation::new(arguments, global.sandbox)?;
            let json = step.json;
            match node {
                Some(node) => configured(node, Task::Restore(step.into()), json),
                None => Invocation::Restore(step),
            }
        }
        OtherCommand::Quorum(mut quorum) => {
            quorum
                .configs
                .locate(matches, &["directories", "log_dir"], inputs);
            Invocation::Quorum(quorum.validate()?)
        }
        OtherCommand::Check(mut check) => {
            check
                .configs
                .locate(matches, &["file", "more_files"], inputs);
            Invocation::Check(check.with_program(inputs, global))
        }
        OtherCommand::Explain(arguments) => {
            query(Query::Explain(arguments.subject), arguments.json)
        }
        OtherCommand::RandomUuid(arguments) => {
            query(Query::RandomUuid(arguments.count), arguments.json)
        }
        OtherCommand::InitialControllers(arguments) => {
            Invocation::InitialControllers(arguments.with_program_name(inputs))
        }
        OtherCommand::VersionMapping(arguments) => {
            query(Query::Features(arguments.options()), arguments.json)
        }
        OtherCommand::FeatureDependencies(arguments) => {
            query(Query::Features(arguments.options()), arguments.json)
        }
    })
}

/// Describes a flag of `format` that was typed before the subcommand `name`. The flags that all
/// commands have do not count.
fn misplaced_flag(matches: &ArgMatches, name: &str) -> Option<String> {
    let is_typed = |id: &str| matches.value_source(id) == Some(ValueSource::CommandLine);
    let command = command();
    let mut flags = command.get_arguments().filter(|flag| !flag.is_global_set());
    let flag = flags.find(|flag| is_typed(flag.get_id().as_str()))?;
    let flag = flag.get_long()?;
    let mut others = command.find_subcommand(name)?.get_arguments();
    Some(if others.any(|other| other.get_long() == Some(flag)) {
        format!("write the flag '--{flag}' after '{name}'")
    } else {
        format!("the flag '--{flag}' cannot be used with '{name}'")
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_parser_and_the_overview_have_exactly_the_listed_subcommands() {
        let expected = BTreeSet::from(names::SUBCOMMANDS);
        let parser = command();
        let in_parser: BTreeSet<&str> = parser.get_subcommands().map(Command::get_name).collect();
        assert_eq!(in_parser, expected);

        let (_, groups) = overview::OVERVIEW.rsplit_once("\n\n").unwrap();
        let (groups, _) = groups.rsplit_once('\n').unwrap();
        let lists = groups.lines().filter_map(|line| line.rsplit("  ").next());
        let entries = lists.flat_map(|list| list.split(','));
        let mut in_overview: BTreeSet<&str> = entries
            .filter_map(|entry| entry.split_whitespace().next())
            .collect();
        // The overview mentions `help` in its last line instead.
        in_overview.insert(names::HELP);
        assert_eq!(in_overview, expected);
    }

    #[test]
    fn the_parser_of_format_recognises_every_other_command() {
        for other in command().get_subcommands() {
            for rest in [&[][..], &["--help"], &["--json", "/data"]] {
                let words = [&["krabka-format", other.get_name()], rest].concat();
                let inputs = Inputs {
                    arguments: words.iter().map(Into::into).collect(),
                    ..Inputs::default()
                };
                assert!(format::may_name_another_command(&inputs), "{words:?}");
                let parsed = format::parse(&inputs);
                assert!(matches!(parsed, Ok(None)), "{words:?}: {parsed:?}");
            }
        }
    }

    fn usage_error(line: &str) -> String {
        let words = std::iter::once("krabka-format").chain(line.split(' '));
        let inputs = Inputs {
            arguments: words.map(Into::into).collect(),
            ..Inputs::default()
        };
        Typed::parse(&inputs).unwrap_err().text
    }

    #[test]
    fn visible_flags_and_commands_are_suggested() {
        for (line, flag) in [
            ("--standalon", "'--standalone'"),
            ("fromat", "'format'"),
            ("storage format", "'kafka-storage'"),
            ("restore colect kit", "'collect'"),
            ("restore plan kit --earlier", "'--earlier-restores'"),
        ] {
            let text = usage_error(line);
            assert!(text.contains(flag), "{text}");
        }
    }
}
