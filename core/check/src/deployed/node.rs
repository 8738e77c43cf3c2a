//! The facts about a deployed node.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_config::properties::address::Address;
use krabka_format_config::properties::{Dialect, NodeConfig};
use krabka_format_formatter::features::{Feature, KrabkaRelease};
use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::format::Quorum;

use crate::container::volume::Location;
use crate::format_command::{CheckedNode, Tool};

/// The nodes that share one metadata log.
pub(crate) type DeployedCluster = Vec<DeployedNode>;

/// The clusters of a result. They are no part of its value, and may hold passwords.
#[derive(Clone, Default, derive_more::Debug)]
#[debug("..")]
pub(crate) struct DeployedNodes {
    pub(crate) clusters: Vec<DeployedCluster>,
    /// The number of nodes that were checked, but could not be described.
    pub(crate) undescribed: usize,
}

impl PartialEq for DeployedNodes {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for DeployedNodes {}

impl DeployedNodes {
    pub(crate) fn of_cluster(nodes: DeployedCluster) -> Self {
        Self {
            clusters: Vec::from_iter((!nodes.is_empty()).then_some(nodes)),
            undescribed: 0,
        }
    }

    pub(crate) fn append(&mut self, other: Self) {
        self.clusters.extend(other.clusters);
        self.undescribed = self.undescribed.saturating_add(other.undescribed);
    }

    pub(crate) fn nodes_mut(&mut self) -> impl Iterator<Item = &mut DeployedNode> {
        self.clusters.iter_mut().flatten()
    }
}

#[derive(Clone)]
pub(crate) struct DeployedNode {
    /// The service or the pod.
    pub(crate) name: Option<Arc<str>>,
    /// The files that define the node: the layers of a Compose project, or else one file.
    pub(crate) files: Vec<String>,
    pub(crate) place: Place,
    /// The line with the number of replicas of its workload.
    pub(crate) replicas_place: Option<Place>,
    pub(crate) id: i32,
    /// `None` if the files do not show it.
    pub(crate) cluster_id: Option<Setting<String>>,
    pub(crate) role: Role,
    pub(crate) software: Setting<Software>,
    /// `None` for krabka, and for a line of flags.
    pub(crate) config: Option<Arc<NodeConfig>>,
    /// The voters of a static quorum, if the files list them.
    pub(crate) static_voters: Vec<i32>,
    /// The voters of the dynamic quorum that the node founds on an empty disk.
    pub(crate) initial_voters: BTreeMap<i32, Address>,
    /// The metadata log directory first.
    pub(crate) directories: Vec<LogDirectory>,
    /// `None` if an image's script formats, or if the files do not show the command.
    pub(crate) format: Option<NodeFormat>,
    pub(crate) rerun: Rerun,
    pub(crate) user: Option<Setting<u32>>,
    /// The `fsGroup` of the pod.
    pub(crate) volume_group: Option<u32>,
    /// True if a source that was not read may change these facts.
    pub(crate) is_partial: bool,
    /// True if the cluster id comes from a Secret.
    pub(crate) has_secret_cluster_id: bool,
    /// True if any other of these facts does.
    pub(crate) has_secret_values: bool,
}

/// A value, and the line that sets it.
#[derive(Clone)]
pub(crate) struct Setting<T> {
    pub(crate) value: T,
    pub(crate) place: Place,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Broker,
    Controller,
    Combined,
    /// A line of flags that lists the node as an initial controller. It may also be a broker.
    InitialController,
    /// A line of flags that shows no role.
    Unknown,
}

impl Role {
    pub(crate) const fn new(is_broker: bool, is_controller: bool) -> Self {
        match (is_broker, is_controller) {
            (true, true) => Self::Combined,
            (false, true) => Self::Controller,
            (_, false) => Self::Broker,
        }
    }

