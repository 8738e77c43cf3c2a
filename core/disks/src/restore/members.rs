//! Chooses the source metadata log and the nodes of the restored cluster.
//!
//! All survivors must belong to one cluster with one history. Every known broker must be
//! collected or known to be lost, because an overlooked broker may have the latest records.
//!
//! Every node receives the restored log. No old quorum can therefore form again, and a survivor
//! does not need a valid metadata log of its own.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, DoctorEffect};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::internal::voters::VoterSet;
use sha2::{Digest as _, Sha256};

use super::error::KitError;
use super::listed_files::ListedFiles;
use super::refusal::PlanRefusal;
use super::schema::NodeReport;
use super::voters;
use super::{PlanOptions, files, format_nodes};
use crate::cluster::recovery;
use crate::cluster::restore_safety::{UnsafeRestore, check_source};
use crate::cluster::{Quorum, join_ids, voter_ids_of};
use crate::metadata_log::image::{Metadata, PartitionList};
use crate::node::{Coverage, LogEnd, NodeFiles, Replica, Replicas};
use crate::repair::Machine;

/// The latest report of each survivor, by node id.
pub(super) type Reports = BTreeMap<i32, NodeReport>;

/// The metadata logs in a kit.
pub(super) struct MetadataLogs {
    pub(super) valid: Replicas,
    pub(super) damaged: Vec<DamagedLog>,
    /// The highest quorum epoch in any log, including the damaged logs.
    pub(super) known_epoch: i32,
}

pub(super) struct DamagedLog {
    pub(super) node_id: i32,
    /// The end of what comes before the damage.
    pub(super) end: LogEnd,
    pub(super) reason: String,
}

/// The nodes of the restored cluster.
pub(super) struct Members {
    pub(super) survivors: BTreeSet<i32>,
    pub(super) lost: BTreeSet<i32>,
    /// The id of the metadata log directory of each node that starts.
    pub(super) directory_ids: BTreeMap<i32, Uuid>,
    pub(super) voter_ids: BTreeSet<i32>,
    /// `None` for a static quorum.
    pub(super) voters: Option<VoterSet>,
}

impl MetadataLogs {
    /// Separates valid logs from damaged ones, skips empty logs, and replays the latest valid log.
    pub(super) fn read(
        paths: &[String],
        listed_files: &ListedFiles<'_>,
        machine: &mut Machine<'_>,
    ) -> Self {
        let files = NodeFiles {
            filesystem: listed_files,
            ..files(machine)
        };
        let mut valid = Replicas::observe(files, paths, BTreeMap::new(), machine.output);
        let known_epoch = valid.all.iter().map(Replica::known_epoch).fold(0, i32::max);
        let quorum = Quorum::new(&valid);
        let mut kept = Vec::new();
        let mut damaged = Vec::new();
        for log in &valid.all {
            let node_id = log.node_id();
            let end = log.end();
            let has_bytes = log.summary.is_cut || end.offset > 0 || quorum.is_flawed(log);
            match check_source(&quorum, log) {
                Err(UnsafeRestore::Unfit(reason)) if has_bytes => damaged.push(DamagedLog {
                    node_id,
                    end,
                    reason,
                }),
                _ if end.offset == 0 => {}
                _ => kept.push(log.path.clone()),
            }
        }
        if kept != paths {
            valid = Replicas::observe(files, &kept, BTreeMap::new(), machine.output);
        }
        if let Some(number) =
            recovery::choose_source(&Quorum::new(&valid)).map(|source| source.number)
        {
            valid.replay(number, files, machine.output);
        }
        Self {
            valid,
            damaged,
            known_epoch,
        }
    }

    /// Returns the latest valid log. Fails if the survivors differ in cluster id or history.
    pub(super) fn source<'a>(
        &self,
        quorum: &Quorum<'a>,
        reports: &Reports,
    ) -> Result<&'a Replica, KitError> {
        let mut replayed = quorum
            .members
            .iter()
            .filter(|log| log.summary.coverage == Coverage::Whole);
        let Some(source) = replayed.next() else {
            let reason = self.damaged.first().map(|log| log.reason.clone());
            return Err(reason.map_or(KitError::NoMetadata, KitError::NoValidLog));
        };
        check_source(quorum, source).map_err(PlanRefusal::from)?;
        if let Some(other) = reports
            .values()
            .find(|report| Some(&*report.cluster_id) != source.cluster_id())
        {
            let id = other.node_id;
            let cluster = Shown(&other.cluster_id);
            let first = source.node_id();
            return Err(KitError::NotOneCluster(format!(
                "Node {id} has the cluster id {cluster}, but node {first} has a different one"
            )));
        }
        let is_conflict = |finding: &Diagnostic| {
            finding.doctor_effect() != DoctorEffect::Note
                && ![Code::NotAVoter, Code::VotersBehind].contains(&finding.code())
        };
        match quorum.check().into_iter().find(is_conflict) {
            Some(finding) => Err(KitError::NotOneCluster(finding.message())),
            None => Ok(source),
        }
    }
}

