//! Tests a format on a read-only file system.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use krabka_format_tests::cases_requiring;
use krabka_format_tests::forms::{Form, Unavailable};
use krabka_format_tests::suite::{Context, Suite};

use super::mount::Disk;
use super::{dry_then_real, format};
use crate::OWN_FORMS;

pub(crate) fn add(suite: Suite, mounts: &Result<(), Unavailable>) -> Suite {
    let suite = cases_requiring!(
        suite,
        mounts,
        &Form::ALL,
        "",
        [
            fails_to_create_a_directory_on_a_read_only_disk,
            fails_to_format_an_empty_directory_on_a_read_only_disk,
            fails_to_remove_leftovers_on_a_read_only_disk,
            refuses_a_formatted_directory_on_a_read_only_disk,
            ignores_a_formatted_directory_on_a_read_only_disk
        ]
    );
    suite.case_requiring(
        mounts,
        &OWN_FORMS,
        "WASI has no permissions",
        "prints_no_note_about_a_secret_on_a_read_only_disk",
        prints_no_note_about_a_secret_on_a_read_only_disk,
    )
}

/// Builds a disk, and then makes it read-only.
fn read_only(context: &Context, build: impl FnOnce()) -> Disk {
    context.create("disk");
    let disk = Disk::mount(context.dir().join("disk"), "size=1m");
    build();
    disk.make_read_only();
    disk
}

#[track_caller]
fn assert_refused(context: &Context, operation: &str, name: &str) {
    let before = context.tree();
    let path = context.path(name);
    // In WASI preview 1, wasmtime reports a read-only file system as an
    // input/output error.
    let (cause, retry) = match context.form() {
        Form::Wasmtime => (
            "input/output error",
            "A retry can help if the device recovers: check the system log.",
        ),
        _ => (
            "the file system is read-only",
            "A retry cannot help until the file system is mounted read-write. In a systemd unit, add it to ReadWritePaths=.",
        ),
    };
    let run = dry_then_real(context, &format(context, "disk/d"));
    run.assert_code(4).assert_stderr_lines(&[
        format!("cannot {operation} {path}: {cause}"),
        retry.to_owned(),
    ]);
    context.assert_unchanged(&before);
}

fn fails_to_create_a_directory_on_a_read_only_disk(context: &Context) {
    let _disk = read_only(context, || {});
    assert_refused(context, "create", "disk/d");
}

fn fails_to_format_an_empty_directory_on_a_read_only_disk(context: &Context) {
    let _disk = read_only(context, || context.create("disk/d"));
    assert_refused(context, "create", "disk/d/__cluster_metadata-0");
}

fn fails_to_remove_leftovers_on_a_read_only_disk(context: &Context) {
    let _disk = read_only(context, || context.write("disk/d/bootstrap.json", "{"));
    assert_refused(context, "remove", "disk/d/bootstrap.json");
}

fn refuses_a_formatted_directory_on_a_read_only_disk(context: &Context) {
    let _disk = read_only(context, || {
        format(context, "disk/d").run().assert_code(0);
    });
    let before = context.tree();
    let run = format(context, "disk/d").run();
    run.assert_code(3).assert_stdout("").assert_stderr_lines(&[format!(
        "Log directory {} is already formatted. Use --ignore-formatted to ignore this directory \
         and format the others.",
        context.path("disk/d")
    )]);
    context.assert_unchanged(&before);
}

/// Checks that a run over formatted directories changes nothing (INV-5).
fn ignores_a_formatted_directory_on_a_read_only_disk(context: &Context) {
    let _disk = read_only(context, || {
        format(context, "disk/d").run().assert_code(0);
    });
    let before = context.tree();
    let run = format(context, "disk/d")
        .argument("--ignore-formatted")
        .run();
    run.assert_code(0)
        .assert_stdout_contains("All of the log directories are already formatted.\n");
    context.assert_unchanged(&before);
}

/// Checks that there is no note about a credential file that all users can read, if its disk is
/// read-only. In a container, nobody can change the mode of such a file. So the note would appear
/// at each start, and would not help.
fn prints_no_note_about_a_secret_on_a_read_only_disk(context: &Context) {
    let disk = read_only(context, || {
        context.write("disk/users", "SCRAM-SHA-256=[name=a,password=p]");
        for (name, mode) in [("", 0o755), ("disk", 0o755), ("disk/users", 0o644)] {
            let mode = Permissions::from_mode(mode);
            fs::set_permissions(context.dir().join(name), mode).expect("it is ours");
        }
    });
    let users = disk.root().join("users").display().to_string();
    let invocation = format(context, "d").arguments(["--add-scram-file", &users]);
    invocation.run().assert_code(0).assert_stderr("");
}
