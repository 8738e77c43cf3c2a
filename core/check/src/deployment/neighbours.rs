//! The nodes that have the addresses of one machine: those in one pod, or in the network of the host.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::member::Member;
use crate::properties::keys::LISTENERS;
use crate::rule::declare_rules;

declare_rules! {
    fn port_of_neighbour(port: i32, other: &str) {
        name: "container/port-of-neighbour",
        code: PortTaken,
        severity: Error,
        message: "{other} listens on port {port} too, and both nodes share a network namespace.",
        help: "Give each node its own ports.",
    }
}

/// The second node cannot open a port that the first one has. They need not be of one cluster.
pub(super) fn shared_ports(members: &[Member]) -> Vec<ConfigFinding> {
    let (mut first_with_port, mut found) = (BTreeMap::new(), Vec::new());
    for member in members {
        for listener in &member.config().listeners.bound {
            let port = (&member.placement.machine, listener.port);
            let (first, host) = *first_with_port
                .entry(port)
                .or_insert((member, &listener.host));
            let is_everywhere = |host: &str| host.is_empty() || host == "0.0.0.0";
            let is_shared =
                *host == listener.host || is_everywhere(host) || is_everywhere(&listener.host);
            let runs_too = first.placement.profiles.go_with(&member.placement.profiles);
            if is_shared && runs_too && listener.port != 0 && !core::ptr::eq(first, member) {
                let problem = port_of_neighbour(listener.port, first.node.name());
                let finding = member.node.finding(LISTENERS, problem);
                found.push(finding.against(first.node.place(LISTENERS)));
                break;
            }
        }
    }
    found
}
