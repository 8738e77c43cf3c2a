//! Calls Kafka's own clients.

use std::fmt;
use std::path::Path;

use serde_json::{Value, json};

use super::java;
use super::json_process::JsonProcess;
use crate::release::Release;

/// A JVM that runs `java/Client.java`, which calls Kafka's clients. The JVM
/// ends when this value is dropped.
#[derive(Debug)]
pub struct Client(JsonProcess);

/// An error that a client of Kafka raised.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientError {
    /// The name of the error's class, without the package.
    pub error: String,
    /// The message.
    pub message: String,
}

impl Client {
    /// Starts the JVM. Its log is in `directory`.
    pub fn start(release: Release, directory: &Path) -> Self {
        Self::start_program(release, directory, "Client")
    }

    /// Starts another program of `tests/kafka/java` that uses the same JSON protocol.
    pub fn start_program(release: Release, directory: &Path, program: &str) -> Self {
        let command = java::program(release, directory, program);
        Self(JsonProcess::start(command, &directory.join("client.log")))
    }

    /// Sends the request `call` with these JSON members. Kafka's client gets the configuration
    /// `config`.
    ///
    /// # Errors
    /// If Kafka's client raised an error.
    #[track_caller]
    pub fn call(
        &mut self,
        config: &Value,
        call: &str,
        members: Value,
    ) -> Result<Value, ClientError> {
        let mut request = members;
        request["call"] = json!(call);
        request["config"] = config.clone();
        let answer = self.0.call(&request);
        let answer = answer.unwrap_or_else(|| panic!("no answer to {request}"));
        let text = |member: &str| answer[member].as_str().unwrap_or_default().to_owned();
        match answer.get("error") {
            None => Ok(answer["value"].clone()),
            Some(_) => Err(ClientError {
                error: text("error"),
                message: text("message"),
            }),
        }
    }

    /// Makes a call that must succeed, and returns its value.
    #[track_caller]
    pub fn succeed(&mut self, config: &Value, call: &str, members: Value) -> Value {
        let members_json = members.to_string();
        self.call(config, call, members)
            .unwrap_or_else(|error| panic!("{call} {members_json}: {error}"))
    }
}

impl fmt::Display for ClientError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.error, self.message)
    }
}
