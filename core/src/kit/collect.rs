//! `restore collect`: adds the report and the metadata log of a survivor to the kit.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::answer::{Answer, command};
use super::checksums::describe;
use super::directories::Directories;
use super::error::KitError;
use super::schema::Report;
use super::store::Kit;
use super::{Node, files, nodes, scan};
use crate::Code;
use crate::filesystem::{FsError, join};
use crate::format::Remark;
use crate::layout::{METADATA_PARTITION, QUORUM_STATE, is_snapshot_or_segment};
use crate::meta_properties::FILE_NAME;
use crate::remedy::LogFile;
use crate::repair::{Folder, Machine};
use crate::shown::{Shown, counted};

pub(super) fn run(
    path: &str,
    node: &Node,
    is_quick: bool,
    machine: &mut Machine<'_>,
    answer: &mut Answer,
) -> Result<(), KitError> {
    // Reading may take hours, so a wrong kit is refused first.
    Kit::find(path, machine)?;
    let directories = Directories::open(files(machine), &node.paths, path)?;
    directories.require_stopped()?;
    // Such a log would outrank every true one, also that of a survivor which its plan has overlooked.
    if let Some(pending) = directories.pending()? {
        return Err(KitError::Pending {
            plan: pending.log.plan,
            node_id: pending.log.node_id,
        });
    }
    let mut report = begin(&directories, node)?;
    report.is_quick = is_quick;
    answer.node_id = Some(report.node_id);
    let has_election = scan::read(&directories, &mut report, machine)?;
    let is_formatted = report
        .stamp
        .directories
        .first()
        .is_some_and(Option::is_some);
    let home = directories.home().filter(|_| is_formatted);
    if let Some(home) = home {
        report.files = log_files(home, has_election)?;
    }
    directories.require_stopped()?;
    let kit = Kit::find(path, machine)?.map_or_else(|| Kit::create(path, machine), Ok)?;
    kit.add_report(&report, home)?;
    answer.say(summary(&report));
    answer.notes = report.notes;
    answer.say(format!(
        "The kit has {}. Keep it private: a metadata log holds keys.",
        nodes(kit.survivors()?.into_keys())
    ));
    let text = "Keep all nodes stopped. Collect each node that has a disk left, into this kit or \
                one that you copy over it. Then plan:";
    answer.then(text, command("plan", path));
    Ok(())
}

/// The stamp comes before all reading, so that `apply` notices a node that has run meanwhile.
fn begin(directories: &Directories<'_>, node: &Node) -> Result<Report, KitError> {
    let mut empty = Vec::new();
    for directory in directories.all.iter().filter(|it| it.marker.is_none()) {
        let path = Shown(&directory.path);
        if directory.content()?.is_some() {
            return Err(KitError::Unfit(format!(
                "{path} has entries, but no readable {FILE_NAME}"
            )));
        }
        empty.push(path);
    }
    let marker = directories.all.iter().find_map(|it| it.marker.as_ref());
    let (Some(marker), Some(_)) = (marker, directories.content()?) else {
        return Err(KitError::NothingToCollect);
    };
    let node_id = node.id.unwrap_or(marker.node_id());
    directories.require_node(node_id)?;
    let remark = |path| {
        let text = format!(
            "on node {node_id}, {path} is empty, and counts as a lost disk. Check the mount."
        );
        Remark::new(Code::DiskMissing, text)
    };
    Ok(Report {
        node_id,
        cluster_id: marker.cluster_id_text().into(),
        stamp: directories.stamp()?,
        notes: empty.into_iter().map(remark).collect(),
        ..Report::default()
    })
}

/// Leaves out the files that Kafka builds anew, so that their damage costs no log.
fn log_files(home: &Folder, has_election: bool) -> Result<Vec<LogFile>, FsError> {
    let mut paths = Vec::from([String::from(FILE_NAME)]);
    if home.kind(METADATA_PARTITION)?.is_some() {
        for entry in home.enter(METADATA_PARTITION)?.list()? {
            let name = &entry.name;
            let has_records = is_snapshot_or_segment(name);
            if has_records || name == QUORUM_STATE && has_election {
                paths.push(join(METADATA_PARTITION, name));
            }
        }
    }
    let described = |path: &String| {
        let mut file = home.open_below(&path.split('/').collect::<Vec<_>>())?;
        describe(path, file.as_mut(), u64::MAX).map_err(home.at(path))
    };
    paths.iter().map(described).collect()
}

fn summary(report: &Report) -> String {
    let topics = report.holdings.topics.iter();
    let replicas = counted(
        topics.map(|it| it.replicas.len()).sum::<usize>(),
        "replica",
        "replicas",
    );
    let damaged = report
        .details
        .values()
        .filter(|it| it.flaw.is_some())
        .count();
    let read = if report.is_quick {
        "Only their ends were read"
    } else {
        "Every batch was read"
    };
    format!(
        "Collected node {}, with {replicas}. {read}, and {damaged} showed damage or a loss.",
        report.node_id
    )
}
