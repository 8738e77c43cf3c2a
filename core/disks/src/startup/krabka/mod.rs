//! Runs the rules for a krabka node. The tables in `tests/data/krabka` have what a real broker does.
//!
//! | file | job |
//! |---|---|
//! | this one | the log directories and the bootstrap files |
//! | `log` | what the metadata log and a partition have in common |
//! | `metadata_log` | the snapshots, the vote, and a log that is absent |
//! | `partitions` | damaged partitions |
//! | `inventory` | missing, duplicate and unknown partitions |
//! | `leader_epochs` | a disk from an earlier run |
//! | `unwritable` | full and read-only disks |

pub(crate) mod inventory;
pub(crate) mod leader_epochs;
pub(crate) mod log;
pub(crate) mod metadata_log;
pub(crate) mod partitions;
pub(crate) mod unwritable;

use alloc::vec::Vec;

use self::inventory::Inventory;
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Fails, Note, Unknown};
use krabka_format_formatter::internal::diagnostics::{
    Diagnostic, DirectoryFacts, Remedy, UnreadReason, bootstrap, declare_rules, id_conflicts,
    placement,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{BOOTSTRAP_RECORDS, LOST_AND_FOUND, Layout};
use krabka_format_formatter::internal::log_directories::{State, Unreadable};

use super::disk_rules::{DiskRules, RuleOutcome};
use super::{Startup, bootstrap_agreement};
use crate::diagnostics::identity;
use crate::node::LoadedLog;
use crate::remedy::directories::check_the_ids;
use crate::remedy::krabka as remedy;

declare_rules! {
    fn adopted() {
        code: NotFormatted,
        doctor: Note,
        message: "is not formatted: krabka adopts it",
    }

    fn may_be_unmounted() {
        code: NewDirectory,
        doctor: Unknown,
        message: "is not formatted, and nothing shows that no disk is missing. krabka adopts it, \
                  and recreates the partitions of a missing disk without records",
    }

    fn marker_lost() {
        code: DirectoryIdChanged,
        doctor: Unknown,
        message: "has lost its meta.properties. krabka gives it a new directory id",
    }

    fn left_out() {
        code: MetaProperties,
        doctor: Degraded,
        message: "has a damaged meta.properties, so krabka serves none of its partitions",
    }

    fn bootstrap_refused() {
        code: BootstrapRecords,
        doctor: Fails,
        message: "is damaged, so a controller stops",
    }

    fn formatted_for_kafka() {
        code: LayoutDiffers,
        doctor: Degraded,
        message: "is formatted for Apache Kafka. krabka starts on it, but without the users, the \
                  ACLs and the release of the format",
        meaning: "The directory was formatted for krabka, but the command formats for Apache \
                  Kafka, or vice versa.",
        advice: "Pass or omit `--kafka-version` to match the first run. Changing the layout \
                 requires new directories.",
    }

    fn not_for_kafka() {
        code: LayoutDiffers,
        doctor: Unknown,
        message: "has the files of a krabka broker, so the rules of Apache Kafka do not apply",
    }
}

/// The finding that replaces all others if Kafka's rules are asked for on krabka's disks. Their repairs
/// would move krabka's files.
pub(crate) fn refuse_kafkas_rules(path: &str) -> Diagnostic {
    let remedy = "Run doctor with only the log directories, and without a Kafka version.";
    not_for_kafka().at_path(path).with(Remedy::new(remedy))
}

/// Checks everything except the segments and the partitions.
pub(crate) fn check(startup: &Startup<'_>) -> Vec<Diagnostic> {
    let mut findings = check_identity(startup);
    findings.extend(placement::check(startup.node));
    let metadata = startup.node.directories.first();
    if let Some(facts) = metadata.filter(|first| first.properties().is_some()) {
        findings.extend(check_bootstrap_files(startup, facts));
        findings.extend(metadata_log::check_presence(startup));
    }
    findings.extend(metadata_log::check(startup));
    findings
}

/// Runs the rules that need all partitions.
pub(crate) fn check_disks(
    startup: &Startup<'_>,
    inventory: &Inventory<'_>,
) -> impl Iterator<Item = Diagnostic> + use<> {
    let unwritable = |log_dir| unwritable::check(startup, log_dir);
    let if_broker = |findings: Vec<Diagnostic>| {
        RuleOutcome::applied(findings.into_iter().filter(|_| startup.is_broker))
    };
    let duplicates = inventory.duplicates();
    let unknown_partitions = inventory.unknown_partitions(startup);
    // Both prove what the epochs only suggest: that a disk has missed a run.
    let outdated = inventory
        .leader_epochs
        .findings(startup)
        .filter(|_| duplicates.is_empty() && unknown_partitions.is_empty());
    let leader_epochs = RuleOutcome::applied(outdated);
    let rules = DiskRules {
        unwritable: RuleOutcome::applied(startup.log_dirs().filter_map(unwritable)),
        missing_replicas: if_broker(inventory.missing_replicas(startup)),
        duplicate_partitions: RuleOutcome::applied(duplicates),
        unknown_partitions: RuleOutcome::applied(unknown_partitions),
        cleaner: RuleOutcome::not_applied("it is about the limits of Kafka's own cleaner"),
        dropped_disks: RuleOutcome::not_applied(
            "it needs the offset checkpoints of a disk, which krabka lacks",
        ),
        stale_disks: RuleOutcome::not_applied("it needs Kafka's clean shutdown file"),
        leader_epochs,
        start_offsets: RuleOutcome::not_applied(
            "krabka keeps the start offset within each partition",
        ),
        unclean_stop: RuleOutcome::not_applied("it needs Kafka's clean shutdown file"),
        suspended_cleanup: RuleOutcome::not_applied("restore refuses krabka's disks"),
    };
    rules.into_findings()
}

/// Checks the ids in `meta.properties`, and the metadata log.
pub(super) fn check_controller(startup: &Startup<'_>) -> Vec<Diagnostic> {
    let mut findings = check_identity(startup);
    findings.extend(metadata_log::check(startup));
    findings.extend(metadata_log::check_replay(startup));
    findings
}

fn check_identity(startup: &Startup<'_>) -> Vec<Diagnostic> {
    let node = startup.node;
    let all = node.directories.iter().enumerate();
    let mut findings: Vec<Diagnostic> = all
        .filter_map(|(number, facts)| check_unformatted(startup, number, facts))
        .collect();
    let Some(Ok(node_id)) = startup.node_id.map(NodeId::new) else {
        findings.extend(identity::check_ids(node));
        return findings;
    };
    let formatted = node.formatted().collect();
    let errors = id_conflicts(node.broker, formatted, startup.given_cluster_id, node_id);
    findings.extend(errors.iter().map(|error| {
        let problem = identity::id_conflict_problem(error).not_logged();
        problem
            .about(error.path())
            .with_effect(Fails)
            .with(check_the_ids())
    }));
    findings
}

/// Checks a directory that is not formatted. Only the metadata log directory stops the node.
fn check_unformatted(
    startup: &Startup<'_>,
    number: usize,
    facts: &DirectoryFacts,
) -> Option<Diagnostic> {
    let path = &facts.path;
    if number == 0 {
        let stops =
            identity::meta_properties_problem(facts).map(|it| it.about(path).with_effect(Fails));
        return stops.or_else(|| identity::check_formatted(facts));
    }
    match &facts.state {
        State::Foreign { entries, .. } if entries.iter().any(|it| it.name != LOST_AND_FOUND) => {
            Some(marker_lost().at_path(path))
        }
        // With a registration, the rules about partitions find what a missing disk has held.
        State::Absent | State::Empty | State::Foreign { .. } => {
            let is_unproven = startup.has_partitions() && !startup.is_registered_broker();
            Some(if is_unproven {
                (may_be_unmounted().at_path(path)).with(remedy::mount_the_disk())
            } else {
                adopted().at_path(path)
            })
        }
        State::Unreadable(Unreadable::MetaProperties { .. }) => Some(left_out().at_path(path)),
        _ => identity::check_formatted(facts),
    }
}

fn check_bootstrap_files(startup: &Startup<'_>, facts: &DirectoryFacts) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    let has_run = startup.log.is_some_and(LoadedLog::has_had_metadata_records);
    // A controller parses this file at every start, and uses it only at the first.
    let is_refused = matches!(facts.bootstrap.krabka_records, Err(UnreadReason::Damaged));
    if is_refused && startup.is_controller == Some(true) {
        let path = join(&facts.path, BOOTSTRAP_RECORDS);
        let finding = bootstrap_refused().at_path(&path);
        return [finding.with(has_run.then(remedy::move_aside))].into();
    }
    if has_run || startup.has_partitions() {
        return findings;
    }
    findings.extend(bootstrap::check_files(facts));
    let without_voters_record = match startup.is_controller {
        Some(true) => Fails,
        None => Unknown,
        Some(false) => Note,
    };
    findings.extend(bootstrap::check_voters_record(facts, without_voters_record));
    findings.extend(bootstrap_agreement::check(facts));
    if facts.layout == Some(Layout::Kafka) && !startup.is_observer() {
        findings.push(formatted_for_kafka().at_path(&facts.path));
    }
    findings
}
