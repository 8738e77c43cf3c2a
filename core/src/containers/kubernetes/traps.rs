//! What Kubernetes does to the addresses of controllers. A trap is a fault if a real cluster
//! fails on it (`tests/platforms/traps.py`), and if no object that the files lack can mend it.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::names::{Name, Names, Selected, is_headless};
use super::objects::{Kind, Lookup, Object};
use super::workload::{Pod, Workload};
use crate::config::keys::LISTENERS;
use crate::containers::member::{Member, NamedController};
use crate::containers::yaml::Yaml;
use crate::problems::Problem;
use crate::problems::configuration::kubernetes as problem;
use crate::rules::configuration::ConfigFinding;

pub(super) fn find(names: &Names<'_>, members: &[Member]) -> Vec<ConfigFinding> {
    let controllers = members.iter().filter(|it| it.config().roles.is_controller);
    let traps = Traps {
        names,
        controllers: controllers.map(|it| (&*it.placement.machine, it)).collect(),
    };
    let mut found = Vec::new();
    for member in members {
        let Some(pod) = names.pod_of(&member.placement) else {
            continue;
        };
        found.extend(traps.of_controllers(member, pod));
        found.extend(bound_to_service(names, member, pod));
        found.extend(started_in_order(member, pod));
    }
    found
}

/// What keeps a pod from a controller.
enum Obstacle<'a> {
    Always(Problem),
    /// This Service leads to the controller only once the broker beside it has found a leader.
    UntilReady(&'a Object),
}

struct Traps<'a> {
    names: &'a Names<'a>,
    /// The controllers by their machines.
    controllers: BTreeMap<&'a str, &'a Member>,
}

impl<'a> Traps<'a> {
    /// Returns one finding, since the addresses of a list are alike.
    fn of_controllers(&self, member: &Member, pod: Pod<'a>) -> Option<ConfigFinding> {
        let with_obstacle = |named| (named, self.on_the_way(pod, named));
        let ways = member.controllers().map(with_obstacle);
        let (voters, servers): (Vec<_>, Vec<_>) = ways.partition(|(named, _)| named.id.is_some());
        let hidden = voters.iter();
        let hidden =
            hidden.filter(|(_, obstacle)| matches!(obstacle, Some(Obstacle::UntilReady(_))));
        let is_deadlock = lacks_majority(voters.len(), hidden.count()) && opens_late(member);
        // One bootstrap server is enough, and a controller may be the leader itself.
        let needs_servers = !member.config().roles.is_controller
            && servers.iter().all(|(_, obstacle)| obstacle.is_some());
        let mut ways = voters.into_iter().chain(servers);
        ways.find_map(|(named, obstacle)| {
            let problem = match obstacle? {
                Obstacle::Always(_) if named.id.is_none() && !needs_servers => return None,
                Obstacle::Always(problem) => problem,
                Obstacle::UntilReady(service) if is_deadlock => {
                    problem::name_needs_readiness(&service.name)
                }
                Obstacle::UntilReady(service) => problem::name_may_need_readiness(&service.name),
            };
            Some(ConfigFinding::new(&member.place(named.key), problem))
        })
    }

    fn on_the_way(&self, from: Pod<'a>, named: NamedController<'_>) -> Option<Obstacle<'a>> {
        let NamedController { id, address, key } = named;
        let (host, user) = (address.host.as_str(), from.workload.object);
        let always = |problem| Some(Obstacle::Always(problem));
        let (service, target) = match self.names.resolve(from, &host.to_lowercase()) {
            // `/etc/hosts` has the pod's full name, whatever its namespace and domain turn out to be.
            Name::Pod(pod) if host.contains(".svc.") && pod.machine() == from.machine() => {
                return None;
            }
            Name::Pod(pod) => match self.service_of(pod, user) {
                Ok(service) => (service?, pod),
                Err(problem) => return always(problem),
            },
            Name::Service(service) => match self.names.selected(service, user) {
                Selected::One(pod) => match self.port_mismatch(service, pod, address.port) {
                    Some(problem) => return always(problem),
                    None => (service, pod),
                },
                Selected::None => return always(problem::selects_no_given_pod(&service.name)),
                Selected::Several if id.is_some() => {
                    return always(problem::voter_among_pods(key, host));
                }
                Selected::Several | Selected::Outside => return None,
            },
            _ => return None,
        };
        let controller = self.controllers.get(&*target.machine())?;
        let is_hidden =
            waits_for_quorum(controller, target.workload) && !publishes_unready(service);
        is_hidden.then_some(Obstacle::UntilReady(service))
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
            Lookup::Missing if self.names.has_services => Err(match self.names.headless_of(pod) {
                Some(other) => problem::service_of_other_name(name, &other.name),
                None => problem::service_missing(name),
            }),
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

const fn lacks_majority(voters: usize, absent: usize) -> bool {
    absent > 0 && voters.saturating_sub(absent) <= voters / 2
}

/// Brokers of 3.5, 3.9 and 4.3 open their port only once they are registered. Older ones were not tried.
fn opens_late(member: &Member) -> bool {
    member.dialect.is_since("3.5")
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
    // A script with an alternative may succeed without a broker.
    let needs_broker = |word: &str| word.contains("--bootstrap-server") && !word.contains("||");
    let asks_broker = |probe: &Yaml| {
        let port = probe.at(&["tcpSocket", "port"]);
        let port = port.and_then(|port| port_of(port, workload));
        let words = probe.items_at(&["exec", "command"]).iter();
        let mut words = words.filter_map(Yaml::text);
        let is_of_broker = |port| {
            let mut bound = config.listeners.bound.iter();
            bound.any(|it| it.port == port) && !is_of_controller(member, port)
        };
        port.is_some_and(is_of_broker) || words.any(needs_broker)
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
    let (voters, later_pods) = (voters.count(), workload.ordinals().len().saturating_sub(1));
    let is_stuck = workload.is_stateful
        && pod.ordinal == workload.ordinals().start
        && policy != Some("Parallel")
        && member.config().roles.is_controller
        && lacks_majority(voters, later_pods.min(voters.saturating_sub(1)))
        && opens_late(member)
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
