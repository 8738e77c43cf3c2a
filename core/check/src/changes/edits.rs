//! Traces an obstacle to a restart back to the edited line, and says how to make the change safely.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::keys::BOOTSTRAP_SERVERS;
use krabka_format_config::properties::keys::{
    ADVERTISED, CONTROLLER_NAMES, LISTENERS, NODE_ID, VOTERS,
};
use krabka_format_formatter::Code;
use krabka_format_formatter::features::Feature;
use krabka_format_formatter::internal::diagnostics::Detail;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::founded::{FoundedCluster, listener_name};
use super::replay::Obstacle;
use super::version::Node;
use crate::container::volume::Location;
use crate::deployed::{LogDirectory, Software};
use crate::restart::Prediction;

declare_rules! {
    fn cluster_id_changed(old: &str) {
        name: "changes/cluster-id",
        code: UnsafeChange,
        check: Error,
        message: "the cluster id was {old}. The format refuses a disk with another id, so the node \
                  does not start.",
        help: "Keep the old id. A new cluster needs new volumes on all nodes.",
    }

    fn node_id_changed(old: i32) {
        name: "changes/node-id",
        code: UnsafeChange,
        check: Error,
        message: "the node id on this volume was {old}. A node does not start on the disk of \
                  another one.",
        help: "Keep the old id. Give a new node a new volume.",
    }

    fn directories_changed(old: &str, cause: &str) {
        name: "changes/log-directories",
        code: UnsafeChange,
        check: Error,
        message: "the log directories were {old}. The node no longer starts: {cause}.",
        help: "Keep the metadata log directory, and the path of each directory within its volume. \
               To add a directory, format it with --ignore-formatted.",
    }

    fn directory_not_formatted(old: &str, path: &str) {
        name: "changes/directory-added",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the log directories were {old}. The node does not start until {path} is formatted, \
                  and these files do not show that it is.",
        help: "First run kafka-storage format --ignore-formatted with the new configuration.",
    }

    fn not_replaced() {
        name: "changes/needs-consent",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the node gets an empty log directory, which its format refuses in a cluster that \
                  has run, so the node does not start.",
        help: "If no disk is missing, list the node in --replaced-nodes for this start, and set \
               --found-until.",
    }

    fn below_stated_level(old: &str, level: Detail<'_>) {
        name: "changes/below-metadata-version",
        code: UnsafeChange,
        check: Error,
        message: "the version was {old}, and the format has set {level}. The new version does not \
                  support that level, so the node does not start.",
        help: "Keep the old version: a format does not lower the level of a cluster that has run.",
    }

    fn downgrade(old: &str) {
        name: "changes/downgrade",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the version was {old}. If that version has formatted the cluster or raised its \
                  feature levels, the new one does not start.",
        help: "First run krabka-format doctor on each node, with the new version in --kafka-version.",
    }

    fn listener_renamed(old: &str) {
        name: "changes/controller-listener",
        code: UnsafeChange,
        check: Error,
        message: "the controller listener was {old}. The voters of a dynamic quorum are recorded under \
                  that name, so the node stops.",
        help: "First add the new listener after the old one on all controllers, and restart them. \
               Then put it first.",
    }

    fn quorum_not_dynamic(old: &str, version: &str) {
        name: "changes/quorum-not-dynamic",
        code: UnsafeChange,
        check: Error,
        message: "the voters were {old}, and {version} cannot have made that quorum dynamic. Without \
                  them, no leader is elected.",
        help: "Keep controller.quorum.voters, upgrade to Kafka 4.1 or later, and run kafka-features \
               upgrade --feature kraft.version=1 first.",
    }

    fn needs_dynamic_quorum(old: &str) {
        name: "changes/needs-kraft-version",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the voters were {old}. Without them, a static quorum elects no leader.",
        help: "First run kafka-features upgrade --feature kraft.version=1.",
    }

    pub(super) fn static_voters_changed(old: &str) {
        name: "changes/static-voters",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the voters were {old}. There is no procedure for changing a static quorum: voters \
                  whose logs are behind may elect a leader.",
        help: "Keep the voters. In Kafka, first make the quorum dynamic with kraft.version=1.",
    }

    fn voters_moved(old: &str) {
        name: "changes/voter-addresses",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the controller was at {old}. If the voters of a dynamic quorum move at once, they \
                  elect no leader.",
        help: "Restart one controller at a time, and wait until it has rejoined.",
    }

    fn may_fail(cause: &str) {
        name: "changes/may-fail",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "after this edit, the node may not start on its disks: {cause}.",
        help: "First run krabka-format doctor on the node, with the new configuration.",
    }

    pub(super) fn not_compared() {
        name: "changes/not-compared",
        code: NotChecked,
        check: Note,
        message: "not checked: what the edit does to a node that only one of the two versions \
                  describes fully.",
        advice: "Check each version by itself, and supply what its notes ask for.",
    }
}

