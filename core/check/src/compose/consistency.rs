//! What Compose refuses once all files are merged: names without a definition, and values that do
//! not go together. It looks only at the services that start, so those with a profile are left out.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use super::project::Project;
use super::runtime::{MEMORY_LIMIT, bytes};
use super::service::{ScopedValue, Service};
use crate::container::files::FileCache;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn values_conflict(key: Words, other: Words) {
        name: "compose/values-conflict",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses {key} unless {other} has the same value.",
        help: "Keep only {other}.",
    }

    fn undefined(what: Words, name: &str, section: Words) {
        name: "compose/undefined",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses the {what} {name}, which the file does not define.",
        help: "Correct the name, or add it to the top-level key {section}.",
    }

    fn maybe_undefined(what: Words, name: &str) {
        name: "compose/maybe-undefined",
        code: NotChecked,
        severity: Note,
        message: "not checked: the file does not define the {what} {name}, so Compose accepts it \
                  only together with another file.",
        advice: "Add the definition, or pass all files of the project with -f.",
    }

    fn profile_may_be_inactive(name: &str) {
        name: "compose/dependency-in-profile",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether a profile of the service {name} is active. Without one, \
            Compose refuses this dependency.",
        help: "Add required: false, or set COMPOSE_PROFILES.",
    }

    fn dependency_cycle(name: &str) {
        name: "compose/dependency-cycle",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses the dependency cycle that includes {name}.",
        help: "Remove an item of depends_on.",
    }

    fn container_name_repeated(name: &str) {
        name: "compose/container-name-repeated",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses a second container with the name {name}.",
        help: "Give each container its own name, or remove container_name.",
    }

    fn network_mode_conflict() {
        name: "compose/networks-beside-mode",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses network_mode together with networks.",
        help: "Keep only one.",
    }

    fn mount_malformed() {
        name: "compose/mount-malformed",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses this mount, which has too many colons.",
        help: "Write SOURCE:TARGET[:MODE].",
    }

    fn mount_target_relative() {
        name: "compose/mount-target-relative",
        code: ComposeFile,
        severity: Error,
        message: "Docker refuses a mount at a relative path.",
        help: "Write SOURCE:/TARGET.",
    }

    fn restart_unknown() {
        name: "compose/restart-unknown",
        code: ComposeFile,
        severity: Error,
        message: "Docker refuses this restart policy.",
        help: "Write always, unless-stopped, on-failure or \"no\".",
    }

    fn port_malformed() {
        name: "compose/port-malformed",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses this port.",
        help: "Write [[IP:]HOST_PORT:]PORT, with numbers up to 65535.",
    }
}

/// Some versions of Compose may translate `any` and `none`, which are words of `deploy.restart_policy`.
const RESTART_POLICIES: [&str; 7] = [
    "",
    "always",
    "any",
    "no",
    "none",
    "on-failure",
    "unless-stopped",
];

/// What a service can name, and the top-level section that defines it.
pub(super) const SECTIONS: [(&str, &str); 5] = [
    ("volume", "volumes"),
    ("network", "networks"),
    ("config", "configs"),
    ("secret", "secrets"),
    ("service", "services"),
];

/// Names, each with a line that has it.
type Names = BTreeMap<String, Place>;

/// Returns the findings. `is_whole` is true if no other file is likely to define more names.
pub(super) fn check(
    project: &Project,
    is_whole: bool,
    files: &FileCache<'_>,
) -> Vec<ConfigFinding> {
    let mut services: Vec<&Service> = project.services.values().collect();
    services.retain(|service| service.items("profiles").is_empty());
    services.sort_by_key(|service| &service.place);
    let mut found = Vec::new();
    for (what, section) in SECTIONS {
        let mut seen: BTreeSet<String> = project
            .section(section)
            .into_keys()
            .map(Into::into)
            .collect();
        if section == "networks" {
            seen.insert("default".into());
        }
        let names = services.iter().flat_map(|own| used(own, section, files));
        for (name, place) in names.filter(|(name, _)| seen.insert(name.clone())) {
            let problem = if is_whole {
                undefined(Words(what), &name, Words(section))
            } else {
                maybe_undefined(Words(what), &name)
            };
            found.push(ConfigFinding::new(&place, problem));
        }
    }
    let mut containers = BTreeSet::new();
    for service in &services {
        found.extend(repeated_container(service, &mut containers, files));
        found.extend(networks_beside_mode(service, files));
        found.extend(conflicting_memory_limits(service, files));
        found.extend(conflicting_replica_counts(service, files));
        found.extend(dependency_in_profile(service, project, files));
        for place in malformed(service, "ports", is_port, files) {
            found.push(ConfigFinding::new(&place, port_malformed()));
        }
        for place in malformed(service, "volumes", is_mount, files) {
            found.push(ConfigFinding::new(&place, mount_malformed()));
        }
    }
    found.extend(
        services
            .iter()
            .flat_map(|own| refused_by_docker(own, files)),
    );
    found.extend(cycle(&services, files));
    found
}

