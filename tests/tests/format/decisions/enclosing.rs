//! A log directory inside a log directory of another node. The run formats only
//! the inner directory, so it prints a note and does not refuse.

use krabka_format_tests::forms::Run;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    CLUSTER, DIRECTORY, OTHER_CLUSTER, OTHER_DIRECTORY, assert_refused, create_link,
    node_arguments, progress_lines, properties, write_marker,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case(
            "formats_below_another_nodes_log_directory_with_a_note",
            |context| {
                for (log_directory, create, outer) in [
                    ("outer/new", "", "outer"),
                    ("outer/a/b/new", "", "outer"),
                    ("outer/c/d/new", "outer/c/d", "outer/c/d/../.."),
                    ("outer/empty", "outer/empty", "outer/empty/.."),
                    ("link/new", "", "link"),
                ] {
                    if context.dir().join("outer").exists() {
                        std::fs::remove_dir_all(context.dir().join("outer")).unwrap();
                    } else {
                        create_link(context, "outer", "link");
                    }
                    format_as_node_7(context, "outer");
                    context.create(create);
                    let dry_run = run(context, &[log_directory], &["--dry-run"]);
                    let run = run(context, &[log_directory], &[]);
                    for run in [dry_run, run] {
                        run.assert_code(0);
                        assert_eq!(
                            nesting_warnings(&run),
                            [nesting_warning(context, outer, NODE_7)],
                            "{run}"
                        );
                    }
                    let written = context.meta_properties(log_directory);
                    assert_eq!(written["node.id"], "1", "{log_directory}");
                    assert_eq!(context.meta_properties("outer")["node.id"], "7");
                }
            },
        )
        .case("names_each_enclosing_log_directory_once", |context| {
            format_as_node_7(context, "x");
            format_as_node_7(context, "y");
            let directories = ["x/a", "free", "x/b/c", "y/a", "y/b"];
            let run = run(context, &directories, &[]);
            run.assert_code(0);
            assert_eq!(progress_lines(&run).len(), directories.len(), "{run}");
            let expected = ["x", "y"].map(|outer| nesting_warning(context, outer, NODE_7));
            assert_eq!(nesting_warnings(&run), expected, "{run}");
        })
        .case("accepts_an_unreadable_enclosing_log_directory", |context| {
            write_marker(context, "x", "version=x\n");
            write_marker(context, "y", "");
            write_marker(context, "z", "version=0\nbroker.id=3\n");
            context.create("none/meta.properties");
            let run = run(context, &["x/a", "y/a", "z/a", "none/a"], &[]);
            run.assert_code(0);
            let unknown = "a node's log directory";
            let expected = [
                ("x", unknown),
                ("y", unknown),
                ("z", "a log directory of node 3"),
            ];
            let expected = expected.map(|(outer, node)| nesting_warning(context, outer, node));
            assert_eq!(nesting_warnings(&run), expected, "{run}");
        })
        .case("prints_no_note_if_nothing_is_formatted", |context| {
            format_as_node_7(context, "outer");
            write_marker(context, "outer/d", properties(CLUSTER, 1, DIRECTORY));
            let again = run(context, &["outer/d"], &["--ignore-formatted"]);
            again.assert_code(0);
            assert_eq!(nesting_warnings(&again), [""; 0], "{again}");
            context.write("outer/e/x", "");
            let run = assert_refused(context, &["outer/e"], &[], 3);
            assert_eq!(nesting_warnings(&run), [""; 0], "{run}");
        })
}

const NODE_7: &str = "a log directory of node 7";

/// Formats a log directory of another node.
fn format_as_node_7(context: &Context, dir: &str) {
    write_marker(context, dir, properties(OTHER_CLUSTER, 7, OTHER_DIRECTORY));
}

/// Runs the command line of [`node_arguments`]. In a foreign runtime, the directory of
/// the case is preopened.
fn run(context: &Context, log_directories: &[&str], extra: &[&str]) -> Run {
    let directory = context.dir();
    let name = directory.to_str().expect("it is UTF-8");
    context
        .invocation(&node_arguments(context, log_directories, extra))
        .preopened(directory, name)
        .run()
}

fn nesting_warnings(run: &Run) -> Vec<&str> {
    let lines = run.stderr.lines();
    lines.filter(|line| line.contains(" is inside ")).collect()
}

fn nesting_warning(context: &Context, outer: &str, node: &str) -> String {
    let path = context.path(outer);
    format!(
        "Warning: a directory to be formatted is inside {path}, {node}. A Kafka broker on {path} \
         does not start if a subdirectory is not a partition. A node on the new directory starts \
         empty: to keep the existing data, use {path} itself."
    )
}
