//! Whether the Services lead to the listeners of a node. `traps` has the way to the controllers.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::names::{Name, Names, Selected, is_headless};
use super::objects::Object;
use super::workload::{Pod, Workload, number};
use crate::config::keys::{ADVERTISED, LISTENERS};
use crate::config::listeners::Listener;
use crate::containers::advertised::Users;
use crate::containers::member::Member;
use crate::containers::yaml::Yaml;
use crate::problems::Problem;
use crate::problems::configuration::{deployment, kubernetes as problem};
use crate::rules::configuration::ConfigFinding;
use crate::voters::reach::is_own_machine;

/// The Services that concern the nodes of one cluster.
pub(super) struct Services<'a> {
    names: &'a Names<'a>,
    has_several_brokers: bool,
    /// The workloads whose Services have been looked at. Their replicas are alike.
    seen: BTreeSet<usize>,
}

impl<'a> Services<'a> {
    pub(super) fn new(names: &'a Names<'a>, members: &[Member]) -> Self {
        let mut brokers = (members.iter()).filter(|member| member.config().roles.is_broker);
        Self {
            names,
            has_several_brokers: brokers.nth(1).is_some(),
            seen: BTreeSet::new(),
        }
    }

    /// `has_finding` is true if the way to the controllers has one, often for the same cause.
    pub(super) fn judge(
        &mut self,
        member: &Member,
        pod: Pod<'a>,
        has_finding: bool,
    ) -> Vec<ConfigFinding> {
        let mut found = Vec::from_iter(self.bound(member, pod, has_finding));
        if !has_finding && found.is_empty() {
            found.extend(self.advertised(member, pod));
        }
        if self.seen.insert(member.placement.number) && !has_finding && found.is_empty() {
            let services = self.names.services_near(pod.workload);
            found.extend(services.filter_map(|service| self.unnamed(service, member, pod)));
        }
        found
    }

    /// The address of a Service belongs to no pod, so no listener can have it.
    fn bound(&self, member: &Member, pod: Pod<'a>, has_finding: bool) -> Option<ConfigFinding> {
        let problem = member
            .config()
            .listeners
            .bound
            .iter()
            .find_map(
                |listener| match self.names.resolve(pod, &listener.host.to_lowercase()) {
                    Name::Service(service) if !is_headless(service) => {
                        Some(problem::listener_on_service(&listener.name, &listener.host))
                    }
                    Name::Pod(named) if !has_finding => {
                        self.names.service_of(named, pod.workload.object).err()
                    }
                    _ => None,
                },
            )?;
        Some(member.node.finding(LISTENERS, problem))
    }

    fn advertised(&self, member: &Member, pod: Pod<'a>) -> Option<ConfigFinding> {
        let config = member.config();
        let listeners = config
            .listeners
            .of_broker()
            .filter(|_| config.roles.is_broker);
        let problems = listeners.filter_map(|listener| {
            let users = Users::of(member, listener, self.has_several_brokers);
            let problem = self.on_the_way(member, pod, listener, users)?;
            Some(if problem.code().is_note() {
                problem
            } else {
                users.weigh(problem)
            })
        });
        let gravest = problems.min_by_key(|problem| problem.code().is_note())?;
        Some(member.node.finding(ADVERTISED, gravest))
    }

    /// Returns what keeps another pod from the advertised address.
    fn on_the_way(
        &self,
        member: &Member,
        pod: Pod<'a>,
        listener: &Listener,
        users: Users,
    ) -> Option<Problem> {
        let (user, host) = (pod.workload.object, listener.host.to_lowercase());
        let bound = member.bound_port(&listener.name)?;
        let name = match self.names.resolve(pod, &host) {
            // Without a host, Kafka advertises the full name of the pod.
            _ if host.is_empty() && users == Users::Followers && !pod.workload.is_on_host() => {
                Name::Own
            }
            name => name,
        };
        if users == Users::Followers && name.needs_dns() && !pod.workload.has_cluster_dns() {
            return Some(problem::no_cluster_dns(&host));
        }
        match name {
            // Only the pod itself finds these names in its `/etc/hosts`.
            Name::Own if host.is_empty() || host.contains('.') => {
                pod.workload.subdomain()?;
                self.names.service_of(pod, user).err()
            }
            Name::Own if users != Users::Followers => {
                let is_service = self.names.has_service(&host, user);
                (!is_service).then(|| problem::name_not_given(ADVERTISED, &host))
            }
            Name::Pod(named) => self.names.service_of(named, user).err(),
            Name::Service(service) => match self.names.selected(service, user) {
                Selected::None => Some(problem::misses_advertiser(&service.name)),
                Selected::NoSelector => Some(problem::no_selector(&service.name)),
                Selected::Several if users == Users::Followers => {
                    Some(problem::broker_among_pods(&host))
                }
                Selected::One(other) if other.machine() != pod.machine() => None,
                Selected::One(_) | Selected::Several if !is_headless(service) => {
                    let ports = ports(service);
                    let mut ports = ports.filter(|port| has(port, "port", listener.port));
                    match ports.next() {
                        Some(port) => astray(service, port, member, pod.workload, listener, bound),
                        None => Some(problem::advertised_port_not_given(
                            &service.name,
                            listener.port,
                        )),
                    }
                }
                _ => None,
            },
            Name::Outside | Name::Elsewhere if !host.is_empty() => {
                self.node_port(member, pod, listener, bound)
            }
            _ => None,
        }
    }

