//! A run that a test interrupts.

use crate::memory::SimulatedFilesystem;

/// A command line, and the disk on which it runs.
#[derive(Debug, Clone)]
pub struct Run {
    /// The name in failure messages.
    pub name: &'static str,
    /// The disk before the run.
    pub build: fn() -> SimulatedFilesystem,
    /// The arguments, after `--node-id 1`.
    pub arguments: &'static [&'static str],
    /// The log directories that are formatted in the end, the metadata log directory first.
    pub directories: &'static [&'static str],
    /// The entries of the initial disk that may change. The formatter may remove or replace them,
    /// or a crash may undo their creation.
    pub leftovers: &'static [&'static str],
}

impl Run {
    /// Returns all arguments, including the node id.
    pub fn arguments(&self) -> Vec<&'static str> {
        ["--node-id", "1"]
            .into_iter()
            .chain(self.arguments.iter().copied())
            .collect()
    }
}
