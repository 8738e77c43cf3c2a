//! One file of a deployment.

use alloc::string::String;
use alloc::sync::Arc;

use zeroize::Zeroizing;

use crate::rules::configuration::Place;

/// The text of a file, whose lines end with LF.
pub(crate) struct File {
    pub(crate) path: Arc<str>,
    pub(crate) text: Zeroizing<String>,
    /// The number of files that were read before it.
    pub(super) position: usize,
}

impl File {
    pub(crate) fn line(&self, number: usize) -> Place {
        Place::line(Arc::clone(&self.path), number)
    }

    pub(crate) fn whole(&self) -> Place {
        Place::file(Arc::clone(&self.path))
    }
}
