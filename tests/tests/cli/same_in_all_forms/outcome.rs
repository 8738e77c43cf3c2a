//! Captures the exit code, output and files of a run, for comparison between the forms.

use std::fmt;

use krabka_format_tests::forms::Run;
use krabka_format_tests::tree::Tree;

use super::fixture::Scene;
use super::rows::DIRECTORY_ID;

/// An extra line that a form may print if its platform can't sync directories (docs/internals/durability.md).
const BEST_EFFORT: &str = "Note: directories cannot be synced here. The files are synced, but a \
                           power failure can undo recent renames.\n";

/// Another extra line, about what a dry run can't check in a foreign runtime (docs/reference/format.md).
const NOT_FORESEEN: &str = "Not checked: whether this user may write to the log directories, \
    and whether there is room for the files.\n";

/// The key before a directory id.
const ID: &str = "directory.id=";
/// The length of an id.
const ID_LENGTH: usize = 22;

/// The limits of the platform, which a run must report.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Limits {
    /// The platform cannot sync directories.
    pub(crate) syncs: bool,
    /// The platform cannot tell whether a run could write.
    pub(crate) foresight: bool,
}

/// Exit code, lines and tree of a run.
#[derive(PartialEq, Eq)]
pub(crate) struct Outcome {
    code: i32,
    stdout: String,
    stderr: String,
    /// Kinds, modes and bytes. The directory ids that the run generated are masked.
    tree: String,
}

impl Outcome {
    /// Creates the outcome of a run on the scene, without the lines about the limits of its
    /// platform. Asserts that each of these lines was printed once if the platform has this limit,
    /// and otherwise not at all. `before` is the tree before the run.
    #[track_caller]
    pub(crate) fn of(run: &Run, limited: Limits, scene: &Scene, before: &Tree) -> Self {
        for (line, printed, is_due) in [
            (BEST_EFFORT, &run.stderr, limited.syncs),
            (NOT_FORESEEN, &run.stdout, limited.foresight),
        ] {
            let found = printed.matches(line).count();
            assert_eq!(found, usize::from(is_due), "{line}in\n{run}");
        }
        Self {
            code: run.code,
            stdout: run.stdout.replace(NOT_FORESEEN, ""),
            stderr: run.stderr.replace(BEST_EFFORT, ""),
            tree: mask_generated_ids(
                &Tree::capture(scene.root()).to_string(),
                &before.to_string(),
            ),
        }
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
    let mut parts = tree.split(ID);
    let mut masked = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        masked.push_str(ID);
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
