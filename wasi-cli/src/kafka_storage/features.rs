//! `version-mapping` and `feature-dependencies`, which know only the levels of one Kafka.

use krabka_format_check::properties::Refusal;
use krabka_format_formatter::features::{self, DependencyError, Feature, KafkaRelease};
use krabka_format_formatter::{Code, ExitCode};

use super::arguments::{Arguments, Flag};
use crate::commands::configuration::{Call, release};
use crate::commands::features::kafka_levels;
use crate::ending::close;
use crate::render;

pub(super) fn version_mapping(
    arguments: &Arguments,
    call: &mut Call<'_>,
) -> Result<ExitCode, Refusal> {
    let found = release::find(call)?;
    let given = arguments.get(Flag::Release);
    if let (None, Some(refusal)) = (given, found.why_not_known) {
        return Err(refusal);
    }
    kafka_levels(found.dialect.release, given, call.console)
        .map_err(|error| Refusal::new(Code::UnknownRelease, error))
}

pub(super) fn dependencies(
    arguments: &Arguments,
    call: &mut Call<'_>,
) -> Result<ExitCode, Refusal> {
    let kafka = release::find(call)?.dialect.release;
    let refused = |error: DependencyError| Refusal::new(error.code(), error);
    for text in arguments.all(Flag::Feature) {
        let dependency = features::feature_dependency(text).map_err(refused)?;
        let (feature, level, _) = dependency;
        check_level(kafka, feature, level).map_err(refused)?;
        call.console.print_all(&render::dependency(dependency));
    }
    Ok(close(ExitCode::Success, call.console))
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
