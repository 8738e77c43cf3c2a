//! The settings that a configuration and the flags of `format` stand for, in one release of Kafka.

use std::collections::BTreeMap;
use std::fmt::Display;

use krabka_format_core::Code;
use krabka_format_core::features::{
    Feature, FeatureError, FinalizedFeatures, KafkaRelease, MetadataVersion, parse_feature_argument,
};
use krabka_format_core::format::{QuorumSettings, Settings};
use krabka_format_core::ids::{GivenClusterId, NodeId, Uuid};
use krabka_format_core::layout::Layout;
use krabka_format_core::shown::Refused;
use krabka_format_core::voters::{ControllerListener, ListenerName};

use super::arguments::{Arguments, Command, Flag};
use super::config::{BOOTSTRAP_SERVERS, Config, PROTOCOL_VERSION, Storage, VOTERS};
use super::dialect::Dialect;
use super::release::{self, Kafka};
use super::{Call, Refusal, java, marker};

/// The settings of a run.
pub(super) struct Chosen {
    pub(super) settings: Settings,
    /// True if the user gave a release or a feature level.
    pub(super) has_levels: bool,
}

fn usage(text: impl Display) -> Refusal {
    Refusal::new(Code::Usage, text)
}

/// Returns the settings that the directories of a node have by themselves.
pub(super) fn of_storage(storage: &Storage, node_id: NodeId) -> Settings {
    let mut settings = Settings::new(java::sorted(storage.log_dirs.clone()), node_id);
    settings.metadata_log_directory = Some(storage.metadata_log_dir.clone());
    (settings.layout, settings.like_kafka_storage) = (Layout::Kafka, true);
    settings.is_only_controller = !storage.is_broker;
    settings.features.kafka = Some(KafkaRelease::LATEST);
    settings
}

/// Returns the settings that a configuration has by itself.
pub(super) fn of_config(config: &Config) -> Settings {
    let mut settings = of_storage(&config.storage(), config.node_id);
    settings.features.unstable = config.is_unstable;
    if config.voters.is_empty() {
        settings.quorum = QuorumSettings::NoInitialControllers;
    }
    settings
}

/// Returns the settings of a run. The checks have the order of `StorageTool.runFormatCommand`.
pub(super) fn choose(call: &Call<'_>, config: &Config, kafka: &Kafka) -> Result<Chosen, Refusal> {
    let (arguments, dialect) = (&call.arguments, kafka.dialect);
    refuse_later_flags(arguments, dialect)?;
    let mut settings = of_config(config);
    settings.ignore_formatted = arguments.has(Flag::IgnoreFormatted);
    settings.cluster_id = Some(cluster_id(arguments, dialect)?);
    let given = given_release(arguments, config, dialect)?;
    let features = arguments.all(Flag::Feature).map(parse_feature_argument);
    let features: Result<BTreeMap<String, i16>, _> = features.collect();
    let mut features = features.map_err(usage)?;
    // The tool of 3.8 has no other feature, and skips the names that it does not know.
    features.retain(|name, _| dialect.is_since("3.9") || name == Feature::MetadataVersion.name());
    choose_quorum(arguments, config, dialect, &mut settings)?;
    let has_levels = given.is_some() || !features.is_empty();
    let has_version = features.contains_key(Feature::MetadataVersion.name());
    let version = match (given, &kafka.why_not_known) {
        // Before 3.9, the flag counts more than the configuration.
        (Some(_), _) if has_version && !dialect.is_since("3.9") => None,
        (Some(given), _) => Some(given),
        (None, _) if has_version => None,
        (None, None) => Some(dialect.default_version(config.is_unstable)),
        // Only the metadata log directory has the release in it.
        (None, Some(why)) => {
            let stored = stored_version(call, &config.metadata_log_dir, config.is_unstable);
            Some(stored.ok_or_else(|| why.clone())?)
        }
    };
    settings.features.kafka = Some(dialect.release);
    settings.features.release = version.map(|version| version.name().into());
    settings.features.features = features.into_iter().collect();
    Ok(Chosen {
        settings,
        has_levels,
    })
}

/// Refuses the flags that came after the release. Its nodes stop on what these flags write.
fn refuse_later_flags(arguments: &Arguments, dialect: Dialect) -> Result<(), Refusal> {
    let mut flags = Command::flags(Some(Command::Format)).1.iter();
    if let Some(flag) = flags.find(|flag| arguments.has(**flag) && !dialect.has(**flag)) {
        let (flag, release) = (flag.names().0, dialect.release.name());
        return Err(usage(format_args!(
            "unrecognized arguments: '{flag}'. Kafka {release} does not have this flag."
        )));
    }
    if !dialect.is_since("3.9") && arguments.has(Flag::Release) && arguments.has(Flag::Feature) {
        return Err(usage(
            "Both --release-version and --feature were set. Only one of the two flags can be set.",
        ));
    }
    Ok(())
}

fn cluster_id(arguments: &Arguments, dialect: Dialect) -> Result<GivenClusterId, Refusal> {
    let text = arguments.get(Flag::ClusterId).unwrap_or_default();
    if dialect.compares_ids() {
        return Ok(GivenClusterId::as_typed(text));
    }
    match Uuid::parse(text) {
        Ok(id) => Ok(GivenClusterId::as_typed(&id.to_string())),
        Err(cause) => Err(usage(format_args!(
            "Cluster ID string {} does not appear to be a valid UUID: {cause}",
            Refused(text)
        ))),
    }
}

