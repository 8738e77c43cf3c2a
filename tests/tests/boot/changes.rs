//! Tests which files a broker's boot writes, and which log directories it skips.

use krabka_format_formatter::boot::Node;
use krabka_format_formatter::filesystem::{Durability, ErrorKind};
use krabka_format_formatter::internal::boot::{self, BootError, ChangeKind};
use krabka_format_formatter::internal::log_directories::Progress;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::CountingEntropy;

use crate::broker::{
    self, CLUSTER, ID_B, ID_M, NEW_ID_1, NEW_ID_2, extra_paths, formatted_disk, legacy_properties,
    only_metadata, properties,
};

const ZERO_CHECKPOINT: &str = "/a/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

#[test]
fn writes_only_meta_properties_to_an_added_disk() {
    for (name, disk) in [
        ("absent", disk_without_a()),
        ("empty", disk_without_a().directory("/a")),
        (
            "with files of an unfinished format",
            disk_without_a()
                .file("/a/meta.properties.tmp", "#\n#Mon")
                .file("/a/bootstrap.json", "{")
                .file("/a/bootstrap.records.bin", "")
                .file(ZERO_CHECKPOINT, [0; 12]),
        ),
    ] {
        let (node, lines) = broker::boot(&disk).unwrap();
        assert_eq!(
            broker::ids(&node),
            [("/m", ID_M), ("/a", NEW_ID_1), ("/b", ID_B)].map(|(path, id)| (path, id.to_owned())),
            "{name}"
        );
        assert_eq!(lines, ["Writing /a/meta.properties"], "{name}");
        let written = String::from_utf8(disk.bytes("/a/meta.properties").unwrap()).unwrap();
        assert_eq!(written, properties(CLUSTER, NEW_ID_1, 1), "{name}");
        assert_eq!(extra_paths(&disk), [""; 0], "{name}");
        assert_eq!(disk.crash_states().len(), 1, "{name}: all of it is durable");
    }
}

fn disk_without_a() -> SimulatedFilesystem {
    only_metadata().file("/b/meta.properties", properties(CLUSTER, ID_B, 1))
}

/// Boots a node with two added directories, whose parent is missing.
fn boot_with_missing_parent(disk: &SimulatedFilesystem) -> Result<Node, BootError> {
    let mut settings = broker::settings();
    settings.log_directories = vec!["/mnt/new/x".to_owned(), "/mnt/new/y".to_owned()];
    let findings = boot::observe(disk, &settings).unwrap();
    let boot = boot::check(
        &settings,
        &findings,
        &mut CountingEntropy(0),
        broker::NOW_MS,
    )?;
    boot::apply(&boot, &findings, &mut |_: &Progress| {})
}

#[test]
fn creates_the_shared_parent_of_added_disks() {
    let disk = only_metadata().directory("/mnt");
    let node = boot_with_missing_parent(&disk).unwrap();
    assert_eq!(
        broker::ids(&node),
        [
            ("/m", ID_M),
            ("/mnt/new/x", NEW_ID_1),
            ("/mnt/new/y", NEW_ID_2)
        ]
        .map(|(path, id)| (path, id.to_owned()))
    );
    assert_eq!(disk.crash_states().len(), 1, "all of it is durable");
}

#[test]
fn a_reported_directory_survives_a_crash_after_any_fault() {
    let baseline = only_metadata().directory("/mnt");
    boot_with_missing_parent(&baseline).unwrap();
    for (step, label) in baseline.steps().iter().enumerate() {
        let disk = only_metadata().directory("/mnt");
        disk.fail_at(step, ErrorKind::InputOutput);
        // After a fault in the metadata log directory, the node does not start.
        let Ok(node) = boot_with_missing_parent(&disk) else {
            continue;
        };
        assert!(!node.unusable.is_empty(), "{label}");
        for state in disk.crash_states() {
            for directory in &node.directories {
                let path = format!("{}/meta.properties", directory.path);
                assert!(state.disk.bytes(&path).is_some(), "{label}: {path}");
            }
        }
    }
}

