//! Tests that this version accepts the log directories that earlier releases wrote, and the command
//! lines that wrote them.

use krabka_format_tests::command_line::run_line;
use krabka_format_tests::forms::Form;
use krabka_format_tests::golden::{shell, unpack};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use serde_json::{Value, json};

/// Each archive in `tests/data/released`, with the number of formats in its `runs.tsv`.
const ARCHIVES: [(&str, usize); 12] = [
    ("directories", 13),
    ("838b5b4f", 8),
    ("e6c78285", 8),
    ("c13163f3", 8),
    ("e69b76dc", 9),
    ("bb833c8b", 11),
    ("37354a14", 12),
    ("ccbd76de", 13),
    ("7e4ab0f9", 13),
    ("be153bcb", 13),
    ("282a5efc", 13),
    ("fd37b789", 13),
];

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for (archive, run_count) in ARCHIVES {
        suite = suite.case(&format!("accepts_released_{archive}"), move |context| {
            assert_archive_is_accepted(context, &format!("released/{archive}.tar.gz"), run_count);
        });
    }
    suite
        .case_in(
            &[Form::Native],
            "only this form repairs",
            "released_repair_of_c13163f3_is_finished",
            |context| assert_stray_repair(context, "interrupted", &["repaired", "done-before"]),
        )
        .case_in(
            &[Form::Native],
            "only this form repairs",
            "released_repair_of_c13163f3_was_done_before",
            |context| assert_stray_repair(context, "finished", &["done-before"]),
        )
        .case_in(
            &[Form::Native],
            "only this form repairs",
            "released_repairs_of_partitions_are_finished",
            |context| {
                assert_partition_repairs(context, "interrupted", &["repaired", "done-before"]);
            },
        )
        .case_in(
            &[Form::Native],
            "only this form repairs",
            "released_repairs_of_partitions_were_done_before",
            |context| assert_partition_repairs(context, "finished", &["done-before"]),
        )
}

fn assert_partition_repairs(context: &Context, state: &str, results: &[&str]) {
    for release in [
        "e69b76dc", "bb833c8b", "37354a14", "ccbd76de", "7e4ab0f9", "be153bcb", "282a5efc",
        "fd37b789",
    ] {
        assert_partition_repair(context, release, state, results);
        shell("rm -rf ./*", context.dir());
    }
}

/// Runs the saved command once for each result. It moves a directory `notes` out of two log
/// directories.
fn assert_stray_repair(context: &Context, state: &str, results: &[&str]) {
    unpack("released/c13163f3.tar.gz", context.dir());
    shell(&format!("mv c13163f3-repair/{state}/* ."), context.dir());
    let read = |path: &str| std::fs::read_to_string(context.path(path)).expect(path);
    for result in results {
        run_saved_repair(context, result);
        for (directory, file) in [("d1", "a"), ("d2", "b")] {
            let moved = format!("{directory}/__cluster_metadata-0.aside-stray/a6351aa3/moved");
            assert_eq!(read(&format!("{moved}/notes/{file}")), format!("{file}\n"));
            assert!(!context.dir().join(directory).join("notes").exists());
        }
    }
}

/// Runs the saved command once for each result. It renames two partition directories, and must
/// leave the same files as the release did, apart from the undo script.
fn assert_partition_repair(context: &Context, release: &str, state: &str, results: &[&str]) {
    unpack(&format!("released/{release}.tar.gz"), context.dir());
    shell(
        &format!("cp -a {release}-repair/{state}/* ."),
        context.dir(),
    );
    for result in results {
        run_saved_repair(context, result);
        for directory in ["d1", "d2"] {
            let compare = format!(
                "diff -r -x undo.sh -x partial-1 {release}-repair/finished/{directory} {directory}"
            );
            shell(&compare, context.dir());
        }
    }
}

fn run_saved_repair(context: &Context, expected_result: &str) {
    let command = std::fs::read_to_string(context.path("command")).unwrap();
    let words: Vec<&str> = command
        .split_whitespace()
        .skip(1)
        .chain(["--json"])
        .collect();
    let run = context
        .invocation(&words)
        .preopened(context.dir(), ".")
        .run();
    let report: Value = serde_json::from_str(&run.assert_code(0).stdout).expect("JSON");
    assert_valid("repair", &report);
    assert_eq!(report["result"], expected_result);
}

fn assert_archive_is_accepted(context: &Context, archive: &str, run_count: usize) {
    unpack(archive, context.dir());
    // Kits and repairs have their own tests, and their preallocated indexes are too large for
    // `Context::tree`.
    shell("rm -rf ./*-kit ./*-repair", context.dir());
    let runs = std::fs::read_to_string(context.path("runs.tsv")).unwrap();
    assert_eq!(runs.lines().count(), run_count);
    for row in runs.lines() {
        let (name, line) = row.split_once('\t').expect("two columns");
        // The changelog's upgrade step for a flag that no longer exists.
        let line = line.replace("--kafka-layout", "--kafka-version=4.4.0");
        assert_node_is_accepted(context, name, &line.replace(name, &format!("@/{name}")));
    }
}

/// Asserts that a rerun of the command `line`, `info` and `dump` read the node and change nothing.
fn assert_node_is_accepted(context: &Context, name: &str, line: &str) {
    let run_json = |schema, line: &str, exit| {
        let run = run_line(context, &format!("{line} --json"));
        let value: Value = serde_json::from_str(&run.assert_code(exit).stdout).expect("JSON");
        assert_valid(schema, &value);
        value
    };
    let directories = format!("@/{name}/a @/{name}/b");
    if name.ends_with("interrupted") {
        run_json("info", &format!("info {directories}"), 1);
        assert_eq!(run_json("report", line, 0)["result"], "formatted");
    }
    let before = context.tree();

    // A lost user, password or voter would cause an additional note.
    let report = run_json("report", &format!("{line} -g"), 0);
    assert_eq!(report["result"], "unchanged", "{name}");
    let notes = report["notes"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|note| &note["code"]);
    // Only the oldest release wrote the SCRAM keys for all users to read.
    let may_expose_keys = name.starts_with("dbacac2-");
    let notes: Vec<_> = notes
        .filter(|code| *code != "directories-not-synced")
        .filter(|code| !may_expose_keys || *code != "credentials-exposed")
        .collect();
    // These releases wrote no `VotersRecord` for a controller that joins in krabka's layout.
    let is_old_joiner = ["dbacac2-joiner", "7f3c32c-joiner"].contains(&name);
    assert_eq!(
        notes,
        Vec::from_iter(is_old_joiner.then_some("voters-record-missing")),
        "{name}"
    );

    let info = run_json("info", &format!("info {directories}"), 0);
    let words = line.split([' ', '=']);
    let cluster = words.skip_while(|word| *word != "--cluster-id").nth(1);
    let cluster = cluster.expect("the line has a cluster id");
    assert_eq!(info["directories"][1]["clusterId"], cluster, "{name}");
    assert_eq!(info["metadata"]["users"], json!(["ops (SCRAM-SHA-256)"]));
    let host = &info["metadata"]["voters"][0]["endpoint"]["host"];
    assert_eq!(host == "c1", line.contains("c1:9093"), "{name}");

    run_json("verify", &format!("dump --verify {directories}"), 0);
    run_line(context, &format!("dump @/{name}/a"))
        .assert_code(0)
        .assert_stdout_contains("\"ops\"");
    context.assert_unchanged(&before);
}
