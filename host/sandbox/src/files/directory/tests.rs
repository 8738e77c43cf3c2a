//! Tests of the guest's directory handle, called directly without a guest.
#![expect(
    clippy::disallowed_methods,
    reason = "a test creates the files that the guest then finds"
)]

use std::assert_matches;
use std::collections::BTreeMap;
use std::fs;
use std::io::{IoSlice, IoSliceMut};
use std::os::unix::fs::symlink;
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};
use std::pin::pin;
use std::task::{Context, Poll, Waker};

use krabka_format_formatter::internal::layout::{BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS};
use krabka_format_formatter::internal::meta_properties::TEMPORARY_FILE_NAME;
use rustix::fs::{CWD, Mode, mkfifoat};
use tempfile::TempDir;
use wasi_common::WasiFile;
use wasi_common::file::FileType;
use wasi_common::snapshots::preview_1::types::Errno;

use super::*;
use crate::grant::log_directory;
use crate::limits::Limit;
use krabka_format_native::internal::ambient;

const EXCLUSIVE: OFlags = OFlags::CREATE.union(OFlags::EXCLUSIVE);

/// Runs a call to its end. The calls of these handles never wait.
fn poll_once<T>(future: impl Future<Output = Result<T, Error>>) -> Result<T, Errno> {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => result.map_err(|error| error.downcast().expect("a number")),
        Poll::Pending => panic!("it waits"),
    }
}

/// Returns a grant that allows the guest to inspect, read, sync and change all entries with the
/// names below. So if a call on one of these names is refused, the grant is not the reason.
fn grant() -> Grant {
    let everything = [
        Operation::Inspect,
        Operation::List,
        Operation::Enter,
        Operation::Read,
        Operation::Sync,
        Operation::Create,
        Operation::CreateDirectory,
        Operation::RenameFrom,
        Operation::RenameTo,
        Operation::Remove,
        Operation::RemoveDirectory,
    ];
    let names = [
        ".",
        "file",
        "directory",
        "link",
        "link-to-directory",
        "pipe",
        "new",
        "missing",
        "bootstrap.json",
        "..",
    ];
    let below = [".", "..", "inner"].map(|name| (name, &everything[..]));
    let below = Grant::from_table(below);
    Grant::from_table(names.map(|name| (name, &everything[..])))
        .with_subdirectory("directory", &below)
}

/// Opens a directory, and returns the handle that a guest with this grant gets.
fn handle_on(folder: &Path, grant: Grant) -> GuestDirectory {
    let found = ambient::open(folder.to_str().expect("it is UTF-8")).expect("open");
    let allowances = Allowances::new(0, 0, 0);
    let handle = GuestDirectory::new(found.directory, found.above, grant, &allowances);
    handle.expect("a handle is left")
}

struct Scratch {
    folder: TempDir,
    handle: GuestDirectory,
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
        mkfifoat(CWD, at("pipe"), Mode::RUSR | Mode::WUSR).expect("pipe");
        let handle = handle_on(folder.path(), grant());
        Self { folder, handle }
    }

    fn at(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn open(&self, name: &str, open_flags: OFlags, write: bool) -> Result<OpenResult, Errno> {
        open(&self.handle, name, open_flags, write)
    }
}

fn open(
    handle: &dyn WasiDir,
    name: &str,
    open_flags: OFlags,
    write: bool,
) -> Result<OpenResult, Errno> {
    let flags = FdFlags::NONBLOCK;
    poll_once(handle.open_file(true, name, open_flags, !write, write, flags))
}

fn file(opened: Result<OpenResult, Errno>) -> Box<dyn WasiFile> {
    match opened.expect("it opens") {
        OpenResult::File(file) => file,
        OpenResult::Dir(_) => panic!("a directory"),
    }
}

fn directory(opened: Result<OpenResult, Errno>) -> Box<dyn WasiDir> {
    match opened.expect("it opens") {
        OpenResult::Dir(directory) => directory,
        OpenResult::File(_) => panic!("a file"),
    }
}