#[test]
fn a_fault_in_a_shared_parent_makes_both_directories_unusable() {
    let baseline = only_metadata().directory("/mnt");
    boot_with_missing_parent(&baseline).unwrap();
    let both = ["/mnt/new/x", "/mnt/new/y"];
    for (failing, left_out, cause) in [
        ("sync_parent /mnt", &both[..], "cannot sync /mnt/.."),
        ("create_directory /mnt/new", &both, "cannot create /mnt/new"),
        ("sync /mnt", &both, "cannot sync /mnt"),
        ("sync /mnt/new", &both, "cannot sync /mnt/new"),
        (
            "create_directory /mnt/new/x",
            &both[..1],
            "cannot create /mnt/new/x",
        ),
    ] {
        let disk = only_metadata().directory("/mnt");
        let step = baseline.steps().iter().position(|step| step == failing);
        disk.fail_at(step.unwrap(), ErrorKind::InputOutput);
        let node = boot_with_missing_parent(&disk).unwrap();
        let cause = format!("{cause}: input/output error");
        let expected: Vec<_> = left_out.iter().map(|path| (*path, cause.clone())).collect();
        assert_eq!(broker::unusable_directories(&node), expected, "{failing}");
    }
}

#[test]
fn adds_a_missing_directory_id() {
    for (name, disk) in [
        ("nothing in the way", formatted_disk()),
        (
            "after a boot that was cut off",
            formatted_disk().file("/m/meta.properties.tmp", "#\n#Mon"),
        ),
    ] {
        let disk = disk.file("/m/meta.properties", legacy_properties());
        let boot = broker::check(&disk).unwrap();
        let kinds: Vec<Option<ChangeKind>> = boot
            .directories
            .iter()
            .map(|directory| directory.change.as_ref().map(|change| change.kind))
            .collect();
        assert_eq!(
            kinds,
            [Some(ChangeKind::AddDirectoryId), None, None],
            "{name}"
        );
        let (node, lines) = broker::boot(&disk).unwrap();
        assert_eq!(broker::ids(&node)[0], ("/m", NEW_ID_1.to_owned()), "{name}");
        assert_eq!(lines, ["Rewriting /m/meta.properties"], "{name}");
        let written = String::from_utf8(disk.bytes("/m/meta.properties").unwrap()).unwrap();
        assert_eq!(written, properties(CLUSTER, NEW_ID_1, 1), "{name}");
        assert_eq!(extra_paths(&disk), [""; 0], "{name}");
    }
}

#[test]
fn keeps_a_temporary_file_if_nothing_is_written() {
    let disk = formatted_disk().file("/a/meta.properties.tmp", "whose?");
    let before = disk.snapshot();
    broker::boot(&disk).unwrap();
    assert_eq!(disk.snapshot(), before);
}

#[test]
fn never_removes_a_foreign_temporary_file() {
    let disk = || formatted_disk().file("/a/meta.properties", legacy_properties());
    for disk in [
        disk()
            .link("/a/meta.properties.tmp", "/target")
            .file("/target", "text"),
        disk().file("/a/meta.properties.tmp", "whose?"),
    ] {
        let before = disk.snapshot();
        let (node, _) = broker::boot(&disk).unwrap();
        assert_eq!(
            broker::unusable_directories(&node),
            [(
                "/a",
                "cannot create /a/meta.properties.tmp: it already exists".to_owned()
            )]
        );
        assert_eq!(disk.snapshot(), before);
    }
}

#[test]
fn never_generates_an_id_that_is_in_use() {
    let disk = only_metadata().file("/b/meta.properties", properties(CLUSTER, NEW_ID_1, 1));
    let boot = broker::check(&disk).unwrap();
    let id = boot.directories[1].directory_id;
    assert_eq!(id.to_string(), NEW_ID_2);
}

#[test]
fn plans_the_same_boot_for_the_same_inputs() {
    let disk = only_metadata().file("/b/meta.properties", legacy_properties());
    assert_eq!(broker::check(&disk), broker::check(&disk));
}

#[test]
fn boots_without_unreadable_data_directories() {
    let disk = formatted_disk()
        .file("/a/meta.properties", "")
        .denied("/b/meta.properties");
    let before = disk.snapshot();
    let (node, _) = broker::boot(&disk).unwrap();
    assert_eq!(broker::ids(&node), [("/m", ID_M.to_owned())]);
    let [(a, version_0), (b, denied)] = &broker::unusable_directories(&node)[..] else {
        panic!("{node:?}");
    };
    assert!(version_0.starts_with("cannot read /a/meta.properties: the file is version 0"));
    assert_eq!((*a, *b), ("/a", "/b"));
    assert_eq!(denied, "cannot read /b/meta.properties: permission denied");
    assert_eq!(disk.snapshot(), before);
}

#[test]
fn leaves_out_a_data_directory_that_cannot_be_written() {
    let disk = only_metadata()
        .directory("/a")
        .directory("/b")
        .unchangeable("/a", ErrorKind::ReadOnly);
    let (node, _) = broker::boot(&disk).unwrap();
    assert_eq!(
        broker::unusable_directories(&node),
        [(
            "/a",
            "cannot create /a/meta.properties.tmp: the file system is read-only".to_owned()
        )]
    );
    assert_eq!(
        broker::ids(&node),
        [("/m", ID_M.to_owned()), ("/b", NEW_ID_2.to_owned())]
    );
}

