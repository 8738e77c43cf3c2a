//! The output of a dry run: the state found, and the steps that a run would take.

use std::fmt::Display;

use krabka_format_formatter::features::Feature;
use krabka_format_formatter::format::{DirectoryReport, DirectoryState, Report};
use krabka_format_formatter::internal::format::{IdSource, QuorumMode};
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::log_directories::Foresight;
use krabka_format_formatter::internal::shown::Shown;

use super::{Line, format};

/// Returns the lines of a dry run. If there is no plan, the lines show the settings and the state
/// of the log directories, but no steps. An error is printed elsewhere. There are no lines if the
/// log directories were not read.
pub(super) fn lines(report: &Report) -> Vec<Line> {
    if report.directories.is_empty() {
        return Vec::new();
    }
    let mut lines = vec!["Dry run: nothing is changed.".to_owned()];
    lines.push(format!("Node id: {}", report.node_id));
    let cluster_id = report.cluster_id_text.as_ref();
    let cluster_id = cluster_id.zip(report.cluster_id_source);
    if let Some((cluster_id, source)) = &cluster_id {
        lines.push(format!("Cluster id: {}", id(&Shown(cluster_id), *source)));
    }
    if report.layout == Layout::Kafka {
        lines.push(format!("Layout: {}", report.layout.owner()));
    }
    lines.push(quorum(report));
    if cluster_id.is_some() {
        features(report, &mut lines);
        voters(report, &mut lines);
    }
    lines.push("Log directories:".to_owned());
    for directory in &report.directories {
        log_directory(directory, &mut lines);
    }
    if cluster_id.is_some() {
        let bootstrap_summaries = format::bootstrap_summaries(&report.seeded);
        lines.extend(
            bootstrap_summaries
                .map(|bootstrap_summaries| format!("To be added: {bootstrap_summaries}")),
        );
        let acls = report.seeded.acls.iter();
        lines.extend(acls.map(|acl| format!("  {}", Shown(acl))));
        lines.push(conclusion(report.planned()));
    }
    if report.foresight == Some(Foresight::Unknown) {
        lines.push(
            "Not checked: whether this user may write to the log directories, and whether \
             there is room for the files."
                .to_owned(),
        );
    }
    lines.into_iter().map(Line::stdout).collect()
}

fn quorum(report: &Report) -> String {
    let mode = match report.quorum {
        QuorumMode::Static => "static",
        QuorumMode::Standalone(()) => "dynamic, standalone",
        QuorumMode::InitialControllers(()) => "dynamic, initial controllers",
        QuorumMode::NoInitialControllers => "dynamic, no initial controllers",
    };
    format!("Quorum: {mode} (kraft.version {})", report.kraft_version)
}

/// Adds the feature levels of the run, in the order of `bootstrap.records.bin`, also for
/// Kafka's layout. The level of kraft.version comes last, if it is written.
fn features(report: &Report, lines: &mut Vec<String>) {
    if report.features.is_empty() {
        lines.push("Features: kept, because the metadata log directory is formatted".to_owned());
        return;
    }
    lines.push("Features:".to_owned());
    let recorded = Feature::ALL.iter().copied();
    let recorded = recorded.filter(|feature| *feature != Feature::KRaftVersion);
    for feature in recorded.chain([Feature::KRaftVersion]) {
        let Some(level) = report.features.get(feature.name()) else {
            continue;
        };
        lines.push(format!("  {}", feature.at(*level)));
    }
}

fn voters(report: &Report, lines: &mut Vec<String>) {
    if report.voters.is_empty() {
        return;
    }
    lines.push("Voters:".to_owned());
    for voter in &report.voters {
        let to_be_generated = report.directories.iter().any(|directory| {
            directory.directory_id_source == Some(IdSource::Generated)
                && directory.directory_id.map(|id| id.0) == Some(voter.directory_id)
        });
        let directory_id = if to_be_generated {
            "to be generated".to_owned()
        } else {
            voter.directory_id.to_string()
        };
        lines.push(format!(
            "  node {} at {} ({}), directory id {directory_id}",
            voter.node_id,
            voter.endpoint,
            Shown(&voter.endpoint.listener),
        ));
    }
}

fn log_directory(directory: &DirectoryReport, lines: &mut Vec<String>) {
    lines.push(format!(
        "  {}: {}",
        Shown(&directory.path),
        state_text(directory)
    ));
    if !directory.is_planned() {
        return;
    }
    let directory_id = directory.directory_id.zip(directory.directory_id_source);
    let directory_id = directory_id.map_or_else(String::new, |(one, source)| id(&one, source));
    lines.push(format!(
        "    to be formatted as {}, directory id {directory_id}",
        directory.role.description()
    ));
    if let Some(owner) = directory.owner {
        lines.push(format!(
            "    to be owned by user {} and group {}",
            owner.user, owner.group
        ));
    }
    for file in &directory.files {
        lines.push(format!(
            "    {} ({} bytes)",
            Shown(&file.name),
            file.size_bytes
        ));
    }
}

fn state_text(directory: &DirectoryReport) -> String {
    match directory.before {
        DirectoryState::Absent => "absent".to_owned(),
        DirectoryState::Empty => "empty".to_owned(),
        DirectoryState::Interrupted => {
            "interrupted, holds the files of an unfinished run".to_owned()
        }
        DirectoryState::Formatted => {
            let directory_id = match directory.directory_id {
                Some(id) => format!("directory id {id} (kept)"),
                None => "no directory id".to_owned(),
            };
            format!("formatted, {directory_id}")
        }
        DirectoryState::Unreadable => "unreadable".to_owned(),
        DirectoryState::Foreign => "foreign".to_owned(),
    }
}

fn id(id: &dyn Display, source: IdSource) -> String {
    match source {
        IdSource::Kept => format!("{id} (kept)"),
        IdSource::Given => format!("{id} (given)"),
        IdSource::Generated => "to be generated".to_owned(),
    }
}

fn conclusion(count: usize) -> String {
    match count {
        0 => "Nothing to be done: all of the log directories are already formatted.".to_owned(),
        1 => "1 log directory to be formatted.".to_owned(),
        count => format!("{count} log directories to be formatted."),
    }
}
