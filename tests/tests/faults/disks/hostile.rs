//! Hostile directory trees, on a real disk and in every form. A run refuses
//! them. It follows no link, never hangs, reads a limited number of bytes, and
//! escapes names in messages.

use std::fs::{self, File};
use std::os::unix::fs::{MetadataExt as _, symlink};

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use super::format;

/// The names that a run writes in a log directory.
const NAMES: [&str; 5] = [
    "meta.properties",
    "meta.properties.tmp",
    "bootstrap.json",
    "bootstrap.records.bin",
    "__cluster_metadata-0",
];

pub(crate) fn add(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            never_reads_a_meta_properties_of_2_gib,
            follows_no_link,
            never_enters_another_log_directory_through_a_link,
            escapes_names_in_messages,
            refuses_a_directory_with_3000_files,
            escapes_control_characters_from_meta_properties
        ]
    )
}

/// Runs the formatter with the log directory `d`, and returns standard error.
/// Asserts that the run exits with 3, prints no control characters, and changes
/// nothing.
#[track_caller]
fn assert_refused(context: &Context) -> String {
    let before = context.tree();
    let run = format(context, "d").run();
    run.assert_code(3).assert_stdout("");
    context.assert_unchanged(&before);
    let is_raw = |shown: char| shown.is_control() && shown != '\n';
    assert!(!run.stderr.contains(is_raw), "{run}");
    run.stderr.clone()
}

/// Checks that the file's time stamps do not change. The trees are not
/// compared, because this would read the whole file.
fn never_reads_a_meta_properties_of_2_gib(context: &Context) {
    context.create("d");
    let path = context.dir().join("d/meta.properties");
    let file = File::create(&path).expect("it is created");
    file.set_len(2 << 30).expect("it has no blocks");
    let status = || {
        let status = fs::metadata(&path).expect("it is there");
        (
            status.mtime(),
            status.mtime_nsec(),
            status.ctime(),
            status.ctime_nsec(),
        )
    };
    let before = status();
    let shown = context.path("d/meta.properties");
    let run = format(context, "d").run();
    run.assert_code(3).assert_stdout("").assert_stderr_lines(&[
        format!("cannot read {shown}: the file is too large"),
        format!(
            "Encountered I/O error in metadata log directory {}. Cannot continue.",
            context.path("d")
        ),
    ]);
    assert_eq!(status(), before);
    let entries = fs::read_dir(context.dir().join("d")).expect("it lists");
    assert_eq!(entries.count(), 1);
}

fn follows_no_link(context: &Context) {
    context.write("elsewhere/file", "version=1\nnode.id=7\n");
    context.create("elsewhere/directory");
    let absolute_target = context.dir().join("elsewhere/file");
    for name in NAMES {
        for target in [
            "../elsewhere/file",
            "../elsewhere/directory",
            absolute_target.to_str().expect("the path is UTF-8"),
            "nowhere",
        ] {
            context.create("d");
            let link = context.dir().join("d").join(name);
            symlink(target, &link).expect("a link is made");
            let stderr = assert_refused(context);
            let cause = match name {
                "meta.properties" => "has a meta.properties that is a symlink, which is not \
                     followed. Replace it with the file itself."
                    .to_owned(),
                _ => format!("it holds {name}, which krabka-format did not write"),
            };
            assert!(stderr.contains(&cause), "{stderr}");
            fs::remove_file(link).expect("it is removed");
        }
    }
}

fn never_enters_another_log_directory_through_a_link(context: &Context) {
    context.write(
        "other/__cluster_metadata-0/00000000000000000000.log",
        "data",
    );
    context.create("d/__cluster_metadata-0");
    let checkpoint = "d/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
    symlink(
        "../../other/__cluster_metadata-0/00000000000000000000.log",
        context.dir().join(checkpoint),
    )
    .expect("a link is made");
    let stderr = assert_refused(context);
    assert!(
        stderr.contains(checkpoint.trim_start_matches("d/")),
        "{stderr}"
    );
}

fn escapes_names_in_messages(context: &Context) {
    for name in ["a\nb", "\u{1b}[2J", "\u{9b}31m", "\u{61c}x", "\u{7f}"] {
        context.write(&format!("d/{name}"), "");
    }
    let stderr = assert_refused(context);
    assert_eq!(stderr.lines().count(), 1, "{stderr}");
    for shown in ["a\\nb", "\\u{1b}[2J", "\\u{9b}31m", "\\u{61c}x", "\\u{7f}"] {
        assert!(stderr.contains(shown), "{stderr}");
    }
}

fn refuses_a_directory_with_3000_files(context: &Context) {
    for number in 0..3000 {
        context.write(&format!("d/{number:04}"), "");
    }
    context.write("d/meta.properties.tmp", "");
    context.write("d/bootstrap.json", "");
    let stderr = assert_refused(context);
    assert_eq!(stderr.lines().count(), 1, "{stderr}");
    assert!(stderr.contains(" and more, which"), "{stderr}");
}

fn escapes_control_characters_from_meta_properties(context: &Context) {
    for properties in [
        "version=1\nnode.id=1\ncluster.id=\u{1b}[2J\u{9b}x\n",
        "version=1\nnode.id=\u{1b}]0;x\u{7}\ncluster.id=x\n",
        "version=\u{1b}[2J\n",
        "version=1\nnode.id=1\ncluster.id=AQIDBAUGBwgJCgsMDQ4PEA\ndirectory.id=\\u001b[2J\n",
    ] {
        context.write("d/meta.properties", properties);
        assert_refused(context);
    }
}
