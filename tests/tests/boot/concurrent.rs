//! Tests a broker's boot while another process uses the same log directories.

use std::assert_matches;
use std::error::Error as _;

use krabka_format_formatter::filesystem::{Filesystem as _, Readers};
use krabka_format_formatter::internal::boot::{self, BootError};
use krabka_format_formatter::internal::log_directories::{Progress, ProgressListener};
use krabka_format_tests::memory::SimulatedFilesystem;
use krabka_format_tests::platform::CountingEntropy;

use crate::broker::{self, NEW_ID_1, NOW_MS, formatted_disk, legacy_properties, only_metadata};

/// Returns the reason why the metadata log directory cannot be used.
fn cause(error: &BootError) -> String {
    error.source().expect("it has a cause").to_string()
}

/// Two boots look at a directory that has no directory id. The first boot adds an id, and its
/// broker uses this id. So the second boot must not replace the id.
#[test]
fn keeps_the_directory_id_that_another_boot_added() {
    let disk = formatted_disk().file("/m/meta.properties", legacy_properties());
    let findings = broker::observe(&disk);
    let stale_plan = boot::check(
        &broker::settings(),
        &findings,
        &mut CountingEntropy(7),
        NOW_MS,
    )
    .unwrap();
    let (node, _) = broker::boot(&disk).unwrap();
    assert_eq!(broker::ids(&node)[0], ("/m", NEW_ID_1.to_owned()));
    let before = disk.snapshot();
    let error = boot::apply(&stale_plan, &findings, &mut |_: &Progress| {}).unwrap_err();
    assert_eq!(
        cause(&error),
        "Log directory /m was formatted or changed by another process during this run."
    );
    assert_eq!(disk.snapshot(), before);
}

/// A journal that replaces the temporary file of a directory right after the boot has written it.
struct ReplacingJournal(SimulatedFilesystem, &'static str);

impl ProgressListener for ReplacingJournal {
    fn begins(&mut self, _progress: &Progress) {}

    fn fails_after(&self, name: &str) -> bool {
        if name == "meta.properties.tmp" {
            let directory = self.0.open(self.1).unwrap().directory;
            directory.remove_file(name).unwrap();
            directory
                .create_file(name, b"of another boot", Readers::Everybody)
                .unwrap();
        }
        false
    }
}

/// On some file systems, directories cannot be locked.
#[test]
fn never_publishes_the_file_of_another_boot() {
    let disk = formatted_disk()
        .file("/m/meta.properties", legacy_properties())
        .without_directory_locks();
    let findings = broker::observe(&disk);
    let boot = boot::check(
        &broker::settings(),
        &findings,
        &mut CountingEntropy(0),
        NOW_MS,
    )
    .unwrap();
    let mut other = ReplacingJournal(disk.clone(), "/m");
    let error = boot::apply(&boot, &findings, &mut other).unwrap_err();
    assert_eq!(
        cause(&error),
        "/m/meta.properties.tmp no longer has the content that this run wrote. Another process \
         changed the log directories during this run."
    );
    assert_eq!(disk.bytes("/m/meta.properties"), Some(legacy_properties()));
}

/// If a write fails in a data directory, the node starts without that directory. A lock is not a
/// disk failure, so the boot fails instead.
#[test]
fn stops_if_another_process_has_locked_a_directory() {
    for disk in [
        only_metadata().directory("/a"),
        formatted_disk().file("/a/meta.properties", legacy_properties()),
    ] {
        let other = disk.for_process(7).open("/a").unwrap().directory;
        other.lock().unwrap();
        let before = disk.snapshot();
        let error = broker::boot(&disk).unwrap_err();
        assert_eq!(error.to_string(), "cannot lock /a: the resource is busy");
        assert_eq!(disk.snapshot(), before);
        drop(other);
        assert_eq!(broker::boot(&disk).unwrap().0.unusable, []);
    }
}

/// Another boot changes a data directory after this boot has surveyed it. The disk is healthy, so
/// the node must not start without it. The next boot uses the directory.
#[test]
fn stops_if_another_boot_has_changed_a_data_directory() {
    let builds: [fn() -> SimulatedFilesystem; 3] = [
        only_metadata,
        || only_metadata().directory("/a"),
        || formatted_disk().file("/a/meta.properties", legacy_properties()),
    ];
    for build in builds {
        for disk in [build(), build().without_directory_locks()] {
            let findings = broker::observe(&disk);
            let stale_plan = boot::check(
                &broker::settings(),
                &findings,
                &mut CountingEntropy(7),
                NOW_MS,
            );
            let (node, _) = broker::boot(&disk).unwrap();
            let before = disk.snapshot();
            let error =
                boot::apply(&stale_plan.unwrap(), &findings, &mut |_: &Progress| {}).unwrap_err();
            assert_matches!(error, BootError::ConcurrentChange(_));
            assert_eq!(disk.snapshot(), before);
            drop(findings);
            assert_eq!(broker::boot(&disk).unwrap().0, node);
        }
    }
}

/// Another boot writes to a data directory at the same time as this boot.
#[test]
fn stops_if_another_boot_writes_to_a_data_directory() {
    let disk = formatted_disk()
        .file("/a/meta.properties", legacy_properties())
        .without_directory_locks();
    let findings = broker::observe(&disk);
    let boot = boot::check(
        &broker::settings(),
        &findings,
        &mut CountingEntropy(0),
        NOW_MS,
    )
    .unwrap();
    let mut other = ReplacingJournal(disk.clone(), "/a");
    let error = boot::apply(&boot, &findings, &mut other).unwrap_err();
    assert_eq!(
        error.to_string(),
        "/a/meta.properties.tmp no longer has the content that this run wrote. Another process \
         changed the log directories during this run."
    );
    assert_eq!(disk.bytes("/a/meta.properties"), Some(legacy_properties()));
}

#[test]
fn needs_no_lock_if_nothing_is_written() {
    let disk = formatted_disk();
    let other = disk.for_process(7).open("/a").unwrap().directory;
    other.lock().unwrap();
    assert_eq!(broker::boot(&disk).unwrap().0.unusable, []);
}

/// A journal that lets another boot add a directory id, right after this boot has staged its file.
struct OvertakingJournal(SimulatedFilesystem);

impl ProgressListener for OvertakingJournal {
    fn begins(&mut self, _progress: &Progress) {}

    fn fails_after(&self, _name: &str) -> bool {
        let mut with_id = legacy_properties();
        with_id.extend(format!("directory.id={NEW_ID_1}\n").bytes());
        drop(self.0.clone().file("/m/meta.properties", with_id));
        false
    }
}

#[test]
fn never_replaces_a_directory_id_that_appears_before_the_rename() {
    let disk = formatted_disk()
        .file("/m/meta.properties", legacy_properties())
        .without_directory_locks();
    let findings = broker::observe(&disk);
    let entropy = &mut CountingEntropy(7);
    let boot = boot::check(&broker::settings(), &findings, entropy, NOW_MS).unwrap();
    let error = boot::apply(&boot, &findings, &mut OvertakingJournal(disk)).unwrap_err();
    assert!(
        cause(&error).contains("changed by another process"),
        "{error}"
    );
}
