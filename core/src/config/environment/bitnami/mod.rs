//! Bitnami's image (`libkafka.sh`).

mod names;
mod passwords;
mod security;

use alloc::format;
use alloc::string::String;

use super::shell::Shell;
use super::shipped;
use crate::config::keys;
use crate::rules::configuration::ConfigFinding;
use names::{CONFIG, CONTROLLER_NAMES, MOUNTED_CONFIG, NODE_ID, PREFIX, ROLES};

const SCRIPTS: &str = "/opt/bitnami/scripts";

pub(super) fn run(shell: &mut Shell<'_>) -> Result<(), ConfigFinding> {
    // Before 3.6, builds with one tag have different scripts and defaults.
    if !shell.dialect.is_since("3.6") || shell.container.mounts_in(SCRIPTS) {
        shell.result.is_complete = false;
        shell.result.java_options = None;
        return write(shell);
    }
    names::resolve(shell)?;
    let ids = ["KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID"];
    let id = ids.into_iter().find(|name| shell.is_given(name));
    shell.result.cluster_id = id.and_then(|name| shell.get(name)).cloned();
    shell.result.generates_cluster_id = ids.iter().all(|name| shell.is_empty(name))
        && matches!(
            shell.text("KAFKA_SKIP_KRAFT_STORAGE_INIT"),
            Some("" | "false" | "no")
        );
    // A mounted file takes the place of all variables.
    let mounted = format!("{MOUNTED_CONFIG}/server.properties");
    if let Some(bytes) = shell.file(&mounted)? {
        return shell.copy(&mounted, &bytes).map(drop);
    }
    if let Some(entries) = shell.container.mounted_entries {
        shell.result.entries.extend_from_slice(entries);
        return Ok(());
    }
    if shell.container.may_mount(&mounted)
        || shell
            .container
            .may_mount(&format!("{CONFIG}/server.properties"))
        || shell.is_given("KAFKA_MOUNTED_CONF_DIR")
    {
        shell.result.is_complete = false;
        shell.result.java_options = None;
        return Ok(());
    }
    check_mode(shell);
    if shell.container.has_all_variables {
        shipped::add(shell, &[(keys::LOG_DIRS, "/bitnami/kafka/data")]);
        security::configure(shell)?;
    }
    write(shell)
}

/// Checks the variables that every node needs (`kafka_validate`).
fn check_mode(shell: &mut Shell<'_>) {
    if shell.dialect.is_since("4.0") {
        shell.ensure(ROLES, "");
    } else if shell.is_empty("KAFKA_CFG_ZOOKEEPER_CONNECT") {
        shell.ensure(ROLES, " or KAFKA_CFG_ZOOKEEPER_CONNECT");
    }
    if shell.is_filled(ROLES) {
        shell.ensure(NODE_ID, "");
    }
    if shell.text(ROLES).unwrap_or_default().contains("controller") {
        shell.ensure(CONTROLLER_NAMES, " on a controller");
    }
}

/// Writes the variables last, so that they win (`kafka_configure_from_environment_variables`).
fn write(shell: &mut Shell<'_>) -> Result<(), ConfigFinding> {
    for mut variable in shell.with_prefix(PREFIX) {
        // The script passes each value through `sed`, for which these characters are special.
        if shell.container.files.is_none() {
            variable
                .value
                .take_if(|value| value.contains(['&', '\\', '\n']));
        }
        shell.write(&key(&variable.name), &variable)?;
    }
    Ok(())
}

/// Returns the key of a variable. No key has a dash, and only two listeners' names an underscore.
fn key(name: &str) -> String {
    let dotted = name.replacen(PREFIX, "", 1).replace('_', ".");
    dotted
        .to_ascii_lowercase()
        .replace("sasl.ssl", "sasl_ssl")
        .replace("sasl.plaintext", "sasl_plaintext")
        .replace("zookeeper.clientcnxnsocket", "zookeeper.clientCnxnSocket")
}
