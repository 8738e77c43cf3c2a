//! The image `apache/kafka`: its scripts, and `KafkaDockerWrapper`.

use alloc::string::String;

use krabka_format_disks::config_finding::ConfigFinding;

use super::configure::{self, CLUSTER_ID, JMX_PORT, NOT_KEYS};
use super::shell::{Shell, known};
use super::{links, misnamed, shipped};
use crate::properties::dialect::Dialect;
use crate::properties::keys;
use crate::rule::declare_rules;

declare_rules! {
    fn service_hides_defaults(name: &str) {
        name: "images/service-hides-defaults",
        code: StartScript,
        severity: Error,
        message: "the image's start script fails: it drops its default configuration because of \
                  {name}, which Kubernetes sets for a Service.",
        help: "Set enableServiceLinks: false in the pod.",
    }
}

const PREFIX: &str = "KAFKA_";
const SCRIPTS: &str = "/etc/kafka/docker";

/// The file to which the variables are appended.
const MOUNTED: &str = "/mnt/shared/config/server.properties";

const DEFAULT_CLUSTER_ID: &str = "5L6g3nShT-eMCtK--X86sw";

/// The file of a container that has neither a mounted file nor a variable for a key.
const DEFAULT_NODE: [(&str, &str); 10] = [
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

pub(super) fn run(shell: &mut Shell<'_>) -> Result<(), ConfigFinding> {
    let misnamed = misnamed::of_bitnami(shell);
    shell.default(CLUSTER_ID, DEFAULT_CLUSTER_ID);
    shell.result.cluster_id = shell.get(CLUSTER_ID).cloned();
    configure::listeners(shell);
    configure::tls(shell, configure::advertises_tls(shell))?;
    if configure::advertises_sasl(shell) {
        shell.ensure("KAFKA_OPTS", configure::FOR_SASL);
    }
    links::refuse_address(shell, JMX_PORT);
    if shell.container.mounts_in(SCRIPTS) {
        shell.result.script_faults.clear();
    }
    let is_unread = shell.container.may_mount(MOUNTED) && shell.container.mounted_entries.is_none();
    if shell.container.mounts_in(SCRIPTS) || is_unread {
        shell.result.is_complete = false;
    }
    write(shell)?;
    configure::static_quorum(shell);
    if !shell.container.mounts_in(SCRIPTS) {
        misnamed::report(shell, misnamed);
    }
    Ok(())
}

/// Writes the file (`KafkaDockerWrapper.prepareServerConfigs`). One variable is enough to lose all
/// defaults.
fn write(shell: &mut Shell<'_>) -> Result<(), ConfigFinding> {
    let has_file = if let Some(bytes) = shell.file(MOUNTED)? {
        shell.copy(MOUNTED, &bytes)?
    } else {
        let entries = shell.container.mounted_entries.unwrap_or_default();
        shell.result.entries.extend_from_slice(entries);
        !entries.is_empty()
    };
    let mut variables = shell.with_prefix(PREFIX);
    variables.retain(|variable| {
        !NOT_KEYS.contains(&variable.name.as_str()) && variable.name != "KAFKA_JMX_HOSTNAME"
    });
    for variable in &variables {
        shell.write(&key(&variable.name, shell.dialect), variable)?;
    }
    if has_file || !shell.result.is_complete {
        return Ok(());
    }
    match variables.first() {
        None => default_node(shell),
        Some(first) if variables.iter().all(|one| links::is_link(shell, &one.name)) => {
            shell.refuse(&first.name, service_hides_defaults(&first.name));
        }
        Some(_) => {}
    }
    Ok(())
}

fn default_node(shell: &mut Shell<'_>) {
    shipped::add(shell, &DEFAULT_NODE);
    // Only the file of 3.9 advertises its controller.
    if shell.dialect.release.numbers() == (3, 9) {
        let both = "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093";
        shell.set(keys::ADVERTISED, known(both), "");
    }
}

/// Returns the key of a variable (`KafkaDockerWrapper.getServerConfigsFromEnv`). Before 4.0, the
/// prefix is also removed from the middle of a name.
fn key(name: &str, dialect: Dialect) -> String {
    if dialect.is_at_least(4, 0) {
        key_without_prefix(name.strip_prefix(PREFIX).unwrap_or(name))
    } else {
        key_without_prefix(&name.replace(PREFIX, ""))
    }
}

/// Returns the key for the name of a variable behind its prefix.
pub(crate) fn key_without_prefix(name: &str) -> String {
    let dotted = name.to_lowercase().replace('_', ".");
    if !dotted.as_bytes().windows(2).any(|pair| pair == b"..") {
        return dotted;
    }
    dotted.replace("...", "-").replace("..", "_")
}
