//! `kafka-storage info`, with the output of Kafka's tool.

use krabka_format_command::exit::finish;
use krabka_format_config::properties::Storage;
use krabka_format_disks::info::DirectoryInfo;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::log_directories::DirectoryState;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};

use super::{java, meta_properties};
use crate::commands::configuration::CommandContext;
use crate::commands::configuration::load::storage;
use crate::render;

/// The findings of Kafka's tool, which reads only `meta.properties`.
#[derive(Default)]
struct InfoReport {
    directories: Vec<String>,
    /// The first formatted directory, with which the others are compared.
    first: Option<DirectoryInfo>,
    problems: Vec<String>,
}

pub(super) fn run(context: &mut CommandContext<'_>) -> Result<ExitCode, Diagnostic> {
    let storage = storage(context)?;
    let mut report = InfoReport::default();
    for path in storage.directories() {
        report.add(context, &java::path(path));
    }
    report.compare_modes(&storage);
    print_section(
        context,
        "Found log directory:",
        "Found log directories:",
        &report.directories,
    );
    if let Some(properties) = report.first.as_ref().and_then(render::meta_properties) {
        context
            .console
            .print(&render::prose(format!("Found metadata: {properties}")));
        context.print_data("");
    }
    print_section(
        context,
        "Found problem:",
        "Found problems:",
        &report.problems,
    );
    let code = if report.problems.is_empty() {
        ExitCode::Success
    } else {
        ExitCode::NotFormatted
    };
    Ok(finish(code, context.console))
}

impl InfoReport {
    fn add(&mut self, context: &CommandContext<'_>, path: &str) {
        let mut info = meta_properties::inspect(context, path);
        let directory = info.directories.pop();
        let problem = info.problems.into_iter().next();
        let code = problem.as_ref().map(|problem| problem.code);
        let state = directory.as_ref().map(|directory| directory.state);
        if code != Some(Code::NotADirectory) && state != Some(DirectoryState::Absent) {
            self.directories.push(Shown(path).to_string());
        }
        let lacks_meta_properties = matches!(
            state,
            Some(DirectoryState::Foreign | DirectoryState::Interrupted)
        ) && code != Some(Code::MetaPropertiesLinked);
        if let Some(directory) = directory
            && directory.state == DirectoryState::Formatted
        {
            self.add_formatted(directory);
        } else if lacks_meta_properties {
            self.problems
                .push(format!("{} is not formatted.", Shown(path)));
        } else if let Some(problem) = problem {
            self.problems.push(problem.message);
        }
    }

    fn add_formatted(&mut self, directory: DirectoryInfo) {
        let Some(first) = &self.first else {
            self.first = Some(directory);
            return;
        };
        let differing = if directory.cluster_id != first.cluster_id {
            "cluster"
        } else if directory.node_id != first.node_id {
            "node"
        } else {
            return;
        };
        let text = format!("Mismatched {differing} IDs between storage directories.");
        self.problems.push(text);
    }

    /// Reports a mix of KRaft and `ZooKeeper` mode. The latter has version 0 of `meta.properties`.
    fn compare_modes(&mut self, storage: &Storage) {
        let mode = match self.first.as_ref().and_then(|first| first.version) {
            Some(0) if !storage.is_legacy => {
                "a cluster in KRaft mode, but the directories are formatted for legacy mode"
            }
            Some(1) if storage.is_legacy => {
                "a legacy cluster, but the directories are formatted for a cluster in KRaft mode"
            }
            _ => return,
        };
        let text = format!("The kafka configuration file appears to be for {mode}.");
        self.problems.push(text);
    }
}

fn print_section(context: &mut CommandContext<'_>, singular: &str, plural: &str, items: &[String]) {
    if items.is_empty() {
        return;
    }
    context.print_data(if items.len() == 1 { singular } else { plural });
    for item in items {
        context.console.print(&render::prose(format!("  {item}")));
    }
    context.print_data("");
}
