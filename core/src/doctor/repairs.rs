//! Turns the remedies of an answer into the repairs that it offers: one for each entry.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::LazyCell;

use super::collect::{Group, MOST_LISTED};
use super::flags::{self, Needed};
use super::{Entry, Question, may_run_unlocked};
use crate::filesystem::{Filesystem, join};
use crate::meta_properties::{FILE_NAME, MetaProperties};
use crate::node::Listing;
use crate::remedy::{
    Action, Change, Edit, Identified, LastSegment, Offer, Offers, OwnerLine, Spot, Target, Work,
};
use crate::rules::start::Start;

/// The command does not have the flag, since only the operator can say it.
const STOP_FIRST: &str = "krabka may run here, and takes no lock: make sure that the node is \
                          stopped, and add --stopped=yes.";

/// A stopped node whose id is known. No other gets a command that changes it.
pub(super) struct Patient<'a> {
    question: &'a Question,
    start: &'a Start<'a>,
    node_id: i32,
    flags: Needed<'a>,
}

/// The work of one entry.
#[derive(Clone, Default)]
struct Share {
    work: Work,
    /// True if the command of an earlier entry does some of it.
    is_helped: bool,
}

impl<'a> Patient<'a> {
    pub(super) fn of(
        question: &'a Question,
        start: &'a Start<'a>,
        flags: Needed<'a>,
    ) -> Option<Self> {
        if start.is_running {
            return None;
        }
        Some(Self {
            question,
            start,
            node_id: start.node_id?,
            flags,
        })
    }

    /// Gives the entries their commands, and returns the repairs behind them.
    pub(super) fn prescribe(
        &self,
        groups: &mut [Group],
        filesystem: &dyn Filesystem,
    ) -> Vec<Offer> {
        let accepted = flags::accepted(self.question, groups);
        let last_segment = last_segment(self.start);
        let node_id = self.as_stored(self.node_id, MetaProperties::node_id);
        let cluster_id = self.as_stored(self.start.cluster_id(), |it| Some(it.cluster_id_text()));
        let is_unlocked = LazyCell::new(|| may_run_unlocked(filesystem, &self.question.paths));
        let (shares, mut offers) = (self.share_out(groups), Vec::new());
        for (group, share) in groups.iter_mut().zip(shares) {
            let (entry, mut work) = (&mut group.entry, share.work);
            let listed = group.remedies.iter().take(MOST_LISTED);
            let lines: Vec<String> = listed.filter_map(|all| self.owner_command(all)).collect();
            if !lines.is_empty() {
                add_sentence(
                    entry,
                    "On another node, the command fails and changes nothing.",
                );
            }
            for line in lines {
                entry.add_command(line);
            }
            if share.is_helped {
                add_sentence(entry, "An earlier command covers this too.");
            }
            if work.is_empty() {
                continue;
            }
            work.drop_repetitions();
            let identified = |last_segment| Identified {
                is_of_restore: false,
                work: &work,
                node_id,
                cluster_id,
                last_segment,
            };
            let id = identified(last_segment.as_ref()).id();
            // An earlier repair of the same answer may have given the node its log back.
            let earlier_id = Some(identified(None).id());
            if let Some(line) = self.flags.line(id, &work, &accepted) {
                add_sentence(entry, &work.sentence(&self.question.paths));
                if *is_unlocked {
                    add_sentence(entry, STOP_FIRST);
                }
                entry.add_command(line);
            }
            offers.push(Offer {
                id,
                earlier_id,
                work,
            });
        }
        offers
    }

    /// The witness is in the log directory of the path, unless that one has no `meta.properties`.
    fn owner_command(&self, actions: &[Action]) -> Option<String> {
        let [Action::GiveTo { user, path, opens }] = actions else {
            return None;
        };
        let formatted = || self.start.node.formatted();
        let inside = |path: &str| format!("{}/", path.trim_end_matches('/'));
        let own = formatted().find(|(directory, _)| inside(path).starts_with(&inside(directory)));
        let (directory, marker) = own.or_else(|| formatted().next())?;
        let line = OwnerLine {
            user: *user,
            path,
            opens: *opens,
            witness: &join(directory, FILE_NAME),
            node_id: marker.node_id(),
            cluster_id: marker.cluster_id_text(),
        };
        line.render()
    }

