//! Checks that the `krabka-format` command lines of several nodes form one cluster: node ids are
//! unique, and the cluster id, quorum and bootstrap records agree.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::{fmt, ptr};

use krabka_format_formatter::Code;
use krabka_format_formatter::features::Feature;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::format::{CheckedRequest, KafkaSupport, Quorum};
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::internal::voters::VoterSet;

use crate::format_command::CheckedNode;
use crate::report::finding::Finding;

impl CheckedNode {
    fn name(&self) -> String {
        match &self.name {
            Some(name) => Shown(name).to_string(),
            None => format!("line {}", self.line),
        }
    }

    /// Returns what messages call this node's input.
    const fn input_noun(&self) -> &'static str {
        if self.name.is_some() { "pod" } else { "line" }
    }

    fn finding(&self, code: Code, message: impl Into<String>) -> Finding {
        Finding::new(self.line, code, message)
    }

    pub(crate) fn release(&self) -> String {
        let version = self.request.features().metadata_version().name();
        format!(
            "{} with metadata.version {version}",
            self.request.layout().owner()
        )
    }

    fn has_credentials(&self) -> bool {
        self.has_unknown_credentials || !self.request.seed().credentials.is_empty()
    }

    /// Returns whether another command formats another node with the same controllers.
    pub(crate) fn is_peer_of(&self, other: &Self) -> bool {
        let addresses = |node: &Self| match node.request.quorum() {
            Quorum::InitialControllers(voters) if node.controllers.is_empty() => voters
                .iter()
                .map(|voter| voter.endpoint.to_string())
                .collect(),
            _ => node.controllers.clone(),
        };
        let own = addresses(self);
        self.request.node_id() != other.request.node_id()
            && !own.is_empty()
            && own == addresses(other)
    }

    /// Returns whether the node joins a quorum that other nodes start.
    fn only_joins(&self) -> bool {
        let has_flag = *self.request.quorum() == Quorum::NoInitialControllers;
        has_flag && !self.is_static_voter || self.request.is_known_broker()
    }
}

/// Compares the valid format commands of one cluster.
pub(crate) fn compare_formats(nodes: &[CheckedNode]) -> Vec<Finding> {
    let Some((first, others)) = nodes.split_first() else {
        return Vec::new();
    };
    let mut findings = check_unique(nodes, Code::NodeIdRepeated, "node id", |request| {
        Some(request.node_id())
    });
    findings.extend(check_unique(
        nodes,
        Code::DuplicateDirectoryId,
        "directory id",
        CheckedRequest::requested_directory_id,
    ));
    if !others.is_empty() {
        findings.extend(check_cluster_ids(first, others));
    }
    findings.extend(check_quorum_modes(first, others));
    findings.extend(check_initial_controllers(nodes));
    findings.extend(check_bootstrap_records(nodes));
    let is_newer = |node: &&CheckedNode| node.request.kafka_support == KafkaSupport::Newer;
    findings.extend(nodes.iter().find(is_newer).map(|node| {
        let text = "not checked: whether the Kafka of this format accepts it, since that version \
                    is newer than the known ones.";
        node.finding(Code::NotChecked, text)
    }));
    findings.sort_by_key(|finding| finding.line);
    findings
}

/// Compares two commands of a cluster whose other nodes may be formatted elsewhere.
pub(crate) fn compare_two_formats(first: &CheckedNode, second: &CheckedNode) -> Vec<Diagnostic> {
    let findings = compare_formats(&[first.clone(), second.clone()]).into_iter();
    let contradictions = findings.filter(|finding| finding.other.is_some());
    contradictions
        .map(|it| Diagnostic::new(it.code, it.message))
        .collect()
}

/// Finds nodes that have the same id. `id` returns the id of a node, if it is known.
fn check_unique<I: Ord + Copy + fmt::Display>(
    nodes: &[CheckedNode],
    code: Code,
    name: &str,
    id: impl Fn(&CheckedRequest) -> Option<I>,
) -> Vec<Finding> {
    let mut node_by_id = BTreeMap::new();
    let mut findings = Vec::new();
    for node in nodes {
        let Some(id) = id(&node.request) else {
            continue;
        };
        if let Some(earlier) = node_by_id.insert(id, node) {
            let other = earlier.name();
            let text = format!("{other} has {name} {id} too. Give each node a different id.");
            findings.push(node.finding(code, text).against(earlier.line));
        }
    }
    findings
}

