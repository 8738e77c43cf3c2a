//! What Kubernetes does to the addresses of controllers. These are notes, since a cluster may have
//! objects that the files lack.

use alloc::collections::BTreeMap;

use super::names::{Name, Names, Selected, is_headless};
use super::objects::{Kind, Lookup, Object};
use super::workload::{Pod, Workload};
use crate::config::deployment::member::{Member, NamedController};
use crate::config::deployment::yaml::Yaml;
use crate::config::keys::LISTENERS;
use crate::problems::Problem;
use crate::problems::configuration::kubernetes as problem;
use crate::rules::configuration::ConfigFinding;

pub(super) fn find(names: &Names<'_>, members: &[Member], into: &mut dyn FnMut(ConfigFinding)) {
    let controllers = members.iter().filter(|it| it.config().roles.is_controller);
    let traps = Traps {
        names,
        controllers: controllers.map(|it| (&*it.placement.machine, it)).collect(),
    };
    for member in members {
        let Some(pod) = names.pod_of(&member.placement) else {
            continue;
        };
        // One is enough: the addresses of a list are alike.
        let found = member.controllers().find_map(|named| {
            let problem = traps.on_the_way(pod, named)?;
            Some(ConfigFinding::new(&member.place(named.key), problem))
        });
        let found = found
            .into_iter()
            .chain(bound_to_service(names, member, pod));
        found
            .chain(started_in_order(member, pod))
            .for_each(&mut *into);
    }
}

struct Traps<'a> {
    names: &'a Names<'a>,
    /// The controllers by their machines.
    controllers: BTreeMap<&'a str, &'a Member>,
}

impl<'a> Traps<'a> {
    /// Returns what keeps a pod from a controller.
    fn on_the_way(&self, from: Pod<'a>, named: NamedController<'_>) -> Option<Problem> {
        let NamedController { id, address, key } = named;
        let (host, user) = (address.host.as_str(), from.workload.object);
        let (service, target) = match self.names.resolve(from, &host.to_lowercase()) {
            Name::Pod(pod) => match self.service_of(pod, user) {
                Ok(service) => (service?, pod),
                Err(problem) => return Some(problem),
            },
            Name::Service(service) => match self.names.selected(service, user) {
                Selected::One(pod) => {
                    let mismatch = self.port_mismatch(service, pod, address.port);
                    if mismatch.is_some() {
                        return mismatch;
                    }
                    (service, pod)
                }
                Selected::None => return Some(problem::selects_nothing(&service.name)),
                Selected::Several if id.is_some() => {
                    return Some(problem::voter_among_pods(key, host));
                }
                Selected::Several | Selected::Outside => return None,
            },
            _ => return None,
        };
        let controller = self.controllers.get(&*target.machine())?;
        let is_hidden =
            waits_for_quorum(controller, target.workload) && !publishes_unready(service);
        is_hidden.then(|| problem::name_needs_readiness(&service.name))
    }

    /// A pod has a name in the DNS only under a Service that selects it.
    fn service_of(&self, pod: Pod<'_>, user: &Object) -> Result<Option<&'a Object>, Problem> {
        let (workload, name) = (pod.workload, pod.workload.subdomain().unwrap_or_default());
        let namespace = workload.object.namespace.as_deref();
        match self
            .names
            .objects
            .find(Kind::Service, name, namespace, user)
        {
            Lookup::Found(service) => {
                let selector = service.yaml.at(&["spec", "selector"]);
                if selector.is_some_and(|it| !workload.selected_by(it).contains(&pod.ordinal)) {
                    return Err(problem::selects_nothing(name));
                }
                Ok(Some(service))
            }
            Lookup::Missing if self.names.has_services => Err(problem::service_missing(name)),
            Lookup::Missing | Lookup::Ambiguous => Ok(None),
        }
    }

    /// A Service with an address forwards only the ports that it lists.
    fn port_mismatch(&self, service: &Object, pod: Pod<'_>, port: u16) -> Option<Problem> {
        if is_headless(service) {
            return None;
        }
        let mut ports = service.yaml.items_at(&["spec", "ports"]).iter();
        let Some(listed) = ports.find(|it| number(it.text_at(&["port"])) == Some(port.into()))
        else {
            return Some(problem::port_not_given(&service.name, port));
        };
        let target = match listed.at(&["targetPort"]) {
            Some(target) => port_of(target, pod.workload)?,
            None => port.into(),
        };
        let controller = self.controllers.get(&*pod.machine())?;
        (!is_of_controller(controller, target))
            .then(|| problem::port_leads_elsewhere(&service.name, port, target))
    }
}

fn number(text: Option<&str>) -> Option<i32> {
    text?.parse().ok()
}

fn containers<'a>(workload: &Workload<'a>) -> impl Iterator<Item = &'a Yaml> {
    workload.spec.items_at(&["containers"]).iter()
}

