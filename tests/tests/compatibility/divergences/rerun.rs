//! Tests the rows of docs/reference/kafka-compatibility.md about interrupted runs (INV-2). A run is
//! interrupted after each file that it writes, and then the same command runs again.

use krabka_format_tests::forms::{Invocation, Run};
use krabka_format_tests::memory::{Content, Contents};
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tree::Tree;

use super::support::{ALL_FORMATTED, CLUSTER, ID, node_1, platform_notes};

/// The names of all files that a run writes, in the order of writing.
const WRITTEN_FILES: [&str; 5] = [
    "00000000000000000000-0000000000.checkpoint",
    "bootstrap.records.bin",
    "bootstrap.json",
    "meta.properties.tmp",
    MARKER,
];

/// The file that is renamed into place, last of all.
const MARKER: &str = "meta.properties";

const STATIC: &[&str] = &["--directory-id", ID];
const STANDALONE: &[&str] = &[
    "--directory-id",
    ID,
    "-s",
    "--controller-listener",
    "h:9093",
];
const INITIAL: &[&str] = &[
    "-I",
    "1@h:9093:AQIDBAUGBwgJCgsMDQ4PEA,2@i:9093:Rida5LSZTc6cU44xMaLsmQ",
];
const JOINING: &[&str] = &["--directory-id", ID, "-N"];

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for (directories, count) in [("one_directory", 1), ("three_directories", 3)] {
        for (quorum, mode) in [
            ("of_a_static_quorum", STATIC),
            ("of_standalone", STANDALONE),
            ("of_initial_controllers", INITIAL),
            ("without_initial_controllers", JOINING),
        ] {
            let name = format!("rerun_finishes_{directories}_{quorum}");
            suite = suite.case(&name, move |context| {
                assert_rerun_finishes(context, mode, count);
            });
        }
    }
    suite
        .case(
            "rerun_in_another_mode_leaves_nothing_of_the_first_run",
            |context| {
                let first = command(context, "again", STANDALONE, 1);
                first
                    .failing_after("meta.properties.tmp")
                    .run()
                    .assert_code(4);
                command(context, "again", STATIC, 1).run().assert_code(0);
                command(context, "undisturbed", STATIC, 1)
                    .run()
                    .assert_code(0);
                assert_eq!(contents(context, "again"), contents(context, "undisturbed"));
            },
        )
        .case("rerun_over_a_foreign_file_removes_nothing", |context| {
            let run = command(context, "set", STANDALONE, 3)
                .failing_after("bootstrap.json")
                .run();
            run.assert_code(4);
            context.write("set/d1/notes.txt", "precious");
            let before = context.tree();
            let message = "Log directory set/d1 is not empty, and has no meta.properties: it holds \
                notes.txt, which krabka-format did not write. Check the path. A new node \
                needs an empty directory.";
            command(context, "set", STANDALONE, 3)
                .run()
                .assert_code(3)
                .assert_stderr_lines(&[message]);
            context.assert_unchanged(&before);
        })
        .case(
            "rerun_without_a_cluster_id_keeps_the_published_one",
            |context| {
                let arguments = node_1("d1,d2,d3", &[]);
                let run = context
                    .invocation(&arguments)
                    .failing_after("meta.properties")
                    .run();
                run.assert_code(4);
                let id = context.meta_properties("d2")["cluster.id"].clone();
                context.run(&arguments).assert_code(0);
                for name in ["d1", "d2", "d3"] {
                    assert_eq!(context.meta_properties(name)["cluster.id"], id, "{name}");
                }
            },
        )
        .case(
            "rerun_with_an_added_directory_finishes_the_whole_set",
            |context| {
                let arguments = node_1("d1,d2,d3", &[]);
                let run = context
                    .invocation(&arguments)
                    .failing_after("meta.properties")
                    .run();
                run.assert_code(4);
                let cluster_id = context.meta_properties("d2")["cluster.id"].clone();
                // The interrupted run did not know d4. The metadata log
                // directory shows that the set is unfinished.
                let run = context.run(&node_1("d1,d2,d3,d4", &[]));
                run.assert_code(0);
                for directory in ["d1", "d2", "d3", "d4"] {
                    let stored = &context.meta_properties(directory)["cluster.id"];
                    assert_eq!(*stored, cluster_id, "{directory}");
                }
            },
        )
}