fn check_cluster_ids(first: &CheckedNode, others: &[CheckedNode]) -> Vec<Finding> {
    // Kafka compares cluster ids as text. krabka compares the decoded ids.
    let id = |node: &CheckedNode| {
        let given = node.request.cluster_id()?;
        Some(match node.request.layout() {
            Layout::Krabka => given.id.to_string(),
            Layout::Kafka => given.kafka_text(),
        })
    };
    let Some(expected) = id(first) else {
        return Vec::from([first.finding(
            Code::ClusterIdMissing,
            "there is no --cluster-id, so each node would generate a different id. Give all nodes \
             the same id: krabka-format random-uuid prints a new one.",
        )]);
    };
    let differing = others
        .iter()
        .filter(|node| id(node).as_ref() != Some(&expected));
    differing
        .map(|node| {
            let found = match id(node) {
                Some(found) => format!("the cluster id is {}", Shown(&found)),
                None => "there is no --cluster-id".into(),
            };
            let text = format!("{found}, but {} has {}.", first.name(), Shown(&expected));
            node.finding(Code::ClusterIdMismatch, text)
                .against(first.line)
        })
        .collect()
}

/// Returns the flag of a quorum mode, or its name if it has no flag.
const fn quorum_mode_name(quorum: &Quorum) -> &'static str {
    match quorum {
        Quorum::Static => "a static quorum",
        Quorum::Standalone(_) => "--standalone",
        Quorum::InitialControllers(_) => "--initial-controllers",
        Quorum::NoInitialControllers => "--no-initial-controllers",
    }
}

/// Checks that all nodes have the same quorum mode. Nodes with `--no-initial-controllers` may join
/// a dynamic quorum. In Kafka's layout, they may also join a static one, since their
/// directories do not depend on the kind of quorum.
fn check_quorum_modes(first: &CheckedNode, others: &[CheckedNode]) -> Vec<Finding> {
    let mode_of = |node: &CheckedNode| quorum_mode_name(node.request.quorum());
    let all = || core::iter::once(first).chain(others);
    let Some(bootstrapper) = all().find(|node| !node.only_joins()) else {
        return Vec::from([first.finding(
            Code::NoFirstVoter,
            "every node joins a quorum, but no node bootstraps one. Pass --standalone on one \
             node, or --initial-controllers on each initial controller.",
        )]);
    };
    let is_static = *bootstrapper.request.quorum() == Quorum::Static;
    let mut findings = Vec::new();
    for node in all().filter(|node| !ptr::eq(*node, bootstrapper)) {
        let may_join = node.only_joins() && (!is_static || node.request.layout() == Layout::Kafka);
        if mode_of(node) != mode_of(bootstrapper) && !may_join {
            let text = format!(
                "the quorum mode is {}, but {} has {}. These nodes would not form one \
                 quorum.",
                mode_of(node),
                bootstrapper.name(),
                mode_of(bootstrapper)
            );
            findings.push(
                node.finding(Code::QuorumModesMixed, text)
                    .against(bootstrapper.line),
            );
        } else if matches!(node.request.quorum(), Quorum::Standalone(_)) {
            let text = format!(
                "{} has --standalone too, so each of these nodes would start its own \
                 cluster. Keep --standalone on one {}, and use --no-initial-controllers on \
                 the others.",
                bootstrapper.name(),
                bootstrapper.input_noun()
            );
            findings.push(
                node.finding(Code::SeveralStandalone, text)
                    .against(bootstrapper.line),
            );
        }
    }
    findings
}

/// Returns how the initial controllers differ from those of the node `other`.
fn describe_voter_mismatch(voters: &VoterSet, other: &str, expected: &VoterSet) -> Option<String> {
    // The listener name is compared below. All voters of a list have the same name.
    let nodes = |voters: &VoterSet| -> Vec<_> {
        let nodes = voters
            .iter()
            .map(|voter| (voter.node_id, voter.directory_id, voter.endpoint.address()));
        nodes.collect()
    };
    if nodes(voters) != nodes(expected) {
        return Some(format!(
            "--initial-controllers differs from {other}. Give all nodes the same list."
        ));
    }
    let name = |voters: &VoterSet| Some(voters.iter().next()?.endpoint.listener.clone());
    let found = name(voters)?;
    let expected = name(expected)?;
    (found != expected).then(|| {
        format!(
            "the controller listener name is {}, but {other} has {}. Give all nodes the same \
             listener name.",
            Shown(&found),
            Shown(&expected)
        )
    })
}

/// Checks that all nodes name the same initial controllers, if they name any, and that each
/// of these controllers has a line.
fn check_initial_controllers(nodes: &[CheckedNode]) -> Vec<Finding> {
    let mut findings = Vec::new();
    let mut first = None;
    for node in nodes {
        let Quorum::InitialControllers(voters) = node.request.quorum() else {
            continue;
        };
        let (other, expected) = *first.get_or_insert((node, voters));
        if let Some(message) = describe_voter_mismatch(voters, &other.name(), expected) {
            findings.push(
                node.finding(Code::VoterSetsDiffer, message)
                    .against(other.line),
            );
        }
    }
    let Some((first, voters)) = first else {
        return findings;
    };
    let line = first.line;
    for voter in voters {
        let is_this_voter = |node: &&CheckedNode| node.request.node_id().get() == voter.node_id;
        let Some(node) = nodes.iter().find(is_this_voter) else {
            findings.push(Finding::new(
                line,
                Code::VoterWithoutNode,
                format!(
                    "--initial-controllers names node {}, which has no {}.",
                    voter.node_id,
                    first.input_noun()
                ),
            ));
            continue;
        };
        if node.only_joins() {
            let text = format!(
                "node {} is one of the --initial-controllers of {}: give this node \
                 the same list.",
                voter.node_id,
                first.name()
            );
            findings.push(node.finding(Code::VoterSetsDiffer, text).against(line));
        }
        if let Some(listener) = node.request.controller_listener()
            && listener.address() != voter.endpoint.address()
        {
            let text = format!(
                "--controller-listener is {listener}, but --initial-controllers has {} for \
                 node {}.",
                voter.endpoint, voter.node_id
            );
            findings.push(node.finding(Code::ListenerMismatch, text));
        }
    }
    findings
}

