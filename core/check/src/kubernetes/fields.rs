//! Lists the fields of a node's workload, pod and container that are checked or harmless, and
//! reports every other field (INV-12).
//!
//! The tables follow Kubernetes 1.34. Value types and all other objects are left to a schema
//! validator such as kubeconform.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_config::definitions::typos::is_within_edit_distance;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::workload::Workload;
use crate::container::yaml::Yaml;
use crate::deployment::fields::NestedField::{HarmlessIf, ListOf, MapOf};
use crate::deployment::fields::{FieldTable, UncheckedField, field_not_checked};

declare_rules! {
    fn field_misspelt(name: &str, meant: StaticText) {
        name: "kubernetes/field-misspelt",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses the field {name}.",
        help: "Did you mean {meant}?",
    }

    fn field_misplaced(name: &str) {
        name: "kubernetes/field-misplaced",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses the field {name} here.",
        help: "Check its indentation, and the kind of the workload.",
    }

    fn mount_repeated() {
        name: "kubernetes/mount-repeated",
        code: ManifestFile,
        check: Error,
        message: "Kubernetes refuses two mounts with the same mountPath.",
        help: "Keep only one.",
    }
}

const OBJECT: FieldTable = FieldTable {
    checked: "apiVersion kind metadata spec",
    harmless: "status",
    ..FieldTable::NONE
};

const STATEFUL_SET: FieldTable = FieldTable {
    checked: "ordinals podManagementPolicy replicas selector serviceName",
    harmless: "minReadySeconds revisionHistoryLimit updateStrategy",
    unchecked: "",
    nested: &[
        MapOf("template", &TEMPLATE),
        MapOf("volumeClaimTemplates", &PVC),
        // `Delete` destroys the data when the set is scaled to zero.
        HarmlessIf("persistentVolumeClaimRetentionPolicy", |policy| {
            policy
                .pairs()
                .all(|(_, when)| when.text() == Some("Retain"))
        }),
    ],
};

/// A `Deployment`, a `ReplicaSet` or a `DaemonSet`.
const OTHER_WORKLOAD: FieldTable = FieldTable {
    checked: "replicas selector",
    harmless: "minReadySeconds progressDeadlineSeconds revisionHistoryLimit strategy updateStrategy",
    unchecked: "",
    nested: &[MapOf("template", &TEMPLATE), HarmlessIf("paused", is_off)],
};

const TEMPLATE: FieldTable = FieldTable {
    checked: "metadata",
    nested: &[MapOf("spec", &POD)],
    ..FieldTable::NONE
};

const PVC: FieldTable = FieldTable {
    checked: "metadata",
    harmless: "apiVersion kind status",
    unchecked: "",
    nested: &[MapOf("spec", &PVC_SPEC)],
};

const PVC_SPEC: FieldTable = FieldTable {
    checked: "",
    harmless: "resources selector storageClassName volumeAttributesClassName",
    unchecked: "dataSource dataSourceRef volumeName",
    nested: &[
        HarmlessIf("volumeMode", |mode| mode.text() == Some("Filesystem")),
        HarmlessIf("accessModes", |modes| {
            let mut modes = modes.items().iter().filter_map(Yaml::text);
            modes.any(|mode| matches!(mode, "ReadWriteOnce" | "ReadWriteOncePod" | "ReadWriteMany"))
        }),
    ],
};

const POD: FieldTable = FieldTable {
    checked: "containers dnsConfig dnsPolicy enableServiceLinks hostAliases hostNetwork hostname \
             initContainers setHostnameAsFQDN subdomain",
    harmless: "affinity automountServiceAccountToken hostIPC hostPID imagePullSecrets nodeName \
               nodeSelector os overhead preemptionPolicy priority priorityClassName \
               runtimeClassName schedulerName serviceAccount serviceAccountName \
               shareProcessNamespace terminationGracePeriodSeconds tolerations \
               topologySpreadConstraints",
    unchecked: "activeDeadlineSeconds ephemeralContainers hostUsers hostnameOverride readinessGates \
             resourceClaims resources schedulingGates",
    nested: &[
        MapOf("securityContext", &POD_SECURITY),
        MapOf("volumes", &VOLUME),
        HarmlessIf("restartPolicy", |policy| policy.text() == Some("Always")),
    ],
};