fn names(handle: &dyn WasiDir, cursor: u64) -> Vec<(u64, String)> {
    let entities = poll_once(handle.readdir(ReaddirCursor::from(cursor))).expect("it lists");
    entities
        .map(|entity| entity.expect("it lists"))
        .map(|entity| (u64::from(entity.next), entity.name))
        .collect()
}

#[test]
fn reads_a_whole_file() {
    let scratch = Scratch::new();
    let file = file(scratch.open("file", OFlags::empty(), false));
    let mut bytes = [0; 8];
    let read = poll_once(file.read_vectored(&mut [IoSliceMut::new(&mut bytes)]));
    assert_eq!(read, Ok(5));
    assert_eq!(bytes.get(..5), Some(&b"bytes"[..]));
}

#[test]
fn a_file_is_created_exclusively() {
    let scratch = Scratch::new();
    let file = file(scratch.open("new", EXCLUSIVE, true));
    let written = poll_once(file.write_vectored(&[IoSlice::new(b"bytes")]));
    assert_eq!((written, poll_once(file.sync())), (Ok(5), Ok(())));
    assert_eq!(fs::read(scratch.at("new")).expect("read"), b"bytes");
    for name in ["file", "directory", "link", "pipe"] {
        let opened = scratch.open(name, EXCLUSIVE, true).err();
        assert_eq!(opened, Some(Errno::Exist), "{name}");
    }
}

#[test]
fn an_existing_file_is_never_opened_for_writing() {
    let scratch = Scratch::new();
    for open_flags in [
        OFlags::empty(),
        OFlags::CREATE,
        OFlags::TRUNCATE,
        OFlags::CREATE | OFlags::TRUNCATE,
        EXCLUSIVE | OFlags::TRUNCATE,
    ] {
        let opened = scratch.open("file", open_flags, true).err();
        assert_eq!(opened, Some(Errno::Perm), "{open_flags:?}");
    }
    let flags = FdFlags::APPEND;
    let appending = scratch
        .handle
        .open_file(true, "file", OFlags::empty(), false, false, flags);
    assert_eq!(poll_once(appending).err(), Some(Errno::Notsup));
    assert_eq!(fs::read(scratch.at("file")).expect("read"), b"bytes");
}

#[test]
fn opens_only_files_and_directories() {
    let scratch = Scratch::new();
    for name in ["link", "link-to-directory", "pipe", "directory"] {
        let opened = scratch.open(name, OFlags::empty(), false).err();
        assert_eq!(opened, Some(Errno::Notsup), "{name}");
    }
    for name in ["link", "link-to-directory", "pipe", "file"] {
        let opened = scratch.open(name, OFlags::DIRECTORY, false).err();
        assert_eq!(opened, Some(Errno::Notdir), "{name}");
    }
}

#[test]
fn refuses_a_path_that_is_not_a_single_name() {
    let scratch = Scratch::new();
    for path in ["directory/inner", "../x", "/etc", "directory/", ""] {
        let denied = Some(Errno::Perm);
        for (open_flags, write) in [(OFlags::empty(), false), (EXCLUSIVE, true)] {
            assert_eq!(
                scratch.open(path, open_flags, write).err(),
                denied,
                "{path}"
            );
        }
        let handle = &scratch.handle;
        assert_eq!(poll_once(handle.create_dir(path)).err(), denied, "{path}");
        assert_eq!(poll_once(handle.remove_dir(path)).err(), denied, "{path}");
        assert_eq!(poll_once(handle.unlink_file(path)).err(), denied, "{path}");
        let from = poll_once(handle.rename(path, handle, "x")).err();
        assert_eq!(from, denied, "{path}");
        let to = poll_once(handle.rename("file", handle, path)).err();
        assert_eq!(to, denied, "{path}");
    }
}

#[test]
fn links_and_time_stamps_are_refused() {
    let scratch = Scratch::new();
    let handle = &scratch.handle;
    let refused = Some(Errno::Notsup);
    assert_eq!(poll_once(handle.symlink("file", "new")).err(), refused);
    let linked = poll_once(handle.hard_link("file", handle, "new"));
    assert_eq!(linked.err(), refused);
    assert_eq!(poll_once(handle.read_link("link")).err(), refused);
    let touched = poll_once(handle.set_times("file", None, None, false));
    assert_eq!(touched.err(), refused);
}

