//! Starts, stops and kills a Kafka node in its own process, and reads its log.

use std::io::Write as _;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::{fs, thread};

use super::wait::{TIMEOUT, until, wait_for_exit};
use super::{Settings, java};
use crate::release::Release;

/// The text that Kafka logs when a node is ready.
const READY_LINE: &str = "Kafka Server started";

/// The text that Kafka logs if another process uses its port.
const PORT_IN_USE_LINE: &str = "Address already in use";

/// The maximum number of starts of a node whose port is in use.
const MAX_START_ATTEMPTS: u32 = 3;

/// The maximum number of warnings, errors and lines of stack traces that are printed from a log.
const MAX_PROBLEM_LINES: usize = 60;

/// The number of last lines that are printed from a log.
const TAIL_LINES: usize = 20;

/// A running node, in a process of its own. The process ends when this value is
/// dropped. If a panic drops the value, the end of the log is printed.
#[derive(Debug)]
pub struct Node {
    release: Release,
    properties: PathBuf,
    log: PathBuf,
    /// The position in the log at which the output of this process begins.
    log_start: usize,
    process: Child,
    name: String,
}

impl Node {
    /// Starts a node, and does not wait until the node is ready: a voter
    /// becomes ready only when other voters run too.
    pub fn start(release: Release, settings: &Settings) -> Self {
        let properties = settings.write();
        let log = settings.file("log");
        let log_start = fs::metadata(&log).map_or(0, |log| log.len());
        Self {
            process: spawn(release, &properties, &log),
            release,
            properties,
            log,
            log_start: usize::try_from(log_start).expect("a log is small"),
            name: format!("node {} of Kafka {release}", settings.id()),
        }
    }

    /// Waits until the node is ready. If another process uses the node's port,
    /// the node is started again.
    #[must_use = "the node ends when its value is dropped"]
    #[track_caller]
    pub fn ready_with_retries(mut self) -> Self {
        let mut attempts = 1;
        until(&format!("{} to be ready", self.name), || {
            if self.log().contains(READY_LINE) {
                return Some(());
            }
            let status = self.process.try_wait().expect("a child is waited for");
            let is_port_in_use = status.is_some() && self.log().contains(PORT_IN_USE_LINE);
            if is_port_in_use && attempts < MAX_START_ATTEMPTS {
                attempts += 1;
                self.log_start = self.all_logs().len();
                self.process = spawn(self.release, &self.properties, &self.log);
                return None;
            }
            assert!(status.is_none(), "{} has ended: {status:?}", self.name);
            None
        });
        self
    }

    /// Starts a node with the arguments of `kafka-server-start`, and does not
    /// wait until the node is ready. Use [`ready`](Self::ready) for that.
    pub fn start_with(release: Release, arguments: &[String], log: &Path) -> Self {
        fs::write(log, "").expect("the log is emptied");
        let directory = log.parent().expect("the log lies in a directory");
        let mut command = java::main_class(release, directory, "kafka.Kafka");
        command.args(arguments).stdout(Stdio::null());
        Self {
            process: java::spawn(&mut command, log),
            release,
            properties: PathBuf::from(&arguments[0]),
            log: log.to_owned(),
            log_start: 0,
            name: format!("Kafka {release} with {arguments:?}"),
        }
    }

    /// Runs a start script that ends by executing `kafka-server-start.sh` of `KAFKA_HOME`. Installs
    /// that directory beside the log. Does not wait until the node is ready.
    pub fn start_script(release: Release, script: &mut Command, log: &Path) -> Self {
        fs::write(log, "").expect("the log is emptied");
        let directory = log.parent().expect("the log lies in a directory");
        let home = directory.join("kafka");
        if !home.exists() {
            fs::create_dir_all(home.join("bin")).expect("a directory is made");
            symlink(release.jars(), home.join("libs")).expect("a link is made");
            // Another thread's child could inherit a handle for writing, which makes a script busy.
            let launcher = java::launcher(release, directory, "kafka.Kafka");
            let install = r#"printf %s "$1" >"$0"; chmod +x "$0""#;
            let mut shell = Command::new("sh");
            shell
                .args(["-ec", install])
                .arg(home.join("bin/kafka-server-start.sh"));
            assert!(shell.arg(launcher).status().expect("sh starts").success());
        }
        script
            .env("KAFKA_HOME", home)
            .stdin(Stdio::piped())
            .stdout(Stdio::null());
        Self {
            process: java::spawn(script, log),
            release,
            properties: directory.join("server.properties"),
            log: log.to_owned(),
            log_start: 0,
            name: format!("Kafka {release} in {}", directory.display()),
        }
    }

