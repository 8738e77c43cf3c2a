//! Validates the [`RawSettings`] of a format, and turns them into a [`CheckedRequest`]. No I/O is involved.
//!
//! The *seed* is the bootstrap records other than feature levels: credentials, ACLs, and records
//! that a library caller supplies.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::caller_records;
use super::deferred::{Deferred, NeededFor};
use super::error::FormatError;
use crate::btree;
use crate::features::{
    self, Feature, FeatureError, FeatureSettings, FinalizedFeatures, KafkaRelease,
    KafkaVersionError, KrabkaRelease, MetadataVersion, QuorumKind, TargetKafka,
};
use crate::ids::{DirectoryId, GivenClusterId, InvalidDirectoryId, NodeId};
use crate::layout::{DirectoryKind, Layout};
use crate::log_directories::{AllowedParents, Nesting, distinct_paths};
use crate::records::{FeatureLevel, MetadataRecord, ScramMechanism};
use crate::seed::{AclSpecification, ScramSpecification};
use crate::voters::reachability::{Destination, expand_short_ipv4};
use crate::voters::{
    self, ControllerListener, Endpoint, InitialController, ListenerName, Voter, VoterSet,
};

/// The settings of one run. The values are not yet checked against each other. The release, the
/// feature names and the initial controllers are still text.
#[derive(Debug, Clone)]
pub struct RawSettings {
    /// The log directories, as they were given. Empty paths are ignored. At least one path must not
    /// be empty, here or in `metadata_log_directory`. The first one is the metadata log directory,
    /// unless `metadata_log_directory` names another.
    pub log_directories: Vec<String>,
    /// The metadata log directory, if it is named separately.
    pub metadata_log_directory: Option<String>,
    /// The id of the node.
    pub node_id: NodeId,
    /// The id of the cluster. If it is missing, the id of a formatted directory is kept, or a new
    /// id is generated.
    pub cluster_id: Option<GivenClusterId>,
    /// The directory id of the metadata log directory. If it is missing, the id that the initial
    /// controllers have for this node is used. If they have none, a new id is generated.
    pub directory_id: Option<DirectoryId>,
    /// The release and the feature levels.
    pub features: FeatureSettings,
    /// The kind of quorum.
    pub quorum: QuorumSettings,
    /// The name of the controller listener, for the endpoints of voters. The default is
    /// `CONTROLLER`.
    pub controller_listener_name: Option<ListenerName>,
    /// The address of the controller listener, unless it is in
    /// [`Standalone`](QuorumSettings::Standalone). The other quorum modes do not record it. A note
    /// says so, unless `--initial-controllers` has the same address for this node.
    pub unrecorded_controller_listener: Option<ControllerListener>,
    /// True if directories that are formatted already are left as they are.
    pub ignore_formatted: bool,
    /// The layout of the metadata log directory. For Apache Kafka, set `kafka_version` instead.
    pub layout: Layout,
    /// The lowest Kafka version that the nodes run, exactly as `--kafka-version`. It selects Kafka's
    /// layout and this version's default feature levels, and refuses settings that the version
    /// cannot start with. Without it, the files are for krabka.
    pub kafka_version: Option<TargetKafka>,
    /// True if the node is known to be only a controller. Its log directories may then be nested.
    pub is_only_controller: bool,
    /// True for the policy of `kafka-storage`: the cluster id is kept as typed, and a directory
    /// with foreign entries is formatted too.
    pub like_kafka_storage: bool,
    /// The role that the node's configuration gives it, regardless of the quorum flags.
    pub role: ConfiguredRole,
    /// The node's Kafka version, compared with those that this program knows.
    pub kafka_support: KafkaSupport,
    /// The address at which the node's configuration has its controller listener.
    pub own_address: Option<Destination>,
    /// The evidence that the cluster has SCRAM users, even if this format creates none.
    pub scram: ScramUse,
}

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

/// The requested kind of quorum (KIP-853).
#[derive(Debug, Clone)]
#[non_exhaustive]
pub enum QuorumSettings {
    /// A static quorum: none of the flags below was given.
    Static,
    /// `--standalone`: the node is the only voter, on this listener.
    Standalone(ControllerListener),
    /// `--initial-controllers`, as it was given.
    InitialControllers(String),
    /// `--no-initial-controllers`.
    NoInitialControllers,
    /// The same as [`InitialControllers`](Self::InitialControllers), with values instead of text.
    Voters(Vec<InitialController>),
}

