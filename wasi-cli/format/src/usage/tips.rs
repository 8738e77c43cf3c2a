//! Tips for arguments that clap rejects, mostly flags that users know from Kafka's tools.

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use krabka_format_formatter::internal::flags::Command;
use krabka_format_formatter::internal::flags::secrets::check_split_credential;
use krabka_format_formatter::internal::shown::Shown;

use crate::names;
use crate::system::Inputs;

/// Flags that a format does not have, and what to type instead.
const FORMAT_TIPS: [(&str, &str); 7] = [
    ("--config", CONFIG),
    ("-c", CONFIG),
    ("--voters", VOTERS),
    ("--controller.quorum.voters", VOTERS),
    ("--controller-quorum-voters", VOTERS),
    ("--kafka-layout", WHICH_KAFKA),
    ("--restore-from", RESTORE),
];

/// Flags of `kafka-dump-log` that `dump` does not have, and what to type instead.
const DUMP_TIPS: [(&str, &str); 12] = [
    (
        "--files",
        "pass the files without a flag, separated by spaces: dump FILE FILE",
    ),
    ("--cluster-metadata-decoder", DECODED),
    ("--print-data-log", DECODED),
    ("--offsets-decoder", OTHER_DECODERS),
    ("--transaction-log-decoder", OTHER_DECODERS),
    ("--share-group-state-decoder", OTHER_DECODERS),
    ("--remote-log-metadata-decoder", OTHER_DECODERS),
    ("--key-decoder-class", OTHER_DECODERS),
    ("--value-decoder-class", OTHER_DECODERS),
    ("--index-sanity-check", INDEXES),
    ("--verify-index-only", INDEXES),
    (
        "--max-message-size",
        "leave it out: batches of up to 8 MiB are read, 32 MiB in logs of topics, and 512 MiB in \
         snapshots",
    ),
];

/// Commands that krabka-format does not have. Each tip has a whole command, so it fits anywhere.
const COMMAND_TIPS: [(&str, &str); 9] = [
    ("topics", TOPICS),
    ("list", TOPICS),
    (
        "describe",
        "krabka-format dump --state DIR prints the metadata of a stopped node",
    ),
    ("properties", "run krabka-format kafka-storage properties"),
    ("recover", RESTORE),
    (
        "fix",
        "krabka-format doctor DIR... prints the command that repairs a node",
    ),
    ("validate", CHECK),
    ("lint", CHECK),
    ("verify", "krabka-format dump --verify DIR checks the logs"),
];

const TOPICS: &str = "krabka-format dump --topics DIR lists the topics of a stopped node";

const RESTORE: &str = "krabka-format restore recovers a stopped cluster";

const CHECK: &str = "krabka-format check FILE... checks configurations";

/// A variable, because Kafka would accept a pasted placeholder as the cluster's id.
const CLUSTER_ID_FLAG: &str = "-t \"$CLUSTER_ID\"";

const CONFIG: &str = "this command has no --config: pass --log-dir for log.dirs, \
                      --metadata-log-dir for metadata.log.dir, --node-id for node.id, and see \
                      --help for the rest";

const DECODED: &str = "leave it out: dump decodes every metadata record";

const OTHER_DECODERS: &str = "dump decodes only metadata records: for the log of a topic, \
    --deep-iteration shows the sizes of keys and values";

const INDEXES: &str = "indexes are not read, and a broker rebuilds them: --verify checks the logs";

const VOTERS: &str = "pass --initial-controllers ID@HOST:PORT:DIRECTORY_ID,… for a dynamic \
                      quorum; the voters of a static quorum are set in server.properties";

const WHICH_KAFKA: &str = "for Apache Kafka, pass --kafka-version with the version that the \
                           nodes run; --release-version and --feature choose other levels";

const FLAG_AS_VALUE: &str = "the next flag was read as the value: is a shell variable empty?";

const VERB_FIRST: &str = "write 'format' before the flags, or leave it out";

const AFTER_DOUBLE_DASH: &str = "leave out '--': no flag is read after it";

/// The program that prints a tip.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Program {
    /// The native binary, or the `.wasm` with all commands.
    Full,
    /// The `.wasm` that only formats.
    Init,
}

/// Returns the tip that replaces clap's own suggestions, if there is one.
pub(crate) fn for_error(error: &clap::Error, inputs: &Inputs, program: Program) -> Option<String> {
    if let Err(advice) = check_split_credential(&inputs.typed_words()) {
        return Some(advice);
    }
    let Some(tip) = for_invalid_argument(error, inputs, program) else {
        // The steps of `restore` are not commands.
        let is_step = inputs.command() == Some(names::RESTORE);
        return similar_command(error, program).filter(|_| !is_step);
    };
    if tip == CONFIG && program == Program::Full {
        let command = kafka_storage_command(inputs);
        return Some(format!(
            "{tip}\n\n  To format from that file, run:\n    {command}"
        ));
    }
    Some(tip.into())
}

/// Returns whether the command is a format, whose name is optional.
fn is_format(inputs: &Inputs) -> bool {
    !names::SUBCOMMANDS
        .iter()
        .any(|name| inputs.is_command(name))
}

