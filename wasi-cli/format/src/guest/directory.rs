//! Implements the core's `Directory` with calls of WASI.
//!
//! Every call names one entry of an open directory, and follows no symbolic link there. The
//! calls that open the directory above are an exception.
//! No call sets a mode, because WASI has no modes. The runtime chooses the mode.

use std::fs::File;
use std::io;
use std::os::fd::{BorrowedFd, OwnedFd};

use krabka_format_formatter::filesystem::{
    Access, Directory, Durability, Entry, EntryKind, EntryPermissions, ErrorKind, Fault, Holder,
    Identity, Lock, Operation, Owner, ReadFile, Readers, Room, TrialFile,
};
use krabka_format_formatter::internal::filesystem::{in_blocks, join};
use krabka_format_os::{OpenFile, fault, read_bounded};
use rustix::fs::{
    AtFlags, Dir, DirEntry, FileType, Mode, OFlags, Stat, fcntl_setfl, fstat, fsync, mkdirat,
    openat, readlinkat, renameat, statat, unlinkat,
};
use rustix::io::Errno;
use rustix::path::Arg;

use super::owners::host_sets_modes;

/// The errors of runtimes that cannot sync a directory. Different runtimes return different
/// errors.
const CANNOT_SYNC: [Errno; 6] = [
    Errno::BADF,
    Errno::INVAL,
    Errno::ISDIR,
    Errno::NOSYS,
    Errno::NOTSUP,
    Errno::NOTCAPABLE,
];

/// The sandbox host's reply that an entry is writable.
///
/// WASI cannot query permissions or locks. So the guest tries to open a directory for writing, and
/// the host encodes its reply as an error number that no file system or other runtime returns.
const HOST_WRITABLE: Errno = Errno::INPROGRESS;

/// The host's reply that an entry is readable but not writable.
const HOST_READ_ONLY: Errno = Errno::ALREADY;
/// The host's reply that an entry is not readable.
const HOST_UNREADABLE: Errno = Errno::CANCELED;

/// An open directory. A derived `Debug` would be linked through the vtable, with that of every field.
#[derive(derive_more::Debug)]
#[debug("GuestDirectory {{ .. }}")]
pub(crate) struct GuestDirectory {
    handle: OwnedFd,
    /// The preopened directory, and the path below it at which this directory was opened.
    /// `None` if this directory was opened from another handle: its parents cannot be reached
    /// then.
    location: Option<(BorrowedFd<'static>, String)>,
    /// The owner that the sandbox's host gives to new entries.
    pub(super) new_owner: Option<Owner>,
}

impl GuestDirectory {
    pub(crate) fn new(handle: OwnedFd) -> Self {
        Self {
            handle,
            location: None,
            new_owner: None,
        }
    }

    /// Adds the preopened directory and the path below it.
    pub(crate) fn with_location(mut self, preopened: BorrowedFd<'static>, below: &str) -> Self {
        self.location = Some((preopened, below.to_owned()));
        self
    }

    fn open(&self, name: &str, flags: OFlags) -> Result<OwnedFd, Errno> {
        openat(&self.handle, name, flags | OFlags::NOFOLLOW, Mode::empty())
    }

    /// Asks the sandbox host about an entry, by opening `NAME/.` for writing. This fails harmlessly
    /// in every runtime, because that path is a directory or does not exist.
    fn probe_host(&self, name: &str) -> Option<Errno> {
        self.open(&format!("{name}/."), OFlags::WRONLY).err()
    }

    /// Asks the sandbox host a question about an entry. The answer is the target of a made-up symbolic
    /// link. The core asks only about a volume that the host has described.
    fn ask_host(&self, name: &str, question: &str, operation: Operation) -> Result<String, Fault> {
        let answer = readlinkat(&self.handle, format!("{name}/{question}"), Vec::new());
        let answer = answer.map_err(failed(operation))?;
        Ok(answer.to_string_lossy().into_owned())
    }

    /// Asks a question about an entry's mode. Only the sandbox host knows modes.
    fn host_confirms(&self, name: &str, question: &str) -> bool {
        let ask = || self.ask_host(name, question, Operation::Inspect);
        host_sets_modes() && ask().is_ok_and(|answer| answer == "true")
    }

    fn stat(&self, name: impl Arg) -> Result<Stat, Errno> {
        statat(&self.handle, name, AtFlags::SYMLINK_NOFOLLOW)
    }

