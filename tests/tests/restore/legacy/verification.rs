//! Tests that `--restore-from` verifies the staged log. Another process changes a segment just as
//! the verification begins.

use std::cell::Cell;

use krabka_format_cli::prepare;
use krabka_format_core::Code;
use krabka_format_core::filesystem::Operation;
use krabka_format_core::records::crc32c;
use krabka_format_disks::restore::legacy;
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::{SimulatedPlatform, invocation};
use serde_json::Value;
use sha2::{Digest as _, Sha256};

use super::runs::{TWO_DIRECTORIES, log_of};

/// The index of the segment to change, counted from the last one.
const NEW: usize = 0;
const COPIED: usize = 1;

/// Changes a staged segment, asserts that nothing is published, and returns the error message.
fn assert_refused(segment: usize, change: fn(&mut [u8])) -> String {
    let disk = (TWO_DIRECTORIES.build)();
    let platform = &mut SimulatedPlatform::new(&disk);
    let parsed = invocation(&TWO_DIRECTORIES.arguments());
    let prepared = prepare(&parsed, Vec::new(), platform).unwrap();
    let is_changed = Cell::new(false);
    let tamper = |reading: legacy::FileProgress<'_>| {
        if reading.path.starts_with("/d1/") && !is_changed.replace(true) {
            let files = log_of(&disk).into_keys();
            let mut segments = files.filter(|path| path.rsplit('.').next() == Some("log"));
            let path = segments.nth_back(segment).unwrap();
            let mut bytes = disk.bytes(&path).unwrap();
            change(&mut bytes);
            drop(disk.for_process(7).file(&path, bytes));
        }
    };
    let request = &prepared.request;
    let log = &parsed.restore.unwrap();
    let failed = legacy::run(
        request,
        log,
        &prepared.options,
        platform,
        &mut |_| {},
        &tamper,
    );
    let error = failed.unwrap_err().error;
    assert_eq!(error.code(), Code::RestoreUnsound, "{error}");
    assert_eq!(disk.bytes("/d1/meta.properties"), None);
    assert_eq!(disk.bytes("/d2/meta.properties"), None);
    error.to_string()
}

/// Recomputes the CRC of every batch.
fn fix_checksums(mut bytes: &mut [u8]) {
    while !bytes.is_empty() {
        let length = u32::from_be_bytes(bytes[8..12].try_into().unwrap());
        let (batch, rest) = bytes.split_at_mut(12 + length as usize);
        let checksum = crc32c(&batch[21..]);
        batch[17..21].copy_from_slice(&checksum.to_be_bytes());
        bytes = rest;
    }
}

#[test]
fn refuses_a_flipped_bit() {
    for segment in [NEW, COPIED] {
        assert_refused(segment, |bytes| *bytes.last_mut().unwrap() ^= 1);
    }
}

#[test]
fn refuses_other_records_with_right_checksums() {
    let text = assert_refused(COPIED, |bytes| {
        // The last `NoOpRecord` gets the next type, whose field it lacks.
        let no_op = bytes.windows(5).rposition(|part| part == [8, 1, 20, 0, 0]);
        bytes[no_op.unwrap() + 2] = 21;
        fix_checksums(bytes);
    });
    assert!(
        text.contains("differ from those first read from the source"),
        "{text}"
    );
}

#[test]
fn replays_the_new_segment_on_the_topics_of_the_source() {
    let text = assert_refused(NEW, |bytes| {
        // The frame of a `PartitionRecord`, and the upper bytes of its partition.
        let is_partition = |part: &[u8]| matches!(part, [1, 3, 0..=2, 0, 0, 0]);
        let record = bytes.windows(6).position(is_partition).unwrap();
        bytes[record + 7..record + 23].fill(0x77);
        fix_checksums(bytes);
    });
    assert!(text.contains("d3d3d3d3d3d3d3d3d3d3dw"), "{text}");
}

/// A script compares the digests of several nodes, to see that all have the same log.
#[test]
fn reports_the_digest_of_each_file_and_the_changed_partitions() {
    let disk = (TWO_DIRECTORIES.build)();
    let mut platform = SimulatedPlatform::new(&disk);
    assert_eq!(
        platform.run(&[&TWO_DIRECTORIES.arguments()[..], &["--json"]].concat()),
        0
    );
    let report: Value = serde_json::from_str(&platform.stdout[0]).unwrap();
    let files = report["directories"][0]["files"].as_array().unwrap();
    assert!(files.len() > 2, "{report:#}");
    for file in files {
        let bytes = disk.bytes(&format!("/d1/{}", file["name"].as_str().unwrap()));
        let digest = Sha256::digest(bytes.unwrap());
        let digits: Vec<String> = digest.iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(file["sha256"], digits.concat(), "{file}");
    }
    // Two of the three brokers are lost, so they must leave the ISRs.
    assert_ne!(report["restored"]["changedPartitions"], 0);
}

/// Without locks, a run stops before it changes a directory that another run has published.
#[test]
fn copies_no_further_file_into_a_directory_that_was_published_meanwhile() {
    fn publish_at_the_first_copy(disk: &SimulatedFilesystem) {
        if disk.contents().contains_key("/d1/__cluster_metadata-0") {
            drop(disk.clone().file("/d1/meta.properties", "version=1"));
        } else {
            disk.before_next(Operation::Open, publish_at_the_first_copy);
        }
    }
    let disk = (TWO_DIRECTORIES.build)().without_directory_locks();
    disk.before_next(Operation::Open, publish_at_the_first_copy);
    assert_eq!(
        SimulatedPlatform::new(&disk).run(&TWO_DIRECTORIES.arguments()),
        4
    );
    assert_eq!(log_of(&disk).len(), 1);
}