    /// An address outside the cluster often has the `nodePort` of a Service.
    fn node_port(
        &self,
        member: &Member,
        pod: Pod<'a>,
        listener: &Listener,
        bound: i32,
    ) -> Option<Problem> {
        if let Some((service, port)) = self.names.with_node_port(listener.port, pod.workload) {
            let problem = if pod.is_selected_by(service) {
                astray(service, port, member, pod.workload, listener, bound)?
            } else if matches!(self.names.selected(service, service), Selected::None) {
                problem::misses_advertiser(&service.name)
            } else {
                return None;
            };
            if problem.code().is_note() {
                return Some(problem);
            }
            // The address may be that of a tunnel, or of a proxy.
            return Some(deployment::clients_may_fail(&problem));
        }
        let is_for_pod = listener.name == member.config().inter_broker_listener
            && is_own_machine(&listener.host)
            && !member.listens_on(listener.port)
            && member.config().listeners.of_broker().nth(1).is_none();
        let differs = || deployment::advertised_port_differs(&listener.name, listener.port, bound);
        is_for_pod.then(|| deployment::clients_may_fail(&differs()))
    }

    /// Judges a Service that no address of the node names, but that its clients may bootstrap at.
    fn unnamed(&self, service: &'a Object, member: &Member, pod: Pod<'a>) -> Option<ConfigFinding> {
        let workload = pod.workload;
        let selector = service.yaml.at(&["spec", "selector"])?;
        let targets = || ports(service).map(|port| target(port, workload));
        let is_listener = |target: Option<i32>| target.is_some_and(|port| member.listens_on(port));
        let (yaml, problem) = if workload.selected_by(selector).is_empty() {
            let is_meant = workload.subdomain() == Some(&service.name)
                || (service.name.contains(&workload.object.name) && targets().any(is_listener));
            if !is_meant || !matches!(self.names.selected(service, service), Selected::None) {
                return None;
            }
            (selector, problem::selects_no_given_pod(&service.name))
        } else {
            // Many a Service has more ports than the node, which does no harm.
            let may_be_open = |target: Option<i32>| {
                is_listener(target) || target.is_some_and(|port| member.may_open(port))
            };
            let is_for_others = self.names.selects_others(service, workload);
            if is_headless(service)
                || !workload.is_alone()
                || is_for_others
                || targets().any(may_be_open)
            {
                return None;
            }
            (
                ports(service).next()?,
                problem::no_port_leads_to_node(&service.name),
            )
        };
        let place = yaml.place.clone().in_service(member.node.service.as_ref());
        Some(ConfigFinding::new(&place, problem))
    }
}

pub(super) fn ports(service: &Object) -> impl Iterator<Item = &Yaml> {
    service.yaml.items_at(&["spec", "ports"]).iter()
}

pub(super) fn has(port: &Yaml, key: &str, value: i32) -> bool {
    number(port.text_at(&[key])) == Some(value)
}

/// Returns the port of the pod to which a port of a Service leads, unless the pod lacks its name.
pub(super) fn target(port: &Yaml, workload: &Workload<'_>) -> Option<i32> {
    workload.port_of(port.at(&["targetPort"]).or(port.at(&["port"]))?)
}

/// Returns the problem of a port of a Service that should lead to the port `bound`.
fn astray(
    service: &Object,
    port: &Yaml,
    member: &Member,
    workload: &Workload<'_>,
    listener: &Listener,
    bound: i32,
) -> Option<Problem> {
    let Some(target) = target(port, workload) else {
        let cause = problem::port_name_unknown(port.text_at(&["targetPort"])?);
        return Some(problem::target_not_known(&service.name, &cause));
    };
    if target == bound {
        return None;
    }
    let problem = problem::advertised_leads_elsewhere(&service.name, target, &listener.name, bound);
    // Another listener answers there, or a proxy beside the node may. With `localhost`, that listener
    // sends each other pod to itself.
    let may_serve = member.broker_listens_on(target) && !member.sends_to_localhost(target);
    if may_serve || !workload.is_alone() {
        return Some(deployment::clients_may_fail(&problem));
    }
    Some(problem)
}