    fn kind(&self, name: impl Arg) -> Result<Option<EntryKind>, Errno> {
        match self.stat(name) {
            Ok(stat) => Ok(Some(entry_kind(file_type(&stat)))),
            Err(Errno::NOENT) => Ok(None),
            Err(errno) => Err(errno),
        }
    }

    /// Opens a regular file for reading. Checks its type first, because a runtime may wait
    /// for the other end of a pipe in spite of `NONBLOCK`. Checks the type again afterwards,
    /// because the file may have been replaced.
    fn open_regular_file(&self, name: &str, operation: Operation) -> Result<File, Fault> {
        let to_fault = failed(operation);
        let seen = self.stat(name).map_err(&to_fault)?;
        require_regular_file(&seen, operation)?;
        let file = self
            .open(name, OFlags::RDONLY | OFlags::NONBLOCK)
            .map_err(&to_fault)?;
        let opened = fstat(&file).map_err(&to_fault)?;
        require_regular_file(&opened, operation)?;
        set_blocking(&file);
        Ok(File::from(file))
    }

    /// Describes a listed entry, or returns `None` if it has been removed since.
    fn entry(&self, listed: &DirEntry) -> Result<Option<Entry>, Errno> {
        let kind = match listed.file_type() {
            FileType::Unknown => self.kind(listed.file_name())?,
            known => Some(entry_kind(known)),
        };
        let name = listed.file_name().to_string_lossy().into_owned();
        Ok(kind.map(|kind| Entry { name, kind }))
    }
}

impl Directory for GuestDirectory {
    fn identity(&self) -> Result<Identity, Fault> {
        let stat = fstat(&self.handle).map_err(failed(Operation::Inspect))?;
        Ok(identity_of(&stat))
    }

    fn lookup(&self, name: &str) -> Result<Option<EntryKind>, Fault> {
        self.kind(name).map_err(failed(Operation::Inspect))
    }

    fn list(&self, max_entries: usize) -> Result<Vec<Entry>, Fault> {
        // `Dir::read_from` would open the directory again, with flags guessed from the
        // rights that the runtime reports.
        let listing = self
            .open(".", OFlags::RDONLY | OFlags::DIRECTORY)
            .and_then(Dir::new);
        let entries = listing.and_then(|listing| {
            listing
                .filter(|listed| !listed.as_ref().is_ok_and(is_dot))
                .filter_map(|listed| listed.and_then(|listed| self.entry(&listed)).transpose())
                .take(max_entries)
                .collect()
        });
        match entries {
            // wasmtime fails to list a directory if any name in it is not UTF-8. A module gets the
            // error at once, and a component when it comes to that name.
            Err(Errno::ILSEQ) => Ok(vec![non_utf8_entry()]),
            entries => entries.map_err(failed(Operation::List)),
        }
    }

    fn open_directory(&self, name: &str) -> Result<Box<dyn Directory>, Fault> {
        let to_fault = failed(Operation::Open);
        let seen = self.stat(name).map_err(&to_fault)?;
        // If the entry is a pipe, wasmtime waits for its other end, even if a directory is
        // requested.
        if file_type(&seen) != FileType::Directory {
            return Err(to_fault(Errno::NOTDIR));
        }
        let opened = self.open(name, OFlags::RDONLY | OFlags::DIRECTORY);
        Ok(Box::new(Self::new(opened.map_err(to_fault)?)))
    }

    fn read(&self, name: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        let file = self.open_regular_file(name, Operation::Read)?;
        read_bounded(file, max_bytes)
    }

    fn open_file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault> {
        let file = self.open_regular_file(name, Operation::Open)?;
        Ok(Box::new(OpenFile::new(file)?))
    }

    fn create_directory(&self, name: &str) -> Result<(), Fault> {
        mkdirat(&self.handle, name, Mode::empty()).map_err(failed(Operation::Create))
    }

    fn create_file(&self, name: &str, mut bytes: &[u8], readers: Readers) -> Result<(), Fault> {
        let size = bytes.size();
        self.copy_file(name, &mut bytes, size, readers)
    }

    /// Ignores the readers, because WASI has no permissions. The sandbox's host knows which
    /// files only their owner may read.
    fn copy_file(
        &self,
        name: &str,
        source: &mut dyn ReadFile,
        size: u64,
        _readers: Readers,
    ) -> Result<(), Fault> {
        let flags = OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL;
        let created = self.open(name, flags).map_err(failed(Operation::Create))?;
        let file = File::from(created);
        let mut position = 0;
        in_blocks(source, size, &mut |block| {
            write_all(&file, block, position).map_err(|error| fault(Operation::Write, &error))?;
            position += block.len() as u64;
            Ok(())
        })?;
        fsync(&file).map_err(failed(Operation::Sync))
    }

