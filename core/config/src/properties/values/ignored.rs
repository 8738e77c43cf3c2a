//! Reports keys that Kafka silently ignores. Plugins, vendors and container images define their own
//! keys, so an unknown key gets a note only if a known key was probably intended.

use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::explicit::LISTENER_PREFIX;
use crate::definitions::{Absence, Definitions, Key, Scope};
use crate::properties::dialect::Dialect;
use crate::properties::findings::NodeFindings;
use crate::properties::keys::consequence_of_change;
use crate::properties::keys::{AUTHORIZER, LOG_DIR, LOG_DIRS, METADATA_LOG_DIR};
use crate::properties::security::authorizer::STANDARD_AUTHORIZER;
use crate::properties::server_properties::ServerProperties;
use crate::rule::StaticText;

declare_rules! {
    fn removed(key: &str, release: &str) {
        name: "values/removed",
        code: RemovedKey,
        check: Note,
        message: "{key} was removed in Kafka {release}, and has no effect.",
        advice: "Remove the key, and look for its replacement in Kafka's upgrade notes.",
    }

    fn removed_for_advertised(key: &str) {
        name: "values/removed-for-advertised",
        code: RemovedKey,
        check: Note,
        message: "{key} was removed in Kafka 3.0, and has no effect.",
        help: "Use advertised.listeners.",
    }

    fn too_new(key: &str, release: &str, first: &str) {
        name: "values/too-new",
        code: UnknownKey,
        check: Note,
        message: "Kafka {release} ignores {key}, which was added in Kafka {first}.",
        advice: "Remove the key, or upgrade Kafka.",
    }

    fn of_topics(key: &str) {
        name: "values/of-topics",
        code: UnknownKey,
        check: Note,
        message: "{key} is a topic-level setting, which a node ignores.",
        advice: "Set the key on a topic, or use the corresponding broker setting.",
    }

    fn of_topics_with_default(key: &str, meant: &str) {
        name: "values/of-topics-with-default",
        code: UnknownKey,
        check: Note,
        message: "{key} is a topic-level setting, which a node ignores.",
        help: "Did you mean {meant}?",
    }

    fn misspelled_for_disks(key: &str, meant: &str, harm: StaticText) {
        name: "values/misspelled-for-disks",
        code: UnknownKey,
        format: Refuse if NewPath else Silent,
        check: Note,
        doctor: Note,
        message: "Kafka ignores the unknown key {key}.",
        help: "Did you mean {meant}? A node that has run without it {harm}, so remove the key on \
               such a node.",
    }

    fn misspelled_guard(key: &str, meant: &str) {
        name: "values/misspelled-guard",
        code: UnknownKey,
        format: Warn,
        check: Defect,
        doctor: Note,
        message: "Kafka ignores the unknown key {key}, so the node lets in clients that it should \
                  refuse.",
        help: "Did you mean {meant}?",
    }

    fn misspelled(key: &str, meant: &str) {
        name: "values/misspelled",
        code: UnknownKey,
        check: Note,
        message: "Kafka ignores the unknown key {key}.",
        help: "Did you mean {meant}?",
    }
}

/// The prefixes of keys that are defined outside `KafkaConfig`.
const EXTERNAL_PREFIXES: [&str; 7] = [
    "confluent.",
    "kafka.rest.",
    "ldap.",
    LISTENER_PREFIX,
    "config.providers",
    "rsm.config.",
    "rlmm.config.",
];

const CLIENT_AUTH: &str = "ssl.client.auth";

/// Keys that old examples still use. Kafka 3.0 removed them, so the key definitions lack them.
const LEGACY_ADVERTISED_KEYS: [&str; 2] = ["advertised.host.name", "advertised.port"];

pub(crate) fn review(
    file: &ServerProperties<'_>,
    definitions: Definitions,
    findings: &mut NodeFindings,
) {
    for name in file.keys() {
        if EXTERNAL_PREFIXES
            .iter()
            .any(|prefix| name.starts_with(prefix))
        {
            continue;
        }
        let note = match Key::find(Scope::Broker, name) {
            Some(key) => check_key_exists_in_version(name, &key, definitions, file.dialect),
            None => match dropped_guard(file, name, definitions) {
                Some(guard) => Some(misspelled_guard(name, guard)),
                None => check_unknown_key(name, definitions),
            },
        };
        if let Some(note) = note {
            let finding = file.finding(name, note);
            findings.add(finding.changing_path(drops_typed_path(file, name, definitions)));
        }
    }
}

