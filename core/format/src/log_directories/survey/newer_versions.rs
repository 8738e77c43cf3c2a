//! Log directories whose `meta.properties` a newer Kafka has written.

use super::{State, Survey, Unreadable};
use crate::meta_properties::{FILE_NAME, MOST_BYTES, MetaProperties};

impl State {
    /// Returns whether `meta.properties` has a higher version than any known Kafka writes.
    pub const fn is_newer(&self) -> bool {
        match self {
            Self::Formatted(properties) => properties.is_newer(),
            Self::Unreadable(Unreadable::MetaProperties { cause, .. }) => cause.is_newer(),
            _ => false,
        }
    }
}

impl Survey {
    /// Treats directories with a newer `meta.properties` as formatted, if their ids can be read.
    /// Every known Kafka refuses them, so call this only if the node may run a newer version.
    pub fn accept_newer_versions(&mut self) {
        for directory in &mut self.directories {
            if directory.state.is_newer()
                && let Some(handle) = directory.handle()
                && let Ok(bytes) = handle.read(FILE_NAME, MOST_BYTES)
                && let Some(properties) = MetaProperties::parse_newer(&bytes)
            {
                directory.state = State::Formatted(properties);
                directory.detect_metadata_log();
            }
        }
    }
}