/// A node before and after an edit.
#[derive(Clone, Copy)]
pub(super) struct Edit<'a> {
    pub(super) old: &'a Node,
    pub(super) new: &'a Node,
    pub(super) cluster: &'a FoundedCluster<'a>,
}

impl Edit<'_> {
    pub(super) fn explain(self, obstacle: &Obstacle) -> Diagnostic {
        match obstacle {
            Obstacle::FormatFails { code, message } => self.explain_failure(*code, message, true),
            Obstacle::Predicted(Prediction {
                code,
                is_certain,
                message,
            }) => self.explain_failure(*code, message, *is_certain),
            Obstacle::NeedsConsent => consent_needed(self.new),
            Obstacle::NotFormatted { path } => {
                self.at_directories(directory_not_formatted(&self.old_directories(), path))
            }
            Obstacle::NotReplayed => not_compared().at(&self.new.in_service(&self.new.place)),
        }
    }

    fn explain_failure(self, code: Code, message: &str, is_certain: bool) -> Diagnostic {
        let cause = self.without_secret_ids(message.trim_end_matches('.'));
        match code {
            Code::ClusterIdMismatch if self.has_other_cluster_id() => {
                self.at_cluster_id(cluster_id_changed(self.old_cluster_id()))
            }
            Code::NodeIdMismatch if self.old.id != self.new.id => {
                self.at_key(NODE_ID, node_id_changed(self.old.id))
            }
            Code::LevelNotSupported | Code::RecordNotSupported => self.explain_downgrade(),
            Code::VoterListenerRenamed if is_certain && self.new.config.is_some() => {
                let old = listener_name(self.old).unwrap_or_default();
                self.at_key(CONTROLLER_NAMES, listener_renamed(&old))
            }
            Code::VotersNotConfigured => self.explain_missing_voters(),
            Code::VotersChanged => self.at_key(VOTERS, static_voters_changed(&self.old_voters())),
            Code::VoterAddressesChanged => self.explain_move(),
            _ if is_certain && self.changed_directory().is_some() => {
                self.at_directories(directories_changed(&self.old_directories(), &cause))
            }
            _ => self.between(&self.old.place, &self.new.place, may_fail(&cause)),
        }
    }

    /// A stated `metadata.version` is a lower bound. A default may never have applied.
    pub(super) fn explain_downgrade(self) -> Diagnostic {
        let level = self.cluster.levels.level(Feature::MetadataVersion);
        let founder = self.cluster.founder.format.as_ref();
        let is_stated = founder.is_some_and(|format| format.states(Feature::MetadataVersion));
        let is_too_new = match self.new.software.value {
            Software::Kafka(dialect) => level > dialect.release.latest(true).feature_level(),
            Software::Krabka(_) => false,
        };
        let old = version_name(self.old);
        let problem = if is_stated && is_too_new {
            below_stated_level(&old, &Feature::MetadataVersion.at(level))
        } else {
            downgrade(&old)
        };
        self.between(&self.old.software.place, &self.new.software.place, problem)
    }

    /// `kraft.version` can be raised from Kafka 4.1 on.
    fn explain_missing_voters(self) -> Diagnostic {
        let is_too_old = match self.old.software.value {
            Software::Kafka(dialect) => dialect.is_known && !dialect.is_at_least(4, 1),
            Software::Krabka(_) => false,
        };
        let problem = if is_too_old {
            quorum_not_dynamic(&self.old_voters(), &version_name(self.old))
        } else {
            needs_dynamic_quorum(&self.old_voters())
        };
        let new = self.new.place_of(BOOTSTRAP_SERVERS);
        self.between(&self.old.place_of(VOTERS), &new, problem)
    }

    fn explain_move(self) -> Diagnostic {
        let endpoints = self.cluster.voters.get(&self.old.id);
        let old = endpoints.and_then(|all| all.first());
        let old = old.map_or_default(|it| format!("{}:{}", it.host, it.port));
        let is_advertised = self.new.config.as_ref().is_some_and(|config| {
            let mut advertised = config.listeners.advertised.iter().flatten();
            advertised.any(|it| config.listeners.controller_names.contains(&it.name))
        });
        self.at_key(
            if is_advertised { ADVERTISED } else { LISTENERS },
            voters_moved(&old),
        )
    }

    pub(super) fn has_other_cluster_id(self) -> bool {
        let ids = self
            .old
            .cluster_id
            .as_ref()
            .zip(self.new.cluster_id.as_ref());
        ids.is_some_and(|(old, new)| old.value != new.value)
    }

    pub(super) fn old_cluster_id(&self) -> &str {
        match &self.old.cluster_id {
            Some(id) if !self.old.has_secret_cluster_id => &id.value,
            Some(_) | None => "another one",
        }
    }

    fn without_secret_ids(self, text: &str) -> String {
        let secret = [self.old, self.new]
            .into_iter()
            .filter(|it| it.has_secret_cluster_id);
        let ids = secret.filter_map(|node| node.cluster_id.as_ref());
        ids.fold(text.into(), |text: String, id| {
            text.replace(&id.value, "***")
        })
    }

    pub(super) fn old_voters(self) -> String {
        let ids = self.cluster.stated_voters.iter().map(|id| format!("{id}"));
        Vec::from_iter(ids).join(",")
    }

    fn old_directories(self) -> String {
        Vec::from_iter(self.old.used_directories().map(describe)).join(" and ")
    }

    /// Returns the first pair of directories that differ.
    fn changed_directory(&self) -> Option<(&LogDirectory, &LogDirectory)> {
        let (old, new) = (&self.old.directories, &self.new.directories);
        let mut pairs = old.iter().zip(new);
        let changed = pairs.find(|(old, new)| old.location != new.location || old.path != new.path);
        changed.or_else(|| {
            old.last()
                .zip(new.last())
                .filter(|_| old.len() != new.len())
        })
    }

    fn at_directories(self, problem: Diagnostic) -> Diagnostic {
        match self.changed_directory() {
            Some((old, new)) => self.at_directory(old, new, problem),
            None => self.between(&self.old.place, &self.new.place, problem),
        }
    }

    /// If the path is as before, the mount has changed.
    pub(super) fn at_directory(
        self,
        old: &LogDirectory,
        new: &LogDirectory,
        problem: Diagnostic,
    ) -> Diagnostic {
        let is_mount = old.path == new.path && old.location != new.location;
        let place = |it: &LogDirectory| {
            let mount = it.mount_place.as_ref().filter(|_| is_mount);
            mount.unwrap_or(&it.place).clone()
        };
        self.between(&place(old), &place(new), problem)
    }

    pub(super) fn at_cluster_id(self, problem: Diagnostic) -> Diagnostic {
        let place = |node: &Node| {
            node.cluster_id
                .as_ref()
                .map_or(&node.place, |id| &id.place)
                .clone()
        };
        self.between(&place(self.old), &place(self.new), problem)
    }

    pub(super) fn at_key(self, key: &str, problem: Diagnostic) -> Diagnostic {
        self.between(&self.old.place_of(key), &self.new.place_of(key), problem)
    }

    pub(super) fn between(self, old: &Place, new: &Place, problem: Diagnostic) -> Diagnostic {
        problem
            .at(&self.new.in_service(new))
            .contradicted_by(old.clone())
    }
}

pub(super) fn consent_needed(new: &Node) -> Diagnostic {
    not_replaced().at(&new.format_place())
}

pub(super) fn describe(directory: &LogDirectory) -> String {
    let location = directory.location.as_ref();
    location.map_or_else(|| directory.path.clone(), Location::describe)
}

pub(super) fn version_name(node: &Node) -> String {
    match node.software.value {
        Software::Kafka(dialect) if dialect.is_known => dialect.display_name(),
        Software::Kafka(_) => "Apache Kafka of an unknown version".into(),
        Software::Krabka(Some(release)) => format!("krabka {release}"),
        Software::Krabka(None) => "krabka".into(),
    }
}
