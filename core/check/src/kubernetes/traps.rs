//! What Kubernetes does to the addresses of controllers. A trap is a fault if a real cluster
//! fails on it (`tests/platforms/traps.py`), and if no object that the files lack can mend it.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;

use super::names::{Name, Names, Selected, is_headless, no_cluster_dns, no_selector};
use super::objects::{KubernetesObject, switch};
use super::probes;
use super::services::{self, Services, port_name_unknown, selects_no_given_pod, target_not_known};
use super::workload::{Pod, Workload};
use crate::container::yaml::Yaml;
use crate::deployment::member::{Member, NamedController};
use crate::rule::declare_rules;

declare_rules! {
    fn namespaces_differ(first: &str, second: &str) {
        name: "kubernetes/namespaces-differ",
        code: NotChecked,
        severity: Note,
        message: "not checked: the controllers' host names use the namespaces {first} and \
                  {second}, but their manifests set no namespace.",
        help: "Use the same namespace in all host names, or set metadata.namespace.",
    }

    fn server_may_be_missed(cause: &Problem) {
        name: "kubernetes/server-may-be-missed",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the node finds the controllers, since {cause}",
        advice: "Use names and ports of the controllers' Service in \
                 controller.quorum.bootstrap.servers.",
    }

    fn port_not_given(name: &str, port: u16) {
        name: "kubernetes/port-not-given",
        code: ServiceMismatch,
        severity: Error,
        message: "the Service {name} does not expose the controller's port {port}.",
        help: "Add the port to the Service.",
    }

    fn port_leads_elsewhere(name: &str, port: u16, target: i32) {
        name: "kubernetes/port-leads-elsewhere",
        code: ServiceMismatch,
        severity: Error,
        message: "port {port} of the Service {name} targets port {target}, which is not a \
                  controller listener.",
        help: "Change the Service's targetPort.",
    }

    fn name_needs_readiness(name: &str) {
        name: "kubernetes/name-needs-readiness",
        code: NameNeedsReadiness,
        severity: Error,
        message: "the Service {name} routes to a controller only once its pod is ready, but the \
                  probe waits for a broker, which waits for the controller.",
        help: "Set publishNotReadyAddresses: true.",
    }

    fn name_may_need_readiness(name: &str) {
        name: "kubernetes/name-may-need-readiness",
        code: ServiceUnclear,
        severity: Note,
        message: "the Service {name} routes to a controller only once its pod is ready, which \
                  may be too late for an election.",
        help: "Set publishNotReadyAddresses: true.",
    }

    fn ordered_start_deadlock() {
        name: "kubernetes/started-in-order",
        code: NameNeedsReadiness,
        severity: Error,
        message: "the next voter is created only once this pod is ready, but its probe waits for \
            a broker, which waits for a majority.",
        help: "Set podManagementPolicy: Parallel.",
    }
}

pub(super) fn find<'a>(names: &'a Names<'a>, members: &[Member]) -> Vec<ConfigFinding> {
    let controllers = members.iter().filter(|it| it.config().roles.is_controller);
    let traps = Traps {
        names,
        controllers: controllers.map(|it| (&*it.placement.machine, it)).collect(),
    };
    let (mut services, mut found) = (Services::new(names, members), Vec::new());
    for member in members {
        let Some(pod) = names.pod_of(&member.placement) else {
            continue;
        };
        let of_controllers = traps.of_controllers(member, pod);
        let of_controllers = of_controllers.or_else(|| traps.in_two_namespaces(member, pod));
        found.extend(services.judge(member, pod, of_controllers.is_some()));
        found.extend(of_controllers);
        found.extend(probes::judge(member, pod, names));
        found.extend(started_in_order(member, pod));
    }
    found
}

