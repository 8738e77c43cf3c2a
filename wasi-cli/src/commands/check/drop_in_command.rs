//! Checks a `kafka-storage format` command that `check` has found in a flag file or a manifest.

use std::ffi::OsString;

use krabka_format_check::cluster::CheckedNode;
use krabka_format_check::discovery::program_name;
use krabka_format_check::report::Finding;
use krabka_format_command::form::{Inputs, MAX_INPUT_BYTES};
use krabka_format_command::names;
use krabka_format_config::finding::{Place, PlannedBootstrap};
use krabka_format_config::properties::{
    Disks, Entry, FormatCommand, Kafka, ParsedConfig, Refusal, Review, ServerProperties, Sources,
    StoredIds, Surroundings,
};
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{ErrorKind, Fault};
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::FormatError;
use krabka_format_formatter::internal::pasted::invisible_character;
use krabka_format_formatter::internal::shown::Refused;
use krabka_format_os::InputFiles;

use crate::commands::configuration::kafka_version;
use crate::commands::drop_in_options;
use crate::commands::format::check_first_format;
use crate::kafka_arguments::parser::{self, Parsed};
use crate::kafka_arguments::{Arguments, Command, required_message};

pub(super) type ReadConfig<'a> = &'a dyn Fn(&str) -> Result<Vec<u8>, Fault>;

/// The Kafka version and the files against which a command is checked.
pub(super) struct LineContext<'a> {
    /// The Kafka of a command without `--kafka-version`.
    pub(super) kafka: &'a Kafka,
    /// Returns the file of `--config`, if it is among the checked files.
    pub(super) config: ReadConfig<'a>,
    pub(super) sources: &'a dyn Sources,
    pub(super) files: &'a dyn InputFiles,
}

/// Log directories that are always empty: `check` assumes a first format, and reads no disks.
struct EmptyDisks;

impl Disks for EmptyDisks {
    fn ids(&self, _: &str) -> Option<StoredIds> {
        None
    }

    fn metadata_level(&self, _: &str) -> Option<i16> {
        None
    }
}

/// Returns the words after the program, if they are a command of `kafka-storage`.
pub(super) fn drop_in_arguments(words: &[String]) -> Option<&[String]> {
    let words = match words {
        [first, rest @ ..] if program_name(first) == "krabka-format" => rest,
        all => all,
    };
    let (program, arguments) = words.split_first()?;
    (program_name(program) == names::KAFKA_STORAGE).then_some(arguments)
}

/// Returns the value of `--config` of a command.
pub(super) fn config_path(words: &[String], files: &dyn InputFiles) -> Option<String> {
    parse(words, files)
        .ok()?
        .get(Flag::Config)
        .map(String::from)
}

/// Checks the arguments of `kafka-storage` as a first format would. A finding with the code
/// `NotChecked` means that the result depends on something that `check` does not have.
pub(super) fn check_line(
    words: &[String],
    line: usize,
    context: &LineContext<'_>,
) -> Result<CheckedNode, Box<Finding>> {
    let arguments = parse(words, context.files)
        .map_err(|refusal| Finding::new(line, refusal.code, refusal.text))?;
    checked_node(&arguments, line, context).map_err(|refusal| {
        Finding::new(line, refusal.code, arguments.hide_secrets(&refusal.text)).into()
    })
}

fn not_checked(what: impl std::fmt::Display) -> Refusal {
    let text = format!("not checked: this kafka-storage command, which needs {what}.");
    Refusal::new(Code::NotChecked, text)
}

