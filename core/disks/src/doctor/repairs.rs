//! Turns the remedies of an answer into the repairs that it offers: one for each entry, and one for all.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::LazyCell;

use krabka_format_formatter::diagnostics::Action;
use krabka_format_formatter::filesystem::{Filesystem, join};
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties};

use super::flags::{self, Needed};
use super::group::Group;
use super::shares::Workplace;
use super::{Entry, Question, may_run_unlocked};
use crate::node::names::is_auxiliary;
use crate::remedy::{Consent, Identified, LastSegment, Offer, Offers, OwnerLine, Work};
use crate::startup::Start;

/// The command does not have the flag, since only the operator can say it.
const STOP_FIRST: &str = "krabka may be running here, and takes no lock: make sure that the node \
                          is stopped, and add --stopped=yes.";

const COVERED: &str = "The command of another finding covers this too.";

/// A stopped node whose id is known. No other gets a command that changes it.
pub(super) struct StoppedNode<'a> {
    question: &'a Question,
    start: &'a Start<'a>,
    node_id: i32,
    flags: Needed<'a>,
}

pub(super) struct Prescription {
    pub(super) offers: Vec<Offer>,
    /// The line for all safe remedies.
    pub(super) command: Option<String>,
}

impl<'a> StoppedNode<'a> {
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
    ) -> Prescription {
        let paths = &self.question.paths;
        let accepted = flags::accepted(self.question, groups);
        let is_unlocked = LazyCell::new(|| may_run_unlocked(filesystem, paths));
        self.prescribe_owner(groups);
        let (start, node_id) = (self.start, self.node_id);
        let shares = Workplace {
            paths,
            start,
            node_id,
        }
        .share_out(groups);
        let (mut offers, mut safe) = (Vec::new(), Vec::new());
        for (Group { entry, .. }, share) in groups.iter_mut().zip(shares) {
            if share.is_helped {
                add_sentence(entry, COVERED);
            }
            if share.work.is_empty() {
                continue;
            }
            let offer = self.offer(share.work, share.consent, &share.losses);
            if let Some(line) = self.flags.line(&offer, &accepted) {
                if offer.consent != Some(Consent::Loss) {
                    add_sentence(entry, &offer.work.sentence(paths));
                }
                match offer.consent {
                    Some(Consent::Loss) => entry.loss_command = Some(line),
                    Some(Consent::OldRecords) => entry.old_records_command = Some(line),
                    None => entry.add_command(line),
                }
                if *is_unlocked {
                    add_sentence(entry, STOP_FIRST);
                }
            }
            if offer.consent.is_none()
                && !offer.work.needs_mount
                && !entry.is_accepted(&self.question.ignored)
            {
                safe.push(offer.work.clone());
            }
            offers.push(offer);
        }
        let all = together(safe).map(|work| self.offer(work, None, &[]));
        let command = all.as_ref().and_then(|all| self.flags.line(all, &accepted));
        offers.extend(all);
        Prescription { offers, command }
    }

    fn offer(&self, mut work: Work, consent: Option<Consent>, losses: &[String]) -> Offer {
        work.drop_repetitions();
        let last_segment = last_segment(self.start);
        let identified = |last_segment| Identified {
            is_of_restore: false,
            work: &work,
            node_id: self.as_stored(self.node_id, MetaProperties::node_id),
            cluster_id: self.as_stored(self.start.cluster_id(), |it| Some(it.cluster_id_text())),
            last_segment,
            losses,
        };
        Offer {
            id: identified(last_segment.as_ref()).id(),
            // An earlier repair of the same answer may have given the node its log back.
            earlier_id: Some(identified(None).id()),
            consent,
            work,
        }
    }

    /// Gives the first entry about permissions one line for all log directories with such a finding.
    fn prescribe_owner(&self, groups: &mut [Group]) {
        let (mut owner, mut paths, mut entries) = (None, Vec::new(), Vec::new());
        for Group { entry, remedies } in groups {
            let before = paths.len();
            for remedy in &*remedies {
                if let [Action::GiveTo { user, path }] = remedy.actions() {
                    owner = Some(*user);
                    paths.push(path.as_str());
                }
            }
            entries.extend((paths.len() > before).then_some(entry));
        }
        paths.sort_unstable();
        paths.dedup();
        let mut entries = entries.into_iter();
        if let Some(line) = owner.and_then(|user| self.owner_command(user, &paths))
            && let Some(first) = entries.next()
        {
            add_sentence(
                first,
                "On another node, the command fails and changes nothing.",
            );
            first.add_command(line);
            entries.for_each(|entry| add_sentence(entry, COVERED));
        }
    }

    /// The witness is in one of these log directories, unless none has a `meta.properties`.
    fn owner_command(&self, user: u32, paths: &[&str]) -> Option<String> {
        let formatted = || self.start.node.formatted();
        let own = formatted().find(|(directory, _)| paths.contains(directory));
        let (directory, marker) = own.or_else(|| formatted().next())?;
        let line = OwnerLine {
            user,
            paths,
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
}

/// Joins the work of several entries. Its order does not depend on theirs, which a release can change.
/// Small files go last: while one is half replaced, a second run could not judge the rest again.
fn together(mut all: Vec<Work>) -> Option<Work> {
    all.sort_by_cached_key(|work| {
        let has_only_small_files = work.changes().all(|it| is_auxiliary(it.entry_path.name()));
        (has_only_small_files, work.entry_paths().next().cloned())
    });
    all.into_iter().reduce(|mut work, next| {
        work.add(next);
        work
    })
}

/// Returns the repairs together with the state of the node.
pub(super) fn offers(start: &Start<'_>, all: Vec<Offer>) -> Offers {
    let last_segment = last_segment(start);
    Offers { all, last_segment }
}

/// A segment without records does not count, since a repair may move it away. So the commands of
/// one answer leave each other's ids valid, unless one puts the end of this log back.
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
