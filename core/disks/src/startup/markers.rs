//! `meta.properties` of each log directory (`KafkaRaftServer.initializeLogDirs`), and the ids that
//! the metadata has for the directories.

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Consequence::{Fails, NeedsFormat, Note, Unknown};
use krabka_format_formatter::diagnostics::identity::{
    self, absent, empty, interrupted, no_directory,
};
use krabka_format_formatter::diagnostics::{
    Detail, DirectoryFacts, Finding, Problem, Remedy, bootstrap, problems,
};
use krabka_format_formatter::filesystem::{ErrorKind, FsError, join};
use krabka_format_formatter::ids::{NodeId, Uuid};
use krabka_format_formatter::log_directories::{EnsembleError, State, Unreadable};
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties, MetaPropertiesError};

use super::census::Assigned;
use super::unused::holds_no_data;
use super::{Start, directories, newer};
use crate::remedy::directories::{self as remedy, Marker};
use crate::remedy::{peers, release};

problems! {
    marker_damaged(cause: Detail<'_>) => MetaProperties, "is damaged: {cause}",
        logs "Error while reading meta.properties file";
    marker_without_id(cause: Detail<'_>) => MetaProperties, "is damaged: {cause}",
        logs "ID not found in";
    marker_is_no_file() => NotARegularFile, "is not a regular file",
        logs "Error while reading meta.properties file";
    marker_dangles() => MetaPropertiesLinked, "is a dangling symlink, so the node stops",
        logs "meta.properties";
    marker_lost() => BrokerDirectory,
        "is missing, although a node has used the directory. The node stops", logs "meta.properties";
    not_the_only_voter(found: Detail<'_>, voter: Uuid) => NotAVoter,
        "has {found}, but the latest voter set has {voter} for this node. No leader is elected, so \
         the node never serves";
    not_a_voter(found: Detail<'_>, voter: Uuid) => NotAVoter,
        "has {found}, but the latest voter set has {voter} for this node. The node follows the log, \
         but does not vote";
    id_changed(found: Detail<'_>, former: Uuid) => DirectoryIdChanged,
        "has {found}, but the metadata has {former} for partitions in this directory. Those without \
         another replica may have no leader until the second start";
    cloned(other: i32, own: i32) => ClonedDirectory,
        "has the directory id with which broker {other} has registered. The controller refuses it for \
         broker {own}, so the node never serves";
}

/// Judges the identity of all directories.
pub(super) fn judge(start: &Start<'_>, assigned: &Assigned) -> Vec<Finding> {
    let markers = Markers { start, assigned };
    let directories = start.node.directories.iter().enumerate();
    let mut findings: Vec<Finding> = directories
        .filter_map(|(disk, facts)| markers.state(disk, facts))
        .collect();
    if let Some(Ok(node_id)) = start.node_id.map(NodeId::new) {
        let formatted = start.node.formatted().collect();
        let errors = identity::errors(start.node.broker, formatted, start.cluster_id(), node_id);
        findings.extend(errors.iter().map(|error| markers.disagreement(error)));
    } else {
        findings.extend(identity::ensemble(start.node));
    }
    let has_all_ids = start.node.formatted().count() == start.node.directories.len();
    let is_only_newer = |finding: &Finding| has_all_ids && finding.code() == Code::NewerFormat;
    if findings.iter().all(is_only_newer) && !start.is_running {
        findings.extend((0..start.disks.len()).filter_map(|disk| markers.changed_id(disk)));
        findings.extend(start.loaded().find_map(|on| markers.cloned(on.number)));
    }
    findings
}

/// Returns whether this is a data directory whose `meta.properties` cannot be read. Kafka loads
/// nothing there, so nothing in it stops the node until that file is mended.
pub(super) fn is_offline(start: &Start<'_>, disk: usize) -> bool {
    match start.node.directories.get(disk).map(|facts| &facts.state) {
        Some(State::Unreadable(Unreadable::MetaProperties {
            cause: MetaPropertiesError::Start(_),
            ..
        })) => false,
        state => disk > 0 && matches!(state, Some(State::Unreadable(_))),
    }
}

struct Markers<'a> {
    start: &'a Start<'a>,
    assigned: &'a Assigned,
}

impl Markers<'_> {
    /// Returns the directory ids with which the node has last registered as a broker.
    fn registered(&self) -> &[Uuid] {
        let known = self.start.image().zip(self.start.node_id);
        let broker = known.and_then(|(image, id)| image.metadata.brokers.get(&id));
        broker.map_or(&[], |broker| &broker.directories)
    }

    /// Lists those of them that no directory has any more.
    fn lost(&self) -> impl Iterator<Item = Uuid> {
        let registered = self.registered().iter().copied();
        registered.filter(|id| self.start.disk_with(*id).is_none())
    }

    /// Returns the directory id that the latest voter set has for this node.
    fn voter(&self) -> Option<Uuid> {
        let mut voters = self.start.image()?.voters.iter();
        let voter = voters.find(|voter| Some(voter.voter_id) == self.start.node_id)?;
        Some(voter.directory_id).filter(|id| !id.is_reserved())
    }

    /// Returns the id under which the metadata knows a disk: by the vote, or by most of its partitions.
    fn known_id(&self, disk: usize) -> Option<Uuid> {
        let start = self.start;
        let has_log = start.log.is_some_and(|log| !log.files.segments.is_empty());
        let is_free = |id: Uuid| {
            let mut others = (0..start.disks.len()).filter(|other| *other != disk);
            // The remedy for a sole voter gives its disk the id of the voter set.
            let is_given_up = |other| {
                other == 0 && start.is_only_voter() && self.voter().is_some_and(|voter| voter != id)
            };
            others.all(|other| start.directory_id(other) != Some(id) || is_given_up(other))
        };
        let here = self.assigned.iter().filter(|(key, _)| key.disk == disk);
        let free = here.filter(|(key, _)| is_free(key.directory_id));
        let most = free.max_by_key(|(_, partitions)| **partitions);
        let by_vote = self.voter().filter(|_| disk == 0 && has_log);
        by_vote.or(most.map(|(key, _)| key.directory_id))
    }

    /// Returns the id that a disk had, if its own is lost. If only one disk and one registered id are
    /// left over, they belong together.
    fn former_id(&self, disk: usize) -> Option<Uuid> {
        let start = self.start;
        let unnamed = (0..start.disks.len()).filter(|other| start.directory_id(*other).is_none());
        let is_left_over = unnamed.eq([disk]) && start.loads(disk) && self.lost().count() == 1;
        self.known_id(disk)
            .or(self.lost().next().filter(|_| is_left_over))
            .or(self.voter().filter(|_| disk == 0))
    }

    /// Returns the remedy that writes `meta.properties` with this directory id.
    fn write(&self, disk: usize, directory_id: Option<Uuid>) -> Remedy {
        let start = self.start;
        if start
            .node
            .directories
            .get(disk)
            .is_some_and(|facts| facts.state.is_newer())
        {
            return release::keep_the_newer_file();
        }
        // Other characters would need the escapes of a properties file.
        let is_literal = |id: &&str| {
            id.bytes()
                .all(|byte| byte.is_ascii_graphic() && byte != b'\\')
        };
        let Some((cluster_id, node_id)) = start.cluster_id().filter(is_literal).zip(start.node_id)
        else {
            return remedy::give_the_ids();
        };
        // With a new id, the first start leads none of the partitions on this disk.
        let may_be_left_out = disk == 0 && start.log.is_none() && start.is_controller.is_none();
        if directory_id.is_none() && may_be_left_out && start.has_partitions() {
            return remedy::give_the_metadata_directory();
        }
        remedy::write_marker(&Marker {
            directory: start.path(disk),
            exists: start
                .disk(disk)
                .is_some_and(|on| on.disk.listing.has(FILE_NAME)),
            cluster_id,
            node_id,
            directory_id,
        })
    }

    /// Judges a directory that is not formatted. Kafka starts with none, unless it takes it for a
    /// failed disk (`MetaPropertiesEnsemble`).
    fn state(&self, disk: usize, facts: &DirectoryFacts) -> Option<Finding> {
        let (path, marker) = (&facts.path, &join(&facts.path, FILE_NAME));
        if facts.state.is_newer() {
            let refusal = marker_damaged(&"");
            let offline = |problem| self.start.offline(disk, marker, problem);
            return Some(newer::file(self.start, marker, refusal, offline));
        }
        let rewritten = |finding: Finding| finding.with(self.write(disk, self.former_id(disk)));
        Some(match &facts.state {
            State::Formatted(_) => return None,
            State::Absent => self.unformatted(disk, absent(), None),
            State::Empty => self.unformatted(disk, empty(), None),
            State::Interrupted(_) => {
                self.unformatted(disk, interrupted(), Some(identity::finish_the_run()))
            }
            State::Foreign { .. } => {
                let foreign = identity::without_marker(facts)?;
                match foreign.code() {
                    // A link that could not be followed is among the obstacles of the directory.
                    Code::MetaPropertiesLinked
                        if self
                            .start
                            .disk(disk)?
                            .disk
                            .listing
                            .kind(FILE_NAME)
                            .is_some() =>
                    {
                        return None;
                    }
                    Code::MetaPropertiesLinked => Fails.at(marker, marker_dangles()),
                    Code::BrokerDirectory => rewritten(Fails.at(marker, marker_lost())),
                    _ => Fails.about(path, foreign.found_unformatted()).with(
                        self.lost_metadata_disk(disk)
                            .unwrap_or_else(remedy::empty_it),
                    ),
                }
            }
            State::Unreadable(Unreadable::MetaProperties { cause, .. }) => rewritten(match cause {
                MetaPropertiesError::Start(_) => Fails.at(marker, marker_without_id(cause)),
                _ => self.start.offline(disk, marker, marker_damaged(cause)),
            }),
            State::Unreadable(Unreadable::File(error)) => self.unreadable(disk, error),
            // `Unreadable` is non-exhaustive. A cause without a rule must not pass as healthy.
            State::Unreadable(cause) => Fails.at(marker, marker_damaged(cause)),
        })
    }

    fn unreadable(&self, disk: usize, error: &FsError) -> Finding {
        let (start, path) = (self.start, self.start.path(disk));
        match error.fault.kind {
            ErrorKind::NotADirectory => start
                .offline(disk, path, no_directory())
                .with(remedy::check_the_path()),
            ErrorKind::NotARegularFile => start
                .offline(disk, &join(path, FILE_NAME), marker_is_no_file())
                .with(self.write(disk, self.former_id(disk))),
            ErrorKind::PermissionDenied => directories::denied(start, disk, &error.path),
            _ => Finding::unread(error),
        }
    }

    /// Returns the remedy for a metadata log directory beside partitions, which a format alone would
    /// turn into strays.
    fn lost_metadata_disk(&self, disk: usize) -> Option<Remedy> {
        (disk == 0 && self.start.has_partitions()).then(peers::replace_metadata_disk)
    }

    /// Judges a directory that no node has used. `own` is its remedy if it cannot simply be added.
    fn unformatted(&self, disk: usize, problem: Problem, own: Option<Remedy>) -> Finding {
        let (start, problem) = (self.start, problem.found_unformatted());
        let path = start.path(disk);
        if let Some(remedy) = self.lost_metadata_disk(disk) {
            return Fails.at(path, problem).with(remedy);
        }
        let metadata = start.node.directories.first();
        // The files of an interrupted run have to be removed, which no repair does.
        let is_added = own.is_none() && metadata.is_some_and(|first| first.properties().is_some());
        let may_be_unmounted = self.registered().is_empty() || self.lost().next().is_some();
        NeedsFormat.at(path, problem).with(if is_added {
            remedy::add_directory(path, may_be_unmounted)
        } else {
            own.unwrap_or_else(remedy::format_it)
        })
    }

    /// Judges directories that are not of one node. A file is written anew only if the metadata shows
    /// which disk is wrong, and that it is this node's.
    fn disagreement(&self, error: &EnsembleError) -> Finding {
        let start = self.start;
        let disk = self.disk_at(error.path()).unwrap_or(0);
        let own_id = || {
            self.known_id(disk)
                .filter(|id| Some(*id) == start.directory_id(disk))
        };
        let another_has = |is_expected: &dyn Fn(&MetaProperties) -> bool| {
            let mut others = start
                .node
                .formatted()
                .filter(|(path, _)| *path != start.path(disk));
            others.any(|(_, other)| is_expected(other))
        };
        let mended = match error {
            EnsembleError::DuplicateDirectoryId { id, first, .. } => {
                let mut both = [disk].into_iter().chain(self.disk_at(first));
                both.find_map(|disk| {
                    Some((disk, self.known_id(disk).filter(|known| *known != id.0)?))
                })
            }
            // Only another node or the user knows which of two cluster ids is right.
            EnsembleError::ClusterId { .. }
                if start.given_cluster_id.is_none() && !start.is_only_voter() =>
            {
                None
            }
            EnsembleError::ClusterId { expected, .. } => own_id()
                .filter(|_| another_has(&|other| other.cluster_id_text() == expected))
                .map(|id| (disk, id)),
            EnsembleError::NodeId { expected, .. } => own_id()
                .filter(|_| another_has(&|other| other.node_id() == expected.get()))
                .map(|id| (disk, id)),
            EnsembleError::ReservedDirectoryId { .. } => self.known_id(disk).map(|id| (disk, id)),
            _ => None,
        };
        let remedy = mended.map(|(disk, id)| self.write(disk, Some(id)));
        let shared_id = start.given_cluster_id.filter(|_| {
            matches!(error, EnsembleError::ClusterId { .. })
                && holds_no_data(start.disks, start.log)
        });
        let remedy = remedy.or_else(|| shared_id.map(remedy::format_with_shared_id));
        Fails
            .about(error.path(), identity::disagreement(error))
            .with(remedy.unwrap_or_else(remedy::check_the_ids))
    }

    /// Returns the disk with this path, or with this `meta.properties`.
    fn disk_at(&self, path: &str) -> Option<usize> {
        (0..self.start.disks.len()).find(|disk| {
            let directory = self.start.path(*disk);
            path == directory || path == join(directory, FILE_NAME)
        })
    }

    /// The controller registers a directory for one broker only (`ClusterControlManager.registerBroker`).
    fn cloned(&self, disk: usize) -> Option<Finding> {
        let start = self.start;
        let (own, id) = (start.node_id?, start.directory_id(disk)?);
        let mut brokers = start.image()?.metadata.brokers.iter();
        let (other, _) =
            brokers.find(|(other, it)| **other != own && it.directories.contains(&id))?;
        // Any other node's copy of the metadata may lack the removal of that broker.
        let consequence = start.for_a_start(if start.is_only_voter() {
            Fails
        } else {
            Unknown
        });
        let finding = consequence.at(&join(start.path(disk), FILE_NAME), cloned(*other, own));
        (consequence != Note).then(|| finding.with(remedy::undo_the_clone()))
    }

    /// Compares the id of a disk with the latest voter set, and with those of its partitions.
    fn changed_id(&self, disk: usize) -> Option<Finding> {
        let (start, own) = (self.start, self.start.directory_id(disk));
        let (path, found) = (&join(start.path(disk), FILE_NAME), &bootstrap::found(own));
        let voter = self.voter().filter(|_| disk == 0 && !start.is_observer());
        if let Some(voter) = voter.filter(|voter| Some(*voter) != own) {
            return Some(if start.is_only_voter() {
                Fails
                    .at(path, not_the_only_voter(found, voter))
                    .with(self.write(disk, Some(voter)))
            } else {
                Note.at(path, not_a_voter(found, voter))
                    .with(peers::replace_voter())
            });
        }
        let former = self.known_id(disk).filter(|id| Some(*id) != own)?;
        // A disk keeps its id if partitions of another one are moved into it.
        let mut assigned = self.assigned.keys();
        let has_own = assigned.any(|key| key.disk == disk && Some(key.directory_id) == own);
        Some(
            start
                .for_a_start(Unknown)
                .at(path, id_changed(found, former))
                .with(if has_own {
                    remedy::start_twice()
                } else {
                    self.write(disk, Some(former))
                }),
        )
    }
}
