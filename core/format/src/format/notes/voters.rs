//! The notes about voters that are recorded, but look wrong. Kafka records them too, but the
//! quorum may never form.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::name_list::NameList;
use crate::Code;
use crate::diagnostics::{Diagnostic, FormatEffect, declare_rules};
use crate::format::quorum::Quorum;
use crate::format::request::CheckedRequest;
use crate::ids::{DirectoryId, NodeId};
use crate::layout::Layout;
use crate::log_directories::AllowedParents;
use crate::shown::Shown;
use crate::voters::reachability::Destination;
use crate::voters::{Endpoint, Voter, VoterSet, is_own_machine, is_valid_host, recorded_host};

declare_rules! {
    /// Several voters have the same directory id, with which only one of them can register as a
    /// broker. This is a warning if the node may be only a controller.
    fn same_directory_id(voters: &[String], directory_id: DirectoryId) {
        code: VotersSameDirectoryId,
        format: Refuse,
        message: "voters {} of --initial-controllers have the same directory id {directory_id}. \
                  Use each voter's own id.",
        arguments: [NameList(voters)],
        meaning: "Two voters have the same directory id, or host and port.",
        advice: "Correct `--initial-controllers`.",
        also_explains: [VotersSameAddress],
    }

    /// Several voters have the same address.
    fn same_address(voters: &[String], endpoint: &Endpoint) {
        code: VotersSameAddress,
        format: Refuse,
        message: "voters {} of --initial-controllers have the same address {endpoint}. Use each \
                  controller's own address.",
        arguments: [NameList(voters)],
    }

    /// `kafka-storage format` has several `--initial-controllers` with different voters.
    fn lists_differ() {
        code: VoterListRepeated,
        format: Refuse,
        message: "--initial-controllers is given several times with different voters, and only the \
                  last one counts. Pass all voters in one comma-separated list.",
        meaning: "`kafka-storage format` has several `--initial-controllers` with different \
                  voters. As in Kafka's tool, only the last one counts.",
        advice: "Pass all voters in one comma-separated list.",
    }

    /// This node is not one of the voters.
    fn not_a_voter(node_id: NodeId) {
        code: VotersWithoutThisNode,
        format: Note,
        message: "node {node_id} is not in --initial-controllers, so it joins a quorum that the \
                  listed nodes start. Leave the list unchanged once the cluster has run.",
        meaning: "This node is not in `--initial-controllers`, so it does not vote.",
        advice: "That is right for a broker, and for a node that is added later. \
                 Only if no node has started yet, an intended voter belongs in the list of every node.",
    }

    /// A voter has a local address such as `localhost`, although this node is not the only
    /// voter.
    fn own_machine(voters: &[String]) {
        code: VotersOnOwnMachine,
        format: Note,
        message: "--initial-controllers has {}. Other machines cannot reach such an address. \
                  Unless all nodes run on one machine, use hosts that every node can resolve.",
        arguments: [NameList(voters)],
        meaning: "The host of a voter means a different machine on each node, as `localhost` does.",
        advice: "Use a host that the other voters can resolve.",
    }

    /// The host of a voter is neither a host name nor an IP address. With one voter, this is a
    /// warning.
    fn no_host(flag: &str, node_id: i32, host: &str) {
        code: VoterWithoutHost,
        format: Refuse,
        message: "voter {node_id} of {flag} has the host '{}', which is neither a host name nor an \
                  IP address. No node can reach it: correct the host.",
        arguments: [Shown(host)],
        meaning: "The host of a voter is neither a name nor an address, or its port is 0.",
        advice: "Use the address of the controller listener.",
        also_explains: [VoterWithoutPort],
    }

    /// The port of a voter is 0. With one voter, this is a warning.
    fn no_port(node_id: i32) {
        code: VoterWithoutPort,
        format: Refuse,
        message: "voter {node_id} of --initial-controllers has port 0. Use the port that its \
                  controller listens on.",
    }

    /// `--initial-controllers` has this node's address under another node id.
    fn address_of_other_voter(other: i32, address: &Destination, node_id: NodeId) {
        code: AddressOfOtherVoter,
        format: Refuse,
        message: "voter {other} of --initial-controllers has {address}, which is the address of \
                  this node, node {node_id}. Give each voter the node id of the controller at its \
                  address.",
        meaning: "The voters have this controller's address under another node id, so that voter \
                  is never reached.",
        advice: "Give each voter the `node.id` of the controller at its address. A template may \
                 count from 0 in one place, and from 1 in another.",
    }

    /// The host of a voter is an IPv4 address with fewer than four parts. With one voter, this is a
    /// warning.
    fn short_address(host: Shown<'_>, recorded: &str) {
        code: VoterWithoutHost,
        format: Refuse,
        message: "--initial-controllers has the host '{host}', which Kafka reads as {recorded}. \
                  Write all four parts of the address.",
    }
}

/// Returns the notes about the voters of a request, in the order in which they are printed.
pub(super) fn check(request: &CheckedRequest) -> Vec<Diagnostic> {
    let notes = check_quorum(request).into_iter();
    notes
        .map(|note| {
            let is_certain = is_certain(&note, request);
            note.refusing_only_if(is_certain)
        })
        .collect()
}

