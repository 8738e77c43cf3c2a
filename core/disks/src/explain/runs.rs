//! Explanations of the codes for a rejected command line, configuration or log directory.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const COMMAND_LINE: Section = Section {
    title: "The command line",
    introduction: "These errors have exit code 2, 4 or 5. Nothing is written.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::Usage],
            meaning: "The command line does not parse.",
            help: "The message names the argument. `--help` lists the flags.",
        },
        ExplainedCodes {
            codes: &[Code::ReleaseRequired],
            meaning: "The Kafka version was neither given nor detected.",
            help: "Pass `--kafka-version` with the oldest Kafka version that the nodes run.",
        },
        ExplainedCodes {
            codes: &[Code::InvalidCredential, Code::ScramFileInvalid],
            meaning: "A SCRAM credential, or the named line of the file, is malformed.",
            help: "Write each [credential](format.md#scram-credentials) as \
                   `SCRAM-SHA-512=[name=NAME,password=SECRET]`. Put a value with a comma in double quotes.",
        },
        ExplainedCodes {
            codes: &[Code::ScramFileUnreadable],
            meaning: "The credentials file cannot be read.",
            help: "Check the path and the permissions.",
        },
        ExplainedCodes {
            codes: &[Code::ScramFileEmpty],
            meaning: "The file holds no credential. Perhaps the secret is not mounted.",
            help: "Check the mount.",
        },
        ExplainedCodes {
            codes: &[Code::InvalidAccessControlEntry],
            meaning: "An ACL is malformed.",
            help: "Write each [ACL](format.md#acls) as \
                   `principal=User:NAME,host=*,operation=Read,permission=Allow,resource=Topic:NAME`. \
                   Append `:Prefixed` to match a prefix.",
        },
        ExplainedCodes {
            codes: &[Code::UnknownRelease, Code::UnknownFeature],
            meaning: "The version or feature does not exist, or is not stable yet. For `doctor \
                      -c`, the node's Kafka version is unknown to this krabka-format release.",
            help: "The message lists the choices.",
        },
        ExplainedCodes {
            codes: &[Code::ReleaseGivenTwice],
            meaning: "Both `--release-version` and `--feature metadata.version` are given.",
            help: "Keep one of them.",
        },
        ExplainedCodes {
            codes: &[Code::UnstableMetadataVersion],
            meaning: "The `metadata.version` is not stable yet.",
            help: "Use an older version, or `--unstable-feature-versions-enable`.",
        },
        ExplainedCodes {
            codes: &[Code::UnknownFeatureLevel, Code::UnknownMetadataVersion],
            meaning: "The feature has no such level, or the level is not stable yet.",
            help: "`krabka-format version-mapping` prints the feature levels of a \
                   metadata.version.",
        },
        ExplainedCodes {
            codes: &[Code::RepeatedFeature, Code::RepeatedVoter],
            meaning: "A feature, or a voter's node id, is given twice.",
            help: "Keep one of them.",
        },
        ExplainedCodes {
            codes: &[Code::QuorumModeMismatch],
            meaning: "The level of `kraft.version` does not match the quorum mode.",
            help: "Leave out `--feature kraft.version`.",
        },
        ExplainedCodes {
            codes: &[Code::UnmetDependency],
            meaning: "A feature level needs a higher level of another feature.",
            help: "`krabka-format feature-dependencies` prints the required levels.",
        },
        ExplainedCodes {
            codes: &[Code::ScramUnsupported],
            meaning: "The metadata.version does not support SCRAM credentials.",
            help: "Use 3.5-IV2 or newer.",
        },
        ExplainedCodes {
            codes: &[Code::InvalidVoter, Code::NoVoters],
            meaning: "`--initial-controllers` is malformed or empty.",
            help: "Write `ID@HOST:PORT:DIRECTORY_ID`.",
        },
        ExplainedCodes {
            codes: &[Code::ReservedVoterDirectoryId],
            meaning: "The directory id of a voter is reserved. No node starts with it.",
            help: "Generate another id: `krabka-format random-uuid`.",
        },
        ExplainedCodes {
            codes: &[Code::VoterDirectoryIdMismatch],
            meaning: "`--directory-id` is not the id that `--initial-controllers` has for this \
                      node.",
            help: "Use the same id in both flags.",
        },
        ExplainedCodes {
            codes: &[Code::RecordTooLong],
            meaning: "A record cannot be written: a name or the record is too long, or a Rust \
                      program passed an invalid record.",
            help: "Shorten it, or correct the record.",
        },
    ],
};

