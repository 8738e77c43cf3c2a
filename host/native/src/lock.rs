//! The two kinds of lock. The formatter takes a `flock` on the log directory, and a broker takes a
//! record lock on the file `.lock` in it. A repair takes both.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use cap_std::fs::{Dir, File, Metadata, MetadataExt as _};
use krabka_format_formatter::filesystem::{Fault, Holder, Identity, Operation, ReadFile};
use krabka_format_os::fault;
use rustix::fs::{FlockOperation, fcntl_lock, flock, makedev};
use rustix::io::{Errno, pread, retry_on_intr};
use rustix::process::{Flock, FlockType, fcntl_getlk};

use crate::ambient;

/// The lock of one run on a directory: a `flock` on the directory itself. It
/// leaves nothing on disk, and the kernel releases it when the process ends.
#[derive(Debug)]
pub struct DirectoryLock {
    /// The locked directory.
    file: File,
}

impl Drop for DirectoryLock {
    /// Unlocks the directory. Closing it is not enough: a program that this process has just
    /// started may have it open too.
    fn drop(&mut self) {
        retry_on_intr(|| flock(&self.file, FlockOperation::Unlock)).ok();
    }
}

impl DirectoryLock {
    /// Locks a directory without waiting. Returns `None` if its file system cannot
    /// lock directories.
    ///
    /// # Errors
    /// EBUSY if the directory is locked already, or the platform's error if it
    /// cannot be opened.
    pub fn take(directory: &Dir) -> io::Result<Option<Self>> {
        // The handle itself may have been opened with O_PATH: such a handle cannot be locked.
        let file = directory.open(".")?;
        match retry_on_intr(|| flock(&file, FlockOperation::NonBlockingLockExclusive)) {
            Ok(()) => Ok(Some(Self { file })),
            Err(Errno::WOULDBLOCK) => Err(Errno::BUSY.into()),
            // NFS turns a `flock` into a record lock, which a directory cannot have.
            Err(_) => Ok(None),
        }
    }
}

/// The record locks of this process.
static RECORD_LOCKS: Mutex<Vec<Weak<RecordLock>>> = Mutex::new(Vec::new());

fn record_locks() -> MutexGuard<'static, Vec<Weak<RecordLock>>> {
    let mut locks = RECORD_LOCKS.lock().unwrap_or_else(PoisonError::into_inner);
    locks.retain(|lock| lock.strong_count() > 0);
    locks
}

fn identity_of(metadata: &Metadata) -> Identity {
    Identity {
        device: metadata.dev(),
        inode: metadata.ino(),
    }
}

/// The POSIX record lock that a node takes on its `.lock`.
///
/// A process loses such a lock when it closes any descriptor of the file, and SMB refuses a second
/// lock even to its holder. So no code may open or lock a file for which [`Self::held_on`] finds a
/// lock, under any of its names.
#[derive(Debug)]
pub(crate) struct RecordLock {
    pub(crate) file: File,
    identity: Identity,
}

impl RecordLock {
    /// Locks a file that is open for reading and writing, without waiting. Fails with EBUSY if
    /// another process holds the lock.
    pub(crate) fn take(file: File) -> io::Result<Arc<Self>> {
        let identity = identity_of(&file.metadata()?);
        match retry_on_intr(|| fcntl_lock(&file, FlockOperation::NonBlockingLockExclusive)) {
            Err(Errno::AGAIN | Errno::ACCESS) => return Err(Errno::BUSY.into()),
            locked => locked?,
        }
        let lock = Arc::new(Self { file, identity });
        record_locks().push(Arc::downgrade(&lock));
        Ok(lock)
    }

    /// Finds the lock that this process holds on an entry.
    pub(crate) fn held_on(directory: &Dir, name: &str) -> Option<Arc<Self>> {
        if record_locks().is_empty() {
            return None;
        }
        let identity = identity_of(&directory.symlink_metadata(name).ok()?);
        record_locks()
            .iter()
            .filter_map(Weak::upgrade)
            .find(|lock| lock.identity == identity)
    }

    /// Fails with EBUSY if `name` no longer refers to the locked file: a node removes `.lock` at
    /// shutdown, and recreates it at startup.
    pub(crate) fn require_named(&self, directory: &Dir, name: &str) -> io::Result<()> {
        match directory.symlink_metadata(name) {
            Ok(named) if identity_of(&named) == self.identity => Ok(()),
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Err(Errno::BUSY.into()),
        }
    }

    pub(crate) fn reader(self: Arc<Self>) -> Result<LockedFileReader, Fault> {
        let metadata = self.file.metadata();
        let metadata = metadata.map_err(|error| fault(Operation::Open, &error))?;
        Ok(LockedFileReader {
            lock: self,
            metadata,
            position: 0,
        })
    }
}

/// Reads a locked file through the descriptor of its lock. A tool that links equal files can make
/// any empty segment another name of `.lock`.
#[derive(Debug)]
pub(crate) struct LockedFileReader {
    lock: Arc<RecordLock>,
    metadata: Metadata,
    position: u64,
}

