//! Checks that each pod can reach the controllers through Services and cluster DNS, and that
//! readiness probes cannot deadlock the first election.
//!
//! A problem is an error only if a real cluster fails on it (`tests/platforms/traps.py`), and no
//! object outside the input files could fix it.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::cluster_dns::{
    ClusterDns, DnsTarget, SelectedPods, is_headless, no_cluster_dns, no_selector,
};
use super::objects::{KubernetesObject, boolean_at};
use super::probes;
use super::services::{
    self, ServiceChecker, port_name_unknown, selects_no_given_pod, target_not_known,
};
use super::workload::{Pod, Workload};
use crate::container::yaml::Yaml;
use crate::deployment::member::{ControllerAddress, Member};

declare_rules! {
    fn namespaces_differ(first: &str, second: &str) {
        name: "kubernetes/namespaces-differ",
        code: NotChecked,
        check: Note,
        message: "not checked: the controllers' host names use the namespaces {first} and \
                  {second}, but their manifests set no namespace.",
        help: "Use the same namespace in all host names, or set metadata.namespace.",
    }

    fn server_may_be_missed(cause: &Diagnostic) {
        name: "kubernetes/server-may-be-missed",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the node finds the controllers, since {cause}",
        advice: "Use names and ports of the controllers' Service in \
                 controller.quorum.bootstrap.servers.",
    }

    fn port_not_given(name: &str, port: u16) {
        name: "kubernetes/port-not-given",
        code: ServiceMismatch,
        check: Error,
        message: "the Service {name} does not expose the controller's port {port}.",
        help: "Add the port to the Service.",
    }

    fn port_leads_elsewhere(name: &str, port: u16, target: i32) {
        name: "kubernetes/port-leads-elsewhere",
        code: ServiceMismatch,
        check: Error,
        message: "port {port} of the Service {name} targets port {target}, which is not a \
                  controller listener.",
        help: "Change the Service's targetPort.",
    }

    fn name_needs_readiness(name: &str) {
        name: "kubernetes/name-needs-readiness",
        code: NameNeedsReadiness,
        check: Error,
        message: "the Service {name} routes to a controller only once its pod is ready, but the \
                  probe waits for a broker, which waits for the controller.",
        help: "Set publishNotReadyAddresses: true.",
    }

    fn name_may_need_readiness(name: &str) {
        name: "kubernetes/name-may-need-readiness",
        code: ServiceUnclear,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the Service {name} routes to a controller only once its pod is ready, which \
                  may be too late for an election.",
        help: "Set publishNotReadyAddresses: true.",
    }

    fn ordered_start_deadlock() {
        name: "kubernetes/started-in-order",
        code: NameNeedsReadiness,
        check: Error,
        message: "the next voter is created only once this pod is ready, but its probe waits for \
            a broker, which waits for a majority.",
        help: "Set podManagementPolicy: Parallel.",
    }
}

/// Applies all Kubernetes-specific rules to one cluster, including the Service and probe rules.
pub(super) fn check<'a>(dns: &'a ClusterDns<'a>, members: &[Member]) -> Vec<Diagnostic> {
    let controllers = members
        .iter()
        .filter(|member| member.config().roles.is_controller);
    let routes = ControllerRoutes {
        dns,
        controllers: controllers
            .map(|member| (&*member.placement.machine, member))
            .collect(),
    };
    let mut services = ServiceChecker::new(dns, members);
    let mut findings = Vec::new();
    for member in members {
        let Some(pod) = dns.pod_of(&member.placement) else {
            continue;
        };
        let route_finding = routes.check_addresses(member, pod);
        let route_finding = route_finding.or_else(|| routes.check_namespaces(member, pod));
        findings.extend(services.check(member, pod, route_finding.is_some()));
        findings.extend(route_finding);
        findings.extend(probes::check(member, pod, dns));
        findings.extend(check_ordered_start(member, pod));
    }
    findings
}

/// The reason why a pod cannot reach a controller.
enum Obstacle<'a> {
    Always(Diagnostic),
    /// This Service routes to the controller only once the broker in its pod has found a leader.
    UntilReady(&'a KubernetesObject),
}

struct ControllerRoutes<'a> {
    dns: &'a ClusterDns<'a>,
    /// The controllers, by pod.
    controllers: BTreeMap<&'a str, &'a Member>,
}

impl<'a> ControllerRoutes<'a> {
    /// Checks a node's controller addresses. Returns one finding, since they usually share a
    /// mistake.
    fn check_addresses(&self, member: &Member, pod: Pod<'a>) -> Option<Diagnostic> {
        let with_obstacle = |controller| (controller, self.find_obstacle(pod, controller));
        let routes = member.controllers().map(with_obstacle);
        let (voters, servers): (Vec<_>, Vec<_>) =
            routes.partition(|(controller, _)| controller.id.is_some());
        let unready = voters.iter();
        let unready =
            unready.filter(|(_, obstacle)| matches!(obstacle, Some(Obstacle::UntilReady(_))));
        let is_deadlock = lacks_majority(voters.len(), unready.count())
            && listens_only_after_registration(member);
        // One bootstrap server is enough, and a controller may be the leader itself.
        let needs_servers = !member.config().roles.is_controller
            && servers.iter().all(|(_, obstacle)| obstacle.is_some());
        let mut routes = voters.into_iter().chain(servers);
        routes.find_map(|(controller, obstacle)| {
            let problem = match obstacle? {
                Obstacle::Always(problem)
                    if controller.id.is_none() && !needs_servers && problem.is_fatal() =>
                {
                    server_may_be_missed(&problem)
                }
                Obstacle::Always(problem) => problem,
                Obstacle::UntilReady(service) if is_deadlock => name_needs_readiness(&service.name),
                Obstacle::UntilReady(service) => name_may_need_readiness(&service.name),
            };
            Some(problem.at(&member.place(controller.key)))
        })
    }

