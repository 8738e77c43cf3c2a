//! Checks the class names in a configuration. `classes.tsv` lists Kafka's own classes, and the
//! versions that have them. Any other class may be a plugin on the node's class path.

use alloc::format;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::java::text::trim;

use super::settings::{LISTENER_PREFIX, ListenerSettings, report_if_unknown, text};
use crate::properties::dialect::refused_by_kafka_4;
use crate::properties::findings::NodeFindings;
use crate::properties::keys::ZOOKEEPER;
use crate::properties::server_properties::ServerProperties;
use crate::rule::StaticText;

declare_rules! {
    fn class_removed(key: &str, class: &str, release: StaticText, successor: StaticText) {
        name: "security/class-removed",
        code: ClassRemoved,
        check: Error,
        message: "{key} names {class}, which Kafka {release} has removed.",
        help: "Use {successor}.",
        advice: "Use the replacement class that the finding names.",
    }

    fn class_needs_zookeeper(key: &str, class: &str, successor: StaticText) {
        name: "security/class-needs-zookeeper",
        code: ClassRemoved,
        check: Error,
        message: "{key} names {class}, which needs ZooKeeper.",
        help: "Use {successor}.",
        advice: "Use the KRaft class that the finding names.",
    }

    fn class_may_be_removed(key: &str, class: &str, release: StaticText, successor: StaticText) {
        name: "security/class-may-be-removed",
        code: ClassNotKnown,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "{key} names {class}, which Apache Kafka lacks from {release} on.",
        help: "Use {successor}.",
        advice: "Use the replacement class that the finding names.",
    }

    fn class_may_not_be_loaded(unusable: &Diagnostic) {
        name: "security/class-may-not-be-loaded",
        code: ClassNotKnown,
        check: Note,
        message: "{unusable}",
        meaning: "a setting names an unusable class, which stops the node if Kafka loads it.",
        advice: "Correct the class name, or remove the setting.",
    }

    fn class_unknown(key: &str, class: &str) {
        name: "security/class-unknown",
        code: ClassNotKnown,
        check: Note,
        message: "{key} names {class}, which is not one of Kafka's classes for this setting.",
        help: "Check the spelling, or verify that a plugin provides the class.",
    }
}

const TABLE: &str = include_str!("classes.tsv");

/// The first release whose jars are compared with the table.
const FIRST_VERIFIED_RELEASE: (u16, u16) = (3, 6);

const ZOOKEEPER_AUTHORIZER: &str = "kafka.security.authorizer.AclAuthorizer";

/// The keys that name classes, beside those that end in `.class` or `.class.name`.
const CLASS_LIST_KEYS: [&str; 5] = [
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
    fn find(name: &str) -> Option<Self> {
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

pub(super) fn check(
    file: &ServerProperties<'_>,
    listeners: &[ListenerSettings<'_>],
    findings: &mut NodeFindings,
) {
    for key in file.keys() {
        let has_suffix = key.trim_end_matches(".name").rsplit('.').next() == Some("class");
        // Kafka reads the keys of a listener only if the node has that listener.
        let is_read = || {
            let mut prefixes = listeners.iter().map(|listener| &listener.prefix);
            !key.starts_with(LISTENER_PREFIX) || prefixes.any(|prefix| key.starts_with(prefix))
        };
        if (has_suffix || CLASS_LIST_KEYS.contains(&key)) && is_read() {
            let result = text(file, key).map(|names| {
                for name in names.unwrap_or_default().split(',').map(trim) {
                    check_class(file, key, name, findings);
                }
            });
            report_if_unknown(result, findings);
        }
    }
}

/// Checks the module class of a JAAS entry. Only names in Kafka's or Java's packages are printed,
/// because any other text may be part of a secret.
pub(super) fn check_login_module(
    file: &ServerProperties<'_>,
    key: &str,
    module: &str,
    findings: &mut NodeFindings,
) {
    if module.starts_with("com.sun.security.") || is_in_kafka_package(module) {
        check_class(file, key, module, findings);
    } else {
        findings.mark_unchecked("third-party login modules");
    }
}

fn is_in_kafka_package(name: &str) -> bool {
    is_class_name(name) && (name.starts_with("org.apache.kafka.") || name.starts_with("kafka."))
}

fn is_class_name(name: &str) -> bool {
    let is_allowed = |character: char| character.is_alphanumeric() || "._$".contains(character);
    name.contains('.') && name.chars().all(is_allowed)
}

fn check_class(file: &ServerProperties<'_>, key: &str, name: &str, findings: &mut NodeFindings) {
    let dialect = file.dialect;
    let is_introduced = |class: &Class| class.since.is_none_or(|since| dialect.is_since(since));
    let Some(class) = Class::find(name).filter(is_introduced) else {
        return check_unlisted_class(file, key, name, findings);
    };
    let Some(removed) = class.removed else {
        return;
    };
    // `is_since` accepts only known releases, which start at 3.3.
    let is_removed_in_3_0 = removed == "3.0";
    let may_be_removed = dialect.is_since(removed);
    // A vendor may have kept the class.
    let is_removed = is_removed_in_3_0 || may_be_removed && dialect.is_apache_build();
    let removed = StaticText(removed);
    let successor = StaticText(class.successor);
    let unusable = if is_removed {
        class_removed(key, name, removed, successor)
    } else if name == ZOOKEEPER_AUTHORIZER && !file.has(ZOOKEEPER) {
        class_needs_zookeeper(key, name, successor)
    } else if !dialect.is_known && removed == StaticText("4.0") && is_loaded_by_kafka(key) {
        class_removed(key, name, removed, successor).restated(refused_by_kafka_4)
    } else if may_be_removed {
        class_may_be_removed(key, name, removed, successor)
    } else {
        return;
    };
    // A plugin's own key may name a class that nothing loads.
    let problem = if is_loaded_by_kafka(key) {
        unusable
    } else {
        class_may_not_be_loaded(&unusable)
    };
    findings.add(file.finding(key, problem));
}

/// Returns whether Kafka itself loads the class of a key, at each start.
fn is_loaded_by_kafka(key: &str) -> bool {
    let is_listener_key = key.starts_with(LISTENER_PREFIX);
    let is_general = ["authorizer.class.name", "principal.builder.class"].contains(&key);
    is_general || is_listener_key || key.starts_with("sasl.")
}

/// Handles a class that the table does not list for this version. This is never an error, because
/// plugins and vendors use Kafka's packages too.
fn check_unlisted_class(
    file: &ServerProperties<'_>,
    key: &str,
    name: &str,
    findings: &mut NodeFindings,
) {
    // An assignor may have a short name, and an empty value names no class.
    if name.is_empty() || key.ends_with(".assignors") && !name.contains('.') {
        return;
    }
    if !is_class_name(name) {
        return findings.mark_unchecked(format!("the class of {key}"));
    }
    findings.mark_unchecked(format!("the class {}", file.printable(name)));
    let is_plugin_key = is_loaded_by_kafka(key) || key.ends_with("reporters");
    if is_in_kafka_package(name)
        && is_plugin_key
        && file.dialect.release.numbers() >= FIRST_VERIFIED_RELEASE
    {
        findings.add(file.finding(key, class_unknown(key, name)));
    }
}
