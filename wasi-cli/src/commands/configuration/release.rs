//! Finds out which Kafka the program stands in for. It never guesses: a node stops on a
//! `metadata.version` that is too new.

use std::collections::BTreeSet;

use krabka_format_check::properties::{Dialect, Kafka, Refusal, parse_version};
use krabka_format_formatter::Code;
use krabka_format_formatter::features::KafkaRelease;
use krabka_format_formatter::filesystem::join;
use krabka_format_formatter::shown::Shown;

use super::call::{Call, HOST_VERSION, Variables};
use crate::form::{Form, Inputs};

/// The folders of the jars below the root of an installation: Apache's, and Confluent's.
const LIBRARIES: [&str; 2] = ["libs", "share/java/kafka"];

/// The maximum number of entries that are read from such a folder.
const MOST_JARS: usize = 10_000;

const NOT_KNOWN: &str = "Cannot tell which Kafka this is for, and a metadata.version that is too \
                         new stops the node. Pass --kafka-version or --release-version, set \
                         KAFKA_HOME or KAFKA_VERSION, or install this program in Kafka's bin \
                         directory, next to libs/kafka-metadata-*.jar.";

/// Finds the Kafka. Fails if the user has named a release that does not exist.
pub(crate) fn find(call: &Call<'_>) -> Result<Kafka, Refusal> {
    match call.node.kafka_version.as_deref() {
        Some(given) => named(given),
        None => Ok(Kafka::new(installed(call))),
    }
}

/// Parses the value of `--kafka-version`. A later version than the known ones is no error.
pub(crate) fn named(version: &str) -> Result<Kafka, Refusal> {
    match parse_version(version, "--kafka-version") {
        Err(refusal) if !refusal.is_about_newer_kafka() => Err(refusal),
        found => Ok(Kafka::new(found)),
    }
}

/// Parses that value for clap.
pub(crate) fn parse_flag(version: &str) -> Result<Kafka, String> {
    let oldest = KafkaRelease::OLDEST.name();
    named(version).map_err(|_| format!("it must be a version of Apache Kafka from {oldest} on"))
}

/// Returns the Kafka of the installed jars, if they are those of one known release.
pub(crate) fn of_jars(call: &Call<'_>) -> Option<Dialect> {
    Jars::find(call.inputs, call.variables, call.form)?
        .dialect()
        .ok()
}

fn installed(call: &Call<'_>) -> Result<Dialect, Refusal> {
    let variable = |name| (call.variables)(name).filter(|text| !text.is_empty());
    if let Some(version) = variable(HOST_VERSION) {
        return parse_version(&version, "the installed Kafka");
    }
    if let Some(jars) = Jars::find(call.inputs, call.variables, call.form) {
        return jars.dialect();
    }
    match variable("KAFKA_VERSION") {
        Some(version) => parse_version(&version, "KAFKA_VERSION"),
        None => Err(Refusal::new(Code::ReleaseRequired, NOT_KNOWN)),
    }
}

/// Returns the version of the installed jars, for a guest that cannot see them.
pub(crate) fn installed_version(
    inputs: &Inputs,
    variables: Variables<'_>,
    form: &dyn Form,
) -> Option<String> {
    let mut jars = Jars::find(inputs, variables, form)?;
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
    fn find(inputs: &Inputs, variables: Variables<'_>, form: &dyn Form) -> Option<Self> {
        let beside = beside_program(inputs, variables, form);
        let roots = beside.into_iter().chain(variables("KAFKA_HOME"));
        let roots = roots.filter(|root| !root.is_empty());
        let mut folders = roots.flat_map(|root| LIBRARIES.map(|folder| join(&root, folder)));
        folders.find_map(|folder| {
            let versions = versions_in(&folder, form);
            (!versions.is_empty()).then_some(Self { folder, versions })
        })
    }

    fn dialect(&self) -> Result<Dialect, Refusal> {
        let versions = self.versions.iter();
        let dialects = versions.map(|version| parse_version(version, &self.folder));
        match &*dialects.collect::<Result<Vec<Dialect>, _>>()? {
            [first, others @ ..] if others.iter().all(|other| other == first) => Ok(*first),
            [first, others @ ..] if others.iter().all(|other| other.release == first.release) => {
                Ok(Dialect::new(first.release, None))
            }
            _ => {
                let folder = Shown(&self.folder);
                let text = format!("{folder} has the jars of several Kafka versions. {NOT_KNOWN}");
                Err(Refusal::new(Code::ReleaseRequired, text))
            }
        }
    }
}

/// Returns the folder above that of the program. A link to the program is not followed.
fn beside_program(inputs: &Inputs, variables: Variables<'_>, form: &dyn Form) -> Option<String> {
    let program = inputs.arguments.first()?.to_str()?;
    if let Some((folder, _)) = program.rsplit_once('/') {
        return Some(format!("{folder}/.."));
    }
    let has_program = |folder: &&str| form.open_input_file(&join(folder, program)).is_ok();
    let path = variables("PATH")?;
    Some(join(path.split(':').find(has_program)?, ".."))
}

fn versions_in(folder: &str, form: &dyn Form) -> BTreeSet<String> {
    let opened = form.filesystem().open(folder).ok();
    let opened = opened.filter(|opened| opened.missing.is_empty());
    let entries = opened.and_then(|opened| opened.directory.list(MOST_JARS).ok());
    let version = |name: &str| {
        let version = name.strip_prefix("kafka-metadata-")?.strip_suffix(".jar")?;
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
