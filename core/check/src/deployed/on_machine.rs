//! Describes a node that runs in no container, from its configuration or from its format command.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::properties::address::Address;
use krabka_format_config::properties::keys::METADATA_LOG_DIR;
use krabka_format_config::properties::{Dialect, NodeConfig};
use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::filesystem::is_absolute;
use krabka_format_formatter::internal::format::Quorum;
use krabka_format_formatter::internal::voters::Endpoint;

use super::node::{
    DeployedNode, LogDirectory, NodeFormat, Ownership, Rerun, Role, Setting, Software,
};
use crate::container::volume::{Location, Volume};

impl LogDirectory {
    pub(crate) fn on_machine(path: &str, place: Place) -> Self {
        let volume = if is_absolute(path) {
            Volume::Machine
        } else {
            Volume::WorkingDirectory
        };
        Self {
            path: path.into(),
            location: Some(Location::new(volume, path)),
            place,
            mount_place: None,
            is_used: true,
            may_hold_partitions: true,
            ownership: Ownership::Unknown,
        }
    }
}

impl DeployedNode {
    fn new(id: i32, software: Software, place: &Place) -> Self {
        Self {
            name: None,
            files: Vec::from_iter(place.in_file().map(|line| String::from(&*line.path))),
            place: place.clone(),
            replicas_place: None,
            id,
            cluster_id: None,
            role: Role::Unknown,
            software: Setting {
                value: software,
                place: place.clone(),
            },
            config: None,
            static_voters: Vec::new(),
            initial_voters: BTreeMap::new(),
            directories: Vec::new(),
            format: None,
            rerun: Rerun::ByHand,
            user: None,
            volume_group: None,
            is_partial: false,
            has_secret_cluster_id: false,
            has_secret_values: false,
        }
    }

    pub(crate) fn of_config(config: NodeConfig, dialect: Dialect) -> Self {
        let storage = &config.storage;
        let directory = |path: &String| {
            let is_log_dir = storage.log_dirs.contains(path);
            let key = if is_log_dir {
                storage.log_dirs_key
            } else {
                METADATA_LOG_DIR
            };
            LogDirectory {
                may_hold_partitions: is_log_dir && config.roles.is_broker,
                ..LogDirectory::on_machine(path, config.places.for_key(key))
            }
        };
        let software = Software::Kafka(dialect);
        let node = Self {
            role: Role::new(config.roles.is_broker, config.roles.is_controller),
            static_voters: config.quorum.voters.keys().copied().collect(),
            directories: storage.paths().iter().map(directory).collect(),
            ..Self::new(config.node_id.get(), software, &config.places.whole)
        };
        Self {
            config: Some(Arc::new(config)),
            ..node
        }
    }

    /// Describes the node of a command. Returns `None` unless the check compares versions.
    pub(crate) fn of_format(format: NodeFormat, rerun: Rerun) -> Option<Self> {
        let command = Arc::clone(&format.command);
        let facts = command.rerun.as_ref()?;
        let mut node = if let Some((config, dialect)) = facts.config.clone().zip(facts.kafka) {
            Self::of_config(config, dialect)
        } else {
            let software = facts
                .kafka
                .map_or(Software::Krabka(facts.krabka), Software::Kafka);
            let paths = command.request.log_directories().iter();
            let directories =
                paths.map(|path| LogDirectory::on_machine(path, format.place.clone()));
            Self {
                directories: directories.collect(),
                ..Self::new(command.request.node_id().get(), software, &format.place)
            }
        };
        node.software.place = format.place.clone();
        node.set_format(format, rerun);
        if node.role == Role::Unknown && node.initial_voters.contains_key(&node.id) {
            node.role = Role::InitialController;
        }
        Some(node)
    }

    pub(crate) fn set_format(&mut self, format: NodeFormat, rerun: Rerun) {
        let request = &format.command.request;
        let address = |Endpoint { host, port, .. }: &Endpoint| Address {
            host: host.clone(),
            port: *port,
        };
        self.initial_voters = match request.quorum() {
            Quorum::Standalone(own) => [(self.id, address(own))].into(),
            Quorum::InitialControllers(voters) => voters
                .iter()
                .map(|it| (it.node_id, address(&it.endpoint)))
                .collect(),
            Quorum::Static | Quorum::NoInitialControllers => BTreeMap::new(),
        };
        self.cluster_id = request.cluster_id().map(|given| Setting {
            value: given.text.clone(),
            place: format.place.clone(),
        });
        self.rerun = rerun;
        self.format = Some(format);
    }
}
