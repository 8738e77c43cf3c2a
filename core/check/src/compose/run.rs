//! The entry point for checking a Compose project.
//!
//! It merges the files, validates them as Compose would, reads each service, and then applies the
//! cross-node rules.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_config::properties::dialect::Dialect;
use krabka_format_config::properties::providers::Sources;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::clients::Clients;
use super::dockerfile::Builders;
use super::format_services::FormatServices;
use super::health::{self, HealthDependents};
use super::networks::Networks;
use super::outline::Outline;
use super::pipelines::{self, Job};
use super::project::{Layer, Project, Selection};
use super::service::{ScopedValue, Service};
use super::service_container::{self, ProjectContext};
use super::volume_names::VolumeNames;
use super::{consistency, host_ports, mounts, published, schema_validation, voter_ports};
use crate::cluster::Cluster;
use crate::cluster::outside::OutsideNames;
use crate::container::file::File;
use crate::container::files::{FileCache, split_path};
use crate::container::limits::replicas_not_known;
use crate::deployment::cross_node::{Deployment, NodeCandidate, display_name, into_result};
use crate::deployment::format::{self, FormatContainer};
use crate::deployment::member::Member;
use crate::deployment::network::{HOST_MACHINE, Placement};
use crate::deployment::probes;
use crate::format_command::Formatter;
use crate::report::result::Checked;

declare_rules! {
    fn override_file() {
        name: "compose/override-file",
        code: NotChecked,
        check: Note,
        message: "not checked: an override file is incomplete on its own.",
        help: "Check its base file.",
    }

    fn no_node_in_file() {
        name: "compose/no-node",
        code: NotChecked,
        check: Note,
        message: "not checked: the file has no service that runs a node with a known Kafka image.",
        advice: "Pass the compose file that defines the Kafka service.",
    }
}

/// The options for checking a Compose project.
#[derive(Clone, Copy)]
pub(crate) struct ComposeOptions<'a> {
    /// The Kafka version to assume for an image without a version tag.
    pub(crate) dialect: Dialect,
    pub(crate) outside: &'a OutsideNames,
    pub(crate) formatter: &'a dyn Formatter,
    /// False if there is no other file to combine a project with.
    pub(crate) needs_outline: bool,
    /// True if a file in a parent directory defines the names that the project lacks.
    pub(crate) may_be_overlay: bool,
}

pub(crate) struct ComposeResult {
    pub(crate) checked: Checked,
    pub(crate) outline: Outline,
    pub(crate) mounts_of_unchecked: Vec<String>,
}

