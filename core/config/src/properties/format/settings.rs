//! Derives format settings from a configuration and the `kafka-storage format` flags, as the target
//! Kafka version would.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use core::fmt::Display;

use krabka_format_formatter::Code;
use krabka_format_formatter::features::{Feature, MetadataVersion};
use krabka_format_formatter::format::QuorumSettings;
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::{
    FeatureFlag, KafkaRelease, parse_feature_argument,
};
use krabka_format_formatter::internal::format::{KafkaSupport, Quorum, RawSettings};
use krabka_format_formatter::internal::voters::parse_initial_controllers;
use krabka_format_formatter::voters::{ControllerListener, ListenerName};

use super::command::FormatCommand;
use super::kafka_version;
use crate::properties::dialect::Dialect;
use crate::properties::node::NodeConfig;
use crate::properties::release::newer_kafka_advice;
use crate::rule::StaticText;

declare_rules! {
    fn release_refused(error: Detail<'_>) {
        name: "command/release-refused",
        code: UnknownRelease,
        check: Error,
        message: "{error}",
        meaning: "this Kafka cannot format the requested metadata.version.",
        advice: "Pass a supported version to --release-version.",
    }

    fn release_of_key_refused(error: Detail<'_>) {
        name: "command/release-of-key-refused",
        code: UnknownRelease,
        check: Error,
        message: "{error}. It is the value of inter.broker.protocol.version.",
        meaning: "inter.broker.protocol.version is not a metadata.version that this Kafka can format.",
        advice: "Remove inter.broker.protocol.version, or pass --release-version.",
    }

    fn release_later(error: Detail<'_>, advice: Detail<'_>) {
        name: "command/release-later",
        code: UnknownRelease,
        check: Error,
        message: "{error}.",
        help: "{advice}",
        meaning: "the requested metadata.version is newer than this program knows.",
        advice: "Upgrade krabka-format, or format with Kafka's own tool.",
    }

    fn flag_too_new(flag: StaticText, release: &str) {
        name: "command/flag-too-new",
        code: Usage,
        check: Error,
        message: "unrecognized arguments: '{flag}'. Kafka {release} does not have this flag.",
        advice: "Remove the flag, or use a Kafka version that has it.",
    }

    fn release_and_feature() {
        name: "command/release-and-feature",
        code: Usage,
        check: Error,
        message: "Both --release-version and --feature were set. Only one of the two flags can be \
            set.",
        advice: "Remove either --release-version or --feature.",
    }

    fn quorum_flag_missing() {
        name: "command/quorum-flag-missing",
        code: Usage,
        check: Error,
        message: "Because controller.quorum.voters is not set on this controller, you must \
            specify one of the following: --standalone, --initial-controllers, or \
            --no-initial-controllers.",
        advice: "Use --standalone or --initial-controllers for a new cluster, and \
                 --no-initial-controllers to join an existing one.",
    }

    fn two_voter_sets() {
        name: "command/two-voter-sets",
        code: Usage,
        check: Error,
        message: "You cannot specify controller.quorum.voters and format the node with \
            --initial-controllers or --standalone.",
        help: "If you want to use dynamic quorum, please remove controller.quorum.voters and \
            specify controller.quorum.bootstrap.servers instead.",
    }

    fn standalone_broker() {
        name: "command/standalone-broker",
        code: Usage,
        check: Error,
        message: "You can only use --standalone on a controller.",
        advice: "Format a broker without --standalone.",
    }
}

/// The result of [`FormatCommand::choose`].
#[derive(Debug)]
pub struct Chosen {
    /// The settings.
    pub settings: RawSettings,
    /// True if the user gave a release or a feature level.
    pub has_levels: bool,
}

fn usage(text: impl Display) -> Diagnostic {
    Diagnostic::new(Code::Usage, text)
}

impl Dialect {
    /// Returns the cluster id as the release stores it: as typed, or before 3.7 as a parsed UUID.
    pub(super) fn cluster_id(self, text: &str) -> Result<GivenClusterId, Diagnostic> {
        self.assumed_version()
            .cluster_id(text)
            .map_err(kafka_version::describe)
    }
}

