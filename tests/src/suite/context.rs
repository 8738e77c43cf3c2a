//! The context of a test case: the form of the program to run, and a temporary directory.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::Duration;

use tempfile::TempDir;

use crate::environment::temporary_directory;
use crate::forms::{Form, Invocation, Run};
use crate::tree::Tree;

/// A pause longer than the resolution of Linux's file time stamps, which is 10 ms at most.
const TIMESTAMP_RESOLUTION: Duration = Duration::from_millis(11);

/// One case in one form, with an empty directory that is removed after the case.
#[derive(Debug)]
pub struct Context {
    form: Form,
    directory: PathBuf,
    /// Removed at the end of the case.
    _temporary: TempDir,
}

impl Context {
    /// Creates a context with an empty directory.
    pub fn new(form: Form) -> Self {
        let temporary = temporary_directory();
        let directory = fs::canonicalize(temporary.path()).expect("the directory exists");
        Self {
            form,
            directory,
            _temporary: temporary,
        }
    }

    /// Returns the form in which the case is run.
    pub fn form(&self) -> Form {
        self.form
    }

    /// Returns the directory of this case, as an absolute path without symbolic links.
    pub fn dir(&self) -> &Path {
        &self.directory
    }

    /// Returns the absolute path of `name` in [`dir`](Self::dir), as text for
    /// an argument or a message.
    pub fn path(&self, name: &str) -> String {
        let path = self.directory.join(name);
        path.to_str().expect("temporary paths are UTF-8").to_owned()
    }

    /// Writes the file `name`, and creates its parent directories.
    pub fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        let path = self.directory.join(name);
        let parent = path.parent().expect("a parent directory");
        fs::create_dir_all(parent).expect("a directory is made");
        fs::write(path, bytes).expect("a file is written");
    }

    /// Creates the directory `name`, and its parents.
    pub fn create(&self, name: &str) {
        fs::create_dir_all(self.directory.join(name)).expect("a directory is made");
    }

    /// Creates an invocation of this form, with [`dir`](Self::dir) as its working directory.
    pub fn invocation(&self, arguments: &[impl AsRef<str>]) -> Invocation {
        let arguments = arguments
            .iter()
            .map(|argument| argument.as_ref().to_owned());
        Invocation::new(self.form, &self.directory).arguments(arguments)
    }

    /// Runs this form with `arguments`.
    pub fn run(&self, arguments: &[impl AsRef<str>]) -> Run {
        self.invocation(arguments).run()
    }

    /// Reads the tree below [`dir`](Self::dir), then sleeps so that any later change gets a newer
    /// time stamp.
    pub fn tree(&self) -> Tree {
        let tree = Tree::capture(&self.directory);
        sleep(TIMESTAMP_RESOLUTION);
        tree
    }

    /// Asserts that nothing was touched since `before` was taken.
    #[track_caller]
    pub fn assert_unchanged(&self, before: &Tree) {
        let differences = before.differences(&Tree::capture(&self.directory));
        assert!(
            differences.is_empty(),
            "the directory changed:\n{differences}"
        );
    }

    /// Returns the keys and values of the `meta.properties` in the log
    /// directory `name`, as they are written there.
    #[track_caller]
    pub fn meta_properties(&self, name: &str) -> BTreeMap<String, String> {
        let path = self.directory.join(name).join("meta.properties");
        let text = fs::read_to_string(&path)
            .unwrap_or_else(|error| panic!("cannot read {}: {error}", path.display()));
        text.lines()
            .filter(|line| !line.starts_with('#'))
            .map(|line| {
                let (key, value) = line
                    .split_once('=')
                    .unwrap_or_else(|| panic!("no key in {line:?}"));
                (key.to_owned(), value.to_owned())
            })
            .collect()
    }
}
