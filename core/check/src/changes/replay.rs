//! Starts a new node on the old disks: runs its format as its image would, and then asks `doctor`.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::node::ConfiguredQuorum;
use krabka_format_config::properties::address::Address;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::format::FormatError;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::memory::MemoryFilesystem;

use super::disks;
use super::format::{self, Guards};
use super::founded::{FoundedCluster, listener_name};
use super::pairing::{Directory, Pairing};
use super::version::Node;
use crate::deployed::{Rerun, Role, Software};
use crate::discovery::request::Inputs;
use crate::restart::{Prediction, RestartingNode};

/// An obstacle to the restart of a node.
pub(super) enum Obstacle {
    /// The format fails, and the node does not start without it.
    FormatFails {
        code: Code,
        message: String,
    },
    /// The format writes only to the disks of a node in `--replaced-nodes`.
    NeedsConsent,
    /// Nothing in the files formats this added directory.
    NotFormatted {
        path: String,
    },
    Predicted(Prediction),
    /// The disks of the old node could not be created.
    NotReplayed,
}

#[derive(Clone, Copy)]
pub(super) struct Replay<'a> {
    pub(super) pairing: &'a Pairing<'a>,
    /// The old clusters, by their indexes.
    pub(super) clusters: &'a BTreeMap<usize, FoundedCluster<'a>>,
    pub(super) inputs: &'a dyn Inputs,
}

impl<'a> Replay<'a> {
    /// Restarts a node that has directories of `old`.
    pub(super) fn restart(self, old: &'a Node, new: &'a Node) -> Vec<Obstacle> {
        (self.try_restart(old, new)).unwrap_or_else(|| Vec::from([Obstacle::NotReplayed]))
    }

    /// Returns whether a node's format refuses empty disks, once the cluster has run.
    pub(super) fn refuses_empty_disks(new: &Node) -> bool {
        let format = new
            .format
            .as_ref()
            .filter(|_| new.found_until_ms().is_some());
        format
            .zip(Guards::of(new, false))
            .is_some_and(|(format, guards)| {
                let disks = &MemoryFilesystem::new();
                let result = format::run(&format.command.request, Some(&guards), disks, 1);
                result.is_err_and(|error| needs_consent(&error))
            })
    }

    fn try_restart(self, old: &'a Node, new: &'a Node) -> Option<Vec<Obstacle>> {
        let (before, after) = (restarting_node(old), restarting_node(new));
        let cluster_id = |node: &'a Node| node.cluster_id.as_ref().map(|id| &id.value);
        let is_in_place = self.has_disks_in_place(old, new);
        if is_in_place && before == after && cluster_id(old) == cluster_id(new) {
            return Some(Vec::new());
        }
        let cluster = self.clusters.get(&old.cluster)?;
        let disks = if is_in_place {
            disks::after_first_start(old, cluster)?
        } else {
            self.mount(new)?
        };
        let mut obstacles = Vec::from_iter(self.format(old, new, &disks));
        if matches!(
            obstacles.first(),
            None | Some(Obstacle::NotFormatted { .. })
        ) {
            let mut predictions = self.inputs.predict_start(&after, &disks);
            if !predictions.is_empty() {
                // Only an edit counts, and the traces of a start are not all that a real disk has.
                let own_disks = disks::after_first_start(old, cluster)?;
                let earlier = self.inputs.predict_start(&before, &own_disks);
                predictions.retain(|it| earlier.iter().all(|earlier| earlier.code != it.code));
            }
            obstacles.extend(predictions.into_iter().map(Obstacle::Predicted));
        }
        Some(obstacles)
    }

