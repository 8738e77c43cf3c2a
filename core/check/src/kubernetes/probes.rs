//! Checks that the startup, liveness and readiness probes of a node can pass.

use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::cluster_dns::ClusterDns;
use super::services::port_name_unknown;
use super::workload::Pod;
use crate::container::yaml::Yaml;
use crate::deployment::member::Member;
use crate::deployment::probes::{ProbeConnection, ProbeFailure, ProbeProtocol};

declare_rules! {
    fn probe_fails(cause: &Diagnostic, effect: StaticText) {
        name: "kubernetes/probe-fails",
        code: ProbeFails,
        check: Error,
        message: "the probe {cause}, so Kubernetes {effect}.",
        help: "Point the probe at a broker listener.",
    }

    fn probe_may_fail(cause: &Diagnostic) {
        name: "kubernetes/probe-may-fail",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the probe passes. It {cause}.",
        help: "Point the probe at a broker listener.",
    }
}

/// Each kind of probe, with the consequence if it never passes.
const PROBES: [(&str, StaticText); 3] = [
    ("startupProbe", StaticText("keeps restarting the node")),
    ("livenessProbe", StaticText("keeps restarting the node")),
    ("readinessProbe", StaticText("never marks the pod as ready")),
];

pub(super) fn check(member: &Member, pod: Pod<'_>, dns: &ClusterDns<'_>) -> Vec<Diagnostic> {
    let mut containers = pod.workload.containers();
    let Some(container) = containers.find(|yaml| yaml.place == member.config().places.whole) else {
        return Vec::new();
    };
    let finding = |(key, effect): (&str, StaticText)| {
        let probe = container.at(&[key])?;
        let ProbeFailure { cause, is_certain } = failure(probe, member, pod, dns)?;
        let problem = if is_certain {
            probe_fails(&cause, effect)
        } else {
            probe_may_fail(&cause)
        };
        let place = probe.place.clone().in_service(member.node.service.as_ref());
        Some(problem.at(&place))
    };
    PROBES.into_iter().filter_map(finding).collect()
}

fn failure(
    probe: &Yaml,
    member: &Member,
    pod: Pod<'_>,
    dns: &ClusterDns<'_>,
) -> Option<ProbeFailure> {
    let workload = pod.workload;
    let handlers = [
        ("tcpSocket", ProbeProtocol::Tcp),
        ("httpGet", ProbeProtocol::Http),
    ];
    let mut handlers = handlers.into_iter();
    let Some((handler, protocol)) =
        handlers.find_map(|(key, protocol)| Some((probe.at(&[key])?, protocol)))
    else {
        let words = probe.items_at(&["exec", "command"]).iter();
        let words: Vec<&str> = words.filter_map(Yaml::text).collect();
        return ProbeConnection::from_command(&words.join(" "))?.failure(
            member,
            workload.is_alone(),
            dns,
        );
    };
    // The kubelet connects from the Kubernetes node, so an explicit `host` is not the pod.
    let port = handler
        .at(&["port"])
        .filter(|_| handler.at(&["host"]).is_none())?;
    let Some(port) = workload.port_number(port) else {
        return Some(ProbeFailure {
            cause: port_name_unknown(port.text()?),
            is_certain: false,
        });
    };
    let probe = ProbeConnection {
        host: None,
        port,
        protocol,
        is_decisive: true,
    };
    probe.failure(member, workload.is_alone(), dns)
}
