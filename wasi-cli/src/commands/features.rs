//! `krabka-format version-mapping` and `feature-dependencies`, as `kafka-storage` has them.

use clap::{ArgAction, Parser};
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::features::{
    FeatureError, KafkaRelease, KafkaVersion, MetadataVersion, feature_dependency, version_mapping,
};
use krabka_format_formatter::shown::Shown;

use super::doctor::kafka_version;
use crate::console::Console;
use crate::ending::{close, end_with, refuse};
use crate::render;

/// The arguments of `version-mapping`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = "version-mapping",
    bin_name = "krabka-format version-mapping",
    override_usage = "krabka-format version-mapping [OPTIONS]",
    about = "Prints the feature levels of a release",
    after_long_help = "Example:\n  krabka-format version-mapping --release-version 4.1",
    disable_version_flag = true
)]
pub(crate) struct VersionMappingArguments {
    /// The release, such as 4.1 or 4.1-IV1 [default: the latest stable release]
    #[arg(short = 'r', long, value_name = "RELEASE", allow_hyphen_values = true)]
    pub(crate) release_version: Option<String>,

    /// The version of Apache Kafka, such as 4.3.1. It sets the default release, and leaves out the
    /// features that this Kafka lacks
    #[arg(long, value_name = "VERSION", value_parser = kafka_version)]
    pub(crate) kafka_version: Option<KafkaVersion>,
}

/// The arguments of `feature-dependencies`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = "feature-dependencies",
    bin_name = "krabka-format feature-dependencies",
    override_usage = "krabka-format feature-dependencies --feature <NAME=LEVEL>...",
    about = "Prints what a feature level depends on",
    after_long_help = "Example:\n  krabka-format feature-dependencies --feature \
                       eligible.leader.replicas.version=1",
    disable_version_flag = true
)]
pub(crate) struct FeatureDependenciesArguments {
    /// A feature and its level; repeatable
    #[arg(short = 'f', long, value_name = "NAME=LEVEL", required = true, action = ArgAction::Append)]
    pub(crate) feature: Vec<String>,
}

/// A question about features.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum FeatureQuestion {
    /// The levels of this release, or of the latest stable release.
    Levels(Option<String>),
    /// The dependencies of these levels.
    Dependencies(Vec<String>),
    /// The levels of a release in one version of Apache Kafka.
    #[non_exhaustive]
    KafkaLevels {
        /// The version of Kafka.
        kafka: KafkaRelease,
        /// The release, by default that of this Kafka.
        release: Option<String>,
    },
}

/// Prints the answer, and returns the exit code.
pub(crate) fn run(question: &FeatureQuestion, console: &mut dyn Console) -> ExitCode {
    match question {
        FeatureQuestion::Levels(release) => levels(release.as_deref(), console),
        FeatureQuestion::Dependencies(features) => dependencies(features, console),
        FeatureQuestion::KafkaLevels { kafka, release } => {
            kafka_levels(*kafka, release.as_deref(), console)
                .unwrap_or_else(|error| refuse(&error.into(), console))
        }
    }
}

fn levels(release: Option<&str>, console: &mut dyn Console) -> ExitCode {
    let version = match release {
        None => MetadataVersion::LATEST_PRODUCTION,
        Some(given) => {
            let Some(version) = MetadataVersion::from_release(given, true) else {
                let (given, latest) = (given.to_owned(), MetadataVersion::LATEST_TESTING);
                let error = FeatureError::UnknownRelease { given, latest };
                return refuse(&error.into(), console);
            };
            version
        }
    };
    let name = release.unwrap_or(version.name());
    let level = version.feature_level();
    console.print(&render::answer(format!(
        "metadata.version={level} ({})",
        Shown(name)
    )));
    for (feature, level) in version_mapping(version) {
        console.print(&render::answer(format!("{feature}={level}")));
    }
    close(ExitCode::Success, console)
}

/// Prints the levels as the tool of this Kafka does.
pub(crate) fn kafka_levels(
    kafka: KafkaRelease,
    release: Option<&str>,
    console: &mut dyn Console,
) -> Result<ExitCode, FeatureError> {
    let name = release.unwrap_or(kafka.latest(false).name());
    let version = kafka.version(name, true)?;
    let level = version.feature_level();
    console.print(&render::answer(format!(
        "metadata.version={level} ({})",
        Shown(name)
    )));
    for (feature, level) in version_mapping(version) {
        if let Some(highest) = kafka.highest_level(feature) {
            console.print(&render::answer(format!("{feature}={}", level.min(highest))));
        }
    }
    Ok(close(ExitCode::Success, console))
}

fn dependencies(features: &[String], console: &mut dyn Console) -> ExitCode {
    for text in features {
        match feature_dependency(text) {
            Ok(dependency) => console.print_all(&render::dependency(dependency)),
            Err(error) => return end_with(error.code(), &error, console),
        }
    }
    close(ExitCode::Success, console)
}
