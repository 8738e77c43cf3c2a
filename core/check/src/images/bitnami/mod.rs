//! Bitnami's image (`libkafka.sh`).

mod builds;
pub(crate) mod format;
pub(super) mod names;
pub(crate) mod passwords;
pub(crate) mod security;
pub(crate) mod validation;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::definitions::{Key, Scope};

use super::configure::CLUSTER_ID;
use super::misnamed::{self, Misnamed};
use super::shell::{Shell, known, some_builds_need};
use super::shipped;
use crate::properties::keys;
use builds::Builds;
use names::{
    ADVERTISED, BROKER_ID, CLUSTER_IDS, CONFIG, CONTROLLER_NAMES, LISTENERS, MOUNTED_CONFIG,
    NODE_ID, PREFIX, PROTOCOL_MAP, ROLES, VOTERS,
};

const SCRIPTS: &str = "/opt/bitnami/scripts";
const DATA: &str = "/bitnami/kafka/data";

pub(super) fn run(shell: &mut Shell<'_>) -> Result<(), ConfigFinding> {
    if shell.container.mounts_in(SCRIPTS) {
        shell.result.is_complete = false;
        shell.result.java_options = None;
        return write(shell);
    }
    names::read_files(shell)?;
    passwords::apply_defaults(shell);
    names::resolve(shell);
    format::cluster_id(shell);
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
    if Builds::of(shell.dialect) == Builds::Early {
        return run_early(shell);
    }
    validation::check(shell);
    if shell.container.has_all_variables {
        shipped::add(shell, &[(keys::LOG_DIRS, DATA)]);
        security::configure(shell)?;
    }
    format::drop_idle_default(shell);
    write(shell)?;
    misnamed::report(shell, unread(shell));
    Ok(())
}

/// Does what all builds before 3.5.2 do. They agree on a node whose variables leave nothing to a
/// default, and that has neither TLS nor SASL.
fn run_early(shell: &mut Shell<'_>) -> Result<(), ConfigFinding> {
    let is_plain = |name| {
        let text = shell.text(name);
        text.is_some_and(|text| !text.contains("SSL") && !text.contains("SASL"))
    };
    let needed = [ROLES, VOTERS, CONTROLLER_NAMES, LISTENERS];
    let is_explicit = needed.iter().all(|name| shell.is_given(name))
        && (shell.is_given(NODE_ID) || shell.is_given(BROKER_ID))
        && (shell.is_given(ADVERTISED) || shell.text(ROLES) == Some("controller"));
    if is_explicit && is_plain(LISTENERS) && is_plain(PROTOCOL_MAP) {
        shipped::add(shell, &[]);
        if shell.is_empty(NODE_ID) {
            shell.note(BROKER_ID, some_builds_need(NODE_ID));
        }
    } else {
        shell.result.is_complete = false;
        shell.result.java_options = None;
    }
    if shell.container.has_all_variables {
        shell.set(keys::LOG_DIRS, known(DATA), "");
    }
    write(shell)
}

/// Returns the variables that would set a key, or the cluster id, in Apache's image but not here.
fn unread(shell: &Shell<'_>) -> Vec<Misnamed> {
    let mut found = Vec::new();
    for variable in shell.with_prefix("KAFKA_") {
        let meant = variable.name.replacen("KAFKA_", PREFIX, 1);
        let key = key(&meant);
        let is_key = key.starts_with("listener.name.") || Key::find(Scope::Broker, &key).is_some();
        // `KAFKA_LOG_DIR` is the script's own name for the folder of the logger.
        if is_key && key != keys::LOG_DIR && shell.is_empty(&meant) {
            let given = variable.name;
            found.push(Misnamed { given, meant });
        }
    }
    let [newer, older] = CLUSTER_IDS;
    if shell.result.generates_cluster_id {
        found.extend([CLUSTER_ID, newer].map(|given| Misnamed {
            given: given.into(),
            meant: older.into(),
        }));
    }
    found.retain(|one| shell.is_given(&one.given));
    found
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
