//! The state of log directories: the answer of `krabka-format info`.
//!
//! The command changes nothing, and locks nothing. If `kafka-storage info` has a text for a
//! problem, that text is used.

mod metadata;

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{
    Consequence, Depth, DirectoryFacts, Finding, NodeFacts, bootstrap, identity, partitions,
    placement,
};
use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::format::{Remark, SCHEMA};
use krabka_format_formatter::ids::DirectoryId;
use krabka_format_formatter::json::encoded;
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::log_directories::{
    DirectoryState, Nesting, Outer, SurveyError, observe, observe_nested,
};
use krabka_format_formatter::meta_properties::MetaProperties;
use krabka_format_formatter::{Code, ExitCode};
use serde::{Deserialize, Serialize};

use crate::startup::agreement;

pub use metadata::MetadataInfo;

/// The state of a set of log directories.
///
/// It contains no keys of credentials. As JSON, it is one object with the names of these
/// fields in `camelCase`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Info {
    /// The version of the layout of the JSON.
    pub schema: u32,
    /// The state of the set.
    pub result: InfoResult,
    /// The exit code of the program.
    pub exit_code: ExitCode,
    /// The log directories, the metadata log directory first.
    pub directories: Vec<DirectoryInfo>,
    /// The settings that the metadata log directory was formatted with, if it is formatted.
    pub metadata: Option<MetadataInfo>,
    /// The problems with the directories. A directory that is not formatted yet counts as a problem
    /// too.
    pub problems: Vec<Problem>,
    /// The notes: on files that are too large to be read or compared, and on what is a problem only
    /// for a node with certain roles.
    #[serde(default)]
    pub notes: Vec<Remark>,
}

/// The state of a set of log directories.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum InfoResult {
    /// All log directories are formatted and agree with each other.
    Formatted,
    /// At least one log directory is not formatted yet. There is no other problem.
    NotFormatted,
    /// The directories have another problem, such as foreign files or different cluster ids.
    Inconsistent,
    /// A directory or a file cannot be read.
    Unreadable,
}

/// The state of one log directory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct DirectoryInfo {
    /// The path, in the first spelling that was given.
    pub path: String,
    /// The state.
    pub state: DirectoryState,
    /// The cluster id, as `meta.properties` spells it.
    pub cluster_id: Option<String>,
    /// The node id.
    pub node_id: Option<i32>,
    /// The directory id.
    pub directory_id: Option<DirectoryId>,
    /// The version of `meta.properties`: 1, or 0 for a broker that has run with `ZooKeeper`.
    #[serde(default)]
    pub version: Option<u8>,
}

/// A problem with a set of log directories.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Problem {
    /// The code of the cause.
    pub code: Code,
    /// The problem, and the advice.
    pub message: String,
}

impl Info {
    /// Reads the state of log directories. The first path is the metadata log directory.
    pub fn look(filesystem: &dyn Filesystem, paths: &[String]) -> Self {
        let mut info = Self {
            schema: SCHEMA,
            result: InfoResult::Formatted,
            exit_code: ExitCode::Success,
            directories: Vec::new(),
            metadata: None,
            problems: Vec::new(),
            notes: Vec::new(),
        };
        // A survey for Kafka's layout recognises the unfinished files of both layouts.
        match observe(filesystem, paths, Layout::Kafka) {
            Ok(survey) => {
                let directories = NodeFacts::observe(&survey, Depth::Copies).directories;
                match identity::unfinished_restore(&survey) {
                    None => info.add_node(&NodeFacts::of(directories)),
                    Some(finding) => {
                        info.directories = directories.iter().map(DirectoryInfo::of).collect();
                        info.add_finding(&finding);
                    }
                }
            }
            Err(error) => {
                if matches!(error, SurveyError::Nested { .. })
                    && let Some(node) = nested_node_of_kafka(filesystem, paths)
                {
                    info.add_node(&node);
                    info.add_finding(&placement::nested(error.path()));
                    info.exit_code = info.result.exit_code();
                    return info;
                }
                let result = match &error {
                    SurveyError::Unreachable(_) => InfoResult::Unreadable,
                    _ => InfoResult::Inconsistent,
                };
                info.add(result, error.code(), error.to_string());
            }
        }
        info.exit_code = info.result.exit_code();
        info
    }

    /// Returns the answer as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }

    fn add(&mut self, result: InfoResult, code: Code, message: String) {
        self.result = self.result.max(result);
        self.problems.push(Problem { code, message });
    }

    fn add_node(&mut self, node: &NodeFacts) {
        self.directories = node.directories.iter().map(DirectoryInfo::of).collect();
        let mut findings: Vec<_> = node
            .directories
            .iter()
            .filter_map(identity::state)
            .collect();
        findings.extend(identity::ensemble(node));
        findings.extend(placement::judge(node));
        findings.extend(partitions::judge(node, None));
        if let Some(metadata) = node
            .directories
            .first()
            .filter(|first| first.properties().is_some())
        {
            self.metadata = Some(MetadataInfo::of(metadata));
            findings.extend(bootstrap::judge(metadata));
            findings.extend(agreement::judge(metadata));
        }
        for finding in &findings {
            self.add_finding(finding);
        }
    }

    fn add_finding(&mut self, finding: &Finding) {
        let (code, message) = (finding.code(), finding.to_string());
        let result = match finding.consequence() {
            Consequence::Note => return self.notes.push(Remark::new(code, message)),
            Consequence::NeedsFormat => InfoResult::NotFormatted,
            Consequence::Unknown => InfoResult::Unreadable,
            Consequence::Degraded | Consequence::MayNotStart | Consequence::Fails => {
                InfoResult::Inconsistent
            }
        };
        self.add(result, code, message);
    }
}

/// Returns the facts of a node of Apache Kafka whose nested log directories are formatted. Only its
/// configuration shows whether it starts.
fn nested_node_of_kafka(filesystem: &dyn Filesystem, paths: &[String]) -> Option<NodeFacts> {
    let nesting = Nesting {
        outer: Outer::None,
        keeps_formatted: true,
    };
    let survey = observe_nested(filesystem, paths, Layout::Kafka, nesting).ok()?;
    let node = NodeFacts::of(NodeFacts::observe(&survey, Depth::Copies).directories);
    let is_formatted = survey.formatted().count() == survey.directories.len();
    let is_of_krabka = node.directories.first()?.layout == Some(Layout::Krabka);
    (is_formatted && !is_of_krabka).then_some(node)
}

impl InfoResult {
    const fn exit_code(self) -> ExitCode {
        match self {
            Self::Formatted => ExitCode::Success,
            Self::NotFormatted => ExitCode::NotFormatted,
            Self::Inconsistent => ExitCode::Directory,
            Self::Unreadable => ExitCode::Write,
        }
    }
}

impl DirectoryInfo {
    fn of(directory: &DirectoryFacts) -> Self {
        let properties = directory.properties();
        Self {
            path: directory.path.clone(),
            state: DirectoryState::of(&directory.state),
            cluster_id: properties.map(|marker| marker.cluster_id_text().into()),
            node_id: properties.map(MetaProperties::node_id),
            directory_id: properties.and_then(MetaProperties::directory_id),
            version: properties.map(MetaProperties::version),
        }
    }
}
