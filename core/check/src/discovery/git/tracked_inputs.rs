//! Hides untracked files from the files that refer to them. A local `compose.override.yaml` or
//! `.env` must neither block a commit nor cure a fault in it.

use alloc::collections::BTreeSet;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::providers::Sources;
use krabka_format_formatter::filesystem::{Fault, Filesystem};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::filesystem::clean;
use krabka_format_formatter::internal::flags::Command;
use zeroize::Zeroize as _;

use super::{WorkTree, WorkTrees, not_found};
use crate::discovery::request::{Inputs, Request};
use crate::format_command::{FirstFormat, FirstRun, Formatter};
use crate::restart::{Prediction, RestartingNode};
use crate::shell::syntax::ShellParser;

/// The inputs of a check, as a clone of the next commit would have them.
pub(crate) struct TrackedInputs<'a> {
    all: &'a dyn Inputs,
    trees: Vec<Rc<WorkTree>>,
    /// The cleaned paths on the command line, which are never hidden.
    named: BTreeSet<String>,
}

impl<'a> TrackedInputs<'a> {
    pub(crate) fn new(request: &Request, all: &'a dyn Inputs, found: &WorkTrees<'_>) -> Self {
        let paths = request.paths.iter().chain(&request.compose_files);
        let named: BTreeSet<String> = paths.map(|path| clean(path)).collect();
        let files = named.iter().filter(|path| *path != "-");
        let mut trees: Vec<Rc<WorkTree>> =
            files.filter_map(|path| found.containing(path)).collect();
        // The paths are sorted, so those of one tree are neighbours.
        trees.dedup_by(|one, other| Rc::ptr_eq(one, other));
        Self { all, trees, named }
    }

    /// Reads a file with `read`, unless a clone would lack the file.
    fn read_tracked(
        &self,
        path: &str,
        read: impl FnOnce(&str) -> Result<Vec<u8>, Fault>,
    ) -> Result<Vec<u8>, Fault> {
        if self.named.contains(&clean(path)) {
            return read(path);
        }
        let answers = self.trees.iter().filter_map(|tree| tree.is_in_clone(path));
        if answers.reduce(|one, other| one || other) == Some(false) {
            return Err(not_found());
        }
        let mut bytes = read(path)?;
        // Git commits a symlink without its target. The sandbox reveals no target's path, so the
        // content identifies the target.
        let is_link = |tree: &Rc<WorkTree>| tree.is_behind_link(path, self.all.filesystem());
        let has_target = |tree: &Rc<WorkTree>| tree.has_content(&bytes, self.all.filesystem());
        if self.trees.iter().any(is_link) && !self.trees.iter().any(has_target) {
            bytes.zeroize();
            return Err(not_found());
        }
        Ok(bytes)
    }
}

impl Inputs for TrackedInputs<'_> {
    fn named_file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        self.all.named_file(path)
    }

    fn found_file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        self.read_tracked(path, |path| self.all.found_file(path))
    }

    fn filesystem(&self) -> &dyn Filesystem {
        self.all.filesystem()
    }

    fn predict_start(&self, node: &RestartingNode, disks: &dyn Filesystem) -> Vec<Prediction> {
        self.all.predict_start(node, disks)
    }

    fn is_server_log(&self, head: &[u8]) -> bool {
        self.all.is_server_log(head)
    }
}

impl Sources for TrackedInputs<'_> {
    fn variable(&self, name: &str) -> Option<String> {
        self.all.variable(name)
    }

    fn is_withheld(&self, name: &str) -> bool {
        self.all.is_withheld(name)
    }

    fn has_windows_paths(&self) -> bool {
        self.all.has_windows_paths()
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        self.read_tracked(path, |path| self.all.file(path))
    }
}

impl Formatter for TrackedInputs<'_> {
    fn first_format(&self, format: &FirstFormat<'_>) -> Result<Option<FirstRun>, Diagnostic> {
        self.all.first_format(format)
    }

    fn joined_flag(&self, argument: &str, command: Command) -> Option<String> {
        self.all.joined_flag(argument, command)
    }

    fn compares_versions(&self) -> bool {
        self.all.compares_versions()
    }

    fn shell_parser(&self) -> &dyn ShellParser {
        self.all.shell_parser()
    }
}
