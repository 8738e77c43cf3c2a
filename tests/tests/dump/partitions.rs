//! Tests `dump --verify` on a broker's log directory, where each log is read either as the metadata
//! log or as a topic partition.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::symlink;
use std::path::Path;

use krabka_format_disks::dump;
use krabka_format_tests::forms::Form;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{cases, golden, plain_cases};

use super::support::{CLUSTER, EVERY_TYPE, SEGMENT, batch_at, dump_directory, log, options_for};

/// The directories of four partitions. A broker of Kafka 4.4.0 wrote three of them: `compact-0` was
/// compacted, `tx-0` has transactions, and [`DELETED`] is being deleted. The fourth, `old-0`, has
/// the message formats from before Kafka 0.11. Kafka's classes wrote it without a broker.
const PARTITIONS: &str = "kafka-4.4.0/partitions";
const DELETED: &str = "gone-0.10e5a78f09de4e4abbab4a3e6c79ebbf-delete";

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = cases!(
        suite,
        [
            every_log_of_a_log_directory_is_verified,
            gives_the_same_verdicts_for_a_shell_pattern,
            recognises_a_log_without_its_directory,
            reads_a_topic_that_looks_like_metadata_as_a_topic,
            a_damaged_partition_is_named,
            names_the_offsets_that_are_missing_between_segments,
            a_partition_without_a_log_is_not_sound,
            verifies_a_segment_that_replaces_others,
            a_metadata_log_of_snapshots_alone_is_not_sound,
            a_krabka_node_that_is_only_a_broker_needs_no_metadata_log,
            suggests_a_flag_for_the_log_of_a_partition,
            leaves_out_entries_that_only_look_like_partitions,
            a_link_or_a_file_in_place_of_a_partition_is_not_read,
            a_log_directory_without_meta_properties_is_not_sound
        ]
    );
    let suite = plain_cases!(suite, [no_dump_reads_a_directory_that_cannot_be_listed]);
    suite
        .case_in(
            &[Form::Native, Form::Sandboxed, Form::Node],
            "wasmtime can't list a directory if the name of an entry is not UTF-8",
            "a_partition_whose_name_is_not_utf_8_is_not_sound",
            a_partition_whose_name_is_not_utf_8_is_not_sound,
        )
        .case_in(
            &[Form::Wasmtime],
            "the other forms list a name that is not UTF-8",
            "a_directory_that_cannot_be_listed_has_no_verdict",
            a_directory_that_cannot_be_listed_has_no_verdict,
        )
}

/// Creates a node's log directory `d` with these partitions.
fn create_broker(context: &Context, partitions: &[&str]) {
    let format = ["--log-dir", "d", "--node-id", "1", "--cluster-id", CLUSTER];
    context.run(&format).assert_code(0);
    context.write(&format!("d/__cluster_metadata-0/{SEGMENT}"), metadata_log());
    context.write("d/recovery-point-offset-checkpoint", "0\n0\n");
    for partition in partitions {
        copy_partition(context, partition, &format!("d/{partition}"));
    }
}

/// Returns the metadata log of a node of Kafka 4.2.0.
fn metadata_log() -> Vec<u8> {
    golden::bytes("metadata-logs/4.2.0/00000000000000000000.log")
}

fn copy_partition(context: &Context, partition: &str, to: &str) {
    let directory = golden::path(&format!("{PARTITIONS}/{partition}"));
    for entry in fs::read_dir(directory).expect("it is a directory") {
        let entry = entry.expect("it is listed");
        let name = entry.file_name();
        let name = Path::new(&name).display().to_string();
        let bytes = fs::read(entry.path()).expect("it reads");
        context.write(&format!("{to}/{name}"), bytes);
    }
}

/// The last line about a directory that a broker has used.
const DOCTOR_NOTE: &str = "Note: Valid files do not prove that the node starts: run krabka-format doctor to check that.\n";

fn verify(context: &Context, paths: &[&str], code: i32) -> Vec<String> {
    let run = context.run(&[&["dump", "--verify"], paths].concat());
    run.assert_code(code);
    // Only a broker's directory that lost its `meta.properties` has a remedy here.
    let is_remedy = |line: &str| code == 3 && line.contains("If only meta.properties was lost");
    assert!(
        run.stderr
            .trim_end_matches(DOCTOR_NOTE)
            .lines()
            .all(is_remedy),
        "{run}"
    );
    run.stdout.lines().map(str::to_owned).collect()
}