#[test]
fn a_directory_that_is_opened_as_a_file_can_be_synced() {
    let scratch = Scratch::new();
    let inner = directory(scratch.open("directory", OFlags::DIRECTORY, false));
    let handles: [&dyn WasiDir; 2] = [&scratch.handle, &*inner];
    for handle in handles {
        let file = file(open(handle, ".", OFlags::empty(), false));
        assert_eq!(poll_once(file.get_filetype()), Ok(FileType::Directory));
        assert_eq!(poll_once(file.sync()), Ok(()));
        let read = poll_once(file.read_vectored(&mut [IoSliceMut::new(&mut [0; 8])]));
        assert_eq!(read, Err(Errno::Isdir));
    }
}

#[test]
fn a_directory_is_opened_by_the_names_that_lead_to_it() {
    let scratch = Scratch::new();
    for path in ["directory", "./directory", "directory/."] {
        let opened = directory(scratch.open(path, OFlags::DIRECTORY, false));
        assert_eq!(names(&*opened, 0), [(1, "inner".to_owned())], "{path}");
    }
    for (path, refused) in [
        ("directory/inner", Errno::Notdir),
        ("../x", Errno::Noent),
        ("directory/..", Errno::Perm),
        ("/directory", Errno::Perm),
        ("/etc", Errno::Perm),
        ("", Errno::Perm),
        ("other/directory", Errno::Noent),
    ] {
        let opened = scratch.open(path, OFlags::DIRECTORY, false).err();
        assert_eq!(opened, Some(refused), "{path}");
    }
}

/// A killed run may have created the directory without syncing the entry for it in the
/// directory above.
#[test]
fn the_directory_above_is_opened_only_to_sync_it() {
    let scratch = Scratch::new();
    let own = poll_once(scratch.handle.get_filestat()).expect("it has a status");
    for (path, inode) in [
        ("..", None),
        ("./..", None),
        ("./directory/..", Some(own.inode)),
    ] {
        let above = file(scratch.open(path, OFlags::empty(), false));
        assert_eq!(
            poll_once(above.get_filetype()),
            Ok(FileType::Directory),
            "{path}"
        );
        assert_eq!(poll_once(above.sync()), Ok(()), "{path}");
        let status = poll_once(above.get_filestat()).expect("it has a status");
        assert_ne!(status.inode, inode.map_or(own.inode, |_| 0), "{path}");
        assert!(inode.is_none_or(|inode| inode == status.inode), "{path}");
        let read = poll_once(above.read_vectored(&mut [IoSliceMut::new(&mut [0; 8])]));
        assert_eq!(read, Err(Errno::Isdir), "{path}");
    }
    for (path, expected) in [
        ("../..", Errno::Noent),
        ("link-to-directory/..", Errno::Notdir),
        ("file/..", Errno::Notdir),
    ] {
        let refused = scratch.open(path, OFlags::empty(), false).err();
        assert_eq!(refused, Some(expected), "{path}");
    }
}

/// Returns whether somebody else holds the advisory lock on this file or directory.
fn is_locked(file: &fs::File) -> bool {
    matches!(file.try_lock(), Err(fs::TryLockError::WouldBlock))
}

/// Asks to open a directory for writing, and returns the error number.
fn write_open_errno(directory: &dyn WasiDir) -> Option<Errno> {
    let opened = directory.open_file(false, ".", OFlags::empty(), false, true, FdFlags::empty());
    poll_once(opened).err()
}

/// A dry run has to predict whether the real run would fail.
#[test]
fn only_a_dry_run_learns_whether_a_change_would_fail() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let handle = |grant| handle_on(folder.path(), grant);
    let dry = handle(log_directory(&[]).read_only());
    assert_eq!(write_open_errno(&dry), Some(Errno::Inprogress));
    let status = poll_once(dry.get_filestat()).expect("it has a status");
    assert!(status.size > 0 && status.nlink > 1, "there is room");
    let real = handle(log_directory(&[]));
    assert_eq!(write_open_errno(&real), Some(Errno::Perm));
}

