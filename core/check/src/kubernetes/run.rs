//! The entry point for checking a set of Kubernetes manifests.
//!
//! [`Manifests`] collects the documents, reads every pod of every workload, and then applies the
//! cross-node rules.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_config::properties::NoSources;
use krabka_format_config::properties::dialect::Dialect;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::cluster_dns::ClusterDns;
use super::container::{PodContainer, image_name, runs_krabka_format};
use super::format_container::{self, PodFormat};
use super::kustomize::{Kustomizations, is_kustomization};
use super::objects::{KubernetesObject, ObjectKind, Objects};
use super::security;
use super::variables::PodContext;
use super::workload::{Pod, Workload, has_containers, is_patch, mentions_kafka};
use super::{api_validation, controller_routes, fields, secrets};
use crate::cluster::outside::OutsideNames;
use crate::container::files::FileCache;
use crate::container::limits::{MAX_REPLICAS, replicas_not_known};
use crate::container::reference::KafkaImage;
use crate::container::server_name::is_server_name;
use crate::container::yaml::{self, RepeatedKeys, Yaml};
use crate::deployment::container_spec::has_node_variables;
use crate::deployment::cross_node::{Deployment, NodeCandidate, display_name};
use crate::deployment::first_format::OtherFormats;
use crate::deployment::format::{self, FORMATTER_UID, FormatContainer, unrecognised_run};
use crate::deployment::network::Placement;
use crate::deployment::versioned::Host;
use crate::deployment::{krabka, probes};
use crate::format_command::Formatter;
use crate::report::result::Checked;
use crate::script::mentions_formatter;

declare_rules! {
    fn node_after_format_unknown() {
        name: "formatter/node-after-format-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: the node that starts after the format command, since its image is \
                  not known.",
        advice: "Verify that the node uses the same node id and log directories as the format \
                 command.",
    }

    fn format_in_sidecar() {
        name: "formatter/beside-the-node",
        code: NotChecked,
        check: Note,
        message: "not checked: a format command that runs as a sidecar, so the node does not \
                  wait for it.",
        help: "Make it an init container.",
    }

    fn too_many_replicas(most: usize) {
        name: "kubernetes/too-many-replicas",
        code: ManifestFile,
        check: Error,
        message: "the workload has more than {most} replicas, which is the limit of this check.",
        advice: "Check a copy of the manifest with fewer replicas.",
    }

    fn no_node() {
        name: "kubernetes/no-node",
        code: NotChecked,
        check: Note,
        message: "not checked: the manifests have no StatefulSet, Deployment or Pod that runs a \
                  Kafka node.",
        advice: "Pass the manifest of the Kafka workload too.",
    }

    fn managed_by_operator(kind: &str, name: &str) {
        name: "kubernetes/of-operator",
        code: NotChecked,
        check: Note,
        message: "not checked: an operator creates the nodes of the {kind} {name}.",
        advice: "Validate the resource with the operator's tools, and accept the note.",
    }

    fn installed_by_chart(kind: &str, name: &str) {
        name: "kubernetes/of-chart",
        code: NotChecked,
        check: Note,
        message: "not checked: the {kind} {name} installs a chart.",
        help: "Run: helm template CHART | krabka-format check -",
    }

    fn patch(name: &str) {
        name: "kubernetes/patch",
        code: NotChecked,
        check: Note,
        message: "not checked: {name} is only a patch.",
        help: "Run: kubectl kustomize DIR | krabka-format check -",
    }

    fn kind_unknown(kind: &str, name: &str) {
        name: "kubernetes/kind-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: the nodes of {name}, whose kind {kind} is not supported. The \
                  supported kinds are StatefulSet, Deployment, ReplicaSet, DaemonSet and Pod.",
        advice: "Check the resulting pods: kubectl get pods,services,configmaps -o yaml | \
                 krabka-format check -",
    }
}

/// The custom resources from which an operator creates nodes.
const OPERATOR_KINDS: [&str; 5] = [
    "Kafka",
    "KafkaCluster",
    "KafkaNodePool",
    "KRaftController",
    "StrimziPodSet",
];

