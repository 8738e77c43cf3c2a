//! Records that are on the disks, but not where Kafka looks for them.
//!
//! ```text
//! leads --search--> Finds --owner--> pieces of each log --plan--> findings --guard--> Guarded
//! ```
//!
//! | file | job |
//! |---|---|
//! | `logs` | the logs in service |
//! | `found_files`, `owner` | the files with records, and whose they are |
//! | `nested` | a log directory below the given one |
//! | `comparison`, `whole_directory`, `segments`, `recovery` | whether the records come back, and how |
//! | `findings` | the findings, and what they replace |
//! | `aside` | the folders of things set aside |
//! | `guard` | INV-11, which every remedy passes |
//!
//! Unlike the other rules, these ask for their facts: which files are compared depends on what the
//! earlier ones held.

mod aside;
mod comparison;
mod findings;
mod found_files;
mod guard;
mod logs;
mod nested;
mod owner;
mod recovery;
mod segments;
mod whole_directory;

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use self::findings::Answer;
use self::found_files::Finds;
use self::guard::Guard;
use self::logs::{Logs, METADATA};
use super::files::METADATA_TOPIC_ID;
use super::{PartitionDirectory, Start};
use crate::filesystem::EntryKind;
use crate::layout::{METADATA_PARTITION, METADATA_TOPIC, REMOTE_INDEX_CACHE};
use crate::node::PartitionFacts;
use crate::node::names::is_auxiliary;
use crate::node::search::{Search, Tree};
use crate::partition_name::{PartitionName, PartitionState};
use crate::remedy::Target;
use crate::remedy::elsewhere::Obstacle;
use crate::rules::{Finding, placement};

pub(crate) use guard::Guarded;
pub(super) use guard::has_all;

/// The entries that the search looks into: all but the directories in service with only Kafka's files.
#[derive(Default)]
pub(crate) struct Leads(BTreeSet<Target>);

impl Leads {
    /// Notes a partition that was read.
    pub(crate) fn add(
        &mut self,
        start: &Start<'_>,
        directory: PartitionDirectory<'_>,
        facts: &PartitionFacts,
    ) {
        let PartitionDirectory { on, name, parsed } = directory;
        if parsed.state != PartitionState::Live || facts.obstacles.hide_something() {
            return;
        }
        let replica = start.replica(parsed.topic, parsed.partition);
        let is_served =
            replica.is_some_and(|it| Some(it.topic.id) == facts.files.stored_topic_id());
        // A running node changes its replicas between two reads.
        let may_be_served = (start.is_running || start.known_topics().is_none())
            && facts.files.stored_topic_id() != Some(METADATA_TOPIC_ID);
        if facts.files.has_strangers || !is_served && !may_be_served {
            self.0.insert(on.target(name));
        }
    }

    /// Adds what the names in the log directories show.
    fn complete(&mut self, logs: &Logs<'_>) {
        let start = logs.start;
        for on in start.listed() {
            let listing = &on.disk.listing;
            let files = listing
                .names(EntryKind::File)
                .filter(|name| !is_auxiliary(name));
            let directories = listing.names(EntryKind::Directory).filter(|name| {
                let Some(parsed) = PartitionName::parse_as_kafka(name) else {
                    return *name != REMOTE_INDEX_CACHE;
                };
                let is_wanting = logs.has_losses() && logs.is_wanting(parsed.into());
                if *name == METADATA_PARTITION {
                    let has_strangers = start.log.is_some_and(|log| log.files.has_strangers);
                    return on.number == 0 && (is_wanting || has_strangers);
                }
                // Kafka deletes or fills the other kinds on purpose.
                is_wanting
                    || parsed.topic == METADATA_TOPIC
                    || parsed.state == PartitionState::Stray
            });
            self.0
                .extend(files.chain(directories).map(|name| on.target(name)));
        }
    }
}

/// Adds the findings of the search to those of a node of Kafka, and checks all remedies.
pub(crate) fn judge(
    start: &Start<'_>,
    search: &Search<'_>,
    mut leads: Leads,
    findings: Vec<Finding>,
) -> Vec<Guarded> {
    let logs = &Logs::new(start, search, &findings);
    let mut answer = Answer::new(logs, findings);
    leads.complete(logs);
    let mut tree = Tree::default();
    for lead in &leads.0 {
        search.add_to(&mut tree, lead);
    }
    judge_tree(logs, &tree, &mut answer);
    let mut findings = answer.finish();
    aside::judge(logs, &mut findings);
    // A large stray must not cost a small file its remedy.
    search.renew();
    Guard::new(logs).pass(findings)
}

fn judge_tree<'a>(logs: &Logs<'a>, tree: &Tree, answer: &mut Answer<'a, '_>) {
    let mut finds = Finds::default();
    let (mut log_directories, mut of_other_nodes) = (Vec::new(), Vec::new());
    for directory in &tree.directories {
        let target = &directory.target;
        if log_directories.iter().any(|outer| target.is_within(outer)) {
            continue;
        }
        let is_given = |id| logs.start.disk_with(id).is_some_and(|disk| disk > 0);
        let id = directory
            .marker
            .as_ref()
            .and_then(|it| Some(it.directory_id()?.0));
        let is_loaded = logs
            .disk(target)
            .is_some_and(|on| logs.start.loads(on.number));
        if !is_loaded && id.is_some_and(is_given) {
            // A dedicated metadata log directory may have the node's other ones in it.
            log_directories.push(target.clone());
        } else if nested::is_the_log_directory(logs, directory) {
            answer.nested(target);
            log_directories.push(target.clone());
        } else {
            if nested::is_of_another_node(logs, directory) {
                of_other_nodes.push(target);
            }
            finds.add(logs, directory);
        }
    }
    // Until the node has its own log directories, and one metadata log, nothing says what it lacks.
    let is_unsettled = answer.has_nested() || placement::misplaced_log(logs.start.node).is_some();
    for (log, mut pieces) in finds.of_logs {
        // A restore sets the old metadata log aside on purpose.
        pieces.retain(|piece| log != METADATA || !piece.is_aside());
        let is_anothers = |file: &Target| of_other_nodes.iter().any(|outer| file.is_within(outer));
        let is_linked =
            |it: &found_files::Piece<'_>| it.directory.linked_files.contains(it.file.name());
        let obstacle = if pieces.iter().any(|it| is_anothers(&it.file)) {
            Some(Obstacle::OtherNode)
        } else if pieces.iter().any(is_linked) {
            Some(Obstacle::Link)
        } else {
            is_unsettled.then_some(Obstacle::OtherFault)
        };
        match comparison::judge(logs, log, &pieces, obstacle) {
            Ok(outcome) => answer.of_log(log, outcome),
            Err(why) => {
                let places: BTreeSet<&Target> =
                    pieces.iter().map(found_files::Piece::place).collect();
                for place in places {
                    finds.rest.note(place.clone(), why.clone());
                }
            }
        }
    }
    answer.unowned(&finds.unowned);
    for unread in tree.unread.iter().chain(&finds.rest.unread) {
        answer.unread(unread);
    }
}
