//! Tests how a format treats a log directory in each state, such as empty, unreadable or foreign.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, chown};
use std::os::unix::net::UnixListener;
use std::process::Command;

use krabka_format_tests::forms::Run;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{
    CHECKPOINT, CLUSTER, DIRECTORY, FIXTURES, HOST_FORMS, State, assert_refused, error_lines,
    node_arguments, progress_lines, properties, read_file, run, write_file, write_marker,
};

pub(crate) fn cases(mut suite: Suite) -> Suite {
    for fixture in &FIXTURES {
        let name = format!("{}_as_the_metadata_log_directory", fixture.name);
        suite = suite.case(&name, |context| {
            fixture.make(context, "d");
            match fixture.state {
                State::Absent | State::Empty | State::Interrupted => {
                    assert_formats(context, &["d"]);
                }
                State::Formatted => assert_already_formatted(context, &["d"]),
                State::Unreadable => assert_metadata_unreadable(context),
                State::Foreign => assert_foreign(context, &["d"]),
            }
        });
        let name = format!("{}_as_a_data_directory", fixture.name);
        suite = suite.case(&name, |context| {
            fixture.make(context, "d");
            match fixture.state {
                State::Absent | State::Empty | State::Interrupted => {
                    assert_formats(context, &["m", "d"]);
                }
                State::Formatted => assert_already_formatted(context, &["m", "d"]),
                State::Unreadable if fixture.has_partitions() => {
                    assert_refused(context, &["m", "d"], &[], 3)
                        .assert_stderr_contains("the node has already run on");
                }
                State::Unreadable => assert_skipped(context),
                State::Foreign => assert_foreign(context, &["m", "d"]),
            }
        });
    }
    special_file_cases(foreign_entry_cases(unreadable_cases(suite)))
}

fn assert_formats(context: &Context, directories: &[&str]) {
    let run = run(context, directories, &["--no-initial-controllers"]);
    run.assert_code(0);
    assert_eq!(progress_lines(&run).len(), directories.len(), "{run}");
    let tree = context.tree();
    let mut inside: Vec<&str> = tree.paths();
    inside.retain(|path| path.starts_with("d/") && *path != "d/meta.properties.json");
    let expected: &[&str] = if directories == ["d"] {
        &[
            "d/__cluster_metadata-0",
            "d/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
            "d/bootstrap.json",
            "d/bootstrap.records.bin",
            "d/meta.properties",
        ]
    } else {
        &["d/meta.properties"]
    };
    assert_eq!(inside, expected, "as after an undisturbed run\n{run}");
    // The fixture `interrupted_before_the_end` leaves 500 zeros, which must be replaced.
    let checkpoint = tree.bytes(&format!("{}/{CHECKPOINT}", directories[0]));
    assert!(checkpoint.is_some_and(|bytes| bytes != [0; 500]), "{run}");
}

fn assert_already_formatted(context: &Context, directories: &[&str]) {
    let run = assert_refused(context, directories, &[], 3);
    let expected = format!(
        "Log directory {} is already formatted. Use --ignore-formatted to ignore this directory \
         and format the others.",
        context.path("d")
    );
    assert_eq!(error_lines(&run), [expected]);
}

/// Asserts two lines: the cause, and the message that Kafka's broker has for it.
fn assert_metadata_unreadable(context: &Context) {
    for extra in [&[][..], &["--ignore-formatted"]] {
        let run = assert_refused(context, &["d", "e"], extra, 3);
        let path = context.path("d");
        let lines = error_lines(&run);
        assert_eq!(lines.len(), 2, "{run}");
        assert!(lines[0].contains(&path), "{run}");
        let expected =
            format!("Encountered I/O error in metadata log directory {path}. Cannot continue.");
        assert_eq!(lines[1], expected, "{run}");
        assert!(!run.stderr.contains("already formatted"), "{run}");
    }
}

fn assert_skipped(context: &Context) {
    let before = context.tree();
    let run = run(context, &["m", "d"], &[]);
    run.assert_code(0);
    let path = context.path("d");
    assert_ignored_line(context, &run, "d");
    assert_eq!(progress_lines(&run).len(), 1, "{run}");
    assert!(
        matches!(error_lines(&run)[..], [line] if line.contains(&path)),
        "{run}"
    );
    let differences = before.differences(&context.tree());
    let touched = |line: &str| line[2..].starts_with("d ") || line[2..].starts_with("d/");
    assert!(!differences.lines().any(touched), "{differences}");
}

