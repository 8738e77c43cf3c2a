//! Notes on keys that Kafka ignores without a word. Plugins, vendors and the images of containers
//! have keys of their own, so an unknown key gets a note only if a known one was probably meant.

use alloc::string::String;

use krabka_format_formatter::definitions::{Absence, Definitions, Key, Scope};
use krabka_format_formatter::diagnostics::Problem;

use super::given::LISTENER_PREFIX;
use crate::properties::dialect::Dialect;
use crate::properties::findings::NodeFindings;
use crate::properties::keys::harm_of_a_change;
use crate::properties::server_properties::ServerProperties;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn removed(key: &str, release: &str) {
        name: "values/removed",
        code: RemovedKey,
        severity: Note,
        message: "{key} was removed in Kafka {release}, and has no effect.",
        advice: "Remove the key, and look for its replacement in Kafka's upgrade notes.",
    }

    fn removed_for_advertised(key: &str) {
        name: "values/removed-for-advertised",
        code: RemovedKey,
        severity: Note,
        message: "{key} was removed in Kafka 3.0, and has no effect.",
        help: "Use advertised.listeners.",
    }

    fn too_new(key: &str, release: &str, first: &str) {
        name: "values/too-new",
        code: UnknownKey,
        severity: Note,
        message: "Kafka {release} ignores {key}, which was added in Kafka {first}.",
        advice: "Remove the key, or upgrade Kafka.",
    }

    fn of_topics(key: &str) {
        name: "values/of-topics",
        code: UnknownKey,
        severity: Note,
        message: "{key} is a topic-level setting, which a node ignores.",
        advice: "Set the key on a topic, or use the corresponding broker setting.",
    }

    fn of_topics_with_default(key: &str, meant: &str) {
        name: "values/of-topics-with-default",
        code: UnknownKey,
        severity: Note,
        message: "{key} is a topic-level setting, which a node ignores.",
        help: "Did you mean {meant}?",
    }

    fn misspelled_for_disks(key: &str, meant: &str, harm: Words) {
        name: "values/misspelled-for-disks",
        code: UnknownKey,
        severity: Note,
        message: "Kafka ignores the unknown key {key}.",
        help: "Did you mean {meant}? A node that has run without it {harm}, so remove the key on \
               such a node.",
    }

    fn misspelled(key: &str, meant: &str) {
        name: "values/misspelled",
        code: UnknownKey,
        severity: Note,
        message: "Kafka ignores the unknown key {key}.",
        help: "Did you mean {meant}?",
    }
}

/// The beginnings of keys that others than `KafkaConfig` define.
const OTHERS: [&str; 5] = [
    "confluent.",
    LISTENER_PREFIX,
    "config.providers",
    "rsm.config.",
    "rlmm.config.",
];

/// Keys that Kafka 3.0 removed, so that the table lacks them, but that old examples still have.
const BEFORE_ADVERTISED_LISTENERS: [&str; 2] = ["advertised.host.name", "advertised.port"];

pub(super) fn review(
    file: &ServerProperties<'_>,
    definitions: Definitions,
    into: &mut NodeFindings,
) {
    for name in file.keys() {
        if OTHERS.iter().any(|prefix| name.starts_with(prefix)) {
            continue;
        }
        let note = match Key::find(Scope::Broker, name) {
            Some(key) => of_other_release(name, &key, definitions, file.dialect),
            None => of_no_release(name, definitions),
        };
        if let Some(note) = note {
            into.add(file.finding(name, note));
        }
    }
}

fn of_other_release(name: &str, key: &Key, own: Definitions, dialect: Dialect) -> Option<Problem> {
    let version = dialect.version()?;
    match key.absence(own)? {
        Absence::RemovedIn(removal) => Some(removed(name, &removal)),
        // A vendor may have the key earlier.
        Absence::ComesWith { .. } if dialect.is_of_vendor => None,
        Absence::ComesWith {
            version: first,
            is_patch: true,
        } => Some(too_new(name, &version.name(), &first)),
        Absence::ComesWith { version: first, .. } => {
            Some(too_new(name, own.release().name(), &first))
        }
    }
}

fn of_no_release(name: &str, definitions: Definitions) -> Option<Problem> {
    if BEFORE_ADVERTISED_LISTENERS.contains(&name) {
        return Some(removed_for_advertised(name));
    }
    if Key::find(Scope::Topic, name).is_none() {
        let meant = definitions.nearest(Scope::Broker, name)?;
        return Some(match harm_of_a_change(meant) {
            Some(harm) => misspelled_for_disks(name, meant, Words(harm)),
            None => misspelled(name, meant),
        });
    }
    Some(match default_of_topics(name, definitions) {
        Some(meant) => of_topics_with_default(name, &meant),
        None => of_topics(name),
    })
}

/// Returns the key of a node that has the words of a topic's key, such as `log.retention.ms`.
fn default_of_topics(name: &str, definitions: Definitions) -> Option<String> {
    let names = ["log.", "log.cleaner."].map(|prefix| [prefix, name].concat());
    let mut names = names.into_iter();
    let prefixed = names.find(|name| definitions.get(Scope::Broker, name).is_some());
    prefixed.or_else(|| definitions.nearest(Scope::Broker, name).map(Into::into))
}
