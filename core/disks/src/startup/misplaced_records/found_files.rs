//! Collects the files with records that the node does not serve, grouped by the log they belong to.
//!
//! Files are recognised by content, because a misplaced segment may have any name. An unreadable
//! file is recorded rather than skipped, because it may hold records (INV-11).

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::layout::{ASIDE, is_aside};

use super::logs::{LiveLogs, LogName, METADATA};
use super::owner::Owner;
use crate::node::names::{
    find_snapshot_name, is_auxiliary, is_kafka_file_name, is_leftover, parse_offset_name,
    trim_before_offset,
};
use crate::node::search::{Content, FoundDirectory, NotRead, SearchDepth, Tree};

/// A misplaced segment or snapshot.
#[derive(Debug, Clone)]
pub(super) struct FoundFile<'a> {
    pub(super) file: Target,
    pub(super) directory: &'a FoundDirectory,
    pub(super) content: Content,
    /// The offset in the file name.
    pub(super) named_offset: Option<i64>,
    /// True if the file is in a copy of a log's directory that is not in service.
    pub(super) is_in_copy: bool,
}

impl FoundFile<'_> {
    /// Returns the entry that a finding names.
    pub(super) const fn reported_entry(&self) -> &Target {
        if self.is_in_copy {
            &self.directory.target
        } else {
            &self.file
        }
    }

    pub(super) fn is_aside(&self) -> bool {
        is_aside(self.file.first_component())
    }
}

#[derive(Default)]
pub(super) struct FoundFiles<'a, 'b> {
    pub(super) by_log: BTreeMap<LogName<'a>, Vec<FoundFile<'b>>>,
    pub(super) unowned: Vec<FoundFile<'b>>,
    /// Only used to collect the entries that could not be read.
    pub(super) unreadable: Tree,
}

impl<'a, 'b> FoundFiles<'a, 'b> {
    pub(super) fn add(&mut self, logs: &LiveLogs<'a>, directory: &'b FoundDirectory) {
        let owner = match logs.owner_of_directory(directory) {
            Ok(Owner::Deleted | Owner::OtherNodes) => return,
            Ok(owner) => owner,
            Err(reason) => return self.unreadable.add_unread(directory.target.clone(), reason),
        };
        let served = logs.served_by(&directory.target);
        // Files with Kafka's own names are only examined if their log is missing records.
        let is_suspect = served.is_some_and(|log| logs.is_missing_records(log));
        for name in directory.files.iter().filter(|name| !is_auxiliary(name)) {
            let is_in_place = is_leftover(name) || served.is_some() && is_kafka_file_name(name);
            // A repair's staged and undone files only duplicate their sources.
            let is_repair_leftover = is_aside(directory.target.first_component())
                && ["partial-", "undone-"]
                    .iter()
                    .any(|prefix| name.starts_with(prefix));
            if is_in_place && !is_suspect || is_repair_leftover {
                continue;
            }
            let found_file = FoundFile {
                file: directory.target.child(name),
                directory,
                content: Content::Other,
                named_offset: trim_before_offset(name)
                    .and_then(parse_offset_name)
                    .map(|parsed| parsed.offset),
                is_in_copy: served.is_none()
                    && (owner != Owner::Unknown || directory.topic_id.is_some()),
            };
            if let Err(reason) = self.add_file(logs, owner, found_file, is_in_place) {
                self.unreadable
                    .add_unread(directory.target.child(name), reason);
            }
        }
    }

    fn add_file(
        &mut self,
        logs: &LiveLogs<'a>,
        mut owner: Owner<'a>,
        mut found_file: FoundFile<'b>,
        has_standard_name: bool,
    ) -> Result<(), NotRead> {
        let name = found_file.file.name();
        let is_segment = found_file.named_offset.is_some() && name.contains(".log");
        let look = if is_segment {
            SearchDepth::Full
        } else {
            SearchDepth::Quick
        };
        found_file.content = logs.search.content(&found_file.file, look)?;
        if has_standard_name && !is_misplaced(logs, owner, &found_file) {
            return Ok(());
        }
        match found_file.content {
            // An empty segment matters, because its name records where the log ends.
            Content::Empty if is_segment && found_file.named_offset > Some(0) => {}
            Content::Snapshot
                if find_snapshot_name(name).is_some() && owner == Owner::Log(METADATA) => {}
            Content::Batches(_) if find_snapshot_name(name).is_some() => return Ok(()),
            Content::Batches(first) if owner == Owner::Unknown => {
                if found_file.directory.topic_id.is_none() {
                    owner = logs.owner_by_name(&found_file.file);
                }
                if owner == Owner::Unknown {
                    owner = logs.owner_of_file(&found_file.file, first)?;
                }
                found_file.is_in_copy &= owner == Owner::Unknown;
            }
            Content::Batches(_) => {}
            Content::Empty | Content::Snapshot | Content::Other => return Ok(()),
        }
        // Entries in the aside folder have already passed INV-11. Compaction or topic deletion may
        // have outdated them since, so they are reconsidered only if records are missing.
        let is_settled = found_file.file.first_component() == ASIDE
            && match owner {
                Owner::Log(log) => !logs.is_missing_records(log),
                Owner::Deleted | Owner::OtherNodes | Owner::Unknown => !logs.has_losses(),
            };
        match (owner, found_file.content) {
            _ if is_settled => {}
            (Owner::Log(log), _) => self.by_log.entry(log).or_default().push(found_file),
            (Owner::Unknown, Content::Batches(_)) => self.unowned.push(found_file),
            _ => {}
        }
        Ok(())
    }
}

/// Returns whether a file with one of Kafka's own names is misplaced in a log that lacks records.
fn is_misplaced(logs: &LiveLogs<'_>, owner: Owner<'_>, found_file: &FoundFile<'_>) -> bool {
    let Owner::Log(log) = owner else {
        return false;
    };
    let Content::Batches(first) = found_file.content else {
        return false;
    };
    if !is_leftover(found_file.file.name()) {
        // Either Kafka would replace the file by its `.swap`, or the file starts before the offset
        // in its name.
        let swap = alloc::format!("{}.swap", found_file.file.name());
        let earlier = 0..found_file.named_offset.unwrap_or(0);
        return found_file.directory.has(&swap) || earlier.contains(&first.offset);
    }
    // A leftover may have been deleted on purpose: by retention if it precedes the first epoch, and
    // by compaction at any offset.
    let log_start = found_file.directory.first_epoch_offset;
    log_start.is_some_and(|offset| first.offset >= offset)
        && logs.compacted_to(log, &found_file.file) == 0
}
