//! The result of a check: findings, and one verdict for each cluster.

pub(crate) mod result;
pub(crate) mod verdict;

#[doc(hidden)]
pub use result::{Checked, Finding};
#[doc(hidden)]
pub use verdict::{ClusterVerdict, Verdict};
