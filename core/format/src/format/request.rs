//! The validated request of a format, and what follows from it.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::caller_records;
use super::deferred::{Deferred, NeededFor};
use super::error::FormatError;
use super::quorum::Quorum;
use super::seed::Seed;
use crate::features::{
    self, Feature, FeatureError, FeatureSettings, FinalizedFeatures, KrabkaRelease,
    MetadataVersion, QuorumKind,
};
use crate::ids::{DirectoryId, GivenClusterId, InvalidDirectoryId, NodeId};
use crate::layout::{DirectoryKind, Layout};
use crate::log_directories::{Nesting, Survey};
use crate::records::{FeatureLevel, MetadataRecord};
use crate::voters::reachability::Destination;
use crate::voters::{Endpoint, ListenerName, Voter, VoterSet};

/// The evidence that a metadata log will hold SCRAM keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScramUse {
    /// There is none, but users may still be added later.
    NotSeen,
    /// The node's configuration enables a SCRAM mechanism.
    Configured,
    /// The format was given credentials.
    Typed,
}

/// A node's part in bootstrapping the cluster, according to its configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConfiguredRole {
    /// Only the quorum flags show whether the node is an initial controller.
    Unknown,
    /// The node is only a broker, so it never bootstraps the cluster.
    Broker,
    /// The node is a controller of a static quorum, so it may bootstrap the cluster.
    StaticVoter,
    /// The node is the only controller of a static quorum.
    SoleStaticVoter,
}

/// The controllers that a controller's `controller.quorum.bootstrap.servers` names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BootstrapServers {
    /// There is no such list, or its one name may lead to any controller.
    Unknown,
    /// Every entry is an address of this node.
    OnlyItself,
    /// There are several entries, and not all of them are addresses of this node.
    OtherControllers,
}

/// What `--found-until` has done to a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    /// There is no deadline, or it is still ahead.
    Founding,
    /// The deadline has passed, but the node cannot give up its vote. The request stays as typed.
    KeepsVote,
    /// The deadline has passed, and the node gets its voters and users from the cluster.
    Joins(TypedVoters),
}

/// The initial voters that a request had before its deadline.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TypedVoters {
    None,
    OnlyItself,
    Others,
}

/// A node's Kafka version, compared with those that this program knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KafkaSupport {
    /// No valid version was given or detected, so it may be a newer one.
    Unknown,
    /// This program has the rules of the version.
    Known,
    /// The version is newer. The default feature levels are those of the newest known version.
    Newer,
}

/// Resolves the feature levels, and checks that the layout's broker supports them.
pub(super) fn resolve_features(
    settings: &FeatureSettings,
    quorum: QuorumKind,
    layout: Layout,
) -> Result<FinalizedFeatures, FormatError> {
    let features = match layout {
        Layout::Krabka => features::resolve(settings, quorum)?,
        Layout::Kafka => features::resolve_for_kafka(settings, quorum)?,
    };
    if layout == Layout::Kafka {
        check_for_kafka(&features)?;
    }
    Ok(features)
}

/// Moves the feature levels from the records into the request, where they replace the defaults. The
/// last level of a feature counts, as in a metadata log.
///
/// # Errors
/// [`FormatError::OtherFeatureLevel`], [`FormatError::RestoredFeatures`].
fn extract_feature_levels(
    records: &mut Vec<MetadataRecord>,
    request: &mut CheckedRequest,
) -> Result<(), FormatError> {
    let mut levels = BTreeMap::new();
    records.retain(|record| {
        let MetadataRecord::FeatureLevel(FeatureLevel { name, level }) = record else {
            return true;
        };
        levels.insert(name.clone(), *level);
        false
    });
    let mut settings = request.feature_settings.clone();
    let mut fixed = settings.asked();
    // The quorum mode decides the level of kraft.version.
    fixed.push(Feature::KRaftVersion);
    for (name, level) in levels {
        let feature = Feature::from_name(&name);
        let asked = feature.map_or(0, |feature| request.features.level(feature));
        if feature.is_some_and(|feature| !fixed.contains(&feature)) {
            settings.features.push((name, level));
        } else if level != asked {
            return Err(FormatError::OtherFeatureLevel { name, level, asked });
        }
    }
    let features = resolve_features(&settings, request.quorum_kind, request.layout);
    request.features = features.map_err(|error| match error {
        FormatError::Feature(cause) => FormatError::RestoredFeatures(cause),
        other => other,
    })?;
    request.requested_features = settings.asked();
    Ok(())
}

