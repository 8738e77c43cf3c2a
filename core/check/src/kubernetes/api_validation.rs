//! Reports what the API server rejects in the selectors and ports of a node's workload and
//! Services.
//!
//! A schema validator misses these cross-field rules. Kubernetes 1.34 rejects each error reported
//! here.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::cluster_dns::{ClusterDns, is_headless};
use super::kustomize::kustomization_not_applied;
use super::objects::KubernetesObject;
use super::workload::{Workload, number};
use crate::container::yaml::Yaml;

declare_rules! {
    fn other_api_version(expected: StaticText) {
        name: "kubernetes/other-api-version",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes does not serve this kind in this apiVersion.",
        help: "Write {expected}.",
        advice: "Use the apiVersion that the finding names.",
    }

    fn selector_missing() {
        name: "kubernetes/selector-missing",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses a workload without selector.matchLabels.",
        help: "Set selector.matchLabels to the labels of the pod template.",
    }

    fn selector_misses_template(label: &str) {
        name: "kubernetes/selector-misses-template",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses this selector, since the template lacks the label {label} \
            with this value.",
        help: "Make the selector match the template's labels.",
    }

    fn policy_unknown() {
        name: "kubernetes/policy-unknown",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses this podManagementPolicy.",
        help: "Write Parallel or OrderedReady.",
    }

    fn port_name_malformed(name: &str, most: usize) {
        name: "kubernetes/port-name-malformed",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses the port name {name}.",
        help: "Use at most {most} lowercase letters, digits and hyphens.",
    }

    fn port_repeated() {
        name: "kubernetes/port-repeated",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses this port, since an earlier port has the same name or \
                  number.",
        help: "Change one of the two ports.",
    }

    fn port_name_missing() {
        name: "kubernetes/port-name-missing",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses an unnamed port in a Service with several ports.",
        help: "Give each port a name.",
    }

    fn ports_missing() {
        name: "kubernetes/ports-missing",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses a Service with a cluster IP and no ports.",
        help: "Add ports, or set clusterIP: None.",
    }

    fn headless_with_node_ports() {
        name: "kubernetes/headless-with-node-ports",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses clusterIP: None for a NodePort or a LoadBalancer.",
        help: "Define a separate headless Service.",
    }

    fn none_misspelt() {
        name: "kubernetes/none-misspelt",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses this clusterIP.",
        help: "Write None.",
    }

    fn node_port_without_type() {
        name: "kubernetes/node-port-without-type",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses a nodePort in a ClusterIP Service.",
        help: "Set type: NodePort.",
    }

    fn node_port_unusual(port: i32) {
        name: "kubernetes/node-port-unusual",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the cluster allows the nodePort {port}. The default range \
                  is 30000 to 32767.",
        advice: "Choose a port in that range, unless the API server has another \
                 --service-node-port-range.",
    }
}

/// The maximum length of the name of a container's port (RFC 6335, section 5.1).
const MAX_PORT_NAME_LENGTH: usize = 15;

/// The default of `--service-node-port-range`.
const NODE_PORTS: RangeInclusive<i32> = 30_000..=32_767;

fn at(yaml: &Yaml, problem: Diagnostic) -> Diagnostic {
    problem.at(&yaml.place)
}

/// Returns whether the text is a placeholder that a CI pipeline fills in.
fn is_placeholder(text: &str) -> bool {
    text.contains(['$', '{'])
}

/// Checks the workloads that run nodes, and the Services that select their pods.
pub(super) fn check<'a>(workloads: &[&'a Workload<'a>], dns: &ClusterDns<'a>) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    let mut seen = BTreeSet::new();
    for workload in workloads {
        findings.extend(check_api_version(workload));
        findings.extend(check_selector(workload).map(|error| {
            if workload.object.is_kustomized {
                return kustomization_not_applied("labels").at(error.place());
            }
            error
        }));
        findings.extend(check_pod_management_policy(workload));
        findings.extend(workload.containers().filter_map(check_port_names));
        for service in dns.related_services(workload) {
            let selector = service.yaml.at(&["spec", "selector"]);
            let selects = selector.is_some_and(|labels| !workload.selected_by(labels).is_empty());
            if selects && seen.insert(&service.yaml.place) {
                findings.extend(check_cluster_ip(service).or_else(|| check_service_ports(service)));
            }
        }
    }
    findings
}

