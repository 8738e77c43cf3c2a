use std::fs;
use std::path::Path;

use krabka_format::filesystem::Filesystem;
use krabka_format::format::{Event, Platform};
use krabka_format::ids::{Entropy, EntropyError};
use krabka_format::records::{AclOperation, ScramMechanism, read_checkpoint, read_records_file};
use krabka_format::{
    Code, ExitCode, MetaProperties, NativeFilesystem, NodeId, Stream, run_from_args,
    run_from_args_with_records,
};
use tempfile::TempDir;

use super::*;

const CLUSTER_ID: &str = "AQIDBAUGBwgJCgsMDQ4PEA";
const RECORDS: &str = "bootstrap.records.bin";
const CHECKPOINT: &str = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

pub(super) fn topics() -> Vec<SavedTopic> {
    [
        ("orders", 1, vec![vec![1], vec![1]]),
        ("invoices", 2, vec![vec![1]]),
    ]
    .map(|(name, id, replicas)| SavedTopic {
        name: name.to_owned(),
        id: Uuid::from_bytes([id; 16]),
        replicas,
    })
    .into()
}

fn restore(directory: &Path) -> Restore {
    Restore {
        log_directories: vec![text(directory)],
        node_id: 1,
        cluster_id: CLUSTER_ID.to_owned(),
        topics: topics(),
        ..Restore::default()
    }
}

pub(super) fn text(path: &Path) -> String {
    path.to_str().unwrap().to_owned()
}

fn read_back(directory: &Path) -> Vec<MetadataRecord> {
    read_records_file(&fs::read(directory.join(RECORDS)).unwrap()).unwrap()
}

/// Removes the topic id from each partition, because krabka's encoding does not
/// store this field.
fn as_krabka_keeps_them(mut records: Vec<MetadataRecord>) -> Vec<MetadataRecord> {
    for record in &mut records {
        if let MetadataRecord::Partition(partition) = record {
            partition.topic_id = Uuid::ZERO;
        }
    }
    records
}

