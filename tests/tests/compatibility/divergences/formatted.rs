//! Tests the rows of docs/reference/kafka-compatibility.md about log directories that are already
//! formatted.

use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    ALL_FORMATTED, CLUSTER, ID, assert_refused, assert_succeeds, node_1, progress_line,
    summary_line,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("already_formatted_is_refused", |context| {
            format(context, "d1,d2");
            context.create("empty");
            for (log_dirs, first) in
                [("d1", "d1"), ("d1,d2", "d1"), ("new,d2,d1", "d2"), ("empty,d2", "d2"), ("d1,empty", "d1")]
            {
                let message = format!(
                    "Log directory {first} is already formatted. Use --ignore-formatted to ignore \
                     this directory and format the others."
                );
                let arguments = node_1(log_dirs, &["--cluster-id", CLUSTER]);
                assert_refused(context, &arguments, 3, &[message]);
            }
        })
        .case("ignore_formatted_formats_the_others", ignore_formatted_formats_the_others)
        .case("ignore_formatted_over_formatted_directories_changes_nothing", |context| {
            format(context, "d1,d2");
            let before = context.tree();
            for flag in ["--ignore-formatted", "-g"] {
                assert_succeeds(
                    context,
                    &node_1("d1,d2", &[flag]),
                    &[skipped_line("d1"), skipped_line("d2"), ALL_FORMATTED.to_owned()],
                );
            }
            context.assert_unchanged(&before);
        })
        .case("cluster_id_that_disagrees_is_refused", |context| {
            format(context, "d1,d2");
            write_meta_properties(context, "other", ID, 1);
            let message = |name, expected, read| {
                format!("Invalid cluster.id in: {name}/meta.properties. Expected {expected}, but read {read}")
            };
            for flags in [&[] as &[&str], &["-g"]] {
                let given = node_1("new,d2,d1", &["-t", ID]);
                let expected = message("d1", ID, CLUSTER);
                assert_refused(context, &[&given, flags].concat(), 3, &[expected]);
                // Without `--cluster-id`, the formatter sorts the formatted directories by path,
                // and expects the cluster id of the first one.
                let arguments = node_1("other,new,d1", &[]);
                let expected = message("other", CLUSTER, ID);
                assert_refused(context, &[&arguments, flags].concat(), 3, &[expected]);
            }
        })
        .case("cluster_id_that_disagrees_is_shown_as_it_is_stored", |context| {
            write_meta_properties(context, "d", "AQIDBAUGBwgJCgsMDQ4PEB", 1);
            let message = format!(
                "Invalid cluster.id in: d/meta.properties. Expected {CLUSTER}, but read \
                 AQIDBAUGBwgJCgsMDQ4PEB"
            );
            assert_refused(context, &node_1("d", &["-t", CLUSTER]), 3, &[message]);
        })
        .case("node_id_that_disagrees_is_refused", |context| {
            write_meta_properties(context, "d1", CLUSTER, 1);
            write_meta_properties(context, "d2", CLUSTER, 7);
            write_meta_properties(context, "d3", CLUSTER, -3);
            let message = |stored: i32, given: &str, name: &str| {
                format!(
                    "Stored node id {stored} doesn't match previous node id {given} in \
                     {name}/meta.properties. If you moved your data, make sure your configured \
                     node id matches. If you intend to create a new node, you should remove all \
                     data in your data directories."
                )
            };
            for flags in [&[] as &[&str], &["--ignore-formatted"]] {
                for (log_dirs, given, stored, name) in
                    [("new,d1", "2", 1, "d1"), ("d2,d1", "1", 7, "d2"), ("d3", "3", -3, "d3")]
                {
                    let arguments = ["--log-dir", log_dirs, "--node-id", given];
                    let expected = message(stored, given, name);
                    assert_refused(context, &[&arguments, flags].concat(), 3, &[expected]);
                }
            }
        })
        .case("disagreement_is_reported_before_already_formatted", |context| {
            // For each directory, the cluster id is checked before the node id.
            write_meta_properties(context, "d", ID, 7);
            let message =
                format!("Invalid cluster.id in: d/meta.properties. Expected {CLUSTER}, but read {ID}");
            assert_refused(context, &node_1("d", &["-t", CLUSTER]), 3, &[message]);
        })
}

fn format(context: &Context, log_dirs: &str) {
    let arguments = node_1(log_dirs, &["--cluster-id", CLUSTER]);
    context.run(&arguments).assert_code(0);
}

fn write_meta_properties(context: &Context, name: &str, cluster_id: &str, node_id: i32) {
    let text = format!("cluster.id={cluster_id}\nnode.id={node_id}\nversion=1\n");
    context.write(&format!("{name}/meta.properties"), text);
}

fn skipped_line(path: &str) -> String {
    format!("Log directory {path} is already formatted. Leaving it as it is.")
}

/// Checks a set in which one directory is already formatted. Then runs the same command again.
fn ignore_formatted_formats_the_others(context: &Context) {
    format(context, "d2");
    let before = context.tree();
    let arguments = node_1("d1,d2,d3", &["--ignore-formatted"]);
    assert_succeeds(
        context,
        &arguments,
        &[
            skipped_line("d2"),
            progress_line("metadata directory", "d1"),
            progress_line("data directory", "d3"),
            summary_line(2, CLUSTER),
        ],
    );
    let after = context.tree();
    let changed = before.differences(&after);
    assert!(!changed.contains(" d2"), "{changed}");
    assert_succeeds(
        context,
        &arguments,
        &[
            skipped_line("d1"),
            skipped_line("d2"),
            skipped_line("d3"),
            ALL_FORMATTED.to_owned(),
        ],
    );
    context.assert_unchanged(&after);

    // No seed records are counted if the metadata log directory is already formatted.
    assert_succeeds(
        context,
        &node_1("d1,d4", &["-g"]),
        &[
            skipped_line("d1"),
            progress_line("data directory", "d4"),
            format!("Formatted 1 log directory with cluster id {CLUSTER}."),
        ],
    );
}
