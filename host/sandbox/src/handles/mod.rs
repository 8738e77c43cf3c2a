//! Opens the paths of a command on the host, and decides the guest's access to each. They become
//! the guest's preopened directories.

pub(crate) mod arguments;
mod bytes_to_dump;
pub(crate) mod configurations;
pub(crate) mod mounts;
pub(crate) mod owners;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cap_std::fs::Dir;
use krabka_format_disks::doctor::node_user;
use krabka_format_disks::dump::OutputFormat;
use krabka_format_formatter::filesystem::{
    Directory, ErrorKind, Fault, Identity, Operation, Owner,
};
use krabka_format_formatter::meta_properties::FILE_NAME;
use krabka_format_native::internal::directory::NativeDirectory;
use krabka_format_os::fault;
use wasi_common::{Error, WasiDir};
use zeroize::Zeroizing;

use crate::files::directory::GuestDirectory;
use crate::files::input_file::InputFile;
use crate::files::locks::DirectoryLocks;
use crate::files::memory_file::MemoryFile;
use crate::files::refused::RefusedDirectory;
use crate::files::tree::ReadOnlyTree;
use crate::grant::{Grant, ReadRule, for_info, formatted_log_directory, log_directory};
use crate::handles::bytes_to_dump::bytes_to_dump;
use crate::limits::Allowances;
use krabka_format_native::internal::ambient::{self, Found};

/// Besides the handle on a log directory, `doctor` and `quorum` hold its metadata log and one segment.
const HANDLES_PER_EXAMINED_DIRECTORY: usize = 3;

/// Handles, each with the path by which the guest finds it.
pub(crate) type Handles = Vec<(String, Box<dyn WasiDir>)>;

/// The directories and files that the guest will get, by their path in the guest.
#[derive(Default)]
pub(crate) struct Preopens {
    /// The number of handles that the guest needs besides those that its grants count.
    extra_handles: usize,
    /// The total size of the files that are only read.
    bytes_to_read: u64,
    /// The size of the largest file that the guest reads whole. It raises the limit on memory.
    bytes_to_hold: u64,
    named: BTreeMap<String, Preopen>,
    /// The locks of this run on log directories.
    locks: Arc<DirectoryLocks>,
    /// The owner of the entries that the guest creates in a directory, if that is not this process.
    pub(crate) new_owners: BTreeMap<Identity, Owner>,
}

enum Preopen {
    /// A directory, and the operations that are allowed in it.
    Granted(Found, Grant),
    /// A file that is only read.
    Input(String),
    /// A file that the host has read.
    MemoryFile(Zeroizing<Vec<u8>>),
    /// A directory of configurations.
    ReadOnlyTree(Dir),
    /// A path on which every operation fails.
    Refused(RefusedDirectory),
}

/// Opens the log directories, and decides what the guest may do in each of them.
///
/// The name of a handle is the user's spelling without trailing slashes. A log directory
/// that doesn't exist yet gets a handle on its nearest existing ancestor, named by the
/// ancestor's path. Several log directories may share that handle: then it grants the
/// operations that each of them needs. A log directory that can't be opened gets a handle
/// that reports the reason.
///
/// A writable log directory is locked before its grant is decided, and a missing one when the guest
/// enters it. If another run holds the lock, the grant is read-only, and the guest gets an error
/// when it asks to write. With `read_only`, nothing is locked or writable.
pub(crate) fn open(log_directories: &[String], read_only: bool) -> Preopens {
    let mut opened = Preopens {
        extra_handles: log_directories.len(),
        ..Preopens::default()
    };
    for spelling in log_directories {
        let (path, preopened) = match opened.log_directory(spelling, read_only) {
            Ok((found, grant)) => (found.path.clone(), Preopen::Granted(found, grant)),
            Err(fault) => {
                let refused = RefusedDirectory(fault.kind);
                (spelling.clone(), Preopen::Refused(refused))
            }
        };
        add(&mut opened.named, &guest_name(&path), preopened);
    }
    merge_aliased_grants(&mut opened.named);
    opened
}

