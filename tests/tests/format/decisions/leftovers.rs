//! Files with the names that the formatter uses. Either an unfinished run wrote
//! these files, or they are foreign.

use std::fs::{self, File};
use std::os::unix::fs::MetadataExt as _;

use krabka_format_tests::golden;
use krabka_format_tests::suite::Suite;

use super::support::{
    CHECKPOINT, CLUSTER, DIRECTORY, OTHER_DIRECTORY, assert_refused, error_lines, progress_lines,
    properties, run, write_file, write_marker,
};

/// The names of the files that an unfinished run leaves. Each has a golden file with its content,
/// which krabka 1.x or Apache Kafka wrote.
const LEFTOVERS: [(&str, &str); 4] = [
    ("bootstrap.json", "krabka-1.x/bootstrap-mv30.json"),
    (
        "bootstrap.records.bin",
        "krabka-1.x/bootstrap-mv30.records.bin",
    ),
    (
        "meta.properties.tmp",
        "kafka-4.4-trunk/standalone/d1/meta.properties",
    ),
    (
        CHECKPOINT,
        "kafka-4.4-trunk/standalone/d1/__cluster_metadata-0/\
         00000000000000000000-0000000000.checkpoint",
    ),
];

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case("keeps_an_emptied_metadata_log_if_it_needs_one", |context| {
            context.create("m/__cluster_metadata-0");
            let log = context.dir().join("m/__cluster_metadata-0");
            // The open handle keeps the file system from reusing the inode.
            let before = File::open(&log).unwrap();
            run(context, &["m"], &["--no-initial-controllers"]).assert_code(0);
            let after = fs::metadata(&log).unwrap();
            assert_eq!(before.metadata().unwrap().ino(), after.ino());

            context.create("static/__cluster_metadata-0");
            run(context, &["static"], &[]).assert_code(0);
            assert!(!context.dir().join("static/__cluster_metadata-0").exists());
        })
        .case("clears_partial_files_of_a_crashed_run", |context| {
            let mut directories = vec!["m".to_owned()];
            for (number, (name, golden_path)) in LEFTOVERS.iter().enumerate() {
                let complete = golden::bytes(golden_path);
                for length in [0, 1, 3, 20, complete.len() / 2, complete.len()] {
                    let mut partial = complete[..length].to_vec();
                    for padding in ["nothing", "zeros"] {
                        let directory = format!("{number}-{length}-{padding}");
                        write_file(context, &directory, name, &partial);
                        directories.push(directory);
                        partial.resize(complete.len(), 0);
                    }
                }
            }
            let directories: Vec<&str> = directories.iter().map(String::as_str).collect();
            let run = run(context, &directories, &[]);
            run.assert_code(0);
            assert_eq!(progress_lines(&run).len(), directories.len(), "{run}");
            let tree = context.tree();
            let files = tree.paths().into_iter();
            let inside = files.filter(|path| path.contains('/') && !path.starts_with("m/"));
            let markers = directories[1..].iter();
            let mut markers: Vec<String> = markers
                .map(|name| format!("{name}/meta.properties"))
                .collect();
            markers.sort();
            assert_eq!(inside.collect::<Vec<_>>(), markers, "{run}");
        })
        .case("refuses_a_foreign_file_with_a_name_of_the_formatter", |context| {
            let client_config = "{\n  \"servers\": [\"kafka-1:9092\", \"kafka-2:9092\"]\n}\n";
            for (number, (name, content)) in [
                ("bootstrap.json", client_config),
                ("bootstrap.json", "{}"),
                ("bootstrap.records.bin", "PK\u{3}\u{4}"),
                ("meta.properties.tmp", "node.id=1\nversion=1\n"),
                (CHECKPOINT, "checked on Monday\n"),
            ]
            .into_iter()
            .enumerate()
            {
                let directory = number.to_string();
                write_file(context, &directory, name, content);
                for set in [&[directory.as_str()][..], &["m", &directory]] {
                    let run = assert_refused(context, set, &["--no-initial-controllers"], 3);
                    let path = context.path(&directory);
                    let expected = format!(
                        "Log directory {path} is not empty, and has no meta.properties: it holds \
                         {name}, which krabka-format did not write. Check the path. A new node \
                         needs an empty directory."
                    );
                    assert_eq!(error_lines(&run), [expected], "{run}");
                }
            }
        })
        // Two concurrent runs can leave a `meta.properties.tmp` in a formatted directory. A later
        // run removes the file if it finishes an interrupted job.
        .case(
            "finishing_a_job_clears_leftovers_in_formatted_directories",
            |context| {
                let temporary = "meta.properties.tmp";
                write_marker(context, "e", properties(CLUSTER, 1, DIRECTORY));
                write_marker(context, "f", properties(CLUSTER, 1, OTHER_DIRECTORY));
                write_file(
                    context,
                    "e",
                    temporary,
                    "#\n#Mon Nov 30 06:10:30 UTC 2026\n",
                );
                write_file(context, "f", temporary, "mine");
                // INV-5: if all directories are formatted, a run changes nothing.
                let before = context.tree();
                run(context, &["e", "f"], &["--ignore-formatted"]).assert_code(0);
                context.assert_unchanged(&before);
                write_file(context, "d", "bootstrap.json", "{");
                let run = run(context, &["d", "e", "f"], &[]);
                run.assert_code(0);
                let tree = context.tree();
                assert_eq!(tree.bytes("e/meta.properties.tmp"), None, "{run}");
                assert_eq!(tree.bytes("f/meta.properties.tmp"), Some(&b"mine"[..]));
            },
        )
        .case("keeps_the_leftovers_beside_a_foreign_file", |context| {
            write_file(context, "d", "bootstrap.json", "{\n  \"version\": 1,\n");
            write_file(context, "d", "bootstrap.records.bin", "mine");
            let run = assert_refused(context, &["d"], &[], 3);
            run.assert_stderr_contains("it holds bootstrap.records.bin,");
        })
}
