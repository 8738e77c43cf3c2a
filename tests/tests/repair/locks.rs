//! Tests that `repair` and `restore apply` hold the node's locks at every rename (INV-10), and
//! that they do without what SMB refuses: a second lock of a file, and a change of its mode.
//!
//! A process loses a record lock when it closes any descriptor of the file. The simulated file
//! system does not model that, so these tests read the system calls of the real program.
#![expect(clippy::disallowed_methods, reason = "strace prints real paths")]

use std::collections::BTreeSet;

use krabka_format_tests::golden::{node_state, unpack};
use krabka_format_tests::storage::KafkaHome;
use krabka_format_tests::tools::skip_without;

/// Another name of `d2/.lock`, which the search for records opens.
const HARD_LINK: &str = "d2/link";
/// An empty segment that `restore apply` opens. A tool that links equal files makes it `n0/.lock` too.
const LINKED_SEGMENT: &str = "n0/e-0/00000000000000000000.log";

/// Runs a command, and asserts that it takes each of `locks` once, and holds all while it renames
/// anything in a log directory. A lock is the path of a log directory, or of its `.lock`.
fn assert_holds(home: &KafkaHome, command: &str, locks: &[&str]) {
    // After its `prctl`, the program would show the paths of its descriptors only to root.
    let calls = "-e trace=fcntl,flock,close,renameat2,prctl -e inject=prctl:retval=0";
    let traced = format!("strace -f -y -o trace {calls} {command} >output && cat trace");
    let output = home.bash(&traced);
    let root = format!("<{}/", home.path().canonicalize().unwrap().display());
    let mut held = BTreeSet::new();
    let mut taken = Vec::new();
    let mut renames = 0;
    for call in output.assert_output(0, "").stdout.lines() {
        let Some((_, rest)) = call.split_once(&root) else {
            continue;
        };
        let (path, _) = rest.split_once('>').unwrap();
        if call.contains("LOCK_EX") || call.contains("F_SETLK") {
            held.insert(path);
            taken.push(path);
        } else if call.contains("LOCK_UN") || call.contains(" close(") && path.ends_with("/.lock") {
            held.remove(path);
        } else if call.contains(" close(") && path == HARD_LINK {
            held.remove("d2/.lock");
        } else if call.contains(" close(") && path == LINKED_SEGMENT {
            held.remove("n0/.lock");
        } else if call.contains(" renameat2(") && !path.starts_with("kit") {
            assert_eq!(held, locks.iter().copied().collect(), "{command}: {call}");
            renames += 1;
        }
    }
    assert!(renames > 0, "{command}");
    taken.sort_unstable();
    assert_eq!(taken, locks, "{command}");
}

#[test]
fn a_repair_locks_the_metadata_log_directory_and_those_that_it_changes() {
    if skip_without(&["strace"]) {
        return;
    }
    let all = ["d1", "d1/.lock", "d2", "d2/.lock"];
    for (damage, locks) in [
        ("mkdir d1/x", &all[..3]),
        ("mkdir d2/x", &all),
        (
            "mkdir d2/x; echo >d2/.lock; ln d2/.lock d2/link; touch d1/.lock",
            &all,
        ),
        // One lock covers both names of the file.
        ("mkdir d2/x; touch d1/.lock; ln d1/.lock d2", &all[..3]),
    ] {
        let home = KafkaHome::without_jars();
        node_state("clean", home.path());
        let diagnosis = home.bash(&format!("{damage}; krabka-format doctor --json d1 d2"));
        let command = &diagnosis.json()["findings"][0]["command"];
        assert_holds(&home, command.as_str().unwrap(), locks);
    }
}

#[test]
fn a_restore_locks_a_survivor_and_a_new_directory() {
    if skip_without(&["strace"]) {
        return;
    }
    let home = KafkaHome::without_jars();
    unpack("cold-clusters/volume-lost1-torn2-4.3.1.tar.gz", home.path());
    home.bash(&format!("ln -f {LINKED_SEGMENT} n0/.lock"))
        .assert_output(0, "");
    let plan = "rm n2/.lock; for n in 0 2; do krabka-format restore collect kit n$n; done
        krabka-format restore plan kit";
    home.bash(plan).assert_output(0, "");
    let apply = |node| format!("krabka-format restore apply kit --node-id {node} n{node}");
    assert_holds(&home, &apply(0), &["n0", "n0/.lock"]);
    assert_holds(&home, &apply(1), &["n1"]);
    assert_holds(&home, &apply(2), &["n2", "n2/.lock"]);
    home.bash("rm n2/.lock").assert_output(0, "");
    assert_holds(&home, &(apply(2) + " --undo"), &["n2", "n2/.lock"]);
}

/// Runs a command as on an SMB mount whose files belong to another user, and asserts that it
/// succeeds although it has tried to change a mode.
fn assert_succeeds_without_chmod(home: &KafkaHome, command: &str) {
    let calls = "-e trace=fchmod,fchmodat -e inject=fchmod,fchmodat:error=EPERM";
    let traced = format!("strace -f -o trace {calls} {command} >output && cat trace");
    let output = home.bash(&traced);
    let trace = &output.assert_output(0, "").stdout;
    assert!(trace.contains("EPERM"), "{command}: {trace}");
}

#[test]
fn a_repair_works_where_no_mode_can_be_changed() {
    if skip_without(&["strace"]) {
        return;
    }
    // The second damage needs a new file, and the third a copy.
    for damage in [
        "mkdir d2/x",
        ": >d2/meta.properties",
        "cd d2/orders-1; gzip *13.log; : >00000000000000000013.log",
    ] {
        let home = KafkaHome::without_jars();
        node_state("clean", home.path());
        let doctor = "krabka-format doctor --json d1 d2";
        let diagnosis = home.bash(&format!("chmod 777 d1 d2; ({damage}); {doctor}"));
        let command = &diagnosis.json()["findings"][0]["command"];
        assert_succeeds_without_chmod(&home, command.as_str().unwrap());
        assert_eq!(home.bash(doctor).json()["verdict"], "starts", "{damage}");
    }
}

#[test]
fn a_repair_fails_on_another_error_of_a_mode() {
    if skip_without(&["strace"]) {
        return;
    }
    let home = KafkaHome::without_jars();
    node_state("clean", home.path());
    let diagnosis = home.bash("mkdir d2/x; krabka-format doctor --json d1 d2");
    let command = &diagnosis.json()["findings"][0]["command"];
    let strace = "strace -f -o trace -e inject=fchmod:error=EIO";
    home.bash(&format!("{strace} {}", command.as_str().unwrap()))
        .assert_output(4, "");
}

#[test]
fn a_restore_works_where_no_mode_can_be_changed() {
    if skip_without(&["strace"]) {
        return;
    }
    let home = KafkaHome::without_jars();
    unpack("cold-clusters/volume-lost1-torn2-4.3.1.tar.gz", home.path());
    home.bash("rm n2/.lock; chmod 777 n0 n2")
        .assert_output(0, "");
    for step in [
        "collect kit n0",
        "collect kit n2",
        "plan kit",
        "apply kit --node-id 0 n0",
        "apply kit --node-id 1 n1",
        "apply kit --node-id 2 n2",
        "apply kit --node-id 2 n2 --undo",
    ] {
        assert_succeeds_without_chmod(&home, &format!("krabka-format restore {step}"));
    }
}
