//! The request of a run. It is derived once, from the clock, and no step changes it.

use alloc::borrow::Cow;

use crate::format::options::RunOptions;
use crate::format::platform::Platform;
use crate::format::request::CheckedRequest;

/// The request for each state of the metadata log directory.
#[derive(Debug)]
pub(super) struct Requests<'a> {
    general: Cow<'a, CheckedRequest>,
    /// After `--found-until`, a new node gets its users from the cluster. A formatted one is still
    /// compared with them.
    for_new_node: Option<CheckedRequest>,
}

impl<'a> Requests<'a> {
    pub(super) fn new(
        request: &'a CheckedRequest,
        options: &RunOptions,
        platform: &dyn Platform,
    ) -> Self {
        let general = request.at_start(options, platform);
        Self {
            for_new_node: general
                .joins_after_deadline()
                .then(|| general.without_users()),
            general,
        }
    }

    pub(super) fn get(&self, is_new_node: bool) -> &CheckedRequest {
        let for_new_node = self.for_new_node.as_ref().filter(|_| is_new_node);
        for_new_node.unwrap_or(&self.general)
    }
}
