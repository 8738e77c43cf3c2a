//! Files that change while they are read, and files whose reads fail. If a read fails, a dump
//! prints no verdict on the bytes before it.

use krabka_format_core::dump::{Form, Options};
use krabka_format_core::filesystem::{ErrorKind, Filesystem as _, Operation};
use krabka_format_tests::dumped::{CapturedDump, MemoryFile};
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::{forms, golden};
use std::os::unix::fs::symlink;

use super::support::{SEGMENT, batch_at, dumped_directory, log};

const PLAIN: &str = "log-4.3.1/00000000000000000000.log";

/// A sound `meta.properties`.
const PROPERTIES: &str = "version=1\nnode.id=1\ncluster.id=AAECAwQFBgcICQoLDA0ODw\n";

pub(crate) fn cases(suite: Suite) -> Suite {
    suite
        .plain("prints_one_line_for_a_file_that_fails", failing)
        .plain("a_file_that_shrank_is_not_sound", shrinking)
        .plain(
            "reports_a_growing_file_as_sound_up_to_its_first_size",
            growing,
        )
        .plain("says_how_far_a_partly_read_file_is_sound", bounded)
        .plain("a_partly_read_log_directory_is_not_damaged", partly_read)
        .plain("a_file_that_a_node_removes_is_not_missing", removed)
        .plain("a_file_that_cannot_be_read_is_not_missing", unreadable)
        .plain(
            "dumps_the_other_files_if_a_node_removes_one",
            removed_from_dump,
        )
        .case_where(
            &forms::require_root("root owns /proc/self/mem of a process that is not dumpable"),
            &[forms::Form::Native, forms::Form::Sandboxed],
            "a foreign runtime follows no link out of its directories",
            "fails_for_a_file_that_cannot_be_read_at_all",
            no_byte,
        )
}

/// Checks that a dump reports only the failed read, and no verdict on the bytes
/// before it.
fn failing() {
    for name in [PLAIN, "ordinary/00000000000000000000.log"] {
        let bytes = log(name);
        for at in 0..=bytes.len() {
            let mut file = MemoryFile::new(bytes.clone())
                .failing_at(at)
                .with_max_read(50);
            let told = CapturedDump::from_file(&mut file, SEGMENT, Form::Verdict);
            assert_eq!(told.lines, [format!("{SEGMENT}: cannot be read")], "{at}");
            let error = format!("cannot read {SEGMENT}: input/output error");
            assert_eq!((told.code, told.diagnosis), (4, vec![error]), "{at}");
        }
    }
}

fn shrinking() {
    let bytes = log(PLAIN);
    let changed = |name: &str| format!("{name}: not read: it changed while it was read");
    let size = u64::try_from(bytes.len() + 1000).expect("it fits");
    for length in 0..=bytes.len() {
        let file = MemoryFile::new(bytes[..length].to_vec());
        let told = CapturedDump::from_file(&mut file.with_size(size), SEGMENT, Form::Verdict);
        assert_eq!((told.code, told.lines), (3, vec![changed(SEGMENT)]));
        let file = MemoryFile::new(bytes[..length].to_vec());
        let told = CapturedDump::from_file(&mut file.with_size(size), SEGMENT, Form::Text);
        assert_eq!((told.code, told.diagnosis), (3, vec![changed(SEGMENT)]));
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
            let told = CapturedDump::from_file(&mut file, name, Form::Verdict);
            assert_eq!((told.code, told.lines), (3, vec![changed(name)]));
        }
    }
}

/// Checks a file that grows, like the segment that a node writes to.
fn growing() {
    let mut bytes = log(PLAIN);
    let size = u64::try_from(bytes.len()).expect("it fits");
    let intact = CapturedDump::from_bytes(&bytes, SEGMENT, Form::Verdict);
    bytes.extend([0; 100]);
    let mut file = MemoryFile::new(bytes).with_size(size);
    let told = CapturedDump::from_file(&mut file, SEGMENT, Form::Verdict);
    let expected = format!(": sound up to byte {size} of a growing file, ");
    assert_eq!(told.code, 0);
    assert_eq!(
        told.lines,
        [intact.lines[0].replace(": sound, ", &expected)]
    );
}

/// Checks a dump with a limit of bytes. The first batch of the log ends at byte 174.
fn bounded() {
    let bytes = log(PLAIN);
    let size = bytes.len();
    let within = |most: usize| {
        let mut options = Options::default();
        options.form = Form::Verdict;
        options.max_bytes = Some(most.try_into().expect("it fits"));
        let mut file = MemoryFile::new(bytes.clone());
        let told = CapturedDump::with_options(&mut file, SEGMENT, &options);
        (told.code, told.lines.join("\n"))
    };
    let sound =
        format!("{SEGMENT}: sound up to byte 174 of {size}, 3 records in 1 batch, offsets 0 to 2");
    assert_eq!(within(174), (0, sound.clone()));
    assert_eq!(within(175), (0, sound));
    let none =
        |most| format!("{SEGMENT}: not read: its first {most} bytes contain no complete batch");
    assert_eq!(within(173), (3, none(173)));
    assert_eq!(within(0), (3, none(0)));
    let (code, whole) = within(size);
    assert_eq!(code, 0);
    assert!(whole.starts_with(&format!("{SEGMENT}: sound, ")), "{whole}");
}

