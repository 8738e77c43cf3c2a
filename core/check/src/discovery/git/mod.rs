//! Finds out which files a Git repository tracks. Git itself is not run, because a WASI module
//! cannot start a program.

mod index_file;
mod tracked_inputs;
mod work_tree;
mod work_trees;

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Directory, ErrorKind, Fault, Filesystem, Operation};
use krabka_format_formatter::internal::filesystem::{is_absolute, join};

use crate::container::files::split_path;
pub(crate) use tracked_inputs::TrackedInputs;
pub(crate) use work_tree::WorkTree;
pub(crate) use work_trees::WorkTrees;
pub use work_trees::list_tracked_files;

/// The maximum size of a file with patterns or a path.
pub(super) const MAX_TEXT_BYTES: usize = 1 << 20;

/// Resolves a path that Git has stored. `..` is kept, since `directory` may be behind a symlink.
fn locate(directory: &str, path: &str) -> String {
    if is_absolute(path) {
        path.into()
    } else {
        join(directory, path)
    }
}

/// Returns the directory with the index. In a linked working tree or a submodule, `.git` is a file
/// with the path of that directory.
fn git_directory(top: &str, filesystem: &dyn Filesystem) -> Option<String> {
    let dot_git = join(top, ".git");
    let directory = match read_line(&dot_git, filesystem) {
        Some(line) => locate(top, line.strip_prefix("gitdir: ")?),
        None => dot_git,
    };
    read_line(&join(&directory, "HEAD"), filesystem).map(|_| directory)
}

fn read_line(path: &str, filesystem: &dyn Filesystem) -> Option<String> {
    let bytes = read(path, MAX_TEXT_BYTES, filesystem).ok()?;
    Some(str::from_utf8(&bytes).ok()?.lines().next()?.into())
}

fn read(path: &str, max_bytes: usize, filesystem: &dyn Filesystem) -> Result<Vec<u8>, Fault> {
    in_parent(path, filesystem, |parent, name| {
        parent.read(name, max_bytes)
    })
}

/// Calls `operation` with the directory that contains `path`, and the name in that directory.
fn in_parent<T>(
    path: &str,
    filesystem: &dyn Filesystem,
    operation: impl FnOnce(&dyn Directory, &str) -> Result<T, Fault>,
) -> Result<T, Fault> {
    let (folder, name) = split_path(path);
    let opened = filesystem.open(folder)?;
    if !opened.missing.is_empty() {
        return Err(not_found());
    }
    operation(&*opened.directory, name)
}

fn not_found() -> Fault {
    Fault::new(Operation::Open, ErrorKind::NotFound)
}
