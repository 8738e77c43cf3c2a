//! The rule for reruns: an invalid value that the run would not write is only a note.
//!
//! An init container repeats its command at every start, even after a password was rotated, a
//! variable was removed or Kafka was upgraded. On a formatted node, only the directories, the node
//! id and the cluster id matter. So an error in any other value is *deferred* until planning, which
//! knows what the run writes.

use alloc::vec::Vec;

use super::error::FormatError;
use crate::layout::Layout;
use crate::seed::ScramError;
use crate::voters::VoterError;
use crate::voters::voter_set::VoterSetError;

/// The runs for which a value matters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NeededFor {
    /// Runs that format the metadata log directory before `--found-until`: credentials and ACLs.
    NewCluster,
    /// Runs that format the metadata log directory: feature levels and voters.
    Bootstrap,
    /// Runs that format any directory: the flags that guard against a lost disk, for example.
    AnyDirectory,
}

/// The error of an invalid value, which the request has replaced with a default.
#[derive(Debug, Clone)]
pub(super) struct InvalidValue {
    pub(super) error: FormatError,
    pub(super) needed_for: NeededFor,
}

/// The invalid values of a request, in the order of their checks.
#[derive(Debug, Clone)]
pub struct Deferred {
    /// False for a first format, which either writes or is refused.
    may_be_rerun: bool,
    /// True if `--found-until` has passed, so that the node gets its users from the cluster.
    cluster_exists: bool,
    layout: Layout,
    pub(super) values: Vec<InvalidValue>,
}

impl Deferred {
    pub(super) const fn new(may_be_rerun: bool, layout: Layout) -> Self {
        Self {
            may_be_rerun,
            cluster_exists: false,
            layout,
            values: Vec::new(),
        }
    }

    /// Stops deferring errors, because a first format needs every value.
    ///
    /// # Errors
    /// The first error that was deferred so far.
    pub fn disable(&mut self) -> Result<(), FormatError> {
        self.may_be_rerun = false;
        self.first_error().cloned().map_or(Ok(()), Err)
    }

    /// Defers the errors of credentials and ACLs even in a first format, since `--found-until` has passed.
    /// The first passwords may have been deleted or rotated by the time a disk is replaced.
    pub const fn assume_existing_cluster(&mut self) {
        self.cluster_exists = true;
    }

    /// Defers an error until planning.
    ///
    /// # Errors
    /// `error` itself, if it cannot be deferred.
    pub fn add(&mut self, error: FormatError, needed_for: NeededFor) -> Result<(), FormatError> {
        let may_be_unneeded =
            self.may_be_rerun || self.cluster_exists && needed_for == NeededFor::NewCluster;
        if !may_be_unneeded || self.layout == Layout::Krabka && is_fatal_in_krabka(&error) {
            return Err(error);
        }
        self.values.push(InvalidValue { error, needed_for });
        Ok(())
    }

    /// Defers an error of a rerun in any layout.
    pub(super) fn add_for_rerun(&mut self, error: FormatError) {
        let needed_for = NeededFor::Bootstrap;
        self.values.push(InvalidValue { error, needed_for });
    }

    /// Returns a value that only the bootstrap records need, or `None` if its error is deferred.
    ///
    /// # Errors
    /// As for [`Self::add`].
    pub fn check<T>(&mut self, value: Result<T, FormatError>) -> Result<Option<T>, FormatError> {
        match value {
            Ok(value) => Ok(Some(value)),
            Err(error) => self.add(error, NeededFor::Bootstrap).map(|()| None),
        }
    }

    /// Like [`Self::check`], for a credential or an ACL.
    ///
    /// # Errors
    /// As for [`Self::add`].
    pub fn check_user<T>(
        &mut self,
        value: Result<T, FormatError>,
    ) -> Result<Option<T>, FormatError> {
        match value {
            Ok(value) => Ok(Some(value)),
            Err(error) => self.add(error, NeededFor::NewCluster).map(|()| None),
        }
    }

    /// Returns the error that refuses a first format.
    pub(super) fn first_error(&self) -> Option<&FormatError> {
        self.values.first().map(|value| &value.error)
    }

    /// Refuses a run that needs one of the invalid values.
    pub(super) fn refuse_if_needed(
        &self,
        formats_metadata: bool,
        formats_any: bool,
    ) -> Result<(), FormatError> {
        let needed = self.values.iter().find(|value| match value.needed_for {
            NeededFor::NewCluster => formats_metadata && !self.cluster_exists,
            NeededFor::Bootstrap => formats_metadata,
            NeededFor::AnyDirectory => formats_any,
        });
        needed.map_or(Ok(()), |value| Err(value.error.clone()))
    }
}

/// Returns whether krabka's specification requires this error, even on a rerun.
const fn is_fatal_in_krabka(error: &FormatError) -> bool {
    // krabka's formatter accepts such a voter, and the other nodes run.
    let is_accepted = matches!(
        error,
        FormatError::Voters(VoterError::Set(VoterSetError::ReservedDirectoryId { .. }))
    );
    !is_accepted
        && matches!(
            error,
            FormatError::Feature(_)
                | FormatError::Voters(_)
                | FormatError::VoterDirectoryId { .. }
                | FormatError::Scram {
                    cause: ScramError::TooFewIterations { .. },
                    ..
                }
        )
}
