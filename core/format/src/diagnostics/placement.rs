//! Checks that the metadata log and the bootstrap records are in the metadata log directory.
//!
//! Also reports unusual directories that a run accepts: symlinked or non-empty ones.

use super::diagnostic::Diagnostic;
use super::rule::{Detail, declare_rules};
use crate::diagnostics::bootstrap_files::MetadataLogState;
use crate::diagnostics::facts::{DirectoryFacts, NodeFacts};
use crate::layout::Layout;
use crate::log_directories::{KeptContent, LogRemedy, MisplacedLog, Survey};
use crate::shown::Shown;

declare_rules! {
    fn marker_not_read() {
        code: NotLookedAt,
        doctor: Note,
        message: "has a meta.properties that is a symlink, so its ids are not checked.",
    }

    fn log_elsewhere(misplaced: Detail<'_>) {
        code: MetadataLogElsewhere,
        doctor: Fails,
        message: "{misplaced}",
        logs: "Found unexpected metadata location",
    }

    fn records_elsewhere(data: Shown<'_>, advice: &str) {
        code: DataDirectory,
        doctor: Degraded,
        message: "was formatted as a data directory, but {data} has the bootstrap records: \
                  {advice}.",
        meaning: "The metadata log directory was formatted like a data directory: it has no \
                  feature levels, voters or credentials, so its node would start with defaults.",
        advice: "If the metadata log is in another directory, pass that as `--metadata-log-dir`. \
                 Otherwise, keep this directory, and format new ones.",
    }

    fn like_a_data_directory() {
        code: DataDirectory,
        doctor: Note,
        message: "was formatted as a data directory, so a controller would bootstrap the cluster \
                  with defaults and no users.",
    }

    fn entries_kept() {
        code: ForeignKept,
        doctor: Note,
        message: "has other entries, which are kept.",
        meaning: "The directory was formatted although it contains other files, which were kept.",
        advice: "Check the path. `doctor -c` says whether the node starts.",
    }

    fn log_kept() {
        code: ForeignKept,
        doctor: Note,
        message: "has a metadata log, which is kept. No features, voters or users are added.",
    }
}

/// Returns the first data directory that holds a metadata log, with the remedy.
pub fn misplaced_log(node: &NodeFacts) -> Option<MisplacedLog> {
    let (metadata, data) = node.directories.split_first()?;
    let misplaced = data
        .iter()
        .find(|directory| directory.holds_metadata_log())?;
    let is_unused = |directory: &DirectoryFacts| directory.bootstrap.first_voters().is_some();
    let is_written =
        |directory: &DirectoryFacts| directory.bootstrap.log == Ok(MetadataLogState::Written);
    let remedy = if !metadata.holds_metadata_log() {
        LogRemedy::NameIt
    } else if is_unused(misplaced) && (is_unused(metadata) || is_written(metadata)) {
        LogRemedy::Remove(misplaced.path.clone())
    } else if is_unused(metadata) && is_written(misplaced) {
        LogRemedy::Remove(metadata.path.clone())
    } else {
        LogRemedy::KeepOne
    };
    Some(MisplacedLog {
        path: misplaced.path.clone(),
        metadata: metadata.path.clone(),
        remedy,
        path_source: node.path_source,
    })
}

/// Checks that the right directory was given as the metadata log directory.
pub fn check(node: &NodeFacts) -> Option<Diagnostic> {
    // A metadata log in a data directory stops every node (`KafkaRaftServer.initializeLogDirs`).
    if let Some(misplaced) = misplaced_log(node) {
        let problem = log_elsewhere(&misplaced);
        return Some(match node.broker {
            Layout::Kafka => problem,
            Layout::Krabka => problem.not_logged(),
        });
    }
    let metadata = node
        .directories
        .first()
        .filter(|first| first.looks_like_data_directory())?;
    let with_records = node
        .directories
        .iter()
        .find(|directory| directory.layout.is_some());
    Some(match with_records {
        Some(with_records) => {
            let advice = node.path_source.metadata_log_dir_advice(&with_records.path);
            records_elsewhere(Shown(&with_records.path), &advice).at_path(&metadata.path)
        }
        // Kafka 4.4 formats a broker like this.
        None => like_a_data_directory().at_path(&metadata.path),
    })
}

/// Reports the directories that a run formats although they have foreign entries.
pub(crate) fn check_kept_content(survey: &Survey) -> impl Iterator<Item = Diagnostic> {
    survey.directories.iter().filter_map(|directory| {
        let problem = match directory.kept? {
            KeptContent::Entries => entries_kept(),
            KeptContent::MetadataLog => log_kept(),
        };
        Some(problem.at_path(&directory.path))
    })
}

/// Reports the directories that a run skips because their `meta.properties` is a symbolic link.
pub(crate) fn check_symlinks(survey: &Survey) -> impl Iterator<Item = Diagnostic> {
    let directories = survey.directories.iter();
    let linked = directories.filter(|directory| directory.has_symlinked_meta_properties());
    linked.map(|directory| marker_not_read().at_path(&directory.path))
}
