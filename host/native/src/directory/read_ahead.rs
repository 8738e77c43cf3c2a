//! Loads the partitions of a log directory into the page cache, ahead of the thread that inspects them.
//!
//! With cold caches, that thread would wait for each inode and each file in turn. The kernel reads a
//! file's bytes in the background on request, but an inode only for a thread that waits for it.
//!
//! Errors are ignored: the inspection runs into the same ones, and reports them.

use std::ffi::{OsStr, OsString};
use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::thread::{self, JoinHandle};

use cap_fs_ext::DirExt;
use cap_std::fs::{Dir, File};
use rustix::process::{Resource, getrlimit};

use super::open_for_reading;

/// The number of requests that a disk gets at once.
const THREADS_PER_DISK: usize = 16;
/// A small node gets fewer threads, or none.
const PARTITIONS_PER_THREAD: usize = 16;
/// The guest of the sandbox can give the hint on any number of handles.
const MAX_THREADS: usize = 512;
/// More could push the first files out of the cache before they are read.
const MAX_BYTES: u64 = 1 << 30;
/// A segment up to this size takes one request, so all of it costs little more than its tail.
const WHOLE_SEGMENT_BYTES: u64 = 256 << 10;
const SEGMENT_TAIL_BYTES: u64 = 32 << 10;
/// Of an index, only the first and the last entries are read. It may be preallocated.
const PAGE_BYTES: u64 = 4 << 10;

static THREADS: AtomicUsize = AtomicUsize::new(0);

/// Threads that read ahead in one directory. They end when this value is dropped.
#[derive(Debug)]
pub struct ReadAhead {
    work: Arc<Work>,
    threads: Vec<JoinHandle<()>>,
}

#[derive(Debug)]
struct Work {
    directory: Dir,
    subdirectories: Vec<OsString>,
    next: AtomicUsize,
    requested_bytes: AtomicU64,
    is_stopped: AtomicBool,
}

impl ReadAhead {
    /// Starts as many threads as the system allows, which may be none.
    pub fn start(directory: &Dir) -> Option<Self> {
        if is_in_memory(directory) {
            return None;
        }
        let entries = directory.entries().ok()?.flatten();
        let entries = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
        let mut subdirectories: Vec<OsString> = entries.map(|entry| entry.file_name()).collect();
        subdirectories.sort_unstable();
        let wanted = (subdirectories.len() / PARTITIONS_PER_THREAD).min(THREADS_PER_DISK);
        let work = Arc::new(Work {
            directory: directory.try_clone().ok()?,
            subdirectories,
            next: AtomicUsize::new(0),
            requested_bytes: AtomicU64::new(0),
            is_stopped: AtomicBool::new(false),
        });
        let spawn = |_| {
            let work = Arc::clone(&work);
            thread::Builder::new().spawn(move || work.run()).ok()
        };
        let allowed = wanted.min(max_threads().saturating_sub(THREADS.load(Relaxed)));
        let threads: Vec<_> = (0..allowed).map_while(spawn).collect();
        THREADS.fetch_add(threads.len(), Relaxed);
        Some(Self { work, threads })
    }
}

/// A thread has three files open. The inspection must never run out of descriptors because of that.
fn max_threads() -> usize {
    // The C library reserves 64 MiB of addresses for each thread that allocates.
    if getrlimit(Resource::As).current.is_some() {
        return 0;
    }
    let limit = getrlimit(Resource::Nofile).current;
    let limit = limit.and_then(|limit| usize::try_from(limit / 8).ok());
    limit.unwrap_or(MAX_THREADS).min(MAX_THREADS)
}

impl Drop for ReadAhead {
    fn drop(&mut self) {
        self.work.is_stopped.store(true, Relaxed);
        for thread in self.threads.drain(..) {
            let _has_panicked = thread.join();
            THREADS.fetch_sub(1, Relaxed);
        }
    }
}

impl Work {
    fn is_over(&self) -> bool {
        self.is_stopped.load(Relaxed) || self.requested_bytes.load(Relaxed) > MAX_BYTES
    }

    fn run(&self) {
        while !self.is_over()
            && let Some(name) = self.subdirectories.get(self.next.fetch_add(1, Relaxed))
        {
            let _unreadable = self.load_partition(name);
        }
    }

    fn load_partition(&self, name: &OsStr) -> io::Result<()> {
        let partition = self.directory.open_dir_nofollow(name)?;
        for entry in partition.entries()?.take_while(|_| !self.is_over()) {
            let entry = entry?;
            let metadata = entry.metadata()?;
            let name = entry.file_name();
            let ranges = ranges_to_read(Path::new(&name), metadata.len());
            if let (true, Some(name)) = (
                metadata.is_file() && ranges.iter().any(|it| !it.is_empty()),
                name.to_str(),
            ) {
                let file = open_for_reading(&partition, name)?;
                for range in ranges {
                    self.requested_bytes
                        .fetch_add(range.end.saturating_sub(range.start), Relaxed);
                    request(&file, range);
                }
            }
        }
        Ok(())
    }
}

fn ranges_to_read(name: &Path, size: u64) -> [Range<u64>; 2] {
    let tail = |length: u64| size.saturating_sub(length)..size;
    match name.extension().and_then(OsStr::to_str) {
        Some("log") if size <= WHOLE_SEGMENT_BYTES => [0..size, 0..0],
        Some("log") => [tail(SEGMENT_TAIL_BYTES), 0..0],
        Some("index") if size > PAGE_BYTES => [0..PAGE_BYTES, tail(1)],
        Some("index" | "txnindex" | "metadata") => [0..size.min(WHOLE_SEGMENT_BYTES), 0..0],
        // Closing a file ends this process's locks on it, so no other name is opened.
        None if name.to_string_lossy().ends_with("-checkpoint") => {
            [0..size.min(WHOLE_SEGMENT_BYTES), 0..0]
        }
        Some(_) | None => [0..0, 0..0],
    }
}

#[cfg(target_os = "linux")]
fn request(file: &File, range: Range<u64>) {
    if let Some(length) = std::num::NonZeroU64::new(range.end.saturating_sub(range.start)) {
        let _refused = rustix::fs::fadvise(
            file,
            range.start,
            Some(length),
            rustix::fs::Advice::WillNeed,
        );
    }
}

#[cfg(target_os = "linux")]
fn is_in_memory(directory: &Dir) -> bool {
    const TMPFS_MAGIC: rustix::fs::FsWord = 0x0102_1994;
    rustix::fs::fstatfs(directory).is_ok_and(|status| status.f_type == TMPFS_MAGIC)
}

#[cfg(not(target_os = "linux"))]
const fn is_in_memory(_directory: &Dir) -> bool {
    false
}

/// Other systems get only the inodes loaded.
#[cfg(not(target_os = "linux"))]
fn request(_file: &File, _range: Range<u64>) {}
