//! The check of one compose file, from its bytes to the findings.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use super::clients::Clients;
use super::health::{self, Waiting};
use super::init::Formats;
use super::outline::Outline;
use super::pipelines::{self, Job};
use super::placement::Networks;
use super::project::{Layer, Project, Selection};
use super::recognition::{self, InProject};
use super::service::{ScopedValue, Service};
use super::{consistency, host_ports, mounts, published, structure};
use crate::cluster::Cluster;
use crate::cluster::outside::OutsideNames;
use crate::container::file::File;
use crate::container::files::{FileCache, split_path};
use crate::container::limits::replicas_not_known;
use crate::deployment::format::{self, Format, Formatter};
use crate::deployment::judge::{Deployment, NodeCandidate, finish, shown_name};
use crate::deployment::member::Member;
use crate::deployment::network::{HOST_MACHINE, Placement};
use crate::deployment::probes;
use crate::properties::dialect::Dialect;
use crate::properties::providers::Sources;
use crate::report::result::Checked;
use crate::rule::declare_rules;

declare_rules! {
    fn override_file() {
        name: "compose/override-file",
        code: NotChecked,
        severity: Note,
        message: "not checked: an override file is incomplete on its own.",
        help: "Check its base file.",
    }

    fn no_node_in_file() {
        name: "compose/no-node",
        code: NotChecked,
        severity: Note,
        message: "not checked: the file has no service that runs a node with a known Kafka image.",
        advice: "Pass the compose file that defines the Kafka service.",
    }
}

/// Returns whether a file is YAML by its name, or has a line that only a compose file has.
pub fn is_compose_file(path: &str, bytes: &[u8]) -> bool {
    let ending = path.rsplit_once('.').map_or("", |(_, ending)| ending);
    let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    let mut lines = bytes.split(|byte| *byte == b'\n');
    matches!(&*ending.to_ascii_lowercase(), "yaml" | "yml")
        || lines.any(|line| matches!(line.trim_ascii_end(), b"services:" | b"  \"services\": {"))
}

/// Checks the Kafka services of a compose file. `dialect` is for images whose tag names no release.
pub fn check_compose_file(
    path: &str,
    bytes: &[u8],
    dialect: Dialect,
    sources: &dyn Sources,
) -> Checked {
    let outside = &OutsideNames::default();
    let options = ComposeOptions {
        dialect,
        outside,
        formatter: None,
        needs_outline: false,
    };
    check_compose(
        &[Layer::new(path, bytes)],
        &Selection::Named,
        options,
        sources,
    )
    .checked
}

/// What the user has given beside the file.
#[derive(Clone, Copy)]
pub(crate) struct ComposeOptions<'a> {
    /// The rules for an image whose tag names no release.
    pub(crate) dialect: Dialect,
    pub(crate) outside: &'a OutsideNames,
    /// Without it, a service that runs this program is a gap.
    pub(crate) formatter: Option<&'a dyn Formatter>,
    /// False if there is no other file to combine a project with.
    pub(crate) needs_outline: bool,
}

pub(crate) struct ComposeResult {
    pub(crate) checked: Checked,
    pub(crate) outline: Outline,
}

