//! Kubernetes manifests, and the init container of this program in them.

use super::Words;

rows! {
    // What Kubernetes refuses, and the limit
    value_needs_quotes(name: &str) => ManifestFile,
        "Kubernetes takes only text for {name}, and no number, boolean, list or map. Quote the value.";
    env_is_no_list() => ManifestFile,
        "Kubernetes refuses this env. Write a list whose items each have a name and a value.";
    too_many_replicas(most: usize) => ManifestFile,
        "the workload has more than {most} replicas, which is the limit of this check.";

    // What is not checked
    no_node() => NotChecked,
        "not checked: the manifests have no StatefulSet, Deployment or Pod with a node of Kafka.";
    of_operator(kind: &str, name: &str) => NotChecked,
        "not checked: an operator makes the nodes of the {kind} {name}.";
    of_chart(kind: &str, name: &str) => NotChecked,
        "not checked: the {kind} {name} installs a chart. Run: helm template CHART | krabka-format \
         check -";
    patch(name: &str) => NotChecked,
        "not checked: {name} is only a patch. Run: kubectl kustomize DIR | krabka-format check -";
    kustomization() => NotChecked,
        "not checked: what this kustomization changes. Run: kubectl kustomize DIR | krabka-format \
         check -";
    object_not_given(kind: Words, name: &str) => NotChecked,
        "not checked: the variables of the {kind} {name}. Give exactly one file that has it.";
    key_missing(kind: Words, name: &str, key: &str) => NotChecked,
        "not checked: the {kind} {name} lacks the key {key} in these files. Without it, the container \
         does not start.";
    volume_missing(name: &str) => NotChecked,
        "not checked: the pod lacks the volume {name} in these files. Without it, Kubernetes refuses \
         the pod.";
    format_needs(variable: &str) => NotChecked, "not checked: the format, which needs {variable}.";
    node_after_format_unknown() => NotChecked,
        "not checked: the node that starts after the format, since its image is not known.";

    // Services and names
    name_not_given(key: &str, host: &str) => ServiceUnclear,
        "{key} has the host {host}, which no Service in these files gives. A pod of a StatefulSet is \
         POD.SERVICE, where SERVICE is its serviceName.";
    name_of_no_pod(key: &str, host: &str, name: &str) => ServiceMismatch,
        "{key} has the host {host}, which no Service in these files gives. That pod is {name}.";
    service_missing(name: &str) => ServiceUnclear,
        "the controllers have names under the Service {name}, which these files lack. Add it, with \
         clusterIP: None.";
    service_of_other_name(name: &str, other: &str) => ServiceMismatch,
        "the controllers have names under the Service {name}, but their headless Service is {other}. \
         Give both the same name.";
    selects_no_given_pod(name: &str) => ServiceUnclear,
        "the selector of the Service {name} fits no pod in these files. Give it the labels of the \
         controller.";
    selects_nothing(name: &str) => ServiceMismatch,
        "the selector of the Service {name} does not fit the labels of the controller that is named \
         under it. Give both the same labels.";
    voter_among_pods(key: &str, host: &str) => ServiceUnclear,
        "{key} has the host {host} for one voter, but that Service leads to several pods. Write \
         POD.SERVICE.";
    port_not_given(name: &str, port: u16) => ServiceMismatch,
        "the Service {name} lacks port {port} of the controller. Add it to its ports.";
    port_leads_elsewhere(name: &str, port: u16, target: i32) => ServiceMismatch,
        "port {port} of the Service {name} leads to port {target}, which is no controller listener. \
         Change its targetPort.";
    listener_on_service(name: &str, host: &str) => ServiceMismatch,
        "the listener {name} has the host {host}, which is the address of a Service, so the node \
         cannot open it. Leave the host out.";
    name_needs_readiness(name: &str) => NameNeedsReadiness,
        "the Service {name} leads to a controller only once its pod is ready, but the probe waits for \
         a broker, which waits for the controller. Set publishNotReadyAddresses: true.";
    name_may_need_readiness(name: &str) => ServiceUnclear,
        "the Service {name} leads to a controller only once its pod is ready, which may be too late \
         for an election. Set publishNotReadyAddresses: true.";
    started_in_order() => NameNeedsReadiness,
        "the next voter is created only once this pod is ready, but its probe waits for a broker, \
         which waits for a majority. Set podManagementPolicy: Parallel.";
    service_variable(name: &str) => ServiceVariable,
        "Kubernetes gives the pod {name} for this Service, and the image's start script ends on \
         it. Set enableServiceLinks: false in the pod.";

    // The format and its node
    layout_of_krabka() => FormatDiffers,
        "the init container formats for krabka, but the node is Apache Kafka. Add --kafka-version.";
    seed_for_krabka() => FormatMismatch,
        "the init container formats for krabka, so Apache Kafka starts without its release, features \
         and users. Add --kafka-version.";
    layout_of_kafka() => FormatMismatch,
        "the init container formats for Apache Kafka, but the node is krabka. Remove --kafka-layout \
         and --kafka-version.";
    release_too_late(version: &str, release: &str) => FormatMismatch,
        "the init container writes metadata.version {version}, on which the image's Kafka {release} \
         stops. Give --release-version {release}.";
    other_node_id(formatted: i32, id: i32) => FormatMismatch,
        "the init container formats for node {formatted}, but the node has the id {id}. Derive both \
         from one variable.";
    other_cluster_id(formatted: &str, id: &str) => FormatMismatch,
        "the init container formats for the cluster {formatted}, but the node starts with {id}. Give \
         both the same id.";
    directory_not_formatted(path: &str) => FormatMismatch,
        "the init container does not format the node's log directory {path}. Give it that directory, \
         on a volume that both containers mount.";
    other_metadata_directory(path: &str) => FormatMismatch,
        "the node has its metadata log in {path}, but the init container writes it elsewhere. Give \
         that directory as --metadata-log-dir.";
    no_first_voters() => FormatMismatch,
        "the controller has no controller.quorum.voters, and the init container names no first \
         voters, so no leader is elected. Give --initial-controllers.";
    voter_is_broker(id: i32) => FormatMismatch,
        "the init container makes node {id} a voter, but it is no controller. Give it \
         --no-initial-controllers.";
    other_listener_name(formatted: &str, name: &str) => FormatMismatch,
        "the init container records the listener {formatted} for the voters, but the node has {name}. \
         Give --controller-listener-name {name}.";
}
