//! The result of a run as a value: for callers, and as JSON for scripts.

use alloc::borrow::ToOwned as _;
use alloc::collections::BTreeMap;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::fmt;

use serde::{Deserialize, Serialize};

use super::error::FormatError;
use super::plan::{IdSource, Plan, PlannedFile};
use super::quorum::QuorumMode;
use super::request::CheckedRequest;
use crate::exit_code::ExitCode;
use crate::features::{Feature, MetadataVersion};
use crate::filesystem::{Durability, Owner, Readers};
use crate::ids::{ClusterId, DirectoryId, NodeId, Uuid};
use crate::json::with_exit_code;
use crate::layout::{DirectoryKind, Layout, ZERO_CHECKPOINT};
use crate::log_directories::{DirectoryState, Foresight, State, Survey, Unreadable};
use crate::records::MetadataRecord;
use crate::voters::Voter;
use crate::{Code, Note};

/// The version of the JSON form of a report. It increases if a field is removed or changes its
/// meaning, but not if a field is added.
pub const SCHEMA: u32 = 1;

/// The result of a run or, for a dry run, the result that the run would have.
///
/// It holds no secret. As JSON, it is one object with the names of these fields in
/// `camelCase`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Report {
    /// [`SCHEMA`].
    pub schema: u32,
    /// The outcome of the run.
    pub result: RunResult,
    /// True if anything was changed on disk. Always false for a dry run.
    pub changed: bool,
    /// True if it was a dry run.
    pub dry_run: bool,
    /// The id of the node.
    pub node_id: NodeId,
    /// The id of the cluster, once it is decided. `None` if its text is not an id in Kafka's form.
    pub cluster_id: Option<ClusterId>,
    /// The text of the cluster id, as it is written. Kafka nodes compare this text.
    pub cluster_id_text: Option<String>,
    /// The source of the cluster id.
    pub cluster_id_source: Option<IdSource>,
    /// The layout of the metadata log directory.
    #[serde(default)]
    pub layout: Layout,
    /// The kind of quorum.
    pub quorum: QuorumMode,
    /// The `metadata.version`, either requested or the default.
    pub metadata_version: MetadataVersion,
    /// The level of `kraft.version`.
    pub kraft_version: i16,
    /// The level of each feature that is written, by name. Empty if the metadata log directory is
    /// left as it is.
    pub features: BTreeMap<String, i16>,
    /// The voters that are written, in ascending order of their node ids.
    pub voters: Vec<Voter>,
    /// A summary of the bootstrap records.
    pub seeded: Seeded,
    /// The log directories, the metadata log directory first. Empty if the run ended before
    /// it surveyed them.
    pub directories: Vec<DirectoryReport>,
    /// The durability of the changes. `None` if the run failed, or was a dry run.
    pub durability: Option<Durability>,
    /// The extent to which a dry run could check the steps. `None` for a real run.
    pub foresight: Option<Foresight>,
    /// The notes, in the order in which they were reported.
    pub notes: Vec<Note>,
    /// The reason why the run ended, if it did not succeed.
    pub error: Option<Failure>,
}

/// The outcome of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum RunResult {
    /// At least one log directory was formatted.
    Formatted,
    /// Nothing was formatted: all log directories that can be read were formatted already.
    Unchanged,
    /// The dry run found nothing that would stop the real run.
    Planned,
    /// The request or the state of the log directories was refused. Nothing was changed.
    Refused,
    /// An operation failed, or another process interfered.
    Failed,
}

/// A summary of the bootstrap records that a run writes.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Seeded {
    /// The number of all records, feature levels included.
    pub records: usize,
    /// The SCRAM credentials.
    pub credentials: Vec<SeededCredential>,
    /// The principals of the access control entries.
    pub access_control_entries: Vec<String>,
    /// The whole entries, each as a value of `--add-acl`.
    #[serde(default)]
    pub acls: Vec<String>,
}

/// A SCRAM credential among the bootstrap records, without its keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SeededCredential {
    /// The name of the user.
    pub user: String,
    /// The mechanism, such as `SCRAM-SHA-256`.
    pub mechanism: String,
}

/// The result for one log directory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct DirectoryReport {
    /// The path, in the first spelling that was given.
    pub path: String,
    /// The kind of the directory.
    pub role: DirectoryKind,
    /// The state before the run.
    pub before: DirectoryState,
    /// The state after the run. For a dry run, the state that the real run would leave.
    pub after: DirectoryState,
    /// The directory id, if the directory has one or gets one.
    pub directory_id: Option<DirectoryId>,
    /// The source of the directory id.
    pub directory_id_source: Option<IdSource>,
    /// The files that the run writes, with `meta.properties` last. Empty if the run does not format
    /// the directory.
    pub files: Vec<PlannedFile>,
    /// The owner that a run as root gives to what it creates for this directory. `None` if that
    /// belongs to the process.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<Owner>,
}

