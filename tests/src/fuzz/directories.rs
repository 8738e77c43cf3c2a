//! Fuzzes `dump`, `info` and a repeated format on a formatted log directory, with the input as one
//! of its files.

use std::sync::LazyLock;

use krabka_format_command::format::ParsedFormat;
use krabka_format_disks::dump::{Options, OutputFormat};
use krabka_format_disks::info::Info;
use krabka_format_formatter::filesystem::Filesystem as _;

use super::assert_printable;
use super::dump::{assert_well_formed, fix_checksums, parse_json};
use super::script::FuzzInput;
use crate::dumped::CapturedDump;
use crate::memory::{Content, Contents, SimulatedFilesystem};
use crate::platform::{SimulatedPlatform, invocation};

const DIRECTORY: &str = "/d";
const META_PROPERTIES: &str = "/d/meta.properties";

/// The files that an input can replace or add.
const FILES: [&str; 8] = [
    META_PROPERTIES,
    "/d/bootstrap.json",
    "/d/bootstrap.records.bin",
    "/d/bootstrap.checkpoint",
    "/d/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint",
    "/d/__cluster_metadata-0/00000000000000000021-0000000001.checkpoint",
    "/d/__cluster_metadata-0/00000000000000000000.log",
    "/d/orders-0/00000000000000000000.log",
];

/// A node in each layout, with a static and with a dynamic quorum.
static NODES: LazyLock<[Node; 4]> = LazyLock::new(|| {
    let voters = "-I1@c:9093:ERITFBUWFxgZGhscHR4fIA";
    [
        Node::format(&[]),
        Node::format(&[voters]),
        Node::format(&["--kafka-version=4.4.0"]),
        Node::format(&["--kafka-version=4.4.0", voters]),
    ]
});

/// A command line, and the files that it writes.
struct Node {
    command: ParsedFormat,
    written: Contents,
}

impl Node {
    fn format(flags: &[&str]) -> Self {
        let common = [
            "--log-dir",
            DIRECTORY,
            "--node-id=1",
            "-tAQIDBAUGBwgJCgsMDQ4PEA",
            "-r4.3",
            "-g",
        ];
        let command = invocation(&[&common, flags].concat());
        let disk = SimulatedFilesystem::new();
        assert_eq!(SimulatedPlatform::new(&disk).execute(&command), 0);
        let written = disk.contents();
        Self { command, written }
    }

    fn disk(&self) -> SimulatedFilesystem {
        let mut disk = SimulatedFilesystem::new();
        for (path, content) in &self.written {
            if let Content::File(bytes) = content {
                disk = disk.file(path, bytes.clone());
            }
        }
        disk
    }
}

/// Checks that `dump`, `info` and a rerun agree, and that they change nothing.
///
/// The first four bytes choose the node, the file, whether checksums are corrected, and the last
/// offset of the state. The other bytes are the file.
pub(super) fn check(bytes: &[u8]) {
    let (choices, file) = bytes.split_at(bytes.len().min(4));
    let mut input = FuzzInput::new(choices);
    let node = input.choice(&*NODES);
    let path = *input.choice(&FILES);
    let mut file = file.to_vec();
    if input.flag() {
        fix_checksums(&mut file);
    }
    let disk = node.disk().file(path, file);
    let before = disk.snapshot();

    let verdicts = verify(&disk, path);
    check_records(&disk, &verdicts);
    check_state(&disk, input.byte().checked_sub(1).map(i64::from));
    let info = Info::look(&disk, &[DIRECTORY.to_owned()]);
    for problem in &info.problems {
        assert_printable(&problem.message);
    }
    if node.written.contains_key(path) && verdicts.code != 0 {
        assert!(!info.problems.is_empty(), "{info:?}\n{verdicts:?}");
    }

    let mut rerun = SimulatedPlatform::new(&disk);
    let code = rerun.execute(&node.command);
    assert!(
        code == 0 || (code == 3 && path == META_PROPERTIES),
        "INV-5: {:?}",
        rerun.stderr
    );
    for line in rerun.stdout.iter().chain(&rerun.stderr) {
        assert_printable(line);
    }
    assert_eq!(disk.snapshot(), before, "INV-5");
}

/// Dumps the log directory in this form, with the options that `configure` chooses.
fn dump(
    disk: &SimulatedFilesystem,
    form: OutputFormat,
    configure: impl FnOnce(&mut Options),
) -> CapturedDump {
    let mut options = Options {
        form,
        ..Options::default()
    };
    configure(&mut options);
    let opened = disk.open(DIRECTORY).expect("it exists");
    let dumped = CapturedDump::from_directory(opened.directory.as_ref(), DIRECTORY, &options);
    assert_well_formed(&dumped);
    dumped
}

/// Runs `dump --verify`. The file must get exactly one verdict, and the directory may be reported
/// as sound only if the file is.
fn verify(disk: &SimulatedFilesystem, path: &str) -> CapturedDump {
    let verdicts = dump(disk, OutputFormat::Verdict, |_| {});
    let is_sound = |path: &str| {
        let name = format!("{path}: ");
        let lines = verdicts.lines.iter();
        let found: Vec<&str> = lines.filter_map(|line| line.strip_prefix(&name)).collect();
        assert_eq!(found.len(), 1, "{path}: {verdicts:?}");
        found[0].starts_with("sound")
    };
    assert_eq!(is_sound(DIRECTORY), verdicts.code == 0, "{verdicts:?}");
    assert!(is_sound(path) || verdicts.code != 0, "{verdicts:?}");
    verdicts
}

/// Checks that the records are JSON, and that a valid directory has no damaged record.
fn check_records(disk: &SimulatedFilesystem, verdicts: &CapturedDump) {
    let records = dump(disk, OutputFormat::Json, |options| {
        options.shows_secrets = true;
        options.summary = true;
    });
    for line in &records.lines {
        parse_json(line);
    }
    assert!(
        records.code == 0 || verdicts.code != 0,
        "{records:?}\n{verdicts:?}"
    );
}

/// Checks that the state is one JSON object, and that its text reports the same errors.
fn check_state(disk: &SimulatedFilesystem, last: Option<i64>) {
    let [text, json] = [false, true].map(|as_json| {
        dump(disk, OutputFormat::State, |options| {
            options.filter.to = last;
            options.state_as_json = as_json;
        })
    });
    assert!(parse_json(&json.lines.concat()).is_object(), "{json:?}");
    assert_eq!((text.code, text.diagnosis), (json.code, json.diagnosis));
}
