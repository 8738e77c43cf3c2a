//! Checks the cluster, node and directory ids in each `meta.properties`
//! (`KafkaRaftServer.initializeLogDirs`), and compares the directory ids with the metadata.
//!
//! The metadata log records directory ids in the voter set, in the broker's registration and in the
//! partition assignments. A remedy that rewrites the file recovers the id from there. Names in this
//! file call `meta.properties` the *marker*.

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{ErrorKind, FsError};
use krabka_format_formatter::ids::{NodeId, Uuid};
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{
    Fails, NeedsFormat, Note, Unknown,
};
use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, DirectoryFacts, Remedy, bootstrap, declare_rules, id_conflicts,
    never_joined,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::log_directories::{EnsembleError, State, Unreadable};
use krabka_format_formatter::internal::meta_properties::MetaPropertiesError;
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties};

use super::cloned_disks::ClonedDisk;
use super::replica_inventory::AssignmentCounts;
use super::unused::holds_no_data;
use super::{Startup, directories, newer_format};
use crate::diagnostics::Effects as _;
use crate::diagnostics::identity::{self, absent, empty, interrupted, no_directory};
use crate::remedy::directories::{self as remedy, NewMetaProperties};
use crate::remedy::metadata_log::mount_the_target;
use crate::remedy::{peers, release};

declare_rules! {
    fn marker_damaged(cause: Detail<'_>) {
        code: MetaProperties,
        doctor: ByState,
        message: "is damaged: {cause}",
        logs: "Error while reading meta.properties file",
        meaning: "A broker does not start with this `meta.properties`.",
        advice: "The message has the reason.",
    }

    fn marker_without_id(cause: Detail<'_>) {
        code: MetaProperties,
        doctor: Fails,
        message: "is damaged: {cause}",
        logs: "ID not found in",
    }

    fn marker_is_no_file() {
        code: NotARegularFile,
        doctor: ByState,
        message: "is not a regular file",
        logs: "Error while reading meta.properties file",
    }

    fn marker_dangles() {
        code: MetaPropertiesLinked,
        doctor: Fails,
        message: "is a dangling symlink, so the node stops",
        logs: "meta.properties",
    }

    fn marker_lost() {
        code: BrokerDirectory,
        doctor: Fails,
        message: "is missing, although a node has used the directory. The node stops",
        logs: "meta.properties",
    }

    fn not_the_only_voter(found: Detail<'_>, voter: Uuid) {
        code: NotAVoter,
        doctor: Fails,
        message: "has {found}, but the latest voter set has {voter} for this node. No leader is \
                  elected, so the node never serves",
        meaning: "The directory id differs from the id in the latest voter set, or in the \
                  partition assignments.",
        advice: "If this is the original disk, run the command that `doctor` prints to restore the \
                 previous id. For a new disk, `quorum` prints the steps.",
        also_explains: [DirectoryIdChanged],
    }

    fn not_a_voter(found: Detail<'_>, voter: Uuid) {
        code: NotAVoter,
        doctor: Note,
        message: "has {found}, but the latest voter set has {voter} for this node. The node \
                  follows the log, but does not vote",
    }

    fn id_changed(found: Detail<'_>, former: Uuid) {
        code: DirectoryIdChanged,
        doctor: ByState,
        message: "has {found}, but the metadata has {former} for partitions in this directory. \
                  Those without another replica may have no leader until the second start",
    }

    fn cloned(other: i32, own: i32) {
        code: ClonedDirectory,
        doctor: ByState,
        message: "has the directory id with which broker {other} has registered. The controller \
                  refuses it for broker {own}, so the node never serves",
        meaning: "Another broker has registered this directory id.",
        advice: "Set `node.id` to its previous value. For a new node, use new, empty directories.",
    }
}

