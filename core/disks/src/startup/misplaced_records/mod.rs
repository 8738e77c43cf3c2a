//! Finds records that are on the disks but not where Kafka looks for them, and proposes how to put
//! them back. These rules only read; `repair` makes the changes.
//!
//! A directory is *in service*, or *live*, if Kafka loads it as a log. Guarantees:
//!
//! - Records return only if the disks show that they belong to the log and are missing from it,
//!   unless the user accepts old records (INV-13).
//! - No remedy of any rule sets aside a readable record that the log in service lacks, unless the
//!   user accepts that exact loss (INV-11).
//!
//! ```text
//! SearchRoots --search--> FoundFiles --compare--> findings --guard--> Guarded
//! ```
//!
//! | file | job |
//! |---|---|
//! | `logs` | the logs in service |
//! | `found_files`, `owner` | the files with records, and whose they are |
//! | `nested` | a log directory below the given one |
//! | `comparison`, `whole_directory`, `segments`, `recovery` | whether the records come back, and how |
//! | `findings` | which repair is offered, and which remedies of other rules it replaces |
//! | `plain_repairs` | the entries that the offered repairs change |
//! | `unmatched` | entries that belong to no log of the node, or were not read |
//! | `aside` | the folders into which repairs move entries |
//! | `copies` | which of two directories of a log is current |
//! | `guard` | the check that every remedy passes |
//! | `losses` | INV-11: the records that a remedy takes out of service |
//! | `old_records`, `evidence` | INV-13: the records that a remedy puts into service, and their evidence |
//! | `log_start` | the deleted records of a copy, which no consent brings back |
//! | `problems`, `remedies` | the messages that these files share |
//!
//! Unlike the other rules, these read files on demand, because each comparison decides which files
//! must be read next.
#![deny(clippy::wildcard_enum_match_arm)]

mod aside;
mod comparison;
mod copies;
mod evidence;
mod findings;
mod found_files;
mod guard;
mod log_start;
mod logs;
mod losses;
mod nested;
mod old_records;
mod owner;
mod plain_repairs;
pub(crate) mod problems;
mod recovery;
pub(crate) mod remedies;
mod segments;
mod unmatched;
mod whole_directory;

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Target, placement};
use krabka_format_formatter::internal::layout::{
    METADATA_PARTITION, METADATA_TOPIC, REMOTE_INDEX_CACHE,
};
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};

use super::files::METADATA_TOPIC_ID;
use super::{PartitionDirectory, Startup};
use crate::node::PartitionFacts;
use crate::node::names::is_auxiliary;
use crate::node::search::{Search, Tree};
use crate::startup::misplaced_records::remedies::Obstacle;
use findings::FindingsBuilder;
use found_files::{FoundFile, FoundFiles};
use logs::{LiveLogs, METADATA};
use unmatched::Unmatched;

pub(super) use copies::{compare_recency, has_all_records};
pub(crate) use guard::Guarded;

/// The entries to search. Live directories that hold only Kafka's own files are skipped, so a
/// healthy node needs no extra reads.
#[derive(Default)]
pub(crate) struct SearchRoots(BTreeSet<Target>);

impl SearchRoots {
    /// Adds a scanned partition if it has unknown files, or if the node does not serve it.
    pub(crate) fn add(
        &mut self,
        startup: &Startup<'_>,
        directory: PartitionDirectory<'_>,
        facts: &PartitionFacts,
    ) {
        let PartitionDirectory {
            log_dir,
            name,
            parsed,
        } = directory;
        if parsed.state != PartitionState::Live || facts.access_problems.has_unread_files() {
            return;
        }
        let replica = startup.replica(parsed.topic, parsed.partition);
        let is_served =
            replica.is_some_and(|replica| Some(replica.topic.id) == facts.files.stored_topic_id());
        // A running node changes its replicas between two reads.
        let may_be_served = (startup.is_running || startup.known_topics().is_none())
            && facts.files.stored_topic_id() != Some(METADATA_TOPIC_ID);
        if facts.files.has_foreign_entries || !is_served && !may_be_served {
            self.0.insert(log_dir.target(name));
        }
    }

