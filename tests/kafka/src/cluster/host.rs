//! Runs Kafka nodes inside a reusable JVM, so that hundreds of starts need not each launch Java.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use krabka_format_tests::volumes::User;
use serde_json::{Value, json};

use super::java;
use super::json_process::JsonProcess;
use crate::release::Release;

/// The line that `java/Host.java` logs where the process of a node would exit.
const EXIT_LINE: &str = "host: the process exits";

/// The startup phase of a host's nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// A node is not ready yet.
    Starting,
    /// All nodes are ready.
    Ready,
    /// The process of a node would have exited.
    Ended,
}

/// Runs nodes in `java/Host.java`. The JVM is used again only if the earlier nodes have left no
/// thread in it. It ends when this value is dropped.
#[derive(Debug)]
pub struct Host {
    release: Release,
    log: PathBuf,
    user: Option<User>,
    jvm: Option<JsonProcess>,
    /// The destination of the class data sharing archive, if this JVM is to create it.
    archive: Option<PathBuf>,
}

impl Host {
    /// Creates a host whose nodes log to the file `log`.
    pub fn new(release: Release, log: &Path) -> Self {
        Self {
            release,
            log: log.to_owned(),
            user: None,
            jvm: None,
            archive: None,
        }
    }

    /// Runs the nodes as this user, with its primary group, which needs root.
    pub fn run_as(&mut self, user: User) {
        self.kill();
        self.user = Some(user);
    }

    /// Returns whether the next node gets a new JVM, in which it has to load all its classes.
    pub fn is_cold(&self) -> bool {
        self.jvm.is_none()
    }

    /// Starts a node with these settings beside those that run, and does not wait for it.
    pub fn start(&mut self, properties: &BTreeMap<String, String>) {
        self.call_or_start(&json!({"call": "start", "properties": properties}));
    }

    /// Sets or removes the Java option that names a JAAS file, for the next nodes.
    pub fn set_jaas_file(&mut self, path: Option<&Path>) {
        self.call_or_start(&json!({"call": "jaas", "path": path}));
    }

    /// Sets or removes a system property, for the next nodes.
    pub fn set_property(&mut self, name: &str, value: Option<&str>) {
        self.call_or_start(&json!({"call": "property", "name": name, "value": value}));
    }

    /// Sends a call, starting the JVM if necessary. Panics if the JVM does not answer.
    fn call_or_start(&mut self, call: &Value) {
        let jvm = self.jvm.get_or_insert_with(|| {
            let directory = self.log.parent().expect("the log lies in a directory");
            let command;
            (command, self.archive) = match self.user {
                None => {
                    java::archived_program(self.release, &self.log.with_extension("jsa"), "Host")
                }
                Some(user) => (
                    java::program_as_user(self.release, directory, "Host", user),
                    None,
                ),
            };
            JsonProcess::start(command, &self.log)
        });
        let answer = jvm.call(call);
        assert!(answer.is_some(), "the host has ended:\n{}", self.log());
    }

    /// Returns the startup phase of the nodes.
    pub fn phase(&mut self) -> Phase {
        match self.call("phase").as_ref().and_then(Value::as_str) {
            Some("starting") => Phase::Starting,
            Some("ready") => Phase::Ready,
            _ => Phase::Ended,
        }
    }

    /// Shuts the nodes down as SIGTERM does, and empties the log. Nodes that take too long are
    /// killed. Returns whether the shutdown was complete.
    pub fn stop(&mut self) -> bool {
        let has_run = self.phase() == Phase::Ready;
        let complete = self.call("stop") == Some(json!(true));
        if !complete {
            self.jvm = None;
        } else if let Some(archive) = self.archive.take_if(|_| has_run) {
            self.save_class_archive(&archive);
        }
        fs::write(&self.log, "").expect("the log is emptied");
        complete
    }

    /// Ends the nodes at once as SIGKILL does, and empties the log.
    pub fn kill(&mut self) {
        self.jvm = None;
        self.stop();
    }

    /// Returns the log, up to where the process of a node would have exited.
    pub fn log(&self) -> String {
        let bytes = fs::read(&self.log).unwrap_or_default();
        let log = String::from_utf8_lossy(&bytes);
        log.split(EXIT_LINE).next().unwrap_or_default().to_owned()
    }

    /// Ends the JVM, which then writes the archive. Without an archive, starts are only slower.
    fn save_class_archive(&mut self, archive: &Path) {
        let temporary =
            tempfile::NamedTempFile::new_in(self.release.jars()).expect("a file is made");
        let is_written = self.jvm.take().is_some_and(JsonProcess::finish);
        if is_written && fs::copy(self.log.with_extension("jsa"), &temporary).is_ok() {
            temporary.persist(archive).expect("the archive is renamed");
        }
    }

    fn call(&mut self, call: &str) -> Option<Value> {
        self.jvm.as_mut()?.call(&json!({"call": call}))
    }
}
