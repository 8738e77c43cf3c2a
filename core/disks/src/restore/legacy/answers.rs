//! The answers of the survivors, from the directory of `--reports`.

use alloc::collections::BTreeMap;
use alloc::collections::btree_map::Entry;
use alloc::string::ToString as _;

use krabka_format_formatter::filesystem::{
    EntryKind, ErrorKind, Fault, Filesystem, Operation, join,
};

use super::Restore;
use crate::cluster::report::Report;
use crate::metadata_log::order::list_at_most;
use crate::node::{Holdings, Replica};
use crate::quorum::report_file::{self, ReportFileError};
use crate::restore::new_log::error::RestoreRefusal;

/// The maximum number of entries in the directory.
const MAX_ENTRIES: usize = 1000;

/// Returns whether a restore reads a file with this name, in the directory of the answers.
#[doc(hidden)]
pub fn is_answer(name: &str) -> bool {
    name.strip_suffix(".json").is_some()
}

/// Returns the holdings of the surviving brokers. The directory may have other answers too, such as
/// the plan, or those of restored nodes. The id of the plan shows whether all are there.
pub(super) fn read(
    restore: &Restore,
    source: &Replica,
    filesystem: &dyn Filesystem,
) -> Result<BTreeMap<i32, Holdings>, RestoreRefusal> {
    let mut answers = BTreeMap::new();
    let Some(path) = &restore.reports else {
        return Ok(answers);
    };
    let unread = |fault: Fault| RestoreRefusal::ReportsUnread(fault.at(path));
    let opened = filesystem.open(path).map_err(unread)?;
    if !opened.missing.is_empty() {
        return Err(unread(Fault::new(Operation::Open, ErrorKind::NotFound)));
    }
    let directory = opened.directory.as_ref();
    for entry in list_at_most(directory, MAX_ENTRIES).map_err(unread)? {
        if !is_answer(&entry.name) || entry.kind == EntryKind::Directory {
            continue;
        }
        let path = join(path, &entry.name);
        let open = || {
            let file = directory.open_file(&entry.name);
            file.map_err(|fault| RestoreRefusal::ReportsUnread(fault.at(&path)))
        };
        let read = match report_file::read_unmodified(open()?.as_mut()) {
            Some(report) => Ok(report),
            None => report_file::read_without_assignments(open()?.as_mut(), &path),
        };
        let report = match read {
            Ok(report) => report,
            Err(ReportFileError::NoFacts | ReportFileError::NotQuorumOutput) => continue,
            Err(why) => {
                let why = why.to_string();
                return Err(RestoreRefusal::AnswerUnusable { path, why });
            }
        };
        let Some(node_id) = survivor_of(&report, restore, source) else {
            continue;
        };
        let Some(mut partitions) = report.partitions else {
            continue;
        };
        partitions.holdings.shrink_to_fit();
        match answers.entry(node_id) {
            Entry::Vacant(place) => _ = place.insert(partitions.holdings),
            Entry::Occupied(other) if *other.get() == partitions.holdings => {}
            Entry::Occupied(_) => return Err(RestoreRefusal::AnswersDiffer { node_id, path }),
        }
    }
    Ok(answers)
}

/// Returns the id of the node that has answered, if the command has it as a survivor in that state.
fn survivor_of(report: &Report, restore: &Restore, source: &Replica) -> Option<i32> {
    let (owner, end) = (report.summary.owner.as_ref()?, report.summary.end);
    let mut survivors = restore.survivors.iter();
    let is_named = survivors.any(|node| node.node_id == owner.node_id && node.end == end);
    (is_named && source.cluster_id() == Some(&owner.cluster_id)).then_some(owner.node_id)
}
