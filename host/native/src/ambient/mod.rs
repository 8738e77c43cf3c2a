//! Turns paths into handles. No other module of the native form may open a path.
//!
//! All other code gets handles, and reaches nothing outside them. Everywhere
//! else, `clippy.toml` refuses the functions that this module calls to open paths.
#![expect(
    clippy::disallowed_methods,
    reason = "this is the module that may open what a path names"
)]

pub(crate) mod mounts;
pub(crate) mod path_owners;
pub(crate) mod process;

use std::fs::{self, File, Metadata};
use std::io;
use std::os::unix::fs::{FileTypeExt as _, OpenOptionsExt as _, PermissionsExt as _};

use cap_std::ambient_authority;
use cap_std::fs::{Dir, MetadataExt};
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Identity, Operation, nearest};
use krabka_format_formatter::internal::filesystem::join_all;
use krabka_format_os::{fault, read_bounded};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::fs::{OFlags, StatVfsMountFlags, fcntl_setfl, statvfs};

pub use process::ignored_signals;

/// The time that `check` waits for a writer to open a named pipe.
const PIPE_WRITER_TIMEOUT_SECONDS: i64 = 2;

const OTHERS_MAY_READ: u32 = 0o004;
const OTHERS_MAY_ENTER: u32 = 0o001;

/// A log directory that was opened, as far as it exists. It has the same fields as the core's
/// `Opened`, but `directory` is the plain handle of cap-std.
#[derive(Debug)]
pub struct Found {
    /// The log directory, or its nearest existing ancestor.
    pub directory: Dir,
    /// The path of `directory`, spelled as it was given.
    pub path: String,
    /// The components below `directory` that do not exist, outermost first.
    pub missing: Vec<String>,
    /// The identities of the directories above `directory`, nearest first.
    pub above: Vec<Identity>,
}

/// Opens the directory at `path`, or its nearest existing ancestor.
///
/// Symbolic links are followed. A directory opens even if it may not be listed.
///
/// # Errors
/// The errors of [`Filesystem::open`](krabka_format_formatter::filesystem::Filesystem::open).
pub fn open(path: &str) -> Result<Found, Fault> {
    match open_directory(path) {
        Ok(directory) => with_ancestors(directory, path.to_owned(), Vec::new()),
        Err(error) if is_not_found(&error) => open_nearest(path),
        Err(error) => Err(fault(Operation::Open, &error)),
    }
}

/// Opens the parent of `directory`. The root is its own parent.
///
/// # Errors
/// The platform's error.
pub fn open_parent(directory: &Dir) -> io::Result<Dir> {
    directory.open_parent_dir(ambient_authority())
}

/// Reads a file that the command line names. Symbolic links are followed, because a mounted
/// secret is often a symbolic link.
///
/// # Errors
/// [`ErrorKind::FileTooLarge`], or the platform's error.
pub fn read_input_file(path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
    let file = File::open(path);
    let file = file.map_err(|error| fault(Operation::Read, &error))?;
    read_bounded(file, max_bytes)
}

/// Opens a file or a pipe that the command line names.
///
/// # Errors
/// The platform's error.
pub(crate) fn open_stream(path: &str) -> Result<File, Fault> {
    File::open(path).map_err(|error| fault(Operation::Open, &error))
}

/// Reads a file like [`read_input_file`], but waits at most two seconds for a writer to open a
/// named pipe. Once there is a writer, the read has no time limit.
///
/// # Errors
/// The same as [`read_input_file`], and [`ErrorKind::TimedOut`].
pub fn read_checked_file(path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
    if !fs::metadata(path).is_ok_and(|metadata| metadata.file_type().is_fifo()) {
        return read_input_file(path, max_bytes);
    }
    let cannot_read = |error: io::Error| fault(Operation::Read, &error);
    let flags = OFlags::NONBLOCK.bits().cast_signed();
    let pipe = File::options().read(true).custom_flags(flags).open(path);
    let pipe = pipe.map_err(cannot_read)?;
    let timeout = Timespec {
        tv_sec: PIPE_WRITER_TIMEOUT_SECONDS,
        tv_nsec: 0,
    };
    let events = poll(&mut [PollFd::new(&pipe, PollFlags::IN)], Some(&timeout));
    let events = events.map_err(|errno| cannot_read(errno.into()))?;
    // Switch to blocking reads. They wait for data if there is a writer, and otherwise return EOF.
    fcntl_setfl(&pipe, OFlags::empty()).map_err(|errno| cannot_read(errno.into()))?;
    let bytes = read_bounded(pipe, max_bytes)?;
    if events == 0 && bytes.is_empty() {
        return Err(Fault::new(Operation::Read, ErrorKind::TimedOut));
    }
    Ok(bytes)
}