const POD_SECURITY: FieldTable = FieldTable {
    checked: "fsGroup runAsGroup runAsNonRoot runAsUser supplementalGroups",
    harmless: "fsGroupChangePolicy seLinuxChangePolicy supplementalGroupsPolicy",
    unchecked: "windowsOptions",
    nested: &[
        HarmlessIf("appArmorProfile", is_usual_profile),
        HarmlessIf("seccompProfile", is_usual_profile),
        HarmlessIf("seLinuxOptions", is_empty),
        HarmlessIf("sysctls", is_empty),
    ],
};

const VOLUME: FieldTable = FieldTable {
    checked: "configMap downwardAPI ephemeral hostPath name nfs persistentVolumeClaim projected secret",
    harmless: "",
    unchecked: "awsElasticBlockStore azureDisk azureFile cephfs cinder csi fc flexVolume flocker \
             gcePersistentDisk gitRepo glusterfs image iscsi photonPersistentDisk portworxVolume \
             quobyte rbd scaleIO storageos vsphereVolume",
    nested: &[MapOf("emptyDir", &EMPTY_DIR)],
};

const EMPTY_DIR: FieldTable = FieldTable {
    harmless: "medium sizeLimit",
    ..FieldTable::NONE
};

const CONTAINER: FieldTable = FieldTable {
    checked: "args command image name",
    harmless: "imagePullPolicy resizePolicy stdin stdinOnce terminationMessagePath \
               terminationMessagePolicy tty workingDir",
    unchecked: "restartPolicy restartPolicyRules volumeDevices",
    nested: &[
        ListOf("env", &ENV_VAR),
        MapOf("envFrom", &ENV_FROM),
        MapOf("lifecycle", &LIFECYCLE),
        MapOf("livenessProbe", &PROBE),
        MapOf("ports", &PORT),
        MapOf("readinessProbe", &PROBE),
        MapOf("resources", &RESOURCES),
        MapOf("securityContext", &SECURITY),
        MapOf("startupProbe", &PROBE),
        MapOf("volumeMounts", &MOUNT),
    ],
};

const ENV_VAR: FieldTable = FieldTable {
    checked: "name value",
    nested: &[MapOf("valueFrom", &VALUE_FROM)],
    ..FieldTable::NONE
};

const VALUE_FROM: FieldTable = FieldTable {
    checked: "configMapKeyRef fieldRef resourceFieldRef secretKeyRef",
    unchecked: "fileKeyRef",
    ..FieldTable::NONE
};

const ENV_FROM: FieldTable = FieldTable {
    checked: "configMapRef prefix secretRef",
    ..FieldTable::NONE
};

/// The container is killed if its `postStart` fails.
const LIFECYCLE: FieldTable = FieldTable {
    harmless: "preStop",
    unchecked: "postStart stopSignal",
    ..FieldTable::NONE
};

const PROBE: FieldTable = FieldTable {
    checked: "exec httpGet tcpSocket",
    harmless: "failureThreshold initialDelaySeconds periodSeconds successThreshold \
               terminationGracePeriodSeconds timeoutSeconds",
    unchecked: "grpc",
    nested: &[],
};

const PORT: FieldTable = FieldTable {
    checked: "containerPort name",
    harmless: "hostIP hostPort",
    unchecked: "",
    nested: &[HarmlessIf("protocol", |name| name.text() == Some("TCP"))],
};

const RESOURCES: FieldTable = FieldTable {
    checked: "limits requests",
    unchecked: "claims",
    ..FieldTable::NONE
};

