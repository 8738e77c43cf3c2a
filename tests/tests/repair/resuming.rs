//! Tests what a repair makes of the files that an earlier run, or an earlier release, has left.

use krabka_format_formatter::filesystem::{ErrorKind, Room};
use krabka_format_tests::doctor::ASIDE;
use krabka_format_tests::memory::{Content, SimulatedFilesystem};
use krabka_format_tests::platform::SimulatedPlatform;
use krabka_format_tests::stopped_cluster::disk_with;
use serde_json::{Value, json};

use crate::crashes::{Case, EMPTY_PROPERTIES, NEW_DIRECTORY, TORN_TAIL, damage};

const SEGMENT: &str = "00000000000000000000.log";

/// Runs the command of a case with more arguments, and returns its JSON.
fn report(case: &Case, disk: &SimulatedFilesystem, more: &[&str]) -> Value {
    let command = case.command.iter().map(String::as_str);
    let words: Vec<&str> = command.chain(["--json"]).chain(more.to_vec()).collect();
    let mut platform = SimulatedPlatform::new(disk);
    platform.run(&words);
    serde_json::from_str(&platform.stdout[0]).unwrap()
}

#[test]
fn tells_a_failed_repair_from_a_refused_one() {
    let case = Case::record(&EMPTY_PROPERTIES);
    let disk = case.disk();
    disk.fail_at(case.find_step("rename /d2/meta"), ErrorKind::NoSpace);
    assert_eq!(report(&case, &disk, &[])["result"], "failed");
    let disk = case.disk().file("/d1/.lock", "").locked("/d1/.lock");
    assert_eq!(report(&case, &disk, &[])["result"], "refused");
}

#[test]
fn writes_no_undo_script_for_copies() {
    let case = Case::record(&TORN_TAIL);
    let report = report(&case, &case.disk(), &[]);
    assert_eq!(report["result"], "repaired");
    assert_eq!(report["undoFile"], Value::Null);
}

#[test]
fn only_marks_the_journal_if_the_node_has_run_after_the_last_change() {
    let case = Case::record(&EMPTY_PROPERTIES);
    let is_rename = |step: &String| step.starts_with("rename");
    let last_rename = case.steps.iter().rposition(is_rename).unwrap();
    let later_segment = "/d1/__cluster_metadata-0/00000000000000000036.log";
    let disk = disk_with(&case.killed_at(last_rename).contents()).file(later_segment, "");
    assert_eq!(case.run(&disk), 0);
}

#[test]
fn finishes_with_another_spelling_of_the_directories() {
    let case = Case::record(&EMPTY_PROPERTIES);
    let disk = case.disk();
    disk.crash_at(case.find_step("rename /d2/meta"));
    let id = &case.command[2];
    SimulatedPlatform::new(&disk).run(&["repair", "--finding", id, "/d1", "/d2"]);
    disk.restart_process();
    assert_eq!(case.run(&disk), 0);
}

#[test]
fn repairs_again_if_the_journal_was_removed_by_hand() {
    let case = Case::record(&EMPTY_PROPERTIES);
    let mut contents = case.after.clone();
    contents.retain(|path, _| !path.ends_with("/done.json"));
    let disk = disk_with(&contents).file("/d2/meta.properties", "");
    assert_eq!(case.run(&disk), 0);
    assert_ne!(disk.bytes("/d2/meta.properties"), Some(Vec::new()));
}

