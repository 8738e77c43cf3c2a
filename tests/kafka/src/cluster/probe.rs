//! Sends single requests to one broker without retries, so that a test sees its exact errors.

use std::path::Path;

use serde_json::{Value, json};

use super::java;
use super::json_process::JsonProcess;
use crate::release::Release;

/// A topic, and the number of one of its partitions.
pub type Partition = (&'static str, u32);

/// A JVM that runs `java/Probe.java`. Unlike a [`Client`](super::Client), it asks only one broker,
/// and never tries again. The JVM ends when this value is dropped.
#[derive(Debug)]
pub struct Probe(JsonProcess);

impl Probe {
    /// Starts the JVM. Its log is in `directory`.
    pub fn start(directory: &Path) -> Self {
        let command = java::program(Release::V4_3_1, directory, "Probe");
        Self(JsonProcess::start(command, &directory.join("probe.log")))
    }

    /// Reads a partition from its earliest offset. Returns the values, and the name of the error
    /// that ended the reading.
    pub fn read(&mut self, port: u16, partition: Partition) -> (Vec<String>, Option<String>) {
        self.call(port, partition, json!({}))
    }

    /// Does what [`read`](Self::read) does with `read_committed`, and returns the records' offsets.
    pub fn read_committed(
        &mut self,
        port: u16,
        partition: Partition,
    ) -> (Vec<String>, Option<String>) {
        self.call(port, partition, json!({"committed": true}))
    }

    /// Writes a record with `value` as its key and value. Returns the name of the error, if any.
    pub fn write(&mut self, port: u16, partition: Partition, value: &str) -> Option<String> {
        self.call(port, partition, json!({"write": value})).1
    }

    /// Returns whether the broker's controller has the topic, and so would refuse to create it.
    pub fn controller_has(&mut self, port: u16, partition: Partition) -> bool {
        let (_, error) = self.call(port, partition, json!({"create": true}));
        error.as_deref() == Some("TopicExistsException")
    }

    fn call(
        &mut self,
        port: u16,
        (topic, partition): Partition,
        mut request: Value,
    ) -> (Vec<String>, Option<String>) {
        request["port"] = json!(port);
        request["topic"] = json!(topic);
        request["partition"] = json!(partition);
        let mut answer = self.0.call(&request).expect("the probe runs");
        let values = serde_json::from_value(answer["values"].take()).expect("values are texts");
        (values, answer["error"].as_str().map(str::to_owned))
    }
}
