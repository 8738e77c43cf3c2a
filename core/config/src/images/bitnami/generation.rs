//! Maps a Kafka version to the generation of Bitnami's start scripts. The mapping is not exact,
//! because Bitnami rebuilds a tag with its newest scripts for as long as it supports the version.

use crate::properties::dialect::Dialect;

/// A generation of Bitnami's start scripts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ScriptGeneration {
    /// Before 3.5.2. Defaults differ even between builds of the same tag.
    Early,
    /// Up to 3.9.0. The quorum is static.
    StaticQuorum,
    /// From 3.9.1 to 4.0, or an unknown version. The scripts may format either kind of quorum.
    Transitional,
    /// From 4.1 on. The script formats a dynamic quorum.
    DynamicQuorum,
}

impl ScriptGeneration {
    /// Without a patch version, assumes the last public build of the minor version.
    pub(super) fn for_version(dialect: Dialect) -> Self {
        let Some(version) = dialect.version() else {
            return Self::Transitional;
        };
        match (version.release.numbers(), version.patch) {
            ((3, ..=4), _) | ((3, 5), Some(0 | 1)) => Self::Early,
            ((3, ..=8), _) | ((3, 9), None | Some(0)) => Self::StaticQuorum,
            ((3, 9) | (4, 0), _) => Self::Transitional,
            _ => Self::DynamicQuorum,
        }
    }
}
