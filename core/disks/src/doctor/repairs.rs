//! Adds `repair` commands to the result of `doctor`: one for each entry, and one that combines all
//! safe remedies.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::LazyCell;

use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::internal::diagnostics::Action;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties};

use super::group::Group;
use super::repair_flags::{self, RepairFlags};
use super::saved_copies::SavedCopies;
use super::work_planner::WorkPlanner;
use super::{DoctorOptions, Entry, may_run_unlocked};
use crate::node::names::is_auxiliary;
use crate::remedy::{ChownCommand, Consent, FindingIdInputs, LastSegment, Offer, Offers, Work};
use crate::startup::Startup;

/// The printed command omits `--stopped=yes`, because only the operator can confirm it.
const STOP_FIRST: &str = "krabka may be running here, and takes no lock: make sure that the node \
                          is stopped, and add --stopped=yes.";

const COVERED: &str = "The command of another finding covers this too.";

/// A stopped node with a known id. Only such a node gets commands that change its disks.
pub(super) struct StoppedNode<'a> {
    options: &'a DoctorOptions,
    start: &'a Startup<'a>,
    node_id: i32,
    flags: RepairFlags<'a>,
}

pub(super) struct RepairCommands {
    pub(super) offers: Vec<Offer>,
    /// The command that combines all safe remedies.
    pub(super) command: Option<String>,
}

impl<'a> StoppedNode<'a> {
    pub(super) fn new(
        options: &'a DoctorOptions,
        start: &'a Startup<'a>,
        flags: RepairFlags<'a>,
    ) -> Option<Self> {
        if start.is_running {
            return None;
        }
        Some(Self {
            options,
            start,
            node_id: start.node_id?,
            flags,
        })
    }

