//! Whether the image has the plugins that the node loads at its start.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::subject::Subject;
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
const LOADED: [&str; 3] = [
    "authorizer.class.name",
    "kafka.metrics.reporters",
    "metric.reporters",
];

/// The words with which a variable or a command may add jars.
const ADDING_JARS: [&str; 4] = [".jar", "classpath", "-cp", "libs"];

pub(super) fn review(subject: &Subject<'_>, into: &mut Vec<ConfigFinding>) {
    for key in LOADED {
        let Some(entry) = subject.entry(key) else {
            continue;
        };
        let Some(value) = &entry.value else {
            continue;
        };
        // `properties::security::classes` judges the packages of Kafka.
        let is_foreign = |name: &str| {
            let is_name = |next: char| next.is_ascii_alphanumeric() || next == '.';
            name.contains('.')
                && name.chars().all(is_name)
                && !name.starts_with("kafka.")
                && !name.starts_with("org.apache.kafka.")
        };
        if value.split(',').map(str::trim).any(is_foreign) && has_only_kafkas_jars(subject) {
            into.push(ConfigFinding::new(&entry.place, class_not_in_image(key)));
        }
    }
}

/// Apache's and Bitnami's images have the jars of Kafka's own archive.
fn has_only_kafkas_jars(subject: &Subject<'_>) -> bool {
    let image = subject.reference.map(|reference| reference.image);
    let adds_jars = |text: &str| {
        let text = text.to_ascii_lowercase();
        ADDING_JARS.iter().any(|word| text.contains(word))
    };
    let targets = subject.mounts.targets();
    let mut variables = subject.variables.iter();
    matches!(image, Some(Image::Apache | Image::Bitnami))
        && subject.has_known_files()
        && !variables.any(|(name, set)| adds_jars(name) || set.value.known().is_none_or(adds_jars))
        && !targets.iter().any(|target| adds_jars(target))
}
