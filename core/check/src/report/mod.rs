//! The result of a check: findings, and one verdict for each cluster.

pub(crate) mod result;
pub(crate) mod verdict;

pub use result::{Checked, Finding};
pub use verdict::{ClusterVerdict, Verdict};
