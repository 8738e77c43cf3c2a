//! A long-running Java helper that is called over its standard input and output.

use std::io::{BufRead as _, BufReader, Write as _};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::thread;

use serde_json::Value;

use super::java;
use super::wait::{TIMEOUT, wait_for_exit};

/// A JVM that answers each line of JSON with a line of JSON. It ends when this value is dropped.
#[derive(Debug)]
pub(super) struct JsonProcess {
    process: Child,
    answers: Receiver<String>,
}

impl JsonProcess {
    /// Starts `command`, and appends its log to the file `log`.
    pub(super) fn start(mut command: Command, log: &Path) -> Self {
        let mut process = java::spawn(command.stdout(Stdio::piped()), log);
        let output = process.stdout.take().expect("standard output is piped");
        let (send, answers) = channel();
        // The thread ends when the process ends.
        thread::spawn(move || {
            for line in BufReader::new(output).lines() {
                let Ok(line) = line else { return };
                if send.send(line).is_err() {
                    return;
                }
            }
        });
        Self { process, answers }
    }

    /// Returns the answer to `request`, or `None` if the JVM has ended.
    #[track_caller]
    pub(super) fn call(&mut self, request: &Value) -> Option<Value> {
        let input = self.process.stdin.as_mut().expect("standard input is open");
        input.write_all(format!("{request}\n").as_bytes()).ok()?;
        match self.answers.recv_timeout(TIMEOUT) {
            Ok(answer) => serde_json::from_str(&answer).ok(),
            Err(RecvTimeoutError::Disconnected) => None,
            Err(RecvTimeoutError::Timeout) => panic!("no answer to {request}"),
        }
    }

    /// Lets the JVM end by itself, and returns whether it has succeeded.
    pub(super) fn finish(mut self) -> bool {
        drop(self.process.stdin.take());
        wait_for_exit(&mut self.process, TIMEOUT).is_some_and(|status| status.success())
    }
}

impl Drop for JsonProcess {
    fn drop(&mut self) {
        // This also succeeds if the process has already ended.
        let _ended = self.process.kill();
        let _status = self.process.wait();
    }
}