    fn rename_replacing(&self, from: &str, to: &str) -> Result<(), Fault> {
        renameat(&self.handle, from, &self.handle, to).map_err(failed(Operation::Rename))
    }

    /// Looks for an entry with the new name right before the renaming, because preview 1 has
    /// no exclusive rename.
    fn rename_exclusively(&self, from: &str, to: &str) -> Result<(), Fault> {
        match self.lookup(to)? {
            None => self.rename_replacing(from, to),
            Some(_) => Err(Fault::new(Operation::Rename, ErrorKind::AlreadyExists)),
        }
    }

    fn remove_file(&self, name: &str) -> Result<(), Fault> {
        unlinkat(&self.handle, name, AtFlags::empty()).map_err(failed(Operation::Remove))
    }

    fn remove_directory(&self, name: &str) -> Result<(), Fault> {
        unlinkat(&self.handle, name, AtFlags::REMOVEDIR).map_err(failed(Operation::Remove))
    }

    fn sync_file(&self, name: &str) -> Result<(), Fault> {
        let file = self.open_regular_file(name, Operation::Sync)?;
        fsync(&file).map_err(failed(Operation::Sync))
    }

    /// Opens the directory without `O_DIRECTORY`: with this flag, the sandbox and other
    /// runtimes return a handle that cannot be synced.
    fn sync(&self) -> Result<Durability, Fault> {
        sync_opened(self.open(".", OFlags::RDONLY))
    }

    fn sync_parent(&self) -> Result<Durability, Fault> {
        let Some((preopened, below)) = &self.location else {
            return Ok(Durability::BestEffort);
        };
        let parent = join(below, "..");
        sync_opened(openat(preopened, parent, OFlags::RDONLY, Mode::empty()))
    }

    fn open_parent(&self) -> Option<Box<dyn Directory>> {
        let (preopened, below) = self.location.as_ref()?;
        let above = join(below, "..");
        let flags = OFlags::RDONLY | OFlags::DIRECTORY;
        let opened = openat(preopened, &above, flags, Mode::empty()).ok()?;
        Some(Box::new(
            Self::new(opened).with_location(*preopened, &above),
        ))
    }

    /// Asks the sandbox's host whether another run has locked the directory. The host has already
    /// tried to lock it. If another run holds the lock, opening the directory for writing fails
    /// with `EBUSY`. Other runtimes have no locks, and return other errors.
    fn lock(&self) -> Result<Lock, Fault> {
        match self.open(".", OFlags::WRONLY) {
            Err(Errno::BUSY) => Err(failed(Operation::Lock)(Errno::BUSY)),
            Ok(_) | Err(_) => Ok(Lock::Unsupported),
        }
    }

    fn locked_by(&self) -> Option<Holder> {
        None
    }

    fn file_locked_by(&self, name: &str) -> Option<Holder> {
        (self.probe_host(name)? == Errno::BUSY).then_some(Holder::Unknown)
    }

    fn access(&self, name: Option<&str>) -> Option<Access> {
        match self.probe_host(name.unwrap_or("."))? {
            HOST_WRITABLE | Errno::BUSY => Some(Access::new(true, true)),
            HOST_READ_ONLY => Some(Access::new(true, false)),
            HOST_UNREADABLE => Some(Access::new(false, false)),
            _ => None,
        }
    }

    /// Only reports the owner: the sandbox's host sets it.
    fn inherit_owner(&self) -> Option<Owner> {
        self.new_owner
    }

    fn restrict_directory(&self, name: &str) -> Result<(), Fault> {
        if host_sets_modes() {
            self.ask_host(name, "restrict", Operation::Create)?;
        }
        Ok(())
    }

    fn is_restricted(&self, name: &str) -> bool {
        self.host_confirms(name, "is-restricted")
    }

    fn is_world_readable(&self, name: &str) -> bool {
        self.host_confirms(name, "is-world-readable")
    }

    /// WASI has no such hint for a directory, so only the sandbox host gets it.
    fn read_ahead(&self) {
        self.host_confirms(".", "read-ahead");
    }

