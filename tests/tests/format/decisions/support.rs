//! Shared parts of the cases: ids, command lines, and directories in each state.

use std::fs;
use std::os::unix::fs::symlink;

use krabka_format_tests::forms::{Form, Run};
use krabka_format_tests::golden;
use krabka_format_tests::suite::Context;

/// The cluster id with the bytes 1 to 16, as Kafka writes it.
pub(crate) const CLUSTER: &str = "AQIDBAUGBwgJCgsMDQ4PEA";
/// Another cluster's id.
pub(crate) const OTHER_CLUSTER: &str = "4L6g3nShT-eMCtK--X86sw";
/// A directory id.
pub(crate) const DIRECTORY: &str = "MvDxzVmcRsaTz33bUuRU6A";
/// Another directory's id.
pub(crate) const OTHER_DIRECTORY: &str = "07R5amHmR32VDA6jHkGbTA";

/// The name of the zero checkpoint, below a metadata log directory.
pub(crate) const CHECKPOINT: &str =
    "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// The forms that run without a foreign runtime.
pub(crate) const HOST_FORMS: [Form; 2] = [Form::Native, Form::Sandboxed];

/// Returns the command line of node 1, with the arguments `extra`.
/// `log_directories` are names in the directory of the test case.
pub(crate) fn node_arguments(
    context: &Context,
    log_directories: &[&str],
    extra: &[&str],
) -> Vec<String> {
    let paths: Vec<String> = log_directories
        .iter()
        .map(|name| context.path(name))
        .collect();
    let mut arguments = vec![
        "--node-id=1".to_owned(),
        format!("--log-dir={}", paths.join(",")),
    ];
    arguments.extend(extra.iter().map(|&argument| argument.to_owned()));
    arguments
}

/// Runs the command line of [`node_arguments`].
pub(crate) fn run(context: &Context, log_directories: &[&str], extra: &[&str]) -> Run {
    context.run(&node_arguments(context, log_directories, extra))
}

/// Runs the command line of [`node_arguments`]. Asserts that it is refused and changes nothing.
#[track_caller]
pub(crate) fn assert_refused(
    context: &Context,
    directories: &[&str],
    extra: &[&str],
    code: i32,
) -> Run {
    assert_line_refused(context, &node_arguments(context, directories, extra), code)
}

/// Runs `arguments`. Asserts that they are refused and change nothing.
#[track_caller]
pub(crate) fn assert_line_refused(
    context: &Context,
    arguments: &[impl AsRef<str>],
    code: i32,
) -> Run {
    let before = context.tree();
    let run = context.run(arguments);
    run.assert_code(code);
    assert!(!run.stderr.is_empty(), "there is no message\n{run}");
    context.assert_unchanged(&before);
    run
}

/// Returns the lines of standard error that name a cause. Notes, which differ
/// between platforms, and advice about a retry are left out.
pub(crate) fn error_lines(run: &Run) -> Vec<&str> {
    let lines = run.stderr.lines();
    let is_cause = |line: &&str| {
        !["Note: ", "Warning: ", "A retry "]
            .iter()
            .any(|label| line.starts_with(label))
    };
    lines.filter(is_cause).collect()
}

/// Returns the notes and warnings on standard error. The notes about directories that cannot be
/// synced and modes that cannot be set are left out, because they depend on the platform.
pub(crate) fn notes(run: &Run) -> Vec<&str> {
    let lines = run.stderr.lines();
    lines
        .filter_map(|line| {
            line.strip_prefix("Note: ")
                .or(line.strip_prefix("Warning: "))
        })
        .filter(|note| !note.starts_with("directories cannot be synced here."))
        .filter(|note| !note.starts_with("file modes cannot be set here,"))
        .collect()
}