/// Checks that Kafka's layout has only Kafka's features. A broker does not start with another.
fn check_for_kafka(features: &FinalizedFeatures) -> Result<(), FormatError> {
    if features.level(Feature::KrabkaVersion) > 0 {
        let name = Feature::KrabkaVersion.name().into();
        let layout = Layout::Kafka;
        return Err(FeatureError::UnsupportedFeature { name, layout }.into());
    }
    Ok(())
}

/// The checked settings of one run. [`RawSettings::check`](super::settings::RawSettings::check) and [`with_seed`](Self::with_seed)
/// create it.
#[derive(Debug, Clone)]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate setting")]
pub struct CheckedRequest {
    pub(super) log_directories: Vec<String>,
    /// The nesting of log directories that the node can start with.
    pub nesting: Nesting,
    pub(super) node_id: NodeId,
    pub(super) cluster_id: Option<GivenClusterId>,
    pub(super) directory_id: Option<DirectoryId>,
    pub(super) features: FinalizedFeatures,
    /// The features whose level was requested.
    pub(super) requested_features: Vec<Feature>,
    /// The errors of invalid values, which matter only if the run needs those values.
    pub deferred: Deferred,
    /// The node's Kafka version, compared with those that this program knows.
    pub kafka_support: KafkaSupport,
    /// The features as the settings have them, without the levels of the seed.
    pub(super) feature_settings: FeatureSettings,
    pub(super) quorum_kind: QuorumKind,
    pub(super) quorum: Quorum,
    /// `--controller-listener`, if the quorum mode does not record it.
    pub(super) unrecorded_endpoint: Option<Endpoint>,
    /// The address of the controller listener, from the configuration or from that flag.
    pub(super) own_address: Option<Destination>,
    /// The hosts of `--initial-controllers` that are IPv4 literals with fewer than four parts.
    pub(super) short_hosts: Vec<String>,
    /// True if `--controller-listener-name` was given.
    pub(super) has_listener_name: bool,
    /// `--controller-listener-name`, if the quorum mode does not record it.
    pub(super) unrecorded_listener_name: Option<ListenerName>,
    /// True if directories that are formatted already are left as they are.
    pub ignore_formatted: bool,
    pub(super) layout: Layout,
    pub(super) like_kafka_storage: bool,
    pub(super) phase: Phase,
    pub(super) role: ConfiguredRole,
    pub(super) bootstrap_servers: BootstrapServers,
    /// True if an earlier `--initial-controllers` had other voters than the last one.
    pub(super) has_overridden_voters: bool,
    /// True if `--replaced-nodes` lists the node when the run begins.
    pub(super) is_replaced: bool,
    pub(super) scram: ScramUse,
    pub(super) seed: Seed,
    /// False if the plan leaves out the credentials, for a run that never writes.
    pub(super) derives_keys: bool,
}

impl CheckedRequest {
    /// Returns a level that this format writes, and with which a krabka of that version does not start.
    pub fn level_unsupported_by(&self, krabka: KrabkaRelease) -> Option<(Feature, i16)> {
        krabka
            .unsupported_level(self.features())
            .filter(|_| !self.feature_settings.unstable)
    }

    /// Returns the log directories as they were given, the metadata log directory first.
    pub fn log_directories(&self) -> &[String] {
        &self.log_directories
    }

    /// Returns the id of the node.
    pub fn node_id(&self) -> NodeId {
        self.node_id
    }

    /// Returns the id of the cluster, if it was given.
    pub fn cluster_id(&self) -> Option<&GivenClusterId> {
        self.cluster_id.as_ref()
    }

    /// Returns the levels of all features.
    pub fn features(&self) -> &FinalizedFeatures {
        &self.features
    }

    /// Returns the kind of quorum.
    pub fn quorum(&self) -> &Quorum {
        &self.quorum
    }

    /// Returns the address of `--controller-listener`, if the quorum mode does not record
    /// it.
    pub fn controller_listener(&self) -> Option<&Endpoint> {
        self.unrecorded_endpoint.as_ref()
    }

    /// Returns the bootstrap records other than feature levels.
    pub fn seed(&self) -> &Seed {
        &self.seed
    }

    /// Returns the layout of the metadata log directory.
    pub fn layout(&self) -> Layout {
        self.layout
    }

    /// Returns the role that the node's configuration gives it.
    pub fn role(&self) -> ConfiguredRole {
        self.role
    }

    /// Returns whether the node's configuration shows that it is only a broker.
    pub fn is_known_broker(&self) -> bool {
        self.role == ConfiguredRole::Broker
    }