/// Returns the version of `--release-version`, or else that of the configuration.
fn given_release(
    arguments: &Arguments,
    config: &Config,
    dialect: Dialect,
) -> Result<Option<MetadataVersion>, Refusal> {
    let flag = arguments.get(Flag::Release);
    let Some(given) = flag.or(config.protocol_version.as_deref()) else {
        return Ok(None);
    };
    let version = dialect.release.version(given, config.is_unstable);
    version.map(Some).map_err(|error| {
        let advice = match flag {
            None => format!(". It is the value of {PROTOCOL_VERSION}."),
            Some(_) if !dialect.is_known && KafkaRelease::is_later(given) => {
                format!(". {}", release::for_later_kafka())
            }
            Some(_) => String::new(),
        };
        Refusal::new(Code::UnknownRelease, format_args!("{error}{advice}"))
    })
}

/// Returns the version with which the metadata log directory was formatted, or else the latest one.
/// Returns `None` if the directory is not formatted.
pub(super) fn stored_version(
    call: &Call<'_>,
    path: &str,
    is_unstable: bool,
) -> Option<MetadataVersion> {
    marker::read(call, path)?;
    let metadata = marker::look(call, path).metadata;
    let levels = metadata.and_then(|metadata| metadata.features);
    let level = levels.and_then(|levels| levels.get(Feature::MetadataVersion.name()).copied());
    let latest = KafkaRelease::LATEST.latest(is_unstable);
    let stored = level.and_then(MetadataVersion::from_feature_level);
    Some(stored.map_or(latest, |stored| stored.min(latest)))
}

fn choose_quorum(
    arguments: &Arguments,
    config: &Config,
    dialect: Dialect,
    settings: &mut Settings,
) -> Result<(), Refusal> {
    let voters = arguments.get(Flag::InitialControllers);
    if voters.is_none() && !arguments.has(Flag::Standalone) {
        let joins = arguments.has(Flag::NoInitialControllers);
        if config.roles.is_controller && config.voters.is_empty() && !joins {
            return Err(usage(format_args!(
                "Because {VOTERS} is not set on this controller, you must specify one of the \
                 following: --standalone, --initial-controllers, or --no-initial-controllers."
            )));
        }
        if !dialect.has_quorum_in_config() {
            settings.quorum = if joins {
                QuorumSettings::NoInitialControllers
            } else {
                QuorumSettings::Static
            };
        }
        return Ok(());
    }
    if !config.voters.is_empty() && dialect.has_quorum_in_config() {
        return Err(usage(format_args!(
            "You cannot specify {VOTERS} and format the node with --initial-controllers or \
             --standalone. If you want to use dynamic quorum, please remove {VOTERS} and specify \
             {BOOTSTRAP_SERVERS} instead."
        )));
    }
    let name = config.listeners.controller_names.first();
    let name = name.map(|name| ListenerName::parse(name)).transpose();
    settings.controller_listener_name = name.map_err(|error| usage(error).only_ours())?;
    settings.quorum = match voters {
        Some(voters) => QuorumSettings::InitialControllers(voters.into()),
        None => QuorumSettings::Standalone(own_listener(config)?),
    };
    Ok(())
}

/// Returns the address of a standalone controller (`createStandaloneDynamicVoters`).
fn own_listener(config: &Config) -> Result<ControllerListener, Refusal> {
    let mut listeners = config.listeners.of_controller().into_iter();
    let own = listeners.find(|_| config.roles.is_controller);
    let own = own.ok_or_else(|| usage("You can only use --standalone on a controller."))?;
    let address = match &*own.host {
        "" => format!("localhost:{}", own.port),
        host if host.contains(':') => format!("[{host}]:{}", own.port),
        host => format!("{host}:{}", own.port),
    };
    ControllerListener::parse(&address).map_err(|error| usage(error).only_ours())
}

/// Applies the checks of the levels that only earlier releases have.
pub(super) fn check_levels(
    config: &Config,
    dialect: Dialect,
    features: &FinalizedFeatures,
) -> Result<(), Refusal> {
    const DIRECTORY_IDS: &str = "3.7-IV2";
    const DYNAMIC_QUORUM: i16 = 21;
    let version = features.metadata_version();
    // `KRaftVersion.dependencies` became empty when the quorum moved into the configuration.
    let level = features.kraft_version();
    if level > 0 && !dialect.has_quorum_in_config() && version.feature_level() < DYNAMIC_QUORUM {
        let error = FeatureError::UnmetDependency {
            feature: Feature::KRaftVersion,
            level,
            on: Feature::MetadataVersion,
            minimum: DYNAMIC_QUORUM,
        };
        return Err(Refusal::new(error.code(), error));
    }
    // Only these tools call `KafkaConfig.validateWithMetadataVersion`.
    let checks_directories = matches!(dialect.release.name(), "3.7" | "3.8");
    let has_several = config.roles.is_broker && config.log_dirs.1.len() > 1;
    if checks_directories && has_several && version.find_release(DIRECTORY_IDS).is_none() {
        return Err(usage(format_args!(
            "Invalid configuration for metadata version: requirement failed: Multiple log \
             directories (aka JBOD) are not supported in the current MetadataVersion {version}. \
             Need {DIRECTORY_IDS} or higher"
        )));
    }
    Ok(())
}