/// The resources that install a chart.
const CHART_INSTALLER_KINDS: [&str; 3] = ["Application", "HelmChart", "HelmRelease"];

/// Returns whether a YAML or JSON file has the keys `apiVersion` and `kind`.
pub(crate) fn is_manifest<'a>(lines: impl Iterator<Item = &'a [u8]>) -> bool {
    let mut has_version = false;
    let mut has_kind = false;
    for line in lines {
        // A compose file may have a manifest in one of its values.
        if line.trim_ascii_end() == b"services:" {
            return false;
        }
        let has = |key: &str| {
            let is_flow = line.trim_ascii_start().starts_with(b"{") || line.contains(&b'"');
            let mut words = line.split(|byte| b"\"{, ".contains(byte));
            let is_key = |word: &[u8]| word.strip_suffix(b":").unwrap_or(word) == key.as_bytes();
            let after = line.trim_ascii_start().strip_prefix(key.as_bytes());
            after.is_some_and(|after| after.starts_with(b":")) || (is_flow && words.any(is_key))
        };
        has_version = has_version || has("apiVersion");
        has_kind = has_kind || has("kind");
        if has_version && has_kind {
            return true;
        }
    }
    false
}

/// Parses a file, with a separate expansion budget.
pub(crate) fn parse_manifests(path: &str, bytes: &[u8]) -> Result<Vec<Yaml>, Diagnostic> {
    let mut files = FileCache::new(&NoSources);
    let file = files.add(path, bytes)?;
    yaml::parse(&file, &files.budget, RepeatedKeys::LastWins)
}

/// A set of manifests, which is assumed to be everything that is applied together.
#[derive(derive_more::Debug)]
#[debug("Manifests")]
pub(crate) struct Manifests {
    files: FileCache<'static>,
    objects: Vec<KubernetesObject>,
    deployment: Deployment,
    kustomizations: Kustomizations,
    /// The notes that are reported only if the manifests have a node.
    notes_if_node_found: Vec<Diagnostic>,
    /// The file at which to report that there is no node. Cleared by a node, or by unread input.
    no_node_place: Option<Place>,
    is_empty: bool,
}

impl Default for Manifests {
    fn default() -> Self {
        Self {
            files: FileCache::new(&NoSources),
            objects: Vec::new(),
            deployment: Deployment::default(),
            kustomizations: Kustomizations::default(),
            notes_if_node_found: Vec::new(),
            no_node_place: None,
            is_empty: true,
        }
    }
}

impl Manifests {
    /// Adds the result of [`parse_manifests`], or some of its documents.
    pub(crate) fn add_parsed(&mut self, path: &str, documents: Result<&[Yaml], &Diagnostic>) {
        self.deployment.cluster.register_file(path);
        if core::mem::take(&mut self.is_empty) {
            self.no_node_place = Some(Place::file(path));
        }
        match documents {
            Ok(documents) => {
                let path = Arc::from(path);
                for document in documents {
                    self.add_document(document, &path);
                }
            }
            Err(error) => self.add_unread(error),
        }
    }

    /// Adds a note that is reported only if the manifests have a node. It disables no rule.
    pub(crate) fn add_note_if_node_found(&mut self, not_checked: Diagnostic) {
        self.notes_if_node_found.push(not_checked);
    }

    /// Declares that the kustomization at `path` patches only these workloads of the manifests.
    pub(crate) fn limit_patches(&mut self, path: &str, workloads: BTreeSet<String>) {
        self.kustomizations.limit_patches(path, workloads);
    }

    /// Adds a finding about input that could not be read. The YAML reader is shared with Compose,
    /// so its `ComposeFile` code is changed to `ManifestFile`.
    fn add_unread(&mut self, finding: &Diagnostic) {
        self.no_node_place = None;
        if finding.code() == Code::ComposeFile {
            let problem = Diagnostic::new(Code::ManifestFile, finding.text());
            return self.deployment.add_unread(&problem.at(finding.place()));
        }
        self.deployment.add_unread(finding);
    }

