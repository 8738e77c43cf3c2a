//! Makes a log directory read-only for the guest as soon as it contains `meta.properties`. The
//! directory is then *sealed*.

use std::io;
use std::sync::Arc;

use cap_std::fs::Dir;
use wasi_common::{Error, ErrorExt};

use crate::files::errno::error;
use crate::grant::Grant;

/// A directory, and the entry name that seals it. The default value never seals.
///
/// Once that entry exists, whoever created it, the guest cannot change anything in or below the
/// directory. This includes handles and files that were opened earlier. Reading remains possible.
#[derive(Clone, Default)]
pub(crate) struct Seal(Option<(Arc<Dir>, String)>);

impl Seal {
    /// Returns the seal of a directory with this grant, if the grant has a seal.
    pub(crate) fn from_grant(directory: &Arc<Dir>, grant: &Grant) -> Option<Self> {
        let name = grant.seal()?;
        Some(Self(Some((Arc::clone(directory), name.to_owned()))))
    }

    /// Refuses a change if the entry exists, or may exist.
    ///
    /// # Errors
    /// EEXIST, or the platform's error if the entry cannot be looked up.
    pub(crate) fn require_unsealed(&self) -> Result<(), Error> {
        let Some((directory, name)) = &self.0 else {
            return Ok(());
        };
        match directory.symlink_metadata(name) {
            Ok(_) => Err(Error::exist()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            Err(other) => Err(error(other)),
        }
    }
}