pub(crate) fn check_compose(
    layers: &[Layer<'_>],
    selection: &Selection,
    options: ComposeOptions<'_>,
    sources: &dyn Sources,
) -> ComposeResult {
    let mut outline = Outline::default();
    let files = &mut FileCache::new(sources);
    let checked = check(layers, selection, options, files, &mut outline).unwrap_or_else(|found| {
        let mut cluster = Cluster::default();
        cluster.add_found(&found);
        finish(cluster)
    });
    ComposeResult { checked, outline }
}

/// Sets `outline` if the files can be merged, even if Compose refuses the result.
fn check(
    layers: &[Layer<'_>],
    selection: &Selection,
    options: ComposeOptions<'_>,
    files: &mut FileCache<'_>,
    outline: &mut Outline,
) -> Result<Checked, ConfigFinding> {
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
    let project = Project::load(&file, overlays, selection, files)?;
    let reader = refusals(&project, name, files)
        .and_then(|refusals| read(&project, &refusals, options, files));
    if options.needs_outline {
        let none = BTreeSet::new();
        *outline = Outline::of(
            &project,
            reader.as_ref().map_or(&none, |reader| &reader.nodes),
            files,
        );
    }
    let mut reader = reader?;
    // A hook passes a changed override file without its base.
    if matches!(selection, Selection::Named) && overlays.is_empty() && name.contains(".override.") {
        return Err(ConfigFinding::new(&file.whole(), override_file()).without_node());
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
) -> Result<Checked, ConfigFinding> {
    let mut results = Vec::new();
    for job in jobs {
        let project = Project::of_document(&job.document, split_path(&file.path).0);
        let mut reader = read(&project, &[], options, files)?;
        for (_, gap) in job
            .gaps
            .iter()
            .filter(|(name, _)| reader.nodes.contains(name))
        {
            reader.deployment.cluster.add_found(gap);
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

fn no_node(file: &File) -> ConfigFinding {
    ConfigFinding::new(&file.whole(), no_node_in_file()).without_node()
}

/// Reads the services of a project, of which Compose refuses `refusals`.
fn read<'a>(
    project: &'a Project,
    refusals: &[ConfigFinding],
    options: ComposeOptions<'_>,
    files: &mut FileCache<'_>,
) -> Result<ServiceReader<'a>, ConfigFinding> {
    let mut services: Vec<&Service> = project.services.values().collect();
    services.sort_by_key(|service| (files.position(&service.place), &service.place));
    let volumes = project.section("volumes");
    let mut reader = ServiceReader {
        dialect: options.dialect,
        fragments: fragments(project, files),
        waiting: Waiting::of(&services, files),
        unshared_volumes: mounts::unshared_volumes(&services, &volumes, files),
        volumes,
        networks: Networks::default(),
        deployment: Deployment::default(),
        nodes: BTreeSet::new(),
        services: Vec::new(),
    };
    let mut notes = project.notes.iter().chain(refusals);
    // Another file may add services and networks.
    let is_part = !reader.fragments.is_empty() || notes.any(|found| found.severity().is_note());
    reader.networks.has_other_names = project.has_external_network || is_part;
    reader.networks.outside = options.outside.clone();
    for note in &project.notes {
        reader.deployment.add_unread(note);
    }
    for found in refusals {
        reader.deployment.cluster.add_found(found);
    }
    let mut formats = Formats::read(&services, options.formatter, files, &mut reader.deployment);
    for service in &services {
        if formats.add_krabka(service, files, &mut reader.deployment) {
            reader.nodes.insert(service.name.clone());
        }
        reader.add(service, &mut formats, files);
        // A limit holds for the whole file, whichever service reaches it.
        files.expansion.add(0, &service.place)?;
    }
    formats.finish(files, &mut reader.deployment);
    let is_node = |service: &Service| reader.nodes.contains(&service.name);
    for found in host_ports::collisions(&services, &is_node, files) {
        reader.deployment.cluster.add_found(&found);
    }
    reader.services = services;
    Ok(reader)
}

/// Applies the rules about the ports and the health checks of a cluster's nodes.
fn of_ports(
    members: &[Member],
    services: &[&Service],
    clients: &Clients<'_>,
    waiting: &Waiting<'_>,
    networks: &Networks,
    files: &FileCache<'_>,
) -> Vec<ConfigFinding> {
    let mut found = Vec::new();
    for member in members {
        let of_machine = published::judge(member, members, networks, files);
        let both = of_machine
            .into_iter()
            .chain(clients.judge(member, networks));
        found.extend(both.min_by_key(|found| found.severity().is_note()));
        if let Some(service) = services.get(member.placement.number) {
            found.extend(health::judge(service, member, waiting, networks, files));
        }
    }
    found
}

/// Returns what Compose refuses or may refuse, although all services can be read.
fn refusals(
    project: &Project,
    name: &str,
    files: &FileCache<'_>,
) -> Result<Vec<ConfigFinding>, ConfigFinding> {
    // Other YAML, such as the values of a chart, may have the key `services` too.
    if !structure::is_about_kafka(project, files) {
        return Ok(Vec::new());
    }
    let is_part = name.contains(".override.")
        || !project.notes.is_empty()
        || !project.services.values().all(Service::can_run);
    let mut found = structure::check(project, is_part)?;
    if !is_part {
        // A file of another name is often one of several behind `-f`.
        let mut services = project.services.values();
        let is_whole = project.has_all_files && services.all(|own| own.unread_base.is_none());
        found.append(&mut consistency::check(project, is_whole, files));
    }
    Ok(found)
}

/// Returns the positions of the files that lack their base, as a service without an image shows. In a
/// guessed combination, such a file says nothing about the nodes that another file introduces.
fn fragments(project: &Project, files: &FileCache<'_>) -> BTreeSet<Option<usize>> {
    let services = project.services.values();
    let is_refused = project.has_all_files && !services.clone().all(Service::can_run);
    let incomplete = services.filter(|service| is_refused || !service.can_run());
    incomplete
        .map(|service| files.position(&service.place))
        .collect()
}

/// The services that have been read so far.
struct ServiceReader<'a> {
    /// The rules for an image whose tag names no release.
    dialect: Dialect,
    /// The positions of the files that Compose takes only together with another.
    fragments: BTreeSet<Option<usize>>,
    waiting: Waiting<'a>,
    volumes: BTreeMap<&'a str, Vec<ScopedValue>>,
    unshared_volumes: BTreeSet<String>,
    services: Vec<&'a Service>,
    networks: Networks,
    deployment: Deployment,
    /// The services that run a node, or may do so.
    nodes: BTreeSet<String>,
}

impl ServiceReader<'_> {
    fn check(mut self, files: &mut FileCache<'_>) -> Checked {
        let clients = Clients::of(&self.services, &self.nodes, &self.networks, files);
        self.networks.ports_of_clients = clients.used_ports();
        let (services, networks) = (&self.services, &self.networks);
        let rules = |members: &[Member]| {
            of_ports(members, services, &clients, &self.waiting, networks, files)
        };
        self.deployment.check(networks, &rules)
    }

    fn add(&mut self, service: &Service, formats: &mut Formats<'_>, files: &mut FileCache<'_>) {
        let number = self.networks.add(service, files);
        let Some(attached) = self.networks.service(number) else {
            return;
        };
        // The replicas of a service are all alike, so two show all that more would.
        for replica in 0..attached.replicas.unwrap_or(1).min(2) {
            let machine = if replica == 0 || &*attached.machine == HOST_MACHINE {
                attached.machine.clone()
            } else {
                format!("{}#{replica}", attached.machine).into()
            };
            let project = InProject {
                host: &attached.host,
                is_fragment: self.fragments.contains(&files.position(&service.place)),
                is_awaited: self.waiting.is_awaited(service),
                volumes: &self.volumes,
                unshared_volumes: &self.unshared_volumes,
            };
            let instance = recognition::instance(service, &project, files);
            let other_ports = (instance.as_ref().ok())
                .and_then(|instance| probes::other_ports(instance.as_ref()?));
            let user = (instance.as_ref().ok())
                .and_then(|instance| format::user_of_node(instance.as_ref()?));
            let reviewed = instance.and_then(|instance| match instance {
                Some(instance) => instance.review(&machine, self.dialect, files),
                None => Ok(None),
            });
            let Some(mut reviewed) = reviewed.transpose() else {
                return;
            };
            if attached.replicas.is_none() {
                let gap = ConfigFinding::new(&service.place, replicas_not_known());
                (self.deployment).add_unread(&gap.in_service(Some(&shown_name(&service.name))));
            }
            let format = formats.before(service, files);
            if let (Some(format), Ok(reviewed)) = (format, &mut reviewed) {
                for found in format.against_kafka(reviewed, user) {
                    self.deployment.cluster.add_found(&found);
                }
            }
            self.nodes.insert(service.name.clone());
            self.deployment.add(NodeCandidate {
                name: shown_name(&service.name),
                workload: service.name.as_str().into(),
                placement: Placement {
                    number,
                    replica,
                    machine,
                    profiles: attached.profiles.clone(),
                    is_counted: attached.replicas == Some(1),
                },
                reviewed,
                first_voters: format.map(Format::first_voters),
                other_ports,
            });
        }
    }
}
