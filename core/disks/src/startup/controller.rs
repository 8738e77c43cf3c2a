//! The metadata log directory as a whole: whether the log is there, and the files that stand in for it
//! before the first start (`KafkaRaftServer`, `BootstrapDirectory`).

use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::{Degraded, Fails, Note, Unknown};
use krabka_format_formatter::diagnostics::bootstrap::{
    self, bootstrap_damaged, replace_bootstrap_files,
};
use krabka_format_formatter::diagnostics::partitions::{Cause, Orphans};
use krabka_format_formatter::diagnostics::{
    Detail, DirectoryFacts, Finding, MetadataLog, Unread, placement, problems,
};
use krabka_format_formatter::filesystem::{ErrorKind, join};
use krabka_format_formatter::layout::{BOOTSTRAP_CHECKPOINT, METADATA_PARTITION, ZERO_CHECKPOINT};

use super::{Listed, Start, newer, raft, seed};
use crate::metadata_log::verdict::State;
use crate::node::{LoadedLog, Replayed};
use crate::remedy::directories::drop_bootstrap_file;
use crate::remedy::metadata_log::{bring_it_back, mount_the_target};

problems! {
    bootstrap_not_read(why: Detail<'_>) => BootstrapRecords, "was not read: {why}";
    bootstrap_refused() => BootstrapRecords, "is damaged, so the node stops";
    bootstrap_is_a_directory() => BootstrapRecords, "is damaged, so the node stops",
        logs "Is a directory";
    bootstrap_misleads() => BootstrapRecords,
        "is damaged, so the cluster may bootstrap with the wrong users or features";
    bootstrap_tolerated() => BootstrapRecords, "is damaged, but Kafka can read it";
    log_is_no_directory() => NotADirectory, "is not a directory, so the node stops";
    dangling_link() => NotADirectory, "is a dangling symlink, so the node stops";
    without_records() => MetadataLogMissing,
        "has no records and no voters. Whether the node starts depends on other controllers";
}

/// Judges the directory, and whether it fits the node's other directories.
pub(super) fn judge(start: &Start<'_>) -> Vec<Finding> {
    let mut findings = files(start);
    let Some((on, facts)) = start.disk(0).zip(start.node.directories.first()) else {
        return findings;
    };
    if is_replaced(start, on) {
        return findings;
    }
    if is_unwritten(start, facts) {
        findings.extend(placement::judge(start.node));
    }
    findings.extend(orphans(start, facts));
    findings.extend(seed::judge(start, facts));
    findings
}

/// Judges the directory by itself.
pub(super) fn files(start: &Start<'_>) -> Vec<Finding> {
    let Some((on, facts)) = start.disk(0).zip(start.node.directories.first()) else {
        return Vec::new();
    };
    let file = start.bootstrap_checkpoint;
    let mut findings: Vec<Finding> = file
        .and_then(|file| first_records(start, on, file))
        .into_iter()
        .collect();
    if is_replaced(start, on) {
        findings.extend(no_directory(on));
        return findings;
    }
    findings.extend(
        start
            .log
            .into_iter()
            .flat_map(|log| raft::judge(start, log)),
    );
    // Kafka loads only the latest snapshot. If that is this one, `raft` has said what follows.
    if matches!(facts.bootstrap.zero_checkpoint, Err(Unread::Damaged)) {
        findings.push(Note.at(&start.in_log(ZERO_CHECKPOINT).path(), bootstrap_damaged()));
    }
    // Where a broker has run, a missing file does not show what was formatted.
    if is_unwritten(start, facts) && !on.disk.is_brokers() {
        findings.extend(missing_file(start, facts));
    }
    findings
}

/// Returns whether something else than a directory has the name of the metadata log.
fn is_replaced(start: &Start<'_>, on: Listed<'_>) -> bool {
    start.log.is_none() && on.disk.listing.has(METADATA_PARTITION)
}

/// Returns whether the node may be a controller that has yet to write its log.
fn is_unwritten(start: &Start<'_>, facts: &DirectoryFacts) -> bool {
    facts.bootstrap.log != Ok(MetadataLog::Written) && !start.is_observer()
}

fn no_directory(on: Listed<'_>) -> Option<Finding> {
    let path = join(on.path, METADATA_PARTITION);
    if on.disk.obstacles.hide_something() {
        None
    } else if on.disk.listing.dangles(METADATA_PARTITION) {
        Some(Fails.at(&path, dangling_link()).with(mount_the_target()))
    } else {
        Some(Fails.at(&path, log_is_no_directory()).with(bring_it_back()))
    }
}

/// A formatter creates the directory of the metadata log for the zero checkpoint. Without that file,
/// the node is no voter (`KRaftControlRecordStateMachine`), unless its configuration names some.
fn missing_file(start: &Start<'_>, facts: &DirectoryFacts) -> Option<Finding> {
    let problem = bootstrap::missing(&facts.bootstrap)?;
    let is_used = start.listed().any(|listed| listed.disk.is_used());
    let is_new = facts.bootstrap.log == Ok(MetadataLog::Empty) && !is_used;
    let finding = if is_new && start.voters.is_empty() {
        Fails.within(&facts.path, problem.unless_others_lead())
    } else {
        Degraded.within(&facts.path, problem)
    };
    Some(finding.with(replace_bootstrap_files()))
}

/// Judges partitions that the metadata log does not know.
fn orphans(start: &Start<'_>, facts: &DirectoryFacts) -> Option<Finding> {
    // A sole voter fails, and any other node fetches the log. The disk does not show which this is.
    let may_be_sole_voter = !start.is_observer() && start.voters.is_empty();
    let Some(orphans) = Orphans::of(start.node, None) else {
        let has_records = start.log.is_some_and(LoadedLog::has_had_records);
        let is_lost = !has_records && start.has_partitions() && facts.properties().is_some();
        let path = join(&facts.path, METADATA_PARTITION);
        return (is_lost && may_be_sole_voter).then(|| Unknown.at(&path, without_records()));
    };
    let consequence = match orphans.cause {
        Cause::LogMissing if may_be_sole_voter => Unknown,
        Cause::LogMissing if !start.is_only_voter() => start.for_a_start(Unknown),
        Cause::LogMissing | Cause::NewCluster | Cause::NotMigrated => Degraded,
    };
    let remedy = orphans.remedy(start.node, may_be_sole_voter);
    let (log, holder) = (join(&facts.path, METADATA_PARTITION), orphans.holder);
    Some(
        consequence
            .about(&log, orphans.problem.of_path(holder))
            .with(remedy),
    )
}

/// Judges `bootstrap.checkpoint`, which Kafka reads at every start, whatever the roles are.
fn first_records(start: &Start<'_>, on: Listed<'_>, file: &Replayed) -> Option<Finding> {
    let target = on.target(BOOTSTRAP_CHECKPOINT);
    let path = &target.path();
    // Only the first leader of a cluster writes these records to the log.
    let is_superseded = start.log.is_some_and(|log| {
        log.records.end > 0 && log.records.has_metadata_version() || log.start() > 0
    });
    let is_needed = !start.is_observer() && !is_superseded;
    let finding = match &file.state {
        State::NotRead(why) if why.is_newer() => return Some(newer::records(path, why)),
        State::NotRead(why) => return Some(Unknown.at(path, bootstrap_not_read(why))),
        State::Unreadable(fault) if fault.kind == ErrorKind::IsADirectory => {
            Fails.at(path, bootstrap_is_a_directory())
        }
        _ if file.is_refused => Fails.at(path, bootstrap_refused()),
        State::Damaged(_) if is_needed => Degraded.at(path, bootstrap_misleads()),
        State::Damaged(_) => Note.at(path, bootstrap_tolerated()),
        _ => return None,
    };
    Some(finding.with(if is_needed {
        replace_bootstrap_files()
    } else {
        drop_bootstrap_file(target)
    }))
}
