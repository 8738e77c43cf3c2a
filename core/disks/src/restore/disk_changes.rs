//! Converts the plan for one node into an ordered list of renames and new files.
//!
//! The first change moves `meta.properties` out of the metadata log directory, and the last change
//! writes the new one. Kafka does not start without that file, so it never runs on a half-restored
//! node. This module only lists the changes; `repair` makes them.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::FsError;
use krabka_format_formatter::ids::{DirectoryId, NodeId, Uuid};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{LEADER_EPOCHS, METADATA_PARTITION};
use krabka_format_formatter::internal::log_directories::restoring::MARKER_COMMENT;
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties};
use sha2::{Digest as _, Sha256};

use super::checksums::content_id;
use super::directories::LogDirectories;
use super::error::KitError;
use super::schema::{NodePlan, Plan, ReplicaAction, Salvage};
use super::store::{PLAN, is_plain_name};
use super::voters::derive_directory_id;
use crate::node::names::parse_offset_name;
use crate::remedy::{Change, Edit, EntryPath, RestoredLog, Work};
use crate::repair::Folder;

/// The index of the metadata log directory.
const METADATA_DISK: usize = 0;

struct WorkBuilder<'a> {
    directories: &'a LogDirectories<'a>,
    copies: Vec<EntryPath>,
    changes: Vec<Change>,
}

pub(super) fn for_node(
    plan: &Plan,
    node_id: i32,
    node_plan: &NodePlan,
    directories: &LogDirectories<'_>,
) -> Result<Work, KitError> {
    let node = NodeId::new(node_id).map_err(|_| KitError::Damaged(PLAN.into()))?;
    let meta_properties_text = |id: Uuid| {
        let properties = MetaProperties::spelled(&plan.cluster_id, node, DirectoryId(id));
        let bytes = properties.write_spelled(plan.time_ms.div_euclid(1000), &plan.cluster_id);
        String::from_utf8_lossy(&bytes).into_owned()
    };
    let mut builder = WorkBuilder {
        directories,
        copies: Vec::new(),
        changes: Vec::new(),
    };
    builder.move_aside(METADATA_DISK, FILE_NAME)?;
    builder.move_aside(METADATA_DISK, METADATA_PARTITION)?;
    for (name, action) in &node_plan.replica_actions {
        let planned_disk = node_plan.replica_disks.get(name).copied();
        builder.add_replica_action(name, planned_disk, action)?;
    }
    let mut ids = Vec::from([node_plan.directory_id]);
    for (disk, kept) in directories.ids().into_iter().enumerate().skip(1) {
        if let Some(kept) = kept.filter(|_| node_plan.fingerprint.is_some()) {
            ids.push(kept);
            continue;
        }
        // Format a replacement disk. Its id derives from the plan, so a rerun assigns the same id.
        let seed = Sha256::new_with_prefix(format!("{} {disk}", content_id(plan)));
        let id = derive_directory_id(seed, node_id);
        builder.move_aside(disk, METADATA_PARTITION)?;
        builder.move_aside(disk, FILE_NAME)?;
        builder.add(disk, FILE_NAME, Edit::Write(meta_properties_text(id)));
        ids.push(id);
    }
    let log = RestoredLog {
        plan: content_id(plan),
        node_id,
        directories: ids,
        files: plan.copies.iter().chain([&plan.segment]).cloned().collect(),
    };
    let comment = format!(
        "{}#plan {}\n",
        String::from_utf8_lossy(MARKER_COMMENT),
        log.plan
    );
    builder.add(METADATA_DISK, METADATA_PARTITION, Edit::Restore(log));
    // Replace the empty comment with which Java begins a properties file.
    let text = [
        &comment,
        meta_properties_text(node_plan.directory_id).trim_start_matches("#\n"),
    ]
    .concat();
    builder.add(METADATA_DISK, FILE_NAME, Edit::Write(text));
    Ok(Work {
        copies: builder.copies,
        groups: [builder.changes].into(),
        needs_mount: false,
    })
}

