//! The steps that Apache's and Confluent's scripts named `configure` share.

use alloc::format;
use alloc::string::String;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::mask::masked;

use super::shell::{Shell, known};
use crate::properties::keys;
use crate::rule::declare_rules;

declare_rules! {
    fn controller_advertises() {
        name: "images/controller-advertises",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: KAFKA_ADVERTISED_LISTENERS is not supported on \
                  a KRaft controller.",
        help: "Remove the variable.",
    }

    fn dynamic_quorum() {
        name: "images/dynamic-quorum",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: it cannot format a controller of a dynamic \
                  quorum.",
        help: "Set KAFKA_CONTROLLER_QUORUM_VOTERS, or replace the image's command.",
    }
}

pub(super) const CLUSTER_ID: &str = "CLUSTER_ID";
/// The scripts give this variable to the JVM as the port for JMX.
pub(super) const JMX_PORT: &str = "KAFKA_JMX_PORT";
pub(super) const ROLES: &str = "KAFKA_PROCESS_ROLES";
pub(super) const LISTENERS: &str = "KAFKA_LISTENERS";
pub(super) const ADVERTISED: &str = "KAFKA_ADVERTISED_LISTENERS";

/// The variables that begin with `KAFKA_`, but are meant for the JVM or the logger.
pub(super) const NOT_KEYS: [&str; 10] = [
    "KAFKA_VERSION",
    "KAFKA_HEAP_OPTS",
    "KAFKA_LOG4J_OPTS",
    "KAFKA_OPTS",
    "KAFKA_JMX_OPTS",
    "KAFKA_JVM_PERFORMANCE_OPTS",
    "KAFKA_GC_LOG_OPTS",
    "KAFKA_LOG4J_ROOT_LOGLEVEL",
    "KAFKA_LOG4J_LOGGERS",
    "KAFKA_TOOLS_LOG4J_LOGLEVEL",
];

const SECRETS: &str = "/etc/kafka/secrets";

pub(super) fn is_only_controller(shell: &Shell<'_>) -> bool {
    shell.text(ROLES) == Some("controller")
}

/// Refuses advertised listeners on a controller, or derives a broker's listeners from them.
pub(super) fn listeners(shell: &mut Shell<'_>) {
    if is_only_controller(shell) {
        if shell.is_filled(ADVERTISED) {
            shell.refuse(ADVERTISED, controller_advertises());
        } else if shell.is_empty(ADVERTISED) {
            shell.unset(ADVERTISED);
        }
    } else if shell.is_empty(LISTENERS) && shell.is_given(ADVERTISED) {
        // With the host, the name of a secret that has strayed into the value would be cut out.
        let advertised = shell.text(ADVERTISED).map(masked);
        let derived = advertised.as_deref().map(on_all_interfaces);
        shell.export(LISTENERS, derived.and_then(known), ADVERTISED);
    }
}

/// Replaces what is between each `://` and the next colon by `0.0.0.0`.
fn on_all_interfaces(advertised: &str) -> String {
    let (mut listeners, mut rest) = (String::new(), advertised.trim_end_matches('\n'));
    while let Some((name, address)) = rest.split_once("://")
        && let Some((_, after)) = address.split_once(':')
    {
        listeners.extend([name, "://0.0.0.0:"]);
        rest = after;
    }
    listeners.push_str(rest);
    listeners
}

/// Returns whether the name of an advertised listener ends with `SSL`, if that is known. The
/// scripts do not look at the protocols.
pub(super) fn advertises_tls(shell: &Shell<'_>) -> Option<bool> {
    shell.text(ADVERTISED).map(|text| text.contains("SSL://"))
}

/// Turns the names of files in `/etc/kafka/secrets` into the locations and passwords of the stores.
pub(super) fn tls(shell: &mut Shell<'_>, is_used: Option<bool>) -> Result<(), ConfigFinding> {
    let asks_clients = shell.text("KAFKA_SSL_CLIENT_AUTH");
    let asks_clients =
        asks_clients.map(|text| text.contains("required") || text.contains("requested"));
    let trusts = match is_used {
        Some(true) => asks_clients,
        _ if asks_clients == Some(false) => Some(false),
        other => other,
    };
    secret(shell, "KEYSTORE", SecretFileKind::Store, is_used)?;
    secret(shell, "KEY", SecretFileKind::Password, is_used)?;
    secret(shell, "KEYSTORE", SecretFileKind::Password, is_used)?;
    secret(shell, "TRUSTSTORE", SecretFileKind::Store, trusts)?;
    secret(shell, "TRUSTSTORE", SecretFileKind::Password, trusts)
}

/// What a file in `/etc/kafka/secrets` holds.
#[derive(Clone, Copy)]
enum SecretFileKind {
    Store,
    Password,
}

fn secret(
    shell: &mut Shell<'_>,
    subject: &str,
    secret: SecretFileKind,
    is_needed: Option<bool>,
) -> Result<(), ConfigFinding> {
    let (given, derived) = match secret {
        SecretFileKind::Store => ("FILENAME", "LOCATION"),
        SecretFileKind::Password => ("CREDENTIALS", "PASSWORD"),
    };
    let given = ["KAFKA_SSL_", subject, "_", given].concat();
    if is_needed == Some(true) {
        let reason = " for a listener with TLS: the name of a file in /etc/kafka/secrets";
        shell.ensure(&given, reason);
    }
    if is_needed == Some(false) || !shell.is_given(&given) {
        return Ok(());
    }
    // If it is not known whether the script reads the variable, its result is not known either.
    let name = if is_needed.is_some() {
        shell.text(&given)
    } else {
        None
    };
    let value = match (name.map(|name| format!("{SECRETS}/{name}")), secret) {
        (None, _) => None,
        (Some(path), SecretFileKind::Store) => known(path),
        (Some(path), SecretFileKind::Password) => shell.content(&path, &given)?,
    };
    shell.export(&format!("KAFKA_SSL_{subject}_{derived}"), value, &given);
    Ok(())
}

/// Returns whether the advertised listeners match `SASL_.*://`. The scripts then need `KAFKA_OPTS`,
/// even if the keys have all login entries.
pub(super) fn advertises_sasl(shell: &Shell<'_>) -> bool {
    let parts = shell
        .text(ADVERTISED)
        .unwrap_or_default()
        .split_once("SASL_");
    parts.is_some_and(|(_, after)| after.contains("://"))
}

pub(super) const FOR_SASL: &str = " for an advertised listener with SASL_ in its name";

/// Refuses a controller of a dynamic quorum. The scripts format without a flag for the first
/// voters, which Kafka's tool needs for it (`StorageTool.runFormatCommand`).
pub(super) fn static_quorum(shell: &mut Shell<'_>) {
    let last = |key| shell.written(key);
    let is_controller = last(keys::ROLES).is_some_and(|roles| roles.contains("controller"));
    let is_dynamic = last(keys::VOTERS) == Some("") && shell.dialect.release.has_dynamic_quorum();
    if is_controller && is_dynamic && shell.result.is_complete {
        shell.refuse(
            "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS",
            dynamic_quorum(),
        );
    }
}