/// Resolves the symbolic links of a path. Returns `None` if the result is not UTF-8.
pub(crate) fn real_path(path: &str) -> Option<Result<String, Fault>> {
    let real = fs::canonicalize(path).map_err(|error| fault(Operation::Open, &error));
    real.map(|real| real.to_str().map(String::from)).transpose()
}

/// Returns whether the permissions let every user of the machine read a file. The permissions
/// of each directory above the file count too. Returns false on a read-only mount, such as the
/// secrets of a container: nobody could change the permissions there.
///
/// # Errors
/// The platform's error.
pub fn is_exposed(path: &str) -> io::Result<bool> {
    let path = fs::canonicalize(path)?;
    let metadata = fs::metadata(&path)?;
    let has_mode_bit = |metadata: &Metadata, bit: u32| metadata.permissions().mode() & bit != 0;
    if !metadata.is_file() || !has_mode_bit(&metadata, OTHERS_MAY_READ) {
        return Ok(false);
    }
    for above in path.ancestors().skip(1) {
        if !has_mode_bit(&fs::metadata(above)?, OTHERS_MAY_ENTER) {
            return Ok(false);
        }
    }
    Ok(!statvfs(&path)?.f_flag.contains(StatVfsMountFlags::RDONLY))
}

/// Returns the kernel's list of file locks, if the kernel shows this list.
pub fn held_locks() -> Option<String> {
    fs::read_to_string("/proc/locks").ok()
}

/// Returns the name of a process, if the kernel shows the name.
pub fn process_name(id: u32) -> Option<String> {
    let name = fs::read(format!("/proc/{id}/comm")).ok()?;
    let name = String::from_utf8_lossy(&name);
    Some(name.trim_end_matches('\n').to_owned())
}

/// Opens a file or a directory that the command line names, and follows symbolic links.
///
/// Devices and pipes are refused before they are opened: opening a device may have an
/// effect, and opening a pipe wakes the program at its other end. If the path becomes a
/// pipe after that check, opening it does not block.
///
/// # Errors
/// [`ErrorKind::NotARegularFile`], or the platform's error.
pub fn open_input_file(path: &str) -> Result<File, Fault> {
    let cannot_open = |error| fault(Operation::Open, &error);
    let metadata = fs::metadata(path).map_err(cannot_open)?;
    if !metadata.is_file() && !metadata.is_dir() {
        return Err(Fault::new(Operation::Open, ErrorKind::NotARegularFile));
    }
    let flags = OFlags::NONBLOCK | OFlags::NOCTTY;
    let file = File::options()
        .read(true)
        .custom_flags(flags.bits().cast_signed())
        .open(path);
    file.map_err(cannot_open)
}

/// Creates a [`Found`] from a directory that [`open_input_file`] opened. `path` is not
/// opened again: by now it may lead elsewhere, or nowhere.
///
/// # Errors
/// The directories above cannot be identified.
pub fn opened(directory: File, path: &str) -> Result<Found, Fault> {
    with_ancestors(Dir::from_std_file(directory), path.to_owned(), Vec::new())
}

/// Opens the deepest existing directory on `path`.
fn open_nearest(path: &str) -> Result<Found, Fault> {
    let root = if path.starts_with('/') { "/" } else { "." };
    let components = path.split('/').filter(|name| !matches!(*name, "" | "."));
    let components: Vec<&str> = components.collect();
    let start = open_directory(root).map_err(|error| fault(Operation::Open, &error))?;
    let reached = nearest(&components, start, |names| {
        open_if_exists(&join_all(root, names))
    })?;
    // Refuses names that could not be created, before anything is created.
    for name in &reached.missing {
        match reached.directory.symlink_metadata(name) {
            Err(error) if !is_not_found(&error) => return Err(fault(Operation::Open, &error)),
            _ => {}
        }
    }
    let path = join_all(root, reached.found);
    with_ancestors(reached.directory, path, reached.missing)
}

/// Opens a directory, or returns `None` if it does not exist.
fn open_if_exists(path: &str) -> Result<Option<Dir>, Fault> {
    match open_directory(path) {
        Ok(directory) => Ok(Some(directory)),
        Err(error) if !is_not_found(&error) => Err(fault(Operation::Open, &error)),
        Err(_) if fs::symlink_metadata(path).is_ok_and(|entry| entry.is_symlink()) => {
            Err(Fault::new(Operation::Open, ErrorKind::DanglingLink))
        }
        Err(_) => Ok(None),
    }
}

