//! Injects a crash or an I/O error at each step of every `restore` command that writes (INV-10).

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, Ordering};

use krabka_format_formatter::filesystem::{ErrorKind, Operation, Room};
use krabka_format_tests::memory::{Contents, SimulatedFilesystem};
use krabka_format_tests::rows::Rows;
use krabka_format_tests::stopped_cluster::{STAGES, STEPS, disk_with, lost_file, restore};
use krabka_format_tests::table_tests;

/// A command, the disks before and after an undisturbed run, and its file system operations.
struct Case {
    command: String,
    before: &'static Contents,
    after: Contents,
    steps: Vec<String>,
}

/// Returns each command that writes, and then the `--undo` of the three `apply` commands.
fn cases() -> impl Iterator<Item = Case> {
    let commands = (0..6).map(|at| (STEPS[at].to_owned(), &STAGES[at]));
    let undo_commands = (3..6).map(|at| (format!("{} --undo", STEPS[at]), &STAGES[6]));
    commands.chain(undo_commands).map(|(command, before)| {
        let disk = disk_with(before);
        assert_eq!(restore(&disk, &command).0, 0);
        assert_eq!(disk.crash_states().len(), 1, "not durable: {command}");
        Case {
            command,
            before,
            after: disk.contents(),
            steps: disk.steps(),
        }
    })
}

/// Returns the entries below a path, without repair folders, staged files and lock files.
fn visible(contents: &Contents, below: &str) -> Contents {
    let mut visible = contents.clone();
    visible.retain(|path, _| {
        path.starts_with(below)
            && !["-999", "/partial-", "/.lock"]
                .iter()
                .any(|it| path.contains(it))
    });
    visible
}

impl Case {
    fn killed_at(&self, step: usize) -> SimulatedFilesystem {
        let disk = disk_with(self.before);
        disk.crash_at(step);
        restore(&disk, &self.command);
        disk
    }

    fn check(&self, disk: &SimulatedFilesystem, label: &str) {
        let contents = disk.contents();
        let label = format!("{}: {label}", self.command);
        assert_eq!(lost_file(&contents), None, "{label}");
        for node in ["/n0/", "/n1/a/", "/n2/"] {
            let equals = |other| visible(&contents, node) == visible(other, node);
            let can_start = contents.contains_key(&format!("{node}meta.properties"));
            assert!(
                !can_start || equals(self.before) || equals(&self.after),
                "{node} starts on half of {label}"
            );
        }
        disk.restart_process();
        let is_restored = visible(&contents, "/n") == visible(&STAGES[6], "/n");
        assert!(
            is_restored || restore(disk, "verify /kit").0 != 0,
            "verified: {label}"
        );
        let (code, output) = restore(disk, &self.command);
        assert!(
            code == 0 || output.contains("no restore to undo"),
            "{label}: {output}"
        );
        assert!(
            visible(&disk.contents(), "/") == visible(&self.after, "/"),
            "unfinished: {label}"
        );
    }
}

#[test]
fn the_cluster_needs_each_kind_of_change() {
    for part in [
        "/moved/t-0/00000000000000000000.log",
        "/moved/t-1/partition.metadata",
        "/copied/t-2/",
    ] {
        assert!(STAGES[6].keys().any(|path| path.contains(part)), "{part}");
    }
}

#[test]
fn slow_finishes_each_step_after_a_crash() {
    for case in cases() {
        let mut visited = BTreeSet::new();
        for step in 0..case.steps.len() {
            let disk = disk_with(case.before);
            disk.crash_at(step);
            assert_ne!(restore(&disk, &case.command).0, 0);
            for state in disk.crash_states_up_to(16) {
                if visited.insert(state.disk.contents()) {
                    case.check(&state.disk, &state.id);
                }
            }
        }
        println!("{:6} crash states: {}", visited.len(), case.command);
    }
}

table_tests!(finishes_each_step_after_a_fault);

fn finishes_each_step_after_a_fault(rows: Rows) {
    for case in cases() {
        for (step, label) in rows.of(case.steps.iter().enumerate()) {
            let disk = disk_with(case.before);
            disk.fail_halfway_at(step, ErrorKind::NoSpace);
            assert_eq!(
                restore(&disk, &case.command).0,
                4,
                "{}: {label}",
                case.command
            );
            case.check(&disk, label);
        }
    }
}

