//! Checks the metadata log directory as a whole: that the log exists, and that the bootstrap files
//! are usable (`KafkaRaftServer`, `BootstrapDirectory`). The `raft` module checks the log's
//! contents.

use alloc::vec::Vec;

use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{
    Degraded, Fails, Note, Unknown,
};
use krabka_format_formatter::internal::diagnostics::bootstrap::{
    self, bootstrap_damaged, replace_bootstrap_files,
};
use krabka_format_formatter::internal::diagnostics::partitions::{OrphanCause, Orphans};
use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, DirectoryFacts, MetadataLogState, UnreadReason, declare_rules, placement,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{
    BOOTSTRAP_CHECKPOINT, METADATA_PARTITION, ZERO_CHECKPOINT,
};

use super::{LogDir, Startup, migration, newer_format, raft, seed};
use crate::diagnostics::Effects as _;
use crate::metadata_log::verdict::State;
use crate::node::{LoadedLog, ReplayedFile};
use crate::remedy::directories::drop_bootstrap_file;
use crate::remedy::metadata_log::{fill_the_empty_log, mount_the_target, put_directory_back};

declare_rules! {
    fn bootstrap_not_read(why: Detail<'_>) {
        code: BootstrapRecords,
        doctor: Unknown,
        message: "was not read: {why}",
        meaning: "`bootstrap.records.bin` or `bootstrap.json` cannot be decoded. In `info`, the \
                  file can also be a corrupt checkpoint, or a file that no formatter wrote.",
        advice: "No node reads `bootstrap.json`. For the other files, format a new directory with \
                 the same flags and ids, move the old bootstrap files away, and put the new ones \
                 in their place.",
    }

    fn bootstrap_refused() {
        code: BootstrapRecords,
        doctor: Fails,
        message: "is damaged, so the node stops",
    }

    fn bootstrap_is_a_directory() {
        code: BootstrapRecords,
        doctor: Fails,
        message: "is damaged, so the node stops",
        logs: "Is a directory",
    }

    fn bootstrap_misleads() {
        code: BootstrapRecords,
        doctor: Degraded,
        message: "is damaged, so the cluster may bootstrap with the wrong users or features",
    }

    fn bootstrap_tolerated() {
        code: BootstrapRecords,
        doctor: Note,
        message: "is damaged, but Kafka can read it",
    }

    fn log_is_no_directory() {
        code: NotADirectory,
        doctor: Fails,
        message: "is not a directory, so the node stops",
    }

    fn dangling_link() {
        code: NotADirectory,
        doctor: Fails,
        message: "is a dangling symlink, so the node stops",
    }

    fn without_records() {
        code: MetadataLogMissing,
        doctor: Unknown,
        message: "has no records and no voters. Whether the node starts depends on other \
                  controllers",
    }
}

/// Checks the directory, and its consistency with the node's other log directories.
pub(super) fn check(startup: &Startup<'_>) -> Vec<Diagnostic> {
    let mut findings = check_files(startup);
    let Some((log_dir, facts)) = startup.disk(0).zip(startup.node.directories.first()) else {
        return findings;
    };
    if is_log_name_taken(startup, log_dir) {
        return findings;
    }
    if may_be_new_controller(startup, facts) {
        findings.extend(placement::check(startup.node));
    }
    findings.extend(check_orphans(startup, facts));
    findings.extend(seed::check(startup, facts));
    findings.extend(migration::check(startup));
    findings
}

/// Checks the directory in isolation.
pub(super) fn check_files(startup: &Startup<'_>) -> Vec<Diagnostic> {
    let Some((log_dir, facts)) = startup.disk(0).zip(startup.node.directories.first()) else {
        return Vec::new();
    };
    let file = startup.bootstrap_checkpoint;
    let mut findings: Vec<Diagnostic> = file
        .and_then(|file| check_bootstrap_checkpoint(startup, log_dir, file))
        .into_iter()
        .collect();
    if is_log_name_taken(startup, log_dir) {
        findings.extend(check_non_directory(log_dir));
        return findings;
    }
    findings.extend(
        startup
            .log
            .into_iter()
            .flat_map(|log| raft::check(startup, log)),
    );
    // This is only a note, because Kafka loads just the latest snapshot. If that is the zero
    // checkpoint, `raft` has already reported the consequence.
    if matches!(facts.bootstrap.zero_checkpoint, Err(UnreadReason::Damaged)) {
        findings.push(
            bootstrap_damaged()
                .at_path(&startup.metadata_file(ZERO_CHECKPOINT).path())
                .with_effect(Note),
        );
    }
    // Once a broker has run here, a missing file no longer shows how the directory was formatted.
    if may_be_new_controller(startup, facts) && !log_dir.disk.has_broker_files() {
        findings.extend(check_missing_bootstrap_file(startup, facts));
    }
    findings
}

