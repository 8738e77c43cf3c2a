//! Reports the errors that Compose finds after merging all files: undefined names, conflicting
//! values, malformed ports and mounts, and dependency cycles.
//!
//! Compose validates only the services that start, so services with a profile are skipped.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;

use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::project::Project;
use super::runtime::{MEMORY_LIMIT, parse_size};
use super::service::{ScopedValue, Service};
use crate::container::files::FileCache;

declare_rules! {
    fn values_conflict(key: StaticText, other: StaticText) {
        name: "compose/values-conflict",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses {key} unless {other} has the same value.",
        help: "Keep only {other}.",
    }

    fn undefined(what: StaticText, name: &str, section: StaticText) {
        name: "compose/undefined",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses the {what} {name}, which the file does not define.",
        help: "Correct the name, or add it to the top-level key {section}.",
    }

    fn maybe_undefined(what: StaticText, name: &str) {
        name: "compose/maybe-undefined",
        code: NotChecked,
        check: Note,
        message: "not checked: the file does not define the {what} {name}, so Compose accepts it \
                  only together with another file.",
        advice: "Add the definition, or pass all files of the project with -f.",
    }

    fn profile_may_be_inactive(name: &str) {
        name: "compose/dependency-in-profile",
        code: NotChecked,
        check: Note,
        message: "not checked: whether a profile of the service {name} is active. Without one, \
            Compose refuses this dependency.",
        help: "Add required: false, or set COMPOSE_PROFILES.",
    }

    fn dependency_cycle(name: &str) {
        name: "compose/dependency-cycle",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses the dependency cycle that includes {name}.",
        help: "Remove an item of depends_on.",
    }

    fn container_name_repeated(name: &str) {
        name: "compose/container-name-repeated",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses a second container with the name {name}.",
        help: "Give each container its own name, or remove container_name.",
    }

    fn network_mode_conflict() {
        name: "compose/networks-beside-mode",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses network_mode together with networks.",
        help: "Keep only one.",
    }

    fn mount_malformed() {
        name: "compose/mount-malformed",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses this mount, which has too many colons.",
        help: "Write SOURCE:TARGET[:MODE].",
    }

    fn mount_target_relative() {
        name: "compose/mount-target-relative",
        code: ComposeFile,
        check: Error,
        message: "Docker refuses a mount at a relative path.",
        help: "Write SOURCE:/TARGET.",
    }

    fn restart_unknown() {
        name: "compose/restart-unknown",
        code: ComposeFile,
        check: Error,
        message: "Docker refuses this restart policy.",
        help: "Write always, unless-stopped, on-failure or \"no\".",
    }

    fn port_malformed() {
        name: "compose/port-malformed",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses this port.",
        help: "Write [[IP:]HOST_PORT:]PORT, with numbers up to 65535.",
    }
}

/// Includes `any` and `none` from `deploy.restart_policy`, which some Compose versions may
/// translate.
const RESTART_POLICIES: [&str; 7] = [
    "",
    "always",
    "any",
    "no",
    "none",
    "on-failure",
    "unless-stopped",
];

/// Each kind of object that a service can refer to, and the top-level section that defines it.
pub(super) const SECTIONS: [(&str, &str); 5] = [
    ("volume", "volumes"),
    ("network", "networks"),
    ("config", "configs"),
    ("secret", "secrets"),
    ("service", "services"),
];

/// Names, each with a line that refers to it.
type Names = BTreeMap<String, Place>;

