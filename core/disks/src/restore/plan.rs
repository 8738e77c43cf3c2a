//! `restore plan`: reports the losses, and stores the plan, the new metadata segment and
//! `finish.sh`.
//!
//! Planning reads only the kit, so it can run on any machine. No plan is stored until the operator
//! has accepted the losses and the returning records (INV-11, INV-13).
//! `plan.json` is written last and has the
//! checksums of the other files, so an interrupted run cannot leave a usable mix of two plans.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::mem;

use krabka_format_formatter::internal::filesystem::{FinishProgram, join};
use krabka_format_formatter::internal::layout::METADATA_PARTITION;

use super::answer::{Answer, restore_command};
use super::checksums::{checksum_file, content_id};
use super::error::KitError;
use super::forecast::{Forecast, SetAsideLog};
use super::forecast_text::full_text;
use super::listed_files::ListedFiles;
use super::members::{Members, MetadataLogs, Reports};
use super::replica_selection::ReplicaSelection;
use super::restored_state::RestoredState;
use super::schema::{Availability, NodePlan, Plan};
use super::script::Facts;
use super::store::{FACTS, FORECAST, JAR, Kit, PLAN, SCRIPT, SEGMENT};
use super::{PlanOptions, absent_nodes, deleted_records, format_nodes, group_logs};
use crate::cluster::Quorum;
use crate::cluster::inputs::RestoreInputs;
use crate::dump::IsoTime;
use crate::metadata_log::image::ClusterImage;
use crate::node::{LoadedLog, Replica};
use crate::remedy::LogFile;
use crate::remedy::restore::{set_bootstrap_servers, set_static_voters};
use crate::repair::Machine;
use crate::restore::new_log::copied::{chosen_files, metadata_version};
use crate::restore::new_log::error::RestoreRefusal;
use crate::restore::new_log::segment::{self, Segment};
use crate::restore::new_log::unclean;

/// The inputs of a plan.
struct Planner<'a> {
    options: &'a PlanOptions,
    logs: &'a MetadataLogs,
    source: &'a Replica,
    log: &'a LoadedLog,
    image: &'a ClusterImage,
    /// True if the surviving voters prove that the source has every committed metadata record.
    has_all_commits: bool,
    members: Members,
    selection: ReplicaSelection,
    reports: Reports,
}

/// The generated output, before it is stored in the kit.
struct Draft {
    availability: Availability,
    segment: Segment,
    facts: String,
    forecast: Forecast,
}

pub(super) fn run(
    path: &str,
    options: &PlanOptions,
    machine: &mut Machine<'_>,
    answer: &mut Answer,
) -> Result<(), KitError> {
    let kit = Kit::open(path, machine)?;
    let program = kit.folder.repairable()?.finish_program();
    let program = program.ok_or(KitError::NoFinishProgram)?;
    kit.require_current_reports()?;
    let mut listed_files = ListedFiles::new(machine.filesystem);
    let mut reports = Reports::new();
    let mut paths = Vec::new();
    for (node_id, entry) in kit.survivors()? {
        let report = kit.report(&entry)?;
        answer.notes.extend_from_slice(&report.notes);
        if !report.files.is_empty() {
            let folder = join(path, &entry.name);
            listed_files.add(&folder, &report.files);
            paths.push(folder);
        }
        reports.insert(node_id, report);
    }
    if reports.is_empty() {
        return Err(KitError::NothingCollected);
    }
    let logs = &MetadataLogs::read(&paths, &listed_files, machine);
    let quorum = &Quorum::new(&logs.valid);
    let source = logs.source(quorum, &reports)?;
    let log = source.node.log.as_ref().ok_or(RestoreRefusal::Version)?;
    discard_unproven_deletions(quorum, source, &mut reports);
    let has_complete_log = |id| {
        reports
            .get(&id)
            .is_some_and(|report| !report.is_log_truncated)
    };
    let image = log.image().ok_or(RestoreRefusal::Version)?;
    let has_all_commits = quorum.has_all_commits(&has_complete_log) && !options.has_backups;
    let members = Members::resolve(quorum, source, &image.metadata, &reports, options)?;
    let selection = ReplicaSelection::choose(&mut reports);
    let mut planner = Planner {
        options,
        logs,
        source,
        log,
        image,
        has_all_commits,
        members,
        selection,
        reports,
    };
    let draft = planner.draft()?;
    let plan = planner.into_plan(&draft, program, &kit)?;
    let id = content_id(&plan);
    draft
        .forecast
        .render(&draft.segment.outlook, &join(path, FORECAST), answer);
    // The operator needs the full list to decide on `--accept-loss`.
    kit.copy(FORECAST, &mut full_text(&id, answer).as_bytes())?;
    let consent = require_consent(&draft.forecast, options);
    let edits = deleted_records::store(&kit, &draft.forecast.probable_starts)?;
    answer.notes.extend(edits);
    answer.forecast = Some(draft.forecast);
    consent?;
    answer.awaited_nodes = kit.nodes_without_receipt(&plan)?;
    kit.copy(SEGMENT, draft.segment.open().as_mut())?;
    kit.copy(SCRIPT, &mut { program.launcher })?;
    kit.copy(JAR, &mut { program.jar })?;
    kit.copy(FACTS, &mut draft.facts.as_bytes())?;
    kit.write(PLAN, &plan, plan.version())?;
    add_apply_step(path, &id, &plan, answer);
    answer.plan_id = Some(id);
    Ok(())
}

