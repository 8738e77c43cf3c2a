//! The repairs that a judgement of a node offers. `repair` carries out no other.

use alloc::vec::Vec;

use super::{FindingId, LastSegment, Work};

/// The work behind one printed command.
#[derive(Debug, Clone)]
pub(crate) struct Offer {
    pub(crate) id: FindingId,
    /// The id that the same work had if the node's metadata log was not to be seen.
    pub(crate) earlier_id: Option<FindingId>,
    /// True if it sets records aside, so that only `--accept-loss` names it.
    pub(crate) is_loss: bool,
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
