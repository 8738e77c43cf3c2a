//! Reports the bootstrap records, or *seed*, that Apache Kafka loses because they are in a file
//! that the running version does not read.
//!
//! | file | written for | read by |
//! |---|---|---|
//! | `bootstrap.checkpoint` | Kafka before 4.4 | every version |
//! | the zero checkpoint | Kafka 4.4, and krabka's dynamic quorum | see [`ZeroCheckpointRecords`] |
//! | `bootstrap.records.bin` | krabka | no version |

mod lost;

use alloc::string::String;

use krabka_format_formatter::features::{Feature, MetadataVersion};
use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, DirectoryFacts, UnreadReason, declare_rules,
};
use krabka_format_formatter::internal::features::{
    KafkaRelease, KafkaVersion, ZeroCheckpointRecords,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{BOOTSTRAP_RECORDS, Layout, ZERO_CHECKPOINT};
use krabka_format_formatter::records::{FeatureLevel, MetadataRecord};

use super::Startup;
use crate::metadata_log::image::{ClusterImage, key};
use crate::node::{LoadedLog, RequiredLevel};
use crate::remedy::directories::{
    VersionFlag, add_seed_by_hand, format_for_kafka, keep_the_only_seed,
};
use lost::LostRecords;

declare_rules! {
    fn seed_will_be_lost(origin: Detail<'_>, lost: Detail<'_>) {
        code: SeedLost,
        doctor: Degraded,
        message: "{origin}. If this node is Kafka's first leader, the cluster bootstraps without \
                  {lost}",
        meaning: "Apache Kafka runs on a directory that was formatted for krabka, or for a later \
                  Kafka. The cluster [lacks the bootstrap \
                  records](files.md#running-kafka-on-the-krabka-layout), such as SCRAM users, ACLs \
                  and feature levels.",
        advice: "Before the first start, format new directories with `--kafka-version`. After it, \
                 add the records with Kafka's tools.",
    }

    fn seed_was_lost(origin: Detail<'_>, lost: Detail<'_>) {
        code: SeedLost,
        doctor: Degraded,
        message: "{origin}. The cluster was bootstrapped without {lost}",
    }

    fn seed_not_logged(origin: Detail<'_>) {
        code: SeedLost,
        doctor: Degraded,
        message: "{origin}. Kafka before 4.3 does not write its features and users to the metadata \
                  log, so the nodes that join lack them",
    }

    fn seed_by_release(origin: Detail<'_>, lost: Detail<'_>) {
        code: SeedLost,
        doctor: Unknown,
        message: "{origin}. Depending on the Kafka version, the cluster may bootstrap without \
                  {lost}. Run doctor with --kafka-version to find out",
    }

    fn seed_not_read(origin: Detail<'_>) {
        code: SeedLost,
        doctor: Unknown,
        message: "{origin}. The file could not be read, so it is not known which of its records \
                  Kafka loses",
    }
}

/// The record types that remove something that a format can seed.
const REMOVAL_RECORD_TYPES: [i16; 3] = [
    key::REMOVE_USER_SCRAM_CREDENTIAL,
    key::REMOVE_ACCESS_CONTROL_ENTRY,
    key::REMOVE_TOPIC,
];

/// The program for which a directory was formatted. Displays as a clause about the seed's file.
#[derive(Clone, Copy, PartialEq, Eq, derive_more::Display)]
enum Origin {
    #[display("was formatted for krabka, because --kafka-version was not passed")]
    Krabka,
    #[display(
        "was formatted for Kafka 4.4 or later. Earlier versions do not bootstrap from this file"
    )]
    LaterKafka,
}

/// The bootstrap records of a metadata log directory, in a file that not every Kafka reads.
struct Seed<'a> {
    origin: Origin,
    path: String,
    records: &'a [MetadataRecord],
    /// True if the zero checkpoint has the records, or may have had them.
    is_in_zero_checkpoint: bool,
    /// True if `bootstrap.checkpoint` exists, which Kafka prefers to its defaults.
    has_bootstrap_checkpoint: bool,
}

pub(super) fn check(startup: &Startup<'_>, facts: &DirectoryFacts) -> Option<Diagnostic> {
    if !may_be_first_leader(startup, facts) {
        return None;
    }
    let files = &facts.bootstrap;
    let has_bootstrap_checkpoint = !matches!(files.kafka_checkpoint, Err(UnreadReason::Missing));
    let zero_checkpoint = files.zero_checkpoint.as_ref().ok();
    let zero_records = zero_checkpoint.map_or(&[][..], |file| &file.records);
    let seed = if facts.layout == Some(Layout::Krabka) && !has_bootstrap_checkpoint {
        let path = join(&facts.path, BOOTSTRAP_RECORDS);
        let Ok(records) = files.records() else {
            return Some(seed_not_read(&Origin::Krabka).at_path(&path));
        };
        let is_dynamic = startup
            .image()
            .is_some_and(|image| !image.voters.is_empty());
        Seed {
            origin: Origin::Krabka,
            path,
            records,
            // Kafka deletes an old zero checkpoint, like any other snapshot.
            is_in_zero_checkpoint: zero_checkpoint.is_some() || is_dynamic,
            has_bootstrap_checkpoint,
        }
    } else if zero_records.is_empty() {
        return None;
    } else {
        Seed {
            origin: match facts.layout {
                Some(Layout::Krabka) => Origin::Krabka,
                Some(Layout::Kafka) | None => Origin::LaterKafka,
            },
            path: startup.metadata_file(ZERO_CHECKPOINT).path(),
            records: zero_records,
            is_in_zero_checkpoint: true,
            has_bootstrap_checkpoint,
        }
    };
    match startup.log.filter(|log| log.has_had_metadata_records()) {
        Some(log) => seed.after_first_start(startup, log, log.image()?),
        None => seed.before_first_start(startup.kafka),
    }
}

