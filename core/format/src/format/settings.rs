//! Validates the [`RawSettings`] of a format, and turns them into a [`CheckedRequest`]. No I/O is involved.

use alloc::string::String;
use alloc::vec::Vec;

use super::deferred::{Deferred, NeededFor};
use super::error::FormatError;
use super::quorum::Quorum;
use super::request::{
    BootstrapServers, CheckedRequest, ConfiguredRole, KafkaSupport, Phase, ScramUse,
    resolve_features,
};
use super::seed::Seed;
use crate::features::{
    self, FeatureSettings, FinalizedFeatures, KafkaRelease, KafkaVersionError, KrabkaRelease,
    QuorumKind, TargetKafka,
};
use crate::ids::{DirectoryId, GivenClusterId, NodeId};
use crate::layout::Layout;
use crate::log_directories::{AllowedParents, Nesting, distinct_paths};
use crate::voters::reachability::{Destination, expand_short_ipv4};
use crate::voters::{
    self, ControllerListener, InitialController, ListenerName, Voter, VoterSet, krabka_syntax,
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
    /// The controllers through which the node's configuration finds its dynamic quorum.
    pub bootstrap_servers: BootstrapServers,
    /// The values of `--initial-controllers` before the last one. Kafka's syntax ignores them.
    pub earlier_voter_lists: Vec<String>,
    /// The node's Kafka version, compared with those that this program knows.
    pub kafka_support: KafkaSupport,
    /// The address at which the node's configuration has its controller listener.
    pub own_address: Option<Destination>,
    /// The evidence that the cluster has SCRAM users, even if this format creates none.
    pub scram: ScramUse,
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
            bootstrap_servers: BootstrapServers::Unknown,
            earlier_voter_lists: Vec::new(),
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
        let voters = match voters {
            Err(error) if self.ignore_formatted && self.are_voters_valid_for_krabka() => {
                deferred.add_for_rerun(error.into());
                None
            }
            voters => deferred.check(voters.map_err(FormatError::from))?,
        };
        Ok(voters.map_or(Quorum::NoInitialControllers, Quorum::InitialControllers))
    }

    fn are_voters_valid_for_krabka(&self) -> bool {
        matches!(&self.quorum, QuorumSettings::InitialControllers(list)
            if krabka_syntax::accepts_voters(list, self.node_id))
    }

    /// Returns whether an earlier `--initial-controllers` differs from the one that counts.
    fn overrides_voters(&self, quorum: &Quorum) -> bool {
        let Quorum::InitialControllers(last) = quorum else {
            return false;
        };
        let parse = |list: &String| voters::parse_initial_controllers(list, &self.listener_name());
        let mut earlier = self.earlier_voter_lists.iter().map(parse);
        earlier.any(|voters| voters.as_ref() != Ok(last))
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
        let has_overridden_voters = self.overrides_voters(&quorum);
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
            phase: Phase::Founding,
            role: self.role,
            bootstrap_servers: self.bootstrap_servers,
            has_overridden_voters,
            is_replaced: false,
            scram: self.scram,
            seed: Seed::default(),
            derives_keys: true,
        };
        request.check_directory_id()?;
        if request.log_directories.is_empty() {
            return Err(FormatError::NoLogDirectory);
        }
        Ok(request)
    }
}

#[cfg(test)]
mod tests {
    use core::assert_matches;

    use super::*;

    use alloc::string::ToString as _;

    use crate::Code;
    use crate::features::Feature;
    use crate::filesystem::{ErrorKind, Fault, Operation};
    use crate::ids::Uuid;
    use crate::records::{FeatureLevel, MetadataRecord, ScramMechanism};
    use crate::seed::ScramSpecification;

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
        assert_matches!(error, Err(FormatError::InvalidClusterId(_)));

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