    fn permissions(&self, name: &str) -> Result<Option<EntryPermissions>, Fault> {
        let answer = self.ask_host(name, "permissions", Operation::Inspect)?;
        Ok(EntryPermissions::decode(&answer))
    }

    fn try_file(&self, readers: Readers) -> Result<Option<TrialFile>, Fault> {
        let question = match readers {
            Readers::Everybody => "try-file",
            Readers::Owner => "try-private-file",
        };
        let answer = self.ask_host(".", question, Operation::Create)?;
        Ok(TrialFile::decode(&answer))
    }

    fn try_owner(&self, name: &str) -> Result<Option<EntryPermissions>, Fault> {
        let answer = self.ask_host(name, "try-owner", Operation::Create)?;
        Ok(EntryPermissions::decode(&answer))
    }

    /// Asks the sandbox host for the free space, by opening the directory for writing. After the
    /// reply `HOST_WRITABLE`, `fstat` returns the free blocks as the size, and the free inodes as
    /// the link count. Other runtimes do not report free space.
    fn room(&self) -> Result<Option<Room>, Fault> {
        match self.open(".", OFlags::WRONLY) {
            Err(HOST_WRITABLE) => {
                let status = fstat(&self.handle).map_err(failed(Operation::Inspect))?;
                Ok(Some(Room {
                    blocks: status.st_size.cast_unsigned(),
                    entries: status.st_nlink,
                }))
            }
            Err(errno @ (Errno::ACCESS | Errno::NOENT | Errno::ROFS)) => {
                Err(failed(Operation::Create)(errno))
            }
            Ok(_) | Err(_) => Ok(None),
        }
    }
}

#[cfg(target_env = "p1")]
fn write_all(mut file: &File, bytes: &[u8], _position: u64) -> io::Result<()> {
    io::Write::write_all(&mut file, bytes)
}

/// Writes at offsets. Otherwise, the C library of a component writes to a stream, and reports a
/// full disk as an input/output error.
#[cfg(target_env = "p2")]
fn write_all(file: &File, bytes: &[u8], position: u64) -> io::Result<()> {
    let mut written = 0;
    while written < bytes.len() {
        match rustix::io::pwrite(file, &bytes[written..], position + written as u64)? {
            0 => return Err(io::ErrorKind::WriteZero.into()),
            length => written += length,
        }
    }
    Ok(())
}

fn sync_opened(opened: Result<OwnedFd, Errno>) -> Result<Durability, Fault> {
    match opened.and_then(fsync) {
        Ok(()) => Ok(Durability::Durable),
        Err(errno) if CANNOT_SYNC.contains(&errno) => Ok(Durability::BestEffort),
        Err(errno) => Err(failed(Operation::Sync)(errno)),
    }
}

/// Makes reads of a regular file wait for the disk, although it was opened with `NONBLOCK`. The
/// adapter of a WASI 0.2 component answers them with `EAGAIN` otherwise. In other runtimes, the
/// flag has no effect on a regular file, and some of them refuse to change it.
pub(crate) fn set_blocking(file: &OwnedFd) {
    fcntl_setfl(file, OFlags::empty()).ok();
}

/// Returns the identity of a directory, as the runtime reports it.
pub(crate) fn identity_of(stat: &Stat) -> Identity {
    Identity {
        device: stat.st_dev,
        inode: stat.st_ino,
    }
}

fn require_regular_file(stat: &Stat, operation: Operation) -> Result<(), Fault> {
    match file_type(stat) {
        FileType::RegularFile => Ok(()),
        _ => Err(Fault::new(operation, ErrorKind::NotARegularFile)),
    }
}

pub(crate) fn file_type(stat: &Stat) -> FileType {
    FileType::from_raw_mode(stat.st_mode)
}

fn entry_kind(file_type: FileType) -> EntryKind {
    match file_type {
        FileType::RegularFile => EntryKind::File,
        FileType::Directory => EntryKind::Directory,
        FileType::Symlink => EntryKind::SymbolicLink,
        _ => EntryKind::Other,
    }
}

/// Returns the placeholder for an entry whose name is not UTF-8.
fn non_utf8_entry() -> Entry {
    Entry {
        name: char::REPLACEMENT_CHARACTER.to_string(),
        kind: EntryKind::Other,
    }
}

fn is_dot(listed: &DirEntry) -> bool {
    matches!(listed.file_name().to_bytes(), b"." | b"..")
}

fn failed(operation: Operation) -> impl Fn(Errno) -> Fault {
    move |errno| fault(operation, &errno.into())
}
