//! The rows of docs/reference/kafka-compatibility.md about log directories that are unreadable or
//! foreign.

use std::os::unix::fs::symlink;

use krabka_format_tests::suite::{Context, Suite};

use super::support::{CLUSTER, done, done_with, formatted, formatting, refused};

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .case(
            "unreadable_metadata_log_directory_is_refused",
            unreadable_metadata,
        )
        .case("unreadable_data_directory_is_left_out", |context| {
            unreadable_ones(context);
            done_with(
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
                    ignored("text"),
                    ignored("folder"),
                    ignored("file"),
                    formatting("metadata directory", "m"),
                    formatting("data directory", "d1"),
                    formatting("data directory", "d2"),
                    formatted(3, CLUSTER),
                ],
                &[TEXT, FOLDER, FILE],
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
            let run = context.run(&["--log-dir", "d", "--node-id", "1"]);
            run.assert_code(3).assert_stderr_contains(
                "it holds bootstrap.checkpoint. If an interrupted format for Kafka",
            );
        })
        .case("foreign_files_are_refused_and_named", |context| {
            for (name, entries, named) in [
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
                refused(
                    context,
                    &["--log-dir", name, "--node-id", "1"],
                    3,
                    &[foreign(name, named)],
                );
                // The directory is also refused as a data directory, and the metadata log directory
                // is not formatted then.
                let set = [
                    "--log-dir",
                    name,
                    "--metadata-log-dir",
                    "m",
                    "--node-id",
                    "1",
                    "-g",
                ];
                refused(context, &set, 3, &[foreign(name, named)]);
            }
        })
        .case(
            "foreign_files_of_a_mounted_volume_are_explained",
            |context| {
                context.create("d/lost+found");
                let message = foreign("d", "lost+found")
                    + " lost+found marks it as the root of a mounted volume: use a sub-directory \
                   of it.";
                refused(
                    context,
                    &["--log-dir", "d", "--node-id", "1"],
                    3,
                    &[message],
                );
            },
        )
        .case("foreign_files_include_links_of_any_name", |context| {
            for name in ["meta.properties", "bootstrap.json", "__cluster_metadata-0"] {
                let directory = format!("at-{name}");
                context.create(&directory);
                symlink("/nowhere", context.dir().join(&directory).join(name))
                    .expect("a link is made");
                let arguments = ["--log-dir", &directory, "--node-id", "1"];
                let message = match name {
                    "meta.properties" => format!(
                        "Log directory {directory} has a meta.properties that is a symlink, which \
                         is not followed. Replace it with the file itself."
                    ),
                    _ => foreign(&directory, name),
                };
                refused(context, &arguments, 3, &[message]);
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
            done(
                context,
                &["--log-dir", "d", "--node-id", "1", "-t", CLUSTER],
                &[formatting("metadata directory", "d"), formatted(1, CLUSTER)],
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
            done(
                context,
                &["--log-dir", "d", "--node-id", "1", "-t", CLUSTER],
                &[formatting("metadata directory", "d"), formatted(1, CLUSTER)],
            );
            assert_eq!(
                context.tree().bytes("d/meta.properties.json"),
                Some(&b"{}"[..])
            );
        })
}

const TEXT: &str = "cannot read text/meta.properties: Invalid meta.properties version string 'x'";
const FOLDER: &str = "cannot read folder/meta.properties: not a regular file";
const FILE: &str = "cannot open file: not a directory";

/// Creates a `meta.properties` that is invalid, one that is a directory, and a log directory that
/// is a file.
fn unreadable_ones(context: &Context) {
    context.write("text/meta.properties", "version=x\n");
    context.create("folder/meta.properties");
    context.write("file", "");
}

fn unreadable_metadata(context: &Context) {
    unreadable_ones(context);
    for (name, cause) in [("text", TEXT), ("folder", FOLDER), ("file", FILE)] {
        let end =
            format!("Encountered I/O error in metadata log directory {name}. Cannot continue.");
        for flags in [&[] as &[&str], &["--ignore-formatted"]] {
            let set = [
                "--metadata-log-dir",
                name,
                "--log-dir",
                "d1,d2",
                "--node-id",
                "1",
            ];
            refused(context, &[&set, flags].concat(), 3, &[cause, &end]);
        }
    }
}

fn ignored(path: &str) -> String {
    format!("I/O error trying to read log directory {path}. Ignoring...")
}

fn foreign(path: &str, entries: &str) -> String {
    format!(
        "Log directory {path} is not empty, and has no meta.properties: it holds {entries}, which \
         krabka-format did not write. Check the path. A new node needs an empty directory."
    )
}
