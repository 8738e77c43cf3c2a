//! `--found-until`: the deadline for bootstrapping a cluster.
//!
//! An init container passes the same flags at every start. If a replaced, empty volume is formatted
//! as an initial controller again, it has a vote but no log. In a quorum of three, two such voters
//! can elect a leader, and the third node then drops its metadata and its topics. A replacement
//! disk looks like a new one, so only the clock can distinguish the first start from a later one.

use super::error::FormatError;
use super::options::RunOptions;
use super::platform::Platform;
use super::request::{CheckedRequest, Quorum};
use crate::log_directories::{Survey, SurveyedDirectory};

impl RunOptions {
    /// Returns whether `--found-until` has passed, so that the cluster exists.
    pub fn is_past_deadline(&self, platform: &dyn Platform) -> bool {
        self.found_until_ms
            .is_some_and(|until_ms| platform.now_ms() > until_ms)
    }
}

impl CheckedRequest {
    /// Returns the request to use instead of this one, if the deadline has passed.
    ///
    /// The new request records no voters and gets a new directory id, so the node starts as an
    /// observer.
    pub(super) fn after_deadline(
        &self,
        options: &RunOptions,
        platform: &dyn Platform,
    ) -> Option<Self> {
        // The library accepts a deadline for a static voter, which can bootstrap at any time.
        let can_join = self.quorum != Quorum::Static || self.is_known_broker();
        if !can_join || !options.is_past_deadline(platform) {
            return None;
        }
        let mut joiner = Self {
            is_past_deadline: true,
            ..self.clone()
        };
        if self.has_initial_voters() {
            joiner.quorum = Quorum::NoInitialControllers;
            joiner.directory_id = None;
            joiner.unrecorded_endpoint = None;
            joiner.has_dropped_voters = true;
        }
        Some(joiner)
    }

    /// Drops the credentials and ACLs, for a new node that joins after the deadline. They would have no
    /// effect, and the passwords may have been rotated since.
    pub(super) fn drop_users(&mut self) {
        self.scram = self.scram_use();
        self.seed.credentials.clear();
        self.seed.acls.clear();
    }

    const fn has_initial_voters(&self) -> bool {
        matches!(
            self.quorum,
            Quorum::Standalone(_) | Quorum::InitialControllers(_)
        )
    }

    /// Refuses a run whose result depends on a deadline, if the clock is behind. The deadline may
    /// then have passed, although the clock says otherwise.
    pub(super) fn require_clock(
        &self,
        survey: &Survey,
        options: &RunOptions,
        platform: &dyn Platform,
    ) -> Result<(), FormatError> {
        if platform.is_clock_set() || !survey.directories.iter().any(SurveyedDirectory::is_new) {
            return Ok(());
        }
        let is_ahead = |until_ms: Option<i64>| until_ms >= Some(platform.now_ms());
        let metadata = survey.directories.first();
        let may_bootstrap =
            self.has_initial_voters() && metadata.is_some_and(SurveyedDirectory::is_new);
        let is_undecided = if options.is_always_replaced(self.node_id) {
            may_bootstrap && is_ahead(options.found_until_ms)
        } else {
            is_ahead(options.found_until_ms) || is_ahead(options.replaced_until_ms(self.node_id))
        };
        if is_undecided {
            return Err(FormatError::ClockNotSet);
        }
        Ok(())
    }

    /// Refuses to format a directory after the deadline, unless `--replaced-nodes` lists this node.
    ///
    /// If all nodes were down, the controller still has the empty node in the ISR. The node may
    /// then become a leader, and the other replicas truncate their logs to match it.
    pub(super) fn require_replaced_node(
        &self,
        survey: &Survey,
        options: &RunOptions,
        platform: &dyn Platform,
    ) -> Result<(), FormatError> {
        let is_refused = options.is_past_deadline(platform) && !self.is_replaced;
        match survey.directories.iter().find(|it| it.is_new()) {
            Some(first) if is_refused => Err(FormatError::NodeNotReplaced {
                path: first.path.clone(),
                node_id: self.node_id,
                has_run: survey.used_directory().is_some(),
            }),
            _ => Ok(()),
        }
    }
}