/// Returns the number of a port of a pod, which may be given by its name.
fn port_of(port: &Yaml, workload: &Workload<'_>) -> Option<i32> {
    let mut ports = containers(workload).flat_map(|container| container.items_at(&["ports"]));
    number(port.text()).or_else(|| {
        let named = ports.find(|named| named.text_at(&["name"]) == port.text())?;
        number(named.text_at(&["containerPort"]))
    })
}

fn is_of_controller(member: &Member, port: i32) -> bool {
    let listeners = &member.config().listeners;
    let mut bound = listeners.bound.iter();
    bound.any(|it| it.port == port && listeners.controller_names.contains(&it.name))
}

fn publishes_unready(service: &Object) -> bool {
    service.yaml.text_at(&["spec", "publishNotReadyAddresses"]) == Some("true")
}

/// Returns whether a probe asks the broker of a pod, which answers only after it has registered with
/// the leader (`BrokerServer.startup`).
fn waits_for_quorum(member: &Member, workload: &Workload<'_>) -> bool {
    let config = member.config();
    let probes = containers(workload).flat_map(|container| {
        ["readinessProbe", "startupProbe"].map(|probe| container.at(&[probe]))
    });
    let asks_broker = |probe: &Yaml| {
        let port = probe.at(&["tcpSocket", "port"]);
        let port = port.and_then(|port| port_of(port, workload));
        let words = probe.items_at(&["exec", "command"]).iter();
        let mut words = words.filter_map(Yaml::text);
        let is_of_broker = |port| {
            let mut bound = config.listeners.bound.iter();
            bound.any(|it| it.port == port) && !is_of_controller(member, port)
        };
        port.is_some_and(is_of_broker) || words.any(|word| word.contains("--bootstrap-server"))
    };
    config.roles.is_broker && probes.flatten().any(asks_broker)
}

/// By default, a `StatefulSet` creates a pod only when the one before it is ready.
fn started_in_order(member: &Member, pod: Pod<'_>) -> Option<ConfigFinding> {
    let workload = pod.workload;
    let policy = workload
        .object
        .yaml
        .text_at(&["spec", "podManagementPolicy"]);
    let voters = member.controllers().filter(|named| named.id.is_some());
    let is_stuck = workload.is_stateful
        && workload.ordinals().len() > 1
        && pod.ordinal == workload.ordinals().start
        && policy != Some("Parallel")
        && member.config().roles.is_controller
        && voters.count() > 1
        && waits_for_quorum(member, workload);
    let place = workload.object.yaml.at(&["spec"])?.place.clone();
    let place = place.in_service(member.node.service.as_ref());
    is_stuck.then(|| ConfigFinding::new(&place, problem::started_in_order()))
}

/// The address of a Service belongs to no pod, so no listener can have it.
fn bound_to_service<'a>(names: &Names<'a>, member: &Member, pod: Pod<'a>) -> Option<ConfigFinding> {
    member.config().listeners.bound.iter().find_map(|listener| {
        match names.resolve(pod, &listener.host.to_lowercase()) {
            Name::Service(service) if !is_headless(service) => {
                let problem = problem::listener_on_service(&listener.name, &listener.host);
                Some(member.node.finding(LISTENERS, problem))
            }
            _ => None,
        }
    })
}
