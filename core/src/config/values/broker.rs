//! The rules between the keys of logs, replication and connections (`KafkaConfig.validateValues`).

use alloc::vec::Vec;

use super::rules::{Number, Rules};
use crate::config::keys::{PROTOCOL_VERSION, ROLES, ZOOKEEPER};
use crate::java::number::parse_i32;
use crate::java::text::trim;
use crate::problems::Problem;
use crate::problems::configuration::values as problem;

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
    // Kafka 3.x has these keys for `ZooKeeper` mode, in which a file has no roles.
    if rules.given(ROLES).is_some_and(|roles| !roles.is_empty()) {
        check_keys_of_zookeeper_mode(rules);
    }
}

fn check_log_times(rules: &mut Rules<'_>) {
    for (key, least) in [("log.roll.ms", 1), ("log.roll.jitter.ms", 0)] {
        if rules.has(key) && rules.number(key).is_some_and(|time| time.value < least) {
            rules.refuse(key, problem::below(key, least));
        }
    }
    // Each negative time means "unlimited".
    if let Some(time @ Number { value: 0, .. }) = rules.first_number(&RETENTION_TIMES) {
        rules.refuse(time.key, problem::no_retention(&time));
    }
}

fn check_cleaner(rules: &mut Rules<'_>) {
    let keys = ["log.cleaner.dedupe.buffer.size", "log.cleaner.threads"];
    let Some([buffer, threads]) = rules.numbers(keys) else {
        return;
    };
    match buffer.value.checked_div(threads.value) {
        // Kafka divides by zero, although the range of the key allows it.
        None => rules.refuse(threads.key, problem::no_cleaner_thread()),
        Some(bytes) if bytes <= 1 << 20 => {
            rules.refuse_pair([buffer, threads], &problem::cleaner_buffer_small());
        }
        Some(_) => {}
    }
}

fn check_replica_fetch(rules: &mut Rules<'_>) {
    const WAIT: &str = "replica.fetch.wait.max.ms";
    if let Some([wait, timeout]) = rules.numbers([WAIT, "replica.socket.timeout.ms"])
        && wait.value > timeout.value
    {
        rules.refuse_pair([wait, timeout], &problem::fetch_outlasts_socket());
    }
    if let Some([wait, lag]) = rules.numbers([WAIT, "replica.lag.time.max.ms"])
        && wait.value > lag.value
    {
        rules.refuse_pair([wait, lag], &problem::fetch_outlasts_lag());
    }
}

fn check_sockets(rules: &mut Rules<'_>) {
    let keys = ["queued.max.request.bytes", "socket.request.max.bytes"];
    if let Some([queued, request]) = rules.numbers(keys)
        && (1..request.value).contains(&queued.value)
    {
        rules.refuse_pair([queued, request], &problem::queue_below_request());
    }
    let keys = [
        "connection.failed.authentication.delay.ms",
        "connections.max.idle.ms",
    ];
    if let Some([delay, idle]) = rules.numbers(keys)
        && (0..=delay.value).contains(&idle.value)
    {
        let problem = problem::delay_outlasts_idle(delay.value, idle.value);
        rules.refuse_pair([delay, idle], &problem);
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
        rules.refuse(key, problem::no_connection());
    }
    if let Some(entries) = rules.items(OVERRIDES)
        && let Err(problem) = check_overrides(entries)
    {
        rules.refuse(OVERRIDES, problem);
    }
}

/// Checks entries of the form `ADDRESS:COUNT` (`Csv.parseCsvMap`, `Utils.validHostPattern`).
fn check_overrides(mut entries: Vec<&str>) -> Result<(), Problem> {
    // Java's `split` drops empty items at the end.
    while entries.pop_if(|entry| entry.is_empty()).is_some() {}
    let is_of_host =
        |character: char| character.is_ascii_alphanumeric() || "-%._:".contains(character);
    for entry in entries {
        let parts = entry.rsplit_once(':');
        let Some((address, _)) = parts.filter(|(_, count)| parse_i32(trim(count)).is_some()) else {
            return Err(problem::override_malformed(entry));
        };
        let address = trim(address);
        if !address.chars().all(is_of_host) {
            return Err(problem::override_address_malformed(address));
        }
    }
    Ok(())
}

fn check_keys_of_zookeeper_mode(rules: &mut Rules<'_>) {
    let key = "zookeeper.metadata.migration.enable";
    if rules.is_on(key) && rules.lacks(ZOOKEEPER) {
        rules.refuse(key, problem::migration_without_zookeeper());
    }
    let key = "control.plane.listener.name";
    if rules.given(key).is_some() {
        rules.refuse(key, problem::control_plane());
    }
    if let Some(version) = rules.given(PROTOCOL_VERSION)
        && (version.starts_with(['0', '1', '2']) || version.starts_with("3.0-IV0"))
    {
        rules.refuse(PROTOCOL_VERSION, problem::version_before_kraft(version));
    }
}