/// Checks the verdict on each log. The counts are those of `kafka-dump-log --deep-iteration`.
fn every_log_of_a_log_directory_is_verified(context: &Context) {
    create_broker(context, &["compact-0", "tx-0", DELETED]);
    let lines = verify(context, &["d"], 0);
    let metadata_line = &lines[3];
    assert!(
        metadata_line.starts_with(&format!("d/__cluster_metadata-0/{SEGMENT}: sound, ")),
        "{metadata_line}"
    );
    let expected = [
        format!("d/meta.properties: sound, node 1 of cluster {CLUSTER}"),
        "d/bootstrap.records.bin: sound, 6 records".to_owned(),
        format!("d/bootstrap.json: sound, 6 records, cluster {CLUSTER}"),
        metadata_line.clone(),
        "d/__cluster_metadata-0: sound, 1 file".to_owned(),
        format!("d/compact-0/{SEGMENT}: sound, 5 records in 10 batches, offsets 49 to 295"),
        "d/compact-0/00000000000000000296.log: sound, 4 records in 4 batches, offsets 296 to 299"
            .to_owned(),
        "d/compact-0: sound, 2 files; left out: 8 files without records".to_owned(),
        format!("d/{DELETED}/{SEGMENT}: sound, 1 record in 1 batch, offsets 0 to 0"),
        format!("d/{DELETED}: sound, 1 file; left out: 2 files without records"),
        format!("d/tx-0/{SEGMENT}: sound, 12 records in 4 batches, offsets 0 to 11"),
        "d/tx-0: sound, 1 file; left out: 5 files without records".to_owned(),
        "d: sound, 8 files; left out: 1 file without records".to_owned(),
    ];
    assert_eq!(lines, expected);
    // For a single partition, the lines are the same.
    assert_eq!(verify(context, &["d/compact-0"], 0), expected[5..8]);
    // Records in the old formats are not read, so there is no verdict.
    copy_partition(context, "old-0", "d/old-0");
    let lines = verify(context, &["d/old-0"], 3);
    let expected = [
        format!(
            "d/old-0/{SEGMENT}: not read: 4 of 4 batches: the message has the format of Kafka \
             before 0.11 (magic 0), which is not read"
        ),
        "d/old-0: not read: 1 of 1 file".to_owned(),
    ];
    assert_eq!(lines, expected);
    // A message of magic 0 with a wrong checksum is still recognised, and reported as corrupt.
    let name = format!("d/old-0/{SEGMENT}");
    let mut bytes = golden::bytes(&format!("{PARTITIONS}/old-0/{SEGMENT}"));
    bytes[12] ^= 1;
    context.write(&name, bytes);
    let lines = verify(context, &[&name], 3);
    assert!(
        lines[0].contains("position 0: Record is corrupt (stored crc = "),
        "{lines:?}"
    );
}

/// Checks `dump --verify /data/*`, which also prints a line for each file without records.
fn gives_the_same_verdicts_for_a_shell_pattern(context: &Context) {
    create_broker(context, &["compact-0", "tx-0"]);
    let paths = [
        "d/__cluster_metadata-0",
        "d/bootstrap.json",
        "d/bootstrap.records.bin",
        "d/compact-0",
        "d/meta.properties",
        "d/recovery-point-offset-checkpoint",
        "d/tx-0",
    ];
    let lines = verify(context, &paths, 0);
    let directory_lines = verify(context, &["d"], 0);
    let checkpoint = "d/recovery-point-offset-checkpoint: not read: it holds no records";
    for line in &lines {
        let is_known = directory_lines.contains(line) || line == checkpoint;
        assert!(is_known, "{line}\n{directory_lines:#?}");
    }
    assert_eq!(lines.len(), directory_lines.len(), "{lines:#?}");
}