/// Returns whether a mistake in the voters is certain to need a new format on this node.
fn is_certain(note: &Diagnostic, request: &CheckedRequest) -> bool {
    if note.code() == Code::VotersSameDirectoryId {
        // A format with flags for Kafka does not know whether the node is a broker.
        return request.like_kafka_storage || request.layout == Layout::Krabka;
    }
    // A sole voter elects itself, and then records the address of its own listener. But it may be alone
    // only because the other voters were overridden.
    note.code() == Code::VoterListRepeated || !request.is_sole_voter()
}

fn check_quorum(request: &CheckedRequest) -> Vec<Diagnostic> {
    match request.quorum() {
        Quorum::Static | Quorum::NoInitialControllers => Vec::new(),
        Quorum::Standalone(endpoint) => {
            let node_id = request.node_id().get();
            let source = if request.like_kafka_storage {
                "the controller listener"
            } else {
                "--controller-listener"
            };
            Vec::from_iter(check_host(source, node_id, endpoint))
        }
        Quorum::InitialControllers(voters) => check_list(voters, request),
    }
}

fn check_list(voters: &VoterSet, request: &CheckedRequest) -> Vec<Diagnostic> {
    let mut notes = check_initial_controllers(voters, request);
    notes.extend(request.has_overridden_voters.then(lists_differ));
    notes.extend(check_own_address(voters, request));
    for host in &request.short_hosts {
        notes.push(short_address(Shown(host), &recorded_host(host)));
    }
    // Scripts pass one list to all nodes. A broker gets the voters from the quorum's leader, so only
    // the controllers' own formats can tell whether the list does harm (INV-16).
    if request.is_known_broker() && request.listed_voter().is_none() {
        let notes = notes.into_iter();
        return notes.map(|note| note.at_most(FormatEffect::Note)).collect();
    }
    notes
}

/// Finds this node's address under another id. If its own entry has that address too, the two
/// voters are reported as [`same_address`].
fn check_own_address(voters: &VoterSet, request: &CheckedRequest) -> Option<Diagnostic> {
    let own = request.own_address.as_ref()?;
    let has_own_address =
        |voter: &Voter| Destination::new(&voter.endpoint.host, voter.endpoint.port) == *own;
    if request.listed_voter().is_some_and(has_own_address) {
        return None;
    }
    let other = voters.iter().find(|voter| has_own_address(voter))?;
    let note = address_of_other_voter(other.node_id, own, request.node_id());
    // A controller that is not in the list may have taken over the address of a retired voter.
    Some(match request.listed_voter() {
        Some(_) => note,
        None => note.at_most(FormatEffect::Note),
    })
}

fn check_initial_controllers(voters: &VoterSet, request: &CheckedRequest) -> Vec<Diagnostic> {
    let node_id = request.node_id();
    let mut notes = Vec::new();
    // Scripts pass one list to all nodes. A node that is known to be a broker does not belong in
    // it.
    if voters.get(node_id.get()).is_none() && !request.is_known_broker() {
        notes.push(not_a_voter(node_id));
    }
    for (directory_id, duplicates) in duplicates_by(voters, |voter| voter.directory_id) {
        let note = same_directory_id(&node_ids(&duplicates), DirectoryId(directory_id));
        // A broker registers the metadata log directory only if it also holds partitions. A node
        // that is no voter has a directory id of its own.
        notes.push(match request.nesting.outer {
            AllowedParents::None if request.listed_voter().is_some() => note,
            AllowedParents::None | AllowedParents::Metadata | AllowedParents::All => {
                note.at_most(FormatEffect::Note)
            }
        });
    }
    for (_, duplicates) in duplicates_by(voters, |voter| voter.endpoint.address()) {
        if let Some(first) = duplicates.first() {
            notes.push(same_address(&node_ids(&duplicates), &first.endpoint));
        }
    }
    notes.extend(check_local_addresses(voters, node_id));
    for voter in voters {
        notes.extend(check_host(
            "--initial-controllers",
            voter.node_id,
            &voter.endpoint,
        ));
        if voter.endpoint.port == 0 {
            notes.push(no_port(voter.node_id));
        }
    }
    notes
}

/// Groups the voters by a key, and returns the groups of more than one voter.
fn duplicates_by<K: Ord>(voters: &VoterSet, key: impl Fn(&Voter) -> K) -> Vec<(K, Vec<&Voter>)> {
    let mut by_key: BTreeMap<K, Vec<&Voter>> = BTreeMap::new();
    for voter in voters {
        by_key.entry(key(voter)).or_default().push(voter);
    }
    let groups = by_key.into_iter();
    groups
        .filter(|(_, duplicates)| duplicates.len() > 1)
        .collect()
}

fn node_ids(voters: &[&Voter]) -> Vec<String> {
    let ids = voters.iter().map(|voter| voter.node_id.to_string());
    ids.collect()
}

/// Returns a note if voters have an address such as `localhost`. A node that is the only voter may
/// have such an address.
fn check_local_addresses(voters: &VoterSet, node_id: NodeId) -> Option<Diagnostic> {
    let local_voters: Vec<String> = voters
        .iter()
        .filter(|voter| is_own_machine(&voter.endpoint.host))
        .map(|voter| format!("voter {} at {}", voter.node_id, voter.endpoint.host))
        .collect();
    let mut others = voters.iter().filter(|voter| voter.node_id != node_id.get());
    (others.next().is_some() && !local_voters.is_empty()).then(|| own_machine(&local_voters))
}

fn check_host(flag: &'static str, node_id: i32, endpoint: &Endpoint) -> Option<Diagnostic> {
    (!is_valid_host(&endpoint.host)).then(|| no_host(flag, node_id, &endpoint.host))
}