/// Checks the identity of all directories.
pub(super) fn check(
    startup: &Startup<'_>,
    assigned: &AssignmentCounts,
    clones: &[ClonedDisk],
) -> Vec<Diagnostic> {
    let checker = IdentityChecker {
        startup,
        assigned,
        clones,
    };
    let directories = startup.node.directories.iter().enumerate();
    let mut findings: Vec<Diagnostic> = directories
        .filter_map(|(disk, facts)| checker.check_state(disk, facts))
        .collect();
    if let Some(Ok(node_id)) = startup.node_id.map(NodeId::new) {
        let formatted = startup.node.formatted().collect();
        let errors = id_conflicts(
            startup.node.broker,
            formatted,
            startup.cluster_id(),
            node_id,
        );
        findings.extend(errors.iter().map(|error| checker.mismatch_finding(error)));
    } else {
        findings.extend(identity::check_ids(startup.node));
    }
    let has_all_ids = startup.node.formatted().count() == startup.node.directories.len();
    let is_only_newer = |finding: &Diagnostic| has_all_ids && finding.code() == Code::NewerFormat;
    if findings.iter().all(is_only_newer) && !startup.is_running {
        findings.extend((0..startup.disks.len()).filter_map(|disk| checker.check_changed_id(disk)));
        findings.extend(
            startup
                .data_dirs()
                .filter_map(|log_dir| checker.check_cloned(log_dir.number)),
        );
    }
    findings
}

/// Returns whether this is a data directory whose `meta.properties` cannot be read. Kafka loads
/// nothing from it, so its contents cannot stop the node until that file is repaired.
pub(super) fn is_offline(startup: &Startup<'_>, disk: usize) -> bool {
    match startup.node.directories.get(disk).map(|facts| &facts.state) {
        Some(State::Unreadable(Unreadable::MetaProperties {
            cause: MetaPropertiesError::Start(_),
            ..
        })) => false,
        state => disk > 0 && matches!(state, Some(State::Unreadable(_))),
    }
}

struct IdentityChecker<'a> {
    startup: &'a Startup<'a>,
    assigned: &'a AssignmentCounts,
    clones: &'a [ClonedDisk],
}

