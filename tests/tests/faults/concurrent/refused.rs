//! Tests which reason a refused format reports when a log directory is locked and, in most cases,
//! something else is wrong too.
//!
//! It reports only the first, in the order of docs/reference/format.md: it reads all directories,
//! locks those to be formatted, and then decides.

use krabka_format_tests::forms::Unavailable;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases_in, cases_requiring};

use super::{Broker, REASON, foreign_refusal, lock_directory, locked_lines};
use crate::OWN_FORMS;

pub(super) fn add(suite: Suite, python: &Result<(), Unavailable>) -> Suite {
    let suite = cases_in!(
        suite,
        &OWN_FORMS,
        REASON,
        [
            refuses_a_locked_foreign_directory_as_foreign,
            refuses_a_locked_directory_with_leftovers,
            reports_the_lock_before_a_foreign_directory,
            reports_the_lock_before_another_cluster,
            names_the_first_locked_directory,
            reports_wrong_flags_before_the_lock,
            reports_the_lock_in_a_dry_run
        ]
    );
    cases_requiring!(
        suite,
        python,
        &OWN_FORMS,
        REASON,
        [
            reports_the_lock_before_a_broker,
            reports_a_broker_in_a_dry_run
        ]
    )
}

/// Runs with these arguments, and asserts the exit code, the lines on standard
/// error, and that nothing is changed.
#[track_caller]
fn assert_refused(context: &Context, arguments: &[&str], code: i32, lines: &[String]) {
    let before = context.tree();
    context
        .run(arguments)
        .assert_code(code)
        .assert_stdout("")
        .assert_stderr_lines(lines);
    context.assert_unchanged(&before);
}

/// Checks a foreign directory. A run never locks a foreign directory, so the
/// lock of another process doesn't matter.
fn refuses_a_locked_foreign_directory_as_foreign(context: &Context) {
    context.write("d1/notes", "");
    context.create("d2");
    let d1 = context.path("d1");
    let d2 = context.path("d2");
    let _lock = lock_directory(&d1);
    let line = [foreign_refusal(&d1, "notes")];
    let alone = ["--node-id", "1", "--log-dir", &d1];
    assert_refused(context, &alone, 3, &line);
    let one_of_two = ["--node-id", "1", "--log-dir", &d2, "--log-dir", &d1];
    assert_refused(context, &one_of_two, 3, &line);
    let forced = [&alone[..], &["--ignore-formatted"]].concat();
    assert_refused(context, &forced, 3, &line);
    context.write("d2/__cluster_metadata-0/notes", "");
    let _lock = lock_directory(&d2);
    let with_a_log = ["--node-id", "1", "--log-dir", &d2];
    let entry = "__cluster_metadata-0/notes";
    assert_refused(context, &with_a_log, 3, &[foreign_refusal(&d2, entry)]);
}

/// Checks leftovers of an unfinished run. A run locks a directory with
/// leftovers like an empty directory.
fn refuses_a_locked_directory_with_leftovers(context: &Context) {
    context.write("d/meta.properties.tmp", "");
    context.write(
        "d/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
        "",
    );
    let d = context.path("d");
    let arguments = ["--node-id", "1", "--log-dir", &d];
    let lock = lock_directory(&d);
    assert_refused(context, &arguments, 4, &locked_lines(&d));
    drop(lock);
    context.run(&arguments).assert_code(0);
}

fn reports_the_lock_before_a_foreign_directory(context: &Context) {
    context.create("d1");
    context.write("d2/notes", "");
    let d1 = context.path("d1");
    let d2 = context.path("d2");
    let lock = lock_directory(&d1);
    for (first, second) in [(&d1, &d2), (&d2, &d1)] {
        let arguments = ["--node-id", "1", "--log-dir", first, "--log-dir", second];
        assert_refused(context, &arguments, 4, &locked_lines(&d1));
    }
    drop(lock);
    let arguments = ["--node-id", "1", "--log-dir", &d1, "--log-dir", &d2];
    assert_refused(context, &arguments, 3, &[foreign_refusal(&d2, "notes")]);
}

