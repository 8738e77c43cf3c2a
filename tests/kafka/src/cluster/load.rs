//! Generates a continuous workload on a broker.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::{Value, json};

use super::java;
use super::json_process::JsonProcess;
use super::wait::until;
use crate::release::Release;

/// A JVM that runs `java/Load.java`, and so keeps broker 1 busy until this value is dropped.
#[derive(Debug)]
pub struct Load(JsonProcess);

impl Load {
    /// Starts the work on the broker at `port`, whose log directories are `log_dirs`. The JVM's
    /// log is in `directory`.
    pub fn start(directory: &Path, port: u16, log_dirs: &[&str]) -> Self {
        let command = java::program(Release::V4_3_1, directory, "Load");
        let mut load = Self(JsonProcess::start(command, &directory.join("load.log")));
        load.rounds(&json!({"address": format!("127.0.0.1:{port}"), "directories": log_dirs}));
        load
    }

    /// Waits until each kind of work was done `min_rounds` more times.
    #[track_caller]
    pub fn wait_for(&mut self, min_rounds: u32) {
        let mut sums: BTreeMap<String, u32> = BTreeMap::new();
        for awaited in self.rounds(&json!({})).into_keys() {
            until(&format!("the work `{awaited}`"), || {
                for (kind, rounds) in self.rounds(&json!({})) {
                    *sums.entry(kind).or_default() += rounds;
                }
                (sums[&awaited] >= min_rounds).then_some(())
            });
        }
    }

    /// Sends a call, and returns the rounds of each kind of work since the previous call.
    fn rounds(&mut self, call: &Value) -> BTreeMap<String, u32> {
        let answer = self.0.call(call).expect("the load runs");
        serde_json::from_value(answer).expect("the answer has numbers")
    }
}
