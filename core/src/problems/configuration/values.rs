//! All other keys of a node, by themselves and against each other.

use super::Words;
use crate::definitions::InvalidValue;
use crate::problems::{Detail, Problem};

rows! {
    // A refusal that is only a note
    refused_at_start(fault: &Problem) => ValueRefused,
        "Kafka refuses this value, so the node will not start: {fault}";
    refused_by_some(releases: &str, fault: &Problem) => ValueRefused,
        "Apache Kafka {releases} would refuse this value: {fault}";
    refused_later(release: Words, fault: &Problem) => NotChecked,
        "not checked: whether this early release takes the value. Kafka {release} does not: {fault}";

    // One value
    invalid(why: &InvalidValue) => ServerProperties, "{why}";
    invalid_for_topics(why: &InvalidValue, key: &str) => ServerProperties,
        "{why}. It is the value of {key}.";
    below(key: &str, least: i64) => ServerProperties,
        "requirement failed: {key} must be greater than or equal to {least}";
    no_retention(time: Detail<'_>) => ServerProperties,
        "requirement failed: log.retention.ms must be unlimited (-1) or, greater than or equal to 1. \
         Here, {time}.";
    no_cleaner_thread() => ServerProperties, "/ by zero: log.cleaner.threads must be at least 1.";
    no_connection() => ServerProperties,
        "requirement failed: max.connections.per.ip can be set to zero only if \
         max.connections.per.ip.overrides property is set.";
    override_malformed(entry: &str) => ServerProperties,
        "Error parsing configuration property 'max.connections.per.ip.overrides': '{entry}' is not of \
         the form ADDRESS:COUNT";
    override_address_malformed(address: &str) => ServerProperties,
        "max.connections.per.ip.overrides contains invalid addresses : {address}";
    codec_unknown(key: &str, codec: i64) => ServerProperties,
        "Unknown compression type id: {codec}. {key} must be from 0 to 4.";
    classic_disabled() => ServerProperties,
        "Disabling the 'classic' protocol is not supported. Add it to \
         group.coordinator.rebalance.protocols.";
    not_one_assignor(count: usize) => ServerProperties,
        "group.share.assignors must contain exactly one assignor, but found {count}";
    too_many_updates(key: &str) => ServerProperties, "{key} must be between [0, 500]";
    tag_repeated(key: &str) => ServerProperties, "{key} must not contain duplicate tag keys.";
    recording_level_unknown(level: &str) => ServerProperties,
        "No enum constant org.apache.kafka.common.metrics.Sensor.RecordingLevel.{level}. \
         metrics.recording.level must be INFO, DEBUG or TRACE.";
    no_remote_storage_manager() => ServerProperties,
        "remote.log.storage.system.enable is true, so remote.log.storage.manager.class.name must be \
         set.";

    // The keys of Kafka 3.9 for ZooKeeper
    migration_without_zookeeper() => ServerProperties,
        "If using `zookeeper.metadata.migration.enable` in KRaft mode, `zookeeper.connect` must also \
         be set.";
    control_plane() => ServerProperties,
        "requirement failed: control.plane.listener.name is not supported in KRaft mode.";
    version_before_kraft(version: &str) => ServerProperties,
        "A non-KRaft version {version} given for inter.broker.protocol.version. The minimum version \
         is 3.0-IV1";

    // Two numbers. Kafka's texts lack them, so each goes into the first row.
    with_numbers(fault: &Problem, first: Detail<'_>, second: Detail<'_>) => ServerProperties,
        "{fault}. Here, {first}, and {second}.";
    out_of_order(key: &str, order: Words, other: &str) => ServerProperties,
        "{key} must be {order} {other}";
    cleaner_buffer_small() => ServerProperties,
        "requirement failed: log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread";
    fetch_outlasts_socket() => ServerProperties,
        "requirement failed: replica.socket.timeout.ms should always be at least \
         replica.fetch.wait.max.ms to prevent unnecessary socket timeouts";
    fetch_outlasts_lag() => ServerProperties,
        "requirement failed: replica.fetch.wait.max.ms should always be less than or equal to \
         replica.lag.time.max.ms to prevent frequent changes in ISR";
    queue_below_request() => ServerProperties,
        "requirement failed: queued.max.request.bytes must be larger or equal to \
         socket.request.max.bytes";
    delay_outlasts_idle(delay: i64, idle: i64) => ServerProperties,
        "requirement failed: connection.failed.authentication.delay.ms={delay} should always be less \
         than connections.max.idle.ms={idle} to prevent failed authentication responses from timing \
         out";
    acks_out_of_range() => ServerProperties,
        "offsets.commit.required.acks must be greater or equal to -1 and less or equal to \
         offsets.topic.replication.factor";
    metadata_segment_small(size: i64, least: i64) => ServerProperties,
        "Cannot set metadata.log.segment.bytes below {least}: {size}";
    compaction_lags_conflict(least: i64, most: i64) => ServerProperties,
        "conflict topic config setting min.compaction.lag.ms ({least}) > max.compaction.lag.ms \
         ({most})";
    local_retention_unlimited(unit: Words, limit: i64) => ServerProperties,
        "Invalid value -1 for configuration local.retention.{unit}: Value must not be -1 as \
         retention.{unit} value is set as {limit}";
    local_retention_longer(unit: Words, local: i64, limit: i64) => ServerProperties,
        "Invalid value {local} for configuration local.retention.{unit}: Value must not be more than \
         retention.{unit} property value: {limit}";

    // Keys that Kafka ignores
    removed(key: &str, release: &str) => RemovedKey,
        "{key} was removed in Kafka {release}, and has no effect.";
    removed_for_advertised(key: &str) => RemovedKey,
        "{key} was removed in Kafka 3.0, and has no effect. Use advertised.listeners.";
    too_new(key: &str, release: &str, first: &str) => UnknownKey,
        "Kafka {release} ignores {key}, which comes with Kafka {first}.";
    of_topics(key: &str) => UnknownKey, "{key} is a key of topics, which a node ignores.";
    of_topics_with_default(key: &str, meant: &str) => UnknownKey,
        "{key} is a key of topics, which a node ignores. Did you mean {meant}?";
    misspelled_for_disks(key: &str, meant: &str, harm: Words) => UnknownKey,
        "Kafka ignores the unknown key {key}. Did you mean {meant}? A node that has run without it \
         {harm}, so remove the key there.";
    misspelled(key: &str, meant: &str) => UnknownKey,
        "Kafka ignores the unknown key {key}. Did you mean {meant}?";
}