/// Opens log directories for `info`, which changes nothing.
pub(crate) fn open_for_info(log_directories: &[String]) -> Preopens {
    let mut opened = open(log_directories, true);
    for preopened in opened.named.values_mut() {
        if let Preopen::Granted(found, grant) = preopened
            && has_meta_properties(found)
        {
            grant.merge(&for_info());
        }
    }
    opened
}

/// Opens log directories for `doctor`, which may read everything below them.
pub(crate) fn open_for_doctor(log_directories: &[String]) -> Preopens {
    open_with_rule(log_directories, doctor_rule(log_directories))
}

fn doctor_rule(log_directories: &[String]) -> ReadRule {
    let found = log_directories
        .iter()
        .filter_map(|path| ambient::open(path).ok());
    let existing = found.filter(|found| found.missing.is_empty());
    let handles: Vec<_> = existing
        .map(|found| NativeDirectory::new(found.directory))
        .collect();
    let handles: Vec<&dyn Directory> = handles.iter().map(|it| -> &dyn Directory { it }).collect();
    ReadRule::Doctor(node_user(&handles))
}

fn open_with_rule(log_directories: &[String], rule: ReadRule) -> Preopens {
    let mut opened = open(log_directories, true);
    for preopened in opened.named.values_mut() {
        if let Preopen::Granted(found, grant) = preopened
            && found.missing.is_empty()
        {
            *grant = Grant::from_rule(rule);
            let bytes = bytes_to_dump(&found.directory, OutputFormat::Verdict);
            opened.bytes_to_read = opened.bytes_to_read.saturating_add(bytes);
        }
    }
    opened.extra_handles = opened
        .extra_handles
        .saturating_mul(HANDLES_PER_EXAMINED_DIRECTORY);
    opened
}

/// Opens log directories and the reports of nodes for `quorum`.
pub(crate) fn open_for_quorum(paths: &[String]) -> Preopens {
    let mut opened = open_with_rule(paths, ReadRule::Node);
    for path in paths {
        let name = guest_name(path);
        if matches!(opened.named.get(&name), Some(Preopen::Refused(_)))
            && let Ok(report @ Preopen::Input(_)) = opened.input(path, OutputFormat::Verdict)
        {
            add(&mut opened.named, &name, report);
        }
    }
    opened
}

/// Gives all handles on one directory the same grant. A directory with several names has
/// several handles, and the guest may reach the entries through any of them.
fn merge_aliased_grants(named: &mut BTreeMap<String, Preopen>) {
    let mut granted: BTreeMap<Identity, Vec<&mut Grant>> = BTreeMap::new();
    for opened in named.values_mut() {
        if let Preopen::Granted(found, grant) = opened
            && let Ok(identity) = ambient::identity(&found.directory)
        {
            granted.entry(identity).or_default().push(grant);
        }
    }
    for mut grants in granted.into_values().filter(|grants| grants.len() > 1) {
        let mut union = Grant::default();
        for grant in &grants {
            union.merge(grant);
        }
        for grant in &mut grants {
            (**grant).clone_from(&union);
        }
    }
}

/// Opens files and log directories that are only read. In a directory, the guest may read
/// the files that a dump in this form reads. The name of each handle is the user's spelling
/// without trailing slashes.
pub(crate) fn open_to_read(paths: &[String], form: OutputFormat) -> Preopens {
    let mut opened = Preopens {
        extra_handles: paths.len(),
        ..Preopens::default()
    };
    for path in paths {
        let preopened = match opened.input(path, form) {
            Ok(preopened) => preopened,
            Err(fault) => Preopen::Refused(RefusedDirectory(fault.kind)),
        };
        add(&mut opened.named, &guest_name(path), preopened);
    }
    opened
}

/// Opens Kafka's server logs for `doctor`. Directories are refused.
pub(crate) fn open_server_logs(paths: &[String]) -> Preopens {
    let files: Vec<String> = paths.iter().filter(|path| *path != "-").cloned().collect();
    let mut opened = open_to_read(&files, OutputFormat::Verdict);
    for preopened in opened.named.values_mut() {
        if matches!(preopened, Preopen::Granted(..)) {
            *preopened = Preopen::Refused(RefusedDirectory(ErrorKind::IsADirectory));
        }
    }
    opened
}