impl<'a> WorkBuilder<'a> {
    fn add(&mut self, disk: usize, entry: &str, edit: Edit) {
        self.changes.push(Change {
            entry_path: EntryPath {
                disk,
                entry: entry.into(),
            },
            edit,
        });
    }

    /// Returns a log directory, if it has this entry.
    fn directory_with(&self, disk: usize, name: &str) -> Result<Option<&'a Folder>, FsError> {
        match self
            .directories
            .all
            .get(disk)
            .and_then(|directory| directory.folder.as_ref())
        {
            Some(folder) if is_plain_name(name) => Ok(folder.kind(name)?.map(|_| folder)),
            _ => Ok(None),
        }
    }

    fn move_aside(&mut self, disk: usize, name: &str) -> Result<(), FsError> {
        if self.directory_with(disk, name)?.is_some() {
            self.add(disk, name, Edit::MoveAside);
        }
        Ok(())
    }

    fn add_replica_action(
        &mut self,
        partition: &str,
        planned_disk: Option<usize>,
        action: &ReplicaAction,
    ) -> Result<(), KitError> {
        let disks = 0..self.directories.all.len();
        for disk in disks.filter(|disk| planned_disk.is_none_or(|planned| planned == *disk)) {
            let Some(directory) = self.directory_with(disk, partition)? else {
                continue;
            };
            let names = || -> Result<Vec<String>, FsError> {
                Ok(directory
                    .enter(partition)?
                    .list()?
                    .into_iter()
                    .map(|entry| entry.name)
                    .collect())
            };
            match action {
                ReplicaAction::SetAside => self.add(disk, partition, Edit::MoveAside),
                ReplicaAction::Salvage(salvage) => {
                    self.salvage(disk, partition, &names()?, salvage);
                }
                ReplicaAction::CopyTailFrom(offset) => {
                    self.copy_tail(disk, partition, &names()?, *offset);
                }
            }
            return Ok(());
        }
        Err(KitError::Damaged(PLAN.into()))
    }

    /// Rewrites the damaged segments, and sets aside the files derived from them. Kafka rebuilds
    /// missing indexes, and the producer state with them. An old producer snapshot could treat a
    /// transaction as ended by a lost marker, which no follower can fetch.
    fn salvage(&mut self, disk: usize, partition: &str, names: &[String], salvage: &Salvage) {
        let base = |name: &String| parse_offset_name(name).map(|file| file.offset);
        let mut changed: BTreeSet<i64> = salvage.segments.keys().filter_map(base).collect();
        // The index of the last segment may point past a lost tail.
        let segments = names.iter().filter(|name| is_segment(name));
        changed.extend(segments.filter_map(base).max());
        for name in names {
            let path = &join(partition, name);
            let kept = salvage.segments.get(name);
            let is_after_hole = salvage
                .replays_from
                .is_some_and(|lost| base(name) > Some(lost));
            let is_rebuilt = if name.ends_with("index") {
                salvage.rebuilds_indexes
                    || is_after_hole
                    || base(name).is_some_and(|base| changed.contains(&base))
            } else if name.strip_suffix(".snapshot").is_some() {
                is_after_hole
            } else {
                salvage.rebuilds_epochs && name == LEADER_EPOCHS
            };
            if is_rebuilt || kept.is_some() {
                self.add(disk, path, Edit::MoveAside);
            }
            if let Some(Some(ranges)) = kept {
                self.add(disk, path, Edit::Salvage(ranges.clone()));
            }
        }
    }

    /// Copies aside the segment that contains `offset`, and all later segments.
    fn copy_tail(&mut self, disk: usize, partition: &str, names: &[String], offset: i64) {
        for name in names.iter().rev().filter(|name| is_segment(name)) {
            self.copies.push(EntryPath {
                disk,
                entry: join(partition, name),
            });
            if parse_offset_name(name).is_some_and(|segment| segment.offset <= offset) {
                return;
            }
        }
    }
}

fn is_segment(name: &str) -> bool {
    name.strip_suffix(".log").is_some()
}
