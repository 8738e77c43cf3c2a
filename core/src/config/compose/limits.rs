//! The limits of one compose file together with the files that it names. The caller limits the size
//! of each file.

use alloc::format;
use core::cell::Cell;
use core::fmt::Display;

use crate::Code;
use crate::config::refusal::{Refusal, RefusedLine};

/// The maximum depth of YAML's collections, of `${…}`, of `extends` and of `include`.
pub(super) const MOST_DEPTH: usize = 32;

/// The maximum number of files.
pub(super) const MOST_FILES: usize = 2_000;

/// The maximum size of all text, in which aliases, variables and files count at each use.
const MOST_EXPANDED_MIB: usize = 32;

/// The size that a value has beside its text, so that empty values count too.
pub(super) const VALUE_BYTES: usize = 64;

/// Returns the refusal of a compose file as a whole.
pub(super) fn refused(line: usize, text: impl Display) -> RefusedLine {
    Refusal::new(Code::ComposeFile, text).in_line(line)
}

/// Returns the note on something that cannot be resolved.
pub(super) fn not_checked(line: usize, why: impl Display) -> RefusedLine {
    Refusal::new(Code::NotChecked, format!("not checked: {why}")).in_line(line)
}

/// Refuses a depth beyond the limit. `what` is the subject of the message.
pub(super) fn check_depth(depth: usize, line: usize, what: &str) -> Result<(), RefusedLine> {
    if depth <= MOST_DEPTH {
        return Ok(());
    }
    Err(too_deep(line, what))
}

pub(super) fn too_deep(line: usize, what: &str) -> RefusedLine {
    let text = format!("{what} is nested more than {MOST_DEPTH} levels deep, or names itself.");
    refused(line, text)
}

/// The size of all text so far. A small file can name the same text billions of times.
#[derive(Debug, Default)]
pub(super) struct Expansion(Cell<usize>);

impl Expansion {
    /// Counts a value, or refuses the file in this line.
    pub(super) fn add(&self, bytes: usize, line: usize) -> Result<(), RefusedLine> {
        let bytes = bytes.saturating_add(VALUE_BYTES);
        self.0.set(self.0.get().saturating_add(bytes));
        if self.0.get() <= MOST_EXPANDED_MIB << 20 {
            return Ok(());
        }
        let text = format!(
            "aliases, variables and other files expand the file to more than {MOST_EXPANDED_MIB} \
             MiB. Split it."
        );
        Err(refused(line, text))
    }
}
