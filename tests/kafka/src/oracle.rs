//! Calls Kafka's own classes, as the reference for differential tests.
//!
//! The *oracle* is a JVM that runs `java/Oracle.java`, and answers each JSON *question* with one
//! line of JSON. It ends with the test process.

use std::collections::BTreeMap;
use std::error::Error;
use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Child, ChildStdin, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;
use std::{fmt, thread};

use serde_json::{Value, json};

use crate::cluster::compiled;
use crate::release::Release;

/// The time after which an oracle counts as hung.
const TIMEOUT: Duration = Duration::from_mins(2);

/// An exception of Kafka's classes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JavaException {
    /// The class of the exception.
    pub class: String,
    /// The message, or an empty text if there is none.
    pub message: String,
    /// The messages of the exception's causes, the nearest cause first.
    pub causes: Vec<String>,
}

/// The result of a run of one of Kafka's tools, as a shell would see it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ToolRun {
    /// The exit code.
    pub exit: i64,
    /// Standard output.
    pub stdout: String,
    /// Standard error, with Kafka's log, but without the stack trace of `uncaught`.
    pub stderr: String,
    /// The exception that ended the tool, if any. Java prints its message after
    /// `Exception in thread "main"`.
    pub uncaught: Option<JavaException>,
}

impl ToolRun {
    /// Returns the tool's own reason for a failure. It is the message of the
    /// uncaught exception, or else the last line of standard error.
    pub fn message(&self) -> &str {
        let last = || self.stderr.lines().next_back().unwrap_or_default();
        let uncaught = self.uncaught.as_ref();
        uncaught.map_or_else(last, |thrown| thrown.message.as_str())
    }
}

/// Calls Kafka's classes of `release`. `java/Oracle.java` has the questions and their members.
/// Releases before 4.3 can only run tools.
///
/// # Errors
/// If the classes threw an exception.
///
/// # Panics
/// If the oracle does not answer.
pub fn ask(release: Release, question: &Value) -> Result<Value, JavaException> {
    let mut reply = oracle(release)
        .lock()
        // A panic poisons the lock, but the oracle can still answer, unless `reply` ended it.
        .unwrap_or_else(PoisonError::into_inner)
        .reply(question);
    match reply.get("thrown") {
        Some(thrown) => Err(JavaException::read(thrown)),
        None => Ok(reply["answer"].take()),
    }
}

/// Runs the tool whose main method is in `class`, in the oracle's process.
///
/// # Panics
/// As for [`ask`], and if the class has no main method.
pub fn run_tool(release: Release, class: &str, arguments: &[String]) -> ToolRun {
    let question = json!({"question": "run", "class": class, "arguments": arguments});
    let answer = ask(release, &question)
        .unwrap_or_else(|thrown| panic!("{class} of {release} can't be run: {thrown}"));
    let text = |name: &str| answer[name].as_str().expect("a text").to_owned();
    ToolRun {
        exit: answer["exit"].as_i64().expect("a number"),
        stdout: text("stdout"),
        stderr: text("stderr"),
        uncaught: answer.get("uncaught").map(JavaException::read),
    }
}

impl JavaException {
    fn read(thrown: &Value) -> Self {
        let message = |thrown: &Value| thrown["message"].as_str().unwrap_or_default().to_owned();
        let mut causes = Vec::new();
        let mut cause = thrown.get("cause");
        while let Some(thrown) = cause {
            causes.push(message(thrown));
            cause = thrown.get("cause");
        }
        Self {
            class: thrown["class"].as_str().expect("a class").to_owned(),
            message: message(thrown),
            causes,
        }
    }
}

impl fmt::Display for JavaException {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.class, self.message)
    }
}

/// Returns the oracle of a release. The first question starts it, and all tests
/// of the process share it.
fn oracle(release: Release) -> &'static Mutex<Oracle> {
    static ORACLES: Mutex<BTreeMap<Release, &OnceLock<Mutex<Oracle>>>> =
        Mutex::new(BTreeMap::new());
    let mut oracles = ORACLES.lock().expect("no test panics with this lock");
    let oracle = *oracles
        .entry(release)
        .or_insert_with(|| Box::leak(Box::default()));
    // Another release need not wait for this JVM.
    drop(oracles);
    oracle.get_or_init(|| Mutex::new(Oracle::start(release)))
}

/// A JVM that answers questions. The JVM ends when its standard input ends. So
/// it ends with this process, even after a panic.
#[derive(Debug)]
struct Oracle {
    release: Release,
    process: Child,
    questions: ChildStdin,
    answers: Receiver<String>,
}

impl Oracle {
    fn start(release: Release) -> Self {
        // The source uses classes that earlier releases lack. Java loads a class when it is first
        // used, so these releases can still run their tools.
        let classes = compiled(release.max(Release::V4_3_1), "Oracle");
        let mut process = release
            .java_with(&[classes])
            // krabka-format writes dates in UTC, so Kafka has to use this time
            // zone too. The tests need only the errors in Kafka's log.
            .args([
                "-Duser.timezone=UTC",
                "-Dfile.encoding=UTF-8",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
            ])
            .arg("Oracle")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap_or_else(|error| panic!("java does not start: {error}"));
        let questions = process.stdin.take().expect("standard input is piped");
        let stdout = process.stdout.take().expect("standard output is piped");
        let (sender, answers) = channel();
        // The thread is detached, and ends with the JVM.
        thread::spawn(move || {
            let lines = BufReader::new(stdout).lines();
            lines
                .map_while(Result::ok)
                .try_for_each(|line| sender.send(line))
        });
        Self {
            release,
            process,
            questions,
            answers,
        }
    }

    /// Returns the answer. If there is none in time, ends the process, because the
    /// next question would get the late answer. Then every later question fails.
    fn reply(&mut self, question: &Value) -> Value {
        self.exchange(question).unwrap_or_else(|error| {
            let description = self.description();
            self.process.kill().ok();
            self.process.wait().ok();
            panic!("{description} does not answer {question}: {error}")
        })
    }

    fn exchange(&mut self, question: &Value) -> Result<Value, Box<dyn Error>> {
        writeln!(self.questions, "{question}")?;
        self.questions.flush()?;
        let answer = self.answers.recv_timeout(TIMEOUT)?;
        serde_json::from_str(&answer).map_err(|error| format!("{answer:?}: {error}").into())
    }

    fn description(&mut self) -> String {
        let state = self.process.try_wait();
        format!("the oracle of {} ({state:?})", self.release)
    }
}
