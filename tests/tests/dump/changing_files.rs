//! Files that change while they are read, and files whose reads fail. If a read fails, a dump
//! prints no verdict on the bytes before it.

use krabka_format_disks::dump::OutputFormat;
use krabka_format_formatter::filesystem::{ErrorKind, Filesystem as _, Operation};
use krabka_format_tests::dumped::{CapturedDump, MemoryFile};
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{forms, golden, plain_cases};
use std::os::unix::fs::symlink;

use super::support::{SEGMENT, batch_at, dump_directory, log, options_for};

const METADATA_LOG: &str = "log-4.3.1/00000000000000000000.log";

/// A valid `meta.properties`.
const PROPERTIES: &str = "version=1\nnode.id=1\ncluster.id=AAECAwQFBgcICQoLDA0ODw\n";

pub(crate) fn cases(suite: Suite) -> Suite {
    let suite = plain_cases!(
        suite,
        [
            prints_one_line_for_a_file_that_fails,
            a_file_that_shrank_is_not_sound,
            reports_a_growing_file_as_sound_up_to_its_first_size,
            says_how_far_a_partly_read_file_is_sound,
            a_partly_read_log_directory_is_not_damaged,
            a_file_that_a_node_removes_is_not_missing,
            a_file_that_cannot_be_read_is_not_missing,
            dumps_the_other_files_if_a_node_removes_one
        ]
    );
    suite.case_requiring(
        &forms::require_root("root owns /proc/self/mem of a process that is not dumpable"),
        &[forms::Form::Native, forms::Form::Sandboxed],
        "a foreign runtime follows no link out of its directories",
        "fails_for_a_file_that_cannot_be_read_at_all",
        fails_for_a_file_that_cannot_be_read_at_all,
    )
}

/// Checks that a dump reports only the failed read, and no verdict on the bytes
/// before it.
fn prints_one_line_for_a_file_that_fails() {
    for name in [METADATA_LOG, "ordinary/00000000000000000000.log"] {
        let bytes = log(name);
        for at in 0..=bytes.len() {
            let mut file = MemoryFile::new(bytes.clone())
                .failing_at(at)
                .with_max_read(50);
            let output = CapturedDump::from_file(&mut file, SEGMENT, OutputFormat::Verdict);
            assert_eq!(output.lines, [format!("{SEGMENT}: cannot be read")], "{at}");
            let error = format!("cannot read {SEGMENT}: input/output error");
            assert_eq!((output.code, output.diagnosis), (4, vec![error]), "{at}");
        }
    }
}

fn a_file_that_shrank_is_not_sound() {
    let bytes = log(METADATA_LOG);
    let changed = |name: &str| format!("{name}: not read: it changed while it was read");
    let size = u64::try_from(bytes.len() + 1000).expect("it fits");
    for length in 0..=bytes.len() {
        let file = MemoryFile::new(bytes[..length].to_vec());
        let output =
            CapturedDump::from_file(&mut file.with_size(size), SEGMENT, OutputFormat::Verdict);
        assert_eq!((output.code, output.lines), (3, vec![changed(SEGMENT)]));
        let file = MemoryFile::new(bytes[..length].to_vec());
        let output =
            CapturedDump::from_file(&mut file.with_size(size), SEGMENT, OutputFormat::Text);
        assert_eq!((output.code, output.diagnosis), (3, vec![changed(SEGMENT)]));
    }
    for (name, golden) in [
        (
            "bootstrap.records.bin",
            "krabka-1.x/bootstrap-golden.records.bin",
        ),
        (
            "bootstrap.checkpoint",
            "kafka-4.3.1/static/d2/bootstrap.checkpoint",
        ),
    ] {
        let bytes = golden::bytes(golden);
        let size = u64::try_from(bytes.len() + 1).expect("it fits");
        for length in 0..=bytes.len() {
            let mut file = MemoryFile::new(bytes[..length].to_vec()).with_size(size);
            let output = CapturedDump::from_file(&mut file, name, OutputFormat::Verdict);
            assert_eq!((output.code, output.lines), (3, vec![changed(name)]));
        }
    }
}

/// Checks a file that grows, like the segment that a node writes to.
fn reports_a_growing_file_as_sound_up_to_its_first_size() {
    let mut bytes = log(METADATA_LOG);
    let size = u64::try_from(bytes.len()).expect("it fits");
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, OutputFormat::Verdict);
    bytes.extend([0; 100]);
    let mut file = MemoryFile::new(bytes).with_size(size);
    let output = CapturedDump::from_file(&mut file, SEGMENT, OutputFormat::Verdict);
    let expected = format!(": sound up to byte {size} of a growing file, ");
    assert_eq!(output.code, 0);
    assert_eq!(
        output.lines,
        [intact.lines[0].replace(": sound, ", &expected)]
    );
}

