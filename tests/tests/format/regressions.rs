//! Regression tests for redundant syncs, forged log lines and file names that are not UTF-8.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt as _;

use krabka_format_formatter::format::run_in_turn;
use krabka_format_formatter::internal::format::plan;
use krabka_format_formatter::internal::log_directories::{Nesting, Progress, apply, observe};
use krabka_format_tests::cases;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::{CountingEntropy, invocation};
use krabka_format_tests::suite::{Context, Suite};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            escapes_line_ends_in_arguments,
            refuses_a_name_that_is_not_utf_8_in_a_data_directory,
        ]
    )
    .plain(
        "syncs_a_parent_of_several_log_directories_once",
        syncs_a_parent_of_several_log_directories_once,
    )
}

/// Checks steps 1 to 3 of `docs/internals/durability.md`. Before the first rename, each directory
/// that got a new directory or file is synced once.
fn syncs_a_parent_of_several_log_directories_once() {
    let disk = SimulatedFilesystem::new().directory("/data");
    let line = "--log-dir /data/a,/data/b/c,/data/b/d --node-id 1";
    let arguments: Vec<&str> = line.split(' ').collect();
    let request = invocation(&arguments).settings.check().unwrap();
    let survey = observe(
        &disk,
        request.log_directories(),
        request.layout(),
        Nesting::default(),
    )
    .unwrap();
    let plan = plan(&request, &survey, &mut CountingEntropy(0), 0, run_in_turn).unwrap();
    apply(&plan.steps, &plan.places, &survey, &mut |_: &Progress| {}).unwrap();
    let operations = disk.operations();
    let mut synced: Vec<&str> = operations
        .iter()
        .take_while(|operation| !operation.starts_with("rename"))
        .filter_map(|operation| operation.strip_prefix("sync "))
        .collect();
    synced.sort_unstable();
    let expected = ["/data", "/data/a", "/data/b", "/data/b/c", "/data/b/d"];
    assert_eq!(synced, expected);
}

/// Checks that an argument can't forge a line in a log that contains the message.
fn escapes_line_ends_in_arguments(context: &Context) {
    let typed = "1\nFormatted 1 log directory";
    for arguments in [
        ["--node-id", typed],
        ["--feature", typed],
        ["--controller-listener", typed],
        ["--cluster-id", typed],
        ["--log-dir=d", &format!("--{typed}")],
        ["--log-dir=d", &format!("--ignore-formatted={typed}")],
        ["--log-dir=d", typed],
    ] {
        let run = context.run(&arguments);
        run.assert_code(2)
            .assert_stderr_contains("1\\nFormatted 1 log directory");
        assert!(!run.stderr.contains(typed), "{arguments:?}: {}", run.stderr);
    }
}

/// Checks a name that wasmtime can't list. The run must refuse the directory as foreign, and not
/// leave it out as unreadable.
fn refuses_a_name_that_is_not_utf_8_in_a_data_directory(context: &Context) {
    context.create("metadata");
    context.create("data");
    let name = OsStr::from_bytes(b"x\xff");
    std::fs::write(context.dir().join("data").join(name), "").unwrap();
    let before = context.tree();
    let directories = format!("{},{}", context.path("metadata"), context.path("data"));
    let run = context.run(&["--log-dir", &directories, "--node-id", "1"]);
    run.assert_code(3)
        .assert_stderr_contains("data is not empty, and has no meta.properties");
    context.assert_unchanged(&before);
}
