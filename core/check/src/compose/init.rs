//! This program as a service that a node waits for.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::dockerfile::Built;
use super::service::Service;
use super::variables::Environment;
use super::{fields, mounts, recognition, runtime};
use crate::container::files::FileCache;
use crate::container::mounts::Mounts;
use crate::deployment::format::{
    self, Build, Format, Formatter, OWN_USER, Process, image_name, runtime_unknown,
    unrecognised_run,
};
use crate::deployment::judge::{Deployment, shown_name};
use crate::deployment::krabka;
use crate::rule::declare_rules;

declare_rules! {
    fn not_awaited(name: &str) {
        name: "formatter/not-awaited",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether formatting finishes before a node starts.",
        help: "Add {name} to the node's depends_on, with condition: \
               service_completed_successfully.",
    }

    fn restarted() {
        name: "formatter/restarted",
        code: NotChecked,
        severity: Note,
        message: "not checked: this format service, which Docker restarts whenever it exits.",
        help: "Remove its restart policy.",
    }

    fn krabka_names() {
        name: "formatter/krabka-names",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the hosts of the initial controllers resolve to the \
                  krabka brokers.",
        advice: "Verify that each host in --initial-controllers resolves to its broker.",
    }
}

/// The services that format, by their names.
#[derive(Default)]
pub(super) struct Formats<'a> {
    by_service: BTreeMap<&'a str, (&'a Service, Format)>,
    /// Those after which a node starts.
    used: BTreeSet<&'a str>,
}

fn has_image(service: &Service, files: &FileCache<'_>, is_meant: fn(&str) -> bool) -> bool {
    let image = service
        .last("image")
        .and_then(|image| image.text(files).ok());
    image.is_some_and(|image| is_meant(image_name(&image.text)))
}

/// Reads the container of a service, and adds what is left over of its fields to `found`.
fn process(
    service: &Service,
    of_image: Option<u32>,
    files: &FileCache<'_>,
    found: &mut Vec<ConfigFinding>,
) -> Result<Process, ConfigFinding> {
    let command = recognition::command(service, &Built::default(), files)?;
    let mut mounts = Mounts::default();
    mounts::add_all(service, files, &mut mounts, found)?;
    found.extend(fields::gaps(service, &[]));
    let security = runtime::of(service, false, files, found).security;
    Ok(Process {
        words: (command.arguments.into_iter().map(|argument| argument.value)).collect(),
        names_program: service.last("entrypoint").is_some(),
        place: command.place,
        mounts,
        user: format::user(&security, of_image),
    })
}

fn add_all(found: Vec<ConfigFinding>, service: &Service, deployment: &mut Deployment) {
    let name = shown_name(&service.name);
    for found in found {
        deployment.cluster.add_found(&found.in_service(Some(&name)));
    }
}

/// Returns `None` for `doctor`.
fn read(
    service: &Service,
    formatter: Option<&dyn Formatter>,
    files: &FileCache<'_>,
    found: &mut Vec<ConfigFinding>,
) -> Result<Option<Format>, ConfigFinding> {
    let process = process(service, Some(OWN_USER), files, found)?;
    let at = |problem| ConfigFinding::new(&service.place, problem);
    if !has_image(service, files, |name| {
        Build::of(name) == Some(Build::Native)
    }) {
        found.push(at(runtime_unknown()));
    }
    if let Some(problem) = Build::Native.lacks(&process) {
        return Err(at(problem));
    }
    let restart = service
        .last("restart")
        .and_then(|policy| policy.known(files));
    if matches!(restart.as_deref(), Some("always" | "unless-stopped")) {
        found.push(at(restarted()));
    }
    let formatter = formatter.ok_or_else(|| at(unrecognised_run()))?;
    let format = Format::of(process, &shown_name(&service.name), formatter)?;
    found.extend(format.iter().flat_map(Format::judge));
    Ok(format)
}

impl<'a> Formats<'a> {
    pub(super) fn read(
        services: &[&'a Service],
        formatter: Option<&dyn Formatter>,
        files: &FileCache<'_>,
        deployment: &mut Deployment,
    ) -> Self {
        let mut formats = Self::default();
        for service in services {
            if !has_image(service, files, |name| Build::of(name).is_some()) {
                continue;
            }
            let mut found = Vec::new();
            match read(service, formatter, files, &mut found) {
                Ok(Some(format)) => {
                    formats.by_service.insert(&service.name, (service, format));
                }
                Ok(None) => {}
                Err(refused) => found.push(refused),
            }
            add_all(found, service, deployment);
        }
        formats
    }

    /// Returns the format that has ended before a node starts.
    pub(super) fn before(&mut self, node: &Service, files: &FileCache<'_>) -> Option<&Format> {
        if self.by_service.is_empty() {
            return None;
        }
        let mut dependencies = node.dependencies(files).into_iter();
        let (name, (_, format)) = dependencies.find_map(|(name, dependency)| {
            let condition = dependency.condition.as_deref();
            let format = self.by_service.get_key_value(name.as_str());
            format.filter(|_| condition == Some("service_completed_successfully"))
        })?;
        self.used.insert(name);
        Some(format)
    }

    /// Judges a broker of krabka that starts after a format. Returns whether the service is one.
    pub(super) fn add_krabka(
        &mut self,
        service: &Service,
        files: &mut FileCache<'_>,
        deployment: &mut Deployment,
    ) -> bool {
        if self.by_service.is_empty() || !has_image(service, files, krabka::is_krabka) {
            return false;
        }
        let Some(format) = self.before(service, files) else {
            return false;
        };
        let mut found = Vec::new();
        let broker = process(service, None, files, &mut found);
        match broker.and_then(|broker| Ok((broker, Environment::of(service, files)?))) {
            Ok((broker, environment)) => {
                found.extend(krabka::judge(format, &broker, &environment.variables));
                found.extend(environment.unread);
                if format.first_voters().voters.len() > 1 {
                    found.extend(format.findings([krabka_names()]));
                }
                deployment.cluster.count_node();
            }
            Err(refused) => found.push(refused),
        }
        add_all(found, service, deployment);
        true
    }

    /// Adds the gap of each format that no node waits for, and compares those of each cluster.
    pub(super) fn finish(self, files: &FileCache<'_>, deployment: &mut Deployment) {
        let mut clusters = BTreeMap::<_, Vec<Format>>::new();
        for (name, (service, format)) in self.by_service {
            if !self.used.contains(name) {
                let gap = ConfigFinding::new(&service.place, not_awaited(name));
                add_all(Vec::from([gap]), service, deployment);
            }
            let id = format
                .request()
                .cluster_id()
                .map(|given| given.id.to_string());
            let profiles: Vec<_> = service.names("profiles", files).into_keys().collect();
            clusters.entry((id, profiles)).or_default().push(format);
        }
        for formats in clusters.into_values() {
            for found in format::compare(formats.into_iter(), false) {
                deployment.cluster.add_found(&found);
            }
        }
    }
}
