//! Reports what the search could match to no log of this node: another node's log directory, records
//! of unknown origin, and entries that were not read. None of these gets a repair.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::Note;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, DoctorEffect, Target};
use krabka_format_formatter::internal::layout::{ASIDE, is_aside};
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};

use super::found_files::FoundFile;
use super::logs::LiveLogs;
use super::nested::OtherNode;
use super::{problems as problem, remedies as remedy};
use crate::node::names::{parse_offset_name, trim_before_offset};
use crate::node::search::{NotRead, UnreadEntry};

/// The rules for unmatched entries.
pub(super) struct Unmatched<'a, 'b> {
    pub(super) logs: &'b LiveLogs<'a>,
    /// The consequence of an entry that may hold needed records.
    pub(super) uncertain_consequence: DoctorEffect,
}

impl Unmatched<'_, '_> {
    pub(super) fn other_node(&self, inner: &Target, owner: &OtherNode) -> Option<Diagnostic> {
        // The folders of repairs have a finding of their own.
        if is_aside(inner.first_component()) {
            return None;
        }
        // Kafka takes a name such as `broker-2` for a stray partition, and renames the directory.
        let is_loaded = self
            .logs
            .disk(inner)
            .is_some_and(|log_dir| self.logs.startup.is_data_dir(log_dir.number));
        let is_at_risk = is_loaded && PartitionName::parse(inner.first_component()).is_some();
        let consequence = if is_at_risk {
            self.uncertain_consequence
        } else {
            Note
        };
        let finding = problem::other_log_directory(owner)
            .at_path(&inner.path())
            .with_effect(consequence);
        Some(finding.with(is_at_risk.then(|| remedy::separate_nodes(inner, owner))))
    }

    /// Reports files with records that match no log of this node.
    pub(super) fn unowned(
        &self,
        found_files: &[FoundFile<'_>],
        other_findings: &[Diagnostic],
    ) -> Vec<Diagnostic> {
        let logs = self.logs;
        let startup = self.logs.startup;
        let strays = other_findings.iter().filter(|finding| {
            finding.code() == Code::StrayPartition && finding.doctor_effect() != Note
        });
        let mut reported: BTreeSet<Target> = strays
            .filter_map(|finding| startup.target_at(finding.path()?))
            .collect();
        let mut findings = Vec::new();
        for found_file in found_files {
            // Stray partitions are normal if a topic was deleted while the broker was down. The
            // only voter knows of every deletion, until its metadata log is trimmed.
            let is_stray = PartitionName::parse(&found_file.directory.target.entry).is_some()
                && !found_file.directory.target.entry.contains('/')
                && !found_file.is_aside();
            let knows_all_topics =
                startup.is_only_voter() && startup.log.is_some_and(|log| log.start() == 0);
            let is_routine = is_stray && logs.are_complete() && !knows_all_topics;
            let entry = if is_stray {
                &found_file.directory.target
            } else {
                found_file.reported_entry()
            };
            if is_routine || reported.contains(entry) || logs.is_copy(found_file) == Ok(true) {
                continue;
            }
            reported.insert(entry.clone());
            // On an intact node, other unmatched records are backups or foreign data.
            let consequence = if logs.are_complete() && !is_stray {
                Note
            } else {
                self.uncertain_consequence
            };
            let finding = problem::unowned_records()
                .at_path(&entry.path())
                .with_effect(consequence);
            findings.push(finding.with(remedy::identify_owner()));
        }
        findings
    }

    pub(super) fn unread(
        &self,
        UnreadEntry { entry, why: reason }: &UnreadEntry,
    ) -> Option<Diagnostic> {
        // Entries in the aside folder have already passed INV-11, and an unreadable partition has a
        // finding of its own.
        let is_partition = PartitionName::parse(&entry.entry).is_some()
            && matches!(reason, NotRead::Denied | NotRead::File(_));
        if entry.first_component() == ASIDE && !self.logs.has_losses()
            || is_partition && entry.first_component() == entry.entry
        {
            return None;
        }
        let consequence = if self.logs.has_losses() || self.may_be_forgotten(entry) {
            self.uncertain_consequence
        } else {
            Note
        };
        let finding = problem::not_searched(reason)
            .at_path(&entry.path())
            .with_effect(consequence);
        Some(finding.with(remedy::make_readable()))
    }

    /// Returns whether an unread entry may hold records that a start has since forgotten: it is in
    /// a stray partition, or is named like a segment beyond the records of its directory.
    fn may_be_forgotten(&self, entry: &Target) -> bool {
        if PartitionName::parse(entry.first_component())
            .is_some_and(|name| name.state == PartitionState::Stray)
        {
            return true;
        }
        let parent = entry.parent();
        if let Some(name) = trim_before_offset(entry.name()).and_then(parse_offset_name)
            && self.logs.served_by(&parent).is_some()
            && let Ok(live_dir) = self.logs.directory(&parent)
        {
            let last = live_dir.bases_up_to(i64::MAX, ".log").next();
            return last.is_none_or(|base| {
                name.offset > base || name.offset == base && self.logs.is_lost(&live_dir, base)
            });
        }
        false
    }
}