/// In either layout, only the first leader's bootstrap records are used. A broker, or a controller
/// that joins later, is never the first leader.
fn may_be_first_leader(startup: &Startup<'_>, facts: &DirectoryFacts) -> bool {
    // Kafka 4.4 also writes a zero checkpoint for a static quorum, without a `kraft.version`.
    let checkpoint = facts.bootstrap.zero_checkpoint.as_ref().ok();
    let Some(dynamic) = checkpoint.filter(|file| file.kraft_version.is_some()) else {
        return !startup.is_observer();
    };
    let mut initial_voters = dynamic.voters.iter().flatten();
    initial_voters.any(|voter| Some(voter.node_id) == startup.node_id)
}

/// Returns whether a cluster may have been bootstrapped with the defaults of a Kafka version that
/// ignores the zero checkpoint. Such a cluster has at least the `metadata.version` of that version.
fn has_default_version(startup: &Startup<'_>) -> bool {
    let ignores_file = |release: &KafkaRelease| {
        release.node().zero_checkpoint_records == ZeroCheckpointRecords::Ignored
    };
    let mut releases = KafkaRelease::all().filter(ignores_file);
    releases.any(|release| startup.metadata_level() >= Some(release.latest(false).feature_level()))
}

impl Seed<'_> {
    fn before_first_start(&self, kafka: Option<KafkaVersion>) -> Option<Diagnostic> {
        let origin = &self.origin;
        let default = kafka.map(|kafka| kafka.release.latest(false));
        let lost = LostRecords::with_defaults(self.records, default);
        let handling = kafka.map(|kafka| kafka.release.node().zero_checkpoint_records);
        let finding = match handling {
            Some(ZeroCheckpointRecords::Logged) if self.is_in_zero_checkpoint => return None,
            Some(ZeroCheckpointRecords::LoadedLocally) if self.is_in_zero_checkpoint => {
                seed_not_logged(origin).at_path(&self.path)
            }
            _ if self.has_bootstrap_checkpoint => return None,
            Some(_) if lost.is_empty() => return None,
            // Unless the user names another version, the Kafka that has formatted a disk runs on it.
            None if self.origin == Origin::LaterKafka => return None,
            None if self.is_in_zero_checkpoint || lost.is_only_metadata_version() => {
                seed_by_release(origin, &lost).at_path(&self.path)
            }
            _ => seed_will_be_lost(origin, &lost).at_path(&self.path),
        };
        Some(finding.with(format_for_kafka(self.version_flag(kafka))))
    }

    fn after_first_start(
        &self,
        startup: &Startup<'_>,
        log: &LoadedLog,
        image: &ClusterImage,
    ) -> Option<Diagnostic> {
        // Other rules report an incomplete log.
        if log.lacks_beginning() || log.access_problems.has_unread_files() {
            return None;
        }
        if self.is_in_zero_checkpoint && !log.records.has_metadata_version() {
            let finding = seed_not_logged(&self.origin).at_path(&self.path);
            return Some(finding.with(keep_the_only_seed(self.version_flag(startup.kafka))));
        }
        let lost = LostRecords::compared_with(self.records, &image.metadata);
        if lost.is_empty()
            || self.has_bootstrap_checkpoint
            || self.may_have_been_removed(log, image)
            || self.may_be_later_than_cluster(startup, image)
        {
            return None;
        }
        let finding = seed_was_lost(&self.origin, &lost).at_path(&self.path);
        Some(finding.with(add_seed_by_hand()))
    }

    /// Returns whether the node may have joined a cluster that another format had seeded, as a
    /// controller with a new disk does. Such a cluster has lost nothing. A cluster that was
    /// bootstrapped with defaults has only a `metadata.version`.
    fn may_be_later_than_cluster(&self, startup: &Startup<'_>, image: &ClusterImage) -> bool {
        let has_other_seed = !has_default_version(startup)
            || (!startup.is_only_voter() && self.has_feature_in(image));
        self.origin == Origin::LaterKafka && has_other_seed
    }

    /// Returns whether one of the seeded features is on in the cluster.
    fn has_feature_in(&self, image: &ClusterImage) -> bool {
        self.features()
            .any(|seeded| image.metadata.features.contains_key(&seeded.name))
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
        if !self.is_in_zero_checkpoint {
            return false;
        }
        if log.snapshot_end() > 0 {
            // A snapshot hides the history. But nobody disables every feature, so if all seeded
            // features are off, the seed was never applied.
            return self.features().next().is_none() || self.has_feature_in(image);
        }
        let demands = &log.records.required_versions;
        let was_lowered = |seeded: &FeatureLevel| {
            let level = RequiredLevel {
                feature: seeded.name.clone(),
                level: seeded.level,
            };
            let mut levels = demands.levels.keys();
            // A default that is below the seeded level does not show that anyone has lowered it.
            !demands.is_only_in_zero_checkpoint(&level)
                && levels.any(|other| other.feature == seeded.name && other.level < seeded.level)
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
