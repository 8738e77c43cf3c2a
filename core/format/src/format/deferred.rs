//! Errors that refuse a first format, but not a rerun.
//!
//! An init container repeats its command at every start, also after Kafka was upgraded or the
//! credentials file was removed. Only a new metadata log directory stores feature levels and
//! credentials, so an error in them must not stop a node that is formatted already.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::remark::Remark;
use crate::Code;
use crate::features::{
    Feature, FeatureError, FeatureSettings, KafkaRelease, QuorumKind, resolve_for_kafka,
};
use crate::shown::Refused;

/// The arguments that a rerun does without.
#[derive(Debug, Clone, Default)]
#[doc(hidden)]
pub struct Deferred {
    /// The refusal of the release or the features, for a run that has to write them.
    #[doc(hidden)]
    pub error: Option<FeatureError>,
    /// True if the credentials file is gone.
    pub(super) lacks_scram_file: bool,
    /// True if a known `metadata.version` replaces the requested one.
    pub(super) replaces_version: bool,
    /// The notes of a rerun.
    pub(super) notes: Vec<Remark>,
}

impl Deferred {
    /// Replaces a release that is newer than the known ones.
    pub(super) fn newer_release(&mut self, settings: &mut FeatureSettings, quorum: QuorumKind) {
        if settings
            .release
            .as_deref()
            .is_some_and(KafkaRelease::is_later)
            && let Err(error @ FeatureError::UnknownRelease { .. }) =
                resolve_for_kafka(settings, quorum)
        {
            self.error.get_or_insert(error);
            self.replace_version(settings);
        }
    }

    /// Removes the features and levels that only a newer Kafka can have.
    pub(super) fn newer_features(&mut self, settings: &mut FeatureSettings, quorum: QuorumKind) {
        if !settings
            .features
            .iter()
            .any(|(name, level)| is_newer(name, *level))
        {
            return;
        }
        let Err(error) = resolve_for_kafka(settings, quorum) else {
            return;
        };
        self.error.get_or_insert(error);
        for (name, level) in core::mem::take(&mut settings.features) {
            if !is_newer(&name, level) {
                settings.features.push((name, level));
                continue;
            }
            if name == Feature::MetadataVersion.name() {
                self.replace_version(settings);
            }
            self.note(format!(
                "--feature {}={level} is unknown to this program",
                Refused(&name)
            ));
        }
    }

    /// Does without a credentials file. The note has neither the path nor the cause, since the
    /// sandbox's guest sees neither.
    pub(super) fn scram_file(&mut self) {
        self.lacks_scram_file = true;
        self.note("--add-scram-file is missing, unreadable or empty".into());
    }

    fn replace_version(&mut self, settings: &mut FeatureSettings) {
        let known = settings.kafka.unwrap_or(KafkaRelease::LATEST);
        settings.release = Some(known.name().into());
        self.replaces_version = true;
    }

    fn note(&mut self, mut message: String) {
        message.push_str(
            ". Continuing, since the metadata log directory is already formatted. An empty one \
             would be refused.",
        );
        self.notes.push(Remark::new(Code::RefusalWaived, message));
    }
}

/// Returns whether a feature is unknown, or a level is not yet stable in the latest known Kafka.
fn is_newer(name: &str, level: i16) -> bool {
    let latest = KafkaRelease::LATEST;
    match Feature::from_name(name) {
        None => true,
        Some(Feature::MetadataVersion) => level > latest.latest(false).feature_level(),
        Some(feature) => latest
            .stable_level(feature)
            .is_some_and(|stable| level > stable),
    }
}
