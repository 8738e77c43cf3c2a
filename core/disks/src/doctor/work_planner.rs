//! Translates the actions of remedies into work for `repair`, and decides which entry's command
//! does each piece of work.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Action, Condition, Target};
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::group::Group;
use crate::node::Listing;
use crate::remedy::{Change, Consent, Edit, EntryPath, Work};
use crate::startup::Startup;

/// The work that the `repair` command of one entry does.
#[derive(Clone, Default)]
pub(super) struct EntryWork {
    pub(super) work: Work,
    /// True if another entry's command does some of this entry's work.
    pub(super) is_covered_elsewhere: bool,
    pub(super) consent: Option<Consent>,
    /// The losses that the user has to accept.
    pub(super) losses: Vec<String>,
}

/// Plans the repair work for one node.
pub(super) struct WorkPlanner<'a> {
    pub(super) paths: &'a [String],
    pub(super) start: &'a Startup<'a>,
    pub(super) node_id: i32,
}

impl WorkPlanner<'_> {
    /// Returns the work for each of `groups`.
    ///
    /// If two entries touch the same path, one command does the work of both. Otherwise the first
    /// repair would make the other finding disappear, and its command fail.
    pub(super) fn assign(&self, groups: &[Group]) -> Vec<EntryWork> {
        let mut assignments = alloc::vec![EntryWork::default(); groups.len()];
        let mut changed_by: BTreeMap<EntryPath, usize> = BTreeMap::new();
        let mut remedies = Vec::new();
        for (group_index, group) in groups.iter().enumerate() {
            remedies.extend(group.remedies.iter().map(|remedy| (group_index, remedy)));
        }
        // A single command first puts all misplaced records back, and then does the work that
        // depends on them (INV-11).
        let involves_put_back = |condition: &Condition| {
            matches!(
                condition,
                Condition::ReturnsRecords | Condition::AfterReturns
            )
        };
        let put_back_group = remedies
            .iter()
            .find(|(_, remedy)| involves_put_back(remedy.condition()));
        let put_back_group = put_back_group.map_or(0, |(group_index, _)| *group_index);
        remedies.sort_by_key(|(_, remedy)| {
            (
                !remedy.returns_records(),
                !involves_put_back(remedy.condition()),
            )
        });
        let mut can_put_all_back = true;
        for (group_index, remedy) in remedies {
            let Some(work) = self.work(remedy.actions()) else {
                can_put_all_back &= !remedy.returns_records();
                continue;
            };
            let group_changing = |entry_path: &EntryPath| {
                let via_parent = || changed_by.get(&entry_path.top_directory()?);
                changed_by.get(entry_path).or_else(via_parent).copied()
            };
            let assignee = match remedy.condition() {
                Condition::AfterReturns if !can_put_all_back => continue,
                Condition::ReturnsRecords | Condition::AfterReturns => put_back_group,
                Condition::Always => work
                    .entry_paths()
                    .filter_map(group_changing)
                    .min()
                    .unwrap_or(group_index),
                Condition::OldRecordsAccepted => {
                    if let Some(assignment) = assignments.get_mut(group_index) {
                        assignment.consent = Some(Consent::OldRecords);
                        assignment.work.add(work);
                    }
                    continue;
                }
                Condition::LossAccepted(losses) => {
                    if let Some(assignment) = assignments.get_mut(group_index) {
                        assignment.consent = Some(Consent::Loss);
                        assignment.losses.extend_from_slice(losses);
                        assignment.work.add(work);
                    }
                    continue;
                }
            };
            for change in work.changes() {
                changed_by
                    .entry(change.entry_path.clone())
                    .or_insert(assignee);
            }
            if let Some(assignment) = assignments.get_mut(group_index) {
                assignment.is_covered_elsewhere |= assignee != group_index;
            }
            if let Some(assignment) = assignments.get_mut(assignee) {
                assignment.work.add(work);
            }
        }
        assignments
    }

    /// Returns the work for one finding, if `repair` can do all of it.
    fn work(&self, actions: &[Action]) -> Option<Work> {
        let mut work = Work::default();
        let mut changes = Vec::new();
        for action in actions {
            let (entry_path, edit) = match action {
                Action::CopyAside(target) if self.is_linked(target) => return None,
                Action::CopyAside(target) => {
                    work.copies.push(self.entry_path(target)?);
                    continue;
                }
                Action::MoveAsideIfExists(target) if !self.listing(target)?.has(&target.entry) => {
                    continue;
                }
                Action::MoveAside(target) | Action::MoveAsideIfExists(target) => {
                    (self.entry_path(target)?, Edit::MoveAside)
                }
                Action::Write { target, lines } => {
                    let text = lines.iter().flat_map(|line| [line, "\n"]).collect();
                    (self.entry_path(target)?, Edit::Write(text))
                }
                Action::Rename { target, name } | Action::RenameAside { target, name } => {
                    (self.entry_path(target)?, Edit::Rename(name.clone()))
                }
                Action::Replace(target) => (self.entry_path(target)?, Edit::Replace),
                Action::Return {
                    from,
                    to,
                    size,
                    by,
                    except,
                } => {
                    let edit = Edit::Return {
                        from: self.entry_path(from)?,
                        size: *size,
                        by: *by,
                        except: except.clone(),
                    };
                    (self.entry_path(to)?, edit)
                }
                Action::AddDirectory {
                    directory,
                    may_be_unmounted,
                } => {
                    work.needs_mount |= may_be_unmounted;
                    let meta_properties = Target::new(directory, FILE_NAME);
                    (self.entry_path(&meta_properties)?, self.add_directory()?)
                }
                Action::ChangeOwner { .. }
                | Action::RunKafkaTool(_)
                | Action::DumpRecords { .. } => return None,
            };
            changes.push(Change { entry_path, edit });
        }
        work.groups.push(changes);
        Some(work)
    }

    /// A new log directory is added only if all formatted ones agree on the node and cluster id
    /// (INV-6).
    fn add_directory(&self) -> Option<Edit> {
        let node_id = self.node_id;
        let cluster_id = self.start.cluster_id()?;
        let mut formatted = self.start.node.formatted();
        let agree = formatted
            .all(|(_, file)| file.node_id() == node_id && file.cluster_id_text() == cluster_id);
        agree.then(|| Edit::AddDirectory {
            node_id,
            cluster_id: cluster_id.into(),
        })
    }

    /// Returns `None` for an entry that `repair` cannot reach: one behind a symbolic link, or one
    /// whose name is not UTF-8.
    fn entry_path(&self, target: &Target) -> Option<EntryPath> {
        let mut paths = self.paths.iter();
        let entry_path = EntryPath {
            disk: paths.position(|path| *path == target.directory)?,
            entry: target.entry.clone(),
        };
        let holder = entry_path.top_directory();
        let is_behind_link = holder
            .is_some_and(|parent| self.is_linked(&Target::new(&target.directory, &parent.entry)));
        let is_utf8 = !entry_path.entry.contains(char::REPLACEMENT_CHARACTER);
        (is_utf8 && !is_behind_link).then_some(entry_path)
    }

    fn listing(&self, target: &Target) -> Option<&Listing> {
        let mut listed = self.start.log_dirs();
        Some(
            &listed
                .find(|directory| directory.path == target.directory)?
                .disk
                .listing,
        )
    }

    fn is_linked(&self, target: &Target) -> bool {
        self.listing(target)
            .is_some_and(|listing| listing.is_linked(&target.entry))
    }
}
