//! Advice for users of Kafka's tools: the arguments that they know, and their
//! counterparts here.

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use krabka_format_formatter::shown::Shown;

use crate::form::Inputs;

/// The verb of `kafka-storage format`. Here it may be left out.
pub(crate) const FORMAT: &str = "format";

/// Flags that krabka-format does not have, and what to type instead.
const HABITS: [(&str, &str); 17] = [
    ("--config", CONFIG),
    ("-c", CONFIG),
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
    ("--voters", VOTERS),
    ("--controller.quorum.voters", VOTERS),
    ("--controller-quorum-voters", VOTERS),
];

/// Commands that krabka-format does not have, and what to type instead.
const COMMANDS: [(&str, &str); 9] = [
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

/// The flags of a format that Kafka's tool lacks, since it has keys for them.
const INSTEAD_OF_KEYS: [&str; 9] = [
    "--log-dir",
    "--metadata-log-dir",
    "--node-id",
    "--directory-id",
    "--controller-listener",
    "--kafka-layout",
    "--add-acl",
    "--unstable-feature",
    "--quiet",
];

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

const RELEASE_TOO: &str =
    "replace --kafka-layout with --kafka-version and the lowest version that the nodes run";

const FLAG_AS_VALUE: &str = "the next flag was read as the value: is a shell variable empty?";

const VERB_FIRST: &str = "write 'format' before the flags, or leave it out";

const AFTER_DOUBLE_DASH: &str = "leave out '--': no flag is read after it";

/// Finds the advice on a refused argument.
pub(crate) fn advice(error: &clap::Error, inputs: &Inputs) -> Option<String> {
    let fixed = fixed_advice(error, &inputs.arguments).or_else(|| on_missing(error, inputs))?;
    let formats = (inputs.command()).is_some_and(|word| word == FORMAT || word.starts_with('-'));
    if fixed == CONFIG && formats {
        let command = drop_in(inputs);
        return Some(format!(
            "{fixed}\n\n  To format from that file, run:\n    {command}"
        ));
    }
    Some(fixed.into())
}

/// Names the flag that would be refused next, after those that clap misses.
fn on_missing(error: &clap::Error, inputs: &Inputs) -> Option<&'static str> {
    let names_release = [
        "-r",
        "--release-version",
        "--kafka-version",
        "-f",
        "--feature",
    ];
    let lacks_release = inputs.has("--kafka-layout")
        && !names_release.into_iter().any(|flag| inputs.has_flag(flag));
    (error.kind() == ErrorKind::MissingRequiredArgument && lacks_release).then_some(RELEASE_TOO)
}

/// Returns the command line that formats with a configuration. It repeats no secret.
fn drop_in(inputs: &Inputs) -> String {
    let begins = |word: &OsString, text: &str| word.as_encoded_bytes().starts_with(text.as_bytes());
    let words = inputs.arguments.iter().skip(1);
    let flags = words.filter(|word| {
        *word != FORMAT && *word != "--sandbox" && !begins(word, "--krabka-version")
    });
    let has = |flag: &str| flags.clone().any(|word| begins(word, flag));
    // Any `KEY=VALUE` may be a secret, also behind a flag that no program has.
    let sets_a_key = (flags.clone()).any(|word| word.as_encoded_bytes().contains(&b'='));
    let typed = if inputs.show_secrets() || sets_a_key || INSTEAD_OF_KEYS.into_iter().any(has) {
        "-c FILE -t CLUSTER_ID".into()
    } else if has("-t") || has("--cluster-id") {
        command_line(flags)
    } else {
        command_line(flags) + " -t CLUSTER_ID"
    };
    format!("krabka-format kafka-storage format {typed}")
}

/// Quotes words for a shell. A character that could harm a terminal is escaped.
pub(crate) fn command_line<'a>(words: impl Iterator<Item = &'a OsString>) -> String {
    let quoted = words.map(|word| {
        let word = Shown(&word.to_string_lossy()).to_string();
        shlex::try_quote(&word)
            .map(String::from)
            .unwrap_or_default()
    });
    quoted.collect::<Vec<String>>().join(" ")
}

fn fixed_advice(error: &clap::Error, arguments: &[OsString]) -> Option<&'static str> {
    match error.kind() {
        ErrorKind::UnknownArgument if misleads_to_krabka(error) => Some(WHICH_KAFKA),
        ErrorKind::UnknownArgument => on_unknown(typed(error, ContextKind::InvalidArg)?, arguments),
        ErrorKind::InvalidSubcommand => match typed(error, ContextKind::InvalidSubcommand)? {
            FORMAT => Some(VERB_FIRST),
            unknown => on_unknown(unknown, arguments),
        },
        ErrorKind::ValueValidation => {
            let value = typed(error, ContextKind::InvalidValue)?;
            value.starts_with("--").then_some(FLAG_AS_VALUE)
        }
        _ => None,
    }
}

/// Returns whether clap suggests krabka's flag to a user who has not named krabka. Many names
/// resemble that flag, and Kafka cannot use the files that it writes.
fn misleads_to_krabka(error: &clap::Error) -> bool {
    typed(error, ContextKind::SuggestedArg) == Some("--krabka-version")
        && typed(error, ContextKind::InvalidArg).is_some_and(|flag| !flag.starts_with("--krab"))
}

fn typed(error: &clap::Error, kind: ContextKind) -> Option<&str> {
    match error.get(kind) {
        Some(ContextValue::String(typed)) => Some(typed),
        _ => None,
    }
}

fn on_unknown(unknown: &str, arguments: &[OsString]) -> Option<&'static str> {
    let mut after = arguments.iter().skip_while(|argument| *argument != "--");
    if unknown.starts_with('-') && after.any(|argument| argument == unknown) {
        return Some(AFTER_DOUBLE_DASH);
    }
    let mut habits = HABITS.iter().chain(&COMMANDS);
    habits
        .find(|(habit, _)| *habit == unknown)
        .map(|(_, advice)| *advice)
}