/// Checks the project that results from merging `layers` in order.
pub(crate) fn check_compose(
    layers: &[Layer<'_>],
    selection: &Selection,
    options: ComposeOptions<'_>,
    sources: &dyn Sources,
) -> ComposeResult {
    let mut outline = Outline::default();
    let files = &mut FileCache::new(sources);
    let checked =
        check_project(layers, selection, options, files, &mut outline).unwrap_or_else(|finding| {
            let mut cluster = Cluster::default();
            cluster.add_finding(&finding);
            into_result(cluster)
        });
    ComposeResult {
        checked,
        outline,
        mounts_of_unchecked: core::mem::take(&mut files.mounts_of_unchecked),
    }
}

/// Sets `outline` if the files can be merged, even if Compose refuses the result.
fn check_project(
    layers: &[Layer<'_>],
    selection: &Selection,
    options: ComposeOptions<'_>,
    files: &mut FileCache<'_>,
    outline: &mut Outline,
) -> Result<Checked, Diagnostic> {
    let [base, overlays @ ..] = layers else {
        return Ok(Checked::with(0, Vec::new()));
    };
    let name = split_path(&base.path).1;
    let file = base.file(files)?;
    let documents = files.documents(&file)?;
    if let Some(jobs) = documents
        .first()
        .and_then(|first| pipelines::jobs(first, name))
    {
        return check_jobs(&jobs, &file, options, files);
    }
    let mut project = Project::load(&file, overlays, selection, files)?;
    project.has_all_files &= !options.may_be_overlay;
    let reader = validate(&project, name, files)
        .and_then(|validation| read_services(&project, &validation, options, files));
    if options.needs_outline {
        let none = BTreeSet::new();
        *outline = Outline::new(
            &project,
            reader.as_ref().map_or(&none, |reader| &reader.nodes),
            files,
        );
    }
    let mut reader = reader?;
    // A pre-commit hook passes a changed override file without its base.
    if matches!(selection, Selection::Named) && overlays.is_empty() && name.contains(".override.") {
        return Err(override_file().at(&file.whole()).without_node());
    }
    if reader.nodes.is_empty() {
        reader.deployment.add_unread(&no_node(&file));
    }
    Ok(reader.check(files))
}

/// Checks each job of a pipeline by itself.
fn check_jobs(
    jobs: &[Job],
    file: &File,
    options: ComposeOptions<'_>,
    files: &mut FileCache<'_>,
) -> Result<Checked, Diagnostic> {
    let mut results = Vec::new();
    for job in jobs {
        let project = Project::from_document(&job.document, split_path(&file.path).0);
        let mut reader = read_services(&project, &[], options, files)?;
        for (_, not_checked) in job
            .not_checked_notes
            .iter()
            .filter(|(name, _)| reader.nodes.contains(name))
        {
            reader.deployment.cluster.add_finding(not_checked);
        }
        if !reader.nodes.is_empty() {
            results.push(reader.check(files));
        }
    }
    if results.is_empty() {
        return Err(no_node(file));
    }
    Ok(Checked::joined(results))
}

fn no_node(file: &File) -> Diagnostic {
    no_node_in_file().at(&file.whole()).without_node()
}

/// Reads and checks each service. `validation` has the findings of [`validate`].
fn read_services<'a>(
    project: &'a Project,
    validation: &[Diagnostic],
    options: ComposeOptions<'a>,
    files: &mut FileCache<'_>,
) -> Result<ServiceReader<'a>, Diagnostic> {
    let mut services: Vec<&Service> = project.services.values().collect();
    services.sort_by_key(|service| (files.position(&service.place), &service.place));
    let volumes = project.section("volumes");
    let mut reader = ServiceReader {
        dialect: options.dialect,
        formatter: options.formatter,
        fragments: fragments(project, files),
        builders: Builders::new(&services, files),
        waiting: HealthDependents::collect(&services, files),
        unshared_volumes: if project.section("jobs").is_empty() {
            mounts::unshared_volumes(&services, &volumes, files)
        } else {
            BTreeSet::new()
        },
        volumes,
        volume_names: (options.formatter.compares_versions())
            .then(|| VolumeNames::read(project, files)),
        networks: Networks::default(),
        deployment: Deployment::default(),
        nodes: BTreeSet::new(),
        services: Vec::new(),
    };
    let mut notes = project.notes.iter().chain(validation);
    // Another file may add services and networks.
    let is_partial = !reader.fragments.is_empty() || notes.any(|finding| !finding.is_fatal());
    reader.networks.may_have_unknown_names = project.has_external_network || is_partial;
    let mut definitions = project.section("networks").into_values().flatten();
    let has_other_driver = |network: ScopedValue| {
        let driver = network.get("driver").map(|driver| driver.known(files));
        driver.is_some_and(|name| name.as_deref() != Some("bridge"))
    };
    reader.networks.may_reach_containers_directly =
        reader.networks.may_have_unknown_names || definitions.any(has_other_driver);
    reader.networks.outside = options.outside.clone();
    for note in &project.notes {
        reader.deployment.add_unread(note);
    }
    for finding in validation {
        reader.deployment.cluster.add_finding(finding);
    }
    let mut formats =
        FormatServices::read(&services, options.formatter, files, &mut reader.deployment);
    for service in &services {
        if formats.add_krabka(
            service,
            reader.volume_names.as_ref(),
            files,
            &mut reader.deployment,
        ) {
            reader.nodes.insert(service.name.clone());
        }
        reader.add(service, &mut formats, files);
        // An exhausted budget fails the whole project, whichever service exhausted it.
        files.budget.charge(0, &service.place)?;
    }
    formats.finish(files, &mut reader.deployment);
    let is_node = |service: &Service| reader.nodes.contains(&service.name);
    for finding in host_ports::collisions(&services, &is_node, files) {
        reader.deployment.cluster.add_finding(&finding);
    }
    reader.services = services;
    Ok(reader)
}

/// Applies the rules about the ports and the health checks of a cluster's nodes.
fn check_ports_and_health(
    members: &[Member],
    services: &[&Service],
    clients: &Clients<'_>,
    waiting: &HealthDependents<'_>,
    networks: &Networks,
    files: &FileCache<'_>,
) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    for member in members {
        if member.config().listeners.knows_broker_endpoints() {
            let host_finding = published::check(member, members, networks, files);
            let both = host_finding
                .into_iter()
                .chain(clients.check(member, networks));
            findings.extend(both.min_by_key(|finding| !finding.is_fatal()));
        }
        findings.extend(voter_ports::check(member, members, networks));
        if let Some(service) = services.get(member.placement.index) {
            findings.extend(health::check(service, member, waiting, networks, files));
        }
    }
    findings
}

/// Validates a project as Compose does. A schema error is fatal, and other findings are returned.
fn validate(
    project: &Project,
    name: &str,
    files: &FileCache<'_>,
) -> Result<Vec<Diagnostic>, Diagnostic> {
    // Other YAML, such as the values of a chart, may have the key `services` too.
    if !schema_validation::is_about_kafka(project, files) {
        return Ok(Vec::new());
    }
    let is_partial = name.contains(".override.")
        || !project.notes.is_empty()
        || !project.services.values().all(Service::can_run);
    let mut findings = schema_validation::check(project, is_partial)?;
    if !is_partial {
        // A file without a default name is often one of several that are passed with `-f`.
        let mut services = project.services.values();
        let is_complete =
            project.has_all_files && services.all(|service| service.unread_definition.is_none());
        findings.append(&mut consistency::check(project, is_complete, files));
    }
    Ok(findings)
}

