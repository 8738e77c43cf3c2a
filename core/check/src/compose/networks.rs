//! Models Docker's DNS for a Compose project: which host names resolve to which containers.
//!
//! A *machine* is a network namespace. Each service has its own, unless `network_mode` joins that
//! of the host or of another service.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use krabka_format_formatter::internal::voters::reachability::{Destination, is_ip_literal};

use super::service::{ScopedValue, Service};
use crate::cluster::outside::OutsideNames;
use crate::container::files::FileCache;
use crate::container::text::PartialText;
use crate::deployment::network::{HOST_MACHINE, HostTarget, Network, Placement, Profiles};
use crate::deployment::reachability::host_not_given;
use crate::shell::HostNames;

/// The keys that let a container resolve additional host names.
const CUSTOM_DNS_KEYS: [&str; 5] = [
    "extra_hosts",
    "external_links",
    "links",
    "dns",
    "dns_search",
];

/// The maximum number of containers with one name that are told apart by networks and profiles.
const MAX_SERVICES_PER_NAME: usize = 32;

/// The network settings of one service.
pub(super) struct ServiceNetwork {
    pub(super) machine: Arc<str>,
    pub(super) profiles: Profiles,
    pub(super) host: HostNames,
    /// The number of its containers, if that is known.
    pub(super) replicas: Option<u32>,
    /// Its networks, or `None` if `network_mode` is set or a network name is unknown.
    networks: Option<BTreeSet<String>>,
    has_custom_dns: bool,
    /// False if `network_mode` takes it out of Docker's DNS.
    is_in_dns: bool,
    /// The names in `extra_hosts` and `external_links`.
    extra_hosts: BTreeSet<String>,
    /// The service behind each name in `links`.
    links: BTreeMap<String, String>,
    /// Its `ports`, if all are known.
    pub(super) published: Option<Vec<PublishedPort>>,
}

/// An entry of `ports`.
pub(super) struct PublishedPort {
    /// The host port, or `None` if Docker chooses it.
    pub(super) host_port: Option<i32>,
    pub(super) target: i32,
    pub(super) place: Place,
}

impl PublishedPort {
    /// Parses `[[IP:]PORT:]TARGET[/PROTOCOL]`, or the long form. Returns `None` for a port range.
    fn parse(port: &ScopedValue, files: &FileCache<'_>) -> Option<Self> {
        let short = match port.get("target") {
            Some(target) => {
                let host_port = port.get("published").map(|number| number.known(files));
                [
                    host_port.unwrap_or(Some(String::new()))?,
                    target.known(files)?,
                ]
                .join(":")
            }
            None => port.known(files)?,
        };
        let mut fields = short.split('/').next()?.rsplit(':');
        let target = fields.next()?.parse().ok()?;
        let host_port = fields.next().filter(|number| !number.is_empty());
        Some(Self {
            host_port: host_port.map(str::parse).transpose().ok()?,
            target,
            place: port.yaml.place.clone(),
        })
    }
}

/// The service that a DNS name refers to.
struct DnsEntry {
    service: usize,
    /// The network to which an alias is limited. Other names apply in all networks of the service.
    network: Option<String>,
}

/// The names that Docker's DNS knows.
#[derive(Default)]
pub(super) struct Networks {
    services: Vec<ServiceNetwork>,
    names: BTreeMap<String, Vec<DnsEntry>>,
    /// The host ports that any service publishes.
    published: BTreeSet<u16>,
    /// True if containers have names that the file does not show.
    pub(super) may_have_unknown_names: bool,
    /// True if a network may give other machines a route to the containers, as `macvlan` does.
    pub(super) may_reach_containers_directly: bool,
    /// The hosts that `--outside-name` declares.
    pub(super) outside: OutsideNames,
    /// The machines that `network_mode` shares between containers.
    shared: BTreeSet<Arc<str>>,
    /// The ports of each machine that another service is known to use in `bootstrap.servers`.
    pub(super) client_ports: BTreeMap<Arc<str>, BTreeSet<u16>>,
}