/// Checks a dump with a limit of bytes. The first batch of the log ends at byte 174.
fn says_how_far_a_partly_read_file_is_sound() {
    let bytes = log(METADATA_LOG);
    let size = bytes.len();
    let verify_up_to = |limit: usize| {
        let mut options = options_for(OutputFormat::Verdict);
        options.max_bytes = Some(limit.try_into().expect("it fits"));
        let mut file = MemoryFile::new(bytes.clone());
        let output = CapturedDump::with_options(&mut file, SEGMENT, &options);
        (output.code, output.lines.join("\n"))
    };
    let sound =
        format!("{SEGMENT}: sound up to byte 174 of {size}, 3 records in 1 batch, offsets 0 to 2");
    assert_eq!(verify_up_to(174), (0, sound.clone()));
    assert_eq!(verify_up_to(175), (0, sound));
    let not_read =
        |limit| format!("{SEGMENT}: not read: its first {limit} bytes contain no complete batch");
    assert_eq!(verify_up_to(173), (3, not_read(173)));
    assert_eq!(verify_up_to(0), (3, not_read(0)));
    let (code, whole) = verify_up_to(size);
    assert_eq!(code, 0);
    assert!(whole.starts_with(&format!("{SEGMENT}: sound, ")), "{whole}");
}

/// Checks a log directory whose logs are read up to a limit of bytes. The records after the limit
/// are not missing.
fn a_partly_read_log_directory_is_not_damaged() {
    let disk = SimulatedFilesystem::new()
        .file("/d/meta.properties", PROPERTIES)
        .file(
            "/d/__cluster_metadata-0/00000000000000000000.log",
            [batch_at(0), batch_at(1), batch_at(2)].concat(),
        )
        .file(
            "/d/__cluster_metadata-0/00000000000000000003.log",
            batch_at(3),
        );
    let verify_up_to = |disk: &SimulatedFilesystem, limit| {
        let mut options = options_for(OutputFormat::Verdict);
        options.max_bytes = Some(limit);
        let output = dump_directory(disk, "/d", &options);
        assert_eq!(output.diagnosis, [] as [String; 0]);
        let lines: Vec<String> = output.lines.into_iter().skip(1).collect();
        (output.code, lines)
    };
    let log = "/d/__cluster_metadata-0";
    let sound = [
        format!(
            "{log}/{SEGMENT}: sound up to byte 144 of 216, 2 records in 2 batches, offsets 0 to 1"
        ),
        format!("{log}/00000000000000000003.log: sound, 1 record in 1 batch, offsets 3 to 3"),
        format!("{log}: sound, 2 files"),
        "/d: sound, 3 files".to_owned(),
    ];
    assert_eq!(verify_up_to(&disk, 150), (0, sound.to_vec()));
    let not_read = [
        format!("{log}/{SEGMENT}: not read: its first 71 bytes contain no complete batch"),
        format!(
            "{log}/00000000000000000003.log: not read: its first 71 bytes contain no complete batch"
        ),
        format!("{log}: not read: 2 of 2 files"),
        "/d: not read: 2 of 3 files".to_owned(),
    ];
    assert_eq!(verify_up_to(&disk, 71), (0, not_read.to_vec()));
    // Two segments with the same offset are damage, wherever the limit is.
    let disk = disk.file(
        "/d/__cluster_metadata-0/00000000000000000001.log",
        [batch_at(1), batch_at(2)].concat(),
    );
    let (code, lines) = verify_up_to(&disk, 150);
    let expected = "damaged: 00000000000000000001.log begins at offset 1, which is also in the \
                    segment before it";
    assert_eq!((code, &lines[3]), (3, &format!("{log}: {expected}")));
}

/// The directory of a metadata log with a snapshot and three segments, and the names of these
/// files.
const PARTITION: &str = "/__cluster_metadata-0";
const PARTITION_FILES: [&str; 4] = [
    "00000000000000000001-0000000001.checkpoint",
    "00000000000000000001.log",
    "00000000000000000002.log",
    "00000000000000000003.log",
];

