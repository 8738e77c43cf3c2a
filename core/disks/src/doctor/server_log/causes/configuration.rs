//! Log patterns for configurations that Kafka rejects.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{Advice, KEEP_FILES, RUN_CHECK, RUN_DOCTOR};

const SET_KEY: Advice = Advice::AboutLine(
    "Set the key that the line names. In an image, node.id is the variable KAFKA_NODE_ID.",
);
const CORRECT_VALUE: Advice = Advice::AboutLine(
    "Correct the value of the key that the line names, or of its KAFKA_ variable.",
);
const IMAGE_MAY_ADVERTISE: Advice = Advice::Text(
    "If your files do not set the key, the image or chart does: read the server.properties in the \
     container, and use a newer image or mount your own file.",
);

causes! {
    // The file, and the roles
    Fatal FileNotMounted, "Utils.loadProps…NoSuchFileException" | "Utils.loadProps…FileNotFoundException",
        "Kafka cannot find its server.properties.",
        "Correct the path. In Kafka 4, the file is in config, not in config/kraft.";
    Fatal ServerProperties,
        "Setting default values of environment variables…Missing required configuration"
            | "KafkaDockerWrapper…Missing required configuration",
        "A required key is not set. The image apache/kafka drops its default server.properties as soon \
         as one KAFKA_* variable sets a key, or a file is mounted.",
        "Set the whole KRaft configuration: roles, node id, listeners and controllers. A cluster that \
         has run with ZooKeeper needs a migration first.", RUN_CHECK;
    Fatal ServerProperties,
        "Missing required configuration…zookeeper.connect" | "Missing required configuration \"process.roles"
            | "appears to be for a legacy cluster" | "ZooKeeperClientTimeoutException",
        "process.roles is not set. The configuration is for ZooKeeper, or the variables are \
         named for a different image.",
        "For a new cluster, set the KRaft keys. A cluster that has run with ZooKeeper needs a \
         migration before Kafka 4.", RUN_CHECK;
    Fatal ServerProperties, "Should not have ZK migrations enabled" | "does not support ZK migrations",
        "The controller has zookeeper.metadata.migration.enable, but its cluster was created without a \
         migration, or has a metadata.version that is too old for one.",
        "Remove the setting from the controllers. A migration needs new controllers with a current \
         metadata.version.", KEEP_FILES;
    Fatal ServerProperties,
        "must be included in the set of voters" | "must not be included in the set of voters",
        "node.id and process.roles do not match controller.quorum.voters, which must list all \
         controllers and no other node.",
        "Correct the list. A node that has run must keep its id.", RUN_CHECK;
    Fatal ServerProperties,
        "must contain a parseable set of" | "Each entry should be in the form" | "Failed to parse voter ID",
        "The list of controllers is missing, or does not parse.",
        "Write ID@HOST:PORT in controller.quorum.voters, or HOST:PORT in \
         controller.quorum.bootstrap.servers, with commas and without quotation marks.";

    // Listeners
    Fatal ServerProperties, "cannot use the nonroutable meta-address",
        "The node would advertise 0.0.0.0. Kafka advertises a listener's bind address unless \
         advertised.listeners overrides it. Kafka 3.9.0 also does this for the controller \
         listener.",
        "Leave the host empty in listeners, and set a real host in advertised.listeners.";
    Fatal ServerProperties, "inter.broker.listener.name must be a listener name",
        "The inter-broker listener is not advertised. Its default name is PLAINTEXT.",
        "Set inter.broker.listener.name to a name in advertised.listeners.", RUN_CHECK;
    Fatal ServerProperties,
        "No security protocol defined for listener" | "not found in listener.security.protocol.map"
            | "Invalid security protocol",
        "A listener has no valid entry in listener.security.protocol.map.",
        "Add a NAME:PROTOCOL entry for each listener. Brokers also need an entry for the \
         controller listener.";
    Fatal ServerProperties, "to a broker endpoint",
        "A listener does not parse. It may contain an empty or unexpanded variable.",
        "Write NAME://HOST:PORT, with commas between the listeners.", RUN_CHECK;
    Fatal ServerProperties,
        "Each listener must have a different" | "two listeners on the same port",
        "Two listeners have the same name or the same port.", "Give each listener a unique name and \
                                                               port.";
    Fatal ServerProperties, "advertised.listeners config must be empty",
        "This Kafka version rejects advertised.listeners on a dedicated controller.",
        "Remove advertised.listeners, or its KAFKA_ variable, from the controller.", IMAGE_MAY_ADVERTISE;
    Fatal ServerProperties, "must not contain KRaft controller listeners",
        "This Kafka version rejects a controller listener in advertised.listeners.",
        "Remove the controller listener from advertised.listeners.", IMAGE_MAY_ADVERTISE, RUN_CHECK;
    Fatal ServerProperties,
        "controller.listener.names must" | "must only contain KRaft controller listeners"
            | "advertised.listeners listener names must be" | "at least one broker advertised listener"
            | "at least one advertised listener",
        "listeners, advertised.listeners and controller.listener.names are inconsistent with \
         each other or with the node's roles.",
        "A controller has its controller listener in listeners, and a broker does not. A broker \
         advertises at least one other listener, with a name that listeners has.", RUN_CHECK;
    Fatal ServerProperties, "port out of range" | "invalid port number",
        "A listener's port is above 65535.", "Correct the port.";

    // Values
    Fatal SettingRefused, "fetchLogConfig…Invalid value" | "LogConfig.fromProps…Invalid value",
        "A topic has a stored setting that this Kafka version rejects.",
        "Start the previous Kafka version again, and change the setting there.", RUN_DOCTOR, KEEP_FILES;
    Fatal ServerProperties, "values must not be empty",
        "A list has an empty item.",
        "Remove the extra comma from the list, or set the variable that has left the item empty.", RUN_CHECK;
    Fatal ServerProperties, "Missing required configuration",
        "A key that Kafka needs is not set.",
        SET_KEY, RUN_CHECK;
    Fatal ServerProperties,
        "Invalid value…for configuration" | ".ConfigException"
            | "KafkaConfig…requirement failed" | "KafkaConfig…IllegalArgumentException"
            | "KafkaConfig…NumberFormatException" | "IllegalArgumentException: requirement failed"
            | "Invalid rule" | "PatternSyntaxException" | "principalType:principalName"
            | "No enum constant" | "Malformed \\uxxxx encoding",
        "Kafka rejects a configuration value.",
        CORRECT_VALUE, RUN_CHECK;
}
