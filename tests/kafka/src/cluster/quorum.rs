//! Runs `kafka-metadata-quorum describe`, and parses its output.

use std::collections::BTreeMap;
use std::path::Path;

use super::tool;
use crate::release::Release;

/// One replica of the metadata log, from a line of `describe --replication`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replica {
    /// `NodeId`.
    pub node: u32,
    /// `DirectoryId`, as it is printed.
    pub directory_id: String,
    /// `LogEndOffset` and `Lag`.
    pub progress: [i64; 2],
    /// `Status`: `Leader`, `Follower` or `Observer`.
    pub status: String,
}

/// Returns the replicas that `describe --replication` prints, sorted by node id. `controllers` has
/// the host and port of each controller to ask. Returns none while no leader answers.
pub fn replication_if_any(
    release: Release,
    directory: &Path,
    controllers: &[String],
) -> Vec<Replica> {
    let output = describe(release, directory, controllers, "--replication");
    replicas(if output.code == Some(0) {
        &output.stdout
    } else {
        ""
    })
}

/// Parses the output of `describe --replication`, and sorts it by node id.
pub fn replicas(table: &str) -> Vec<Replica> {
    let mut replicas: Vec<Replica> = table.lines().skip(1).map(replica).collect();
    replicas.sort_by_key(|replica| replica.node);
    replicas
}

/// Returns the values that `describe --status` prints, by their names, such as
/// `LeaderEpoch`. Returns `None` if no leader answers.
pub fn status(
    release: Release,
    directory: &Path,
    controllers: &[String],
) -> Option<BTreeMap<String, String>> {
    let output = describe(release, directory, controllers, "--status");
    let pair = |line: &str| {
        let (name, value) = line.split_once(':')?;
        Some((name.to_owned(), value.trim().to_owned()))
    };
    let pairs = output.stdout.lines().filter_map(pair).collect();
    (output.code == Some(0)).then_some(pairs)
}

fn describe(
    release: Release,
    directory: &Path,
    controllers: &[String],
    what: &str,
) -> tool::Output {
    let controllers = controllers.join(",");
    let arguments = ["--bootstrap-controller", &controllers, "describe", what];
    tool::run(release, directory, tool::METADATA_QUORUM, &arguments)
}

// NodeId DirectoryId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status
#[track_caller]
fn replica(line: &str) -> Replica {
    let fields: Vec<&str> = line.split_whitespace().collect();
    let [node, directory_id, end, lag, .., status] = fields[..] else {
        panic!("not a line of a replica: {line:?}");
    };
    Replica {
        node: node.parse().expect("a node id is a number"),
        directory_id: directory_id.to_owned(),
        progress: [end, lag].map(|text| text.parse().expect("a number")),
        status: status.to_owned(),
    }
}
