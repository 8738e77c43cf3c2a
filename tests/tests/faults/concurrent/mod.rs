//! Two concurrent processes with the same log directories, and a run on the log directory of a
//! running broker.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite takes the locks of real directories itself"
)]

mod refused;

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{BufRead as _, BufReader};
use std::process::{Child, Command, Stdio};
use std::thread;

use krabka_format_tests::forms::{Form, Invocation, Run, Unavailable};
use krabka_format_tests::suite::{Context, Suite};

const LOCKING: [Form; 2] = [Form::Native, Form::Sandboxed];
const REASON: &str = "no WASI runtime lets a guest lock anything";

/// The name of a case, and its checks.
type Case = (&'static str, fn(&Context));

/// The number of pairs of processes.
const PAIRS: usize = 12;

pub(crate) fn cases(suite: Suite) -> Suite {
    let python = python();
    let suite = suite
        .case_in(&LOCKING, REASON, "two_processes_leave_one_set", |context| {
            pairs(context, context.form());
        })
        .case_in(
            &[Form::Sandboxed],
            "the other process has the native form",
            "two_forms_leave_one_set",
            |context| pairs(context, Form::Native),
        );
    let cases: [Case; 9] = [
        ("refuses_a_locked_directory", taken),
        ("needs_no_lock_on_a_formatted_directory", formatted),
        (
            "refuses_a_locked_foreign_directory_as_foreign",
            refused::foreign,
        ),
        (
            "refuses_a_locked_directory_with_leftovers",
            refused::interrupted,
        ),
        (
            "reports_the_lock_before_a_foreign_directory",
            refused::beside_foreign,
        ),
        (
            "reports_the_lock_before_another_cluster",
            refused::beside_another_cluster,
        ),
        ("names_the_first_locked_directory", refused::several),
        ("reports_wrong_flags_before_the_lock", refused::flags),
        ("reports_the_lock_in_a_dry_run", refused::dry_run),
    ];
    let suite = cases.into_iter().fold(suite, |suite, (name, case)| {
        suite.case_in(&LOCKING, REASON, name, case)
    });
    let of_brokers: [Case; 3] = [
        ("refuses_the_directory_of_a_running_broker", broker),
        ("reports_the_lock_before_a_broker", refused::beside_a_broker),
        ("reports_a_broker_in_a_dry_run", refused::broker_dry_run),
    ];
    of_brokers.into_iter().fold(suite, |suite, (name, case)| {
        suite.case_where(&python, &LOCKING, REASON, name, case)
    })
}

/// Checks a directory that another process has locked.
fn taken(context: &Context) {
    context.create("d1");
    context.create("d2");
    let (d1, d2) = (context.path("d1"), context.path("d2"));
    let arguments = ["--node-id", "1", "--log-dir", &d1, "--log-dir", &d2];
    let held = take(&d2);
    let before = context.tree();
    context
        .run(&arguments)
        .assert_code(4)
        .assert_stdout("")
        .assert_stderr_lines(&in_use(&d2));
    context.assert_unchanged(&before);
    drop(held);
    context.run(&arguments).assert_code(0);
}

/// Returns the lines about a directory that this process has locked.
fn in_use(path: &str) -> [String; 2] {
    [
        format!(
            "Log directory {path} is locked by {}.",
            process(std::process::id())
        ),
        "A retry can help when the other process has exited.".to_owned(),
    ]
}

/// Returns the text that names a process: its id, and its name in `/proc`.
fn process(id: u32) -> String {
    let name = fs::read_to_string(format!("/proc/{id}/comm")).expect("it runs");
    format!("process {id} ({})", name.trim_end())
}

/// The lock of a run on a directory. The lock is held until this value is
/// dropped.
struct Held(File);

fn take(path: &str) -> Held {
    let held = File::open(path).expect("it is a directory");
    held.lock().expect("nobody else has it");
    Held(held)
}

impl Drop for Held {
    /// Unlocks the file. Closing it is not enough: a process that another case just started may
    /// have the file open too.
    fn drop(&mut self) {
        self.0.unlock().expect("it is held");
    }
}

/// Checks that a run over formatted directories needs no lock (INV-5).
fn formatted(context: &Context) {
    let d = context.path("d");
    let arguments = ["--node-id", "1", "--log-dir", &d, "--ignore-formatted"];
    context.run(&arguments).assert_code(0);
    let _held = take(&d);
    context.run(&arguments).assert_code(0);
}

/// Checks that two concurrent processes leave one set of directories (INV-6), and that a process
/// that fails says why.
fn pairs(context: &Context, other: Form) {
    for pair in 0..PAIRS {
        let absent = pair % 2 == 0;
        let path = |name: &str| context.path(&format!("{pair}/{name}"));
        context.create(&format!("{pair}"));
        if !absent {
            context.create(&format!("{pair}/d1"));
            context.create(&format!("{pair}/d2"));
        }
        let arguments = [
            "--node-id",
            "1",
            "--log-dir",
            &path("d1"),
            "--log-dir",
            &path("d2"),
        ];
        let runs: Vec<Run> = thread::scope(|scope| {
            let start = |form| {
                let invocation = Invocation::new(form, context.dir()).arguments(arguments);
                scope.spawn(move || invocation.run())
            };
            let both = [start(context.form()), start(other)];
            both.map(|run| run.join().expect("it ends")).into()
        });
        for run in &runs {
            assert!(is_clear(run), "pair {pair}: {run}");
        }
        let last = context.run(&arguments);
        assert!([0, 3].contains(&last.code), "pair {pair}: {last}");
        let ids: BTreeSet<String> = ["d1", "d2"]
            .iter()
            .map(|name| context.meta_properties(&format!("{pair}/{name}"))["cluster.id"].clone())
            .collect();
        assert_eq!(ids.len(), 1, "pair {pair}: {} {}", runs[0], runs[1]);
        // d1 is the metadata log directory.
        let manifest = fs::read_to_string(path("d1/bootstrap.json")).expect("it is published");
        let is_of_the_set = ids.iter().all(|id| manifest.contains(id));
        assert!(is_of_the_set, "pair {pair}: {ids:?} {manifest}");
        let records = fs::exists(path("d1/bootstrap.records.bin"));
        assert!(records.expect("d1 is readable"), "pair {pair}");
    }
}

fn is_clear(run: &Run) -> bool {
    let said = |text: &str| run.stderr.contains(text);
    match run.code {
        0 => true,
        3 => said("is already formatted"),
        4 => said(" is locked by ") || said("another process") || said("Another process"),
        _ => false,
    }
}

/// A program that holds a record lock, like Java's `FileChannel.tryLock`.
const HOLDER: &str = "
import fcntl, sys
file = open(sys.argv[1], 'w')
fcntl.lockf(file, fcntl.LOCK_EX)
print('held', flush=True)
sys.stdin.read()
";

fn broker(context: &Context) {
    context.create("d");
    let (d, lock) = (context.path("d"), context.path("d/.lock"));
    let arguments = ["--node-id", "1", "--log-dir", &d];
    let foreign = foreign(&d, ".lock");
    let mut holder = hold(&lock);
    let broker = process(holder.id());
    let before = context.tree();
    context
        .run(&arguments)
        .assert_code(3)
        .assert_stderr_lines(&[format!(
            "{foreign} {lock} is locked by {broker}: a broker uses the directory."
        )]);
    context.assert_unchanged(&before);
    drop(holder.stdin.take());
    holder.wait().expect("it ends with its input");
    context
        .run(&arguments)
        .assert_code(3)
        .assert_stderr_lines(&[foreign]);
}

fn foreign(path: &str, entry: &str) -> String {
    let advice = if entry == ".lock" {
        "It looks like a broker's log directory. Check the path. If only meta.properties was \
         lost, restore it and keep the rest: copy it from another log directory of the same node, \
         and set directory.id to this directory's old id. krabka-format dump of the metadata log \
         directory shows that id in the broker's registration or the voter set."
    } else {
        "Check the path. A new node needs an empty directory."
    };
    format!(
        "Log directory {path} is not empty, and has no meta.properties: it holds {entry}, which \
         krabka-format did not write. {advice}"
    )
}

/// Starts the holder, and waits until it holds the lock.
fn hold(path: &str) -> Child {
    let mut holder = Command::new("python3")
        .args(["-c", HOLDER, path])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("Python starts");
    let stdout = holder.stdout.take().expect("it is piped");
    let mut line = String::new();
    BufReader::new(stdout)
        .read_line(&mut line)
        .expect("it says so");
    assert_eq!(line, "held\n");
    holder
}

fn python() -> Result<(), Unavailable> {
    let started = Command::new("python3").arg("--version").output();
    match started {
        Ok(_) => Ok(()),
        Err(error) => Err(Unavailable {
            missing: "no python3",
            remedy: error.to_string(),
        }),
    }
}
