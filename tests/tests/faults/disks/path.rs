//! Tests a format of paths that are not directories, or that an ordinary user may not use.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use krabka_format_tests::cases_in;
use krabka_format_tests::suite::{Context, Suite};

use super::{assert_formatted, dry_then_real, format};
use crate::OWN_FORMS;

const REASON: &str = "cli/same_in_all_forms compares the other forms with these";

/// More bytes than the name of a file can have.
const TOO_LONG: usize = 300;

pub(crate) fn add(suite: Suite) -> Suite {
    cases_in!(
        suite,
        &OWN_FORMS,
        REASON,
        [
            refuses_a_file_as_log_directory,
            refuses_a_path_below_a_file,
            refuses_a_name_that_is_too_long,
            creates_missing_parents,
            refuses_a_directory_without_permission,
            fails_in_a_directory_that_may_not_be_changed,
            fails_below_a_parent_that_may_not_be_changed,
            prints_a_note_about_a_parent_that_may_not_be_synced,
            fails_if_leftovers_may_not_be_removed,
            fails_in_proc_and_sys,
            fails_in_a_removed_working_directory,
            leaves_out_a_data_directory_that_cannot_be_opened
        ]
    )
}

/// Asserts that the metadata log directory `name` cannot be opened, and that
/// nothing was changed (INV-4).
#[track_caller]
fn assert_unreadable(context: &Context, name: &str, cause: &str) {
    let before = context.tree();
    let path = context.path(name);
    let run = dry_then_real(context, &format(context, name).as_nobody());
    run.assert_code(3).assert_stdout("").assert_stderr_lines(&[
        format!("cannot open {path}: {cause}"),
        format!("Encountered I/O error in metadata log directory {path}. Cannot continue."),
    ]);
    context.assert_unchanged(&before);
}

fn refuses_a_file_as_log_directory(context: &Context) {
    make_writable(context, ".");
    context.write("file", "x");
    assert_unreadable(context, "file", "not a directory");
}

fn refuses_a_path_below_a_file(context: &Context) {
    make_writable(context, ".");
    context.write("file", "x");
    assert_unreadable(context, "file/d", "not a directory");
}

fn refuses_a_name_that_is_too_long(context: &Context) {
    make_writable(context, ".");
    assert_unreadable(context, &"n".repeat(TOO_LONG), "the file name is too long");
}

fn creates_missing_parents(context: &Context) {
    format(context, "a/b/d").run().assert_code(0);
    assert_formatted(context, "a/b/d");
}

fn refuses_a_directory_without_permission(context: &Context) {
    make_writable(context, ".");
    context.create("d");
    set_mode(context, "d", 0);
    assert_unreadable(context, "d", "permission denied");
}

#[track_caller]
fn assert_not_created(context: &Context, log_directory: &str, entry: &str) {
    let before = context.tree();
    let run = dry_then_real(context, &format(context, log_directory).as_nobody());
    run.assert_code(4).assert_stderr_lines(&[
        format!("cannot create {}: permission denied", context.path(entry)),
        "A retry cannot help until the parent directory is writable: check its mode, owner and \
         attributes (lsattr -d)."
            .to_owned(),
    ]);
    context.assert_unchanged(&before);
}

fn fails_in_a_directory_that_may_not_be_changed(context: &Context) {
    make_writable(context, ".");
    context.create("d");
    set_mode(context, "d", 0o555);
    assert_not_created(context, "d", "d/__cluster_metadata-0");
}

fn fails_below_a_parent_that_may_not_be_changed(context: &Context) {
    make_writable(context, ".");
    context.create("p");
    set_mode(context, "p", 0o555);
    assert_not_created(context, "p/d", "p/d");
}

/// Checks a parent directory in which the user may create entries, but which
/// the user may not open for a sync. A note says that the entry was not synced.
fn prints_a_note_about_a_parent_that_may_not_be_synced(context: &Context) {
    make_writable(context, ".");
    context.create("p");
    set_mode(context, "p", 0o333);
    let invocation = format(context, "p/d").as_nobody();
    let dry = invocation.clone().argument("--dry-run").run();
    dry.assert_code(0).assert_stderr("");
    let run = invocation.run();
    run.assert_code(0)
        .assert_stderr_contains("directories cannot be synced here.");
    set_mode(context, "p", 0o777);
    assert_formatted(context, "p/d");
}

fn fails_if_leftovers_may_not_be_removed(context: &Context) {
    make_writable(context, ".");
    context.write(
        "d/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
        "",
    );
    set_mode(context, "d/__cluster_metadata-0", 0o555);
    let run = dry_then_real(context, &format(context, "d").as_nobody());
    let checkpoint = "d/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
    run.assert_code(4).assert_stderr_contains(&format!(
        "cannot remove {}: permission denied\n",
        context.path(checkpoint)
    ));
}

/// Checks two trees of the kernel, in which even root can't create a directory.
fn fails_in_proc_and_sys(context: &Context) {
    for (path, cause) in [
        (
            "/proc/krabka-format",
            "no such file or directory. Either another process removed its parent, or nothing can \
             be created there.",
        ),
        ("/sys/krabka-format", "permission denied"),
    ] {
        let invocation = context.invocation(&["--node-id", "7", "--log-dir", path]);
        let run = dry_then_real(context, &invocation);
        run.assert_code(4)
            .assert_stderr_contains(&format!("cannot create {path}: {cause}\n"));
    }
}

fn fails_in_a_removed_working_directory(context: &Context) {
    let script = r#"mkdir gone; cd gone; rmdir ../gone; exec "$0" "$@""#;
    for flags in [&[][..], &["--dry-run"]] {
        context
            .invocation(&[&["--node-id", "7", "--log-dir", "d"], flags].concat())
            .under(["sh", "-c", script])
            .run()
            .assert_code(4)
            .assert_stderr_lines(&[
                "cannot create d: no such file or directory. Either another process removed its \
                 parent, or nothing can be created there.",
                "A retry can help if another process removed the directory.",
            ]);
    }
}

/// Checks that unreadable data directories are left out, like failed disks in
/// Kafka.
fn leaves_out_a_data_directory_that_cannot_be_opened(context: &Context) {
    make_writable(context, ".");
    context.write("file", "x");
    context.create("shut");
    set_mode(context, "shut", 0);
    let file = context.path("file");
    let forbidden = context.path("shut");
    let run = format(context, "d")
        .arguments(["--log-dir", &file, "--log-dir", &forbidden])
        .as_nobody()
        .run();
    run.assert_code(0)
        .assert_stderr_lines(&[
            format!("cannot open {file}: not a directory"),
            format!("cannot open {forbidden}: permission denied"),
        ])
        .assert_stdout_lines(&[
            format!("I/O error trying to read log directory {file}. Ignoring..."),
            format!("I/O error trying to read log directory {forbidden}. Ignoring..."),
            format!(
                "Formatting dynamic metadata voter directory {} with metadata.version 4.3-IV0.",
                context.path("d")
            ),
            format!(
                "Formatted 1 log directory with cluster id {} (6 seed records).",
                super::CLUSTER_ID
            ),
        ]);
    assert_formatted(context, "d");
}

/// Lets every user change a directory.
fn make_writable(context: &Context, name: &str) {
    set_mode(context, name, 0o777);
}

fn set_mode(context: &Context, name: &str, mode: u32) {
    let permissions = fs::Permissions::from_mode(mode);
    fs::set_permissions(context.dir().join(name), permissions).expect("it is ours");
}
