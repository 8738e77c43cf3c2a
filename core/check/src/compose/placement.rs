//! Where and when the containers of a compose file run: their names, networks and profiles.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::Place;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::voters::reach::{Destination, is_address};

use super::service::{ScopedValue, Service};
use crate::cluster::outside::OutsideNames;
use crate::container::files::FileCache;
use crate::container::text::Text;
use crate::deployment::network::{HOST_MACHINE, HostTarget, Network, Placement, Profiles};
use crate::deployment::reach::host_not_given;
use crate::shell::Host;

/// The keys with which a container resolves hosts that are no containers of the file.
const OTHER_HOSTS: [&str; 5] = [
    "extra_hosts",
    "external_links",
    "links",
    "dns",
    "dns_search",
];

/// The maximum number of containers with one name that are told apart by networks and profiles.
const MOST_WITH_NAME: usize = 32;

/// The containers of a service, in the network.
pub(super) struct Attached {
    pub(super) machine: Arc<str>,
    pub(super) profiles: Profiles,
    pub(super) host: Host,
    /// The number of its containers, if that is known.
    pub(super) replicas: Option<u32>,
    /// Its networks, or `None` if `network_mode` decides.
    networks: Option<BTreeSet<String>>,
    knows_other_hosts: bool,
    /// False if `network_mode` takes it out of Docker's DNS.
    is_in_dns: bool,
    /// The names in `extra_hosts` and `external_links`.
    extra_hosts: BTreeSet<String>,
    /// The service behind each name in `links`.
    links: BTreeMap<String, String>,
    /// Its `ports`, if all are known.
    pub(super) published: Option<Vec<Published>>,
}

/// A port of a container that the machine forwards.
pub(super) struct Published {
    /// The port of the machine, unless Docker chooses it.
    pub(super) on_host: Option<i32>,
    pub(super) target: i32,
    pub(super) place: Place,
}

impl Published {
    /// Reads `[[IP:]PORT:]TARGET[/PROTOCOL]`, or the long form. A range is not known.
    fn of(port: &ScopedValue, files: &FileCache<'_>) -> Option<Self> {
        let short = match port.get("target") {
            Some(target) => {
                let on_host = port.get("published").map(|number| number.known(files));
                [
                    on_host.unwrap_or(Some(String::new()))?,
                    target.known(files)?,
                ]
                .join(":")
            }
            None => port.known(files)?,
        };
        let mut fields = short.split('/').next()?.rsplit(':');
        let target = fields.next()?.parse().ok()?;
        let on_host = fields.next().filter(|number| !number.is_empty());
        Some(Self {
            on_host: on_host.map(str::parse).transpose().ok()?,
            target,
            place: port.yaml.place.clone(),
        })
    }
}

/// A service that has a name.
struct NamedService {
    service: usize,
    /// The network in which an alias holds. Other names hold in all networks of the service.
    network: Option<String>,
}

/// The names that Docker's DNS knows.
#[derive(Default)]
pub(super) struct Networks {
    services: Vec<Attached>,
    names: BTreeMap<String, Vec<NamedService>>,
    /// The ports of the machine in `ports`.
    published: BTreeSet<u16>,
    /// True if containers have names that the file does not show.
    pub(super) has_other_names: bool,
    pub(super) outside: OutsideNames,
    /// The machines that `network_mode` gives to further containers.
    shared: BTreeSet<Arc<str>>,
    /// The ports of each machine at which another service certainly bootstraps.
    pub(super) ports_of_clients: BTreeMap<Arc<str>, BTreeSet<u16>>,
}

