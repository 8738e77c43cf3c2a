//! The result of a run, with assertions that print the whole result when they fail.

use std::fmt;
use std::fs::File;
use std::io::{Read as _, Seek as _};
use std::os::unix::process::ExitStatusExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus};
use std::thread::sleep;
use std::time::{Duration, Instant};

use crate::environment::{has_panicked, without_note_for_root};
use crate::tree::Tree;

/// A finished run. Its `Display` prints all that is known about the run.
#[derive(Debug, Clone)]
pub struct Run {
    /// The exit code, or 128 plus the number of the signal that ended the program.
    pub code: i32,
    /// Standard output.
    pub stdout: String,
    /// Standard error, without the note that only root gets for its credentials.
    pub stderr: String,
    command: String,
    directory: PathBuf,
}

impl Run {
    /// Asserts the exit code, and that no panic has caused it.
    #[track_caller]
    pub fn assert_code(&self, code: i32) -> &Self {
        self.assert(self.code == code, &format!("exit code {code}"))
            .assert(!has_panicked(&self.stderr), "no panic")
    }

    /// Asserts that standard output is exactly these lines.
    #[track_caller]
    pub fn assert_stdout_lines<L: AsRef<str>>(&self, lines: &[L]) -> &Self {
        self.assert_stdout(&join_lines(lines))
    }

    /// Asserts that standard error is exactly these lines.
    #[track_caller]
    pub fn assert_stderr_lines<L: AsRef<str>>(&self, lines: &[L]) -> &Self {
        self.assert_stderr(&join_lines(lines))
    }

    /// Asserts that standard output is exactly `text`.
    #[track_caller]
    pub fn assert_stdout(&self, text: &str) -> &Self {
        self.assert(self.stdout == text, &format!("stdout\n{text}"))
    }

    /// Asserts that `text` is in standard output.
    #[track_caller]
    pub fn assert_stdout_contains(&self, text: &str) -> &Self {
        self.assert(self.stdout.contains(text), &format!("in stdout {text:?}"))
    }

    /// Asserts that standard error is exactly `text`.
    #[track_caller]
    pub fn assert_stderr(&self, text: &str) -> &Self {
        self.assert(self.stderr == text, &format!("stderr\n{text}"))
    }

    /// Asserts that `text` is in standard error.
    #[track_caller]
    pub fn assert_stderr_contains(&self, text: &str) -> &Self {
        self.assert(self.stderr.contains(text), &format!("in stderr {text:?}"))
    }

    #[track_caller]
    fn assert(&self, condition: bool, expected: &str) -> &Self {
        assert!(condition, "expected {expected}\n{self}");
        self
    }
}

fn join_lines(lines: &[impl AsRef<str>]) -> String {
    let with_newline = |line: &str| line.to_owned() + "\n";
    lines
        .iter()
        .map(|line| with_newline(line.as_ref()))
        .collect()
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "command: {}", self.command)?;
        writeln!(f, "working directory: {}", self.directory.display())?;
        match Tree::read(&self.directory) {
            Ok(tree) => writeln!(f, "{tree}")?,
            Err(error) => writeln!(f, "the directory cannot be listed: {error}")?,
        }
        writeln!(f, "exit code: {}", self.code)?;
        writeln!(f, "stdout:\n{}", self.stdout)?;
        write!(f, "stderr:\n{}", self.stderr)
    }
}

/// The files for a run's output. Unlike pipes, they never fill up.
pub(super) struct Output {
    stdout: File,
    stderr: File,
}

impl Output {
    /// Redirects the output of `command` into new files.
    pub(super) fn capture(command: &mut Command) -> Self {
        let stdout = tempfile::tempfile().expect("a temporary file");
        let stderr = tempfile::tempfile().expect("a temporary file");
        command
            .stdout(stdout.try_clone().expect("a handle is copied"))
            .stderr(stderr.try_clone().expect("a handle is copied"));
        Self { stdout, stderr }
    }

