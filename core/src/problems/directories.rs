//! The identity of log directories, their bootstrap files, and their top level.

use super::Detail;
use crate::ids::Uuid;
use crate::shown::Shown;

problems! {
    // Whether a directory is formatted. `kafka-storage info` has some of these words.
    absent() => NotFormatted, "does not exist";
    empty() => NotFormatted, "is not formatted.";
    interrupted() => NotFormatted, "is not formatted: it holds the files of an interrupted run";
    restore_unfinished() => RestoreUnfinished,
        "holds the files of an interrupted restore, which may be only a part of the metadata log";
    adopted() => NotFormatted, "is not formatted: krabka adopts it";
    no_directory() => NotADirectory, "is not a directory", logs "Not a directory";
    marker_not_loaded(path: Shown<'_>, cause: Detail<'_>) => MetaProperties,
        "Error loading {path}: {cause}";
    marker_damaged(cause: Detail<'_>) => MetaProperties, "is damaged: {cause}",
        logs "Error while reading meta.properties file";
    marker_without_id(cause: Detail<'_>) => MetaProperties, "is damaged: {cause}",
        logs "ID not found in";
    marker_is_no_file() => NotARegularFile, "is not a regular file",
        logs "Error while reading meta.properties file";
    marker_dangles() => MetaPropertiesLinked, "is a dangling symbolic link, so the node stops",
        logs "meta.properties";
    marker_lost() => BrokerDirectory,
        "is missing, although a node has used the directory. The node stops", logs "meta.properties";
    marker_not_read() => NotLookedAt,
        "has a meta.properties that is a symbolic link, so its ids are not checked.";

    // Whether the directories are those of one node
    clusters_mismatched() => ClusterIdMismatch, "Mismatched cluster IDs between storage directories.";
    nodes_mismatched() => NodeIdMismatch, "Mismatched node IDs between storage directories.";
    other_cluster(cause: Detail<'_>) => ClusterIdMismatch, "{cause}", logs "Invalid cluster.id in";
    other_node(cause: Detail<'_>) => NodeIdMismatch, "{cause}", logs "doesn't match previous node id";
    reserved_id(cause: Detail<'_>) => ReservedDirectoryId, "{cause}",
        logs "Invalid reserved directory ID";
    repeated_id(cause: Detail<'_>) => DuplicateDirectoryId, "{cause}", logs "Duplicate directory ID";
    holds_data() => HoldsData, "these log directories may hold the only copy of a node's data";

    // The directory id against the voters and the partitions
    not_a_first_voter(found: Detail<'_>, checkpoint: &str, expected: Uuid, node_id: i32) => NotAVoter,
        "meta.properties has {found}, but {checkpoint} has {expected} for voter {node_id}: this node \
         cannot vote";
    not_the_only_voter(found: Detail<'_>, voter: Uuid) => NotAVoter,
        "has {found}, but the latest voter set has {voter} for this node. No leader is elected, so \
         the node never serves";
    not_a_voter(found: Detail<'_>, voter: Uuid) => NotAVoter,
        "has {found}, but the latest voter set has {voter} for this node. The node follows the log, \
         but does not vote";
    id_changed(found: Detail<'_>, former: Uuid) => DirectoryIdChanged,
        "has {found}, but the metadata has {former} for partitions in this directory. Those without \
         another replica may have no leader until the second start";

    cloned(other: i32, own: i32) => ClonedDirectory,
        "has the directory id with which broker {other} has registered. The controller refuses it for \
         broker {own}, so the node never serves";

    // The place of the metadata log
    log_elsewhere(misplaced: Detail<'_>) => MetadataLogElsewhere, "{misplaced}",
        logs "Found unexpected metadata location";
    records_elsewhere(data: Shown<'_>) => DataDirectory,
        "was formatted like a data directory, but {data} has the first records of the metadata log: \
         give --metadata-log-dir {data}.";
    like_a_data_directory() => DataDirectory,
        "was formatted like a data directory, so a controller would found its cluster with defaults, \
         and without users.";
    entries_kept() => ForeignKept, "has other entries, which stay as they are.";
    log_kept() => ForeignKept,
        "has a metadata log, which stays as it is. It gets no features, voters or users.";
    nested() => InsideLogDirectory,
        "lies inside another log directory. A Kafka broker does not start if the outer one is among \
         its log.dirs.";

    // Partitions that no metadata log knows
    new_cluster(partitions: Detail<'_>, metadata: Shown<'_>) => NewClusterBesidePartitions,
        "is {partitions}, but {metadata} starts an empty cluster with this node as its only voter. The \
         node will not serve these partitions: Kafka renames them to -stray";
    not_migrated(partitions: Detail<'_>) => NotMigrated,
        "is {partitions}, but it has the meta.properties of a ZooKeeper broker, and none of these \
         directories holds a metadata log. Unless the controllers have taken over the metadata from \
         ZooKeeper, a KRaft node renames every partition to -stray";
    log_missing(partitions: Detail<'_>, metadata: Shown<'_>) => MetadataLogMissing,
        "is {partitions}, but {metadata} has no metadata log that knows them";

    // The bootstrap files
    bootstrap_too_large() => TooLarge,
        "was not read, since it is too large: krabka-format dump shows its records";
    bootstrap_unusual() => BootstrapRecords,
        "was not written by a formatter: krabka-format dump shows its records.";
    bootstrap_damaged() => BootstrapRecords, "is damaged: krabka-format dump says where";
    bootstrap_not_read(why: Detail<'_>) => BootstrapRecords, "was not read: {why}";
    bootstrap_refused() => BootstrapRecords, "is damaged, so the node stops";
    bootstrap_is_a_directory() => BootstrapRecords, "is damaged, so the node stops",
        logs "Is a directory";
    bootstrap_misleads() => BootstrapRecords,
        "is damaged, so the cluster may begin with wrong users or features";
    bootstrap_tolerated() => BootstrapRecords, "is damaged, but Kafka can read it";
    voters_record_missing() => VotersRecordMissing,
        "has no VotersRecord, so a krabka controller does not start from it. A node that is only a \
         broker is fine";
    zero_checkpoint_missing(log: &str, checkpoint: &str) => FilesDisagree,
        "{log} has neither a log nor {checkpoint}, so the node does not know its voters";
    log_emptied(log: &str) => MetadataLogMissing,
        "{log} is empty, although a node has used the directory";
    only_the_manifest(records: &str, manifest: &str) => FilesDisagree,
        "{records} is missing, and no node reads the copy in {manifest}";
    first_records_missing(file: &str) => FilesDisagree,
        "{file} is missing, so the cluster would begin without its users, and with default features";
    needs_later_kafka(release: &str, feature: Detail<'_>, level: i16) => NeedsLaterKafka,
        "a node of Kafka {release} does not start with {feature}={level}. All nodes need a later Kafka.";

    // Apache Kafka on krabka's layout
    seed_will_be_lost(lost: Detail<'_>) => SeedLost,
        "is for krabka, since the format lacked --kafka-layout. If this node is Kafka's first leader, \
         the cluster begins without {lost}";
    seed_was_lost(lost: Detail<'_>) => SeedLost,
        "is for krabka, since the format lacked --kafka-layout. The cluster has begun without {lost}";
    seed_not_logged() => SeedLost,
        "is for krabka, since the format lacked --kafka-layout. Kafka before 4.3 does not write the \
         seeded features and users to the metadata log, so the nodes that join lack them";
    seed_by_release(lost: Detail<'_>) => SeedLost,
        "is for krabka, since the format lacked --kafka-layout. The release of Kafka decides whether \
         the cluster begins without {lost}. --kafka-version names it";
    seed_not_read() => SeedLost,
        "is for krabka, since the format lacked --kafka-layout. It could not be read, so it is not \
         known which of its records Kafka loses";

    // krabka's three copies of the first records
    not_compared() => NotCompared, "the bootstrap records are too long to be compared";
    manifest_of_other_cluster(stored: Shown<'_>, manifest: &str, named: Shown<'_>) => FilesDisagree,
        "meta.properties has cluster id {stored}, but {manifest} has {named}";
    record_differs(manifest: &str, records: &str, index: usize, record: &str) => FilesDisagree,
        "{manifest} and {records} differ in record {index}: {records} has {record}";
    more_records(manifest: &str, more: usize, records: &str) => FilesDisagree,
        "{manifest} has {more} more records than {records}";
    record_only_in(file: &str, record: &str, other: &str) => FilesDisagree,
        "{file} has {record}, but {other} does not";

    // The top level of a directory that a broker loads
    running(holder: Detail<'_>) => NodeRunning, "is locked by {holder}: the node is running";
    foreign_directory() => ForeignName,
        "is a directory whose name is not TOPIC-PARTITION, so a broker stops",
        logs "is not in the form of topic-partition";
    directory_for_the_marker() => ForeignName,
        "is a directory whose name is not TOPIC-PARTITION, so a broker stops", logs "Is a directory";
    renamed_metadata_log() => ForeignName,
        "is a directory whose name is not TOPIC-PARTITION, so a broker stops";
    shutdown_mark_stays() => IsADirectory, "cannot be removed";
    offsets_damaged() => OffsetCheckpoint, "is damaged";
    start_offsets_missing() => OffsetCheckpoint,
        "is missing, so Kafka may serve records again that clients have deleted";
    offsets_not_needed() => OffsetCheckpoint, "is damaged, but no partition needs it";
    offsets_left_out() => OffsetCheckpoint, "is damaged, so Kafka leaves it out";
    watermarks_damaged() => OffsetCheckpoint,
        "is damaged, so the broker opens none of the partitions beside it";
    cleaner_offsets_damaged() => OffsetCheckpoint, "is damaged, so no topic is compacted";
    cleaner_dies(partition: Shown<'_>, release: &str, when: &str) => CleanerDies,
        "has an entry for {partition}, which is not in this log directory. {release} log cleaner dies \
         {when}, and no topic is compacted any more",
        logs "Duplicate key";

    // The file system, and the permissions
    read_only() => ReadOnly,
        "is on a file system that is mounted read-only here. If it is so for the node too, Kafka \
         cannot use the directory";
    read_only_alone() => ReadOnly, "is mounted read-only, unlike another log directory of the node",
        logs "Read-only file system";
    full() => NoSpace,
        "is on a full file system, so the node cannot write its metadata log, and stops",
        logs "No space left on device";
    nearly_full() => NoSpace,
        "is on a file system with no or little room. Kafka takes the directory offline at the first \
         write that does not fit";
    denied() => NoAccess, "cannot be read or written by the user of the node";
    denied_to_the_owner(owner: u32) => OwnedByRoot,
        "cannot be read or written by user {owner}, who owns the node's disk";
}
