//! Tests the rows of docs/reference/kafka-compatibility.md about the order of writing, the progress
//! output and the exit codes.

use krabka_format_tests::golden;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    CHECKPOINT, CLUSTER, ID, NO_RETRY_AFTER_INJECTION, TABLE_FORMS, TABLE_REASON, assert_refused,
    assert_succeeds, assert_succeeds_with_stderr, assert_usage_error, node_1, progress_line,
    summary_line,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case(
            "write_order_is_checkpoint_bootstrap_files_meta_properties",
            write_order_is_checkpoint_bootstrap_files_meta_properties,
        )
        .case("write_order_publishes_the_metadata_log_directory_last", |context| {
            let arguments = node_1("d1,d2", &["-t", CLUSTER]);
            let run = context.invocation(&arguments).failing_after("meta.properties").run();
            run.assert_code(4).assert_stdout_lines(&[
                progress_line("metadata directory", "d1"),
                progress_line("data directory", "d2"),
            ]);
            let message = "injected failure after d2/meta.properties (KRABKA_FORMAT_FAIL_AFTER)";
            run.assert_stderr_lines(&[message, NO_RETRY_AFTER_INJECTION]);
            let expected_paths = [
                "d1", "d1/bootstrap.json", "d1/bootstrap.records.bin", "d1/meta.properties.tmp",
                "d2", "d2/meta.properties",
            ];
            assert_eq!(context.tree().paths(), expected_paths);
        })
        .case("progress_output_is_in_the_order_of_the_command_line", |context| {
            assert_succeeds(
                context,
                &["--log-dir", "z,a", "--log-dir", "m,b", "--metadata-log-dir", "m", "--node-id", "1", "-t", CLUSTER],
                &[
                    progress_line("metadata directory", "m"),
                    progress_line("data directory", "z"),
                    progress_line("data directory", "a"),
                    progress_line("data directory", "b"),
                    summary_line(4, CLUSTER),
                ],
            );
        })
        .case("progress_output_has_the_lines_of_kafka_4_4", |context| {
            let voters = "3@localhost:9093:4znU-ou9Taa06bmEJxsjnw,\
                4@h4.example:9094:MvDxzVmcRsaTz33bUuRU6A,5@[::1]:9095:07R5amHmR32VDA6jHkGbTA";
            for (mode, log_dirs, flags) in [
                ("static", &["--log-dir", "static/d1,static/d2", "--node-id", "1"] as &[&str], &[] as &[&str]),
                (
                    "standalone", &["--log-dir", "standalone/d1,standalone/d2", "--node-id", "1"],
                    &["-s", "--controller-listener", "localhost:9093"],
                ),
                (
                    "initial",
                    &["--log-dir", "initial/d1", "--metadata-log-dir", "initial/meta", "--node-id", "3"],
                    &["-I", voters],
                ),
            ] {
                let release = ["--unstable-feature-versions-enable", "-r", "4.4", "-t", CLUSTER];
                let run = context.run(&[log_dirs, flags, &release].concat());
                run.assert_code(0);
                let kafka = golden::text(&format!("kafka-4.4-trunk/{mode}.format.txt"));
                assert_eq!(sorted_progress(&run.stdout), sorted_progress(&kafka), "{mode}");
            }
        })
        .case("exit_code_0_is_success", |context| {
            context.run(&["--help"]).assert_code(0).assert_stderr("");
            context.run(&["--version"]).assert_code(0).assert_stderr("");
            assert_succeeds(
                context,
                &node_1("d", &["-t", CLUSTER]),
                &[progress_line("metadata directory", "d"), summary_line(1, CLUSTER)],
            );
        })
        .case("exit_code_2_is_a_command_line_that_does_not_parse", |context| {
            let listener = node_1("d", &["-s", "--controller-listener", "h"]);
            assert_usage_error(
                context, &listener,
                "invalid value 'h' for '--controller-listener <HOST:PORT>': Controller listener \
                 'h' has no port: use HOST:PORT or [IPv6]:PORT.",
            );
            for text in [" ", "x", "-1", "1.5", "253402300800", "99999999999999999999"] {
                let before = context.tree();
                let invocation = context.invocation(&node_1("d", &[]));
                let run = invocation.variable("SOURCE_DATE_EPOCH", text).run();
                let message = format!(
                    "error: SOURCE_DATE_EPOCH={text} is not a whole number of seconds from 0 to \
                     253402300799"
                );
                let lines = [&message, "", "For more information, try '--help'."];
                run.assert_code(2).assert_stdout("").assert_stderr_lines(&lines);
                context.assert_unchanged(&before);
            }
        })
        .case("an_empty_variable_counts_as_unset", |context| {
            let invocation = context.invocation(&node_1("d", &[]));
            let invocation = invocation.variable("SOURCE_DATE_EPOCH", "");
            invocation.variable("KRABKA_FORMAT_FAIL_AFTER", "").run().assert_code(0);
        })
        .case("exit_code_3_is_a_directory_with_foreign_files", |context| {
            context.write("d/x", "");
            let message = "Log directory d is not empty, and has no meta.properties: it holds x, \
                which krabka-format did not write. Check the path. A new node needs an empty directory.";
            assert_refused(context, &node_1("d", &[]), 3, &[message]);
        })
        .case("exit_code_4_is_a_write_that_failed", |context| {
            let arguments = node_1("d", &[]);
            let run = context.invocation(&arguments).failing_after("bootstrap.json").run();
            let message = "injected failure after d/bootstrap.json (KRABKA_FORMAT_FAIL_AFTER)";
            run.assert_code(4)
                .assert_stderr_lines(&[message, NO_RETRY_AFTER_INJECTION]);
        })
        .case_in(
            &TABLE_FORMS,
            TABLE_REASON,
            "exit_code_4_is_an_invalid_voter_set",
            exit_code_4_is_an_invalid_voter_set,
        )
        .case("exit_code_5_is_an_invalid_feature_or_quorum_mode", |context| {
            for (flags, message) in [
                (["-f", "group.version=2"], "No feature:group.version with feature level 2"),
                (
                    ["-f", "kraft.version=1"],
                    "kraft.version=1 requires --standalone, --initial-controllers, or \
                     --no-initial-controllers",
                ),
            ] {
                let arguments = [&["--log-dir", "d", "--node-id", "1"], &flags[..]].concat();
                assert_refused(context, &arguments, 5, &[message]);
            }
        })
        .case("voters_are_accepted_as_kafka_accepts_them", |context| {
            // The list has a sign, leading zeros, an empty host, port 0, an
            // empty item, and a padded id.
            let voters = format!(" ,+3@:09093:{ID}==,04@h:0:4L6g3nShT-eMCtK--X86sw, ");
            let voters = voters.trim_start_matches(" ,");
            assert_succeeds_with_stderr(
                context,
                &["--log-dir", "d", "--node-id", "3", "-t", CLUSTER, "-I", voters, "--ignore=voter-without-port"],
                &[progress_line("dynamic metadata voter directory", "d"), summary_line(1, CLUSTER)],
                &[
                    "Note: --initial-controllers has voter 3 at localhost. Other machines cannot \
                     reach such an address. Unless all nodes run on one machine, use hosts that \
                     every node can resolve.",
                    "Warning: voter 4 of --initial-controllers has port 0. Use the port that its \
                     controller listens on.",
                ],
            );
            assert_eq!(context.meta_properties("d")["directory.id"], ID);
        })
}