impl io::Read for LockedFileReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = retry_on_intr(|| pread(&self.lock.file, &mut *buffer, self.position))?;
        let length = u64::try_from(count).unwrap_or(u64::MAX);
        self.position = self.position.saturating_add(length);
        Ok(count)
    }
}

impl ReadFile for LockedFileReader {
    fn size(&self) -> u64 {
        self.metadata.len()
    }

    fn linked_identity(&self) -> Option<Identity> {
        (self.metadata.nlink() > 1).then_some(self.lock.identity)
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        io::Read::read(self, buffer).map_err(|error| fault(Operation::Read, &error))
    }
}

/// Finds the process that holds the `flock` of a directory. Only Linux lists the holders of locks.
/// The list names a directory by its device and inode. On Btrfs, this function finds no holder,
/// because the list and `stat` have different device numbers.
pub fn directory_lock_holder(directory: Identity) -> Option<Holder> {
    let locks = ambient::held_locks()?;
    let id = locks
        .lines()
        .find_map(|line| parse_flock_pid(line, directory))?;
    Some(describe_process(id))
}

/// Returns the id of the process in a line of `/proc/locks`, if the line shows a held
/// `flock` on this directory:
/// `1: FLOCK  ADVISORY  WRITE 4711 fe:00:131073 0 EOF`.
///
/// If a process waits for the lock, its line has an arrow before the word `FLOCK`.
fn parse_flock_pid(line: &str, directory: Identity) -> Option<i32> {
    let mut words = line.split_whitespace().skip(1);
    if words.next() != Some("FLOCK") {
        return None;
    }
    let id = words.nth(2)?.parse().ok()?;
    let mut file = words.next()?.split(':');
    let major = u32::from_str_radix(file.next()?, 16).ok()?;
    let minor = u32::from_str_radix(file.next()?, 16).ok()?;
    let inode = file.next()?.parse().ok()?;
    #[allow(
        clippy::useless_conversion,
        reason = "a device number is an i32 on macOS"
    )]
    let locked = Identity {
        device: makedev(major, minor).try_into().ok()?,
        inode,
    };
    (locked == directory).then_some(id)
}

/// Finds another process that holds a record lock on any part of a file. A broker
/// locks its `.lock` in this way, with Java's `FileChannel.tryLock`.
///
/// Do not call this for a file that this process has locked: a process that
/// closes a file loses its own record locks on it.
pub fn record_lock_holder(file: &File) -> Option<Holder> {
    let whole_file = Flock::from(FlockType::WriteLock);
    let held = fcntl_getlk(file, &whole_file).ok()??;
    Some(describe_process(
        held.pid.map_or(0, |id| id.as_raw_nonzero().get()),
    ))
}

/// Describes the process with this id. The id is 0 or less if the process is in
/// another container or on another machine.
fn describe_process(id: i32) -> Holder {
    match u32::try_from(id) {
        Ok(id) if id > 0 => Holder::Process {
            id,
            name: ambient::process_name(id).map(String::into_boxed_str),
        },
        _ => Holder::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lines have the form of Linux's `/proc/locks`.
    #[test]
    #[cfg(target_os = "linux")]
    fn parses_the_holder_from_proc_locks() {
        let directory = Identity {
            device: makedev(0xfe, 0),
            inode: 10_289_976,
        };
        for (line, id) in [
            (
                "1: FLOCK  ADVISORY  WRITE 18509 fe:00:10289976 0 EOF",
                Some(18509),
            ),
            (
                "2: FLOCK  ADVISORY  READ 18509 fe:00:10289976 0 EOF",
                Some(18509),
            ),
            ("3: FLOCK  ADVISORY  WRITE 0 fe:00:10289976 0 EOF", Some(0)),
            (
                "1: -> FLOCK  ADVISORY  WRITE 18509 fe:00:10289976 0 EOF",
                None,
            ),
            ("1: POSIX  ADVISORY  WRITE 18509 fe:00:10289976 0 EOF", None),
            ("1: FLOCK  ADVISORY  WRITE 18509 fe:01:10289976 0 EOF", None),
            ("1: FLOCK  ADVISORY  WRITE 18509 fe:00:10289977 0 EOF", None),
            ("1: FLOCK  ADVISORY  WRITE 18509 <none>:0 0 EOF", None),
            ("", None),
        ] {
            assert_eq!(parse_flock_pid(line, directory), id, "{line}");
        }
    }

    /// A program that this process has just started can have a copy of the open file. Here,
    /// `try_clone` creates such a copy.
    #[test]
    fn drop_unlocks_even_if_a_duplicate_descriptor_is_open() {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let path = folder.path().to_str().expect("UTF-8");
        let directory = ambient::open(path).expect("it exists").directory;
        let take = || DirectoryLock::take(&directory).map(Option::unwrap);
        let lock = take().expect("it is free");
        let _copy = lock.file.try_clone().expect("a copy");
        drop(lock);
        take().expect("it is free again");
    }

    #[test]
    fn a_process_on_another_machine_is_unknown() {
        for id in [0, -1] {
            assert_eq!(describe_process(id), Holder::Unknown);
        }
    }
}
