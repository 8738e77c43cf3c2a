//! The flags of `format`, which are at the top level of the command line.

use std::ffi::{OsStr, OsString};

use clap::builder::TypedValueParser;
use clap::error::{ContextKind, ContextValue};
use clap::{Arg, ArgAction, ArgGroup, ArgMatches, Command, CommandFactory as _, Parser};
use krabka_format_formatter::Code;
use krabka_format_formatter::features::{KrabkaRelease, TargetKafka};
use krabka_format_formatter::ids::{DirectoryId, GivenClusterId, NodeId};
use krabka_format_formatter::internal::features::{InvalidKafkaVersion, parse_feature_argument};
use krabka_format_formatter::voters::{ControllerListener, ListenerName};

use super::secret::SecretText;
use super::{found_until, help};
use crate::form::Inputs;
use crate::names;
use crate::secret_arguments::check_split_credential;
use crate::slips::KnownFlags;
use crate::usage::Usage;
use crate::usage::tips::{self, Program};

/// The width of the help if no terminal shows it.
pub const PIPE_HELP_WIDTH: usize = 80;

/// The arguments. Each value is parsed independently of the other flags.
#[derive(Debug, Clone, Parser)]
#[command(
    name = "krabka-format",
    bin_name = "krabka-format",
    version,
    override_usage = help::USAGE,
    about = help::ABOUT,
    after_help = help::AFTER_HELP,
    after_long_help = help::AFTER_LONG_HELP,
    group(ArgGroup::new("quorum").args(["standalone", "initial_controllers", "no_initial_controllers"])),
)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a flag of the command line"
)]
pub(crate) struct Arguments {
    /// The lowest Kafka version that the nodes run, such as 4.3.1. Always pass it for Apache Kafka:
    /// without it, the files are for krabka
    #[arg(long, value_name = "VERSION", value_parser = WithFlagId(parse_kafka_version), conflicts_with = "krabka_version", help_heading = "Target")]
    pub(crate) kafka_version: Option<TargetKafka>,

    /// The lowest krabka version that the nodes run. Not for Apache Kafka [default:
    /// `KRABKA_VERSION`]
    #[arg(long, value_name = "VERSION", value_parser = WithFlagId(str::parse::<KrabkaRelease>), help_heading = "Target")]
    pub(crate) krabka_version: Option<KrabkaRelease>,

    /// A log directory (log.dirs); repeatable or comma-separated
    #[arg(long, value_name = "DIR", required = true, action = ArgAction::Append, help_heading = "Log directories")]
    pub(crate) log_dir: Vec<String>,

    /// The metadata log directory [default: the first log directory]
    #[arg(long, value_name = "DIR", help_heading = "Log directories")]
    pub(crate) metadata_log_dir: Option<String>,

    /// The node id, 0 to 2147483647
    #[arg(long, value_name = "ID", allow_hyphen_values = true, value_parser = parse_node_id, help_heading = "Identity")]
    pub(crate) node_id: Result<NodeId, NegativeNumber>,

    /// The cluster id, the same on all nodes [default: from a formatted directory, or a new id]
    #[arg(short = 't', long, value_name = "ID", allow_hyphen_values = true, value_parser = GivenClusterId::parse, help_heading = "Identity")]
    pub(crate) cluster_id: Option<GivenClusterId>,

    /// The id of the metadata log directory [default: from --initial-controllers, or a new id]
    #[arg(long, value_name = "ID", allow_hyphen_values = true, value_parser = DirectoryId::parse_given, help_heading = "Identity")]
    pub(crate) directory_id: Option<DirectoryId>,

