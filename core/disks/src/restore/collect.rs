//! `restore collect`: adds a survivor's report and metadata log to the kit.
//!
//! This step only reads the log directories, and takes no lock. It checks that the node is stopped
//! before and after the scan, and records a fingerprint so that `apply` detects any later start.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::FsError;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{
    METADATA_PARTITION, QUORUM_STATE, is_snapshot_or_segment,
};
use krabka_format_formatter::internal::shown::{Shown, counted};
use krabka_format_formatter::meta_properties::FILE_NAME;
use krabka_format_formatter::{Code, Note};

use super::answer::{Answer, restore_command};
use super::checksums::checksum_file;
use super::directories::LogDirectories;
use super::error::KitError;
use super::schema::NodeReport;
use super::store::Kit;
use super::{Node, files, format_nodes, scan};
use crate::remedy::LogFile;
use crate::repair::{Folder, Machine};

pub(super) fn run(
    path: &str,
    node: &Node,
    is_quick: bool,
    machine: &mut Machine<'_>,
    answer: &mut Answer,
) -> Result<(), KitError> {
    // Reject an unusable kit now, because the scan may take hours.
    Kit::find(path, machine)?;
    let directories = LogDirectories::open(files(machine), &node.paths, path)?;
    directories.require_stopped()?;
    // A restored log has a raised epoch, so it would be chosen over the originals, including that
    // of a survivor which the earlier plan overlooked.
    if let Some(pending) = directories.pending()? {
        return Err(KitError::Pending {
            plan: pending.log.plan,
            node_id: pending.log.node_id,
        });
    }
    let mut report = new_report(&directories, node)?;
    if !node.has_explicit_metadata_dir {
        directories.require_evident_metadata_dir()?;
    }
    report.is_quick = is_quick;
    answer.node_id = Some(report.node_id);
    let has_quorum_state = scan::scan_replicas(&directories, &mut report, machine)?;
    let is_formatted = report
        .fingerprint
        .directories
        .first()
        .is_some_and(Option::is_some);
    let metadata_dir = directories.metadata_dir().filter(|_| is_formatted);
    if let Some(metadata_dir) = metadata_dir {
        report.files = log_files(metadata_dir, has_quorum_state)?;
    }
    directories.require_stopped()?;
    let kit = match Kit::find(path, machine)? {
        Some(kit) => kit,
        None => Kit::create(path, machine)?,
    };
    kit.add_report(&report, metadata_dir)?;
    answer.add_summary(summary(&report));
    answer.notes = report.notes;
    answer.add_summary(format!(
        "The kit has {}. Keep it private: a metadata log contains credentials.",
        format_nodes(kit.survivors()?.into_keys())
    ));
    let text = "Keep all nodes stopped. Collect every node that still has a disk, into this kit \
                or into one that you then copy over it. Then plan:";
    answer.add_next_step(text, restore_command("plan", path));
    Ok(())
}

/// Identifies the node and fingerprints its disks. The fingerprint precedes the scan, so that
/// `apply` also detects a node that ran during the scan.
fn new_report(directories: &LogDirectories<'_>, node: &Node) -> Result<NodeReport, KitError> {
    let mut empty_paths = Vec::new();
    for directory in directories
        .all
        .iter()
        .filter(|directory| directory.meta_properties.is_none())
    {
        let path = Shown(&directory.path);
        if directory.first_data_entry()?.is_some() {
            return Err(KitError::Unfit(format!(
                "{path} has entries, but no readable {FILE_NAME}"
            )));
        }
        empty_paths.push(path);
    }
    let meta_properties = directories
        .all
        .iter()
        .find_map(|directory| directory.meta_properties.as_ref());
    let has_data = directories.first_data_entry()?.is_some();
    let Some(meta_properties) = meta_properties.filter(|_| has_data) else {
        return Err(KitError::NothingToCollect);
    };
    let node_id = node.id.unwrap_or(meta_properties.node_id());
    directories.require_node(node_id)?;
    let lost_disk = |path| {
        let text = format!(
            "on node {node_id}, {path} is empty, and counts as a lost disk. Check the mount."
        );
        Note::new(Code::DiskMissing, text)
    };
    Ok(NodeReport {
        node_id,
        cluster_id: meta_properties.cluster_id_text().into(),
        fingerprint: directories.fingerprint()?,
        notes: empty_paths.into_iter().map(lost_disk).collect(),
        is_unprivileged: directories.is_unprivileged(),
        ..NodeReport::default()
    })
}

/// Lists the files to copy into the kit. Files that Kafka rebuilds are omitted, so that damage to
/// them does not disqualify the log.
fn log_files(metadata_dir: &Folder, has_quorum_state: bool) -> Result<Vec<LogFile>, FsError> {
    let mut paths = Vec::from([String::from(FILE_NAME)]);
    if metadata_dir.kind(METADATA_PARTITION)?.is_some() {
        for entry in metadata_dir.enter(METADATA_PARTITION)?.list()? {
            let name = &entry.name;
            let has_records = is_snapshot_or_segment(name);
            if has_records || name == QUORUM_STATE && has_quorum_state {
                paths.push(join(METADATA_PARTITION, name));
            }
        }
    }
    let checksum = |path: &String| {
        let mut file = metadata_dir.open_below(&path.split('/').collect::<Vec<_>>())?;
        checksum_file(path, file.as_mut(), u64::MAX).map_err(metadata_dir.at(path))
    };
    paths.iter().map(checksum).collect()
}

fn summary(report: &NodeReport) -> String {
    let topics = report.holdings.topics.iter();
    let replicas = counted(
        topics.map(|topic| topic.replicas.len()).sum::<usize>(),
        "replica",
        "replicas",
    );
    let damaged = report
        .details
        .values()
        .filter(|details| details.damage.is_some())
        .count();
    let coverage = if report.is_quick {
        "Only the end of each log was read"
    } else {
        "Every batch was read"
    };
    format!(
        "Collected node {}, with {replicas}. {coverage}. Replicas with corrupt or missing \
         records: {damaged}.",
        report.node_id
    )
}