fn with_ancestors(directory: Dir, path: String, missing: Vec<String>) -> Result<Found, Fault> {
    let above = ancestor_identities(&directory).map_err(|error| fault(Operation::Open, &error))?;
    Ok(Found {
        directory,
        path,
        missing,
        above,
    })
}

/// Identifies the directories above `directory`, nearest first. The list ends at the root, or
/// below the first directory that the user may not open.
///
/// # Errors
/// The platform's error, unless it is a lack of permission. If other errors were ignored
/// too, a log directory inside another could go unnoticed.
fn ancestor_identities(directory: &Dir) -> io::Result<Vec<Identity>> {
    let mut identities = Vec::new();
    let mut child = identity(directory)?;
    let mut parent = open_parent(directory);
    loop {
        let current = match parent {
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => break,
            opened => opened?,
        };
        let current_identity = identity(&current)?;
        // The root is its own parent.
        if current_identity == child {
            break;
        }
        identities.push(current_identity);
        child = current_identity;
        parent = open_parent(&current);
    }
    Ok(identities)
}

/// Identifies an open directory.
///
/// # Errors
/// The platform's error.
pub fn identity(directory: &Dir) -> io::Result<Identity> {
    let metadata = directory.dir_metadata()?;
    Ok(Identity {
        device: metadata.dev(),
        inode: metadata.ino(),
    })
}

/// Opens a directory, and checks that this user may enter it. Opening alone does not check
/// that.
pub(crate) fn open_directory(path: &str) -> io::Result<Dir> {
    let directory = Dir::open_ambient_dir(path, ambient_authority())?;
    directory.symlink_metadata(".")?;
    Ok(directory)
}

