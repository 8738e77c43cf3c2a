//! The flags of `kafka-storage format` that do not fit the configuration or the release. Most texts are
//! those of `StorageTool` and `Formatter`.

use super::Words;
use crate::problems::Detail;

rows! {
    // The release
    version_unknown(source: &str, version: &str, latest: &str, advice: Detail<'_>) => UnknownRelease,
        "{source} has the version '{version}', but this program knows Kafka 3.3 to {latest}. {advice}";
    version_later(advice: Detail<'_>) => Usage,
        "--kafka-version names a release whose levels this program does not know. {advice}";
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

    // Feature levels
    feature_unsupported(name: Detail<'_>, supported: &str) => UnknownFeature,
        "Unsupported feature: {name}. Supported features are: {supported}";
    level_0_with_flag() => QuorumModeMismatch,
        "Cannot set kraft.version to 0 if KIP-853 configuration is present. Try removing the \
         --feature flag for kraft.version.";
    level_0_without_voters() => QuorumModeMismatch,
        "Cannot set kraft.version to 0 if controller.quorum.voters is empty and one of the flags \
         --standalone, --initial-controllers, or --no-initial-controllers is used. For dynamic \
         controllers support, try removing the --feature flag for kraft.version.";
    level_needs_flag(level: i16) => QuorumModeMismatch,
        "Cannot set kraft.version to {level} unless KIP-853 configuration is present. Try removing \
         the --feature flag for kraft.version.";
    level_needs_dynamic_quorum(level: i16) => QuorumModeMismatch,
        "Cannot set kraft.version to {level} unless controller.quorum.voters is empty and one of the \
         flags --standalone, --initial-controllers, or --no-initial-controllers is used. For dynamic \
         controllers support, try using one of --standalone, --initial-controllers, or \
         --no-initial-controllers and removing controller.quorum.voters.";

    // Ids
    cluster_id_malformed(id: Detail<'_>, why: Detail<'_>) => Usage,
        "Cluster ID string {id} does not appear to be a valid UUID: {why}";
    other_ids(path: &str, node_id: i32, cluster_id: &str) => ClusterIdMismatch,
        "{path} has other ids than this command: it belongs to node {node_id} of cluster \
         {cluster_id}.";

    // The quorum
    only_static_quorum(release: Words) => Usage,
        "Kafka {release} has no dynamic quorum. Leave out --standalone, --initial-controllers and \
         --no-initial-controllers, and set controller.quorum.voters on the node.";
    quorum_flag_missing() => Usage,
        "Because controller.quorum.voters is not set on this controller, you must specify one of the \
         following: --standalone, --initial-controllers, or --no-initial-controllers.";
    two_voter_sets() => Usage,
        "You cannot specify controller.quorum.voters and format the node with --initial-controllers \
         or --standalone. If you want to use dynamic quorum, please remove controller.quorum.voters \
         and specify controller.quorum.bootstrap.servers instead.";
    standalone_broker() => Usage, "You can only use --standalone on a controller.";
}
