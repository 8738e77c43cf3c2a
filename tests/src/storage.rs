//! Runs our `kafka-storage` from bash in a mock Kafka installation, as Docker images and Ansible
//! roles run Kafka's.

use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use serde_json::Value;
use tempfile::TempDir;

use crate::command_line::all_codes;
use crate::environment::{has_panicked, temporary_directory, without_note_for_root};
use crate::forms::binary;
use crate::golden;

/// Returns the path of the program, which is built beside `krabka-format`.
pub fn program() -> PathBuf {
    let program = binary().with_file_name("kafka-storage");
    assert!(program.exists(), "run make test-programs");
    program
}

/// The exit code and output of a script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScriptOutput {
    /// The exit code.
    pub exit: i64,
    /// Standard output.
    pub stdout: String,
    /// Standard error, without the note that only root gets for its credentials.
    pub stderr: String,
}

impl ScriptOutput {
    /// Asserts the exit code, and that one of the two streams has `text`.
    #[track_caller]
    pub fn assert_output(&self, exit: i64, text: &str) -> &Self {
        let has_text = self.stdout.contains(text) || self.stderr.contains(text);
        assert!(
            self.exit == exit && has_text,
            "not {exit}, {text}: {self:#?}"
        );
        self
    }

    /// Parses standard output.
    #[track_caller]
    pub fn json(&self) -> Value {
        serde_json::from_str(&self.stdout).unwrap_or_else(|error| panic!("{error}: {self:#?}"))
    }
}

/// A mock Kafka installation in a temporary directory. `bin`, which is in `PATH`, has the program
/// under both of its names, and `krabka-format`.
#[derive(Debug)]
pub struct KafkaHome(TempDir);

impl KafkaHome {
    /// Creates an installation without jars.
    pub fn without_jars() -> Self {
        let home = Self(temporary_directory());
        let bin = home.path().join("bin");
        fs::create_dir(&bin).expect("a new directory");
        for (name, target) in [
            ("kafka-storage", program()),
            ("kafka-storage.sh", program()),
            ("krabka-format", binary()),
        ] {
            symlink(target, bin.join(name)).expect("a new link");
        }
        home
    }

    /// Creates an installation with an empty jar in `libs`, from whose name the program detects
    /// `version`.
    pub fn with_version(version: &str) -> Self {
        let home = Self::without_jars();
        home.write(&format!("libs/kafka-metadata-{version}.jar"), "");
        home
    }

    /// Returns the root directory.
    pub fn path(&self) -> &Path {
        self.0.path()
    }

    /// Writes a file, and creates its parent directories.
    pub fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        let path = self.path().join(name);
        fs::create_dir_all(path.parent().expect("a directory")).expect(name);
        fs::write(path, bytes).expect(name);
    }

    /// Runs a script in the directory. It inherits only `PATH`.
    pub fn bash(&self, script: &str) -> ScriptOutput {
        self.output(Command::new("bash").args(["--norc", "-c", script]))
    }

    /// Runs the program with these arguments.
    pub fn run(&self, arguments: &[String]) -> ScriptOutput {
        self.output(Command::new(self.path().join("bin/kafka-storage")).args(arguments))
    }

    /// Runs the program with consent to every warning, for a comparison with Kafka's tool.
    pub fn run_with_consent(&self, arguments: &[String]) -> ScriptOutput {
        let mut command = Command::new("env");
        command.arg(format!("KRABKA_FORMAT_IGNORE={}", all_codes()));
        self.output(
            command
                .arg(self.path().join("bin/kafka-storage"))
                .args(arguments),
        )
    }

    fn output(&self, command: &mut Command) -> ScriptOutput {
        let path = env::var("PATH").expect("PATH is set");
        let output = command
            .current_dir(self.path())
            .env_clear()
            .env("PATH", format!("{}/bin:{path}", self.path().display()))
            .stdin(Stdio::null())
            .output()
            .expect("the program starts");
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(!has_panicked(&stderr), "{command:?}: {stderr}");
        ScriptOutput {
            exit: output.status.code().expect("no signal").into(),
            stdout: String::from_utf8_lossy(&output.stdout).into(),
            stderr: without_note_for_root(&stderr),
        }
    }
}

/// Runs `krabka-format` in a copy of a directory of `tests/data`. `setup` is shell text that
/// precedes the command.
pub fn run_in_copy(directory: &str, setup: &str, arguments: &str) -> ScriptOutput {
    KafkaHome::without_jars().bash(&format!(
        "cp -r '{}' case; cd case; {setup} krabka-format {arguments}",
        golden::path(directory).display()
    ))
}

/// Asserts what [`ScriptOutput::assert_output`] does, and names the `case` of a table.
#[track_caller]
pub fn assert_printed(output: &ScriptOutput, exit: i64, text: &str, case: &str) {
    let is_printed = output.stdout.contains(text) || output.stderr.contains(text);
    assert!(output.exit == exit && is_printed, "{case}: {output:?}");
}

/// Removes SCRAM keys, salts and directory ids, so that output can be compared with Kafka's.
pub fn without_random_values(output: &str) -> String {
    let mut text = output.to_owned();
    for (begin, end) in [("salt=[", ']'), ("Key=[", ']'), ("directory.id=", ',')] {
        let mut parts = text.split(begin);
        let mut redacted = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            redacted.extend([begin, &part[part.find(end).unwrap_or(0)..]]);
        }
        text = redacted;
    }
    text
}
