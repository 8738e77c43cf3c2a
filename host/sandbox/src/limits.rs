//! The guest's resource limits, and the counters that enforce them.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use wasi_common::Error;

/// The maximum memory of the guest in bytes. A run needs a few MiB.
pub(crate) const MEMORY_LIMIT: usize = 256 << 20;

/// The maximum number of entries in the guest's function table. The formatter's
/// table has a few hundred entries, and never grows.
pub(crate) const TABLE_LIMIT: usize = 10_000;

/// The maximum number of instructions that the guest may execute. They take minutes of
/// pure computation, while a usual run takes milliseconds. A dry run over two thousand log
/// directories executes 500 million instructions.
pub(crate) const FUEL: u64 = 1_000_000_000_000;

/// The maximum running time of the guest, including the host's work for the guest. A usual
/// run takes milliseconds. The limit leaves time for dozens of log directories on a disk on
/// which each sync takes seconds. Printing does not count, because somebody may read the
/// output slowly.
pub(crate) const TIME_LIMIT: Duration = Duration::from_mins(30);

/// The maximum number of bytes that the guest may print, on both streams together. A
/// dry run over tens of thousands of log directories prints that much.
pub(crate) const OUTPUT_LIMIT: u64 = 16 << 20;

/// The maximum number of bytes that the guest may write to files. The formatter holds all
/// these bytes in its memory before it writes the first file.
pub(crate) const WRITE_LIMIT: u64 = 256 << 20;

/// The additional memory per byte of a file that is read whole. `check` holds several copies of it.
const MEMORY_PER_HELD_BYTE: u64 = 8;

/// The number of additional bytes that the guest may print for each byte that it has to
/// read. In a compressed batch, the shortest record takes half a byte. The printed line for
/// this record is much longer, and may contain a path.
const OUTPUT_PER_BYTE: u64 = 4096;

/// The additional instructions for each byte that the guest has to read. The guest executes about a
/// hundred instructions for the byte itself. If the byte is compressed, the guest executes about
/// ten more for each decompressed byte. One byte can decompress to a thousand zeros with gzip, and
/// to 32 thousand with Zstandard.
const FUEL_PER_BYTE: u64 = 1_000_000;

/// The additional instructions for each credential. With the maximum number of
/// iterations, the guest executes 277 million instructions for SCRAM-SHA-512, and 198
/// million instructions for SCRAM-SHA-256.
pub(crate) const FUEL_PER_CREDENTIAL: u64 = 1_000_000_000;

/// The additional seconds for each credential. The guest needs less than a tenth of a
/// second.
const SECONDS_PER_CREDENTIAL: u64 = 1;

/// The number of bytes to read for which the guest gets one more second. The slowest
/// disk reads this number of bytes in a second. A slow processor decompresses them in a
/// second, even if they decompress to a thousand times their size.
const BYTES_PER_SECOND: u64 = 256 << 10;

/// The maximum number of buffers in one call. Linux has the same limit for
/// buffers. The formatter passes one buffer at a time.
pub(crate) const BUFFER_LIMIT: u32 = 1024;

/// The maximum length of a path in bytes. The host makes a list of the path's components,
/// with 16 bytes for each component. No operating system accepts a path of this length.
pub(crate) const PATH_LIMIT: usize = 64 << 10;

/// The maximum number of bytes that one call prints. There is a maximum because the host
/// copies these bytes. The guest prints the rest with its next call.
pub(crate) const MAX_PRINT_BYTES: usize = 64 << 10;

/// The number of handles that the guest may hold in addition to the handles for the log
/// directories. The formatter lists, reads or syncs one entry at a time.
const SPARE_HANDLES: u64 = 16;

/// The size of the guest's task, which scales its time limit.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Work {
    /// The number of bytes in the files that the guest reads.
    pub(crate) bytes_to_read: u64,
    /// The number of passwords that the guest salts.
    pub(crate) credentials: u64,
}

/// The time limit of a guest.
#[derive(Debug, Clone, Copy)]
pub(crate) struct TimeLimit {
    /// The maximum number of instructions. Only the guest's own work counts.
    pub(crate) fuel: u64,
    /// The maximum running time, including the host's work for the guest.
    pub(crate) max_duration: Duration,
}

impl TimeLimit {
    /// Returns the time limit for this work.
    pub(crate) const fn for_work(work: Work) -> Self {
        let reading = work.bytes_to_read / BYTES_PER_SECOND;
        let salting = work.credentials.saturating_mul(SECONDS_PER_CREDENTIAL);
        Self {
            fuel: FUEL
                .saturating_add(work.bytes_to_read.saturating_mul(FUEL_PER_BYTE))
                .saturating_add(work.credentials.saturating_mul(FUEL_PER_CREDENTIAL)),
            max_duration: TIME_LIMIT
                .saturating_add(Duration::from_secs(reading.saturating_add(salting))),
        }
    }
}

