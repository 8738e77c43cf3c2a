//! Collects the feature levels and record versions in a metadata log. A Kafka version must support
//! all of them to load that log.

use alloc::collections::BTreeMap;
use alloc::string::String;

use krabka_format_formatter::internal::layout::ZERO_CHECKPOINT;
use krabka_format_formatter::internal::records::kafka::schema::{Frame, decode_metadata};

use crate::metadata_log::image::key;

/// An upper bound for the `apiKey` of Kafka's metadata records.
const MAX_RECORD_TYPES: usize = 64;

/// The maximum number of feature levels that are kept. A real log has a few dozen.
const MAX_LEVELS: usize = 1000;

/// The feature levels and record versions seen so far, including those that later records override.
#[derive(Debug)]
pub(crate) struct RequiredVersions {
    /// Each feature level, with the path of the first file that sets it. That is the zero checkpoint
    /// only if no other file does.
    pub(crate) levels: BTreeMap<RequiredLevel, String>,
    /// The highest version of each type of record, by `apiKey`.
    versions: [Option<i16>; MAX_RECORD_TYPES],
}

/// The content of a `FeatureLevelRecord`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RequiredLevel {
    pub(crate) feature: String,
    pub(crate) level: i16,
}

impl Default for RequiredVersions {
    fn default() -> Self {
        Self {
            levels: BTreeMap::new(),
            versions: [None; MAX_RECORD_TYPES],
        }
    }
}

impl RequiredVersions {
    /// Adds one metadata record, which was read from the file at `path`.
    pub(super) fn add(&mut self, frame: Frame, value: &[u8], path: &str) {
        let index = usize::try_from(frame.api_key).ok();
        if let Some(highest) = index.and_then(|index| self.versions.get_mut(index)) {
            *highest = Some(frame.version).max(*highest);
        }
        if frame.api_key == key::FEATURE_LEVEL
            && self.levels.len() < MAX_LEVELS
            && let Some(level) = RequiredLevel::decode(value)
        {
            let first = self.levels.entry(level).or_insert_with(|| path.into());
            if first.ends_with(ZERO_CHECKPOINT) {
                *first = path.into();
            }
        }
    }

    /// Returns whether the zero checkpoint has a level that has never reached the log.
    pub(crate) fn is_only_in_zero_checkpoint(&self, level: &RequiredLevel) -> bool {
        let path = self.levels.get(level);
        path.is_some_and(|path| path.ends_with(ZERO_CHECKPOINT))
    }

    /// Lists the highest version of each type of record.
    pub(crate) fn highest_record_versions(&self) -> impl Iterator<Item = Frame> {
        let by_api_key = (0..i16::MAX).zip(self.versions);
        by_api_key
            .filter_map(|(api_key, version)| version.map(|version| Frame { api_key, version }))
    }
}

impl RequiredLevel {
    fn decode(value: &[u8]) -> Option<Self> {
        let mut fields = decode_metadata(Some(value)).ok()?.into_body();
        Some(Self {
            feature: fields.take("name").ok()?,
            level: fields.int("featureLevel").ok()?,
        })
    }
}
