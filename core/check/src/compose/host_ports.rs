//! The ports of the host that the services publish. Docker starts no container whose port is taken.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use super::service::{ScopedValue, Service};
use crate::container::files::FileCache;
use crate::rule::declare_rules;

declare_rules! {
    fn port_published_twice(port: u16, other: &str) {
        name: "container/port-published-twice",
        code: PortTaken,
        severity: Error,
        message: "{other} publishes host port {port} too, so only one of the services starts.",
        help: "Give each service its own host port.",
    }
}

/// The number of services with one port that are compared.
const MOST_WITH_PORT: usize = 32;

/// One port of the host, for TCP.
struct Published<'a> {
    service: &'a Service,
    /// The address of the host, or the empty text for all.
    address: String,
    /// The port in the container.
    target: String,
    place: Place,
}

/// Returns a fault for each port that a node shares with another service. Services with a profile are
/// left out, since they may be alternatives.
pub(super) fn collisions(
    services: &[&Service],
    is_node: &dyn Fn(&Service) -> bool,
    files: &FileCache<'_>,
) -> Vec<ConfigFinding> {
    let (mut by_port, mut found) = (BTreeMap::<u16, Vec<Published<'_>>>::new(), Vec::new());
    let runs_here = |service: &&&Service| {
        let mut deploys = service.merged("deploy").into_iter();
        service.items("profiles").is_empty()
            && service.last("network_mode").is_none()
            && service.last("scale").is_none()
            && !deploys.any(|deploy| deploy.get("placement").or(deploy.get("replicas")).is_some())
    };
    for service in services.iter().filter(runs_here) {
        for item in service.items("ports") {
            let Some((port, own)) = read(service, &item, files) else {
                continue;
            };
            let earlier = by_port.entry(port).or_default();
            // Compose merges equal entries of a service into one.
            let is_same = |other: &Published<'_>| {
                core::ptr::eq(other.service, own.service)
                    && other.target == own.target
                    && other.address == own.address
            };
            if earlier.last().is_some_and(is_same) {
                continue;
            }
            let collides = |other: &&Published<'_>| {
                let is_repeated =
                    core::ptr::eq(other.service, own.service) && other.target == own.target;
                let is_shared = other.address.is_empty()
                    || own.address.is_empty()
                    || other.address == own.address;
                is_shared && !is_repeated && (is_node(other.service) || is_node(own.service))
            };
            if let Some(other) = earlier.iter().take(MOST_WITH_PORT).find(collides) {
                let problem = port_published_twice(port, &other.service.name);
                found.push(ConfigFinding::new(&own.place, problem).against(other.place.clone()));
            }
            earlier.push(own);
        }
    }
    found
}

/// Reads `[ADDRESS:]HOST_PORT:PORT[/tcp]`, or the long form.
fn read<'a>(
    service: &'a Service,
    item: &ScopedValue,
    files: &FileCache<'_>,
) -> Option<(u16, Published<'a>)> {
    let field = |key| {
        item.get(key)
            .map_or(Some(String::new()), |value| value.known(files))
    };
    let (address, port, target) = if item.yaml.is_map() {
        field("protocol").filter(|protocol| protocol != "udp")?;
        (field("host_ip")?, field("published")?, field("target")?)
    } else {
        let text = item.known(files).filter(|text| !text.ends_with("/udp"))?;
        let mut parts = text
            .trim_end_matches("/tcp")
            .rsplitn(3, ':')
            .map(String::from);
        let (target, port) = (parts.next()?, parts.next()?);
        (parts.next().unwrap_or_default(), port, target)
    };
    let published = Published {
        service,
        address: if address == "0.0.0.0" {
            String::new()
        } else {
            address
        },
        target,
        place: item.yaml.place.clone(),
    };
    Some((port.parse().ok().filter(|port| *port != 0)?, published))
}