/// Returns what Compose passes on, and Docker refuses when it creates the container.
fn refused_by_docker(service: &Service, files: &FileCache<'_>) -> Vec<ConfigFinding> {
    let mut found = Vec::new();
    if let Some(restart) = service.last("restart")
        && let Some(policy) = restart.known(files)
        && let Some(name) = policy.split(':').next()
        && !RESTART_POLICIES.contains(&name)
    {
        let problem = restart_unknown();
        found.push(ConfigFinding::new(&restart.yaml.place, problem));
    }
    for item in service.items("volumes") {
        // A path of Windows has colons of its own.
        let is_plain = item.known(files).is_some_and(|text| {
            is_mount(&text) && !text.contains('\\') && text.split(':').all(|part| part.len() != 1)
        });
        let is_relative = |mount: Mount| mount.target.starts_with(char::is_alphanumeric);
        if is_plain && mount(&item, files).is_some_and(is_relative) {
            let problem = mount_target_relative();
            found.push(ConfigFinding::new(&item.yaml.place, problem));
        }
    }
    found
}

/// Returns the entries of a top-level section that a service names.
pub(super) fn used(service: &Service, section: &str, files: &FileCache<'_>) -> Names {
    let named = |item: &ScopedValue, name: Option<String>| Some((name?, item.yaml.place.clone()));
    match section {
        "networks" => service.names(section, files),
        "services" => service.names("depends_on", files),
        "volumes" => {
            // A later mount takes the place of one with the same target.
            let items = service.items(section);
            let mounts = items.iter().filter_map(|item| {
                let Mount { target, volume } = mount(item, files)?;
                Some((target, named(item, volume)))
            });
            mounts
                .collect::<BTreeMap<_, _>>()
                .into_values()
                .flatten()
                .collect()
        }
        _ => {
            let source =
                |item: &ScopedValue| item.get("source").as_ref().unwrap_or(item).known(files);
            let items = service.items(section);
            items
                .iter()
                .filter_map(|item| named(item, source(item)))
                .collect()
        }
    }
}

struct Mount {
    target: String,
    /// The name of the volume, unless a path or nothing is mounted.
    volume: Option<String>,
}

fn mount(item: &ScopedValue, files: &FileCache<'_>) -> Option<Mount> {
    let field = |key| item.get(key)?.known(files);
    if item.yaml.is_map() {
        let is_volume = field("type").is_some_and(|kind| kind == "volume");
        return Some(Mount {
            target: field("target")?,
            volume: field("source").filter(|source| is_volume && !source.is_empty()),
        });
    }
    let short = item.text(files).ok()?;
    let (source, rest) = short.text.split_once(':').unwrap_or(("", &short.text));
    // One letter is a drive of Windows.
    let is_name = source.len() > 1 && !source.starts_with(['.', '/', '~', '\\']);
    Some(Mount {
        target: rest.split(':').next()?.into(),
        volume: short
            .part(source)
            .known()
            .filter(|_| is_name)
            .map(Into::into),
    })
}

/// Returns the fault of a `container_name` that one of `earlier` or a replica has too.
fn repeated_container(
    service: &Service,
    earlier: &mut BTreeSet<String>,
    files: &FileCache<'_>,
) -> Option<ConfigFinding> {
    let written = service.last("container_name")?;
    let name = written.known(files).filter(|name| !name.is_empty())?;
    let replicas = service
        .last("scale")
        .or_else(|| service.last_at(&["deploy", "replicas"]));
    let replicas = replicas.and_then(|number| number.known(files)?.parse::<u32>().ok());
    let is_repeated = !earlier.insert(name.clone()) || replicas > Some(1);
    let found = || ConfigFinding::new(&written.yaml.place, container_name_repeated(&name));
    is_repeated.then(found)
}