    /// Returns an assumed id, unless every `meta.properties` has another: the directories are then
    /// those of another node. The repair of one such file does not change the result.
    fn as_stored<T: PartialEq>(&self, assumed: T, of: fn(&'a MetaProperties) -> T) -> T {
        let stored = || self.start.node.formatted().map(|(_, marker)| of(marker));
        if stored().any(|id| id == assumed) {
            return assumed;
        }
        stored().next().unwrap_or(assumed)
    }

    /// Returns the work of each entry. A finding about what an earlier entry changes goes to that
    /// one: afterwards, it would not be found again.
    fn share_out(&self, groups: &[Group]) -> Vec<Share> {
        let mut shares = alloc::vec![Share::default(); groups.len()];
        let mut changed_by: BTreeMap<Spot, usize> = BTreeMap::new();
        for (own, group) in groups.iter().enumerate() {
            for work in group.remedies.iter().filter_map(|all| self.work(all)) {
                let changer = |spot: &Spot| {
                    let of_holder = || changed_by.get(&spot.holder()?);
                    changed_by.get(spot).or_else(of_holder).copied()
                };
                let taker = work.spots().filter_map(changer).min().unwrap_or(own);
                for change in work.changes() {
                    changed_by.entry(change.spot.clone()).or_insert(taker);
                }
                if let Some(share) = shares.get_mut(own) {
                    share.is_helped |= taker != own;
                }
                if let Some(share) = shares.get_mut(taker) {
                    share.work.add(work);
                }
            }
        }
        shares
    }

    /// Returns the work for one finding, if `repair` can do all of it.
    fn work(&self, actions: &[Action]) -> Option<Work> {
        let (mut work, mut part) = (Work::default(), Vec::new());
        for action in actions {
            let (spot, edit) = match action {
                Action::CopyAside(target) if self.is_linked(target) => return None,
                Action::CopyAside(target) => {
                    work.copies.push(self.spot(target)?);
                    continue;
                }
                Action::MoveAsideIfThere(target) if !self.listing(target)?.has(&target.entry) => {
                    continue;
                }
                Action::MoveAside(target) | Action::MoveAsideIfThere(target) => {
                    (self.spot(target)?, Edit::MoveAside)
                }
                Action::Write { target, lines } => {
                    let text = format!("{}\n", lines.join("\n"));
                    (self.spot(target)?, Edit::Write(text))
                }
                Action::Rename { target, name } => {
                    (self.spot(target)?, Edit::Rename((*name).into()))
                }
                Action::AddDirectory {
                    directory,
                    may_be_unmounted,
                } => {
                    work.needs_mount |= may_be_unmounted;
                    let marker = Target::new(directory, FILE_NAME);
                    (self.spot(&marker)?, self.add_directory()?)
                }
                Action::GiveTo { .. }
                | Action::Restore { .. }
                | Action::AskCluster(_)
                | Action::Show { .. } => return None,
            };
            part.push(Change { spot, edit });
        }
        work.parts.push(part);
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
    fn spot(&self, target: &Target) -> Option<Spot> {
        let mut paths = self.question.paths.iter();
        let spot = Spot {
            disk: paths.position(|path| *path == target.directory)?,
            entry: target.entry.clone(),
        };
        let holder = spot.holder();
        let is_behind_link =
            holder.is_some_and(|it| self.is_linked(&Target::new(&target.directory, &it.entry)));
        let is_known = !spot.entry.contains(char::REPLACEMENT_CHARACTER);
        (is_known && !is_behind_link).then_some(spot)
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

/// Returns the repairs together with the state of the node.
pub(super) fn offers(start: &Start<'_>, all: Vec<Offer>) -> Offers {
    let last_segment = last_segment(start);
    Offers { all, last_segment }
}

/// A segment without records does not count, since a repair may move it away. None moves any other
/// last segment, so the commands of one answer leave each other's ids valid.
fn last_segment(start: &Start<'_>) -> Option<LastSegment> {
    let log = start.log?;
    let (last, base) = (
        log.last_segment.as_ref()?,
        log.files.segments.keys().last()?,
    );
    (last.size > 0 && log.records.end > *base).then(|| LastSegment {
        name: last.name.clone(),
        size: last.size,
    })
}

fn add_sentence(entry: &mut Entry, sentence: &str) {
    entry
        .remedy
        .get_or_insert_with(String::new)
        .extend([" ", sentence]);
}
