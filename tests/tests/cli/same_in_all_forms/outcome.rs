//! Captures the exit code, output and files of a run, for comparison between the forms.

use std::fmt;

use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::tree::Tree;

use super::fixture::Fixture;
use super::rows::DIRECTORY_ID;

/// An extra line that a form may print if its platform can't sync directories (docs/internals/durability.md).
const NO_SYNC_NOTE: &str = "Note: directories cannot be synced here. The files are synced, but a \
                           power failure can undo recent renames.\n";

/// Another extra line, about what a dry run can't check in a foreign runtime (docs/reference/format.md).
const DRY_RUN_NOTE: &str = "Not checked: whether this user may write to the log directories, \
    and whether there is room for the files.\n";

/// The key before a directory id.
const ID_KEY: &str = "directory.id=";
/// The length of an id.
const ID_LENGTH: usize = 22;

/// The limits of the platform, which a run must report.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Limits {
    /// The platform cannot sync directories.
    pub(crate) cannot_sync: bool,
    /// The platform cannot tell whether a run could write.
    pub(crate) cannot_check_access: bool,
}

/// Exit code, lines and tree of a run.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Outcome {
    code: i32,
    stdout: String,
    stderr: String,
    /// Kinds, modes and bytes. The directory ids that the run generated are masked.
    tree: String,
}

impl Outcome {
    /// Captures a run, without the notes about the limits of its platform. Asserts that each note
    /// was printed once if the platform has that limit, and otherwise not at all. `before` is the
    /// tree before the run.
    #[track_caller]
    pub(crate) fn capture(run: &Run, limits: Limits, fixture: &Fixture, before: &Tree) -> Self {
        for (line, printed, is_expected) in [
            (NO_SYNC_NOTE, &run.stderr, limits.cannot_sync),
            (DRY_RUN_NOTE, &run.stdout, limits.cannot_check_access),
        ] {
            let found = printed.matches(line).count();
            assert_eq!(found, usize::from(is_expected), "{line}in\n{run}");
        }
        Self {
            code: run.code,
            stdout: run.stdout.replace(DRY_RUN_NOTE, ""),
            stderr: run.stderr.replace(NO_SYNC_NOTE, ""),
            tree: mask_generated_ids(
                &Tree::capture(fixture.root()).to_string(),
                &before.to_string(),
            ),
        }
    }

    /// Returns the outcome that a form can reach. A third-party runtime cannot set modes, so the
    /// metadata log of an ordinary user is not private there.
    pub(crate) fn within_reach_of(&self, form: Form) -> Self {
        let mut outcome = self.clone();
        if form.is_third_party() {
            outcome.tree = self.tree.replace("_metadata-0 0700 ", "_metadata-0 0755 ");
        }
        outcome
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "exit code: {}", self.code)?;
        writeln!(f, "stdout:\n{}", self.stdout)?;
        writeln!(f, "stderr:\n{}", self.stderr)?;
        f.write_str(&self.tree)
    }
}

/// Masks the directory ids that the run generated. [`DIRECTORY_ID`] is not masked, because it is an
/// argument of the run.
fn mask_generated_ids(tree: &str, before: &str) -> String {
    let mut parts = tree.split(ID_KEY);
    let mut masked = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        masked.push_str(ID_KEY);
        match part.split_at_checked(ID_LENGTH) {
            Some((id, rest)) if id != DIRECTORY_ID && !before.contains(id) => {
                masked.push_str("(generated)");
                masked.push_str(rest);
            }
            _ => masked.push_str(part),
        }
    }
    masked
}