impl QuorumSettings {
    /// Finds the voters' hosts that Kafka expands to other IPv4 addresses.
    fn short_ipv4_hosts(&self) -> Vec<String> {
        let hosts: Vec<&str> = match self {
            Self::InitialControllers(list) => voters::given_hosts(list).collect(),
            Self::Voters(voters) => voters.iter().map(|voter| voter.host.as_str()).collect(),
            Self::Static | Self::Standalone(_) | Self::NoInitialControllers => Vec::new(),
        };
        let short = hosts
            .into_iter()
            .filter(|host| expand_short_ipv4(host).is_some());
        short.map(String::from).collect()
    }

    /// Returns whether the quorum is static or dynamic.
    pub const fn kind(&self) -> QuorumKind {
        match self {
            Self::Static => QuorumKind::Static,
            Self::Standalone(_)
            | Self::InitialControllers(_)
            | Self::NoInitialControllers
            | Self::Voters(_) => QuorumKind::Dynamic,
        }
    }

    /// Returns whether a first format records a voter set.
    const fn has_voters(&self) -> bool {
        match self {
            Self::Static | Self::NoInitialControllers => false,
            Self::Standalone(_) | Self::InitialControllers(_) | Self::Voters(_) => true,
        }
    }
}

impl RawSettings {
    /// Creates the settings of a static quorum, with the default features and generated ids.
    pub fn new<P: Into<String>>(
        log_directories: impl IntoIterator<Item = P>,
        node_id: NodeId,
    ) -> Self {
        Self {
            log_directories: log_directories.into_iter().map(Into::into).collect(),
            metadata_log_directory: None,
            node_id,
            cluster_id: None,
            directory_id: None,
            features: FeatureSettings::default(),
            quorum: QuorumSettings::Static,
            controller_listener_name: None,
            unrecorded_controller_listener: None,
            ignore_formatted: false,
            layout: Layout::default(),
            kafka_version: None,
            is_only_controller: false,
            like_kafka_storage: false,
            role: ConfiguredRole::Unknown,
            kafka_support: KafkaSupport::Unknown,
            own_address: None,
            scram: ScramUse::NotSeen,
        }
    }

    /// Returns the name of the controller listener, either given or the default.
    pub(super) fn listener_name(&self) -> ListenerName {
        self.controller_listener_name.clone().unwrap_or_default()
    }

    /// Returns the nesting of log directories that the node can start with. Only krabka 1.2 is known to
    /// accept any.
    fn nesting(&self) -> Nesting {
        if self.layout != Layout::Kafka {
            return if self.features.krabka >= Some(KrabkaRelease::V1_2) {
                Nesting::ANY
            } else {
                Nesting {
                    outer: AllowedParents::None,
                    keeps_formatted: self.ignore_formatted,
                }
            };
        }
        let metadata = self.metadata_log_directory.as_ref();
        let is_dedicated =
            metadata.is_some_and(|path| !path.is_empty() && !self.log_directories.contains(path));
        Nesting {
            outer: AllowedParents::for_kafka(!self.is_only_controller, !is_dedicated),
            keeps_formatted: self.ignore_formatted,
        }
    }

    /// Replaces `kafka_version` with the settings that it implies. The command line calls this
    /// before [`Self::check`], to report an error as one of its usage.
    ///
    /// # Errors
    /// The version cannot start with these settings.
    pub fn apply_kafka_version(&mut self) -> Result<(), KafkaVersionError> {
        let Some(target) = self.kafka_version.take() else {
            return Ok(());
        };
        self.layout = Layout::Kafka;
        let Some(kafka) = target.known else {
            self.kafka_support = KafkaSupport::Newer;
            self.features.default_version = Some(KafkaRelease::LATEST.latest(false));
            return Ok(());
        };
        self.kafka_support = KafkaSupport::Known;
        self.features.kafka = Some(kafka.release);
        self.features.default_version = Some(kafka.default_version(self.features.unstable));
        if let Some(given) = &mut self.cluster_id
            && !kafka.release.tool().compares_ids
        {
            *given = kafka.cluster_id(&given.kafka_text())?;
        }
        let quorum = self.quorum.kind();
        if quorum == QuorumKind::Dynamic && !kafka.release.has_dynamic_quorum() {
            let release = kafka.release.name();
            return Err(KafkaVersionError::DynamicQuorum { release });
        }
        match features::resolve_for_kafka(&self.features, quorum) {
            Ok(levels) => kafka.check_levels(&levels, self.log_directories.len()),
            // `check_features` reports this with its own code and note.
            Err(_) => Ok(()),
        }
    }

