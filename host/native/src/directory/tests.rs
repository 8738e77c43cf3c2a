//! Tests `NativeDirectory` against the contract of `Directory`, on a real temporary directory.
#![expect(
    clippy::disallowed_methods,
    reason = "a test makes the files that it then opens"
)]

use std::fs;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt, symlink};
use std::os::unix::net::UnixListener;
use std::path::PathBuf;

use cap_std::ambient_authority;
use rustix::fs::{CWD, Mode, mkfifoat};
use tempfile::TempDir;

use super::*;
use crate::testing::rerun_as_nobody;

/// A directory with one entry of each kind, and a handle on it.
struct Scratch {
    handle: NativeDirectory,
    folder: TempDir,
    _socket: UnixListener,
}

impl Scratch {
    fn new() -> Self {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let at = |name: &str| folder.path().join(name);
        fs::write(at("file"), "bytes").expect("file");
        fs::create_dir(at("directory")).expect("directory");
        fs::write(at("directory/inner"), "").expect("inner");
        symlink("file", at("link")).expect("link");
        symlink("directory", at("link-to-directory")).expect("link-to-directory");
        symlink("nowhere", at("dangling")).expect("dangling");
        mkfifoat(CWD, at("pipe"), Mode::RUSR | Mode::WUSR).expect("pipe");
        let socket = UnixListener::bind(at("socket")).expect("socket");
        let handle = Dir::open_ambient_dir(folder.path(), ambient_authority()).expect("open");
        Self {
            handle: NativeDirectory::new(handle),
            folder,
            _socket: socket,
        }
    }