    fn add_document(&mut self, document: &Yaml, path: &Arc<str>) {
        let kind = document.text_at(&["kind"]).unwrap_or_default();
        let name = document.text_at(&["metadata", "name"]).unwrap_or_default();
        let place = &document.get("kind").unwrap_or(document).place;
        let note = |problem: Diagnostic| problem.at(place);
        match ObjectKind::parse(kind) {
            Some(ObjectKind::Workload) if is_patch(document) && mentions_kafka(document) => {
                self.add_unread(&note(patch(name)));
            }
            Some(ObjectKind::Workload) if is_patch(document) => {}
            Some(kind) => self
                .objects
                .push(KubernetesObject::new(kind, document, path)),
            None if kind.ends_with("List") => {
                for item in document.items_at(&["items"]) {
                    self.add_document(item, path);
                }
            }
            None if OPERATOR_KINDS.contains(&kind) => {
                self.add_unread(&note(managed_by_operator(kind, name)).omitting_node());
            }
            None if CHART_INSTALLER_KINDS.contains(&kind) && installs_server(document, name) => {
                self.add_unread(&note(installed_by_chart(kind, name)).omitting_node());
            }
            None if is_kustomization(document) => {
                for chart in document.items_at(&["helmCharts"]) {
                    if let Some(name) = chart.text_at(&["name"]).filter(|name| is_server_name(name))
                    {
                        self.add_unread(
                            &installed_by_chart("helmCharts entry", name).at(&chart.place),
                        );
                    }
                }
                self.kustomizations.add(document, path);
            }
            None if has_containers(document) => {
                self.objects.push(KubernetesObject::new(
                    ObjectKind::OtherWorkload,
                    document,
                    path,
                ));
            }
            None => {}
        }
    }

    /// Checks the nodes, and redacts Secret values from the result. `dialect` applies to images
    /// without a version tag.
    pub(crate) fn check(
        self,
        dialect: Dialect,
        formatter: &dyn Formatter,
        outside: &OutsideNames,
    ) -> Checked {
        let with_decoys = self.with_decoys();
        let mut checked = self.check_objects(dialect, formatter, outside);
        if let Some(other) = with_decoys {
            secrets::redact(
                &mut checked,
                &other.check_objects(dialect, formatter, outside),
            );
        }
        checked
    }

    /// Returns a copy with decoy values in the Secrets, or `None` if there is no Secret.
    fn with_decoys(&self) -> Option<Self> {
        Some(Self {
            objects: secrets::with_decoys(&self.objects)?,
            files: FileCache::new(&NoSources),
            deployment: self.deployment.with_same_findings(),
            kustomizations: self.kustomizations.clone(),
            notes_if_node_found: self.notes_if_node_found.clone(),
            no_node_place: self.no_node_place.clone(),
            is_empty: self.is_empty,
        })
    }

    fn check_objects(
        mut self,
        dialect: Dialect,
        formatter: &dyn Formatter,
        outside: &OutsideNames,
    ) -> Checked {
        self.kustomizations.apply_namespaces(&mut self.objects);
        let objects = Objects::new(core::mem::take(&mut self.objects));
        let workloads = objects.of_kind(ObjectKind::Workload);
        let workloads = workloads.filter_map(|object| Workload::new(object, &objects.namespace));
        let workloads: Vec<Workload<'_>> = workloads.collect();
        let mut reader = PodReader {
            manifests: &mut self,
            objects: &objects,
            dialect,
            formatter,
            formats: Vec::new(),
            node_workloads: Vec::new(),
        };
        let mut numbered = workloads.iter().enumerate();
        let read = numbered.try_for_each(|(index, workload)| reader.add(index, workload));
        let mut others = objects.of_kind(ObjectKind::OtherWorkload);
        let read =
            read.and_then(|()| others.try_for_each(|object| reader.add_unsupported_kind(object)));
        let dns = ClusterDns::new(&objects, &workloads, outside);
        let api_errors = api_validation::check(&reader.node_workloads, &dns);
        for finding in format_container::check_clusters(reader.formats, &dns)
            .into_iter()
            .chain(api_errors)
        {
            self.deployment.cluster.add_finding(&finding);
        }
        if let Err(limit) = read {
            self.add_unread(&limit);
        }
        if let Some(first) = &self.no_node_place {
            let note = no_node().at(first).without_node();
            self.deployment.add_unread(&note);
        }
        self.deployment
            .check(&dns, &|members| controller_routes::check(&dns, members))
    }
}

