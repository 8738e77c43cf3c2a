//! Tests that a format refuses a log directory that Kafka's own lock class holds.

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Child, Stdio};

use krabka_format::run_from_args;
use krabka_format_command::render::Stream;
use krabka_format_formatter::ExitCode;
use krabka_format_kafka_tests::release::Release;

/// Starts a Java process that locks a file, and waits until the file is locked.
fn spawn_lock_holder(release: Release, lock: &Path) -> Child {
    let sources = Path::new(env!("CARGO_MANIFEST_DIR")).join("java");
    let mut holder = release
        .java()
        .arg(sources.join("HoldLock.java"))
        .arg(lock)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("Java starts");
    let stdout = holder.stdout.take().expect("it is piped");
    let mut line = String::new();
    BufReader::new(stdout)
        .read_line(&mut line)
        .expect("the program prints its result");
    assert_eq!(line, "held\n", "Kafka {release}");
    holder
}

#[test]
fn a_directory_that_kafka_holds_is_refused_and_the_process_is_named() {
    for release in Release::ALL {
        let disk = tempfile::tempdir().expect("a temporary directory");
        let path = disk.path().to_str().expect("it is UTF-8");
        let lock = disk.path().join(".lock");
        let run_refused = |form: &[&str]| {
            let arguments = ["krabka-format", "--node-id", "1", "--log-dir", path];
            let outcome = run_from_args([&arguments, form].concat());
            assert_eq!(outcome.exit_code, ExitCode::Directory, "{outcome:?}");
            let lines: Vec<String> = outcome
                .lines_of(Stream::Stderr)
                .map(ToOwned::to_owned)
                .collect();
            lines.join("\n")
        };
        let forms: [&[&str]; 2] = [&[], &["--sandbox"]];
        let mut holder = spawn_lock_holder(release, &lock);
        let expected = format!(
            "{} is locked by process {} (java): a broker uses the directory.",
            lock.display(),
            holder.id()
        );
        for form in forms {
            let stderr = run_refused(form);
            assert!(stderr.ends_with(&expected), "Kafka {release}: {stderr}");
        }
        drop(holder.stdin.take());
        holder.wait().expect("it ends with its input");
        for form in forms {
            let stderr = run_refused(form);
            assert!(
                !stderr.contains("is locked by"),
                "Kafka {release}: {stderr}"
            );
            assert!(
                stderr.contains("it holds .lock"),
                "Kafka {release}: {stderr}"
            );
        }
    }
}