    /// Adds the entries whose names alone make them worth searching.
    fn add_by_name(&mut self, logs: &LiveLogs<'_>) {
        let startup = logs.startup;
        for log_dir in startup.log_dirs() {
            let listing = &log_dir.disk.listing;
            let files = listing
                .names(EntryKind::File)
                .filter(|name| !is_auxiliary(name));
            let directories = listing.names(EntryKind::Directory).filter(|name| {
                let Some(parsed) = PartitionName::parse_as_kafka(name) else {
                    return *name != REMOTE_INDEX_CACHE;
                };
                let is_missing_records =
                    logs.has_losses() && logs.is_missing_records(parsed.into());
                if *name == METADATA_PARTITION {
                    let has_strangers =
                        startup.log.is_some_and(|log| log.files.has_foreign_entries);
                    return log_dir.number == 0 && (is_missing_records || has_strangers);
                }
                // Kafka deletes `-delete` directories and fills `-future` directories on purpose.
                is_missing_records
                    || parsed.topic == METADATA_TOPIC
                    || parsed.state == PartitionState::Stray
            });
            self.0
                .extend(files.chain(directories).map(|name| log_dir.target(name)));
        }
    }
}

/// Adds findings about misplaced records, and passes all findings through the guard.
pub(crate) fn check(
    startup: &Startup<'_>,
    search: &Search<'_>,
    mut roots: SearchRoots,
    findings: Vec<Diagnostic>,
) -> Vec<Guarded> {
    let logs = &LiveLogs::new(startup, search, &findings);
    roots.add_by_name(logs);
    let mut tree = Tree::default();
    for root in &roots.0 {
        search.add_subtree(&mut tree, root);
    }
    let mut findings = check_tree(logs, &tree, findings);
    aside::check_folders(logs, &mut findings);
    // Reset the read budget. Otherwise a large stray directory could leave the guard unable to
    // approve the move of a small file.
    search.reset_budget();
    guard::check_all(logs, findings)
}

/// Returns `other_findings`, merged with the findings about the searched entries.
fn check_tree(
    logs: &LiveLogs<'_>,
    tree: &Tree,
    other_findings: Vec<Diagnostic>,
) -> Vec<Diagnostic> {
    let uncertain_consequence = findings::uncertain_consequence(&other_findings);
    let mut builder = FindingsBuilder::new(logs, uncertain_consequence);
    let unmatched = Unmatched {
        logs,
        uncertain_consequence,
    };
    let mut found = FoundFiles::default();
    let mut log_directories = Vec::new();
    for directory in &tree.directories {
        let target = &directory.target;
        if log_directories.iter().any(|outer| target.is_within(outer)) {
            continue;
        }
        let is_given = |id| logs.startup.disk_with_id(id).is_some_and(|disk| disk > 0);
        let id = directory
            .meta_properties
            .as_ref()
            .and_then(|marker| Some(marker.directory_id()?.0));
        let is_loaded = logs
            .disk(target)
            .is_some_and(|log_dir| logs.startup.is_data_dir(log_dir.number));
        // Skip whole log directories: their partitions are not misplaced one by one.
        if !is_loaded && id.is_some_and(is_given) {
            // A dedicated metadata log directory may have the node's other ones in it.
            log_directories.push(target.clone());
        } else if let Some(owner) = nested::other_node(logs, directory) {
            builder.extend(unmatched.other_node(target, &owner));
            log_directories.push(target.clone());
        } else if nested::is_real_log_directory(logs, directory) {
            builder.add_nested_directory(target);
            log_directories.push(target.clone());
        } else {
            found.add(logs, directory);
        }
    }
    // What the node lacks is unknown until its log directories and metadata log are in place.
    let has_layout_error =
        builder.has_nested() || placement::misplaced_log(logs.startup.node).is_some();
    for (log, mut found_files) in found.by_log {
        // A restore sets the old metadata log aside on purpose.
        found_files.retain(|found_file| log != METADATA || !found_file.is_aside());
        // Renaming a symbolic link would not move its records.
        let is_linked =
            |found: &FoundFile<'_>| found.directory.linked_files.contains(found.file.name());
        let obstacle = found_files
            .iter()
            .any(is_linked)
            .then_some(Obstacle::Link)
            .or(has_layout_error.then_some(Obstacle::OtherError));
        match comparison::compare_with_log(logs, log, &found_files, obstacle) {
            Ok(outcome) => builder.add_comparison(log, outcome),
            Err(reason) => {
                let entries: BTreeSet<&Target> =
                    found_files.iter().map(FoundFile::reported_entry).collect();
                for entry in entries {
                    found.unreadable.add_unread(entry.clone(), reason.clone());
                }
            }
        }
    }
    builder.extend(unmatched.unowned(&found.unowned, &other_findings));
    for unread in tree.unread.iter().chain(&found.unreadable.unread) {
        builder.extend(unmatched.unread(unread));
    }
    builder.finish(other_findings)
}
