//! The Kubernetes-specific rules for a `krabka-format` init container: its container runtime, its
//! user, and the DNS names of the initial voters.

use alloc::collections::BTreeMap;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::cluster_dns::{ClusterDns, DnsTarget};
use super::container::{PodContainer, image_name};
use super::objects::{Lookup, ObjectKind, boolean_at};
use super::security;
use super::variables::PodContext;
use super::workload::Pod;
use crate::container::yaml::Yaml;
use crate::deployment::format::{
    self, ContainerProcess, FormatContainer, FormatterImage, runtime_unknown,
};
use crate::deployment::reachability::host_not_given;
use crate::format_command::FormatVariables;

declare_rules! {
    fn root_refused() {
        name: "formatter/root-refused",
        code: NotChecked,
        check: Note,
        message: "not checked: a format container that runs as root under runAsNonRoot, which \
                  the kubelet does not start.",
        help: "Run it as the node's user.",
    }

    fn no_volume_group() {
        name: "formatter/no-volume-group",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the format command can write to a new volume.",
        help: "Set fsGroup in the pod's securityContext.",
    }

    fn exit_codes_lost() {
        name: "formatter/exit-codes-lost",
        code: FormatMismatch,
        check: Error,
        message: "in crun, this image exits with 0 even if it refuses a disk, so the node starts \
                  on another node's disk.",
        help: "Use the krabka-format-init image.",
    }

    fn runwasi_in_crun() {
        name: "formatter/runwasi-in-crun",
        code: FormatMismatch,
        check: Error,
        message: "the runwasi image does not start in crun.",
        help: "Use the krabka-format-init image.",
    }

    fn variant_missing() {
        name: "formatter/variant-missing",
        code: NotChecked,
        check: Note,
        message: "not checked: whether crun runs this image in WasmEdge, and the node as a Linux \
                  container.",
        help: "Annotate the pod with module.wasm.image/variant: compat-smart.",
    }

    fn krabka_may_wait(name: &str) {
        name: "formatter/krabka-may-wait",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the voters find each other before their pods are ready.",
        help: "Set publishNotReadyAddresses: true on the Service {name}.",
    }
}

/// The annotation with which crun runs an entry point in `WasmEdge`.
const VARIANT_ANNOTATION: &str = "module.wasm.image/variant";

/// Returns the command, mounts and user of a container. `image_uid` is the image's default user.
pub(super) fn read_process(
    container: &PodContainer<'_>,
    pod: Pod<'_>,
    image_uid: Option<u32>,
) -> ContainerProcess {
    let security = security::read(container.yaml, pod.workload.spec);
    let words = container.arguments.iter();
    ContainerProcess {
        words: words.map(|argument| argument.value.clone()).collect(),
        overrides_entrypoint: !container.yaml.items_at(&["command"]).is_empty(),
        place: container.command_place.clone(),
        mounts: container.mounts.clone(),
        user: format::effective_uid(&security, image_uid),
        variables: FormatVariables::of(&container.environment.variables),
        image: container
            .yaml
            .text_at(&["image"])
            .unwrap_or_default()
            .into(),
    }
}

/// Checks that the init container can start, and that its exit code reaches the kubelet.
pub(super) fn check(
    container: &Yaml,
    process: &ContainerProcess,
    context: PodContext<'_>,
) -> Vec<Diagnostic> {
    let at = |key, problem: Diagnostic| problem.at(&container.get(key).unwrap_or(container).place);
    let mut findings = Vec::new();
    let image = FormatterImage::from_image_name(image_name(container));
    let security = security::read(container, context.pod.workload.spec);
    if security.run_as_non_root.is_some() && process.user == Some(0) {
        findings.push(at("securityContext", root_refused()));
    }
    if let Some(image) = image {
        findings.extend(
            image
                .check_entrypoint(process)
                .map(|problem| at("command", problem)),
        );
        findings.extend(check_runtime(image, context).map(|problem| at("image", problem)));
    }
    findings
}

