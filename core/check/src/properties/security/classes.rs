//! The classes that a configuration names. `classes.tsv` has Kafka's own, with the releases whose
//! jars have them. Any other class may be on the node's class path.

use alloc::format;

use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::java::text::trim;

use super::settings::{LISTENER_PREFIX, ListenerSettings, settle, text};
use crate::properties::dialect::refused_by_kafka_4;
use crate::properties::findings::NodeFindings;
use crate::properties::keys::ZOOKEEPER;
use crate::properties::server_properties::ServerProperties;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn class_removed(key: &str, class: &str, release: Words, successor: Words) {
        name: "security/class-removed",
        code: ClassRemoved,
        severity: Error,
        message: "{key} names {class}, which Kafka {release} has removed.",
        help: "Use {successor}.",
        advice: "Use the replacement class that the finding names.",
    }

    fn class_needs_zookeeper(key: &str, class: &str, successor: Words) {
        name: "security/class-needs-zookeeper",
        code: ClassRemoved,
        severity: Error,
        message: "{key} names {class}, which needs ZooKeeper.",
        help: "Use {successor}.",
        advice: "Use the KRaft class that the finding names.",
    }

    fn class_may_be_removed(key: &str, class: &str, release: Words, successor: Words) {
        name: "security/class-may-be-removed",
        code: ClassNotKnown,
        severity: Note,
        message: "{key} names {class}, which Apache Kafka lacks from {release} on.",
        help: "Use {successor}.",
        advice: "Use the replacement class that the finding names.",
    }

    fn class_may_not_be_loaded(unusable: &Problem) {
        name: "security/class-may-not-be-loaded",
        code: ClassNotKnown,
        severity: Note,
        message: "{unusable}",
        meaning: "a setting names an unusable class, which stops the node if Kafka loads it.",
        advice: "Correct the class name, or remove the setting.",
    }

    fn class_unknown(key: &str, class: &str) {
        name: "security/class-unknown",
        code: ClassNotKnown,
        severity: Note,
        message: "{key} names {class}, which is not one of Kafka's classes for this setting.",
        help: "Check the spelling, or verify that a plugin provides the class.",
    }
}

const TABLE: &str = include_str!("classes.tsv");

/// The first release whose jars are compared with the table.
const FIRST_COMPARED: (u16, u16) = (3, 6);

const ZOOKEEPER_AUTHORIZER: &str = "kafka.security.authorizer.AclAuthorizer";

/// The keys that name classes, beside those that end in `.class` or `.class.name`.
const LISTS: [&str; 5] = [
    "group.consumer.assignors",
    "group.share.assignors",
    "kafka.metrics.reporters",
    "metric.reporters",
    "security.providers",
];

/// A row of the table.
struct Class {
    since: Option<&'static str>,
    removed: Option<&'static str>,
    successor: &'static str,
}

impl Class {
    fn named(name: &str) -> Option<Self> {
        let row = |start: usize| {
            let (before, from_name) = TABLE.split_at_checked(start)?;
            let line = from_name
                .lines()
                .next()
                .filter(|_| before.ends_with('\n'))?;
            line.strip_prefix(name)?.strip_prefix('\t')
        };
        let mut starts = memchr::memmem::find_iter(TABLE.as_bytes(), name);
        let mut fields = starts.find_map(row)?.split('\t');
        Some(Self {
            since: fields.next().filter(|release| *release != "-"),
            removed: fields.next().filter(|release| *release != "-"),
            successor: fields.next()?,
        })
    }
}

