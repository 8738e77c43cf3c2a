//! The flags of `kafka-storage format` that do not fit the configuration or the release. Most texts are
//! those of `StorageTool` and `Formatter`.

use super::Words;
use crate::problems::Detail;

rows! {
    // The release
    version_unknown(source: &str, version: &str, latest: &str, advice: Detail<'_>) => UnknownRelease,
        "{source} has the version '{version}', but this program knows Kafka 3.3 to {latest}. {advice}";
    release_refused(error: Detail<'_>) => UnknownRelease, "{error}";
    release_of_key_refused(error: Detail<'_>) => UnknownRelease,
        "{error}. It is the value of inter.broker.protocol.version.";
    release_later(error: Detail<'_>, advice: Detail<'_>) => UnknownRelease, "{error}. {advice}";
    flag_too_new(flag: Words, release: &str) => Usage,
        "unrecognized arguments: '{flag}'. Kafka {release} does not have this flag.";
    release_and_feature() => Usage,
        "Both --release-version and --feature were set. Only one of the two flags can be set.";
    several_directories(version: Detail<'_>, first: Words) => Usage,
        "Invalid configuration for metadata version: requirement failed: Multiple log directories \
         (aka JBOD) are not supported in the current MetadataVersion {version}. Need {first} or higher";

    // Ids
    cluster_id_malformed(id: Detail<'_>, why: Detail<'_>) => Usage,
        "Cluster ID string {id} does not appear to be a valid UUID: {why}";
    other_ids(path: &str, node_id: i32, cluster_id: &str) => ClusterIdMismatch,
        "{path} has other ids than this command: it belongs to node {node_id} of cluster \
         {cluster_id}.";

    // The quorum
    quorum_flag_missing() => Usage,
        "Because controller.quorum.voters is not set on this controller, you must specify one of the \
         following: --standalone, --initial-controllers, or --no-initial-controllers.";
    two_voter_sets() => Usage,
        "You cannot specify controller.quorum.voters and format the node with --initial-controllers \
         or --standalone. If you want to use dynamic quorum, please remove controller.quorum.voters \
         and specify controller.quorum.bootstrap.servers instead.";
    standalone_broker() => Usage, "You can only use --standalone on a controller.";
}
