//! The variables of Bitnami's image (`kafka-env.sh`, `kafka_create_alias_environment_variables`).

use alloc::format;

use super::passwords;
use crate::config::environment::shell::Shell;
use crate::rules::configuration::ConfigFinding;

pub(super) const PREFIX: &str = "KAFKA_CFG_";
pub(super) const ROLES: &str = "KAFKA_CFG_PROCESS_ROLES";
pub(super) const NODE_ID: &str = "KAFKA_CFG_NODE_ID";
pub(super) const LISTENERS: &str = "KAFKA_CFG_LISTENERS";
pub(super) const PROTOCOL_MAP: &str = "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP";
pub(super) const CONTROLLER_NAMES: &str = "KAFKA_CFG_CONTROLLER_LISTENER_NAMES";
pub(super) const MECHANISMS: &str = "KAFKA_CFG_SASL_ENABLED_MECHANISMS";
pub(super) const USERS: &str = "KAFKA_CLIENT_USERS";
pub(super) const PASSWORDS: &str = "KAFKA_CLIENT_PASSWORDS";
pub(super) const BROKER_PASSWORD: &str = "KAFKA_INTER_BROKER_PASSWORD";
pub(super) const CONTROLLER_PASSWORD: &str = "KAFKA_CONTROLLER_PASSWORD";
pub(super) const TLS_TYPE: &str = "KAFKA_TLS_TYPE";
pub(super) const CLIENT_AUTH: &str = "KAFKA_TLS_CLIENT_AUTH";
pub(super) const STORE_PASSWORD: &str = "KAFKA_CERTIFICATE_PASSWORD";
pub(super) const TRUSTSTORE: &str = "KAFKA_TLS_TRUSTSTORE_FILE";

/// The directory whose files the script copies to [`CONFIG`].
pub(super) const MOUNTED_CONFIG: &str = "/bitnami/kafka/config";
pub(super) const CONFIG: &str = "/opt/bitnami/kafka/config";

const VOTERS: &str = "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS";
const BOOTSTRAP_SERVERS: &str = "KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS";

/// The variables that `NAME_FILE` can set, with their defaults. `passwords` has more defaults.
const FROM_FILES: [(&str, &str); 13] = [
    ("KAFKA_CLUSTER_ID", ""),
    ("KAFKA_KRAFT_CLUSTER_ID", ""),
    (MECHANISMS, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"),
    ("KAFKA_INTER_BROKER_USER", "user"),
    (BROKER_PASSWORD, ""),
    ("KAFKA_CONTROLLER_USER", "controller_user"),
    (CONTROLLER_PASSWORD, ""),
    (USERS, ""),
    (PASSWORDS, ""),
    (STORE_PASSWORD, ""),
    (TRUSTSTORE, ""),
    (TLS_TYPE, "JKS"),
    (CLIENT_AUTH, "required"),
];

/// The old names that differ from the new ones by more than `CFG_`.
const RENAMED: [(&str, &str); 6] = [
    ("KAFKA_LOGS_DIRS", "KAFKA_CFG_LOG_DIRS"),
    ("KAFKA_SEGMENT_BYTES", "KAFKA_CFG_LOG_SEGMENT_BYTES"),
    ("KAFKA_MAX_MESSAGE_BYTES", "KAFKA_CFG_MESSAGE_MAX_BYTES"),
    (
        "KAFKA_ZOOKEEPER_CONNECT_TIMEOUT_MS",
        "KAFKA_CFG_ZOOKEEPER_CONNECTION_TIMEOUT_MS",
    ),
    ("KAFKA_BROKER_USER", USERS),
    ("KAFKA_BROKER_PASSWORD", PASSWORDS),
];

/// The only keys that a variable without `CFG_` sets.
const WITHOUT_CFG: [&str; 33] = [
    "ADVERTISED_LISTENERS",
    "AUTO_CREATE_TOPICS_ENABLE",
    "BROKER_ID",
    "CONTROLLER_QUORUM_VOTERS",
    "DEFAULT_REPLICATION_FACTOR",
    "DELETE_TOPIC_ENABLE",
    "INTER_BROKER_LISTENER_NAME",
    "LISTENERS",
    "LISTENER_SECURITY_PROTOCOL_MAP",
    "LOG_DIRS",
    "LOG_FLUSH_INTERVAL_MESSAGES",
    "LOG_FLUSH_INTERVAL_MS",
    "LOG_MESSAGE_FORMAT_VERSION",
    "LOG_RETENTION_BYTES",
    "LOG_RETENTION_CHECK_INTERVALS_MS",
    "LOG_RETENTION_HOURS",
    "LOG_SEGMENT_BYTES",
    "MESSAGE_MAX_BYTES",
    "NODE_ID",
    "NUM_IO_THREADS",
    "NUM_NETWORK_THREADS",
    "NUM_PARTITIONS",
    "NUM_RECOVERY_THREADS_PER_DATA_DIR",
    "OFFSETS_TOPIC_REPLICATION_FACTOR",
    "PROCESS_ROLES",
    "SOCKET_RECEIVE_BUFFER_BYTES",
    "SOCKET_REQUEST_MAX_BYTES",
    "SOCKET_SEND_BUFFER_BYTES",
    "SSL_ENDPOINT_IDENTIFICATION_ALGORITHM",
    "TRANSACTION_STATE_LOG_MIN_ISR",
    "TRANSACTION_STATE_LOG_REPLICATION_FACTOR",
    "ZOOKEEPER_CONNECT",
    "ZOOKEEPER_CONNECTION_TIMEOUT_MS",
];

/// The keys that `KAFKA_NAME_COMMAND` sets to the output of a command.
const FROM_COMMANDS: [&str; 4] = [
    "NODE_ID",
    "BROKER_ID",
    "CONTROLLER_QUORUM_VOTERS",
    "CONTROLLER_QUORUM_BOOTSTRAP_SERVERS",
];

/// Applies files, defaults, old names and commands, in the script's order. An old name wins.
pub(super) fn resolve(shell: &mut Shell<'_>) -> Result<(), ConfigFinding> {
    for (name, default) in FROM_FILES {
        let file = format!("{name}_FILE");
        if shell.is_given(&file) {
            let content = shell.text(&file).map(|path| shell.content(path, &file));
            shell.export(name, content.transpose()?.flatten(), &file);
            shell.unset(&file);
        }
        shell.default(name, default);
    }
    passwords::apply_defaults(shell);
    if shell.is_given("KAFKA_OPTS_FILE") {
        shell.result.java_options = None;
    }
    for (old, new) in RENAMED {
        alias(shell, old, new);
    }
    for name in WITHOUT_CFG {
        alias(shell, &format!("KAFKA_{name}"), &format!("{PREFIX}{name}"));
    }
    for name in FROM_COMMANDS {
        let command = format!("KAFKA_{name}_COMMAND");
        if shell.is_given(&command) {
            shell.export(&format!("{PREFIX}{name}"), None, &command);
        }
    }
    // Only the later builds of 4.0 have this default, and only they start without voters.
    // An image without a version may be any of these builds.
    let is_later = shell.dialect.is_known && shell.dialect.is_since("4.1");
    if is_later || shell.dialect.is_since("4.0") && shell.is_empty(VOTERS) {
        shell.default(BOOTSTRAP_SERVERS, "localhost:9093");
    }
    Ok(())
}

fn alias(shell: &mut Shell<'_>, old: &str, new: &str) {
    if let Some(variable) = shell.get(old) {
        shell.export(new, variable.value.clone(), old);
    }
}