fn require_consent(forecast: &Forecast, options: &PlanOptions) -> Result<(), KitError> {
    match (&forecast.loss_id, &forecast.old_records_id) {
        (Some(id), _) if options.accepted_loss.as_ref() != Some(id) => {
            Err(KitError::LossNotAccepted(id.clone()))
        }
        (_, Some(id)) if options.accepted_old_records.as_ref() != Some(id) => {
            Err(KitError::OldRecordsNotAccepted(id.clone()))
        }
        (Some(_) | None, Some(_) | None) => Ok(()),
    }
}

/// Tells the operator where to apply a stored plan.
fn add_apply_step(path: &str, id: &str, plan: &Plan, answer: &mut Answer) {
    let all_nodes = format_nodes(plan.node_plans.keys().copied());
    let text = format!(
        "Plan {id} is stored. Back up the survivors so that you can roll back. Copy the kit to \
         {all_nodes}, and apply it on each node, with all its log directories:"
    );
    answer.add_next_step(text, restore_command("apply", path));
}

/// A topic counts as deleted if a broker's metadata log has it and the source does not. That only
/// holds if the source continues the broker's log, so the evidence of other brokers is discarded.
fn discard_unproven_deletions(quorum: &Quorum<'_>, source: &Replica, reports: &mut Reports) {
    for (node_id, report) in reports {
        let own_log = quorum.members.iter().find(|log| log.node_id() == *node_id);
        if own_log.is_none_or(|own_log| quorum.first_extra_offset(own_log, source).is_some()) {
            for topic in &mut report.holdings.topics {
                topic.is_in_own_log = false;
            }
        }
    }
}