    fn at(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Returns whether the tests run as root, who bypasses permission checks.
    fn user_is_root(&self) -> bool {
        fs::metadata(self.folder.path()).expect("it exists").uid() == 0
    }
}

/// Returns the operation and the kind of a fault.
fn fault_of<T: std::fmt::Debug>(result: Result<T, Fault>) -> (Operation, ErrorKind) {
    let fault = result.expect_err("a fault");
    (fault.operation, fault.kind)
}

const TOO_LONG_NAME: &str = match str::from_utf8(&[b'x'; 256]) {
    Ok(name) => name,
    Err(_) => panic!(),
};

#[test]
fn identity_tells_directories_apart() {
    let one = Scratch::new();
    let again = Dir::open_ambient_dir(one.at("link-to-directory/.."), ambient_authority());
    let again = NativeDirectory::new(again.expect("open"));
    assert_eq!(one.handle.identity(), again.identity());
    let inner = one.handle.open_directory("directory").expect("open");
    assert_ne!(one.handle.identity(), inner.identity());
}

#[test]
fn lookup_finds_each_kind_without_following_links() {
    let scratch = Scratch::new();
    for (name, kind) in [
        ("file", Some(EntryKind::File)),
        ("directory", Some(EntryKind::Directory)),
        ("link", Some(EntryKind::SymbolicLink)),
        ("link-to-directory", Some(EntryKind::SymbolicLink)),
        ("dangling", Some(EntryKind::SymbolicLink)),
        ("pipe", Some(EntryKind::Other)),
        ("socket", Some(EntryKind::Other)),
        ("missing", None),
    ] {
        assert_eq!(scratch.handle.lookup(name), Ok(kind), "{name}");
    }
    let too_long = fault_of(scratch.handle.lookup(TOO_LONG_NAME));
    assert_eq!(too_long, (Operation::Inspect, ErrorKind::NameTooLong));
}

#[test]
fn lists_names_and_kinds_up_to_a_maximum_number() {
    let scratch = Scratch::new();
    let mut entries = scratch.handle.list(100).expect("list");
    entries.sort();
    let expected = [
        ("dangling", EntryKind::SymbolicLink),
        ("directory", EntryKind::Directory),
        ("file", EntryKind::File),
        ("link", EntryKind::SymbolicLink),
        ("link-to-directory", EntryKind::SymbolicLink),
        ("pipe", EntryKind::Other),
        ("socket", EntryKind::Other),
    ];
    assert_eq!(
        entries,
        expected.map(|(name, kind)| Entry {
            name: name.to_owned(),
            kind
        })
    );
    assert_eq!(scratch.handle.list(3).expect("list").len(), 3);
    assert_eq!(scratch.handle.list(0).expect("list"), []);
}

/// On a file system that lists only names, the type of an entry is looked up after the listing. The
/// entry may be removed in between.
#[test]
fn the_type_of_a_removed_entry_is_not_an_error() {
    let scratch = Scratch::new();
    let entries = scratch.handle.directory.entries().expect("entries");
    let entries: Vec<DirEntry> = entries.collect::<io::Result<_>>().expect("entries");
    fs::remove_file(scratch.at("file")).expect("remove");
    for entry in entries {
        let found = stat_file_type(&entry).expect("no error").is_some();
        assert_eq!(found, entry.file_name() != "file", "{entry:?}");
    }
}

#[test]
fn list_shows_a_name_that_is_not_utf8() {
    use std::os::unix::ffi::OsStrExt;
    let scratch = Scratch::new();
    let inner = scratch.handle.open_directory("directory").expect("open");
    fs::remove_file(scratch.at("directory/inner")).expect("remove");
    let name = std::ffi::OsStr::from_bytes(b"a\xffb");
    fs::write(scratch.at("directory").join(name), "").expect("write");
    let entry = Entry {
        name: "a\u{fffd}b".to_owned(),
        kind: EntryKind::File,
    };
    assert_eq!(inner.list(100), Ok(vec![entry]));
}

#[test]
fn opens_a_directory_that_may_not_be_listed() {
    let scratch = Scratch::new();
    if scratch.user_is_root() {
        return rerun_as_nobody("directory::tests::opens_a_directory_that_may_not_be_listed");
    }
    let set = |mode| fs::set_permissions(scratch.at("directory"), PermissionsExt::from_mode(mode));
    set(0o311).expect("chmod");
    let inner = scratch.handle.open_directory("directory");
    let listed = inner.as_ref().map(|inner| inner.list(100));
    set(0o755).expect("chmod");
    let denied = Fault::new(Operation::List, ErrorKind::PermissionDenied);
    assert_eq!(listed, Ok(Err(denied)));
}

#[test]
fn open_directory_opens_only_directories() {
    let scratch = Scratch::new();
    for (name, kind) in [
        ("missing", ErrorKind::NotFound),
        ("file", ErrorKind::NotADirectory),
        ("link", ErrorKind::NotADirectory),
        ("link-to-directory", ErrorKind::NotADirectory),
        ("dangling", ErrorKind::NotADirectory),
        ("pipe", ErrorKind::NotADirectory),
    ] {
        let fault = fault_of(scratch.handle.open_directory(name));
        assert_eq!(fault, (Operation::Open, kind), "{name}");
    }
    let inner = scratch.handle.open_directory("directory").expect("open");
    assert_eq!(inner.lookup("inner"), Ok(Some(EntryKind::File)));
}

#[test]
fn read_and_sync_file_accept_only_regular_files() {
    let scratch = Scratch::new();
    for (name, kind) in [
        ("missing", ErrorKind::NotFound),
        ("directory", ErrorKind::NotARegularFile),
        ("link", ErrorKind::NotARegularFile),
        ("dangling", ErrorKind::NotARegularFile),
        ("pipe", ErrorKind::NotARegularFile),
        ("socket", ErrorKind::NotARegularFile),
    ] {
        let read = fault_of(scratch.handle.read(name, 100));
        assert_eq!(read, (Operation::Read, kind.clone()), "{name}");
        let synced = fault_of(scratch.handle.sync_file(name));
        assert_eq!(synced, (Operation::Sync, kind), "{name}");
    }
    assert_eq!(scratch.handle.sync_file("file"), Ok(()));
}

#[test]
fn read_is_bounded() {
    let scratch = Scratch::new();
    for max_bytes in [5, 6, usize::MAX] {
        assert_eq!(
            scratch.handle.read("file", max_bytes),
            Ok(b"bytes".to_vec())
        );
    }
    for max_bytes in [0, 4] {
        let fault = fault_of(scratch.handle.read("file", max_bytes));
        assert_eq!(fault, (Operation::Read, ErrorKind::FileTooLarge));
    }
}

#[test]
fn a_pipe_is_opened_for_reading_without_waiting() {
    let scratch = Scratch::new();
    let opened = open_for_reading(&scratch.handle.directory, "pipe").expect("open");
    assert!(!opened.metadata().expect("fstat").is_file());
}

#[test]
fn creation_is_exclusive() {
    let scratch = Scratch::new();
    for name in ["file", "directory", "link", "dangling", "pipe", "socket"] {
        let expected = (Operation::Create, ErrorKind::AlreadyExists);
        let file = fault_of(
            scratch
                .handle
                .create_file(name, b"other", Readers::Everybody),
        );
        assert_eq!(file, expected, "{name}");
        let directory = fault_of(scratch.handle.create_directory(name));
        assert_eq!(directory, expected, "{name}");
    }
    assert_eq!(fs::read(scratch.at("file")).expect("read"), b"bytes");
    assert!(!scratch.at("nowhere").exists());
    let too_long = fault_of(
        scratch
            .handle
            .create_file(TOO_LONG_NAME, b"", Readers::Everybody),
    );
    assert_eq!(too_long, (Operation::Create, ErrorKind::NameTooLong));
}

#[test]
fn new_entries_have_their_bytes_and_mode() {
    let scratch = Scratch::new();
    scratch
        .handle
        .create_file("new", b"bytes", Readers::Everybody)
        .expect("file");
    scratch.handle.create_directory("made").expect("directory");
    assert_eq!(fs::read(scratch.at("new")).expect("read"), b"bytes");
    let mode = |name: &str| fs::metadata(scratch.at(name)).expect(name).mode() & 0o7777;
    // The umask of this process, taken from the modes of two entries that std created.
    let umask = 0o666 & !mode("file") | 0o777 & !mode("directory");
    assert_eq!(mode("new"), 0o666 & !umask);
    assert_eq!(mode("made"), 0o777 & !umask);
}

#[test]
fn rename_replaces_a_file_and_moves_a_link_itself() {
    let scratch = Scratch::new();
    scratch
        .handle
        .create_file("new", b"new", Readers::Everybody)
        .expect("create");
    scratch
        .handle
        .rename_replacing("new", "file")
        .expect("rename");
    assert_eq!(fs::read(scratch.at("file")).expect("read"), b"new");
    assert_eq!(scratch.handle.lookup("new"), Ok(None));
    scratch
        .handle
        .rename_replacing("dangling", "moved")
        .expect("rename");
    let moved = scratch.handle.lookup("moved");
    assert_eq!(moved, Ok(Some(EntryKind::SymbolicLink)));
    for (from, to, kind) in [
        ("missing", "x", ErrorKind::NotFound),
        ("file", "directory", ErrorKind::IsADirectory),
    ] {
        let fault = fault_of(scratch.handle.rename_replacing(from, to));
        assert_eq!(fault, (Operation::Rename, kind), "{from} {to}");
    }
}

#[test]
fn removes_a_link_and_not_its_target() {
    let scratch = Scratch::new();
    for name in ["file", "link", "link-to-directory", "dangling", "pipe"] {
        assert_eq!(scratch.handle.remove_file(name), Ok(()), "{name}");
        assert_eq!(scratch.handle.lookup(name), Ok(None), "{name}");
    }
    assert!(scratch.at("directory/inner").exists());
    let is_directory = fault_of(scratch.handle.remove_file("directory"));
    assert_eq!(is_directory, (Operation::Remove, ErrorKind::IsADirectory));
    let missing = fault_of(scratch.handle.remove_file("missing"));
    assert_eq!(missing, (Operation::Remove, ErrorKind::NotFound));
}

#[test]
fn only_an_empty_directory_is_removed() {
    let scratch = Scratch::new();
    for (name, kind) in [
        ("directory", ErrorKind::DirectoryNotEmpty),
        ("missing", ErrorKind::NotFound),
        ("file", ErrorKind::NotADirectory),
        ("link-to-directory", ErrorKind::NotADirectory),
    ] {
        let fault = fault_of(scratch.handle.remove_directory(name));
        assert_eq!(fault, (Operation::Remove, kind), "{name}");
    }
    fs::remove_file(scratch.at("directory/inner")).expect("remove");
    assert_eq!(scratch.handle.remove_directory("directory"), Ok(()));
    assert_eq!(scratch.handle.lookup("directory"), Ok(None));
}

#[test]
fn a_directory_syncs() {
    let scratch = Scratch::new();
    assert_eq!(scratch.handle.sync(), Ok(Durability::Durable));
}

#[test]
fn one_handle_at_a_time_locks_a_directory() {
    let scratch = Scratch::new();
    let open = || {
        let directory = Dir::open_ambient_dir(scratch.folder.path(), ambient_authority());
        NativeDirectory::new(directory.expect("open"))
    };
    let one = open();
    let other = open();
    assert_eq!(one.lock(), Ok(Lock::Held));
    assert_eq!(
        one.lock(),
        Ok(Lock::Held),
        "the handle has the lock already"
    );
    assert_eq!(
        other.lock(),
        Err(Fault::new(Operation::Lock, ErrorKind::Busy))
    );
    drop(one);
    assert_eq!(other.lock(), Ok(Lock::Held));
}

#[test]
fn the_directory_above_is_synced() {
    let scratch = Scratch::new();
    assert_eq!(scratch.handle.sync_parent(), Ok(Durability::Durable));
}

#[test]
fn an_exclusive_rename_replaces_nothing() {
    let scratch = Scratch::new();
    fs::write(scratch.at("tmp"), "ours").expect("tmp");
    assert_eq!(
        scratch.handle.rename_exclusively("tmp", "file"),
        Err(Fault::new(Operation::Rename, ErrorKind::AlreadyExists))
    );
    assert_eq!(fs::read(scratch.at("file")).expect("file"), b"bytes");
    assert_eq!(scratch.handle.rename_exclusively("tmp", "new"), Ok(()));
    assert_eq!(fs::read(scratch.at("new")).expect("new"), b"ours");
}

#[test]
fn finds_no_holder_of_a_file_that_nobody_locked() {
    let scratch = Scratch::new();
    for name in ["file", "directory", "link", "pipe", "nothing"] {
        assert_eq!(scratch.handle.file_locked_by(name), None, "{name}");
    }
}