/// Returns whether `node` seeds every credential and ACL that `other` does. If either node has
/// unknown credentials, any credentials count as a match.
pub(crate) fn seeds_all_of(node: &CheckedNode, other: &CheckedNode) -> bool {
    let [seed, other_seed] = [node, other].map(|node| node.request.seed());
    let has_credentials = if node.has_unknown_credentials || other.has_unknown_credentials {
        node.has_credentials() || !other.has_credentials()
    } else {
        let known = seed.counting_credentials();
        let mut others = other_seed.counting_credentials().into_iter();
        others.all(|(key, credential)| known.get(&key) == Some(&credential))
    };
    has_credentials && other_seed.acls.iter().all(|acl| seed.acls.contains(acl))
}

/// Compares a node's credentials and ACLs with those of `first`. A joining node receives them from
/// the quorum, so it may omit some, but must not add any.
fn check_seeds(node: &CheckedNode, first: &CheckedNode) -> Option<Finding> {
    let has_extra_seeds = !seeds_all_of(first, node);
    if node.only_joins() {
        return has_extra_seeds.then(|| {
            let text = format!(
                "some of the credentials or ACLs have no effect, since {} does not have them. \
                 Pass them to the initial controllers.",
                first.name()
            );
            node.finding(Code::SeedWithoutEffect, text)
                .against(first.line)
        });
    }
    (has_extra_seeds || !seeds_all_of(node, first)).then(|| {
        let text = format!(
            "the credentials or ACLs differ from those of {}. Only those of the first elected \
             controller take effect. Give all nodes the same credentials and ACLs.",
            first.name()
        );
        node.finding(Code::SeedsMismatch, text).against(first.line)
    })
}

/// A feature whose level differs between two nodes.
struct LevelMismatch {
    feature: Feature,
    found: i16,
    expected: i16,
}

/// Returns the first feature whose level conflicts with that of `first`.
///
/// A node that joins gets its levels from the other nodes. But a node of Apache Kafka does not
/// start if its own files have a metadata.version that it does not know.
fn find_level_mismatch(node: &CheckedNode, first: &CheckedNode) -> Option<LevelMismatch> {
    let levels = node.request.features().all();
    let mut candidates = levels.map(|(feature, found)| LevelMismatch {
        feature,
        found,
        expected: first.request.features().level(feature),
    });
    candidates.find(|level| {
        if node.only_joins() {
            let is_for_kafka = node.request.layout() == Layout::Kafka;
            is_for_kafka
                && level.feature == Feature::MetadataVersion
                && level.found > level.expected
        } else {
            level.found != level.expected
        }
    })
}

/// Checks that all nodes have the same layout, features and seeds. The nodes that join later
/// (`--no-initial-controllers`) get their features and seeds from the others.
fn check_bootstrap_records(nodes: &[CheckedNode]) -> Vec<Finding> {
    let Some(first) = nodes.iter().find(|node| !node.only_joins()) else {
        return Vec::new();
    };
    let mut findings = Vec::new();
    for node in nodes.iter().filter(|node| !ptr::eq(*node, first)) {
        if node.request.layout() != first.request.layout() {
            let (found, expected) = match node.request.layout() {
                Layout::Kafka => ("this node formats for Apache Kafka", "formats for krabka"),
                Layout::Krabka => ("this node formats for krabka", "formats for Apache Kafka"),
            };
            let text = format!(
                "{found}, but {} {expected}. For Apache Kafka, pass --kafka-version on all \
                 nodes. For krabka, remove --kafka-version.",
                first.name()
            );
            findings.push(node.finding(Code::LayoutsMixed, text).against(first.line));
        }
        if let Some(LevelMismatch {
            feature,
            found,
            expected,
        }) = find_level_mismatch(node, first)
        {
            let text = format!("{feature} is {found}, but {} has {expected}.", first.name());
            findings.push(
                node.finding(Code::FeaturesMismatch, text)
                    .against(first.line),
            );
        }
        findings.extend(check_seeds(node, first));
    }
    findings
}
