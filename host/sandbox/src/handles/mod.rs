//! The handles that the guest is given, on log directories and on files that are only read.

pub(crate) mod arguments;
mod bytes_to_dump;
pub(crate) mod restore;
pub(crate) mod shared;

use std::collections::BTreeMap;
use std::sync::Arc;

use cap_std::fs::Dir;
use krabka_format_cli::fault;
use krabka_format_disks::doctor::node_user;
use krabka_format_disks::dump::Form;
use krabka_format_formatter::filesystem::{Directory, ErrorKind, Fault, Identity, Operation};
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::meta_properties::FILE_NAME;
use krabka_format_native::directory::NativeDirectory;
use wasi_common::{Error, WasiDir};
use zeroize::Zeroizing;

use crate::files::content::Content;
use crate::files::directory::GuestDirectory;
use crate::files::input_file::InputFile;
use crate::files::locks::DirectoryLocks;
use crate::files::refused::RefusedDirectory;
use crate::files::tree::Tree;
use crate::grant::{Grant, ToDump, formatted_log_directory, log_directory, to_compare};
use crate::handles::bytes_to_dump::bytes_to_dump;
use crate::limits::Allowances;
use krabka_format_native::ambient::{self, Found};

/// Handles, each with the path by which the guest finds it.
pub(crate) type Handles = Vec<(String, Box<dyn WasiDir>)>;

/// The directories and files that the guest gets handles on, each under its name for the
/// guest.
#[derive(Default)]
pub(crate) struct Opened {
    /// The number of log directories or files in the request.
    asked_for: usize,
    /// The layout in which the log directories are to be formatted.
    layout: Layout,
    /// The total size of the files that are only read.
    bytes_to_read: u64,
    /// The size of the log that is restored.
    bytes_to_restore: u64,
    named: BTreeMap<String, Preopened>,
    /// The locks of this run on log directories.
    locks: Arc<DirectoryLocks>,
}

