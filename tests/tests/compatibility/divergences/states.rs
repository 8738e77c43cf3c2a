//! Tests the rows of docs/reference/kafka-compatibility.md about log directories that are
//! unreadable or foreign.

use std::os::unix::fs::symlink;

use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    CLUSTER, assert_refused, assert_succeeds, assert_succeeds_with_stderr, node_1, progress_line,
    summary_line,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case(
            "unreadable_metadata_log_directory_is_refused",
            unreadable_metadata_log_directory_is_refused,
        )
        .case("unreadable_data_directory_is_left_out", |context| {
            create_unreadable_directories(context);
            assert_succeeds_with_stderr(
                context,
                &[
                    "--log-dir",
                    "text,d1,folder,file,d2",
                    "--metadata-log-dir",
                    "m",
                    "--node-id",
                    "1",
                    "-t",
                    CLUSTER,
                ],
                &[
                    ignored_line("text"),
                    ignored_line("folder"),
                    ignored_line("file"),
                    progress_line("metadata directory", "m"),
                    progress_line("data directory", "d1"),
                    progress_line("data directory", "d2"),
                    summary_line(3, CLUSTER),
                ],
                &[INVALID_VERSION, NOT_A_FILE, NOT_A_DIRECTORY],
            );
        })
        .case("unreadable_data_directory_is_not_changed", |context| {
            context.write("d/meta.properties", "x");
            context.write("d/bootstrap.json", "left");
            let before = context.tree();
            let run = context.run(&[
                "--log-dir",
                "d",
                "--metadata-log-dir",
                "m",
                "--node-id",
                "1",
            ]);
            run.assert_code(0);
            let after = context.tree();
            for path in ["d", "d/meta.properties", "d/bootstrap.json"] {
                let differences = before.differences(&after);
                assert!(
                    !differences.contains(&format!("~ {path} ")),
                    "{differences}"
                );
            }
            assert_eq!(
                after
                    .paths()
                    .iter()
                    .filter(|path| path.starts_with("d/"))
                    .count(),
                2
            );
        })
        .case("a_file_of_the_other_layout_is_explained", |context| {
            context.write("d/bootstrap.checkpoint", "");
            let run = context.run(&node_1("d", &[]));
            run.assert_code(3).assert_stderr_contains(
                "it holds bootstrap.checkpoint. If an interrupted format left this file",
            );
        })
        .case("foreign_files_are_refused_and_named", |context| {
            for (name, entries, listing) in [
                ("one", &["notes.txt"] as &[&str], "notes.txt"),
                ("folder", &["notes/monday"], "notes"),
                ("five", &["e", "d", "c", "b", "a"], "a, b, c, d, e"),
                (
                    "six",
                    &["f", "e", "d", "c", "b", "a"],
                    "a, b, c, d, e and more",
                ),
                ("hidden", &[".notes"], ".notes"),
                (
                    "log",
                    &["__cluster_metadata-0/notes"],
                    "__cluster_metadata-0/notes",
                ),
                (
                    "mixed",
                    &["bootstrap.json", "meta.properties.tmp", "x"],
                    "x",
                ),
            ] {
                for entry in entries {
                    context.write(&format!("{name}/{entry}"), "");
                }
                assert_refused(
                    context,
                    &node_1(name, &[]),
                    3,
                    &[foreign_message(name, listing)],
                );
                // The directory is also refused as a data directory, and the metadata log directory
                // is not formatted then.
                let arguments = [
                    "--log-dir",
                    name,
                    "--metadata-log-dir",
                    "m",
                    "--node-id",
                    "1",
                    "-g",
                ];
                assert_refused(context, &arguments, 3, &[foreign_message(name, listing)]);
            }
        })
        .case(
            "foreign_files_of_a_mounted_volume_are_explained",
            |context| {
                context.create("d/lost+found");
                let message = foreign_message("d", "lost+found")
                    + " lost+found marks it as the root of a mounted volume: use a sub-directory \
                   of it.";
                assert_refused(context, &node_1("d", &[]), 3, &[message]);
            },
        )
        .case("foreign_files_include_links_of_any_name", |context| {
            for name in ["meta.properties", "bootstrap.json", "__cluster_metadata-0"] {
                let directory = format!("at-{name}");
                context.create(&directory);
                symlink("/nowhere", context.dir().join(&directory).join(name)).unwrap();
                let arguments = node_1(&directory, &[]);
                let message = match name {
                    "meta.properties" => format!(
                        "Log directory {directory} has a meta.properties that is a symlink, which \
                         is not followed. Replace it with the file itself."
                    ),
                    _ => foreign_message(&directory, name),
                };
                assert_refused(context, &arguments, 3, &[message]);
            }
        })
        .case("files_of_an_interrupted_run_are_not_foreign", |context| {
            for (entry, torn) in [
                ("bootstrap.json", "{\n  \"version\": 1,"),
                ("bootstrap.records.bin", "\0\0\u{1e}\0"),
                ("meta.properties.tmp", "#\n#Mon Nov 30 06:10:30"),
                (
                    "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
                    "\0\0\0\0",
                ),
            ] {
                context.write(&format!("d/{entry}"), torn);
            }
            assert_succeeds(
                context,
                &node_1("d", &["-t", CLUSTER]),
                &[
                    progress_line("metadata directory", "d"),
                    summary_line(1, CLUSTER),
                ],
            );
            let files = [
                "d",
                "d/bootstrap.json",
                "d/bootstrap.records.bin",
                "d/meta.properties",
            ];
            assert_eq!(context.tree().paths(), files);
        })
        .case("directory_of_krabka_0_x_is_formatted_again", |context| {
            context.write("d/meta.properties.json", "{}");
            context.write(
                "d/bootstrap.json",
                "{\n  \"schema\": 1,\n  \"cluster_id\": \"\"\n}",
            );
            assert_succeeds(
                context,
                &node_1("d", &["-t", CLUSTER]),
                &[
                    progress_line("metadata directory", "d"),
                    summary_line(1, CLUSTER),
                ],
            );
            assert_eq!(
                context.tree().bytes("d/meta.properties.json"),
                Some(&b"{}"[..])
            );
        })
}