/// Checks a segment by itself, as after `cd /data/orders-0`. The first batch shows that it belongs
/// to a partition.
fn recognises_a_log_without_its_directory(context: &Context) {
    for partition in ["compact-0", "tx-0"] {
        let name = format!("{PARTITIONS}/{partition}/{SEGMENT}");
        context.write(SEGMENT, golden::bytes(&name));
        let lines = verify(context, &[SEGMENT], 0);
        assert!(lines[0].contains(": sound, "), "{lines:?}");
    }
    // Here, the first batch shows that the segment belongs to the metadata log. So a gap is damage.
    for directory in ["backup/", ""] {
        let name = format!("{directory}{SEGMENT}");
        context.write(&name, log("gap/00000000000000000000.log"));
        let lines = verify(context, &[&name], 3);
        assert!(lines[0].contains("instead of 1"), "{lines:?}");
    }
}

/// Checks a topic whose records look like metadata. Users may write anything to a topic, and
/// compaction leaves gaps.
fn reads_a_topic_that_looks_like_metadata_as_a_topic(context: &Context) {
    create_broker(context, &[]);
    for directory in ["orders-0", DELETED] {
        let name = format!("d/{directory}/{SEGMENT}");
        context.write(&name, log("gap/00000000000000000000.log"));
        for path in ["d", &format!("d/{directory}"), &name] {
            let lines = verify(context, &[path], 0);
            let sound = format!("{name}: sound, ");
            assert!(
                lines.iter().any(|line| line.starts_with(&sound)),
                "{lines:#?}"
            );
        }
    }
}

fn a_damaged_partition_is_named(context: &Context) {
    create_broker(context, &["compact-0", "tx-0"]);
    let name = format!("d/tx-0/{SEGMENT}");
    let mut bytes = golden::bytes(&format!("{PARTITIONS}/tx-0/{SEGMENT}"));
    bytes[80] ^= 1;
    context.write(&name, &bytes);
    let lines = verify(context, &["d"], 3);
    let has_line = |expected: &str| lines.iter().any(|line| line.starts_with(expected));
    let record = "damaged, 1 error, the first at offset 0, position 0: Record is corrupt (";
    assert!(has_line(&format!("{name}: {record}")), "{lines:#?}");
    assert!(has_line("d/tx-0: damaged: 1 of 1 file;"), "{lines:#?}");
    assert!(has_line("d/compact-0: sound, 2 files;"), "{lines:#?}");
    assert!(has_line("d: damaged: 1 of 7 files;"), "{lines:#?}");
}

/// Checks a metadata log that lacks records between two segments. Each segment is sound by itself.
/// The gap is damage, because the metadata log is never compacted.
fn names_the_offsets_that_are_missing_between_segments(context: &Context) {
    let name = |offset: u64| format!("p/__cluster_metadata-0/{offset:020}.log");
    for offset in [0, 1, 3] {
        context.write(&name(offset), batch_at(offset));
    }
    let lines = verify(context, &["p/__cluster_metadata-0"], 3);
    assert!(lines[..3].iter().all(|line| line.contains(": sound, ")));
    let expected = |first: u64| {
        format!(
            "p/__cluster_metadata-0: damaged: the records at offsets {first} to 2 are missing: a \
             segment before 00000000000000000003.log is lost or truncated"
        )
    };
    assert_eq!(lines[3], expected(2));
    // After a power failure, a segment can be empty.
    context.write(&name(1), "");
    let lines = verify(context, &["p/__cluster_metadata-0"], 3);
    assert_eq!(lines[3], expected(1));
    fs::remove_file(context.path(&name(3))).expect("it is there");
    verify(context, &["p/__cluster_metadata-0"], 0);
    // Records before the first segment must be in a snapshot, or they are lost.
    fs::remove_file(context.path(&name(0))).expect("it is there");
    let lines = verify(context, &["p/__cluster_metadata-0"], 3);
    let expected = "p/__cluster_metadata-0: damaged: the log begins at offset 1, and no snapshot \
                    holds the records before it";
    assert_eq!(lines[1], expected);
}

