//! The end of the time in which a run founds a cluster.
//!
//! An init container gives the same flags at every start. An empty volume that becomes a first voter
//! again has a vote, but none of the log. Two of three such voters elect each other, and the third
//! node then drops its metadata and its topics. No disk shows that it replaces a lost one, so only
//! the time can tell the first start from a later one.

use super::request::{Quorum, Request};
use super::run::{Platform, RunOptions};

impl Request {
    /// Returns the request of a joiner in place of that of a founder, if the time has passed.
    ///
    /// A joiner records no voters, and gets a new directory id. So it neither votes nor stands.
    pub(super) fn after_founding(
        &self,
        options: &RunOptions,
        platform: &dyn Platform,
    ) -> Option<Self> {
        let until_ms = options.found_until_ms?;
        let founds = matches!(
            self.quorum,
            Quorum::Standalone(_) | Quorum::InitialControllers(_)
        );
        (founds && platform.now_ms() > until_ms).then(|| Self {
            quorum: Quorum::NoInitialControllers,
            directory_id: None,
            unrecorded_endpoint: None,
            is_late_founder: true,
            ..self.clone()
        })
    }
}
