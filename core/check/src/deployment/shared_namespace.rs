//! Finds port conflicts between nodes that share a network namespace: a pod, or the host network.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_config::properties::keys::LISTENERS;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::is_wildcard;

use super::member::Member;

declare_rules! {
    fn port_of_neighbour(port: i32, other: &str) {
        name: "container/port-of-neighbour",
        code: PortTaken,
        check: Error,
        message: "{other} listens on port {port} too, and both nodes share a network namespace.",
        help: "Give each node its own ports.",
    }
}

/// Reports each node that binds the port of an earlier node, even one of another cluster.
pub(super) fn port_conflicts(members: &[Member]) -> Vec<Diagnostic> {
    let mut first_with_port = BTreeMap::new();
    let mut findings = Vec::new();
    for member in members {
        for listener in &member.config().listeners.bound {
            let port = (&member.placement.machine, listener.port);
            let (first, host) = *first_with_port
                .entry(port)
                .or_insert((member, &listener.host));
            let hosts_overlap =
                *host == listener.host || is_wildcard(host) || is_wildcard(&listener.host);
            let runs_together = first
                .placement
                .profiles
                .may_run_with(&member.placement.profiles);
            if hosts_overlap && runs_together && listener.port != 0 && !core::ptr::eq(first, member)
            {
                let problem = port_of_neighbour(listener.port, first.node.name());
                let finding = member.node.finding(LISTENERS, problem);
                findings.push(finding.contradicted_by(first.node.place(LISTENERS)));
                break;
            }
        }
    }
    findings
}
