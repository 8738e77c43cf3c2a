//! Whether the metadata log and its first records are in the metadata log directory.

use super::Consequence::{Degraded, Fails, Note};
use super::Finding;
use crate::diagnostics::bootstrap_files::MetadataLog;
use crate::diagnostics::facts::{DirectoryFacts, NodeFacts};
use crate::diagnostics::problem::{Detail, problems};
use crate::layout::Layout;
use crate::log_directories::{Kept, LogRemedy, MisplacedLog, Survey};
use crate::shown::Shown;

problems! {
    marker_not_read() => NotLookedAt,
        "has a meta.properties that is a symlink, so its ids are not checked.";
    log_elsewhere(misplaced: Detail<'_>) => MetadataLogElsewhere, "{misplaced}",
        logs "Found unexpected metadata location";
    records_elsewhere(data: Shown<'_>, advice: &str) => DataDirectory,
        "was formatted as a data directory, but {data} has the bootstrap records: {advice}.";
    like_a_data_directory() => DataDirectory,
        "was formatted as a data directory, so a controller would bootstrap the cluster with \
         defaults and no users.";
    entries_kept() => ForeignKept, "has other entries, which are kept.";
    log_kept() => ForeignKept,
        "has a metadata log, which is kept. No features, voters or users are added.";
    inside_log_directory() => InsideLogDirectory,
        "is inside another log directory. A Kafka broker does not start if the outer one is in \
         log.dirs.";
}

/// Returns the first data directory that holds a metadata log, with the remedy.
pub fn misplaced_log(node: &NodeFacts) -> Option<MisplacedLog> {
    let (metadata, data) = node.directories.split_first()?;
    let misplaced = data
        .iter()
        .find(|directory| directory.holds_metadata_log())?;
    let is_new = |directory: &DirectoryFacts| directory.bootstrap.first_voters().is_some();
    let is_written =
        |directory: &DirectoryFacts| directory.bootstrap.log == Ok(MetadataLog::Written);
    let remedy = if !metadata.holds_metadata_log() {
        LogRemedy::NameIt
    } else if is_new(misplaced) && (is_new(metadata) || is_written(metadata)) {
        LogRemedy::Remove(misplaced.path.clone())
    } else if is_new(metadata) && is_written(misplaced) {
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

/// Judges the choice of the metadata log directory.
pub fn judge(node: &NodeFacts) -> Option<Finding> {
    // No node starts with it (`KafkaRaftServer.initializeLogDirs`).
    if let Some(misplaced) = misplaced_log(node) {
        let problem = log_elsewhere(&misplaced);
        return Some(Fails.of(match node.broker {
            Layout::Kafka => problem,
            Layout::Krabka => problem.not_logged(),
        }));
    }
    let metadata = node
        .directories
        .first()
        .filter(|first| first.is_like_data())?;
    let mut all = node.directories.iter();
    Some(match all.find(|directory| directory.layout.is_some()) {
        Some(seeded) => {
            let advice = node.path_source.name_metadata_log_directory(&seeded.path);
            Degraded.at(
                &metadata.path,
                records_elsewhere(Shown(&seeded.path), &advice),
            )
        }
        // Kafka 4.4 formats a broker like this.
        None => Note.at(&metadata.path, like_a_data_directory()),
    })
}

/// Names the directories that are formatted although they have foreign entries.
pub(crate) fn kept(survey: &Survey) -> impl Iterator<Item = Finding> {
    survey.directories.iter().filter_map(|directory| {
        let problem = match directory.kept? {
            Kept::Entries => entries_kept(),
            Kept::MetadataLog => log_kept(),
        };
        Some(Note.at(&directory.path, problem))
    })
}

/// Names the directories that are left as they are, although their `meta.properties` is a symbolic
/// link.
pub(crate) fn linked(survey: &Survey) -> impl Iterator<Item = Finding> {
    let all = survey.directories.iter();
    let linked = all.filter(|directory| directory.has_linked_marker());
    linked.map(|directory| Note.at(&directory.path, marker_not_read()))
}

/// Judges a formatted directory inside another one. Only the configuration shows whether Kafka starts.
pub fn nested(path: &str) -> Finding {
    Note.at(path, inside_log_directory())
}
