//! Renders the progress and the result of a format.

use std::collections::BTreeSet;

use krabka_format_formatter::format::{DirectoryState, Report, RunResult};
use krabka_format_formatter::internal::format::{
    ConfiguredRole, QuorumMode, Seeded, SeededCredential,
};
use krabka_format_formatter::internal::log_directories::Progress;
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::Line;

/// Returns Kafka's line for a directory that cannot be read.
pub(super) fn ignored(path: &str) -> Line {
    Line::stdout(format!(
        "I/O error trying to read log directory {}. Ignoring...",
        Shown(path)
    ))
}

pub(super) fn skipped(path: &str) -> Line {
    Line::stdout(format!(
        "Log directory {} is already formatted. Leaving it as it is.",
        Shown(path)
    ))
}

/// Returns the lines about each log directory, which come before the lines of [`end`]. Returns no
/// lines if the run failed and changed nothing.
pub(super) fn begin(report: &Report) -> Vec<Line> {
    let has_started = report.changed || report.error.is_none();
    if !has_started {
        return Vec::new();
    }
    let in_state = |state: DirectoryState| {
        let directories = report.directories.iter();
        directories.filter(move |directory| directory.before == state)
    };
    let left_out = in_state(DirectoryState::Unreadable).map(|one| ignored(&one.path));
    let kept = in_state(DirectoryState::Formatted).map(|one| skipped(&one.path));
    let planned = report.directories.iter().filter(|one| one.is_planned());
    let formatted = planned.map(|directory| {
        let progress = Progress::Formatting {
            kind: directory.role,
            path: directory.path.clone(),
            metadata_version: report.metadata_version,
        };
        Line::stdout(progress.to_string())
    });
    left_out.chain(kept).chain(formatted).collect()
}

/// Returns the last lines of a run that succeeded.
pub(super) fn end(report: &Report) -> Vec<Line> {
    if report.result == RunResult::Unchanged {
        return vec![Line::stdout(
            "All of the log directories are already formatted.",
        )];
    }
    let mut lines: Vec<Line> = bootstrap_summaries(&report.seeded)
        .map(|bootstrap_summaries| Line::stdout(format!("Seeded {bootstrap_summaries}.")))
        .collect();
    lines.push(Line::stdout(summary(report)));
    lines
}

/// Returns the last line of a run that has formatted.
pub fn summary(report: &Report) -> String {
    let directories = counted(report.planned(), "log directory", "log directories");
    let records = match report.seeded.records {
        0 => String::new(),
        records => format!(" ({})", counted(records, "seed record", "seed records")),
    };
    let id = Shown(report.cluster_id_text.as_deref().unwrap_or_default());
    format!("Formatted {directories} with cluster id {id}{records}.")
}

/// Says what a run has stored: the node's place in the quorum, its users and its ACLs. Returns `None`
/// if the run has written no bootstrap records.
pub fn stored(report: &Report, role: ConfiguredRole) -> Option<String> {
    if report.dry_run || report.seeded.records == 0 {
        return None;
    }
    let node_id = report.node_id;
    let mut voters = report.voters.iter();
    let position = voters.position(|voter| voter.node_id == node_id.get());
    let place = match (position, role, report.quorum) {
        (_, ConfiguredRole::Broker, _) => "broker".into(),
        (Some(index), ..) => format!("voter {} of {}", index + 1, report.voters.len()),
        (None, ConfiguredRole::StaticVoter | ConfiguredRole::SoleStaticVoter, _) => {
            "voter of a static quorum".into()
        }
        (None, ConfiguredRole::Unknown, QuorumMode::Static) => "static quorum".into(),
        (None, ConfiguredRole::Unknown, _) => "observer".into(),
    };
    // A user may have a credential for each mechanism.
    let mut users = BTreeSet::new();
    for credential in &report.seeded.credentials {
        users.insert(credential.user.as_str());
    }
    Some(format!(
        "Formatted node {node_id}: {place}, {}, {}.",
        counted(users.len(), "user", "users"),
        counted(report.seeded.acls.len(), "ACL", "ACLs")
    ))
}

/// Describes the bootstrap credentials and ACLs: one text for each kind that is present, with the
/// count and the users or principals.
pub(super) fn bootstrap_summaries(seeded: &Seeded) -> impl Iterator<Item = String> {
    let user = |one: &SeededCredential| format!("{} ({})", one.user, one.mechanism);
    let users: Vec<_> = seeded.credentials.iter().map(user).collect();
    let text = |names: &[String], one, several| {
        let count = counted(names.len(), one, several);
        (!names.is_empty()).then(|| format!("{count}: {}", Shown(&names.join(", "))))
    };
    let entries = &seeded.access_control_entries;
    let credentials = text(&users, "SCRAM credential", "SCRAM credentials");
    credentials.into_iter().chain(text(
        entries,
        "access control entry",
        "access control entries",
    ))
}