impl Networks {
    /// Adds a service, and returns its number. A value that Compose would refuse is not known.
    pub(super) fn add(&mut self, service: &Service, files: &FileCache<'_>) -> usize {
        let text = |value: &ScopedValue| value.text(files).unwrap_or_else(|_| Text::unset(""));
        let number = self.services.len();
        let networks = self.attach(service, number, files);
        let own = ["container_name", "hostname"].map(|key| service.last(key).map(|it| text(&it)));
        for name in own.iter().flatten() {
            self.add_name(name, number, None);
        }
        self.add_name(&Text::of(service.name.as_str()), number, None);
        let domain = service.last("domainname").map(|domain| text(&domain));
        if let ([_, Some(name)], Some(domain)) = (&own, domain) {
            let mut full_name = name.clone();
            full_name.append(Text::of("."));
            full_name.append(domain);
            self.add_name(&full_name, number, None);
        }
        for port in service.items("ports") {
            let port = text(&port.get("published").unwrap_or(port));
            // In the short form, the last number is the port of the container.
            let on_host = port
                .text
                .rsplit_once(':')
                .map_or(&**port.text, |(before, _)| before);
            let numbers = on_host.split([':', '/']);
            self.published
                .extend(numbers.filter_map(|number| number.parse::<u16>().ok()));
        }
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
        let [_, host_name] = own;
        let is_known = !networks.iter().any(|name: &String| name.contains('\0'));
        self.services.push(Attached {
            is_in_dns: mode
                .as_ref()
                .is_none_or(|mode| !matches!(mode.text.as_str(), "host" | "bridge" | "none")),
            extra_hosts: extra_hosts(service, files),
            links: links(service, files),
            published: ports
                .iter()
                .map(|port| Published::of(port, files))
                .collect(),
            machine,
            profiles: Profiles(profiles.collect()),
            host: Host {
                name: host_name.unwrap_or_else(|| Text::of_platform("the container's name")),
                full_name: Text::of_platform("the container's name"),
            },
            replicas: replicas.map_or(Some(1), |number| text(&number).text.parse().ok()),
            knows_other_hosts: mode.is_some()
                || OTHER_HOSTS.iter().any(|key| service.last(key).is_some()),
            networks: (mode.is_none() && is_known).then_some(networks),
        });
        number
    }

    /// Adds the names that a service has in each of its networks, and returns these networks.
    fn attach(
        &mut self,
        service: &Service,
        number: usize,
        files: &FileCache<'_>,
    ) -> BTreeSet<String> {
        let text = |value: &ScopedValue| value.text(files).unwrap_or_else(|_| Text::unset(""));
        let mut networks = BTreeSet::new();
        for written in service.merged("networks") {
            for name in written.yaml.items() {
                networks.insert(text(&written.scope.with(name)).text.as_str().into());
            }
            for (network, own) in written.yaml.pairs() {
                networks.insert(network.into());
                for alias in own.items_at(&["aliases"]) {
                    self.add_name(&text(&written.scope.with(alias)), number, Some(network));
                }
            }
        }
        // Aliases add up, but a later address replaces an earlier one.
        for network in networks.iter().map(String::as_str) {
            for key in ["ipv4_address", "ipv6_address"] {
                if let Some(address) = service.last_at(&["networks", network, key]) {
                    self.add_name(&text(&address), number, Some(network));
                }
            }
        }
        if networks.is_empty() {
            networks.insert("default".into());
        }
        networks
    }

    fn add_name(&mut self, name: &Text, service: usize, network: Option<&str>) {
        match name.known() {
            Some(name) if !name.contains("{{") => {
                let network = network.map(Into::into);
                let named = self
                    .names
                    .entry(Destination::new(name, 0).host)
                    .or_default();
                named.push(NamedService { service, network });
            }
            _ => self.has_other_names = true,
        }
    }

    pub(super) fn service(&self, number: usize) -> Option<&Attached> {
        self.services.get(number)
    }

    /// Returns the machine that a name has for a service, unless it is its own.
    pub(super) fn other_machine(&self, number: usize, host: &str) -> Option<Arc<str>> {
        let from = self.services.get(number)?;
        match self.among(self.names.get(&host.to_lowercase())?, from)? {
            HostTarget::Direct(machine) if machine != from.machine => Some(machine),
            _ => None,
        }
    }

    /// Returns whether a service has its addresses for itself, and gets no names beside Docker's.
    pub(super) fn shows_all_names(&self, number: usize) -> bool {
        self.services.get(number).is_some_and(|service| {
            !service.knows_other_hosts && !self.shared.contains(&service.machine)
        })
    }

    /// Returns whether no other container has the addresses of this one.
    pub(super) fn is_alone(&self, placement: &Placement) -> bool {
        !self.shared.contains(&placement.machine)
    }