impl FormatCommand<'_> {
    /// Derives the format settings. Checks run in the order of `StorageTool.runFormatCommand`.
    pub fn choose(&self, config: &NodeConfig) -> Result<Chosen, Diagnostic> {
        self.refuse_unsupported_flags()?;
        let mut settings = config.settings();
        settings.ignore_formatted = self.arguments.ignore_formatted;
        if let Some((_, earlier)) = self.arguments.voter_lists.split_last() {
            settings.earlier_voter_lists = earlier.into();
        }
        if let Some(id) = &self.arguments.cluster_id {
            settings.cluster_id = Some(self.kafka.dialect.cluster_id(id)?);
        }
        let release = self.given_release(config)?;
        let features = self.given_features()?;
        self.choose_quorum(config, &mut settings)?;
        let has_levels = release.is_some() || !features.is_empty();
        let version = if features.contains_key(Feature::MetadataVersion.name()) {
            // If this Kafka reads all features, keep the release, so that the conflict is reported.
            // Otherwise `--feature` overrides the version in the configuration.
            release.filter(|_| self.reads_all_features())
        } else if release.is_none() && self.is_new_node_of_newer_kafka(config) {
            // The plan refuses these defaults unless the node only joins its cluster.
            settings.features.default_version = Some(KafkaRelease::LATEST.latest(false));
            None
        } else {
            Some(release.map_or_else(|| self.default_version(config), Ok)?)
        };
        settings.features.kafka = Some(self.kafka.dialect.release);
        settings.kafka_support = self.kafka_support();
        settings.features.release = version.map(|version| version.name().into());
        settings.features.features = features.into_iter().collect();
        self.check_ids_ignored_by_kafka(&config.storage, &settings)?;
        Ok(Chosen {
            settings,
            has_levels,
        })
    }

    pub(super) fn kafka_support(&self) -> KafkaSupport {
        if self.kafka.dialect.is_known {
            KafkaSupport::Known
        } else if self.kafka.is_newer() {
            KafkaSupport::Newer
        } else {
            KafkaSupport::Unknown
        }
    }

    /// Returns whether the node is the only voter of its cluster, so that no other node has to agree
    /// on the cluster id beforehand.
    pub fn is_sole_voter(&self, config: &NodeConfig) -> bool {
        let node_id = config.node_id.get();
        let is_alone_in_config = config.quorum.voters.keys().all(|id| *id == node_id);
        let is_alone_in_flags = match self.arguments.quorum {
            Quorum::Standalone(()) => true,
            Quorum::InitialControllers(()) => {
                let voters = parse_initial_controllers(self.voters(), &ListenerName::default());
                voters.is_ok_and(|voters| voters.iter().all(|voter| voter.node_id == node_id))
            }
            Quorum::Static | Quorum::NoInitialControllers => config.quorum.is_static(),
        };
        config.roles.is_controller && is_alone_in_config && is_alone_in_flags
    }

    /// Returns whether other nodes have to agree on a cluster id that is not given. An invalid
    /// configuration has its own error.
    pub fn lacks_cluster_id(&self, config: Option<&NodeConfig>) -> bool {
        let may_omit = self.arguments.kafka_version.is_some()
            && config.is_none_or(|it| self.is_sole_voter(it));
        self.arguments.cluster_id.is_none() && !may_omit
    }

    /// Returns the value of `--initial-controllers`. As in Kafka's tool, only the last one counts.
    fn voters(&self) -> &str {
        self.arguments.voter_lists.last().map_or("", String::as_str)
    }

    /// Returns whether a controller gets no voters from a flag or the file, and so would never be
    /// elected. Without a configuration, any node may be such a controller.
    pub fn lacks_quorum_flag(&self, config: Option<&NodeConfig>) -> bool {
        self.arguments.quorum == Quorum::Static
            && config.map_or(self.kafka.dialect.release.has_dynamic_quorum(), |config| {
                config.roles.is_controller && !config.quorum.is_static()
            })
    }

    /// Returns whether `metadata.version` has no source: neither a known Kafka version, a flag, a
    /// configuration key nor a formatted directory.
    pub fn lacks_release(&self, config: Option<&NodeConfig>) -> bool {
        let name = Feature::MetadataVersion.name();
        let has_level = self
            .arguments
            .features
            .iter()
            .any(|level| level.starts_with(name));
        let node_has_version = config.is_some_and(|config| {
            config.protocol_version.is_some() || self.default_version(config).is_ok()
        });
        self.kafka.why_not_known.is_some()
            && self.arguments.release.is_none()
            && !has_level
            && !node_has_version
    }

    /// Refuses flags that this Kafka version lacks. Its nodes cannot start with what the flags
    /// write.
    fn refuse_unsupported_flags(&self) -> Result<(), Diagnostic> {
        let flags = self.arguments;
        let dialect = self.kafka.dialect;
        let is_dynamic = dialect.release.has_dynamic_quorum();
        let require = |exists: bool, flag: &'static str| -> Result<(), Diagnostic> {
            if exists {
                return Ok(());
            }
            Err(flag_too_new(StaticText(flag), dialect.release.name()))
        };
        if !flags.credentials.is_empty() {
            require(dialect.tool().has_add_scram, "--add-scram")?;
        }
        if !flags.features.is_empty() {
            require(
                dialect.tool().feature_flag != FeatureFlag::Absent,
                "--feature",
            )?;
        }
        match flags.quorum {
            Quorum::Static => {}
            Quorum::Standalone(()) => require(is_dynamic, "--standalone")?,
            Quorum::InitialControllers(()) => require(is_dynamic, "--initial-controllers")?,
            Quorum::NoInitialControllers => require(is_dynamic, "--no-initial-controllers")?,
        }
        if !self.reads_all_features() && flags.release.is_some() && !flags.features.is_empty() {
            return Err(release_and_feature());
        }
        Ok(())
    }

    /// Returns the version of `--release-version`, or else that of the configuration.
    fn given_release(&self, config: &NodeConfig) -> Result<Option<MetadataVersion>, Diagnostic> {
        let flag = self.arguments.release.as_deref();
        let dialect = self.kafka.dialect;
        let Some(given) = flag.or(config.protocol_version.as_deref()) else {
            return Ok(None);
        };
        let version = dialect.release.version(given, config.is_unstable);
        version.map(Some).map_err(|error| match flag {
            None => release_of_key_refused(&error),
            Some(_) if !dialect.is_known && KafkaRelease::is_later(given) => {
                release_later(&error, &newer_kafka_advice())
            }
            Some(_) => release_refused(&error),
        })
    }

    fn is_new_node_of_newer_kafka(&self, config: &NodeConfig) -> bool {
        self.kafka.is_newer() && !self.is_formatted(&config.storage.metadata_log_dir)
    }

    fn reads_all_features(&self) -> bool {
        self.kafka.dialect.tool().feature_flag == FeatureFlag::AllFeatures
    }

    /// Returns the levels of `--feature`, by name.
    fn given_features(&self) -> Result<BTreeMap<String, i16>, Diagnostic> {
        let arguments = self.arguments.features.iter().map(String::as_str);
        let levels: Result<BTreeMap<_, _>, _> = arguments.map(parse_feature_argument).collect();
        let mut levels = levels.map_err(usage)?;
        if !self.reads_all_features() {
            levels.retain(|name, _| name == Feature::MetadataVersion.name());
        }
        Ok(levels)
    }

    /// Returns the default `metadata.version`. Only the metadata log directory stores it, so once
    /// that directory is formatted, the Kafka version need not be known.
    fn default_version(&self, config: &NodeConfig) -> Result<MetadataVersion, Diagnostic> {
        let Some(why_not_known) = &self.kafka.why_not_known else {
            return Ok(self.kafka.dialect.default_version(config.is_unstable));
        };
        let stored = self.stored_version(&config.storage.metadata_log_dir, config.is_unstable);
        stored.ok_or_else(|| why_not_known.clone())
    }

    fn choose_quorum(
        &self,
        config: &NodeConfig,
        settings: &mut RawSettings,
    ) -> Result<(), Diagnostic> {
        let flag_selects_quorum = !self.kafka.dialect.has_quorum_in_config();
        match self.arguments.quorum {
            Quorum::Static if self.lacks_quorum_flag(Some(config)) => {
                return Err(quorum_flag_missing());
            }
            Quorum::Static if flag_selects_quorum => settings.quorum = QuorumSettings::Static,
            Quorum::NoInitialControllers if flag_selects_quorum => {
                settings.quorum = QuorumSettings::NoInitialControllers;
            }
            Quorum::Static | Quorum::NoInitialControllers => {}
            // Two voter sets would contradict each other.
            _ if config.quorum.is_static() && !flag_selects_quorum => {
                return Err(two_voter_sets());
            }
            Quorum::InitialControllers(()) => {
                settings.controller_listener_name = listener_name(config)?;
                settings.quorum = QuorumSettings::InitialControllers(self.voters().into());
            }
            Quorum::Standalone(()) => {
                settings.controller_listener_name = listener_name(config)?;
                settings.quorum = QuorumSettings::Standalone(standalone_listener(config)?);
            }
        }
        Ok(())
    }
}

/// Returns the listener name for the endpoints of the initial controllers.
fn listener_name(config: &NodeConfig) -> Result<Option<ListenerName>, Diagnostic> {
    let name = config.listeners.controller_names.first();
    let name = name.map(|name| ListenerName::parse(name)).transpose();
    name.map_err(|error| usage(error).stricter_than_kafka())
}

/// Returns the address of a standalone controller (`StorageTool.createStandaloneDynamicVoters`).
fn standalone_listener(config: &NodeConfig) -> Result<ControllerListener, Diagnostic> {
    let listener = config.listeners.controller_endpoints().into_iter().next();
    let listener = match listener {
        Some(listener) if config.roles.is_controller => listener,
        _ => return Err(standalone_broker()),
    };
    let address = match listener.host.as_str() {
        "" => format!("localhost:{}", listener.port),
        host if host.contains(':') => format!("[{host}]:{}", listener.port),
        host => format!("{host}:{}", listener.port),
    };
    ControllerListener::parse(&address).map_err(|error| usage(error).stricter_than_kafka())
}
