//! Tests that the next boot finishes a boot that a crash or an I/O error interrupted.

use std::collections::BTreeSet;

use krabka_format_formatter::boot::Node;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::meta_properties::MetaProperties;
use krabka_format_tests::memory::SimulatedFilesystem;

use crate::broker::{self, CLUSTER, ID_B, legacy_properties, only_metadata, properties};

/// Returns disks on which a boot has something to write.
fn disks() -> [(&'static str, SimulatedFilesystem); 4] {
    [
        (
            "a disk was mounted",
            only_metadata().directory("/a/lost+found"),
        ),
        ("disks were added", only_metadata().directory("/b")),
        (
            "ids are missing",
            SimulatedFilesystem::new()
                .file("/m/meta.properties", legacy_properties())
                .file("/a/meta.properties", legacy_properties())
                .file("/b/meta.properties", properties(CLUSTER, ID_B, 1)),
        ),
        (
            "a format and a boot are unfinished",
            only_metadata()
                .file("/a/meta.properties.tmp", "#\n#Mon")
                .file("/a/bootstrap.json", "{")
                .file("/b/meta.properties", legacy_properties())
                .file("/b/meta.properties.tmp", "#\n#Mon"),
        ),
    ]
}

fn disk(index: usize) -> SimulatedFilesystem {
    disks().into_iter().nth(index).unwrap().1
}

/// Boots a node on the disk of an interrupted boot.
fn boot_again(context: &str, disk: &SimulatedFilesystem) -> Node {
    // INV-1: a file with its final name is complete.
    for path in ["/m", "/a", "/b"] {
        if let Some(bytes) = disk.bytes(&format!("{path}/meta.properties")) {
            let properties = MetaProperties::parse(&bytes).expect(context);
            assert_eq!(properties.cluster_id().to_string(), CLUSTER, "{context}");
            assert_eq!(properties.node_id(), 1, "{context}");
        }
    }
    let (node, _) = broker::boot(disk).expect(context);
    assert_eq!(node.unusable, [], "{context}");
    node
}

/// Checks that each directory has its own id (INV-6), and holds only its `meta.properties` (INV-2).
fn assert_ready(context: &str, disk: &SimulatedFilesystem, node: &Node) {
    let ids: BTreeSet<_> = ["/m", "/a", "/b"]
        .iter()
        .map(|path| {
            let bytes = disk.bytes(&format!("{path}/meta.properties"));
            let properties = MetaProperties::parse(&bytes.expect(context)).expect(context);
            properties.directory_id().expect(context)
        })
        .collect();
    let reported_ids: BTreeSet<_> = node
        .directories
        .iter()
        .map(|directory| directory.directory_id)
        .collect();
    assert_eq!((ids.len(), &ids), (3, &reported_ids), "{context}");
    let mut paths = broker::extra_paths(disk);
    paths.retain(|path| path != "/a/lost+found");
    assert_eq!(paths, [""; 0], "{context}");
}

#[test]
fn finishes_a_boot_after_a_crash_at_any_step() {
    for (index, (name, baseline)) in disks().into_iter().enumerate() {
        broker::boot(&baseline).unwrap();
        let steps = baseline.steps();
        assert!(steps.len() > 10, "{name}");
        for (step, label) in steps.iter().enumerate() {
            let crashed = disk(index);
            crashed.crash_at(step);
            // After a simulated crash, every call fails. If the metadata log directory was ready
            // before the crash, the boot still returns a node.
            drop(broker::boot(&crashed));
            for state in crashed.crash_states() {
                let context = format!("{name}, crash at {label}, state {}", state.id);
                let node = boot_again(&context, &state.disk);
                // The returned node is still right after a power failure.
                for after in state.disk.crash_states() {
                    assert_ready(&context, &after.disk, &node);
                }
            }
        }
    }
}

#[test]
fn finishes_a_boot_after_a_fault_at_any_step() {
    for (index, (name, baseline)) in disks().into_iter().enumerate() {
        broker::boot(&baseline).unwrap();
        for (step, label) in baseline.steps().iter().enumerate() {
            let faulty = disk(index);
            faulty.fail_halfway_at(step, ErrorKind::NoSpace);
            match broker::boot(&faulty) {
                Ok((node, _)) => assert_eq!(node.unusable.len(), 1, "{name}, {label}"),
                Err(error) => assert_eq!(
                    error.to_string(),
                    "Encountered I/O error in metadata log directory /m. Cannot continue.",
                    "{name}, {label}"
                ),
            }
            let context = format!("{name}, fault at {label}");
            let node = boot_again(&context, &faulty);
            assert_ready(&context, &faulty, &node);
        }
    }
}
