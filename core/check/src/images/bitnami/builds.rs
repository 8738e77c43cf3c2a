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
        match version.name().as_str() {
            "3.5.0" | "3.5.1" => Self::Early,
            "3.9" | "3.9.0" => Self::Static,
            _ if dialect.is_since("4.1") => Self::Dynamic,
            _ if dialect.is_since("3.9") => Self::Between,
            _ if dialect.is_since("3.5") => Self::Static,
            _ => Self::Early,
        }
    }
}