/// Checks a project. `is_complete` is true if no other file is likely to define more names.
pub(super) fn check(
    project: &Project,
    is_complete: bool,
    files: &FileCache<'_>,
) -> Vec<Diagnostic> {
    let mut services: Vec<&Service> = project.services.values().collect();
    services.retain(|service| service.items("profiles").is_empty());
    services.sort_by_key(|service| &service.place);
    let mut findings = Vec::new();
    for (what, section) in SECTIONS {
        let mut seen: BTreeSet<String> = project
            .section(section)
            .into_keys()
            .map(Into::into)
            .collect();
        if section == "networks" {
            seen.insert("default".into());
        }
        let names = services
            .iter()
            .flat_map(|service| referenced_names(service, section, files));
        for (name, place) in names.filter(|(name, _)| seen.insert(name.clone())) {
            let problem = if is_complete {
                undefined(StaticText(what), &name, StaticText(section))
            } else {
                maybe_undefined(StaticText(what), &name)
            };
            findings.push(problem.at(&place));
        }
    }
    let mut containers = BTreeSet::new();
    for service in &services {
        findings.extend(check_container_name(service, &mut containers, files));
        findings.extend(check_network_mode(service, files));
        findings.extend(conflicting_memory_limits(service, files));
        findings.extend(conflicting_replica_counts(service, files));
        findings.extend(dependency_in_profile(service, project, files));
        for place in malformed_items(service, "ports", is_port, files) {
            findings.push(port_malformed().at(&place));
        }
        for place in malformed_items(service, "volumes", is_mount, files) {
            findings.push(mount_malformed().at(&place));
        }
    }
    findings.extend(
        services
            .iter()
            .flat_map(|service| refused_by_docker(service, files)),
    );
    findings.extend(find_cycle(&services, files));
    findings
}

/// Reports the values that Compose accepts, but that Docker rejects when it creates the container.
fn refused_by_docker(service: &Service, files: &FileCache<'_>) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    if let Some(restart) = service.last("restart")
        && let Some(policy) = restart.known(files)
        && let Some(name) = policy.split(':').next()
        && !RESTART_POLICIES.contains(&name)
    {
        let problem = restart_unknown();
        findings.push(problem.at(&restart.yaml.place));
    }
    for item in service.items("volumes") {
        // Skip Windows paths, whose drive letters add colons.
        let is_plain = item.known(files).is_some_and(|text| {
            is_mount(&text) && !text.contains('\\') && text.split(':').all(|part| part.len() != 1)
        });
        let is_relative = |mount: VolumeMount| mount.target.starts_with(char::is_alphanumeric);
        if is_plain && parse_mount(&item, files).is_some_and(is_relative) {
            let problem = mount_target_relative();
            findings.push(problem.at(&item.yaml.place));
        }
    }
    findings
}

