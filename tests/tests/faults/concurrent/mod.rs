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

use krabka_format_tests::cases_in;
use krabka_format_tests::forms::{Form, Invocation, Run, Unavailable};
use krabka_format_tests::suite::{Context, Suite};

use crate::OWN_FORMS;

const REASON: &str = "no WASI runtime lets a guest lock anything";

/// The number of pairs of processes.
const PAIRS: usize = 12;

pub(crate) fn cases(suite: Suite) -> Suite {
    let python = require_python();
    let suite = refused::add(suite, &python);
    let suite = cases_in!(
        suite,
        &OWN_FORMS,
        REASON,
        [
            refuses_a_locked_directory,
            needs_no_lock_on_a_formatted_directory
        ]
    );
    suite
        .case_in(
            &OWN_FORMS,
            REASON,
            "concurrent_formats_agree_on_one_cluster_id",
            |context| race_formats(context, context.form()),
        )
        .case_in(
            &[Form::Sandboxed],
            "the other process has the native form",
            "concurrent_formats_in_two_forms_agree_on_one_cluster_id",
            |context| race_formats(context, Form::Native),
        )
        .case_requiring(
            &python,
            &OWN_FORMS,
            REASON,
            "refuses_the_directory_of_a_running_broker",
            refuses_the_directory_of_a_running_broker,
        )
}

/// Checks a directory that another process has locked.
fn refuses_a_locked_directory(context: &Context) {
    context.create("d1");
    context.create("d2");
    let d1 = context.path("d1");
    let d2 = context.path("d2");
    let arguments = ["--node-id", "1", "--log-dir", &d1, "--log-dir", &d2];
    let lock = lock_directory(&d2);
    let before = context.tree();
    context
        .run(&arguments)
        .assert_code(4)
        .assert_stdout("")
        .assert_stderr_lines(&locked_lines(&d2));
    context.assert_unchanged(&before);
    drop(lock);
    context.run(&arguments).assert_code(0);
}

/// Returns the lines about a directory that this process has locked.
fn locked_lines(path: &str) -> [String; 2] {
    [
        format!(
            "Log directory {path} is locked by {}.",
            describe_process(std::process::id())
        ),
        "A retry can help when the other process has exited.".to_owned(),
    ]
}

/// Returns the text that names a process: its id, and its name in `/proc`.
fn describe_process(id: u32) -> String {
    let name = fs::read_to_string(format!("/proc/{id}/comm")).expect("it runs");
    format!("process {id} ({})", name.trim_end())
}

/// The lock of a run on a directory. The lock is held until this value is
/// dropped.
struct DirectoryLock(File);

fn lock_directory(path: &str) -> DirectoryLock {
    let lock = File::open(path).expect("it is a directory");
    lock.lock().expect("nobody else has it");
    DirectoryLock(lock)
}

impl Drop for DirectoryLock {
    /// Unlocks the file. Closing it is not enough: a process that another case just started may
    /// have the file open too.
    fn drop(&mut self) {
        self.0.unlock().expect("it is held");
    }
}

/// Checks that a run over formatted directories needs no lock (INV-5).
fn needs_no_lock_on_a_formatted_directory(context: &Context) {
    let d = context.path("d");
    let arguments = ["--node-id", "1", "--log-dir", &d, "--ignore-formatted"];
    context.run(&arguments).assert_code(0);
    let _lock = lock_directory(&d);
    context.run(&arguments).assert_code(0);
}

/// Checks that two concurrent processes leave one set of directories (INV-6), and that a process
/// that fails says why.
fn race_formats(context: &Context, other: Form) {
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
            assert!(succeeded_or_explained(run), "pair {pair}: {run}");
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
        let has_cluster_id = ids.iter().all(|id| manifest.contains(id));
        assert!(has_cluster_id, "pair {pair}: {ids:?} {manifest}");
        let records = fs::exists(path("d1/bootstrap.records.bin"));
        assert!(records.expect("d1 is readable"), "pair {pair}");
    }
}

fn succeeded_or_explained(run: &Run) -> bool {
    let printed = |text: &str| run.stderr.contains(text);
    match run.code {
        0 => true,
        3 => printed("is already formatted"),
        4 => printed(" is locked by ") || printed("another process") || printed("Another process"),
        _ => false,
    }
}

/// A program that holds a record lock, like Java's `FileChannel.tryLock`.
const LOCK_SCRIPT: &str = "
import fcntl, sys
file = open(sys.argv[1], 'w')
fcntl.lockf(file, fcntl.LOCK_EX)
print('held', flush=True)
sys.stdin.read()
";

fn refuses_the_directory_of_a_running_broker(context: &Context) {
    context.create("d");
    let d = context.path("d");
    let arguments = ["--node-id", "1", "--log-dir", &d];
    let broker = Broker::start(&context.path("d/.lock"));
    let before = context.tree();
    context
        .run(&arguments)
        .assert_code(3)
        .assert_stderr_lines(&[broker.refusal(&d)]);
    context.assert_unchanged(&before);
    drop(broker);
    context
        .run(&arguments)
        .assert_code(3)
        .assert_stderr_lines(&[foreign_refusal(&d, ".lock")]);
}

/// Returns the refusal of a directory that has a foreign entry.
fn foreign_refusal(path: &str, entry: &str) -> String {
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

/// A process that holds a broker's lock until this value is dropped.
struct Broker(Child);

impl Broker {
    /// Starts the process, and waits until it holds the lock on `path`.
    fn start(path: &str) -> Self {
        let mut holder = Command::new("python3")
            .args(["-c", LOCK_SCRIPT, path])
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
        Self(holder)
    }

    /// Returns the line that refuses the broker's directory.
    fn refusal(&self, path: &str) -> String {
        let foreign = foreign_refusal(path, ".lock");
        let holder = describe_process(self.0.id());
        format!("{foreign} {path}/.lock is locked by {holder}: a broker uses the directory.")
    }
}

impl Drop for Broker {
    fn drop(&mut self) {
        drop(self.0.stdin.take());
        self.0.wait().ok();
    }
}

fn require_python() -> Result<(), Unavailable> {
    let started = Command::new("python3").arg("--version").output();
    match started {
        Ok(_) => Ok(()),
        Err(error) => Err(Unavailable {
            missing: "no python3",
            remedy: error.to_string(),
        }),
    }
}