/// Checks that the pod's runtime can run the image. `packaging/run-in-crun` tests each image.
fn check_runtime(image: FormatterImage, context: PodContext<'_>) -> Option<Diagnostic> {
    let workload = context.pod.workload;
    let class = workload.spec.text_at(&["runtimeClassName"]);
    let handler = class.map(|name| match context.find(ObjectKind::RuntimeClass, name) {
        Lookup::Found(class) => class.yaml.text_at(&["handler"]).unwrap_or(name),
        Lookup::Missing | Lookup::Ambiguous => name,
    });
    let variant = workload.annotation(VARIANT_ANNOTATION);
    let is_crun = handler.map_or(variant.is_some(), |handler| handler.contains("crun"));
    let is_wasmtime = handler.is_some_and(|handler| handler.contains("wasmtime"));
    match image {
        FormatterImage::Native => None,
        FormatterImage::Wasm if is_crun => Some(exit_codes_lost()),
        FormatterImage::Runwasi if is_crun => Some(runwasi_in_crun()),
        FormatterImage::Init if is_crun && variant == Some("compat-smart") => None,
        FormatterImage::Init if is_crun => Some(variant_missing()),
        FormatterImage::Init | FormatterImage::Wasm | FormatterImage::Runwasi if is_wasmtime => {
            None
        }
        FormatterImage::Init
        | FormatterImage::Wasm
        | FormatterImage::Runwasi
        | FormatterImage::Other => Some(runtime_unknown()),
    }
}

/// Notes a missing `fsGroup`, without which a new volume belongs to root. This is not an error,
/// because some storage drivers make the volume world-writable.
pub(super) fn check_fs_group(format: &FormatContainer, pod: Pod<'_>) -> Vec<Diagnostic> {
    let has_group = pod
        .workload
        .spec
        .at(&["securityContext", "fsGroup"])
        .is_some();
    let may_be_unwritable = !has_group && format.needs_fs_group();
    format.findings(may_be_unwritable.then(no_volume_group))
}

/// The format container of one pod.
pub(super) struct PodFormat<'a> {
    pub(super) pod: Pod<'a>,
    pub(super) format: FormatContainer,
    /// True if the node is krabka, to which Kafka's cross-node rules do not apply.
    pub(super) is_for_krabka: bool,
}

/// Checks that the format commands of each cluster agree. Pods are grouped by cluster id or,
/// without one, by workload.
pub(super) fn check_clusters<'a>(
    formats: Vec<PodFormat<'a>>,
    names: &ClusterDns<'a>,
) -> Vec<Diagnostic> {
    let mut clusters = BTreeMap::<_, Vec<PodFormat<'_>>>::new();
    let mut findings = Vec::new();
    for pod_format in formats {
        if pod_format.is_for_krabka {
            findings.extend(
                pod_format
                    .format
                    .findings(check_voter_hosts(&pod_format, names)),
            );
        }
        let workload = pod_format.pod.workload;
        let id = pod_format.format.request().cluster_id();
        let id = id
            .map(|given| given.id.to_string())
            .ok_or(&workload.object.name);
        let cluster = (id, workload.namespace, &workload.object.profiles.0);
        clusters.entry(cluster).or_default().push(pod_format);
    }
    for formats in clusters.into_values() {
        let lacks_a_replica = formats
            .first()
            .is_some_and(|PodFormat { pod, format, .. }| {
                let mut voters = format.initial_voters().voters.into_values();
                voters.any(|voter| {
                    matches!(
                        names.resolve_in_pod(*pod, &voter.host),
                        DnsTarget::NoSuchReplica
                    )
                })
            });
        let formats = formats.into_iter().map(|pod_format| pod_format.format);
        findings.extend(format::check_cluster(formats, lacks_a_replica));
    }
    findings
}

/// Reports the first initial voter whose host may not resolve while the pods are starting.
fn check_voter_hosts<'a>(pod_format: &PodFormat<'a>, names: &ClusterDns<'a>) -> Option<Diagnostic> {
    let PodFormat { pod, format, .. } = pod_format;
    let mut voters = format.initial_voters().voters.into_values();
    voters.find_map(
        |voter| match names.resolve_in_pod(*pod, &voter.host.to_lowercase()) {
            DnsTarget::Pod(voter_pod) => {
                match names.governing_service(voter_pod, pod.workload.object) {
                    Ok(service) => {
                        let service = service?;
                        let publishes_unready =
                            boolean_at(&service.yaml, &["spec", "publishNotReadyAddresses"]);
                        (publishes_unready != Some(true)).then(|| krabka_may_wait(&service.name))
                    }
                    Err(problem) => Some(problem),
                }
            }
            DnsTarget::ProbablyUndefined | DnsTarget::External
                if !names.is_declared(&voter.host) =>
            {
                Some(host_not_given("--initial-controllers", &voter.host))
            }
            _ => None,
        },
    )
}