/// Suggests the command that a word mistypes, begins, or ends.
fn similar_command(error: &clap::Error, program: Program) -> Option<String> {
    let word = context_text(error, ContextKind::InvalidSubcommand)?;
    let word = word.trim_end_matches(".sh");
    let others: &[&str] = match program {
        Program::Full => &names::SUBCOMMANDS,
        Program::Init => &[],
    };
    let distance = |name: &&str| strsim::osa_distance(word, name);
    let is_similar = |name: &&str| {
        let is_part = word.len() > 2 && (name.starts_with(word) || name.ends_with(word));
        is_part || distance(name) <= name.len().div_ceil(5)
    };
    let names = [names::FORMAT].into_iter().chain(others.iter().copied());
    let name = names.filter(is_similar).min_by_key(distance)?;
    Some(format!("a similar command exists: '{name}'"))
}

/// Returns the equivalent `kafka-storage format` command. Uses placeholders if the arguments may
/// contain a secret, or have a flag that `kafka-storage` lacks.
fn kafka_storage_command(inputs: &Inputs) -> String {
    let starts_with =
        |word: &OsString, text: &str| word.as_encoded_bytes().starts_with(text.as_bytes());
    let words = inputs.arguments.iter().skip(1);
    let flags = words.filter(|word| *word != names::FORMAT && *word != "--sandbox");
    let has = |flag: &str| flags.clone().any(|word| starts_with(word, flag));
    // Any `KEY=VALUE` may be a secret, even after an unknown flag.
    let sets_a_key = (flags.clone()).any(|word| word.as_encoded_bytes().contains(&b'='));
    let is_rejected = |word: &OsString| {
        let flag = word
            .to_str()
            .and_then(|word| Command::DropInFormat.last_flag_in(word));
        starts_with(word, "-") && !matches!(flag, Some((_, None)))
    };
    let typed = if inputs.may_contain_secret() || sets_a_key || flags.clone().any(is_rejected) {
        format!("-c FILE {CLUSTER_ID_FLAG}")
    } else if has("-t") || has("--cluster-id") {
        shell_quoted(flags)
    } else {
        format!("{} {CLUSTER_ID_FLAG}", shell_quoted(flags))
    };
    // The suggested command must not have more authority than the typed one.
    let sandbox = if inputs.has_switch("--sandbox") {
        "--sandbox "
    } else {
        ""
    };
    format!("krabka-format {sandbox}kafka-storage format {typed}")
}

/// Quotes words for a shell. A character that could harm a terminal is escaped.
pub fn shell_quoted<'a>(words: impl Iterator<Item = &'a OsString>) -> String {
    let quoted = words.map(|word| {
        let word = Shown(&word.to_string_lossy()).to_string();
        shlex::try_quote(&word).map_or_default(String::from)
    });
    quoted.collect::<Vec<String>>().join(" ")
}

fn for_invalid_argument(
    error: &clap::Error,
    inputs: &Inputs,
    program: Program,
) -> Option<&'static str> {
    match error.kind() {
        ErrorKind::UnknownArgument if is_format(inputs) && wrongly_suggests_krabka(error) => {
            Some(WHICH_KAFKA)
        }
        ErrorKind::UnknownArgument => for_unknown_word(
            context_text(error, ContextKind::InvalidArg)?,
            inputs,
            program,
        ),
        ErrorKind::InvalidSubcommand => {
            match context_text(error, ContextKind::InvalidSubcommand)? {
                names::FORMAT => Some(VERB_FIRST),
                unknown => for_unknown_word(unknown, inputs, program),
            }
        }
        ErrorKind::ValueValidation => {
            let value = context_text(error, ContextKind::InvalidValue)?;
            value.starts_with("--").then_some(FLAG_AS_VALUE)
        }
        _ => None,
    }
}

/// Returns whether clap suggests krabka's flag to a user who has not named krabka. Many names
/// resemble that flag, and Kafka cannot use the files that it writes.
fn wrongly_suggests_krabka(error: &clap::Error) -> bool {
    context_text(error, ContextKind::SuggestedArg) == Some("--krabka-version")
        && context_text(error, ContextKind::InvalidArg)
            .is_some_and(|flag| !flag.starts_with("--krab"))
}

pub(crate) fn context_text(error: &clap::Error, kind: ContextKind) -> Option<&str> {
    match error.get(kind) {
        Some(ContextValue::String(typed)) => Some(typed),
        _ => None,
    }
}

fn for_unknown_word(unknown: &str, inputs: &Inputs, program: Program) -> Option<&'static str> {
    let mut after = inputs
        .arguments
        .iter()
        .skip_while(|argument| *argument != "--");
    if unknown.starts_with('-') && after.any(|argument| argument == unknown) {
        return Some(AFTER_DOUBLE_DASH);
    }
    // A tip about a flag names flags of one command, which the other commands would reject.
    let for_flags: &[(&str, &str)] = match program {
        _ if is_format(inputs) => &FORMAT_TIPS,
        Program::Full if inputs.is_command(names::DUMP) => &DUMP_TIPS,
        _ => &[],
    };
    let for_commands = match program {
        Program::Full => &COMMAND_TIPS[..],
        Program::Init => &[],
    };
    let mut tips = for_flags.iter().chain(for_commands);
    tips.find(|(word, _)| *word == unknown)
        .map(|(_, advice)| *advice)
}