fn assert_foreign(context: &Context, directories: &[&str]) {
    for extra in [&[][..], &["--ignore-formatted"]] {
        let run = assert_refused(context, directories, extra, 3);
        assert!(
            matches!(error_lines(&run)[..], [line] if line.contains(&context.path("d"))),
            "{run}"
        );
    }
}

fn unreadable_cases(suite: Suite) -> Suite {
    suite
        .case("each_cause_is_one_line_with_kafkas_text", |context| {
            let valid = properties(CLUSTER, 1, DIRECTORY);
            let table = [
                (
                    "a",
                    valid.replace("version=1", "version=x"),
                    "Invalid meta.properties version string 'x'",
                ),
                (
                    "b",
                    valid.replace("version=1", "version=2"),
                    "Unknown meta.properties version number 2",
                ),
                (
                    "c",
                    valid.replace("node.id", "broker.id"),
                    "Failed to find node.id",
                ),
                (
                    "d",
                    valid.replace("node.id=1", "node.id=x"),
                    "Unable to read node.id as a base-10 number.",
                ),
                (
                    "e",
                    valid.replace(DIRECTORY, "foo"),
                    "Unable to read directory.id as a Uuid: ",
                ),
                (
                    "f",
                    valid.replace("cluster.id", "cluster"),
                    "cluster.id was not found.",
                ),
                ("g", valid.replace(CLUSTER, "foo"), "foo"),
                (
                    "h",
                    valid.replace(CLUSTER, "\\u12"),
                    "Malformed \\uxxxx encoding.",
                ),
                ("i", "version=0\nbroker.id=1\n".to_owned(), "version 0"),
            ];
            let mut directories = vec!["m"];
            for (dir, bytes, _) in &table {
                write_marker(context, dir, bytes);
                directories.push(dir);
            }
            let run = run(context, &directories, &[]);
            run.assert_code(0);
            let lines = error_lines(&run);
            assert_eq!(
                lines.len(),
                table.len(),
                "there is not one line for each directory\n{run}"
            );
            for (line, (dir, _, text)) in lines.iter().zip(&table) {
                let path = context.path(&format!("{dir}/meta.properties"));
                assert!(
                    line.contains(&path) && line.contains(text),
                    "{dir} {text}\n{run}"
                );
            }
        })
        // Properties are sorted by their keys, so `version` comes last. A file that is cut off has
        // no valid version.
        .case(
            "a_marker_that_is_cut_off_anywhere_is_unreadable",
            |context| {
                let valid = properties(CLUSTER, 1, DIRECTORY);
                let end = valid.len() - "\n".len();
                let names: Vec<String> = (0..end).map(|length| format!("cut/{length}")).collect();
                for (length, name) in names.iter().enumerate() {
                    write_marker(context, name, &valid[..length]);
                }
                let mut directories = vec!["m"];
                directories.extend(names.iter().map(String::as_str));
                let run = run(context, &directories, &["--ignore-formatted"]);
                run.assert_code(0);
                assert_eq!(error_lines(&run).len(), end, "{run}");
                let ignored =
                    |line: &&str| line.starts_with("I/O error trying to read log directory ");
                assert_eq!(run.stdout.lines().filter(ignored).count(), end, "{run}");
            },
        )
        .case("accepts_a_marker_without_its_last_line_end", |context| {
            let valid = properties(CLUSTER, 1, DIRECTORY);
            write_marker(context, "d", valid.trim_end());
            assert_already_formatted(context, &["d"]);
        })
        .case(
            "prints_kafkas_line_for_each_directory_in_command_line_order",
            |context| {
                for name in ["z", "a"] {
                    write_marker(context, name, "");
                }
                let run = run(context, &["m", "z", "b", "a"], &[]);
                run.assert_code(0);
                let mut lines: Vec<&str> = run.stdout.lines().collect();
                lines.retain(|line| line.ends_with("Ignoring..."));
                let expected = ["z", "a"].map(|name| {
                    let path = context.path(name);
                    format!("I/O error trying to read log directory {path}. Ignoring...")
                });
                assert_eq!(lines, expected, "{run}");
            },
        )
}

