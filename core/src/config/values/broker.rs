//! The rules between the keys of logs, replication and connections (`KafkaConfig.validateValues`).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::rules::{Number, Rules};
use crate::config::keys::{PROTOCOL_VERSION, ROLES, ZOOKEEPER};
use crate::java::number::parse_i32;
use crate::java::text::trim;

/// The keys for the time of retention. The first one that is set counts.
pub(super) const RETENTION_TIMES: [&str; 3] = [
    "log.retention.ms",
    "log.retention.minutes",
    "log.retention.hours",
];

const OVERRIDES: &str = "max.connections.per.ip.overrides";

pub(super) fn check(rules: &mut Rules<'_>) {
    check_log_times(rules);
    check_cleaner(rules);
    check_replica_fetch(rules);
    check_sockets(rules);
    check_connections_per_address(rules);
    // Kafka 3.9 has these keys for `ZooKeeper` mode, in which a file has no roles.
    if rules.given(ROLES).is_some_and(|roles| !roles.is_empty()) {
        check_keys_of_zookeeper_mode(rules);
    }
}

/// Returns a message of Scala's `require`.
fn required(text: &str) -> String {
    format!("requirement failed: {text}")
}

fn check_log_times(rules: &mut Rules<'_>) {
    for (key, least) in [("log.roll.ms", 1), ("log.roll.jitter.ms", 0)] {
        if rules.has(key) && rules.number(key).is_some_and(|time| time.value < least) {
            rules.refuse(
                key,
                required(&format!("{key} must be greater than or equal to {least}")),
            );
        }
    }
    // Each negative time means "unlimited".
    if let Some(time @ Number { value: 0, .. }) = rules.first_number(&RETENTION_TIMES) {
        let text = format!(
            "log.retention.ms must be unlimited (-1) or, greater than or equal to 1. Here, {time}."
        );
        rules.refuse(time.key, required(&text));
    }
}

fn check_cleaner(rules: &mut Rules<'_>) {
    let keys = ["log.cleaner.dedupe.buffer.size", "log.cleaner.threads"];
    let Some([buffer, threads]) = rules.numbers(keys) else {
        return;
    };
    match buffer.value.checked_div(threads.value) {
        // Kafka divides by zero, although the range of the key allows it.
        None => rules.refuse(
            threads.key,
            format!("/ by zero: {} must be at least 1.", threads.key),
        ),
        Some(bytes) if bytes <= 1 << 20 => {
            let text = format!("{} must be at least 1MB per cleaner thread.", buffer.key);
            rules.refuse_pair([buffer, threads], &required(&text));
        }
        Some(_) => {}
    }
}

fn check_replica_fetch(rules: &mut Rules<'_>) {
    const WAIT: &str = "replica.fetch.wait.max.ms";
    if let Some([wait, timeout]) = rules.numbers([WAIT, "replica.socket.timeout.ms"])
        && wait.value > timeout.value
    {
        let text = format!(
            "{} should always be at least {WAIT} to prevent unnecessary socket timeouts",
            timeout.key
        );
        rules.refuse_pair([wait, timeout], &required(&text));
    }
    if let Some([wait, lag]) = rules.numbers([WAIT, "replica.lag.time.max.ms"])
        && wait.value > lag.value
    {
        let text = format!(
            "{WAIT} should always be less than or equal to {} to prevent frequent changes in ISR",
            lag.key
        );
        rules.refuse_pair([wait, lag], &required(&text));
    }
}

fn check_sockets(rules: &mut Rules<'_>) {
    let keys = ["queued.max.request.bytes", "socket.request.max.bytes"];
    if let Some([queued, request]) = rules.numbers(keys)
        && (1..request.value).contains(&queued.value)
    {
        let text = format!("{} must be larger or equal to {}", queued.key, request.key);
        rules.refuse_pair([queued, request], &required(&text));
    }
    let keys = [
        "connection.failed.authentication.delay.ms",
        "connections.max.idle.ms",
    ];
    if let Some([delay, idle]) = rules.numbers(keys)
        && (0..=delay.value).contains(&idle.value)
    {
        let text = format!(
            "{}={} should always be less than {}={} to prevent failed authentication responses \
             from timing out",
            delay.key, delay.value, idle.key, idle.value
        );
        rules.refuse_pair([delay, idle], &required(&text));
    }
}

fn check_connections_per_address(rules: &mut Rules<'_>) {
    let key = "max.connections.per.ip";
    if rules.has(key)
        && rules.number(key).is_some_and(|most| most.value == 0)
        && rules
            .text(OVERRIDES)
            .is_some_and(|text| text.chars().all(|it| it == ','))
    {
        let text = format!("{key} can be set to zero only if {OVERRIDES} property is set.");
        rules.refuse(key, required(&text));
    }
    if let Some(entries) = rules.items(OVERRIDES)
        && let Err(text) = check_overrides(entries)
    {
        rules.refuse(OVERRIDES, text);
    }
}

/// Checks entries of the form `ADDRESS:COUNT` (`Csv.parseCsvMap`, `Utils.validHostPattern`).
fn check_overrides(mut entries: Vec<&str>) -> Result<(), String> {
    // Java's `split` drops empty items at the end.
    while entries.pop_if(|entry| entry.is_empty()).is_some() {}
    let is_of_host =
        |character: char| character.is_ascii_alphanumeric() || "-%._:".contains(character);
    for entry in entries {
        let parts = entry.rsplit_once(':');
        let Some((address, _)) = parts.filter(|(_, count)| parse_i32(trim(count)).is_some()) else {
            return Err(format!(
                "Error parsing configuration property '{OVERRIDES}': '{entry}' is not of the form \
                 ADDRESS:COUNT"
            ));
        };
        let address = trim(address);
        if !address.chars().all(is_of_host) {
            return Err(format!(
                "{OVERRIDES} contains invalid addresses : {address}"
            ));
        }
    }
    Ok(())
}

fn check_keys_of_zookeeper_mode(rules: &mut Rules<'_>) {
    let key = "zookeeper.metadata.migration.enable";
    if rules.is_on(key) && rules.lacks(ZOOKEEPER) {
        rules.refuse(
            key,
            format!("If using `{key}` in KRaft mode, `{ZOOKEEPER}` must also be set."),
        );
    }
    let key = "control.plane.listener.name";
    if rules.given(key).is_some() {
        rules.refuse(
            key,
            required(&format!("{key} is not supported in KRaft mode.")),
        );
    }
    if let Some(version) = rules.given(PROTOCOL_VERSION)
        && (version.starts_with(['0', '1', '2']) || version.starts_with("3.0-IV0"))
    {
        let text = format!(
            "A non-KRaft version {version} given for {PROTOCOL_VERSION}. The minimum version is \
             3.0-IV1"
        );
        rules.refuse(PROTOCOL_VERSION, text);
    }
}