/// The pods that have been read so far.
struct PodReader<'m, 'a> {
    manifests: &'m mut Manifests,
    objects: &'a Objects,
    dialect: Dialect,
    formatter: &'a dyn Formatter,
    formats: Vec<PodFormat<'a>>,
    node_workloads: Vec<&'a Workload<'a>>,
}

impl<'a> PodReader<'_, 'a> {
    /// Adds the pods of a workload. Fails if a size limit is exceeded.
    fn add(&mut self, index: usize, workload: &'a Workload<'a>) -> Result<(), Diagnostic> {
        for pod in workload.pods() {
            if !self.add_pod(index, pod)? {
                break;
            }
            self.manifests.no_node_place = None;
            if pod.ordinal == workload.ordinals().start {
                self.record_node_workload(workload);
            }
            if workload.replicas > Some(MAX_REPLICAS) {
                let place = workload.object.yaml.at(&["spec", "replicas"]);
                let place = &place.unwrap_or(workload.spec).place;
                let max = usize::try_from(MAX_REPLICAS).unwrap_or(usize::MAX);
                return Err(too_many_replicas(max).at(place));
            }
        }
        Ok(())
    }

    /// Records a workload that runs nodes, with the notes that apply to all its pods.
    fn record_node_workload(&mut self, workload: &'a Workload<'a>) {
        self.node_workloads.push(workload);
        for not_checked in core::mem::take(&mut self.manifests.notes_if_node_found) {
            self.manifests.deployment.cluster.add_finding(&not_checked);
        }
        let yaml = &workload.object.yaml;
        let name = display_name(&workload.object.name);
        let mut not_checked_notes = self.manifests.kustomizations.not_checked_notes(workload);
        if workload.replicas.is_none() {
            let place = &yaml.at(&["spec", "replicas"]).unwrap_or(yaml).place;
            not_checked_notes.push(replicas_not_known().at(place));
        }
        for not_checked in not_checked_notes {
            self.manifests
                .add_unread(&not_checked.in_service(Some(&name)));
        }
    }

    /// Reports a workload of an unsupported kind if it may run a node. A `Job` often runs a client.
    fn add_unsupported_kind(&mut self, object: &KubernetesObject) -> Result<(), Diagnostic> {
        let Some(workload) = Workload::new(object, &self.objects.namespace) else {
            return Ok(());
        };
        let pod = PodContext {
            pod: workload.pod(0),
            objects: self.objects,
            budget: &self.manifests.files.budget,
        };
        let mut has_node = false;
        for yaml in workload.containers() {
            let container = PodContainer::read(yaml, pod)?;
            let mut words = container.arguments.iter();
            has_node |= has_node_variables(&container.environment.variables)
                || words.any(|word| word.value.text.contains("kafka-server-start"))
                || is_krabka(yaml)
                || (container.may_run_kafka() && container.arguments.is_empty());
        }
        if has_node {
            let kind = object.yaml.get("kind").unwrap_or(&object.yaml);
            let problem = kind_unknown(kind.text().unwrap_or_default(), &object.name);
            self.manifests
                .add_unread(&problem.at(&kind.place).omitting_node());
        }
        Ok(())
    }

    fn container(&self, yaml: &'a Yaml, pod: Pod<'a>) -> Result<PodContainer<'a>, Diagnostic> {
        PodContainer::read(yaml, self.pod_context(pod))
    }

    fn pod_context(&self, pod: Pod<'a>) -> PodContext<'_> {
        PodContext {
            pod,
            objects: self.objects,
            budget: &self.manifests.files.budget,
        }
    }

    /// Checks the init containers that run `krabka-format`, and returns the first that formats.
    fn add_format(
        &mut self,
        pod: Pod<'a>,
        name: &Arc<str>,
    ) -> Result<Option<FormatContainer>, Diagnostic> {
        let mut first = None;
        let containers = pod.workload.spec.items_at(&["initContainers"]).iter();
        for yaml in containers {
            if !runs_krabka_format(yaml) {
                self.check_other_init_container(yaml, pod, name)?;
                continue;
            }
            let container = self.container(yaml, pod)?;
            // The default user is known only for the `krabka-format` images.
            let image_uid =
                format::FormatterImage::from_image_name(image_name(yaml)).map(|_| FORMATTER_UID);
            let process = format_container::read_process(&container, pod, image_uid);
            let mut findings = format_container::check(yaml, &process, self.pod_context(pod));
            let has_error = findings.iter().any(Diagnostic::is_fatal);
            findings.extend(container.environment.findings);
            match FormatContainer::read(process, name, self.formatter, &mut findings) {
                Ok(None) => {}
                Ok(Some(second)) if first.is_some() => {
                    findings.extend(second.findings([unrecognised_run()]));
                }
                Ok(Some(format)) => {
                    findings.extend(format_container::check_fs_group(&format, pod));
                    first = Some(format);
                }
                Err(_) if has_error => {}
                Err(error) => self.manifests.add_unread(&error),
            }
            self.report(&findings, name);
        }
        Ok(first)
    }

    /// Reports an invalid format in an init container that does not run `krabka-format` directly.
    fn check_other_init_container(
        &mut self,
        yaml: &'a Yaml,
        pod: Pod<'a>,
        name: &Arc<str>,
    ) -> Result<(), Diagnostic> {
        let image = yaml.text_at(&["image"]).and_then(KafkaImage::parse);
        let words = ["command", "args"]
            .into_iter()
            .flat_map(|key| yaml.items_at(&[key]));
        let mut words = words.filter_map(Yaml::text);
        if image.is_none() && !words.any(|word| mentions_formatter(word.as_bytes())) {
            return Ok(());
        }
        let container = self.container(yaml, pod)?;
        let formats = OtherFormats {
            command: &container.arguments,
            place: &container.command_place,
            mounts: &container.mounts,
            variables: &container.environment.variables,
            image,
        };
        if let Err(error) = formats.check(self.formatter, &mut self.manifests.files) {
            self.report(&[error], name);
        }
        Ok(())
    }

    /// Checks a pod. Returns whether it has a node or a format container.
    fn add_pod(&mut self, index: usize, pod: Pod<'a>) -> Result<bool, Diagnostic> {
        let spec = pod.workload.spec;
        let name = display_name(&pod.display_name());
        let format = self.add_format(pod, &name)?;
        let mut has_node = false;
        let mut is_for_krabka = false;
        for yaml in pod.workload.containers() {
            let container = self.container(yaml, pod)?;
            if let Some(format) = format.as_ref().filter(|_| is_krabka(yaml)) {
                let broker = format_container::read_process(&container, pod, None);
                let environment = container.environment;
                let own_name = (pod.workload.subdomain())
                    .map(|service| format!("{}.{service}", pod.display_name()));
                let broker = krabka::Broker {
                    process: &broker,
                    variables: &environment.variables,
                    own_name: own_name.as_deref(),
                };
                let flag_findings = krabka::check(format, &broker, &mut self.manifests.files);
                let workload_findings = fields::check_workload(pod.workload);
                for findings in [
                    flag_findings,
                    workload_findings,
                    environment.findings,
                    environment.not_checked_notes,
                ] {
                    self.report(&findings, &name);
                }
                let deployed = self.formatter.compares_versions().then(|| {
                    let settings = broker.settings(&mut self.manifests.files);
                    let describe = |host: &Host<'_>| host.krabka(broker.process, &settings, format);
                    with_host(yaml, pod, broker.process.user, false, describe)
                });
                self.manifests.deployment.add_krabka(deployed.flatten());
                has_node = true;
                is_for_krabka = true;
            } else if container.may_run_kafka() {
                has_node |= self.add_kafka(container, index, pod, format.as_ref())?;
            }
        }
        let mut sidecars = pod.workload.containers().filter(|_| has_node);
        if let Some(yaml) = sidecars.find(|yaml| runs_krabka_format(yaml)) {
            let not_checked = format_in_sidecar().at(&yaml.place);
            self.report(&[not_checked], &name);
        }
        let Some(format) = format else {
            return Ok(has_node);
        };
        if !has_node {
            let not_checked = node_after_format_unknown().at(&spec.place);
            self.report(&[not_checked], &name);
        }
        self.formats.push(PodFormat {
            pod,
            format,
            is_for_krabka,
        });
        Ok(true)
    }

    fn report(&mut self, findings: &[Diagnostic], name: &Arc<str>) {
        for finding in findings {
            let finding = finding.clone().in_service(Some(name));
            self.manifests.deployment.cluster.add_finding(&finding);
        }
    }

    /// Checks a container. Returns whether it runs a node, or may do so.
    fn add_kafka(
        &mut self,
        mut container: PodContainer<'a>,
        index: usize,
        pod: Pod<'a>,
        format: Option<&FormatContainer>,
    ) -> Result<bool, Diagnostic> {
        let workload = pod.workload;
        let machine = pod.machine();
        let name = display_name(&pod.display_name());
        let yaml = container.yaml;
        let place = &yaml.place;
        let api_errors = core::mem::take(&mut container.environment.findings);
        let instance = container.into_spec(self.pod_context(pod))?;
        let user = format::node_uid(&instance);
        let auxiliary_ports = probes::auxiliary_ports(&instance);
        let is_prepared = instance.runtime.has_prepared_volumes;
        let reviewed = instance.check(
            &machine,
            self.dialect,
            self.formatter,
            &mut self.manifests.files,
        );
        self.manifests.files.budget.charge(0, place)?;
        let Some(mut reviewed) = reviewed.transpose() else {
            return Ok(false);
        };
        self.report(&api_errors, &name);
        if let (Some(format), Ok(reviewed)) = (format, &mut reviewed) {
            self.report(&format.check_against_kafka(reviewed, user), &name);
        }
        let deployed = reviewed
            .as_ref()
            .ok()
            .filter(|_| self.formatter.compares_versions());
        let deployed = deployed.and_then(|reviewed| {
            with_host(yaml, pod, user, is_prepared, |host| {
                host.kafka(reviewed, format)
            })
        });
        self.manifests.deployment.add(NodeCandidate {
            name,
            workload: format!("{}/{}/{place}", workload.namespace, workload.object.name).into(),
            placement: Placement {
                index,
                replica: pod.ordinal,
                machine,
                profiles: workload.object.profiles.clone(),
                has_all_replicas: workload.has_all_replicas(),
            },
            reviewed,
            initial_voters: format.map(FormatContainer::initial_voters),
            auxiliary_ports,
            deployed,
        });
        Ok(true)
    }
}

