//! Pure functions from the facts of a node to findings, one file for each subject.
//!
//! A rule declares a problem, says what it means for the node, and picks a remedy. That
//! is final: only this module can make a [`Finding`]. A command chooses how deep it looks, and which
//! exit code a consequence gets.
//!
//! | module | needs | for |
//! |---|---|---|
//! | `identity`, `placement`, `bootstrap`, `agreement`, `partitions` | names and first records | every command |
//! | `start` | also the metadata log, the partitions, and the node's roles | `doctor` |
//! | `configuration` | a node's configuration, and what its disks show of its cluster | `check`, `doctor` |
//! | `quorum` | the metadata logs of several nodes | `quorum` |

pub(crate) mod agreement;
pub(crate) mod bootstrap;
pub(crate) mod configuration;
mod finding;
pub(crate) mod identity;
pub(crate) mod partitions;
pub(crate) mod placement;
pub(crate) mod quorum;
pub(crate) mod start;

pub(crate) use finding::Consequence;
pub use finding::Finding;
