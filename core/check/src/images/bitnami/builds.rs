//! Which of Bitnami's scripts an image has. Bitnami builds a tag again with its newest scripts, as
//! long as it keeps the release.

use crate::properties::dialect::Dialect;

/// The scripts that the builds of a version may have.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Builds {
    /// Before 3.5.2. Builds with one tag have different defaults.
    Early,
    /// Up to 3.9.0. The quorum is static.
    Static,
    /// From 3.9.1 to 4.0, or no named version. The scripts may be those before or those after.
    Between,
    /// From 4.1 on. The script formats a dynamic quorum.
    Dynamic,
}

impl Builds {
    /// A version without its third number stands for its last public build.
    pub(super) fn of(dialect: Dialect) -> Self {
        let Some(version) = dialect.version() else {
            return Self::Between;
        };
        match (version.release.numbers(), version.patch) {
            ((3, ..=4), _) | ((3, 5), Some(0 | 1)) => Self::Early,
            ((3, ..=8), _) | ((3, 9), None | Some(0)) => Self::Static,
            ((3, 9) | (4, 0), _) => Self::Between,
            _ => Self::Dynamic,
        }
    }
}
