//! Detects the Kafka version: from `--kafka-version`, else the installed jars, else
//! `KAFKA_VERSION`.
//!
//! It never guesses, because a node fails to start with a `metadata.version` that is too new.

use std::collections::BTreeSet;

use krabka_format_command::system::{Inputs, System};
use krabka_format_config::properties::{Dialect, Kafka, UnknownVersion, parse_version};
use krabka_format_formatter::Code;
use krabka_format_formatter::features::TargetKafka;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::features::InvalidKafkaVersion;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::shown::Shown;

use super::context::{CommandContext, HOST_KAFKA_VERSION, Variables};

/// The folders of the jars below the root of an installation: Apache's, and Confluent's.
const JAR_FOLDERS: [&str; 2] = ["libs", "share/java/kafka"];

/// The maximum number of entries that are read from such a folder.
const MAX_JARS: usize = 10_000;

const UNKNOWN_VERSION: &str = "Cannot tell which Kafka this is for, so the default metadata.version \
                         is unknown. Pass --kafka-version or --release-version, set \
                         KAFKA_HOME or KAFKA_VERSION, or install this program in Kafka's bin \
                         directory, next to libs/kafka-metadata-*.jar.";

/// Detects the version. Fails only if `--kafka-version` names a version that does not exist.
pub(crate) fn detect(context: &CommandContext<'_>) -> Result<Kafka, Diagnostic> {
    match context.node.kafka_version.as_deref() {
        Some(given) => parse(given),
        None => Ok(installed(context.inputs, context.variables, context.system)),
    }
}

/// Parses the value of `--kafka-version`. Accepts versions that are newer than the known ones.
pub(crate) fn parse(version: &str) -> Result<Kafka, Diagnostic> {
    match parse_version(version, "--kafka-version") {
        Err(UnknownVersion { error, newer: None }) => Err(error),
        found => Ok(Kafka::new(found)),
    }
}

/// Like [`parse`], with an error message for clap.
pub(crate) fn parse_flag(version: &str) -> Result<Kafka, String> {
    version
        .parse::<TargetKafka>()
        .map_err(InvalidKafkaVersion::requirement)?;
    parse(version).map_err(|refusal| refusal.text().into())
}

/// Returns the dialect of the installed jars, if they all belong to one known Kafka version.
pub(crate) fn from_jars(context: &CommandContext<'_>) -> Option<Dialect> {
    if let Some(version) = from_host(context.variables) {
        return parse_version(&version, "").ok();
    }
    Jars::find(context.inputs, context.variables, context.system)?
        .dialect()
        .ok()
}

/// Returns the version of the jars that the sandbox's host has found.
fn from_host(variables: Variables<'_>) -> Option<String> {
    variables(HOST_KAFKA_VERSION).filter(|text| !text.is_empty())
}

/// Detects the version without `--kafka-version`.
pub(crate) fn installed(inputs: &Inputs, variables: Variables<'_>, system: &dyn System) -> Kafka {
    Kafka::new(from_installation(inputs, variables, system))
}

fn from_installation(
    inputs: &Inputs,
    variables: Variables<'_>,
    system: &dyn System,
) -> Result<Dialect, UnknownVersion> {
    if let Some(version) = from_host(variables) {
        return parse_version(&version, "the installed Kafka");
    }
    if let Some(jars) = Jars::find(inputs, variables, system) {
        return jars.dialect();
    }
    match variables("KAFKA_VERSION").filter(|text| !text.is_empty()) {
        Some(version) => parse_version(&version, "KAFKA_VERSION"),
        None => Err(Diagnostic::new(Code::ReleaseRequired, UNKNOWN_VERSION).into()),
    }
}

/// Returns the version of the installed jars, for a guest that cannot see them.
pub(crate) fn installed_version(
    inputs: &Inputs,
    variables: Variables<'_>,
    system: &dyn System,
) -> Option<String> {
    if let Some(version) = from_host(variables) {
        return Some(version);
    }
    let mut jars = Jars::find(inputs, variables, system)?;
    if jars.versions.len() == 1 {
        return jars.versions.pop_first();
    }
    jars.dialect().ok().map(|found| found.release.name().into())
}

/// The jars of one installation.
struct Jars {
    folder: String,
    versions: BTreeSet<String>,
}

impl Jars {
    fn find(inputs: &Inputs, variables: Variables<'_>, system: &dyn System) -> Option<Self> {
        let program_root = installation_root(inputs, variables, system);
        let roots = program_root.into_iter().chain(variables("KAFKA_HOME"));
        let roots = roots.filter(|root| !root.is_empty());
        let mut folders = roots.flat_map(|root| JAR_FOLDERS.map(|folder| join(&root, folder)));
        folders.find_map(|folder| {
            let versions = versions_in(&folder, system);
            (!versions.is_empty()).then_some(Self { folder, versions })
        })
    }

    fn dialect(&self) -> Result<Dialect, UnknownVersion> {
        let versions = self.versions.iter();
        let dialects = versions.map(|version| parse_version(version, &self.folder));
        match &*dialects.collect::<Result<Vec<Dialect>, _>>()? {
            [first, others @ ..] if others.iter().all(|other| other == first) => Ok(*first),
            [first, others @ ..] if others.iter().all(|other| other.release == first.release) => {
                Ok(Dialect::new(first.release, None))
            }
            _ => {
                let folder = Shown(&self.folder);
                let text =
                    format!("{folder} has the jars of several Kafka versions. {UNKNOWN_VERSION}");
                Err(Diagnostic::new(Code::ReleaseRequired, text).into())
            }
        }
    }
}

/// Returns the parent of the program's folder, which is Kafka's root if the program is in `bin`. A
/// symbolic link to the program is not followed.
fn installation_root(
    inputs: &Inputs,
    variables: Variables<'_>,
    system: &dyn System,
) -> Option<String> {
    let program = inputs.arguments.first()?.to_str()?;
    if let Some((folder, _)) = program.rsplit_once('/') {
        return Some(format!("{folder}/.."));
    }
    let has_program = |folder: &&str| system.open_input_file(&join(folder, program)).is_ok();
    let path = variables("PATH")?;
    Some(join(path.split(':').find(has_program)?, ".."))
}

fn versions_in(folder: &str, system: &dyn System) -> BTreeSet<String> {
    let opened = system.filesystem().open(folder).ok();
    let opened = opened.filter(|opened| opened.missing.is_empty());
    let entries = opened.and_then(|opened| opened.directory.list(MAX_JARS).ok());
    let version = |name: &str| {
        let version = name.strip_circumfix("kafka-metadata-", ".jar")?;
        version
            .starts_with(|first: char| first.is_ascii_digit())
            .then(|| version.to_owned())
    };
    entries
        .into_iter()
        .flatten()
        .filter_map(|entry| version(&entry.name))
        .collect()
}
