//! Runs `kafka-dump-log --cluster-metadata-decoder`, and parses its output.

use std::path::Path;

use serde_json::Value;

use super::tool;
use crate::release::Release;

/// Returns the metadata records of a log or a snapshot. Each record is an
/// object with `type`, `version` and `data`. The tool runs in `directory`.
#[track_caller]
pub fn records(release: Release, directory: &Path, file: &str) -> Vec<Value> {
    let payload = |line: &str| {
        let (_, payload) = line.split_once(" payload: ")?;
        let record = serde_json::from_str(payload);
        Some(record.unwrap_or_else(|error| panic!("not a record: {error} in {payload}")))
    };
    let text = text(release, directory, file);
    text.lines().filter_map(payload).collect()
}

/// Returns the whole output for `file`.
#[track_caller]
pub fn text(release: Release, directory: &Path, file: &str) -> String {
    let arguments = ["--cluster-metadata-decoder", "--files", file];
    tool::succeed(release, directory, tool::DUMP_LOG, &arguments)
}
