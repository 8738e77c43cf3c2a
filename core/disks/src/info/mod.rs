//! `krabka-format info`: reports whether log directories are formatted and agree with each other.
//!
//! The command changes nothing, and locks nothing. If `kafka-storage info` has a text for a
//! problem, that text is used.

mod metadata;

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::ids::DirectoryId;
use krabka_format_formatter::internal::diagnostics::{
    Depth, Diagnostic, DirectoryFacts, DoctorEffect, NodeFacts, bootstrap, partitions, placement,
};
use krabka_format_formatter::internal::format::SCHEMA;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::log_directories::{
    AllowedParents, DirectoryState, Nesting, SurveyError, observe,
};
use krabka_format_formatter::meta_properties::MetaProperties;
use krabka_format_formatter::{Code, ExitCode, Note};
use serde::{Deserialize, Serialize};

use crate::diagnostics::identity;
use crate::startup::bootstrap_agreement;

pub use metadata::MetadataInfo;

/// The state of a set of log directories.
///
/// It contains no keys of credentials. As JSON, it is one object with the names of these
/// fields in `camelCase`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Info {
    /// The version of the JSON schema.
    pub schema: u32,
    /// The overall result.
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
    /// Findings that do not affect the result: files too large to read or compare, and conditions
    /// that are a problem only for certain node roles.
    #[serde(default)]
    pub notes: Vec<Note>,
}

/// The overall result for a set of log directories, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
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
        match observe(filesystem, paths, Layout::Kafka, Nesting::default()) {
            Ok(survey) => {
                let directories = NodeFacts::observe(&survey, Depth::Copies).directories;
                match identity::unfinished_restore(&survey) {
                    None => info.add_node(&NodeFacts::from_directories(directories)),
                    Some(finding) => {
                        info.directories =
                            directories.iter().map(DirectoryInfo::from_facts).collect();
                        info.add_finding(&finding);
                    }
                }
            }
            Err(error) => {
                if matches!(error, SurveyError::Nested { .. })
                    && let Some(node) = observe_nested_node(filesystem, paths)
                {
                    info.add_node(&node);
                    info.add_finding(&identity::nested_directory_note(error.path()));
                    info.exit_code = info.result.exit_code();
                    return info;
                }
                let result = match &error {
                    SurveyError::Unreachable(_) => InfoResult::Unreadable,
                    _ => InfoResult::Inconsistent,
                };
                info.add_problem(result, error.code(), error.to_string());
            }
        }
        info.exit_code = info.result.exit_code();
        info
    }

    /// Returns the result as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }

    fn add_problem(&mut self, result: InfoResult, code: Code, message: String) {
        self.result = self.result.max(result);
        self.problems.push(Problem { code, message });
    }

    fn add_node(&mut self, node: &NodeFacts) {
        self.directories = node
            .directories
            .iter()
            .map(DirectoryInfo::from_facts)
            .collect();
        let mut findings: Vec<_> = node
            .directories
            .iter()
            .filter_map(identity::check_formatted)
            .collect();
        findings.extend(identity::check_ids(node));
        findings.extend(placement::check(node));
        findings.extend(partitions::check(node, None));
        if let Some(metadata) = node
            .directories
            .first()
            .filter(|first| first.properties().is_some())
        {
            self.metadata = Some(MetadataInfo::from_facts(metadata));
            findings.extend(bootstrap::check(metadata));
            findings.extend(bootstrap_agreement::check(metadata));
        }
        for finding in &findings {
            self.add_finding(finding);
        }
    }

    fn add_finding(&mut self, finding: &Diagnostic) {
        let code = finding.code();
        let message = finding.to_string();
        let result = match finding.doctor_effect() {
            DoctorEffect::Note => return self.notes.push(Note::new(code, message)),
            DoctorEffect::NeedsFormat => InfoResult::NotFormatted,
            DoctorEffect::Unknown => InfoResult::Unreadable,
            DoctorEffect::Degraded | DoctorEffect::MayNotStart | DoctorEffect::Fails => {
                InfoResult::Inconsistent
            }
        };
        self.add_problem(result, code, message);
    }
}

/// Reads log directories that are nested in each other, if all are formatted. krabka starts on them.
/// Whether Kafka does depends on its configuration.
fn observe_nested_node(filesystem: &dyn Filesystem, paths: &[String]) -> Option<NodeFacts> {
    let nesting = Nesting {
        outer: AllowedParents::None,
        keeps_formatted: true,
    };
    let survey = observe(filesystem, paths, Layout::Kafka, nesting).ok()?;
    let node = NodeFacts::from_directories(NodeFacts::observe(&survey, Depth::Copies).directories);
    let is_formatted = survey.formatted().count() == survey.directories.len();
    is_formatted.then_some(node)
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
    fn from_facts(directory: &DirectoryFacts) -> Self {
        let properties = directory.properties();
        Self {
            path: directory.path.clone(),
            state: DirectoryState::of(&directory.state),
            cluster_id: properties.map(|file| file.cluster_id_text().into()),
            node_id: properties.map(MetaProperties::node_id),
            directory_id: properties.and_then(MetaProperties::directory_id),
            version: properties.map(MetaProperties::version),
        }
    }
}
