//! Fingerprints every input that determines the bytes of a restored metadata log.
//!
//! The counters of the new segment are derived from it, so planning twice gives the same log, and two
//! different plans share no epoch.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::internal::voters::VoterSet;
use sha2::{Digest as _, Sha256};

use super::join_ids;
use super::survivors::HoldingsByNode;
use crate::node::{Holdings, Replica};

/// The version of the segment that a restore appends. Raise it whenever the same inputs produce
/// different bytes.
const SEGMENT_VERSION: u32 = 2;
/// The version of the extra records that only a restore from a kit writes.
const KIT_SEGMENT_VERSION: u32 = 3;

/// The inputs of a restore.
pub(crate) struct RestoreInputs<'a> {
    /// The node whose metadata log is restored.
    pub(crate) source: &'a Replica,
    /// The highest Raft epoch that any survivor knows.
    pub(crate) known_epoch: i32,
    pub(crate) survivors: &'a BTreeSet<i32>,
    pub(crate) lost: &'a BTreeSet<i32>,
    /// The new voters, if the quorum is dynamic.
    pub(crate) voters: Option<&'a VoterSet>,
    /// The value of `--earlier-restores`.
    pub(crate) earlier_restores: u8,
    pub(crate) holdings: &'a HoldingsByNode<'a>,
}

/// A SHA-256 state that has absorbed the inputs.
#[derive(Clone)]
pub(crate) struct InputsFingerprint(Sha256);

impl RestoreInputs<'_> {
    /// Hashes the inputs. The source's node id is left out, because logs with the same end have the
    /// same records.
    pub(crate) fn fingerprint(&self) -> InputsFingerprint {
        let summary = &self.source.summary;
        let mut digest = Sha256::new();
        digest.update(format!(
            "{SEGMENT_VERSION}\n{}\n{} {} {}\n{} {}\n{}\n{}\n",
            self.source.cluster_id().unwrap_or_default(),
            summary.end.epoch,
            summary.end.offset,
            summary.last_time_ms.unwrap_or(0),
            self.known_epoch,
            self.earlier_restores,
            join_ids(self.survivors.iter().copied()),
            join_ids(self.lost.iter().copied()),
        ));
        for voter in self.voters.into_iter().flatten() {
            digest.update(format!("{voter} {}\n", voter.endpoint.listener));
        }
        for (node_id, holdings) in self.holdings {
            digest.update(format!("node {node_id}\n"));
            hash_holdings(&mut digest, holdings);
        }
        InputsFingerprint(digest)
    }
}

fn hash_holdings(digest: &mut Sha256, holdings: &Holdings) {
    let directories = holdings.directories.len();
    let topics = holdings.topics.len();
    let is_complete = holdings.is_complete;
    let epoch = holdings.leader_epoch;
    digest.update(format!("{is_complete} {epoch} {directories} {topics}\n"));
    for id in &holdings.directories {
        digest.update(id.as_bytes());
    }
    for (partition, start) in &holdings.log_starts {
        digest.update(format!("{partition} {start}\n"));
    }
    let mut replicas = Vec::new();
    for topic in &holdings.topics {
        for length in [topic.name.len(), topic.replicas.len()] {
            digest.update(u32::try_from(length).unwrap_or(u32::MAX).to_be_bytes());
        }
        digest.update(&topic.name);
        digest.update(topic.id.as_bytes());
        digest.update([u8::from(topic.is_in_own_log)]);
        replicas.clear();
        for replica in &topic.replicas {
            replicas.extend(replica.partition.to_be_bytes());
            replicas.extend(replica.epoch.to_be_bytes());
            replicas.extend(replica.offset.to_be_bytes());
            replicas.extend(replica.directory.to_be_bytes());
            replicas.push(u8::from(replica.is_whole));
        }
        digest.update(&replicas);
    }
}

impl InputsFingerprint {
    /// Adds the number of control records, which is the only way in which two sources with the same
    /// end can produce different logs.
    pub(crate) fn with_control_records(&self, count: usize) -> Self {
        Self(self.0.clone().chain_update(format!("control {count}\n")))
    }

    /// Adds the inputs that only a restore from a kit has.
    pub(crate) fn with_kit_inputs(self, suspends_cleanup: bool) -> Self {
        Self(
            self.0
                .chain_update(format!("kit {KIT_SEGMENT_VERSION} {suspends_cleanup}\n")),
        )
    }

    /// Derives a pseudo-random number from the fingerprint. Every node gets the same number for the
    /// same `purpose`, and different purposes give independent numbers.
    pub(crate) fn derive_u64(&self, purpose: &str) -> u64 {
        let digest = self.0.clone().chain_update(purpose).finalize();
        u64::from_be_bytes(digest.first_chunk().copied().unwrap_or_default())
    }
}