    /// Returns whether the node is known to be the only voter, so that a new metadata log directory
    /// starts a new cluster.
    pub(super) fn is_sole_voter(&self) -> bool {
        match &self.quorum {
            Quorum::Standalone(_) => true,
            Quorum::InitialControllers(voters) => {
                let mut ids = voters.iter().map(|voter| voter.node_id);
                ids.all(|id| id == self.node_id.get())
            }
            Quorum::Static | Quorum::NoInitialControllers => {
                self.role == ConfiguredRole::SoleStaticVoter
            }
        }
    }

    /// Returns whether the best available evidence says that no other node has a vote. The log outranks
    /// the command, which may be that of a quorum that has since grown or shrunk.
    pub(super) fn seems_only_voter(&self, survey: &Survey) -> bool {
        survey.is_only_voter_in_log.unwrap_or_else(|| {
            self.is_sole_voter()
                || self.phase == Phase::Joins(TypedVoters::OnlyItself)
                || self.bootstrap_servers == BootstrapServers::OnlyItself
        })
    }

    /// Returns whether `--found-until` has passed, so that the node gets its users from the cluster.
    pub(super) const fn joins_after_deadline(&self) -> bool {
        matches!(self.phase, Phase::Joins(_))
    }

    /// Returns whether neither a version of Kafka nor one of krabka is given.
    pub fn names_no_broker(&self) -> bool {
        self.layout == Layout::Krabka && self.feature_settings.krabka.is_none()
    }

    /// Returns whether krabka's layout also gets `bootstrap.checkpoint`. Without a version flag, the
    /// node may be Apache Kafka, which would silently drop the users, ACLs and levels that were asked
    /// for. A caller's topics are no such sign: they come from a restore of krabka.
    pub fn adds_kafka_checkpoint(&self) -> bool {
        let is_acl = |record| matches!(record, &MetadataRecord::AccessControlEntry(_));
        let has_access_records = self.seed.has_users()
            || self.seed.holds_credentials()
            || self.seed.records.iter().any(is_acl);
        self.names_no_broker() && (has_access_records || !self.feature_settings.asked().is_empty())
    }

    /// Returns the evidence that the metadata log will hold SCRAM keys.
    pub(super) fn scram_use(&self, survey: &Survey) -> ScramUse {
        if self.seed.holds_credentials() {
            ScramUse::Typed
        } else if survey.sets_modes {
            self.scram
        } else {
            // Without its mode, an empty metadata log would protect nothing, and look like a lost one.
            ScramUse::NotSeen
        }
    }

    /// Returns whether this node may become the cluster's first leader. Only that node copies its
    /// credentials and ACLs to the metadata log.
    pub(super) fn may_bootstrap(&self) -> bool {
        match (self.role, &self.quorum) {
            (ConfiguredRole::StaticVoter | ConfiguredRole::SoleStaticVoter, _)
            | (ConfiguredRole::Unknown, Quorum::Static | Quorum::Standalone(_)) => true,
            (ConfiguredRole::Unknown, Quorum::InitialControllers(_)) => {
                self.listed_voter().is_some()
            }
            (ConfiguredRole::Broker, _)
            | (ConfiguredRole::Unknown, Quorum::NoInitialControllers) => false,
        }
    }

    /// Returns whether these stored ids are this node's. Without a requested cluster id, the node id
    /// decides.
    pub(super) fn has_ids(&self, node_id: i32, cluster_id: &str) -> bool {
        let stored = GivenClusterId::as_typed(cluster_id);
        let mut requested = self.cluster_id.iter();
        node_id == self.node_id.get() && requested.all(|given| given.id == stored.id)
    }

    /// Returns whether a seed or any explicit feature level was requested.
    pub fn has_chosen_records(&self) -> bool {
        !self.seed.is_empty() || !self.requested_features.is_empty()
    }

    /// Sets the bootstrap records other than feature levels. A second call replaces them.
    ///
    /// # Errors
    /// The same as [`check_scram`](Self::check_scram), if there are credentials.
    /// [`FormatError::OtherFeatureLevel`], if a feature level contradicts the settings.
    /// [`FormatError::RestoredFeatures`], if a feature level is invalid.
    /// [`FormatError::ConfigWithoutTopic`], if a configuration does not come after its topic.
    /// [`FormatError::ZeroCheckpoint`], if a text in a configuration or a quota is too long.
    /// [`FormatError::PartitionWithoutTopic`], if the name or the id of a partition's topic is not
    /// known.
    pub fn with_seed(mut self, mut seed: Seed) -> Result<Self, FormatError> {
        extract_feature_levels(&mut seed.records, &mut self)?;
        self = self.with_users(seed)?;
        caller_records::check_configs_and_quotas(&mut self.seed.records)?;
        caller_records::fill_missing_fields(&mut self.seed.records)?;
        Ok(self)
    }

