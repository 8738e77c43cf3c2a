//! Disks that are full or read-only, unusable paths, hostile directory trees, and standard output
//! that fails. If a run fails, a message names the cause. The invariants of
//! docs/internals/invariants.md hold.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite changes real disks itself"
)]

mod doctor;
mod full;
mod hostile;
pub(crate) mod mount;
mod path;
mod read_only;
mod stdout;

use std::collections::BTreeMap;

use krabka_format_tests::forms::{Form, Invocation, Run, Unavailable};
use krabka_format_tests::memory::Content;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tree::Tree;

pub(crate) const CLUSTER_ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";
const DIRECTORY_ID: &str = "MDAwMDAwMDAwMDAwMDAwMA";

pub(crate) fn cases(suite: Suite, mounts: &Result<(), Unavailable>) -> Suite {
    let suite = full::add(suite, mounts);
    let suite = read_only::add(suite, mounts);
    let suite = doctor::add(suite, mounts);
    let suite = path::add(suite);
    let suite = hostile::add(suite);
    stdout::add(suite)
}

/// Returns the command that formats the directory `name` of the case. The quorum is dynamic, so the
/// run writes all files of the default layout.
pub(crate) fn format(context: &Context, name: &str) -> Invocation {
    let arguments = [
        "--node-id",
        "7",
        "--cluster-id",
        CLUSTER_ID,
        "--directory-id",
        DIRECTORY_ID,
        "--standalone",
        "--controller-listener",
        "localhost:9093",
        "--log-dir",
        &context.path(name),
    ];
    context.invocation(&arguments).at(0)
}

/// The line that a dry run prints in a foreign runtime, such as Node.js. There, the guest can't
/// check permissions and free space.
const NOT_CHECKED: &str = "Not checked: whether this user may write to the log directories, \
    and whether there is room for the files.\n";

/// Runs the command as a dry run, which must change nothing, and then for real. Returns the second
/// run. Both must end with the same exit code and the same message. In a foreign runtime, the dry
/// run can't predict a failed write, and says so.
#[track_caller]
fn dry_then_real(context: &Context, invocation: &Invocation) -> Run {
    let before = context.tree();
    let dry = invocation.clone().argument("--dry-run").run();
    context.assert_unchanged(&before);
    let real = invocation.run();
    if context.form().is_third_party() && real.code == 4 {
        dry.assert_code(0)
            .assert_stderr("")
            .assert_stdout_contains(NOT_CHECKED);
    } else {
        dry.assert_code(real.code).assert_stderr(&real.stderr);
    }
    real
}

/// Returns the content of a directory after an undisturbed run (INV-2).
fn expected_contents() -> BTreeMap<String, Content> {
    let context = Context::new(Form::Native);
    format(&context, "d").run().assert_code(0);
    let contents = Tree::capture(&context.dir().join("d")).contents();
    assert!(contents.len() == 6, "a file is missing: {contents:?}");
    contents
}

/// Asserts that the directory `name` has the same content as after an undisturbed run.
#[track_caller]
fn assert_formatted(context: &Context, name: &str) {
    let tree = Tree::capture(&context.dir().join(name));
    assert!(
        tree.contents() == expected_contents(),
        "not as after an undisturbed run:\n{tree}"
    );
}
