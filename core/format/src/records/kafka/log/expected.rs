//! The expected properties of the next batch of a log. They follow from the batches before
//! it.

use super::Log;
use super::batch::Batch;
use super::damage::LogDamage;
use super::visitor::Visitor;
use super::window::Window;
use crate::records::kafka::batch::{BatchHeader, MAGIC, MAX_BATCH_BYTES};
use crate::records::kafka::compression::MAX_HELD_BYTES;

/// The maximum number of bytes that are read again because they looked like a batch, but had a
/// fault. A file can be crafted so that a batch seems to begin at every position, and each of these
/// batches can be megabytes long.
const MOST_TRIED_BYTES: u64 = 256 << 20;

/// The longest batch of a snapshot that is read: about four million partitions.
const MOST_SNAPSHOT_BATCH_BYTES: usize = 512 << 20;

/// The expected properties of the next batch.
#[derive(Debug, Clone, Copy)]
#[doc(hidden)]
pub struct Expected {
    pub log: Log,
    /// True if the file is a snapshot of the metadata log, not a segment.
    pub is_snapshot: bool,
    /// The offset of the next record, if it is known.
    pub offset: Option<i64>,
    /// The lowest offset that the next record can have. A batch raises this offset only if the
    /// batch is valid and continues the sequence.
    pub least_offset: i64,
    /// The leader epoch of the last valid batch.
    pub epoch: i32,
    /// The rest of [`MOST_TRIED_BYTES`].
    pub left_to_try: u64,
}

impl Expected {
    /// Creates the expectation for the first batch of a segment.
    pub fn new(first_offset: Option<i64>, log: Log) -> Self {
        Self {
            log,
            is_snapshot: false,
            offset: first_offset,
            least_offset: first_offset.unwrap_or(0),
            epoch: 0,
            left_to_try: MOST_TRIED_BYTES,
        }
    }

    /// Returns whether a node limits the length of the batches. If so, a longer batch is damaged.
    /// krabka writes all metadata records of a snapshot into one batch, which can have any length.
    pub(crate) const fn limits_batches(&self) -> bool {
        matches!(self.log, Log::Metadata) && !self.is_snapshot
    }

    /// Returns the length of the longest batch that is always read, and that the search finds.
    pub(crate) const fn max_batch_bytes(&self) -> usize {
        if self.limits_batches() {
            // The longest batch that a node writes (`KafkaRaftClient.MAX_BATCH_SIZE_BYTES`).
            MAX_BATCH_BYTES
        } else {
            // 32 MiB. Kafka itself allows batches of 1 MiB by default (`max.message.bytes`).
            MAX_HELD_BYTES
        }
    }

    /// Returns whether a batch of this size is read into memory. In a snapshot, a longer batch than
    /// usual is read if there is memory for it.
    pub(super) fn may_hold(&self, size: usize, window: &mut Window<'_>) -> bool {
        size <= self.max_batch_bytes()
            || self.is_snapshot && size <= MOST_SNAPSHOT_BATCH_BYTES && window.reserve(size)
    }

    /// Returns the fault of a batch whose magic is not 2.
    pub(crate) const fn wrong_magic(&self, magic: i8) -> LogDamage {
        match self.log {
            Log::Metadata => LogDamage::Magic(magic),
            Log::Partition => LogDamage::UnknownMagic(magic),
        }
    }

    /// Returns whether the offset `found` is allowed if `due` is expected.
    pub(crate) fn allows(&self, due: i64, found: i64) -> bool {
        match self.log {
            Log::Metadata => found == due,
            Log::Partition => found >= due,
        }
    }

    /// Returns the offset to report if there is no batch header with an offset.
    pub(crate) fn next_offset(&self) -> i64 {
        self.offset.unwrap_or(self.least_offset)
    }

    /// Checks the magic, the checksum, the offset and the leader epoch of a batch, and
    /// reports faults.
    pub(super) fn check(&mut self, batch: &Batch, computed: u32, visitor: &mut impl Visitor) {
        let header = &batch.header;
        let mut damage = |damage| visitor.damage(batch.position, header.base_offset, damage);
        if header.magic != MAGIC {
            damage(self.wrong_magic(header.magic));
        }
        if computed != header.checksum {
            damage(LogDamage::Checksum {
                stored: header.checksum,
                computed,
            });
        }
        let found = header.base_offset;
        match self.offset {
            Some(due) if !self.allows(due, found) => damage(LogDamage::Offset {
                expected: due,
                found,
            }),
            _ => {}
        }
        let (before, found) = (self.epoch, header.partition_leader_epoch);
        if found < before {
            damage(LogDamage::Epoch { before, found });
        }
        let is_valid = computed == header.checksum;
        if is_valid {
            // The checksum does not cover the epoch. If one epoch is too high by mistake, only the
            // next batch looks wrong, not all later ones.
            self.epoch = found;
        }
        self.follow(header, is_valid);
    }

    /// Updates the expected offset after a batch. After a damaged batch, the offset is
    /// unknown. The checksum does not cover the base offset. So the lowest possible offset
    /// rises only after a batch that continues the sequence.
    fn follow(&mut self, header: &BatchHeader, is_valid: bool) {
        let next = header.last_offset().wrapping_add(1);
        let follows = self.offset == Some(header.base_offset);
        self.offset = is_valid.then_some(next);
        if is_valid && follows && header.base_offset >= self.least_offset {
            self.least_offset = next;
        }
    }

    /// Compares the last offset in a batch's header with `next`, the offset after the last
    /// record. In a partition of a topic, the header may have a higher offset, because
    /// compaction removes records, but keeps the header's last offset. If the last offset
    /// is wrong, the next batch is expected at `next`.
    pub(crate) fn follow_records(&mut self, header: &BatchHeader, next: i64) -> Option<LogDamage> {
        let due = header.last_offset().wrapping_add(1);
        if self.allows(next, due) {
            return None;
        }
        self.offset = self.offset.map(|_| next);
        self.least_offset = self.least_offset.min(next);
        Some(LogDamage::LastOffset {
            expected: header.last_offset(),
            found: next.wrapping_sub(1),
        })
    }
}