const INVALID_VERSION: &str =
    "cannot read text/meta.properties: Invalid meta.properties version string 'x'";
const NOT_A_FILE: &str = "cannot read folder/meta.properties: not a regular file";
const NOT_A_DIRECTORY: &str = "cannot open file: not a directory";

/// Creates a `meta.properties` that is invalid, one that is a directory, and a log directory that
/// is a file.
fn create_unreadable_directories(context: &Context) {
    context.write("text/meta.properties", "version=x\n");
    context.create("folder/meta.properties");
    context.write("file", "");
}

fn unreadable_metadata_log_directory_is_refused(context: &Context) {
    create_unreadable_directories(context);
    for (name, cause) in [
        ("text", INVALID_VERSION),
        ("folder", NOT_A_FILE),
        ("file", NOT_A_DIRECTORY),
    ] {
        let end =
            format!("Encountered I/O error in metadata log directory {name}. Cannot continue.");
        for flags in [&[] as &[&str], &["--ignore-formatted"]] {
            let arguments = [
                "--metadata-log-dir",
                name,
                "--log-dir",
                "d1,d2",
                "--node-id",
                "1",
            ];
            assert_refused(context, &[&arguments, flags].concat(), 3, &[cause, &end]);
        }
    }
}

fn ignored_line(path: &str) -> String {
    format!("I/O error trying to read log directory {path}. Ignoring...")
}

fn foreign_message(path: &str, entries: &str) -> String {
    format!(
        "Log directory {path} is not empty, and has no meta.properties: it holds {entries}, which \
         krabka-format did not write. Check the path. A new node needs an empty directory."
    )
}
