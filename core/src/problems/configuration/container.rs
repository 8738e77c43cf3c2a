//! One container beside the keys of its node: its fields, variables, user, mounts, JVM and ports.

use super::Words;
use crate::problems::Detail;

rows! {
    // What is not understood
    field_not_judged(name: &str) => NotChecked,
        "not checked: what the field {name} does to the node.";
    field_needs(name: Words, variable: &str) => NotChecked,
        "not checked: the field {name}, which needs {variable}.";
    value_needs(name: &str, variable: &str) => NotChecked,
        "not checked: the value of {name}, which needs {variable}.";
    variable_not_known(name: &str) => NotChecked,
        "not checked: what the variable {name} does to the node.";
    variable_of_no_key(name: &str) => NotChecked,
        "not checked: {name} sets no key that Kafka is known to read. Correct it, or remove it.";
    variable_beside_file(name: &str) => NotChecked,
        "not checked: {name} sets no key, since the command gives Kafka a file. Put the key there.";
    mount_not_judged(target: &str) => NotChecked,
        "not checked: what the files that are mounted at {target} do to the start.";
    init_container_not_judged() => NotChecked,
        "not checked: what this init container does before the node starts.";
    instruction_not_judged(name: &str) => NotChecked,
        "not checked: what this {name} does to the image.";

    // The user
    named_user_refused(name: Words, uid: Detail<'_>) => UserRefused,
        "the image names its user {name}, so Kubernetes cannot tell that it is not root, and does not \
         start it. Add runAsUser: {uid}.";
    root_refused() => UserRefused,
        "Kubernetes does not start a container with runAsNonRoot and runAsUser: 0. Remove one.";
    user_not_known() => NotChecked,
        "not checked: whether the image gives its user by number, as runAsNonRoot needs. Add \
         runAsUser.";

    // Where the container writes
    root_read_only(purpose: Words, path: &str) => NotWritable,
        "{purpose} in {path}, which this makes read-only. Remove it, or mount a writable volume \
         there.";
    mount_read_only(purpose: Words, path: &str) => NotWritable,
        "{purpose} in {path}, but this mount is read-only. Mount a writable volume there, and other \
         files elsewhere.";
    user_cannot_write(purpose: Words, path: &str, uid: Detail<'_>) => NotWritable,
        "{purpose} in {path}, which is closed to this user. Run the container as the image's user, \
         {uid}.";
    group_cannot_write(purpose: Words, path: &str) => NotWritable,
        "{purpose} in {path}, which is open only to the group 0. Run the container with that group.";
    path_of_root(purpose: Words, path: &str, data: Words) => NotWritable,
        "{purpose} in {path}, which only root can create in this image. For a new node, choose a path \
         in {data}.";
    write_not_known(purpose: Words, path: &str) => NotChecked,
        "not checked: {purpose} in {path}, which may be closed to the container's user.";
    path_relative(purpose: Words) => NotChecked,
        "not checked: {purpose} in a relative path. Give the whole path.";
    claim_of_root(uid: Detail<'_>) => VolumeOfRoot,
        "a new claim belongs to root in most storage classes, so the node cannot write to it. Set \
         fsGroup: {uid} in the pod's securityContext.";
    host_path_of_root(uid: Detail<'_>) => VolumeOfRoot,
        "a new hostPath belongs to root, whatever fsGroup says, so the node cannot write to it. Give \
         the directory to the user {uid}.";
    directory_of_root(uid: Detail<'_>) => VolumeOfRoot,
        "this directory is missing, and Docker on Linux creates it for root, so the node cannot write \
         to it. Create it for the user {uid}.";
    lost_and_found(path: &str) => LostAndFound,
        "the log directory {path} is the root of this claim. On ext4, that has lost+found, on which a \
         broker stops. For a new node, add a subPath.";
    image_hidden(target: &str, hidden: Words) => ImageHidden,
        "the mount at {target} hides {hidden}, without which the container does not start. Mount it \
         elsewhere.";

    // The files that the node opens
    file_not_mounted(what: Words) => FileNotMounted,
        "{what} that this line names is neither in the image nor on a mount. Correct the path, or \
         mount the file.";
    file_not_among_keys(what: Words) => FileNotMounted,
        "{what} that this line names is none of the keys that are mounted there. Correct the path, or \
         add the key.";
    class_not_in_image(key: &str) => FileNotMounted,
        "{key} names a class that is none of Kafka's, and the image has only Kafka's jars. Remove \
         it, or mount the plugin's jar.";
    no_server_section() => FileNotMounted,
        "the JAAS file that this line names has no section KafkaServer. Add one.";
    file_not_beside(what: Words) => NotChecked,
        "not checked: {what} that this line names cannot be read in the mounted directory. Without \
         it, the node does not start.";
    file_not_known(what: Words) => NotChecked,
        "not checked: whether the container has {what} that this line names.";
    certificates_not_mounted() => NotChecked,
        "not checked: where the stores for TLS come from. Nothing is mounted at \
         /opt/bitnami/kafka/config/certs.";

    // Java
    option_in_quotes(name: Words) => JavaOptions,
        "{name} has quotation marks, so Java takes the quoted word for its main class. Remove them.";
    word_without_dash(name: Words, number: usize) => JavaOptions,
        "word {number} of {name} does not begin with a dash, so Java takes it for its main class. \
         Write each option without a blank in it.";
    option_malformed(name: Words, flag: Words) => JavaOptions,
        "Java refuses the form of {flag} in {name}. Write as in -Xmx512m, -XX:+UseG1GC or \
         -XX:MaxRAMPercentage=75, with blanks between the options.";
    option_gone(name: Words, flag: Words) => JavaOptions,
        "the image's Java refuses {flag} in {name}, which is an option of Java 8. Remove it.";
    option_not_known(name: Words, number: usize) => NotChecked,
        "not checked: whether Java takes word {number} of {name}.";
    two_collectors(first: Words, second: Words) => JavaOptions,
        "Java refuses {second} beside {first}. Choose one collector.";
    collector_beside_default(name: Words) => JavaOptions,
        "Java refuses {name} beside UseG1GC, which Kafka's script adds. Choose the collector in \
         KAFKA_JVM_PERFORMANCE_OPTS.";
    heap_inverted() => JavaOptions,
        "Java refuses an -Xms above its -Xmx. Give both the same size.";
    heap_tiny() => JavaOptions,
        "no node starts with this -Xmx, which counts in bytes if it has no unit. Write as in -Xmx1g.";
    heap_below_buffer() => JavaOptions,
        "the heap cannot hold the cleaner's buffer, which has 128 MiB by default, so the broker ends \
         with OutOfMemoryError. Raise -Xmx, or lower log.cleaner.dedupe.buffer.size.";
    heap_small() => NotChecked,
        "not checked: whether the node runs in so small a heap. Raise -Xmx.";
    limit_too_small() => MemoryLimit,
        "the node is killed at its start under this limit of memory. Give it 1 GiB or more.";
    limit_small() => NotChecked,
        "not checked: whether the node runs under so small a limit of memory.";
    heap_above_limit() => HeapAboveLimit,
        "-Xmx is above this limit of memory, so the node is killed if its heap grows. Lower -Xmx.";

    // Ports
    port_no_number(user: Words) => JavaOptions,
        "Java refuses this port for {user}. Write a number up to 65535.";
    port_of_listener(user: Words, port: u16, name: &str) => PortTaken,
        "{user} takes port {port}, so the listener {name} cannot open it. Choose another port.";
    port_of_jmx(port: u16) => PortTaken,
        "an agent and JMX both take port {port}. Give each its own.";
    port_of_neighbour(port: i32, other: &str) => PortTaken,
        "{other} listens on port {port} too, and both have the addresses of one machine. Give each \
         node its own ports.";
    port_published_twice(port: u16, other: &str) => PortTaken,
        "{other} publishes port {port} of the host too, so only one of them starts. Give each its own.";

    // Probes
    probe_lacks_program(program: &str, right: &str) => ProbeFails,
        "the image lacks {program}, so this probe never succeeds. Write {right}.";
    healthcheck_lacks_program(program: &str, right: &str) => NeverHealthy,
        "the image lacks {program}, so the container never becomes healthy. Write {right}.";

    // The start script
    cluster_id_no_uuid(name: &str) => StartScript,
        "the image's start script ends: before Kafka 3.7, {name} has to be a UUID in 22 characters of \
         base64. krabka-format random-uuid prints one.";
    cluster_id_with_blank(name: &str) => StartScript,
        "the image's start script ends: it splits {name} at its blank. krabka-format random-uuid \
         prints an id.";
    cluster_id_not_known(name: &str) => NotChecked,
        "not checked: whether this image takes such an id in {name}. For a new cluster, \
         krabka-format random-uuid prints one.";
    zookeeper_removed() => StartScript,
        "the image's start script ends: the image has Kafka 4, which has no mode for ZooKeeper. Name \
         the tag with which the cluster has run, or configure KRaft for a new one.";
}
