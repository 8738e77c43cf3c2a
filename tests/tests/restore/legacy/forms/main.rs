//! `--restore-from` on the disks of three combined nodes, after a kill. Node 1 survives, and its
//! metadata log directory `n1/d1` is the source. `../crashes.rs` has the crashes.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod refused;
mod restored;
mod same_output;

use std::process::ExitCode;

use krabka_format_tests::forms::{Form, Invocation, Run};
use krabka_format_tests::schema::assert_valid;
use krabka_format_tests::suite::{Context, Suite};
use krabka_format_tests::used_disks::killed_cluster;
use serde_json::Value;

/// The flags that are the same for each node.
const FLAGS: &str = "--kafka-layout --restore-from n1/d1 --lost-nodes 2,3 --initial-controllers \
    1@c1:9093:4znU-ou9Taa06bmEJxsjnw,2@c2:9093:ERITFBUWFxgZGhscHR4fIA,3@c3:9093:AQIDBAUGBwgJCgsMDQ4PEA";

/// The first file that is copied after the snapshot.
const FIRST_SEGMENT: &str = "00000000000000000308.log";

fn main() -> ExitCode {
    let suite = Suite::sampled_in(&Form::THIRD_PARTY);
    restored::cases(refused::cases(same_output::cases(suite))).run()
}

fn unpack_cluster(context: &Context) {
    killed_cluster(context.dir());
}

/// Returns the command line that restores node 2.
fn for_node_2(more: &str) -> String {
    format!("{FLAGS} --node-id 2 --log-dir new/d1,new/d2 {more}")
}

fn command(context: &Context, line: &str) -> Invocation {
    let words: Vec<&str> = line.split_whitespace().chain(["--codes"]).collect();
    context.invocation(&words).preopened(context.dir(), ".")
}

#[track_caller]
fn report(run: &Run) -> Value {
    let report = serde_json::from_str(&run.stdout).unwrap_or_else(|_| panic!("{run}"));
    assert_valid("report", &report);
    report
}
