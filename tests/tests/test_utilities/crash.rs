//! Tests that a crash of `SimulatedFilesystem` leaves only the states that the fault model in
//! docs/internals/durability.md allows. An unsynced file has only five possible contents.

use std::collections::BTreeSet;

use krabka_format_formatter::filesystem::{ErrorKind, Filesystem as _, Readers};
use krabka_format_tests::memory::{MAX_CRASH_STATES, SimulatedFilesystem};

use crate::memory::{create, root};

/// Formats a state as the sorted list of its files and directories, such as
/// `a=text d/`.
fn describe(disk: &SimulatedFilesystem) -> String {
    use krabka_format_tests::memory::Content;
    let entries: Vec<String> = disk
        .contents()
        .iter()
        .filter(|(path, _)| *path != "/")
        .map(|(path, content)| match content {
            Content::File(bytes) => format!("{}={}", &path[1..], bytes.escape_ascii()),
            _ => format!("{}/", &path[1..]),
        })
        .collect();
    entries.join(" ")
}

fn states(disk: &SimulatedFilesystem) -> BTreeSet<String> {
    disk.crash_states()
        .iter()
        .map(|state| describe(&state.disk))
        .collect()
}

fn set(expected: &[&str]) -> BTreeSet<String> {
    expected.iter().map(|&state| state.to_owned()).collect()
}

/// Returns the possible states of a file `f` with the bytes `0123`, if its
/// entry was synced and its bytes were not.
fn unsynced_states() -> BTreeSet<String> {
    set(&[
        "f=",
        "f=01",
        r"f=01\x00\x00",
        r"f=\x00\x00\x00\x00",
        "f=0123",
    ])
}

#[test]
fn keeps_the_initial_entries_after_a_crash() {
    let disk = SimulatedFilesystem::new().file("/d/f", "text");
    assert_eq!(states(&disk), set(&["d/ d/f=text"]));
}

#[test]
fn loses_or_keeps_a_rename_until_the_directory_is_synced() {
    let disk = SimulatedFilesystem::new().file("/final", "old");
    create(&disk, "tmp", b"new").unwrap();
    root(&disk).rename_replacing("tmp", "final").unwrap();
    // The file is never torn, because it was synced before. The name `final` exists in every state.
    assert_eq!(
        states(&disk),
        set(&["final=old", "final=old tmp=new", "final=new"])
    );
    root(&disk).sync().unwrap();
    assert_eq!(states(&disk), set(&["final=new"]));
}

#[test]
fn shows_a_skipped_sync_of_a_file_in_the_states() {
    let disk = SimulatedFilesystem::new();
    disk.skip_at(2);
    create(&disk, "f", b"0123").unwrap();
    root(&disk).sync().unwrap();
    assert_eq!(disk.steps()[2], "sync /f");
    // The entry is durable, but the bytes are not. So the file may be empty
    // after a crash.
    assert_eq!(states(&disk), unsynced_states());
    root(&disk).sync_file("f").unwrap();
    assert_eq!(states(&disk), set(&["f=0123"]));
}

#[test]
fn shows_a_skipped_sync_of_a_directory_in_the_states() {
    let disk = SimulatedFilesystem::new();
    disk.skip_at(3);
    create(&disk, "f", b"0123").unwrap();
    root(&disk).sync().unwrap();
    assert_eq!(disk.steps()[3], "sync /");
    assert_eq!(states(&disk), set(&["", "f=0123"]));
}

#[test]
fn loses_entries_independently() {
    let disk = SimulatedFilesystem::new().file("/old", "");
    create(&disk, "a", b"a").unwrap();
    root(&disk).create_directory("d").unwrap();
    root(&disk).remove_file("old").unwrap();
    assert_eq!(states(&disk).len(), 8);
    assert!(
        states(&disk).contains("d/ old="),
        "later changes never survive without earlier changes"
    );
}

#[test]
fn keeps_the_order_of_changes_of_one_name() {
    let disk = SimulatedFilesystem::new().file("/f", "1");
    root(&disk).remove_file("f").unwrap();
    create(&disk, "f", b"2").unwrap();
    root(&disk).rename_replacing("f", "g").unwrap();
    assert_eq!(states(&disk), set(&["f=1", "", "f=2", "g=2"]));

    // The order is also kept for the new name of a renamed file.
    let disk = SimulatedFilesystem::new().file("/a", "1").file("/b", "2");
    root(&disk).rename_replacing("a", "b").unwrap();
    root(&disk).remove_file("b").unwrap();
    assert_eq!(states(&disk), set(&["a=1 b=2", "b=1", ""]));
}

#[test]
fn syncs_one_directory_only() {
    let disk = SimulatedFilesystem::new();
    root(&disk).create_directory("d").unwrap();
    let d = root(&disk).open_directory("d").unwrap();
    d.create_file("f", b"text", Readers::Everybody).unwrap();
    d.sync().unwrap();
    // The file's entry in its directory is durable, but the entry of that
    // directory is not.
    assert_eq!(states(&disk), set(&["", "d/ d/f=text"]));
    root(&disk).sync().unwrap();
    assert_eq!(states(&disk), set(&["d/ d/f=text"]));
}

