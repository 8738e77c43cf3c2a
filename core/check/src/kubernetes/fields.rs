//! INV-12 for the fields of a node's workload, pod and container, as Kubernetes 1.34 has them. The
//! types of their values, and all other objects, are the job of a validator such as kubeconform.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::definitions::near::is_within;

use super::workload::Workload;
use crate::container::yaml::Yaml;
use crate::deployment::fields::Inner::{HarmlessIf, Has, ListOf};
use crate::deployment::fields::{Fields, LeftOver, field_not_judged};
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn field_misspelt(name: &str, meant: Words) {
        name: "kubernetes/field-misspelt",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses the field {name}.",
        help: "Did you mean {meant}?",
    }

    fn field_misplaced(name: &str) {
        name: "kubernetes/field-misplaced",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses the field {name} here.",
        help: "Check its indentation, and the kind of the workload.",
    }

    fn mount_repeated() {
        name: "kubernetes/mount-repeated",
        code: ManifestFile,
        severity: Error,
        message: "Kubernetes refuses two mounts with the same mountPath.",
        help: "Keep only one.",
    }
}

const OBJECT: Fields = Fields {
    judged: "apiVersion kind metadata spec",
    harmless: "status",
    ..Fields::NONE
};

const STATEFUL_SET: Fields = Fields {
    judged: "ordinals podManagementPolicy replicas selector serviceName",
    harmless: "minReadySeconds revisionHistoryLimit updateStrategy",
    others: "",
    inner: &[
        Has("template", &TEMPLATE),
        Has("volumeClaimTemplates", &CLAIM),
        // `Delete` takes the records with a scaling to zero.
        HarmlessIf("persistentVolumeClaimRetentionPolicy", |policy| {
            (policy.pairs()).all(|(_, when)| when.text() == Some("Retain"))
        }),
    ],
};

/// A `Deployment`, a `ReplicaSet` or a `DaemonSet`.
const OTHER_WORKLOAD: Fields = Fields {
    judged: "replicas selector",
    harmless: "minReadySeconds progressDeadlineSeconds revisionHistoryLimit strategy updateStrategy",
    others: "",
    inner: &[Has("template", &TEMPLATE), HarmlessIf("paused", is_off)],
};

const TEMPLATE: Fields = Fields {
    judged: "metadata",
    inner: &[Has("spec", &POD)],
    ..Fields::NONE
};

const CLAIM: Fields = Fields {
    judged: "metadata",
    harmless: "apiVersion kind status",
    others: "",
    inner: &[Has("spec", &CLAIM_SPEC)],
};

const CLAIM_SPEC: Fields = Fields {
    judged: "",
    harmless: "resources selector storageClassName volumeAttributesClassName",
    others: "dataSource dataSourceRef volumeName",
    inner: &[
        HarmlessIf("volumeMode", |mode| mode.text() == Some("Filesystem")),
        HarmlessIf("accessModes", |modes| {
            let mut modes = modes.items().iter().filter_map(Yaml::text);
            modes.any(|mode| matches!(mode, "ReadWriteOnce" | "ReadWriteOncePod" | "ReadWriteMany"))
        }),
    ],
};

const POD: Fields = Fields {
    judged: "containers dnsConfig dnsPolicy enableServiceLinks hostAliases hostNetwork hostname \
             initContainers setHostnameAsFQDN subdomain",
    harmless: "affinity automountServiceAccountToken hostIPC hostPID imagePullSecrets nodeName \
               nodeSelector os overhead preemptionPolicy priority priorityClassName \
               runtimeClassName schedulerName serviceAccount serviceAccountName \
               shareProcessNamespace terminationGracePeriodSeconds tolerations \
               topologySpreadConstraints",
    others: "activeDeadlineSeconds ephemeralContainers hostUsers hostnameOverride readinessGates \
             resourceClaims resources schedulingGates",
    inner: &[
        Has("securityContext", &POD_SECURITY),
        Has("volumes", &VOLUME),
        HarmlessIf("restartPolicy", |policy| policy.text() == Some("Always")),
    ],
};

const POD_SECURITY: Fields = Fields {
    judged: "fsGroup runAsGroup runAsNonRoot runAsUser supplementalGroups",
    harmless: "fsGroupChangePolicy seLinuxChangePolicy supplementalGroupsPolicy",
    others: "windowsOptions",
    inner: &[
        HarmlessIf("appArmorProfile", is_usual_profile),
        HarmlessIf("seccompProfile", is_usual_profile),
        HarmlessIf("seLinuxOptions", is_empty),
        HarmlessIf("sysctls", is_empty),
    ],
};

const VOLUME: Fields = Fields {
    judged: "configMap downwardAPI ephemeral hostPath name nfs persistentVolumeClaim projected secret",
    harmless: "",
    others: "awsElasticBlockStore azureDisk azureFile cephfs cinder csi fc flexVolume flocker \
             gcePersistentDisk gitRepo glusterfs image iscsi photonPersistentDisk portworxVolume \
             quobyte rbd scaleIO storageos vsphereVolume",
    inner: &[Has("emptyDir", &EMPTY_DIR)],
};

const EMPTY_DIR: Fields = Fields {
    harmless: "medium sizeLimit",
    ..Fields::NONE
};

