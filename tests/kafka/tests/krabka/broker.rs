//! Finds krabka's programs, and runs its broker.

use std::ffi::OsString;
use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use std::{env, iter, thread};

use krabka_format_kafka_tests::cluster::until;
use krabka_format_tests::forms::binary;

/// The flags with which a single broker serves groups and transactions.
pub(crate) const ALONE: &str = "--offsets-topic-replication-factor 1 \
    --transaction-state-replication-factor 1 --transaction-state-min-isr 1";

const READY_LINE: &str = "krabka-broker started";
/// A healthy start takes a few seconds. After a kill, it also waits for the old session to end.
const START_TIMEOUT: Duration = Duration::from_secs(60);

fn program(variable: &str) -> PathBuf {
    let path = env::var_os(variable);
    path.unwrap_or_else(|| panic!("set {variable} to the path of krabka's program"))
        .into()
}

pub(crate) fn broker_program() -> PathBuf {
    program("KRABKA_BROKER")
}

pub(crate) fn formatter_program() -> PathBuf {
    program("KRABKA_FORMATTER")
}

/// Returns a `PATH` with krabka's broker, and this project's formatter.
pub(crate) fn search_path(directory: &Path) -> OsString {
    let bin = directory.join("bin");
    if fs::create_dir(&bin).is_ok() {
        symlink(broker_program(), bin.join("krabka-broker")).unwrap();
        symlink(binary(), bin.join("krabka-format")).unwrap();
    }
    let inherited = env::var_os("PATH").unwrap();
    env::join_paths(iter::once(bin).chain(env::split_paths(&inherited))).unwrap()
}

/// A process that ends when this value is dropped. A panic prints the end of its log.
pub(crate) struct Broker {
    process: Child,
    log: PathBuf,
}

/// The result of a start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Start {
    Ready,
    Exited,
    Stuck,
}

impl Broker {
    pub(crate) fn spawn(command: &mut Command, log: &Path) -> Self {
        let file = File::create(log).unwrap();
        command.stdin(Stdio::null());
        command.stderr(file.try_clone().unwrap()).stdout(file);
        Self {
            process: command.spawn().expect("the broker starts"),
            log: log.to_owned(),
        }
    }

    /// Starts the broker in `directory`, in the test's own network namespace.
    pub(crate) fn with_flags(directory: &Path, name: &str, flags: &str) -> Self {
        let mut command = Command::new(broker_program());
        command.args(["--metrics-listen-addr=none", "--health-listen-addr=none"]);
        command
            .args(flags.split_whitespace())
            .current_dir(directory);
        Self::spawn(&mut command, &directory.join(format!("{name}.log")))
    }

    pub(crate) fn wait_for_start(&mut self) -> Start {
        let begin = Instant::now();
        until("the end of the start", || {
            if self.has_exited() {
                Some(Start::Exited)
            } else if self.is_ready() {
                Some(Start::Ready)
            } else {
                (begin.elapsed() > START_TIMEOUT).then_some(Start::Stuck)
            }
        })
    }

    #[must_use = "the node ends when its value is dropped"]
    #[track_caller]
    pub(crate) fn ready(mut self) -> Self {
        assert_eq!(self.wait_for_start(), Start::Ready);
        self
    }

    /// Waits until the process has failed, and returns its output.
    #[track_caller]
    pub(crate) fn failed(mut self) -> String {
        assert_eq!(self.wait_for_start(), Start::Exited);
        self.log()
    }

    pub(crate) fn stop(mut self) {
        let id = self.process.id().to_string();
        let mut kill = Command::new("sh");
        assert!(
            kill.args(["-c", "kill $0", &id])
                .status()
                .unwrap()
                .success()
        );
        until("the shutdown", || self.has_exited().then_some(()));
    }

    pub(crate) fn is_ready(&self) -> bool {
        self.log().contains(READY_LINE)
    }

    pub(crate) fn has_exited(&mut self) -> bool {
        self.process.try_wait().unwrap().is_some()
    }

    pub(crate) fn log(&self) -> String {
        String::from_utf8_lossy(&fs::read(&self.log).unwrap()).into_owned()
    }
}

impl Drop for Broker {
    fn drop(&mut self) {
        // This also succeeds if the process has already ended.
        let _killed = self.process.kill();
        let _status = self.process.wait();
        if thread::panicking() {
            let log = self.log();
            let lines: Vec<&str> = log.lines().collect();
            let tail = &lines[lines.len().saturating_sub(12)..];
            println!("--- {}\n{}", self.log.display(), tail.join("\n"));
        }
    }
}