#[test]
fn brings_back_a_removed_directory_with_or_without_its_file() {
    let disk = SimulatedFilesystem::new().file("/d/f", "text");
    let d = disk.open("/d").unwrap().directory;
    d.remove_file("f").unwrap();
    root(&disk).remove_directory("d").unwrap();
    assert_eq!(states(&disk), set(&["d/ d/f=text", "d/", ""]));
}

#[test]
fn leaves_any_part_of_a_file_after_a_crash_amid_its_creation() {
    for (step, expected) in [
        (0, set(&[""])),
        (1, set(&["", "f="])),
        (2, &unsynced_states() | &set(&[""])),
        (3, set(&["", "f=0123"])),
    ] {
        let disk = SimulatedFilesystem::new();
        disk.crash_at(step);
        let root = root(&disk);
        let result = root
            .create_file("f", b"0123", Readers::Everybody)
            .and_then(|()| root.sync());
        let kind = result.expect_err("the machine is off").kind;
        assert!(matches!(kind, ErrorKind::Other(_)), "{step}: {kind}");
        assert_eq!(states(&disk), expected, "{step}");
    }
}

#[test]
fn makes_the_names_of_a_synced_file_durable_without_directory_sync() {
    let disk = SimulatedFilesystem::new().without_directory_sync();
    root(&disk).create_directory("d").unwrap();
    assert_eq!(states(&disk), set(&["", "d/"]));
    let d = root(&disk).open_directory("d").unwrap();
    d.create_file("tmp", b"text", Readers::Everybody).unwrap();
    assert_eq!(states(&disk), set(&["d/ d/tmp=text"]));
    d.rename_replacing("tmp", "final").unwrap();
    d.sync().unwrap();
    assert_eq!(states(&disk), set(&["d/ d/tmp=text", "d/ d/final=text"]));
    d.sync_file("final").unwrap();
    assert_eq!(states(&disk), set(&["d/ d/final=text"]));
    d.remove_file("final").unwrap();
    d.sync().unwrap();
    assert_eq!(
        states(&disk),
        set(&["d/ d/final=text", "d/"]),
        "a removal is never durable"
    );
}

#[test]
fn starts_with_a_new_disk_after_a_crash() {
    let disk = SimulatedFilesystem::new();
    disk.crash_at(1);
    create(&disk, "f", b"text").unwrap_err();
    for state in disk.crash_states() {
        assert!(state.disk.operations().is_empty(), "the disk is not new");
        assert_eq!(state.disk.crash_states().len(), 1, "all of it is durable");
        assert!(state.disk.snapshot().values().all(|node| node.changed == 0));
        create(&state.disk, "g", b"text").unwrap();
    }
}

#[test]
fn finds_each_state_by_its_id() {
    let disk = SimulatedFilesystem::new();
    disk.crash_at(5);
    create(&disk, "a", b"text").unwrap();
    create(&disk, "b", b"text").unwrap_err();
    let states = disk.crash_states();
    let ids: BTreeSet<&str> = states.iter().map(|state| state.id.as_str()).collect();
    assert_eq!(ids.len(), states.len());
    assert!(ids.contains("6.01.c"), "{ids:?}");
    for state in &states {
        let replayed = disk.crash_state(&state.id).unwrap();
        assert_eq!(
            replayed.disk.contents(),
            state.disk.contents(),
            "{}",
            state.id
        );
    }
    assert_eq!(describe(&disk.crash_state("6.01.c").unwrap().disk), "b=te");
    for invalid_id in [
        "", "5.01.c", "6.0.c", "6.011.c", "6.01.", "6.01.x", "6.01.cc",
    ] {
        assert!(disk.crash_state(invalid_id).is_none(), "{invalid_id:?}");
    }
    // The model has no state with a rename but without the creation of the
    // renamed file.
    let disk = SimulatedFilesystem::new();
    create(&disk, "a", b"").unwrap();
    root(&disk).rename_replacing("a", "b").unwrap();
    assert!(disk.crash_state("4.01.").is_none());
}

#[test]
fn limits_the_number_of_states_and_keeps_both_extremes() {
    let disk = SimulatedFilesystem::new();
    for name in 'a'..='m' {
        root(&disk).create_directory(&name.to_string()).unwrap();
    }
    let all_kept = describe(&disk);
    let sampled = states(&disk);
    assert!(sampled.len() <= MAX_CRASH_STATES);
    assert!(sampled.len() > MAX_CRASH_STATES / 2, "{}", sampled.len());
    assert!(sampled.contains(""));
    assert!(sampled.contains(&all_kept));
    assert_eq!(sampled, states(&disk), "the same seed draws the same");
    assert_eq!(disk.crash_states_up_to(1 << 13).len(), 1 << 13);
}
