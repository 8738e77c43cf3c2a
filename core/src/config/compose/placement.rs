//! Where and when the container of a service runs: its names, its network and its profiles.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::files::Files;
use super::interpolation::Text;
use super::service::{Service, Written};
use super::yaml::Yaml;

/// The network mode in which containers share the addresses of the machine.
const HOST: &str = "host";

/// The place of a container among the others.
pub(super) struct Placement {
    /// The hosts by which other containers reach it, in lower case.
    pub(super) names: BTreeSet<String>,
    /// A name for its `localhost`.
    pub(super) machine: String,
    /// True if it resolves hosts that are no containers of the file, even those without a dot.
    pub(super) knows_other_hosts: bool,
    /// The profiles that start it. Without any, it always starts.
    pub(super) profiles: BTreeSet<String>,
    /// The number of its containers, if that is known.
    pub(super) replicas: Option<u32>,
}

impl Placement {
    /// Reads the keys. A value that Compose would refuse is not known.
    pub(super) fn of(service: &Service, files: &Files<'_>) -> Self {
        let text = |value: &Written| value.text(files).unwrap_or_else(|_| Text::unset(""));
        let networks = service.merged("networks");
        let aliases = networks.iter().flat_map(|networks| {
            let lists = networks
                .yaml
                .pairs()
                .filter_map(|(_, own)| own.get("aliases"));
            lists
                .flat_map(Yaml::items)
                .map(|alias| networks.scope.with(alias))
        });
        let own = ["container_name", "hostname"].map(|key| service.last(key));
        let names = own.into_iter().flatten().chain(aliases);
        let mut names: Vec<Text> = names.map(|name| text(&name)).collect();
        names.push(Text::of(service.name.as_str()));
        let mode = service.last("network_mode").map(|mode| text(&mode));
        let machine = match mode.as_ref().map(|mode| mode.text.as_str()) {
            None | Some("bridge" | "default" | "none") => format!("service:{}", service.name),
            Some(shared) if shared.starts_with("service:") => shared.into(),
            Some(_) => HOST.into(),
        };
        let has = |key: &&str| service.last(key).is_some();
        let mut deploys = service.merged("deploy").into_iter().rev();
        let replicas = deploys.find_map(|deploy| deploy.get("replicas"));
        let replicas = replicas.or_else(|| service.last("scale"));
        let profiles = service.items("profiles");
        Self {
            knows_other_hosts: machine == HOST
                || names.iter().any(|name| name.known().is_none())
                || [
                    "extra_hosts",
                    "external_links",
                    "links",
                    "dns",
                    "dns_search",
                ]
                .iter()
                .any(has),
            names: names.iter().map(|name| name.text.to_lowercase()).collect(),
            machine,
            profiles: profiles
                .iter()
                .map(|name| text(name).text.as_str().into())
                .collect(),
            replicas: replicas.map_or(Some(1), |number| text(&number).text.parse().ok()),
        }
    }
}
