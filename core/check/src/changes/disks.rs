//! Creates the disks of an old node: its format, and the traces of a first start.
//!
//! The metadata log has the cluster's voters and feature levels. No partition is invented.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::features::Feature;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::filesystem::{components, join};
use krabka_format_formatter::internal::layout::{
    HIGH_WATERMARKS, METADATA_PARTITION, QUORUM_STATE, RECOVERY_POINTS,
};
use krabka_format_formatter::internal::records::kafka::{Timestamps, zero_checkpoint};
use krabka_format_formatter::internal::records::{ControlRecord, VoterEndpoint, VoterRecord};
use krabka_format_formatter::memory::MemoryFilesystem;
use krabka_format_formatter::records::{FeatureLevel, MetadataRecord};
use serde_json::json;

use super::format;
use super::founded::FoundedCluster;
use super::version::Node;

/// The log has one snapshot, which ends at offset 1 of epoch 1, and an empty segment after it.
const SNAPSHOT: &str = "00000000000000000001-0000000001.checkpoint";
const SEGMENT: &str = "00000000000000000001.log";

/// A checkpoint file without partitions.
const EMPTY_CHECKPOINT: &str = "0\n0\n";

/// Returns `None` if the node's format fails.
pub(super) fn after_first_start(
    node: &Node,
    cluster: &FoundedCluster<'_>,
) -> Option<MemoryFilesystem> {
    let disks = MemoryFilesystem::new();
    let request = format::request(node, cluster.cluster_id, false)?;
    let plan = format::run(&request, None, &disks, node.index.checked_mul(2)?).ok()?;
    let metadata = node.directories.first()?;
    let mut planned = plan.directories.iter();
    let own = planned.find(|it| components(&it.path) == components(&metadata.path))?;
    let log = join(&metadata.path, METADATA_PARTITION);
    let mut files = Vec::from([
        (
            join(&log, SNAPSHOT),
            snapshot(node.id, own.directory_id.0, cluster)?,
        ),
        (join(&log, SEGMENT), Vec::new()),
        (join(&log, QUORUM_STATE), quorum_state(cluster).into()),
    ]);
    for directory in node.used_directories().filter(|it| it.may_hold_partitions) {
        let names = [HIGH_WATERMARKS, RECOVERY_POINTS];
        files.extend(names.map(|name| (join(&directory.path, name), EMPTY_CHECKPOINT.into())));
    }
    for (path, bytes) in files {
        disks.add_file(&path, bytes, 0o644).ok()?;
    }
    Some(disks)
}

fn snapshot(node_id: i32, directory_id: Uuid, cluster: &FoundedCluster<'_>) -> Option<Vec<u8>> {
    let voter = |(id, endpoints): (&i32, &Vec<VoterEndpoint>)| VoterRecord {
        voter_id: *id,
        // No rule reads the directory id of another node.
        directory_id: if *id == node_id {
            directory_id
        } else {
            Uuid::from_bytes([0x7f; 16])
        },
        endpoints: endpoints.clone(),
        kraft_version_min: 0,
        kraft_version_max: 1,
    };
    let mut control = Vec::new();
    if cluster.is_dynamic && !cluster.voters.is_empty() {
        let voters = cluster.voters.iter().map(voter).collect();
        control.extend([
            ControlRecord::KRaftVersion { level: 1 },
            ControlRecord::KRaftVoters { voters },
        ]);
    }
    let levels = cluster.levels.kafka_order().map(|(feature, level)| {
        MetadataRecord::FeatureLevel(FeatureLevel {
            name: feature.name().into(),
            level,
        })
    });
    let version = cluster.levels.level(Feature::MetadataVersion);
    zero_checkpoint(
        Timestamps::all(0),
        &control,
        &Vec::from_iter(levels),
        version,
    )
    .ok()
}

/// Returns the last election, in the version of the file that the kind of quorum has.
fn quorum_state(cluster: &FoundedCluster<'_>) -> String {
    let leader = cluster.voters.keys().next().copied().unwrap_or(-1);
    let state = if cluster.is_dynamic {
        json!({
            "leaderId": leader, "leaderEpoch": 1, "votedId": -1,
            "votedDirectoryId": format!("{}", Uuid::ZERO), "data_version": 1,
        })
    } else {
        let voters: Vec<_> = cluster
            .voters
            .keys()
            .map(|id| json!({"voterId": id}))
            .collect();
        json!({
            "clusterId": "", "leaderId": leader, "leaderEpoch": 1, "votedId": -1,
            "appliedOffset": 0, "currentVoters": voters, "data_version": 0,
        })
    };
    format!("{state}")
}

/// Copies a directory with all that is in it.
pub(super) fn copy(
    from: &MemoryFilesystem,
    source: &str,
    to: &MemoryFilesystem,
    target: &str,
) -> Option<()> {
    let source = components(source);
    for entry in from.entries() {
        let names = components(&entry.path);
        let Some(rest) = names.strip_prefix(&*source) else {
            continue;
        };
        let path = join(target, &rest.join("/"));
        match entry.bytes {
            Some(bytes) => to.add_file(&path, bytes, entry.mode).ok()?,
            None => to.add_directory(&path).ok()?,
        }
    }
    Some(())
}