/// Checks a partition without a log: a broker always keeps the last segment, however old it is.
fn a_partition_without_a_log_is_not_sound(context: &Context) {
    create_broker(context, &["tx-0"]);
    fs::remove_file(context.path(&format!("d/tx-0/{SEGMENT}"))).expect("it is there");
    let lines = verify(context, &["d"], 3);
    let expected = "d/tx-0: damaged: it is a partition directory, but has no log; left out: 5 \
                    files without records";
    assert!(lines.iter().any(|line| line == expected), "{lines:#?}");
    let last = lines.last().expect("a line");
    assert!(last.starts_with("d: damaged: 1 partition;"), "{last}");
    // A dump of only this directory prints the same line.
    assert_eq!(verify(context, &["d/tx-0"], 3), [expected]);
    assert_eq!(verify(context, &["d/tx-0/"], 3).len(), 1);
    // An empty partition is damaged too.
    context.create("d/empty-0");
    let lines = verify(context, &["d"], 3);
    let expected = "d/empty-0: damaged: it is a partition directory, but has no log";
    assert!(lines.iter().any(|line| line == expected), "{lines:#?}");
    // If the command line names this directory, it may also be a log directory that is not
    // formatted. So the line reports no damage.
    let lines = verify(context, &["d/meta.properties", "d/empty-0"], 3);
    let expected = "d/empty-0: not read: it contains no log directory files";
    assert_eq!(lines[1], expected);
    fs::remove_dir(context.path("d/empty-0")).expect("it is empty");
    // A partition that is being deleted may lack any file.
    let from = context.path("d/tx-0");
    let to = context.path(&format!("d/{DELETED}"));
    fs::rename(from, to).expect("it is renamed");
    let expected = format!(
        "d/{DELETED}: not read: it contains no log directory files; left out: 5 files without \
         records"
    );
    let lines = verify(context, &["d"], 0);
    assert!(lines.contains(&expected), "{lines:#?}");
    assert_eq!(verify(context, &[&format!("d/{DELETED}")], 3), [expected]);
    verify(context, &["d/meta.properties", &format!("d/{DELETED}")], 0);
}

/// Checks a partition whose node stopped after compaction, before it renamed the new segment. At
/// the next start, the node does so. Kafka's tool does not know the file.
fn verifies_a_segment_that_replaces_others(context: &Context) {
    copy_partition(context, "tx-0", "tx-0");
    let segment = format!("tx-0/{SEGMENT}");
    let swap = format!("{segment}.swap");
    fs::rename(context.path(&segment), context.path(&swap)).expect("it is renamed");
    let lines = verify(context, &["tx-0"], 0);
    let expected = format!("{swap}: sound, 12 records in 4 batches, offsets 0 to 11");
    assert_eq!(lines[0], expected);
    assert_eq!(verify(context, &[&swap], 0), [expected]);
    let run = context.run(&["dump", &swap]);
    run.assert_code(0)
        .assert_stderr(&format!("Ignoring unknown file {swap}\n"));
}

/// Checks a metadata log without segments. A node that has run always keeps one. Before that, the
/// formatter has written only the zero checkpoint.
fn a_metadata_log_of_snapshots_alone_is_not_sound(context: &Context) {
    let zero = "00000000000000000000-0000000000.checkpoint";
    let later = "00000000000000000045-0000000002.checkpoint";
    let directory = "kafka-4.4-trunk/standalone/d1/__cluster_metadata-0";
    let snapshot = golden::bytes(&format!("{directory}/{zero}"));
    for (index, (files, is_sound)) in [
        (&[zero][..], true),
        (&[zero, "quorum-state"], false),
        (&[zero, later], false),
        (&[later], false),
        (&[later, "00000000000000000045.log"], true),
    ]
    .into_iter()
    .enumerate()
    {
        let log = format!("{index}/__cluster_metadata-0");
        for name in files {
            let bytes = if name.ends_with("checkpoint") {
                snapshot.as_slice()
            } else {
                b""
            };
            context.write(&format!("{log}/{name}"), bytes);
        }
        let lines = verify(context, &[&log], if is_sound { 0 } else { 3 });
        let expected = if is_sound {
            "sound, "
        } else {
            "damaged: it is a partition directory, but has no log"
        };
        let last = lines.last().expect("a line");
        assert!(last.starts_with(&format!("{log}: {expected}")), "{last}");
    }
}