impl Default for TimeLimit {
    fn default() -> Self {
        Self::for_work(Work::default())
    }
}

/// A limit that the guest exceeded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Limit {
    /// The guest asked for too much memory.
    #[error("it needs more than {} MiB of memory", .0 >> 20)]
    Memory(usize),
    /// The guest asked for too large a function table.
    #[error("it needs a table of more than {TABLE_LIMIT} entries")]
    Table,
    /// The guest executed too many instructions, or ran for too long.
    #[error("it ran for too long")]
    Time,
    /// The guest printed more than this number of bytes.
    #[error("it prints more than {} MiB", .0 >> 20)]
    Output(u64),
    /// The guest wrote too many bytes to files.
    #[error("it writes more than {} MiB", .0 >> 20)]
    Written(u64),
    /// The guest passed too many buffers in one call.
    #[error("it passes more than {BUFFER_LIMIT} buffers at once")]
    Buffers,
    /// The guest has too many files and directories open.
    #[error("it opens too many files")]
    Handles,
}

/// The remaining amount of one limited resource.
#[derive(Debug)]
pub(crate) struct Allowance {
    remaining: AtomicU64,
    limit: Limit,
}

impl Allowance {
    fn new(amount: u64, limit: Limit) -> Self {
        let remaining = AtomicU64::new(amount);
        Self { remaining, limit }
    }

    /// Uses up `amount` of the allowance.
    ///
    /// # Errors
    /// If less than `amount` is left, the error stops the guest.
    pub(crate) fn take(&self, amount: u64) -> Result<(), Error> {
        let order = Ordering::Relaxed;
        let taken = self
            .remaining
            .try_update(order, order, |remaining| remaining.checked_sub(amount));
        match taken {
            Ok(_) => Ok(()),
            Err(_) => Err(Error::trap(self.limit.into())),
        }
    }
}

/// The unused parts of the allowances for printed bytes, written bytes and handles. The store has
/// the limits of memory, instructions and time.
#[derive(Debug)]
pub(crate) struct Allowances {
    /// The maximum memory in bytes, for the store.
    pub(crate) memory: usize,
    pub(crate) printed: Allowance,
    pub(crate) written: Allowance,
    handles: Allowance,
    /// The time that printing took, in nanoseconds. The time limit does not count it.
    printing: AtomicU64,
}

impl Allowances {
    /// Creates the allowances of a run that needs this number of handles at a time, and
    /// reads and holds these numbers of bytes.
    pub(crate) fn new(handles: u64, bytes_to_read: u64, bytes_to_hold: u64) -> Arc<Self> {
        let held = bytes_to_hold.saturating_mul(MEMORY_PER_HELD_BYTE);
        let output = OUTPUT_LIMIT.saturating_add(bytes_to_read.saturating_mul(OUTPUT_PER_BYTE));
        Arc::new(Self {
            memory: MEMORY_LIMIT.saturating_add(usize::try_from(held).unwrap_or(usize::MAX)),
            printed: Allowance::new(output, Limit::Output(output)),
            written: Allowance::new(WRITE_LIMIT, Limit::Written(WRITE_LIMIT)),
            handles: Allowance::new(handles.saturating_add(SPARE_HANDLES), Limit::Handles),
            printing: AtomicU64::new(0),
        })
    }

    /// Adds to the time that printing took.
    pub(crate) fn add_printing(&self, time: Duration) {
        let nanoseconds = u64::try_from(time.as_nanos()).unwrap_or(u64::MAX);
        self.printing.fetch_add(nanoseconds, Ordering::Relaxed);
    }

    /// Returns the time that printing took.
    pub(crate) fn printing(&self) -> Duration {
        Duration::from_nanos(self.printing.load(Ordering::Relaxed))
    }

    /// Counts a handle until the returned value is dropped.
    ///
    /// # Errors
    /// If the guest has too many handles, the error stops the guest.
    pub(crate) fn count_handle(self: &Arc<Self>) -> Result<OpenHandle, Error> {
        self.handles.take(1)?;
        Ok(OpenHandle(Arc::clone(self)))
    }
}

/// A handle that is counted for as long as it is open.
#[derive(Debug)]
pub(crate) struct OpenHandle(Arc<Allowances>);

impl OpenHandle {
    /// Returns the allowances that count this handle.
    pub(crate) fn allowances(&self) -> &Arc<Allowances> {
        &self.0
    }
}

impl Drop for OpenHandle {
    fn drop(&mut self) {
        self.0.handles.remaining.fetch_add(1, Ordering::Relaxed);
    }
}