/// What keeps a pod from a controller.
enum Obstacle<'a> {
    Always(Problem),
    /// This Service leads to the controller only once the broker beside it has found a leader.
    UntilReady(&'a KubernetesObject),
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
                Obstacle::Always(problem)
                    if named.id.is_none() && !needs_servers && !problem.severity().is_note() =>
                {
                    server_may_be_missed(&problem)
                }
                Obstacle::Always(problem) => problem,
                Obstacle::UntilReady(service) if is_deadlock => name_needs_readiness(&service.name),
                Obstacle::UntilReady(service) => name_may_need_readiness(&service.name),
            };
            Some(ConfigFinding::new(&member.place(named.key), problem))
        })
    }

    /// Manifests without a namespace may be applied in any, but all in the same one.
    fn in_two_namespaces(&self, member: &Member, pod: Pod<'a>) -> Option<ConfigFinding> {
        let mut named = member.controllers().filter_map(|named| {
            let namespace =
                (self.names).named_namespace(&named.address.host, pod.workload.object)?;
            Some((named.key, namespace))
        });
        let (_, first) = named.next()?;
        let (key, second) = named.find(|(_, namespace)| *namespace != first)?;
        let problem = namespaces_differ(first, second);
        Some(ConfigFinding::new(&member.place(key), problem))
    }

    fn on_the_way(&self, from: Pod<'a>, named: NamedController<'_>) -> Option<Obstacle<'a>> {
        let address = named.address;
        let (host, user) = (address.host.as_str(), from.workload.object);
        let always = |problem| Some(Obstacle::Always(problem));
        let name = self.names.resolve(from, &host.to_lowercase());
        if name.needs_dns() && !from.workload.has_cluster_dns() {
            return always(no_cluster_dns(host));
        }
        let (service, target) = match name {
            Name::Pod(pod) => match self.names.service_of(pod, user) {
                Ok(service) => (service?, pod),
                Err(problem) => return always(problem),
            },
            Name::Service(service) => match self.names.selected(service, user) {
                Selected::One(pod) => match self.port_mismatch(service, pod, address.port) {
                    Some(problem) => return always(problem),
                    None => (service, pod),
                },
                Selected::None => return always(selects_no_given_pod(&service.name)),
                Selected::NoSelector => return always(no_selector(&service.name)),
                Selected::Several | Selected::Outside => return None,
            },
            _ => return None,
        };
        let controller = self.controllers.get(&*target.machine())?;
        let is_hidden =
            waits_for_quorum(controller, target.workload) && !publishes_unready(service);
        is_hidden.then_some(Obstacle::UntilReady(service))
    }

    /// A Service with an address forwards only the ports that it lists.
    fn port_mismatch(
        &self,
        service: &KubernetesObject,
        pod: Pod<'_>,
        port: u16,
    ) -> Option<Problem> {
        if is_headless(service) {
            return None;
        }
        let mut ports = services::ports(service);
        let Some(listed) = ports.find(|listed| services::has(listed, "port", port.into())) else {
            return Some(port_not_given(&service.name, port));
        };
        let Some(target) = services::target(listed, pod.workload) else {
            let cause = port_name_unknown(listed.text_at(&["targetPort"])?);
            return Some(target_not_known(&service.name, &cause));
        };
        let controller = self.controllers.get(&*pod.machine())?;
        (!controller.controller_listens_on(target))
            .then(|| port_leads_elsewhere(&service.name, port, target))
    }
}

const fn lacks_majority(voters: usize, absent: usize) -> bool {
    absent > 0 && voters.saturating_sub(absent) <= voters / 2
}

/// Brokers of 3.5, 3.9 and 4.3 open their port only once they are registered. Older ones were not tried.
fn opens_late(member: &Member) -> bool {
    member.dialect.is_at_least(3, 5)
}

fn publishes_unready(service: &KubernetesObject) -> bool {
    switch(&service.yaml, &["spec", "publishNotReadyAddresses"]) == Some(true)
}

/// Returns whether a probe asks the broker of a pod, which answers only after it has registered with
/// the leader (`BrokerServer.startup`).
fn waits_for_quorum(member: &Member, workload: &Workload<'_>) -> bool {
    let config = member.config();
    let probes = workload.containers().flat_map(|container| {
        ["readinessProbe", "startupProbe"].map(|probe| container.at(&[probe]))
    });
    // A script with an alternative may succeed without a broker.
    let needs_broker = |word: &str| word.contains("--bootstrap-server") && !word.contains("||");
    let asks_broker = |probe: &Yaml| {
        let port = probe.at(&["tcpSocket", "port"]);
        let port = port.and_then(|port| workload.port_of(port));
        let words = probe.items_at(&["exec", "command"]).iter();
        let mut words = words.filter_map(Yaml::text);
        port.is_some_and(|port| member.broker_listens_on(port)) || words.any(needs_broker)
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
    is_stuck.then(|| ConfigFinding::new(&place, ordered_start_deadlock()))
}