/// Returns the command that formats `count` directories below `parent`. The
/// time and the ids are fixed, except the ids of data directories.
fn command(context: &Context, parent: &str, mode: &[&str], count: usize) -> Invocation {
    context.create(parent);
    let log_dirs: Vec<String> = (1..=count)
        .map(|number| format!("{parent}/d{number}"))
        .collect();
    let log_dirs = log_dirs.join(",");
    let common = node_1(&log_dirs, &["--cluster-id", CLUSTER]);
    context
        .invocation(&[&common[..], mode].concat())
        .at(1_796_021_602)
}

/// Interrupts a format of `count` directories after each file in turn. Asserts that a rerun leaves
/// the same files as an uninterrupted run.
fn assert_rerun_finishes(context: &Context, mode: &[&str], count: usize) {
    let baseline = command(context, "undisturbed", mode, count).run();
    baseline.assert_code(0);
    let expected = contents(context, "undisturbed");
    let is_written = |name: &&str| {
        let published = name.trim_end_matches(".tmp");
        expected
            .keys()
            .any(|path| path.ends_with(&format!("/{published}")))
    };
    let names: Vec<&str> = WRITTEN_FILES.into_iter().filter(is_written).collect();
    assert_eq!(names.len(), if mode == STATIC { 4 } else { 5 }, "{names:?}");
    for name in names {
        let command = command(context, name, mode, count);
        let interrupted = command.clone().failing_after(name).run();
        interrupted
            .assert_code(4)
            .assert_stderr_contains("injected failure after ");
        if name == MARKER && count == 1 {
            // Publishing was the last step.
            assert_eq!(contents(context, name), expected);
            assert_nothing_left_to_do(context, &command);
            continue;
        }
        assert_ne!(contents(context, name), expected, "nothing was left to do");
        assert_finished(context, &command.run(), &baseline, name);
        assert_eq!(contents(context, name), expected, "after {name}");
    }
}

/// Asserts the output of the second run. It equals the output of an undisturbed
/// run, unless the first run had published a directory.
#[track_caller]
fn assert_finished(context: &Context, rerun: &Run, baseline: &Run, name: &str) {
    rerun
        .assert_code(0)
        .assert_stderr_lines(&platform_notes(context.form()));
    if name != MARKER {
        rerun.assert_stdout(&baseline.stdout.replace("undisturbed/", &format!("{name}/")));
    }
}

/// Asserts that the same command now refuses the formatted directory, and that
/// it succeeds with `--ignore-formatted`.
fn assert_nothing_left_to_do(context: &Context, command: &Invocation) {
    let before = context.tree();
    let refusal = command.run();
    refusal.assert_code(3).assert_stdout("").assert_stderr_lines(&[
        "Log directory meta.properties/d1 is already formatted. Use --ignore-formatted to ignore \
         this directory and format the others.",
    ]);
    let ignoring = command.clone().argument("--ignore-formatted").run();
    ignoring
        .assert_code(0)
        .assert_stderr_lines(&platform_notes(context.form()))
        .assert_stdout_lines(&[
            "Log directory meta.properties/d1 is already formatted. Leaving it as it is.",
            ALL_FORMATTED,
        ]);
    context.assert_unchanged(&before);
}

/// Returns the contents below `parent`, without generated directory ids.
fn contents(context: &Context, parent: &str) -> Contents {
    let mut contents = Tree::capture(&context.dir().join(parent)).contents();
    for (path, content) in &mut contents {
        if path.ends_with("meta.properties")
            && let Content::File(bytes) = content
        {
            let text = String::from_utf8_lossy(bytes).into_owned();
            *bytes = without_generated_id(&text).into_bytes();
        }
    }
    contents
}

fn without_generated_id(text: &str) -> String {
    let given = format!("directory.id={ID}");
    let is_kept = |line: &&str| !line.starts_with("directory.id=") || *line == given;
    let lines: Vec<&str> = text.lines().filter(is_kept).collect();
    lines.join("\n")
}