/// Another run may have created the directory, and may still write there.
#[test]
fn a_new_log_directory_is_locked_when_it_is_entered() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let missing = ["d".to_owned()];
    let handle = handle_on(folder.path(), log_directory(&missing));
    fs::create_dir(folder.path().join("d")).expect("it appears");
    let other = || fs::File::open(folder.path().join("d")).expect("it is a directory");
    let held = other();
    held.lock().expect("nobody else holds the lock");
    let taken = directory(open(&handle, "./d", OFlags::DIRECTORY, false));
    assert_eq!(names(&*taken, 0), [], "the guest can list it");
    assert_eq!(write_open_errno(&*taken), Some(Errno::Busy));
    for name in [TEMPORARY_FILE_NAME, BOOTSTRAP_RECORDS, BOOTSTRAP_MANIFEST] {
        let created =
            poll_once(taken.open_file(false, name, EXCLUSIVE, false, true, FdFlags::empty()));
        assert_eq!(created.err(), Some(Errno::Perm), "{name}");
    }
    drop((held, taken));
    let entered = directory(open(&handle, "./d", OFlags::DIRECTORY, false));
    assert_eq!(
        write_open_errno(&*entered),
        Some(Errno::Perm),
        "no directory opens for writing"
    );
    assert!(is_locked(&other()), "this run holds the lock");
    drop(directory(open(&handle, "d", OFlags::DIRECTORY, false)));
    drop(entered);
    assert!(is_locked(&other()), "the lock lasts until the run ends");
    drop(handle);
    assert!(other().try_lock().is_ok(), "the lock is released");
}

#[test]
fn a_listing_continues_where_it_stopped() {
    let scratch = Scratch::new();
    let all = names(&scratch.handle, 0);
    assert_eq!(all.len(), 5);
    for (index, (next, _)) in all.iter().enumerate() {
        let rest = names(&scratch.handle, *next);
        assert_eq!(Some(&rest[..]), all.get(index + 1..));
    }
    let inner = directory(scratch.open("directory", OFlags::DIRECTORY, false));
    assert_eq!(names(&*inner, 0), [(1, "inner".to_owned())]);
    let same = directory(scratch.open(".", OFlags::DIRECTORY, false));
    assert_eq!(names(&*same, 0), all);
}

/// A guest whose buffer is full asks again for the entry that did not fit, or for
/// the next entry. A misbehaving guest may ask for any entry.
#[test]
fn a_listing_in_parts_of_any_size_has_the_same_entries() {
    let scratch = Scratch::new();
    let all = names(&scratch.handle, 0);
    let page = |from: usize, limit: usize| -> Vec<String> {
        let cursor = ReaddirCursor::from(u64::try_from(from).expect("small"));
        let entities = poll_once(scratch.handle.readdir(cursor)).expect("it lists");
        let page = entities.take(limit);
        page.map(|entity| entity.expect("it lists").name).collect()
    };
    let expected = |from: usize, limit: usize| -> Vec<String> {
        let page = all.iter().skip(from).take(limit);
        page.map(|(_, name)| name.clone()).collect()
    };
    for first in 0..=all.len() {
        for back in 0..=first {
            for limit in 0..=all.len() {
                assert_eq!(page(0, first), expected(0, first));
                let from = first - back;
                assert_eq!(page(from, limit), expected(from, limit), "{from} {limit}");
                assert_eq!(page(from, 9), expected(from, 9), "{from} again");
            }
        }
    }
    assert_eq!(page(99, 9), [""; 0]);
}

