//! The lines of `info`: the sections of `kafka-storage info`, with additional
//! sections between them.

use krabka_format_disks::info::{DirectoryInfo, Info, MetadataInfo};
use krabka_format_formatter::features::Feature;
use krabka_format_formatter::internal::log_directories::DirectoryState;
use krabka_format_formatter::internal::shown::Shown;

use super::{Line, noun};

/// Returns the lines of the answer.
pub(crate) fn info(info: &Info) -> Vec<Line> {
    let mut lines = Vec::new();
    let exists = |directory: &&DirectoryInfo| directory.state != DirectoryState::Absent;
    let found: Vec<_> = info.directories.iter().filter(exists).collect();
    if !found.is_empty() {
        let noun = noun(found.len(), "directory", "directories");
        lines.push(format!("Found log {noun}:"));
        lines.extend(found.iter().map(|one| format!("  {}", Shown(&one.path))));
        lines.push(String::new());
    }
    if let Some(metadata) = info.directories.iter().find_map(meta_properties) {
        lines.push(format!("Found metadata: {metadata}"));
        lines.push(String::new());
    }
    if !info.directories.is_empty() {
        lines.push("Log directories:".to_owned());
        lines.extend(info.directories.iter().enumerate().map(log_directory));
        lines.push(String::new());
    }
    if let Some(metadata) = &info.metadata {
        formatted_with(metadata, &mut lines);
        lines.push(String::new());
        if metadata.started {
            lines.push("To check whether the node will start, run krabka-format doctor.".into());
            lines.push(String::new());
        }
    }
    if !info.problems.is_empty() {
        let noun = noun(info.problems.len(), "problem", "problems");
        lines.push(format!("Found {noun}:"));
    }
    let mut lines: Vec<Line> = lines.into_iter().map(Line::stdout).collect();
    lines.extend(info.problems.iter().map(|problem| {
        let mut line = Line::stdout(format!("  {}", problem.message));
        line.code = Some(problem.code);
        line
    }));
    lines
}

/// Returns the text that Kafka prints for a `meta.properties`.
pub(crate) fn meta_properties(directory: &DirectoryInfo) -> Option<String> {
    let cluster_id = directory.cluster_id.as_ref()?;
    let directory_id = directory
        .directory_id
        .map_or_default(|id| format!("directory.id={id}, "));
    let cluster_id = Shown(cluster_id);
    let node_id = directory.node_id?;
    Some(if directory.version == Some(0) {
        format!("{{broker.id={node_id}, cluster.id={cluster_id}, {directory_id}version=0}}")
    } else {
        let version = directory.version.unwrap_or(1);
        format!("{{cluster.id={cluster_id}, {directory_id}node.id={node_id}, version={version}}}")
    })
}

fn log_directory((index, directory): (usize, &DirectoryInfo)) -> String {
    let state = match directory.state {
        DirectoryState::Absent => "absent",
        DirectoryState::Empty => "empty",
        DirectoryState::Interrupted => "interrupted",
        DirectoryState::Formatted => "formatted",
        DirectoryState::Unreadable => "unreadable",
        DirectoryState::Foreign => "holds something else",
    };
    let role = if index == 0 {
        ", the metadata log directory"
    } else {
        ""
    };
    let id = match directory.directory_id {
        Some(id) => format!(", directory id {id}"),
        None => String::new(),
    };
    format!("  {}: {state}{role}{id}", Shown(&directory.path))
}

fn formatted_with(metadata: &MetadataInfo, lines: &mut Vec<String>) {
    lines.push(if metadata.started {
        "Formatted with (a node has run since, and may have changed these settings):".to_owned()
    } else {
        "Formatted with:".to_owned()
    });
    if let Some(layout) = metadata.layout {
        lines.push(format!("  Layout: {}", layout.owner()));
    }
    lines.push(match metadata.dynamic {
        Some(true) => "  Quorum: dynamic (kraft.version 1)".to_owned(),
        Some(false) => "  Quorum: static (kraft.version 0)".to_owned(),
        None => "  Quorum: not known".to_owned(),
    });
    for voter in &metadata.voters {
        lines.push(format!(
            "  Voter: node {} at {}, directory id {}",
            voter.node_id, voter.endpoint, voter.directory_id
        ));
    }
    match &metadata.features {
        None => lines.push("  Features: not known".to_owned()),
        Some(features) => lines.extend(features.iter().map(|(name, level)| {
            let shown = match Feature::from_name(name) {
                Some(feature) => feature.at(*level),
                None => format!("{}={level}", Shown(name)),
            };
            format!("  Feature: {shown}")
        })),
    }
    let users = metadata.users.iter();
    lines.extend(users.map(|user| format!("  SCRAM credential: {}", Shown(user))));
    if metadata.access_control_entries > 0 {
        lines.push(format!(
            "  Access control entries: {}",
            metadata.access_control_entries
        ));
    }
}
