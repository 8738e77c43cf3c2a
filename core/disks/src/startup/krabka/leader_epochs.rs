//! Detects a disk that is from an earlier run than the node's other disks.
//!
//! Each start raises the epoch of a partition that has no other replica, and krabka stores an epoch as
//! soon as it leads. Another disk with only current epochs shows that the node has got that far.

use alloc::collections::BTreeMap;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use crate::node::PartitionFacts;
use crate::remedy::krabka as remedy;
use crate::remedy::peers::Peers;
use crate::startup::{PartitionDirectory, Startup};

declare_rules! {
    fn from_earlier_run() {
        code: PartitionShort,
        doctor: Unknown,
        message: "has only partitions that lack the epoch in which this node last led them, unlike another \
                  log directory. If it is an older copy, any records written since are missing",
    }

    fn ahead_of_metadata(found: i32, latest: i32) {
        code: VotersBehind,
        doctor: Unknown,
        message: "has leader epoch {found}, but the metadata log of the only voter ends at {latest}. If that \
                  log's disk is an older copy, it lacks the topics and records since",
    }
}

#[derive(Default)]
struct DiskEpochs {
    has_current: bool,
    has_outdated: bool,
}

#[derive(Default)]
pub(super) struct LeaderEpochs {
    by_disk: BTreeMap<usize, DiskEpochs>,
    /// The first partition with an epoch that the only voter has not begun.
    ahead: Option<Diagnostic>,
}

impl LeaderEpochs {
    pub(super) fn add(
        &mut self,
        startup: &Startup<'_>,
        directory: PartitionDirectory<'_>,
        facts: &PartitionFacts,
    ) {
        let name = directory.parsed;
        let replica = startup.replica(name.topic, name.partition);
        let Some((replica, found)) = replica.zip(facts.files.krabka.last_epoch.value()) else {
            return;
        };
        // The directory of a deleted topic may have any epoch.
        let may_be_recreated =
            (startup.log).is_some_and(|log| log.records.topics.may_be_recreated(replica.topic.id));
        if let Some(partition) = replica.topic.partitions.get(name.partition)
            && found.epoch > partition.leader_epoch
            && startup.has_log_of_only_voter()
            && !may_be_recreated
        {
            let path = directory.log_dir.target(directory.name).path();
            let finding = ahead_of_metadata(found.epoch, partition.leader_epoch).at_path(&path);
            self.ahead
                .get_or_insert(finding.with(remedy::keep_the_metadata_log()));
        }
        if replica.peers == Peers::None
            && let Some(latest) = startup.last_led_epoch(name.topic, name.partition)
        {
            let disk = self.by_disk.entry(directory.log_dir.number).or_default();
            disk.has_current |= found.epoch >= latest;
            disk.has_outdated |= found.epoch < latest;
        }
    }

    pub(super) fn findings(&self, startup: &Startup<'_>) -> impl Iterator<Item = Diagnostic> {
        let has_applied_elections = self.by_disk.values().any(|disk| !disk.has_outdated);
        let is_outdated =
            move |(_, disk): &(&usize, &DiskEpochs)| has_applied_elections && !disk.has_current;
        let outdated = self.by_disk.iter().filter(is_outdated).map(|(number, _)| {
            let finding = from_earlier_run().at_path(startup.path(*number));
            finding.with(remedy::mount_the_disk())
        });
        outdated.chain(self.ahead.clone())
    }
}
