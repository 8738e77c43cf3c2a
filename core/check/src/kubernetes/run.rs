//! The check of a set of manifests, from their bytes to the findings.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Problem;

use super::container::{PodContainer, image_name, is_this_program};
use super::init::{self, PodFormat};
use super::kustomize::{Kustomizations, is_kustomization};
use super::names::Names;
use super::objects::{KubernetesObject, ObjectKind, Objects};
use super::variables::InPod;
use super::workload::{Pod, Workload, has_containers, is_patch, names_kafka};
use super::{fields, refusals, secrets, traps};
use crate::cluster::outside::OutsideNames;
use crate::container::files::FileCache;
use crate::container::limits::{MOST_REPLICAS, replicas_not_known};
use crate::container::server_name::is_server_name;
use crate::container::yaml::{self, RepeatedKeys, Yaml};
use crate::deployment::format::{self, Format, Formatter, OWN_USER, unrecognised_run};
use crate::deployment::instance::{NotRunning, are_of_a_node};
use crate::deployment::judge::{Deployment, NodeCandidate, shown_name};
use crate::deployment::network::Placement;
use crate::deployment::{krabka, probes};
use crate::properties::dialect::Dialect;
use crate::report::result::Checked;
use crate::rule::declare_rules;

declare_rules! {
    fn node_after_format_unknown() {
        name: "formatter/node-after-format-unknown",
        code: NotChecked,
        severity: Note,
        message: "not checked: the node that starts after the format command, since its image is \
                  not known.",
        advice: "Verify that the node uses the same node id and log directories as the format \
                 command.",
    }

    fn beside_the_node() {
        name: "formatter/beside-the-node",
        code: NotChecked,
        severity: Note,
        message: "not checked: a format command that runs as a sidecar, so the node does not \
                  wait for it.",
        help: "Make it an init container.",
    }

    fn too_many_replicas(most: usize) {
        name: "kubernetes/too-many-replicas",
        code: ManifestFile,
        severity: Error,
        message: "the workload has more than {most} replicas, which is the limit of this check.",
        advice: "Check a copy of the manifest with fewer replicas.",
    }

    fn no_node() {
        name: "kubernetes/no-node",
        code: NotChecked,
        severity: Note,
        message: "not checked: the manifests have no StatefulSet, Deployment or Pod that runs a \
                  Kafka node.",
        advice: "Pass the manifest of the Kafka workload too.",
    }

    fn of_operator(kind: &str, name: &str) {
        name: "kubernetes/of-operator",
        code: NotChecked,
        severity: Note,
        message: "not checked: an operator creates the nodes of the {kind} {name}.",
        advice: "Validate the resource with the operator's tools, and accept the note.",
    }

    fn of_chart(kind: &str, name: &str) {
        name: "kubernetes/of-chart",
        code: NotChecked,
        severity: Note,
        message: "not checked: the {kind} {name} installs a chart.",
        help: "Run: helm template CHART | krabka-format check -",
    }

    fn patch(name: &str) {
        name: "kubernetes/patch",
        code: NotChecked,
        severity: Note,
        message: "not checked: {name} is only a patch.",
        help: "Run: kubectl kustomize DIR | krabka-format check -",
    }

    fn kind_unknown(kind: &str, name: &str) {
        name: "kubernetes/kind-unknown",
        code: NotChecked,
        severity: Note,
        message: "not checked: the nodes of {name}, whose kind {kind} is not supported. The \
                  supported kinds are StatefulSet, Deployment, ReplicaSet, DaemonSet and Pod.",
        advice: "Check the resulting pods: kubectl get pods,services,configmaps -o yaml | \
                 krabka-format check -",
    }
}

/// The resources from which an operator makes nodes.
const OF_OPERATORS: [&str; 5] = [
    "Kafka",
    "KafkaCluster",
    "KafkaNodePool",
    "KRaftController",
    "StrimziPodSet",
];

/// The resources that install a chart.
const OF_CHARTS: [&str; 3] = ["Application", "HelmChart", "HelmRelease"];

