//! Log patterns for quorums that never form, and for controllers that reject a broker.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{Advice, KEEP_FILES, KEEP_IDENTITY, RUN_CHECK, RUN_DOCTOR, RUN_QUORUM};

const END_THE_WAIT: Advice = Advice::Text(
    "During a migration, start KRaft brokers only after the controllers have copied the metadata. \
     If there is nothing to migrate, removing the setting is not enough, because the metadata log \
     records the wait.",
);

causes! {
    // Permanent rejections by another node
    Rejected ClusterIdMismatch, "INCONSISTENT_CLUSTER_ID" | "InconsistentClusterIdException",
        "The nodes were formatted with different cluster ids.",
        RUN_QUORUM, "It shows whether the node with the other id holds a topic or a partition. If it \
         holds none, and has never run in this cluster, move its directories aside, and format new \
         ones with the shared id. Never delete meta.properties.";
    Rejected VoterSetsDiffer, "INCONSISTENT_VOTER_SET",
        "The controllers have different lists of voters.",
        "Give all nodes the same controller.quorum.voters.", RUN_CHECK;
    Rejected LevelNotSupported,
        "controller returned error UNSUPPORTED_VERSION" | "Unable to register because the broker does not support",
        "This broker's Kafka version does not support one of the cluster's feature levels.",
        "Run a Kafka version that is no older than the cluster's metadata.version.", KEEP_FILES;
    Rejected ListenerMismatch,
        "does not support VOTE" | "does not support BROKER_REGISTRATION" | "api key VOTE"
            | "api key BROKER_REGISTRATION",
        "A controller address points to a broker listener.",
        "Use the port of the controller listener in the voter list.", RUN_CHECK;
    Rejected ClonedDirectory, "controller returned error INVALID_REGISTRATION",
        "The controller rejects this broker's directory ids. The disk may be a copy of another \
         broker's disk.",
        RUN_DOCTOR, KEEP_IDENTITY;

    // Messages that a healthy start also logs for a while
    Waiting NotMigrated, "pre-migration mode and cannot register",
        "The cluster waits for a migration from ZooKeeper, and refuses every KRaft broker until then. \
         Its first leader had zookeeper.metadata.migration.enable.",
        END_THE_WAIT, RUN_DOCTOR;
    Waiting NotMigrated, "controller returned error BROKER_ID_NOT_REGISTERED",
        "The controller refuses this broker. A cluster that waits for a migration from ZooKeeper \
         refuses every KRaft broker, and any other cluster refuses a broker in ZooKeeper mode.",
        "Look for zookeeper.metadata.migration.enable on the controllers.", END_THE_WAIT, RUN_DOCTOR;
    Waiting NodeIdRepeated, "DUPLICATE_BROKER_REGISTRATION",
        "Another broker is registered with this node id. A killed broker stays registered until \
         broker.session.timeout.ms has passed.",
        "Stop the other broker, or give a new node another id.", KEEP_IDENTITY;
    Waiting NotAVoter, "INVALID_VOTER_KEY" | "doesn't match the local key" | "didn't match the local key",
        "A voter's directory id differs from the id in the voter set, or its address points to \
         another node.",
        RUN_CHECK, "If that finds nothing:", RUN_QUORUM,
        KEEP_IDENTITY;
    Waiting NodeLockedOut | SuperUserMissing, "AuthorizerNotReadyException" | "UNKNOWN_SERVER_ERROR in VOTE",
        "The nodes are not super users, and the authorizer allows only super users until the \
         node has loaded metadata.",
        "Add the nodes' principals to super.users, separated by semicolons.";
    Waiting ListenerProtocolsDiffer,
        "Unexpected Kafka request of type" | "Invalid receive (size" | "terminated during authentication",
        "Two nodes, or a client and a node, use different security protocols on the same \
         listener.",
        "Give all nodes the same listener.security.protocol.map.", RUN_CHECK;
    Waiting HostUnknown | NameNeedsReadiness,
        "RaftManager…UnknownHostException" | "ToControllerChannelManager…UnknownHostException"
            | "Couldn't resolve server" | "InetAddress…java.net.UnknownHostException",
        "A controller's hostname does not resolve.",
        "Check the hostname, and that the controller is running. In Kubernetes, its headless \
         Service needs publishNotReadyAddresses: true.", RUN_CHECK;
    Waiting ControllerUnreachable | VoterAddressesChanged,
        "RaftManager…could not be established" | "ToControllerChannelManager…could not be established"
            | "RaftManager…socket connection setup timeout" | "RaftManager…Error connecting to node",
        "The node cannot connect to a controller.",
        "If that controller has exited, look for the cause in its log. Otherwise, check that it \
         listens on this host and port, and that no firewall or Service blocks the connection.", RUN_CHECK;
    Waiting NoLeader | ListenerMismatch | NotAVoter | VotersNotConfigured | MetadataLogMissing,
        "still don't know the high water" | "Unable to register the broker because the RPC",
        "The node cannot find the quorum leader, and its log does not show why.",
        "A majority of the voters must be running and able to reach each other. Read their logs \
         too.", RUN_CHECK,
        "If that finds nothing:", RUN_QUORUM, KEEP_IDENTITY;
    GaveUp NoLeader | ListenerMismatch | NotAVoter | VotersNotConfigured | MetadataLogMissing,
        "unable to register with the controller quorum" | "Timed out while waiting for"
            | "controller to acknowledge that we are caught up",
        "The broker has given up waiting for a quorum leader to accept it.",
        "A majority of the voters must be running and reachable. Read their logs too.", RUN_CHECK,
        "If that finds nothing:", RUN_QUORUM, KEEP_IDENTITY;
}