enum Preopened {
    Granted(Found, Grant),
    /// A file that is only read.
    Input(String),
    /// A file that the host has read.
    Content(Zeroizing<Vec<u8>>),
    /// A directory of configurations.
    Tree(Dir),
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
/// A log directory that may be written is locked for this run before its grant is decided.
/// A log directory that doesn't exist yet is locked when the guest enters it. If another run
/// has the lock, the guest may change nothing in the directory, and gets an error when it
/// asks to write. With `changes_nothing`, no directory is locked, and the guest may only look.
pub(crate) fn open(log_directories: &[String], changes_nothing: bool, layout: Layout) -> Opened {
    open_each(log_directories, changes_nothing, layout, |_| {
        Grant::default()
    })
}

/// Does what [`open`] does. `more` returns what else the guest may do in the metadata log directory,
/// once the directory is locked.
fn open_each(
    log_directories: &[String],
    changes_nothing: bool,
    layout: Layout,
    more: fn(&Found) -> Grant,
) -> Opened {
    let mut opened = Opened {
        asked_for: log_directories.len(),
        layout,
        ..Opened::default()
    };
    let mut more = Some(more);
    for spelling in log_directories {
        let (path, preopened) = match opened.log_directory(spelling, changes_nothing, more.take()) {
            Ok((found, grant)) => (found.path.clone(), Preopened::Granted(found, grant)),
            Err(fault) => {
                let refused = RefusedDirectory(fault.kind);
                (spelling.clone(), Preopened::Refused(refused))
            }
        };
        add(&mut opened.named, &guest_name(&path), preopened);
    }
    share(&mut opened.named);
    opened
}

/// Opens log directories for `info`, which changes nothing.
pub(crate) fn open_to_look(log_directories: &[String]) -> Opened {
    let mut opened = open(log_directories, true, Layout::Kafka);
    for preopened in opened.named.values_mut() {
        if let Preopened::Granted(found, grant) = preopened
            && is_marked(found)
        {
            grant.merge(&to_compare());
        }
    }
    opened
}

/// Opens log directories for `doctor`, which may read all below them.
pub(crate) fn open_to_examine(log_directories: &[String]) -> Opened {
    let found = log_directories
        .iter()
        .filter_map(|path| ambient::open(path).ok());
    let existing = found.filter(|found| found.missing.is_empty());
    let handles: Vec<_> = existing
        .map(|found| NativeDirectory::new(found.directory))
        .collect();
    let handles: Vec<&dyn Directory> = handles.iter().map(|it| -> &dyn Directory { it }).collect();
    open_nodes(log_directories, ToDump::Searched(node_user(&handles)))
}

fn open_nodes(log_directories: &[String], rule: ToDump) -> Opened {
    let mut opened = open(log_directories, true, Layout::Kafka);
    for preopened in opened.named.values_mut() {
        if let Preopened::Granted(found, grant) = preopened
            && found.missing.is_empty()
        {
            *grant = Grant::to_dump(rule);
            let bytes = bytes_to_dump(&found.directory, Form::Verdict);
            opened.bytes_to_read = opened.bytes_to_read.saturating_add(bytes);
        }
    }
    // Besides the handle on a log directory, `quorum` holds its metadata log and one segment.
    opened.asked_for = opened.asked_for.saturating_mul(3);
    opened
}

/// Opens log directories and the reports of nodes for `quorum`.
pub(crate) fn open_to_compare(paths: &[String]) -> Opened {
    let mut opened = open_nodes(paths, ToDump::Node);
    for path in paths {
        let name = guest_name(path);
        if matches!(opened.named.get(&name), Some(Preopened::Refused(_)))
            && let Ok(report @ Preopened::Input(_)) = opened.input(path, Form::Verdict)
        {
            add(&mut opened.named, &name, report);
        }
    }
    opened
}

/// Gives all handles on one directory the same grant. A directory with several names has
/// several handles, and the guest may reach the entries through any of them.
fn share(named: &mut BTreeMap<String, Preopened>) {
    let mut granted: BTreeMap<Identity, Vec<&mut Grant>> = BTreeMap::new();
    for opened in named.values_mut() {
        if let Preopened::Granted(found, grant) = opened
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
pub(crate) fn open_to_read(paths: &[String], form: Form) -> Opened {
    let mut opened = Opened {
        asked_for: paths.len(),
        ..Opened::default()
    };
    for path in paths {
        let preopened = match opened.input(path, form) {
            Ok(preopened) => preopened,
            Err(fault) => Preopened::Refused(RefusedDirectory(fault.kind)),
        };
        add(&mut opened.named, &guest_name(path), preopened);
    }
    opened
}

/// Opens the files with the logs of nodes, and no directory.
pub(crate) fn open_logs(paths: &[String]) -> Opened {
    let files: Vec<String> = paths.iter().filter(|path| *path != "-").cloned().collect();
    let mut opened = open_to_read(&files, Form::Verdict);
    for preopened in opened.named.values_mut() {
        if matches!(preopened, Preopened::Granted(..)) {
            *preopened = Preopened::Refused(RefusedDirectory(ErrorKind::IsADirectory));
        }
    }
    opened
}

fn add(named: &mut BTreeMap<String, Preopened>, name: &str, opened: Preopened) {
    match (named.get_mut(name), opened) {
        (None, opened) => {
            named.insert(name.to_owned(), opened);
        }
        (Some(Preopened::Granted(_, ours)), Preopened::Granted(_, theirs)) => ours.merge(&theirs),
        // `file/` and `file` have the same name for the guest, but only `file` can be opened.
        (Some(refused @ &mut Preopened::Refused(_)), opened) => *refused = opened,
        (Some(_), _) => {}
    }
}

/// Returns the grant for a log directory. The directory counts as formatted if it has an
/// entry named `meta.properties`, even if that entry is not a regular file.
fn grant(
    found: &Found,
    changes_nothing: bool,
    layout: Layout,
    more: Option<fn(&Found) -> Grant>,
) -> Grant {
    let grant = if is_marked(found) {
        formatted_log_directory()
    } else {
        let mut grant = log_directory(&found.missing, layout);
        grant.merge(&more.map(|more| more(found)).unwrap_or_default());
        grant
    };
    if changes_nothing {
        grant.without_changes()
    } else {
        grant
    }
}

fn is_marked(found: &Found) -> bool {
    found.missing.is_empty() && found.directory.symlink_metadata(FILE_NAME).is_ok()
}

impl Opened {
    /// Gives mode 0600 to the files that the host creates for credentials.
    pub(crate) fn conceal_credentials(&mut self) {
        for opened in self.named.values_mut() {
            if let Preopened::Granted(_, grant) = opened {
                grant.conceal_credentials();
            }
        }
    }

    fn log_directory(
        &self,
        spelling: &str,
        changes_nothing: bool,
        more: Option<fn(&Found) -> Grant>,
    ) -> Result<(Found, Grant), Fault> {
        let found = ambient::open(spelling)?;
        let may_write = !changes_nothing && found.missing.is_empty() && !is_marked(&found);
        let taken_by_another = may_write
            && !self
                .locks
                .take(&found.directory)
                .map_err(|error| fault(Operation::Lock, &error))?;
        let grant = grant(&found, changes_nothing, self.layout, more);
        if taken_by_another {
            return Ok((found, grant.of_another_run()));
        }
        Ok((found, grant))
    }

    fn input(&mut self, path: &str, form: Form) -> Result<Preopened, Fault> {
        let file = ambient::open_input_file(path)?;
        let metadata = file
            .metadata()
            .map_err(|error| fault(Operation::Open, &error))?;
        if !metadata.is_dir() {
            self.bytes_to_read = self.bytes_to_read.saturating_add(metadata.len());
            return Ok(Preopened::Input(path.to_owned()));
        }
        let found = ambient::opened(file, path)?;
        let bytes = bytes_to_dump(&found.directory, form);
        self.bytes_to_read = self.bytes_to_read.saturating_add(bytes);
        let grant = Grant::to_dump(ToDump::LogDirectory(form));
        Ok(Preopened::Granted(found, grant))
    }

    /// Returns the total size of the files that are only read.
    pub(crate) const fn bytes_to_read(&self) -> u64 {
        self.bytes_to_read
    }

    /// Returns the size of the log that is restored.
    pub(crate) const fn bytes_to_restore(&self) -> u64 {
        self.bytes_to_restore
    }

    /// Returns the number of handles that the formatter needs for directories. It needs the
    /// handles that it is given, one more for each log directory, and one more for each
    /// directory that it creates or clears. The few handles for single entries are not
    /// counted.
    pub(crate) fn most_handles(&self) -> u64 {
        let granted = self.named.values().map(|opened| match opened {
            Preopened::Granted(_, grant) => grant.directories(),
            _ => 0,
        });
        let most = granted.fold(self.asked_for, usize::saturating_add);
        u64::try_from(most).unwrap_or(u64::MAX)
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
                Preopened::Refused(refused) => Box::new(refused),
                Preopened::Content(bytes) => Box::new(Content::new(bytes, allowances)),
                Preopened::Tree(directory) => Box::new(Tree::new(directory, allowances)?),
                Preopened::Input(path) => Box::new(InputFile::new(path, allowances)),
                Preopened::Granted(found, grant) => Box::new(
                    GuestDirectory::new(found.directory, found.above, grant, allowances)?
                        .taking(&locks),
                ),
            };
            Ok((name, handle))
        });
        handles.collect()
    }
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
        open(log_directories, false, Layout::Krabka)
            .named
            .into_keys()
            .collect()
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
        let mut union = log_directory(&["a".to_owned()], Layout::Krabka);
        union.merge(&log_directory(&["b".to_owned()], Layout::Krabka));
        assert_eq!(grants(&absent, false), [union.clone(), union]);
    }

    fn grants(log_directories: &[String], changes_nothing: bool) -> Vec<Grant> {
        let named = open(log_directories, changes_nothing, Layout::Krabka)
            .named
            .into_values();
        let grants = named.map(|opened| match opened {
            Preopened::Granted(_, grant) => grant,
            _ => panic!("it is refused"),
        });
        grants.collect()
    }

    #[test]
    fn the_grant_of_a_directory_depends_on_its_state() {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let path = folder.path().to_str().expect("it is UTF-8").to_owned();
        let missing = |name: &str| log_directory(&[name.to_owned()], Layout::Krabka);
        assert_eq!(
            grants(std::slice::from_ref(&path), false),
            [log_directory(&[], Layout::Krabka)]
        );
        let absent = [format!("{path}/a"), format!("{path}/b")];
        let mut union = missing("a");
        union.merge(&missing("b"));
        assert_eq!(grants(&absent, false), [union.clone()]);
        assert_eq!(grants(&absent, true), [union.without_changes()]);
        std::os::unix::fs::symlink("nowhere", folder.path().join("meta.properties"))
            .expect("a link");
        assert_eq!(grants(&[path], false), [formatted_log_directory()]);
    }

    /// Returns the error numbers of preview 1 that the guest gets for a directory. The first
    /// number is for getting the status of the directory. The second number is for opening
    /// the directory for writing, which always fails.
    fn refusal(opened: Opened, path: &str) -> (Option<u16>, Option<u16>) {
        let allowances = Allowances::new(8, 0, 0);
        let handles = opened.into_handles(&allowances).expect("handles");
        let [(name, handle)] = &handles[..] else {
            panic!("one handle");
        };
        assert_eq!(*name, path);
        let none = (OFlags::empty(), FdFlags::empty());
        let opened = handle.open_file(false, ".", none.0, false, true, none.1);
        (number(handle.get_path_filestat(".", true)), number(opened))
    }

    fn number<T>(asked: impl Future<Output = Result<T, Error>>) -> Option<u16> {
        use std::pin::pin;
        use std::task::{Context, Poll, Waker};

        match pin!(asked).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(Ok(_)) => None,
            Poll::Ready(Err(error)) => Some(error.downcast().expect("a number").into()),
            Poll::Pending => panic!("it waits"),
        }
    }

    #[test]
    fn a_path_that_cannot_be_opened_has_a_handle_with_the_reason() {
        let path = "Cargo.toml/x".to_owned();
        let opened = open(std::slice::from_ref(&path), false, Layout::Krabka);
        let not_a_directory = Some(54);
        assert_eq!(refusal(opened, &path), (not_a_directory, not_a_directory));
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
        let taken = open(&spellings, false, Layout::Krabka);
        let second = grants(&spellings, false);
        assert_eq!(
            second,
            [log_directory(&[], Layout::Krabka).of_another_run()]
        );
        let busy = (None, Some(10));
        assert_eq!(
            refusal(open(&spellings, false, Layout::Krabka), &path),
            busy
        );
        let not_permitted = (None, Some(63));
        let in_progress = (None, Some(26));
        let dry = open(&spellings, true, Layout::Krabka);
        assert_eq!(refusal(dry, &path), in_progress, "a dry run");
        assert_eq!(refusal(taken, &path), not_permitted);
        let again = open(&spellings, false, Layout::Krabka);
        std::fs::write(folder.path().join(FILE_NAME), "").expect("a file");
        let formatted = open(&spellings, false, Layout::Krabka);
        assert_eq!(refusal(formatted, &path), not_permitted, "formatted");
        drop(again);
    }
}
