//! Tests `dump --verify`, which prints one line for each file and one for each directory.

use krabka_format_tests::cases;
use krabka_format_tests::suite::{Context, Suite};

use super::support::{EVERY_TYPE, METADATA_SEGMENT, log, write_log};

pub(crate) fn cases(suite: Suite) -> Suite {
    cases!(
        suite,
        [
            prints_one_verdict_per_file,
            prints_a_verdict_for_each_file_of_a_directory,
            prints_a_line_for_each_file_that_is_not_read
        ]
    )
}

fn prints_one_verdict_per_file(context: &Context) {
    let crc = "log-4.4-trunk-crc/00000000000000000000.log";
    let gap = "gap/00000000000000000000.log";
    let empty = "empty/00000000000000000000.log";
    for name in [EVERY_TYPE, crc, gap, empty] {
        write_log(context, name);
    }
    let run = context.run(&["dump", "--verify", EVERY_TYPE, crc, gap, empty]);
    run.assert_code(3).assert_stderr("");
    let expected = format!(
        "{EVERY_TYPE}: sound, 45 records in 5 batches, offsets 0 to 44
{crc}: damaged, 2 errors, the first at offset 3, position 174: Record is corrupt (stored crc = \
         989418870, computed crc = 3854994564)
{gap}: damaged, 1 error, the first at offset 5, position 72: the batch begins at offset 5 \
         instead of 1
{empty}: sound, 0 records in 0 batches
"
    );
    assert_eq!(run.stdout, expected);
    let run = context.run(&["dump", "--verify", EVERY_TYPE]);
    run.assert_code(0);
}

fn prints_a_verdict_for_each_file_of_a_directory(context: &Context) {
    context
        .run(&["--log-dir", "d", "--node-id", "1"])
        .assert_code(0);
    context.write(METADATA_SEGMENT, log(EVERY_TYPE));
    let run = context.run(&["dump", "--verify", "d", "none"]);
    run.assert_code(4)
        .assert_stderr("cannot open none: no such file or directory\n");
    let verdicts: Vec<&str> = run.stdout.lines().collect();
    assert_eq!(verdicts.len(), 7, "{verdicts:?}");
    for (verdict, expected) in verdicts.iter().zip([
        "d/meta.properties: sound, node 1 of cluster ",
        "d/bootstrap.records.bin: sound, 6 records",
        "d/bootstrap.json: sound, 6 records, cluster ",
        "d/__cluster_metadata-0/00000000000000000000.log: sound, ",
        "d/__cluster_metadata-0: sound, 1 file",
        "d: sound, 4 files",
        "none: cannot be read",
    ]) {
        assert!(verdict.starts_with(expected), "{verdict}\n{expected}");
    }
}

/// Checks that each path on the command line that is not read has its own line. If a run verifies
/// no other file, its exit code is 3. It is 3 in any case if a directory holds no file of a log
/// directory, such as the mount point of a missing disk. Only `lost+found` and partitions that are
/// being deleted are exceptions.
fn prints_a_line_for_each_file_that_is_not_read(context: &Context) {
    context.create("empty");
    context.create("lost+found");
    for file in [
        "x.index",
        ".lock",
        "leader-epoch-checkpoint",
        "notes.txt",
        "foreign/x",
    ] {
        context.write(file, "x");
    }
    context.write("0.log", "");
    let nothing = "it contains no log directory files";
    for (name, expected, code) in [
        ("x.index", "it holds no records", 0),
        (".lock", "it holds no records", 0),
        ("leader-epoch-checkpoint", "it holds no records", 0),
        ("notes.txt", "it is not a log directory file", 0),
        ("empty", nothing, 3),
        ("foreign", &format!("{nothing}; left out: x"), 3),
        ("lost+found", nothing, 0),
        ("lost+found/", nothing, 0),
    ] {
        let line = format!("{name}: not read: {expected}\n");
        let run = context.run(&["dump", "--verify", name]);
        run.assert_code(3).assert_stdout(&line).assert_stderr("");
        let run = context.run(&["dump", "--verify", name, "0.log"]);
        run.assert_code(code)
            .assert_stdout(&format!("{line}0.log: sound, 0 records in 0 batches\n"));
    }
}