const SECURITY: FieldTable = FieldTable {
    checked: "capabilities readOnlyRootFilesystem runAsGroup runAsNonRoot runAsUser",
    harmless: "allowPrivilegeEscalation privileged procMount",
    unchecked: "windowsOptions",
    nested: &[
        HarmlessIf("appArmorProfile", is_usual_profile),
        HarmlessIf("seccompProfile", is_usual_profile),
        HarmlessIf("seLinuxOptions", is_empty),
    ],
};

const MOUNT: FieldTable = FieldTable {
    checked: "mountPath name readOnly subPath subPathExpr",
    harmless: "mountPropagation recursiveReadOnly",
    ..FieldTable::NONE
};

/// The maps between which wrong indentation can move a field.
const LEVELS: [&FieldTable; 6] = [
    &STATEFUL_SET,
    &OTHER_WORKLOAD,
    &POD,
    &POD_SECURITY,
    &CONTAINER,
    &SECURITY,
];

/// A name of at least this length may have two typos. A shorter name may have one.
const LONG_NAME_LENGTH: usize = 9;

fn is_off(value: &Yaml) -> bool {
    !value.is_on()
}

fn is_empty(value: &Yaml) -> bool {
    value.text().is_none() && value.items().is_empty() && value.pairs().next().is_none()
}

fn is_usual_profile(profile: &Yaml) -> bool {
    matches!(
        profile.text_at(&["type"]),
        Some("RuntimeDefault" | "Unconfined")
    )
}

/// Returns the findings about a workload and its pod, without those about their containers.
pub(super) fn check_workload(workload: &Workload<'_>) -> Vec<Diagnostic> {
    let yaml = &workload.object.yaml;
    let mut unchecked = Vec::new();
    let spec = match yaml.text_at(&["kind"]) {
        Some("Pod") => &POD,
        Some("StatefulSet") => &STATEFUL_SET,
        _ => &OTHER_WORKLOAD,
    };
    OBJECT.collect_unchecked(yaml, &mut unchecked);
    if let Some(own) = yaml.get("spec") {
        spec.collect_unchecked(own, &mut unchecked);
    }
    unchecked.iter().map(report_field).collect()
}

/// Returns the findings about a container.
pub(super) fn check_container(yaml: &Yaml) -> Vec<Diagnostic> {
    let mut unchecked = Vec::new();
    CONTAINER.collect_unchecked(yaml, &mut unchecked);
    let mut findings: Vec<Diagnostic> = unchecked.iter().map(report_field).collect();
    let mut targets = BTreeSet::new();
    for target in (yaml.items_at(&["volumeMounts"]).iter()).filter_map(|it| it.at(&["mountPath"])) {
        if !targets.insert(target.text()) {
            findings.push(mount_repeated().at(&target.place));
        }
    }
    findings
}

/// Reports a field as misspelt, misplaced or not checked. `kubectl` rejects unknown fields, but one
/// that resembles no known field may belong to a newer Kubernetes.
fn report_field(field: &UncheckedField<'_>) -> Diagnostic {
    let name = field.name;
    let max_typos = if name.len() < LONG_NAME_LENGTH { 1 } else { 2 };
    let is_near = |known: &&str| {
        let name = name.to_ascii_lowercase();
        let known = known.to_ascii_lowercase();
        is_within_edit_distance(name.as_bytes(), known.as_bytes(), max_typos)
    };
    let has_field = |fields: &FieldTable| fields.names().any(|known| known == name);
    let problem = if has_field(field.table) {
        field_not_checked(name)
    } else if let Some(suggestion) = field.table.names().find(is_near) {
        field_misspelt(name, StaticText(suggestion))
    } else if LEVELS.into_iter().any(has_field) {
        field_misplaced(name)
    } else {
        field_not_checked(name)
    };
    problem.at(&field.value.place)
}
