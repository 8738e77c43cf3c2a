//! Tests the rows of docs/reference/kafka-compatibility.md about the list of log directories.

use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    CLUSTER, assert_refused, assert_succeeds, assert_usage_error, progress_line, summary_line,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case(
            "log_directories_are_repeated_or_comma_separated",
            |context| {
                assert_formatted(
                    context,
                    &["--log-dir", "a,b", "--log-dir", "c"],
                    "a",
                    &["b", "c"],
                );
                context.create("x");
                let blanks = ["--log-dir", " x/e , ,x/f,,", "--log-dir", ","];
                assert_formatted(context, &blanks, "x/e", &["x/f"]);
            },
        )
        .case(
            "log_directories_begin_with_the_metadata_log_directory",
            |context| {
                let arguments = ["--log-dir", "a,b", "--metadata-log-dir", "m"];
                assert_formatted(context, &arguments, "m", &["a", "b"]);
            },
        )
        .case(
            "log_directories_hold_the_metadata_log_directory_once",
            |context| {
                let arguments = ["--log-dir", "a,m,b,a", "--metadata-log-dir", "m"];
                assert_formatted(context, &arguments, "m", &["a", "b"]);
            },
        )
        .case("log_directories_are_required", |context| {
            for blank in ["", ",", " , "] {
                let arguments = ["--node-id", "1", "--log-dir", blank];
                let message =
                    format!("invalid value '{blank}' for '--log-dir <DIR>': it names no directory");
                assert_usage_error(context, &arguments, &message);
            }
            let arguments = [
                "--node-id",
                "1",
                "--log-dir",
                "d",
                "--metadata-log-dir",
                " ",
            ];
            let message = "invalid value ' ' for '--metadata-log-dir <DIR>': it names no directory";
            assert_usage_error(context, &arguments, message);
        })
        // Kafka compares paths as text, and formats a directory with two spellings twice.
        .case(
            "log_directories_in_two_spellings_are_formatted_once",
            |context| {
                context.create("x");
                let arguments = ["--log-dir", "./a,b/,x/../a,b", "--metadata-log-dir", "a/"];
                let run = context.run(&[&["--node-id", "1"], &arguments[..]].concat());
                run.assert_code(0)
                    .assert_stdout_contains("Formatted 2 log directories")
                    .assert_stderr_contains("a/ and ./a are the same log directory");
            },
        )
        .case("log_directories_inside_each_other_are_refused", |context| {
            for (log_dirs, outer, inner) in [
                ("a,a/b", "a", "a/b"),
                ("a/b,a", "a", "a/b"),
                ("a,a/b/c", "a", "a/b/c"),
                ("./a,a/b", "./a", "a/b"),
                // The message names the first directory that contains another
                // directory, and the first directory inside it.
                ("x/y,ab,a/c,a/b,a,x", "a", "a/c"),
                ("a/b/c,a/b,a", "a/b", "a/b/c"),
            ] {
                let message = format!(
                    "Log directory {inner} is inside log directory {outer}. Kafka does not start \
                     with both: do not nest log directories."
                );
                assert_refused(
                    context,
                    &["--node-id", "1", "--log-dir", log_dirs],
                    3,
                    &[message],
                );
            }
        })
}

#[track_caller]
fn assert_formatted(context: &Context, log_dirs: &[&str], metadata: &str, data: &[&str]) {
    let mut lines = vec![progress_line("metadata directory", metadata)];
    lines.extend(
        data.iter()
            .map(|path| progress_line("data directory", path)),
    );
    lines.push(summary_line(1 + data.len(), CLUSTER));
    assert_succeeds(
        context,
        &[&["--node-id", "1", "-t", CLUSTER], log_dirs].concat(),
        &lines,
    );
    let tree = context.tree();
    let has_records = |path: &&str| {
        let file = format!("{}/bootstrap.records.bin", path.trim_end_matches('/'));
        tree.bytes(&file).is_some()
    };
    assert!(has_records(&metadata), "{tree}");
    assert!(!data.iter().any(has_records), "{tree}");
}