/// Adds a preopen, and merges the grants if the name is already present.
fn add(named: &mut BTreeMap<String, Preopen>, name: &str, opened: Preopen) {
    match (named.get_mut(name), opened) {
        (None, opened) => {
            named.insert(name.to_owned(), opened);
        }
        (Some(Preopen::Granted(_, ours)), Preopen::Granted(_, theirs)) => ours.merge(&theirs),
        // `file/` and `file` have the same name for the guest, but only `file` can be opened.
        (Some(refused @ &mut Preopen::Refused(_)), opened) => *refused = opened,
        (Some(_), _) => {}
    }
}

/// Returns the grant for a log directory. The directory counts as formatted if it has an
/// entry named `meta.properties`, even if that entry is not a regular file.
fn grant(found: &Found, read_only: bool) -> Grant {
    let grant = if has_meta_properties(found) {
        formatted_log_directory()
    } else {
        log_directory(&found.missing)
    };
    if read_only { grant.read_only() } else { grant }
}

fn has_meta_properties(found: &Found) -> bool {
    found.missing.is_empty() && found.directory.symlink_metadata(FILE_NAME).is_ok()
}

impl Preopens {
    /// Adds the read access of `doctor` to the handles of a format, which examines its planned result.
    /// A rerun with nothing to format examines nothing, so it gets no such access.
    pub(crate) fn allow_review(&mut self, log_directories: &[String]) {
        let found = log_directories.iter().map(|path| ambient::open(path).ok());
        let found: Vec<Found> = found.flatten().collect();
        if found.iter().all(has_meta_properties) {
            return;
        }
        // A handle may also be on the ancestor of a missing log directory, which stays unreadable.
        let existing = found.iter().filter(|found| found.missing.is_empty());
        let identities = existing.filter_map(|found| ambient::identity(&found.directory).ok());
        let identities: BTreeSet<Identity> = identities.collect();
        let rule = doctor_rule(log_directories);
        for opened in self.named.values_mut() {
            if let Preopen::Granted(found, grant) = opened
                && ambient::identity(&found.directory).is_ok_and(|it| identities.contains(&it))
            {
                grant.add_rule(rule);
                let bytes = bytes_to_dump(&found.directory, OutputFormat::Verdict);
                self.bytes_to_read = self.bytes_to_read.saturating_add(bytes);
            }
        }
        self.extra_handles = self
            .extra_handles
            .saturating_mul(HANDLES_PER_EXAMINED_DIRECTORY);
    }

    /// Gives mode 0600 to the files that the host creates for credentials.
    pub(crate) fn restrict_credential_files(&mut self) {
        for opened in self.named.values_mut() {
            if let Preopen::Granted(_, grant) = opened {
                grant.restrict_credential_files();
            }
        }
    }

    fn log_directory(&self, spelling: &str, read_only: bool) -> Result<(Found, Grant), Fault> {
        let found = ambient::open(spelling)?;
        let may_write = !read_only && found.missing.is_empty() && !has_meta_properties(&found);
        let locked_by_another_run = may_write
            && !self
                .locks
                .try_lock(&found.directory)
                .map_err(|error| fault(Operation::Lock, &error))?;
        let grant = grant(&found, read_only);
        if locked_by_another_run {
            return Ok((found, grant.when_locked_by_another_run()));
        }
        Ok((found, grant))
    }

    fn input(&mut self, path: &str, form: OutputFormat) -> Result<Preopen, Fault> {
        let file = ambient::open_input_file(path)?;
        let metadata = file
            .metadata()
            .map_err(|error| fault(Operation::Open, &error))?;
        if !metadata.is_dir() {
            self.bytes_to_read = self.bytes_to_read.saturating_add(metadata.len());
            return Ok(Preopen::Input(path.to_owned()));
        }
        let found = ambient::opened(file, path)?;
        let bytes = bytes_to_dump(&found.directory, form);
        self.bytes_to_read = self.bytes_to_read.saturating_add(bytes);
        let grant = Grant::from_rule(ReadRule::LogDirectory(form));
        Ok(Preopen::Granted(found, grant))
    }