    /// The initial metadata.version, such as 4.3 or 4.3-IV0. It sets the default feature levels
    #[arg(
        short = 'r',
        long,
        value_name = "RELEASE",
        allow_hyphen_values = true,
        help_heading = "Features"
    )]
    pub(crate) release_version: Option<String>,

    /// Set a feature level; repeatable
    #[arg(
        short = 'f', long, value_name = "NAME=LEVEL", action = ArgAction::Append,
        allow_hyphen_values = true, value_parser = WithFlagId(parse_feature_argument), help_heading = "Features"
    )]
    pub(crate) feature: Vec<(String, i16)>,

    /// Allow unstable feature levels, and default to the newest
    #[arg(long, help_heading = "Features")]
    pub(crate) unstable_feature_versions_enable: bool,

    /// Bootstrap a dynamic quorum with only this controller; needs --controller-listener
    #[arg(
        short = 's',
        long,
        requires = "controller_listener",
        help_heading = "Quorum"
    )]
    pub(crate) standalone: bool,

    /// Bootstrap a dynamic quorum with these controllers, each as `ID@HOST:PORT:DIRECTORY_ID`;
    /// repeatable or comma-separated. The command initial-controllers generates the list
    #[arg(
        short = 'I',
        long,
        value_name = "VOTERS",
        allow_hyphen_values = true,
        action = ArgAction::Append,
        help_heading = "Quorum"
    )]
    pub(crate) initial_controllers: Vec<String>,

    /// Join a dynamic quorum as a broker or an additional controller
    #[arg(short = 'N', long, help_heading = "Quorum")]
    pub(crate) no_initial_controllers: bool,

    /// Deadline for bootstrapping the cluster, such as 2026-01-31T12:00:00Z. After it, only a
    /// node in --replaced-nodes formats a disk, and joins the existing quorum
    #[arg(long, value_name = "TIME", value_parser = WithFlagId(found_until::parse), conflicts_with = "directory_id", help_heading = "Quorum")]
    pub(crate) found_until: Option<i64>,

    /// Nodes that may get a new disk, or replace a lost one. May be empty
    #[arg(long, value_name = "IDS", value_parser = WithFlagId(found_until::parse_replaced), help_heading = "Quorum")]
    pub(crate) replaced_nodes: Option<found_until::ReplacedNodes>,

    /// This controller's address, for --standalone
    #[arg(long, value_name = "HOST:PORT", value_parser = WithFlagId(ControllerListener::parse), help_heading = "Quorum")]
    pub(crate) controller_listener: Option<ControllerListener>,

    /// The first entry of controller.listener.names [default: CONTROLLER]
    #[arg(long, value_name = "NAME", value_parser = WithFlagId(ListenerName::parse), help_heading = "Quorum")]
    pub(crate) controller_listener_name: Option<ListenerName>,

    /// Create a SCRAM user, as `SCRAM-SHA-256=[name=…,password=…]` or `SCRAM-SHA-512=[…]`;
    /// repeatable. The password shows in the process list, so prefer --add-scram-file
    #[arg(short = 'S', long, value_name = "SPEC", action = ArgAction::Append, allow_hyphen_values = true, help_heading = "Users and ACLs")]
    pub(crate) add_scram: Vec<SecretText>,

    /// Read --add-scram values from a file, one per line, or - for standard input
    #[arg(
        long,
        value_name = "FILE",
        allow_hyphen_values = true,
        help_heading = "Users and ACLs"
    )]
    pub(crate) add_scram_file: Option<String>,

    /// Create an ACL, as
    /// `principal=…,host=…,operation=…,permission=…,resource=TYPE:NAME[:PATTERN]`; repeatable
    #[arg(long, value_name = "SPEC", action = ArgAction::Append, allow_hyphen_values = true, help_heading = "Users and ACLs")]
    pub(crate) add_acl: Vec<String>,

    /// Skip directories that are already formatted. If that is all of them, only the ids are checked
    #[arg(short = 'g', long, help_heading = "Behaviour")]
    pub(crate) ignore_formatted: bool,

    /// Refuse every warning, not only the unsafe ones. Never fails a run that has nothing to format
    #[arg(long, help_heading = "Behaviour")]
    pub(crate) strict: bool,

    /// Format despite this warning; repeatable or comma-separated. Adds to `KRABKA_FORMAT_IGNORE`
    #[arg(
        long,
        value_name = "CODE",
        value_delimiter = ',',
        help_heading = "Behaviour"
    )]
    pub(crate) ignore: Vec<String>,

    /// Print the plan and exit as the real run would, but change nothing
    #[arg(long, help_heading = "Behaviour")]
    pub(crate) dry_run: bool,

    /// Print only notes, warnings and errors; no effect with --dry-run or --json
    #[arg(short = 'q', long, help_heading = "Behaviour")]
    pub(crate) quiet: bool,

    /// Print the result as one JSON object (see docs/reference/json.md)
    #[arg(long, help_heading = "Behaviour")]
    pub(crate) json: bool,

    /// Run in a WebAssembly sandbox, limited to the paths that the command needs. Not for repair,
    /// restore or kafka-storage
    #[arg(long, global = true, help_heading = "Behaviour")]
    pub(crate) sandbox: bool,

    /// Append its code to each note, warning and error, for `krabka-format explain`
    #[arg(long, global = true, help_heading = "Behaviour")]
    pub(crate) codes: bool,
}

