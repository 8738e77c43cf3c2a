//! Sound disks that a release of Kafka refuses.

use super::Detail;

problems! {
    not_known(version: &str) => UnknownRelease,
        "{version} So it cannot say whether that Kafka accepts the feature levels, records and \
         settings of this node. Use a later krabka-format, or ask about a known release with \
         --kafka-version.";
    newer_file() => NewerFormat,
        "has a newer format version than this program knows. Only a newer Kafka can read it";
    newer_records(why: Detail<'_>) => NewerFormat, "was not fully checked: {why}";
    level_too_new(level: &str, kafka: &str) => LevelNotSupported,
        "has {level}, which Kafka {kafka} does not support. The node stops, or never serves";
    level_too_old(level: &str, kafka: &str) => LevelNotSupported,
        "has {level}, but Kafka {kafka} needs at least 7 (3.3-IV3). The node stops, or never serves";
    level_unstable(level: &str, kafka: &str) => LevelNotSupported,
        "has {level}, which Kafka {kafka} supports only with unstable.feature.versions.enable=true";
    earlier_level(level: &str, kafka: &str) => RecordNotSupported,
        "still has a record with {level}. The level has changed since, but Kafka {kafka} meets that \
         record first, and a controller stops on it";
    later_record(api_key: i16, version: i16, since: &str, kafka: &str) => RecordNotSupported,
        "has a record of type {api_key} in version {version}. Kafka reads it from {since} on, so \
         Kafka {kafka} stops";
    bootstrap_level(level: &str, kafka: &str) => LevelNotSupported,
        "has {level}, which Kafka {kafka} does not support. The node stops on this file";
    bootstrap_level_by_patch(level: &str) => LevelNotSupported,
        "has {level}. Kafka 4.0.0 stops on this file, and later versions do not";
    topic_setting_stops(topic: Detail<'_>, kafka: &str, why: Detail<'_>) => SettingRefused,
        "The topic {topic} has a setting that Kafka {kafka} refuses: {why}. The node stops",
        logs "Invalid value";
    topic_setting_elsewhere(topic: Detail<'_>, kafka: &str, why: Detail<'_>) => SettingRefused,
        "The topic {topic} has a setting that Kafka {kafka} refuses: {why}. Each broker with a \
         replica of the topic stops";
    broker_setting_ignored(kafka: &str, why: Detail<'_>) => SettingRefused,
        "The cluster has stored a setting for this broker that Kafka {kafka} refuses: {why}. The \
         broker starts, and ignores it";
}
