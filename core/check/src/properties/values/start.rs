//! The values that `KafkaConfig` accepts, but with which a node does not start.

use alloc::string::ToString as _;

use krabka_format_formatter::definitions::{InvalidValue, Scope};

use super::broker::RETENTION_TIMES;
use super::rules::{Number, Rules};
use crate::properties::identity::BROKER;
use crate::properties::keys::ROLES;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn invalid_for_topics(why: &InvalidValue, key: &str) {
        name: "values/invalid-for-topics",
        code: ServerProperties,
        severity: Error,
        message: "{why}. It is the value of {key}.",
        meaning: "a broker setting is the default of a topic setting, for which its value is invalid.",
        advice: "Choose a value that the corresponding topic setting allows.",
    }

    fn recording_level_unknown(level: &str) {
        name: "values/recording-level-unknown",
        code: ServerProperties,
        severity: Error,
        message: "No enum constant org.apache.kafka.common.metrics.Sensor.RecordingLevel.{level}. \
            metrics.recording.level must be INFO, DEBUG or TRACE.",
        advice: "Set metrics.recording.level to INFO, DEBUG or TRACE.",
    }

    fn no_remote_storage_manager() {
        name: "values/no-remote-storage-manager",
        code: ServerProperties,
        severity: Error,
        message: "remote.log.storage.system.enable is true, so \
            remote.log.storage.manager.class.name must be set.",
        advice: "Set the class name of your tiered storage plugin.",
    }

    fn metadata_segment_small(size: i64, least: i64) {
        name: "values/metadata-segment-small",
        code: ServerProperties,
        severity: Error,
        message: "Cannot set metadata.log.segment.bytes below {least}: {size}",
        advice: "Raise metadata.log.segment.bytes, or remove it.",
    }

    fn compaction_lags_conflict(least: i64, most: i64) {
        name: "values/compaction-lags-conflict",
        code: ServerProperties,
        severity: Error,
        message: "conflict topic config setting min.compaction.lag.ms ({least}) > \
            max.compaction.lag.ms ({most})",
        advice: "Raise log.cleaner.max.compaction.lag.ms to at least \
                 log.cleaner.min.compaction.lag.ms.",
    }

    fn local_retention_unlimited(unit: Words, limit: i64) {
        name: "values/local-retention-unlimited",
        code: ServerProperties,
        severity: Error,
        message: "Invalid value -1 for configuration local.retention.{unit}: Value must not be -1 \
            as retention.{unit} value is set as {limit}",
        advice: "Make the total retention unlimited too, or set the local retention to -2.",
    }

    fn local_retention_longer(unit: Words, local: i64, limit: i64) {
        name: "values/local-retention-longer",
        code: ServerProperties,
        severity: Error,
        message: "Invalid value {local} for configuration local.retention.{unit}: Value must not \
            be more than retention.{unit} property value: {limit}",
        advice: "Raise the total retention, or set the local retention to -2, which means the same as \
                 the total.",
    }
}

const REMOTE_STORAGE: &str = "remote.log.storage.system.enable";

pub(super) fn check(rules: &mut Rules<'_>) {
    check_recording_level(rules);
    check_metadata_segments(rules);
    // Only a broker has the logs of topics (`LogManager.apply`).
    if rules
        .items(ROLES)
        .is_some_and(|roles| roles.contains(&BROKER))
    {
        check_topic_defaults(rules);
        if rules.is_on(REMOTE_STORAGE) {
            check_remote_storage(rules);
        }
    }
}

/// `Sensor.RecordingLevel.forName`.
fn check_recording_level(rules: &mut Rules<'_>) {
    let key = "metrics.recording.level";
    if let Some(level) = rules.given(key).map(str::to_uppercase)
        && !["INFO", "DEBUG", "TRACE"].contains(&&*level)
    {
        rules.refuse(key, recording_level_unknown(&level));
    }
}

/// `KafkaMetadataLog.apply`. From Kafka 4.1 on, the key's definition has this range.
fn check_metadata_segments(rules: &mut Rules<'_>) {
    let keys = [
        "metadata.log.segment.bytes",
        "metadata.log.segment.min.bytes",
    ];
    if let Some([size, least]) = rules.numbers(keys)
        && size.value < least.value
    {
        let problem = metadata_segment_small(size.value, least.value);
        rules.refuse_pair([size, least], &problem);
    }
}

/// The defaults of topics have to be valid for a topic (`LogConfig.validateBrokerLogConfigValues`).
fn check_topic_defaults(rules: &mut Rules<'_>) {
    let keys = [
        "log.cleaner.min.compaction.lag.ms",
        "log.cleaner.max.compaction.lag.ms",
    ];
    if let Some([least, most]) = rules.numbers(keys)
        && least.value > most.value
    {
        let problem = compaction_lags_conflict(least.value, most.value);
        rules.refuse_pair([least, most], &problem);
    }
    // Of all these defaults, only this one has a wider range than the topic's key.
    let keys = ["log.flush.interval.ms", "log.flush.scheduler.interval.ms"];
    if let Some(time) = rules.first_number(&keys)
        && let Err(invalid) =
            rules
                .definitions
                .check(Scope::Topic, "flush.ms", &time.value.to_string())
    {
        rules.refuse(time.key, invalid_for_topics(&invalid, time.key));
    }
}

fn check_remote_storage(rules: &mut Rules<'_>) {
    if let Some([local, whole]) =
        rules.numbers(["log.local.retention.bytes", "log.retention.bytes"])
    {
        check_local_retention(rules, [local, whole], Words("bytes"), whole.value);
    }
    if let Some(local) = rules.number("log.local.retention.ms")
        && let Some(whole) = rules.first_number(&RETENTION_TIMES)
    {
        let unit_ms = match whole.key {
            "log.retention.hours" => 3_600_000,
            "log.retention.minutes" => 60_000,
            _ => 1,
        };
        check_local_retention(
            rules,
            [local, whole],
            Words("ms"),
            whole.value.saturating_mul(unit_ms),
        );
    }
    // `RemoteLogManager` loads the class without a check.
    let class = "remote.log.storage.manager.class.name";
    if rules.lacks(class) {
        rules.refuse(REMOTE_STORAGE, no_remote_storage_manager());
    }
}

/// A broker keeps no more on its disks than it keeps at all. `limit` is the whole retention in the
/// unit of the local one (`LogConfig.validateRemoteStorageRetentionSize` and `…Time`).
fn check_local_retention(
    rules: &mut Rules<'_>,
    [local, whole]: [Number<'_>; 2],
    unit: Words,
    limit: i64,
) {
    let problem = match local.value {
        _ if limit < 0 => return,
        -1 => local_retention_unlimited(unit, limit),
        value if value > limit => local_retention_longer(unit, value, limit),
        _ => return,
    };
    rules.refuse_pair([local, whole], &problem);
}