/// Checks a krabka node that is only a broker. It has no metadata log, but keeps its snapshots in
/// the directory `observer`. A controller has a `quorum-state`, and always keeps a segment.
fn a_krabka_node_that_is_only_a_broker_needs_no_metadata_log(context: &Context) {
    create_broker(context, &["tx-0"]);
    let log = "d/__cluster_metadata-0";
    fs::remove_file(context.path(&format!("{log}/{SEGMENT}"))).expect("it is there");
    let name = "00000000000000000061-0000000002.checkpoint";
    let snapshot = golden::bytes(&format!("metadata-logs/4.2.0/{name}"));
    context.write(&format!("{log}/observer/{name}"), snapshot);
    let lines = verify(context, &["d"], 0);
    let expected =
        format!("{log}: not read: it contains no log directory files; left out: observer");
    assert!(lines.contains(&expected), "{lines:#?}");
    verify(context, &["d/meta.properties", log], 0);
    let lines = verify(context, &[&format!("{log}/observer")], 0);
    assert_eq!(lines[1], format!("{log}/observer: sound, 1 file"));
    context.write(&format!("{log}/quorum-state"), "{}");
    let lines = verify(context, &["d"], 3);
    let expected = format!(
        "{log}: damaged: it is a partition directory, but has no log; left out: 1 file without \
         records, observer"
    );
    assert!(lines.contains(&expected), "{lines:#?}");
}

/// Checks that the advice goes to standard error. Standard output stays the same as Kafka's.
fn suggests_a_flag_for_the_log_of_a_partition(context: &Context) {
    let name = format!("tx-0/{SEGMENT}");
    copy_partition(context, "tx-0", "tx-0");
    let run = context.run(&["dump", &name]);
    run.assert_code(0)
        .assert_stdout_contains(" payload: Error at 0, skipping. ")
        .assert_stderr(&format!(
            "Note: {name} is the log of a topic partition, and its records are not metadata. Add \
             --deep-iteration to read them as records of a topic.\n"
        ));
    let run = context.run(&["dump", "--deep-iteration", &name]);
    run.assert_code(0).assert_stderr("");
    // `--deep-iteration` cannot be used with `--topic`, so the note does not suggest it.
    let run = context.run(&["dump", "--topic", "orders", &name]);
    run.assert_code(0).assert_stderr_contains(&format!(
        "Note: {name} is the log of a topic partition, and its records are not metadata.\n"
    ));
}

fn leaves_out_entries_that_only_look_like_partitions(context: &Context) {
    create_broker(context, &["tx-0"]);
    context.write("d/notes-2024", "a file");
    context.write("d/server.log", "[2026-11-30] INFO started");
    context.write("d/lost+found/x.log", "");
    context.write("d/tx-0/00000000000000000000.log.deleted", "");
    context.write("d/tx-0/orders-0/00000000000000000000.log", "");
    let lines = verify(context, &["d"], 0);
    let last = lines.last().expect("a line");
    let expected = "; left out: 1 file without records, lost+found, notes-2024, server.log";
    assert!(last.ends_with(expected), "{last}");
    let partition_line = lines.iter().find(|line| line.starts_with("d/tx-0: "));
    let expected = "; left out: 5 files without records, 1 file to be deleted, orders-0";
    assert!(
        partition_line.is_some_and(|line| line.ends_with(expected)),
        "{lines:#?}"
    );
}

/// Checks that a log is not called sound if it was not read.
fn a_link_or_a_file_in_place_of_a_partition_is_not_read(context: &Context) {
    create_broker(context, &[]);
    copy_partition(context, "tx-0", "elsewhere");
    for partition in ["__cluster_metadata-0", "orders-0"] {
        let path = format!("d/{partition}");
        fs::remove_dir_all(context.path(&path)).ok();
        symlink("../elsewhere", context.path(&path)).expect("a link is made");
        let run = context.run(&["dump", "--verify", "d"]);
        run.assert_code(4)
            .assert_stdout_contains(&format!("{path}: cannot be read\n"))
            .assert_stdout_contains("d: not read: 1 of ")
            .assert_stderr(&format!(
                "cannot open {path}: it is a symlink, which is not followed\n{DOCTOR_NOTE}"
            ));
        fs::remove_file(context.path(&path)).expect("it is there");
    }
    context.write("d/__cluster_metadata-0", "a file");
    for (options, end) in [
        (&["dump", "--verify", "d"][..], DOCTOR_NOTE),
        (&["dump", "d"], ""),
    ] {
        let run = context.run(options);
        run.assert_code(4).assert_stderr(&format!(
            "cannot open d/__cluster_metadata-0: not a directory\n{end}"
        ));
    }
}