/// The guest needs these types, because it may not get the status of most entries.
#[test]
fn a_list_has_the_type_of_each_entry() {
    let scratch = Scratch::new();
    let _socket = UnixListener::bind(scratch.at("socket")).expect("a socket");
    let listed = poll_once(scratch.handle.readdir(ReaddirCursor::from(0))).expect("a listing");
    let types: BTreeMap<String, FileType> = listed
        .map(|entity| entity.unwrap_or_else(|_| panic!("an entry")))
        .map(|entity| (entity.name, entity.filetype))
        .collect();
    let expected = [
        ("directory", FileType::Directory),
        ("file", FileType::RegularFile),
        ("link", FileType::SymbolicLink),
        ("link-to-directory", FileType::SymbolicLink),
        ("pipe", FileType::CharacterDevice),
        ("socket", FileType::CharacterDevice),
    ];
    let expected = expected.map(|(name, filetype)| (name.to_owned(), filetype));
    assert_eq!(types, BTreeMap::from(expected));
}

#[test]
fn entries_are_moved_and_removed() {
    let scratch = Scratch::new();
    let handle = &scratch.handle;
    assert_eq!(poll_once(handle.create_dir("new")), Ok(()));
    assert_eq!(poll_once(handle.remove_dir("new")), Ok(()));
    assert_eq!(poll_once(handle.rename("file", handle, "missing")), Ok(()));
    fs::write(scratch.at("bootstrap.json"), "{").expect("a file");
    assert_eq!(poll_once(handle.unlink_file("bootstrap.json")), Ok(()));
    assert_eq!(
        poll_once(handle.remove_dir("directory")),
        Err(Errno::Notempty)
    );
    assert!(scratch.at("directory/inner").exists());
}

#[test]
fn removes_only_files_of_an_unfinished_run() {
    let scratch = Scratch::new();
    fs::write(scratch.at("bootstrap.json"), "{\"mine\": true}").expect("a file");
    for name in ["file", "bootstrap.json"] {
        let removed = poll_once(scratch.handle.unlink_file(name));
        assert_eq!(removed, Err(Errno::Perm), "{name}");
        assert!(scratch.at(name).exists(), "{name}");
    }
}

#[test]
fn only_the_first_bytes_of_a_leftover_can_be_read() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    for (length, refused) in [(TELLING_BYTES - 1, false), (TELLING_BYTES + 6, true)] {
        let content = "x".repeat(length);
        fs::write(folder.path().join("bootstrap.json"), content).expect("a file");
        let handle = handle_on(folder.path(), log_directory(&[]));
        let (read, last) = read_to_end(&handle, "bootstrap.json");
        assert_eq!(read, "x".repeat(length.min(TELLING_BYTES)));
        assert_eq!(last, refused.then_some(Errno::Fbig));
    }
}

/// Reads a file until there are no more bytes, or until the host refuses to read further.
fn read_to_end(handle: &dyn WasiDir, name: &str) -> (String, Option<Errno>) {
    let file = file(open(handle, name, OFlags::empty(), false));
    let mut read = Vec::new();
    let last = loop {
        let mut buffer = [0; 16];
        match poll_once(file.read_vectored(&mut [IoSliceMut::new(&mut buffer)])) {
            Ok(0) => break None,
            Ok(length) => {
                let length = usize::try_from(length).expect("a few bytes");
                read.extend_from_slice(&buffer[..length]);
            }
            Err(errno) => break Some(errno),
        }
    };
    (String::from_utf8(read).expect("it is UTF-8"), last)
}

/// Before the guest publishes a directory, it reads back the files that it created. On a file
/// system without locks, another run may have replaced them.
#[test]
fn a_file_that_the_guest_created_can_be_read_in_whole() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let at = |name: &str| folder.path().join(name);
    let handle = handle_on(folder.path(), log_directory(&[]));
    let content = "x".repeat(TELLING_BYTES + 6);
    for name in ["meta.properties.tmp", "bootstrap.json"] {
        let created = file(open(&handle, name, EXCLUSIVE, true));
        let written = poll_once(created.write_vectored(&[IoSlice::new(content.as_bytes())]));
        assert_eq!(written, Ok(41), "{name}");
        assert_eq!(read_to_end(&handle, name), (content.clone(), None));
        fs::write(at("theirs"), &content).expect("a file");
        fs::rename(at("theirs"), at(name)).expect("it replaces the guest's file");
        let beginning = "x".repeat(TELLING_BYTES);
        let replaced = (beginning, Some(Errno::Fbig));
        assert_eq!(read_to_end(&handle, name), replaced, "{name}");
    }
}

