//! The counters of a restored cluster (INV-9).
//!
//! The lost log may have gone on long after the source, and clients and disks remember what it gave
//! out. A broker takes a new producer's batch for a repeated one if its id was in use. A client
//! ignores metadata with an earlier leader epoch. So each counter jumps by more than a cluster uses.
//! `docs/reference/restore.md` says why the other counters and ids need no jump.

use crate::cluster::inputs::{InputsFingerprint, RestoreInputs};
use crate::metadata_log::image::Metadata;

/// The jump of leader epochs and partition epochs. With an election each minute, a partition needs
/// two years for it.
const EPOCH_JUMP: i32 = 1_000_000;

/// The jump of producer ids. With 100,000 new producers each second, a cluster needs three years.
const PRODUCER_ID_JUMP: i64 = 10_000_000_000_000;

/// The distance between the first producer ids of two plans from one source.
const PRODUCER_ID_SPACING: i64 = 1_000_000;

/// The least distance to every epoch of the quorum that a survivor knows. A survivor that was started
/// meanwhile has gone through epochs of its own. Version 0.2.0 adds from 1,000 to 10,999, so none of
/// its logs has an epoch of ours.
const QUORUM_EPOCH_MARGIN: i32 = 11_000;

/// The number of values among which the inputs choose.
const CHOICES: u64 = 1_000_000;

/// A cluster needs epochs for its own elections too.
const HIGHEST_EPOCH: i32 = i32::MAX / 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Counters {
    /// The epoch of the new segment.
    pub(super) quorum_epoch: i32,
    /// That of every partition. One with no records yet shows its epoch on no disk, so the highest
    /// of all partitions counts.
    pub(super) leader_epoch: i32,
    pub(super) partition_epoch: i32,
    pub(super) next_producer_id: i64,
}

impl Counters {
    /// Returns `None` if a counter has no room.
    pub(super) fn after(
        metadata: &Metadata,
        inputs: &RestoreInputs<'_>,
        fingerprint: &InputsFingerprint,
    ) -> Option<Self> {
        let (mut logged_epoch, mut partition_epoch) = (0, 0);
        for topic in metadata.topics.iter() {
            for partition in topic.partitions.values() {
                logged_epoch = partition.leader_epoch.max(logged_epoch);
                partition_epoch = partition.epoch.max(partition_epoch);
            }
        }
        let on_disks = inputs.holdings.values().map(|all| all.leader_epoch);
        let seen_epoch = on_disks.fold(logged_epoch, i32::max);
        let jumps = i32::from(inputs.earlier_restores).checked_add(1)?;
        let all_jumps = jumps.checked_add(jumps_between(logged_epoch, seen_epoch)?)?;
        let raised = |epoch: i32, jumps: i32| {
            let raised = epoch.checked_add(jumps.checked_mul(EPOCH_JUMP)?)?;
            (raised < HIGHEST_EPOCH).then_some(raised)
        };
        // Raft takes records with the same offset and epoch for equal, so logs from different inputs
        // should not share an epoch. If they do, their first batches differ in the producer id, which
        // `quorum` sees.
        let choice = |purpose| i32::try_from(fingerprint.derive_u64(purpose) % CHOICES).ok();
        let quorum_epoch = (inputs.known_epoch)
            .checked_add(QUORUM_EPOCH_MARGIN)?
            .checked_add(choice("epoch")?)?;
        let skipped = i64::from(all_jumps)
            .checked_mul(PRODUCER_ID_JUMP)?
            .checked_add(i64::from(choice("producer id")?).checked_mul(PRODUCER_ID_SPACING)?)?;
        Some(Self {
            // An earlier restore has made a choice too, and its cluster has had elections.
            quorum_epoch: raised(quorum_epoch, all_jumps.checked_sub(1)?.checked_mul(2)?)?,
            leader_epoch: raised(seen_epoch, jumps)?,
            partition_epoch: raised(partition_epoch, all_jumps)?,
            next_producer_id: metadata.next_producer_id.checked_add(skipped)?,
        })
    }
}

/// Returns the number of restores that the partitions on the disks have been through since the
/// source. Each has let the other counters jump too.
fn jumps_between(logged_epoch: i32, seen_epoch: i32) -> Option<i32> {
    let distance = seen_epoch.checked_sub(logged_epoch)?;
    Some(distance.checked_add(EPOCH_JUMP / 2)? / EPOCH_JUMP)
}
