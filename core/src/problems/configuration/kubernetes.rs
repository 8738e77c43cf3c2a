//! Kubernetes manifests.

use super::Words;
use crate::problems::Problem;

rows! {
    // What Kubernetes refuses, and the limit
    value_needs_quotes(name: &str) => ManifestFile,
        "Kubernetes takes only text for {name}, and no number, boolean, list or map. Quote the value.";
    env_is_no_list() => ManifestFile,
        "Kubernetes refuses this env. Write a list whose items each have a name and a value.";
    other_api_version(expected: Words) => ManifestFile,
        "Kubernetes has this kind in no such apiVersion. Write {expected}.";
    selector_missing() => ManifestFile,
        "Kubernetes refuses a workload without selector.matchLabels. Give it the labels of the \
         template.";
    selector_misses_template(label: &str) => ManifestFile,
        "Kubernetes refuses this selector, since the template lacks the label {label} with this \
         value. Give both the same labels.";
    policy_unknown() => ManifestFile,
        "Kubernetes refuses this podManagementPolicy. Write Parallel or OrderedReady.";
    port_name_malformed(name: &str, most: usize) => ManifestFile,
        "Kubernetes refuses the port name {name}. Use at most {most} small letters, digits and \
         hyphens.";
    port_repeated() => ManifestFile,
        "Kubernetes refuses this port, since an earlier one has its name or its number. Change one.";
    port_name_missing() => ManifestFile,
        "Kubernetes refuses a port without a name in a Service with several. Name each.";
    ports_missing() => ManifestFile,
        "Kubernetes refuses a Service with an address and no ports. Add them, or clusterIP: None.";
    headless_with_node_ports() => ManifestFile,
        "Kubernetes refuses clusterIP: None for a NodePort or a LoadBalancer. Write two Services.";
    none_misspelt() => ManifestFile, "Kubernetes refuses this clusterIP. Write None.";
    node_port_without_type() => ManifestFile,
        "Kubernetes refuses a nodePort in a Service of the type ClusterIP. Set type: NodePort.";
    node_port_unusual(port: i32) => NotChecked,
        "not checked: whether the cluster allows the nodePort {port}. By default, they are 30000 to \
         32767.";
    field_misspelt(name: &str, meant: Words) => ManifestFile,
        "Kubernetes refuses the field {name}. Did you mean {meant}?";
    field_misplaced(name: &str) => ManifestFile,
        "Kubernetes refuses the field {name} here. Check its indentation, and the kind of the workload.";
    value_beside_source(name: &str) => ManifestFile,
        "Kubernetes refuses both value and valueFrom for {name}. Keep only one.";
    field_path_unknown() => ManifestFile,
        "Kubernetes refuses this fieldPath. Write one such as metadata.name or status.podIP.";
    not_base64(key: &str) => ManifestFile,
        "Kubernetes refuses the key {key}, whose value is not base64. In a Secret, put plain text \
         under stringData.";
    volume_missing(name: &str) => ManifestFile,
        "Kubernetes refuses this mount, since the pod lacks the volume {name}. Correct the name, or \
         add the volume.";
    mount_repeated() => ManifestFile,
        "Kubernetes refuses a second mount at one mountPath. Keep only one.";
    quantity_malformed(name: &str) => ManifestFile,
        "Kubernetes refuses this amount of {name}. Write as in 500m, 512Mi or 2Gi.";
    request_above_limit(name: &str) => ManifestFile,
        "Kubernetes refuses a request of {name} above its limit. Lower the request.";
    reference_too_early(name: &str, variable: &str) => ManifestFile,
        "{variable} keeps $({name}) as it is, since Kubernetes replaces only earlier variables. \
         Define {name} earlier in env.";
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
    kustomization(key: &str) => NotChecked,
        "not checked: what {key} of this kustomization changes. Run: kubectl kustomize DIR | \
         krabka-format check -";
    kind_unknown(kind: &str, name: &str) => NotChecked,
        "not checked: the nodes of {name}, whose kind {kind} is not known. The known ones are \
         StatefulSet, Deployment, ReplicaSet, DaemonSet and Pod.";
    object_not_given(kind: Words, name: &str) => NotChecked,
        "not checked: the variables of the {kind} {name}. Give exactly one file that has it.";
    key_missing(kind: Words, name: &str, key: &str) => NotChecked,
        "not checked: the {kind} {name} lacks the key {key} in these files. Without it, the container \
         does not start.";
    object_missing(kind: Words, name: &str) => NotChecked,
        "not checked: the {kind} {name}, without which the pod does not start. Give exactly one file \
         that has it.";
    reference_not_replaced(name: &str, variable: &str) => NotChecked,
        "not checked: {variable} keeps $({name}) as it is, since no earlier variable has that name.";

    // Services and names
    name_not_given(key: &str, host: &str) => NotChecked,
        "not checked: the host {host} in {key}, which no Service in these files gives. A pod of a \
         StatefulSet is POD.SERVICE, where SERVICE is its serviceName. Declare another host with \
         --outside-name.";
    no_cluster_dns(host: &str) => NotChecked,
        "not checked: the host {host}, since this pod does not ask the DNS of the cluster. Set \
         dnsPolicy: ClusterFirstWithHostNet.";
    namespaces_differ(first: &str, second: &str) => NotChecked,
        "not checked: the controllers are named in the namespaces {first} and {second}, but their \
         manifests name none. Give all the same one, or set metadata.namespace.";
    name_of_no_pod(key: &str, host: &str, name: &str) => ServiceMismatch,
        "{key} has the host {host}, which no Service in these files gives. That pod is {name}.";
    service_missing(name: &str) => NotChecked,
        "not checked: the names of the pods under the Service {name}, which these files lack in the \
         pods' namespace. Add it, with clusterIP: None.";
    service_of_other_name(name: &str, other: &str) => ServiceMismatch,
        "the nodes have names under the Service {name}, but their headless Service is {other}. \
         Give both the same name.";
    selects_no_given_pod(name: &str) => NotChecked,
        "not checked: the Service {name}, whose selector fits no pod in these files. Give it the \
         labels of the node.";
    no_selector(name: &str) => NotChecked,
        "not checked: where the Service {name} leads, since it has no selector. Give it the labels of \
         the node.";
    selects_nothing(name: &str) => ServiceMismatch,
        "the selector of the Service {name} does not fit the labels of the node that is named \
         under it. Give both the same labels.";
    misses_advertiser(name: &str) => ServiceMismatch,
        "the broker advertises the Service {name}, whose selector does not fit the labels of its \
         pod. Give both the same labels.";
    broker_among_pods(host: &str) => NotChecked,
        "not checked: the host {host}, at which the other brokers fetch from this one, but which \
         leads to several pods. Write POD.SERVICE.";
    advertised_port_not_given(name: &str, port: i32) => ServiceMismatch,
        "the broker advertises port {port} of the Service {name}, which lacks it. Add it to its ports.";
    advertised_leads_elsewhere(name: &str, target: i32, listener: &str, bound: i32) => ServiceMismatch,
        "the advertised port of the Service {name} leads to port {target}, but the listener \
         {listener} has port {bound}. Change its targetPort.";
    port_name_unknown(name: &str) => ServiceMismatch,
        "asks for the port {name}, which is the name of no port of the pod";
    target_not_known(name: &str, cause: &Problem) => NotChecked,
        "not checked: the Service {name}, which {cause}. Correct its targetPort.";
    no_port_leads_to_node(name: &str) => NotChecked,
        "not checked: the Service {name}, of whose ports none leads to a listener of the node. \
         Correct its targetPort.";
    probe_fails(cause: &Problem, effect: Words) => ProbeFails,
        "the probe {cause}, so Kubernetes {effect}. Give it the address of a broker's listener.";
    probe_may_fail(cause: &Problem) => NotChecked,
        "not checked: whether the probe passes. It {cause}. Give it the address of a broker's listener.";
    server_may_be_missed(cause: &Problem) => NotChecked,
        "not checked: whether the node finds the controllers, since {cause}";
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
}