impl Members {
    /// Combines the source's metadata with the operator's options, and refuses contradictions.
    pub(super) fn resolve(
        quorum: &Quorum<'_>,
        source: &Replica,
        metadata: &Metadata,
        reports: &Reports,
        options: &PlanOptions,
    ) -> Result<Self, KitError> {
        let retired = &options.retired_brokers;
        let survivors: BTreeSet<i32> = reports.keys().copied().collect();
        let mut brokers = source.summary.brokers.clone().unwrap_or_default();
        // Unregistering a broker leaves it in the replica lists, and `finish.sh` would wait for it.
        for topic in metadata.topics.iter() {
            for partition in topic.partitions.values() {
                brokers.extend(partition.list(PartitionList::Replicas));
            }
        }
        let old_voters = &voter_ids_of(source) | &quorum.voter_ids();
        let voter_ids = voters::new_voter_ids(quorum, &old_voters, &survivors, options)?;
        let declared_lost = &options.lost_brokers | retired;
        // A voter that was not collected counts as lost. A broker must be declared lost.
        let lost = &difference(&old_voters, &survivors) | &declared_lost;
        require_empty(&declared_lost & &survivors, PlanRefusal::SurvivingAndLost)?;
        require_empty(
            difference(&declared_lost, &(&brokers | &old_voters)),
            PlanRefusal::UnknownLost,
        )?;
        let unaccounted = difference(&brokers, &(&survivors | &lost));
        if !unaccounted.is_empty() {
            return Err(KitError::BrokersNotCollected(format_nodes(unaccounted)));
        }
        if voter_ids.is_empty() {
            return Err(PlanRefusal::AddressesNotKnown.into());
        }
        if let Some(id) = voter_ids
            .difference(&old_voters)
            .find(|id| brokers.contains(id))
        {
            return Err(PlanRefusal::BrokerAsVoter(*id).into());
        }
        if let Some(id) = voter_ids.intersection(retired).next() {
            return Err(KitError::RetiredVoter(*id));
        }
        let starting_nodes = &(&voter_ids | &survivors) | &difference(&brokers, retired);
        let directory_ids = directory_ids(&starting_nodes, reports, options.earlier_restores);
        let mut members = Self {
            survivors,
            lost,
            directory_ids,
            voter_ids,
            voters: None,
        };
        if source.summary.is_dynamic {
            let mut voters = voters::with_addresses(quorum, &members.voter_ids, options)?;
            for voter in &mut voters {
                voter.directory_id = members
                    .directory_ids
                    .get(&voter.node_id)
                    .copied()
                    .unwrap_or(Uuid::ZERO);
            }
            members.voters = Some(VoterSet::new(voters).map_err(PlanRefusal::from)?);
        }
        Ok(members)
    }
}

fn difference(ids: &BTreeSet<i32>, others: &BTreeSet<i32>) -> BTreeSet<i32> {
    ids.difference(others).copied().collect()
}

fn require_empty(
    ids: BTreeSet<i32>,
    refusal: fn(String) -> PlanRefusal,
) -> Result<(), PlanRefusal> {
    if ids.is_empty() {
        return Ok(());
    }
    Err(refusal(join_ids(ids.into_iter())))
}

/// Assigns the ids of the metadata log directories. A survivor keeps its id, because partitions are
/// assigned to it. New ids derive from the reports, so planning twice gives the same plan.
fn directory_ids(
    starting_nodes: &BTreeSet<i32>,
    reports: &Reports,
    earlier_restores: u8,
) -> BTreeMap<i32, Uuid> {
    let mut seed = Sha256::new_with_prefix([earlier_restores]);
    for report in reports.values() {
        seed.update(&report.fingerprint.digest);
    }
    let directory_id_of = |node_id: &i32| {
        let kept = reports
            .get(node_id)
            .and_then(|report| *report.fingerprint.directories.first()?);
        kept.filter(|id| *id != Uuid::ZERO)
            .unwrap_or_else(|| voters::derive_directory_id(seed.clone(), *node_id))
    };
    starting_nodes
        .iter()
        .map(|id| (*id, directory_id_of(id)))
        .collect()
}
