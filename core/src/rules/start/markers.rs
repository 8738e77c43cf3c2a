//! `meta.properties` of each log directory (`KafkaRaftServer.initializeLogDirs`), and the ids that
//! the metadata has for the directories.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Assigned, Start, about};
use crate::Code;
use crate::filesystem::{ErrorKind, join};
use crate::ids::{NodeId, Uuid};
use crate::layout::METADATA_PARTITION;
use crate::log_directories::{EnsembleError, State, Unreadable};
use crate::meta_properties::{FILE_NAME, MetaPropertiesError};
use crate::node::{DirectoryFacts, Obstacles};
use crate::rules::Consequence::{Fails, Harm, Note};
use crate::rules::{Finding, identity, peers, shell};

const NO_MARKER: &str = "meta.properties";
const UNREAD_MARKER: &str = "Error while reading meta.properties file";

/// Judges the identity of all directories.
pub(crate) fn judge(start: &Start<'_>, assigned: &Assigned) -> Vec<Finding> {
    let markers = Markers { start, assigned };
    let directories = start.node.directories.iter().enumerate();
    let mut findings: Vec<Finding> = directories
        .filter_map(|(disk, facts)| markers.state(disk, facts))
        .collect();
    if let Some(Ok(node_id)) = start.node_id.map(NodeId::new) {
        let formatted = start.node.formatted().collect();
        let errors = identity::errors(start.node.broker, formatted, markers.cluster(), node_id);
        findings.extend(errors.iter().map(|error| markers.disagreement(error)));
    } else {
        findings.extend(
            identity::ensemble(start.node)
                .into_iter()
                .map(Finding::fails),
        );
    }
    if findings.is_empty() && !start.is_running {
        findings.extend((0..start.disks.len()).filter_map(|disk| markers.changed_id(disk)));
    }
    findings
}

/// Tones down a finding in a data directory whose `meta.properties` cannot be read. Kafka loads
/// nothing there, so the finding cannot stop the node until that file is mended.
pub(crate) fn if_loaded(start: &Start<'_>, disk: usize, mut finding: Finding) -> Finding {
    let is_offline = match start.node.directories.get(disk).map(|one| &one.state) {
        Some(State::Unreadable(Unreadable::MetaProperties { cause, .. })) => {
            !matches!(cause, MetaPropertiesError::Start(_))
        }
        state => matches!(state, Some(State::Unreadable(_))),
    };
    if is_offline && disk > 0 {
        finding.consequence = finding.consequence.min(Harm);
        finding
            .text
            .push_str(". This applies once the directory is online again");
        finding = finding.logs("");
    }
    finding
}

struct Markers<'a> {
    start: &'a Start<'a>,
    assigned: &'a Assigned,
}

