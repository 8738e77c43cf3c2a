//! Turns the actions of the remedies into work for `repair`, and shares it out among the entries.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Action, Condition, Target};
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::group::Group;
use crate::node::Listing;
use crate::remedy::{Change, Consent, Edit, EntryPath, Work};
use crate::startup::Start;

/// The work of one entry.
#[derive(Clone, Default)]
pub(super) struct Share {
    pub(super) work: Work,
    /// True if the command of another entry does some of it.
    pub(super) is_helped: bool,
    pub(super) consent: Option<Consent>,
    /// The losses that the user has to accept.
    pub(super) losses: Vec<String>,
}

/// The node that the work is for.
pub(super) struct Workplace<'a> {
    pub(super) paths: &'a [String],
    pub(super) start: &'a Start<'a>,
    pub(super) node_id: i32,
}

impl Workplace<'_> {
    /// Returns the work of each entry. A finding about what another entry changes goes to that one:
    /// afterwards, it would not be found again.
    pub(super) fn share_out(&self, groups: &[Group]) -> Vec<Share> {
        let mut shares = alloc::vec![Share::default(); groups.len()];
        let mut changed_by: BTreeMap<EntryPath, usize> = BTreeMap::new();
        let numbered = groups.iter().enumerate();
        let all = numbered.flat_map(|(own, group)| group.remedies.iter().map(move |it| (own, it)));
        let mut all: Vec<_> = all.collect();
        // One command has all that puts records back, and then all that relies on it (INV-11).
        let is_of_returns =
            |it: &Condition| matches!(it, Condition::PutsBack | Condition::AfterReturns);
        let returner = all.iter().find(|(_, it)| is_of_returns(it.condition()));
        let returner = returner.map_or(0, |(own, _)| *own);
        all.sort_by_key(|(_, it)| (!it.puts_back(), !is_of_returns(it.condition())));
        let mut are_all_returned = true;
        for (own, remedy) in all {
            let Some(work) = self.work(remedy.actions()) else {
                are_all_returned &= !remedy.puts_back();
                continue;
            };
            let changer = |entry_path: &EntryPath| {
                let of_holder = || changed_by.get(&entry_path.holder()?);
                changed_by.get(entry_path).or_else(of_holder).copied()
            };
            let taker = match remedy.condition() {
                Condition::AfterReturns if !are_all_returned => continue,
                Condition::PutsBack | Condition::AfterReturns => returner,
                Condition::Always => work.entry_paths().filter_map(changer).min().unwrap_or(own),
                Condition::OldRecordsAccepted => {
                    if let Some(share) = shares.get_mut(own) {
                        share.consent = Some(Consent::OldRecords);
                        share.work.add(work);
                    }
                    continue;
                }
                Condition::Accepted(losses) => {
                    if let Some(share) = shares.get_mut(own) {
                        share.consent = Some(Consent::Loss);
                        share.losses.extend_from_slice(losses);
                        share.work.add(work);
                    }
                    continue;
                }
            };
            for change in work.changes() {
                changed_by.entry(change.entry_path.clone()).or_insert(taker);
            }
            if let Some(share) = shares.get_mut(own) {
                share.is_helped |= taker != own;
            }
            if let Some(share) = shares.get_mut(taker) {
                share.work.add(work);
            }
        }
        shares
    }

    /// Returns the work for one finding, if `repair` can do all of it.
    fn work(&self, actions: &[Action]) -> Option<Work> {
        let (mut work, mut part) = (Work::default(), Vec::new());
        for action in actions {
            let (entry_path, edit) = match action {
                Action::CopyAside(target) if self.is_linked(target) => return None,
                Action::CopyAside(target) => {
                    work.copies.push(self.entry_path(target)?);
                    continue;
                }
                Action::MoveAsideIfThere(target) if !self.listing(target)?.has(&target.entry) => {
                    continue;
                }
                Action::MoveAside(target) | Action::MoveAsideIfThere(target) => {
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
                    let marker = Target::new(directory, FILE_NAME);
                    (self.entry_path(&marker)?, self.add_directory()?)
                }
                Action::GiveTo { .. }
                | Action::Restore { .. }
                | Action::AskCluster(_)
                | Action::Show { .. } => return None,
            };
            part.push(Change { entry_path, edit });
        }
        work.groups.push(part);
        Some(work)
    }

    /// A directory is added only to those that agree on their node (INV-6).
    fn add_directory(&self) -> Option<Edit> {
        let (node_id, cluster_id) = (self.node_id, self.start.cluster_id()?);
        let mut formatted = self.start.node.formatted();
        let agree = formatted
            .all(|(_, one)| one.node_id() == node_id && one.cluster_id_text() == cluster_id);
        agree.then(|| Edit::AddDirectory {
            node_id,
            cluster_id: cluster_id.into(),
        })
    }

    /// Returns `None` for an entry that `repair` cannot reach: it follows no link in a log
    /// directory, and a name that is not UTF-8 is not known.
    fn entry_path(&self, target: &Target) -> Option<EntryPath> {
        let mut paths = self.paths.iter();
        let entry_path = EntryPath {
            disk: paths.position(|path| *path == target.directory)?,
            entry: target.entry.clone(),
        };
        let holder = entry_path.holder();
        let is_behind_link =
            holder.is_some_and(|it| self.is_linked(&Target::new(&target.directory, &it.entry)));
        let is_known = !entry_path.entry.contains(char::REPLACEMENT_CHARACTER);
        (is_known && !is_behind_link).then_some(entry_path)
    }

    fn listing(&self, target: &Target) -> Option<&Listing> {
        let mut listed = self.start.listed();
        Some(&listed.find(|on| on.path == target.directory)?.disk.listing)
    }

    fn is_linked(&self, target: &Target) -> bool {
        self.listing(target)
            .is_some_and(|listing| listing.is_linked(&target.entry))
    }
}
