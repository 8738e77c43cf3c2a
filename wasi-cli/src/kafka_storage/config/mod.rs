//! The keys of a `server.properties` that concern storage, roles, listeners and the quorum, with
//! Kafka's defaults and errors (`KafkaConfig`). The other keys are the broker's to check.

mod file;
mod listeners;
mod storage;

use std::collections::BTreeMap;

use krabka_format_core::Code;
use krabka_format_core::ids::NodeId;

use super::arguments::Flag;
use super::dialect::Dialect;
use super::{Call, Refusal};
use crate::render;

pub(super) use file::File;
pub(super) use listeners::{Listener, Listeners};
pub(super) use storage::{Storage, is_unresolved};

pub(super) const VOTERS: &str = "controller.quorum.voters";
pub(super) const BOOTSTRAP_SERVERS: &str = "controller.quorum.bootstrap.servers";
pub(super) const METADATA_LOG_DIR: &str = "metadata.log.dir";
pub(super) const PROTOCOL_VERSION: &str = "inter.broker.protocol.version";
const ROLES: &str = "process.roles";
const AUTO_JOIN: &str = "controller.quorum.auto.join.enable";

const IDS_DIFFER: &str = "You must set `node.id` to the same value as `broker.id`.";
const IDS_DIFFER_IN_4_4: &str = "`node.id` and `broker.id` must be set to the same value. \
                                 `broker.id` is deprecated, please use `node.id` instead.";
const LEGACY: &str = "The kafka configuration file appears to be for a legacy cluster. Formatting is \
                      only supported for clusters in KRaft mode.";

/// An error or a note, and the line that it is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Fault {
    pub(super) line: usize,
    pub(super) code: Code,
    pub(super) text: String,
    /// False if Kafka accepts the file nevertheless.
    is_kafkas: bool,
}

impl Fault {
    pub(super) fn new(line: usize, code: Code, text: impl Into<String>) -> Self {
        let text = text.into();
        Self {
            line,
            code,
            text,
            is_kafkas: true,
        }
    }

    fn only_ours(mut self) -> Self {
        self.is_kafkas = false;
        self
    }
}

