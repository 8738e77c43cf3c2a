//! The formats into which faults are injected: their initial disks and expected results.

use std::collections::BTreeMap;
use std::fs;

use krabka_format_tests::forms::{Form, Invocation};
use krabka_format_tests::memory::Content;
use krabka_format_tests::suite::Context;
use krabka_format_tests::tree::Tree;

use crate::disks::{CLUSTER_ID, format};

/// The disk before a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum InitialDisk {
    /// The log directories do not exist, and neither does the directory above
    /// them.
    Absent,
    /// The leftovers of an unfinished run.
    Interrupted,
}

impl InitialDisk {
    pub(crate) const ALL: [Self; 2] = [Self::Absent, Self::Interrupted];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Absent => "absent",
            Self::Interrupted => "interrupted",
        }
    }

    /// Rebuilds the disk as it must be before the run.
    pub(crate) fn create(self, context: &Context) {
        fs::remove_dir_all(context.dir().join("above")).ok();
        if self == Self::Interrupted {
            context.write("above/metadata/bootstrap.json", "{");
            context.write("above/metadata/bootstrap.records.bin", "");
            context.write(
                "above/metadata/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
                [0; 12],
            );
            context.write("above/metadata/meta.properties.tmp", "#");
            context.write("above/data/meta.properties.tmp", "#");
        }
        context.write("neighbour", "not ours");
    }
}

/// Returns the command of the run.
pub(crate) fn invocation(context: &Context) -> Invocation {
    format(context, "above/metadata").arguments(["--log-dir", &context.path("above/data")])
}

/// Returns the content of the metadata log directory after an undisturbed run.
pub(crate) fn complete_contents() -> BTreeMap<String, Content> {
    let context = Context::new(Form::Native);
    invocation(&context).run().assert_code(0);
    contents(&context, "above/metadata").expect("it is there")
}

fn contents(context: &Context, name: &str) -> Option<BTreeMap<String, Content>> {
    let tree = Tree::read(&context.dir().join(name)).ok()?;
    Some(tree.contents())
}

/// Checks the disk after any disturbance. A directory with a `meta.properties`
/// must be complete (INV-1), and foreign files must be unchanged (INV-3).
#[track_caller]
pub(crate) fn assert_consistent(
    context: &Context,
    complete: &BTreeMap<String, Content>,
    label: &str,
) {
    let is_formatted = |name: &str| context.dir().join(name).join("meta.properties").exists();
    if is_formatted("above/metadata") {
        let actual = contents(context, "above/metadata");
        assert_eq!(actual.as_ref(), Some(complete), "INV-1: {label}");
        assert!(
            is_formatted("above/data"),
            "the metadata log directory was published first: {label}"
        );
    }
    if is_formatted("above/data") {
        assert_data_directory(context, label);
    }
    let neighbour = fs::read(context.dir().join("neighbour")).expect("it is there");
    assert_eq!(neighbour, b"not ours", "INV-3: {label}");
}

#[track_caller]
fn assert_data_directory(context: &Context, label: &str) {
    let tree = Tree::capture(&context.dir().join("above/data"));
    assert_eq!(tree.paths(), ["meta.properties"], "INV-1: {label}");
    let properties = context.meta_properties("above/data");
    assert_eq!(properties["cluster.id"], CLUSTER_ID, "INV-6: {label}");
    assert_eq!(properties["node.id"], "7", "INV-6: {label}");
}

/// Checks INV-2: the same command finishes the job.
#[track_caller]
pub(crate) fn assert_rerun_finishes(
    context: &Context,
    complete: &BTreeMap<String, Content>,
    label: &str,
) {
    let was_done = context
        .dir()
        .join("above/metadata/meta.properties")
        .exists();
    let run = invocation(context).run();
    let expected = if was_done { 3 } else { 0 };
    assert_eq!(run.code, expected, "INV-2: {label}\n{run}");
    let actual = contents(context, "above/metadata");
    assert_eq!(actual.as_ref(), Some(complete), "INV-2: {label}");
    assert_data_directory(context, label);
}