    /// Waits for `child` to end. If the child still runs after `timeout`, kills it and panics.
    pub(super) fn wait(
        self,
        mut child: Child,
        timeout: Duration,
        command: String,
        directory: &Path,
    ) -> Run {
        let status = wait_or_kill(&mut child, timeout);
        let run = Run {
            code: status.map_or(-1, exit_code),
            stdout: read_output(self.stdout),
            stderr: without_note_for_root(&read_output(self.stderr)),
            command,
            directory: directory.to_owned(),
        };
        assert!(
            status.is_some(),
            "the program still ran after {timeout:?}\n{run}"
        );
        run
    }
}

fn wait_or_kill(child: &mut Child, timeout: Duration) -> Option<ExitStatus> {
    let started = Instant::now();
    while started.elapsed() < timeout {
        if let Some(status) = child.try_wait().expect("a child is waited for") {
            return Some(status);
        }
        sleep(Duration::from_millis(1));
    }
    child.kill().expect("a child is ended");
    child.wait().expect("a child is waited for");
    None
}

fn exit_code(status: ExitStatus) -> i32 {
    let from_signal = || 128 + status.signal().expect("a code or a signal");
    status.code().unwrap_or_else(from_signal)
}

fn read_output(mut file: File) -> String {
    let mut bytes = Vec::new();
    file.rewind().expect("a file is rewound");
    file.read_to_end(&mut bytes).expect("output is read");
    String::from_utf8_lossy(&bytes).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::panic::catch_unwind;

    fn shell(script: &str, timeout: Duration) -> Run {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        let output = Output::capture(&mut command);
        let child = command.spawn().expect("a shell starts");
        let directory = std::env::current_dir().expect("a working directory");
        let directory = directory.join("src/forms");
        output.wait(child, timeout, script.to_owned(), &directory)
    }

    const TIMEOUT: Duration = Duration::from_mins(1);

    #[test]
    fn keeps_both_streams_and_the_exit_code() {
        let run = shell("echo one; echo two; echo three >&2; exit 7", TIMEOUT);
        run.assert_code(7)
            .assert_stdout_lines(&["one", "two"])
            .assert_stderr_lines(&["three"])
            .assert_stdout_contains("tw")
            .assert_stderr_contains("three");
    }

    #[test]
    fn reports_a_signal_like_a_shell() {
        shell("kill -ABRT $$", TIMEOUT).assert_code(134);
    }

    #[test]
    fn kills_a_run_that_hangs() {
        let hung = catch_unwind(|| shell("echo begun; exec sleep 60", Duration::from_millis(200)));
        let message = hung.unwrap_err();
        let message = message.downcast_ref::<String>().unwrap();
        assert!(message.contains("still ran"), "{message}");
        assert!(message.contains("begun"), "{message}");
    }

    #[test]
    fn shows_the_whole_run_when_an_assertion_fails() {
        let run = shell("echo one; echo three >&2; exit 7", TIMEOUT);
        let failure_message = |assertion: fn(&Run)| {
            let run = run.clone();
            let failed = catch_unwind(move || assertion(&run));
            let message = failed.expect_err("it must fail");
            message.downcast_ref::<String>().unwrap().clone()
        };
        failure_message(|run| drop(run.assert_code(0).clone()));
        failure_message(|run| drop(run.assert_stdout_lines(&["one", ""]).clone()));
        failure_message(|run| drop(run.assert_stdout("").clone()));
        failure_message(|run| drop(run.assert_stderr_lines(&["one"]).clone()));
        failure_message(|run| drop(run.assert_stdout_contains("three").clone()));
        let message = failure_message(|run| drop(run.assert_stderr_contains("one").clone()));
        for part in [
            "command: echo one",
            "working directory: /",
            "run.rs 0",
            "exit code: 7",
            "\none\n",
            "\nthree\n",
        ] {
            assert!(message.contains(part), "{part:?} is not in {message}");
        }
    }
}