#[test]
fn undoes_an_interrupted_apply_and_applies_again() {
    for case in cases().skip(3).take(3) {
        for step in (0..case.steps.len()).step_by(3) {
            let disk = case.killed_at(step);
            disk.restart_process();
            restore(&disk, &format!("{} --undo", case.command));
            for node in ["/n0/", "/n1/a/", "/n1/b/", "/n2/", "/new/n2/"] {
                assert!(
                    visible(&disk.contents(), node) == visible(case.before, node),
                    "{node} at {step}"
                );
            }
            assert_eq!(restore(&disk, &case.command).0, 0);
            assert!(
                visible(&disk.contents(), "/n") == visible(&case.after, "/n"),
                "the node's files differ"
            );
        }
    }
}

/// A log that is resumed on other directories would assign partitions to a disk that the node lacks.
#[test]
fn resumes_an_apply_only_on_the_same_directories() {
    let apply = STEPS[5];
    let undisturbed = disk_with(&STAGES[5]);
    restore(&undisturbed, apply);
    for step in (0..undisturbed.steps().len()).step_by(7) {
        for directories in ["/n2", "/n2 /new/n2 /third"] {
            let disk = disk_with(&STAGES[5]);
            disk.crash_at(step);
            restore(&disk, apply);
            disk.restart_process();
            let before = visible(&disk.contents(), "/");

            let (code, output) = restore(&disk, &format!("apply /kit --node-id 2 {directories}"));

            assert_eq!(code, 3, "{directories} at {step}: {output}");
            assert!(
                visible(&disk.contents(), "/") == before,
                "{directories} at {step}"
            );
        }
    }
}

/// Several nodes may collect into one new kit at the same time.
#[test]
fn collects_into_a_kit_that_another_run_has_just_created() {
    let disk = disk_with(&STAGES[0]);
    disk.before_next(Operation::Create, |disk| {
        assert!(!disk.contents().contains_key("/kit"));
        drop(disk.clone().directory("/kit"));
    });
    assert_eq!(restore(&disk, STEPS[0]).0, 0);
    assert!(disk.steps().contains(&"create_directory /kit".to_owned()));
    assert!(
        visible(&disk.contents(), "/kit") == visible(&STAGES[1], "/kit"),
        "the kit's files differ"
    );
}

#[test]
fn refuses_a_running_node() {
    for at in [0, 3] {
        let disk = disk_with(&STAGES[at]).locked("/n0/.lock");
        assert_eq!(restore(&disk, STEPS[at]).0, 4);
        assert_eq!(disk.operations(), [""; 0]);
    }
}

#[test]
fn refuses_a_node_that_starts_while_it_is_collected() {
    /// The first look at the lock comes after the first reads.
    static READS_BEFORE_THE_START: AtomicU32 = AtomicU32::new(8);
    fn start_soon(disk: &SimulatedFilesystem) {
        if READS_BEFORE_THE_START.fetch_sub(1, Ordering::Relaxed) == 1 {
            drop(disk.clone().file("/n0/.lock", "").locked("/n0/.lock"));
        } else {
            disk.before_next(Operation::Read, start_soon);
        }
    }
    let disk = disk_with(&STAGES[0]);
    disk.before_next(Operation::Read, start_soon);
    assert_eq!(restore(&disk, STEPS[0]).0, 4);
    assert_eq!(disk.operations(), [""; 0]);
}

/// A node with both roles writes its metadata log before it takes its lock.
#[test]
fn notices_a_node_that_starts_on_the_restored_log() {
    fn start_once_restored(disk: &SimulatedFilesystem) {
        let contents = disk.contents();
        let is_restored = contents.keys().any(|path| path.contains("/moved/"))
            && contents.contains_key("/n0/meta.properties");
        if is_restored {
            drop(
                disk.clone()
                    .file("/n0/__cluster_metadata-0/quorum-state", "{}"),
            );
        } else {
            disk.before_next(Operation::Rename, start_once_restored);
        }
    }
    let disk = disk_with(&STAGES[3]);
    disk.before_next(Operation::Rename, start_once_restored);
    let (code, output) = restore(&disk, STEPS[3]);
    assert!(code == 4 && output.contains("has started"), "{output}");
}

