//! Tests that `repair` and `restore apply` hold the node's locks at every rename (INV-10).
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

/// Runs a command, and asserts that it holds each of `locks` while it renames anything in a log
/// directory. A lock is the path of a log directory, or of its `.lock`.
fn assert_holds(home: &KafkaHome, command: &str, locks: &[&str]) {
    // After its `prctl`, the program would show the paths of its descriptors only to root.
    let calls = "-e trace=fcntl,flock,close,renameat2,prctl -e inject=prctl:retval=0";
    let traced = format!("strace -f -y -o trace {calls} {command} >output && cat trace");
    let output = home.bash(&traced);
    let root = format!("<{}/", home.path().canonicalize().unwrap().display());
    let mut held = BTreeSet::new();
    let mut renames = 0;
    for call in output.assert_output(0, "").stdout.lines() {
        let Some((_, rest)) = call.split_once(&root) else {
            continue;
        };
        let (path, _) = rest.split_once('>').unwrap();
        if call.contains("LOCK_EX") || call.contains("F_SETLK") {
            held.insert(path);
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