/// Asserts the number of notes, and that each note contains all of its expected parts.
#[track_caller]
pub(crate) fn assert_notes(run: &Run, expected: &[&[&str]]) {
    let notes = notes(run);
    assert_eq!(notes.len(), expected.len(), "{expected:?}\n{run}");
    for (note, parts) in notes.iter().zip(expected) {
        for part in *parts {
            assert!(note.contains(part), "{part:?} is not in {note:?}\n{run}");
        }
    }
}

/// Returns the rest of each line that begins with `Formatting`, in order.
pub(crate) fn progress_lines(run: &Run) -> Vec<&str> {
    let lines = run.stdout.lines();
    lines
        .filter_map(|line| line.strip_prefix("Formatting "))
        .collect()
}

/// Returns a `meta.properties` of version 1.
pub(crate) fn properties(cluster_id: &str, node_id: i32, directory_id: &str) -> String {
    format!(
        "#\n#Mon Nov 30 06:10:30 UTC 2026\ncluster.id={cluster_id}\n\
         directory.id={directory_id}\nnode.id={node_id}\nversion=1\n"
    )
}

/// A recipe for a log directory in a known state.
pub(crate) struct Fixture {
    pub(crate) name: &'static str,
    pub(crate) state: State,
    make: fn(&Context, &str),
}

impl Fixture {
    /// Returns whether the directory shows that its node has run.
    pub(crate) fn has_partitions(&self) -> bool {
        self.name.ends_with("_partitions")
    }
}

/// The six states of a log directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum State {
    Absent,
    Empty,
    Interrupted,
    Formatted,
    Unreadable,
    Foreign,
}

impl State {
    /// Returns the exit code of a run that has one directory, in this state.
    pub(crate) fn code(self) -> i32 {
        match self {
            Self::Absent | Self::Empty | Self::Interrupted => 0,
            Self::Formatted | Self::Unreadable | Self::Foreign => 3,
        }
    }
}

impl Fixture {
    /// Creates the directory `name` of the case.
    pub(crate) fn make(&self, context: &Context, name: &str) {
        (self.make)(context, name);
    }
}

