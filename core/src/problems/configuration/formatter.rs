//! This program in a container of its own, and the node that starts after it.

use super::Words;
use crate::problems::Detail;

rows! {
    // What is not checked
    format_needs(variable: &str) => NotChecked, "not checked: the format, which needs {variable}.";
    node_after_format_unknown() => NotChecked,
        "not checked: the node that starts after the format, since its image is not known.";
    other_command() => NotChecked,
        "not checked: this run of krabka-format, which is neither the only format nor doctor.";
    beside_the_node() => NotChecked,
        "not checked: a format that runs beside the node, which then does not wait for it. Make it an \
         init container.";
    not_awaited(name: &str) => NotChecked,
        "not checked: whether the format ends before a node starts. Let the node depend on {name}, \
         with condition: service_completed_successfully.";
    restarted() => NotChecked,
        "not checked: a format that Docker starts again whenever it ends. Remove restart.";
    root_refused() => NotChecked,
        "not checked: a format as root under runAsNonRoot, which kubelet does not start. Run it as the \
         user of the node.";
    user_not_known() => NotChecked,
        "not checked: whether the node runs as the user of the format. Give both the same number.";
    no_volume_group() => NotChecked,
        "not checked: whether the format may write to a new volume. Give the pod an fsGroup.";
    owner_not_known() => NotChecked,
        "not checked: whether the node may use the files of the format, whose user is another one. Run \
         both as one user.";
    format_not_writing() => NotChecked,
        "not checked: whether the format may write to its log directories. Mount them without \
         read-only.";

    // Its image
    program_missing() => FormatMismatch,
        "the image of krabka-format has neither this program nor a shell. Give only its arguments.";
    exit_codes_lost() => FormatMismatch,
        "in crun, this image ends each refusal with 0, so the node starts on another node's disk. Take \
         the image krabka-format-init.";
    runwasi_in_crun() => FormatMismatch,
        "the image for runwasi does not start in crun. Take the image krabka-format-init.";
    variant_missing() => NotChecked,
        "not checked: whether crun runs this image in WasmEdge, and the node in Linux. Annotate the \
         pod with module.wasm.image/variant: compat-smart.";
    runtime_unknown() => NotChecked,
        "not checked: whether the runtime runs this image, and returns its exit code. Name crun or \
         wasmtime as the runtime, or take the image krabka-format.";

    // Its runs
    writes_nothing() => FormatMismatch,
        "with --dry-run, the format writes nothing, and the node does not start. Remove the flag.";
    second_run_refused() => FormatMismatch,
        "the format runs before each start, and refuses a directory that it has formatted, so the \
         node starts only once. Add --ignore-formatted.";
    founding_unguarded() => FoundingUnguarded,
        "the format names first voters at each start, so lost volumes start a new, empty cluster. Add \
         --found-until and --replaced-nodes.";

    // Its credentials. No message has the path, since a user may have written a secret in its place.
    credentials_not_mounted() => FormatMismatch,
        "nothing is mounted at the path of --add-scram-file, so the format ends. Mount the file in \
         this container.";
    credentials_not_among_keys() => FormatMismatch,
        "the mounted object has no key with the name in --add-scram-file, so the format ends. Give \
         both the same name.";
    credentials_not_known() => NotChecked,
        "not checked: the file of --add-scram-file, which is not among these files.";
    credentials_on_broker() => StrictRefusal,
        "the format has --strict, and refuses credentials on a node that is not a controller, where \
         they have no effect. Remove --add-scram-file from this node.";
    credentials_refused(cause: Detail<'_>) => FormatMismatch,
        "the format refuses the file of --add-scram-file: {cause}";

    // A broker of krabka
    krabka_flag(name: &str) => NotChecked, "not checked: what {name} does to krabka.";
    krabka_value(name: &str) => NotChecked, "not checked: the value of {name} for krabka.";
    krabka_word() => NotChecked, "not checked: the command of krabka, which has more than flags.";
    krabka_doubt(cause: Words) => NotChecked,
        "not checked: whether this broker of krabka is reached, since {cause}.";
    krabka_names() => NotChecked,
        "not checked: whether the hosts of the first voters lead to the brokers of krabka.";
    krabka_may_wait(name: &str) => NotChecked,
        "not checked: whether the voters find each other before their pods are ready. Give the Service \
         {name} publishNotReadyAddresses: true.";

    // The format and its node
    files_of_other_user(formatter: i64, node: i64) => FormatMismatch,
        "the format runs as user {formatter}, so the node, as user {node}, cannot use its files. Run \
         both as user {node}.";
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
