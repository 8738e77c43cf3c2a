//! Tests the file system in memory as an embedder uses it.

use std::convert::Infallible;

use krabka_format::filesystem::{ErrorKind, Filesystem as _};
use krabka_format::format::Platform;
use krabka_format::memory::{MemoryFilesystem, MemoryPlatform};
use krabka_format::records::{ClientQuota, MetadataRecord, ScramMechanism};
use krabka_format::{Code, NodeId, RunOptions, RunResult, ScramSpecification, Seed, Settings};
use krabka_format_formatter::format::{Event, run};
use krabka_format_tests::random::Random;

use crate::IDS;

pub(crate) fn platform(disk: &MemoryFilesystem) -> impl Platform + use<> {
    let mut random = Random::new(1);
    MemoryPlatform::new(disk, 0, move |bytes: &mut [u8]| {
        bytes.copy_from_slice(&random.bytes());
        Ok::<(), Infallible>(())
    })
}

pub(crate) fn kafka_node(path: &str) -> Settings {
    Settings::new([path], NodeId::new(1).unwrap()).with_kafka_version("4.3.1".parse().unwrap())
}

#[test]
fn the_default_options_refuse_an_unsafe_format_until_its_code_is_ignored() {
    let admin = ScramSpecification::new(ScramMechanism::Sha256, "admin", "${PASSWORD}").unwrap();
    let seed = Seed::default().with_credential(admin);
    let request = kafka_node("d").check().unwrap().with_seed(seed).unwrap();
    let disk = MemoryFilesystem::new();
    let mut options = RunOptions::default();
    let refused = run(&request, &options, &mut platform(&disk), &mut |_| {}).unwrap_err();
    assert_eq!(refused.error.code(), Code::UnsafeFormat);
    assert!(
        refused.to_string().contains("unexpanded variable"),
        "{refused}"
    );
    assert_eq!(disk.entries(), []);

    options.ignored.push(Code::UnexpandedVariable);
    run(&request, &options, &mut platform(&disk), &mut |_| {}).unwrap();
    assert_eq!(disk.files().len(), 2);
}

#[test]
fn only_the_owner_may_read_a_file_with_credentials() {
    let alice = ScramSpecification::new(ScramMechanism::Sha256, "alice", "secret").unwrap();
    let seed = Seed::default().with_credential(alice);
    let request = kafka_node("a/b").check().unwrap().with_seed(seed).unwrap();
    let disk = MemoryFilesystem::new();
    run(
        &request,
        &RunOptions::default(),
        &mut platform(&disk),
        &mut |_| {},
    )
    .unwrap();

    let entries = disk.entries();
    let modes: Vec<(&str, u32)> = entries.iter().map(|one| (&*one.path, one.mode)).collect();
    let expected = [
        ("/a", 0o755),
        ("/a/b", 0o755),
        ("/a/b/__cluster_metadata-0", 0o700),
        ("/a/b/bootstrap.checkpoint", 0o600),
        ("/a/b/meta.properties", 0o644),
    ];
    assert_eq!(modes, expected);
    assert!(!format!("{disk:?} {entries:?}").contains("bytes"));
}

#[test]
fn a_rerun_derives_no_keys_and_notes_records_that_are_not_stored() {
    let disk = MemoryFilesystem::new();
    let format = |seed: Seed| {
        let alice = ScramSpecification::new(ScramMechanism::Sha256, "alice", "secret").unwrap();
        let request = kafka_node("/d")
            .with_ignore_formatted(true)
            .check()
            .unwrap();
        let request = request.with_seed(seed.with_credential(alice)).unwrap();
        let mut derived = 0;
        let mut count_keys = |event: Event<'_>| {
            if let Event::DerivingKeys(count) = event {
                derived += count;
            }
        };
        let options = RunOptions::default();
        let report = run(&request, &options, &mut platform(&disk), &mut count_keys).unwrap();
        let mut codes = report.notes.iter().map(|note| note.code);
        (derived, codes.any(|code| code == Code::RecordsNotSeeded))
    };
    assert_eq!(format(Seed::default()), (1, false));
    let quota = ClientQuota::new(Vec::new(), "producer_byte_rate", Some(1.0));
    let seed = Seed::default().with_records([MetadataRecord::ClientQuota(quota)]);
    assert_eq!(format(seed), (0, true));
}

#[test]
fn validates_a_format_against_existing_files() {
    let [cluster, other] = IDS;
    let disk = MemoryFilesystem::new();
    let stored = format!("version=1\nnode.id=1\ncluster.id={cluster}\n");
    disk.add_file("/data/meta.properties", stored, 0o640)
        .unwrap();
    let before = disk.entries();
    let format = |id: &str| {
        let settings = kafka_node("/data").with_cluster_id(id.parse().unwrap());
        let request = settings.with_ignore_formatted(true).check().unwrap();
        run(
            &request,
            &RunOptions::default(),
            &mut platform(&disk),
            &mut |_| {},
        )
    };
    assert_eq!(format(cluster).unwrap().result, RunResult::Unchanged);
    assert_eq!(
        format(other).unwrap_err().error.code(),
        Code::ClusterIdMismatch
    );
    assert_eq!(disk.entries(), before);
}

#[test]
fn a_dry_run_and_a_failed_source_of_entropy_write_nothing() {
    let disk = MemoryFilesystem::new();
    let request = kafka_node("/data").check().unwrap();
    let options = RunOptions::default().with_dry_run(true);
    let report = run(&request, &options, &mut platform(&disk), &mut |_| {}).unwrap();
    assert_eq!(report.result, RunResult::Planned);

    let mut platform = MemoryPlatform::new(&disk, 0, |_| Err("no device"));
    let failure = run(&request, &RunOptions::default(), &mut platform, &mut |_| {}).unwrap_err();
    assert_eq!(failure.error.code(), Code::NoEntropy);
    assert!(failure.to_string().ends_with("no device"));
    assert_eq!(disk.entries(), []);
}

#[test]
fn refuses_a_path_that_no_disk_accepts_and_creates_nothing() {
    let disk = MemoryFilesystem::new();
    disk.add_file("/d/file", "text", 0o644).unwrap();
    let before = disk.entries();
    for (path, kind) in [
        ("/d/file/below".to_owned(), ErrorKind::NotADirectory),
        (String::new(), ErrorKind::NotFound),
        ("/new/a\0b".to_owned(), ErrorKind::InvalidName),
        (format!("/new/{}", "n".repeat(256)), ErrorKind::NameTooLong),
        ("/n".repeat(2048), ErrorKind::NameTooLong),
    ] {
        assert_eq!(disk.open(&path).unwrap_err().kind, kind);
        assert_eq!(disk.add_directory(&path).unwrap_err().fault.kind, kind);
        assert_eq!(
            disk.add_file(&path, "", 0o644).unwrap_err().fault.kind,
            kind
        );
    }
    for directory in ["/", "/d"] {
        let refusal = disk.add_file(directory, "", 0o644).unwrap_err();
        assert_eq!(refusal.fault.kind, ErrorKind::IsADirectory);
    }
    assert_eq!(disk.entries(), before);
}
