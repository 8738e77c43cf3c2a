//! Finds out which Kafka the program stands in for. It never guesses: a node stops on a
//! `metadata.version` that is too new.

use std::collections::BTreeSet;

use krabka_format_core::Code;
use krabka_format_core::config::{Dialect, Kafka, Refusal, parse_version};
use krabka_format_core::features::KafkaRelease;
use krabka_format_core::filesystem::join;
use krabka_format_core::shown::Shown;

use super::call::Call;

/// The folders of the jars below the root of an installation: Apache's, and Confluent's.
const LIBRARIES: [&str; 2] = ["libs", "share/java/kafka"];

/// The maximum number of entries that are read from such a folder.
const MOST_JARS: usize = 10_000;

const NOT_KNOWN: &str = "Cannot tell which Kafka this is for, and a release that is too new stops \
                         the node. Give --release-version or --kafka-version, or set KAFKA_HOME or \
                         KAFKA_VERSION, or put this program into the bin directory beside \
                         libs/kafka-metadata-*.jar.";

/// Finds the Kafka. Fails if the user has named a release that does not exist.
pub(crate) fn find(call: &Call<'_>) -> Result<Kafka, Refusal> {
    let found = match call.node.kafka_version.as_deref() {
        Some(given) if KafkaRelease::is_later(given) => parse_version(given, "--kafka-version"),
        Some(given) => Ok(parse_version(given, "--kafka-version")?),
        None => installed(call),
    };
    Ok(Kafka::new(found))
}

fn installed(call: &Call<'_>) -> Result<Dialect, Refusal> {
    let roots = beside_program(call)
        .into_iter()
        .chain((call.variables)("KAFKA_HOME"));
    for root in roots.filter(|root| !root.is_empty()) {
        for folder in LIBRARIES.map(|folder| join(&root, folder)) {
            let versions = jars(call, &folder);
            let mut dialects = versions
                .iter()
                .map(|version| parse_version(version, &folder));
            let Some(first) = dialects.next() else {
                continue;
            };
            let first = first?;
            let others: Vec<Dialect> = dialects.collect::<Result<_, _>>()?;
            if others.iter().any(|other| other.release != first.release) {
                let folder = Shown(&folder);
                let text = format!("{folder} has the jars of several releases. {NOT_KNOWN}");
                return Err(Refusal::new(Code::ReleaseRequired, text));
            }
            let is_certain = others.iter().all(|other| *other == first);
            return Ok(if is_certain {
                first
            } else {
                Dialect::new(first.release, None)
            });
        }
    }
    match (call.variables)("KAFKA_VERSION").filter(|text| !text.is_empty()) {
        Some(version) => parse_version(&version, "KAFKA_VERSION"),
        None => Err(Refusal::new(Code::ReleaseRequired, NOT_KNOWN)),
    }
}

/// Returns the folder above that of the program. A link to the program is not followed.
fn beside_program(call: &Call<'_>) -> Option<String> {
    let program = call.inputs.arguments.first()?.to_str()?;
    if let Some((folder, _)) = program.rsplit_once('/') {
        return Some(format!("{folder}/.."));
    }
    let has_program = |folder: &&str| call.form.open_input_file(&join(folder, program)).is_ok();
    let path = (call.variables)("PATH")?;
    Some(join(path.split(':').find(has_program)?, ".."))
}

fn jars(call: &Call<'_>, folder: &str) -> BTreeSet<String> {
    let opened = call.form.filesystem().open(folder).ok();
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
