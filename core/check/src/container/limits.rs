//! The limits of one compose file together with the files that it names, or of all manifests. The
//! caller limits the size of each file.

use core::cell::Cell;

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use crate::rule::{Words, declare_rules};

declare_rules! {
    fn file_too_large(mebibytes: usize) {
        name: "compose/file-too-large",
        code: ComposeFile,
        severity: Error,
        message: "the file exceeds the limit of {mebibytes} MiB for a compose file.",
        help: "Split the file, or skip it with --exclude.",
    }

    pub(super) fn too_deep(what: Words, most: usize) {
        name: "compose/too-deep",
        code: ComposeFile,
        severity: Error,
        message: "{what} is nested more than {most} levels deep, or refers to itself.",
        advice: "Remove the circular reference, or reduce the nesting.",
    }

    fn too_large(mebibytes: usize) {
        name: "compose/too-large",
        code: ComposeFile,
        severity: Error,
        message: "with aliases and variables expanded, the files of this cluster have more than \
                  {mebibytes} MiB.",
        help: "Pass fewer files, or split this one.",
    }

    pub(crate) fn replicas_not_known() {
        name: "deployment/replicas-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: the other replicas, since the number of replicas is not known.",
        help: "Set the replica count to a number.",
    }
}

/// The maximum depth of YAML's collections, of `${…}`, of `extends` and of `include`.
pub(crate) const MOST_DEPTH: usize = 32;

/// The maximum number of files.
pub(crate) const MOST_FILES: usize = 2_000;

/// The maximum number of replicas of a workload.
pub(crate) const MOST_REPLICAS: u32 = 1_000;

/// The maximum size of all text, in which aliases, variables and files count at each use.
const MOST_EXPANDED_MIB: usize = 32;

/// A larger file raises that maximum by [`EXPANSION_OF_LARGE_FILE`] times its size, since its own
/// values are no expansion.
const LARGE_FILE_BYTES: usize = 1 << 20;
const EXPANSION_OF_LARGE_FILE: usize = 12;

/// The size that a value has beside its text, so that empty values count too.
pub(crate) const VALUE_BYTES: usize = 64;

/// A compose file is parsed whole, and its tree takes up to forty times its size.
pub(crate) const MAX_COMPOSE_BYTES: usize = 4 << 20;

/// Refuses a compose file by its size, before it is decoded.
pub(crate) fn check_compose_size(path: &str, bytes: &[u8]) -> Result<(), ConfigFinding> {
    if bytes.len() <= MAX_COMPOSE_BYTES {
        return Ok(());
    }
    Err(ConfigFinding::new(
        &Place::file(path),
        file_too_large(MAX_COMPOSE_BYTES >> 20),
    ))
}

/// Refuses a depth beyond the limit. `what` is the subject of the message.
pub(crate) fn check_depth(depth: usize, place: &Place, what: Words) -> Result<(), ConfigFinding> {
    if depth <= MOST_DEPTH {
        return Ok(());
    }
    Err(ConfigFinding::new(place, too_deep(what, MOST_DEPTH)))
}

/// The size of all text so far. A small file can name the same text billions of times.
#[derive(Debug, Default)]
pub(crate) struct Expansion {
    used: Cell<usize>,
    /// What large files add to the limit.
    granted: usize,
}

impl Expansion {
    /// Makes room for a file of this size.
    pub(crate) const fn make_room(&mut self, bytes: usize) {
        if bytes > LARGE_FILE_BYTES {
            let room = bytes.saturating_mul(EXPANSION_OF_LARGE_FILE);
            self.granted = self.granted.saturating_add(room);
        }
    }

    /// Counts a value, or refuses the file in this line.
    pub(crate) fn add(&self, bytes: usize, place: &Place) -> Result<(), ConfigFinding> {
        let bytes = bytes.saturating_add(VALUE_BYTES);
        self.used.set(self.used.get().saturating_add(bytes));
        if self.used.get().saturating_sub(self.granted) <= MOST_EXPANDED_MIB << 20 {
            return Ok(());
        }
        Err(ConfigFinding::new(place, too_large(MOST_EXPANDED_MIB)))
    }
}
