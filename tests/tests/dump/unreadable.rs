//! Files that cannot be read, and files that `dump` does not read because they
//! hold no records.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::os::unix::net::UnixListener;
use std::process::Command;

use krabka_format_tests::cases;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{EVERY_TYPE, SEGMENT, kafka_dump, log, write_log};

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            dumps_the_other_files_if_one_file_is_missing,
            never_waits_for_a_pipe,
            refuses_a_socket,
            names_files_without_records,
            dumps_a_log_through_a_link,
            changes_nothing
        ]
    );
    suite
        .case("a_slash_after_a_file_hides_no_file", |context| {
            assert_only_one_opens(context, &format!("{SEGMENT}/"), SEGMENT);
        })
        .case_in(
            &[Form::Native, Form::Sandboxed],
            "a foreign runtime gets no handle for an empty path",
            "an_empty_path_is_not_the_current_directory",
            |context| assert_only_one_opens(context, "", "."),
        )
        .case_in(
            &[Form::Native, Form::Sandboxed],
            "a foreign runtime runs as the user of the tests, who may open everything",
            "never_opens_a_pipe",
            never_opens_a_pipe,
        )
        .case_in(
            &[Form::Node, Form::Wasmtime],
            "the forms of the native binary see every path",
            "explains_that_a_file_is_not_preopened",
            explains_that_a_file_is_not_preopened,
        )
}

fn dumps_the_other_files_if_one_file_is_missing(context: &Context) {
    write_log(context, EVERY_TYPE);
    let run = context.run(&["dump", "--no-redact", "none.log", EVERY_TYPE]);
    run.assert_code(4)
        .assert_stderr_contains("cannot open none.log: no such file or directory\n");
    assert_eq!(run.stdout, kafka_dump(EVERY_TYPE));
}

/// Checks two paths with the same components. Only one of them can be opened.
fn assert_only_one_opens(context: &Context, failing: &str, path: &str) {
    context.write(SEGMENT, log(EVERY_TYPE));
    for paths in [[failing, path], [path, failing]] {
        let run = context.run(&[&["dump", "--verify"], &paths[..]].concat());
        run.assert_code(4)
            .assert_stdout_contains(&format!("{SEGMENT}: sound"))
            .assert_stderr_contains(&format!("cannot open {failing}: "));
    }
}

fn never_waits_for_a_pipe(context: &Context) {
    let mkfifo = Command::new("mkfifo").arg(context.path("p.log")).status();
    assert!(mkfifo.expect("mkfifo runs").success());
    write_log(context, EVERY_TYPE);
    let run = context.run(&["dump", "--no-redact", "p.log", EVERY_TYPE]);
    run.assert_code(4)
        .assert_stderr_contains("cannot open p.log: not a regular file\n");
    assert_eq!(run.stdout, kafka_dump(EVERY_TYPE));
}

/// Checks that a pipe is never opened. Opening a pipe lets its writer continue,
/// and opening a device may start something. The test runs as a user without
/// permission for the pipe, so an attempt to open it would print another
/// message.
fn never_opens_a_pipe(context: &Context) {
    let world_readable = Permissions::from_mode(0o755);
    fs::set_permissions(context.dir(), world_readable).expect("it is ours");
    let mut mkfifo = Command::new("mkfifo");
    mkfifo.args(["-m", "0", &context.path("p.log")]);
    assert!(mkfifo.status().expect("mkfifo runs").success());
    let run = context.invocation(&["dump", "p.log"]).as_nobody().run();
    run.assert_code(4)
        .assert_stderr_lines(&["cannot open p.log: not a regular file"]);
}

fn refuses_a_socket(context: &Context) {
    // The path of a socket must be short, so it is created elsewhere, and then
    // moved.
    let elsewhere = tempfile::tempdir_in("/tmp").expect("a directory is made");
    let path = elsewhere.path().join("s");
    let _listener = UnixListener::bind(&path).expect("a socket is made");
    fs::rename(&path, context.path("s.log")).expect("it is moved");
    write_log(context, EVERY_TYPE);
    let run = context.run(&["dump", "--no-redact", "s.log", EVERY_TYPE]);
    run.assert_code(4)
        .assert_stderr_contains("cannot open s.log: not a regular file\n");
    assert_eq!(run.stdout, kafka_dump(EVERY_TYPE));
}

/// Checks files without records. Kafka's tool reads the indexes, and ignores
/// unknown files.
fn names_files_without_records(context: &Context) {
    let unknown = ["x", "x.y"].map(|name| (name, format!("Ignoring unknown file {name}\n")));
    let indexes = ["0.index", "0.timeindex", "0.txnindex", "0.snapshot"]
        .map(|name| (name, format!("Not reading {name}: it holds no records\n")));
    for (name, expected) in unknown.into_iter().chain(indexes) {
        context.write(name, "x");
        let run = context.run(&["dump", name]);
        run.assert_code(0)
            .assert_stdout(&format!("Dumping {name}\n"))
            .assert_stderr(&expected);
    }
}

fn dumps_a_log_through_a_link(context: &Context) {
    write_log(context, EVERY_TYPE);
    let link = "00000000000000000000.log";
    symlink(EVERY_TYPE, context.path(link)).expect("a link is made");
    let run = context.run(&["dump", "--no-redact", link]);
    run.assert_code(0);
    let expected = kafka_dump(EVERY_TYPE);
    let (_, expected) = expected.split_once('\n').expect("it has lines");
    assert_eq!(run.stdout, format!("Dumping {link}\n{expected}"));
}

fn changes_nothing(context: &Context) {
    context
        .run(&["--log-dir", "d", "--node-id", "1"])
        .assert_code(0);
    fs::create_dir(context.path("d/empty")).expect("a directory is made");
    let before = context.tree();
    context.run(&["dump", "d"]).assert_code(0);
    context.assert_unchanged(&before);
}

fn explains_that_a_file_is_not_preopened(context: &Context) {
    write_log(context, EVERY_TYPE);
    let run = context
        .invocation(&["dump", EVERY_TYPE])
        .nothing_preopened()
        .run();
    run.assert_code(4).assert_stderr_contains(&format!(
        "cannot open {EVERY_TYPE}: it is not in a preopened directory"
    ));
}
