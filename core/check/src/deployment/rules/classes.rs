//! Checks that the image contains the plugin classes that the node loads at startup.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::node_container::NodeContainer;
use crate::image_table::Image;
use crate::rule::declare_rules;

declare_rules! {
    fn class_not_in_image(key: &str) {
        name: "container/class-not-in-image",
        code: FileNotMounted,
        severity: Error,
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

/// Substrings of a variable or a mount point that suggest additional jars.
const EXTRA_JAR_HINTS: [&str; 4] = [".jar", "classpath", "-cp", "libs"];

pub(super) fn check(container: &NodeContainer<'_>, findings: &mut Vec<ConfigFinding>) {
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
            findings.push(ConfigFinding::new(&entry.place, class_not_in_image(key)));
        }
    }
}

/// Returns whether the class path has only the jars of Kafka's release archive, as in an unmodified
/// image from Apache or Bitnami.
fn has_only_kafka_jars(container: &NodeContainer<'_>) -> bool {
    let image = container.reference.map(|reference| reference.image);
    let adds_jars = |text: &str| {
        let text = text.to_ascii_lowercase();
        EXTRA_JAR_HINTS.iter().any(|word| text.contains(word))
    };
    let targets = container.mounts.targets();
    let mut variables = container.variables.iter();
    matches!(image, Some(Image::Apache | Image::Bitnami))
        && container.has_known_files()
        && !variables.any(|(name, assignment)| {
            adds_jars(name) || assignment.value.known().is_none_or(adds_jars)
        })
        && !targets.iter().any(|target| adds_jars(target))
}
