//! Finds host ports that are published twice. Docker does not start a container whose port is
//! taken.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::service::{ScopedValue, Service};
use crate::container::files::FileCache;

declare_rules! {
    fn port_published_twice(port: u16, other: &str) {
        name: "container/port-published-twice",
        code: PortTaken,
        check: Error,
        message: "{other} publishes host port {port} too, so only one of the services starts.",
        help: "Give each service its own host port.",
    }
}

/// The maximum number of earlier bindings of a port that a binding is compared with.
const MAX_BINDINGS_PER_PORT: usize = 32;

/// A binding of a TCP port on the host.
struct PortBinding<'a> {
    service: &'a Service,
    /// The host address, or empty for all interfaces.
    address: String,
    /// The port in the container.
    target: String,
    place: Place,
}

/// Returns an error for each host port that a node shares with another service. Services with a
/// profile are skipped, since they may never run together.
pub(super) fn collisions(
    services: &[&Service],
    is_node: &dyn Fn(&Service) -> bool,
    files: &FileCache<'_>,
) -> Vec<Diagnostic> {
    let mut by_port = BTreeMap::<u16, Vec<PortBinding<'_>>>::new();
    let mut findings = Vec::new();
    let is_single_local_container = |service: &&&Service| {
        let mut deploys = service.merged("deploy").into_iter();
        service.items("profiles").is_empty()
            && service.last("network_mode").is_none()
            && service.last("scale").is_none()
            && !deploys.any(|deploy| deploy.get("placement").or(deploy.get("replicas")).is_some())
    };
    for service in services.iter().filter(is_single_local_container) {
        for item in service.items("ports") {
            let Some((port, binding)) = parse_binding(service, &item, files) else {
                continue;
            };
            let earlier = by_port.entry(port).or_default();
            // Compose merges equal entries of a service into one.
            let is_same = |other: &PortBinding<'_>| {
                core::ptr::eq(other.service, binding.service)
                    && other.target == binding.target
                    && other.address == binding.address
            };
            if earlier.last().is_some_and(is_same) {
                continue;
            }
            let collides = |other: &&PortBinding<'_>| {
                let is_repeated =
                    core::ptr::eq(other.service, binding.service) && other.target == binding.target;
                let is_shared = other.address.is_empty()
                    || binding.address.is_empty()
                    || other.address == binding.address;
                is_shared && !is_repeated && (is_node(other.service) || is_node(binding.service))
            };
            if let Some(other) = earlier.iter().take(MAX_BINDINGS_PER_PORT).find(collides) {
                let problem = port_published_twice(port, &other.service.name);
                findings.push(
                    problem
                        .at(&binding.place)
                        .contradicted_by(other.place.clone()),
                );
            }
            earlier.push(binding);
        }
    }
    findings
}

/// Reads `[ADDRESS:]HOST_PORT:PORT[/tcp]`, or the long form.
fn parse_binding<'a>(
    service: &'a Service,
    item: &ScopedValue,
    files: &FileCache<'_>,
) -> Option<(u16, PortBinding<'a>)> {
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
        let target = parts.next()?;
        let port = parts.next()?;
        (parts.next().unwrap_or_default(), port, target)
    };
    let published = PortBinding {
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