impl Networks {
    /// Adds a service, and returns its index. A value that Compose would reject counts as unknown.
    pub(super) fn add(&mut self, service: &Service, files: &FileCache<'_>) -> usize {
        let text =
            |value: &ScopedValue| value.text(files).unwrap_or_else(|_| PartialText::unset(""));
        let index = self.services.len();
        let networks = self.attach(service, index, files);
        let explicit_names =
            ["container_name", "hostname"].map(|key| service.last(key).map(|it| text(&it)));
        for name in explicit_names.iter().flatten() {
            self.add_name(name, index, None);
        }
        self.add_name(&PartialText::new(service.name.as_str()), index, None);
        let domain = service.last("domainname").map(|domain| text(&domain));
        if let ([_, Some(name)], Some(domain)) = (&explicit_names, domain) {
            let mut full_name = name.clone();
            full_name.append(PartialText::new("."));
            full_name.append(domain);
            self.add_name(&full_name, index, None);
        }
        self.add_host_ports(service, files);
        let mode = service.last("network_mode").map(|mode| text(&mode));
        let machine = match mode.as_ref().map(|mode| mode.text.as_str()) {
            None | Some("bridge" | "default" | "none") => format!("service:{}", service.name),
            Some(shared) if shared.starts_with("service:") => shared.into(),
            Some(_) => HOST_MACHINE.into(),
        };
        let machine: Arc<str> = machine.into();
        if machine.strip_prefix("service:") != Some(&service.name) {
            self.shared.insert(Arc::clone(&machine));
        }
        let ports = service.items("ports");
        let replicas = service.last_at(&["deploy", "replicas"]);
        let replicas = replicas.or_else(|| service.last("scale"));
        let profiles = service.items("profiles");
        let profiles = profiles.iter().map(|name| text(name).text.as_str().into());
        let [_, host_name] = explicit_names;
        // Interpolation leaves a NUL in place of a variable without a value.
        let is_known = !networks.iter().any(|name: &String| name.contains('\0'));
        self.services.push(ServiceNetwork {
            is_in_dns: mode
                .as_ref()
                .is_none_or(|mode| !matches!(mode.text.as_str(), "host" | "bridge" | "none")),
            extra_hosts: extra_hosts(service, files),
            links: links(service, files),
            published: ports
                .iter()
                .map(|port| PublishedPort::parse(port, files))
                .collect(),
            machine,
            profiles: Profiles(profiles.collect()),
            host: HostNames {
                name: host_name
                    .unwrap_or_else(|| PartialText::runtime_value("the container's name")),
                full_name: PartialText::runtime_value("the container's name"),
            },
            replicas: replicas.map_or(Some(1), |number| text(&number).text.parse().ok()),
            has_custom_dns: mode.is_some()
                || CUSTOM_DNS_KEYS
                    .iter()
                    .any(|key| service.last(key).is_some()),
            networks: (mode.is_none() && is_known).then_some(networks),
        });
        index
    }

    fn add_host_ports(&mut self, service: &Service, files: &FileCache<'_>) {
        let text =
            |value: &ScopedValue| value.text(files).unwrap_or_else(|_| PartialText::unset(""));
        for port in service.items("ports") {
            let port = text(&port.get("published").unwrap_or(port));
            // In the short form, the last number is the port of the container.
            let host_port = port
                .text
                .rsplit_once(':')
                .map_or(&**port.text, |(before, _)| before);
            let numbers = host_port.split([':', '/']);
            self.published
                .extend(numbers.filter_map(|number| number.parse::<u16>().ok()));
        }
    }