fn foreign_entry_cases(suite: Suite) -> Suite {
    suite
        .case("a_refusal_names_up_to_five_entries_sorted", |context| {
            for (name, entries, shown) in [
                ("one", &["x"][..], "x,"),
                ("five", &["e", "b", "a", "d", "c"], "a, b, c, d, e,"),
                (
                    "six",
                    &["e", "b", "f", "a", "d", "c"],
                    "a, b, c, d, e and more,",
                ),
                // The formatter's own names are not listed.
                (
                    "own",
                    &["b", "bootstrap.json", "meta.properties.tmp", "a"],
                    "a, b,",
                ),
            ] {
                for entry in entries {
                    write_file(context, name, entry, "");
                }
                let run = assert_refused(context, &[name], &[], 3);
                run.assert_stderr_contains(&format!("it holds {shown} "));
                assert!(!run.stderr.contains("lost+found"), "{run}");
            }
        })
        .case("explains_lost_and_found", |context| {
            context.create("alone/lost+found");
            context.create("among/lost+found");
            for name in ["a", "b", "c", "d", "e", "f"] {
                write_file(context, "among", name, "");
            }
            for dir in ["alone", "among"] {
                assert_refused(context, &[dir], &[], 3)
                    .assert_stderr_contains("root of a mounted volume")
                    .assert_stderr_contains("sub-directory");
            }
            // A formatted directory is left alone, whatever it contains.
            context.create("formatted/lost+found");
            write_marker(context, "formatted", properties(CLUSTER, 1, DIRECTORY));
            run(context, &["formatted"], &["-g"]).assert_code(0);
        })
        .case("escapes_control_characters_in_a_name", |context| {
            write_file(context, "d", "a\u{1b}[2J\nb", "");
            let run = assert_refused(context, &["d"], &[], 3);
            assert_eq!(error_lines(&run).len(), 1, "{run}");
            assert!(!run.stderr.contains('\u{1b}'), "{run}");
        })
        .case("clean_up_is_never_recursive", |context| {
            write_file(context, "d", "bootstrap.json", "{");
            write_file(context, "d", CHECKPOINT, "");
            context.create("d/__cluster_metadata-0/topic");
            let run = assert_refused(context, &["d"], &["--no-initial-controllers"], 3);
            run.assert_stderr_contains("__cluster_metadata-0/topic");
        })
        .case(
            "keeps_all_leftovers_if_one_directory_is_foreign",
            |context| {
                write_file(context, "a", "bootstrap.json", "{");
                write_file(context, "b", "holiday.jpg", "precious");
                assert_refused(context, &["a", "b"], &[], 3);
            },
        )
        .case("refuses_a_directory_with_many_foreign_files", |context| {
            for number in 0..1500 {
                write_file(context, "d", &format!("{number:04}"), "");
            }
            let run = assert_refused(context, &["d"], &[], 3);
            run.assert_stderr_contains(" and more");
        })
}

