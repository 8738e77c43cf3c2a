//! Gathers findings into the entries of an answer, and draws the verdict.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::format::SCHEMA;
use krabka_format_formatter::{Code, ExitCode};

use super::group::Group;
use super::repairs::StoppedNode;
use super::{Assumed, Effect, Entry, Examination, Verdict};
use crate::remedy::Offer;
use crate::startup::misplaced_records::Guarded;

/// The maximum number of paths and lines in an entry. Its repair covers all paths.
const MOST_LISTED: usize = 1000;

/// The maximum number of further messages about the first path of an entry.
const MOST_MESSAGES: usize = 7;

/// The entries so far, in the order in which a node meets their causes.
#[derive(Default)]
pub(super) struct Collector {
    groups: Vec<Group>,
    /// The line for all safe remedies.
    command: Option<String>,
}

impl Collector {
    /// Adds what is wrong with the configuration, which a node reads before its disks.
    pub(super) fn put_entries_first(&mut self, entries: Vec<Entry>) {
        self.groups.splice(..0, entries.into_iter().map(Group::of));
    }

    pub(super) fn add(&mut self, guarded: &Guarded) {
        let finding = guarded.finding();
        let new = Entry::of(finding);
        let actions = finding
            .remedy()
            .filter(|remedy| !remedy.actions().is_empty())
            .cloned();
        let is_same = |Group { entry, .. }: &&mut Group| {
            entry.code == new.code
                && entry.consequence == new.consequence
                && entry.remedy == new.remedy
        };
        let Some(Group { entry, remedies }) = self.groups.iter_mut().find(is_same) else {
            let remedies = actions.into_iter().collect();
            return self.groups.push(Group {
                entry: new,
                remedies,
            });
        };
        remedies.extend(actions);
        entry.count = entry.count.saturating_add(1);
        let says_more = new.path == entry.path && new.message != entry.message;
        if says_more && entry.messages_of_path.len() < MOST_MESSAGES {
            entry.messages_of_path.push(new.message);
        }
        if entry.paths.len() >= MOST_LISTED {
            return;
        }
        entry.paths.extend(new.paths);
        if let Some(line) = new.command {
            entry.add_command(line);
        }
    }

    /// Adds the commands that change the node, in the order of the answer.
    pub(super) fn prescribe(
        &mut self,
        stopped_node: &StoppedNode<'_>,
        filesystem: &dyn Filesystem,
    ) -> Vec<Offer> {
        self.groups.sort_by_key(|group| group.entry.consequence);
        let prescription = stopped_node.prescribe(&mut self.groups, filesystem);
        self.command = prescription.command;
        prescription.offers
    }

    /// `ignored` has the codes that the user accepts.
    pub(super) fn finish(
        self,
        ignored: &[Code],
        assumed: Option<Assumed>,
        not_read: Vec<String>,
    ) -> Examination {
        let mut findings: Vec<Entry> = self.groups.into_iter().map(|group| group.entry).collect();
        findings.sort_by_key(|entry| entry.consequence);
        // Two findings about one path may have the same command.
        let mut seen = BTreeSet::new();
        for entry in &mut findings {
            let lines = entry.command.iter().flat_map(|all| all.lines());
            let new: Vec<&str> = lines
                .filter(|line| seen.insert(String::from(*line)))
                .collect();
            entry.command = (!new.is_empty()).then(|| new.join("\n"));
            entry.ignored = entry.is_accepted(ignored);
            entry.name_path_in_remedy();
        }
        let verdict = match findings.first().map(|entry| entry.consequence) {
            None | Some(Effect::Note) => Verdict::Starts,
            Some(Effect::Degraded) => Verdict::Degraded,
            Some(Effect::Unknown) => Verdict::Unknown,
            Some(Effect::Fails) => Verdict::Fails,
        };
        let is_alarm = |entry: &&Entry| entry.consequence != Effect::Note && !entry.ignored;
        let mut alarms = findings.iter().filter(is_alarm);
        let exit_code = match alarms.clone().next().map(|entry| entry.consequence) {
            None | Some(Effect::Note) => ExitCode::Success,
            Some(Effect::Unknown) => ExitCode::Write,
            Some(Effect::Fails) if alarms.all(|entry| entry.needs_only_a_format) => {
                ExitCode::NotFormatted
            }
            Some(Effect::Degraded | Effect::Fails) => ExitCode::Directory,
        };
        Examination {
            schema: SCHEMA,
            verdict,
            exit_code,
            assumed,
            findings,
            command: self.command,
            not_read,
        }
    }
}