impl IdentityChecker<'_> {
    /// Returns the directory ids with which the node has last registered as a broker.
    fn registered_ids(&self) -> &[Uuid] {
        let known = self.startup.image().zip(self.startup.node_id);
        let broker = known.and_then(|(image, id)| image.metadata.brokers.get(&id));
        broker.map_or(&[], |broker| &broker.directories)
    }

    /// Lists the registered directory ids that no disk has.
    fn unmatched_ids(&self) -> impl Iterator<Item = Uuid> {
        let registered = self.registered_ids().iter().copied();
        registered.filter(|id| self.startup.disk_with_id(*id).is_none())
    }

    /// Returns the directory id that the metadata has for a disk. That is the voter's id for a disk
    /// with the metadata log. Otherwise, it is the id to which most of the disk's partitions are
    /// assigned, among the ids that no other disk keeps.
    fn id_in_metadata(&self, disk: usize) -> Option<Uuid> {
        let startup = self.startup;
        let has_log = startup
            .log
            .is_some_and(|log| !log.files.segments.is_empty());
        let is_free = |id: Uuid| {
            let mut others = (0..startup.disks.len()).filter(|other| *other != disk);
            // Another remedy resets a sole voter's disk to the id in the voter set, which frees its
            // current id.
            let will_change_id = |other| {
                other == 0
                    && startup.is_only_voter()
                    && self
                        .startup
                        .voter_directory_id()
                        .is_some_and(|voter| voter != id)
            };
            others.all(|other| startup.directory_id(other) != Some(id) || will_change_id(other))
        };
        let on_this_disk = self.assigned.iter().filter(|(key, _)| key.disk == disk);
        let free = on_this_disk.filter(|(key, _)| is_free(key.directory_id));
        let most_common = free.max_by_key(|(_, partitions)| **partitions);
        let from_voter_set = self
            .startup
            .voter_directory_id()
            .filter(|_| disk == 0 && has_log);
        from_voter_set.or(most_common.map(|(key, _)| key.directory_id))
    }

    /// Recovers the id of a disk that has lost it. If exactly one disk and one registered id are
    /// unmatched, they belong together.
    fn former_id(&self, disk: usize) -> Option<Uuid> {
        let startup = self.startup;
        let without_id =
            (0..startup.disks.len()).filter(|other| startup.directory_id(*other).is_none());
        let is_left_over =
            without_id.eq([disk]) && startup.is_data_dir(disk) && self.unmatched_ids().count() == 1;
        self.id_in_metadata(disk)
            .or(self.unmatched_ids().next().filter(|_| is_left_over))
            .or(self.startup.voter_directory_id().filter(|_| disk == 0))
    }

    /// Returns the remedy that writes `meta.properties` with this directory id.
    fn rewrite_remedy(&self, disk: usize, directory_id: Option<Uuid>) -> Remedy {
        let startup = self.startup;
        if startup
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
        let Some((cluster_id, node_id)) =
            startup.cluster_id().filter(is_literal).zip(startup.node_id)
        else {
            return remedy::pass_the_ids();
        };
        // With a new directory id, the broker leads none of this disk's partitions after its first
        // start. So first ask for the metadata log, which has the old id and may just have been
        // left out.
        let may_be_left_out = disk == 0 && startup.log.is_none() && startup.is_controller.is_none();
        if directory_id.is_none() && may_be_left_out && startup.has_partitions() {
            return remedy::pass_the_metadata_directory();
        }
        remedy::write_meta_properties(&NewMetaProperties {
            directory: startup.path(disk),
            exists: startup
                .disk(disk)
                .is_some_and(|log_dir| log_dir.disk.listing.has(FILE_NAME)),
            cluster_id,
            node_id,
            directory_id,
        })
    }

    /// Reports a directory without a usable `meta.properties`. Kafka refuses to start, unless it
    /// treats the directory as a failed disk (`MetaPropertiesEnsemble`).
    fn check_state(&self, disk: usize, facts: &DirectoryFacts) -> Option<Diagnostic> {
        let path = &facts.path;
        let marker = &join(&facts.path, FILE_NAME);
        if facts.state.is_newer() {
            let refusal = marker_damaged(&"");
            let offline = |problem| self.startup.offline_finding(disk, marker, problem);
            return Some(newer_format::file(self.startup, marker, refusal, offline));
        }
        let rewritten =
            |finding: Diagnostic| finding.with(self.rewrite_remedy(disk, self.former_id(disk)));
        Some(match &facts.state {
            State::Formatted(_) => return None,
            State::Absent => self.unformatted_finding(disk, absent(), None),
            State::Empty => self.unformatted_finding(disk, empty(), None),
            State::Interrupted(_) => {
                self.unformatted_finding(disk, interrupted(), Some(identity::finish_the_run()))
            }
            State::Foreign { .. } => {
                let foreign = identity::meta_properties_problem(facts)?;
                match foreign.code() {
                    // A symlink that could not be followed is reported as a read error of the
                    // directory.
                    Code::MetaPropertiesLinked
                        if self
                            .startup
                            .disk(disk)?
                            .disk
                            .listing
                            .kind(FILE_NAME)
                            .is_some() =>
                    {
                        return None;
                    }
                    Code::MetaPropertiesLinked => {
                        marker_dangles().at_path(marker).with(mount_the_target())
                    }
                    Code::BrokerDirectory => rewritten(marker_lost().at_path(marker)),
                    _ => foreign
                        .logged_as_unformatted()
                        .about(path)
                        .with_effect(Fails)
                        .with(
                            self.lost_metadata_disk(disk)
                                .unwrap_or_else(remedy::clear_directory),
                        ),
                }
            }
            State::Unreadable(Unreadable::MetaProperties { cause, .. }) => rewritten(match cause {
                MetaPropertiesError::Start(_) => marker_without_id(cause).at_path(marker),
                _ => self
                    .startup
                    .offline_finding(disk, marker, marker_damaged(cause)),
            }),
            State::Unreadable(Unreadable::File(error)) => self.unreadable_finding(disk, error),
        })
    }

    fn unreadable_finding(&self, disk: usize, error: &FsError) -> Diagnostic {
        let startup = self.startup;
        let path = self.startup.path(disk);
        match error.fault.kind {
            ErrorKind::NotADirectory => startup
                .offline_finding(disk, path, no_directory())
                .with(remedy::check_the_path()),
            ErrorKind::NotARegularFile => startup
                .offline_finding(disk, &join(path, FILE_NAME), marker_is_no_file())
                .with(self.rewrite_remedy(disk, self.former_id(disk))),
            ErrorKind::PermissionDenied => {
                directories::access_denied_finding(startup, disk, &error.path)
            }
            _ => Diagnostic::unread(error),
        }
    }

    /// Returns the remedy for an unformatted metadata log directory on a node that has partitions.
    /// Merely formatting it would turn the partitions into strays.
    fn lost_metadata_disk(&self, disk: usize) -> Option<Remedy> {
        (disk == 0 && self.startup.has_partitions()).then(peers::replace_metadata_disk)
    }

    /// Reports a directory that no node has used. `specific_remedy` replaces the usual advice to
    /// add or format it.
    fn unformatted_finding(
        &self,
        disk: usize,
        problem: Diagnostic,
        specific_remedy: Option<Remedy>,
    ) -> Diagnostic {
        let startup = self.startup;
        let problem = problem.logged_as_unformatted();
        let path = startup.path(disk);
        if let Some(remedy) = self.lost_metadata_disk(disk) {
            return problem.at_path(path).with_effect(Fails).with(remedy);
        }
        let metadata = startup.node.directories.first();
        // The files of an interrupted run have to be removed, which no repair does.
        let is_added =
            specific_remedy.is_none() && metadata.is_some_and(|first| first.properties().is_some());
        let may_be_unmounted =
            self.registered_ids().is_empty() || self.unmatched_ids().next().is_some();
        problem
            .at_path(path)
            .with_effect(NeedsFormat)
            .with(if is_added {
                remedy::add_directory(path, may_be_unmounted)
            } else {
                specific_remedy.unwrap_or_else(remedy::format_directory)
            })
    }

    /// Reports directories whose ids conflict. `meta.properties` is rewritten only if the metadata
    /// shows which disk is wrong, and that the disk belongs to this node.
    fn mismatch_finding(&self, error: &EnsembleError) -> Diagnostic {
        let startup = self.startup;
        let disk = self.disk_at(error.path()).unwrap_or(0);
        let own_id = || {
            self.id_in_metadata(disk)
                .filter(|id| Some(*id) == startup.directory_id(disk))
        };
        let another_has = |is_expected: &dyn Fn(&MetaProperties) -> bool| {
            let mut others = startup
                .node
                .formatted()
                .filter(|(path, _)| *path != startup.path(disk));
            others.any(|(_, other)| is_expected(other))
        };
        let correction = match error {
            EnsembleError::DuplicateDirectoryId { id, first, .. } => {
                let mut both = [disk].into_iter().chain(self.disk_at(first));
                both.find_map(|disk| {
                    Some((
                        disk,
                        self.id_in_metadata(disk).filter(|known| *known != id.0)?,
                    ))
                })
            }
            // Only another node or the user knows which of two cluster ids is right.
            EnsembleError::ClusterId { .. }
                if startup.given_cluster_id.is_none() && !startup.is_only_voter() =>
            {
                None
            }
            EnsembleError::ClusterId { expected, .. } => own_id()
                .filter(|_| another_has(&|other| other.cluster_id_text() == expected))
                .map(|id| (disk, id)),
            EnsembleError::NodeId { expected, .. } => own_id()
                .filter(|_| another_has(&|other| other.node_id() == expected.get()))
                .map(|id| (disk, id)),
            EnsembleError::ReservedDirectoryId { .. } => {
                self.id_in_metadata(disk).map(|id| (disk, id))
            }
        };
        let remedy = correction.map(|(disk, id)| self.rewrite_remedy(disk, Some(id)));
        // An inferred id may be the wrong one.
        let is_expected_id_given = match error {
            EnsembleError::ClusterId { .. } => startup.given_cluster_id.is_some(),
            EnsembleError::NodeId { .. } => startup.given_node_id.is_some(),
            EnsembleError::ReservedDirectoryId { .. }
            | EnsembleError::DuplicateDirectoryId { .. } => false,
        };
        let may_format_again = is_expected_id_given && holds_no_data(startup.disks, startup.log);
        let remedy =
            remedy.or_else(|| never_joined::format_again(error).filter(|_| may_format_again));
        let remedy = remedy.unwrap_or_else(|| match error {
            EnsembleError::DuplicateDirectoryId { .. } => self.shared_id_remedy(disk),
            _ => remedy::check_the_ids(),
        });
        identity::id_conflict_problem(error)
            .about(error.path())
            .with_effect(Fails)
            .with(remedy)
    }

    /// Returns the remedy for a disk that shares its directory id, if no other id is known for
    /// either disk.
    fn shared_id_remedy(&self, disk: usize) -> Remedy {
        let startup = self.startup;
        let id = startup.directory_id(disk);
        let mut redundant = self.clones.iter().filter(|clone| clone.is_redundant);
        match redundant.find(|clone| startup.directory_id(clone.disk) == id) {
            Some(clone) => {
                remedy::unlist_the_copy(startup.path(clone.disk), startup.path(clone.twin))
            }
            None => remedy::find_the_copied_disk(),
        }
    }

    /// Returns the disk with this path, or with this `meta.properties`.
    fn disk_at(&self, path: &str) -> Option<usize> {
        (0..self.startup.disks.len()).find(|disk| {
            let directory = self.startup.path(*disk);
            path == directory || path == join(directory, FILE_NAME)
        })
    }

    /// Reports a directory id that another broker has registered, which the controller refuses
    /// (`ClusterControlManager.registerBroker`).
    fn check_cloned(&self, disk: usize) -> Option<Diagnostic> {
        let startup = self.startup;
        let own = startup.node_id?;
        let id = startup.directory_id(disk)?;
        let mut brokers = startup.image()?.metadata.brokers.iter();
        let (other, _) =
            brokers.find(|(other, broker)| **other != own && broker.directories.contains(&id))?;
        // Only a sole voter's metadata is certain to be current. A copy may lack the removal of
        // that broker.
        let consequence = startup.unless_comparing_nodes(if startup.is_only_voter() {
            Fails
        } else {
            Unknown
        });
        let finding = cloned(*other, own)
            .at_path(&join(startup.path(disk), FILE_NAME))
            .with_effect(consequence);
        (consequence != Note).then(|| finding.with(remedy::undo_the_clone()))
    }

    /// Compares a disk's directory id with the latest voter set, and with the assignments of its
    /// partitions.
    fn check_changed_id(&self, disk: usize) -> Option<Diagnostic> {
        let startup = self.startup;
        let own = self.startup.directory_id(disk);
        let path = &join(startup.path(disk), FILE_NAME);
        let found = &bootstrap::describe_directory_id(own);
        let voter = startup
            .voter_directory_id()
            .filter(|_| disk == 0 && !startup.is_observer());
        if let Some(voter) = voter.filter(|voter| Some(*voter) != own) {
            return Some(if startup.is_only_voter() {
                not_the_only_voter(found, voter)
                    .at_path(path)
                    .with(self.rewrite_remedy(disk, Some(voter)))
            } else {
                not_a_voter(found, voter)
                    .at_path(path)
                    .with(peers::replace_voter())
            });
        }
        let Some(former) = self.id_in_metadata(disk).filter(|id| Some(*id) != own) else {
            // The id is right, but another disk was merged into this one. No record is at risk.
            let mut assigned = self.assigned.keys().filter(|key| key.disk == disk);
            let merged = assigned.find(|key| startup.disk_with_id(key.directory_id).is_none())?;
            let note = id_changed(found, merged.directory_id)
                .at_path(path)
                .with_effect(Note);
            return Some(note.with(remedy::start_twice()));
        };
        // If some partitions are assigned to the current id, the others were moved here from
        // another disk, and the id must stay.
        let mut assigned = self.assigned.keys();
        let has_own = assigned.any(|key| key.disk == disk && Some(key.directory_id) == own);
        Some(
            id_changed(found, former)
                .at_path(path)
                .with_effect(startup.unless_comparing_nodes(Unknown))
                .with(if has_own {
                    remedy::start_twice()
                } else {
                    self.rewrite_remedy(disk, Some(former))
                }),
        )
    }
}
