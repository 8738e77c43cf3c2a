//! Simulates how the `apache/kafka` image builds its configuration, in its start scripts and in
//! `KafkaDockerWrapper`.

use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::configure::{self, CLUSTER_ID, JMX_PORT, NON_CONFIG_VARIABLES};
use super::shell::{ScriptState, known_value};
use super::{misnamed, service_links, stock_config};
use crate::properties::dialect::Dialect;
use crate::properties::keys;

declare_rules! {
    fn service_hides_defaults(name: &str) {
        name: "images/service-hides-defaults",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: it drops its default configuration because of \
                  {name}, which Kubernetes sets for a Service.",
        help: "Set enableServiceLinks: false in the pod.",
    }
}

const PREFIX: &str = "KAFKA_";
const SCRIPTS: &str = "/etc/kafka/docker";

/// The file to which the variables are appended.
const MOUNTED_CONFIG: &str = "/mnt/shared/config/server.properties";

const DEFAULT_CLUSTER_ID: &str = "5L6g3nShT-eMCtK--X86sw";

/// The configuration of a container that has no mounted file, and no variable that sets a key.
const DEFAULT_CONFIG: [(&str, &str); 10] = [
    (keys::ROLES, "broker,controller"),
    (keys::NODE_ID, "1"),
    (keys::VOTERS, "1@localhost:9093"),
    (keys::LISTENERS, "PLAINTEXT://:9092,CONTROLLER://:9093"),
    (keys::ADVERTISED, "PLAINTEXT://localhost:9092"),
    (keys::INTER_BROKER, "PLAINTEXT"),
    (keys::CONTROLLER_NAMES, "CONTROLLER"),
    (
        keys::PROTOCOL_MAP,
        "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,\
         SASL_SSL:SASL_SSL",
    ),
    (keys::LOG_DIRS, "/tmp/kraft-combined-logs"),
    ("log.segment.bytes", "1073741824"),
];

pub(super) fn run(shell: &mut ScriptState<'_>) -> Result<(), Diagnostic> {
    let misnamed = misnamed::find_bitnami_names(shell);
    shell.set_default(CLUSTER_ID, DEFAULT_CLUSTER_ID);
    shell.result.cluster_id = shell.get(CLUSTER_ID).cloned();
    configure::derive_listeners(shell);
    configure::derive_tls_stores(shell, configure::advertises_tls(shell))?;
    if configure::advertises_sasl(shell) {
        shell.require("KAFKA_OPTS", configure::SASL_REASON);
    }
    service_links::refuse_address(shell, JMX_PORT);
    // A mount may replace the scripts, and then their checks do not apply.
    if shell.container.has_mount_under(SCRIPTS) {
        shell.result.script_faults.clear();
    }
    let is_unread =
        shell.container.may_mount(MOUNTED_CONFIG) && shell.container.mounted_entries.is_none();
    if shell.container.has_mount_under(SCRIPTS) || is_unread {
        shell.result.is_complete = false;
    }
    write_config(shell)?;
    configure::require_static_quorum(shell);
    if !shell.container.has_mount_under(SCRIPTS) {
        misnamed::report(shell, misnamed);
    }
    Ok(())
}

/// Writes `server.properties` (`KafkaDockerWrapper.prepareServerConfigs`). A single variable that
/// sets a key disables the whole default configuration.
fn write_config(shell: &mut ScriptState<'_>) -> Result<(), Diagnostic> {
    let has_file = if let Some(bytes) = shell.file(MOUNTED_CONFIG)? {
        shell.copy_properties(MOUNTED_CONFIG, &bytes)?
    } else {
        let entries = shell.container.mounted_entries.unwrap_or_default();
        shell.result.entries.extend_from_slice(entries);
        !entries.is_empty()
    };
    let mut variables = shell.with_prefix(PREFIX);
    variables.retain(|variable| {
        !NON_CONFIG_VARIABLES.contains(&variable.name.as_str())
            && variable.name != "KAFKA_JMX_HOSTNAME"
    });
    for variable in &variables {
        shell.write_property(&to_property_key(&variable.name, shell.dialect), variable)?;
    }
    if has_file || !shell.result.is_complete {
        return Ok(());
    }
    match variables.first() {
        None => write_default_config(shell),
        Some(first)
            if variables
                .iter()
                .all(|variable| service_links::is_link(shell, &variable.name)) =>
        {
            shell.refuse(&first.name, service_hides_defaults(&first.name));
        }
        Some(_) => {}
    }
    Ok(())
}

fn write_default_config(shell: &mut ScriptState<'_>) {
    stock_config::add(shell, &DEFAULT_CONFIG);
    // Only the default configuration of 3.9 advertises the controller listener.
    if shell.dialect.release.numbers() == (3, 9) {
        let both = "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093";
        shell.set_property(keys::ADVERTISED, known_value(both), "");
    }
}

/// Returns the key of a variable (`KafkaDockerWrapper.getServerConfigsFromEnv`). Before 4.0, the
/// prefix is also removed from the middle of a name.
fn to_property_key(name: &str, dialect: Dialect) -> String {
    if dialect.is_at_least(4, 0) {
        key_without_prefix(name.trim_prefix(PREFIX))
    } else {
        key_without_prefix(&name.replace(PREFIX, ""))
    }
}

/// Converts a variable name, already stripped of its prefix, to a key. `_` becomes a dot, `__` an
/// underscore, and `___` a dash.
pub fn key_without_prefix(name: &str) -> String {
    let dotted = name.to_lowercase().replace('_', ".");
    if !dotted.as_bytes().windows(2).any(|pair| pair == b"..") {
        return dotted;
    }
    dotted.replace("...", "-").replace("..", "_")
}