/// The flags that every command has.
#[derive(Debug, Clone, Copy, Default)]
pub struct GlobalFlags {
    /// True for `--sandbox`.
    pub sandbox: bool,
    /// True for `--codes`.
    pub codes: bool,
}

impl GlobalFlags {
    /// Reads the flags, whether they stand before or after a subcommand.
    pub fn from_matches(matches: &ArgMatches) -> Self {
        Self {
            sandbox: matches.get_flag("sandbox"),
            codes: matches.get_flag("codes"),
        }
    }
}

/// The key under which an error of [`WithFlagId`] has the flag's id. clap does not print it.
pub(super) const FLAG_ID: ContextKind = ContextKind::Custom;

/// A value parser whose errors identify the flag, so that a rerun can continue without its value.
#[derive(Clone)]
struct WithFlagId<P>(P);

impl<P: TypedValueParser> TypedValueParser for WithFlagId<P> {
    type Value = P::Value;

    fn parse_ref(
        &self,
        command: &Command,
        flag: Option<&Arg>,
        value: &OsStr,
    ) -> Result<P::Value, clap::Error> {
        let parsed = self.0.parse_ref(command, flag, value);
        parsed.map_err(|error| add_flag_id(error, flag))
    }
}

fn add_flag_id(mut error: clap::Error, flag: Option<&Arg>) -> clap::Error {
    if let Some(flag) = flag {
        error.insert(FLAG_ID, ContextValue::String(flag.get_id().to_string()));
    }
    error
}

/// A node id below zero, as it was given.
#[derive(Debug, Clone, Copy)]
pub(crate) struct NegativeNumber(pub(crate) i128);

/// Returns whether any word is the name of another command. It may also be the value of a flag.
pub fn may_name_another_command(inputs: &Inputs) -> bool {
    let mut words = inputs.arguments.iter().skip(1);
    words.any(|word| names::SUBCOMMANDS.iter().any(|name| word == name))
}

/// Builds the top level of the command line. With a subcommand, no flag of `format` is required.
pub fn command() -> Command {
    // Without `term_width`, clap uses the width of the terminal, up to the maximum.
    Arguments::command()
        .max_term_width(100)
        .subcommand_negates_reqs(true)
        .disable_help_subcommand(true)
}

/// Builds a parser for `format` only. The other commands are hidden stubs that accept any
/// arguments, so their code is not linked.
pub fn format_only_command() -> Command {
    let any = Arg::new("any").num_args(0..).allow_hyphen_values(true);
    let other = |name| Command::new(name).hide(true).disable_help_flag(true);
    let others = names::SUBCOMMANDS.map(|name| other(name).arg(&any));
    let usage = help::USAGE.lines().next().unwrap_or_default();
    command()
        .term_width(PIPE_HELP_WIDTH)
        .override_usage(usage)
        .subcommands(others)
}

