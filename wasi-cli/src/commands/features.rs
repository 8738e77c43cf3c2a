//! `krabka-format version-mapping` and `feature-dependencies`, as `kafka-storage` has them.

use clap::{ArgAction, Parser};
use krabka_format_command::console::Console;
use krabka_format_command::exit::{finish, finish_with_error};
use krabka_format_command::names;
use krabka_format_config::properties::Kafka;
use krabka_format_formatter::features::{Feature, MetadataVersion};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::features::{
    Dependency, DependencyError, FeatureError, KafkaRelease, feature_dependency, version_mapping,
};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};
use serde::{Serialize, Serializer};

use super::configuration::kafka_version;
use super::json_result::print_json;
use crate::render;

/// The arguments of `version-mapping`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = names::VERSION_MAPPING,
    bin_name = "krabka-format version-mapping",
    override_usage = "krabka-format version-mapping [OPTIONS]",
    about = "Print the default feature levels of a metadata.version",
    after_long_help = "Example:\n  krabka-format version-mapping --kafka-version 4.3.1",
    disable_version_flag = true
)]
pub(crate) struct VersionMappingArguments {
    #[arg(short = 'r', long, value_name = "RELEASE", allow_hyphen_values = true, help = release_help())]
    pub(crate) release_version: Option<String>,

    /// The Kafka version, such as 4.3.1. Sets the default metadata.version, and omits features that
    /// this version lacks
    #[arg(long, value_name = "VERSION", value_parser = kafka_version::parse_flag)]
    pub(crate) kafka_version: Option<Kafka>,

    /// Print one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

fn release_help() -> String {
    format!(
        "The metadata.version, such as 4.1 or 4.1-IV1 [default: that of --kafka-version, or else {}]",
        MetadataVersion::LATEST_PRODUCTION.name()
    )
}

/// The arguments of `feature-dependencies`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = names::FEATURE_DEPENDENCIES,
    bin_name = "krabka-format feature-dependencies",
    override_usage = "krabka-format feature-dependencies [OPTIONS] --feature <NAME=LEVEL>...",
    about = "Print the dependencies of a feature level",
    after_long_help = "Example:\n  krabka-format feature-dependencies -f \
                       eligible.leader.replicas.version=1",
    disable_version_flag = true
)]
pub(crate) struct FeatureDependenciesArguments {
    /// A feature and its level; repeatable
    #[arg(short = 'f', long, value_name = "NAME=LEVEL", required = true, action = ArgAction::Append)]
    pub(crate) feature: Vec<String>,

    /// The Kafka version, such as 4.3.1. Rejects features and levels that this version lacks
    #[arg(long, value_name = "VERSION", value_parser = kafka_version::parse_flag)]
    pub(crate) kafka_version: Option<Kafka>,

    /// Print one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

/// One invocation of `version-mapping` or `feature-dependencies`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FeatureQuery {
    /// The levels of this release, or of the latest stable release.
    Levels(Option<String>),
    /// The dependencies of these levels.
    Dependencies(Vec<String>),
    /// The levels of a release in one version of Apache Kafka.
    KafkaLevels {
        /// The version of Kafka.
        kafka: KafkaRelease,
        /// The release, by default that of this Kafka.
        release: Option<String>,
    },
    /// The dependencies of levels in one version of Apache Kafka.
    KafkaDependencies {
        /// The version of Kafka.
        kafka: KafkaRelease,
        /// The levels, each as `NAME=LEVEL`.
        features: Vec<String>,
    },
    /// The error for a request for the default levels of a Kafka that is newer than the known ones.
    Refused(Diagnostic),
}

impl VersionMappingArguments {
    pub(crate) fn options(&self) -> FeatureQuery {
        let release = self.release_version.clone();
        match &self.kafka_version {
            Some(Kafka {
                why_not_known: Some(refusal),
                ..
            }) if release.is_none() => FeatureQuery::Refused(refusal.clone()),
            Some(kafka) => FeatureQuery::KafkaLevels {
                kafka: kafka.dialect.release,
                release,
            },
            None => FeatureQuery::Levels(release),
        }
    }
}

impl FeatureDependenciesArguments {
    pub(crate) fn options(&self) -> FeatureQuery {
        let features = self.feature.clone();
        match &self.kafka_version {
            Some(kafka) => FeatureQuery::KafkaDependencies {
                kafka: kafka.dialect.release,
                features,
            },
            None => FeatureQuery::Dependencies(features),
        }
    }
}

/// Prints the answer or the error as text, and returns the exit code.
pub(crate) fn run(options: &FeatureQuery, console: &mut dyn Console) -> ExitCode {
    print(options, false, console)
        .unwrap_or_else(|refusal| finish_with_error(refusal.code(), &refusal.text(), console))
}