/// Too many open files, a lack of memory and an interruption do not show that a disk has failed.
#[test]
fn never_skips_a_directory_for_a_transient_error() {
    let disk = || {
        only_metadata()
            .file("/a/meta.properties", legacy_properties())
            .file("/a/meta.properties.tmp", "#\n#Mon")
            .directory("/b")
    };
    let baseline = disk();
    broker::boot(&baseline).unwrap();
    for kind in [
        ErrorKind::TooManyOpenFiles,
        ErrorKind::OutOfMemory,
        ErrorKind::Interrupted,
    ] {
        for (step, label) in baseline.steps().iter().enumerate() {
            let faulty = disk();
            faulty.fail_at(step, kind.clone());
            let error = broker::boot(&faulty).expect_err(label);
            assert!(
                matches!(&error, BootError::Unreachable(error) if error.fault.kind == kind),
                "{label}: {error}"
            );
            let (node, _) = broker::boot(&faulty.crash_states()[0].disk).unwrap();
            assert_eq!(node.unusable, [], "{label}");
        }
        let inaccessible_disk = disk().inaccessible("/a/meta.properties.tmp", kind.clone());
        let error = boot::observe(&inaccessible_disk, &broker::settings()).unwrap_err();
        assert_eq!(
            error.to_string(),
            format!("cannot open /a/meta.properties.tmp: {kind}")
        );
    }
}

#[test]
fn stops_if_the_metadata_log_directory_cannot_be_written() {
    let disk = formatted_disk()
        .file("/m/meta.properties", legacy_properties())
        .unchangeable("/m", ErrorKind::ReadOnly);
    let error = broker::boot(&disk).unwrap_err();
    assert_eq!(
        error.to_string(),
        "Encountered I/O error in metadata log directory /m. Cannot continue."
    );
}

#[test]
fn leaves_out_a_formatted_directory_that_cannot_be_synced() {
    let disk = formatted_disk();
    broker::boot(&disk).unwrap();
    let step = disk.steps().iter().position(|step| step == "sync /a");
    let disk = formatted_disk();
    disk.fail_at(step.unwrap(), ErrorKind::InputOutput);
    let (node, _) = broker::boot(&disk).unwrap();
    assert_eq!(
        broker::unusable_directories(&node),
        [("/a", "cannot sync /a: input/output error".to_owned())]
    );
    assert_eq!(
        broker::ids(&node),
        [("/m", ID_M.to_owned()), ("/b", ID_B.to_owned())]
    );
}

#[test]
fn reports_a_platform_without_directory_sync() {
    for (disk, durability) in [
        (formatted_disk(), Durability::Durable),
        (
            formatted_disk().without_directory_sync(),
            Durability::BestEffort,
        ),
        (
            only_metadata().without_directory_sync(),
            Durability::BestEffort,
        ),
    ] {
        assert_eq!(broker::boot(&disk).unwrap().0.durability, durability);
    }
}

#[test]
fn adopts_an_added_disk_that_is_mounted_at_its_root() {
    let disk = disk_without_a().file("/a/lost+found/#12", "kept");
    let (_, lines) = broker::boot(&disk).unwrap();
    assert_eq!(lines, ["Writing /a/meta.properties"]);
    let written = disk.bytes("/a/meta.properties").unwrap();
    assert_eq!(written, properties(CLUSTER, NEW_ID_1, 1).as_bytes());
    assert_eq!(disk.bytes("/a/lost+found/#12").unwrap(), b"kept");
    assert_eq!(broker::boot(&disk).unwrap().1, [""; 0]);
}

#[test]
fn refuses_other_entries_beside_lost_and_found() {
    let mounted = || disk_without_a().directory("/a/lost+found");
    let data = SimulatedFilesystem::new().file("/b/meta.properties", properties(CLUSTER, ID_B, 1));
    for (disk, expected_path) in [
        (mounted().file("/a/topic-0/0.log", ""), "topic-0"),
        (mounted().file("/a/meta.properties.tmp", "foreign"), ".tmp"),
        (disk_without_a().file("/a/lost+found", ""), "lost+found"),
        (data.directory("/m/lost+found"), "/m"),
    ] {
        let before = disk.contents();
        let message = broker::boot(&disk).unwrap_err().to_string();
        assert!(message.contains(expected_path), "{message}");
        assert_eq!(disk.contents(), before, "{expected_path}");
    }
}