#[test]
fn restores_topics_credentials_and_acl_entries() {
    let folder = TempDir::new().unwrap();
    let restore = Restore {
        scram: vec!["SCRAM-SHA-512=[name=alice,password=secret,iterations=8192]".to_owned()],
        acls: vec![
            "principal=User:alice,host=*,operation=Read,permission=Allow,resource=Topic:orders"
                .to_owned(),
        ],
        ..restore(folder.path())
    };
    let report = restore.run().unwrap();
    let seeded = &report.seeded.credentials[0];
    assert_eq!(
        (&*seeded.user, &*seeded.mechanism),
        ("alice", "SCRAM-SHA-512")
    );

    let read = read_back(folder.path());
    let (levels, rest): (Vec<_>, Vec<_>) = read
        .into_iter()
        .partition(|record| matches!(record, MetadataRecord::FeatureLevel(_)));
    assert!(!levels.is_empty(), "no feature has a level");
    let topics = as_krabka_keeps_them(records(&topics()));
    assert_eq!(topics.len(), 5);
    let (restored, seeded) = rest.split_at(topics.len());
    assert_eq!(restored, topics);
    match seeded {
        [
            MetadataRecord::ScramCredential(credential),
            MetadataRecord::AccessControlEntry(entry),
        ] => {
            assert_eq!(credential.user, "alice");
            assert_eq!(credential.mechanism, ScramMechanism::Sha512);
            assert_eq!(credential.iterations, 8192);
            assert_eq!(entry.principal, "User:alice");
            assert_eq!(entry.operation, AclOperation::Read);
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn writes_the_topics_to_the_zero_checkpoint() {
    let folder = TempDir::new().unwrap();
    let restore = Restore {
        standalone: Some("controller-1:9093".to_owned()),
        ..restore(folder.path())
    };
    restore.run().unwrap();
    let ids = back_up(folder.path(), CHECKPOINT)
        .into_iter()
        .filter_map(|record| match record {
            MetadataRecord::Topic(topic) => Some((topic.name, topic.topic_id)),
            _ => None,
        });
    let expected = topics();
    let expected = expected.iter().map(|topic| (topic.name.clone(), topic.id));
    assert_eq!(ids.collect::<Vec<_>>(), expected.collect::<Vec<_>>());
}

/// The flags of each layout, and the file that has the records.
pub(super) const LAYOUTS: [(&[&str], &str); 3] = [
    (&[], RECORDS),
    (&["--no-initial-controllers"], CHECKPOINT),
    (&["--kafka-version=4.4.0"], "bootstrap.checkpoint"),
];

/// Formats a directory with these flags and records. Returns the lines of standard error.
pub(super) fn format_with(
    directory: &Path,
    flags: &[&str],
    records: Vec<MetadataRecord>,
) -> Vec<String> {
    let directory = text(directory);
    let fixed = [
        "restore-tool",
        "--node-id=1",
        "-r4.3",
        "-t",
        CLUSTER_ID,
        "--log-dir",
        &directory,
    ];
    let arguments = [&fixed, flags].concat();
    let outcome = run_from_args_with_records(arguments, records);
    assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
    outcome
        .lines_of(Stream::Stderr)
        .map(str::to_owned)
        .collect()
}

/// Reads the records of a directory, feature levels included.
pub(super) fn back_up(directory: &Path, file: &str) -> Vec<MetadataRecord> {
    if file == RECORDS {
        return read_back(directory);
    }
    read_checkpoint(&fs::read(directory.join(file)).unwrap()).unwrap()
}

/// Returns the sorted lines of `dump --state`. The ids of access control entries are left out,
/// because krabka's encoding does not store them.
pub(super) fn state(directory: &Path) -> Vec<String> {
    let outcome = run_from_args(["restore-tool", "dump", "--state", &text(directory)]);
    assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
    let printed: Vec<&str> = outcome.lines_of(Stream::Stdout).collect();
    let mut lines: Vec<String> = printed
        .join("\n")
        .lines()
        .map(|line| line.split_once(": host=").map_or(line, |(_, entry)| entry))
        .map(str::to_owned)
        .collect();
    lines.sort();
    lines
}

/// Each encoding leaves out some fields, so they must be added when the records are restored.
#[test]
fn restores_a_backup_of_each_encoding_into_each_layout() {
    let entry = |user: &str, permission: &str| {
        format!(
            "--add-acl=principal=User:{user},host=*,operation=Read,permission={permission},\
             resource=Topic:orders"
        )
    };
    let entries = [entry("alice", "Allow"), entry("bob", "Deny")];
    let entries = entries.each_ref().map(String::as_str);
    for (flags, file) in LAYOUTS {
        let source = TempDir::new().unwrap();
        let flags = [flags, &entries].concat();
        format_with(source.path(), &flags, records(&topics()));
        let expected = state(source.path());
        let has = |part: &str| expected.iter().any(|line| line.contains(part));
        assert!(has("orders:") && has("User:alice") && has("User:bob"));
        let backup = back_up(source.path(), file);
        for (flags, _) in LAYOUTS {
            let target = TempDir::new().unwrap();
            format_with(target.path(), flags, backup.clone());
            assert_eq!(state(target.path()), expected, "{file} {flags:?}");
            let verified =
                run_from_args(["restore-tool", "dump", "--verify", &text(target.path())]);
            assert_eq!(verified.exit_code, ExitCode::Success, "{verified:?}");
            // A note would name records that the directory lacks.
            let again = [flags, &["--ignore-formatted"]].concat();
            let notes = format_with(target.path(), &again, backup.clone());
            assert_eq!(notes, [""; 0], "{file} {flags:?}");
        }
    }
}

#[test]
fn refuses_a_backup_of_another_release() {
    let source = TempDir::new().unwrap();
    format_with(source.path(), &[], Vec::new());
    let target = TempDir::new().unwrap();
    let directory = text(target.path());
    let arguments = [
        "restore-tool",
        "--node-id=1",
        "-r4.2",
        "--log-dir",
        &directory,
    ];
    let outcome = run_from_args_with_records(arguments, read_back(source.path()));
    assert_eq!(outcome.exit_code, ExitCode::Write);
    let message = outcome.lines_of(Stream::Stderr).next().unwrap();
    assert!(message.contains("metadata.version to 30"), "{message}");
    assert_eq!(fs::read_dir(target.path()).unwrap().count(), 0);
}

#[test]
fn formats_with_arguments_and_records() {
    let folder = TempDir::new().unwrap();
    let directory = text(folder.path());
    let arguments = [
        "restore-tool",
        "--log-dir",
        &directory,
        "--node-id",
        "1",
        "--cluster-id",
        CLUSTER_ID,
    ];
    let outcome = run_from_args_with_records(arguments, records(&topics()));
    assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
    let topics = as_krabka_keeps_them(records(&topics()));
    assert!(read_back(folder.path()).ends_with(&topics));
    let properties = fs::read(folder.path().join("meta.properties")).unwrap();
    let properties = MetaProperties::parse(&properties).unwrap();
    assert_eq!(properties.cluster_id().to_string(), CLUSTER_ID);

    let again = run_from_args(arguments);
    assert_eq!(again.exit_code, ExitCode::Directory);
    assert_eq!(again.lines_of(Stream::Stdout).count(), 0);
    let said = again.lines_of(Stream::Stderr).collect::<Vec<_>>();
    assert!(said.concat().contains("already formatted"), "{said:?}");
}

#[test]
fn the_sandbox_accepts_the_format_command_and_a_double_hyphen() {
    let folder = TempDir::new().unwrap();
    let directory = text(folder.path());
    let flags = ["--dry-run", "--node-id=1", "--log-dir", &directory];
    for (before, after) in [
        (&["--sandbox"][..], &[][..]),
        (&["--sandbox", "format"], &[]),
        (&["format", "--sandbox"], &["--"]),
    ] {
        let outcome = run_from_args([&["restore-tool"], before, &flags, after].concat());
        assert_eq!(outcome.exit_code, ExitCode::Success, "{outcome:?}");
    }
}

/// A sandboxed run returns the same exit code as a native run. If the run changes nothing, the test
/// also compares the lines and the report.
#[test]
fn returns_the_same_report_from_the_sandbox() {
    let folder = TempDir::new().unwrap();
    let directory = text(folder.path());
    for flags in [
        &["--dry-run"][..],
        &["--dry-run", "-N"],
        &["--release-version=1.0"],
        &["--ignore-formatted"],
        &["--ignore-formatted"],
        &["--ignore-formatted", "--quiet"],
        &["--ignore-formatted", "--dry-run"],
        &[],
        &["--ignore-formatted", "-t4L6g3nShT-eMCtK--X86sw"],
    ] {
        let run = |more: &[&str]| {
            let arguments = ["restore-tool", "--node-id=1", "--log-dir", &directory];
            let mut outcome = run_from_args([&arguments, more, flags].concat());
            if let Some(report) = &mut outcome.report {
                // The files contain the time of the run.
                report
                    .directories
                    .iter_mut()
                    .for_each(|one| one.files.clear());
                if report.dry_run {
                    report.directories[0].directory_id = None;
                    report.cluster_id = None;
                    report.cluster_id_text = None;
                }
            }
            outcome
        };
        let native = run(&[]);
        if native.report.as_ref().is_some_and(|report| report.changed) {
            fs::remove_dir_all(folder.path()).unwrap();
        }
        let sandboxed = run(&["--sandbox"]);
        assert_eq!(native.exit_code, sandboxed.exit_code);
        if !native.report.as_ref().is_some_and(|report| report.changed) {
            assert_eq!(native, sandboxed, "{flags:?}");
        }
    }
}

#[test]
fn returns_errors_for_an_invalid_backup() {
    let folder = TempDir::new().unwrap();
    let restore = restore(folder.path());
    let negative = Restore {
        node_id: -1,
        ..restore.clone()
    };
    assert!(negative.run().unwrap_err().to_string().contains("negative"));
    let no_secret = Restore {
        scram: vec!["SCRAM-SHA-256=[name=alice]".to_owned()],
        ..restore.clone()
    };
    assert_eq!(
        no_secret.run().unwrap_err().code(),
        Some(Code::InvalidCredential)
    );
    let settings = Settings::new([text(folder.path())], NodeId::new(1).unwrap());
    let error = settings.with_release("1.0").check().unwrap_err();
    assert_eq!(error.code(), Some(Code::UnknownRelease));
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);
}

#[test]
fn changes_nothing_when_a_record_cannot_be_written() {
    let folder = TempDir::new().unwrap();
    let mut restore = restore(folder.path());
    restore.topics[0].replicas[0] = vec![-1];
    let failed = format(&restore.request().unwrap(), &RunOptions::default()).unwrap_err();
    assert_eq!(failed.report.exit_code(), ExitCode::Write);
    assert!(!failed.report.changed);
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);
}

/// A platform with the real file system, a fixed clock and predictable entropy.
struct Foreseeable(u8);

impl Platform for Foreseeable {
    fn filesystem(&self) -> &dyn Filesystem {
        &NativeFilesystem
    }

    fn now_ms(&self) -> i64 {
        0
    }
}

impl Entropy for Foreseeable {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        self.0 += 1;
        Ok([self.0; 16])
    }
}

#[test]
fn writes_reproducible_bytes_on_a_custom_platform() {
    let files = [(); 2].map(|()| {
        let folder = TempDir::new().unwrap();
        let request = restore(folder.path()).request().unwrap();
        let mut begun = 0;
        let mut tell = |event: Event<'_>| begun += u8::from(matches!(event, Event::Progress(_)));
        let options = RunOptions::default();
        format::run(&request, &options, &mut Foreseeable(0), &mut tell).unwrap();
        assert_eq!(begun, 1);
        ["meta.properties", "bootstrap.records.bin", "bootstrap.json"]
            .map(|name| fs::read(folder.path().join(name)).unwrap())
    });
    assert_eq!(files[0], files[1]);
    let properties = String::from_utf8_lossy(&files[0][0]).into_owned();
    assert!(properties.starts_with("#\n#Thu Jan 01 00:00:00 UTC 1970\n"));
}
