//! The validated configuration of one node. Keys are checked in the same order as in `KafkaConfig`.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::format::QuorumSettings;
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::KafkaVersion;
use krabka_format_formatter::internal::format::{
    BootstrapServers, ConfiguredRole, RawSettings, ScramUse,
};
use krabka_format_formatter::internal::voters::reachability::Destination;

use super::dialect::Dialect;
use super::identity::{self, Roles};
use super::internal_topics::ReplicaRequirement;
use super::keys::AUTHORIZER;
use super::keys::{ADVERTISED, LISTENERS, PROTOCOL_VERSION, ROLES, UNSTABLE_VERSIONS};
use super::listeners::{self, Listeners};
use super::quorum::QuorumConfig;
use super::security::plain::PlainLogin;
use super::security::voter_access::VoterAccess;
use super::server_properties::{Places, ServerProperties};
use super::storage::{self, Storage};
use crate::finding::BrokerLogin;
use crate::mask::Secret;

declare_rules! {
    fn legacy() {
        name: "node/legacy",
        code: ServerProperties,
        check: Error,
        message: "The kafka configuration file appears to be for a legacy cluster. Formatting is \
            only supported for clusters in KRaft mode.",
        advice: "For a new KRaft node, set process.roles. Do not format a broker that still uses \
                 ZooKeeper.",
    }
}

/// A node's roles, id, directories, quorum and listeners, validated for its Kafka version.
#[derive(Debug, Clone)]
pub struct NodeConfig {
    pub roles: Roles,
    pub node_id: NodeId,
    pub storage: Storage,
    pub quorum: QuorumConfig,
    pub listeners: Listeners,
    /// The name of the listener that brokers use among each other.
    pub inter_broker_listener: String,
    pub(crate) internal_topics: Vec<ReplicaRequirement>,
    /// True if `unstable.feature.versions.enable` is set.
    pub is_unstable: bool,
    /// `inter.broker.protocol.version`: the default of `--release-version` before Kafka 4.0.
    pub(crate) protocol_version: Option<String>,
    /// The SASL/PLAIN logins between nodes. Only a `Review` fills them in.
    pub plain_logins: Vec<PlainLogin>,
    /// The SCRAM login between brokers. Only a `Review` fills this in.
    pub broker_login: Option<BrokerLogin>,
    /// Only a `Review` fills this in.
    pub voter_access: Option<VoterAccess>,
    /// False if the node certainly has no authorizer.
    pub has_authorizer: bool,
    /// True if any listener enables SCRAM, or the node logs in with it.
    pub(crate) uses_scram: bool,
    pub places: Places,
}

impl NodeConfig {
    /// Reads and validates the keys. If there are several errors, returns the one that Kafka
    /// reports. `partial.rs` applies the same rules to a partly known configuration.
    pub fn read(file: &ServerProperties<'_>) -> Result<Self, Diagnostic> {
        if identity::is_legacy(file) {
            return Err(file.finding(ROLES, legacy()));
        }
        // `ConfigDef.parse` checks each value by itself, in the order in which the keys are
        // defined.
        let broker_id = identity::broker_id(file)?;
        let is_unstable =
            file.dialect.config().has_unstable_versions && file.flag(UNSTABLE_VERSIONS)?;
        let roles = Roles::read(file)?;
        let node_id = identity::node_id(file, broker_id)?;
        let controller_names = listeners::controller_names(file)?;
        file.non_empty_list(LISTENERS)?;
        file.non_empty_list(ADVERTISED)?;
        let log_dirs = storage::log_dirs(file)?;
        let quorum = QuorumConfig::read(file)?;

        // `KafkaConfig.validateValues` checks the values against each other.
        identity::check_same_ids(file, node_id, broker_id)?;
        let storage = Storage {
            is_legacy: false,
            metadata_log_dir: storage::metadata_log_dir(file, &log_dirs)?,
            log_dirs,
            log_dirs_key: storage::log_dirs_key(file),
            node_id: Some(node_id),
            is_broker: roles.is_broker,
        };
        let protocol_version = if file.dialect.config().has_zookeeper_mode {
            file.text(PROTOCOL_VERSION)?
        } else {
            None
        };
        let listeners = Listeners::read(file, controller_names)?;
        quorum.check_reachable(file)?;
        listeners.check(&listeners::CHECKS_BEFORE_VOTERS, file, roles)?;
        quorum.check_membership(file, roles, node_id)?;
        quorum.check_auto_join(file, roles)?;
        listeners.check(&listeners::CHECKS_AFTER_VOTERS, file, roles)?;
        let inter_broker_listener = listeners.inter_broker(file)?;
        listeners.check_early_start(file)?;
        storage.check_cordoned(file)?;

        // This program's own rules come last, so that they do not mask one of Kafka's errors.
        storage.refuse_unintended_paths(file)?;
        Ok(Self {
            roles,
            node_id,
            storage,
            quorum,
            listeners,
            inter_broker_listener,
            internal_topics: ReplicaRequirement::read_all(file),
            is_unstable,
            protocol_version,
            plain_logins: Vec::new(),
            broker_login: None,
            voter_access: None,
            has_authorizer: !file.is_blank(AUTHORIZER),
            uses_scram: uses_scram(file),
            places: file.places.clone(),
        })
    }