/// Log directories, at least one for each state.
pub(crate) const FIXTURES: [Fixture; 24] = [
    fixture("absent", State::Absent, |_, _| {}),
    fixture("empty", State::Empty, Context::create),
    // With the marker of krabka 0.x, a directory counts as not formatted.
    fixture("marked_by_krabka_0", State::Empty, |context, dir| {
        write_file(context, dir, "meta.properties.json", "{}");
    }),
    fixture(
        "interrupted_in_the_manifest",
        State::Interrupted,
        |c, dir| {
            write_file(c, dir, "bootstrap.json", "");
        },
    ),
    fixture(
        "interrupted_in_the_records",
        State::Interrupted,
        |c, dir| {
            write_file(c, dir, "bootstrap.records.bin", [0, 0, 30]);
        },
    ),
    fixture("interrupted_in_the_marker", State::Interrupted, |c, dir| {
        write_file(c, dir, "meta.properties.tmp", "#\n#Mon");
    }),
    fixture(
        "interrupted_in_the_partition",
        State::Interrupted,
        |c, dir| {
            c.create(&format!("{dir}/__cluster_metadata-0"));
        },
    ),
    fixture(
        "interrupted_before_the_end",
        State::Interrupted,
        |c, dir| {
            for name in ["bootstrap.json", "bootstrap.records.bin", CHECKPOINT] {
                write_file(c, dir, name, [0; 500]);
            }
            write_file(c, dir, "meta.properties.tmp", "");
        },
    ),
    fixture("formatted", State::Formatted, |context, dir| {
        write_marker(context, dir, properties(CLUSTER, 1, DIRECTORY));
    }),
    fixture(
        "formatted_by_kafka_with_partitions",
        State::Formatted,
        |c, dir| {
            let text = golden::text("kafka-4.4-trunk/standalone/d2/meta.properties");
            let value = |key| {
                let line = text.lines().find_map(|line| line.strip_prefix(key));
                line.expect("Kafka wrote it").to_owned()
            };
            write_marker(c, dir, properties(CLUSTER, 1, &value("directory.id=")));
            write_file(c, dir, "topic-0/00000000000000000000.log", "data");
        },
    ),
    fixture("empty_marker", State::Unreadable, |context, dir| {
        write_marker(context, dir, "");
    }),
    fixture("marker_of_comments", State::Unreadable, |context, dir| {
        write_marker(context, dir, "#\n#Mon Nov 30 06:10:30 UTC 2026\n");
    }),
    fixture("marker_of_nul_bytes", State::Unreadable, |context, dir| {
        write_marker(context, dir, vec![0; 119]);
    }),
    fixture(
        "marker_cut_before_its_version",
        State::Unreadable,
        |context, dir| {
            let text = properties(CLUSTER, 1, DIRECTORY);
            write_marker(context, dir, text.trim_end_matches("version=1\n"));
        },
    ),
    fixture(
        "empty_marker_beside_partitions",
        State::Unreadable,
        |context, dir| {
            write_marker(context, dir, "");
            write_file(context, dir, "topic-0/00000000000000000000.log", "data");
        },
    ),
    fixture(
        "marker_is_a_directory",
        State::Unreadable,
        |context, dir| {
            context.create(&format!("{dir}/meta.properties"));
        },
    ),
    fixture("file", State::Unreadable, |context, dir| {
        context.write(dir, "no directory");
    }),
    fixture("dangling_link", State::Unreadable, |context, dir| {
        create_link(context, "nowhere", dir);
    }),
    fixture("marker_is_a_link", State::Foreign, |context, dir| {
        context.write("elsewhere", properties(CLUSTER, 1, DIRECTORY));
        context.create(dir);
        create_link(context, "../elsewhere", &format!("{dir}/meta.properties"));
    }),
    fixture(
        "marker_is_a_link_to_nothing",
        State::Foreign,
        |context, dir| {
            context.create(dir);
            create_link(context, "nowhere", &format!("{dir}/meta.properties"));
        },
    ),
    fixture("foreign", State::Foreign, |context, dir| {
        write_file(context, dir, "holiday.jpg", "precious");
    }),
    fixture(
        "foreign_beside_leftovers",
        State::Foreign,
        |context, dir| {
            write_file(context, dir, "bootstrap.json", "");
            write_file(context, dir, "holiday.jpg", "precious");
        },
    ),
    fixture(
        "foreign_in_the_partition",
        State::Foreign,
        |context, dir| {
            write_file(context, dir, CHECKPOINT, "");
            let segment = "__cluster_metadata-0/00000000000000000000.log";
            write_file(context, dir, segment, "x");
        },
    ),
    fixture(
        "foreign_directory_named_bootstrap_json",
        State::Foreign,
        |context, dir| {
            context.create(&format!("{dir}/bootstrap.json"));
        },
    ),
];

const fn fixture(name: &'static str, state: State, make: fn(&Context, &str)) -> Fixture {
    Fixture { name, state, make }
}

/// Writes the file `name` in the log directory `dir`.
pub(crate) fn write_file(context: &Context, dir: &str, name: &str, bytes: impl AsRef<[u8]>) {
    context.write(&format!("{dir}/{name}"), bytes);
}

/// Writes the `meta.properties` of the log directory `dir`.
pub(crate) fn write_marker(context: &Context, dir: &str, bytes: impl AsRef<[u8]>) {
    write_file(context, dir, "meta.properties", bytes);
}

/// Creates `name` as a symbolic link to `target`. A relative `target` stays in
/// the directory that a foreign runtime preopens.
pub(crate) fn create_link(context: &Context, target: &str, name: &str) {
    symlink(target, context.dir().join(name)).unwrap();
}

/// Returns the bytes of the file `name` of the case.
#[track_caller]
pub(crate) fn read_file(context: &Context, name: &str) -> Vec<u8> {
    let path = context.path(name);
    fs::read(&path).unwrap_or_else(|error| panic!("cannot read {path}: {error}"))
}