    /// Adds a command to each repairable entry, and returns the repairs that the commands stand
    /// for.
    pub(super) fn add_repair_commands(
        &self,
        groups: &mut [Group],
        filesystem: &dyn Filesystem,
    ) -> RepairCommands {
        let paths = &self.options.paths;
        let ignored = repair_flags::ignored_codes_found(self.options, groups);
        let is_unlocked = LazyCell::new(|| may_run_unlocked(filesystem, paths));
        let saved_copies = LazyCell::new(|| {
            SavedCopies::find(filesystem, paths, last_segment(self.start).as_ref())
        });
        self.add_chown_command(groups);
        let planner = WorkPlanner {
            paths,
            start: self.start,
            node_id: self.node_id,
        };
        let assignments = planner.assign(groups);
        let mut offers = Vec::new();
        let mut safe = Vec::new();
        for (Group { entry, .. }, assignment) in groups.iter_mut().zip(assignments) {
            if assignment.is_covered_elsewhere {
                add_sentence(entry, COVERED);
            }
            if assignment.work.is_empty() {
                continue;
            }
            let offer = self.offer(assignment.work, assignment.consent, &assignment.losses);
            if offer.work.changes().next().is_none()
                && let Some(folders) = saved_copies.folders_of(&offer.work)
            {
                entry.remedy = Some(advice_after_copy(&folders));
                offers.push(offer);
                continue;
            }
            if let Some(line) = self.flags.line(&offer, &ignored) {
                if offer.consent != Some(Consent::Loss) {
                    add_sentence(entry, &offer.work.describe(paths));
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
                && !entry.is_ignored(&self.options.ignored)
            {
                safe.push(offer.work.clone());
            }
            offers.push(offer);
        }
        let combined = combine(safe).map(|work| self.offer(work, None, &[]));
        let command = combined
            .as_ref()
            .and_then(|combined| self.flags.line(combined, &ignored));
        offers.extend(combined);
        RepairCommands { offers, command }
    }

    /// Computes the id by which `repair` recognises this work on this node.
    fn offer(&self, mut work: Work, consent: Option<Consent>, losses: &[String]) -> Offer {
        work.deduplicate();
        let last_segment = last_segment(self.start);
        let identified = |last_segment| FindingIdInputs {
            is_of_restore: false,
            work: &work,
            node_id: self.stored_id(self.node_id, MetaProperties::node_id),
            cluster_id: self
                .stored_id(self.start.cluster_id(), |file| Some(file.cluster_id_text())),
            last_segment,
            losses,
        };
        Offer {
            id: identified(last_segment.as_ref()).id(),
            // Another repair from the same `doctor` run may have put the metadata log back, so the
            // id from before that stays valid.
            earlier_id: Some(identified(None).id()),
            consent,
            work,
        }
    }

    /// Adds one command that changes the owner of all affected log directories to the first entry
    /// about permissions.
    fn add_chown_command(&self, groups: &mut [Group]) {
        let mut owner = None;
        let mut paths = Vec::new();
        let mut entries = Vec::new();
        for Group { entry, remedies } in groups {
            let before = paths.len();
            for remedy in &*remedies {
                if let [Action::ChangeOwner { user, path }] = remedy.actions() {
                    owner = Some(*user);
                    paths.push(path.as_str());
                }
            }
            entries.extend((paths.len() > before).then_some(entry));
        }
        paths.sort_unstable();
        paths.dedup();
        let mut entries = entries.into_iter();
        if let Some(line) = owner.and_then(|user| self.chown_command(user, &paths))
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

    /// Builds a command that first checks the ids in a `meta.properties`, so that it fails on
    /// another node. It prefers a file in one of `paths`.
    fn chown_command(&self, user: u32, paths: &[&str]) -> Option<String> {
        let formatted = || self.start.node.formatted();
        let affected = formatted().find(|(directory, _)| paths.contains(directory));
        let (directory, properties) = affected.or_else(|| formatted().next())?;
        let line = ChownCommand {
            user,
            paths,
            meta_properties: &join(directory, FILE_NAME),
            node_id: properties.node_id(),
            cluster_id: properties.cluster_id_text(),
        };
        line.render()
    }

    /// Returns `assumed` if some `meta.properties` has that id, or if none exists. Otherwise the
    /// directories belong to another node, and their id is returned. Repairing a single
    /// `meta.properties` does not change the result.
    fn stored_id<T: PartialEq>(&self, assumed: T, read_id: fn(&'a MetaProperties) -> T) -> T {
        let stored = || {
            self.start
                .node
                .formatted()
                .map(|(_, properties)| read_id(properties))
        };
        if stored().any(|id| id == assumed) {
            return assumed;
        }
        stored().next().unwrap_or(assumed)
    }
}

/// Merges the work of several entries into one repair.
///
/// The order is independent of the entries' order, which can differ between releases. Auxiliary
/// files go last: if a crash left one half replaced, a second run could not diagnose the rest.
fn combine(mut works: Vec<Work>) -> Option<Work> {
    works.sort_by_cached_key(|work| {
        let is_auxiliary_only = work
            .changes()
            .all(|change| is_auxiliary(change.entry_path.name()));
        (is_auxiliary_only, work.entry_paths().next().cloned())
    });
    works.into_iter().reduce(|mut work, next| {
        work.add(next);
        work
    })
}

/// Bundles the repairs with the current end of the metadata log.
pub(super) fn offers(start: &Startup<'_>, all: Vec<Offer>) -> Offers {
    let last_segment = last_segment(start);
    Offers { all, last_segment }
}

/// Returns the last segment of the metadata log, which is part of each repair's id.
///
/// A segment without records is ignored, because a repair may move it away. So the commands of one
/// `doctor` run do not invalidate each other, unless one restores the end of this log.
fn last_segment(start: &Startup<'_>) -> Option<LastSegment> {
    let log = start.log?;
    let last = log.last_segment.as_ref()?;
    let base = log.files.segments.keys().last()?;
    (last.size > 0 && log.records.end > *base).then(|| LastSegment {
        name: last.name.clone(),
        size: last.size,
    })
}

/// Returns what is left to decide once the damaged files have their copy. It does not advise a
/// start, which another finding may forbid.
fn advice_after_copy(folders: &[String]) -> String {
    format!(
        "A repair has saved a copy in {}. No command brings the damaged records back. Unless you \
         restore them from a backup first, a start removes them.",
        Shown(&folders.join(" and "))
    )
}

fn add_sentence(entry: &mut Entry, sentence: &str) {
    entry
        .remedy
        .get_or_insert_with(String::new)
        .extend([" ", sentence]);
}
