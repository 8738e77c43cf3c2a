//! What the API server refuses in the selectors and ports of a node's workload and of its Services.
//! These are rules between fields, which no schema has. The API server of 1.34 refuses each fault.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::names::{Names, is_headless};
use super::objects::Object;
use super::workload::{Workload, number};
use crate::containers::yaml::Yaml;
use crate::problems::Problem;
use crate::problems::configuration::{Words, kubernetes as problem};
use crate::rules::configuration::ConfigFinding;

/// The maximum length of the name of a container's port (RFC 6335, section 5.1).
const MOST_PORT_NAME: usize = 15;

/// The default of `--service-node-port-range`.
const NODE_PORTS: RangeInclusive<i32> = 30_000..=32_767;

fn at(yaml: &Yaml, problem: Problem) -> ConfigFinding {
    ConfigFinding::new(&yaml.place, problem)
}

/// Returns whether a pipeline fills in the text.
fn is_placeholder(text: &str) -> bool {
    text.contains(['$', '{'])
}

/// Judges the workloads that have nodes, and the Services that select their pods.
pub(super) fn find<'a>(workloads: &[&'a Workload<'a>], names: &Names<'a>) -> Vec<ConfigFinding> {
    let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
    for workload in workloads {
        found.extend(version(workload));
        found.extend(selector(workload).map(|refused| {
            if workload.object.is_kustomized {
                return ConfigFinding::new(refused.place(), problem::kustomization("labels"));
            }
            refused
        }));
        found.extend(policy(workload));
        found.extend(workload.containers().filter_map(port_name));
        for service in names.services_near(workload) {
            let selector = service.yaml.at(&["spec", "selector"]);
            let selects = selector.is_some_and(|labels| !workload.selected_by(labels).is_empty());
            if selects && seen.insert(&service.yaml.place) {
                found.extend(address(service).or_else(|| ports(service)));
            }
        }
    }
    found
}

fn version(workload: &Workload<'_>) -> Option<ConfigFinding> {
    let version = workload.object.yaml.at(&["apiVersion"])?;
    let expected = if workload.is_pod { "v1" } else { "apps/v1" };
    let given = version.text()?;
    // A custom resource may have the same kind in a group with a domain.
    (given != expected && !given.contains('.') && !is_placeholder(given))
        .then(|| at(version, problem::other_api_version(Words(expected))))
}

fn selector(workload: &Workload<'_>) -> Option<ConfigFinding> {
    let spec = workload.object.yaml.at(&["spec"]);
    let spec = spec.filter(|_| !workload.is_pod)?;
    let selector = spec.at(&["selector"]).unwrap_or(spec);
    if selector.at(&["matchExpressions"]).is_some() {
        return None;
    }
    let Some(labels) = selector.at(&["matchLabels"]) else {
        return Some(at(selector, problem::selector_missing()));
    };
    let mut labels = labels.pairs();
    let (label, value) = labels.find(|(label, value)| workload.label(label) != value.text())?;
    let mut values = [value.text(), workload.label(label)].into_iter().flatten();
    (!values.any(is_placeholder)).then(|| at(value, problem::selector_misses_template(label)))
}

fn policy(workload: &Workload<'_>) -> Option<ConfigFinding> {
    let policy = workload.object.yaml.at(&["spec", "podManagementPolicy"])?;
    let text = policy.text()?;
    let is_taken = matches!(text, "" | "OrderedReady" | "Parallel") || is_placeholder(text);
    (!is_taken).then(|| at(policy, problem::policy_unknown()))
}

fn port_name(container: &Yaml) -> Option<ConfigFinding> {
    let mut seen = BTreeSet::new();
    container.items_at(&["ports"]).iter().find_map(|port| {
        let named = port.at(&["name"])?;
        let name = named.text()?;
        let is_of_name = |next: char| matches!(next, 'a'..='z' | '0'..='9' | '-');
        if name.is_empty() || is_placeholder(name) {
            return None;
        }
        if name.len() > MOST_PORT_NAME || !name.chars().all(is_of_name) {
            return Some(at(
                named,
                problem::port_name_malformed(name, MOST_PORT_NAME),
            ));
        }
        (!seen.insert(name)).then(|| at(named, problem::port_repeated()))
    })
}

fn has_node_ports(service: &Object) -> bool {
    let kind = service.yaml.text_at(&["spec", "type"]);
    matches!(kind, Some("NodePort" | "LoadBalancer"))
}

fn address(service: &Object) -> Option<ConfigFinding> {
    let address = service.yaml.at(&["spec", "clusterIP"])?;
    if is_headless(service) {
        return has_node_ports(service).then(|| at(address, problem::headless_with_node_ports()));
    }
    let is_misspelt = address.text()?.eq_ignore_ascii_case("none");
    is_misspelt.then(|| at(address, problem::none_misspelt()))
}

fn ports(service: &Object) -> Option<ConfigFinding> {
    let spec = service.yaml.at(&["spec"])?;
    let (ports, kind) = (spec.items_at(&["ports"]), spec.text_at(&["type"]));
    if ports.is_empty() && !is_headless(service) && kind != Some("ExternalName") {
        return Some(at(spec, problem::ports_missing()));
    }
    let (mut names, mut numbers) = (BTreeSet::new(), BTreeSet::new());
    ports.iter().find_map(|port| {
        let name = port.text_at(&["name"]).unwrap_or_default();
        let protocol = port.text_at(&["protocol"]).unwrap_or("TCP");
        if name.is_empty() && ports.len() > 1 {
            return Some(at(port, problem::port_name_missing()));
        }
        if !names.insert(name) || !numbers.insert((port.text_at(&["port"])?, protocol)) {
            return Some(at(port, problem::port_repeated()));
        }
        let node_port = number(port.text_at(&["nodePort"])).filter(|number| *number != 0)?;
        if matches!(kind, None | Some("ClusterIP")) {
            return Some(at(port, problem::node_port_without_type()));
        }
        (!NODE_PORTS.contains(&node_port)).then(|| at(port, problem::node_port_unusual(node_port)))
    })
}
