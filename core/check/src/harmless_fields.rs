//! The fields of Compose files and Kubernetes manifests whose values are safe to print.

use krabka_format_config::mask::known::{is_harmless, is_setting_name_char};

/// Fields of Compose files and Kubernetes manifests.
const HARMLESS_FIELDS: [&str; 41] = [
    "aliases",
    "apiVersion",
    "claimName",
    "clusterIP",
    "containerPort",
    "container_name",
    "depends_on",
    "enableServiceLinks",
    "env_file",
    "expose",
    "fieldPath",
    "fsGroup",
    "hostNetwork",
    "hostPort",
    "hostname",
    "image",
    "kind",
    "mem_limit",
    "memory",
    "mountPath",
    "name",
    "namespace",
    "network_mode",
    "networks",
    "podManagementPolicy",
    "port",
    "ports",
    "profiles",
    "publishNotReadyAddresses",
    "readOnly",
    "readOnlyRootFilesystem",
    "read_only",
    "replicas",
    "runAsGroup",
    "runAsNonRoot",
    "runAsUser",
    "serviceName",
    "subPath",
    "targetPort",
    "user",
    "volumes",
];

/// Returns whether the value of a Compose or Kubernetes field is safe to print.
pub(crate) fn is_harmless_field(name: &str) -> bool {
    HARMLESS_FIELDS.contains(&name)
}

/// Returns whether `subject` is a key or variable whose value must be hidden. Returns false for
/// harmless fields, flags and phrases.
pub(crate) fn is_masked_setting(subject: &str) -> bool {
    let is_name = !subject.starts_with('-') && subject.chars().all(is_setting_name_char);
    is_name && !is_harmless(subject) && !is_harmless_field(subject)
}