/// Matches the arguments against `command`. After the verb `format`, no other command may follow.
/// `adapt` then fits the parser of the format to the program.
///
/// # Errors
/// The help, the version, or an argument that clap rejects.
pub fn matches(
    command: Command,
    adapt: fn(Command) -> Command,
    program: Program,
    inputs: &Inputs,
) -> Result<ArgMatches, Usage> {
    let command = match without_verb(&inputs.arguments) {
        Some(_) => adapt(Arguments::command()),
        None => command,
    };
    let mut command = for_target(command, inputs);
    let matches = command.try_get_matches_from_mut(format_words(inputs));
    matches.map_err(|error| {
        let slip = || describe_slip(&KnownFlags::of(&command), inputs);
        let slip = (!may_name_another_command(inputs)).then(slip).flatten();
        match slip {
            Some(text) if error.use_stderr() => Usage::new(text),
            _ => {
                let advice = tips::for_error(&error, inputs, program);
                Usage::with_advice(error, advice, inputs)
            }
        }
    })
}

/// Describes the first slip among the arguments that are certainly no piece of a split credential.
fn describe_slip(flags: &KnownFlags, inputs: &Inputs) -> Option<String> {
    let words = inputs.typed_words();
    check_split_credential(&words).ok()?;
    words.iter().find_map(|word| flags.describe_slip(word))
}

/// Removes from the help what the program for init containers lacks. Its flags still parse.
pub(crate) fn for_init(command: Command) -> Command {
    let voters = "Bootstrap a dynamic quorum with these controllers, each as \
                  `ID@HOST:PORT:DIRECTORY_ID`; repeatable or comma-separated";
    let (without_drop_in, _) = help::AFTER_LONG_HELP.rsplit_once('\n').unwrap_or_default();
    command
        .override_usage(help::USAGE.lines().next().unwrap_or_default())
        .after_long_help(without_drop_in)
        .mut_args(|flag| match flag.get_id().as_str() {
            "sandbox" => flag.hide(true),
            "codes" => flag.help("Append its code to each note, warning and error"),
            "initial_controllers" => flag.help(voters),
            _ => flag,
        })
}

/// Adapts the parser to the broker that the arguments name: Kafka takes any text as a cluster id.
pub(super) fn for_target(command: Command, inputs: &Inputs) -> Command {
    if !inputs.names_kafka() {
        return command;
    }
    command.mut_arg("cluster_id", |flag| {
        flag.value_parser(GivenClusterId::parse_for_kafka)
    })
}

/// Returns the words that clap parses.
pub(super) fn format_words(inputs: &Inputs) -> Vec<&OsString> {
    match without_verb(&inputs.arguments) {
        Some(flags) => flags.collect(),
        None => inputs.arguments.iter().collect(),
    }
}

/// Returns the command line without the verb `format`, or `None` if it does not begin with
/// that verb. Only the flags that all commands have may come before it.
fn without_verb(arguments: &[OsString]) -> Option<impl Iterator<Item = &OsString>> {
    let mut words = arguments.iter().enumerate().skip(1);
    let (at, _) = words
        .find(|(_, word)| *word != "--sandbox" && *word != "--codes")
        .filter(|(_, word)| *word == names::FORMAT)?;
    let others = arguments
        .iter()
        .enumerate()
        .filter(move |(index, _)| *index != at);
    Some(others.map(|(_, word)| word))
}

fn parse_kafka_version(text: &str) -> Result<TargetKafka, &'static str> {
    text.parse().map_err(InvalidKafkaVersion::requirement)
}

/// Parses a value of `--ignore`.
pub(super) fn parse_warning(name: &str) -> Result<Code, &'static str> {
    Code::of_format_note(name).ok_or("it must be the code of a warning, which --codes shows")
}

/// Parses a node id. A negative id is accepted here. It is refused with Kafka's message after
/// the rest of the command line was parsed.
fn parse_node_id(text: &str) -> Result<Result<NodeId, NegativeNumber>, String> {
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
