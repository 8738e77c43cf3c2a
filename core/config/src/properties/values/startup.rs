//! Finds values that pass `KafkaConfig`, but stop the node later during startup.

use alloc::string::ToString as _;

use krabka_format_formatter::internal::diagnostics::declare_rules;

use super::broker::RETENTION_TIME_KEYS;
use super::validator::{Number, Validator};
use crate::definitions::{InvalidValue, Scope};
use crate::properties::identity::BROKER;
use crate::properties::keys::ROLES;
use crate::rule::StaticText;

declare_rules! {
    fn invalid_for_topics(why: &InvalidValue, key: &str) {
        name: "values/invalid-for-topics",
        code: ServerProperties,
        check: Error,
        message: "{why}. It is the value of {key}.",
        meaning: "a broker setting is the default of a topic setting, for which its value is invalid.",
        advice: "Choose a value that the corresponding topic setting allows.",
    }

    fn recording_level_unknown(level: &str) {
        name: "values/recording-level-unknown",
        code: ServerProperties,
        check: Error,
        message: "No enum constant org.apache.kafka.common.metrics.Sensor.RecordingLevel.{level}. \
            metrics.recording.level must be INFO, DEBUG or TRACE.",
        advice: "Set metrics.recording.level to INFO, DEBUG or TRACE.",
    }

    fn no_remote_storage_manager() {
        name: "values/no-remote-storage-manager",
        code: ServerProperties,
        check: Error,
        message: "remote.log.storage.system.enable is true, so \
            remote.log.storage.manager.class.name must be set.",
        advice: "Set the class name of your tiered storage plugin.",
    }

    fn metadata_segment_small(size: i64, least: i64) {
        name: "values/metadata-segment-small",
        code: ServerProperties,
        check: Error,
        message: "Cannot set metadata.log.segment.bytes below {least}: {size}",
        advice: "Raise metadata.log.segment.bytes, or remove it.",
    }

    fn compaction_lags_conflict(least: i64, most: i64) {
        name: "values/compaction-lags-conflict",
        code: ServerProperties,
        check: Error,
        message: "conflict topic config setting min.compaction.lag.ms ({least}) > \
            max.compaction.lag.ms ({most})",
        advice: "Raise log.cleaner.max.compaction.lag.ms to at least \
                 log.cleaner.min.compaction.lag.ms.",
    }

    fn local_retention_unlimited(unit: StaticText, limit: i64) {
        name: "values/local-retention-unlimited",
        code: ServerProperties,
        check: Error,
        message: "Invalid value -1 for configuration local.retention.{unit}: Value must not be -1 \
            as retention.{unit} value is set as {limit}",
        advice: "Make the total retention unlimited too, or set the local retention to -2.",
    }

    fn local_retention_longer(unit: StaticText, local: i64, limit: i64) {
        name: "values/local-retention-longer",
        code: ServerProperties,
        check: Error,
        message: "Invalid value {local} for configuration local.retention.{unit}: Value must not \
            be more than retention.{unit} property value: {limit}",
        advice: "Raise the total retention, or set the local retention to -2, which means the same as \
                 the total.",
    }
}

const REMOTE_STORAGE: &str = "remote.log.storage.system.enable";

pub(super) fn check(validator: &mut Validator<'_>) {
    check_recording_level(validator);
    check_metadata_segments(validator);
    // Only a broker loads topic logs (`LogManager.apply`).
    if validator
        .items(ROLES)
        .is_some_and(|roles| roles.contains(&BROKER))
    {
        check_topic_defaults(validator);
        if validator.is_enabled(REMOTE_STORAGE) {
            check_remote_storage(validator);
        }
    }
}

/// `Sensor.RecordingLevel.forName`.
fn check_recording_level(validator: &mut Validator<'_>) {
    let key = "metrics.recording.level";
    if let Some(level) = validator.explicit(key).map(str::to_uppercase)
        && !["INFO", "DEBUG", "TRACE"].contains(&&*level)
    {
        validator.refuse(key, recording_level_unknown(&level));
    }
}

/// `KafkaMetadataLog.apply`. From Kafka 4.1 on, the key's definition has this range.
fn check_metadata_segments(validator: &mut Validator<'_>) {
    let keys = [
        "metadata.log.segment.bytes",
        "metadata.log.segment.min.bytes",
    ];
    if let Some([size, min]) = validator.numbers(keys)
        && size.value < min.value
    {
        let problem = metadata_segment_small(size.value, min.value);
        validator.refuse_pair([size, min], &problem);
    }
}

/// Checks that the broker's topic defaults are valid topic settings
/// (`LogConfig.validateBrokerLogConfigValues`).
fn check_topic_defaults(validator: &mut Validator<'_>) {
    let keys = [
        "log.cleaner.min.compaction.lag.ms",
        "log.cleaner.max.compaction.lag.ms",
    ];
    if let Some([min, max]) = validator.numbers(keys)
        && min.value > max.value
    {
        let problem = compaction_lags_conflict(min.value, max.value);
        validator.refuse_pair([min, max], &problem);
    }
    // Of all these defaults, only this one has a wider range than the topic's key.
    let keys = ["log.flush.interval.ms", "log.flush.scheduler.interval.ms"];
    if let Some(time) = validator.first_number(&keys)
        && let Err(invalid) =
            validator
                .definitions
                .check(Scope::Topic, "flush.ms", &time.value.to_string())
    {
        validator.refuse(time.key, invalid_for_topics(&invalid, time.key));
    }
}

fn check_remote_storage(validator: &mut Validator<'_>) {
    if let Some([local, total]) =
        validator.numbers(["log.local.retention.bytes", "log.retention.bytes"])
    {
        check_local_retention(validator, [local, total], StaticText("bytes"), total.value);
    }
    if let Some(local) = validator.number("log.local.retention.ms")
        && let Some(total) = validator.first_number(&RETENTION_TIME_KEYS)
    {
        let unit_ms = match total.key {
            "log.retention.hours" => 3_600_000,
            "log.retention.minutes" => 60_000,
            _ => 1,
        };
        check_local_retention(
            validator,
            [local, total],
            StaticText("ms"),
            total.value.saturating_mul(unit_ms),
        );
    }
    // `RemoteLogManager` loads the class without a check.
    let class = "remote.log.storage.manager.class.name";
    if validator.lacks(class) {
        validator.refuse(REMOTE_STORAGE, no_remote_storage_manager());
    }
}

/// Checks that the local retention does not exceed the total retention. `limit` is the total,
/// converted to `unit` (`LogConfig.validateRemoteStorageRetentionSize` and `…Time`).
fn check_local_retention(
    validator: &mut Validator<'_>,
    [local, total]: [Number<'_>; 2],
    unit: StaticText,
    limit: i64,
) {
    let problem = match local.value {
        _ if limit < 0 => return,
        -1 => local_retention_unlimited(unit, limit),
        value if value > limit => local_retention_longer(unit, value, limit),
        _ => return,
    };
    validator.refuse_pair([local, total], &problem);
}
