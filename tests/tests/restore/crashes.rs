//! Injects a crash or an I/O error at each step of every `restore` command that writes (INV-10).

use std::collections::BTreeSet;

use krabka_format_core::filesystem::ErrorKind;
use krabka_format_tests::memory::{Contents, SimulatedFilesystem};
use krabka_format_tests::stopped_cluster::{STAGES, STEPS, disk_with, lost_file, restore};

struct Case {
    command: String,
    before: &'static Contents,
    after: Contents,
    steps: Vec<String>,
}

fn cases() -> impl Iterator<Item = Case> {
    let forwards = (0..6).map(|at| (STEPS[at].to_owned(), &STAGES[at]));
    let backwards = (3..6).map(|at| (format!("{} --undo", STEPS[at]), &STAGES[6]));
    forwards.chain(backwards).map(|(command, before)| {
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

/// Returns what a node sees below a path, or what a kit counts.
fn seen(contents: &Contents, below: &str) -> Contents {
    let mut seen = contents.clone();
    seen.retain(|path, _| {
        path.starts_with(below)
            && !["-999", "/partial-", "/.lock"]
                .iter()
                .any(|it| path.contains(it))
    });
    seen
}

impl Case {
    fn check(&self, disk: &SimulatedFilesystem, what: &str) {
        let (left, what) = (disk.contents(), format!("{}: {what}", self.command));
        assert_eq!(lost_file(&left), None, "{what}");
        for node in ["/n0/", "/n1/a/", "/n2/"] {
            let is_as = |other| seen(&left, node) == seen(other, node);
            let can_start = left.contains_key(&format!("{node}meta.properties"));
            assert!(
                !can_start || is_as(self.before) || is_as(&self.after),
                "{node} starts on half of {what}"
            );
        }
        disk.revive();
        let is_restored = seen(&left, "/n") == seen(&STAGES[6], "/n");
        assert!(
            is_restored || restore(disk, "verify /kit").0 != 0,
            "verified: {what}"
        );
        let (code, said) = restore(disk, &self.command);
        assert!(
            code == 0 || said.contains("no restore to undo"),
            "{what}: {said}"
        );
        assert!(
            seen(&disk.contents(), "/") == seen(&self.after, "/"),
            "unfinished: {what}"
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
        let mut met = BTreeSet::new();
        for step in 0..case.steps.len() {
            let disk = disk_with(case.before);
            disk.crash_at(step);
            assert_ne!(restore(&disk, &case.command).0, 0);
            for state in disk.crash_states_up_to(16) {
                if met.insert(state.disk.contents()) {
                    case.check(&state.disk, &state.id);
                }
            }
        }
        println!("{:6} crash states: {}", met.len(), case.command);
    }
}

#[test]
fn finishes_each_step_after_a_fault() {
    for case in cases() {
        for (step, what) in case.steps.iter().enumerate() {
            let disk = disk_with(case.before);
            disk.fail_halfway_at(step, ErrorKind::NoSpace);
            assert_eq!(
                restore(&disk, &case.command).0,
                4,
                "{}: {what}",
                case.command
            );
            case.check(&disk, what);
        }
    }
}

#[test]
fn undoes_an_interrupted_apply_and_applies_again() {
    for case in cases().skip(3).take(3) {
        for step in (0..case.steps.len()).step_by(3) {
            let disk = disk_with(case.before);
            disk.crash_at(step);
            restore(&disk, &case.command);
            disk.revive();
            restore(&disk, &format!("{} --undo", case.command));
            for node in ["/n0/", "/n1/a/", "/n1/b/", "/n2/", "/new/n2/"] {
                assert!(
                    seen(&disk.contents(), node) == seen(case.before, node),
                    "{node} at {step}"
                );
            }
            assert_eq!(restore(&disk, &case.command).0, 0);
            assert!(seen(&disk.contents(), "/n") == seen(&case.after, "/n"));
        }
    }
}

#[test]
fn refuses_a_running_node() {
    for at in [0, 3] {
        let disk = disk_with(&STAGES[at]).locked("/n0/.lock");
        assert_eq!(restore(&disk, STEPS[at]).0, 4);
        assert_eq!(disk.operations(), [""; 0]);
    }
}
