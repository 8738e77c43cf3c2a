//! Checks that the Kafka version that will run supports the node's feature levels and record
//! versions (`FeatureControlManager`, `FeaturesDelta`, `MetadataRecordSerde`,
//! `BootstrapDirectory`).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::features::{Feature, MetadataVersion};
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Fails, Note, Unknown};
use krabka_format_formatter::internal::diagnostics::{
    Diagnostic, DoctorEffect, Remedy, Target, declare_rules,
};
use krabka_format_formatter::internal::features::{
    KafkaRelease, KafkaVersion, Support, ZeroCheckpointRecords,
};
use krabka_format_formatter::internal::layout::BOOTSTRAP_CHECKPOINT;
use krabka_format_formatter::internal::shown::Shown;

use super::Startup;
use crate::node::{LoadedLog, RequiredLevel};
use crate::remedy::directories::drop_bootstrap_file;
use crate::remedy::release as remedy;

declare_rules! {
    pub fn not_known(version: &str) {
        code: UnknownRelease,
        doctor: ByState,
        message: "{version} doctor cannot check whether that Kafka accepts the feature levels, \
                  records and settings of this node. Use a newer krabka-format, or pass a known \
                  version to --kafka-version.",
    }

    fn level_too_new(level: &str, kafka: &str) {
        code: LevelNotSupported,
        doctor: ByState,
        message: "has {level}, which Kafka {kafka} does not support. The node stops, or never \
                  serves",
        meaning: "The Kafka version in `--kafka-version` \
                  [rejects](../guide/diagnose.md#before-an-upgrade-or-a-downgrade) a feature \
                  level, a metadata record or a stored setting.",
        advice: "Stay on the Kafka version that last ran, and follow the finding's steps on that \
                 version.",
        also_explains: [RecordNotSupported, SettingRefused],
    }

    fn level_too_old(level: &str, kafka: &str) {
        code: LevelNotSupported,
        doctor: ByState,
        message: "has {level}, but Kafka {kafka} needs at least 7 (3.3-IV3). The node stops, or \
                  never serves",
    }

    fn level_unstable(level: &str, kafka: &str) {
        code: LevelNotSupported,
        doctor: ByState,
        message: "has {level}, which Kafka {kafka} supports only with \
                  unstable.feature.versions.enable=true",
    }

    fn earlier_level(level: &str, kafka: &str) {
        code: RecordNotSupported,
        doctor: ByState,
        message: "still has a record with {level}. The level has changed since, but Kafka {kafka} \
                  replays that record first, and a controller stops on it",
    }

    fn later_record(api_key: i16, version: i16, since: &str, kafka: &str) {
        code: RecordNotSupported,
        doctor: Fails,
        message: "has a record of type {api_key} in version {version}. Kafka reads it from {since} \
                  on, so Kafka {kafka} stops",
    }

    fn bootstrap_level(level: &str, kafka: &str) {
        code: LevelNotSupported,
        doctor: ByState,
        message: "has {level}, which Kafka {kafka} does not support. The node stops on this file",
    }

    fn bootstrap_level_by_patch(level: &str) {
        code: LevelNotSupported,
        doctor: Unknown,
        message: "has {level}. Kafka 4.0.0 stops on this file, and later versions do not",
    }
}

/// The checks for one Kafka version.
struct VersionChecker<'a> {
    startup: &'a Startup<'a>,
    kafka: KafkaVersion,
    /// The version as messages print it.
    name: String,
}

pub(super) fn check(startup: &Startup<'_>, kafka: KafkaVersion) -> Vec<Diagnostic> {
    let name = kafka.name();
    let checker = VersionChecker {
        startup,
        kafka,
        name,
    };
    let mut findings = Vec::new();
    if let Some(log) = startup.log {
        findings = checker.check_current_levels(log);
        // Old records are fixed by waiting for a new snapshot, which helps only once the current
        // levels are supported.
        if findings.is_empty() {
            findings.extend(checker.check_replayed_records(log));
        }
    }
    findings.extend(checker.check_bootstrap_file());
    findings
}

/// Returns the oldest release from which on every known Kafka can read the disks. Returns `None` if
/// the latest cannot, or if the disks have no feature levels.
pub(crate) fn oldest_reader(startup: &Startup<'_>) -> Option<KafkaRelease> {
    if startup.log.is_none() && startup.bootstrap_checkpoint.is_none() {
        return None;
    }
    let can_read = |release: &KafkaRelease| {
        let findings = check(startup, KafkaVersion::new(*release, None));
        findings
            .iter()
            .all(|finding| finding.doctor_effect() == Note)
    };
    KafkaRelease::all().rev().take_while(can_read).last()
}

fn describe_level(RequiredLevel { feature, level }: &RequiredLevel) -> String {
    match Feature::from_name(feature) {
        Some(feature) => feature.at(*level),
        None => format!("{}={level}", Shown(feature)),
    }
}

fn is_metadata_version(level: &RequiredLevel) -> bool {
    level.feature == Feature::MetadataVersion.name()
}