    /// Returns the total size of the files that are only read.
    pub(crate) const fn bytes_to_read(&self) -> u64 {
        self.bytes_to_read
    }

    /// Returns the size of the largest file that the guest reads whole.
    pub(crate) const fn bytes_to_hold(&self) -> u64 {
        self.bytes_to_hold
    }

    /// Returns the number of handles that the formatter needs for directories. It needs the
    /// handles that it is given, one more for each log directory, and one more for each
    /// directory that it creates or clears. The few handles for single entries are not
    /// counted.
    pub(crate) fn max_handles(&self) -> u64 {
        let granted = self.named.values().map(|opened| match opened {
            Preopen::Granted(_, grant) => grant.directories(),
            _ => 0,
        });
        let total = granted.fold(self.extra_handles, usize::saturating_add);
        u64::try_from(total).unwrap_or(u64::MAX)
    }

    /// Creates the handles, each with its name for the guest.
    ///
    /// # Errors
    /// The allowances are too small.
    pub(crate) fn into_handles(self, allowances: &Arc<Allowances>) -> Result<Handles, Error> {
        let locks = self.locks;
        let named = self.named.into_iter();
        let handles = named.map(|(name, opened)| {
            let handle: Box<dyn WasiDir> = match opened {
                Preopen::Refused(refused) => Box::new(refused),
                Preopen::MemoryFile(bytes) => Box::new(MemoryFile::new(bytes, allowances)),
                Preopen::ReadOnlyTree(directory) => {
                    Box::new(ReadOnlyTree::new(directory, allowances)?)
                }
                Preopen::Input(path) => Box::new(InputFile::new(path, allowances)),
                Preopen::Granted(found, grant) => {
                    let new_owner = new_owner_in(&found.directory, &self.new_owners)?;
                    let directory =
                        GuestDirectory::new(found.directory, found.above, grant, allowances)?;
                    Box::new(directory.with_locks(&locks).with_new_owner(new_owner))
                }
            };
            Ok((name, handle))
        });
        handles.collect()
    }
}

fn new_owner_in(
    directory: &Dir,
    owners: &BTreeMap<Identity, Owner>,
) -> Result<Option<Owner>, Error> {
    if owners.is_empty() {
        return Ok(None);
    }
    Ok(owners.get(&ambient::identity(directory)?).copied())
}