    /// Adds the names that a service has in each of its networks, and returns these networks.
    fn attach(
        &mut self,
        service: &Service,
        index: usize,
        files: &FileCache<'_>,
    ) -> BTreeSet<String> {
        let text =
            |value: &ScopedValue| value.text(files).unwrap_or_else(|_| PartialText::unset(""));
        let mut networks = BTreeSet::new();
        for section in service.merged("networks") {
            for name in section.yaml.items() {
                networks.insert(text(&section.scope.with(name)).text.as_str().into());
            }
            for (network, own) in section.yaml.pairs() {
                networks.insert(network.into());
                for alias in own.items_at(&["aliases"]) {
                    self.add_name(&text(&section.scope.with(alias)), index, Some(network));
                }
            }
        }
        // Aliases add up, but a later address replaces an earlier one.
        for network in networks.iter().map(String::as_str) {
            for key in ["ipv4_address", "ipv6_address"] {
                if let Some(address) = service.last_at(&["networks", network, key]) {
                    self.add_name(&text(&address), index, Some(network));
                }
            }
        }
        if networks.is_empty() {
            networks.insert("default".into());
        }
        networks
    }

    fn add_name(&mut self, name: &PartialText, service: usize, network: Option<&str>) {
        match name.known() {
            Some(name) if !name.contains("{{") => {
                let network = network.map(Into::into);
                let named = self
                    .names
                    .entry(Destination::new(name, 0).host)
                    .or_default();
                named.push(DnsEntry { service, network });
            }
            _ => self.may_have_unknown_names = true,
        }
    }

    pub(super) fn service(&self, index: usize) -> Option<&ServiceNetwork> {
        self.services.get(index)
    }

    /// Returns the machine that `host` resolves to from a service, unless it is the service's own.
    pub(super) fn other_machine(&self, index: usize, host: &str) -> Option<Arc<str>> {
        let from = self.services.get(index)?;
        match self.resolve_among(self.names.get(&host.to_lowercase())?, from)? {
            HostTarget::Direct(machine) if machine != from.machine => Some(machine),
            _ => None,
        }
    }

    /// Returns whether a service has its own network namespace, and no custom name resolution.
    pub(super) fn uses_only_docker_dns(&self, index: usize) -> bool {
        self.services.get(index).is_some_and(|service| {
            !service.has_custom_dns && !self.shared.contains(&service.machine)
        })
    }

    /// Returns whether no other container shares this container's network namespace.
    pub(super) fn is_alone(&self, placement: &Placement) -> bool {
        !self.shared.contains(&placement.machine)
    }

    /// Returns whether a host may be the name that Compose or Swarm gives to a container:
    /// `PROJECT-SERVICE-1`, or `STACK_SERVICE`.
    fn may_be_generated(&self, host: &str) -> bool {
        let numbered = host.rsplit_once(['-', '_']);
        let numbered = numbered.filter(|(_, number)| number.parse::<u16>().is_ok());
        let is_service_after = |name: &str, separators: &[char]| {
            let mut starts = name.match_indices(separators).take(MAX_SERVICES_PER_NAME);
            starts.any(|(start, _)| {
                let service = name.get(start.saturating_add(1)..);
                service.is_some_and(|service| self.names.contains_key(service))
            })
        };
        is_service_after(host, &['_'])
            || numbered.is_some_and(|(name, _)| is_service_after(name, &['-', '_']))
    }

    /// Resolves a host from inside the service with this index.
    pub(super) fn resolve_from(&self, index: usize, host: &str, port: Option<u16>) -> HostTarget {
        let Some(from) = self.services.get(index) else {
            return HostTarget::External;
        };
        let host = Destination::new(host, 0).host;
        if from.extra_hosts.contains(&host) {
            return HostTarget::Exempt;
        }
        let linked = from.links.get(&host);
        let is_own_name = from.host.name.known() == Some(&host) && &*from.machine != HOST_MACHINE;
        if !from.is_in_dns && linked.is_none() && !is_own_name {
            return HostTarget::External;
        }
        let host = linked.unwrap_or(&host).as_str();
        let named = self.names.get(host);
        // Only Docker resolves a name without a dot, unless the host has a search domain.
        let may_be_outside = from.has_custom_dns
            || self.may_have_unknown_names
            || host.contains('.')
            || is_ip_literal(host);
        match named.map(|named| self.resolve_among(named, from)) {
            Some(Some(HostTarget::Direct(machine))) if &*machine == HOST_MACHINE => {
                HostTarget::External
            }
            Some(Some(found @ (HostTarget::Direct(_) | HostTarget::Several))) => found,
            _ if may_be_outside || self.may_be_generated(host) => HostTarget::External,
            Some(Some(found)) => found,
            // Another profile may start the service.
            Some(None) => HostTarget::External,
            None if port.is_some_and(|port| self.published.contains(&port)) => {
                HostTarget::ProbablyUndefined
            }
            None => HostTarget::Undefined,
        }
    }

