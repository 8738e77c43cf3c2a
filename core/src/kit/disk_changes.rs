//! Turns the part of a node into renames and new files.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use sha2::{Digest as _, Sha256};

use super::checksums::id_of;
use super::directories::Directories;
use super::error::KitError;
use super::schema::{Mend, Part, Plan, Salvage};
use super::store::{PLAN, is_name};
use crate::filesystem::{FsError, join};
use crate::ids::{DirectoryId, NodeId, Uuid};
use crate::layout::{LEADER_EPOCHS, METADATA_PARTITION};
use crate::log_directories::restoring::COMMENT;
use crate::meta_properties::{FILE_NAME, MetaProperties};
use crate::node::names::numbered;
use crate::remedy::{Change, Edit, RestoredLog, Spot, Work};
use crate::repair::Folder;
use crate::rules::quorum::recovery::voters::derived_id;

struct Draft<'a> {
    directories: &'a Directories<'a>,
    copies: Vec<Spot>,
    changes: Vec<Change>,
}

pub(super) fn of(
    plan: &Plan,
    node_id: i32,
    part: &Part,
    directories: &Directories<'_>,
) -> Result<Work, KitError> {
    let node = NodeId::new(node_id).map_err(|_| KitError::Damaged(PLAN.into()))?;
    let marker = |id: Uuid| {
        let properties = MetaProperties::spelled(&plan.cluster_id, node, DirectoryId(id));
        let bytes = properties.write_spelled(plan.time_ms.div_euclid(1000), &plan.cluster_id);
        String::from_utf8_lossy(&bytes).into_owned()
    };
    let mut draft = Draft {
        directories,
        copies: Vec::new(),
        changes: Vec::new(),
    };
    draft.move_aside(0, FILE_NAME)?;
    draft.move_aside(0, METADATA_PARTITION)?;
    for (name, mend) in &part.mends {
        draft.mend(name, mend)?;
    }
    let mut ids = Vec::from([part.directory_id]);
    for (disk, kept) in directories.ids().into_iter().enumerate().skip(1) {
        if let Some(kept) = kept.filter(|_| part.stamp.is_some()) {
            ids.push(kept);
            continue;
        }
        let id = derived_id(
            Sha256::new_with_prefix(format!("{} {disk}", id_of(plan))),
            node_id,
        );
        draft.move_aside(disk, METADATA_PARTITION)?;
        draft.move_aside(disk, FILE_NAME)?;
        draft.add(disk, FILE_NAME, Edit::Write(marker(id)));
        ids.push(id);
    }
    let log = RestoredLog {
        plan: id_of(plan),
        node_id,
        directories: ids,
        files: plan.copies.iter().chain([&plan.segment]).cloned().collect(),
    };
    let comment = format!("{}#plan {}\n", String::from_utf8_lossy(COMMENT), log.plan);
    draft.add(0, METADATA_PARTITION, Edit::Restore(log));
    // The comment takes the place of Java's empty one.
    let text = [
        &comment,
        marker(part.directory_id).trim_start_matches("#\n"),
    ]
    .concat();
    draft.add(0, FILE_NAME, Edit::Write(text));
    Ok(Work {
        copies: draft.copies,
        parts: [draft.changes].into(),
        needs_mount: false,
    })
}

impl<'a> Draft<'a> {
    fn add(&mut self, disk: usize, entry: &str, edit: Edit) {
        self.changes.push(Change {
            spot: Spot {
                disk,
                entry: entry.into(),
            },
            edit,
        });
    }

    /// Returns a log directory, if it has this entry.
    fn holder(&self, disk: usize, name: &str) -> Result<Option<&'a Folder>, FsError> {
        match self
            .directories
            .all
            .get(disk)
            .and_then(|it| it.folder.as_ref())
        {
            Some(folder) if is_name(name) => Ok(folder.kind(name)?.map(|_| folder)),
            _ => Ok(None),
        }
    }

    fn move_aside(&mut self, disk: usize, name: &str) -> Result<(), FsError> {
        if self.holder(disk, name)?.is_some() {
            self.add(disk, name, Edit::MoveAside);
        }
        Ok(())
    }

    fn mend(&mut self, partition: &str, mend: &Mend) -> Result<(), KitError> {
        for disk in 0..self.directories.all.len() {
            let Some(holder) = self.holder(disk, partition)? else {
                continue;
            };
            let names = || -> Result<Vec<String>, FsError> {
                Ok(holder
                    .enter(partition)?
                    .list()?
                    .into_iter()
                    .map(|it| it.name)
                    .collect())
            };
            match mend {
                Mend::SetAside => self.add(disk, partition, Edit::MoveAside),
                Mend::Salvage(salvage) => self.salvage(disk, partition, &names()?, salvage),
                Mend::SaveFrom(offset) => self.save(disk, partition, &names()?, *offset),
            }
            return Ok(());
        }
        Err(KitError::Damaged(PLAN.into()))
    }

    /// Kafka builds the indexes of a segment that has none, and the state of the producers with them.
    /// An old snapshot would end a transaction by a lost marker, which no follower can fetch.
    fn salvage(&mut self, disk: usize, partition: &str, names: &[String], salvage: &Salvage) {
        let base = |name: &String| numbered(name).map(|it| it.offset);
        let mut changed: BTreeSet<i64> = salvage.segments.keys().filter_map(base).collect();
        // The index of the last segment may lead behind an end that is lost.
        changed.extend(
            names
                .iter()
                .filter(|name| is_segment(name))
                .filter_map(base)
                .max(),
        );
        for name in names {
            let (path, kept) = (&join(partition, name), salvage.segments.get(name));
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

    fn save(&mut self, disk: usize, partition: &str, names: &[String], offset: i64) {
        for name in names.iter().rev().filter(|name| is_segment(name)) {
            self.copies.push(Spot {
                disk,
                entry: join(partition, name),
            });
            if numbered(name).is_some_and(|it| it.offset <= offset) {
                return;
            }
        }
    }
}

fn is_segment(name: &str) -> bool {
    name.strip_suffix(".log").is_some()
}
