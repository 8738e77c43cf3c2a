//! Compares the authorizers of a cluster's nodes. No message includes a principal, since it may come
//! from a login entry.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_config::cluster::node::{ClusterNode, controllers};
use krabka_format_config::properties::keys::{AUTHORIZER, SUPER_USERS};
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};

declare_rules! {
    fn authorizer_missing(other: Detail<'_>) {
        name: "cluster/authorizer-missing",
        code: AuthorizerMissing,
        check: Error,
        message: "this node has no authorizer, so it allows every request, but {other} has one.",
        help: "Set the same authorizer.class.name on all brokers and controllers.",
    }

    fn voters_not_authorized() {
        name: "cluster/voters-not-authorized",
        code: NodeLockedOut,
        check: Error,
        message: "no controller is in the super.users of enough others to win an election. Voters \
                  that start together therefore elect no leader, regardless of ACLs.",
        help: "List the principals of all nodes in super.users, separated by semicolons.",
    }
}

pub(super) fn compare(nodes: &[ClusterNode], is_whole_cluster: bool) -> Vec<Diagnostic> {
    let Some(guarded) = nodes.iter().find(|node| node.config.has_authorizer) else {
        return Vec::new();
    };
    let other = guarded.place(AUTHORIZER);
    let open = nodes.iter().filter(|node| !node.config.has_authorizer);
    let to_finding = |node: &ClusterNode| {
        node.finding(AUTHORIZER, authorizer_missing(&other))
            .contradicted_by(other.clone())
    };
    let mut findings: Vec<Diagnostic> = open.map(to_finding).collect();
    if is_whole_cluster && elects_no_leader(nodes) {
        findings.extend(controllers(nodes).map(|node| {
            let has_list = node.config.places.has(SUPER_USERS);
            let key = if has_list { SUPER_USERS } else { AUTHORIZER };
            node.finding(key, voters_not_authorized())
        }));
    }
    findings
}

/// Before an election, a voter answers only its super users. A candidate votes for itself. Whatever is
/// unknown counts in the candidate's favour.
fn elects_no_leader(nodes: &[ClusterNode]) -> bool {
    let voters = controllers(nodes).count();
    let known = controllers(nodes).filter_map(|node| node.config.voter_access.as_ref());
    let lists_more_voters = |node: &ClusterNode| {
        let quorum = &node.config.quorum;
        let listed = if quorum.is_static() {
            quorum.voters.len()
        } else {
            quorum.bootstrap_servers.len()
        };
        listed > voters
    };
    if voters < 2 || known.clone().count() < voters || controllers(nodes).any(lists_more_voters) {
        return false;
    }
    let mut supporters = BTreeMap::<&str, usize>::new();
    for user in known.clone().flat_map(|access| &access.super_users) {
        let count = supporters.entry(user).or_default();
        *count = count.saturating_add(1);
    }
    known.into_iter().all(|access| {
        let Some(principal) = &access.principal else {
            return supporters.is_empty();
        };
        let own_vote = usize::from(!access.super_users.contains(principal.as_str()));
        let support = supporters.get(principal.as_str()).copied().unwrap_or(0);
        support.saturating_add(own_vote) <= voters / 2
    })
}
