//! Explanations of the codes of notes.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const NOTES: Section = Section {
    title: "Notes",
    introduction: "By default, a note changes neither the exit code nor the files written. With \
                   `--strict`, a format fails\non notes that are \
                   [warnings](format.md#warnings-and---strict). `check` has [its own rules](check.md#results),\nand reports some findings with these codes as errors. `info` treats \
                   `metadata-log-elsewhere` and `not-migrated` as errors,\nand exits with 3. \
                   With `--ignore-formatted`, `bootstrap-records` and `files-disagree` are notes \
                   too.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::ClusterIdRespelled],
            meaning: "The written cluster id is spelled differently than the given or stored one. \
                      Apache Kafka compares ids as text.",
            help: "Use the [spelling that was written](kafka-compatibility.md#cluster-ids) \
                   on all nodes.",
        },
        ExplainedCodes {
            codes: &[Code::ClusterIdText],
            meaning: "The cluster id of a new Kafka node is not a UUID.",
            help: "Check it for typos, and use exactly the same text on all nodes.",
        },
        ExplainedCodes {
            codes: &[Code::VotersRecordMissing],
            meaning: "An older krabka-format release wrote the zero checkpoint for \
                      `--no-initial-controllers`. A krabka controller does not start from it; a \
                      broker-only node does.",
            help: "Replace the bootstrap files as the message says.",
        },
        ExplainedCodes {
            codes: &[Code::NotMigrated],
            meaning: "A ZooKeeper broker's directory has partitions, and there is no metadata \
                      log. A KRaft node renames them to `-stray`. Or the controllers wait for a \
                      migration from ZooKeeper, and refuse every KRaft broker.",
            help: "Migrate the cluster with Kafka 3.9. Ignore the note if the controllers have \
                   the migrated metadata. If there is nothing to migrate, remove \
                   `zookeeper.metadata.migration.enable`, and format new directories.",
        },
        ExplainedCodes {
            codes: &[Code::MetadataLogMissing],
            meaning: "The node has partitions, but no metadata log that describes them.",
            help: "Restore `__cluster_metadata-0`, or follow the steps in the message.",
        },
        ExplainedCodes {
            codes: &[Code::NewClusterBesidePartitions],
            meaning: "The node is the only voter of a new, empty cluster, and has partitions of \
                      an old one. Kafka renames them to `-stray`.",
            help: "Do not start the node. Bring back the metadata disk. If the cluster has other \
                   controllers, move the new directory away, and run `doctor`.",
        },
        ExplainedCodes {
            codes: &[Code::FoundingOver],
            meaning: "The `--found-until` deadline has passed, so an empty directory was \
                      formatted to join the existing quorum.",
            help: "Take the node off `--replaced-nodes` once it is in sync. Without \
                   `controller.quorum.auto.join.enable`, [replace a controller's old \
                   voter](../guide/format.md#replace-a-lost-disk) with `kafka-metadata-quorum \
                   --bootstrap-controller`: `remove-controller`, then `add-controller`. If the \
                   cluster has never started, or this is its only node, stop all nodes, empty the directories of those that \
                   printed this note, and [start \
                   over](../guide/format.md#if-the-first-start-misses-the-deadline) with a later deadline.",
        },
        ExplainedCodes {
            codes: &[Code::StartNotChecked],
            meaning: "`dump --verify` checks files, not whether the node starts.",
            help: "Run `doctor`.",
        },
        ExplainedCodes {
            codes: &[Code::HoldsData],
            meaning: "The directories belong to another node, and may hold its data.",
            help: "Do not delete the directories.",
        },
        ExplainedCodes {
            codes: &[Code::TornAfterCleanShutdown],
            meaning: "The last batch of a partition is truncated, but the log directory has \
                      `.kafka_cleanshutdown`. Kafka acknowledges writes after the truncated \
                      batch, and loses them.",
            help: "Move `.kafka_cleanshutdown` out of the log directory before the node starts.",
        },
        ExplainedCodes {
            codes: &[Code::ClusterIdGenerated],
            meaning: "A new cluster id was generated, and the quorum has other nodes.",
            help: "Pass the printed id to the other nodes with `--cluster-id`.",
        },
        ExplainedCodes {
            codes: &[Code::ClusterIdSample],
            meaning: "A new cluster gets the id of a well-known example. Two clusters can then \
                      have the same id, and a node of one can join the other.",
            help: "Generate a new id: `krabka-format random-uuid`.",
        },
        ExplainedCodes {
            codes: &[Code::VotersSameDirectoryId, Code::VotersSameAddress],
            meaning: "Two voters have the same directory id, or host and port.",
            help: "Correct `--initial-controllers`.",
        },
        ExplainedCodes {
            codes: &[Code::VotersWithoutThisNode],
            meaning: "This node is not in `--initial-controllers`, so it does not vote.",
            help: "Add the node to the list, or use `--no-initial-controllers`.",
        },
        ExplainedCodes {
            codes: &[Code::VotersOnOwnMachine],
            meaning: "The host of a voter means a different machine on each node, as `localhost` \
                      does.",
            help: "Use a host that the other voters can resolve.",
        },
        ExplainedCodes {
            codes: &[Code::VoterWithoutHost, Code::VoterWithoutPort],
            meaning: "The host of a voter is neither a name nor an address, or its port is 0.",
            help: "Use the address of the controller listener.",
        },
        ExplainedCodes {
            codes: &[Code::CredentialWithoutUser],
            meaning: "A SCRAM credential has an empty user name. No client can use it.",
            help: "Set `name=` in the credential.",
        },
        ExplainedCodes {
            codes: &[Code::PrincipalWithoutType],
            meaning: "The principal of an ACL has no type.",
            help: "Write `User:alice` instead of `alice`.",
        },
        ExplainedCodes {
            codes: &[Code::EntryForNoHost],
            meaning: "The host of an ACL matches no client.",
            help: "Use an IP address, or `*`.",
        },
        ExplainedCodes {
            codes: &[Code::EntryForAddressRange],
            meaning: "The host of an ACL is an address range, which needs Kafka 4.4 or later.",
            help: "Use individual addresses, or `*`.",
        },
        ExplainedCodes {
            codes: &[Code::EntryWithoutResource],
            meaning: "The resource name of an ACL is empty, for example because a shell variable \
                      is not set. With `Prefixed`, the ACL applies to every resource of that \
                      type.",
            help: "Set the name, or use `*` for all resources.",
        },
        ExplainedCodes {
            codes: &[Code::EntryForNoCluster],
            meaning: "The cluster resource of an ACL does not exist. The only cluster resource \
                      is `kafka-cluster`.",
            help: "Use `resource=Cluster:kafka-cluster`.",
        },
        ExplainedCodes {
            codes: &[
                Code::ControllerListenerUnused,
                Code::ControllerListenerNameUnused,
            ],
            meaning: "The flag has no effect in this quorum mode.",
            help: "Leave it out, or use `--standalone`.",
        },
        ExplainedCodes {
            codes: &[Code::MetadataLogElsewhere],
            meaning: "A data directory holds a metadata log, so a broker refuses to start.",
            help: "Pass that directory as `--metadata-log-dir`. If there are two metadata logs, \
                   keep both: move one out of the log directories, as the message says.",
        },
        ExplainedCodes {
            codes: &[Code::LogDirectorySpelledTwice],
            meaning: "A log directory is given in two spellings, such as `/data` and `/data/`. A \
                      Kafka broker does not start with both.",
            help: "Use one spelling in the broker's `log.dirs` and `metadata.log.dir`.",
        },
        ExplainedCodes {
            codes: &[Code::LogDirectoryUnreadable, Code::NotLookedAt],
            meaning: "The state of a log directory is unknown: it is \
                      [unreadable](format.md#directory-states), or its `meta.properties` is a \
                      symlink.",
            help: "Repair the file or directory that the message names, then run the command \
                   again.",
        },
        ExplainedCodes {
            codes: &[Code::LayoutDiffers],
            meaning: "The directory was formatted for krabka, but the command formats for Apache \
                      Kafka, or vice versa.",
            help: "Pass or omit `--kafka-version` to match the first run. Changing the layout \
                   requires new directories.",
        },
        ExplainedCodes {
            codes: &[Code::DirectoryIdDiffers],
            meaning: "The directory id of the formatted directory differs from the id in \
                      `--initial-controllers`.",
            help: "Correct the list on every node.",
        },
        ExplainedCodes {
            codes: &[Code::DataDirectory],
            meaning: "The metadata log directory was formatted like a data directory: it has no \
                      feature levels, voters or credentials, so its node would start with \
                      defaults.",
            help: "If the metadata log is in another directory, pass that as \
                   `--metadata-log-dir`. Otherwise, keep this directory, and format new ones.",
        },
        ExplainedCodes {
            codes: &[Code::VotersDiffer],
            meaning: "The directory was formatted with other voters.",
            help: "The stored voters are unchanged. Keep the directory, which may contain data. \
                   To change the voters, use `kafka-metadata-quorum --bootstrap-controller` on the \
                   running cluster, or format new directories.",
        },
        ExplainedCodes {
            codes: &[Code::QuorumDiffers],
            meaning: "The directory was formatted for a static quorum, and the command has \
                      `--no-initial-controllers`.",
            help: "Leave out the flag, or format new directories.",
        },
        ExplainedCodes {
            codes: &[Code::ListenerNameDiffers],
            meaning: "The directory was formatted with another controller listener name.",
            help: "In the configuration of the broker, use the name that the directory was \
                   formatted with.",
        },
        ExplainedCodes {
            codes: &[Code::FeatureLevelDiffers],
            meaning: "The directory was formatted with a different feature level or \
                      metadata.version.",
            help: "Start the cluster, then change the level with `kafka-features`.",
        },
        ExplainedCodes {
            codes: &[Code::CredentialsNotSeeded, Code::CredentialsDiffer],
            meaning: "The formatted directory lacks the command's SCRAM credentials, or has other \
                      passwords.",
            help: "Start the cluster, then use `kafka-configs`.",
        },
        ExplainedCodes {
            codes: &[Code::AccessControlEntriesNotSeeded, Code::RecordsNotSeeded],
            meaning: "The formatted directory lacks the requested ACLs, or the records passed \
                      through the Rust API.",
            help: "Add them to the running cluster. For ACLs, use `kafka-acls`.",
        },
        ExplainedCodes {
            codes: &[Code::SeedWithoutEffect],
            meaning: "SCRAM credentials and ACLs are not added: the directory is already \
                      formatted, and its bootstrap records are missing or unreadable. In \
                      `check`, only a joining node has the credentials or ACLs.",
            help: "Add them with Kafka's tools. In `check`, pass them to the initial controllers.",
        },
        ExplainedCodes {
            codes: &[Code::NewerFormat],
            meaning: "A file or a record has a newer version or type than this program knows. A \
                      [newer Kafka](../guide/diagnose.md#a-kafka-newer-than-krabka-format) may have \
                      written it. The verdict of `doctor` is then `unknown`.",
            help: "Keep the file. Use a newer krabka-format, or `doctor --ignore newer-format`.",
        },
        ExplainedCodes {
            codes: &[Code::NeedsLaterKafka],
            meaning: "The installed Kafka is older than `--kafka-version`, and does not start with a \
                      feature level of the format.",
            help: "Pass the installed version, or upgrade Kafka first.",
        },
        ExplainedCodes {
            codes: &[Code::InsideLogDirectory],
            meaning: "The log directory lies inside another log directory. A Kafka broker does \
                      not start on the outer directory if a subdirectory of it is not a \
                      partition.",
            help: "For the same node, use the outer directory. For a new node, use a directory \
                   outside it.",
        },
        ExplainedCodes {
            codes: &[Code::DirectoriesNotSynced],
            meaning: "The platform cannot sync directories, or this user may not open a \
                      directory. A power failure can undo the last changes.",
            help: "Use the native binary, or run the command again after a power failure.",
        },
        ExplainedCodes {
            codes: &[Code::ModesNotSet],
            meaning: "The run writes credentials, and WASI cannot set the mode of a file. The \
                      umask of the runtime decides who can read them.",
            help: "Start the runtime with umask 077, or use `--sandbox`. For pods, see [the \
                   `.wasm` in a pod](../guide/kubernetes.md#use-the-wasm-as-the-init-container).",
        },
        ExplainedCodes {
            codes: &[Code::NewOwner, Code::OtherOwner],
            meaning: "Root gives the new files to the volume's owner, or they belong to someone \
                      other than that owner.",
            help: "Nothing, if the node runs as a user who can use them. Otherwise, `chown -R` the \
                   log directory.",
        },
        ExplainedCodes {
            codes: &[Code::PrincipalSpelling],
            meaning: "The principal of an ACL is an X.500 name that Kafka spells differently.",
            help: "Write the attribute types in capitals, with no space around `,` and `=`, unless \
                   `ssl.principal.mapping.rules` produces this spelling.",
        },
        ExplainedCodes {
            codes: &[Code::LoginNotRequired],
            meaning: "The format creates a SCRAM user, but no listener of this broker asks for a login.",
            help: "Give the clients' listener the protocol `SASL_SSL` or `SASL_PLAINTEXT`.",
        },
        ExplainedCodes {
            codes: &[Code::StoreNotSeen],
            meaning: "The whole directory of a key store or a trust store is absent where the format \
                      runs.",
            help: "Nothing, if it is mounted only for the node. Otherwise, correct the path.",
        },
        ExplainedCodes {
            codes: &[Code::UnknownProduct],
            meaning: "The node is Confluent Server, which has metadata of its own. It is not tested.",
            help: "Use that product's own tools.",
        },
        ExplainedCodes {
            codes: &[Code::CredentialsExposed],
            meaning: "Everybody may read the credentials, since everybody may write the metadata log \
                      directory, the file system has fixed modes, or Kafka has written them for all \
                      to read.",
            help: "Give the directory to the node's user, with mode 700, or run `chmod o-rwx` on \
                   the entry that the note names. On SMB, use the mount \
                   options `uid=` and `dir_mode=`.",
        },
        ExplainedCodes {
            codes: &[Code::CredentialsRootOnly],
            meaning: "Root has formatted a directory that no other user may write, so only root can \
                      read the credentials in it.",
            help: "Nothing, if the node runs as root. Otherwise, give the directory to the node's \
                   user before the format, or use `chown -R` after it.",
        },
        ExplainedCodes {
            codes: &[Code::ScramFileExposed],
            meaning: "The credentials file is world-readable.",
            help: "`chmod 600` the file.",
        },
        ExplainedCodes {
            codes: &[Code::RefusedValue],
            meaning: "The next line says why a value is refused. This note names the flag and the \
                      value. If the value may be a secret, the note has only its position.",
            help: "Correct the value.",
        },
        ExplainedCodes {
            codes: &[Code::RefusedUnstableValue],
            meaning: "The requested metadata.version or feature level exists, but is not stable \
                      yet.",
            help: "Add `--unstable-feature-versions-enable` on a test cluster.",
        },
        ExplainedCodes {
            codes: &[Code::StableInLaterKrabka],
            meaning: "The rejected metadata.version or feature level is stable in a [newer \
                      krabka](format.md#krabka-version).",
            help: "If all nodes run that krabka version, pass `--krabka-version` or set \
                   `KRABKA_VERSION`.",
        },
        ExplainedCodes {
            codes: &[Code::RefusedForTheRelease],
            meaning: "The metadata.version is too old for the requested feature level, or for \
                      SCRAM credentials.",
            help: "Pass a newer `--release-version`.",
        },
        ExplainedCodes {
            codes: &[Code::OffsetNotInName],
            meaning: "The file name contains no offset, so offsets are not checked against the \
                      name.",
            help: "Keep the name that the node gave the file.",
        },
        ExplainedCodes {
            codes: &[Code::ObserverLeftOut],
            meaning: "A krabka node has a metadata log, and also snapshots from when it was only \
                      a broker. `--state` prints the state of the log.",
            help: "For the state of the snapshots, pass only the `observer` directory.",
        },
        ExplainedCodes {
            codes: &[Code::PartitionLog],
            meaning: "The file is the log of a topic, not of the metadata.",
            help: "Add `--deep-iteration`, which does not work with `--topic`. With `--state`, no \
                   action is needed.",
        },
        ExplainedCodes {
            codes: &[Code::TopicNotFound],
            meaning: "The files that were read have no record that creates the topic.",
            help: "Pass the file with that record first, or pass the whole log directory.",
        },
        ExplainedCodes {
            codes: &[Code::KeyRepeated],
            meaning: "A credential or an ACL repeats a key. Only the last value is used.",
            help: "Pass a separate `--add-scram` or `--add-acl` for each value.",
        },
        ExplainedCodes {
            codes: &[Code::ListAsOneValue],
            meaning: "A path, a principal or a resource looks like a list, or has stray spaces. \
                      It is treated as a single name.",
            help: "Separate log directories with commas. Pass a separate `--add-acl` for each \
                   name.",
        },
        ExplainedCodes {
            codes: &[Code::TimeWithoutZone],
            meaning: "`--since` or `--until` has no time zone, and is taken as UTC.",
            help: "End the [time](dump.md#time-formats) with `Z` or an offset.",
        },
        ExplainedCodes {
            codes: &[Code::TimeNotMilliseconds],
            meaning: "The number in `--since` or `--until` looks like seconds, or is far from the \
                      present. It is taken as milliseconds.",
            help: "Append `000` to seconds, or pass a date.",
        },
    ],
};
