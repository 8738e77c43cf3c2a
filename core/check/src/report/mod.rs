//! The result of a check: findings, and one verdict for each cluster.

pub(crate) mod finding;
pub(crate) mod result;
pub(crate) mod verdict;

pub use finding::{Finding, Severity, Unjudged};
pub use result::Checked;
pub use verdict::{ClusterVerdict, Verdict};