pub(super) const LOG_DIRECTORIES: Section = Section {
    title: "Log directories",
    introduction: "These errors have exit code 3, except for `not-formatted`. Nothing is written.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::NestedLogDirectories],
            meaning: "One log directory is inside another.",
            help: "Put them side by side. [Kafka has exceptions](kafka-compatibility.md#nested-log-directories).",
        },
        ExplainedCodes {
            codes: &[Code::ForeignDirectory],
            meaning: "The directory has no `meta.properties`, but contains files that the \
                      formatter did not write. When formatting for krabka, this includes the \
                      `bootstrap.checkpoint` of an interrupted run.",
            help: "Check the path. A node's data may be in a subdirectory. For a new node on a \
                   mounted volume, use a new subdirectory.",
        },
        ExplainedCodes {
            codes: &[Code::MetaPropertiesLinked],
            meaning: "`meta.properties` is a symlink.",
            help: "Replace the symlink with the file itself.",
        },
        ExplainedCodes {
            codes: &[Code::BrokerDirectory],
            meaning: "The directory holds files of a broker, but no `meta.properties`.",
            help: "Do not empty it. [Restore the file](../guide/diagnose.md#repair-the-node).",
        },
        ExplainedCodes {
            codes: &[Code::MetadataLogDirectoryUnreadable],
            meaning: "The metadata log directory cannot be read.",
            help: "One of the lines before this message has the reason.",
        },
        ExplainedCodes {
            codes: &[Code::ClusterIdMismatch],
            meaning: "A directory belongs to another cluster or, for Apache Kafka, spells the \
                      cluster id differently. In `check`, the nodes have different cluster ids, \
                      or one of them has none.",
            help: "Check the mounts and `--cluster-id`.",
        },
        ExplainedCodes {
            codes: &[Code::NodeIdMismatch],
            meaning: "A directory belongs to another node.",
            help: "Check the mounts and `--node-id`. Do not remove all data, as Kafka's message \
                   suggests: use new directories for a new node.",
        },
        ExplainedCodes {
            codes: &[Code::ReservedDirectoryId],
            meaning: "A directory has a reserved directory id.",
            help: "Comment out `directory.id` in its `meta.properties`. The broker adds a new id.",
        },
        ExplainedCodes {
            codes: &[Code::DuplicateDirectoryId],
            meaning: "Two directories have the same directory id: one is a copy of the other. In \
                      `check`, two nodes have the same directory id.",
            help: "If the whole directory is a copy, leave it out of the log directories. If only \
                   `meta.properties` is, [restore that file](../guide/diagnose.md#repair-the-node). In `check`, \
                   give each node its own directory id.",
        },
        ExplainedCodes {
            codes: &[Code::DirectoryIdMismatch],
            meaning: "The id of the metadata log directory differs from `--directory-id`.",
            help: "Leave out the flag, or correct it.",
        },
        ExplainedCodes {
            codes: &[Code::DirectoryIdTaken],
            meaning: "Another log directory already has the id that is requested for the metadata \
                      log directory.",
            help: "Use a different directory id.",
        },
        ExplainedCodes {
            codes: &[Code::AlreadyFormatted],
            meaning: "The directory is already formatted.",
            help: "Add `--ignore-formatted` to leave it as it is.",
        },
        ExplainedCodes {
            codes: &[Code::NodeNotReplaced],
            meaning: "A log directory is empty after the `--found-until` deadline, and the node \
                      is not in `--replaced-nodes`, or its entry has expired. Nothing was written.",
            help: "If a disk is only unmounted, mount it. If the cluster has never started, [start \
                   over](../guide/format.md#if-the-first-start-misses-the-deadline) with a later deadline on all nodes. To [replace a lost \
                   disk](../guide/format.md#replace-a-lost-disk), check with `kafka-topics --describe` that \
                   the cluster has all its topics, and that other nodes lead this node's partitions. If not, \
                   keep the node down, and see `restore --help`. Otherwise start it with its id in \
                   `--replaced-nodes`, as you would a new node. Write it as `ID@TIME`, so that it expires. \
                   A [single node](../guide/format.md#replace-the-disk-of-a-single-node) takes a later deadline instead.",
        },
        ExplainedCodes {
            codes: &[Code::MisplacedMetadataLog],
            meaning: "A data directory holds a metadata log, but another directory is to become \
                      the metadata log directory. No broker starts with these directories.",
            help: "Pass the data directory as `--metadata-log-dir`.",
        },
        ExplainedCodes {
            codes: &[Code::NotFormatted],
            meaning: "`info`: the directory is not formatted yet. Exit code 1.",
            help: "Format it.",
        },
    ],
};

