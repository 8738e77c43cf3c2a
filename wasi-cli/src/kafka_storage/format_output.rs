//! Renders the result of `kafka-storage format` with the wording and order of Kafka's tool.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use krabka_format_config::properties::Dialect;
use krabka_format_formatter::format::Report;
use krabka_format_formatter::internal::format::{CheckedRequest, FormatError};
use krabka_format_formatter::internal::log_directories::DirectoryState;
use krabka_format_formatter::internal::shown::Shown;

use super::java;
use crate::render;

fn paths_in_state(report: &Report, state: DirectoryState) -> Vec<&str> {
    let directories = report
        .directories
        .iter()
        .filter(|directory| directory.before == state);
    java::hash_map_order(directories.map(|directory| &*directory.path).collect())
}

/// Returns the error message. If several directories are already formatted, names the same one as
/// Kafka: the first in a Java `HashMap`.
pub(super) fn error_message(error: &FormatError, report: &Report) -> String {
    let first = java::first_in_copied_map(paths_in_state(report, DirectoryState::Formatted));
    match (error, first) {
        (FormatError::AlreadyFormatted { .. }, Some(path)) => {
            FormatError::AlreadyFormatted { path: path.into() }.to_string()
        }
        _ => error.to_string(),
    }
}

/// Returns the lines of a successful run. Scripts get all of Kafka's lines, but a terminal is spared
/// the one with the bootstrap records, which fills half a screen.
pub(super) fn lines(
    request: &CheckedRequest,
    report: &Report,
    dialect: Dialect,
    is_terminal: bool,
) -> Vec<String> {
    let ignored = |path| {
        format!(
            "I/O error trying to read log directory {}. Ignoring...",
            Shown(path)
        )
    };
    let mut lines: Vec<String> = paths_in_state(report, DirectoryState::Unreadable)
        .into_iter()
        .map(ignored)
        .collect();
    let planned = report
        .directories
        .iter()
        .filter(|directory| directory.is_planned());
    let planned: BTreeMap<&str, _> = planned
        .map(|directory| (&*directory.path, directory.role))
        .collect();
    if planned.is_empty() {
        lines.push("All of the log directories are already formatted.".into());
        return lines;
    }
    if dialect.tool().prints_bootstrap_metadata && !is_terminal {
        lines.push(bootstrap_metadata(request));
    }
    for path in java::hash_map_order(planned.keys().copied().collect()) {
        let kind = match planned.get(path) {
            Some(kind) if dialect.tool().prints_directory_kind => {
                format!("{} ", kind.description())
            }
            _ => String::new(),
        };
        let version = report.metadata_version;
        lines.push(format!(
            "Formatting {kind}{} with metadata.version {version}.",
            Shown(path)
        ));
    }
    // Kafka's tool is always given the id, so it has no line for one that the user has not seen.
    if request.cluster_id().is_none() {
        lines.push(render::format_summary(report));
    }
    lines
}

/// Returns the bootstrap records as Kafka prints them, but without salts and keys.
fn bootstrap_metadata(request: &CheckedRequest) -> String {
    let levels = request.features().kafka_order();
    let levels = levels
        .map(|(name, level)| format!("FeatureLevelRecord(name='{name}', featureLevel={level})"));
    let credentials = request.seed().credentials.iter().map(|credential| {
        let (name, mechanism, iterations) = credential.described();
        format!(
            "UserScramCredentialRecord(name='{}', mechanism={mechanism}, salt=[hidden], \
             storedKey=[hidden], serverKey=[hidden], iterations={iterations})",
            Shown(name)
        )
    });
    let mut line = String::from("Bootstrap metadata: BootstrapMetadata(records=[");
    for (number, record) in levels.chain(credentials).enumerate() {
        let comma = if number == 0 { "" } else { ", " };
        write!(line, "{comma}ApiMessageAndVersion({record} at version 0)").ok();
    }
    let level = request.features().metadata_version().feature_level();
    write!(
        line,
        "], metadataVersionLevel={level}, source=format command)"
    )
    .ok();
    line
}