/// An error, as plain text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Failure {
    /// The code.
    pub code: Code,
    /// The exit code of the program.
    pub exit_code: ExitCode,
    /// True if the same command can succeed when it is run again.
    pub retry: bool,
    /// The text of the error.
    pub message: String,
    /// The path that the error is about, if there is one. `None` for a file of credentials.
    pub path: Option<String>,
}

/// The refusal of a command line before a run begins. As JSON, it has those fields of a
/// [`Report`] that are known.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct RefusedRun {
    /// [`SCHEMA`].
    pub schema: u32,
    /// [`RunResult::Refused`].
    pub result: RunResult,
    /// Always false: nothing was changed.
    pub changed: bool,
    /// The cause.
    pub error: Failure,
}

impl RefusedRun {
    /// Creates a refusal for this reason.
    pub const fn new(error: Failure) -> Self {
        Self {
            schema: SCHEMA,
            result: RunResult::Refused,
            changed: false,
            error,
        }
    }

    /// Encodes the refusal and its `exitCode` as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        with_exit_code(self, self.error.exit_code)
    }
}

/// A run that did not succeed: its error, and its report.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct FailedRun {
    /// The cause.
    pub error: FormatError,
    /// The report up to the failure.
    pub report: Report,
    /// The reason why the metadata log directory cannot be read. Kafka's message omits it.
    unreadable_metadata: Option<Unreadable>,
}

/// A caller may print nothing but this text, so it includes the warnings that have refused the run.
impl fmt::Display for FailedRun {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.error)?;
        let FormatError::Warnings { codes, .. } = &self.error else {
            return Ok(());
        };
        let notes = self.report.notes.iter();
        let mut causes = notes.filter(|note| note.warning && codes.contains(&note.code));
        causes.try_for_each(|note| write!(f, " [{}] {}", note.code, note.message))
    }
}

impl core::error::Error for FailedRun {
    fn source(&self) -> Option<&(dyn core::error::Error + 'static)> {
        match (&self.error, &self.unreadable_metadata) {
            (FormatError::MetadataLogDirectory { .. }, Some(cause)) => Some(cause),
            (error, _) => error.source(),
        }
    }
}

impl Report {
    /// Begins the report on a request.
    pub(super) fn new(request: &CheckedRequest, dry_run: bool) -> Self {
        Self {
            schema: SCHEMA,
            result: RunResult::Unchanged,
            changed: false,
            dry_run,
            node_id: request.node_id(),
            cluster_id: None,
            cluster_id_text: None,
            cluster_id_source: None,
            layout: request.layout(),
            quorum: request.quorum().mode(),
            metadata_version: request.features().metadata_version(),
            kraft_version: request.features().kraft_version(),
            features: BTreeMap::new(),
            voters: Vec::new(),
            seeded: Seeded::default(),
            directories: Vec::new(),
            durability: None,
            foresight: None,
            notes: Vec::new(),
            error: None,
        }
    }

    /// Adds the state of the log directories before the run.
    pub(super) fn add_survey(&mut self, request: &CheckedRequest, survey: &Survey) {
        let directories = survey.directories.iter().enumerate();
        self.directories = directories
            .map(|(index, directory)| {
                let state = DirectoryState::of(&directory.state);
                let directory_id = match &directory.state {
                    State::Formatted(properties) => properties.directory_id(),
                    _ => None,
                };
                DirectoryReport {
                    path: directory.path.clone(),
                    role: request.kind(index),
                    before: state,
                    after: state,
                    directory_id,
                    directory_id_source: directory_id.map(|_| IdSource::Kept),
                    files: Vec::new(),
                    owner: directory.new_owner,
                }
            })
            .collect();
    }

    /// Adds the plan.
    pub(super) fn add_plan(&mut self, request: &CheckedRequest, plan: &Plan) {
        self.cluster_id = Uuid::parse(&plan.cluster_id_text).ok().map(ClusterId);
        self.cluster_id_text = Some(plan.cluster_id_text.clone());
        self.cluster_id_source = Some(plan.cluster_id_source);
        if plan.formats_metadata() {
            let features = request.features();
            let kraft_version = (Feature::KRaftVersion, features.kraft_version());
            // Only the zero checkpoint has the level of kraft.version.
            let mut files = plan
                .directories
                .iter()
                .flat_map(|directory| &directory.files);
            let has_checkpoint = files.any(|file| file.name.ends_with(ZERO_CHECKPOINT));
            let written = features
                .krabka_order()
                .chain(has_checkpoint.then_some(kraft_version));
            self.features = written
                .map(|(feature, level)| (feature.name().to_owned(), level))
                .collect();
        }
        self.voters = plan.voters.iter().flatten().cloned().collect();
        self.seeded = Seeded::from_plan(plan);
        // There may be thousands of directories, so they are looked up in a map.
        let mut by_path = BTreeMap::new();
        for directory in &mut self.directories {
            by_path.insert(directory.path.clone(), directory);
        }
        for planned in &plan.directories {
            if let Some(directory) = by_path.get_mut(&planned.path) {
                directory.directory_id = Some(planned.directory_id);
                directory.directory_id_source = Some(planned.id_source);
                directory.files.clone_from(&planned.files);
            }
        }
    }

