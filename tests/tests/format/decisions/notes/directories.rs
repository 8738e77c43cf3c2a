//! Tests the notes about the set of log directories.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use crate::decisions::support::{
    CLUSTER, DIRECTORY, OTHER_DIRECTORY, assert_notes, assert_refused, properties, run,
    write_marker,
};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            names_unreadable_directories_beside_formatted_ones,
            refuses_a_second_metadata_log_and_notes_a_misplaced_one,
            names_two_spellings_that_stop_kafkas_broker,
        ]
    )
}

fn names_unreadable_directories_beside_formatted_ones(context: &Context) {
    write_marker(context, "a", properties(CLUSTER, 1, DIRECTORY));
    write_marker(context, "b", properties(CLUSTER, 1, OTHER_DIRECTORY));
    context.write("x", "a file");
    write_marker(context, "y", "");
    for extra in [&["-g"][..], &["-g", "--dry-run"]] {
        let one = run(context, &["a", "b", "x"], extra);
        one.assert_code(0)
            .assert_stdout_contains("ll of the log directories are already formatted.");
        assert_notes(
            &one,
            &[&[&context.path("x"), "cannot be read", "not known"]],
        );
        let two = run(context, &["a", "x", "y"], extra);
        let both = format!("{} and {}", context.path("x"), context.path("y"));
        assert_notes(&two, &[&[&both]]);
        assert_notes(&run(context, &["a", "b"], extra), &[]);
    }
    // This run formats `new`, so it does not print that all directories are
    // already formatted. The note, which corrects that line, is not needed.
    let mixed = run(context, &["a", "new", "x"], &["-g"]);
    assert_notes(mixed.assert_code(0), &[]);
}

/// Checks two spellings of a log directory. Kafka's broker compares paths as text, and stops with
/// "Duplicate directory ID". So does krabka's.
fn names_two_spellings_that_stop_kafkas_broker(context: &Context) {
    let kafka = ["-t", CLUSTER, "--kafka-version=4.4.0", "-r4.1", "-g"];
    let parts = format!("{} and {} are", context.path("a"), context.path("a/"));
    // The first run formats the directory, and the second one finds it formatted.
    for _ in 0..2 {
        let run = run(context, &["a", "a/", "b"], &kafka);
        assert_notes(run.assert_code(0), &[&[&parts, "log.dirs"]]);
    }
    assert_notes(&run(context, &["a", "b"], &kafka), &[]);
    let run = run(context, &["c", "c/"], &["-t", CLUSTER]);
    assert_notes(&run, &[&["are the same log directory"]]);
}

/// Checks a metadata log in a data directory. Kafka's broker refuses such a data directory with
/// "Found unexpected metadata location in data directory". A run is refused if it would format the
/// metadata log directory. If this directory is already formatted, the run prints a note.
fn refuses_a_second_metadata_log_and_notes_a_misplaced_one(context: &Context) {
    run(context, &["old"], &["-N", "-t", CLUSTER]).assert_code(0);
    let flags = ["-N", "-g", "-t", CLUSTER];
    let advice = format!("--metadata-log-dir {}.", context.path("old"));
    for extra in [&[][..], &["--dry-run"]] {
        let added_in_front =
            assert_refused(context, &["new", "old"], &[&flags[..], extra].concat(), 3);
        added_in_front.assert_stderr_contains(&advice);
    }
    assert_notes(&run(context, &["old", "new"], &flags), &[]);
    let swapped = run(context, &["new", "old"], &["-g", "-t", CLUSTER]);
    assert_notes(swapped.assert_code(0), &[&[&context.path("new"), &advice]]);
}
