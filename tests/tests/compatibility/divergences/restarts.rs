//! Tests the rows of docs/reference/kafka-compatibility.md about setups that Apache Kafka accepts:
//! nested directories, a symlinked `meta.properties`, and a release newer than the known ones.

use krabka_format_tests::forms::Run;
use krabka_format_tests::golden::shell;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{ALL_FORMATTED, CLUSTER};

const INSIDE_METADATA: &str = "-r 4.1 --metadata-log-dir m --log-dir m/in";

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case(
            "log_directories_inside_only_a_metadata_log_directory_are_formatted",
            |context| {
                assert_formats_inside(context);
            },
        )
        .case(
            "log_directories_inside_an_empty_one_are_formatted",
            |context| {
                context.create("m");
                assert_formats_inside(context);
            },
        )
        .case("a_nested_log_directory_may_exist_already", |context| {
            context.create("m/in");
            assert_formats_inside(context);
        })
        .case(
            "log_directories_inside_those_of_a_broker_are_refused",
            |context| {
                let before = context.tree();
                for flags in [
                    "--log-dir m,m/in",
                    "--metadata-log-dir m --log-dir m/,m/in",
                    "--metadata-log-dir m/in --log-dir m",
                    "--metadata-log-dir m --log-dir m/in,m/in/deeper",
                ] {
                    let run = format_for_kafka(context, &format!("-g -r 4.1 {flags}"));
                    run.assert_code(3)
                        .assert_stderr_contains("is inside log directory");
                    context.assert_unchanged(&before);
                }
            },
        )
        .case("nesting_allows_no_foreign_entry", |context| {
            context.create("m/other");
            let run = format_for_kafka(context, INSIDE_METADATA);
            run.assert_code(3).assert_stderr_contains("it holds other");
        })
        .case(
            "nested_directories_are_accepted_if_already_formatted",
            |context| {
                format_for_kafka(context, "-r 4.1 --log-dir d").assert_code(0);
                let inner = "-r 4.1 --log-dir d/m --ignore inside-log-directory";
                format_for_kafka(context, inner).assert_code(0);
                assert_restarts(context, "-r 4.1 --metadata-log-dir d/m --log-dir d");
            },
        )
        .case("kafka_disks_keep_a_linked_marker", |context| {
            format_for_kafka(context, "-r 4.1 --log-dir a").assert_code(0);
            shell(
                "mv a/meta.properties marker; ln -s ../marker a/meta.properties",
                context.dir(),
            );
            assert_restarts(context, "-r 4.1 --log-dir a")
                .assert_stderr_contains("its ids are not checked");
            format_for_kafka(context, "-g -r 4.1 --log-dir a,b").assert_code(3);
        })
        .case("kafka_disks_restart_with_a_later_release", |context| {
            let before = context.tree();
            let run = format_for_kafka(context, "-g -r 4.99 --log-dir a");
            run.assert_code(5).assert_stderr_contains("4.4-IV2");
            context.assert_unchanged(&before);
            format_for_kafka(context, "-r 4.1 --log-dir a").assert_code(0);
            for release in ["4.99", "4.10.1", "5.0-IV1", "2.8"] {
                assert_restarts(context, &format!("-r {release} --log-dir a"))
                    .assert_stderr_contains("An empty one would be refused.");
            }
        })
}

fn format_for_kafka(context: &Context, flags: &str) -> Run {
    let mut arguments = vec!["--kafka-version=4.4.0", "--node-id", "1", "-t", CLUSTER];
    arguments.extend(flags.split(' '));
    context.run(&arguments)
}

#[track_caller]
fn assert_restarts(context: &Context, flags: &str) -> Run {
    let before = context.tree();
    let run = format_for_kafka(context, &format!("-g {flags}"));
    run.assert_code(0).assert_stdout_contains(ALL_FORMATTED);
    context.assert_unchanged(&before);
    run
}

fn assert_formats_inside(context: &Context) {
    format_for_kafka(context, INSIDE_METADATA).assert_code(0);
    for directory in ["m", "m/in"] {
        assert_eq!(context.meta_properties(directory)["cluster.id"], CLUSTER);
    }
    assert_restarts(context, INSIDE_METADATA);
    context.run(&["info", "m", "m/in"]).assert_code(0);
}