const CONTAINER: Fields = Fields {
    judged: "args command image name",
    harmless: "imagePullPolicy resizePolicy stdin stdinOnce terminationMessagePath \
               terminationMessagePolicy tty workingDir",
    others: "restartPolicy restartPolicyRules volumeDevices",
    inner: &[
        ListOf("env", &VARIABLE),
        Has("envFrom", &VARIABLES),
        Has("lifecycle", &LIFECYCLE),
        Has("livenessProbe", &PROBE),
        Has("ports", &PORT),
        Has("readinessProbe", &PROBE),
        Has("resources", &RESOURCES),
        Has("securityContext", &SECURITY),
        Has("startupProbe", &PROBE),
        Has("volumeMounts", &MOUNT),
    ],
};

const VARIABLE: Fields = Fields {
    judged: "name value",
    inner: &[Has("valueFrom", &VALUE_FROM)],
    ..Fields::NONE
};

const VALUE_FROM: Fields = Fields {
    judged: "configMapKeyRef fieldRef resourceFieldRef secretKeyRef",
    others: "fileKeyRef",
    ..Fields::NONE
};

const VARIABLES: Fields = Fields {
    judged: "configMapRef prefix secretRef",
    ..Fields::NONE
};

/// The container is killed if its `postStart` fails.
const LIFECYCLE: Fields = Fields {
    harmless: "preStop",
    others: "postStart stopSignal",
    ..Fields::NONE
};

const PROBE: Fields = Fields {
    judged: "exec httpGet tcpSocket",
    harmless: "failureThreshold initialDelaySeconds periodSeconds successThreshold \
               terminationGracePeriodSeconds timeoutSeconds",
    others: "grpc",
    inner: &[],
};

const PORT: Fields = Fields {
    judged: "containerPort name",
    harmless: "hostIP hostPort",
    others: "",
    inner: &[HarmlessIf("protocol", |name| name.text() == Some("TCP"))],
};

const RESOURCES: Fields = Fields {
    judged: "limits requests",
    others: "claims",
    ..Fields::NONE
};

const SECURITY: Fields = Fields {
    judged: "capabilities readOnlyRootFilesystem runAsGroup runAsNonRoot runAsUser",
    harmless: "allowPrivilegeEscalation privileged procMount",
    others: "windowsOptions",
    inner: &[
        HarmlessIf("appArmorProfile", is_usual_profile),
        HarmlessIf("seccompProfile", is_usual_profile),
        HarmlessIf("seLinuxOptions", is_empty),
    ],
};

const MOUNT: Fields = Fields {
    judged: "mountPath name readOnly subPath subPathExpr",
    harmless: "mountPropagation recursiveReadOnly",
    ..Fields::NONE
};

/// The maps between which a field strays by a wrong indentation.
const LEVELS: [&Fields; 6] = [
    &STATEFUL_SET,
    &OTHER_WORKLOAD,
    &POD,
    &POD_SECURITY,
    &CONTAINER,
    &SECURITY,
];

/// A name of this length may have two slips. A shorter one may have one.
const LONG_NAME: usize = 9;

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
pub(super) fn of_workload(workload: &Workload<'_>) -> Vec<ConfigFinding> {
    let (yaml, mut left_over) = (&workload.object.yaml, Vec::new());
    let spec = match yaml.text_at(&["kind"]) {
        Some("Pod") => &POD,
        Some("StatefulSet") => &STATEFUL_SET,
        _ => &OTHER_WORKLOAD,
    };
    OBJECT.left_over(yaml, &mut left_over);
    if let Some(own) = yaml.get("spec") {
        spec.left_over(own, &mut left_over);
    }
    left_over.iter().map(finding).collect()
}

/// Returns the findings about a container.
pub(super) fn of_container(yaml: &Yaml) -> Vec<ConfigFinding> {
    let mut left_over = Vec::new();
    CONTAINER.left_over(yaml, &mut left_over);
    let mut found: Vec<ConfigFinding> = left_over.iter().map(finding).collect();
    let mut targets = BTreeSet::new();
    for target in (yaml.items_at(&["volumeMounts"]).iter()).filter_map(|it| it.at(&["mountPath"])) {
        if !targets.insert(target.text()) {
            found.push(ConfigFinding::new(&target.place, mount_repeated()));
        }
    }
    found
}

/// `kubectl` refuses a field that Kubernetes lacks. One that is near no known field may be that of a
/// later release.
fn finding(field: &LeftOver<'_>) -> ConfigFinding {
    let name = field.name;
    let most_slips = if name.len() < LONG_NAME { 1 } else { 2 };
    let is_near = |known: &&str| {
        let (name, known) = (name.to_ascii_lowercase(), known.to_ascii_lowercase());
        is_within(name.as_bytes(), known.as_bytes(), most_slips)
    };
    let has_it = |fields: &Fields| fields.names().any(|known| known == name);
    let problem = if has_it(field.among) {
        field_not_judged(name)
    } else if let Some(meant) = field.among.names().find(is_near) {
        field_misspelt(name, Words(meant))
    } else if LEVELS.into_iter().any(has_it) {
        field_misplaced(name)
    } else {
        field_not_judged(name)
    };
    ConfigFinding::new(&field.value.place, problem)
}
