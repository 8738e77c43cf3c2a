//! The metadata logs of several nodes, side by side. A node is named by its directory and its id.

use super::Detail;
use crate::ids::Uuid;
use crate::shown::Shown;

problems! {
    // One node
    running(node: Detail<'_>) => NodeRunning, "{node} is running, so its row is out of date";
    row_incomplete(path: Shown<'_>, end: i64) => DamagedFiles,
        "{path} is damaged, unreadable or incomplete. The row counts up to offset {end}";
    not_a_voter(node: Detail<'_>, found: Uuid, voter: Uuid) => NotAVoter,
        "{node} has directory id {found}, but the voter set has {voter}. The node does not vote";
    report_unusable(why: Detail<'_>) => ReportUnusable,
        "is no directory, and cannot be used as the report of a node: {why}";

    // Two nodes that cannot be in one quorum
    other_cluster(node: Detail<'_>, id: Shown<'_>, best: Detail<'_>, expected: Shown<'_>)
        => ClusterIdMismatch, "{node} has cluster id {id}, but {best} has {expected}";
    same_directory_id(first: Detail<'_>, second: Detail<'_>, id: Uuid) => DuplicateDirectoryId,
        "{first} and {second} have the same directory id {id}: one is a copy of the other";
    same_node_id(first: Detail<'_>, second: Detail<'_>) => NodeIdRepeated,
        "{first} and {second} have the same node id. Give one metadata log directory for each node";
    other_founders(first: Detail<'_>, second: Detail<'_>) => FoundedSeparately,
        "{first} and {second} began with different voters: they began as separate clusters, as after two \
         runs with --standalone";
    no_common_voter(first: Detail<'_>, second: Detail<'_>) => FoundedSeparately,
        "{first} and {second} have no voter in common: they began as separate clusters, or one is older \
         than every present voter";
    logs_conflict(first: Detail<'_>, second: Detail<'_>, offset: i64, epoch: i32) => LogsConflict,
        "{first} and {second} have different records at offset {offset} in epoch {epoch}. Raft does \
         not notice that, so their metadata stays different";

    // Records that the most up-to-date log lacks
    tail(node: Detail<'_>, offset: i64, best: Detail<'_>) => UncommittedTail,
        "{node} has a tail from offset {offset} on, and nothing shows that it was committed. A leader \
         with the log of {best} cuts it";
    committed_log_replaced(node: Detail<'_>, best: Detail<'_>) => FoundedSeparately,
        "{node} has committed records from offset 0 on, which {best} lacks: voters without them have \
         started another cluster. If these nodes meet, those records and their topics are lost";
    committed_tail_replaced(node: Detail<'_>, offset: i64, best: Detail<'_>) => LogsConflict,
        "{node} has committed records from offset {offset} on, which {best} lacks: voters without \
         them have elected a leader. If these nodes meet, those records and their topics are lost";
    observer_ahead(observer: Detail<'_>, voter: Detail<'_>, offset: i64) => ObserverAhead,
        "the observer {observer} is ahead of {voter}, the best voter that was given. No given voter \
         has its records from offset {offset} on. The disks do not show whether all of them were \
         committed";

    // Voters that are out of date
    behind_commits(voters: &str, witness: Detail<'_>, offset: i64) => VotersBehind,
        "voters {voters} are a majority, and lack committed records that {witness} has before offset \
         {offset}. They are backups, or old disks. Their leader would cut the logs of the other nodes";
    behind_own_records(voters: &str, witness: Detail<'_>) => VotersBehind,
        "voters {voters} are a majority, and lack records that {witness} has from one of them. They \
         may be backups, or old disks. Their leader would cut the logs of the other nodes";
    behind_a_restore(voters: &str, witness: Detail<'_>) => VotersBehind,
        "voters {voters} are a majority, and lack the restored log of {witness}. That log would erase \
         what they commit";
    restores_differ(first: Detail<'_>, second: Detail<'_>) => RestoresDiffer,
        "{first} and {second} have different restored logs, by two plans or two versions of this \
         program. One would erase what the cluster acknowledges with the other";

    // Replicas that must not lead
    lossy_leader(node: i32, partitions: &str) => LeaderLacksRecords,
        "node {node} has lost records of {partitions}, or has damaged ones. It could lead, and the \
         other replicas would then drop theirs";
    shorter_leader(node: i32, partitions: &str) => ReplicasDiffer,
        "node {node} could lead {partitions}, where another replica is longer and would be cut. After \
         a kill, those last records may never have been acknowledged. After a power cut, they may have been";
    unseen_leader(node: i32, partitions: &str) => ReplicasDiffer,
        "node {node} could lead {partitions}, but its replicas were not seen. If they are gone, the \
         others would drop all records";
    unclean_leader(node: i32, partitions: &str) => ReplicasDiffer,
        "node {node} is behind on {partitions}. If unclean elections are enabled, it could lead, and \
         the other replicas would be cut";

    // Nodes without records
    empty_majority(voters: &str, best: Detail<'_>) => EmptyMajority,
        "voters {voters} have no records, and are a majority. They can elect one of themselves, which \
         erases or contradicts the log of {best}";
    brokers_without_disk(brokers: &str) => BrokerWithoutDisk,
        "the log registers {brokers}, whose disks were not given, or have no metadata. \
         A broker that starts on an empty disk can become a leader, and the other replicas then drop \
         their records";
}