fn is_not_found(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::NotFound
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use tempfile::TempDir;

    use super::*;
    use crate::testing::rerun_as_nobody;

    /// Creates a temporary directory, and returns it with its path. The path contains no
    /// symbolic link.
    fn scratch() -> (TempDir, String) {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let path = fs::canonicalize(directory.path()).expect("it exists");
        let path = path.to_str().expect("it is UTF-8").to_owned();
        (directory, path)
    }

    fn open_error_kind(path: &str) -> ErrorKind {
        let fault = open(path).expect_err(path);
        assert_eq!(fault.operation, Operation::Open, "{path}");
        fault.kind
    }

    fn identity_of(path: &str) -> Identity {
        use std::os::unix::fs::MetadataExt;
        let metadata = fs::metadata(path).expect(path);
        Identity {
            device: metadata.dev(),
            inode: metadata.ino(),
        }
    }

    #[test]
    fn the_path_of_an_existing_directory_stays_as_given() {
        let (_guard, root) = scratch();
        fs::create_dir(format!("{root}/d")).expect("d");
        symlink("d", format!("{root}/link")).expect("link");
        for spelling in ["d", "d/", "d//.", "d/../d", "link", "link/"] {
            let path = format!("{root}/{spelling}");
            let found = open(&path).expect(&path);
            assert_eq!(found.path, path);
            assert_eq!(found.missing, [""; 0]);
            assert_eq!(
                identity(&found.directory).ok(),
                Some(identity_of(&format!("{root}/d")))
            );
        }
    }

    #[test]
    fn opens_the_nearest_ancestor_of_a_missing_directory() {
        let (_guard, root) = scratch();
        fs::create_dir(format!("{root}/d")).expect("d");
        symlink("d", format!("{root}/link")).expect("link");
        for (spelling, ancestor, missing) in [
            ("x", "", &["x"][..]),
            ("d/x/y/", "/d", &["x", "y"]),
            ("link/x", "/link", &["x"]),
            ("x/./y//z", "", &["x", "y", "z"]),
            ("d/../x", "/d/..", &["x"]),
        ] {
            let found = open(&format!("{root}/{spelling}")).expect(spelling);
            assert_eq!(found.path, format!("{root}{ancestor}"), "{spelling}");
            assert_eq!(found.missing, missing, "{spelling}");
            let opened = identity(&found.directory).ok();
            assert_eq!(opened, Some(identity_of(&found.path)), "{spelling}");
        }
    }

    #[test]
    fn dot_dot_cancels_a_missing_component_and_resolves_symlinks() {
        let (_guard, root) = scratch();
        fs::create_dir_all(format!("{root}/a/b")).expect("a/b");
        symlink("a/b", format!("{root}/link")).expect("link");
        for (spelling, directory, missing) in [
            ("missing/../a", "a", &[][..]),
            ("link/../x", "a", &["x"]),
            ("missing/../link/../x/y", "a", &["x", "y"]),
            ("link/x/../../../x", ".", &["x"]),
        ] {
            let found = open(&format!("{root}/{spelling}")).expect(spelling);
            assert_eq!(found.missing, missing, "{spelling}");
            let expected = identity_of(&format!("{root}/{directory}"));
            assert_eq!(
                identity(&found.directory).ok(),
                Some(expected),
                "{spelling}"
            );
        }
    }

    #[test]
    fn an_opened_directory_is_not_opened_again() {
        let (_guard, root) = scratch();
        let path = format!("{root}/d");
        fs::create_dir(&path).expect("d");
        let file = open_input_file(&path).expect("it opens");
        fs::rename(&path, format!("{root}/moved")).expect("it is moved away");
        let found = opened(file, &path).unwrap();
        assert_eq!(found.missing, [""; 0]);
        let moved = identity_of(&format!("{root}/moved"));
        assert_eq!(identity(&found.directory).ok(), Some(moved));
        assert_eq!(found.above.first(), Some(&identity_of(&root)));
        assert!(found.directory.entries().is_ok());
    }

    #[test]
    fn a_relative_path_starts_in_the_current_directory() {
        let found = open("no-such-directory/x").expect("the crate's own folder");
        assert_eq!(found.path, ".");
        assert_eq!(found.missing, ["no-such-directory", "x"]);
        let found = open("../no-such-directory").expect("the workspace's folder");
        assert_eq!(found.path, "..");
        assert_eq!(found.missing, ["no-such-directory"]);
    }

    #[test]
    fn refuses_a_path_that_is_not_a_directory() {
        let (_guard, root) = scratch();
        fs::write(format!("{root}/file"), "").expect("file");
        symlink("nowhere", format!("{root}/dangling")).expect("dangling");
        symlink("file", format!("{root}/to-file")).expect("to-file");
        symlink("loop", format!("{root}/loop")).expect("loop");
        let long = "x".repeat(256);
        for (spelling, expected) in [
            ("file", ErrorKind::NotADirectory),
            ("file/x", ErrorKind::NotADirectory),
            ("to-file", ErrorKind::NotADirectory),
            ("dangling", ErrorKind::DanglingLink),
            ("dangling/x", ErrorKind::DanglingLink),
            ("loop", ErrorKind::TooManyLinks),
            ("loop/x", ErrorKind::TooManyLinks),
            (&long, ErrorKind::NameTooLong),
            (&format!("x/{long}"), ErrorKind::NameTooLong),
        ] {
            assert_eq!(
                open_error_kind(&format!("{root}/{spelling}")),
                expected,
                "{spelling}"
            );
        }
    }

    #[test]
    fn a_directory_that_may_not_be_entered_is_refused() {
        use std::os::unix::fs::{MetadataExt, PermissionsExt};
        let (_guard, root) = scratch();
        if fs::metadata(&root).expect(&root).uid() == 0 {
            return rerun_as_nobody(
                "ambient::tests::a_directory_that_may_not_be_entered_is_refused",
            );
        }
        let locked = format!("{root}/locked");
        fs::create_dir(&locked).expect("locked");
        fs::set_permissions(&locked, PermissionsExt::from_mode(0o600)).expect("chmod");
        assert_eq!(open_error_kind(&locked), ErrorKind::PermissionDenied);
        assert_eq!(
            open_error_kind(&format!("{locked}/x")),
            ErrorKind::PermissionDenied
        );
    }

    #[test]
    fn lists_the_directories_above_from_the_nearest_to_the_root() {
        let (_guard, root) = scratch();
        fs::create_dir_all(format!("{root}/a/b")).expect("a/b");
        symlink("a/b", format!("{root}/link")).expect("link");
        let mut expected = vec![
            identity_of(&format!("{root}/a")),
            identity_of(&root),
            identity_of(&format!("{root}/..")),
        ];
        for spelling in ["a/b", "link", "link/x/y"] {
            let found = open(&format!("{root}/{spelling}")).expect(spelling);
            assert_eq!(found.above.get(..3), expected.get(..), "{spelling}");
            assert_eq!(found.above.last(), Some(&identity_of("/")), "{spelling}");
        }
        expected.clear();
        assert_eq!(open("/").expect("the root").above, expected);
    }
}