#[test]
fn changes_nothing_unless_every_disk_can_take_its_files() {
    const FULL: Room = Room {
        blocks: 100,
        entries: u64::MAX,
    };
    let prepared = || disk_with(&STAGES[5]).directory("/new/n2");
    for disk in [
        prepared().free_space("/n2", FULL),
        prepared().unchangeable("/new/n2", ErrorKind::ReadOnly),
    ] {
        assert_eq!(restore(&disk, STEPS[5]).0, 4);
        assert!(
            visible(&disk.contents(), "/n") == visible(&prepared().contents(), "/n"),
            "the node's files differ"
        );
    }
    // The second disk gets no segment, so it needs no spare blocks.
    assert_eq!(
        restore(&prepared().free_space("/new/n2", FULL), STEPS[5]).0,
        0
    );

    let disk = disk_with(&STAGES[6])
        .file("/new/n2/.lock", "")
        .unchangeable("/new/n2", ErrorKind::ReadOnly);
    assert_eq!(restore(&disk, &format!("{} --undo", STEPS[5])).0, 4);
    assert!(
        visible(&disk.contents(), "/n") == visible(&STAGES[6], "/n"),
        "the node's files differ"
    );
}

#[test]
fn resumes_only_if_every_disk_can_be_written() {
    let case = cases().nth(5).unwrap();
    let is_first_move = |step: &String| step.starts_with("rename /n2/meta.properties");
    let after_the_move = case.steps.iter().position(is_first_move).unwrap() + 1;
    let contents = case.killed_at(after_the_move).contents();
    let disk = disk_with(&contents).unchangeable("/new/n2", ErrorKind::ReadOnly);
    assert_eq!(restore(&disk, &case.command).0, 4);
    assert_eq!(disk.operations(), [""; 0]);
}

/// The protocol of `docs/internals/durability.md`: each rename is synced before the next one.
#[test]
fn syncs_everything_before_each_rename_on_a_node() {
    for case in cases().skip(3) {
        for (step, label) in case.steps.iter().enumerate() {
            if label.starts_with("rename /n") {
                let states = case.killed_at(step).crash_states_up_to(2);
                assert_eq!(states.len(), 1, "{}: {label}", case.command);
            }
        }
    }
}

/// A killed run leaves its last new entry unsynced, and a power cut may follow the second run.
#[test]
fn syncs_what_a_killed_run_has_left() {
    for case in cases() {
        for (step, label) in case.steps.iter().enumerate() {
            if !label.starts_with("rename") && !label.starts_with("create_directory") {
                continue;
            }
            let disk = case.killed_at(step + 1);
            disk.restart_process();
            let (code, output) = restore(&disk, &case.command);
            if code != 0 {
                // The node already has its old files, and must keep them.
                assert!(output.contains("no restore to undo"), "{label}: {output}");
                assert_eq!(disk.crash_states_up_to(2).len(), 1, "{label}");
            }
            for state in disk.crash_states_up_to(2) {
                let is_finished = visible(&state.disk.contents(), "/") == visible(&case.after, "/");
                assert!(is_finished, "{}: {label}", case.command);
            }
        }
    }
}

/// A power cut must not bring the journal of the undone restore back, beside that of the new one.
#[test]
fn an_apply_syncs_what_a_killed_undo_has_left() {
    for case in cases().skip(6) {
        let is_rename = |step: &String| step.starts_with("rename");
        let disk = case.killed_at(case.steps.iter().rposition(is_rename).unwrap() + 1);
        disk.restart_process();
        let apply = case.command.strip_suffix(" --undo").unwrap();
        assert_eq!(restore(&disk, apply).0, 0);
        assert_eq!(disk.crash_states_up_to(2).len(), 1, "{apply}");
    }
}

/// The first step of a start appends to the last segment.
#[test]
fn undoes_nothing_once_the_restored_log_has_grown() {
    let in_log = |path: &&String| path.starts_with("/n0/__cluster_metadata-0/");
    let segment = STAGES[6].keys().rfind(in_log).unwrap();
    let disk = disk_with(&STAGES[6]);
    let grown = [disk.bytes(segment).unwrap(), vec![0]].concat();
    let disk = disk.file(segment, grown);
    assert_eq!(restore(&disk, &format!("{} --undo", STEPS[3])).0, 3);
}

/// The first run has written its journal, but has moved nothing.
#[test]
fn a_journal_that_a_second_apply_has_replaced_is_never_resumed() {
    let case = cases().nth(3).unwrap();
    let is_journal = |step: &String| step.ends_with("/begun.json");
    let disk = case.killed_at(case.steps.iter().position(is_journal).unwrap() + 1);
    disk.restart_process();
    assert_eq!(restore(&disk, &case.command).0, 0);
    let unfinished = |path: &String| path.ends_with("/begun.json");
    assert!(!disk.contents().keys().any(unfinished));
    // Each undo retires its journal too.
    for _ in 0..2 {
        assert_eq!(restore(&disk, &format!("{} --undo", case.command)).0, 0);
        assert_eq!(restore(&disk, &case.command).0, 0);
    }
}
