//! The codes of notes.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const NOTES: Section = Section {
    title: "Notes",
    introduction: "A note does not change the exit code or the written files, unless\n\
                   [`--strict`](CLI.md#warnings-and---strict) refuses it as a warning. But `info` reports\n\
                   `metadata-log-elsewhere` and `not-migrated` as problems, and ends with exit \
                   code 3.\n\
                   With `--ignore-formatted`, `bootstrap-records` and `files-disagree` are notes \
                   too.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::ClusterIdRespelled],
            meaning: "The written cluster id is spelled differently than the given or stored one. \
                      Apache Kafka compares ids as text.",
            help: "Give all nodes the written \
                   [spelling](KAFKA.md#cluster-ids-and-existing-disks).",
        },
        ExplainedCodes {
            codes: &[Code::ClusterIdText],
            meaning: "With `--kafka-layout`, a new node gets a cluster id that is mere text.",
            help: "Check it for a typing error, and give all nodes the same text.",
        },
        ExplainedCodes {
            codes: &[Code::VotersRecordMissing],
            meaning: "An earlier release wrote the zero checkpoint for \
                      `--no-initial-controllers`. A krabka controller does not start from it; a \
                      broker-only node does.",
            help: "Replace the bootstrap files as the message says.",
        },
        ExplainedCodes {
            codes: &[Code::NotMigrated],
            meaning: "A ZooKeeper broker's directory has partitions, and there is no metadata \
                      log. A KRaft node renames them to `-stray`.",
            help: "Migrate the cluster with Kafka 3.9. Ignore the note if the controllers have \
                   the migrated metadata.",
        },
        ExplainedCodes {
            codes: &[Code::MetadataLogMissing],
            meaning: "There are partitions, but no metadata log that knows them.",
            help: "Bring back `__cluster_metadata-0`, or follow the steps of the message.",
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
            meaning: "The time of `--found-until` has passed, so an empty directory was formatted \
                      as a joiner.",
            help: "See [lost volumes](KUBERNETES.md#lost-volumes).",
        },
        ExplainedCodes {
            codes: &[Code::StartNotChecked],
            meaning: "`dump --verify` judges files, not a start.",
            help: "Run `doctor`.",
        },
        ExplainedCodes {
            codes: &[Code::HoldsData],
            meaning: "The directories belong to another node, and may hold its data.",
            help: "Keep them.",
        },
        ExplainedCodes {
            codes: &[Code::TornAfterCleanShutdown],
            meaning: "The last segment of a partition is torn, and the log directory has \
                      `.kafka_cleanshutdown`. Kafka acknowledges writes behind the torn batch, \
                      and loses them.",
            help: "Move `.kafka_cleanshutdown` out of the log directory before the node starts.",
        },
        ExplainedCodes {
            codes: &[Code::ClusterIdGenerated],
            meaning: "A new cluster id was generated, and the quorum has other nodes.",
            help: "Give the printed id to the other nodes with `--cluster-id`.",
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
            help: "Give a host that the other voters can resolve.",
        },
        ExplainedCodes {
            codes: &[Code::VoterWithoutHost, Code::VoterWithoutPort],
            meaning: "The host of a voter is neither a name nor an address, or its port is 0.",
            help: "Give the address of the controller listener.",
        },
        ExplainedCodes {
            codes: &[Code::CredentialWithoutUser],
            meaning: "A SCRAM credential has an empty user name. No client can use it.",
            help: "Set `name=` in the credential.",
        },
        ExplainedCodes {
            codes: &[Code::PrincipalWithoutType],
            meaning: "The principal of an access control entry has no type.",
            help: "Write `User:alice` instead of `alice`.",
        },
        ExplainedCodes {
            codes: &[Code::EntryForNoHost],
            meaning: "The host of an access control entry matches no client.",
            help: "Give an IP address, or `*`.",
        },
        ExplainedCodes {
            codes: &[Code::EntryForAddressRange],
            meaning: "The host of an access control entry is a range of addresses, which only \
                      Kafka 4.4 and newer support.",
            help: "Give single addresses, or `*`.",
        },
        ExplainedCodes {
            codes: &[Code::EntryWithoutResource],
            meaning: "The resource of an access control entry has no name, for example because a \
                      variable of the shell is not set. With `Prefixed`, the entry applies to \
                      every resource of the type.",
            help: "Give the name, or `*` for all resources.",
        },
        ExplainedCodes {
            codes: &[Code::EntryForNoCluster],
            meaning: "The cluster resource of an access control entry does not exist. The only \
                      cluster resource is `kafka-cluster`.",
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
            help: "Name that directory with `--metadata-log-dir`. If there are two metadata logs, \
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
            meaning: "A log directory is [unreadable](CLI.md#directory-states), or its \
                      `meta.properties` is a symbolic link. So its state is unknown.",
            help: "Repair the file or directory that the message names, then run the command \
                   again.",
        },
        ExplainedCodes {
            codes: &[Code::LayoutDiffers],
            meaning: "The directory was formatted for krabka, and the command has \
                      `--kafka-layout`, or the other way round.",
            help: "Give or leave out `--kafka-layout` as in the first run. Another layout needs \
                   new directories.",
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
            help: "If the metadata log directory is another one, name it with \
                   `--metadata-log-dir`. Otherwise, keep it, and format new directories.",
        },
        ExplainedCodes {
            codes: &[Code::VotersDiffer],
            meaning: "The directory was formatted with other voters.",
            help: "The old voters stay. Keep the directory, which may hold data: other voters \
                   need new directories, or `kafka-metadata-quorum` on the running cluster.",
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
            meaning: "The directory was formatted with another feature level or release.",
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
            meaning: "The formatted directory lacks the given entries, or a Rust program's \
                      records.",
            help: "Add them through the running cluster, entries with `kafka-acls`.",
        },
        ExplainedCodes {
            codes: &[Code::SeedWithoutEffect],
            meaning: "Credentials and entries are not added: the directory is formatted, and its \
                      first records are missing or unreadable. In `check`, only a joining node \
                      has them.",
            help: "Add them with Kafka's tools. In `check`, give them to the first controllers.",
        },
        ExplainedCodes {
            codes: &[Code::NewerFormat],
            meaning: "A file or a record has a newer version or type than this program knows. A \
                      [newer Kafka](UPGRADE-KAFKA.md#a-kafka-newer-than-this-program) may have \
                      written it. The verdict of `doctor` is then `unknown`.",
            help: "Keep the file. Use a newer krabka-format, or `doctor --ignore newer-format`.",
        },
        ExplainedCodes {
            codes: &[Code::NeedsLaterKafka],
            meaning: "A node of the release in `--release-version` does not start with a \
                      requested feature level. A dynamic quorum is kraft.version 1.",
            help: "Nothing, if all nodes run a later Kafka. Otherwise, format new directories \
                   without the flag.",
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
                   `.wasm` in a pod](KUBERNETES.md#the-wasm-in-a-pod).",
        },
        ExplainedCodes {
            codes: &[Code::ScramFileExposed],
            meaning: "Every user of the machine can read the file of credentials.",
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
            meaning: "The given release or feature level exists, but is not stable yet.",
            help: "Add `--unstable-feature-versions-enable` on a test cluster.",
        },
        ExplainedCodes {
            codes: &[Code::StableInLaterKrabka],
            meaning: "The refused release or feature level is stable in a [later \
                      krabka](CLI.md#the-version-of-krabka).",
            help: "If all nodes run such a krabka, name it with `--krabka-version` or \
                   `KRABKA_VERSION`.",
        },
        ExplainedCodes {
            codes: &[Code::RefusedForTheRelease],
            meaning: "The release is too old for the given feature level, or for SCRAM \
                      credentials.",
            help: "Give a newer `--release-version`.",
        },
        ExplainedCodes {
            codes: &[Code::OffsetNotInName],
            meaning: "The name of the file does not say at which offset the file begins or ends, \
                      so offsets are not checked against the name.",
            help: "Keep the name that the node gave the file.",
        },
        ExplainedCodes {
            codes: &[Code::ObserverLeftOut],
            meaning: "A krabka node has a metadata log, and also snapshots from a time as a mere \
                      broker. `--state` prints the state of the log.",
            help: "For the other state, name the directory `observer` alone.",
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
            help: "Name the file with that record before the other files, or name the whole log \
                   directory.",
        },
        ExplainedCodes {
            codes: &[Code::KeyRepeated],
            meaning: "A credential or an access control entry has several values for one key. \
                      Only the last one counts.",
            help: "Give one `--add-scram` or `--add-acl` for each value.",
        },
        ExplainedCodes {
            codes: &[Code::ListAsOneValue],
            meaning: "A path, a principal or a resource looks like a list, or has stray blanks. \
                      It counts as one name.",
            help: "Separate log directories with commas. Give one `--add-acl` for each name.",
        },
        ExplainedCodes {
            codes: &[Code::TimeWithoutZone],
            meaning: "`--since` or `--until` has no time zone, and is taken as UTC.",
            help: "End the [time](DUMP.md#times) with `Z` or an offset.",
        },
        ExplainedCodes {
            codes: &[Code::TimeNotMilliseconds],
            meaning: "The number in `--since` or `--until` looks like seconds, or is far from the \
                      present. It is taken as milliseconds.",
            help: "Append `000` to seconds, or give a date.",
        },
    ],
};