/// Returns the key for the authorizer or for client certificates, if `name` was meant to set it, and
/// nothing else does. The default of both is to let everybody in.
fn dropped_guard(
    file: &ServerProperties<'_>,
    name: &str,
    definitions: Definitions,
) -> Option<&'static str> {
    let value = file.secret(name).map(|value| value.reveal().trim());
    let guard = match definitions.nearest(Scope::Broker, name) {
        _ if value == Some(STANDARD_AUTHORIZER) => AUTHORIZER,
        Some(AUTHORIZER) if value != Some("") => AUTHORIZER,
        Some(CLIENT_AUTH) if value == Some("required") => CLIENT_AUTH,
        Some(_) | None => return None,
    };
    let is_set_for_listener = file
        .keys()
        .any(|key| key.starts_with(LISTENER_PREFIX) && key.ends_with(guard));
    (file.is_blank(guard) && !is_set_for_listener).then_some(guard)
}

/// Returns whether `name` misspells a key for the log directories, so that Kafka uses a default instead
/// of the typed path. Beside the real key, the name may belong to another program.
fn drops_typed_path(file: &ServerProperties<'_>, name: &str, definitions: Definitions) -> bool {
    let value = |key| file.secret(key).map(|value| value.reveal().trim());
    let log_dirs = value(LOG_DIRS).or_else(|| value(LOG_DIR));
    match definitions.nearest(Scope::Broker, name) {
        _ if !file.is_complete => false,
        Some(LOG_DIRS | LOG_DIR) => !file.has(LOG_DIRS) && !file.has(LOG_DIR),
        Some(METADATA_LOG_DIR) if !file.has(METADATA_LOG_DIR) => {
            let default = log_dirs.and_then(|list| list.split(',').next());
            value(name) != default
        }
        Some(_) | None => false,
    }
}

fn check_key_exists_in_version(
    name: &str,
    key: &Key,
    definitions: Definitions,
    dialect: Dialect,
) -> Option<Diagnostic> {
    let version = dialect.version()?;
    match key.absence(definitions)? {
        Absence::RemovedIn(removal) => Some(removed(name, &removal)),
        // A vendor may have backported the key.
        Absence::AddedIn { .. } if dialect.is_vendor_build() => None,
        Absence::AddedIn {
            version: first,
            is_patch: true,
        } => Some(too_new(name, &version.name(), &first)),
        Absence::AddedIn { version: first, .. } => {
            Some(too_new(name, definitions.release().name(), &first))
        }
    }
}

fn check_unknown_key(name: &str, definitions: Definitions) -> Option<Diagnostic> {
    if LEGACY_ADVERTISED_KEYS.contains(&name) {
        return Some(removed_for_advertised(name));
    }
    if Key::find(Scope::Topic, name).is_none() {
        let suggestion = definitions.nearest(Scope::Broker, name)?;
        return Some(match consequence_of_change(suggestion) {
            Some(consequence) => misspelled_for_disks(name, suggestion, StaticText(consequence)),
            None => misspelled(name, suggestion),
        });
    }
    Some(match broker_key_for_topic_key(name, definitions) {
        Some(suggestion) => of_topics_with_default(name, &suggestion),
        None => of_topics(name),
    })
}

/// Returns the broker key that resembles a topic key, such as `log.retention.ms` for
/// `retention.ms`.
fn broker_key_for_topic_key(name: &str, definitions: Definitions) -> Option<String> {
    let names = ["log.", "log.cleaner."].map(|prefix| [prefix, name].concat());
    let mut names = names.into_iter();
    let prefixed = names.find(|name| definitions.get(Scope::Broker, name).is_some());
    prefixed.or_else(|| definitions.nearest(Scope::Broker, name).map(Into::into))
}