impl From<Fault> for Refusal {
    fn from(fault: Fault) -> Self {
        Self {
            code: fault.code,
            text: fault.text,
            is_kafkas: fault.is_kafkas,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Roles {
    pub(super) is_broker: bool,
    pub(super) is_controller: bool,
}

/// A host and a port.
pub(super) type Address = (String, u16);

/// The checked settings of a node.
#[derive(Debug)]
pub(super) struct Config {
    pub(super) roles: Roles,
    pub(super) node_id: NodeId,
    /// The key that has the log directories, and their paths.
    pub(super) log_dirs: (&'static str, Vec<String>),
    pub(super) metadata_log_dir: String,
    pub(super) voters: BTreeMap<i32, Address>,
    pub(super) bootstrap_servers: Vec<Address>,
    pub(super) listeners: Listeners,
    pub(super) is_unstable: bool,
    /// The default of `--release-version`, which Kafka before 4.0 takes from the file.
    pub(super) protocol_version: Option<String>,
}

/// The file of `--config`.
pub(super) struct Reading {
    pub(super) config: Result<Config, Refusal>,
    pub(super) storage: Option<Storage>,
}

impl Reading {
    /// Reads the file, and prints the notes on it.
    pub(super) fn of(call: &mut Call<'_>, dialect: Dialect) -> Result<Self, Refusal> {
        let path = call.arguments.get(Flag::Config).unwrap_or_default();
        let file = File::read(path, call.form, call.variables, dialect)?;
        let config = Config::read(&file).map_err(Refusal::from);
        let storage = Storage::read(&file);
        for Fault {
            line, code, text, ..
        } in file.notes.take()
        {
            call.console
                .print(&render::located(path, line, code, &text));
        }
        Ok(Self { config, storage })
    }
}

fn require(file: &File<'_>, key: &str, holds: bool, text: &str) -> Result<(), Fault> {
    holds
        .then_some(())
        .ok_or_else(|| file.fault(key, format!("requirement failed: {text}")))
}

impl Config {
    pub(super) fn read(file: &File<'_>) -> Result<Self, Fault> {
        let dialect = file.dialect;
        if storage::is_legacy(file) {
            return Err(file.fault(ROLES, LEGACY));
        }
        // Of several wrong keys, Kafka names the one that it defines first.
        let broker_id = broker_id(file)?;
        let is_unstable =
            dialect.is_since("3.8") && file.flag("unstable.feature.versions.enable")?;
        let (roles, node_id) = (roles(file)?, node_id(file, broker_id)?);
        let controller_names = listeners::controller_names(file)?;
        file.filled_list("listeners")?;
        file.filled_list("advertised.listeners")?;
        let log_dirs = storage::log_dirs(file)?;
        let voters = voters(file)?;
        let servers = file.list(BOOTSTRAP_SERVERS)?.unwrap_or_default();
        let bootstrap_servers = servers.iter().map(|entry| bootstrap_server(file, entry));
        let bootstrap_servers = bootstrap_servers.collect::<Result<_, _>>()?;
        joins_by_itself(file)?;
        if broker_id.is_some_and(|id| id != node_id.get()) {
            let is_of_4_4 = dialect.is_known && dialect.is_since("4.4");
            let text = if is_of_4_4 {
                IDS_DIFFER_IN_4_4
            } else {
                IDS_DIFFER
            };
            return Err(file.fault("broker.id", text));
        }
        let config = Self {
            roles,
            node_id,
            metadata_log_dir: file
                .text(METADATA_LOG_DIR)?
                .or_else(|| log_dirs.1.first().cloned())
                .unwrap_or_default(),
            log_dirs,
            voters,
            bootstrap_servers,
            is_unstable,
            protocol_version: if dialect.is_since("4.0") {
                None
            } else {
                file.text(PROTOCOL_VERSION)?
            },
            listeners: Listeners::read(file, controller_names)?,
        };
        config.check_quorum(file)?;
        config.listeners.check_controller(file, roles)?;
        config.listeners.check_advertised(file, roles)?;
        if dialect.is_since("4.3") {
            config.check_cordoned(file)?;
        }
        config.refuse_accidents(file)?;
        Ok(config)
    }

    fn check_quorum(&self, file: &File<'_>) -> Result<(), Fault> {
        if self.voters.is_empty() && !file.dialect.is_since("3.9") {
            let text =
                format!("If using {ROLES}, {VOTERS} must contain a parseable set of voters.");
            return Err(file.fault(VOTERS, text));
        }
        if self.voters.is_empty() && self.bootstrap_servers.is_empty() {
            return Err(file.fault(VOTERS, format!(
                "If using {ROLES}, either {BOOTSTRAP_SERVERS} must contain the set of bootstrap \
                 controllers or {VOTERS} must contain a parseable set of controllers."
            )));
        }
        let (id, is_voter) = (self.node_id, self.voters.contains_key(&self.node_id.get()));
        let ids: Vec<String> = self.voters.keys().map(i32::to_string).collect();
        let class = if ids.len() > 4 { "HashSet" } else { "Set" };
        let set = format!(
            "be included in the set of voters {VOTERS}={class}({})",
            ids.join(", ")
        );
        let joins = joins_by_itself(file)?;
        if !self.roles.is_controller {
            let text = format!(
                "If {ROLES} contains just the 'broker' role, the node id {id} must not {set}"
            );
            require(file, VOTERS, !is_voter, &text)?;
            let text = format!(
                "{AUTO_JOIN} is only supported when {ROLES} contains the 'controller' role."
            );
            return require(file, AUTO_JOIN, !joins, &text);
        }
        if !self.roles.is_broker {
            self.listeners.check_only_controller(file)?;
        }
        let text =
            format!("If {ROLES} contains the 'controller' role, the node id {id} must {set}");
        require(file, VOTERS, is_voter || self.voters.is_empty(), &text)
    }

    fn check_cordoned(&self, file: &File<'_>) -> Result<(), Fault> {
        let key = "cordoned.log.dirs";
        let mut paths = file
            .list(key)?
            .filter(|_| self.roles.is_broker)
            .unwrap_or_default();
        if paths.iter().any(|path| path == "*") {
            let text = format!("When {key} is set to *, it must not contain other values");
            return require(file, key, paths.len() == 1, &text);
        }
        paths.retain(|path| !self.log_dirs.1.contains(path));
        let text = format!(
            "All entries in {key} must be present in log.dirs or log.dir. Missing entries : {}",
            paths.join(", ")
        );
        require(file, key, paths.is_empty(), &text)
    }
}

/// Returns `controller.quorum.auto.join.enable`, which Kafka has from 4.2 on.
fn joins_by_itself(file: &File<'_>) -> Result<bool, Fault> {
    Ok(file.dialect.is_since("4.2") && file.flag(AUTO_JOIN)?)
}

fn roles(file: &File<'_>) -> Result<Roles, Fault> {
    let roles = file.list(ROLES)?.ok_or_else(|| File::missing(ROLES))?;
    let has = |role: &str| roles.iter().any(|one| one == role);
    let mut others = roles
        .iter()
        .filter(|one| !["broker", "controller"].contains(&one.as_str()));
    match others.next() {
        None if roles.is_empty() => Err(file.fault(ROLES, format!("Configuration '{ROLES}' must not be empty. Valid values include: [broker, controller]"))),
        Some(other) if other.is_empty() => Err(file.fault(ROLES, format!("Configuration '{ROLES}' values must not be empty."))),
        Some(other) => Err(file.invalid(ROLES, other, "String must be one of: broker, controller")),
        None if roles.len() > usize::from(has("broker")) + usize::from(has("controller")) => {
            Err(file.fault(ROLES, format!("Duplicate role names found in `{ROLES}`")))
        }
        None => Ok(Roles {
            is_broker: has("broker"),
            is_controller: has("controller"),
        }),
    }
}

/// Returns `broker.id`, which Kafka takes from `node.id` if it is not set.
fn broker_id(file: &File<'_>) -> Result<Option<i32>, Fault> {
    if file.has("broker.id") {
        return file.number("broker.id");
    }
    file.number("node.id").map_err(|mut fault| {
        if let Some(front) = fault.text.strip_suffix("node.id: Not a number of type INT") {
            fault.text =
                format!("{front}broker.id: Not a number of type INT. It is the value of node.id.");
        }
        fault
    })
}

fn node_id(file: &File<'_>, broker_id: Option<i32>) -> Result<NodeId, Fault> {
    let id = file.number("node.id")?.or(broker_id);
    let id = id.ok_or_else(|| File::missing("node.id"))?;
    NodeId::new(id)
        .map_err(|_| file.invalid("node.id", &id.to_string(), "Value must be at least 0"))
}

/// Parses an address as `Utils.getHost` does, which allows a protocol before it.
fn address(text: &str) -> Option<Address> {
    let (host, port) =
        listeners::host_and_port(text.split_once("://").map_or(text, |(_, rest)| rest))?;
    Some((host.into(), port.parse().ok()?))
}

fn bootstrap_server(file: &File<'_>, entry: &str) -> Result<Address, Fault> {
    address(entry).ok_or_else(|| {
        file.fault(BOOTSTRAP_SERVERS, format!(
            "Failed to parse host name from {entry} for the configuration {BOOTSTRAP_SERVERS}. Each entry should be in the form \"{{host}}:{{port}}\""
        ))
    })
}

fn voters(file: &File<'_>) -> Result<BTreeMap<i32, Address>, Fault> {
    const FORM: &str = "Each entry should be in the form `{id}@{host}:{port}`.";
    let voter = |entry: String| {
        let parts: Vec<&str> = entry.trim_end_matches('@').split('@').collect();
        let [id, rest] = parts[..] else {
            return Err(format!("Invalid configuration value for {VOTERS}. {FORM}"));
        };
        let id = id
            .parse()
            .map_err(|_| format!("Failed to parse voter ID as an integer from {id}"))?;
        let unparsed = || {
            format!(
                "Failed to parse host name from entry {entry} for the configuration {VOTERS}. {FORM}"
            )
        };
        Ok((id, address(rest).ok_or_else(unparsed)?))
    };
    let voters = file.list(VOTERS)?.into_iter().flatten().map(voter);
    voters
        .collect::<Result<_, String>>()
        .map_err(|text| file.fault(VOTERS, text))
}
