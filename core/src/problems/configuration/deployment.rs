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
    too_large() => NotChecked, "not checked: the file is longer than 1 MiB.";

    // A node that is not checked
    command_not_followed(what: &str) => NotChecked,
        "not checked: its command replaces the start script, and has {what}, which is not followed.";
    command_before_script(what: &str) => NotChecked,
        "not checked: its command has {what} before the start script, which may set more keys.";
    file_not_given() => NotChecked,
        "not checked: the server.properties that its command starts is not among the files.";
    file_prepared() => NotChecked,
        "not checked: the keys that the script of its init container adds, such as node.id.";
    host_needs(name: &str, variable: &str) => NotChecked,
        "not checked: a host in {name}, which needs {variable}.";
    too_many_profiles(most: usize) => NotChecked,
        "not checked: the nodes of a cluster beyond its first {most} profiles or variants.";

    // Hosts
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
        "the listener {name} has the host {host}, so the other nodes cannot connect to it. Leave the \
         host out.";
    no_common_network(key: &str, host: &str) => NoCommonNetwork,
        "{key} has the host {host}, but the nodes have no common network with this name in it. Put \
         them into one network.";
    first_port_differs(listed: u16, name: &str, port: i32) => FormatDiffers,
        "the init container records port {listed} for this voter, but its listener {name} has port \
         {port}. Give both the same port.";
    all_first_ports_differ(first: &Problem) => ListenerMismatch,
        "no voter reaches another one: {first}";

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
