//! The repairs that the diagnosis of a node offers. `repair` applies no others.

use alloc::vec::Vec;

use super::{FindingId, LastSegment, Work};

/// A risk that the user must accept, by passing the repair's id to a flag other than `--finding`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Consent {
    /// The repair sets aside records that the node lacks (INV-11).
    Loss,
    /// The repair may put deleted or foreign records into service (INV-13).
    OldRecords,
}

/// The work behind one printed command.
#[derive(Debug, Clone)]
pub(crate) struct Offer {
    pub(crate) id: FindingId,
    /// The id of the same work without the metadata log's last segment. It matches a command that
    /// was printed while that log was missing or unreadable.
    pub(crate) earlier_id: Option<FindingId>,
    pub(crate) consent: Option<Consent>,
    pub(crate) work: Work,
}

/// All repairs of one node.
#[derive(Debug, Clone, Default)]
pub(crate) struct Offers {
    pub(crate) all: Vec<Offer>,
    pub(crate) last_segment: Option<LastSegment>,
}

impl Offers {
    pub(crate) fn find(&self, id: FindingId) -> Option<&Offer> {
        let mut all = self.all.iter();
        all.find(|offer| offer.id == id || offer.earlier_id == Some(id))
    }
}