fn special_file_cases(suite: Suite) -> Suite {
    suite
        .case(
            "never_waits_for_a_marker_that_is_not_a_regular_file",
            |context| {
                context.create("directory/meta.properties");
                context.create("pipe");
                make_pipe(context, "pipe/meta.properties");
                context.create("socket");
                let socket = UnixListener::bind(context.dir().join("socket/meta.properties"));
                let _bound = socket.expect("a socket is bound");
                let names = ["directory", "pipe", "socket"];
                for name in names {
                    let run = assert_refused(context, &[name], &[], 3);
                    let expected = format!("{}: not a regular file", marker_path(context, name));
                    assert!(error_lines(&run)[0].ends_with(&expected), "{run}");
                }
                let run = run(context, &["m", "directory", "pipe", "socket"], &[]);
                run.assert_code(0);
                assert_eq!(error_lines(&run).len(), names.len(), "{run}");
                for name in names {
                    assert_ignored_line(context, &run, name);
                }
            },
        )
        .case("refuses_a_pipe_with_a_name_of_the_formatter", |context| {
            for name in ["bootstrap.json", "meta.properties.tmp"] {
                context.create(name);
                make_pipe(context, &format!("{name}/{name}"));
                let run = assert_refused(context, &[name], &[], 3);
                run.assert_stderr_contains(&format!("it holds {name},"));
            }
        })
        .case_in(
            &HOST_FORMS,
            PERMISSION_REASON,
            "a_marker_without_permission_is_unreadable",
            |context| {
                write_marker(context, "d", properties(CLUSTER, 1, DIRECTORY));
                restrict_access(context, "d/meta.properties", 0o000);
                assert_denied_in_both_roles(context, &marker_path(context, "d"));
            },
        )
        .case_in(
            &HOST_FORMS,
            PERMISSION_REASON,
            "a_directory_that_cannot_be_listed_is_unreadable",
            |context| {
                write_file(context, "d", "holiday.jpg", "precious");
                restrict_access(context, "d", 0o300);
                assert_denied_in_both_roles(context, &context.path("d"));
            },
        )
        .case_in(
            &HOST_FORMS,
            PERMISSION_REASON,
            "a_directory_that_cannot_be_entered_is_unreadable",
            |context| {
                write_marker(context, "d", properties(CLUSTER, 1, DIRECTORY));
                restrict_access(context, "d", 0o000);
                assert_denied_in_both_roles(context, &context.path("d"));
            },
        )
        .case_in(
            &HOST_FORMS,
            PERMISSION_REASON,
            "a_leftover_without_permission_is_unreadable",
            |context| {
                write_file(context, "d", "bootstrap.json", "{");
                restrict_access(context, "d/bootstrap.json", 0o000);
                assert_denied_in_both_roles(context, &context.path("d/bootstrap.json"));
            },
        )
        .case_in(
            &HOST_FORMS,
            PERMISSION_REASON,
            "a_partition_that_cannot_be_listed_is_unreadable",
            |context| {
                write_file(context, "d", CHECKPOINT, "");
                restrict_access(context, "d/__cluster_metadata-0", 0o300);
                assert_denied_in_both_roles(context, &context.path("d"));
            },
        )
}

const PERMISSION_REASON: &str =
    "a foreign runtime runs as the user of the tests, who may read everything";

fn make_pipe(context: &Context, name: &str) {
    let status = Command::new("mkfifo")
        .arg(context.dir().join(name))
        .status();
    assert!(status.expect("mkfifo is there").success(), "{name}");
}

fn marker_path(context: &Context, dir: &str) -> String {
    context.path(&format!("{dir}/meta.properties"))
}

/// Gives `d` and `name` to the user `nobody` (65534), and sets the mode of `name`.
fn restrict_access(context: &Context, name: &str, mode: u32) {
    set_owner_and_mode(context, "d", 0o755);
    set_owner_and_mode(context, name, mode);
}

fn set_owner_and_mode(context: &Context, name: &str, mode: u32) {
    let path = context.dir().join(name);
    // Only root can change the owner. For other users, the mode is enough,
    // because they can't read everything.
    chown(&path, Some(65534), Some(65534)).ok();
    fs::set_permissions(&path, Permissions::from_mode(mode)).unwrap();
}

/// Runs twice: with `d` as the metadata log directory, and with `d` as a data
/// directory. Asserts that both runs report that `path` is denied.
fn assert_denied_in_both_roles(context: &Context, path: &str) {
    context.create("m");
    set_owner_and_mode(context, "m", 0o755);
    set_owner_and_mode(context, ".", 0o755);
    let before = context.tree();
    let run = context
        .invocation(&node_arguments(context, &["d", "m"], &[]))
        .as_nobody()
        .run();
    run.assert_code(3);
    context.assert_unchanged(&before);
    assert_denied(&run, path);
    run.assert_stderr_contains("Encountered I/O error in metadata log directory ");

    let run = context
        .invocation(&node_arguments(context, &["m", "d"], &[]))
        .as_nobody()
        .run();
    run.assert_code(0);
    assert_denied(&run, path);
    assert_ignored_line(context, &run, "d");
    assert!(!read_file(context, "m/meta.properties").is_empty(), "{run}");
}

#[track_caller]
fn assert_denied(run: &Run, path: &str) {
    let lines = error_lines(run);
    let is_denial = |line: &str| line.contains(path) && line.ends_with(": permission denied");
    assert!(
        lines.first().is_some_and(|line| is_denial(line)),
        "{path}\n{run}"
    );
}

#[track_caller]
fn assert_ignored_line(context: &Context, run: &Run, name: &str) {
    let path = context.path(name);
    run.assert_stdout_contains(&format!(
        "I/O error trying to read log directory {path}. Ignoring...\n"
    ));
}