/// Returns the positions of the *fragments*: files that need a base file, because they introduce a
/// service without an image.
///
/// If the project is known to have all its files, such a service marks every file that introduces a
/// service. In a guessed combination of files, it marks only its own.
fn fragments(project: &Project, files: &FileCache<'_>) -> BTreeSet<Option<usize>> {
    let services = project.services.values();
    // Compose does not validate a service whose profile is off.
    let is_invalid = |service: &Service| !service.can_run() && service.items("profiles").is_empty();
    let is_refused = project.has_all_files && services.clone().any(is_invalid);
    let incomplete = services.filter(|service| is_refused || !service.can_run());
    incomplete
        .map(|service| files.position(&service.place))
        .collect()
}

/// The services that have been read so far.
struct ServiceReader<'a> {
    /// The Kafka version to assume for an image without a version tag.
    dialect: Dialect,
    formatter: &'a dyn Formatter,
    /// The positions of the files that are valid only together with another.
    fragments: BTreeSet<Option<usize>>,
    waiting: HealthDependents<'a>,
    builders: Builders<'a>,
    volumes: BTreeMap<&'a str, Vec<ScopedValue>>,
    unshared_volumes: BTreeSet<String>,
    /// Set if the check compares versions.
    volume_names: Option<VolumeNames>,
    services: Vec<&'a Service>,
    networks: Networks,
    deployment: Deployment,
    /// The services that run a node, or may do so.
    nodes: BTreeSet<String>,
}

impl ServiceReader<'_> {
    fn check(mut self, files: &mut FileCache<'_>) -> Checked {
        let clients = Clients::collect(&self.services, &self.nodes, &self.networks, files);
        self.networks.client_ports = clients.used_ports();
        let services = &self.services;
        let networks = &self.networks;
        let rules = |members: &[Member]| {
            check_ports_and_health(members, services, &clients, &self.waiting, networks, files)
        };
        self.deployment.check(networks, &rules)
    }

    fn add(
        &mut self,
        service: &Service,
        formats: &mut FormatServices<'_>,
        files: &mut FileCache<'_>,
    ) {
        let index = self.networks.add(service, files);
        let Some(network) = self.networks.service(index) else {
            return;
        };
        // All replicas of a service are identical, so two reveal every conflict.
        for replica in 0..network.replicas.unwrap_or(1).min(2) {
            let machine = if replica == 0 || &*network.machine == HOST_MACHINE {
                network.machine.clone()
            } else {
                format!("{}#{replica}", network.machine).into()
            };
            let project = ProjectContext {
                host: &network.host,
                is_fragment: self.fragments.contains(&files.position(&service.place)),
                is_awaited: self.waiting.is_awaited(service),
                volumes: &self.volumes,
                builders: &self.builders,
                unshared_volumes: &self.unshared_volumes,
            };
            let spec = service_container::read_container(service, &project, files);
            let auxiliary_ports = spec
                .as_ref()
                .ok()
                .and_then(|spec| probes::auxiliary_ports(spec.as_ref()?));
            let user = spec
                .as_ref()
                .ok()
                .and_then(|spec| format::node_uid(spec.as_ref()?));
            let reviewed = spec.and_then(|spec| match spec {
                Some(spec) => spec.check(&machine, self.dialect, self.formatter, files),
                None => Ok(None),
            });
            let Some(mut reviewed) = reviewed.transpose() else {
                return;
            };
            if reviewed.is_err() {
                let paths = mounts::host_paths(service, files);
                files.mounts_of_unchecked.extend(paths);
            }
            if network.replicas.is_none() {
                let not_checked = replicas_not_known().at(&service.place);
                self.deployment
                    .add_unread(&not_checked.in_service(Some(&display_name(&service.name))));
            }
            let format = formats.awaited_by(service, files);
            if let (Some(format), Ok(reviewed)) = (format, &mut reviewed) {
                for finding in format.check_against_kafka(reviewed, user) {
                    self.deployment.cluster.add_finding(&finding);
                }
            }
            let deployed = self.volume_names.as_ref().zip(reviewed.as_ref().ok());
            let deployed = deployed.and_then(|(names, reviewed)| {
                names.with_host(service, user, files, |host| host.kafka(reviewed, format))
            });
            self.nodes.insert(service.name.clone());
            self.deployment.add(NodeCandidate {
                name: display_name(&service.name),
                workload: service.name.as_str().into(),
                placement: Placement {
                    index,
                    replica,
                    machine,
                    profiles: network.profiles.clone(),
                    has_all_replicas: network.replicas == Some(1),
                },
                reviewed,
                initial_voters: format.map(FormatContainer::initial_voters),
                auxiliary_ports,
                deployed,
            });
        }
    }
}
