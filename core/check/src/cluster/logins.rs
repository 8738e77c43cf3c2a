//! Checks that the nodes accept each other's SASL/PLAIN credentials. No message includes a user
//! name or a password.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_config::cluster::node::ClusterNode;
use krabka_format_config::properties::security::plain::PlainLogin;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};

declare_rules! {
    fn plain_login_refused(listener: &str, other: Detail<'_>) {
        name: "cluster/plain-login-refused",
        code: LoginRefused,
        check: Error,
        message: "{other} does not accept this node's PLAIN username and password on the listener \
                  {listener}.",
        help: "Give all nodes the same login entry, with user_NAME=\"PASSWORD\" for its username.",
    }
}

#[derive(Clone, Copy)]
struct NodeLogin<'a> {
    node: &'a ClusterNode,
    login: &'a PlainLogin,
}

/// Any controller may lead the quorum, and any broker may lead a partition, so each server must
/// accept every node that uses its listener.
pub(super) fn compare(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let mut by_listener = BTreeMap::<&str, Vec<NodeLogin<'_>>>::new();
    for node in nodes {
        for login in &node.config.plain_logins {
            by_listener
                .entry(&login.listener)
                .or_default()
                .push(NodeLogin { node, login });
        }
    }
    by_listener
        .values()
        .flat_map(|logins| compare_listener(logins))
        .collect()
}

fn compare_listener(logins: &[NodeLogin<'_>]) -> Vec<Diagnostic> {
    let servers: Vec<_> = logins.iter().filter(|peer| peer.login.is_server).collect();
    // Most nodes share one credential, which is then compared once.
    let mut refusing_server_by_credential = BTreeMap::new();
    let mut findings = Vec::new();
    for NodeLogin { node, login } in logins {
        // A node that refuses its own login is already reported by the single-node rules.
        let credential = login.credential();
        let Some(credential) = credential.filter(|own| !login.is_server || login.accepts(*own))
        else {
            continue;
        };
        let search = || {
            servers
                .iter()
                .find(|server| !server.login.accepts(credential))
        };
        if let Some(server) = refusing_server_by_credential
            .entry(credential)
            .or_insert_with(search)
        {
            let other = server.node.place(&server.login.key);
            let problem = plain_login_refused(&login.listener, &other);
            findings.push(node.finding(&login.key, problem).contradicted_by(other));
        }
    }
    findings
}