    /// Removes a generated cluster id that no directory has got.
    pub(super) fn forget_cluster_id(&mut self) {
        self.cluster_id = None;
        self.cluster_id_text = None;
        self.cluster_id_source = None;
    }

    /// Stops calling any file private. A report has only two modes, and must not understate who can
    /// read a file.
    pub(super) fn mark_credentials_shared(&mut self) {
        for directory in &mut self.directories {
            for file in &mut directory.files {
                file.readers = Readers::Everybody;
            }
        }
    }

    /// Adds the state of the log directories after a failed run.
    pub(super) fn add_state_after_failure(&mut self, survey: &Survey) {
        let mut by_path = BTreeMap::new();
        for directory in &survey.directories {
            by_path.insert(directory.path.as_str(), &directory.state);
        }
        for directory in &mut self.directories {
            directory.after = match by_path.get(directory.path.as_str()) {
                Some(state) => DirectoryState::of(state),
                None => DirectoryState::Unreadable,
            };
        }
    }

    /// Marks the directories that a failed run may have changed as unreadable. This is the fallback
    /// if they cannot be surveyed again.
    pub(super) fn add_unknown_state_after_failure(&mut self) {
        if self.changed {
            let directories = self.directories.iter_mut();
            for directory in directories.filter(|directory| directory.is_planned()) {
                directory.after = DirectoryState::Unreadable;
            }
        }
    }

    /// Adds a note.
    pub(super) fn add_note(&mut self, note: &Note) {
        self.notes.push(note.clone());
    }

    /// Prepends notes that were emitted before this report was created.
    pub fn add_notes_before(&mut self, notes: &[Note]) {
        self.notes.splice(..0, notes.iter().cloned());
    }

    /// Adds the reason why a log directory cannot be read.
    pub(super) fn add_unreadable(&mut self, cause: &Unreadable) {
        let note = Note::new(Code::LogDirectoryUnreadable, cause.to_string());
        self.notes.push(note);
    }

    /// Ends the report on a run that succeeded.
    pub(super) fn mark_succeeded(&mut self, result: RunResult) {
        self.result = result;
        for directory in &mut self.directories {
            if directory.is_planned() {
                directory.after = DirectoryState::Formatted;
            }
        }
    }

    /// Ends the report on a run that did not succeed.
    pub(super) fn into_failed_run(
        mut self,
        error: FormatError,
        unreadable_metadata: Option<Unreadable>,
    ) -> FailedRun {
        let failure = Failure::of(&error);
        self.result = if failure.code.is_refusal() {
            RunResult::Refused
        } else {
            RunResult::Failed
        };
        self.error = Some(failure);
        FailedRun {
            error,
            report: self,
            unreadable_metadata,
        }
    }

    /// Returns the number of log directories that the run formats.
    pub fn planned(&self) -> usize {
        let directories = self.directories.iter();
        directories
            .filter(|directory| directory.is_planned())
            .count()
    }

    /// Encodes the report and its `exitCode` as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        with_exit_code(self, self.exit_code())
    }

    /// Reads a report that another program wrote as JSON.
    ///
    /// # Errors
    /// The text is not a report.
    pub fn from_json(json: &[u8]) -> Result<Self, serde_json::Error> {
        serde_json::from_slice(json)
    }

    /// Returns the exit code of the program.
    pub fn exit_code(&self) -> ExitCode {
        let error = self.error.as_ref();
        error.map_or(ExitCode::Success, |error| error.exit_code)
    }
}

impl DirectoryReport {
    /// Returns whether the run formats this directory.
    pub fn is_planned(&self) -> bool {
        !self.files.is_empty()
    }
}

impl Seeded {
    fn from_plan(plan: &Plan) -> Self {
        let mut seeded = Self {
            records: plan.seed_records,
            ..Self::default()
        };
        for record in &plan.seed {
            match record {
                MetadataRecord::ScramCredential(credential) => {
                    seeded.credentials.push(SeededCredential {
                        user: credential.user.clone(),
                        mechanism: credential.mechanism.name().to_owned(),
                    });
                }
                MetadataRecord::AccessControlEntry(entry) => {
                    seeded.access_control_entries.push(entry.principal.clone());
                    seeded.acls.push(crate::seed::describe_acl(entry));
                }
                _ => {}
            }
        }
        seeded
    }
}

impl Failure {
    /// Converts an error to plain text.
    pub fn of(error: &FormatError) -> Self {
        Self::new(error.code(), error.to_string(), error.path())
    }

    /// Creates the failure with a code.
    pub fn new(code: Code, message: String, path: Option<&str>) -> Self {
        Self {
            code,
            exit_code: code.exit_code(),
            retry: matches!(code.retry(), Some(crate::Retry::Helps(_))),
            message,
            path: path.map(str::to_owned),
        }
    }
}
