//! The state of a partition, and a decoder for `PartitionRecord` and `PartitionChangeRecord`.
//!
//! A large log has millions of these records, so they are decoded without allocation.

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::records::kafka::message::{FieldError, Reader};
use smallvec::SmallVec;

/// Selects one of a partition's lists. The lists are stored in this order, with those that are
/// usually empty at the end, where they take no space.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PartitionList {
    Replicas,
    Isr,
    /// The log directory of each replica, as a number that
    /// [`Topics::directories`](super::Topics::directories) resolves to an id.
    Directories,
    Eligible,
    LastKnownEligible,
    Adding,
    Removing,
}

impl PartitionList {
    #[expect(clippy::as_conversions, reason = "the position of a variant")]
    pub(super) const fn index(self) -> usize {
        self as usize
    }
}

/// The changes to a partition since its last leader election.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SinceElection {
    /// No election was replayed, as when a snapshot covers it.
    #[default]
    Unknown,
    /// Nothing relevant has changed, except that the leader may have been fenced.
    Unchanged,
    /// A replica has moved to another log directory, or the epoch has risen without a leader.
    Changed,
}

/// Kafka's `PartitionRegistration`.
#[derive(Debug, Default)]
pub(crate) struct Partition {
    pub(crate) leader: i32,
    pub(crate) leader_epoch: i32,
    pub(crate) epoch: i32,
    pub(crate) is_recovering: bool,
    pub(crate) since_election: SinceElection,
    /// All lists in a row, each as its length followed by its elements. Trailing empty lists may be
    /// omitted. Three replicas with their directories fit without a heap allocation.
    pub(super) packed: SmallVec<i32, 12>,
}

impl Partition {
    #[inline]
    pub(crate) fn list(&self, list: PartitionList) -> &[i32] {
        self.lists().nth(list.index()).unwrap_or_default()
    }

    /// Updates `since_election`. Must be called before `change` is applied.
    pub(super) fn track_election(&mut self, change: &PartitionUpdate<'_>) {
        let [_, _, directories, ..] = change.lists;
        let stays_leaderless = change.leader.is_some() && self.leader < 0;
        if change.leader >= Some(0) {
            self.since_election = SinceElection::Unchanged;
        } else if directories.is_some() || stays_leaderless {
            self.since_election = SinceElection::Changed;
        }
    }

    pub(super) fn lists(&self) -> impl Iterator<Item = &[i32]> {
        let mut rest = &*self.packed;
        core::iter::from_fn(move || {
            let length = usize::try_from(*rest.split_off_first()?).ok()?;
            rest.split_off(..length)
        })
    }
}

/// A decoded `PartitionRecord` or `PartitionChangeRecord`. `None` leaves a field unchanged.
pub(crate) struct PartitionUpdate<'a> {
    pub(crate) index: i32,
    pub(crate) topic: Uuid,
    pub(crate) leader: Option<i32>,
    /// The leader epoch and the partition epoch. `None` in a `PartitionChangeRecord`.
    pub(super) epochs: Option<(i32, i32)>,
    pub(super) is_recovering: Option<bool>,
    /// The encoded elements of each list, in storage order.
    pub(super) lists: [Option<&'a [u8]>; 7],
}

impl<'a> PartitionUpdate<'a> {
    /// Decodes a record that the caller has already validated against its schema.
    pub(crate) fn read(
        fields: &'a [u8],
        version: i16,
        is_change: bool,
    ) -> Result<Self, FieldError> {
        let reader = &mut Reader::new(fields);
        let mut update = Self {
            index: reader.i32()?,
            topic: reader.uuid()?,
            leader: None,
            epochs: None,
            is_recovering: None,
            lists: [None; 7],
        };
        if !is_change {
            for list in [
                PartitionList::Replicas,
                PartitionList::Isr,
                PartitionList::Removing,
                PartitionList::Adding,
            ] {
                update.read_list(reader, list)?;
            }
            update.leader = Some(reader.i32()?);
            update.epochs = Some((reader.i32()?, reader.i32()?));
            if version >= 1 {
                update.read_list(reader, PartitionList::Directories)?;
            }
        }
        // The two record types number their tagged fields differently.
        for _ in 0..reader.unsigned_varint()? {
            let tag = reader.unsigned_varint()?;
            let size = reader.unsigned_varint()?;
            match (is_change, tag) {
                (true, 0) => update.read_list(reader, PartitionList::Isr)?,
                // -2 means that the leader does not change.
                (true, 1) => update.leader = Some(reader.i32()?).filter(|id| *id != -2),
                (true, 2) => update.read_list(reader, PartitionList::Replicas)?,
                (true, 3) => update.read_list(reader, PartitionList::Removing)?,
                (true, 4) => update.read_list(reader, PartitionList::Adding)?,
                (true, 5) | (false, 0) => {
                    let field = "leaderRecoveryState";
                    update.is_recovering = match reader.i8()? {
                        -1 if is_change => None,
                        code @ (0 | 1) => Some(code == 1),
                        code => return Err(FieldError::UnknownCode { field, code }),
                    };
                }
                (true, 6) | (false, 1) => update.read_list(reader, PartitionList::Eligible)?,
                (true, 7) | (false, 2) => {
                    update.read_list(reader, PartitionList::LastKnownEligible)?;
                }
                (true, 8) => update.read_list(reader, PartitionList::Directories)?,
                _ => drop(reader.raw(usize::try_from(size).unwrap_or(usize::MAX))?),
            }
        }
        Ok(update)
    }

    /// Lists the new ISR, if the record sets it.
    pub(crate) fn isr(&self) -> impl Iterator<Item = i32> {
        let [_, isr, ..] = self.lists;
        let ids = isr.unwrap_or_default().as_chunks().0;
        ids.iter().map(|id| i32::from_be_bytes(*id))
    }

    /// Lists the directories of all replicas, if the record moves a replica within its broker.
    pub(crate) fn reported_directories(&self) -> impl Iterator<Item = Uuid> {
        let [replicas, _, directories, ..] = self.lists;
        let moved = directories.filter(|_| replicas.is_none());
        let ids = moved.unwrap_or_default().as_chunks().0;
        ids.iter().map(|id| Uuid::from_bytes(*id))
    }

    fn read_list(
        &mut self,
        reader: &mut Reader<'a>,
        list: PartitionList,
    ) -> Result<(), FieldError> {
        let width = if list == PartitionList::Directories {
            16
        } else {
            4
        };
        // A compact array stores its length plus one, and 0 for null.
        let length = usize::try_from(reader.unsigned_varint()?.wrapping_sub(1).cast_signed()).ok();
        let bytes = length.map(|length| reader.raw(length.saturating_mul(width)));
        if let Some(slot) = self.lists.get_mut(list.index()) {
            *slot = bytes.transpose()?;
        }
        Ok(())
    }
}