    /// Returns whether a node has exactly its old directories, at their old paths.
    fn has_disks_in_place(self, old: &Node, new: &'a Node) -> bool {
        let is_in_place = |directory: Directory<'_>| match self.pairing.old(directory) {
            Some(former) => former.node.index == old.index && former.path == directory.path,
            // A directory without a volume was lost with each container before the edit, too.
            None => (old.directories.iter()).any(|former| {
                former.location.is_none()
                    && directory.location.is_none()
                    && former.path == directory.path
            }),
        };
        old.directories.len() == new.directories.len() && Directory::all_of(new).all(is_in_place)
    }

    /// Returns the file system that a new node sees.
    fn mount(self, new: &'a Node) -> Option<MemoryFilesystem> {
        let disks = MemoryFilesystem::new();
        for directory in Directory::all_of(new) {
            let own = self.pairing.old(directory).map(|old| (old, ""));
            for (old, inner_path) in own.into_iter().chain(self.pairing.nested_in(directory)) {
                let used =
                    disks::after_first_start(old.node, self.clusters.get(&old.node.cluster)?)?;
                disks::copy(&used, &old.path, &disks, &join(&directory.path, inner_path))?;
            }
        }
        Some(disks)
    }

    fn format(self, old: &'a Node, new: &'a Node, disks: &MemoryFilesystem) -> Option<Obstacle> {
        let stored_id = self.clusters.get(&old.cluster)?.cluster_id;
        let has_log = Directory::metadata_of(new).is_some_and(|it| self.pairing.old(it).is_some());
        let compares_ids = match new.software.value {
            Software::Kafka(dialect) => dialect.compares_ids(),
            Software::Krabka(_) => true,
        };
        let (uses_stored_id, ignores_formatted) = match new.rerun {
            Rerun::Skipped if has_log => return None,
            Rerun::Required | Rerun::Optional | Rerun::Skipped => (!compares_ids, false),
            Rerun::WithStoredClusterId | Rerun::ByHand | Rerun::Unknown => (true, true),
        };
        let given_id = new
            .cluster_id
            .as_ref()
            .filter(|_| !uses_stored_id && old.cluster_id.is_some());
        let cluster_id = given_id.map_or(stored_id, |id| &id.value);
        let Some(request) = format::request(new, cluster_id, ignores_formatted) else {
            return Some(Obstacle::NotReplayed);
        };
        let is_kept = |former| {
            self.pairing
                .new_of(former)
                .is_some_and(|it| it.node.index == new.index)
        };
        let guards = Guards::of(new, Directory::all_of(old).all(is_kept));
        let seed = new.index.wrapping_mul(2).wrapping_add(1);
        match format::run(&request, guards.as_ref(), disks, seed) {
            Ok(plan) if matches!(new.rerun, Rerun::ByHand | Rerun::Unknown) => {
                let path = plan.directories.first()?.path.clone();
                Some(Obstacle::NotFormatted { path })
            }
            Ok(_) | Err(FormatError::AlreadyFormatted { .. }) => None,
            Err(error) if needs_consent(&error) => Some(Obstacle::NeedsConsent),
            // The stored id stands in for one that is not known, or that the tool does not compare.
            Err(error) if error.code() == Code::ClusterIdMismatch && given_id.is_none() => None,
            Err(error) => match new.rerun {
                Rerun::Required | Rerun::WithStoredClusterId | Rerun::Skipped => {
                    let message = format::first_line(&error);
                    Some(Obstacle::FormatFails {
                        code: error.code(),
                        message,
                    })
                }
                Rerun::Optional | Rerun::ByHand | Rerun::Unknown => None,
            },
        }
    }
}

const fn needs_consent(error: &FormatError) -> bool {
    matches!(
        error,
        FormatError::NodeNotReplaced { .. }
            | FormatError::Warnings {
                consent: Some(_),
                ..
            }
    )
}

fn restarting_node(node: &Node) -> RestartingNode {
    let (broker, kafka) = match (node.software.value, &node.config) {
        (Software::Kafka(dialect), Some(config)) => (Layout::Kafka, config.kafka_version(dialect)),
        (Software::Kafka(dialect), None) => (Layout::Kafka, dialect.version()),
        (Software::Krabka(_), _) => (Layout::Krabka, None),
    };
    let metadata = node.directories.first().filter(|_| node.config.is_some());
    RestartingNode {
        id: node.id,
        paths: node.used_directories().map(|it| it.path.clone()).collect(),
        metadata_holds_partitions: metadata.map(|it| it.may_hold_partitions),
        broker,
        kafka,
        roles: match node.role {
            Role::Broker => Some((true, false)),
            Role::Controller => Some((false, true)),
            Role::Combined | Role::InitialController => Some((true, true)),
            Role::Unknown => None,
        },
        static_voters: node.static_voters.clone(),
        quorum: configured_quorum(node),
    }
}

/// Without a configuration, the initial controllers of the format show where the voters are.
fn configured_quorum(node: &Node) -> Option<ConfiguredQuorum> {
    let listed = node.initial_voters.get(&node.id).map(Address::destination);
    let Some(config) = &node.config else {
        return Some(ConfiguredQuorum {
            is_static: false,
            own: Some(listed?),
            // krabka has only one controller listener, whatever its name is.
            listener_name: listener_name(node)
                .filter(|_| matches!(node.software.value, Software::Kafka(_))),
            bootstrap_servers: node
                .initial_voters
                .values()
                .map(Address::destination)
                .collect(),
        });
    };
    let mut quorum = config.configured_quorum();
    if let Some((own, listed)) = quorum.own.as_mut().zip(listed)
        && own.host.is_empty()
    {
        own.host = listed.host;
    }
    Some(quorum)
}
