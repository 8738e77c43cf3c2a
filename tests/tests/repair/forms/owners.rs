//! Tests what a repair as root says and does about owners (INV-16).

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use krabka_format_tests::command_line::{invocation, run_line, run_script};
use krabka_format_tests::doctor::{findings, json};
use krabka_format_tests::forms::{Form, require_root};
use krabka_format_tests::golden::{node_state, shell};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::tools::skip_without;

pub(crate) fn cases(suite: Suite) -> Suite {
    let root = require_root("only root can change owners");
    let reason = "only this form repairs";
    let cases: [(&str, Case); 5] = [
        ("the_undo_script_runs_as_its_owner", undo_script),
        ("every_copy_belongs_to_the_node", copies),
        ("new_entries_are_open_to_the_group_of_the_node", modes),
        ("a_new_disk_and_a_lock_of_root_go_to_the_node", new_disk),
        ("a_refused_chown_is_a_warning", refused_chown),
    ];
    cases.into_iter().fold(suite, |suite, (name, case)| {
        suite.case_requiring(&root, &[Form::Native], reason, name, case)
    })
}

type Case = fn(&Context);

/// Damages a node of user 1000 so that its repair has many steps, and returns the arguments.
fn damage(context: &Context) -> String {
    node_state("clean", context.dir());
    let script = "chmod 755 .; (cd d2; mkdir $(seq 50)); chown -R 1000:2000 d1 d2";
    shell(script, context.dir());
    let answer = json(context, &["d1", "d2"]);
    let command = answer["command"].as_str().unwrap();
    command.trim_start_matches("krabka-format ").to_owned()
}

fn undo_script(context: &Context) {
    let run = run_line(context, &damage(context));
    run.assert_code(0)
        .assert_stderr_contains("to user 1000 and group 2000");
    let mut lines = run.stdout.lines();
    let undo = lines.find(|line| line.contains("undo.sh")).unwrap();
    assert!(undo.contains("--reuid=1000 --regid=2000"), "{run}");
    assert!(!context.dir().join("d2/50").exists());
    shell(undo, context.dir());
    assert!(context.dir().join("d2/50").exists());
}

/// A repair copies a file before it changes the file. The node's user runs the undo script, and so
/// must own that copy.
fn copies(context: &Context) {
    node_state("topic-torn-tail-clean", context.dir());
    shell("chmod 755 .; chown -R 1000:2000 d1 d2", context.dir());
    let answer = json(context, &["d1", "d2"]);
    let command = answer["command"].as_str().unwrap();
    if skip_without(&["strace"]) {
        return;
    }
    let strace = "strace -f -y -o trace -e trace=fchownat,fsync,renameat2";
    assert!(run_script(context, &format!("{strace} {command}")));
    assert_owners_are_synced(&fs::read_to_string(context.path("trace")).unwrap());
    let script = "find d1 d2 -path '*/copied/*' -type f | grep -q .
        ! find d1 d2 ! -user 1000 -o ! -group 2000 | grep .";
    shell(script, context.dir());
}

/// Asserts that a power cut after a rename cannot give an entry back to root.
fn assert_owners_are_synced(trace: &str) {
    let mut unsynced = BTreeSet::new();
    for call in trace.lines() {
        let path = call.split(['<', '>']).nth(1).unwrap_or_default();
        let name = call.split('"').nth(1).unwrap_or_default();
        if call.contains(" fchownat(") {
            // The next repair would give the lock file back to the node.
            if name != ".lock" {
                unsynced.insert(Path::new(path).join(name));
            }
        } else if call.contains(" fsync(") {
            unsynced.remove(Path::new(path));
        } else {
            assert!(unsynced.is_empty(), "{unsynced:?}: {trace}");
        }
    }
    assert!(trace.contains(" fchownat("), "{trace}");
}

/// The node may write through its group, as with `fsGroup`.
fn modes(context: &Context) {
    damage(context);
    shell(
        "chmod -R g+w d1 d2; install -m 600 /dev/null d1/.lock; : > d2/meta.properties",
        context.dir(),
    );
    let answer = json(context, &["d1", "d2"]);
    let command = answer["command"].as_str().unwrap();
    assert!(run_script(context, &format!("umask 077; {command}")));
    let script = "find d2/meta.properties -perm -o+r | grep -q .
        ! find d1/.lock d2/.lock d2/meta.properties d2/*-999 -maxdepth 1 ! -perm -g+rw | grep .";
    shell(script, context.dir());
}

fn new_disk(context: &Context) {
    node_state("clean", context.dir());
    let script = "chmod 755 .; chown -R 1000:2000 d1; rm -r d2; mkdir d2; : > d1/.lock";
    shell(script, context.dir());
    let answer = json(context, &["d1", "d2"]);
    let mut commands = findings(&answer)
        .iter()
        .filter_map(|finding| finding["command"].as_str());
    let command = commands
        .find(|command| command.contains("MOUNTED"))
        .unwrap();
    assert!(run_script(context, &format!("MOUNTED=yes; {command}")));
    shell("! find d1 d2 ! -user 1000 | grep .", context.dir());
}

fn refused_chown(context: &Context) {
    let run = invocation(context, &format!("{} --json", damage(context)))
        .under(["setpriv", "--bounding-set=-chown", "--inh-caps=-chown"])
        .run();
    run.assert_code(0)
        .assert_stderr_contains("[owner-mismatch]");
    assert_valid("repair", &serde_json::from_str(&run.stdout).unwrap());
    assert!(!context.dir().join("d2/50").exists());
}
