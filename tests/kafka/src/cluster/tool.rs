//! Kafka's command-line tools, as their users run them.

use std::path::Path;
use std::{fmt, fs};

use super::java;
use super::wait::{TIMEOUT, until, wait_for_exit};
use crate::release::Release;

/// `kafka-metadata-quorum`.
pub const METADATA_QUORUM: &str = "org.apache.kafka.tools.MetadataQuorumCommand";

/// `kafka-topics`.
pub const TOPICS: &str = "org.apache.kafka.tools.TopicCommand";

/// `kafka-reassign-partitions`.
pub const REASSIGN_PARTITIONS: &str = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";

/// `kafka-leader-election`.
pub const LEADER_ELECTION: &str = "org.apache.kafka.tools.LeaderElectionCommand";

/// `kafka-acls`.
pub const ACLS: &str = "org.apache.kafka.tools.AclCommand";

/// `kafka-dump-log`.
pub const DUMP_LOG: &str = "org.apache.kafka.tools.DumpLogSegments";

/// `kafka-storage`.
pub const STORAGE: &str = "kafka.tools.StorageTool";

/// A controller opens its port before it has read the metadata log. Until then, it refuses a tool's
/// first request with this text, so the tool has changed nothing.
const IS_STARTING: &str = "There is no finalized MetadataVersion";

/// The result of a run of a tool.
#[derive(Debug, Clone)]
pub struct Output {
    /// The exit code, or `None` if a signal ended the tool.
    pub code: Option<i32>,
    /// Standard output.
    pub stdout: String,
    /// Standard error, with the log.
    pub stderr: String,
}

/// Runs the tool with the main class `main` to its end, in the working
/// directory `directory`. Waits for a controller that is still starting.
///
/// # Panics
/// If the tool hangs. Kafka's clients give up by themselves, after a minute.
#[track_caller]
pub fn run(release: Release, directory: &Path, main: &str, arguments: &[&str]) -> Output {
    run_with(release, directory, main, arguments, &[])
}

/// Like [`run`], with these environment variables.
#[track_caller]
pub fn run_with(
    release: Release,
    directory: &Path,
    main: &str,
    arguments: &[&str],
    variables: &[(&str, &str)],
) -> Output {
    until("a controller that has read its metadata.version", || {
        let output = run_once(release, directory, main, arguments, variables);
        let is_early = output.code != Some(0) && output.stderr.contains(IS_STARTING);
        (!is_early).then_some(output)
    })
}

fn run_once(
    release: Release,
    directory: &Path,
    main: &str,
    arguments: &[&str],
    variables: &[(&str, &str)],
) -> Output {
    let scratch = tempfile::tempdir_in(directory).expect("a directory for the output is created");
    let stdout = scratch.path().join("out");
    let stderr = scratch.path().join("err");
    let file = fs::File::create(&stdout).expect("a file is made");
    let mut command = java::main_class(release, scratch.path(), main);
    command.args(arguments).current_dir(directory).stdout(file);
    command.envs(variables.iter().copied());
    let mut child = java::spawn(&mut command, &stderr);
    let status = wait_for_exit(&mut child, TIMEOUT);
    if status.is_none() {
        child.kill().expect("a child is ended");
        child.wait().expect("a child is waited for");
    }
    let text = |path| fs::read_to_string(path).expect("output is UTF-8");
    let output = Output {
        code: status.and_then(|status| status.code()),
        stdout: text(&stdout),
        stderr: text(&stderr),
    };
    assert!(status.is_some(), "{main} {arguments:?} hangs\n{output}");
    output
}

/// Runs a tool that must succeed, and returns its standard output.
#[track_caller]
pub fn succeed(release: Release, directory: &Path, main: &str, arguments: &[&str]) -> String {
    let output = run(release, directory, main, arguments);
    assert_eq!(output.code, Some(0), "{main} {arguments:?}\n{output}");
    output.stdout
}

/// Runs the program `name` of `tests/kafka/java`, which must succeed, and returns its output.
#[track_caller]
pub fn program(release: Release, directory: &Path, name: &str, arguments: &[String]) -> String {
    let mut command = java::program(release, directory, name);
    let output = command
        .args(arguments)
        .current_dir(directory)
        .output()
        .expect("java starts");
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8(output.stdout).expect("output is UTF-8")
}

impl fmt::Display for Output {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            code,
            stdout,
            stderr,
        } = self;
        write!(
            f,
            "exit code: {code:?}\nstdout:\n{stdout}\nstderr:\n{stderr}"
        )
    }
}
