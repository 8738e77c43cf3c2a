//! Simulates the start script of Bitnami's image (`libkafka.sh`).

pub(crate) mod format;
mod generation;
pub mod names;
pub(crate) mod passwords;
pub(crate) mod security;
pub(crate) mod validation;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::configure::CLUSTER_ID;
use super::misnamed::{self, Misnamed};
use super::shell::{ScriptState, known_value, some_builds_need};
use super::stock_config;
use crate::definitions::{Key, Scope};
use crate::properties::keys;
use generation::ScriptGeneration;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use names::{
    ADVERTISED, BROKER_ID, CLUSTER_IDS, CONFIG, CONTROLLER_NAMES, LISTENERS, MOUNTED_CONFIG,
    NODE_ID, PREFIX, PROTOCOL_MAP, ROLES, VOTERS,
};

const SCRIPTS: &str = "/opt/bitnami/scripts";
const DATA: &str = "/bitnami/kafka/data";

pub(super) fn run(shell: &mut ScriptState<'_>) -> Result<(), Diagnostic> {
    // A mount may replace the scripts, so only the `KAFKA_CFG_*` variables are translated.
    if shell.container.has_mount_under(SCRIPTS) {
        shell.result.is_complete = false;
        shell.result.java_options = None;
        return write_config(shell);
    }
    names::read_files(shell)?;
    passwords::apply_defaults(shell);
    names::resolve(shell);
    format::resolve_cluster_id(shell);
    // A mounted `server.properties` replaces all variables.
    let mounted = format!("{MOUNTED_CONFIG}/server.properties");
    if let Some(bytes) = shell.file(&mounted)? {
        return shell.copy_properties(&mounted, &bytes).map(drop);
    }
    if let Some(entries) = shell.container.mounted_entries {
        shell.result.entries.extend_from_slice(entries);
        return Ok(());
    }
    if shell.container.may_mount(&mounted)
        || shell
            .container
            .may_mount(&format!("{CONFIG}/server.properties"))
        || shell.may_have_value("KAFKA_MOUNTED_CONF_DIR")
    {
        shell.result.is_complete = false;
        shell.result.java_options = None;
        return Ok(());
    }
    if ScriptGeneration::for_version(shell.dialect) == ScriptGeneration::Early {
        return run_early(shell);
    }
    validation::check(shell);
    if shell.container.has_all_variables {
        stock_config::add(shell, &[(keys::LOG_DIRS, DATA)]);
        security::configure(shell)?;
    }
    format::drop_unused_bootstrap_default(shell);
    write_config(shell)?;
    misnamed::report(shell, find_misnamed(shell));
    Ok(())
}

/// Simulates the builds before 3.5.2. Their defaults vary, so the result is complete only if the
/// variables set all essential keys, and use neither TLS nor SASL.
fn run_early(shell: &mut ScriptState<'_>) -> Result<(), Diagnostic> {
    let is_plain = |name| {
        let text = shell.text(name);
        text.is_some_and(|text| !text.contains("SSL") && !text.contains("SASL"))
    };
    let needed = [ROLES, VOTERS, CONTROLLER_NAMES, LISTENERS];
    let is_explicit = needed.iter().all(|name| shell.may_have_value(name))
        && (shell.may_have_value(NODE_ID) || shell.may_have_value(BROKER_ID))
        && (shell.may_have_value(ADVERTISED) || shell.text(ROLES) == Some("controller"));
    if is_explicit && is_plain(LISTENERS) && is_plain(PROTOCOL_MAP) {
        stock_config::add(shell, &[]);
        if shell.is_empty(NODE_ID) {
            shell.note(BROKER_ID, some_builds_need(NODE_ID));
        }
    } else {
        shell.result.is_complete = false;
        shell.result.java_options = None;
    }
    if shell.container.has_all_variables {
        shell.set_property(keys::LOG_DIRS, known_value(DATA), "");
    }
    write_config(shell)
}

/// Returns the variables that would set a key, or the cluster id, in Apache's image but not here.
fn find_misnamed(shell: &ScriptState<'_>) -> Vec<Misnamed> {
    let mut misnamed = Vec::new();
    for variable in shell.with_prefix("KAFKA_") {
        let intended = variable.name.replacen("KAFKA_", PREFIX, 1);
        let key = to_property_key(&intended);
        let is_key = key.starts_with("listener.name.") || Key::find(Scope::Broker, &key).is_some();
        // The script uses `KAFKA_LOG_DIR` for the application logs.
        if is_key && key != keys::LOG_DIR && shell.is_empty(&intended) {
            let given = variable.name;
            misnamed.push(Misnamed { given, intended });
        }
    }
    let [newer, older] = CLUSTER_IDS;
    if shell.result.generates_cluster_id {
        misnamed.extend([CLUSTER_ID, newer].map(|given| Misnamed {
            given: given.into(),
            intended: older.into(),
        }));
    }
    misnamed.retain(|variable| shell.may_have_value(&variable.given));
    misnamed
}

/// Writes the variables last, so that they win (`kafka_configure_from_environment_variables`).
fn write_config(shell: &mut ScriptState<'_>) -> Result<(), Diagnostic> {
    for mut variable in shell.with_prefix(PREFIX) {
        // The script passes each value through `sed`, which interprets these characters. Such a
        // value is therefore unknown.
        if shell.container.files.is_none() {
            variable
                .value
                .take_if(|value| value.contains(['&', '\\', '\n']));
        }
        shell.write_property(&to_property_key(&variable.name), &variable)?;
    }
    Ok(())
}

/// Converts a variable name to a key. Every underscore becomes a dot, except in the listener names
/// `SASL_SSL` and `SASL_PLAINTEXT`. A dash cannot be expressed.
fn to_property_key(name: &str) -> String {
    let dotted = name.replacen(PREFIX, "", 1).replace('_', ".");
    dotted
        .to_ascii_lowercase()
        .replace("sasl.ssl", "sasl_ssl")
        .replace("sasl.plaintext", "sasl_plaintext")
        .replace("zookeeper.clientcnxnsocket", "zookeeper.clientCnxnSocket")
}
