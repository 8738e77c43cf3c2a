//! Checks that the image contains the plugin classes that the node loads at startup.

use alloc::vec::Vec;

use krabka_format_config::image_table::Image;
use krabka_format_config::properties::node_environment::JAVA_OPTIONS;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::components;

use super::java_option::may_add_classes;
use super::node_container::NodeContainer;
use crate::container::text::is_set;

declare_rules! {
    fn class_not_in_image(key: &str) {
        name: "container/class-not-in-image",
        code: FileNotMounted,
        check: Error,
        message: "{key} names a class that is not part of Kafka, and the image has only Kafka's \
                  jars.",
        help: "Remove the class, or mount the plugin's jar.",
    }
}

/// The keys whose classes a node loads in any role.
const PLUGIN_KEYS: [&str; 3] = [
    "authorizer.class.name",
    "kafka.metrics.reporters",
    "metric.reporters",
];

pub(super) fn check(container: &NodeContainer<'_>, findings: &mut Vec<Diagnostic>) {
    for key in PLUGIN_KEYS {
        let Some(entry) = container.entry(key) else {
            continue;
        };
        let Some(value) = &entry.value else {
            continue;
        };
        // `properties::security::classes` checks the classes in Kafka's own packages.
        let is_third_party = |name: &str| {
            let is_name = |next: char| next.is_ascii_alphanumeric() || next == '.';
            name.contains('.')
                && name.chars().all(is_name)
                && !name.starts_with("kafka.")
                && !name.starts_with("org.apache.kafka.")
        };
        if value.split(',').map(str::trim).any(is_third_party) && has_only_kafka_jars(container) {
            findings.push(class_not_in_image(key).at(&entry.place));
        }
    }
}

/// Returns whether the class path has only the jars of Kafka's release archive, as in an unmodified
/// image from Apache or Bitnami.
fn has_only_kafka_jars(container: &NodeContainer<'_>) -> bool {
    let image = container.reference.map(|reference| reference.image);
    let mut options = JAVA_OPTIONS
        .iter()
        .filter_map(|name| container.variables.get(*name));
    matches!(image, Some(Image::Apache | Image::Bitnami))
        && container.has_known_files()
        && container.has_all_variables
        && !is_set(container.variables, "CLASSPATH")
        && !options.any(|assignment| {
            let known = assignment.value.known();
            known.is_none_or(|words| words.split_ascii_whitespace().any(may_add_classes))
        })
        && !container
            .mounts
            .targets()
            .iter()
            .any(|target| may_supply_jars(target))
}

/// Returns whether a mount overlaps the directory whose jars `kafka-run-class.sh` loads, or has
/// scripts that Bitnami's image runs before the start.
fn may_supply_jars(target: &str) -> bool {
    let target = components(target);
    let directories = [
        "/opt/kafka/libs",
        "/opt/bitnami/kafka/libs",
        "/docker-entrypoint-initdb.d",
    ];
    directories
        .into_iter()
        .map(components)
        .any(|directory| target.starts_with(&directory) || directory.starts_with(&target))
}