fn sorted_progress(text: &str) -> Vec<&str> {
    let mut lines: Vec<&str> = text
        .lines()
        .filter(|line| line.starts_with("Formatting "))
        .collect();
    lines.sort_unstable();
    lines
}

/// Interrupts a run after each file that it writes, and checks which files exist then.
fn write_order_is_checkpoint_bootstrap_files_meta_properties(context: &Context) {
    let checkpoint = CHECKPOINT.rsplit('/').next().unwrap_or(CHECKPOINT);
    // The directories are created before anything is written.
    let mut expected_paths = vec!["d1", "d1/__cluster_metadata-0", "d2"];
    let checkpoint_path = format!("d1/{CHECKPOINT}");
    for (name, path) in [
        (checkpoint, checkpoint_path.as_str()),
        ("bootstrap.records.bin", "d1/bootstrap.records.bin"),
        ("bootstrap.json", "d1/bootstrap.json"),
        ("meta.properties.tmp", "d1/meta.properties.tmp"),
    ] {
        expected_paths.push(path);
        expected_paths.sort_unstable();
        // Each run clears the leftovers of the previous one.
        let arguments = node_1("d1,d2", &["-N", "-t", CLUSTER]);
        let run = context.invocation(&arguments).failing_after(name).run();
        let message = format!("injected failure after {path} (KRABKA_FORMAT_FAIL_AFTER)");
        run.assert_code(4)
            .assert_stdout_lines(&[progress_line("metadata directory", "d1")])
            .assert_stderr_lines(&[message.as_str(), NO_RETRY_AFTER_INJECTION]);
        assert_eq!(context.tree().paths(), expected_paths, "after {name}");
    }
}

/// Checks Kafka's messages about invalid voter sets, in the order of Kafka's checks.
fn exit_code_4_is_an_invalid_voter_set(context: &Context) {
    for (voters, message) in [
        ("", "No voters given."),
        (",", "No voters given."),
        ("1", "No @ found in dynamic voter string."),
        ("@h:1:x", "Invalid @ at beginning of dynamic voter string."),
        (
            "x@h:1:x",
            "Failed to parse node id in dynamic voter string.",
        ),
        (
            "\u{661}@h:1:x",
            "Failed to parse node id in dynamic voter string.",
        ),
        (
            "-1@h:1:x",
            "Invalid negative node id -1 in dynamic voter string.",
        ),
        ("1@", "No hostname found after node id."),
        (
            "1@[::1:1:x",
            "Hostname began with left bracket, but no right bracket was found.",
        ),
        ("1@h", "No colon following hostname could be found."),
        ("1@[::1]x:1:x", "Port section must start with a colon."),
        ("1@h:1", "No colon following port could be found."),
        ("1@h:x:x", "Failed to parse port in dynamic voter string."),
        ("1@h:65536:x", "Invalid port 65536 in dynamic voter string."),
        ("1@h:-1:x", "Invalid port -1 in dynamic voter string."),
        (
            "1@h:1:zz",
            "Failed to parse directory ID in dynamic voter string.",
        ),
        (
            "3@h:1:AQIDBAUGBwgJCgsMDQ4PEA,3@i:1:4L6g3nShT-eMCtK--X86sw",
            "Node id 3 was specified more than once.",
        ),
    ] {
        let joined = format!("--initial-controllers={voters}");
        for spelling in [&["-I", voters] as &[&str], &[&joined]] {
            let arguments = node_1("d", spelling);
            assert_refused(context, &arguments, 4, &[message]);
        }
    }
}
