//! Groups findings into entries, and derives the verdict and the exit code from them.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::internal::format::SCHEMA;
use krabka_format_formatter::{Code, ExitCode};

use super::group::Group;
use super::repairs::StoppedNode;
use super::{Assumed, Effect, Entry, Examination, Verdict};
use crate::remedy::Offer;
use crate::startup::misplaced_records::Guarded;

/// The maximum number of paths and command lines in an entry. Its repair still covers all paths.
const MAX_PATHS: usize = 1000;

/// The maximum number of further messages about the first path of an entry.
const MAX_MESSAGES: usize = 7;

/// Collects findings in the order in which a starting node would run into them.
#[derive(Default)]
pub(super) struct Collector {
    groups: Vec<Group>,
    /// The `repair` command for all safe remedies.
    command: Option<String>,
}

impl Collector {
    /// Inserts the configuration's entries at the front, since a node reads it before its disks.
    pub(super) fn prepend(&mut self, entries: Vec<Entry>) {
        self.groups.splice(..0, entries.into_iter().map(Group::new));
    }

    /// Adds an entry that `repair` has no part in.
    pub(super) fn append(&mut self, entry: Option<Entry>) {
        self.groups.extend(entry.map(Group::new));
    }

    /// Adds a finding, merging it into an entry with the same code, consequence and remedy.
    pub(super) fn add(&mut self, guarded: &Guarded) {
        let finding = guarded.finding();
        let new = Entry::from_finding(finding);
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
        let has_new_message = new.path == entry.path && new.message != entry.message;
        if has_new_message && entry.messages_of_path.len() < MAX_MESSAGES {
            entry.messages_of_path.push(new.message);
        }
        if entry.paths.len() >= MAX_PATHS {
            return;
        }
        entry.paths.extend(new.paths);
        if let Some(line) = new.command {
            entry.add_command(line);
        }
    }

    /// Turns the note about a running node into the verdict `unknown`, unless the node has a known
    /// problem.
    pub(super) fn doubt_running_node(&mut self, ignored: &[Code]) {
        let is_problem = |Group { entry, .. }: &Group| {
            entry.consequence != Effect::Note && !entry.is_ignored(ignored)
        };
        if self.groups.iter().any(is_problem) {
            return;
        }
        let mut entries = self.groups.iter_mut().map(|group| &mut group.entry);
        if let Some(entry) = entries.find(|entry| entry.code == Code::NodeRunning) {
            entry.consequence = Effect::Unknown;
            entry
                .message
                .push_str(", so its partitions cannot be checked");
        }
    }

    /// Sorts the entries by severity, and adds their `repair` commands.
    pub(super) fn add_repair_commands(
        &mut self,
        stopped_node: &StoppedNode<'_>,
        filesystem: &dyn Filesystem,
    ) -> Vec<Offer> {
        self.groups.sort_by_key(|group| group.entry.consequence);
        let commands = stopped_node.add_repair_commands(&mut self.groups, filesystem);
        self.command = commands.command;
        commands.offers
    }

    /// Builds the result. `ignored` has the codes of `--ignore`.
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
            let lines = entry.command.iter().flat_map(|script| script.lines());
            let new: Vec<&str> = lines
                .filter(|line| seen.insert(String::from(*line)))
                .collect();
            entry.command = (!new.is_empty()).then(|| new.join("\n"));
            entry.ignored = entry.is_ignored(ignored);
            entry.name_path_in_remedy();
        }
        let verdict = match findings.first().map(|entry| entry.consequence) {
            None | Some(Effect::Note) => Verdict::Starts,
            Some(Effect::Degraded) => Verdict::Degraded,
            Some(Effect::Unknown) => Verdict::Unknown,
            Some(Effect::Fails) => Verdict::Fails,
        };
        let exit_code = exit_code(&findings);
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

/// Returns the exit code for findings that are sorted worst first.
fn exit_code(findings: &[Entry]) -> ExitCode {
    let is_problem = |entry: &&Entry| entry.consequence != Effect::Note && !entry.ignored;
    let mut problems = findings.iter().filter(is_problem);
    match problems.clone().next().map(|entry| entry.consequence) {
        None | Some(Effect::Note) => ExitCode::Success,
        Some(Effect::Unknown) => ExitCode::Write,
        Some(Effect::Fails) if problems.all(|entry| entry.needs_only_a_format) => {
            ExitCode::NotFormatted
        }
        Some(Effect::Degraded | Effect::Fails) => ExitCode::Directory,
    }
}