/// Returns whether `__cluster_metadata-0` exists, but could not be opened as a directory.
fn is_log_name_taken(startup: &Startup<'_>, log_dir: LogDir<'_>) -> bool {
    startup.log.is_none() && log_dir.disk.listing.has(METADATA_PARTITION)
}

/// Returns whether the node may be a controller that has yet to write its log.
fn may_be_new_controller(startup: &Startup<'_>, facts: &DirectoryFacts) -> bool {
    facts.bootstrap.log != Ok(MetadataLogState::Written) && !startup.is_observer()
}

fn check_non_directory(log_dir: LogDir<'_>) -> Option<Diagnostic> {
    let path = join(log_dir.path, METADATA_PARTITION);
    if log_dir.disk.access_problems.has_unread_files() {
        None
    } else if log_dir.disk.listing.dangles(METADATA_PARTITION) {
        Some(dangling_link().at_path(&path).with(mount_the_target()))
    } else {
        Some(
            log_is_no_directory()
                .at_path(&path)
                .with(put_directory_back()),
        )
    }
}

/// Reports a missing bootstrap file. Without the zero checkpoint, the node is not a voter
/// (`KRaftControlRecordStateMachine`), unless its configuration lists the voters.
fn check_missing_bootstrap_file(
    startup: &Startup<'_>,
    facts: &DirectoryFacts,
) -> Option<Diagnostic> {
    let problem = bootstrap::missing_file_problem(&facts.bootstrap)?;
    let is_used = startup.log_dirs().any(|log_dir| log_dir.disk.is_used());
    let is_new = facts.bootstrap.log == Ok(MetadataLogState::Empty) && !is_used;
    let finding = if is_new && startup.voters.is_empty() {
        problem
            .unless_others_lead()
            .in_directory(&facts.path)
            .with_effect(Fails)
    } else {
        problem.in_directory(&facts.path).with_effect(Degraded)
    };
    Some(finding.with(replace_bootstrap_files()))
}

/// Reports *orphans*: partitions beside a metadata log that is missing or does not know them.
fn check_orphans(startup: &Startup<'_>, facts: &DirectoryFacts) -> Option<Diagnostic> {
    // Without its log, a sole voter fails, while any other node fetches the log again. If the
    // voters are unknown, the node could be either.
    let may_be_sole_voter = !startup.is_observer() && startup.voters.is_empty();
    let Some(orphans) = Orphans::find(startup.node, None) else {
        let has_records = startup.log.is_some_and(LoadedLog::has_had_records);
        let is_lost = !has_records && startup.has_partitions() && facts.properties().is_some();
        let path = join(&facts.path, METADATA_PARTITION);
        let finding = without_records().at_path(&path);
        return (is_lost && may_be_sole_voter).then(|| finding.with(fill_the_empty_log()));
    };
    let consequence = match orphans.cause {
        OrphanCause::LogMissing if may_be_sole_voter => Unknown,
        OrphanCause::LogMissing if !startup.is_only_voter() => {
            startup.unless_comparing_nodes(Unknown)
        }
        OrphanCause::LogMissing | OrphanCause::NewCluster | OrphanCause::NotMigrated => Degraded,
    };
    let remedy = orphans.remedy(startup.node, may_be_sole_voter);
    let log = join(&facts.path, METADATA_PARTITION);
    let holder = orphans.log_directory;
    Some(
        orphans
            .problem
            .prefixed_with_path(holder)
            .about(&log)
            .with_effect(consequence)
            .with(remedy),
    )
}

/// Checks `bootstrap.checkpoint`, which Kafka reads at every start, whatever the roles are.
fn check_bootstrap_checkpoint(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    file: &ReplayedFile,
) -> Option<Diagnostic> {
    let target = log_dir.target(BOOTSTRAP_CHECKPOINT);
    let path = &target.path();
    // Only the first leader of a cluster writes these records to the log.
    let is_superseded = startup.log.is_some_and(|log| {
        log.records.end > 0 && log.records.has_metadata_version() || log.start() > 0
    });
    let is_needed = !startup.is_observer() && !is_superseded;
    let finding = match &file.state {
        State::NotRead(why) if why.is_newer() => return Some(newer_format::records(path, why)),
        State::NotRead(why) => return Some(bootstrap_not_read(why).at_path(path)),
        State::Unreadable(fault) if fault.kind == ErrorKind::IsADirectory => {
            bootstrap_is_a_directory().at_path(path)
        }
        _ if file.is_refused => bootstrap_refused().at_path(path),
        State::Damaged(_) if is_needed => bootstrap_misleads().at_path(path),
        State::Damaged(_) => bootstrap_tolerated().at_path(path),
        _ => return None,
    };
    Some(finding.with(if is_needed {
        replace_bootstrap_files()
    } else {
        drop_bootstrap_file(target)
    }))
}
