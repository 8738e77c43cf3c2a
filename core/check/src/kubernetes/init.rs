//! This program as an init container: whether its image runs, and whether it runs before the node.

use alloc::collections::BTreeMap;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;

use super::container::{PodContainer, image_name};
use super::names::{Name, Names};
use super::objects::{Lookup, ObjectKind, switch};
use super::security;
use super::variables::InPod;
use super::workload::Pod;
use crate::container::yaml::Yaml;
use crate::deployment::format::{self, Build, Format, Process, runtime_unknown};
use crate::deployment::reach::host_not_given;
use crate::rule::declare_rules;

declare_rules! {
    fn root_refused() {
        name: "formatter/root-refused",
        code: NotChecked,
        severity: Note,
        message: "not checked: a format container that runs as root under runAsNonRoot, which \
                  the kubelet does not start.",
        help: "Run it as the node's user.",
    }

    fn no_volume_group() {
        name: "formatter/no-volume-group",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the format command can write to a new volume.",
        help: "Set fsGroup in the pod's securityContext.",
    }

    fn exit_codes_lost() {
        name: "formatter/exit-codes-lost",
        code: FormatMismatch,
        severity: Error,
        message: "in crun, this image exits with 0 even if it refuses a disk, so the node starts \
                  on another node's disk.",
        help: "Use the krabka-format-init image.",
    }

    fn runwasi_in_crun() {
        name: "formatter/runwasi-in-crun",
        code: FormatMismatch,
        severity: Error,
        message: "the runwasi image does not start in crun.",
        help: "Use the krabka-format-init image.",
    }

    fn variant_missing() {
        name: "formatter/variant-missing",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether crun runs this image in WasmEdge, and the node as a Linux \
                  container.",
        help: "Annotate the pod with module.wasm.image/variant: compat-smart.",
    }

    fn krabka_may_wait(name: &str) {
        name: "formatter/krabka-may-wait",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the voters find each other before their pods are ready.",
        help: "Set publishNotReadyAddresses: true on the Service {name}.",
    }
}

/// The annotation with which crun runs an entry point in `WasmEdge`.
const VARIANT: &str = "module.wasm.image/variant";

/// Returns a container as the rules about a format see it. `of_image` is the user of its image.
pub(super) fn process(
    container: &PodContainer<'_>,
    pod: Pod<'_>,
    of_image: Option<u32>,
) -> Process {
    let security = security::of(container.yaml, pod.workload.spec);
    let words = container.arguments.iter();
    Process {
        words: words.map(|argument| argument.value.clone()).collect(),
        names_program: !container.yaml.items_at(&["command"]).is_empty(),
        place: container.command_place.clone(),
        mounts: container.mounts.clone(),
        user: format::user(&security, of_image),
    }
}

/// Returns what keeps an init container from ending before the node, with its own exit code.
pub(super) fn judge(container: &Yaml, process: &Process, pod: InPod<'_>) -> Vec<ConfigFinding> {
    let at =
        |key, problem| ConfigFinding::new(&container.get(key).unwrap_or(container).place, problem);
    let (mut found, build) = (Vec::new(), Build::of(image_name(container)));
    let security = security::of(container, pod.pod.workload.spec);
    if security.refuses_root.is_some() && process.user == Some(0) {
        found.push(at("securityContext", root_refused()));
    }
    if let Some(build) = build {
        found.extend(build.lacks(process).map(|problem| at("command", problem)));
        found.extend(under_runtime(build, pod).map(|problem| at("image", problem)));
    }
    found
}

