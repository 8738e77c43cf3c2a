//! Simulates an operator who runs `doctor`, and pastes the printed commands into a shell.

use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::{env, fs};

use super::{DIRECTORIES, DoctorOutput, Ledger, Survey};
use crate::forms::binary;

/// One problem can hide another, so diagnosis and remedy are repeated up to this many times.
const MAX_ROUNDS: usize = 4;

/// An operator who runs every remedy, but never confirms anything, as `MOUNTED=yes` would.
#[derive(Debug, Clone)]
pub struct Operator {
    /// The working directory.
    pub root: PathBuf,
    /// The log directories.
    pub directories: Vec<&'static str>,
    /// The `server.properties` to pass to `doctor` instead of the log directories.
    pub config: Option<String>,
    /// The flags of `doctor`.
    pub flags: Vec<&'static str>,
    /// The path of the binary under test. Its file name must be `krabka-format`.
    pub program: PathBuf,
    /// The user who runs the program. Other commands, such as `chown`, stay with the test's user.
    pub user: Option<u32>,
}

/// The result of repeatedly running `doctor` and its commands.
#[derive(Debug)]
pub struct RemedyRounds {
    /// The diagnosis before any command.
    pub first: DoctorOutput,
    /// The diagnosis after all commands.
    pub last: DoctorOutput,
    /// The number of rounds in which commands were run.
    pub rounds: usize,
    /// The commands that failed unexpectedly, with their messages.
    pub failures: Vec<String>,
}

impl Operator {
    /// Creates an operator who runs `doctor --deep d1 d2` in `root`.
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
        Survey::scan_directories(ledger, &self.root, &self.directories)
    }

    /// Runs `doctor` once. A crash is returned as a JSON error, so that the other cases still run.
    pub fn run_doctor(&self) -> DoctorOutput {
        let node = match &self.config {
            Some(file) => format!("-c {file}"),
            None => self.directories.join(" "),
        };
        let arguments = [self.flags.join(" "), node].join(" ");
        let output = self.run(&format!("krabka-format doctor --json {arguments}"));
        let crash_as_json = |_| serde_json::json!({"error": {"code": format!("{output:?}")}});
        DoctorOutput(serde_json::from_slice(&output.stdout).unwrap_or_else(crash_as_json))
    }

    /// Alternates between `doctor` and its commands, until it prints none or its output stops
    /// changing.
    pub fn follow_remedies(&self) -> RemedyRounds {
        let first = self.run_doctor();
        let mut last = first.clone();
        let mut rounds = 0;
        let mut failures = Vec::new();
        while rounds < MAX_ROUNDS && !last.commands().is_empty() {
            rounds += 1;
            failures.extend(self.run_commands(&last));
            let next = self.run_doctor();
            if next == last {
                break;
            }
            last = next;
        }
        if last.verdict() == "none" {
            failures.push(format!("doctor gives no verdict: {last}"));
        }
        RemedyRounds {
            first,
            last,
            rounds,
            failures,
        }
    }

    /// Runs the printed commands, and returns the failures. Two refusals are expected: exit code 2
    /// for a missing confirmation, and 3 after an earlier command has changed the disk.
    fn run_commands(&self, diagnosis: &DoctorOutput) -> Vec<String> {
        let mut failures = Vec::new();
        let mut may_be_stale = false;
        for command in diagnosis.commands() {
            if command.contains("--accept-") {
                failures.push(format!("{command:?} gives consent in a plain remedy"));
                continue;
            }
            let output = self.run(command);
            let stderr = String::from_utf8_lossy(&output.stderr);
            // A malformed command line also exits with 2.
            let needs_confirmation = command.contains("MOUNTED") || stderr.contains("yes");
            match output.status.code() {
                Some(0) => may_be_stale = true,
                Some(2) if needs_confirmation => {}
                Some(3) if may_be_stale => {}
                _ => failures.push(format!("{command:?}: {}: {stderr:?}", output.status)),
            }
        }
        failures
    }

    /// Moves a directory to a new place beside the log directories.
    pub(super) fn move_out(&self, directory: &Path) -> std::io::Result<()> {
        let outside = tempfile::tempdir_in(&self.root)?.keep();
        fs::rename(self.root.join(directory), outside.join("backup"))
    }

    pub(super) fn run(&self, command: &str) -> Output {
        let is_usable = self.program.ends_with("krabka-format") && self.program.exists();
        assert!(
            is_usable,
            "{} is not a file named krabka-format",
            self.program.display()
        );
        let inherited_path = env::var_os("PATH").unwrap_or_default();
        let program_directory = self.program.parent().map(Path::to_owned);
        let path = env::join_paths(
            program_directory
                .into_iter()
                .chain(env::split_paths(&inherited_path)),
        );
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