    /// Returns whether a host may be the name that Compose or Swarm gives to a container:
    /// `PROJECT-SERVICE-1`, or `STACK_SERVICE`.
    fn may_be_generated(&self, host: &str) -> bool {
        let numbered = host.rsplit_once(['-', '_']);
        let numbered = numbered.filter(|(_, number)| number.parse::<u16>().is_ok());
        let is_service_after = |name: &str, signs: &[char]| {
            let mut starts = name.match_indices(signs).take(MOST_WITH_NAME);
            starts.any(|(start, _)| {
                let service = name.get(start.saturating_add(1)..);
                service.is_some_and(|service| self.names.contains_key(service))
            })
        };
        is_service_after(host, &['_'])
            || numbered.is_some_and(|(name, _)| is_service_after(name, &['-', '_']))
    }

    /// Resolves a host for the service with this number.
    pub(super) fn find_from(&self, number: usize, host: &str, port: Option<u16>) -> HostTarget {
        let Some(from) = self.services.get(number) else {
            return HostTarget::Outside;
        };
        let host = Destination::new(host, 0).host;
        if from.extra_hosts.contains(&host) {
            return HostTarget::Elsewhere;
        }
        let linked = from.links.get(&host);
        let is_own_name = from.host.name.known() == Some(&host) && &*from.machine != HOST_MACHINE;
        if !from.is_in_dns && linked.is_none() && !is_own_name {
            return HostTarget::Outside;
        }
        let host = linked.unwrap_or(&host).as_str();
        let named = self.names.get(host);
        // Only Docker resolves a name without a dot, unless the machine has a search domain.
        let may_be_outside = from.knows_other_hosts
            || self.has_other_names
            || host.contains('.')
            || is_address(host);
        match named.map(|named| self.among(named, from)) {
            Some(Some(HostTarget::Direct(machine))) if &*machine == HOST_MACHINE => {
                HostTarget::Outside
            }
            Some(Some(found @ (HostTarget::Direct(_) | HostTarget::Several))) => found,
            _ if may_be_outside || self.may_be_generated(host) => HostTarget::Outside,
            Some(Some(found)) => found,
            // Another profile may start the service.
            Some(None) => HostTarget::Outside,
            None if port.is_some_and(|port| self.published.contains(&port)) => HostTarget::Unlikely,
            None => HostTarget::Nothing,
        }
    }

    fn among(&self, named: &[NamedService], from: &Attached) -> Option<HostTarget> {
        if named.len() > MOST_WITH_NAME {
            return Some(HostTarget::Several);
        }
        let (mut found, mut elsewhere) = (None, None);
        for NamedService { service, network } in named {
            let service = self.services.get(*service)?;
            let machine = Arc::clone(&service.machine);
            let is_near = match (&from.networks, &service.networks, network) {
                (Some(own), Some(_), Some(network)) => own.contains(network),
                (Some(own), Some(others), None) => !own.is_disjoint(others),
                _ => true,
            };
            if service.replicas == Some(0) || !from.profiles.go_with(&service.profiles) {
                continue;
            }
            if !is_near {
                elsewhere = Some(
                    elsewhere.map_or(HostTarget::OtherNetwork(machine), |_| HostTarget::Nothing),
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
    fn find(&self, from: &Placement, host: &str, port: Option<u16>) -> HostTarget {
        self.find_from(from.number, host, port)
    }

    fn has_client(&self, of: &Placement, port: i32) -> bool {
        let ports = self.ports_of_clients.get(&of.machine);
        ports.is_some_and(|ports| u16::try_from(port).is_ok_and(|port| ports.contains(&port)))
    }

    fn outside(&self) -> &OutsideNames {
        &self.outside
    }

    fn publishes(&self, port: i32) -> bool {
        u16::try_from(port).is_ok_and(|port| self.published.contains(&port))
    }

    fn realm(&self, of: &Placement) -> &str {
        let networks = self.service(of.number).and_then(|it| it.networks.as_ref());
        match networks {
            Some(networks) if networks.len() == 1 => networks.first().map_or("", String::as_str),
            _ => "",
        }
    }

    fn unlikely(&self, _: &Placement, key: &str, host: &str) -> Problem {
        host_not_given(key, host)
    }
}

/// Reads `NAME=ADDRESS`, `NAME:ADDRESS` or a map, and `CONTAINER[:NAME]`.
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

/// Reads `SERVICE[:NAME]`.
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