/// Returns the entries of a top-level section that a service names.
pub(super) fn referenced_names(service: &Service, section: &str, files: &FileCache<'_>) -> Names {
    let named = |item: &ScopedValue, name: Option<String>| Some((name?, item.yaml.place.clone()));
    match section {
        "networks" => service.names(section, files),
        "services" => service.names("depends_on", files),
        "volumes" => {
            // A later mount takes the place of one with the same target.
            let items = service.items(section);
            let mounts = items.iter().filter_map(|item| {
                let VolumeMount { target, volume } = parse_mount(item, files)?;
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

struct VolumeMount {
    target: String,
    /// The name of the volume, unless a path or nothing is mounted.
    volume: Option<String>,
}

fn parse_mount(item: &ScopedValue, files: &FileCache<'_>) -> Option<VolumeMount> {
    let field = |key| item.get(key)?.known(files);
    if item.yaml.is_map() {
        let is_volume = field("type").is_some_and(|kind| kind == "volume");
        return Some(VolumeMount {
            target: field("target")?,
            volume: field("source").filter(|source| is_volume && !source.is_empty()),
        });
    }
    let short = item.text(files).ok()?;
    let (source, rest) = short.text.split_once(':').unwrap_or(("", &short.text));
    // A single letter is a Windows drive.
    let is_name = source.len() > 1 && !source.starts_with(['.', '/', '~', '\\']);
    Some(VolumeMount {
        target: rest.split(':').next()?.into(),
        volume: short
            .derive(source)
            .known()
            .filter(|_| is_name)
            .map(Into::into),
    })
}

/// Reports a `container_name` that is already in `earlier`, or that several replicas would share.
fn check_container_name(
    service: &Service,
    earlier: &mut BTreeSet<String>,
    files: &FileCache<'_>,
) -> Option<Diagnostic> {
    let written = service.last("container_name")?;
    let name = written.known(files).filter(|name| !name.is_empty())?;
    let replicas = service
        .last("scale")
        .or_else(|| service.last_at(&["deploy", "replicas"]));
    let replicas = replicas.and_then(|number| number.known(files)?.parse::<u32>().ok());
    let is_repeated = !earlier.insert(name.clone()) || replicas > Some(1);
    let found = || container_name_repeated(&name).at(&written.yaml.place);
    is_repeated.then(found)
}

/// Reports a required dependency that no active profile starts. This is only a note, because
/// `--profile` may activate one.
fn dependency_in_profile(
    service: &Service,
    project: &Project,
    files: &FileCache<'_>,
) -> Option<Diagnostic> {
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
    Some(profile_may_be_inactive(&name).at(&place))
}

/// Compose compares `mem_limit` with `deploy.resources.limits` whenever both exist, and treats a
/// missing `memory` as 0.
fn conflicting_memory_limits(service: &Service, files: &FileCache<'_>) -> Option<Diagnostic> {
    let size = |value: &ScopedValue| parse_size(&value.known(files)?);
    let short_form = service.last("mem_limit")?;
    let limit = size(&short_form).filter(|limit| *limit > 0)?;
    service.last_at(&["deploy", "resources", "limits"])?;
    let other = service
        .last_at(&MEMORY_LIMIT)
        .as_ref()
        .map_or(Some(0), size)?;
    let problem = values_conflict(
        StaticText("mem_limit"),
        StaticText("deploy.resources.limits.memory"),
    );
    (limit != other).then(|| problem.at(&short_form.yaml.place))
}

fn conflicting_replica_counts(service: &Service, files: &FileCache<'_>) -> Option<Diagnostic> {
    let count = |value: &ScopedValue| value.known(files)?.parse::<u32>().ok();
    let scale = service.last("scale")?;
    let replicas = service.last_at(&["deploy", "replicas"])?;
    let problem = values_conflict(StaticText("scale"), StaticText("deploy.replicas"));
    (count(&scale)? != count(&replicas)?).then(|| problem.at(&scale.yaml.place))
}

fn check_network_mode(service: &Service, files: &FileCache<'_>) -> Option<Diagnostic> {
    let mode = service.last("network_mode")?;
    let has_both = !mode.known(files)?.is_empty() && !service.names("networks", files).is_empty();
    has_both.then(|| network_mode_conflict().at(&mode.yaml.place))
}

/// Returns the lines of the known string items under `key` that fail `is_valid`.
fn malformed_items(
    service: &Service,
    key: &str,
    is_valid: fn(&str) -> bool,
    files: &FileCache<'_>,
) -> Vec<Place> {
    let mut items = service.items(key);
    items.retain(|item| item.known(files).is_some_and(|text| !is_valid(&text)));
    items.into_iter().map(|item| item.yaml.place).collect()
}

/// Returns whether a text may be `[SOURCE:]TARGET[:MODE]`. A single letter may be a Windows drive.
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

/// Finds the first cycle in `depends_on`, by depth-first search.
fn find_cycle(services: &[&Service], files: &FileCache<'_>) -> Option<Diagnostic> {
    let dependencies = services
        .iter()
        .map(|service| (service.name.as_str(), service.names("depends_on", files)));
    let dependencies: BTreeMap<&str, Names> = dependencies.collect();
    // False while a service is on the current path, and true once its dependencies are visited.
    let mut is_done = BTreeMap::<&str, bool>::new();
    for (first, edges) in &dependencies {
        let mut path = Vec::from([(*first, edges.iter())]);
        is_done.entry(first).or_insert(false);
        while let Some((last, rest)) = path.last_mut() {
            let Some((name, place)) = rest.next() else {
                is_done.insert(last, true);
                path.pop();
                continue;
            };
            match (is_done.get(name.as_str()), dependencies.get(name.as_str())) {
                (Some(false), _) => {
                    return Some(dependency_cycle(name).at(place));
                }
                (None, Some(edges)) => {
                    is_done.insert(name, false);
                    path.push((name, edges.iter()));
                }
                _ => {}
            }
        }
    }
    None
}
