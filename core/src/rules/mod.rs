//! Pure functions from the facts of a node to findings, one file for each subject. A command
//! chooses how deep it looks, and what it does about a finding.

pub(crate) mod agreement;
pub(crate) mod bootstrap;
mod finding;
pub(crate) mod identity;
pub(crate) mod partitions;
pub(crate) mod peers;
pub(crate) mod placement;
pub(crate) mod quorum;
mod shell;
pub(crate) mod start;

pub(crate) use finding::Consequence;
pub use finding::Finding;
