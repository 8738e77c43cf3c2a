//! Whether the release of Kafka that is to start accepts the feature levels and the records of a
//! node (`FeatureControlManager`, `FeaturesDelta`, `MetadataRecordSerde`, `BootstrapDirectory`).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::{self, Fails, Note, Unknown};
use krabka_format_formatter::diagnostics::{Finding, Remedy, Target, problems};
use krabka_format_formatter::features::{Feature, KafkaVersion, MetadataVersion, Support};
use krabka_format_formatter::layout::BOOTSTRAP_CHECKPOINT;
use krabka_format_formatter::shown::Shown;

use super::Start;
use crate::node::{Level, LoadedLog};
use crate::remedy::directories::drop_bootstrap_file;
use crate::remedy::release as remedy;

problems! {
    not_known(version: &str) => UnknownRelease,
        "{version} doctor cannot check whether that Kafka accepts the feature levels, records \
         and settings of this node. Use a newer krabka-format, or pass a known version to \
         --kafka-version.";
    level_too_new(level: &str, kafka: &str) => LevelNotSupported,
        "has {level}, which Kafka {kafka} does not support. The node stops, or never serves";
    level_too_old(level: &str, kafka: &str) => LevelNotSupported,
        "has {level}, but Kafka {kafka} needs at least 7 (3.3-IV3). The node stops, or never serves";
    level_unstable(level: &str, kafka: &str) => LevelNotSupported,
        "has {level}, which Kafka {kafka} supports only with unstable.feature.versions.enable=true";
    earlier_level(level: &str, kafka: &str) => RecordNotSupported,
        "still has a record with {level}. The level has changed since, but Kafka {kafka} replays \
         that record first, and a controller stops on it";
    later_record(api_key: i16, version: i16, since: &str, kafka: &str) => RecordNotSupported,
        "has a record of type {api_key} in version {version}. Kafka reads it from {since} on, so \
         Kafka {kafka} stops";
    bootstrap_level(level: &str, kafka: &str) => LevelNotSupported,
        "has {level}, which Kafka {kafka} does not support. The node stops on this file";
    bootstrap_level_by_patch(level: &str) => LevelNotSupported,
        "has {level}. Kafka 4.0.0 stops on this file, and later versions do not";
}

/// A start with a known release.
struct Upgrade<'a> {
    start: &'a Start<'a>,
    kafka: KafkaVersion,
    name: String,
}

pub(super) fn judge(start: &Start<'_>, kafka: KafkaVersion) -> Vec<Finding> {
    let name = kafka.name();
    let upgrade = Upgrade { start, kafka, name };
    let mut findings = Vec::new();
    if let Some(log) = start.log {
        findings = upgrade.present_levels(log);
        // A snapshot has the present levels again, so earlier records matter only after those.
        if findings.is_empty() {
            findings.extend(upgrade.earlier_records(log));
        }
    }
    findings.extend(upgrade.bootstrap_file());
    findings
}

fn shown(Level { feature, level }: &Level) -> String {
    match Feature::from_name(feature) {
        Some(feature) => feature.at(*level),
        None => format!("{}={level}", Shown(feature)),
    }
}

fn is_version(level: &Level) -> bool {
    level.feature == Feature::MetadataVersion.name()
}

