//! A node whose keys are known only in part: a value is missing until it runs, or more keys may come
//! from a place that was not read. Each rule of [`NodeConfig`] applies if its own keys are known.

use alloc::string::String;

use krabka_format_formatter::Code;
use krabka_format_formatter::ids::NodeId;

use super::findings::{NodeFindings, known};
use super::identity::{self, Roles};
use super::keys::{BROKER_ID, LOG_DIRS, METADATA_LOG_DIR, NODE_ID, ROLES};
use super::listeners::Listeners;
use super::node::NodeConfig;
use super::quorum::QuorumConfig;
use super::server_properties::ServerProperties;
use super::storage::{self, Storage};

/// What the further rules about one node need to know of it. `None` is not known.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Outline<'a> {
    pub(crate) roles: Roles,
    pub(crate) listeners: &'a Listeners,
    pub(crate) inter_broker_listener: Option<&'a str>,
    pub(crate) quorum: Option<&'a QuorumConfig>,
    pub(crate) storage: Option<&'a Storage>,
}

impl NodeConfig {
    pub(crate) fn outline(&self) -> Outline<'_> {
        Outline {
            roles: self.roles,
            listeners: &self.listeners,
            inter_broker_listener: Some(&self.inter_broker_listener),
            quorum: Some(&self.quorum),
            storage: Some(&self.storage),
        }
    }
}

/// The parts of a [`NodeConfig`] that are known.
#[derive(Debug)]
pub(crate) struct KnownParts {
    roles: Roles,
    listeners: Listeners,
    inter_broker_listener: Option<String>,
    quorum: Option<QuorumConfig>,
    storage: Option<Storage>,
}

impl KnownParts {
    /// Adds each refusal, and a note for each value that a rule lacks.
    pub(crate) fn read(file: &ServerProperties<'_>, into: &mut NodeFindings) -> Self {
        let roles = known(file, ROLES, Roles::read, into).unwrap_or(Roles::NOT_KNOWN);
        let node_id = node_id(file, into);
        let listeners = Listeners::read_known(file, roles, into);
        Self {
            roles,
            inter_broker_listener: listeners.known_inter_broker(file, into),
            listeners,
            quorum: QuorumConfig::read_known(file, roles, node_id, into),
            storage: directories(file, roles, node_id, into),
        }
    }

    /// Adds only the notes. After a refusal, further ones may be its consequences.
    pub(crate) fn note_unknown(file: &ServerProperties<'_>, into: &mut NodeFindings) {
        if file.unresolved().is_none() {
            return;
        }
        let mut all = NodeFindings::default();
        Self::read(file, &mut all);
        for found in all.found {
            if found.code() == Code::NotChecked {
                into.add(found);
            }
        }
    }

    pub(crate) fn outline(&self) -> Outline<'_> {
        Outline {
            roles: self.roles,
            listeners: &self.listeners,
            inter_broker_listener: self.inter_broker_listener.as_deref(),
            quorum: self.quorum.as_ref(),
            storage: self.storage.as_ref(),
        }
    }
}

/// Either key gives the id, since Kafka refuses two that differ.
fn node_id(file: &ServerProperties<'_>, into: &mut NodeFindings) -> Option<NodeId> {
    let broker_id = into.keep(identity::broker_id(file));
    let is_read = match broker_id {
        Some(id) => id.is_some() || file.is_settled(NODE_ID),
        None => file.has(BROKER_ID) && file.has(NODE_ID),
    };
    if !is_read {
        return None;
    }
    let id = into.keep(identity::node_id(file, broker_id.flatten()))?;
    into.keep(identity::check_same_ids(file, id, broker_id.flatten()))?;
    Some(id)
}

/// Returns the directories that are known.
fn directories(
    file: &ServerProperties<'_>,
    roles: Roles,
    node_id: Option<NodeId>,
    into: &mut NodeFindings,
) -> Option<Storage> {
    let log_dirs = known(file, LOG_DIRS, storage::log_dirs, into).unwrap_or_default();
    let own = into.keep(file.text(METADATA_LOG_DIR)).flatten();
    let storage = Storage {
        is_legacy: false,
        metadata_log_dir: own.or_else(|| log_dirs.first().cloned())?,
        log_dirs,
        log_dirs_key: storage::log_dirs_key(file),
        node_id,
        is_broker: roles.is_broker,
    };
    if !storage.log_dirs.is_empty() {
        into.keep(storage.check_cordoned(file));
    }
    into.keep(storage.refuse_accidents(file))?;
    Some(storage)
}