fn partition() -> SimulatedFilesystem {
    let [snapshot, segments @ ..] = PARTITION_FILES;
    let snapshot = format!("{PARTITION}/{snapshot}");
    let bytes = golden::bytes("kafka-4.3.1/static/d2/bootstrap.checkpoint");
    let disk = SimulatedFilesystem::new().file(&snapshot, bytes);
    (1..).zip(segments).fold(disk, |disk, (offset, name)| {
        disk.file(&format!("{PARTITION}/{name}"), batch_at(offset))
    })
}

/// Verifies the partition. Returns the exit code, and the outcome for each file and for the
/// directory.
fn verify_partition(disk: &SimulatedFilesystem) -> (u8, Vec<String>) {
    let options = options_for(OutputFormat::Verdict);
    let output = dump_directory(disk, PARTITION, &options);
    let outcome = |line: &String| {
        let (_, outcome) = line.split_once(": ").expect("an outcome");
        outcome.to_owned()
    };
    (output.code, output.lines.iter().map(outcome).collect())
}

/// Removes files as a running node does.
type Removal = fn(&SimulatedFilesystem);

/// Checks a running node that removes old files after the directory was listed.
fn a_file_that_a_node_removes_is_not_missing() {
    assert_eq!(verify_partition(&partition()).0, 0);
    let removals: [(usize, Removal); 3] = [
        (0, |disk| remove(disk, &PARTITION_FILES[..1])),
        (1, |disk| remove(disk, &PARTITION_FILES[..2])),
        (2, |disk| remove(disk, &PARTITION_FILES[2..3])),
    ];
    for (last, removal) in removals {
        let disk = partition();
        disk.before_next(Operation::Open, removal);
        let (code, outcomes) = verify_partition(&disk);
        let expected = "not read: it was removed after the directory was listed";
        assert_eq!(outcomes[last], expected);
        let sound = outcomes[4].starts_with("sound, ");
        assert!(sound && code == 0, "{outcomes:#?}");
    }
}

/// Checks dumps without `--verify`. If the node removes a segment whose records are in a snapshot,
/// the dump succeeds. If the last segment is gone, the dump fails, because it lacks the latest
/// records.
fn dumps_the_other_files_if_a_node_removes_one() {
    let snapshot = golden::bytes("kafka-4.3.1/static/d2/bootstrap.checkpoint");
    let name = format!("{PARTITION}/00000000000000000002-0000000001.checkpoint");
    for form in [OutputFormat::Text, OutputFormat::Json, OutputFormat::State] {
        let options = options_for(form);
        let dump_during = |removal: Removal| {
            let disk = partition().file(&name, snapshot.as_slice());
            disk.before_next(Operation::Open, removal);
            let output = dump_directory(&disk, PARTITION, &options);
            (output.code, output.diagnosis.join("\n"))
        };
        let [_, first, _, last] = PARTITION_FILES.map(|name| format!("{PARTITION}/{name}"));
        let removed = format!("{first}: not read: it was removed after the directory was listed");
        let output = dump_during(|disk| remove(disk, &PARTITION_FILES[1..2]));
        assert_eq!(output, (0, removed));
        let missing = format!("cannot open {last}: no such file or directory");
        let output = dump_during(|disk| remove(disk, &PARTITION_FILES[3..]));
        assert_eq!(output, (4, missing));
    }
}

fn remove(disk: &SimulatedFilesystem, names: &[&str]) {
    let opened = disk.open(PARTITION).expect("it is there");
    for name in names {
        opened.directory.remove_file(name).expect("it is there");
    }
}

fn a_file_that_cannot_be_read_is_not_missing() {
    for (index, name) in PARTITION_FILES.into_iter().enumerate() {
        for kind in [ErrorKind::InputOutput, ErrorKind::PermissionDenied] {
            let disk = partition().inaccessible(&format!("{PARTITION}/{name}"), kind);
            let (code, outcomes) = verify_partition(&disk);
            assert_eq!(outcomes[index], "cannot be read");
            assert_eq!((code, outcomes[4].as_str()), (4, "not read: 1 of 4 files"));
        }
    }
}

/// Checks a file that has size 0, but fails when it is read.
fn fails_for_a_file_that_cannot_be_read_at_all(context: &Context) {
    symlink("/proc/self/mem", context.path(SEGMENT)).expect("a link is made");
    let run = context.run(&["dump", "--verify", SEGMENT]);
    run.assert_code(4)
        .assert_stdout(&format!("{SEGMENT}: cannot be read\n"))
        .assert_stderr(&format!("cannot read {SEGMENT}: input/output error\n"));
}
