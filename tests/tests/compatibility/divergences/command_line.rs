//! Tests the rows of docs/reference/kafka-compatibility.md about the node id, `--config` and
//! refused command lines.

use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    CLUSTER, TABLE_FORMS, TABLE_REASON, assert_succeeds, assert_usage_error, node_1, progress_line,
    summary_line,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("node_id_accepts_0_to_2147483647", |context| {
            for (name, given, written) in [
                ("d0", "0", "0"),
                ("dmax", "2147483647", "2147483647"),
                ("dplus", "+7", "7"),
            ] {
                assert_succeeds(
                    context,
                    &["--log-dir", name, "--node-id", given, "-t", CLUSTER],
                    &[
                        progress_line("metadata directory", name),
                        summary_line(1, CLUSTER),
                    ],
                );
                assert_eq!(context.meta_properties(name)["node.id"], written);
            }
        })
        .case_in(
            &TABLE_FORMS,
            TABLE_REASON,
            "node_id_that_is_negative_has_kafkas_message",
            |context| {
                for given in ["-1", "-2147483648", "-99999999999"] {
                    let message = format!(
                        "invalid value '{given}' for '--node-id <ID>': You must specify a valid \
                         non-negative node ID."
                    );
                    assert_node_id_refused(context, given, &message);
                }
            },
        )
        .case_in(
            &TABLE_FORMS,
            TABLE_REASON,
            "invalid_node_id_is_refused",
            |context| {
                // Java's Integer.parseInt accepts the digits of any script.
                for given in [
                    "",
                    "1 2",
                    "x",
                    "1.0",
                    "0x1",
                    "2147483648",
                    "99999999999",
                    "\u{661}",
                ] {
                    let message = format!(
                        "invalid value '{given}' for '--node-id <ID>': it must be a whole number \
                         from 0 to 2147483647"
                    );
                    assert_node_id_refused(context, given, &message);
                }
            },
        )
        .case("node_id_is_required", |context| {
            let before = context.tree();
            let run = context.run(&["--log-dir", "d"]);
            let message = "error: the following required arguments were not provided:\n  \
                --node-id <ID>\n\nUsage: krabka-format [OPTIONS] --log-dir <DIR> --node-id <ID>";
            run.assert_code(2)
                .assert_stdout("")
                .assert_stderr_contains(message);
            context.assert_unchanged(&before);
        })
        .case("config_is_not_supported_and_help_says_so", |context| {
            let before = context.tree();
            for flag in ["--config", "-c"] {
                let run = context.run(&node_1("d", &[flag, "server.properties"]));
                let message = format!("error: unexpected argument '{flag}' found\n");
                run.assert_code(2)
                    .assert_stdout("")
                    .assert_stderr_contains(&message);
            }
            let help = context.run(&["--help"]);
            help.assert_code(0)
                .assert_stderr("")
                .assert_stdout_contains("--config is not supported");
            for flag in [
                "--log-dir",
                "--metadata-log-dir",
                "--node-id",
                "--controller-listener",
                "--controller-listener-name",
                "--standalone",
                "--initial-controllers",
                "--no-initial-controllers",
                "--unstable-feature-versions-enable",
            ] {
                assert!(
                    help.stdout.lines().any(|line| describes_flag(line, flag)),
                    "{flag}\n{help}"
                );
            }
            context.assert_unchanged(&before);
        })
        .case("short_flags_of_kafka_are_accepted", |context| {
            let arguments = node_1(
                "d",
                &[
                    "-t",
                    CLUSTER,
                    "-r",
                    "4.0",
                    "-f",
                    "group.version=0",
                    "-N",
                    "-g",
                ],
            );
            assert_succeeds(
                context,
                &arguments,
                &[
                    "Formatting metadata directory d with metadata.version 4.0-IV3.",
                    &format!(
                        "Formatted 1 log directory with cluster id {CLUSTER} (2 seed records)."
                    ),
                ],
            );
        })
        .case(
            "shortened_flags_and_files_of_flags_are_refused",
            |context| {
                context.write("flags", "--ignore-formatted");
                let before = context.tree();
                for typed in ["--ignore", "@flags"] {
                    let run = context.run(&node_1("d", &[typed]));
                    run.assert_code(2).assert_stderr_contains(typed);
                    context.assert_unchanged(&before);
                }
            },
        )
        .case_in(
            &TABLE_FORMS,
            TABLE_REASON,
            "a_flag_that_is_given_twice_is_refused",
            |context| {
                for (flag, value) in [
                    ("--node-id <ID>", "1"),
                    ("--cluster-id <ID>", CLUSTER),
                    ("--directory-id <ID>", CLUSTER),
                    ("--release-version <RELEASE>", "4.0"),
                    ("--metadata-log-dir <DIR>", "d"),
                    ("--controller-listener <HOST:PORT>", "h:1"),
                    ("--controller-listener-name <NAME>", "C"),
                ] {
                    let name = flag.split(' ').next().unwrap_or(flag);
                    let before = context.tree();
                    let run = context.run(&node_1("d", &[name, value, name, value]));
                    let message =
                        format!("error: the argument '{flag}' cannot be used multiple times\n");
                    run.assert_code(2)
                        .assert_stdout("")
                        .assert_stderr_contains(&message);
                    context.assert_unchanged(&before);
                }
            },
        )
        .case_in(
            &TABLE_FORMS,
            TABLE_REASON,
            "quorum_modes_exclude_each_other",
            |context| {
                let voters = ["--initial-controllers", "1@h:1:4L6g3nShT-eMCtK--X86sw"];
                let standalone = ["--standalone", "--controller-listener", "h:1"];
                let none = ["--no-initial-controllers"];
                for (one, other) in [
                    (&voters[..], &standalone[..]),
                    (&standalone, &none),
                    (&none, &voters),
                ] {
                    let before = context.tree();
                    let arguments = [&["--log-dir", "d", "--node-id", "1"], one, other].concat();
                    let run = context.run(&arguments);
                    run.assert_code(2)
                        .assert_stdout("")
                        .assert_stderr_contains("cannot be used with");
                    context.assert_unchanged(&before);
                }
            },
        )
        .case("standalone_needs_a_controller_listener", |context| {
            let before = context.tree();
            let run = context.run(&node_1("d", &["--standalone"]));
            run.assert_code(2)
                .assert_stdout("")
                .assert_stderr_contains("  --controller-listener <HOST:PORT>\n");
            context.assert_unchanged(&before);
        })
}

#[track_caller]
fn assert_node_id_refused(context: &Context, given: &str, message: &str) {
    let joined = format!("--node-id={given}");
    for spelling in [&["--node-id", given] as &[&str], &[&joined]] {
        let arguments = [&["--log-dir", "d"], spelling].concat();
        assert_usage_error(context, &arguments, message);
    }
}

/// Returns whether a line of the help text describes this flag.
fn describes_flag(line: &str, flag: &str) -> bool {
    line.starts_with("  ") && line.split([' ', ',']).any(|word| word == flag)
}
