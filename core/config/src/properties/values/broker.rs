//! Checks the constraints between log, replication and connection settings
//! (`KafkaConfig.validateValues`).

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::java::number::parse_i32;
use krabka_format_formatter::internal::java::text::trim;

use super::validator::{Number, Validator};
use crate::properties::keys::{MIGRATION, PROTOCOL_VERSION, ROLES, ZOOKEEPER};

declare_rules! {
    fn below(key: &str, least: i64) {
        name: "values/below",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: {key} must be greater than or equal to {least}",
        advice: "Raise the value to at least the stated minimum.",
    }

    fn no_retention(time: Detail<'_>) {
        name: "values/no-retention",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: log.retention.ms must be unlimited (-1) or, greater than or \
            equal to 1. Here, {time}.",
        advice: "Set the retention time that you need, or -1 to keep all records.",
    }

    fn no_cleaner_thread() {
        name: "values/no-cleaner-thread",
        code: ServerProperties,
        check: Error,
        message: "/ by zero: log.cleaner.threads must be at least 1.",
        advice: "Set log.cleaner.threads to 1 or more.",
    }

    fn no_connection() {
        name: "values/no-connection",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: max.connections.per.ip can be set to zero only if \
            max.connections.per.ip.overrides property is set.",
        advice: "Raise max.connections.per.ip, or list the allowed hosts in \
                 max.connections.per.ip.overrides.",
    }

    fn override_malformed(entry: &str) {
        name: "values/override-malformed",
        code: ServerProperties,
        check: Error,
        message: "Error parsing configuration property 'max.connections.per.ip.overrides': \
            '{entry}' is not of the form ADDRESS:COUNT",
        advice: "Write each entry as ADDRESS:COUNT, with commas between them.",
    }

    fn override_address_malformed(address: &str) {
        name: "values/override-address-malformed",
        code: ServerProperties,
        check: Error,
        message: "max.connections.per.ip.overrides contains invalid addresses : {address}",
        advice: "Use a host name or an IP address in each entry.",
    }

    fn migration_without_zookeeper() {
        name: "values/migration-without-zookeeper",
        code: ServerProperties,
        check: Error,
        message: "If using `zookeeper.metadata.migration.enable` in KRaft mode, \
            `zookeeper.connect` must also be set.",
        advice: "Set zookeeper.connect during a migration. After the migration, remove \
                 zookeeper.metadata.migration.enable.",
    }

    fn control_plane() {
        name: "values/control-plane",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: control.plane.listener.name is not supported in KRaft mode.",
        advice: "Remove control.plane.listener.name from the configuration.",
    }

    fn version_before_kraft(version: &str) {
        name: "values/version-before-kraft",
        code: ServerProperties,
        check: Error,
        message: "A non-KRaft version {version} given for inter.broker.protocol.version. The \
            minimum version is 3.0-IV1",
        advice: "Remove inter.broker.protocol.version: KRaft uses metadata.version instead.",
    }

    fn cleaner_buffer_small() {
        name: "values/cleaner-buffer-small",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: log.cleaner.dedupe.buffer.size must be at least 1MB per \
            cleaner thread",
        advice: "Raise log.cleaner.dedupe.buffer.size, or lower log.cleaner.threads.",
    }

    fn fetch_outlasts_socket() {
        name: "values/fetch-outlasts-socket",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: replica.socket.timeout.ms should always be at least \
            replica.fetch.wait.max.ms to prevent unnecessary socket timeouts",
        advice: "Lower replica.fetch.wait.max.ms, or raise replica.socket.timeout.ms.",
    }

    fn fetch_outlasts_lag() {
        name: "values/fetch-outlasts-lag",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: replica.fetch.wait.max.ms should always be less than or \
            equal to replica.lag.time.max.ms to prevent frequent changes in ISR",
        advice: "Lower replica.fetch.wait.max.ms, or raise replica.lag.time.max.ms.",
    }

    fn queue_below_request() {
        name: "values/queue-below-request",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: queued.max.request.bytes must be larger or equal to \
            socket.request.max.bytes",
        advice: "Raise queued.max.request.bytes, or remove it.",
    }

    fn delay_outlasts_idle(delay: i64, idle: i64) {
        name: "values/delay-outlasts-idle",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: connection.failed.authentication.delay.ms={delay} should \
            always be less than connections.max.idle.ms={idle} to prevent failed authentication \
            responses from timing out",
        advice: "Lower connection.failed.authentication.delay.ms, or raise connections.max.idle.ms.",
    }
}

/// The keys for the retention time, in order of precedence.
pub(super) const RETENTION_TIME_KEYS: [&str; 3] = [
    "log.retention.ms",
    "log.retention.minutes",
    "log.retention.hours",
];

const OVERRIDES: &str = "max.connections.per.ip.overrides";