/// Checks a directory whose name is not UTF-8. Its name is shown with U+FFFD, like the name of a
/// directory that really contains this character. If that directory exists too, it is read only
/// once.
fn a_partition_whose_name_is_not_utf_8_is_not_sound(context: &Context) {
    create_broker(context, &["tx-0"]);
    let name = OsStr::from_bytes(b"d/t\xff-0");
    fs::rename(
        context.path("d/tx-0"),
        Path::new(&context.path("")).join(name),
    )
    .expect("it is renamed");
    let shown = "d/t\u{fffd}-0";
    let refusal = format!("cannot open {shown}: its name is not UTF-8\n{DOCTOR_NOTE}");
    for sound in [0, 1] {
        let run = context.run(&["dump", "--verify", "d"]);
        run.assert_code(4)
            .assert_stderr(&refusal)
            .assert_stdout_contains(&format!("{shown}: cannot be read\n"))
            .assert_stdout_contains("d: not read: 1 of ");
        let segment = format!("{shown}/{SEGMENT}: sound, ");
        assert_eq!(
            run.stdout.matches(&segment).count(),
            sound,
            "{}",
            run.stdout
        );
        copy_partition(context, "tx-0", shown);
    }
}

/// The reason why a directory cannot be listed.
const NOT_LISTED: &str = "the WASI runtime cannot list names that are not UTF-8";

fn a_directory_that_cannot_be_listed_has_no_verdict(context: &Context) {
    create_broker(context, &["tx-0"]);
    let name = Path::new(OsStr::from_bytes(b"d/tx-0/\xff"));
    fs::write(context.dir().join(name), "").expect("a file is written");
    let run = context.run(&["dump", "--verify", "d"]);
    run.assert_code(4)
        .assert_stderr(&format!("cannot list d/tx-0: {NOT_LISTED}\n{DOCTOR_NOTE}"))
        .assert_stdout_contains("d/tx-0: cannot be read\n")
        .assert_stdout_contains("d: not read: 1 of ");
}

/// Checks every form of a dump in a WASI runtime that cannot list names that are not UTF-8. The
/// listing then has a single entry, named U+FFFD.
fn no_dump_reads_a_directory_that_cannot_be_listed() {
    let disk = SimulatedFilesystem::new().fifo("/d/orders-0/\u{fffd}");
    for form in [
        dump::OutputFormat::Text,
        dump::OutputFormat::Json,
        dump::OutputFormat::State,
        dump::OutputFormat::Verdict,
    ] {
        let options = options_for(form);
        let output = dump_directory(&disk, "/d/orders-0", &options);
        let expected = format!("cannot list /d/orders-0: {NOT_LISTED}");
        assert_eq!((output.code, output.diagnosis), (4, vec![expected]));
    }
}

fn a_log_directory_without_meta_properties_is_not_sound(context: &Context) {
    create_broker(context, &["tx-0"]);
    fs::remove_file(context.path("d/meta.properties")).expect("it is there");
    let lines = verify(context, &["d"], 3);
    let last = lines.last().expect("a line");
    let damaged = "damaged: there is no meta.properties, and no node starts without it";
    assert!(last.starts_with(&format!("d: {damaged}")), "{last}");
    // A directory also counts as a log directory if it has a file of bootstrap records. In the
    // layout of Apache Kafka, this file is `bootstrap.checkpoint`.
    let records = golden::bytes("kafka-4.3.1/static/d2/bootstrap.checkpoint");
    context.write("k/bootstrap.checkpoint", records);
    let lines = verify(context, &["k"], 3);
    assert_eq!(lines[1], format!("k: {damaged}"));
    // A directory with a broker's lock file is a log directory, even if it has no partitions, and
    // whatever its name is.
    for directory in ["data", "kafka-0"] {
        context.write(&format!("{directory}/.lock"), "");
        let lines = verify(context, &[directory], 3);
        let expected = format!("{directory}: {damaged}; left out: 1 file without records");
        assert_eq!(lines, [expected]);
    }
    // A directory of copies is not a log directory.
    context.write(&format!("copies/{SEGMENT}"), log(EVERY_TYPE));
    verify(context, &["copies"], 0);
}
