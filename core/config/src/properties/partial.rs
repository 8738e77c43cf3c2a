//! Checks a partly known configuration: some value is unknown until the node runs, or more keys may
//! come from a source that was not read. Each rule of [`NodeConfig`] applies if its keys are known.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::ids::NodeId;

use super::findings::{NodeFindings, read_if_known};
use super::identity::{self, Roles};
use super::keys::{BROKER_ID, LOG_DIRS, METADATA_LOG_DIR, NODE_ID, ROLES};
use super::listeners::Listeners;
use super::node::NodeConfig;
use super::quorum::QuorumConfig;
use super::server_properties::ServerProperties;
use super::storage::{self, Storage};

/// A view of a complete or partial configuration, for rules that apply to both. `None` means
/// unknown.
#[derive(Debug, Clone, Copy)]
pub(crate) struct NodeView<'a> {
    pub(crate) roles: Roles,
    pub(crate) listeners: &'a Listeners,
    pub(crate) inter_broker_listener: Option<&'a str>,
    pub(crate) quorum: Option<&'a QuorumConfig>,
    pub(crate) storage: Option<&'a Storage>,
}

impl NodeConfig {
    pub(crate) fn view(&self) -> NodeView<'_> {
        NodeView {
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
pub(crate) struct PartialConfig {
    roles: Roles,
    node_id: Option<NodeId>,
    listeners: Listeners,
    inter_broker_listener: Option<String>,
    quorum: Option<QuorumConfig>,
    storage: Option<Storage>,
}

/// A partly known configuration in the form that the cross-node rules take.
#[derive(Debug)]
pub struct ComparableConfig {
    /// The known values. Each unknown list and name is empty, and no default stands in for it.
    pub config: NodeConfig,
    /// True if the roles, the controllers and the bound listeners are known.
    pub knows_endpoints: bool,
}

impl PartialConfig {
    /// Returns the parts that can be compared with other nodes, or `None` if the id is unknown.
    pub(crate) fn into_comparable(self, file: &ServerProperties<'_>) -> Option<ComparableConfig> {
        let node_id = self.node_id?;
        let mut listeners = self.listeners;
        let knows_endpoints = self.roles != Roles::NOT_KNOWN
            && self.quorum.is_some()
            && listeners.knows_bound_and_controller_names();
        if !listeners.knows_broker_endpoints() {
            listeners.advertised = Some(Vec::new());
        }
        // The inter-broker listener must be advertised, so a sole endpoint has that role.
        let inter_broker_listener = self.inter_broker_listener.or_else(|| {
            let mut endpoints = listeners.broker_endpoints();
            let first = endpoints.next()?;
            endpoints.next().is_none().then(|| first.name.clone())
        });
        let storage = self.storage.unwrap_or_else(|| Storage {
            is_legacy: false,
            metadata_log_dir: String::new(),
            log_dirs: Vec::new(),
            log_dirs_key: LOG_DIRS,
            node_id: Some(node_id),
            is_broker: self.roles.is_broker,
        });
        let config = NodeConfig {
            roles: self.roles,
            node_id,
            storage,
            // Even if voters may be added, the bootstrap servers show which cluster is meant.
            quorum: self
                .quorum
                .or_else(|| QuorumConfig::read(file).ok())
                .unwrap_or_default(),
            listeners,
            inter_broker_listener: inter_broker_listener.unwrap_or_default(),
            internal_topics: Vec::new(),
            is_unstable: false,
            protocol_version: None,
            plain_logins: Vec::new(),
            broker_login: None,
            voter_access: None,
            has_authorizer: !file.is_blank(super::keys::AUTHORIZER),
            uses_scram: false,
            places: file.places.clone(),
        };
        Some(ComparableConfig {
            config,
            knows_endpoints,
        })
    }

    /// Reads the known keys. Reports each error, and a note for each unknown value that a rule
    /// needs.
    pub(crate) fn read(file: &ServerProperties<'_>, findings: &mut NodeFindings) -> Self {
        let roles = read_if_known(file, ROLES, Roles::read, findings).unwrap_or(Roles::NOT_KNOWN);
        let node_id = read_node_id(file, findings);
        let listeners = Listeners::read_partial(file, roles, findings);
        Self {
            roles,
            node_id,
            inter_broker_listener: listeners.known_inter_broker(file, findings),
            listeners,
            quorum: QuorumConfig::read_partial(file, roles, node_id, findings),
            storage: read_storage(file, roles, node_id, findings),
        }
    }

    /// Reports only the notes about unknown values. Used after a first error, because further
    /// errors may just be its consequences.
    pub(crate) fn report_unknown_values(file: &ServerProperties<'_>, findings: &mut NodeFindings) {
        if file.unresolved().is_none() {
            return;
        }
        let mut scratch = NodeFindings::default();
        Self::read(file, &mut scratch);
        for finding in scratch.reported {
            if finding.code() == Code::NotChecked {
                findings.add(finding);
            }
        }
    }

    pub(crate) fn view(&self) -> NodeView<'_> {
        NodeView {
            roles: self.roles,
            listeners: &self.listeners,
            inter_broker_listener: self.inter_broker_listener.as_deref(),
            quorum: self.quorum.as_ref(),
            storage: self.storage.as_ref(),
        }
    }
}

/// Reads the id from `node.id` or `broker.id`. Either suffices, since Kafka requires them to agree.
fn read_node_id(file: &ServerProperties<'_>, findings: &mut NodeFindings) -> Option<NodeId> {
    let broker_id = findings.ok_or_report(identity::broker_id(file));
    let can_read_id = match broker_id {
        Some(id) => id.is_some() || file.is_final(NODE_ID),
        None => file.has(BROKER_ID) && file.has(NODE_ID),
    };
    if !can_read_id {
        return None;
    }
    let id = findings.ok_or_report(identity::node_id(file, broker_id.flatten()))?;
    findings.ok_or_report(identity::check_same_ids(file, id, broker_id.flatten()))?;
    Some(id)
}

/// Returns the directories that are known.
fn read_storage(
    file: &ServerProperties<'_>,
    roles: Roles,
    node_id: Option<NodeId>,
    findings: &mut NodeFindings,
) -> Option<Storage> {
    let log_dirs = read_if_known(file, LOG_DIRS, storage::log_dirs, findings).unwrap_or_default();
    let metadata_log_dir = findings.ok_or_report(file.text(METADATA_LOG_DIR)).flatten();
    let storage = Storage {
        is_legacy: false,
        metadata_log_dir: metadata_log_dir.or_else(|| log_dirs.first().cloned())?,
        log_dirs,
        log_dirs_key: storage::log_dirs_key(file),
        node_id,
        is_broker: roles.is_broker,
    };
    if !storage.log_dirs.is_empty() {
        findings.ok_or_report(storage.check_cordoned(file));
    }
    findings.ok_or_report(storage.refuse_unintended_paths(file))?;
    Some(storage)
}
