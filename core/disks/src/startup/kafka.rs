//! The rules for a node of Apache Kafka, in the order of its start. The caller reads one partition at
//! a time, so that memory does not depend on their number.

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Consequence::{Fails, Note};
use krabka_format_formatter::diagnostics::{Finding, placement};
use krabka_format_formatter::log_directories::State;
use krabka_format_formatter::partition_name::PartitionState;

use super::census::{self, Census};
use super::files::{self, Place};
use super::leader_epochs::LeaderEpochs;
use super::segments::PartitionLog;
use super::start_offsets::StartOffsets;
use super::{
    Listed, PartitionDirectory, Reach, Start, Tell, cleaner, controller, directories, gaps,
    markers, release, restored, settings, stale_disks, strays, unclean_stop,
};
use crate::node::search::Search;
use crate::node::{PartitionFacts, PartitionFiles};

/// A start, as far as it has been judged.
pub(crate) struct Judge<'a> {
    start: &'a Start<'a>,
    /// The codes that the user accepts. They hide no other finding.
    accepted: &'a [Code],
    census: Census<'a>,
    start_offsets: StartOffsets<'a>,
    leader_epochs: LeaderEpochs<'a>,
    /// True if the node may never get an answer from a controller. Until then, it loads no partition.
    may_wait: bool,
    /// The findings on partitions that are on several disks. A remedy may move one of them away.
    of_copies: Vec<Finding>,
}

impl<'a> Judge<'a> {
    /// Judges what comes before the partitions. With a `search`, two copies of one are compared.
    pub(crate) fn begin(
        start: &'a Start<'a>,
        accepted: &'a [Code],
        search: Option<&'a Search<'a>>,
        tell: Tell<'_>,
    ) -> Self {
        let mut findings: Vec<Finding> = directories::running(start).into_iter().collect();
        if placement::misplaced_log(start.node).is_some() {
            findings.extend(placement::judge(start.node));
        } else {
            findings.extend(controller::judge(start));
        }
        if let Some(kafka) = start.kafka {
            findings.extend(release::judge(start, kafka));
            findings.extend(settings::judge(start, kafka));
        }
        let lacks_log = |finding: &Finding| finding.code() == Code::MetadataLogMissing;
        let may_wait = findings.iter().any(lacks_log) && !start.is_observer();
        findings.into_iter().for_each(tell);
        Self {
            start,
            accepted,
            census: Census::new(start, search),
            start_offsets: StartOffsets::new(start),
            leader_epochs: LeaderEpochs::default(),
            may_wait,
            of_copies: Vec::new(),
        }
    }