pub(super) fn check(validator: &mut Validator<'_>) {
    check_log_times(validator);
    check_cleaner(validator);
    check_replica_fetch(validator);
    check_sockets(validator);
    check_connections_per_address(validator);
    // Kafka 3.x has these keys for `ZooKeeper` mode, in which a file has no roles.
    if validator
        .explicit(ROLES)
        .is_some_and(|roles| !roles.is_empty())
    {
        check_keys_of_zookeeper_mode(validator);
    }
}

fn check_log_times(validator: &mut Validator<'_>) {
    for (key, min) in [("log.roll.ms", 1), ("log.roll.jitter.ms", 0)] {
        if validator.has(key) && validator.number(key).is_some_and(|time| time.value < min) {
            validator.refuse(key, below(key, min));
        }
    }
    // Any negative time means "unlimited", so only 0 is invalid.
    if let Some(time @ Number { value: 0, .. }) = validator.first_number(&RETENTION_TIME_KEYS) {
        validator.refuse(time.key, no_retention(&time));
    }
}

fn check_cleaner(validator: &mut Validator<'_>) {
    let keys = ["log.cleaner.dedupe.buffer.size", "log.cleaner.threads"];
    let Some([buffer, threads]) = validator.numbers(keys) else {
        return;
    };
    match buffer.value.checked_div(threads.value) {
        // Kafka divides by zero, although the range of the key allows it.
        None => validator.refuse(threads.key, no_cleaner_thread()),
        Some(bytes) if bytes <= 1 << 20 => {
            validator.refuse_pair([buffer, threads], &cleaner_buffer_small());
        }
        Some(_) => {}
    }
}

fn check_replica_fetch(validator: &mut Validator<'_>) {
    const WAIT: &str = "replica.fetch.wait.max.ms";
    if let Some([wait, timeout]) = validator.numbers([WAIT, "replica.socket.timeout.ms"])
        && wait.value > timeout.value
    {
        validator.refuse_pair([wait, timeout], &fetch_outlasts_socket());
    }
    if let Some([wait, lag]) = validator.numbers([WAIT, "replica.lag.time.max.ms"])
        && wait.value > lag.value
    {
        validator.refuse_pair([wait, lag], &fetch_outlasts_lag());
    }
}

fn check_sockets(validator: &mut Validator<'_>) {
    let keys = ["queued.max.request.bytes", "socket.request.max.bytes"];
    if let Some([queued, request]) = validator.numbers(keys)
        && (1..request.value).contains(&queued.value)
    {
        validator.refuse_pair([queued, request], &queue_below_request());
    }
    let keys = [
        "connection.failed.authentication.delay.ms",
        "connections.max.idle.ms",
    ];
    if let Some([delay, idle]) = validator.numbers(keys)
        && (0..=delay.value).contains(&idle.value)
    {
        let problem = delay_outlasts_idle(delay.value, idle.value);
        validator.refuse_pair([delay, idle], &problem);
    }
}

fn check_connections_per_address(validator: &mut Validator<'_>) {
    let key = "max.connections.per.ip";
    if validator.has(key)
        && validator.number(key).is_some_and(|max| max.value == 0)
        && validator
            .text(OVERRIDES)
            .is_some_and(|text| text.chars().all(|it| it == ','))
    {
        validator.refuse(key, no_connection());
    }
    if let Some(entries) = validator.items(OVERRIDES)
        && let Err(problem) = check_overrides(entries)
    {
        validator.refuse(OVERRIDES, problem);
    }
}

/// Checks entries of the form `ADDRESS:COUNT` (`Csv.parseCsvMap`, `Utils.validHostPattern`).
fn check_overrides(mut entries: Vec<&str>) -> Result<(), Diagnostic> {
    // Java's `split` drops empty items at the end.
    while entries.pop_if(|entry| entry.is_empty()).is_some() {}
    let is_host_char =
        |character: char| character.is_ascii_alphanumeric() || "-%._:".contains(character);
    for entry in entries {
        let parts = entry.rsplit_once(':');
        let Some((address, _)) = parts.filter(|(_, count)| parse_i32(trim(count)).is_some()) else {
            return Err(override_malformed(entry));
        };
        let address = trim(address);
        if !address.chars().all(is_host_char) {
            return Err(override_address_malformed(address));
        }
    }
    Ok(())
}

fn check_keys_of_zookeeper_mode(validator: &mut Validator<'_>) {
    if validator.is_enabled(MIGRATION) && validator.lacks(ZOOKEEPER) {
        validator.refuse(MIGRATION, migration_without_zookeeper());
    }
    let key = "control.plane.listener.name";
    if validator.explicit(key).is_some() {
        validator.refuse(key, control_plane());
    }
    if let Some(version) = validator.explicit(PROTOCOL_VERSION)
        && (version.starts_with(['0', '1', '2']) || version.starts_with("3.0-IV0"))
    {
        validator.refuse(PROTOCOL_VERSION, version_before_kraft(version));
    }
}