/// A log directory may be inside the log directory of another node.
#[test]
fn ancestors_expose_only_meta_properties() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let at = |name: &str| folder.path().join(name);
    fs::create_dir_all(at("a/b/c")).expect("directories");
    for name in ["a/meta.properties", "a/notes", "a/b/meta.properties"] {
        fs::write(at(name), "text").expect("a file");
    }
    let handle = handle_on(&at("a/b/c"), log_directory(&[]));
    for path in ["..", "./..", "../.."] {
        let above = directory(open(&handle, path, OFlags::DIRECTORY, false));
        let status = poll_once(above.get_path_filestat("meta.properties", false));
        assert_eq!(status.expect("it has a status").size, 4, "{path}");
        drop(file(open(
            &*above,
            "meta.properties",
            OFlags::empty(),
            false,
        )));
        let denied = Some(Errno::Perm);
        assert_eq!(
            open(&*above, "meta.properties", EXCLUSIVE, true).err(),
            denied
        );
        assert_eq!(open(&*above, "notes", OFlags::empty(), false).err(), denied);
        assert_eq!(open(&*above, ".", OFlags::empty(), false).err(), denied);
        assert_eq!(open(&*above, "..", OFlags::DIRECTORY, false).err(), denied);
        let listed = poll_once(above.readdir(ReaddirCursor::from(0)));
        assert_eq!(listed.err(), denied);
    }
    let out_of_the_root = "../".repeat(300) + "..";
    let opened = open(&handle, &out_of_the_root, OFlags::DIRECTORY, false);
    assert_eq!(opened.err(), Some(Errno::Perm));
}

#[test]
fn a_move_replaces_nothing() {
    let scratch = Scratch::new();
    let handle = &scratch.handle;
    fs::write(scratch.at("new"), "new").expect("new");
    for taken in ["file", "link", "link-to-directory", "directory", "pipe"] {
        let moved = poll_once(handle.rename("new", handle, taken));
        assert_eq!(moved, Err(Errno::Exist), "{taken}");
    }
    assert_eq!(fs::read(scratch.at("file")).expect("read"), b"bytes");
    assert_eq!(fs::read(scratch.at("new")).expect("read"), b"new");
}

#[test]
fn only_a_regular_file_is_moved_or_removed() {
    let scratch = Scratch::new();
    let handle = &scratch.handle;
    for name in ["link", "link-to-directory", "directory", "pipe"] {
        let denied = Err(Errno::Perm);
        assert_eq!(poll_once(handle.unlink_file(name)), denied, "{name}");
        assert_eq!(
            poll_once(handle.rename(name, handle, "missing")),
            denied,
            "{name}"
        );
        assert!(fs::symlink_metadata(scratch.at(name)).is_ok(), "{name}");
    }
}

#[test]
fn a_file_moves_only_within_one_handle() {
    let scratch = Scratch::new();
    let inner = directory(scratch.open("directory", OFlags::DIRECTORY, false));
    let same = directory(scratch.open(".", OFlags::DIRECTORY, false));
    for into in [&*inner, &*same] {
        let moved = poll_once(scratch.handle.rename("file", into, "missing"));
        assert_eq!(moved, Err(Errno::Perm));
    }
    assert!(scratch.at("file").exists());
}

/// Between the survey and the first write, a directory may become a link.
#[test]
fn a_directory_that_became_a_link_is_not_entered() {
    let scratch = Scratch::new();
    fs::rename(scratch.at("directory"), scratch.at("new")).expect("it is moved away");
    symlink("new", scratch.at("directory")).expect("a link in its place");
    let opened = scratch.open("directory", OFlags::DIRECTORY, false);
    assert_matches!(opened.err(), Some(Errno::Notdir | Errno::Loop));
    let status = poll_once(scratch.handle.get_path_filestat("directory/inner", true));
    assert_matches!(status.err(), Some(Errno::Notdir | Errno::Loop));
}

