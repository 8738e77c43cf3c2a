//! Reports the bootstrap records, or *seed*, that Apache Kafka loses on a directory that was
//! formatted for krabka.
//!
//! No Kafka version reads `bootstrap.records.bin`. In a dynamic quorum, the zero checkpoint has a
//! copy of the records, which only some versions use: see [`ZeroCheckpointRecords`].

mod lost;

use krabka_format_formatter::diagnostics::Consequence::{Degraded, Unknown};
use krabka_format_formatter::diagnostics::{
    Detail, DirectoryFacts, Finding, UnreadReason, problems,
};
use krabka_format_formatter::features::{
    Feature, KafkaVersion, MetadataVersion, ZeroCheckpointRecords,
};
use krabka_format_formatter::filesystem::join;
use krabka_format_formatter::layout::{BOOTSTRAP_RECORDS, Layout};
use krabka_format_formatter::records::{FeatureLevel, MetadataRecord};

use super::Startup;
use crate::metadata_log::image::{ClusterImage, key};
use crate::node::LoadedLog;
use crate::remedy::directories::{
    VersionFlag, add_seed_by_hand, format_for_kafka, keep_the_only_seed,
};
use lost::LostRecords;

problems! {
    seed_will_be_lost(lost: Detail<'_>) => SeedLost,
        "was formatted for krabka, because --kafka-version was not passed. If this node is \
         Kafka's first leader, the cluster bootstraps without {lost}";
    seed_was_lost(lost: Detail<'_>) => SeedLost,
        "was formatted for krabka, because --kafka-version was not passed. The cluster was \
         bootstrapped without {lost}";
    seed_not_logged() => SeedLost,
        "was formatted for krabka, because --kafka-version was not passed. Kafka before 4.3 does \
         not write its features and users to the metadata log, so the nodes that join lack them";
    seed_by_release(lost: Detail<'_>) => SeedLost,
        "was formatted for krabka, because --kafka-version was not passed. Depending on the \
         Kafka version, the cluster may bootstrap without {lost}. Run doctor with \
         --kafka-version to find out";
    seed_not_read() => SeedLost,
        "was formatted for krabka, because --kafka-version was not passed. The file could not be \
         read, so it is not known which of its records Kafka loses";
}

/// The record types that remove something that a format can seed.
const REMOVAL_RECORD_TYPES: [i16; 3] = [
    key::REMOVE_USER_SCRAM_CREDENTIAL,
    key::REMOVE_ACCESS_CONTROL_ENTRY,
    key::REMOVE_TOPIC,
];

/// The bootstrap records of a metadata log directory in krabka's layout.
struct Seed<'a> {
    path: &'a str,
    records: &'a [MetadataRecord],
    /// True if the zero checkpoint has a copy, or may have had one.
    is_dynamic: bool,
}

pub(super) fn check(startup: &Startup<'_>, facts: &DirectoryFacts) -> Option<Finding> {
    let files = &facts.bootstrap;
    let has_kafkas_file = !matches!(files.kafka_checkpoint, Err(UnreadReason::Missing));
    if facts.layout != Some(Layout::Krabka)
        || has_kafkas_file
        || !may_be_first_leader(startup, facts)
    {
        return None;
    }
    let path = &join(&facts.path, BOOTSTRAP_RECORDS);
    let Ok(records) = files.records() else {
        return Some(Unknown.at(path, seed_not_read()));
    };
    let seed = Seed {
        path,
        records,
        // Kafka deletes an old zero checkpoint, like any other snapshot.
        is_dynamic: files.zero_checkpoint.is_ok()
            || startup
                .image()
                .is_some_and(|image| !image.voters.is_empty()),
    };
    match startup.log.filter(|log| log.has_had_metadata_records()) {
        Some(log) => seed.after_first_start(log, log.image()?, startup.kafka),
        None => seed.before_first_start(startup.kafka),
    }
}

/// In either layout, only the first leader's bootstrap records are used. A broker, or a controller
/// that joins later, is never the first leader.
fn may_be_first_leader(startup: &Startup<'_>, facts: &DirectoryFacts) -> bool {
    let Ok(checkpoint) = &facts.bootstrap.zero_checkpoint else {
        return !startup.is_observer();
    };
    let mut initial_voters = checkpoint.voters.iter().flatten();
    initial_voters.any(|voter| Some(voter.node_id) == startup.node_id)
}

impl Seed<'_> {
    fn before_first_start(&self, kafka: Option<KafkaVersion>) -> Option<Finding> {
        let default = kafka.map(|kafka| kafka.release.latest(false));
        let lost = LostRecords::with_defaults(self.records, default);
        let copy = kafka.map(|kafka| kafka.release.node().zero_checkpoint_records);
        let finding = match copy {
            Some(ZeroCheckpointRecords::Logged) if self.is_dynamic => return None,
            Some(ZeroCheckpointRecords::LoadedLocally) if self.is_dynamic => {
                Degraded.at(self.path, seed_not_logged())
            }
            Some(_) if lost.is_empty() => return None,
            None if self.is_dynamic || lost.is_only_metadata_version() => {
                Unknown.at(self.path, seed_by_release(&lost))
            }
            _ => Degraded.at(self.path, seed_will_be_lost(&lost)),
        };
        Some(finding.with(format_for_kafka(self.version_flag(kafka))))
    }

    fn after_first_start(
        &self,
        log: &LoadedLog,
        image: &ClusterImage,
        kafka: Option<KafkaVersion>,
    ) -> Option<Finding> {
        // Other rules report an incomplete log.
        if log.lacks_beginning() || log.access_problems.has_unread_files() {
            return None;
        }
        if self.is_dynamic && !log.records.has_metadata_version() {
            let finding = Degraded.at(self.path, seed_not_logged());
            return Some(finding.with(keep_the_only_seed(self.version_flag(kafka))));
        }
        let lost = LostRecords::compared_with(self.records, &image.metadata);
        if lost.is_empty() || self.may_have_been_removed(log, image) {
            return None;
        }
        let finding = Degraded.at(self.path, seed_was_lost(&lost));
        Some(finding.with(add_seed_by_hand()))
    }

    fn version_flag(&self, kafka: Option<KafkaVersion>) -> VersionFlag {
        if let Some(kafka) = kafka {
            return VersionFlag::Passed(kafka);
        }
        self.levels()
            .find(|level| level.name == Feature::MetadataVersion.name())
            .and_then(|level| MetadataVersion::from_feature_level(level.level))
            .map_or(VersionFlag::Unknown, VersionFlag::AtLeast)
    }

    /// Returns whether Kafka 4.4 may have applied the records, and an operator may have removed
    /// some since.
    fn may_have_been_removed(&self, log: &LoadedLog, image: &ClusterImage) -> bool {
        if !self.is_dynamic {
            return false;
        }
        if log.snapshot_end() > 0 {
            // A snapshot hides the history. But nobody disables every feature, so if all seeded
            // features are off, the seed was never applied.
            let is_on = |seeded: &FeatureLevel| image.metadata.features.contains_key(&seeded.name);
            return self.features().next().is_none() || self.features().any(is_on);
        }
        let demands = &log.records.required_versions;
        let was_lowered = |seeded: &FeatureLevel| {
            let mut levels = demands.levels.keys();
            levels.any(|other| other.feature == seeded.name && other.level < seeded.level)
        };
        let mut types = demands
            .highest_record_versions()
            .map(|record| record.api_key);
        types.any(|api_key| REMOVAL_RECORD_TYPES.contains(&api_key))
            || self.levels().any(was_lowered)
    }

    fn levels(&self) -> impl Iterator<Item = &FeatureLevel> {
        self.records.iter().filter_map(|record| match record {
            MetadataRecord::FeatureLevel(level) => Some(level),
            _ => None,
        })
    }

    /// Lists the seeded levels other than `metadata.version`, which a cluster with defaults lacks.
    fn features(&self) -> impl Iterator<Item = &FeatureLevel> {
        self.levels()
            .filter(|level| level.name != Feature::MetadataVersion.name())
    }
}