/// Checks a log directory whose logs are read up to a limit of bytes. The records after the limit
/// are not missing.
fn partly_read() {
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
    let within = |disk: &SimulatedFilesystem, most| {
        let mut options = Options::default();
        options.form = Form::Verdict;
        options.max_bytes = Some(most);
        let told = dumped_directory(disk, "/d", &options);
        assert_eq!(told.diagnosis, [] as [String; 0]);
        let lines: Vec<String> = told.lines.into_iter().skip(1).collect();
        (told.code, lines)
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
    assert_eq!(within(&disk, 150), (0, sound.to_vec()));
    let none = [
        format!("{log}/{SEGMENT}: not read: its first 71 bytes contain no complete batch"),
        format!(
            "{log}/00000000000000000003.log: not read: its first 71 bytes contain no complete batch"
        ),
        format!("{log}: not read: 2 of 2 files"),
        "/d: not read: 2 of 3 files".to_owned(),
    ];
    assert_eq!(within(&disk, 71), (0, none.to_vec()));
    // Two segments with the same offset are damage, wherever the limit is.
    let disk = disk.file(
        "/d/__cluster_metadata-0/00000000000000000001.log",
        [batch_at(1), batch_at(2)].concat(),
    );
    let (code, lines) = within(&disk, 150);
    let expected = "damaged: 00000000000000000001.log begins at offset 1, which is also in the \
                    segment before it";
    assert_eq!((code, &lines[3]), (3, &format!("{log}: {expected}")));
}

/// The directory of a metadata log with a snapshot and three segments, and the names of these
/// files.
const PARTITION: &str = "/__cluster_metadata-0";
const OF_PARTITION: [&str; 4] = [
    "00000000000000000001-0000000001.checkpoint",
    "00000000000000000001.log",
    "00000000000000000002.log",
    "00000000000000000003.log",
];

fn partition() -> SimulatedFilesystem {
    let [snapshot, segments @ ..] = OF_PARTITION;
    let snapshot = format!("{PARTITION}/{snapshot}");
    let bytes = golden::bytes("kafka-4.3.1/static/d2/bootstrap.checkpoint");
    let disk = SimulatedFilesystem::new().file(&snapshot, bytes);
    (1..).zip(segments).fold(disk, |disk, (offset, name)| {
        disk.file(&format!("{PARTITION}/{name}"), batch_at(offset))
    })
}

/// Verifies the partition. Returns the exit code, and the outcome for each file and for the
/// directory.
fn verified(disk: &SimulatedFilesystem) -> (u8, Vec<String>) {
    let mut options = Options::default();
    options.form = Form::Verdict;
    let told = dumped_directory(disk, PARTITION, &options);
    let outcome = |line: &String| {
        let (_, outcome) = line.split_once(": ").expect("an outcome");
        outcome.to_owned()
    };
    (told.code, told.lines.iter().map(outcome).collect())
}

/// Removes files as a running node does.
type Removal = fn(&SimulatedFilesystem);

/// Checks a running node that removes old files after the directory was listed.
fn removed() {
    assert_eq!(verified(&partition()).0, 0);
    let removals: [(usize, Removal); 3] = [
        (0, |disk| remove(disk, &OF_PARTITION[..1])),
        (1, |disk| remove(disk, &OF_PARTITION[..2])),
        (2, |disk| remove(disk, &OF_PARTITION[2..3])),
    ];
    for (last, removal) in removals {
        let disk = partition();
        disk.meanwhile(Operation::Open, removal);
        let (code, outcomes) = verified(&disk);
        let expected = "not read: it was removed after the directory was listed";
        assert_eq!(outcomes[last], expected);
        let sound = outcomes[4].starts_with("sound, ");
        assert!(sound && code == 0, "{outcomes:#?}");
    }
}

/// Checks dumps without `--verify`. If the node removes a segment whose records are in a snapshot,
/// the dump succeeds. If the last segment is gone, the dump fails, because it lacks the latest
/// records.
fn removed_from_dump() {
    let snapshot = golden::bytes("kafka-4.3.1/static/d2/bootstrap.checkpoint");
    let name = format!("{PARTITION}/00000000000000000002-0000000001.checkpoint");
    for form in [Form::Text, Form::Json, Form::State] {
        let mut options = Options::default();
        options.form = form;
        let dumped = |removal: Removal| {
            let disk = partition().file(&name, snapshot.as_slice());
            disk.meanwhile(Operation::Open, removal);
            let told = dumped_directory(&disk, PARTITION, &options);
            (told.code, told.diagnosis.join("\n"))
        };
        let [_, first, _, last] = OF_PARTITION.map(|name| format!("{PARTITION}/{name}"));
        let removed = format!("{first}: not read: it was removed after the directory was listed");
        let told = dumped(|disk| remove(disk, &OF_PARTITION[1..2]));
        assert_eq!(told, (0, removed));
        let missing = format!("cannot open {last}: no such file or directory");
        let told = dumped(|disk| remove(disk, &OF_PARTITION[3..]));
        assert_eq!(told, (4, missing));
    }
}

fn remove(disk: &SimulatedFilesystem, names: &[&str]) {
    let opened = disk.open(PARTITION).expect("it is there");
    for name in names {
        opened.directory.remove_file(name).expect("it is there");
    }
}

fn unreadable() {
    for (index, name) in OF_PARTITION.into_iter().enumerate() {
        for kind in [ErrorKind::InputOutput, ErrorKind::PermissionDenied] {
            let disk = partition().inaccessible(&format!("{PARTITION}/{name}"), kind);
            let (code, outcomes) = verified(&disk);
            assert_eq!(outcomes[index], "cannot be read");
            assert_eq!((code, outcomes[4].as_str()), (4, "not read: 1 of 4 files"));
        }
    }
}

/// Checks a file that has size 0, but fails when it is read.
fn no_byte(context: &Context) {
    symlink("/proc/self/mem", context.path(SEGMENT)).expect("a link is made");
    let run = context.run(&["dump", "--verify", SEGMENT]);
    run.assert_code(4)
        .assert_stdout(&format!("{SEGMENT}: cannot be read\n"))
        .assert_stderr(&format!("cannot read {SEGMENT}: input/output error\n"));
}