/// Returns whether a file has the keys of an object of Kubernetes, in YAML or in JSON.
pub(crate) fn is_manifest<'a>(lines: impl Iterator<Item = &'a [u8]>) -> bool {
    let (mut has_version, mut has_kind) = (false, false);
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

/// Parses a file, within limits of its own.
pub(crate) fn parse_manifests(path: &str, bytes: &[u8]) -> Result<Vec<Yaml>, ConfigFinding> {
    let mut files = FileCache::new(&NotRunning);
    let file = files.add(path, bytes)?;
    yaml::parse(&file, &files.expansion, RepeatedKeys::LastCounts)
}

/// The manifests of one check. They are taken for all that is applied together.
#[derive(derive_more::Debug)]
#[debug("Manifests")]
pub(crate) struct Manifests {
    files: FileCache<'static>,
    objects: Vec<KubernetesObject>,
    deployment: Deployment,
    kustomizations: Kustomizations,
    /// The gaps that count only if the manifests have a node.
    gaps_of_nodes: Vec<ConfigFinding>,
    /// The first file, until something is said about a node.
    without_node: Option<Place>,
    is_empty: bool,
}

impl Default for Manifests {
    fn default() -> Self {
        Self {
            files: FileCache::new(&NotRunning),
            objects: Vec::new(),
            deployment: Deployment::default(),
            kustomizations: Kustomizations::default(),
            gaps_of_nodes: Vec::new(),
            without_node: None,
            is_empty: true,
        }
    }
}

impl Manifests {
    /// Adds the result of [`parse_manifests`], or some of its documents.
    pub(crate) fn add_parsed(&mut self, path: &str, documents: Result<&[Yaml], &ConfigFinding>) {
        self.deployment.cluster.name_file(path);
        if core::mem::take(&mut self.is_empty) {
            self.without_node = Some(Place::file(path));
        }
        match documents {
            Ok(documents) => {
                let path = Arc::from(path);
                for document in documents {
                    self.add_document(document, &path);
                }
            }
            Err(refused) => self.add_unread(refused),
        }
    }

    /// Adds a gap that is reported if the manifests have a node. It disables no rule.
    pub(crate) fn add_gap_of_nodes(&mut self, gap: ConfigFinding) {
        self.gaps_of_nodes.push(gap);
    }

    /// Declares that the kustomization at `path` patches only these workloads of the manifests.
    pub(crate) fn limit_patches(&mut self, path: &str, workloads: BTreeSet<String>) {
        self.kustomizations.limit_patches(path, workloads);
    }

    /// The readers that both platforms share refuse a file with the code for Compose.
    fn add_unread(&mut self, found: &ConfigFinding) {
        self.without_node = None;
        if found.code() == Code::ComposeFile {
            let problem = Problem::of_error(Code::ManifestFile, &found.text());
            return (self.deployment).add_unread(&ConfigFinding::new(found.place(), problem));
        }
        self.deployment.add_unread(found);
    }

    fn add_document(&mut self, document: &Yaml, path: &Arc<str>) {
        let kind = document.text_at(&["kind"]).unwrap_or_default();
        let name = document.text_at(&["metadata", "name"]).unwrap_or_default();
        let place = &document.get("kind").unwrap_or(document).place;
        let note = |problem| ConfigFinding::new(place, problem);
        match ObjectKind::of(kind) {
            Some(ObjectKind::Workload) if is_patch(document) && names_kafka(document) => {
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
            None if OF_OPERATORS.contains(&kind) => {
                self.add_unread(&note(of_operator(kind, name)));
            }
            None if OF_CHARTS.contains(&kind) && installs_server(document, name) => {
                self.add_unread(&note(of_chart(kind, name)));
            }
            None if is_kustomization(document) => {
                for chart in document.items_at(&["helmCharts"]) {
                    if let Some(name) = chart.text_at(&["name"]).filter(|name| is_server_name(name))
                    {
                        self.add_unread(&ConfigFinding::new(
                            &chart.place,
                            of_chart("helmCharts entry", name),
                        ));
                    }
                }
                self.kustomizations.add(document, path);
            }
            None if has_containers(document) => {
                (self.objects).push(KubernetesObject::new(
                    ObjectKind::OtherWorkload,
                    document,
                    path,
                ));
            }
            None => {}
        }
    }

    /// Checks the nodes. `dialect` is for images whose tag names no release.
    pub(crate) fn check(
        self,
        dialect: Dialect,
        formatter: &dyn Formatter,
        outside: &OutsideNames,
    ) -> Checked {
        let with_decoys = self.with_decoys();
        let mut checked = self.check_objects(dialect, formatter, outside);
        if let Some(other) = with_decoys {
            secrets::hide(
                &mut checked,
                &other.check_objects(dialect, formatter, outside),
            );
        }
        checked
    }

    /// Returns the same manifests with other values in their Secrets, if they have one.
    fn with_decoys(&self) -> Option<Self> {
        Some(Self {
            objects: secrets::with_decoys(&self.objects)?,
            files: FileCache::new(&NotRunning),
            deployment: self.deployment.with_same_findings(),
            kustomizations: self.kustomizations.clone(),
            gaps_of_nodes: self.gaps_of_nodes.clone(),
            without_node: self.without_node.clone(),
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
        let workloads = workloads.filter_map(|object| Workload::of(object, &objects.namespace));
        let workloads: Vec<Workload<'_>> = workloads.collect();
        let mut reader = PodReader {
            manifests: &mut self,
            objects: &objects,
            dialect,
            formatter,
            formats: Vec::new(),
            with_nodes: Vec::new(),
        };
        let mut numbered = workloads.iter().enumerate();
        let read = numbered.try_for_each(|(number, workload)| reader.add(number, workload));
        let mut others = objects.of_kind(ObjectKind::OtherWorkload);
        let read = read.and_then(|()| others.try_for_each(|object| reader.add_other(object)));
        let names = Names::new(&objects, &workloads, outside);
        let refused = refusals::find(&reader.with_nodes, &names);
        for found in init::compare(reader.formats, &names)
            .into_iter()
            .chain(refused)
        {
            self.deployment.cluster.add_found(&found);
        }
        if let Err(limit) = read {
            self.add_unread(&limit);
        }
        if let Some(first) = &self.without_node {
            let note = ConfigFinding::new(first, no_node()).without_node();
            self.deployment.add_unread(&note);
        }
        self.deployment
            .check(&names, &|members| traps::find(&names, members))
    }
}

/// The pods that have been read so far.
struct PodReader<'m, 'a> {
    manifests: &'m mut Manifests,
    objects: &'a Objects,
    dialect: Dialect,
    formatter: &'a dyn Formatter,
    formats: Vec<PodFormat<'a>>,
    with_nodes: Vec<&'a Workload<'a>>,
}

impl<'a> PodReader<'_, 'a> {
    /// Adds the pods of a workload. Fails at the limit of the whole check.
    fn add(&mut self, number: usize, workload: &'a Workload<'a>) -> Result<(), ConfigFinding> {
        for pod in workload.pods() {
            if !self.add_pod(number, pod)? {
                break;
            }
            self.manifests.without_node = None;
            if pod.ordinal == workload.ordinals().start {
                self.add_once(workload);
            }
            if workload.replicas > Some(MOST_REPLICAS) {
                let place = workload.object.yaml.at(&["spec", "replicas"]);
                let place = &place.unwrap_or(workload.spec).place;
                let most = usize::try_from(MOST_REPLICAS).unwrap_or(usize::MAX);
                return Err(ConfigFinding::new(place, too_many_replicas(most)));
            }
        }
        Ok(())
    }

    /// Adds the gaps that all pods of a workload with nodes share.
    fn add_once(&mut self, workload: &'a Workload<'a>) {
        self.with_nodes.push(workload);
        for gap in core::mem::take(&mut self.manifests.gaps_of_nodes) {
            self.manifests.deployment.cluster.add_found(&gap);
        }
        let (yaml, name) = (&workload.object.yaml, shown_name(&workload.object.name));
        let mut gaps = self.manifests.kustomizations.gaps(workload);
        if workload.replicas.is_none() {
            let place = &yaml.at(&["spec", "replicas"]).unwrap_or(yaml).place;
            gaps.push(ConfigFinding::new(place, replicas_not_known()));
        }
        for gap in gaps {
            self.manifests.add_unread(&gap.in_service(Some(&name)));
        }
    }

    /// Adds the gap of an object of another kind, if it may run a node. A `Job` often runs a client.
    fn add_other(&mut self, object: &KubernetesObject) -> Result<(), ConfigFinding> {
        let Some(workload) = Workload::of(object, &self.objects.namespace) else {
            return Ok(());
        };
        let pod = InPod {
            pod: workload.pod(0),
            objects: self.objects,
            expansion: &self.manifests.files.expansion,
        };
        let mut has_node = false;
        for yaml in workload.containers() {
            let container = PodContainer::of(yaml, pod)?;
            let mut words = container.arguments.iter();
            has_node |= are_of_a_node(&container.environment.variables)
                || words.any(|word| word.value.text.contains("kafka-server-start"))
                || is_krabka(yaml)
                || (container.may_run_kafka() && container.arguments.is_empty());
        }
        if has_node {
            let kind = object.yaml.get("kind").unwrap_or(&object.yaml);
            let problem = kind_unknown(kind.text().unwrap_or_default(), &object.name);
            (self.manifests).add_unread(&ConfigFinding::new(&kind.place, problem));
        }
        Ok(())
    }

    fn container(&self, yaml: &'a Yaml, pod: Pod<'a>) -> Result<PodContainer<'a>, ConfigFinding> {
        PodContainer::of(yaml, self.in_pod(pod))
    }

    fn in_pod(&self, pod: Pod<'a>) -> InPod<'_> {
        InPod {
            pod,
            objects: self.objects,
            expansion: &self.manifests.files.expansion,
        }
    }

    /// Judges the init containers that run this program, and returns the format of the pod.
    fn add_format(
        &mut self,
        pod: Pod<'a>,
        name: &Arc<str>,
    ) -> Result<Option<Format>, ConfigFinding> {
        let mut first = None;
        let containers = pod.workload.spec.items_at(&["initContainers"]).iter();
        for yaml in containers.filter(|yaml| is_this_program(yaml)) {
            let container = self.container(yaml, pod)?;
            // Another image has a user of its own.
            let of_image = format::Build::of(image_name(yaml)).map(|_| OWN_USER);
            let process = init::process(&container, pod, of_image);
            let mut found = init::judge(yaml, &process, self.in_pod(pod));
            let has_fault = found.iter().any(|found| !found.severity().is_note());
            found.extend(container.environment.findings);
            match Format::of(process, name, self.formatter) {
                Ok(None) => {}
                Ok(Some(second)) if first.is_some() => {
                    found.extend(second.findings([unrecognised_run()]));
                }
                Ok(Some(format)) => {
                    found.extend(format.judge());
                    found.extend(init::volume_of_root(&format, pod));
                    first = Some(format);
                }
                Err(_) if has_fault => {}
                Err(refused) => self.manifests.add_unread(&refused),
            }
            self.add_found(&found, name);
        }
        Ok(first)
    }

    /// Returns whether the pod has a node, or a format.
    fn add_pod(&mut self, number: usize, pod: Pod<'a>) -> Result<bool, ConfigFinding> {
        let (spec, name) = (pod.workload.spec, shown_name(&pod.shown_name()));
        let format = self.add_format(pod, &name)?;
        let (mut has_node, mut is_for_krabka) = (false, false);
        for yaml in pod.workload.containers() {
            let container = self.container(yaml, pod)?;
            if let Some(format) = format.as_ref().filter(|_| is_krabka(yaml)) {
                let broker = init::process(&container, pod, None);
                let environment = container.environment;
                let of_flags = krabka::judge(format, &broker, &environment.variables);
                let of_workload = fields::of_workload(pod.workload);
                for found in [
                    of_flags,
                    of_workload,
                    environment.findings,
                    environment.gaps,
                ] {
                    self.add_found(&found, &name);
                }
                self.manifests.deployment.cluster.count_node();
                (has_node, is_for_krabka) = (true, true);
            } else if container.may_run_kafka() {
                has_node |= self.add_kafka(container, number, pod, format.as_ref())?;
            }
        }
        let mut beside = pod.workload.containers().filter(|_| has_node);
        if let Some(yaml) = beside.find(|yaml| is_this_program(yaml)) {
            let gap = ConfigFinding::new(&yaml.place, beside_the_node());
            self.add_found(&[gap], &name);
        }
        let Some(format) = format else {
            return Ok(has_node);
        };
        if !has_node {
            let gap = ConfigFinding::new(&spec.place, node_after_format_unknown());
            self.add_found(&[gap], &name);
        }
        self.formats.push(PodFormat {
            pod,
            format,
            is_for_krabka,
        });
        Ok(true)
    }

    fn add_found(&mut self, findings: &[ConfigFinding], name: &Arc<str>) {
        for found in findings {
            let found = found.clone().in_service(Some(name));
            self.manifests.deployment.cluster.add_found(&found);
        }
    }

    /// Returns whether the container runs a node, or may do so.
    fn add_kafka(
        &mut self,
        mut container: PodContainer<'a>,
        number: usize,
        pod: Pod<'a>,
        format: Option<&Format>,
    ) -> Result<bool, ConfigFinding> {
        let (workload, machine) = (pod.workload, pod.machine());
        let (name, place) = (shown_name(&pod.shown_name()), &container.yaml.place);
        let refused = core::mem::take(&mut container.environment.findings);
        let instance = container.into_instance(self.in_pod(pod))?;
        let user = format::user_of_node(&instance);
        let other_ports = probes::other_ports(&instance);
        let reviewed = instance.review(&machine, self.dialect, &mut self.manifests.files);
        self.manifests.files.expansion.add(0, place)?;
        let Some(mut reviewed) = reviewed.transpose() else {
            return Ok(false);
        };
        self.add_found(&refused, &name);
        if let (Some(format), Ok(reviewed)) = (format, &mut reviewed) {
            self.add_found(&format.against_kafka(reviewed, user), &name);
        }
        self.manifests.deployment.add(NodeCandidate {
            name,
            workload: format!("{}/{}/{place}", workload.namespace, workload.object.name).into(),
            placement: Placement {
                number,
                replica: pod.ordinal,
                machine,
                profiles: workload.object.profiles.clone(),
                is_counted: workload.is_counted(),
            },
            reviewed,
            first_voters: format.map(Format::first_voters),
            other_ports,
        });
        Ok(true)
    }
}

fn is_krabka(container: &Yaml) -> bool {
    krabka::is_krabka(image_name(container))
}

/// Returns whether a resource of Flux, Argo CD or K3s installs a Kafka server. If it names no chart,
/// any mention of Kafka in its own name counts.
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