pub(super) fn review(
    file: &ServerProperties<'_>,
    listeners: &[ListenerSettings<'_>],
    into: &mut NodeFindings,
) {
    for key in file.keys() {
        let has_suffix = key.trim_end_matches(".name").rsplit('.').next() == Some("class");
        // Kafka reads the keys of a listener only if the node has that listener.
        let is_read = || {
            let mut prefixes = listeners.iter().map(|listener| &listener.prefix);
            !key.starts_with(LISTENER_PREFIX) || prefixes.any(|prefix| key.starts_with(prefix))
        };
        if (has_suffix || LISTS.contains(&key)) && is_read() {
            let reviewed = text(file, key).map(|names| {
                for name in names.unwrap_or_default().split(',').map(trim) {
                    review_class(file, key, name, into);
                }
            });
            settle(reviewed, into);
        }
    }
}

/// Judges the first word of a JAAS line. Only a name in a package of Kafka or of Java is printed.
pub(super) fn review_login_module(
    file: &ServerProperties<'_>,
    key: &str,
    module: &str,
    into: &mut NodeFindings,
) {
    if module.starts_with("com.sun.security.") || is_in_kafkas_package(module) {
        review_class(file, key, module, into);
    } else {
        into.leave_out("third-party login modules");
    }
}

fn is_in_kafkas_package(name: &str) -> bool {
    is_class_name(name) && (name.starts_with("org.apache.kafka.") || name.starts_with("kafka."))
}

fn is_class_name(name: &str) -> bool {
    let is_allowed = |character: char| character.is_alphanumeric() || "._$".contains(character);
    name.contains('.') && name.chars().all(is_allowed)
}

fn review_class(file: &ServerProperties<'_>, key: &str, name: &str, into: &mut NodeFindings) {
    let dialect = file.dialect;
    let has_come = |class: &Class| class.since.is_none_or(|since| dialect.is_since(since));
    let Some(class) = Class::named(name).filter(has_come) else {
        return review_other(file, key, name, into);
    };
    let Some(removed) = class.removed else {
        return;
    };
    // No release before 3.3 is known, so `is_since` cannot name one.
    let is_long_gone = removed == "3.0";
    let may_be_gone = dialect.is_since(removed);
    // A vendor may have kept the class.
    let is_gone = is_long_gone || may_be_gone && dialect.is_known && !dialect.is_of_vendor;
    let (removed, successor) = (Words(removed), Words(class.successor));
    let unusable = if is_gone {
        class_removed(key, name, removed, successor)
    } else if name == ZOOKEEPER_AUTHORIZER && !file.has(ZOOKEEPER) {
        class_needs_zookeeper(key, name, successor)
    } else if !dialect.is_known && removed == Words("4.0") && is_loaded(key) {
        refused_by_kafka_4(&class_removed(key, name, removed, successor))
    } else if may_be_gone {
        class_may_be_removed(key, name, removed, successor)
    } else {
        return;
    };
    // A plugin's own key may name a class that nothing loads.
    let problem = if is_loaded(key) {
        unusable
    } else {
        class_may_not_be_loaded(&unusable)
    };
    into.add(file.finding(key, problem));
}

/// Returns whether Kafka itself loads the class of a key, at each start.
fn is_loaded(key: &str) -> bool {
    let is_of_listener = key.starts_with(LISTENER_PREFIX);
    let is_general = ["authorizer.class.name", "principal.builder.class"].contains(&key);
    is_general || is_of_listener || key.starts_with("sasl.")
}

/// Plugins and vendors use Kafka's packages too, so an unknown name there is no fault.
fn review_other(file: &ServerProperties<'_>, key: &str, name: &str, into: &mut NodeFindings) {
    // An assignor may have a short name, and an empty value names no class.
    if name.is_empty() || key.ends_with(".assignors") && !name.contains('.') {
        return;
    }
    if !is_class_name(name) {
        return into.leave_out(format!("the class of {key}"));
    }
    into.leave_out(format!("the class {}", file.printable(name)));
    let is_among_plugins = is_loaded(key) || key.ends_with("reporters");
    if is_in_kafkas_package(name)
        && is_among_plugins
        && file.dialect.release.numbers() >= FIRST_COMPARED
    {
        into.add(file.finding(key, class_unknown(key, name)));
    }
}
