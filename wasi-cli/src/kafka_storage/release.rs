//! Finds out which Kafka the program stands in for. It never guesses: a node stops on a
//! `metadata.version` that is too new.

use std::collections::BTreeSet;

use krabka_format_core::Code;
use krabka_format_core::features::KafkaRelease;
use krabka_format_core::filesystem::join;
use krabka_format_core::shown::Shown;

use super::arguments::Flag;
use super::dialect::Dialect;
use super::{Call, Refusal};

/// The folders of the jars below the root of an installation: Apache's, and Confluent's.
const LIBRARIES: [&str; 2] = ["libs", "share/java/kafka"];

/// The maximum number of entries that are read from such a folder.
const MOST_JARS: usize = 10_000;

const NOT_KNOWN: &str = "Cannot tell which Kafka this is for, and a release that is too new stops \
                         the node. Give --release-version or --kafka-version, or set KAFKA_HOME or \
                         KAFKA_VERSION, or put this program into the bin directory beside \
                         libs/kafka-metadata-*.jar.";

/// The Kafka that the program stands in for.
pub(super) struct Kafka {
    pub(super) dialect: Dialect,
    /// The refusal of a command that needs Kafka's default release, if that is not known.
    pub(super) why_not_known: Option<Refusal>,
}

/// Finds the Kafka. Fails if the user has named a release that does not exist.
pub(super) fn find(call: &Call<'_>) -> Result<Kafka, Refusal> {
    let found = match call.arguments.get(Flag::KafkaVersion) {
        Some(given) if KafkaRelease::is_later(given) => parse(given, "--kafka-version"),
        Some(given) => Ok(parse(given, "--kafka-version")?),
        None => installed(call),
    };
    Ok(Kafka {
        dialect: *found.as_ref().unwrap_or(&Dialect::NOT_KNOWN),
        why_not_known: found.err(),
    })
}

/// Returns the advice for a Kafka that is later than the known ones. Each Kafka accepts the levels
/// of the release before it.
pub(super) fn for_later_kafka() -> String {
    format!(
        "For a later Kafka, give --release-version {}, and raise the levels with kafka-features \
         once the cluster runs.",
        KafkaRelease::LATEST.name()
    )
}

fn installed(call: &Call<'_>) -> Result<Dialect, Refusal> {
    let roots = beside_program(call)
        .into_iter()
        .chain((call.variables)("KAFKA_HOME"));
    for root in roots.filter(|root| !root.is_empty()) {
        for folder in LIBRARIES.map(|folder| join(&root, folder)) {
            let versions = jars(call, &folder);
            let mut dialects = versions.iter().map(|version| parse(version, &folder));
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
        Some(version) => parse(&version, "KAFKA_VERSION"),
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
            .starts_with(|one: char| one.is_ascii_digit())
            .then(|| version.to_owned())
    };
    entries
        .into_iter()
        .flatten()
        .filter_map(|entry| version(&entry.name))
        .collect()
}

/// Parses `4.1`, `4.1.1` or `7.9.0-ccs`. Confluent's 7.x is Kafka 3.x, and its 8.x is Kafka 4.x.
fn parse(version: &str, source: &str) -> Result<Dialect, Refusal> {
    let mut numbers = version.split(['.', '-']).map(str::parse::<u16>);
    let dialect = match (numbers.next(), numbers.next()) {
        (Some(Ok(major @ (7 | 8))), Some(Ok(minor))) => {
            KafkaRelease::new(major - 4, minor).map(|release| Dialect::new(release, None))
        }
        (Some(Ok(major)), Some(Ok(minor))) => {
            // A vendor's build has more behind the third number.
            let patch = numbers.next().and_then(Result::ok);
            let patch = patch.filter(|_| numbers.next().is_none());
            KafkaRelease::new(major, minor).map(|release| Dialect::new(release, patch))
        }
        _ => None,
    };
    dialect.ok_or_else(|| {
        let (source, version) = (Shown(source), Shown(version));
        let (latest, advice) = (KafkaRelease::LATEST.name(), for_later_kafka());
        let text = format!(
            "{source} has the version '{version}', but this program knows Kafka 3.3 to {latest}. \
             {advice}"
        );
        Refusal::new(Code::UnknownRelease, text)
    })
}
