//! Nodes in containers, of Compose or of Kubernetes.

use super::Words;
use crate::problems::Problem;

rows! {
    // A file that is not read
    template() => NotChecked,
        "not checked: this is a template. Check the file that it renders, as in: helm template CHART \
         | krabka-format check -";
    chart() => NotChecked,
        "not checked: this is a chart. Run: helm template CHART | krabka-format check -";
    script() => NotChecked,
        "not checked: this is a script. Check the server.properties that it writes, or its container \
         as a compose file.";
    other_yaml() => NotChecked,
        "not checked: this is neither a compose file nor a manifest. For the values of a chart, run: \
         helm template CHART -f FILE | krabka-format check -";
    too_large() => NotChecked, "not checked: the file is longer than 64 MiB.";

    // A node that is not checked
    command_not_followed(what: Words) => NotChecked,
        "not checked: its command replaces the start script, and has {what}, which is not followed.";
    command_before_script(what: Words) => NotChecked,
        "not checked: its command has {what}, which is not followed and may set more keys.";
    file_not_given() => NotChecked,
        "not checked: the server.properties that its command starts is not among the files.";
    chart_script_unknown() => NotChecked,
        "not checked: this init container, whose script is not that of Bitnami's chart 26 to 32, or has \
         further steps.";
    chart_needs(what: Words) => NotChecked, "not checked: this init container, which needs {what}.";
    chart_ignores(name: &str) => NotChecked,
        "not checked: {name}, which sets no key beside the file of Bitnami's chart. Put the key into \
         that file.";
    host_needs(name: &str, variable: &str) => NotChecked,
        "not checked: a host in {name}, which needs {variable}.";
    too_many_profiles(most: usize) => NotChecked,
        "not checked: the nodes of a cluster beyond its first {most} profiles or variants.";

    replicas_not_known() => NotChecked,
        "not checked: the further nodes, since the number of replicas is not known. Give a number.";
    // The command of a container
    image_lacks(program: &str) => CommandFails,
        "its command runs {program}, which this image lacks. Give the path that the image has, or \
         take another image.";
    not_executable(script: &str) => CommandFails,
        "its command runs {script}, which is mounted with mode 0644. Give its volume defaultMode: \
         0755, or put bash before the path.";
    bash_refuses() => CommandFails,
        "bash ends with a syntax error in the command that begins here. Close each quote, if and \
         brace, and put a command on both sides of each &&.";
    sh_refuses() => CommandFails,
        "sh ends with a syntax error in the command that begins here. It is not bash in this image: \
         run bash if the script needs that, and close each quote, if and brace.";
    command_ends() => CommandFails,
        "its command ends here, before it starts the node. Correct the exit, exec or && in this \
         line, or the command that fails under set -e.";
    format_flag_misspelt(meant: Words) => FormatMismatch,
        "kafka-storage format ends on a flag that it does not know. Write {meant}.";
    formats_only_once() => AlreadyFormatted,
        "at the second start, this format refuses the formatted volume, and the command ends before \
         the node. Add --ignore-formatted.";
    format_without_voters() => FormatMismatch,
        "the controller has no controller.quorum.voters, and this format names no first voters. Give \
         --standalone or --initial-controllers.";
    format_not_judged(what: Words) => NotChecked, "not checked: this kafka-storage, which has {what}.";
    nothing_formats() => NotChecked,
        "not checked: what formats the log directories, since kafka-server-start does not.";
    tests_other_directory() => NotChecked,
        "not checked: a later start, since its command looks for meta.properties outside the log \
         directories.";
    creates_in_log_directory() => NotChecked,
        "not checked: the folder that its command creates in a log directory, on which a broker may \
         stop.";

    // Hosts
    host_not_given(key: &str, host: &str) => NotChecked,
        "not checked: the host {host} in {key}, which nothing in these files gives. Correct it, or \
         declare it with --outside-name.";
    host_of_no_node(key: &str, host: &str) => NotChecked,
        "not checked: the host {host} in {key}, whose container is no node of this cluster. Correct \
         it, or declare a proxy with --outside-name.";
    controller_not_given(host: &str) => NotChecked,
        "not checked: the controllers, of which these files have none. Give their files too, or \
         --outside-name {host}.";
    voter_among_containers(key: &str, host: &str) => NotChecked,
        "not checked: the host {host} in {key}, which stands for one voter, but leads to several \
         containers. Give a name of that voter alone, such as POD.SERVICE.";
    listener_host_not_given(name: &str, host: &str) => NotChecked,
        "not checked: whether the node can open the listener {name}, whose host {host} nothing in \
         these files gives to this container. Leave the host out.";
    host_unknown(key: &str, host: &str, meant: &str) => HostUnknown,
        "{key} has the host {host}, which is no name of a service. Write {meant}.";
    host_maybe_outside(key: &str, host: &str) => HostUnlikely,
        "{key} has the host {host}, which is no name of a service. That works only if it is a name \
         of the machine that publishes the port.";
    host_of_other(key: &str, host: &str, other: &str, meant: &str) => HostUnknown,
        "{key} has the host {host} for {meant}, but that is a name of {other}. Give a name of {meant}.";
    listener_host_foreign(name: &str, host: &str) => HostUnknown,
        "the listener {name} has the host {host}, which is no name of this container, so the node \
         cannot open it. Leave the host out.";
    listener_on_loopback(name: &str, host: &str) => LocalhostAmongHosts,
        "the listener {name} has the host {host}, so nothing can connect to it by the container's \
         name. Leave the host out.";
    no_common_network(key: &str, host: &str) => NoCommonNetwork,
        "{key} has the host {host}, but the nodes have no common network with this name in it. Put \
         them into one network.";
    first_port_differs(listed: u16, name: &str, port: i32) => FormatDiffers,
        "the init container records port {listed} for this voter, but its listener {name} has port \
         {port}. Give both the same port.";
    all_first_ports_differ(first: &Problem) => ListenerMismatch,
        "no voter reaches another one: {first}";

    // The ports of clients
    clients_may_fail(cause: &Problem) => NotChecked,
        "not checked: whether clients reach the broker, since {cause}";
    advertised_port_differs(name: &str, advertised: i32, bound: i32) => ListenerMismatch,
        "the listener {name} advertises port {advertised} of its own container, but listens on port \
         {bound}. Give both the same port.";
    published_elsewhere(name: &str, advertised: i32, target: i32, bound: i32) => ListenerMismatch,
        "the listener {name} advertises port {advertised} of the machine, which leads to port \
         {target} of the container. Publish {advertised}:{bound}.";
    published_as_other(name: &str, advertised: i32, published: i32) => ListenerMismatch,
        "the listener {name} advertises port {advertised} of the machine, but is published on port \
         {published}. Advertise that port.";
    not_published(name: &str, advertised: i32, bound: i32) => ListenerMismatch,
        "the listener {name} advertises port {advertised} of the machine, which is not published. \
         Publish {advertised}:{bound}.";
    published_to_loopback(name: &str, host: &str) => ListenerMismatch,
        "the listener {name} has the host {host}, to which no published port leads. Leave the host \
         out of listeners.";
    not_advertised(name: &str) => ListenerMismatch,
        "the listener {name} is not advertised, so its clients get no address of the broker. Add it \
         to advertised.listeners.";
    name_of_container(name: &str, host: &str) => NotChecked,
        "not checked: whether the machine resolves {host}, which the published listener {name} \
         advertises. Advertise localhost there, or declare the name with --outside-name.";
    client_port_closed(client: &str, port: i32) => ListenerMismatch,
        "{client} bootstraps at port {port}, which no listener for clients has. Give it the port of one.";
    client_sent_to_itself(client: &str, name: &str, host: &str) => LocalhostAmongHosts,
        "{client} bootstraps at the listener {name}, which sends it to {host}, its own container. Give \
         it a listener that advertises the service.";
    client_asks_itself(client: &str) => LocalhostAmongHosts,
        "{client} bootstraps at localhost, which is its own container. Give it the broker's service, \
         with the port of a listener that advertises that name.";
    client_host_unknown(client: &str) => HostUnknown,
        "{client} bootstraps at a host that is no name of a service. Give it the broker's service.";
    client_in_other_network(client: &str) => NoCommonNetwork,
        "{client} bootstraps at a broker with which it has no common network. Put both into one network.";
    published_to_nothing(port: i32) => NotChecked,
        "not checked: whether clients reach the broker, since no listener has port {port}, or \
         another published one. Publish the port of a listener.";

    // Probes and health checks. The first rows are causes, which the later ones quote.
    probed_host_unknown(host: &str) => ProbeFails, "asks the host {host}, which is no name of a service";
    probed_port_closed(port: i32) => ProbeFails, "asks port {port}, which no listener has";
    probed_other_interface(name: &str, host: &str) => ProbeFails,
        "asks another address than {host}, on which the listener {name} listens";
    probed_with_http(name: &str) => ProbeFails, "speaks HTTP to the listener {name}";
    probed_controller(name: &str) => ProbeFails,
        "asks the controller listener {name} for what only a broker answers";
    probed_for_outside(name: &str, port: i32) => ProbeFails,
        "asks the listener {name}, whose advertised port {port} is closed inside the container";
    never_healthy(cause: &Problem, waiting: &str) => ProbeFails,
        "the healthcheck {cause}, so {waiting} never starts. Give it the address of a broker's \
         listener.";
    no_healthcheck(waiting: &str) => ProbeFails,
        "{waiting} waits for service_healthy, but the node has no healthcheck, so it never starts. Add \
         one, or wait for service_started.";
    may_be_unhealthy(cause: &Problem) => NotChecked,
        "not checked: whether the healthcheck passes. It {cause}. Give it the address of a broker's \
         listener.";

    // Ids and directories
    replicas_share_id(id: i32) => NodeIdRepeated,
        "its replicas all have node id {id}. Give each node a different id: with a service for each \
         in Compose, and from the ordinal of a StatefulSet in Kubernetes.";
    cluster_id_generated() => ClusterIdMissing,
        "it has no cluster id, so the image generates one that the other nodes refuse. Give all \
         nodes the same KAFKA_KRAFT_CLUSTER_ID. If a node has run, take the id in its \
         meta.properties.";
    directory_shared(path: &str, other: &str) => DirectoryShared,
        "{path} is the same directory on a volume as a log directory of {other}, so only one of the \
         nodes starts. Give each node a volume of its own.";
    replicas_share_directory(path: &str) => DirectoryShared,
        "{path} is the same directory on a volume for all its replicas, so only one of them starts. \
         Give each node a volume of its own.";

    // Whether the data lasts
    nothing_mounted(path: &str, data: &str) => NoVolume,
        "{path} is on no volume, so its data goes with the container. For a new node, mount a volume \
         at {data}.";
    no_volume(path: &str, data: &str, setting: &str) => NoVolume,
        "{path} is on no volume, so its data goes with the container. For a new node, mount a volume \
         at {data}, and set {setting}.";
    volume_unused(volume: &str, path: &str, setting: &str) => NoVolume,
        "the volume at {volume} stays empty: Kafka writes to {path}, whose data goes with the \
         container. Set {setting}. If the node has data, stop it and copy {path} there first.";
    volume_elsewhere(volume: &str, path: &str, data: &str, setting: &str) => NoVolume,
        "the volume at {volume} stays empty: Kafka writes to {path}, whose data goes with the \
         container. Mount a new volume at {data}, and set {setting}. If the node has data, stop it \
         and copy {path} there first.";
    directory_unused(volume: &str, path: &str, setting: &str) => NoVolume,
        "the volume at {volume} stays empty: Kafka writes to {path}, whose data goes with the \
         container. Let the image's user write to the mounted directory, and set {setting}. If the \
         node has data, stop it and copy {path} there first.";
    volume_of_root(volume: &str, data: &str, setting: &str) => VolumeOfRoot,
        "the image lacks {volume}, so a new volume there belongs to root, and the node cannot write \
         to it. For a new node, mount a volume at {data}, and set {setting}.";
    owner_not_known() => NotChecked,
        "not checked: whether something gives that volume to the image's user.";
    no_persistent_volume(path: &str, source: Words, target: &str) => NoVolume,
        "{path} is on no persistent volume, so its data goes with the pod. For a new node, mount \
         {source} at {target} with a subPath. The pod needs an fsGroup to write there.";
    persistent_volume_unused(volume: &str, path: &str, setting: &str) => NoVolume,
        "the volume at {volume} stays empty: Kafka writes to {path}, whose data goes with the pod. \
         For a new node, set {setting}. The pod needs an fsGroup to write there.";

    // The image's `VOLUME`. Its mount point stays in the volume around it, and would stop a broker
    // there. So the advice names a new volume.
    volume_hidden(volume: &str, path: &str, inner: &str) => VolumeHidden,
        "the image's VOLUME {inner} hides the volume at {volume}, so the data in {path} goes with \
         the container. Mount a new volume at {inner}. If the node has data, stop it and copy the \
         content of {inner} there first.";
    persistent_volume_hidden(volume: &str, path: &str, inner: &str, below: &str) => VolumeHidden,
        "the image's VOLUME {inner} hides the volume at {volume}, so the data in {path} goes with \
         the container. Mount the volume at {inner}, with {below} at the end of its subPath. If the \
         node has data, copy it out before the container ends.";
    unused_and_hidden(volume: &str, path: &str, data: &str, setting: &str) => VolumeHidden,
        "Kafka writes to {path}, whose data goes with the container, and the image's VOLUME {data} \
         hides that part of the volume at {volume}. Mount a new volume at {data}, and set {setting}. \
         If the node has data, stop it and copy {path} there first.";
    image_volume_inside(inner: &str, path: &str, data: &str, setting: &str) => VolumeHidden,
        "the image's VOLUME {inner} is a folder in the log directory {path}, on which a broker \
         stops. Mount a new volume at {data}, and set {setting}. If the node has data, copy all but \
         that folder there first.";
}