    /// Resolves the feature levels. In place of invalid ones, a rerun continues with the defaults.
    fn check_features(
        &mut self,
        deferred: &mut Deferred,
    ) -> Result<FinalizedFeatures, FormatError> {
        let quorum = self.quorum.kind();
        // krabka's own formatter may have written levels that only a later version has.
        if self.ignore_formatted
            && self.layout == Layout::Krabka
            && let Err(error) = features::resolve(&self.features, quorum)
            && let Ok(features) = features::resolve_for_latest_krabka(&self.features, quorum)
        {
            deferred.add_for_rerun(error.into());
            return Ok(features);
        }
        if let Some(features) =
            deferred.check(resolve_features(&self.features, quorum, self.layout))?
        {
            return Ok(features);
        }
        let kafka = self.features.kafka.unwrap_or(KafkaRelease::LATEST);
        self.features = FeatureSettings::default();
        self.features.default_version = Some(kafka.latest(false));
        resolve_features(&self.features, quorum, self.layout)
    }

    /// Parses the voters. In place of an invalid list, a rerun continues without voters.
    fn check_quorum(&self, deferred: &mut Deferred) -> Result<Quorum, FormatError> {
        let listener_name = self.listener_name();
        let voters = match &self.quorum {
            QuorumSettings::Static => return Ok(Quorum::Static),
            QuorumSettings::NoInitialControllers => return Ok(Quorum::NoInitialControllers),
            QuorumSettings::Standalone(listener) => {
                return Ok(Quorum::Standalone(listener.endpoint(&listener_name)));
            }
            QuorumSettings::InitialControllers(text) => {
                voters::parse_initial_controllers(text, &listener_name)
            }
            QuorumSettings::Voters(controllers) => {
                let voters = controllers.iter().map(|one| one.voter(&listener_name));
                VoterSet::new(voters.collect::<Vec<Voter>>()).map_err(Into::into)
            }
        };
        let voters = deferred.check(voters.map_err(FormatError::from))?;
        Ok(voters.map_or(Quorum::NoInitialControllers, Quorum::InitialControllers))
    }

    /// Checks the settings, in the order of docs/reference/format.md: the release and the features,
    /// the voter set, the directory id. Then checks that there is a log directory.
    ///
    /// With `ignore_formatted` in Kafka's layout, the run may find its directories formatted, and
    /// then needs neither feature levels nor voters. So errors in these values are returned by the
    /// run, and only if it would write them.
    ///
    /// # Errors
    /// The first [`FormatError::KafkaVersion`], [`FormatError::Feature`],
    /// [`FormatError::InvalidClusterId`], [`FormatError::Voters`],
    /// [`FormatError::InvalidDirectoryId`], [`FormatError::VoterDirectoryId`] or
    /// [`FormatError::NoLogDirectory`].
    pub fn check(mut self) -> Result<CheckedRequest, FormatError> {
        let supported = self.apply_kafka_version();
        let mut deferred = Deferred::new(self.ignore_formatted, self.layout);
        match supported {
            Err(error) if error.is_only_for_bootstrap() => {
                deferred.add(error.into(), NeededFor::Bootstrap)?;
            }
            supported => supported?,
        }
        if self.layout == Layout::Krabka
            && let Some(given) = &self.cluster_id
            && let Some(error) = given.free_form_error()
        {
            return Err(FormatError::InvalidClusterId(error));
        }
        let nesting = self.nesting();
        let features = self.check_features(&mut deferred)?;
        let quorum = self.check_quorum(&mut deferred)?;
        let listener_name = self.listener_name();
        let unrecorded_endpoint = self
            .unrecorded_controller_listener
            .map(|listener| listener.endpoint(&listener_name));
        // The settings decide, since `quorum` lacks the voters of an invalid list on a rerun.
        let has_voters = self.quorum.has_voters();
        let given_address = unrecorded_endpoint
            .as_ref()
            .map(|own| Destination::new(&own.host, own.port));
        let mut request = CheckedRequest {
            own_address: self.own_address.or(given_address),
            short_hosts: self.quorum.short_ipv4_hosts(),
            log_directories: distinct_paths(self.metadata_log_directory, self.log_directories),
            nesting,
            node_id: self.node_id,
            cluster_id: self.cluster_id,
            directory_id: self.directory_id,
            features,
            requested_features: self.features.asked(),
            deferred,
            kafka_support: self.kafka_support,
            feature_settings: self.features,
            quorum_kind: self.quorum.kind(),
            quorum,
            unrecorded_endpoint,
            has_listener_name: self.controller_listener_name.is_some(),
            unrecorded_listener_name: self.controller_listener_name.filter(|_| !has_voters),
            ignore_formatted: self.ignore_formatted,
            layout: self.layout,
            like_kafka_storage: self.like_kafka_storage && self.layout == Layout::Kafka,
            is_past_deadline: false,
            has_dropped_voters: false,
            role: self.role,
            is_replaced: false,
            scram: self.scram,
            seed: Seed::default(),
        };
        request.check_directory_id()?;
        if request.log_directories.is_empty() {
            return Err(FormatError::NoLogDirectory);
        }
        Ok(request)
    }
}