pub(super) const CLUSTER_MISMATCHES: Section = Section {
    title: "Nodes that do not form one cluster",
    introduction: "`check` exits with 3 after these errors.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::ClusterIdMissing],
            meaning: "The first command line has no cluster id, so its node would generate a new \
                      one.",
            help: "Generate an id with `krabka-format random-uuid`, and pass it to all nodes.",
        },
        ExplainedCodes {
            codes: &[Code::NodeIdRepeated],
            meaning: "Two nodes have the same id.",
            help: "Give each node its own id.",
        },
        ExplainedCodes {
            codes: &[Code::NoFirstVoter],
            meaning: "All nodes join a quorum, but no node bootstraps it. In `doctor -c`, a \
                      controller has neither stored nor configured voters.",
            help: "Pass `--standalone` to one node, or `--initial-controllers` to all initial \
                   controllers.",
        },
        ExplainedCodes {
            codes: &[Code::QuorumModesMixed],
            meaning: "The nodes have different quorum modes.",
            help: "Use one mode. Only nodes with `--no-initial-controllers` may join nodes with \
                   `--standalone` or `--initial-controllers`. In Apache Kafka, such nodes may \
                   also join a static quorum.",
        },
        ExplainedCodes {
            codes: &[Code::SeveralStandalone],
            meaning: "Several nodes have `--standalone`. Each of these nodes would start its own \
                      cluster.",
            help: "Keep `--standalone` on one node, and pass `--no-initial-controllers` to the \
                   others.",
        },
        ExplainedCodes {
            codes: &[Code::VoterSetsDiffer],
            meaning: "The nodes have different `--initial-controllers` or controller listener \
                      names.",
            help: "Pass the same list and the same `--controller-listener-name` to all nodes.",
        },
        ExplainedCodes {
            codes: &[Code::VoterWithoutNode],
            meaning: "A voter has no matching node in the files that `check` read.",
            help: "Add the voter's configuration or command line, or correct the voter list.",
        },
        ExplainedCodes {
            codes: &[Code::VoterAddressRepeated],
            meaning: "Several voters have the same host and port.",
            help: "Correct `--initial-controllers`.",
        },
        ExplainedCodes {
            codes: &[Code::ListenerMismatch],
            meaning: "`--controller-listener` is not the address that `--initial-controllers` has \
                      for the node.",
            help: "Correct one of the two addresses.",
        },
        ExplainedCodes {
            codes: &[Code::LayoutsMixed],
            meaning: "Some nodes are formatted for Apache Kafka, and others for krabka.",
            help: "Pass `--kafka-version` to all nodes if they run Apache Kafka, and to none if \
                   they run krabka.",
        },
        ExplainedCodes {
            codes: &[Code::FeaturesMismatch, Code::SeedsMismatch],
            meaning: "Nodes without `--no-initial-controllers` differ in feature levels, \
                      metadata.version, credentials or ACLs. Or a joining Kafka node has a newer \
                      metadata.version.",
            help: "Pass the same flags to these nodes.",
        },
    ],
};