fn guest_name(path: &str) -> String {
    match path.trim_end_matches('/') {
        "" if path.is_empty() => ".".to_owned(),
        "" => "/".to_owned(),
        name => name.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use wasi_common::file::{FdFlags, OFlags};

    use super::*;

    fn names(log_directories: &[String]) -> Vec<String> {
        open(log_directories, false).named.into_keys().collect()
    }

    #[test]
    fn the_name_of_a_handle_is_the_path_without_trailing_slashes() {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let path = folder.path().to_str().expect("it is UTF-8");
        for (spelling, name) in [
            (path.to_owned(), path.to_owned()),
            (format!("{path}//"), path.to_owned()),
            (format!("{path}/."), format!("{path}/.")),
            ("/".to_owned(), "/".to_owned()),
            ("//".to_owned(), "/".to_owned()),
            ("./".to_owned(), ".".to_owned()),
            ("src/".to_owned(), "src".to_owned()),
        ] {
            assert_eq!(names(std::slice::from_ref(&spelling)), [name], "{spelling}");
        }
    }

    #[test]
    fn absent_directories_share_the_handle_of_their_ancestor() {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let path = folder.path().to_str().expect("it is UTF-8");
        let absent = [format!("{path}/a"), format!("{path}/b/c/")];
        assert_eq!(names(&absent), [path]);
        let and_itself = [format!("{path}/a"), format!("{path}/")];
        assert_eq!(names(&and_itself), [path]);
        assert_eq!(names(&["missing/x".to_owned()]), ["."]);
        // The name is the beginning of the path as it was given, so that the guest finds it.
        let parent = format!("{path}/missing/..");
        assert_eq!(names(&[format!("{parent}/x")]), [parent]);
    }

    #[test]
    fn two_handles_on_one_ancestor_have_the_same_grant() {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let path = folder.path().to_str().expect("it is UTF-8");
        std::os::unix::fs::symlink(".", folder.path().join("link")).expect("a link");
        let absent = [format!("{path}/a"), format!("{path}/link/b")];
        let mut union = log_directory(&["a".to_owned()]);
        union.merge(&log_directory(&["b".to_owned()]));
        assert_eq!(grants(&absent, false), [union.clone(), union]);
    }

    fn grants(log_directories: &[String], read_only: bool) -> Vec<Grant> {
        let named = open(log_directories, read_only).named.into_values();
        let grants = named.map(|opened| match opened {
            Preopen::Granted(_, grant) => grant,
            _ => panic!("it is refused"),
        });
        grants.collect()
    }

    #[test]
    fn the_grant_of_a_directory_depends_on_its_state() {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let path = folder.path().to_str().expect("it is UTF-8").to_owned();
        let missing = |name: &str| log_directory(&[name.to_owned()]);
        assert_eq!(
            grants(std::slice::from_ref(&path), false),
            [log_directory(&[])]
        );
        let absent = [format!("{path}/a"), format!("{path}/b")];
        let mut union = missing("a");
        union.merge(&missing("b"));
        assert_eq!(grants(&absent, false), [union.clone()]);
        assert_eq!(grants(&absent, true), [union.read_only()]);
        std::os::unix::fs::symlink("nowhere", folder.path().join("meta.properties"))
            .expect("a link");
        assert_eq!(grants(&[path], false), [formatted_log_directory()]);
    }

    /// Returns the error numbers of preview 1 that the guest gets for a directory. The first
    /// number is for getting the status of the directory. The second number is for opening
    /// the directory for writing, which always fails.
    fn errnos(opened: Preopens, path: &str) -> (Option<u16>, Option<u16>) {
        let allowances = Allowances::new(8, 0, 0);
        let handles = opened.into_handles(&allowances).expect("handles");
        let [(name, handle)] = &handles[..] else {
            panic!("one handle");
        };
        assert_eq!(*name, path);
        let opened = handle.open_file(false, ".", OFlags::empty(), false, true, FdFlags::empty());
        (
            errno_of(handle.get_path_filestat(".", true)),
            errno_of(opened),
        )
    }

    fn errno_of<T>(call: impl Future<Output = Result<T, Error>>) -> Option<u16> {
        use std::pin::pin;
        use std::task::{Context, Poll, Waker};

        match pin!(call).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(Ok(_)) => None,
            Poll::Ready(Err(error)) => Some(error.downcast().expect("a number").into()),
            Poll::Pending => panic!("it waits"),
        }
    }

    #[test]
    fn a_path_that_cannot_be_opened_has_a_handle_with_the_reason() {
        let path = "Cargo.toml/x".to_owned();
        let opened = open(std::slice::from_ref(&path), false);
        let not_a_directory = Some(54);
        assert_eq!(errnos(opened, &path), (not_a_directory, not_a_directory));
    }

    #[test]
    #[expect(
        clippy::disallowed_methods,
        reason = "a test creates the files that the guest then finds"
    )]
    fn one_run_locks_a_directory_that_may_be_written() {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let path = folder.path().to_str().expect("it is UTF-8").to_owned();
        // The run takes the lock once, however the directory is spelled and however often it
        // is given.
        let spellings = [path.clone(), format!("{path}/"), path.clone()];
        let taken = open(&spellings, false);
        let second = grants(&spellings, false);
        assert_eq!(second, [log_directory(&[]).when_locked_by_another_run()]);
        let busy = (None, Some(10));
        assert_eq!(errnos(open(&spellings, false), &path), busy);
        let not_permitted = (None, Some(63));
        let in_progress = (None, Some(26));
        let dry = open(&spellings, true);
        assert_eq!(errnos(dry, &path), in_progress, "a dry run");
        assert_eq!(errnos(taken, &path), not_permitted);
        let again = open(&spellings, false);
        std::fs::write(folder.path().join(FILE_NAME), "").expect("a file");
        let formatted = open(&spellings, false);
        assert_eq!(errnos(formatted, &path), not_permitted, "formatted");
        drop(again);
    }
}
