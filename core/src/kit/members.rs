//! The source of a plan, and the fate of each node. Every node gets the restored log, so no old quorum
//! is left, and a survivor needs no sound log of its own.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use sha2::{Digest as _, Sha256};

use super::error::KitError;
use super::schema::Report;
use super::{Wishes, files, nodes};
use crate::Code;
use crate::ids::Uuid;
use crate::node::{Coverage, LogEnd, Replica, Replicas};
use crate::repair::Machine;
use crate::rules::quorum::recovery::{self, PlanRefusal, voters};
use crate::rules::quorum::restore::{Unsafe, judge_source};
use crate::rules::quorum::{Quorum, listed, voter_ids_of};
use crate::rules::{Consequence, Finding};
use crate::shown::Shown;
use crate::voters::VoterSet;

pub(super) type Reports = BTreeMap<i32, Report>;

/// The metadata logs in a kit.
pub(super) struct Logs {
    pub(super) sound: Replicas,
    pub(super) damaged: Vec<DamagedLog>,
    /// The latest epoch that any of them has heard of.
    pub(super) known_epoch: i32,
}

pub(super) struct DamagedLog {
    pub(super) node_id: i32,
    /// The end of what comes before the damage.
    pub(super) end: LogEnd,
    pub(super) fault: String,
}

/// The nodes of the restored cluster.
pub(super) struct Members {
    pub(super) survivors: BTreeSet<i32>,
    pub(super) lost: BTreeSet<i32>,
    /// The id of the metadata log directory of each node that starts.
    pub(super) directory_ids: BTreeMap<i32, Uuid>,
    /// `None` for a static quorum.
    pub(super) voters: Option<VoterSet>,
}

impl Logs {
    pub(super) fn read(paths: &[String], machine: &mut Machine<'_>) -> Self {
        let files = files(machine);
        let mut sound = Replicas::observe(files, paths, BTreeMap::new(), machine.output);
        let known_epoch = sound.all.iter().map(Replica::known_epoch).fold(0, i32::max);
        let (quorum, mut kept, mut damaged) = (Quorum::of(&sound), Vec::new(), Vec::new());
        for log in &sound.all {
            let (node_id, end) = (log.node_id(), log.end());
            let has_bytes = log.summary.is_cut || end.offset > 0 || quorum.is_flawed(log);
            match judge_source(&quorum, log) {
                Err(Unsafe::Unfit(fault)) if has_bytes => damaged.push(DamagedLog {
                    node_id,
                    end,
                    fault,
                }),
                _ if end.offset == 0 => {}
                _ => kept.push(log.path.clone()),
            }
        }
        if kept != paths {
            sound = Replicas::observe(files, &kept, BTreeMap::new(), machine.output);
        }
        if let Some(number) = recovery::source(&Quorum::of(&sound)).map(|it| it.number) {
            sound.replay(number, files, machine.output);
        }
        Self {
            sound,
            damaged,
            known_epoch,
        }
    }

    /// Returns the latest log, if all survivors are of its cluster and its history.
    pub(super) fn source<'a>(
        &self,
        quorum: &Quorum<'a>,
        reports: &Reports,
    ) -> Result<&'a Replica, KitError> {
        let mut replayed = quorum
            .members
            .iter()
            .filter(|it| it.summary.coverage == Coverage::Whole);
        let Some(source) = replayed.next() else {
            let fault = self.damaged.first().map(|it| it.fault.clone());
            return Err(KitError::NoSoundLog(
                fault.unwrap_or_else(|| "None has records".into()),
            ));
        };
        judge_source(quorum, source).map_err(PlanRefusal::from)?;
        if let Some(other) = reports
            .values()
            .find(|it| Some(&*it.cluster_id) != source.cluster_id())
        {
            let (id, cluster, first) = (other.node_id, Shown(&other.cluster_id), source.node_id());
            return Err(KitError::NotOneCluster(format!(
                "Node {id} has the cluster id {cluster}, and node {first} has another"
            )));
        }
        let is_grave = |it: &Finding| {
            it.consequence() != Consequence::Note
                && ![Code::NotAVoter, Code::VotersBehind].contains(&it.code())
        };
        match quorum.judge().into_iter().find(is_grave) {
            Some(finding) => Err(KitError::NotOneCluster(finding.message())),
            None => Ok(source),
        }
    }
}

impl Members {
    pub(super) fn of(
        quorum: &Quorum<'_>,
        source: &Replica,
        reports: &Reports,
        wishes: &Wishes,
    ) -> Result<Self, KitError> {
        let (circumstances, retired) = (&wishes.circumstances, &wishes.retired_brokers);
        let survivors: BTreeSet<i32> = reports.keys().copied().collect();
        let brokers = source.summary.brokers.clone().unwrap_or_default();
        let old_voters = &voter_ids_of(source) | &quorum.voter_ids();
        let voter_ids = voters::ids(quorum, &old_voters, &survivors, circumstances)?;
        let declared = &circumstances.lost_brokers | retired;
        let lost = &without(&old_voters, &survivors) | &declared;
        require_none(&declared & &survivors, Unsafe::BothFates)?;
        require_none(
            without(&declared, &(&brokers | &old_voters)),
            Unsafe::UnknownLost,
        )?;
        let unseen = without(&brokers, &(&survivors | &lost));
        if !unseen.is_empty() {
            return Err(KitError::BrokersUnseen(nodes(unseen)));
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
        let starting = &(&voter_ids | &survivors) | &without(&brokers, retired);
        let directory_ids = directory_ids(&starting, reports, circumstances.earlier_restores);
        let mut members = Self {
            survivors,
            lost,
            directory_ids,
            voters: None,
        };
        if source.summary.is_dynamic {
            let mut voters = voters::with_addresses(quorum, &voter_ids, circumstances)?;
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

fn without(ids: &BTreeSet<i32>, others: &BTreeSet<i32>) -> BTreeSet<i32> {
    ids.difference(others).copied().collect()
}

fn require_none(ids: BTreeSet<i32>, why: fn(String) -> Unsafe) -> Result<(), PlanRefusal> {
    if ids.is_empty() {
        return Ok(());
    }
    Err(why(listed(ids.into_iter())).into())
}

/// A survivor keeps its id, since its partitions are assigned to it.
fn directory_ids(
    starting: &BTreeSet<i32>,
    reports: &Reports,
    earlier_restores: u8,
) -> BTreeMap<i32, Uuid> {
    let mut facts = Sha256::new_with_prefix([earlier_restores]);
    for report in reports.values() {
        facts.update(&report.stamp.digest);
    }
    let id_of = |node_id: &i32| {
        let kept = reports
            .get(node_id)
            .and_then(|it| *it.stamp.directories.first()?);
        kept.filter(|id| *id != Uuid::ZERO)
            .unwrap_or_else(|| voters::derived_id(facts.clone(), *node_id))
    };
    starting.iter().map(|id| (*id, id_of(id))).collect()
}