fn reports_the_lock_before_another_cluster(context: &Context) {
    context.create("d2");
    let d1 = context.path("d1");
    let d2 = context.path("d2");
    context
        .run(&["--node-id", "1", "--log-dir", &d1])
        .assert_code(0);
    let arguments = [
        "--node-id",
        "2",
        "--ignore-formatted",
        "--log-dir",
        &d1,
        "--log-dir",
        &d2,
    ];
    let _lock = lock_directory(&d2);
    assert_refused(context, &arguments, 4, &locked_lines(&d2));
}

/// Checks that the metadata log directory is locked first, whatever the order
/// of the other directories is.
fn names_the_first_locked_directory(context: &Context) {
    let paths = ["d1", "d2", "d3"].map(|name| {
        context.create(name);
        context.path(name)
    });
    let [d1, d2, d3] = &paths;
    let lock: Vec<_> = [d1, d2, d3].map(|path| lock_directory(path)).into();
    let mut arguments = vec!["--node-id", "1"];
    for path in [d3, d1, d2] {
        arguments.extend(["--log-dir", path]);
    }
    assert_refused(context, &arguments, 4, &locked_lines(d3));
    arguments.extend(["--metadata-log-dir", d2]);
    assert_refused(context, &arguments, 4, &locked_lines(d2));
    drop(lock);
    context.run(&arguments).assert_code(0);
}

/// Checks that the command line is checked before any directory.
fn reports_wrong_flags_before_the_lock(context: &Context) {
    context.create("d");
    let d = context.path("d");
    let _lock = lock_directory(&d);
    for wrong in [&["--node-id", "-1"][..], &["--node-id", "1", "--no-such"]] {
        let arguments = [&["--log-dir", d.as_str()], wrong].concat();
        let before = context.tree();
        let run = context.run(&arguments);
        run.assert_code(2).assert_stdout("");
        assert!(!run.stderr.contains("is locked by"), "{run}");
        context.assert_unchanged(&before);
    }
}

/// Checks a dry run. A dry run locks nothing. It reports the locks of other
/// processes, and ends with the exit code of the real run. It also prints the
/// states of the directories.
fn reports_the_lock_in_a_dry_run(context: &Context) {
    context.create("d1");
    context.write("d2/notes", "");
    let d1 = context.path("d1");
    let d2 = context.path("d2");
    let alone = ["--node-id", "1", "--dry-run", "--log-dir", &d1];
    let both = [&alone[..], &["--log-dir", &d2]].concat();
    let lock = [lock_directory(&d1), lock_directory(&d2)];
    for (arguments, found) in [
        (&alone[..], format!("  {d1}: empty\n")),
        (&both, format!("  {d1}: empty\n  {d2}: foreign\n")),
    ] {
        context
            .run(arguments)
            .assert_code(4)
            .assert_stdout_contains(&found)
            .assert_stderr_lines(&locked_lines(&d1));
    }
    context
        .run(&alone)
        .assert_stdout_contains("1 log directory to be formatted.");
    drop(lock);
    // A run locks neither a formatted directory nor a foreign one.
    let _lock = lock_directory(&d2);
    context.run(&alone).assert_code(0).assert_stderr("");
    context
        .run(&both)
        .assert_code(3)
        .assert_stderr_lines(&[foreign_refusal(&d2, "notes")]);
}

fn reports_the_lock_before_a_broker(context: &Context) {
    context.create("d1");
    context.create("d2");
    let d1 = context.path("d1");
    let d2 = context.path("d2");
    let broker = Broker::start(&context.path("d1/.lock"));
    let lock = lock_directory(&d2);
    let arguments = ["--node-id", "1", "--log-dir", &d1, "--log-dir", &d2];
    assert_refused(context, &arguments, 4, &locked_lines(&d2));
    drop(lock);
    assert_refused(context, &arguments, 3, &[broker.refusal(&d1)]);
}

/// Checks that a dry run prints the state of a directory that a broker uses.
fn reports_a_broker_in_a_dry_run(context: &Context) {
    context.create("d");
    let d = context.path("d");
    let broker = Broker::start(&context.path("d/.lock"));
    context
        .run(&["--node-id", "1", "--dry-run", "--log-dir", &d])
        .assert_code(3)
        .assert_stdout_contains(&format!("Log directories:\n  {d}: foreign\n"))
        .assert_stderr_lines(&[broker.refusal(&d)]);
}
