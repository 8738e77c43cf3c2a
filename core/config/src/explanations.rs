//! Explains the codes that group the named rules of this crate.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Explanation;

pub(crate) const EXPLANATIONS: &[Explanation] = &[
    Explanation {
        codes: &[Code::VolumeOfRoot],
        meaning: "A note: if the mount path does not exist in the image, Docker creates the volume \
                  with root as its owner.",
        advice: "For a new node, mount the volume where the note says. Otherwise, `chown` it to \
                 the image's user.",
    },
    Explanation {
        codes: &[Code::VolumeHidden],
        meaning: "The image declares a `VOLUME` below the mounted volume. Each container gets an \
                  empty volume there, so the data does not reach the mounted one.",
        advice: "Save the data before the container is removed. Then mount a volume at exactly the \
                 path of the `VOLUME`.",
    },
    Explanation {
        codes: &[Code::FormatMismatch],
        meaning: "The init container and its node disagree on the broker (Kafka or krabka), the \
                  metadata.version, an id, a directory or the quorum. Or the init container's \
                  image, user, files or flags prevent it from formatting for the node.",
        advice: "Correct the arguments of the init container.",
    },
    Explanation {
        codes: &[Code::FoundingUnguarded],
        meaning: "A format sets initial controllers at each start, so a majority of empty volumes \
                  bootstraps a new cluster. With `--standalone`, one empty volume does.",
        advice: "Add [`--found-until` and \
                 `--replaced-nodes`](../guide/format.md#format-at-every-start), or [their \
                 variables](../guide/format.md#if-you-cannot-edit-the-command).",
    },
    Explanation {
        codes: &[Code::FormatDiffers],
        meaning: "A note: the format flags differ from the node's configuration. No bootstrap \
                  record is lost, but voters with wrong ports elect no leader.",
        advice: "Correct the arguments of the format command.",
    },
    Explanation {
        codes: &[Code::NeedsLaterKafka],
        meaning: "The installed Kafka is older than `--kafka-version`, and does not start with a \
                  feature level of the format.",
        advice: "Pass the installed version, or upgrade Kafka first.",
    },
    Explanation {
        codes: &[Code::StoreNotSeen],
        meaning: "The whole directory of a key store or a trust store is absent where the format \
                  runs.",
        advice: "Nothing, if it is mounted only for the node. Otherwise, correct the path.",
    },
    Explanation {
        codes: &[Code::NodeIdRepeated],
        meaning: "Two nodes have the same id.",
        advice: "Give each node its own id.",
    },
    Explanation {
        codes: &[Code::NoFirstVoter],
        meaning: "All nodes join a quorum, but no node bootstraps it. In `doctor -c`, a controller \
                  has neither stored nor configured voters.",
        advice: "Pass `--standalone` to one node, or `--initial-controllers` to all initial \
                 controllers.",
    },
    Explanation {
        codes: &[Code::QuorumModesMixed],
        meaning: "The nodes have different quorum modes.",
        advice: "Use one mode. Only nodes with `--no-initial-controllers` may join nodes with \
                 `--standalone` or `--initial-controllers`. In Apache Kafka, such nodes may also \
                 join a static quorum.",
    },
    Explanation {
        codes: &[Code::VoterSetsDiffer],
        meaning: "The nodes have different `--initial-controllers` or controller listener names.",
        advice: "Pass the same list and the same `--controller-listener-name` to all nodes.",
    },
    Explanation {
        codes: &[Code::VoterWithoutNode],
        meaning: "A voter has no matching node in the files that `check` read.",
        advice: "Add the voter's configuration or command line, or correct the voter list.",
    },
    Explanation {
        codes: &[Code::VoterAddressRepeated],
        meaning: "Several voters have the same host and port.",
        advice: "Correct `--initial-controllers`.",
    },
    Explanation {
        codes: &[Code::ListenerMismatch],
        meaning: "`--controller-listener` is not the address that `--initial-controllers` has for \
                  the node.",
        advice: "Correct one of the two addresses.",
    },
    Explanation {
        codes: &[Code::ServerProperties],
        meaning: "Kafka rejects the configuration, or a path in it is clearly a mistake.",
        advice: "Correct the key that the message names.",
    },
    Explanation {
        codes: &[Code::StartScript],
        meaning: "The image's start script exits before it starts Kafka.",
        advice: "Set or remove the variable that the message names.",
    },
    Explanation {
        codes: &[Code::CommandFails],
        meaning: "The container's command exits before it starts the node.",
        advice: "Correct the line that the message names. In Apache's and Bitnami's images, `sh` \
                 is not bash.",
    },
    Explanation {
        codes: &[Code::ComposeFile],
        meaning: "Compose rejects the file, or it exceeds the [limits](check.md#limits) of \
                  `check`.",
        advice: "Correct the line. `docker compose config` shows what Compose reads.",
    },
    Explanation {
        codes: &[Code::ValueAsTyped],
        meaning: "Java treats quotes, a trailing comment and a byte order mark as literal text, \
                  and drops a single backslash.",
        advice: "Remove those characters. In paths, write `/` instead of a backslash.",
    },
    Explanation {
        codes: &[Code::RepeatedKey],
        meaning: "A file sets the same key to different values. The last value is used.",
        advice: "Remove the unwanted line.",
    },
    Explanation {
        codes: &[Code::ConflictMarkers],
        meaning: "The file has the markers of a merge conflict. Kafka reads both sides.",
        advice: "Finish the merge.",
    },
    Explanation {
        codes: &[Code::UnknownKey, Code::RemovedKey],
        meaning: "Kafka ignores the key. It is misspelt, is a topic setting, or belongs to another \
                  Kafka version.",
        advice: "Correct the key, or remove it. If a plugin reads it, no action is needed. A node \
                 that has run must keep its id, its log directories and its voters.",
    },
    Explanation {
        codes: &[Code::StartScriptVaries],
        meaning: "In some builds of this image, the start script fails with these variables. The \
                  tag does not identify the build.",
        advice: "Set the variable that the note names. If the node starts, no action is needed.",
    },
    Explanation {
        codes: &[Code::VariableNotRead],
        meaning: "The variable is named for a different image, so it has no effect.",
        advice: "Remove it, or rename it. A node that has run must keep its ids, its log \
                 directories and its voters.",
    },
    Explanation {
        codes: &[Code::DefaultPassword, Code::PasswordMissing],
        meaning: "A listener with SASL needs a password that no variable sets. Bitnami's image has \
                  [a public default, or none](kafka-compatibility.md#bitnami-passwords).",
        advice: "Set the variable that the note names.",
    },
    Explanation {
        codes: &[Code::ValueRefused],
        meaning: "Kafka rejects a value that `format` does not need. Or only some Kafka versions \
                  reject it, and the node's version is unknown or a vendor's build.",
        advice: "Correct the value. To check it against a specific version, run `check \
                 --kafka-version VERSION`.",
    },
    Explanation {
        codes: &[Code::TemporaryLogDirectory],
        meaning: "`check`: a log directory is under `/tmp`, which the system may empty.",
        advice: "Use persistent storage.",
    },
    Explanation {
        codes: &[Code::ListenerNamesDiffer],
        meaning: "`check`: a node uses a controller listener name that the controller does not \
                  have.",
        advice: "Use the same `controller.listener.names` in all files.",
    },
    Explanation {
        codes: &[Code::LocalhostAmongHosts],
        meaning: "`check`: `localhost` is one of several hosts. It means a different machine on \
                  each node.",
        advice: "Use a host that the other nodes can resolve.",
    },
    Explanation {
        codes: &[Code::LoginMissing, Code::LoginNotSeen],
        meaning: "A SASL listener has no JAAS entry for one of its mechanisms. `login-not-seen` is \
                  a note: the JVM options are unknown, so a JAAS file may have the entry.",
        advice: "Set `listener.name.LISTENER.MECHANISM.sasl.jaas.config`, in lowercase. Run \
                 `doctor` with the node's `KAFKA_OPTS`.",
    },
    Explanation {
        codes: &[Code::LoginMalformed],
        meaning: "Kafka cannot parse a JAAS entry. The entry is not printed, because it may \
                  contain secrets.",
        advice: "Write `CLASS required NAME=\"VALUE\";`.",
    },
    Explanation {
        codes: &[Code::LoginRefused],
        meaning: "The node cannot authenticate to its own controller.",
        advice: "Enable the node's mechanism on the listener, and add its user to the JAAS entry. \
                 A SCRAM user must be in the metadata log.",
    },
    Explanation {
        codes: &[Code::ScramBetweenVoters],
        meaning: "Voters authenticate to each other with SCRAM. A controller loads SCRAM users \
                  only after an election, so voters that start together cannot elect a leader.",
        advice: "Use PLAIN or certificates between the controllers.",
    },
    Explanation {
        codes: &[Code::SystemProperty, Code::SystemPropertyNotSeen],
        meaning: "Kafka uses this OAuth URL or login module only if a system property allows it. \
                  `system-property-not-seen` is a note: the JVM options or the Kafka version are \
                  unknown.",
        advice: "Add the option that the message names to `KAFKA_OPTS`.",
    },
    Explanation {
        codes: &[Code::TlsStore],
        meaning: "The key store or trust store settings are contradictory or incomplete.",
        advice: "Configure either a store file and its password, or PEM without a store password.",
    },
    Explanation {
        codes: &[Code::TlsKeyMissing],
        meaning: "A listener between nodes has TLS, but no private key.",
        advice: "Set `ssl.keystore.location`.",
    },
    Explanation {
        codes: &[Code::ListenerUnusable],
        meaning: "The node starts, but a login or a handshake on this listener fails.",
        advice: "Add what the message names, or remove the listener.",
    },
    Explanation {
        codes: &[Code::NamedFileUnreadable],
        meaning: "`doctor`: a key store, a trust store or the JAAS file cannot be read.",
        advice: "Check the path and the mount. Run `doctor` as the node's user, in its working \
                 directory.",
    },
    Explanation {
        codes: &[Code::NodeLockedOut, Code::SuperUserMissing],
        meaning: "The authorizer denies requests from the cluster's own nodes. \
                  `super-user-missing` is a note: ACLs or other principals may grant access.",
        advice: "Add the nodes' principals to `super.users`, separated by semicolons.",
    },
    Explanation {
        codes: &[Code::ClassRemoved],
        meaning: "The class does not exist in this Kafka version, or requires ZooKeeper.",
        advice: "Use the replacement that the message names.",
    },
    Explanation {
        codes: &[Code::ClassNotKnown],
        meaning: "A note: the class is in a Kafka package, but may not exist in this Kafka \
                  version.",
        advice: "Check its spelling.",
    },
    Explanation {
        codes: &[Code::ListenerProtocolsDiffer],
        meaning: "`check`: two nodes have different security protocols for a listener between \
                  them.",
        advice: "Use the same `listener.security.protocol.map` on all nodes.",
    },
    Explanation {
        codes: &[Code::ClientsMissBrokers],
        meaning: "`check`: clients cannot reach every broker through a listener, because of its \
                  addresses or protocols.",
        advice: "Advertise a unique address for each broker, and use the same protocol on all \
                 brokers.",
    },
    Explanation {
        codes: &[Code::TooFewBrokers],
        meaning: "A note: an internal topic needs more replicas than there are brokers.",
        advice: "Lower the replication factor, or add brokers.",
    },
    Explanation {
        codes: &[Code::NoVolume],
        meaning: "`check`: a log directory is not on a persistent volume, so it is lost with its \
                  container or pod.",
        advice: "Follow the note. Do not mount a volume at a path that the image lacks.",
    },
    Explanation {
        codes: &[Code::AclsNotEnforced],
        meaning: "A format stores ACLs, but the node has no authorizer, so it allows every \
                  request.",
        advice: "Set `authorizer.class.name` and `super.users` on all nodes, as in [the secured \
                 cluster](../guide/format.md#a-secured-cluster).",
    },
];