fn check_api_version(workload: &Workload<'_>) -> Option<Diagnostic> {
    let version = workload.object.yaml.at(&["apiVersion"])?;
    let expected = if workload.is_pod { "v1" } else { "apps/v1" };
    let given = version.text()?;
    // A custom resource may have the same kind in a group with a domain.
    (given != expected && !given.contains('.') && !is_placeholder(given))
        .then(|| at(version, other_api_version(StaticText(expected))))
}

fn check_selector(workload: &Workload<'_>) -> Option<Diagnostic> {
    let spec = workload.object.yaml.at(&["spec"]);
    let spec = spec.filter(|_| !workload.is_pod)?;
    let selector = spec.at(&["selector"]).unwrap_or(spec);
    if selector.at(&["matchExpressions"]).is_some() {
        return None;
    }
    let Some(labels) = selector.at(&["matchLabels"]) else {
        return Some(at(selector, selector_missing()));
    };
    let mut labels = labels.pairs();
    let (label, value) = labels.find(|(label, value)| workload.label(label) != value.text())?;
    let mut values = [value.text(), workload.label(label)].into_iter().flatten();
    (!values.any(is_placeholder)).then(|| at(value, selector_misses_template(label)))
}

fn check_pod_management_policy(workload: &Workload<'_>) -> Option<Diagnostic> {
    let policy = workload.object.yaml.at(&["spec", "podManagementPolicy"])?;
    let text = policy.text()?;
    let is_valid = matches!(text, "" | "OrderedReady" | "Parallel") || is_placeholder(text);
    (!is_valid).then(|| at(policy, policy_unknown()))
}

fn check_port_names(container: &Yaml) -> Option<Diagnostic> {
    let mut seen = BTreeSet::new();
    container.items_at(&["ports"]).iter().find_map(|port| {
        let named = port.at(&["name"])?;
        let name = named.text()?;
        let is_name_char = |next: char| matches!(next, 'a'..='z' | '0'..='9' | '-');
        if name.is_empty() || is_placeholder(name) {
            return None;
        }
        if name.len() > MAX_PORT_NAME_LENGTH || !name.chars().all(is_name_char) {
            return Some(at(named, port_name_malformed(name, MAX_PORT_NAME_LENGTH)));
        }
        (!seen.insert(name)).then(|| at(named, port_repeated()))
    })
}

fn has_node_ports(service: &KubernetesObject) -> bool {
    let kind = service.yaml.text_at(&["spec", "type"]);
    matches!(kind, Some("NodePort" | "LoadBalancer"))
}

fn check_cluster_ip(service: &KubernetesObject) -> Option<Diagnostic> {
    let address = service.yaml.at(&["spec", "clusterIP"])?;
    if is_headless(service) {
        return has_node_ports(service).then(|| at(address, headless_with_node_ports()));
    }
    let is_misspelt = address.text()?.eq_ignore_ascii_case("none");
    is_misspelt.then(|| at(address, none_misspelt()))
}

fn check_service_ports(service: &KubernetesObject) -> Option<Diagnostic> {
    let spec = service.yaml.at(&["spec"])?;
    let ports = spec.items_at(&["ports"]);
    let kind = spec.text_at(&["type"]);
    if ports.is_empty() && !is_headless(service) && kind != Some("ExternalName") {
        return Some(at(spec, ports_missing()));
    }
    let mut names = BTreeSet::new();
    let mut numbers = BTreeSet::new();
    ports.iter().find_map(|port| {
        let name = port.text_at(&["name"]).unwrap_or_default();
        let protocol = port.text_at(&["protocol"]).unwrap_or("TCP");
        if name.is_empty() && ports.len() > 1 {
            return Some(at(port, port_name_missing()));
        }
        if !names.insert(name) || !numbers.insert((port.text_at(&["port"])?, protocol)) {
            return Some(at(port, port_repeated()));
        }
        let node_port = number(port.text_at(&["nodePort"])).filter(|number| *number != 0)?;
        if matches!(kind, None | Some("ClusterIP")) {
            return Some(at(port, node_port_without_type()));
        }
        (!NODE_PORTS.contains(&node_port)).then(|| at(port, node_port_unusual(node_port)))
    })
}
