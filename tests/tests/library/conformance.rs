//! Runs the conformance check on correct and on broken file systems. The suite `cli` runs it under
//! WASI.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;

use krabka_format::NativeFilesystem;
use krabka_format::filesystem::ErrorKind;
use krabka_format::memory::MemoryFilesystem;
use krabka_format_formatter::conformance::{Report, RuleOutcome, check, check_with_links};
use krabka_format_tests::environment::temporary_directory;
use krabka_format_tests::memory::SimulatedFilesystem;

use crate::broken_filesystem::{BrokenFilesystem, Defect};

fn scratch_filesystem() -> MemoryFilesystem {
    let filesystem = MemoryFilesystem::new();
    filesystem.add_directory("/scratch").unwrap();
    filesystem
}

fn methods(outcomes: &[RuleOutcome]) -> BTreeSet<&str> {
    outcomes.iter().map(|outcome| outcome.method).collect()
}

fn check_native(create_link: fn(&str, &str)) -> Report {
    let temp_dir = temporary_directory();
    let create_link = |target: &str, path: &str| {
        create_link(target, path);
        Ok(())
    };
    check_with_links(
        &NativeFilesystem,
        temp_dir.path().to_str().unwrap(),
        &create_link,
    )
    .unwrap()
}

#[test]
fn the_native_file_system_passes_every_rule() {
    let report = check_native(|target, path| symlink(target, path).unwrap());
    assert!(
        report.violations.is_empty() && report.skipped.is_empty(),
        "{report}"
    );
    assert!(report.passed > 0);
}

#[test]
fn the_file_system_in_memory_passes_every_rule_but_has_no_links() {
    let report = check(&scratch_filesystem(), "/scratch").unwrap();
    assert!(report.violations.is_empty(), "{report}");
    let is_about_links = |rule: &RuleOutcome| rule.requirement.contains("symbolic link");
    assert!(
        !report.skipped.is_empty() && report.skipped.iter().all(is_about_links),
        "{report}"
    );
}

#[test]
fn the_crash_simulator_passes_every_rule_for_one_process() {
    let report = check(
        &SimulatedFilesystem::new().directory("/scratch"),
        "/scratch",
    )
    .unwrap();
    assert!(report.violations.is_empty(), "{report}");
}

#[test]
fn names_the_method_of_each_defect_and_no_other() {
    let table: [(Defect, &[&str]); 12] = [
        (Defect::OpenCreatesTheDirectory, &["Filesystem::open"]),
        (Defect::ListIgnoresTheLimit, &["Directory::list"]),
        (Defect::ListResumesAfterItsLimit, &["Directory::list"]),
        (Defect::ReadTruncates, &["Directory::read"]),
        (Defect::CreateOverwrites, &["Directory::create_file"]),
        // The default `copy_file` calls `create_file`.
        (
            Defect::CreateWritesOneBlock,
            &["Directory::copy_file", "Directory::create_file"],
        ),
        (
            Defect::CreateDirectoryAcceptsExisting,
            &["Directory::create_directory"],
        ),
        (
            Defect::ExclusiveRenameReplaces,
            &["Directory::rename_exclusively"],
        ),
        (Defect::RenameCopies, &["Directory::rename_replacing"]),
        (Defect::RemoveAcceptsMissing, &["Directory::remove_file"]),
        (Defect::LockExcludesNobody, &["Directory::lock"]),
        (Defect::SyncFails, &["Directory::sync"]),
    ];
    for (defect, expected) in table {
        let inner = scratch_filesystem();
        let report = check(&BrokenFilesystem { inner, defect }, "/scratch").unwrap();
        assert_eq!(
            Vec::from_iter(methods(&report.violations)),
            expected,
            "{defect:?}: {report}"
        );
    }
}

/// A hard link behaves like a symbolic link that the file system follows.
#[test]
fn finds_a_file_system_that_follows_links() {
    let report = check_native(|target, path| {
        let target = std::path::Path::new(path).with_file_name(target);
        fs::hard_link(&target, path)
            .or_else(|_| symlink(&target, path))
            .unwrap();
    });
    let expected = [
        "Directory::lookup",
        "Directory::open_file",
        "Directory::read",
    ];
    assert_eq!(methods(&report.violations), expected.into(), "{report}");
}

#[test]
fn writes_only_into_an_empty_directory() {
    let filesystem = scratch_filesystem();
    filesystem.add_file("/scratch/data", "kept", 0o644).unwrap();
    let before = filesystem.entries();
    for (path, kind) in [
        ("/scratch", ErrorKind::DirectoryNotEmpty),
        ("/missing", ErrorKind::NotFound),
    ] {
        assert_eq!(check(&filesystem, path).unwrap_err().fault.kind, kind);
    }
    assert_eq!(filesystem.entries(), before);
}