    /// Reports controller hosts in two namespaces, if their manifests set none. Such manifests can
    /// be applied in any namespace, but all in the same one.
    fn check_namespaces(&self, member: &Member, pod: Pod<'a>) -> Option<Diagnostic> {
        let mut named = member.controllers().filter_map(|named| {
            let namespace = self
                .dns
                .named_namespace(&named.address.host, pod.workload.object)?;
            Some((named.key, namespace))
        });
        let (_, first) = named.next()?;
        let (key, second) = named.find(|(_, namespace)| *namespace != first)?;
        let problem = namespaces_differ(first, second);
        Some(problem.at(&member.place(key)))
    }

    fn find_obstacle(&self, from: Pod<'a>, named: ControllerAddress<'_>) -> Option<Obstacle<'a>> {
        let address = named.address;
        let host = address.host.as_str();
        let referrer = from.workload.object;
        let always = |problem| Some(Obstacle::Always(problem));
        let name = self.dns.resolve_in_pod(from, &host.to_lowercase());
        if name.needs_dns() && !from.workload.has_cluster_dns() {
            return always(no_cluster_dns(host));
        }
        let (service, target) = match name {
            DnsTarget::Pod(pod) => match self.dns.governing_service(pod, referrer) {
                Ok(service) => (service?, pod),
                Err(problem) => return always(problem),
            },
            DnsTarget::Service(service) => match self.dns.selected_pods(service, referrer) {
                SelectedPods::One(pod) => match self.port_mismatch(service, pod, address.port) {
                    Some(problem) => return always(problem),
                    None => (service, pod),
                },
                SelectedPods::None => return always(selects_no_given_pod(&service.name)),
                SelectedPods::NoSelector => return always(no_selector(&service.name)),
                SelectedPods::Several | SelectedPods::External => return None,
            },
            _ => return None,
        };
        let controller = self.controllers.get(&*target.machine())?;
        let needs_readiness =
            waits_for_quorum(controller, target.workload) && !publishes_unready(service);
        needs_readiness.then_some(Obstacle::UntilReady(service))
    }

    /// Checks the controller port of a Service. Unless headless, it forwards only the listed ports.
    fn port_mismatch(
        &self,
        service: &KubernetesObject,
        pod: Pod<'_>,
        port: u16,
    ) -> Option<Diagnostic> {
        if is_headless(service) {
            return None;
        }
        let mut ports = services::ports(service);
        let Some(listed) = ports.find(|listed| services::has_number(listed, "port", port.into()))
        else {
            return Some(port_not_given(&service.name, port));
        };
        let Some(target) = services::target_port(listed, pod.workload) else {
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

/// Returns whether the broker opens its port only after registering with the controller. This was
/// observed in 3.5, 3.9 and 4.3. Older versions were not tested.
fn listens_only_after_registration(member: &Member) -> bool {
    member.dialect.is_at_least(3, 5)
}

fn publishes_unready(service: &KubernetesObject) -> bool {
    boolean_at(&service.yaml, &["spec", "publishNotReadyAddresses"]) == Some(true)
}

/// Returns whether a probe asks the broker of a pod, which answers only after it has registered
/// with the leader (`BrokerServer.startup`).
fn waits_for_quorum(member: &Member, workload: &Workload<'_>) -> bool {
    let config = member.config();
    let probes = workload.containers().flat_map(|container| {
        ["readinessProbe", "startupProbe"].map(|probe| container.at(&[probe]))
    });
    // A script with an alternative may succeed without a broker.
    let needs_broker = |word: &str| word.contains("--bootstrap-server") && !word.contains("||");
    let asks_broker = |probe: &Yaml| {
        let port = probe.at(&["tcpSocket", "port"]);
        let port = port.and_then(|port| workload.port_number(port));
        let words = probe.items_at(&["exec", "command"]).iter();
        let mut words = words.filter_map(Yaml::text);
        port.is_some_and(|port| member.broker_listens_on(port)) || words.any(needs_broker)
    };
    config.roles.is_broker && probes.flatten().any(asks_broker)
}

/// Reports a deadlock under `OrderedReady`: the first pod needs a quorum to become ready, but the
/// other voters are created only once it is ready.
fn check_ordered_start(member: &Member, pod: Pod<'_>) -> Option<Diagnostic> {
    let workload = pod.workload;
    let policy = workload
        .object
        .yaml
        .text_at(&["spec", "podManagementPolicy"]);
    let voters = member.controllers().filter(|named| named.id.is_some());
    let voters = voters.count();
    let later_pods = workload.ordinals().len().saturating_sub(1);
    let is_stuck = workload.is_stateful
        && pod.ordinal == workload.ordinals().start
        && policy != Some("Parallel")
        && member.config().roles.is_controller
        && lacks_majority(voters, later_pods.min(voters.saturating_sub(1)))
        && listens_only_after_registration(member)
        && waits_for_quorum(member, workload);
    let place = workload.object.yaml.at(&["spec"])?.place.clone();
    let place = place.in_service(member.node.service.as_ref());
    is_stuck.then(|| ordered_start_deadlock().at(&place))
}