impl Planner<'_> {
    fn draft(&mut self) -> Result<Draft, KitError> {
        let metadata = &self.image.metadata;
        let members = &self.members;
        let holdings = self
            .reports
            .iter()
            .map(|(id, report)| (*id, &report.holdings));
        let inputs = RestoreInputs {
            source: self.source,
            known_epoch: self.logs.known_epoch,
            survivors: &members.survivors,
            lost: &members.lost,
            voters: members.voters.as_ref(),
            earlier_restores: self.options.earlier_restores,
            holdings: &holdings.collect(),
        };
        let mut restored_state = RestoredState::predict(&inputs, metadata, &self.reports);
        let is_stale = !self.has_all_commits
            || restored_state.is_ahead_of_source
            || inputs.earlier_restores > 0;
        let cleanup_settings = if is_stale {
            restored_state.suspend_cleanup(metadata)
        } else {
            Vec::new()
        };
        let availability = absent_nodes::predict(&inputs, metadata, &members.voter_ids);
        let inputs_fingerprint = inputs.fingerprint().with_kit_inputs(is_stale);
        let version = metadata_version(self.image)?;
        let mut segment = segment::write(
            &inputs,
            &inputs_fingerprint,
            self.image,
            version,
            &cleanup_settings,
        )?;
        for (topic, lost) in mem::take(&mut restored_state.moved) {
            segment.outlook.losses.add(&topic, lost);
        }
        let mut forecast = self.forecast(&segment, is_stale);
        forecast.add_totals(&restored_state.end_offsets);
        forecast.incomplete_group_logs = group_logs::find_incomplete(
            &forecast,
            &restored_state.end_offsets,
            self.options.has_backups,
        );
        forecast.open_transactions = mem::take(&mut restored_state.open_transactions);
        forecast.probable_starts = mem::take(&mut restored_state.probable_starts);
        forecast.old_records_id = deleted_records::consent_id(&forecast.probable_starts);
        // After a power cut, every replica may have lost its last records without a trace.
        let is_clean = self.reports.values().all(|report| report.is_clean);
        forecast.clients_wait =
            forecast.is_lossy() || !is_clean || !forecast.open_transactions.is_empty();
        let facts = Facts {
            cluster_id: self.source.cluster_id().unwrap_or_default(),
            metadata,
            segment: &segment,
            restored_state: &restored_state,
            retired_brokers: &self.options.retired_brokers,
            forecast: &forecast,
        };
        let facts = facts.text();
        Ok(Draft {
            availability,
            segment,
            facts,
            forecast,
        })
    }

    fn forecast(&mut self, segment: &Segment, is_stale: bool) -> Forecast {
        let outlook = &segment.outlook;
        let end = self.source.end();
        let damaged = self.logs.damaged.iter().map(|log| SetAsideLog {
            node_id: log.node_id,
            is_loss: is_stale || log.end > end,
        });
        let mut forecast = Forecast {
            survivors: self.members.survivors.iter().copied().collect(),
            lost_nodes: self.members.lost.iter().copied().collect(),
            source: self.source.node_id(),
            source_end_offset: end.offset,
            source_ends_at: IsoTime(self.time_ms()).to_string(),
            cleanup_suspended: is_stale,
            has_backups: self.options.has_backups,
            elections_stay_off: unclean::is_still_suspended(&self.image.metadata),
            quick_nodes: self
                .reports
                .values()
                .filter(|report| report.is_quick)
                .map(|report| report.node_id)
                .collect(),
            damaged_logs: damaged.collect(),
            losses: outlook.losses.iter().map(Into::into).collect(),
            holes: mem::take(&mut self.selection.holes),
            set_aside: mem::take(&mut self.selection.set_aside),
            kept_topics: outlook.kept.iter().map(Into::into).collect(),
            stray_topics: outlook.strays.iter().map(Into::into).collect(),
            ..Forecast::default()
        };
        // List first what `--accept-loss` accepts.
        forecast.set_aside.sort_by_key(|replica| !replica.is_loss);
        forecast.loss_id = forecast.compute_loss_id();
        forecast
    }

    fn time_ms(&self) -> i64 {
        self.source.summary.last_time_ms.unwrap_or(0)
    }

    fn into_plan(
        mut self,
        draft: &Draft,
        program: FinishProgram,
        kit: &Kit,
    ) -> Result<Plan, KitError> {
        let survivors = kit.survivors()?;
        let source = self.source.node_id();
        let entry = survivors.get(&source).ok_or(KitError::PlanOutdated)?;
        let log = kit.folder.enter(&entry.name)?.enter(METADATA_PARTITION)?;
        let mut copies: Vec<LogFile> = Vec::new();
        for (name, max_bytes) in chosen_files(self.log)? {
            let mut file = log.open_below(&[name])?;
            copies.push(checksum_file(name, file.as_mut(), max_bytes).map_err(log.at(name))?);
        }
        let time_ms = self.time_ms();
        let is_unprivileged = self.reports.values().all(|report| report.is_unprivileged);
        let mut node_plans = BTreeMap::new();
        for (&node_id, &directory_id) in &self.members.directory_ids {
            let report = self.reports.remove(&node_id);
            let details = report.iter().flat_map(|report| &report.details);
            let replica_disks = details
                .filter_map(|(name, details)| details.disk.map(|disk| (name.clone(), disk)))
                .collect();
            let node_plan = NodePlan {
                directory_id,
                fingerprint: report.map(|report| report.fingerprint),
                replica_disks,
                replica_actions: self
                    .selection
                    .actions_by_node
                    .remove(&node_id)
                    .unwrap_or_default(),
            };
            node_plans.insert(node_id, node_plan);
        }
        let advice = if self.members.voters.is_some() {
            set_bootstrap_servers
        } else {
            set_static_voters
        };
        let addresses = self.options.new_addresses.as_ref();
        let segment = checksum_file(&draft.segment.name, draft.segment.open().as_mut(), u64::MAX);
        let checksum = |name, mut bytes: &[u8]| {
            checksum_file(name, &mut bytes, u64::MAX).map_err(kit.folder.at(name))
        };
        Ok(Plan {
            cluster_id: self.source.cluster_id().unwrap_or_default().into(),
            reports: survivors
                .into_iter()
                .map(|(id, entry)| (id, entry.id))
                .collect(),
            source,
            time_ms,
            copies,
            segment: segment.map_err(kit.folder.at(SEGMENT))?,
            script: checksum(SCRIPT, program.launcher)?,
            jar: Some(checksum(JAR, program.jar)?),
            facts: Some(checksum(FACTS, draft.facts.as_bytes())?),
            node_plans,
            clients_wait: draft.forecast.clients_wait,
            configuration: addresses.map(|voters| advice(&voters.to_string()).advice().into()),
            availability: Some(draft.availability.clone()),
            is_unprivileged,
            has_probable_starts: !draft.forecast.probable_starts.is_empty(),
        })
    }
}