/// The directory may be moved and replaced while the handle is open.
#[test]
fn a_handle_stays_with_its_directory() {
    let scratch = Scratch::new();
    let inner = directory(scratch.open("directory", OFlags::DIRECTORY, false));
    fs::rename(scratch.at("directory"), scratch.at("new")).expect("it is moved away");
    symlink("/", scratch.at("directory")).expect("a link in its place");
    assert_eq!(names(&*inner, 0), [(1, "inner".to_owned())]);
}

#[test]
fn a_file_that_became_something_else_is_not_opened() {
    let scratch = Scratch::new();
    let seen = poll_once(scratch.handle.get_path_filestat("file", false)).expect("its status");
    assert_eq!(seen.filetype, FileType::RegularFile);
    fs::remove_file(scratch.at("file")).expect("it is removed");
    mkfifoat(CWD, scratch.at("file"), Mode::RUSR | Mode::WUSR).expect("a pipe in its place");
    let opened = scratch.open("file", OFlags::empty(), false).err();
    assert_eq!(opened, Some(Errno::Notsup));
}

#[test]
fn refuses_everything_without_a_grant() {
    let scratch = Scratch::new();
    let handle = handle_on(scratch.folder.path(), Grant::default());
    let denied = Some(Errno::Perm);
    for name in ["file", "directory", "link", "pipe", "new", ".."] {
        for (open_flags, write) in [
            (OFlags::empty(), false),
            (OFlags::DIRECTORY, false),
            (EXCLUSIVE, true),
        ] {
            assert_eq!(
                open(&handle, name, open_flags, write).err(),
                denied,
                "{name}"
            );
        }
        assert_eq!(poll_once(handle.create_dir(name)).err(), denied, "{name}");
        assert_eq!(poll_once(handle.remove_dir(name)).err(), denied, "{name}");
        assert_eq!(poll_once(handle.unlink_file(name)).err(), denied, "{name}");
        assert_eq!(
            poll_once(handle.rename(name, &handle, "new")).err(),
            denied,
            "{name}"
        );
        if name != ".." {
            let status = poll_once(handle.get_path_filestat(name, true)).err();
            assert_eq!(status, Some(Errno::Noent), "{name}");
        }
    }
    assert_eq!(open(&handle, ".", OFlags::empty(), false).err(), denied);
    let same = directory(open(&handle, ".", OFlags::DIRECTORY, false));
    let listed = poll_once(same.readdir(ReaddirCursor::from(0)));
    assert_eq!(listed.err(), denied);
}

/// Uses the operations that a grant allows on a file that is only read.
#[test]
fn a_file_that_is_only_read_cannot_be_synced() {
    let scratch = Scratch::new();
    let to_read = &[Operation::Inspect, Operation::Read][..];
    let grant = Grant::from_table(["file", "link", "pipe", "missing"].map(|name| (name, to_read)));
    let handle = handle_on(scratch.folder.path(), grant);
    let opened = file(open(&handle, "file", OFlags::empty(), false));
    let mut bytes = [0; 8];
    let read = poll_once(opened.read_vectored(&mut [IoSliceMut::new(&mut bytes)]));
    assert_eq!(read, Ok(5));
    assert_eq!(poll_once(opened.sync()), Err(Errno::Perm));
    let written = poll_once(opened.write_vectored(&[IoSlice::new(b"x")]));
    assert_eq!(
        written,
        Err(Errno::Io),
        "the operating system returns EBADF"
    );
    let not_a_file = Some(Errno::Notsup);
    for name in ["link", "pipe"] {
        let opened = open(&handle, name, OFlags::empty(), false).err();
        assert_eq!(opened, not_a_file, "{name}");
    }
    let missing = open(&handle, "missing", OFlags::empty(), false).err();
    assert_eq!(missing, Some(Errno::Noent));
    let denied = Some(Errno::Perm);
    for name in ["directory", "."] {
        assert_eq!(open(&handle, name, OFlags::empty(), false).err(), denied);
    }
    assert_eq!(poll_once(handle.unlink_file("file")).err(), denied);
    assert_eq!(open(&handle, "missing", EXCLUSIVE, true).err(), denied);
    assert_eq!(
        poll_once(handle.readdir(ReaddirCursor::from(0))).err(),
        denied
    );
}

