//! `--found-until`: the deadline for bootstrapping a cluster.
//!
//! An init container passes the same flags at every start. If a replaced, empty volume is formatted
//! as an initial controller again, it has a vote but no log. In a quorum of three, two such voters
//! can elect a leader, and the third node then drops its metadata and its topics. A replacement
//! disk looks like a new one, so only the clock can distinguish the first start from a later one.

use alloc::borrow::Cow;

use super::consent::Consent;
use super::error::{FormatError, NodeHistory};
use super::options::RunOptions;
use super::platform::Platform;
use super::quorum::Quorum;
use super::request::{CheckedRequest, Phase, ScramUse, TypedVoters};
use crate::log_directories::{Survey, SurveyedDirectory};

impl RunOptions {
    /// Returns whether `--found-until` has passed, so that the cluster exists.
    pub fn is_past_deadline(&self, platform: &dyn Platform) -> bool {
        self.found_until_ms
            .is_some_and(|until_ms| platform.now_ms() > until_ms)
    }
}

impl CheckedRequest {
    /// Returns whether the node joins the quorum as an observer after the deadline. For any other node,
    /// the deadline only refuses.
    ///
    /// A static voter has its vote from the configuration. One of several initial controllers has it
    /// from its directory id, and `--directory-id` says that the id must stay. A sole voter always
    /// joins: its quorum may have grown, and it would then found a second cluster.
    pub fn can_join(&self) -> bool {
        match self.quorum {
            Quorum::Static => self.is_known_broker(),
            Quorum::InitialControllers(_) if self.directory_id.is_some() => {
                self.listed_voter().is_none() || self.is_sole_voter()
            }
            Quorum::Standalone(_)
            | Quorum::InitialControllers(_)
            | Quorum::NoInitialControllers => true,
        }
    }

    /// Returns the request as it holds now: with the node's consent, and with the effect of a deadline
    /// that has passed.
    ///
    /// If the node [can join](Self::can_join) after the deadline, the request records no voters. Without
    /// `--directory-id`, the node thus gets a new directory id.
    pub(super) fn at_start(&self, options: &RunOptions, platform: &dyn Platform) -> Cow<'_, Self> {
        let is_replaced = options.is_replaced(self.node_id, platform);
        let is_past_deadline = options.is_past_deadline(platform);
        if !is_replaced && !is_past_deadline {
            return Cow::Borrowed(self);
        }
        let mut request = Self {
            is_replaced,
            ..self.clone()
        };
        request.phase = if !is_past_deadline {
            Phase::Founding
        } else if !self.can_join() {
            Phase::KeepsVote
        } else if self.has_initial_voters() {
            request.quorum = Quorum::NoInitialControllers;
            request.unrecorded_endpoint = None;
            Phase::Joins(if self.is_sole_voter() {
                TypedVoters::OnlyItself
            } else {
                TypedVoters::Others
            })
        } else {
            Phase::Joins(TypedVoters::None)
        };
        Cow::Owned(request)
    }

    /// Returns the request without credentials and ACLs, for a new node that joins after the deadline.
    /// They would have no effect, and the passwords may have been rotated since.
    pub(super) fn without_users(&self) -> Self {
        let mut request = self.clone();
        if self.seed.holds_credentials() {
            request.scram = ScramUse::Typed;
        }
        request.seed.credentials.clear();
        request.seed.acls.clear();
        request
    }

    pub(super) const fn has_initial_voters(&self) -> bool {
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
                consent: Consent::new(self.node_id, platform),
                history: if survey.used_directory().is_some() {
                    NodeHistory::HasRun
                } else if self.seems_only_voter(survey) {
                    NodeHistory::MayBeSingleNode
                } else {
                    NodeHistory::Unknown
                },
            }),
            _ => Ok(()),
        }
    }
}
