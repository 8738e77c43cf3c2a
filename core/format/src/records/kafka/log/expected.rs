//! The log reader's state between batches, and the checks that each batch continues the previous
//! one.

use super::Log;
use super::batch::Batch;
use super::damage::LogDamage;
use super::visitor::Visitor;
use super::window::Window;
use crate::records::kafka::batch::{BatchHeader, MAGIC, MAX_BATCH_BYTES};
use crate::records::kafka::compression::MAX_HELD_BYTES;

/// The limit for bytes that are read again because they looked like a batch but were invalid.
///
/// Without it, a crafted file with a huge apparent batch at every position would take quadratic
/// time.
const MAX_RESCAN_BYTES: u64 = 256 << 20;

/// The longest batch of a snapshot that is read: about four million partitions.
const MAX_SNAPSHOT_BATCH_BYTES: usize = 512 << 20;

/// The offset, epoch and size limits that the next batch must satisfy.
#[derive(Debug, Clone, Copy)]
pub struct ExpectedBatch {
    pub log: Log,
    /// True if the file is a snapshot of the metadata log, not a segment.
    pub is_snapshot: bool,
    /// The offset of the next record, if it is known.
    pub offset: Option<i64>,
    /// The lowest offset that the next record can have. A batch raises this offset only if the
    /// batch is valid and continues the sequence.
    pub min_offset: i64,
    /// The leader epoch of the last valid batch.
    pub epoch: i32,
    /// The unused part of `MAX_RESCAN_BYTES`.
    pub rescan_budget: u64,
}

impl ExpectedBatch {
    /// Creates the expectation for the first batch of a segment.
    pub fn new(first_offset: Option<i64>, log: Log) -> Self {
        Self {
            log,
            is_snapshot: false,
            offset: first_offset,
            min_offset: first_offset.unwrap_or(0),
            epoch: 0,
            rescan_budget: MAX_RESCAN_BYTES,
        }
    }

    /// Returns whether an oversized batch counts as damage, which holds only for metadata segments.
    /// krabka writes all metadata records of a snapshot into one batch, of any size.
    pub(crate) const fn has_batch_size_limit(&self) -> bool {
        matches!(self.log, Log::Metadata) && !self.is_snapshot
    }

    /// Returns the size up to which a batch is always buffered, and can be found after damage.
    pub(crate) const fn max_batch_bytes(&self) -> usize {
        if self.has_batch_size_limit() {
            // The longest batch that a node writes (`KafkaRaftClient.MAX_BATCH_SIZE_BYTES`).
            MAX_BATCH_BYTES
        } else {
            // 32 MiB. Kafka itself allows batches of 1 MiB by default (`max.message.bytes`).
            MAX_HELD_BYTES
        }
    }

    /// Returns whether a batch of this size can be read into memory. For an oversized snapshot
    /// batch, tries to reserve that memory.
    pub(super) fn can_buffer(&self, size: usize, window: &mut Window<'_>) -> bool {
        size <= self.max_batch_bytes()
            || self.is_snapshot && size <= MAX_SNAPSHOT_BATCH_BYTES && window.reserve(size)
    }

    /// Returns the damage to report for a batch whose magic is not 2.
    pub(crate) const fn wrong_magic(&self, magic: i8) -> LogDamage {
        match self.log {
            Log::Metadata => LogDamage::Magic(magic),
            Log::Partition => LogDamage::UnknownMagic(magic),
        }
    }

    /// Returns whether `found` is a valid next offset. Only topic partitions may have gaps.
    pub(crate) fn allows_offset(&self, expected_offset: i64, found: i64) -> bool {
        match self.log {
            Log::Metadata => found == expected_offset,
            Log::Partition => found >= expected_offset,
        }
    }

    /// Returns the offset to report if there is no batch header with an offset.
    pub(crate) fn next_offset(&self) -> i64 {
        self.offset.unwrap_or(self.min_offset)
    }

    /// Reports a wrong magic, checksum, offset or leader epoch, and then advances past the batch.
    /// `computed` is the checksum of its bytes.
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
        if let Some(expected) = self.offset
            && !self.allows_offset(expected, found)
        {
            damage(LogDamage::Offset { expected, found });
        }
        let before = self.epoch;
        let found = header.partition_leader_epoch;
        if found < before {
            damage(LogDamage::Epoch { before, found });
        }
        let is_valid = computed == header.checksum;
        if is_valid {
            // The checksum does not cover the epoch. If one epoch is too high by mistake, only the
            // next batch looks wrong, not all later ones.
            self.epoch = found;
        }
        self.advance(header, is_valid);
    }

    /// Updates the expected offset, which is unknown after a damaged batch. The checksum does not
    /// cover the base offset, so `min_offset` only rises after a contiguous batch.
    fn advance(&mut self, header: &BatchHeader, is_valid: bool) {
        let next = header.last_offset().wrapping_add(1);
        let is_contiguous = self.offset == Some(header.base_offset);
        self.offset = is_valid.then_some(next);
        if is_valid && is_contiguous && header.base_offset >= self.min_offset {
            self.min_offset = next;
        }
    }

    /// Compares the last offset in a batch's header with `next`, the offset after the last
    /// record. In a partition of a topic, the header may have a higher offset, because
    /// compaction removes records, but keeps the header's last offset. If the last offset
    /// is wrong, the next batch is expected at `next`.
    pub(crate) fn check_last_offset(
        &mut self,
        header: &BatchHeader,
        next: i64,
    ) -> Option<LogDamage> {
        let header_end = header.last_offset().wrapping_add(1);
        if self.allows_offset(next, header_end) {
            return None;
        }
        self.offset = self.offset.map(|_| next);
        self.min_offset = self.min_offset.min(next);
        Some(LogDamage::LastOffset {
            expected: header.last_offset(),
            found: next.wrapping_sub(1),
        })
    }
}