    pub(crate) const fn is_controller(self) -> bool {
        match self {
            Self::Controller | Self::Combined | Self::InitialController => true,
            Self::Broker | Self::Unknown => false,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Software {
    Kafka(Dialect),
    Krabka(Option<KrabkaRelease>),
}

#[derive(Clone)]
pub(crate) struct LogDirectory {
    /// The path at which the format sees the directory.
    pub(crate) path: String,
    /// `None` if the directory is lost with its container.
    pub(crate) location: Option<Location>,
    /// The line that names the path.
    pub(crate) place: Place,
    /// The line that mounts its volume.
    pub(crate) mount_place: Option<Place>,
    /// False if the node does not use the directory, although the format does.
    pub(crate) is_used: bool,
    pub(crate) may_hold_partitions: bool,
    pub(crate) ownership: Ownership,
}

/// What happens to the owner of the files in a log directory before the node starts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ownership {
    Unchanged,
    /// The kubelet makes the files writable only if the pod's `fsGroup` is new.
    ChangedWithGroup,
    /// The kubelet or an init container makes the files writable.
    Adjusted,
    /// The host, or another container, may make them writable.
    Unknown,
}

/// A format command whose words are known.
#[derive(Clone)]
pub(crate) struct NodeFormat {
    pub(crate) command: Arc<CheckedNode>,
    pub(crate) tool: Tool,
    pub(crate) place: Place,
}

impl NodeFormat {
    /// Returns whether the command names the level of a feature.
    pub(crate) fn states(&self, feature: Feature) -> bool {
        let facts = self.command.rerun.as_ref();
        facts.is_some_and(|facts| facts.stated_features.contains(&feature))
    }
}

/// What becomes of the format when the node starts on formatted disks.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Rerun {
    /// The node starts only if the format succeeds, or finds a directory "already formatted".
    Required,
    /// The format runs, but the node may start despite its failure.
    Optional,
    /// A test for `meta.properties` skips the format.
    Skipped,
    /// The format runs with `--ignore-formatted`, and with the cluster id of the disk.
    WithStoredClusterId,
    /// Nothing in the files formats the node.
    ByHand,
    /// Something formats the node, in a way that the files do not show.
    Unknown,
}

impl DeployedNode {
    /// Returns the line of a configuration key, or else the line that stands for it.
    pub(crate) fn place_of(&self, key: &str) -> Place {
        match &self.config {
            Some(config) => self.in_service(&config.places.for_key(key)),
            None => self.format_place(),
        }
    }

    pub(crate) fn format_place(&self) -> Place {
        self.in_service(self.format.as_ref().map_or(&self.place, |it| &it.place))
    }

    pub(crate) fn in_service(&self, place: &Place) -> Place {
        place.clone().in_service(self.name.as_ref())
    }

    pub(crate) fn found_until_ms(&self) -> Option<i64> {
        self.format.as_ref()?.command.options.found_until_ms
    }

    /// Returns whether the node is a controller, or a line of flags that a static voter would have.
    pub(crate) fn may_vote(&self) -> bool {
        let is_static = |format: &NodeFormat| *format.command.request.quorum() == Quorum::Static;
        self.role.is_controller()
            || self.role == Role::Unknown && self.format.as_ref().is_some_and(is_static)
    }

    pub(crate) fn keeps_metadata_log(&self) -> bool {
        let metadata = self.directories.first();
        metadata.is_some_and(|directory| directory.location.is_some())
    }

    /// Compares all that a finding may quote, apart from the cluster id.
    pub(crate) fn has_same_quoted_facts(&self, other: &Self) -> bool {
        let facts = |node: &Self| {
            let directories = node.directories.iter();
            let directories = directories.map(|it| (it.path.clone(), it.location.clone()));
            let quorum = node
                .config
                .as_ref()
                .map(|config| config.configured_quorum());
            let levels = node
                .format
                .as_ref()
                .map(|it| it.command.request.features().clone());
            let voters = (node.static_voters.clone(), node.initial_voters.clone());
            (node.id, Vec::from_iter(directories), quorum, voters, levels)
        };
        facts(self) == facts(other)
    }

    pub(crate) fn used_directories(&self) -> impl Iterator<Item = &LogDirectory> {
        self.directories
            .iter()
            .filter(|directory| directory.is_used)
    }
}
