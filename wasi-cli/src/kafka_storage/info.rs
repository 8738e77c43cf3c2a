//! `info` in the words of Kafka's tool.

use krabka_format_check::properties::{Refusal, Storage};
use krabka_format_disks::info::DirectoryInfo;
use krabka_format_formatter::log_directories::DirectoryState;
use krabka_format_formatter::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};

use super::{java, marker};
use crate::commands::configuration::Call;
use crate::commands::configured::storage;
use crate::ending::close;
use crate::render;

/// What Kafka's tool finds, which looks only at `meta.properties`.
#[derive(Default)]
struct Found {
    directories: Vec<String>,
    /// The first formatted directory, with which the others are compared.
    first: Option<DirectoryInfo>,
    problems: Vec<String>,
}

pub(super) fn run(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let storage = storage(call)?;
    let mut found = Found::default();
    for path in storage.directories() {
        found.add(call, &java::path(path));
    }
    found.compare_modes(&storage);
    section(
        call,
        "Found log directory:",
        "Found log directories:",
        &found.directories,
    );
    if let Some(properties) = found.first.as_ref().and_then(render::meta_properties) {
        call.console
            .print(&render::prose(format!("Found metadata: {properties}")));
        call.say("");
    }
    section(call, "Found problem:", "Found problems:", &found.problems);
    let code = if found.problems.is_empty() {
        ExitCode::Success
    } else {
        ExitCode::NotFormatted
    };
    Ok(close(code, call.console))
}

/// Returns the directories of the configuration, unless Kafka's tool is known to refuse it.
impl Found {
    fn add(&mut self, call: &Call<'_>, path: &str) {
        let mut info = marker::look(call, path);
        let (directory, fault) = (info.directories.pop(), info.problems.into_iter().next());
        let code = fault.as_ref().map(|fault| fault.code);
        let state = directory.as_ref().map(|directory| directory.state);
        if code != Some(Code::NotADirectory) && state != Some(DirectoryState::Absent) {
            self.directories.push(Shown(path).to_string());
        }
        let lacks_marker = matches!(
            state,
            Some(DirectoryState::Foreign | DirectoryState::Interrupted)
        ) && code != Some(Code::MetaPropertiesLinked);
        if let Some(directory) = directory
            && directory.state == DirectoryState::Formatted
        {
            self.add_formatted(directory);
        } else if lacks_marker {
            self.problems
                .push(format!("{} is not formatted.", Shown(path)));
        } else if let Some(fault) = fault {
            self.problems.push(fault.message);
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

    /// Version 0 of `meta.properties` is that of a cluster with `ZooKeeper`.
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

fn section(call: &mut Call<'_>, singular: &str, plural: &str, items: &[String]) {
    if items.is_empty() {
        return;
    }
    call.say(if items.len() == 1 { singular } else { plural });
    for item in items {
        call.console.print(&render::prose(format!("  {item}")));
    }
    call.say("");
}