pub(super) fn print(
    options: &FeatureQuery,
    is_json: bool,
    console: &mut dyn Console,
) -> Result<ExitCode, Diagnostic> {
    match options {
        FeatureQuery::Refused(refusal) => Err(refusal.clone()),
        FeatureQuery::Levels(release) => print_levels(None, release.as_deref(), is_json, console),
        FeatureQuery::KafkaLevels { kafka, release } => {
            print_levels(Some(*kafka), release.as_deref(), is_json, console)
        }
        FeatureQuery::Dependencies(features) => {
            print_dependencies(None, features.iter().map(String::as_str), is_json, console)
        }
        FeatureQuery::KafkaDependencies { kafka, features } => {
            let features = features.iter().map(String::as_str);
            print_dependencies(Some(*kafka), features, is_json, console)
        }
    }
}

fn metadata_version(
    kafka: Option<KafkaRelease>,
    release: Option<&str>,
) -> Result<MetadataVersion, FeatureError> {
    match (kafka, release) {
        (Some(kafka), _) => kafka.version(release.unwrap_or(kafka.latest(false).name()), true),
        (None, None) => Ok(MetadataVersion::LATEST_PRODUCTION),
        (None, Some(given)) => MetadataVersion::LATEST_TESTING
            .find_release(given)
            .ok_or_else(|| FeatureError::UnknownRelease {
                given: given.to_owned(),
                latest: MetadataVersion::LATEST_TESTING,
            }),
    }
}

/// Prints the default levels of a release, limited to those that `kafka` supports.
pub(crate) fn print_levels(
    kafka: Option<KafkaRelease>,
    release: Option<&str>,
    is_json: bool,
    console: &mut dyn Console,
) -> Result<ExitCode, Diagnostic> {
    let version = metadata_version(kafka, release)
        .map_err(|error| Diagnostic::new(Code::UnknownRelease, error))?;
    let mut levels = Vec::new();
    for (feature, level) in version_mapping(version) {
        if let Some(highest) = kafka.map_or(Some(level), |kafka| kafka.highest_level(feature)) {
            levels.push((feature.name(), level.min(highest)));
        }
    }
    let level = version.feature_level();
    if is_json {
        levels.insert(0, (Feature::MetadataVersion.name(), level));
        let mapping = Mapping {
            metadata_version: version.name(),
            features: Levels(levels),
        };
        return Ok(print_json(&mapping, console));
    }
    let name = Shown(release.unwrap_or(version.name()));
    console.print(&render::data(format!("metadata.version={level} ({name})")));
    for (feature, level) in levels {
        console.print(&render::data(format!("{feature}={level}")));
    }
    Ok(finish(ExitCode::Success, console))
}

/// Prints the dependencies. Like Kafka's tool, prints the text for each feature until one is
/// invalid.
pub(crate) fn print_dependencies<'a>(
    kafka: Option<KafkaRelease>,
    features: impl Iterator<Item = &'a str>,
    is_json: bool,
    console: &mut dyn Console,
) -> Result<ExitCode, Diagnostic> {
    let refused = |error: DependencyError| Diagnostic::new(error.code(), error);
    let mut dependencies = Vec::new();
    for text in features {
        let dependency = feature_dependency(text).map_err(refused)?;
        let (feature, level, _) = dependency;
        if let Some(kafka) = kafka {
            check_level(kafka, feature, level).map_err(refused)?;
        }
        if is_json {
            dependencies.push(FeatureLevel::from(dependency));
        } else {
            console.print_all(&render::dependency(dependency));
        }
    }
    Ok(if is_json {
        print_json(&Dependencies { dependencies }, console)
    } else {
        finish(ExitCode::Success, console)
    })
}

/// Feature levels, as a JSON object that keeps their order.
struct Levels(Vec<(&'static str, i16)>);

impl Serialize for Levels {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().copied())
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Mapping {
    metadata_version: &'static str,
    features: Levels,
}

#[derive(Serialize)]
struct Dependencies {
    dependencies: Vec<FeatureLevel>,
}

#[derive(Serialize)]
struct FeatureLevel {
    feature: &'static str,
    level: i16,
    requires: Levels,
}

impl From<Dependency> for FeatureLevel {
    fn from((feature, level, required): Dependency) -> Self {
        let required = required.map(|(other, minimum)| (other.name(), minimum));
        Self {
            feature: feature.name(),
            level,
            requires: Levels(Vec::from_iter(required)),
        }
    }
}

/// Refuses a feature or a level that only a later Kafka has.
fn check_level(kafka: KafkaRelease, feature: Feature, level: i16) -> Result<(), DependencyError> {
    let Some(highest) = kafka.highest_level(feature) else {
        return Err(DependencyError::Feature(feature.name().into()));
    };
    if level <= highest {
        Ok(())
    } else if feature == Feature::MetadataVersion {
        Err(DependencyError::MetadataVersion(level))
    } else {
        Err(DependencyError::Level { feature, level })
    }
}
