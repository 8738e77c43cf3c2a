//! The allowlist of configuration keys whose values are safe to print. The module `mask` of
//! `krabka-format-config` applies it to the text of input files.

use crate::key_table::KeyRows;

/// The replacement for hidden text. It does not reveal the text's length.
pub const HIDDEN: &str = "***";

/// Harmless keys that Kafka reads, but does not declare in its `ConfigDef`.
const UNDECLARED_KEYS: [&str; 8] = [
    "advertised.host.name",
    "advertised.port",
    "allow.everyone.if.no.acl.found",
    "cluster.id",
    "follower.replication.throttled.rate",
    "leader.replication.throttled.rate",
    "replica.alter.log.dirs.io.max.bytes.per.second",
    "super.users",
];

/// Suffixes of harmless plugin keys, which name a class or restrict a config provider.
const PLUGIN_KEY_SUFFIXES: [&str; 4] = [
    ".class",
    ".class.name",
    ".param.allowed.paths",
    ".param.allowlist.pattern",
];

/// The keys of `GroupConfig` and `ClientMetricsConfigs` in Kafka 4.4. None is a password.
const GROUP_AND_METRICS_KEYS: &str = "\
    consumer.assignment.interval.ms consumer.assignor.offload.enable consumer.heartbeat.interval.ms \
    consumer.session.timeout.ms errors.deadletterqueue.copy.record.enable \
    errors.deadletterqueue.topic.name share.assignment.interval.ms share.assignor.offload.enable \
    share.auto.offset.reset share.delivery.count.limit share.heartbeat.interval.ms \
    share.isolation.level share.partition.max.record.locks share.record.lock.duration.ms \
    share.renew.acknowledge.enable share.session.timeout.ms streams.acceptable.recovery.lag \
    streams.assignment.interval.ms streams.assignor.name streams.assignor.offload.enable \
    streams.heartbeat.interval.ms streams.initial.rebalance.delay.ms streams.num.standby.replicas \
    streams.num.warmup.replicas streams.rack.aware.assignment.tags streams.session.timeout.ms \
    streams.task.offset.interval.ms interval.ms match metrics";

/// Looks up a broker or topic key. Also accepts `listener.name.LISTENER.[MECHANISM.]KEY`.
fn find_kafka_key(name: &str) -> Option<KeyRows> {
    let Some(listener_and_key) = name.strip_prefix("listener.name.") else {
        return KeyRows::find("broker", name).or_else(|| KeyRows::find("topic", name));
    };
    // The listener name may contain dots, because images turn its underscores into dots.
    let dots = listener_and_key.match_indices('.').take(8);
    let mut suffixes =
        dots.filter_map(|(position, _)| listener_and_key.get(position..)?.strip_prefix('.'));
    suffixes.find_map(|suffix| KeyRows::find("broker", suffix))
}

/// Returns whether Kafka reads a key, even if its value is a secret.
pub fn is_known_key(key: &str) -> bool {
    UNDECLARED_KEYS.contains(&key) || find_kafka_key(key).is_some()
}

/// Returns whether a key is a password in any Kafka release.
pub fn is_password_key(key: &str) -> bool {
    find_kafka_key(key).is_some_and(KeyRows::is_password)
}

/// Returns whether a key is on the allowlist. No password is.
pub fn is_allowlisted_key(name: &str) -> bool {
    let has_suffix = |suffix: &&str| name.ends_with(suffix);
    match find_kafka_key(name) {
        Some(key) => !key.is_password(),
        None => UNDECLARED_KEYS.contains(&name) || PLUGIN_KEY_SUFFIXES.iter().any(has_suffix),
    }
}

/// Returns whether the value of a key is safe to print.
pub fn is_harmless_key(key: &str) -> bool {
    // URL keys are allowlisted because rules compare their values, but a query string may hold a
    // token.
    is_allowlisted_key(key) && !key.contains(".url")
}

/// Returns whether the value of a key in the metadata log is safe to print, for any kind of resource.
pub(crate) fn is_harmless_stored_key(key: &str) -> bool {
    is_harmless_key(key) || GROUP_AND_METRICS_KEYS.split(' ').any(|known| known == key)
}
