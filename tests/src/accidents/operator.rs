//! Asks `doctor`, and pastes what it prints.

use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::{env, fs};

use super::{Answer, DIRECTORIES, Ledger, Survey};
use crate::forms::binary;

/// One fault can hide another, so the commands of this many answers are run.
const ROUNDS: usize = 4;

/// A person at a shell who follows each remedy, and makes no statement such as `MOUNTED=yes`.
#[derive(Debug, Clone)]
pub struct Operator {
    /// The working directory.
    pub root: PathBuf,
    /// The log directories.
    pub directories: Vec<&'static str>,
    /// The file that `doctor` gets instead of the log directories.
    pub config: Option<String>,
    /// The flags of `doctor`.
    pub flags: Vec<&'static str>,
    /// The program, whose name is `krabka-format`.
    pub program: PathBuf,
    /// The user who runs the program. Other commands, such as `chown`, stay with the test's user.
    pub user: Option<u32>,
}

/// The course of following the remedies.
#[derive(Debug)]
pub struct Followed {
    /// The answer before any command.
    pub first: Answer,
    /// The answer after all commands.
    pub last: Answer,
    /// The number of answers whose commands were run.
    pub rounds: usize,
    /// The commands that have failed without an excuse, with their messages.
    pub failures: Vec<String>,
}

impl Operator {
    /// Creates an operator who asks `doctor --deep d1 d2` in `root`.
    pub fn new(root: &Path) -> Self {
        Self {
            root: root.to_owned(),
            directories: DIRECTORIES.into(),
            flags: vec!["--deep"],
            program: binary(),
            config: None,
            user: None,
        }
    }

    /// Reads the log directories.
    pub fn survey(&self, ledger: &'static Ledger) -> Survey {
        Survey::of_directories(ledger, &self.root, &self.directories)
    }

    /// Asks `doctor` once. A crash gives an answer without a verdict, so that other cases still run.
    pub fn ask(&self) -> Answer {
        let node = match &self.config {
            Some(file) => format!("-c {file}"),
            None => self.directories.join(" "),
        };
        let arguments = [self.flags.join(" "), node].join(" ");
        let output = self.run(&format!("krabka-format doctor --json {arguments}"));
        let crash = |_| serde_json::json!({"error": {"code": format!("{output:?}")}});
        Answer(serde_json::from_slice(&output.stdout).unwrap_or_else(crash))
    }

    /// Runs the printed commands and asks again, until there are none or the answer stays the same.
    pub fn follow(&self) -> Followed {
        let first = self.ask();
        let (mut last, mut rounds, mut failures) = (first.clone(), 0, Vec::new());
        while rounds < ROUNDS && !last.commands().is_empty() {
            rounds += 1;
            failures.extend(self.paste(&last));
            let next = self.ask();
            if next == last {
                break;
            }
            last = next;
        }
        if last.verdict() == "none" {
            failures.push(format!("doctor gives no verdict: {last}"));
        }
        Followed {
            first,
            last,
            rounds,
            failures,
        }
    }

    /// Runs the commands of an answer, and returns the failures.
    fn paste(&self, answer: &Answer) -> Vec<String> {
        let (mut failures, mut may_be_stale) = (Vec::new(), false);
        for command in answer.commands() {
            if command.contains("--accept-") {
                failures.push(format!("{command:?} gives consent in a plain remedy"));
                continue;
            }
            let output = self.run(command);
            let errors = String::from_utf8_lossy(&output.stderr);
            // A malformed command line also exits with 2.
            let asks = command.contains("MOUNTED") || errors.contains("yes");
            match output.status.code() {
                Some(0) => may_be_stale = true,
                Some(2) if asks => {}
                Some(3) if may_be_stale => {}
                _ => failures.push(format!("{command:?}: {}: {errors:?}", output.status)),
            }
        }
        failures
    }

    /// Moves a folder to a new place beside the log directories.
    pub(super) fn move_out(&self, folder: &Path) -> std::io::Result<()> {
        let outside = tempfile::tempdir_in(&self.root)?.keep();
        fs::rename(self.root.join(folder), outside.join("backup"))
    }

    pub(super) fn run(&self, command: &str) -> Output {
        let is_usable = self.program.ends_with("krabka-format") && self.program.exists();
        assert!(
            is_usable,
            "{} is no file named krabka-format",
            self.program.display()
        );
        let others = env::var_os("PATH").unwrap_or_default();
        let own = self.program.parent().map(Path::to_owned);
        let path = env::join_paths(own.into_iter().chain(env::split_paths(&others)));
        let mut shell = Command::new("/bin/sh");
        shell.args(["-ec", command]).current_dir(&self.root);
        shell
            .env("PATH", path.expect("no path has a colon"))
            .env_remove("MOUNTED");
        if let Some(user) = self.user.filter(|_| command.starts_with("krabka-format ")) {
            shell.uid(user).gid(user);
        }
        shell.output().expect("sh starts")
    }
}
