//! Log patterns for the start scripts of container images, and the format command that they run.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{Advice, KEEP_IDENTITY, RUN_CHECK};

const NO_LINKS: Advice = Advice::Text("Set enableServiceLinks: false in the pod.");
const SET_VARIABLE: Advice =
    Advice::AboutLine("Set the variable that the line names in the container's environment.");
const CHANGE_VARIABLE: Advice = Advice::AboutLine("Change the variable as the line says.");
const CORRECT_SCRIPT: Advice = Advice::AboutLine(
    "Correct the script at or before the place that the line names. If the script is the image's, \
     remove the sed command or the mount that changes it.",
);
const CORRECT_COMMAND: Advice = Advice::AboutLine(
    "Correct the command. The names and paths of Kafka's tools differ between images.",
);
const CORRECT_FLAG: Advice = Advice::AboutLine("Correct the flag that the line is about.");
const CHOOSE_CLUSTER_ID: Advice = Advice::Text(
    "For a new cluster, generate an id with krabka-format random-uuid, and use it on all nodes. For \
     an existing cluster, use the cluster.id in meta.properties.",
);

causes! {
    // The variables of Kubernetes
    Fatal ServiceVariable | StartScript,
        "port is deprecated. Please use KAFKA_ADVERTISED" | "Invalid value tcp://",
        "The image reads a variable, such as KAFKA_PORT, that Kubernetes sets for a Service.", NO_LINKS;

    // The images' own checks
    Fatal StartScript, "\"KAFKA_PROCESS_ROLES\" is not set" | "ensure KAFKA_PROCESS_ROLES",
        "The image needs KAFKA_PROCESS_ROLES. Confluent's images have no ZooKeeper mode from 8.0 on, \
         which includes the tag latest.",
        "If the cluster uses ZooKeeper, pin the 7.x image that it has run with, and migrate to KRaft \
         before upgrading. For a new cluster, set the KRaft variables.", RUN_CHECK;
    Fatal StartScript,
        "KAFKA_ZOOKEEPER_CONNECT is required" | "dub ensure KAFKA_ZOOKEEPER_CONNECT"
            | "been configured to work in either Raft or Zook",
        "No roles are set, so the image does not start in KRaft mode.",
        "Set KAFKA_PROCESS_ROLES, or KAFKA_CFG_PROCESS_ROLES for Bitnami, and use an image that \
         supports KRaft.", RUN_CHECK;
    Fatal StartScript,
        "CLUSTER_ID is required" | "ensure CLUSTER_ID…FAILED" | "\"CLUSTER_ID\" is not set"
            | "CLUSTER_ID environment variable not set" | ": CLUSTER_ID: unbound variable",
        "The start script needs a cluster id.",
        "Set CLUSTER_ID in the container's environment.", CHOOSE_CLUSTER_ID;
    Fatal StartScript, "!1: unbound variable",
        "A variable that the image requires is not set, and the script fails before it prints the name.",
        "An SSL listener needs KAFKA_SSL_KEYSTORE_FILENAME, KAFKA_SSL_KEYSTORE_CREDENTIALS and \
         KAFKA_SSL_KEY_CREDENTIALS. A SASL listener needs KAFKA_OPTS.", RUN_CHECK;
    Fatal StartScript, ": KAFKA_…: unbound variable",
        "A variable that the start script needs is not set.", SET_VARIABLE, RUN_CHECK;
    Fatal StartScript, "libkafka.sh: line…: unbound variable",
        "Bitnami's start script cannot parse a value. The unbound variable is the script's own.",
        "Look for a malformed or empty entry in the listeners (NAME://HOST:PORT) and their protocol \
         map (NAME:PROTOCOL), and for lists of users and passwords that differ in length.", RUN_CHECK;
    Fatal StartScript,
        "environment variable…is not set" | "environment variable not set" | "dub ensure…FAILED"
            | "KRaft requires KAFKA_" | "KRaft mode requires"
            | "requires at least one process role" | ": unbound variable" | ": parameter not set"
            | ": parameter null or not set",
        "A variable that the start script needs is not set, or cannot be parsed.",
        SET_VARIABLE, RUN_CHECK;
    Fatal StartScript, "is not supported on a KRaft controller",
        "The image rejects KAFKA_ADVERTISED_LISTENERS on a dedicated controller.",
        "Remove the variable from the controller.";
    Fatal StartScript, "host is deprecated. Please use" | "advertised.port is deprecated",
        "The image rejects a deprecated variable.", "Use KAFKA_ADVERTISED_LISTENERS instead.";
    Fatal NotWritable, "writable] FAILED" | "file not writable",
        "The start script cannot write the configuration or the data.",
        "Run the container as the image's user, and make that user the owner of the mounted \
         volume.", RUN_CHECK;
    Fatal FileNotMounted | StartScript, "dub path…exists] FAILED" | "certs directory",
        "The start script cannot find a key store or its password file.",
        "Mount it where the image expects it.", RUN_CHECK;

    // The format
    Fatal StartScript | ClusterIdText, "does not appear to be a valid UUID",
        "The format command rejects the cluster id.",
        "For a new cluster, generate an id with krabka-format random-uuid, and use it on all \
         nodes.";
    Fatal StartScript, "argument --cluster-id",
        "The format command received no cluster id.",
        "Set the cluster id variable. If the id begins with a dash, write --cluster-id=ID.", CHOOSE_CLUSTER_ID;
    Fatal QuorumModeMismatch | StartScript,
        "you must specify one of the following" | "You cannot specify controller.quorum.voters"
            | "Cannot set kraft.version to",
        "The format flags do not match the configured quorum mode.",
        "A static quorum uses controller.quorum.voters and no quorum flag. A dynamic quorum uses \
         controller.quorum.bootstrap.servers and a flag such as --initial-controllers.", RUN_CHECK;
    Fatal InvalidVoter, "in dynamic voter string" | "No colon following",
        "The format command cannot parse --initial-controllers.",
        "Write each voter as ID@HOST:PORT:DIRECTORY_ID, and give all nodes the same list.";
    Fatal AlreadyFormatted, "is already formatted. Use --ignore-formatted",
        "The format command runs at each start, and fails because the directory is already \
         formatted.",
        "Add --ignore-formatted.", KEEP_IDENTITY;
    // The storage tool prints these without a stack trace, and without the word "error".
    Fatal CommandFails,
        "Unknown metadata.version" | "metadata.version… is not yet stable" | "Unsupported feature: "
            | "Can't parse feature=level string" | " is not supported for feature "
            | "Use --release-version instead of" | "SCRAM is only supported in metadata"
            | "You can only use --standalone on a controller",
        "The format command rejects a release version, a feature or a flag.", CORRECT_FLAG, RUN_CHECK;
    FatalWithInput CommandFails,
        "Failed to find equals sign in SCRAM argument" | "No equals sign found in SCRAM component"
            | "Expected configuration string to start with" | "Expected configuration string to end with"
            | "Unknown SCRAM configurations" | "Failed to decode given saltedPassword"
            | "Failed to decode given salt" | "Failed to parse iterations count"
            | "The add-scram mechanism… is not supported" | "The 'iterations' value must be"
            | "You must supply 'name' to add-scram"
            | "You must supply 'salt' with 'saltedpassword' to add-scram"
            | "supply one of 'password' or 'saltedpassword' to add-scram",
        "The format command rejects the value of --add-scram.",
        "Write 'SCRAM-SHA-256=[name=NAME,password=PASSWORD]', with the quotation marks.", RUN_CHECK;
    FatalWithInput CommandFails, "kafka-storage: error:" | "USAGE: ",
        "A Kafka command rejects its arguments.", "Correct the command.", RUN_CHECK;

    // Shells and runtimes
    Fatal CommandFails, "$'\\r'" | "bad interpreter" | "bash\\r",
        "A script has Windows (CRLF) line endings, or its interpreter is missing.",
        "Save the script with LF line endings, and check its #! line.";
    Fatal CommandFails, "exec format error",
        "The image is for a different CPU architecture, or a script has no #! line.",
        "Use an image for this architecture.";
    Fatal CommandFails,
        "/etc/kafka/docker/run: No such file" | "/etc/kafka/docker/run: not found"
            | "/etc/confluent/docker/run: No such file" | "/etc/confluent/docker/run: not found"
            | "/opt/bitnami/scripts/kafka/run.sh: No such file" | "/opt/bitnami/scripts/kafka/run.sh: not found",
        "The container's command runs the start script of another vendor's image.",
        "apache/kafka has /etc/kafka/docker/run, and cp-kafka has /etc/confluent/docker/run. In \
         Testcontainers, use KafkaContainer for Apache's image, and ConfluentKafkaContainer for Confluent's.";
    FatalWithInput CommandFails,
        "syntax error" | ": Syntax error: " | "unexpected EOF while looking for matching",
        "The shell cannot parse a script or the container's command.", CORRECT_SCRIPT, RUN_CHECK;
    FatalWithInput CommandFails,
        "command not found" | "sh: …: not found" | "executable file not found",
        "The container's command does not run.",
        CORRECT_COMMAND, RUN_CHECK;
    Fatal StartScript, "ERROR ==> ",
        "Bitnami's start script refuses the container's variables.",
        CHANGE_VARIABLE, RUN_CHECK;
}