impl VersionChecker<'_> {
    fn support(&self, level: &RequiredLevel) -> Support {
        self.kafka.support(&level.feature, level.level)
    }

    /// Returns whether a level of the metadata log stops this version. Kafka 4.3 skips the levels of
    /// the zero checkpoint, and the `seed` module reports their loss.
    fn is_refused(&self, log: &LoadedLog, level: &RequiredLevel) -> bool {
        let handling = self.kafka.release.node().zero_checkpoint_records;
        // `oldest_reader` must not propose a version that would lose the levels of a new cluster.
        let is_proposal = self.startup.kafka.is_none() && !log.has_had_metadata_records();
        let is_skipped = handling == ZeroCheckpointRecords::Ignored
            && !is_proposal
            && (log.records.required_versions).is_only_in_zero_checkpoint(level);
        !is_skipped && self.support(level) != Support::Supported
    }

    /// Returns the consequence of an unsupported level. An unstable level depends on a setting that
    /// may be unknown.
    fn consequence(&self, level: &RequiredLevel) -> DoctorEffect {
        if self.support(level) == Support::Unstable && self.kafka.is_unstable.is_none() {
            Unknown
        } else {
            Fails
        }
    }

    /// Reports unsupported finalized levels. A controller stops on them, and a broker cannot
    /// register.
    fn check_current_levels(&self, log: &LoadedLog) -> Vec<Diagnostic> {
        let Some(image) = log.image() else {
            return Vec::new();
        };
        let features = image.metadata.features.iter();
        let features = features.map(|(name, level)| (name.as_str(), *level));
        let kraft = (image.kraft_version).map(|level| (Feature::KRaftVersion.name(), level));
        let unsupported: Vec<RequiredLevel> = (features.chain(kraft))
            .map(|(feature, level)| RequiredLevel {
                feature: feature.into(),
                level,
            })
            .filter(|level| self.is_refused(log, level))
            .collect();
        let finding = |level: &RequiredLevel| {
            let text = &describe_level(level);
            let kafka = &self.name;
            let (problem, remedy) = match self.support(level) {
                Support::TooOld => (level_too_old(text, kafka), remedy::raise_version()),
                Support::Unstable => (
                    level_unstable(text, kafka),
                    self.downgrade_remedy(&unsupported),
                ),
                _ => (
                    level_too_new(text, kafka),
                    self.downgrade_remedy(&unsupported),
                ),
            };
            problem
                .at_path(&log.path)
                .with_effect(self.consequence(level))
                .with(remedy)
        };
        // Findings with the same remedy are printed as one, with the first message. So
        // `metadata.version` comes first.
        let (versions, others): (Vec<&RequiredLevel>, Vec<&RequiredLevel>) = unsupported
            .iter()
            .partition(|level| is_metadata_version(level));
        versions.into_iter().chain(others).map(finding).collect()
    }

    /// Proposes a downgrade if possible. Kafka lowers `metadata.version` only if no level in
    /// between has changed the record formats (`MetadataVersion.checkIfMetadataChanged`).
    fn downgrade_remedy(&self, unsupported: &[RequiredLevel]) -> Remedy {
        let to = self.kafka.release.latest(false);
        let from = match unsupported {
            [level] if is_metadata_version(level) => {
                MetadataVersion::from_feature_level(level.level)
            }
            _ => None,
        };
        let is_lossless = |from: MetadataVersion| {
            let mut between = from.up_to().filter(|version| *version > to);
            !between.any(MetadataVersion::did_metadata_change)
        };
        if from.is_some_and(is_lossless) {
            remedy::lower_version(to)
        } else {
            remedy::keep_kafka_version()
        }
    }

    /// Checks every record from the latest snapshot on, because a node replays superseded records
    /// too.
    fn check_replayed_records(&self, log: &LoadedLog) -> Option<Diagnostic> {
        let demands = &log.records.required_versions;
        let unreadable_record = demands.highest_record_versions().find_map(|record| {
            let since = self.kafka.lacks_record(record.api_key, record.version)?;
            let problem = later_record(record.api_key, record.version, since, &self.name);
            Some(
                problem
                    .at_path(&log.path)
                    .with(remedy::keep_kafka_version()),
            )
        });
        unreadable_record.or_else(|| {
            let mut levels = demands.levels.iter();
            let (level, path) = levels.find(|(level, _)| self.is_refused(log, level))?;
            let consequence = match self.startup.is_controller {
                Some(true) => self.consequence(level),
                // A broker validates each `metadata.version`, but no other feature level.
                Some(false) if !is_metadata_version(level) => Note,
                _ => Unknown,
            };
            let problem = earlier_level(&describe_level(level), &self.name);
            Some((problem.at_path(path).with_effect(consequence)).with(remedy::wait_for_snapshot()))
        })
    }

    /// Checks `bootstrap.checkpoint`, which keeps its original levels even after the cluster has
    /// changed them.
    fn check_bootstrap_file(&self) -> Option<Diagnostic> {
        let startup = self.startup;
        let levels = startup.bootstrap_checkpoint?.levels.iter();
        let mut unsupported = levels.filter(|level| self.support(level) != Support::Supported);
        let file = Target::new(startup.path(0), BOOTSTRAP_CHECKPOINT);
        let path = &file.path();
        let is_superseded = startup.log.is_some_and(LoadedLog::has_had_metadata_records);
        if !is_superseded && !startup.is_observer() {
            let level = unsupported.next()?;
            let problem = bootstrap_level(&describe_level(level), &self.name);
            return Some(problem.at_path(path).with_effect(self.consequence(level)));
        }
        // Kafka now at most parses the file's `metadata.version`, and the parser accepts unstable
        // versions.
        let level = unsupported
            .find(|level| is_metadata_version(level) && self.support(level) != Support::Unstable)?;
        let finding = match self.kafka.checks_bootstrap_version() {
            Some(false) => return None,
            Some(true) => bootstrap_level(&describe_level(level), &self.name)
                .at_path(path)
                .with_effect(Fails),
            None => bootstrap_level_by_patch(&describe_level(level)).at_path(path),
        };
        Some(finding.with(drop_bootstrap_file(file)))
    }
}