/// Compose refuses a dependency on a service that no active profile starts. `--profile` may name one.
fn dependency_in_profile(
    service: &Service,
    project: &Project,
    files: &FileCache<'_>,
) -> Option<ConfigFinding> {
    let scope = &service.definitions.last()?.scope;
    let active = scope
        .variable("COMPOSE_PROFILES", files)
        .unwrap_or_default();
    let is_active = |name: &String| active.text.split(',').any(|on| on == name || on == "*");
    let dependencies = service.dependencies(files);
    let mut needed = service.names("depends_on", files).into_iter();
    let (name, place) = needed.find(|(name, _)| {
        let Some(other) = project.services.get(name) else {
            return false;
        };
        let is_optional = dependencies.get(name).is_some_and(|own| own.is_optional);
        let profiles = other.names("profiles", files);
        !is_optional && !profiles.is_empty() && !profiles.keys().any(is_active)
    })?;
    Some(ConfigFinding::new(&place, profile_may_be_inactive(&name)))
}

/// Compose compares the two as soon as `limits` exists, and takes a missing `memory` there for 0.
fn conflicting_memory_limits(service: &Service, files: &FileCache<'_>) -> Option<ConfigFinding> {
    let size = |value: &ScopedValue| bytes(&value.known(files)?);
    let short_form = service.last("mem_limit")?;
    let limit = size(&short_form).filter(|limit| *limit > 0)?;
    service.last_at(&["deploy", "resources", "limits"])?;
    let other = service
        .last_at(&MEMORY_LIMIT)
        .as_ref()
        .map_or(Some(0), size)?;
    let problem = values_conflict(Words("mem_limit"), Words("deploy.resources.limits.memory"));
    (limit != other).then(|| ConfigFinding::new(&short_form.yaml.place, problem))
}

fn conflicting_replica_counts(service: &Service, files: &FileCache<'_>) -> Option<ConfigFinding> {
    let count = |value: &ScopedValue| value.known(files)?.parse::<u32>().ok();
    let scale = service.last("scale")?;
    let replicas = service.last_at(&["deploy", "replicas"])?;
    let problem = values_conflict(Words("scale"), Words("deploy.replicas"));
    (count(&scale)? != count(&replicas)?).then(|| ConfigFinding::new(&scale.yaml.place, problem))
}

fn networks_beside_mode(service: &Service, files: &FileCache<'_>) -> Option<ConfigFinding> {
    let mode = service.last("network_mode")?;
    let has_both = !mode.known(files)?.is_empty() && !service.names("networks", files).is_empty();
    has_both.then(|| ConfigFinding::new(&mode.yaml.place, network_mode_conflict()))
}

/// Returns the lines of the items of a list that are known, and do not have the short form.
fn malformed(
    service: &Service,
    key: &str,
    has_form: fn(&str) -> bool,
    files: &FileCache<'_>,
) -> Vec<Place> {
    let mut items = service.items(key);
    items.retain(|item| item.known(files).is_some_and(|text| !has_form(&text)));
    items.into_iter().map(|item| item.yaml.place).collect()
}

/// Returns whether a text may be `[SOURCE:]TARGET[:MODE]`. One letter may be a drive of Windows.
fn is_mount(text: &str) -> bool {
    let parts = text.split(':').filter(|part| part.chars().count() != 1);
    parts.count() <= 3
}

/// Returns whether a text may be `[[IP:]HOST_PORTS:]PORTS[/PROTOCOL]`.
fn is_port(text: &str) -> bool {
    let is_range = |range: &str| range.split('-').all(|port| port.parse::<u16>().is_ok());
    let is_address = |address: &str| {
        address.is_empty() || address.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
    };
    let mut fields = text.rsplitn(3, ':');
    let ports = fields.next().and_then(|ports| ports.split('/').next());
    ports.is_some_and(is_range)
        && fields
            .next()
            .is_none_or(|host| host.is_empty() || is_range(host))
        && fields.next().is_none_or(is_address)
}

/// Returns the fault of one service that waits for itself, through `depends_on`.
fn cycle(services: &[&Service], files: &FileCache<'_>) -> Option<ConfigFinding> {
    let needs = services
        .iter()
        .map(|own| (own.name.as_str(), own.names("depends_on", files)));
    let needs: BTreeMap<&str, Names> = needs.collect();
    // A service is false while it is on the path, and true once all that it needs is looked at.
    let mut is_done = BTreeMap::<&str, bool>::new();
    for (first, own) in &needs {
        let mut path = Vec::from([(*first, own.iter())]);
        is_done.entry(first).or_insert(false);
        while let Some((last, rest)) = path.last_mut() {
            let Some((name, place)) = rest.next() else {
                is_done.insert(last, true);
                path.pop();
                continue;
            };
            match (is_done.get(name.as_str()), needs.get(name.as_str())) {
                (Some(false), _) => {
                    return Some(ConfigFinding::new(place, dependency_cycle(name)));
                }
                (None, Some(own)) => {
                    is_done.insert(name, false);
                    path.push((name, own.iter()));
                }
                _ => {}
            }
        }
    }
    None
}
