//! The variables of Bitnami's image, with their defaults, aliases, and `_FILE` and `_COMMAND` forms
//! (`kafka-env.sh`, `kafka_create_alias_environment_variables`).

use alloc::format;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::generation::ScriptGeneration;
use crate::images::shell::ScriptState;

declare_rules! {
    fn alias_overrides(alias: &str, name: &str) {
        name: "images/alias-overrides",
        code: RepeatedKey,
        check: Note,
        message: "{alias} overrides {name}, which has a different value.",
        help: "Remove the unwanted variable. A node that has run must keep its id and its directories.",
    }
}

pub(in crate::images) const PREFIX: &str = "KAFKA_CFG_";
pub const ROLES: &str = "KAFKA_CFG_PROCESS_ROLES";
pub const NODE_ID: &str = "KAFKA_CFG_NODE_ID";
pub(super) const BROKER_ID: &str = "KAFKA_CFG_BROKER_ID";
pub const ADVERTISED: &str = "KAFKA_CFG_ADVERTISED_LISTENERS";
pub const LISTENERS: &str = "KAFKA_CFG_LISTENERS";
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

/// The directory whose files the script copies to `CONFIG`.
pub const MOUNTED_CONFIG: &str = "/bitnami/kafka/config";
pub(super) const CONFIG: &str = "/opt/bitnami/kafka/config";

pub const VOTERS: &str = "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS";
pub const BOOTSTRAP_SERVERS: &str = "KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS";
pub(super) const INITIAL_CONTROLLERS: &str = "KAFKA_INITIAL_CONTROLLERS";
pub(super) const KRAFT_VERSION: &str = "KAFKA_KRAFT_VERSION";
pub(super) const SKIP_FORMAT: &str = "KAFKA_SKIP_KRAFT_STORAGE_INIT";

/// The variables for the cluster id. The first is newer, and takes precedence.
pub(in crate::images) const CLUSTER_IDS: [&str; 2] = ["KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID"];

/// The default of [`BOOTSTRAP_SERVERS`].
pub(super) const DEFAULT_BOOTSTRAP_SERVER: &str = "localhost:9093";

/// The variables that `NAME_FILE` can set, with their defaults. `passwords` has more defaults.
const FILE_BACKED_VARIABLES: [(&str, &str); 13] = [
    (CLUSTER_IDS[0], ""),
    (CLUSTER_IDS[1], ""),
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

/// The variables of the format that `NAME_FILE` can set.
const FORMAT_VARIABLES: [&str; 3] = [INITIAL_CONTROLLERS, KRAFT_VERSION, SKIP_FORMAT];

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

/// The settings for which `KAFKA_NAME` is an alias of `KAFKA_CFG_NAME`. [`resolve`] adds the
/// quorum.
const WITHOUT_CFG: [&str; 32] = [
    "ADVERTISED_LISTENERS",
    "AUTO_CREATE_TOPICS_ENABLE",
    "BROKER_ID",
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

pub(super) fn is_controller(shell: &ScriptState<'_>) -> bool {
    shell.text(ROLES).unwrap_or_default().contains("controller")
}

/// Returns whether the scripts treat a value as true (`is_boolean_yes`).
pub(super) fn is_yes(text: &str) -> bool {
    let words = ["1", "yes", "true"];
    words.iter().any(|word| text.eq_ignore_ascii_case(word))
}

/// Applies the `NAME_FILE` variables and the defaults, which is the script's first step.
pub(super) fn read_files(shell: &mut ScriptState<'_>) -> Result<(), Diagnostic> {
    for (name, default) in FILE_BACKED_VARIABLES {
        read_file(shell, name)?;
        shell.set_default(name, default);
    }
    let generation = ScriptGeneration::for_version(shell.dialect);
    if generation == ScriptGeneration::DynamicQuorum {
        read_file(shell, BOOTSTRAP_SERVERS)?;
    }
    for name in FORMAT_VARIABLES {
        // No key depends on these, so their files are not read.
        let file = format!("{name}_FILE");
        if shell.may_have_value(&file) {
            shell.export(name, None, &file);
        }
    }
    if shell.may_have_value("KAFKA_OPTS_FILE") {
        shell.result.java_options = None;
    }
    Ok(())
}

/// Applies aliases and `NAME_COMMAND` variables in the script's order. An alias overrides the
/// `KAFKA_CFG_` name.
pub(super) fn resolve(shell: &mut ScriptState<'_>) {
    let generation = ScriptGeneration::for_version(shell.dialect);
    for (old, new) in RENAMED {
        apply_alias(shell, old, new);
    }
    for name in WITHOUT_CFG {
        apply_alias(shell, &format!("KAFKA_{name}"), &format!("{PREFIX}{name}"));
    }
    // Each script supports these forms for either the voters or the bootstrap servers, not both.
    if generation != ScriptGeneration::DynamicQuorum {
        apply_alias_and_command(shell, VOTERS);
    }
    if generation == ScriptGeneration::DynamicQuorum
        || generation == ScriptGeneration::Transitional && shell.is_empty(VOTERS)
    {
        apply_alias_and_command(shell, BOOTSTRAP_SERVERS);
    }
    apply_command(shell, "KAFKA_NODE_ID_COMMAND", NODE_ID);
    apply_command(
        shell,
        "KAFKA_INITIAL_CONTROLLERS_COMMAND",
        INITIAL_CONTROLLERS,
    );
    if !shell.dialect.is_known || !shell.dialect.is_at_least(4, 0) {
        apply_command(shell, "BROKER_ID_COMMAND", BROKER_ID);
        apply_command(shell, "KAFKA_BROKER_ID_COMMAND", BROKER_ID);
    }
    if generation == ScriptGeneration::Early && shell.is_empty(NODE_ID) {
        apply_command(shell, "NODE_ID_COMMAND", NODE_ID);
    }
    // A 4.0 build can start without voters only if it has this default, so assume that it does.
    if generation == ScriptGeneration::DynamicQuorum
        || shell.dialect.is_at_least(4, 0) && shell.is_empty(VOTERS)
    {
        shell.set_default(BOOTSTRAP_SERVERS, DEFAULT_BOOTSTRAP_SERVER);
    }
}

/// Sets a variable to the content of the file that `NAME_FILE` names.
fn read_file(shell: &mut ScriptState<'_>, name: &str) -> Result<(), Diagnostic> {
    let file = format!("{name}_FILE");
    if shell.may_have_value(&file) {
        let content = shell.text(&file).map(|path| shell.read_text(path, &file));
        shell.export(name, content.transpose()?.flatten(), &file);
        shell.unset(&file);
    }
    Ok(())
}

/// If the variable `source` holds a command, sets `name` to its output, which is unknown here.
fn apply_command(shell: &mut ScriptState<'_>, source: &str, name: &str) {
    if shell.may_have_value(source) {
        shell.export(name, None, source);
    }
}

fn apply_alias(shell: &mut ScriptState<'_>, old: &str, new: &str) {
    let is_given = shell
        .container
        .variables
        .iter()
        .any(|variable| variable.name == new);
    if is_given
        && shell.has_value(old)
        && shell.has_value(new)
        && shell.text(old) != shell.text(new)
    {
        shell.note(old, alias_overrides(old, new));
    }
    if let Some(variable) = shell.get(old) {
        shell.export(new, variable.value.clone(), old);
    }
}

fn apply_alias_and_command(shell: &mut ScriptState<'_>, name: &str) {
    let short = name.replacen("CFG_", "", 1);
    apply_alias(shell, &short, name);
    apply_command(shell, &format!("{short}_COMMAND"), name);
}
