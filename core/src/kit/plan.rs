//! `restore plan`: says what is lost, and stores the new segment, the script and each node's part.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::mem;

use super::answer::{Answer, command};
use super::checksums::{describe, id_of};
use super::error::KitError;
use super::forecast::{Forecast, LogSetAside};
use super::members::{Logs, Members, Reports};
use super::replica_selection::Mends;
use super::restored_state::Aftermath;
use super::schema::{Part, Plan};
use super::script::Script;
use super::store::{Kit, PLAN, SCRIPT, SEGMENT};
use super::{Wishes, nodes};
use crate::dump::IsoTime;
use crate::filesystem::join;
use crate::image::ClusterImage;
use crate::layout::METADATA_PARTITION;
use crate::node::{LoadedLog, Replica};
use crate::remedy::LogFile;
use crate::remedy::restore::{set_bootstrap_servers, set_static_voters};
use crate::repair::Machine;
use crate::restore::error::RestoreRefusal;
use crate::restore::notes;
use crate::restore::segment::{self, Purpose, Segment};
use crate::restore::source::{chosen_files, metadata_version};
use crate::rules::quorum::Quorum;
use crate::rules::quorum::inputs::Inputs;

/// What a plan is made from.
struct Basis<'a> {
    wishes: &'a Wishes,
    logs: &'a Logs,
    source: &'a Replica,
    log: &'a LoadedLog,
    image: &'a ClusterImage,
    has_all_commits: bool,
    members: Members,
    mends: Mends,
    reports: Reports,
}

/// What it adds to the kit.
struct Draft {
    segment: Segment,
    script: String,
    forecast: Forecast,
}

pub(super) fn run(
    path: &str,
    wishes: &Wishes,
    machine: &mut Machine<'_>,
    answer: &mut Answer,
) -> Result<(), KitError> {
    let kit = Kit::open(path, machine)?;
    let (mut reports, mut paths) = (Reports::new(), Vec::new());
    for (node_id, filed) in kit.survivors()? {
        let report = kit.report(&filed)?;
        answer.notes.extend_from_slice(&report.notes);
        paths.extend((!report.files.is_empty()).then(|| join(path, &filed.name)));
        reports.insert(node_id, report);
    }
    if reports.is_empty() {
        return Err(KitError::NothingCollected);
    }
    let logs = &Logs::read(&paths, machine);
    let quorum = &Quorum::of(&logs.sound);
    let source = logs.source(quorum, &reports)?;
    let log = source.node.log.as_ref().ok_or(RestoreRefusal::Version)?;
    doubt_deletions(quorum, source, &mut reports);
    let is_whole = |id| reports.get(&id).is_some_and(|it| !it.is_log_short);
    let mut basis = Basis {
        wishes,
        logs,
        source,
        log,
        image: log.image().ok_or(RestoreRefusal::Version)?,
        has_all_commits: quorum.has_all_commits(&is_whole) && !wishes.has_backups,
        members: Members::of(quorum, source, &reports, wishes)?,
        mends: Mends::choose(&mut reports),
        reports,
    };
    let draft = basis.draft()?;
    let plan = basis.plan(&draft, &kit)?;
    answer
        .notes
        .extend(notes::of_outlook(&draft.segment.outlook));
    draft.forecast.tell(answer);
    let loss_id = answer.forecast.insert(draft.forecast).loss_id.clone();
    if let Some(id) = loss_id.filter(|id| wishes.accepted_loss.as_ref() != Some(id)) {
        return Err(KitError::LossNotAccepted(id));
    }
    answer.awaited_nodes = kit.awaited(&plan)?;
    kit.copy(SEGMENT, draft.segment.open().as_mut())?;
    kit.copy(SCRIPT, &mut draft.script.as_bytes())?;
    kit.write(PLAN, &plan)?;
    let (id, all) = (id_of(&plan), nodes(plan.parts.into_keys()));
    let text = format!(
        "Plan {id} is stored. For a way back, back up the survivors. Copy the kit to {all}, and \
         apply it on each, with all its log directories:"
    );
    answer.then(text, command("apply", path));
    answer.plan_id = Some(id);
    Ok(())
}

/// A topic counts as deleted if a broker's log has it, and the source does not. That follows only if the
/// source goes on from that log.
fn doubt_deletions(quorum: &Quorum<'_>, source: &Replica, reports: &mut Reports) {
    for (node_id, report) in reports {
        let own = quorum.members.iter().find(|it| it.node_id() == *node_id);
        if own.is_none_or(|own| quorum.beyond(own, source).is_some()) {
            for topic in &mut report.holdings.topics {
                topic.is_in_own_log = false;
            }
        }
    }
}

