//! The proof that none of a node's disks is missing (INV-18).
//!
//! The mount point of a disk that failed to mount looks like a new disk. If it is formatted, the node
//! recreates its replicas empty, may lead them, and the other replicas truncate their logs to match.
//! Nothing on the node's disks rules that out, since the stored ISR is stale after a kill. So a node
//! that has run gets a directory only with this proof, or with the operator's consent.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::DirectoryId;
use crate::log_directories::FormerId;

/// The directories and replicas of one node: either those that its metadata log gives it, or those
/// that are on its disks. A node that is only a controller has none.
#[derive(Debug, Default)]
pub struct Inventory {
    /// Empty before metadata.version 3.7-IV2, which records no directories.
    pub directory_ids: BTreeSet<DirectoryId>,
    /// The names of the partitions, such as `orders-0`.
    pub replicas: BTreeSet<String>,
}

/// The proof. Only [`Self::compare`] creates it.
#[derive(Debug)]
pub struct NoDiskMissing(());

/// The reason why there is no proof.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unproven {
    /// The run reads no metadata log.
    LogNotRead,
    /// No comparison was possible, for this reason.
    NotCompared(String),
    /// The node has registered a directory that is not among its directories.
    DirectoryMissing(DirectoryId),
    /// The node has been assigned a replica that none of its directories holds.
    ReplicaMissing(String),
}

/// What a node's metadata log shows about its disks.
#[derive(Debug)]
pub struct DiskEvidence {
    /// The result of the comparison.
    pub proof: Result<NoDiskMissing, Unproven>,
    /// The former id of each directory, in the order of the survey.
    pub former_ids: Vec<FormerId>,
}

impl NoDiskMissing {
    /// Compares what the metadata log gives a node with what is on its disks.
    ///
    /// # Errors
    /// The first directory that is missing, or else the first replica.
    pub fn compare(assigned: &Inventory, found: &Inventory) -> Result<Self, Unproven> {
        let mut directories = assigned.directory_ids.difference(&found.directory_ids);
        if let Some(id) = directories.next() {
            return Err(Unproven::DirectoryMissing(*id));
        }
        match assigned.replicas.difference(&found.replicas).next() {
            Some(name) => Err(Unproven::ReplicaMissing(name.clone())),
            None => Ok(Self(())),
        }
    }
}