pub(super) const KAFKA_STORAGE: Section = Section {
    title: "kafka-storage",
    introduction: "[`kafka-storage`](kafka-compatibility.md#the-drop-in-kafka-storage) also uses the codes \
                   above.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::ServerProperties],
            meaning: "Kafka rejects the configuration, or a path in it is clearly a mistake.",
            help: "Correct the key that the message names.",
        },
        ExplainedCodes {
            codes: &[Code::StartScript],
            meaning: "The image's start script exits before it starts Kafka.",
            help: "Set or remove the variable that the message names.",
        },
        ExplainedCodes {
            codes: &[Code::CommandFails],
            meaning: "The container's command exits before it starts the node.",
            help: "Correct the line that the message names. In Apache's and Bitnami's images, `sh` is \
                   not bash.",
        },
        ExplainedCodes {
            codes: &[Code::RefusalWaived],
            meaning: "A check has failed, but the command [continues](kafka-compatibility.md#restarts-with---ignore-formatted), \
                      since Kafka's tool may accept this, or a rerun does not need it.",
            help: "Fix the problem in the note before you format a new node.",
        },
        ExplainedCodes {
            codes: &[Code::ComposeFile],
            meaning: "Compose rejects the file, or it exceeds the \
                      [limits](check.md#limits) of `check`.",
            help: "Correct the line. `docker compose config` shows what Compose reads.",
        },
        ExplainedCodes {
            codes: &[Code::NotChecked],
            meaning: "A value, a node or a file cannot be resolved before the node runs, so the \
                      rules that need it were skipped. This fails `check` if no part of a node was checked, and \
                      otherwise only with `--strict`.",
            help: "Set the variable that the note names, or run `doctor -c` on the node.",
        },
        ExplainedCodes {
            codes: &[Code::ValueAsTyped],
            meaning: "Java treats quotes, a trailing comment and a byte order mark as literal \
                      text, and drops a single backslash.",
            help: "Remove those characters. In paths, write `/` instead of a backslash.",
        },
        ExplainedCodes {
            codes: &[Code::RepeatedKey],
            meaning: "A file sets the same key to different values. The last value is used.",
            help: "Remove the unwanted line.",
        },
        ExplainedCodes {
            codes: &[Code::ConflictMarkers],
            meaning: "The file has the markers of a merge conflict. Kafka reads both sides.",
            help: "Finish the merge.",
        },
        ExplainedCodes {
            codes: &[Code::UnknownKey, Code::RemovedKey],
            meaning: "Kafka ignores the key. It is misspelt, is a topic setting, or belongs to \
                      another Kafka version.",
            help: "Correct the key, or remove it. If a plugin reads it, no action is needed. A node \
                   that has run must keep its id, its log directories and its voters.",
        },
        ExplainedCodes {
            codes: &[Code::StartScriptVaries],
            meaning: "In some builds of this image, the start script fails with these variables. \
                      The tag does not identify the build.",
            help: "Set the variable that the note names. If the node starts, no action is needed.",
        },
        ExplainedCodes {
            codes: &[Code::VariableNotRead],
            meaning: "The variable is named for a different image, so it has no effect.",
            help: "Remove it, or rename it. A node that has run must keep its ids, its log \
                   directories and its voters.",
        },
        ExplainedCodes {
            codes: &[Code::DefaultPassword, Code::PasswordMissing],
            meaning: "A listener with SASL needs a password that no variable sets. Bitnami's image \
                      has [a public default, or none](kafka-compatibility.md#bitnami-passwords).",
            help: "Set the variable that the note names.",
        },
        ExplainedCodes {
            codes: &[Code::ValueRefused],
            meaning: "Kafka rejects a value that `format` does not need. Or only some Kafka \
                      versions reject it, and the node's version is unknown or a vendor's build.",
            help: "Correct the value. To check it against a specific version, run `check \
                   --kafka-version VERSION`.",
        },
        ExplainedCodes {
            codes: &[Code::ForeignKept],
            meaning: "The directory was formatted although it contains other files, which were \
                      kept.",
            help: "Check the path. `doctor -c` says whether the node starts.",
        },
        ExplainedCodes {
            codes: &[Code::TemporaryLogDirectory],
            meaning: "`check`: a log directory is under `/tmp`, which the system may empty.",
            help: "Use persistent storage.",
        },
        ExplainedCodes {
            codes: &[Code::ListenerNamesDiffer],
            meaning: "`check`: a node uses a controller listener name that the controller does \
                      not have.",
            help: "Use the same `controller.listener.names` in all files.",
        },
        ExplainedCodes {
            codes: &[Code::LocalhostAmongHosts],
            meaning: "`check`: `localhost` is one of several hosts. It means a different machine \
                      on each node.",
            help: "Use a host that the other nodes can resolve.",
        },
    ],
};