impl Markers<'_> {
    fn cluster(&self) -> Option<&str> {
        let first = || Some(self.start.node.formatted().next()?.1.cluster_id_text());
        self.start.cluster_id.or_else(first)
    }

    fn registered(&self) -> &[Uuid] {
        let broker = || {
            self.start
                .image()?
                .metadata
                .brokers
                .get(&self.start.node_id?)
        };
        broker().map_or(&[], |broker| &broker.directories)
    }

    fn voter(&self) -> Option<Uuid> {
        let mut voters = self.start.image()?.voters.iter();
        let voter = voters.find(|voter| Some(voter.voter_id) == self.start.node_id)?;
        Some(voter.directory_id).filter(|id| !id.is_reserved())
    }

    /// Returns the id under which the metadata knows a disk: by the vote, or by its partitions.
    fn known_id(&self, disk: usize) -> Option<Uuid> {
        let start = self.start;
        let has_log = start.log.is_some_and(|log| !log.files.segments.is_empty());
        let voter = self.voter().filter(|_| disk == 0 && has_log);
        let is_free = |id: Uuid| {
            let others = (0..start.disks.len()).filter(|other| *other != disk);
            others
                .map(|one| start.directory_id(one))
                .all(|one| one != Some(id))
        };
        let here = self.assigned.iter().filter(|((at, _), _)| *at == disk);
        let free = here.filter(|((_, id), _)| is_free(*id));
        voter.or_else(|| Some(free.max_by_key(|(_, count)| **count)?.0.1))
    }

    /// Returns the id that a disk had, if its own is lost.
    fn former_id(&self, disk: usize) -> Option<Uuid> {
        let mut free = self.registered().iter().copied();
        let mut free = core::iter::from_fn(|| free.find(|id| self.start.disk_with(*id).is_none()));
        let unnamed =
            (0..self.start.disks.len()).filter(|at| self.start.directory_id(*at).is_none());
        let is_alone = unnamed.eq([disk]) && self.start.loads(disk);
        let only = free.next().filter(|_| is_alone && free.next().is_none());
        self.known_id(disk)
            .or(only)
            .or(self.voter().filter(|_| disk == 0))
    }

    /// Adds the remedy that writes `meta.properties` with this directory id.
    fn with_marker(&self, finding: Finding, disk: usize, id: Option<Uuid>) -> Finding {
        let start = self.start;
        let is_literal = |text: &&str| {
            text.chars()
                .all(|one| one.is_ascii_graphic() && one != '\\')
        };
        let (Some(cluster), Some(node)) = (self.cluster().filter(is_literal), start.node_id) else {
            return finding.remedy(
                "Keep the directory. To get the command that writes its meta.properties, give \
                 --node-id, and --cluster-id as any other node of the cluster has it.",
            );
        };
        let mut lines = Vec::from([
            "version=1".into(),
            format!("cluster.id={cluster}"),
            format!("node.id={node}"),
        ]);
        lines.extend(id.map(|id| format!("directory.id={id}")));
        let listed = start.disks.get(disk).and_then(Option::as_ref);
        let exists = listed.is_some_and(|one| one.folder.has(FILE_NAME));
        let remedy = if id.is_some() {
            "Write meta.properties with the directory id that the metadata has for this disk."
        } else {
            "If this disk belongs to this node, write meta.properties. Its former directory id is \
             not known: the node draws a new one, is no voter of a dynamic quorum with it, and may \
             need a second start to lead its partitions."
        };
        let command = shell::write(start.path(disk), FILE_NAME, exists, &lines);
        finding.remedy(remedy).command(command)
    }

    fn state(&self, disk: usize, facts: &DirectoryFacts) -> Option<Finding> {
        let (start, path) = (self.start, &facts.path);
        let shared = identity::state(facts)?.file(path);
        let marker = join(path, FILE_NAME);
        let rewritten = |finding| self.with_marker(finding, disk, self.former_id(disk));
        Some(match &facts.state {
            State::Foreign { .. } if shared.code == Code::MetaPropertiesLinked => {
                // The listing has reported a link that could not be followed.
                let listed = start.disks.get(disk)?.as_ref()?;
                listed.folder.kind(FILE_NAME).is_none().then_some(())?;
                let text = "is a dangling symbolic link, so the node stops";
                about(Fails, shared.code, &marker, text).logs(NO_MARKER)
            }
            State::Foreign { .. } if shared.code == Code::BrokerDirectory => {
                let text = "is missing, although a node has used the directory. The node stops";
                rewritten(about(Fails, shared.code, &marker, text).logs(NO_MARKER))
            }
            State::Foreign { entries, more } => {
                let aside = entries.iter().map(|one| shell::move_aside(path, &one.name));
                let aside = (!more).then(|| aside.collect::<Vec<_>>().join(" && "));
                self.with_format(shared.fails(), disk, aside)
            }
            State::Unreadable(Unreadable::MetaProperties { cause, .. }) => {
                let text = format!("is damaged: {cause}");
                rewritten(match cause {
                    MetaPropertiesError::Start(_) => {
                        about(Fails, shared.code, &marker, &text).logs("ID not found in")
                    }
                    _ => start
                        .offline(disk, shared.code, &marker, &text)
                        .logs(UNREAD_MARKER),
                })
            }
            State::Unreadable(Unreadable::File(error)) => match error.fault.kind {
                ErrorKind::NotADirectory => start
                    .offline(disk, shared.code, path, "is not a directory")
                    .logs("Not a directory")
                    .remedy("Check the path and the mount of the disk."),
                ErrorKind::NotARegularFile => rewritten(
                    start
                        .offline(disk, shared.code, &marker, "is not a regular file")
                        .logs(UNREAD_MARKER),
                ),
                ErrorKind::PermissionDenied => {
                    let user = start.listed().find_map(|(_, one)| one.folder.user());
                    let obstacles = Obstacles {
                        denied: Some((error.path.clone(), user)),
                        ..Obstacles::default()
                    };
                    super::directories::obstacles(start, disk, path, &obstacles)?
                }
                _ => shared,
            },
            _ => self.with_format(shared, disk, Some(String::new())),
        })
    }

    /// Adds the remedy for a directory that no node has used. `before` empties it.
    fn with_format(&self, finding: Finding, disk: usize, before: Option<String>) -> Finding {
        let (start, finding) = (self.start, finding.logs(NO_MARKER));
        if disk == 0 && start.listed().any(|(_, one)| one.has_partitions()) {
            return finding.fails().remedy(format!(
                "It should have {METADATA_PARTITION}, since the other directories have partitions. \
                 Check the mount. {}",
                peers::replace_metadata_disk()
            ));
        }
        let paths: Vec<&str> = (0..start.disks.len()).map(|one| start.path(one)).collect();
        let is_listable = |path: &&str| !path.contains(',') && path.trim() == *path;
        let first = start
            .node
            .directories
            .first()
            .and_then(|one| one.properties());
        let (Some(first), Some(before), true) = (first, before, paths.iter().all(is_listable))
        else {
            return match finding.remedy {
                Some(_) => finding,
                None => finding.remedy(
                    "Check the mount, then format it with --ignore-formatted. If it replaces a lost \
                     disk, first give the disks of the other nodes to krabka-format quorum.",
                ),
            };
        };
        // Every release writes the same data directory.
        let and = if before.is_empty() { "" } else { " && " };
        let command = format!(
            "{before}{and}krabka-format --ignore-formatted --kafka-layout --release-version=4.3 \
             --node-id={} {} {}",
            first.node_id(),
            shell::word(&format!("--cluster-id={}", first.cluster_id_text())),
            shell::word(&format!("--log-dir={}", paths.join(","))),
        );
        let remedy = "If its disk is merely not mounted, mount it. Otherwise, add it to the node as \
                      a new, empty log directory, and run doctor again.";
        finding.remedy(remedy).command(command)
    }

    fn disagreement(&self, error: &EnsembleError) -> Finding {
        let start = self.start;
        let is_at = |path: &str, disk: &usize| {
            path == start.path(*disk) || path == join(start.path(*disk), FILE_NAME)
        };
        let disk_at = |path| (0..start.disks.len()).find(|disk| is_at(path, disk));
        let mut disk = disk_at(error.path()).unwrap_or(0);
        let mut id = self.known_id(disk);
        match error {
            EnsembleError::DuplicateDirectoryId {
                id: same, first, ..
            } => {
                let copy = |disk: &usize| self.known_id(*disk).is_some_and(|id| id != same.0);
                let mut both = [disk].into_iter().chain(disk_at(first));
                disk = both.find(copy).unwrap_or(disk);
                id = self.known_id(disk).filter(|id| *id != same.0);
            }
            // Only another node or the user knows which of two cluster ids is right.
            EnsembleError::ClusterId { .. } if start.cluster_id.is_none() => {
                id = id.filter(|_| start.is_only_voter());
            }
            _ => {}
        }
        let is_own = id.is_some() && id == start.directory_id(disk);
        let formatted = start.node.formatted();
        let mut others = formatted.filter(|(path, _)| *path != start.path(disk));
        let is_lone = |one: (&str, &crate::meta_properties::MetaProperties)| match error {
            EnsembleError::ClusterId { expected, .. } => one.1.cluster_id_text() == expected,
            EnsembleError::NodeId { expected, .. } => one.1.node_id() == expected.get(),
            _ => true,
        };
        let is_proven = match error {
            EnsembleError::ClusterId { .. } | EnsembleError::NodeId { .. } => {
                is_own && others.any(is_lone)
            }
            _ => id.is_some(),
        };
        let finding = identity::refusal(error).logs(match error {
            EnsembleError::ClusterId { .. } => "Invalid cluster.id in",
            EnsembleError::NodeId { .. } => "doesn't match previous node id",
            EnsembleError::ReservedDirectoryId { .. } => "Invalid reserved directory ID",
            EnsembleError::DuplicateDirectoryId { .. } => "Duplicate directory ID",
        });
        if is_proven {
            return self.with_marker(finding, disk, id);
        }
        finding
    }

    /// Compares the id of a disk with the latest voter set, and with those of its partitions.
    fn changed_id(&self, disk: usize) -> Option<Finding> {
        let (start, own) = (self.start, self.start.directory_id(disk));
        let path = join(start.path(disk), FILE_NAME);
        let found = own.map_or("no directory id".into(), |id| format!("directory id {id}"));
        let voter = self.voter().filter(|_| disk == 0 && !start.is_observer());
        if let Some(voter) = voter.filter(|voter| Some(*voter) != own) {
            let text = format!("has {found}, but the latest voter set has {voter} for this node");
            if start.is_only_voter() {
                let text = format!("{text}. No leader is elected, so the node never serves");
                let finding = about(Fails, Code::NotAVoter, &path, &text);
                return Some(self.with_marker(finding, disk, Some(voter)));
            }
            let text = format!("{text}. The node follows the log, but does not vote");
            return Some(about(Note, Code::NotAVoter, &path, &text).remedy(peers::REPLACE_VOTER));
        }
        let former = self.known_id(disk).filter(|id| Some(*id) != own)?;
        // A disk keeps its id if partitions of another one are moved into it.
        let has_own = own.is_some_and(|own| self.assigned.contains_key(&(disk, own)));
        let text = format!(
            "has {found}, but the metadata has {former} for partitions in this directory. Those \
             without another replica may have no leader until the second start"
        );
        let finding = about(Note, Code::DirectoryIdChanged, &path, &text);
        Some(if has_own {
            finding.remedy("Start the node, and then start it again.")
        } else {
            self.with_marker(finding, disk, Some(former))
        })
    }
}