/// Calls `describe` with the facts about a container that runs as `user`.
fn with_host<T>(
    container: &Yaml,
    pod: Pod<'_>,
    user: Option<u32>,
    has_prepared_volumes: bool,
    describe: impl FnOnce(&Host<'_>) -> T,
) -> T {
    let replicas = pod.workload.object.yaml.at(&["spec", "replicas"]);
    describe(&Host {
        name: &display_name(&pod.display_name()),
        place: &container.place,
        image_place: &container.get("image").unwrap_or(container).place,
        replicas_place: replicas.map(|replicas| &replicas.place),
        security: &security::read(container, pod.workload.spec),
        user,
        has_prepared_volumes,
        docker_volume: None,
    })
}

fn is_krabka(container: &Yaml) -> bool {
    format::is_krabka(image_name(container))
}

/// Returns whether a resource of Flux, Argo CD or K3s installs a Kafka server. If it names no
/// chart, any mention of Kafka in its own name counts.
fn installs_server(resource: &Yaml, name: &str) -> bool {
    let single = [
        resource.at(&["spec"]),
        resource.at(&["spec", "chart", "spec"]),
        resource.at(&["spec", "source"]),
    ];
    let sources = single
        .into_iter()
        .flatten()
        .chain(resource.items_at(&["spec", "sources"]));
    let mut charts = sources
        .filter_map(|source| source.text_at(&["chart"]))
        .peekable();
    if charts.peek().is_none() {
        return name.contains("kafka");
    }
    charts.any(is_server_name) || is_server_name(name)
}
