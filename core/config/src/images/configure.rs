//! Simulates the steps that the `configure` scripts of Apache's and Confluent's images share.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::shell::{ScriptState, known_value};
use crate::mask::masked;
use crate::properties::keys;

declare_rules! {
    fn controller_advertises() {
        name: "images/controller-advertises",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: KAFKA_ADVERTISED_LISTENERS is not supported on \
                  a KRaft controller.",
        help: "Remove the variable.",
    }

    fn dynamic_quorum() {
        name: "images/dynamic-quorum",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: it cannot format a controller of a dynamic \
                  quorum.",
        help: "Set KAFKA_CONTROLLER_QUORUM_VOTERS, or replace the image's command.",
    }
}

pub(super) const CLUSTER_ID: &str = "CLUSTER_ID";
/// The scripts give this variable to the JVM as the port for JMX.
pub(super) const JMX_PORT: &str = "KAFKA_JMX_PORT";
pub const ROLES: &str = "KAFKA_PROCESS_ROLES";
pub const LISTENERS: &str = "KAFKA_LISTENERS";
pub const ADVERTISED: &str = "KAFKA_ADVERTISED_LISTENERS";

/// The variables that begin with `KAFKA_`, but are meant for the JVM or the logger.
pub(super) const NON_CONFIG_VARIABLES: [&str; 10] = [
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

pub(super) fn is_only_controller(shell: &ScriptState<'_>) -> bool {
    shell.text(ROLES) == Some("controller")
}

/// Refuses advertised listeners on a controller, or derives a broker's listeners from them.
pub(super) fn derive_listeners(shell: &mut ScriptState<'_>) {
    if is_only_controller(shell) {
        if shell.has_value(ADVERTISED) {
            shell.refuse(ADVERTISED, controller_advertises());
        } else if shell.is_empty(ADVERTISED) {
            shell.unset(ADVERTISED);
        }
    } else if shell.is_empty(LISTENERS) && shell.may_have_value(ADVERTISED) {
        // Mask first. If a secret was accidentally joined to the value, replacing the host could
        // remove the name by which the secret is recognised later.
        let advertised = shell.text(ADVERTISED).map(masked);
        let derived = advertised.as_deref().map(on_all_interfaces);
        shell.export(LISTENERS, derived.and_then(known_value), ADVERTISED);
    }
}

/// Replaces what is between each `://` and the next colon by `0.0.0.0`.
fn on_all_interfaces(advertised: &str) -> String {
    let mut listeners = String::new();
    let mut rest = advertised.trim_end_matches('\n');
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
pub(super) fn advertises_tls(shell: &ScriptState<'_>) -> Option<bool> {
    shell.text(ADVERTISED).map(|text| text.contains("SSL://"))
}

/// Turns the names of files in `/etc/kafka/secrets` into the locations and passwords of the stores.
pub(super) fn derive_tls_stores(
    shell: &mut ScriptState<'_>,
    uses_tls: Option<bool>,
) -> Result<(), Diagnostic> {
    let client_auth = shell.text("KAFKA_SSL_CLIENT_AUTH");
    let has_client_auth =
        client_auth.map(|text| text.contains("required") || text.contains("requested"));
    let needs_truststore = match uses_tls {
        Some(true) => has_client_auth,
        _ if has_client_auth == Some(false) => Some(false),
        other => other,
    };
    derive_from_secret_file(shell, "KEYSTORE", SecretFileKind::Store, uses_tls)?;
    derive_from_secret_file(shell, "KEY", SecretFileKind::Password, uses_tls)?;
    derive_from_secret_file(shell, "KEYSTORE", SecretFileKind::Password, uses_tls)?;
    derive_from_secret_file(shell, "TRUSTSTORE", SecretFileKind::Store, needs_truststore)?;
    derive_from_secret_file(
        shell,
        "TRUSTSTORE",
        SecretFileKind::Password,
        needs_truststore,
    )
}

/// What a file in `/etc/kafka/secrets` holds.
#[derive(Clone, Copy)]
enum SecretFileKind {
    Store,
    Password,
}

/// Derives `KAFKA_SSL_{subject}_LOCATION` from `…_FILENAME`, or `…_PASSWORD` from `…_CREDENTIALS`.
/// `is_needed` is `None` if it is unknown whether the script takes this step.
fn derive_from_secret_file(
    shell: &mut ScriptState<'_>,
    subject: &str,
    kind: SecretFileKind,
    is_needed: Option<bool>,
) -> Result<(), Diagnostic> {
    let (source, derived) = match kind {
        SecretFileKind::Store => ("FILENAME", "LOCATION"),
        SecretFileKind::Password => ("CREDENTIALS", "PASSWORD"),
    };
    let source = ["KAFKA_SSL_", subject, "_", source].concat();
    if is_needed == Some(true) {
        let reason = " for a listener with TLS: the name of a file in /etc/kafka/secrets";
        shell.require(&source, reason);
    }
    if is_needed == Some(false) || !shell.may_have_value(&source) {
        return Ok(());
    }
    // If it is not known whether the script reads the variable, its result is not known either.
    let name = if is_needed.is_some() {
        shell.text(&source)
    } else {
        None
    };
    let value = match (name.map(|name| format!("{SECRETS}/{name}")), kind) {
        (None, _) => None,
        (Some(path), SecretFileKind::Store) => known_value(path),
        (Some(path), SecretFileKind::Password) => shell.read_text(&path, &source)?,
    };
    shell.export(&format!("KAFKA_SSL_{subject}_{derived}"), value, &source);
    Ok(())
}

/// Returns whether the advertised listeners match `SASL_.*://`. The scripts then need `KAFKA_OPTS`,
/// even if the keys have all login entries.
pub(super) fn advertises_sasl(shell: &ScriptState<'_>) -> bool {
    let parts = shell
        .text(ADVERTISED)
        .unwrap_or_default()
        .split_once("SASL_");
    parts.is_some_and(|(_, after)| after.contains("://"))
}

pub(super) const SASL_REASON: &str = " for an advertised listener with SASL_ in its name";

/// Refuses a controller of a dynamic quorum. The scripts format without a quorum flag, which Kafka
/// requires for such a controller (`StorageTool.runFormatCommand`).
pub(super) fn require_static_quorum(shell: &mut ScriptState<'_>) {
    let property = |key| shell.property(key);
    let is_controller = property(keys::ROLES).is_some_and(|roles| roles.contains("controller"));
    let is_dynamic =
        property(keys::VOTERS) == Some("") && shell.dialect.release.has_dynamic_quorum();
    if is_controller && is_dynamic && shell.result.is_complete {
        shell.refuse(
            "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS",
            dynamic_quorum(),
        );
    }
}

/// Returns whether a start script's error comes from its format, which a command may leave out.
pub fn is_format_failure(fault: &Diagnostic) -> bool {
    fault.rule_name() == Some("images/dynamic-quorum")
}
