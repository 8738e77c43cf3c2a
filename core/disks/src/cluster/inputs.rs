//! All that the bytes of a restored log depend on. A plan prints a digest of it, and a run refuses
//! unless it comes to the same one. So the runs of one plan cannot write different logs.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::voters::VoterSet;
use sha2::{Digest as _, Sha256};

use super::listed;
use super::remains::Answers;
use crate::node::{Holdings, Replica};

/// It rises with each release that writes other bytes for the same inputs. The test
/// `restore_writes_the_bytes_of_its_version` fails on such a change.
const SEGMENT_VERSION: u32 = 2;
/// The same for the records that only the segment of a kit has.
const KIT_SEGMENT_VERSION: u32 = 2;

pub(crate) struct Inputs<'a> {
    pub(crate) source: &'a Replica,
    /// The latest epoch that any survivor has heard of.
    pub(crate) known_epoch: i32,
    pub(crate) survivors: &'a BTreeSet<i32>,
    pub(crate) lost: &'a BTreeSet<i32>,
    pub(crate) voters: Option<&'a VoterSet>,
    pub(crate) earlier_restores: u8,
    pub(crate) answers: &'a Answers<'a>,
}

/// The digest of the inputs.
#[derive(Clone)]
pub(crate) struct Fingerprint(Sha256);

impl Inputs<'_> {
    /// Leaves out whose log the source is: logs with the same end have the same records.
    pub(crate) fn fingerprint(&self) -> Fingerprint {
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
            listed(self.survivors.iter().copied()),
            listed(self.lost.iter().copied()),
        ));
        for voter in self.voters.into_iter().flatten() {
            digest.update(format!("{voter} {}\n", voter.endpoint.listener));
        }
        for (node_id, holdings) in self.answers {
            digest.update(format!("node {node_id}\n"));
            add_holdings(&mut digest, holdings);
        }
        Fingerprint(digest)
    }
}

fn add_holdings(digest: &mut Sha256, holdings: &Holdings) {
    let (directories, topics) = (holdings.directories.len(), holdings.topics.len());
    let (is_complete, epoch) = (holdings.is_complete, holdings.leader_epoch);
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

impl Fingerprint {
    /// Adds the one thing in which two sources with the same end can make the logs differ.
    pub(crate) fn with_control_records(&self, count: usize) -> Self {
        Self(self.0.clone().chain_update(format!("control {count}\n")))
    }

    /// Adds what only the segment of a kit depends on.
    pub(crate) fn of_kit(self, holds_cleanup: bool) -> Self {
        Self(
            self.0
                .chain_update(format!("kit {KIT_SEGMENT_VERSION} {holds_cleanup}\n")),
        )
    }

    /// Returns a number that depends on the inputs, and on what it is for.
    pub(crate) fn draw(&self, purpose: &str) -> u64 {
        let digest = self.0.clone().chain_update(purpose).finalize();
        u64::from_be_bytes(digest.first_chunk().copied().unwrap_or_default())
    }

    /// Returns the value of `--plan`. It names the source too, since the snapshot of a broker can
    /// lack control records that a restore then has to add.
    pub(crate) fn plan_id(&self, source: &Replica) -> String {
        format!("{:016x}", self.draw(&format!("plan {}", source.node_id())))
    }
}