    /// Resolves a name that all of `named` have. Returns `None` if none runs together with `from`.
    fn resolve_among(&self, named: &[DnsEntry], from: &ServiceNetwork) -> Option<HostTarget> {
        if named.len() > MAX_SERVICES_PER_NAME {
            return Some(HostTarget::Several);
        }
        let mut found = None;
        let mut elsewhere = None;
        for DnsEntry { service, network } in named {
            let service = self.services.get(*service)?;
            let machine = Arc::clone(&service.machine);
            let shares_network = match (&from.networks, &service.networks, network) {
                (Some(own), Some(_), Some(network)) => own.contains(network),
                (Some(own), Some(others), None) => !own.is_disjoint(others),
                _ => true,
            };
            if service.replicas == Some(0) || !from.profiles.may_run_with(&service.profiles) {
                continue;
            }
            if !shares_network {
                elsewhere = Some(
                    elsewhere.map_or(HostTarget::OtherNetwork(machine), |_| HostTarget::Undefined),
                );
            } else if service.replicas != Some(1) || found.as_ref().is_some_and(|it| *it != machine)
            {
                return Some(HostTarget::Several);
            } else {
                found = Some(machine);
            }
        }
        found.map(HostTarget::Direct).or(elsewhere)
    }
}

impl Network for Networks {
    fn resolve(&self, from: &Placement, host: &str, port: Option<u16>) -> HostTarget {
        self.resolve_from(from.index, host, port)
    }

    fn has_client(&self, placement: &Placement, port: i32) -> bool {
        let ports = self.client_ports.get(&placement.machine);
        ports.is_some_and(|ports| u16::try_from(port).is_ok_and(|port| ports.contains(&port)))
    }

    fn outside(&self) -> &OutsideNames {
        &self.outside
    }

    fn publishes(&self, port: i32) -> bool {
        u16::try_from(port).is_ok_and(|port| self.published.contains(&port))
    }

    fn dns_scope(&self, placement: &Placement) -> &str {
        let networks = self
            .service(placement.index)
            .and_then(|it| it.networks.as_ref());
        match networks {
            Some(networks) if networks.len() == 1 => networks.first().map_or("", String::as_str),
            _ => "",
        }
    }

    fn undefined_host_problem(&self, _: &Placement, key: &str, host: &str) -> Diagnostic {
        host_not_given(key, host)
    }
}

/// Returns the names in `extra_hosts` (`NAME=ADDRESS`, `NAME:ADDRESS` or a map) and in
/// `external_links` (`CONTAINER[:NAME]`).
fn extra_hosts(service: &Service, files: &FileCache<'_>) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for entry in service.merged("extra_hosts") {
        names.extend(entry.yaml.pairs().map(|(name, _)| name.to_lowercase()));
    }
    // The address may need a variable.
    for entry in service
        .items("extra_hosts")
        .iter()
        .filter_map(|entry| entry.text(files).ok())
    {
        names.extend(entry.text.split(['=', ':']).next().map(str::to_lowercase));
    }
    for link in service.names("external_links", files).into_keys() {
        names.extend(link.rsplit(':').next().map(str::to_lowercase));
    }
    names
}

/// Returns the service behind each name in `links`, whose entries are `SERVICE[:NAME]`.
fn links(service: &Service, files: &FileCache<'_>) -> BTreeMap<String, String> {
    let link = |text: String| {
        let (service, name) = text.split_once(':').unwrap_or((&text, &text));
        (name.to_lowercase(), service.to_lowercase())
    };
    service
        .names("links", files)
        .into_keys()
        .map(link)
        .collect()
}