/// Resolves the feature levels, and checks that the layout's broker supports them.
fn resolve_features(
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

/// The bootstrap records other than feature levels, in the order in which they are written.
///
/// ```
/// use krabka_format_formatter::format::{Seed, Settings};
/// use krabka_format_formatter::ids::NodeId;
/// use krabka_format_formatter::records::ScramMechanism;
/// use krabka_format_formatter::seed::ScramSpecification;
///
/// let alice = ScramSpecification::new(ScramMechanism::Sha256, "alice", "secret")?;
/// let seed = Seed::default().with_credential(alice);
/// let request = Settings::new(["/data"], NodeId::new(1)?).check()?.with_seed(seed)?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Seed {
    /// Records that the caller supplies, such as restored topics, each before its partitions.
    ///
    /// They may come from krabka's or Kafka's encoding, which omit different fields.
    /// [`CheckedRequest::with_seed`] derives missing fields from other records, such as the name of a
    /// partition's topic. It moves feature levels into the request, where they replace the
    /// defaults.
    pub records: Vec<MetadataRecord>,
    /// The requested SCRAM credentials.
    pub credentials: Vec<ScramSpecification>,
    /// The requested entries of the access control list.
    pub acls: Vec<AclSpecification>,
}

impl Seed {
    /// Returns whether nothing is to be seeded.
    pub(super) fn is_empty(&self) -> bool {
        self.records.is_empty() && !self.has_users()
    }

    /// Returns whether SCRAM credentials or ACLs are requested.
    pub(super) fn has_users(&self) -> bool {
        !self.credentials.is_empty() || !self.acls.is_empty()
    }

    /// Returns the effective credentials: the last one for each user and mechanism.
    pub fn counting_credentials(&self) -> BTreeMap<(&str, ScramMechanism), &ScramSpecification> {
        let credentials = self.credentials.iter();
        btree::collect(credentials.map(|credential| (credential.whose(), credential)))
    }

    /// Returns whether the seed has credentials, either as specifications or as records. If
    /// it has, only the owner may read the files with the seed.
    pub fn holds_credentials(&self) -> bool {
        let is_credential = |record| matches!(record, &MetadataRecord::ScramCredential(_));
        !self.credentials.is_empty() || self.records.iter().any(is_credential)
    }
}

/// The checked settings of one run. [`RawSettings::check`] and [`with_seed`](Self::with_seed)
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
    /// True if `--found-until` has passed, so that the cluster exists.
    pub(super) is_past_deadline: bool,
    /// True if the initial voters were dropped for that reason.
    pub(super) has_dropped_voters: bool,
    pub(super) role: ConfiguredRole,
    /// True if `--replaced-nodes` lists the node when the run begins.
    pub(super) is_replaced: bool,
    pub(super) scram: ScramUse,
    pub(super) seed: Seed,
}

/// The kind of quorum.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Quorum {
    /// A static quorum, from the broker's configuration: kraft.version is 0.
    Static,
    /// The node is the only voter, at this endpoint.
    Standalone(Endpoint),
    /// These are the first voters.
    InitialControllers(VoterSet),
    /// The node joins a quorum later. The first voters of that quorum are not known.
    NoInitialControllers,
}