    /// Replaces the path in the place of each key.
    pub fn rename_file(&mut self, rename: &dyn Fn(&str) -> String) {
        let login = self.broker_login.iter_mut().map(|login| &mut login.place);
        for place in self.places.all_mut().chain(login) {
            if let Place::Line(line) = place {
                line.path = rename(&line.path).into();
            }
        }
    }

    /// Returns the Kafka version that will run with this configuration, if it is known.
    pub fn kafka_version(&self, dialect: Dialect) -> Option<KafkaVersion> {
        let mut version = dialect.version()?;
        version.is_unstable = Some(self.is_unstable);
        Some(version)
    }

    /// Returns the address at which other nodes reach the node's controller listener, if it has one.
    pub(crate) fn controller_address(&self) -> Option<Destination> {
        let own = self.listeners.controller_endpoints().into_iter().next()?;
        Some(Destination::new(&own.host, own.port.try_into().ok()?))
    }

    /// Returns the format settings that follow from the configuration alone, without any flag.
    pub fn settings(&self) -> RawSettings {
        let mut settings = self.storage.settings(self.node_id);
        settings.features.unstable = self.is_unstable;
        if self.uses_scram {
            settings.scram = ScramUse::Configured;
        }
        settings.own_address = self
            .controller_address()
            .filter(|_| self.roles.is_controller);
        if !self.quorum.is_static() {
            settings.quorum = QuorumSettings::NoInitialControllers;
        }
        if !self.roles.is_controller {
            settings.role = ConfiguredRole::Broker;
        } else if self.quorum.voters.keys().eq([&self.node_id.get()]) {
            settings.role = ConfiguredRole::SoleStaticVoter;
        } else if self.quorum.is_static() {
            settings.role = ConfiguredRole::StaticVoter;
        } else if self.configured_quorum().lists_only_own_address() {
            settings.bootstrap_servers = BootstrapServers::OnlyItself;
        } else if self.quorum.lists_several_controllers() {
            settings.bootstrap_servers = BootstrapServers::OtherControllers;
        }
        settings
    }
}

/// Returns whether any key names a SCRAM mechanism, for the node or for one listener. A controller's
/// file may do so only for its brokers, but its metadata log gets their users too.
fn uses_scram(file: &ServerProperties<'_>) -> bool {
    const MECHANISM_KEYS: [&str; 3] = [
        "sasl.enabled.mechanisms",
        "sasl.mechanism.inter.broker.protocol",
        "sasl.mechanism.controller.protocol",
    ];
    let is_mechanism_key = |key: &&str| MECHANISM_KEYS.iter().any(|base| key.ends_with(base));
    let mut keys = file.keys().filter(is_mechanism_key);
    // A config provider may supply any mechanism.
    keys.any(|key| {
        let value = file.secret(key).map(Secret::reveal);
        value.is_none_or(|value| {
            value.to_ascii_uppercase().contains("SCRAM-") || value.contains("${")
        })
    })
}