impl Upgrade<'_> {
    fn support(&self, level: &Level) -> Support {
        self.kafka.support(&level.feature, level.level)
    }

    /// Returns what a level means that is not supported.
    fn consequence(&self, level: &Level) -> Consequence {
        if self.support(level) == Support::Unstable && self.kafka.is_unstable.is_none() {
            Unknown
        } else {
            Fails
        }
    }

    /// A controller stops on such a level, and a broker is not allowed to register.
    fn present_levels(&self, log: &LoadedLog) -> Vec<Finding> {
        let Some(image) = log.image() else {
            return Vec::new();
        };
        let features = image.metadata.features.iter();
        let features = features.map(|(name, level)| (name.as_str(), *level));
        let kraft = (image.kraft_version).map(|level| (Feature::KRaftVersion.name(), level));
        let refused: Vec<Level> = (features.chain(kraft))
            .map(|(feature, level)| Level {
                feature: feature.into(),
                level,
            })
            .filter(|level| self.support(level) != Support::Supported)
            .collect();
        let finding = |level: &Level| {
            let (text, kafka) = (&shown(level), &self.name);
            let (problem, remedy) = match self.support(level) {
                Support::TooOld => (level_too_old(text, kafka), remedy::raise_version()),
                Support::Unstable => (level_unstable(text, kafka), self.back(&refused)),
                _ => (level_too_new(text, kafka), self.back(&refused)),
            };
            self.consequence(level).at(&log.path, problem).with(remedy)
        };
        // Findings with one remedy are one entry, which shows the first.
        let (versions, others): (Vec<&Level>, Vec<&Level>) =
            refused.iter().partition(|level| is_version(level));
        versions.into_iter().chain(others).map(finding).collect()
    }

    /// Kafka lowers `metadata.version` only if no level in between has changed the records
    /// (`MetadataVersion.checkIfMetadataChanged`).
    fn back(&self, refused: &[Level]) -> Remedy {
        let to = self.kafka.release.latest(false);
        let from = match refused {
            [level] if is_version(level) => MetadataVersion::from_feature_level(level.level),
            _ => None,
        };
        let is_lossless = |from: MetadataVersion| {
            let mut between = from.up_to().filter(|version| *version > to);
            !between.any(MetadataVersion::did_metadata_change)
        };
        if from.is_some_and(is_lossless) {
            remedy::lower_version(to)
        } else {
            remedy::stay()
        }
    }

    /// A node replays every record from its latest snapshot on.
    fn earlier_records(&self, log: &LoadedLog) -> Option<Finding> {
        let demands = &log.records.demands;
        let unread = demands.records().find_map(|record| {
            let since = self.kafka.lacks_record(record.api_key, record.version)?;
            let problem = later_record(record.api_key, record.version, since, &self.name);
            Some(Fails.at(&log.path, problem).with(remedy::stay()))
        });
        unread.or_else(|| {
            let mut levels = demands.levels.iter();
            let (level, path) =
                levels.find(|(level, _)| self.support(level) != Support::Supported)?;
            let consequence = match self.start.is_controller {
                Some(true) => self.consequence(level),
                // A broker looks up each `metadata.version`, but no other level.
                Some(false) if !is_version(level) => Note,
                _ => Unknown,
            };
            let problem = earlier_level(&shown(level), &self.name);
            Some((consequence.at(path, problem)).with(remedy::wait_for_snapshot()))
        })
    }

    /// The file keeps the levels of the format, whatever the cluster has since.
    fn bootstrap_file(&self) -> Option<Finding> {
        let start = self.start;
        let levels = start.bootstrap_checkpoint?.levels.iter();
        let mut refused = levels.filter(|level| self.support(level) != Support::Supported);
        let file = Target::new(start.path(0), BOOTSTRAP_CHECKPOINT);
        let path = &file.path();
        let is_superseded = start.log.is_some_and(LoadedLog::has_begun);
        if !is_superseded && !start.is_observer() {
            let level = refused.next()?;
            let problem = bootstrap_level(&shown(level), &self.name);
            return Some(self.consequence(level).at(path, problem));
        }
        // The lookup knows the unstable versions too.
        let level =
            refused.find(|level| is_version(level) && self.support(level) != Support::Unstable)?;
        let finding = match self.kafka.checks_bootstrap_version() {
            Some(false) => return None,
            Some(true) => Fails.at(path, bootstrap_level(&shown(level), &self.name)),
            None => Unknown.at(path, bootstrap_level_by_patch(&shown(level))),
        };
        Some(finding.with(drop_bootstrap_file(file)))
    }
}