impl Basis<'_> {
    fn draft(&mut self) -> Result<Draft, KitError> {
        let (metadata, members) = (&self.image.metadata, &self.members);
        let holdings = self.reports.iter().map(|(id, it)| (*id, &it.holdings));
        let inputs = Inputs {
            source: self.source,
            known_epoch: self.logs.known_epoch,
            survivors: &members.survivors,
            lost: &members.lost,
            voters: members.voters.as_ref(),
            earlier_restores: self.wishes.circumstances.earlier_restores,
            answers: &holdings.collect(),
        };
        let mut aftermath = Aftermath::of(&inputs, metadata, &self.reports);
        let is_stale =
            !self.has_all_commits || aftermath.outruns_source || inputs.earlier_restores > 0;
        let holds = if is_stale {
            aftermath.holds(metadata)
        } else {
            Vec::new()
        };
        let (fingerprint, version) = (
            inputs.fingerprint().of_kit(is_stale),
            metadata_version(self.image)?,
        );
        let mut segment = segment::write(
            &inputs,
            &fingerprint,
            self.image,
            version,
            Purpose::Kit { settings: &holds },
        )?;
        for (topic, lost) in mem::take(&mut aftermath.moved) {
            segment.outlook.losses.add(&topic, lost);
        }
        let mut forecast = self.forecast(&segment, is_stale);
        forecast.open_transactions = mem::take(&mut aftermath.open_transactions);
        // A power cut can take the last records of every replica that is left, without a trace.
        let is_clean = self.reports.values().all(|it| it.is_clean);
        forecast.clients_wait =
            forecast.is_lossy() || !is_clean || !forecast.open_transactions.is_empty();
        let script = Script {
            cluster_id: self.source.cluster_id().unwrap_or_default(),
            metadata,
            restored: &segment.restored,
            aftermath: &aftermath,
            retired_brokers: &self.wishes.retired_brokers,
            forecast: &forecast,
        };
        let script = script.text();
        Ok(Draft {
            segment,
            script,
            forecast,
        })
    }

    fn forecast(&mut self, segment: &Segment, is_stale: bool) -> Forecast {
        let (outlook, end) = (&segment.outlook, self.source.end());
        let damaged = self.logs.damaged.iter().map(|log| LogSetAside {
            node_id: log.node_id,
            is_loss: is_stale || log.end > end,
        });
        let mut forecast = Forecast {
            survivors: self.members.survivors.iter().copied().collect(),
            lost_nodes: self.members.lost.iter().copied().collect(),
            source: self.source.node_id(),
            source_end_offset: end.offset,
            source_ends_at: IsoTime(self.time_ms()).to_string(),
            cleanup_held: is_stale,
            quick_nodes: self
                .reports
                .values()
                .filter(|it| it.is_quick)
                .map(|it| it.node_id)
                .collect(),
            damaged_logs: damaged.collect(),
            losses: outlook.losses.iter().map(Into::into).collect(),
            holes: mem::take(&mut self.mends.holes),
            set_aside: mem::take(&mut self.mends.set_aside),
            kept_topics: outlook.kept.iter().map(Into::into).collect(),
            stray_topics: outlook.strays.iter().map(Into::into).collect(),
            ..Forecast::default()
        };
        // The notes have a limit, and must show what `--accept-loss` stands for.
        forecast.set_aside.sort_by_key(|it| !it.is_loss);
        forecast.loss_id = forecast.loss();
        forecast
    }

    fn time_ms(&self) -> i64 {
        self.source.summary.last_time_ms.unwrap_or(0)
    }

    fn plan(mut self, draft: &Draft, kit: &Kit) -> Result<Plan, KitError> {
        let (survivors, source) = (kit.survivors()?, self.source.node_id());
        let filed = survivors.get(&source).ok_or(KitError::PlanOutdated)?;
        let log = kit.folder.enter(&filed.name)?.enter(METADATA_PARTITION)?;
        let mut copies: Vec<LogFile> = Vec::new();
        for (name, most) in chosen_files(self.log)? {
            copies.push(
                describe(name, log.open_below(&[name])?.as_mut(), most).map_err(log.at(name))?,
            );
        }
        let time_ms = self.time_ms();
        let parts = self
            .members
            .directory_ids
            .iter()
            .map(|(id, &directory_id)| {
                let stamp = self.reports.remove(id).map(|it| it.stamp);
                let mends = self.mends.of_nodes.remove(id).unwrap_or_default();
                (
                    *id,
                    Part {
                        directory_id,
                        stamp,
                        mends,
                    },
                )
            });
        let advice = if self.members.voters.is_some() {
            set_bootstrap_servers
        } else {
            set_static_voters
        };
        let addresses = self.wishes.circumstances.new_addresses.as_ref();
        let segment = describe(&draft.segment.name, draft.segment.open().as_mut(), u64::MAX);
        let script = describe(SCRIPT, &mut draft.script.as_bytes(), u64::MAX);
        Ok(Plan {
            cluster_id: self.source.cluster_id().unwrap_or_default().into(),
            reports: survivors.into_iter().map(|(id, it)| (id, it.id)).collect(),
            source,
            time_ms,
            copies,
            segment: segment.map_err(kit.folder.at(SEGMENT))?,
            script: script.map_err(kit.folder.at(SCRIPT))?,
            parts: parts.collect(),
            clients_wait: draft.forecast.clients_wait,
            configuration: addresses.map(|it| advice(&it.to_string()).advice().into()),
        })
    }
}