/// A repair that runs out of inodes or blocks halfway may leave fewer records in service.
#[test]
fn refuses_unless_there_is_room_for_every_new_entry() {
    let copy = damage("cd d2; mv users-0 users-0.bak; rm .kafka_cleanshutdown ../d1/.kafka_clean*");
    let damages = [
        (EMPTY_PROPERTIES, "/d2"),
        (TORN_TAIL, "/d2"),
        (copy, "/d2"),
        (NEW_DIRECTORY, "/d1"),
    ];
    for (damage, directory) in damages {
        let case = Case::record(&damage);
        let count = |paths: Vec<&String>| {
            let inside = paths.iter().filter(|path| path.starts_with(directory));
            u64::try_from(inside.filter(|path| !path.ends_with("/.lock")).count()).unwrap()
        };
        let new_entries = count(case.after.keys().collect()) - count(case.before.keys().collect());
        // The wrapper of a staged directory and its parents are not reserved.
        let staged = count(
            case.after
                .keys()
                .filter(|path| path.contains("/staged"))
                .collect(),
        );
        let room = Room {
            blocks: u64::MAX,
            entries: new_entries - staged - 1,
        };
        let disk = case.disk().free_space(directory, room);
        assert_eq!(report(&case, &disk, &[])["error"]["code"], "no-space");
        assert_eq!(disk.operations(), [""; 0]);
    }
}

/// Resumes a repair of 0.4.0 that has moved `x` aside, and still has to make these changes in `d2`.
fn resume_legacy(prepare: fn(SimulatedFilesystem) -> SimulatedFilesystem, changes: &[Value]) -> u8 {
    let mut case = Case::record(&EMPTY_PROPERTIES);
    case.command[2] = "0000000a".into();
    let groups = [&[change("x", &json!("moveAside"))], changes];
    let journal = json!({"work": {"copies": [], "needsMount": false, "parts": groups}});
    let folder = format!("/d2/{ASIDE}/0000000a");
    let disk = case
        .disk()
        .file(&format!("{folder}/moved/x"), "x")
        .file(&format!("{folder}/begun.json"), journal.to_string());
    case.run(&prepare(disk))
}

fn change(entry: &str, edit: &Value) -> Value {
    json!({"spot": {"disk": 1, "entry": entry}, "edit": edit})
}

#[test]
fn resumes_the_move_of_a_folder_unless_it_holds_another_node() {
    let move_folder = &[change("y", &json!("moveAside"))];
    let with_own_ids = |disk: SimulatedFilesystem| {
        let own = disk.bytes("/d1/meta.properties").unwrap();
        disk.file("/d2/y/meta.properties", own)
            .file(&format!("/d2/y/{SEGMENT}"), "not in service")
    };
    let with_other_ids = |disk: SimulatedFilesystem| {
        let own = String::from_utf8(disk.bytes("/d1/meta.properties").unwrap()).unwrap();
        disk.file(
            "/d2/y/meta.properties",
            own.replace("node.id=1", "node.id=2"),
        )
    };
    let with_lost_and_found = |disk: SimulatedFilesystem| {
        disk.directory("/d2/y/lost+found")
            .denied("/d2/y/lost+found")
    };
    assert_eq!(resume_legacy(with_own_ids, move_folder), 0);
    assert_eq!(resume_legacy(with_lost_and_found, move_folder), 0);
    assert_eq!(resume_legacy(with_other_ids, move_folder), 3);
}

#[test]
fn takes_the_ids_of_the_node_from_a_pending_write() {
    let case = Case::record(&EMPTY_PROPERTIES);
    let Content::File(own) = &case.before["/d1/meta.properties"] else {
        panic!("the node is formatted");
    };
    let write = json!({"write": str::from_utf8(own).unwrap()});
    let changes = [
        change("y", &json!("moveAside")),
        change("meta.properties", &json!("moveAside")),
        change("meta.properties", &write),
    ];
    let without_ids = |disk: SimulatedFilesystem| {
        let own = disk.bytes("/d1/meta.properties").unwrap();
        disk.file("/d2/y/meta.properties", own)
            .file("/d1/meta.properties", "")
    };
    assert_eq!(resume_legacy(without_ids, &changes), 0);
}

#[test]
fn resumes_the_move_of_a_backup_of_a_segment_but_not_of_the_segment() {
    let with_backup = |disk: SimulatedFilesystem| disk.file(&format!("/d2/y/{SEGMENT}"), "old");
    for (directory, exit_code) in [("y", 0), ("users-0", 3)] {
        let moved = change(&format!("{directory}/{SEGMENT}"), &json!("moveAside"));
        assert_eq!(
            resume_legacy(with_backup, &[moved]),
            exit_code,
            "{directory}"
        );
    }
}
