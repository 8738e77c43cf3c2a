//! Gathers findings into the entries of an answer, and draws the verdict.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Assumed, Effect, Entry, Examination, Verdict};
use crate::format::SCHEMA;
use crate::remedy::Premise;
use crate::rules::Finding;
use crate::{Code, ExitCode};

/// The maximum number of paths and commands in an entry. A second run has the next ones.
const MOST_LISTED: usize = 1000;

/// The entries so far, in the order in which a node meets their causes.
#[derive(Default)]
pub(super) struct Collector {
    premise: Option<Premise>,
    entries: Vec<Entry>,
}

impl Collector {
    pub(super) const fn new(premise: Option<Premise>) -> Self {
        let entries = Vec::new();
        Self { premise, entries }
    }

    pub(super) fn add_all(&mut self, findings: &[Finding]) {
        for finding in findings {
            self.add(finding);
        }
    }

    pub(super) fn put_first(&mut self, findings: &[Finding]) {
        let later = core::mem::take(&mut self.entries);
        self.add_all(findings);
        self.entries.extend(later);
    }

    /// Adds what is wrong with the configuration, which a node reads before its disks.
    pub(super) fn put_entries_first(&mut self, entries: Vec<Entry>) {
        self.entries.splice(..0, entries);
    }

    pub(super) fn add(&mut self, finding: &Finding) {
        let new = Entry::of(finding, self.premise.as_ref());
        let is_same = |entry: &&mut Entry| {
            entry.code == new.code
                && entry.consequence == new.consequence
                && entry.remedy == new.remedy
        };
        let Some(entry) = self.entries.iter_mut().find(is_same) else {
            return self.entries.push(new);
        };
        entry.count = entry.count.saturating_add(1);
        if entry.paths.len() >= MOST_LISTED {
            return;
        }
        entry.paths.extend(new.paths);
        match (&mut entry.command, new.command) {
            (Some(all), Some(line)) if all.lines().next() != Some(&line) => {
                all.extend(["\n", &line]);
            }
            (all @ None, line) => *all = line,
            _ => {}
        }
    }

    /// `ignored` has the codes that the user accepts.
    pub(super) fn finish(
        self,
        ignored: &[Code],
        assumed: Option<Assumed>,
        not_read: Vec<String>,
    ) -> Examination {
        let mut findings = self.entries;
        findings.sort_by_key(|entry| entry.consequence);
        // Two findings about one path may have the same command, which works only once.
        let mut seen = BTreeSet::new();
        for entry in &mut findings {
            let lines = entry.command.iter().flat_map(|all| all.lines());
            let new: Vec<&str> = lines
                .filter(|line| seen.insert(String::from(*line)))
                .collect();
            entry.command = (!new.is_empty()).then(|| new.join("\n"));
            entry.ignored = matches!(entry.consequence, Effect::Degraded | Effect::Unknown)
                && ignored.contains(&entry.code);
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
            not_read,
        }
    }
}