    /// Waits until the node is ready, and never starts it again.
    #[must_use = "the node ends when its value is dropped"]
    #[track_caller]
    pub fn ready(mut self) -> Self {
        until(&format!("{} to be ready", self.name), || {
            let status = self.process.try_wait().expect("a child is waited for");
            assert!(status.is_none(), "{} has ended: {status:?}", self.name);
            self.log().contains(READY_LINE).then_some(())
        });
        self
    }

    /// Shuts the node down cleanly, as SIGTERM does.
    #[track_caller]
    pub fn stop(mut self) {
        let mut input = self.process.stdin.take().expect("standard input is piped");
        input.write_all(b"\n").expect("the node reads its input");
        let status = wait_for_exit(&mut self.process, TIMEOUT);
        assert!(status.is_some(), "{} does not stop", self.name);
    }

    /// Waits until the node fails by itself, for example because it cannot start. Returns its log.
    #[track_caller]
    pub fn failed(mut self) -> String {
        let status = wait_for_exit(&mut self.process, TIMEOUT);
        let has_failed = status.is_some_and(|status| !status.success());
        assert!(has_failed, "{} did not fail: {status:?}", self.name);
        self.log()
    }

    /// Suspends the node while `meanwhile` runs, as a long garbage collection does.
    pub fn suspend(&self, meanwhile: impl FnOnce()) {
        let signal = |name: &str| {
            let script = format!("kill -{name} {}", self.process.id());
            let status = Command::new("sh").args(["-c", &script]).status();
            assert!(status.expect("sh starts").success(), "{script}");
        };
        signal("STOP");
        meanwhile();
        signal("CONT");
    }

    /// Ends the node at once, as SIGKILL does.
    pub fn kill(mut self) {
        self.end();
    }

    /// Closes the node's standard input, as happens when a test is killed.
    /// Waits until the node has ended.
    #[track_caller]
    pub fn abandon(mut self) {
        drop(self.process.stdin.take());
        let status = wait_for_exit(&mut self.process, TIMEOUT);
        assert!(status.is_some(), "{} still runs", self.name);
    }

    /// Returns the log of this process.
    pub fn log(&self) -> String {
        self.all_logs()
            .get(self.log_start..)
            .unwrap_or_default()
            .to_owned()
    }

    fn all_logs(&self) -> String {
        let bytes = fs::read(&self.log).expect("the log was created when the node started");
        String::from_utf8_lossy(&bytes).into_owned()
    }

    fn end(&mut self) {
        // This also succeeds if the process has already ended.
        let _ended = self.process.kill();
        let _status = self.process.wait();
    }
}

impl Drop for Node {
    #[allow(clippy::print_stderr, reason = "the test framework shows it")]
    fn drop(&mut self) {
        self.end();
        if thread::panicking() {
            eprintln!(
                "the end of the log of {}:\n{}",
                self.name,
                tail(&self.log())
            );
        }
    }
}

fn spawn(release: Release, properties: &Path, log: &Path) -> Child {
    let directory = log.parent().expect("the log lies in a directory");
    let mut command = java::main_class(release, directory, "kafka.Kafka");
    command.arg(properties).stdout(Stdio::null());
    java::spawn(&mut command, log)
}

/// Returns the warnings, errors and stack traces of a log, and then its last
/// lines. The settings that Kafka lists are left out.
fn tail(log: &str) -> String {
    let lines = log
        .lines()
        .filter(|line| !line.is_empty() && !line.contains(" = "));
    let lines: Vec<&str> = lines.collect();
    let (before, last) = lines.split_at(lines.len().saturating_sub(TAIL_LINES));
    let problems = before.iter().filter(|line| !line.contains(" INFO "));
    let shown: Vec<&str> = problems
        .take(MAX_PROBLEM_LINES)
        .chain(&["…"])
        .chain(last)
        .copied()
        .collect();
    shown.join("\n")
}