impl CheckedRequest {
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
    pub(super) fn scram_use(&self) -> ScramUse {
        if self.seed.holds_credentials() {
            ScramUse::Typed
        } else {
            self.scram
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

    fn check_directory_id(&mut self) -> Result<(), FormatError> {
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

#[cfg(test)]
mod tests {
    use super::*;

    use crate::Code;
    use crate::filesystem::{ErrorKind, Fault, Operation};
    use crate::ids::Uuid;

    fn settings(log_directories: &[&str]) -> RawSettings {
        RawSettings::new(log_directories.iter().copied(), NodeId::new(1).unwrap())
    }

    #[test]
    fn leaves_out_empty_paths() {
        let mut settings = settings(&["", "/d", ""]);
        settings.metadata_log_directory = Some(String::new());
        assert_eq!(settings.check().unwrap().log_directories(), ["/d"]);
    }

    #[test]
    fn refuses_settings_without_a_log_directory() {
        for none in [&[][..], &[""]] {
            let error = settings(none).check().unwrap_err();
            assert_eq!(error, FormatError::NoLogDirectory);
            assert_eq!(error.code(), Code::Usage);
        }
    }

    #[test]
    fn refuses_a_reserved_directory_id() {
        let mut settings = settings(&["/d"]);
        settings.directory_id = Some(DirectoryId(Uuid::ZERO));
        let error = settings.check().unwrap_err();
        assert_eq!(error.code(), Code::Usage);
        let message = "directory id AAAAAAAAAAAAAAAAAAAAAA is reserved: ";
        assert!(error.to_string().starts_with(message), "{error}");
    }

    #[test]
    fn refuses_what_the_layout_cannot_store() {
        let free_form = GivenClusterId::as_typed("my-cluster");
        let mut krabka = settings(&["/d"]);
        krabka.cluster_id = Some(free_form);
        let error = krabka.check();
        assert!(matches!(error, Err(FormatError::InvalidClusterId(_))));

        let mut kafka = settings(&["/d"]);
        kafka.kafka_version = "4.3.1".parse().ok();
        kafka
            .features
            .features
            .push((Feature::KrabkaVersion.name().into(), 1));
        let error = kafka.check();
        assert_eq!(error.unwrap_err().code(), Code::UnknownFeature);
    }

    /// The message is that of Kafka 3.9.1, in which `KRaftVersion` depends on 3.9-IV0.
    #[test]
    fn only_a_rerun_waives_a_dependency_of_an_older_kafka() {
        let mut dynamic = settings(&["/d"]);
        dynamic.kafka_version = "3.9.1".parse().ok();
        dynamic.features.release = Some("3.8".into());
        dynamic.quorum = QuorumSettings::NoInitialControllers;
        assert_eq!(
            dynamic.clone().check().unwrap_err().to_string(),
            "kraft.version could not be set to 1 because it depends on metadata.version level 21"
        );
        dynamic.ignore_formatted = true;
        let rerun = dynamic.check().unwrap();
        assert!(rerun.deferred.first_error().is_some());
    }

    /// Level 10 is 3.5-IV1, the last one without SCRAM records (KIP-900).
    #[test]
    fn takes_the_metadata_version_of_the_seed() {
        let level = MetadataRecord::FeatureLevel(FeatureLevel {
            name: "metadata.version".into(),
            level: 10,
        });
        let seed = Seed::default().with_records([level]);
        let with_seed = |seed| settings(&["/d"]).check().unwrap().with_seed(seed);
        let request = with_seed(seed.clone()).unwrap();
        assert_eq!(request.features().metadata_version().name(), "3.5-IV1");
        let user = ScramSpecification::new(ScramMechanism::Sha256, "alice", "secret").unwrap();
        let error = with_seed(seed.with_credential(user)).unwrap_err();
        assert_eq!(error, FormatError::ScramUnsupported);
    }

    #[test]
    fn a_failing_disk_under_the_credentials_file_is_no_usage_error() {
        for (kind, code) in [
            (ErrorKind::NotFound, Code::ScramFileUnreadable),
            (ErrorKind::InputOutput, Code::InputOutput),
        ] {
            let error = Fault::new(Operation::Read, kind).at("users");
            assert_eq!(FormatError::ScramFile(error).code(), code);
        }
    }
}