fn parse(words: &[String], files: &dyn InputFiles) -> Result<Arguments, Refusal> {
    if words.iter().any(|word| word.starts_with('@')) {
        return Err(not_checked("an argument file"));
    }
    let program = OsString::from(names::KAFKA_STORAGE);
    let inputs = Inputs {
        arguments: [program]
            .into_iter()
            .chain(words.iter().map(Into::into))
            .collect(),
        ..Inputs::default()
    };
    let parsed = parser::parse(&inputs.arguments, files);
    inputs.wipe();
    match parsed {
        Parsed::Command(arguments) if arguments.command == Command::Format => Ok(arguments),
        Parsed::Incomplete(_, text) | Parsed::Refused(_, text) => {
            Err(Refusal::new(Code::Usage, text))
        }
        Parsed::Command(_) | Parsed::Help(_) | Parsed::Version => {
            Err(not_checked("the verb format"))
        }
    }
}

fn checked_node(
    arguments: &Arguments,
    line: usize,
    context: &LineContext<'_>,
) -> Result<CheckedNode, Refusal> {
    let kafka = match arguments.get(Flag::KafkaVersion) {
        Some(version) => kafka_version::parse(version)?,
        None => context.kafka.clone(),
    };
    let file = properties(arguments, &kafka, context)?;
    let config = ParsedConfig::of(&file)
        .config
        .map_err(|refusal| with_notes(refusal, &file))?;
    let cluster_id = arguments.get(Flag::ClusterId);
    let command = FormatCommand::new(
        drop_in_options::flags(arguments, cluster_id),
        &kafka,
        &EmptyDisks,
    );
    if cluster_id.is_none() && !command.is_sole_voter(&config) {
        return Err(Refusal::new(Code::Usage, required_message(Flag::ClusterId)));
    }
    let chosen = command
        .choose(&config)
        .map_err(|refusal| match refusal.code {
            // The real command would detect the Kafka that is installed on its node.
            Code::ReleaseRequired => not_checked("--kafka-version"),
            _ => refusal,
        })?;
    let invocation = drop_in_options::invocation(chosen.settings, arguments, &Inputs::default())?;
    let refused = |error: FormatError| command.refusal(&error);
    let mut node = check_first_format(invocation, line).map_err(refused)?;
    command.check_levels(&config, node.request.features())?;

    let mut bootstrap = PlannedBootstrap::from_request(&node.request);
    bootstrap.credentials.take_if(|_| node.has_scram_file);
    let command_line = Place::Numbered(line);
    let mut review = Review::of(file, &Surroundings::default());
    review.judge_format(
        &bootstrap,
        arguments.has(Flag::NoInitialControllers),
        &command_line,
    );
    if let Some(options) = &node.options {
        review.add_format_refusals(options, &command_line);
    }
    node.config_findings = review.findings;
    node.is_static_voter = config.is_static_voter();
    Ok(node)
}

fn properties<'a>(
    arguments: &Arguments,
    kafka: &Kafka,
    context: &LineContext<'a>,
) -> Result<ServerProperties<'a>, Refusal> {
    let path = arguments.get(Flag::Config);
    let path = path.ok_or_else(|| not_checked("the variables of its container"))?;
    let bytes = (context.config)(path).map_err(|fault| unread_config(path, &fault))?;
    let mut file = ServerProperties::of_file(path, bytes, kafka.dialect, context.sources)?;
    for pair in arguments.all(Flag::Override) {
        file.set(Entry::of_override(pair)?);
    }
    Ok(file)
}

fn unread_config(path: &str, fault: &Fault) -> Refusal {
    let shown = Refused(path);
    match invisible_character(path) {
        _ if fault.kind == ErrorKind::FileTooLarge => Refusal::new(
            Code::Usage,
            format!("{shown} is longer than {} MiB", MAX_INPUT_BYTES >> 20),
        ),
        Some(character) => not_checked(format_args!(
            "the file {shown}, whose name includes {character}"
        )),
        None => not_checked(format_args!("the file {shown}")),
    }
}

/// Appends the notes on a file to its refusal, which a byte order mark, for example, may explain.
fn with_notes(mut refusal: Refusal, file: &ServerProperties<'_>) -> Refusal {
    for note in file.findings() {
        refusal.text = format!(
            "{}. {}",
            refusal.text.trim_end_matches('.'),
            note.to_note().message
        );
    }
    refusal
}