    /// Lists the directories whose entries are to be judged. The finding on a directory that no node
    /// has used covers its entries.
    pub(crate) fn disks(&self) -> Vec<Listed<'a>> {
        let is_foreign = |listed: &Listed<'_>| {
            let facts = self.start.node.directories.get(listed.number);
            facts.is_some_and(|facts| matches!(facts.state, State::Foreign { .. }))
        };
        let loaded = self.start.loaded();
        loaded
            .filter(|listed| listed.disk.is_used() || !is_foreign(listed))
            .collect()
    }

    /// Judges the checkpoints of a directory.
    pub(crate) fn disk(&self, on: Listed<'_>, tell: Tell<'_>) {
        let findings =
            directories::checkpoints(self.start, on).chain(directories::start_offsets(on));
        findings.for_each(|finding| tell(self.met_on(on, finding)));
    }

    /// Judges a directory whose name is not that of a partition.
    pub(crate) fn foreign(&self, on: Listed<'_>, name: &str, tell: Tell<'_>) {
        if let Some(finding) = directories::foreign_name(self.start, on, name) {
            tell(self.met_on(on, finding));
        }
    }

    /// Returns the offset from which on gaps need a sign of compaction in the batches, unless gaps
    /// are not judged in this directory.
    pub(crate) fn gaps_from(
        &self,
        directory: PartitionDirectory<'a>,
        files: &PartitionFiles,
    ) -> Option<i64> {
        let is_judged = directory.parsed.state == PartitionState::Live && !self.start.is_running;
        is_judged.then(|| {
            let checkpointed = self.census.checkpointed(self.start, directory);
            let place = Place::of(self.start, directory, files);
            gaps::cleaned_to(self.start, &place, checkpointed.unwrap_or_default())
        })
    }

    /// Returns the offset from which on Kafka checks a log after a kill, or a lower one.
    pub(crate) fn recovery_point(&self, directory: PartitionDirectory<'a>) -> i64 {
        let checkpointed = self.census.checkpointed(self.start, directory);
        checkpointed.and_then(|all| all.recovery_point).unwrap_or(0)
    }

    /// Judges a partition. Returns how far its log goes, unless some of it is hidden.
    pub(crate) fn partition(
        &mut self,
        directory: PartitionDirectory<'a>,
        facts: &PartitionFacts,
        tell: Tell<'_>,
    ) -> Option<Reach> {
        let mut findings = Vec::new();
        let reach = self.judge_partition(directory, facts, &mut findings);
        let has_it = |other: &Listed<'_>| other.disk.listing.has(directory.name);
        let is_copied = self.start.listed().filter(has_it).count() > 1;
        for finding in findings {
            let finding = self.met_on(directory.on, finding);
            if is_copied {
                self.of_copies.push(finding);
            } else {
                tell(finding);
            }
        }
        reach
    }

    fn judge_partition(
        &mut self,
        directory: PartitionDirectory<'a>,
        facts: &PartitionFacts,
        findings: &mut Vec<Finding>,
    ) -> Option<Reach> {
        let (start, state) = (self.start, directory.parsed.state);
        let place = Place::of(start, directory, &facts.files);
        findings.extend(files::judge(start, &place));
        let obstacles = &facts.obstacles;
        findings.extend(directories::obstacles(start, place.disk, obstacles));
        if obstacles.hide_something() {
            self.census.add_unread(directory);
            return None;
        }
        if state == PartitionState::Stray {
            findings.push(strays::renamed(
                start,
                &place,
                directory.parsed.topic,
                facts.end(),
            ));
        }
        let is_compared = place.is_served && !start.is_running;
        let standing = is_compared.then(|| self.census.add(start, directory, &place, facts.end()));
        let standing = standing.flatten();
        let goes_astray = standing
            .as_ref()
            .is_some_and(|found| found.code() == Code::StrayPartition);
        findings.extend(standing);
        // The checkpoints of a name are those of the live log.
        let is_live = state == PartitionState::Live && !goes_astray;
        let checkpointed = self.census.checkpointed(start, directory);
        let log = PartitionLog {
            start,
            place: &place,
            segments: &facts.segments,
            checkpointed: checkpointed.filter(|_| is_live).unwrap_or_default(),
            is_clean: directory.on.disk.is_clean,
        };
        if is_live {
            self.start_offsets
                .add(start, directory, &place, facts.end());
            findings.extend(self.census.shared_segment(&place, facts));
        }
        // A broker loads the logs that it does not serve too, so they can stop it.
        let mut of_log = log.judge();
        let faults = of_log
            .iter()
            .filter(|finding| finding.consequence() != Note);
        let faults = faults.map(Finding::code).collect();
        of_log.retain(|finding| is_live || finding.consequence() == Fails);
        // Any other fault of the log says more than its age.
        if is_live && of_log.iter().all(|finding| finding.consequence() == Note) {
            let name = directory.parsed;
            self.leader_epochs
                .add(start, name.topic, name.partition, &place);
        }
        findings.extend(worst(of_log, self.accepted));
        Some(Reach {
            end: log.end(),
            faults,
            checkpointed: log.checkpointed,
        })
    }

    /// Judges what needs all partitions.
    pub(crate) fn end(&mut self, tell: Tell<'_>) {
        let start = self.start;
        census::without_moved(core::mem::take(&mut self.of_copies)).for_each(&mut *tell);
        let tell = &mut |finding| tell(self.once_registered(finding));
        let mut is_all_seen = start.log.is_some_and(|log| !log.obstacles.hide_something());
        for on in start
            .listed()
            .filter(|on| on.number == 0 || start.loads(on.number))
        {
            is_all_seen &= !on.disk.obstacles.hide_something();
            let obstacles = directories::obstacles(start, on.number, &on.disk.obstacles);
            obstacles
                .into_iter()
                .chain(directories::room(start, on))
                .for_each(&mut *tell);
        }
        let mut all = start.disks.iter().zip(&start.node.directories);
        is_all_seen &=
            all.all(|(disk, facts)| disk.is_some() || matches!(facts.state, State::Absent));
        if is_all_seen && start.is_broker && !start.is_running {
            self.census.missing(start, tell);
        }
        cleaner::judge(start)
            .into_iter()
            .chain(stale_disks::judge(start))
            .chain(self.leader_epochs.findings(start))
            .chain(self.start_offsets.findings(start))
            .chain(unclean_stop::judge(start))
            .chain(restored::suspended_cleanup(start))
            .for_each(tell);
    }

    /// Judges `meta.properties`. Kafka reads these files first, but their remedies need the partitions.
    pub(crate) fn markers(&self) -> Vec<Finding> {
        markers::judge(self.start, &self.census.assigned)
    }

    /// Returns a finding as the node meets it in this log directory.
    fn met_on(&self, on: Listed<'_>, finding: Finding) -> Finding {
        self.once_registered(if markers::is_offline(self.start, on.number) {
            finding.once_online()
        } else {
            finding
        })
    }

    fn once_registered(&self, finding: Finding) -> Finding {
        if self.may_wait {
            finding.not_logged()
        } else {
            finding
        }
    }
}

/// Returns the first of the sorted findings of a log, which stands for the others. If the user
/// accepts it, the first with each further code counts too.
fn worst(sorted: Vec<Finding>, accepted: &[Code]) -> Vec<Finding> {
    let is_accepted =
        |last: &Finding| last.consequence() != Fails && accepted.contains(&last.code());
    let mut chosen: Vec<Finding> = Vec::new();
    for finding in sorted {
        let stands_for_it = |last: &Finding| !is_accepted(last) || finding.consequence() == Note;
        if chosen.last().is_some_and(stands_for_it) {
            break;
        }
        if chosen.iter().all(|other| other.code() != finding.code()) {
            chosen.push(finding);
        }
    }
    chosen
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::startup::gaps::{shorter_than_checkpoint, unexplained_gap};
    use crate::startup::transactions::aborts_torn;
    use krabka_format_formatter::diagnostics::Consequence::Degraded;

    #[test]
    fn an_accepted_loss_hides_no_other_one() {
        let sorted = || {
            [
                Degraded.at("t-0", unexplained_gap(1, 2)),
                Degraded.at("t-0", unexplained_gap(5, 6)),
                Degraded.at("t-0", shorter_than_checkpoint(7, 9)),
                Note.at("t-0", aborts_torn()),
            ]
        };
        let codes = |accepted| -> Vec<Code> {
            worst(sorted().into(), accepted)
                .iter()
                .map(Finding::code)
                .collect()
        };
        assert_eq!(codes(&[]), [Code::RecordsMissing]);
        assert_eq!(
            codes(&[Code::RecordsMissing]),
            [Code::RecordsMissing, Code::PartitionShort]
        );
    }
}
