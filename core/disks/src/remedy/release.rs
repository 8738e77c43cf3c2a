//! Remedies to apply before a node changes its Kafka version. Their commands run against the live
//! cluster.
//!
//! No command lowers a feature that has its own data, or removes a setting, because the default
//! could delete records.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::features::MetadataVersion;
use krabka_format_formatter::internal::diagnostics::{Action, Remedy};

/// Follows a change of level, because a node replays the old level until it has a newer snapshot.
const WAIT: &str = "Then keep the current Kafka version running until each node has written a \
                    snapshot, which takes up to an hour by default, and run doctor again.";

fn cluster_command(words: &[&str]) -> [Action; 1] {
    let words = words.iter().copied().map(String::from).collect();
    [Action::RunKafkaTool(words)]
}

fn set_version(verb: &str, version: MetadataVersion) -> [Action; 1] {
    let level = format!("metadata.version={}", version.feature_level());
    cluster_command(&["kafka-features.sh", verb, "--feature", &level])
}

pub(crate) fn raise_version() -> Remedy {
    Remedy::new(format!(
        "Before the upgrade, raise the feature level. This cannot be undone. {WAIT}"
    ))
    .with_actions(set_version("upgrade", MetadataVersion::MINIMUM))
}

pub(crate) fn lower_version(to: MetadataVersion) -> Remedy {
    Remedy::new(format!(
        "Before the downgrade, lower the feature level. Both levels have the same records. {WAIT}"
    ))
    .with_actions(set_version("downgrade", to))
}

pub(crate) fn keep_kafka_version() -> Remedy {
    Remedy::new("Stay on a Kafka version that supports it. No known downgrade keeps all data.")
}

pub(crate) fn unregister_controller(id: i32) -> Remedy {
    Remedy::new(format!(
        "After the upgrade, start a controller with id {id} once, on the new Kafka version. Then upgrade the \
         features, stop that controller, and run kafka-cluster unregister-controller."
    ))
}

pub(crate) fn wait_for_snapshot() -> Remedy {
    Remedy::new(
        "Keep the current Kafka version running until this node has written a snapshot, which \
         takes up to an hour by default, and run doctor again.",
    )
}

/// Raising `segment.bytes` is safe, because larger segments only keep records longer.
pub(crate) fn enlarge_segments(topic: &str, min_bytes: i32) -> Remedy {
    let topic = format!("--topic={topic}");
    let setting = format!("segment.bytes={min_bytes}");
    Remedy::new("Before the upgrade, raise the setting. No record is lost.").with_actions(
        cluster_command(&[
            "kafka-configs.sh",
            "--alter",
            &topic,
            "--add-config",
            &setting,
        ]),
    )
}

pub(crate) fn change_topic_setting() -> Remedy {
    Remedy::new(
        "While the current Kafka version is running, use kafka-configs to set a value that both \
         versions accept. Do not delete the setting: the default may keep fewer records.",
    )
}

pub(crate) fn change_broker_setting() -> Remedy {
    Remedy::new("Use kafka-configs to set a value that both Kafka versions accept.")
}

pub(crate) fn keep_the_newer_file() -> Remedy {
    Remedy::new("Keep the file, and run the Kafka version that wrote it.")
}

pub(crate) fn accept_the_newer_format() -> Remedy {
    Remedy::new(
        "Keep the file. If the node runs a newer Kafka, add --ignore newer-format, or use a \
         newer krabka-format. Otherwise, pass the node's version with --kafka-version.",
    )
}