/// Even the formatter's grant cannot replace or remove `meta.properties`, whoever created it.
#[test]
fn concurrent_meta_properties_is_neither_replaced_nor_removed() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let at = |name: &str| folder.path().join(name);
    let handle = handle_on(folder.path(), log_directory(&[]));
    drop(file(open(&handle, "meta.properties.tmp", EXCLUSIVE, true)));
    fs::write(at("meta.properties"), "somebody's").expect("it appears");
    let renamed = poll_once(handle.rename("meta.properties.tmp", &handle, "meta.properties"));
    assert_eq!(renamed, Err(Errno::Exist));
    let denied = Some(Errno::Perm);
    assert_eq!(
        poll_once(handle.unlink_file("meta.properties")).err(),
        denied
    );
    for open_flags in [EXCLUSIVE, OFlags::TRUNCATE, OFlags::CREATE] {
        let opened = open(&handle, "meta.properties", open_flags, true).err();
        assert_eq!(opened, denied, "{open_flags:?}");
    }
    let content = fs::read(at("meta.properties")).expect("it is there");
    assert_eq!(content, b"somebody's");
}

#[test]
fn handles_are_counted_for_as_long_as_they_are_open() {
    let scratch = Scratch::new();
    let again = || {
        scratch
            .handle
            .open_file(true, ".", OFlags::DIRECTORY, true, false, FdFlags::empty())
    };
    let mut held = Vec::new();
    // `scratch` holds one more handle.
    for _ in 0..15 {
        held.push(poll_once(again()).map(directory_of).expect("it opens"));
    }
    let stopped = pin!(again()).poll(&mut Context::from_waker(Waker::noop()));
    let Poll::Ready(Err(error)) = stopped else {
        panic!("it opens");
    };
    let trap = error
        .downcast()
        .expect_err("the error stops the guest, and is not a number");
    assert_eq!(trap.downcast_ref(), Some(&Limit::Handles));
    held.pop();
    assert!(poll_once(again()).is_ok());
}

fn directory_of(opened: OpenResult) -> Box<dyn WasiDir> {
    directory(Ok(opened))
}

#[test]
fn status_follows_no_link_and_identifies_the_directories_above() {
    let scratch = Scratch::new();
    let status = |handle: &dyn WasiDir, path: &str| {
        poll_once(handle.get_path_filestat(path, true))
            .map(|status| (status.filetype, status.device_id, status.inode))
    };
    let is = |path: &str| status(&scratch.handle, path).map(|(filetype, ..)| filetype);
    assert_eq!(is("file"), Ok(FileType::RegularFile));
    assert_eq!(is("directory/inner"), Ok(FileType::RegularFile));
    assert_eq!(is("link"), Ok(FileType::SymbolicLink));
    assert_eq!(is("pipe"), Ok(FileType::Unknown));
    assert_eq!(is("missing"), Err(Errno::Noent));
    // If the guest asks for the status of a name without a grant, it gets ENOENT. The same applies
    // to a path that has other names beside `..`. A link in a path is not a directory.
    assert_eq!(is("other"), Err(Errno::Noent));
    assert_eq!(is("link-to-directory/inner"), Err(Errno::Notdir));
    assert_eq!(is("directory/../file"), Err(Errno::Noent));

    let inner = directory(scratch.open("directory", OFlags::DIRECTORY, false));
    let own = poll_once(scratch.handle.get_filestat()).expect("it has a status");
    let own = Ok((FileType::Directory, own.device_id, own.inode));
    assert_eq!(status(&scratch.handle, "."), own);
    assert_eq!(status(&*inner, ".."), own);
    let parent = status(&scratch.handle, "..");
    assert_ne!(parent, own);
    assert_eq!(status(&*inner, "../.."), parent);
    assert_eq!(status(&*inner, "./../.."), parent);
    let far = format!("..{}", "/..".repeat(50));
    assert_eq!(status(&scratch.handle, &far), Err(Errno::Perm));
}
