//! What the records that a node loads demand of its release of Kafka.

use alloc::collections::BTreeMap;
use alloc::string::String;

use krabka_format_formatter::records::kafka::schema::{Frame, decode_metadata};

use crate::metadata_log::image::key;

/// More types of records than Kafka has.
const TYPES: usize = 64;

/// The maximum number of feature levels that are kept. A real log has a few dozen.
const MAX_LEVELS: usize = 1000;

/// The feature levels and the versions of records, also those that later records replace.
#[derive(Debug)]
pub(crate) struct Demands {
    /// The levels, and the first file that has each.
    pub(crate) levels: BTreeMap<Level, String>,
    /// The highest version of each type of record, by `apiKey`.
    versions: [Option<i16>; TYPES],
}

/// The content of a `FeatureLevelRecord`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Level {
    pub(crate) feature: String,
    pub(crate) level: i16,
}

impl Default for Demands {
    fn default() -> Self {
        Self {
            levels: BTreeMap::new(),
            versions: [None; TYPES],
        }
    }
}

impl Demands {
    /// Adds the value of a metadata record of the file `path`.
    pub(super) fn add(&mut self, frame: Frame, value: &[u8], path: &str) {
        let at = usize::try_from(frame.api_key).ok();
        if let Some(highest) = at.and_then(|at| self.versions.get_mut(at)) {
            *highest = Some(frame.version).max(*highest);
        }
        if frame.api_key == key::FEATURE_LEVEL
            && self.levels.len() < MAX_LEVELS
            && let Some(level) = Level::of(value)
        {
            self.levels.entry(level).or_insert_with(|| path.into());
        }
    }

    /// Lists the highest version of each type of record.
    pub(crate) fn records(&self) -> impl Iterator<Item = Frame> {
        let all = (0..i16::MAX).zip(self.versions);
        all.filter_map(|(api_key, version)| version.map(|version| Frame { api_key, version }))
    }
}

impl Level {
    fn of(value: &[u8]) -> Option<Self> {
        let mut fields = decode_metadata(Some(value)).ok()?.into_body();
        Some(Self {
            feature: fields.take("name").ok()?,
            level: fields.int("featureLevel").ok()?,
        })
    }
}