/// `packaging/crun` has run each image in crun.
fn under_runtime(build: Build, pod: InPod<'_>) -> Option<Problem> {
    let workload = pod.pod.workload;
    let class = workload.spec.text_at(&["runtimeClassName"]);
    let handler = class.map(|name| match pod.find(ObjectKind::RuntimeClass, name) {
        Lookup::Found(class) => class.yaml.text_at(&["handler"]).unwrap_or(name),
        Lookup::Missing | Lookup::Ambiguous => name,
    });
    let variant = workload.annotation(VARIANT);
    let is_crun = handler.map_or(variant.is_some(), |handler| handler.contains("crun"));
    let is_wasmtime = handler.is_some_and(|handler| handler.contains("wasmtime"));
    match build {
        Build::Native => None,
        Build::Wasm if is_crun => Some(exit_codes_lost()),
        Build::Runwasi if is_crun => Some(runwasi_in_crun()),
        Build::Init if is_crun && variant == Some("compat-smart") => None,
        Build::Init if is_crun => Some(variant_missing()),
        Build::Init | Build::Wasm | Build::Runwasi if is_wasmtime => None,
        Build::Init | Build::Wasm | Build::Runwasi | Build::Other => Some(runtime_unknown()),
    }
}

/// A new volume belongs to root, unless the pod has an `fsGroup`. Some drivers open it to everybody.
pub(super) fn volume_of_root(format: &Format, pod: Pod<'_>) -> Vec<ConfigFinding> {
    let has_group = pod
        .workload
        .spec
        .at(&["securityContext", "fsGroup"])
        .is_some();
    let may_be_closed = !has_group && format.needs_a_group();
    format.findings(may_be_closed.then(no_volume_group))
}

/// The format of one pod.
pub(super) struct PodFormat<'a> {
    pub(super) pod: Pod<'a>,
    pub(super) format: Format,
    /// True if its node is krabka, to which the rules between nodes of Kafka do not apply.
    pub(super) is_for_krabka: bool,
}

/// Applies the rules about a file of flags to the pods that share a cluster id, or else a workload.
pub(super) fn compare<'a>(formats: Vec<PodFormat<'a>>, names: &Names<'a>) -> Vec<ConfigFinding> {
    let (mut clusters, mut found) = (BTreeMap::<_, Vec<PodFormat<'_>>>::new(), Vec::new());
    for of_pod in formats {
        if of_pod.is_for_krabka {
            found.extend(of_pod.format.findings(unreached_voter(&of_pod, names)));
        }
        let workload = of_pod.pod.workload;
        let id = of_pod.format.request().cluster_id();
        let id = id
            .map(|given| given.id.to_string())
            .ok_or(&workload.object.name);
        let cluster = (id, workload.namespace, &workload.object.profiles.0);
        clusters.entry(cluster).or_default().push(of_pod);
    }
    for formats in clusters.into_values() {
        let lacks_a_replica = formats
            .first()
            .is_some_and(|PodFormat { pod, format, .. }| {
                let mut voters = format.first_voters().voters.into_values();
                voters.any(|voter| matches!(names.resolve(*pod, &voter.host), Name::NoSuchReplica))
            });
        let formats = formats.into_iter().map(|of_pod| of_pod.format);
        found.extend(format::compare(formats, lacks_a_replica));
    }
    found
}

fn unreached_voter<'a>(of_pod: &PodFormat<'a>, names: &Names<'a>) -> Option<Problem> {
    let PodFormat { pod, format, .. } = of_pod;
    let mut voters = format.first_voters().voters.into_values();
    voters.find_map(
        |voter| match names.resolve(*pod, &voter.host.to_lowercase()) {
            Name::Pod(voter_pod) => match names.service_of(voter_pod, pod.workload.object) {
                Ok(service) => {
                    let service = service?;
                    let is_early = switch(&service.yaml, &["spec", "publishNotReadyAddresses"]);
                    (is_early != Some(true)).then(|| krabka_may_wait(&service.name))
                }
                Err(problem) => Some(problem),
            },
            Name::Unlikely | Name::Outside if !names.is_declared(&voter.host) => {
                Some(host_not_given("--initial-controllers", &voter.host))
            }
            _ => None,
        },
    )
}
