//! The start scripts of images, and the format that they run.

use super::{ASK_CHECK, KEEP_IDENTITY};

const NO_LINKS: &str = "Set enableServiceLinks: false in the pod.";

causes! {
    // The variables of Kubernetes
    Ends ServiceVariable | StartScript,
        "port is deprecated. Please use KAFKA_ADVERTISED" | "Invalid value tcp://",
        "The image reads a variable, such as KAFKA_PORT, that Kubernetes sets for a Service.", NO_LINKS;

    // The images' own checks
    Ends StartScript, "\"KAFKA_PROCESS_ROLES\" is not set" | "ensure KAFKA_PROCESS_ROLES",
        "The image needs KAFKA_PROCESS_ROLES. Confluent's images have no ZooKeeper mode from 8.0 on, \
         which includes the tag latest.",
        "If the cluster uses ZooKeeper, pin the 7.x image that it has run with, and migrate to KRaft \
         before upgrading. For a new cluster, set the KRaft variables.", ASK_CHECK;
    Ends StartScript,
        "KAFKA_ZOOKEEPER_CONNECT is required" | "dub ensure KAFKA_ZOOKEEPER_CONNECT"
            | "been configured to work in either Raft or Zook",
        "The image has got no roles, so it does not take the node for one of KRaft.",
        "Set KAFKA_PROCESS_ROLES, or KAFKA_CFG_PROCESS_ROLES for Bitnami, and use an image that has \
         KRaft.", ASK_CHECK;
    Ends StartScript,
        "environment variable…is not set" | "environment variable not set" | "dub ensure…FAILED"
            | "CLUSTER_ID is required" | "KRaft requires KAFKA_" | "KRaft mode requires"
            | "requires at least one process role" | ": unbound variable",
        "The start script needs a variable that is not set, or cannot split the value of one.", ASK_CHECK;
    Ends StartScript, "is not supported on a KRaft controller",
        "The image refuses KAFKA_ADVERTISED_LISTENERS on a node that is only a controller.",
        "Remove the variable there.";
    Ends StartScript, "host is deprecated. Please use" | "advertised.port is deprecated",
        "The image refuses a variable that is deprecated.", "Use KAFKA_ADVERTISED_LISTENERS instead.";
    Ends NotWritable, "writable] FAILED" | "file not writable",
        "The start script cannot write the configuration or the data.",
        "Run the container as the image's user, and give that user the mounted volume.", ASK_CHECK;
    Ends FileNotMounted | StartScript, "dub path…exists] FAILED" | "certs directory",
        "The start script does not find a key store, or the file with its password.",
        "Mount it where the image expects it.", ASK_CHECK;

    // The format
    Ends StartScript | ClusterIdText, "does not appear to be a valid UUID",
        "The format refuses the cluster id.",
        "For a new cluster, krabka-format random-uuid prints one. All its nodes need the same.";
    Ends StartScript, "argument --cluster-id",
        "The format has got no cluster id.",
        "Set the variable for it. An id that begins with a dash needs --cluster-id=ID.";
    Ends QuorumModeMismatch | StartScript,
        "you must specify one of the following" | "You cannot specify controller.quorum.voters"
            | "Cannot set kraft.version to",
        "The flags of the format do not fit the kind of quorum in the configuration.",
        "A static quorum has controller.quorum.voters and no flag. A dynamic one has \
         controller.quorum.bootstrap.servers, and a flag such as --initial-controllers.", ASK_CHECK;
    Ends InvalidVoter, "in dynamic voter string" | "No colon following",
        "The format cannot parse --initial-controllers.",
        "Write each voter as ID@HOST:PORT:DIRECTORY_ID, and give all nodes the same list.";
    Ends AlreadyFormatted, "is already formatted. Use --ignore-formatted",
        "The format runs at each start, and refuses a directory that it has formatted before.",
        "Add --ignore-formatted.", KEEP_IDENTITY;
    Quotes CommandFails, "kafka-storage: error:" | "Found non argument parameters" | "USAGE: ",
        "Kafka's program refuses its command line.", "Correct the command.", ASK_CHECK;

    // Shells and runtimes
    Ends CommandFails, "$'\\r'" | "bad interpreter" | "bash\\r",
        "A script has the line ends of Windows, or names a shell that is missing.",
        "Save it with LF, and check its first line.";
    Ends CommandFails, "exec format error",
        "The image is for another processor, or a script lacks its line #!.",
        "Use an image for this architecture.";
    Quotes CommandFails,
        "command not found" | "sh: …: not found" | "executable file not found" | "syntax error",
        "The container's command does not run.",
        "Correct it. The images have Kafka's tools under different names and paths.", ASK_CHECK;
    Ends StartScript, "ERROR ==> ",
        "Bitnami's start script refuses the container's variables.", ASK_CHECK;
}