    /// Adds the caller's records to the seed.
    ///
    /// # Errors
    /// As for [`Self::with_seed`].
    pub fn with_records(mut self, records: Vec<MetadataRecord>) -> Result<Self, FormatError> {
        let seed = Seed {
            records,
            ..core::mem::take(&mut self.seed)
        };
        self.with_seed(seed)
    }

    /// Sets a seed that has only credentials and ACLs. A program that takes no records thus needs none
    /// of the code for them.
    ///
    /// # Errors
    /// The same as [`check_scram`](Self::check_scram), if there are credentials.
    pub fn with_users(mut self, seed: Seed) -> Result<Self, FormatError> {
        if seed.holds_credentials()
            && let Err(error) = self.check_scram()
        {
            // An invalid setting comes first, as on the command line.
            return Err(self.deferred.first_error().cloned().unwrap_or(error));
        }
        self.seed = seed;
        Ok(self)
    }

    /// Leaves the credentials out of the plan, for a run that never writes.
    #[must_use]
    pub const fn without_derived_keys(mut self) -> Self {
        self.derives_keys = false;
        self
    }

    /// Returns the text with which a new node stores a cluster id. krabka's layout uses the
    /// canonical spelling. Kafka's converts only a hyphenated UUID, and nothing for `kafka-storage`.
    pub(super) fn new_cluster_id_text(&self, given: &GivenClusterId) -> String {
        match self.layout {
            Layout::Krabka => given.id.to_string(),
            Layout::Kafka if self.like_kafka_storage => given.text.clone(),
            Layout::Kafka => given.kafka_text(),
        }
    }

    /// Checks that the metadata log may hold SCRAM credentials: from
    /// metadata.version 3.5-IV2 on (KIP-900).
    ///
    /// # Errors
    /// [`FormatError::ScramUnsupported`].
    pub fn check_scram(&self) -> Result<(), FormatError> {
        if self.features.metadata_version() < MetadataVersion::SCRAM {
            return Err(FormatError::ScramUnsupported);
        }
        Ok(())
    }

    /// Returns the voters that the zero checkpoint names.
    pub(super) fn voters(&self, directory_id: DirectoryId) -> Option<VoterSet> {
        match &self.quorum {
            Quorum::Standalone(endpoint) => Some(VoterSet::standalone(Voter {
                node_id: self.node_id.get(),
                directory_id: directory_id.0,
                endpoint: endpoint.clone(),
            })),
            Quorum::InitialControllers(voters) => Some(voters.clone()),
            Quorum::Static | Quorum::NoInitialControllers => None,
        }
    }

    /// Returns the kind of the log directory with this index. The first one is the metadata
    /// log directory.
    pub(super) fn kind(&self, index: usize) -> DirectoryKind {
        match &self.quorum {
            _ if index > 0 => DirectoryKind::Data,
            Quorum::Static | Quorum::NoInitialControllers => DirectoryKind::StaticMetadata,
            Quorum::Standalone(_) => DirectoryKind::DynamicMetadataVoter,
            Quorum::InitialControllers(_) if self.listed_directory_id().is_some() => {
                DirectoryKind::DynamicMetadataVoter
            }
            Quorum::InitialControllers(_) => DirectoryKind::DynamicMetadataNonVoter,
        }
    }

    /// Returns the entry of this node in the initial controllers, if there is one.
    pub(super) fn listed_voter(&self) -> Option<&Voter> {
        match &self.quorum {
            Quorum::InitialControllers(voters) => voters.get(self.node_id.get()),
            Quorum::Static | Quorum::Standalone(_) | Quorum::NoInitialControllers => None,
        }
    }

    /// Returns the directory id that the initial controllers have for this node.
    pub(super) fn listed_directory_id(&self) -> Option<DirectoryId> {
        self.listed_voter()
            .map(|voter| DirectoryId(voter.directory_id))
    }

    /// Returns the requested id of the metadata log directory, if there is one.
    pub fn requested_directory_id(&self) -> Option<DirectoryId> {
        self.directory_id.or_else(|| self.listed_directory_id())
    }

    pub(super) fn check_directory_id(&mut self) -> Result<(), FormatError> {
        match (self.directory_id, self.listed_directory_id()) {
            (Some(given), _) if given.is_reserved() => {
                Err(InvalidDirectoryId::Reserved(given).into())
            }
            (Some(given), Some(listed)) if given != listed => {
                let node_id = self.node_id;
                let error = FormatError::VoterDirectoryId {
                    given,
                    listed,
                    node_id,
                };
                self.deferred.add(error, NeededFor::Bootstrap)
            }
            _ => Ok(()),
        }
    }
}
