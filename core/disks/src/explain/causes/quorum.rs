//! Quorums that never form, and controllers that refuse a broker.

use super::{ASK_CHECK, ASK_DISKS, ASK_QUORUM, KEEP_FILES, KEEP_IDENTITY};

causes! {
    // Another node refuses this one
    Refuses ClusterIdMismatch, "INCONSISTENT_CLUSTER_ID" | "InconsistentClusterIdException",
        "The nodes were formatted with different cluster ids.",
        "krabka-format info shows the id of each. Format only a node that has never had data, with the \
         id of the others.", KEEP_IDENTITY;
    Refuses VoterSetsDiffer, "INCONSISTENT_VOTER_SET",
        "The controllers have different lists of voters.",
        "Give all nodes the same controller.quorum.voters.", ASK_CHECK;
    Refuses LevelNotSupported,
        "controller returned error UNSUPPORTED_VERSION" | "Unable to register because the broker does not support",
        "This broker's release lacks a feature level of the cluster.",
        "Run a release that is no older than the cluster's metadata.version.", KEEP_FILES;
    Refuses ListenerMismatch,
        "does not support VOTE" | "does not support BROKER_REGISTRATION" | "api key VOTE"
            | "api key BROKER_REGISTRATION",
        "The address of a controller leads to the listener of a broker.",
        "Give the voters the port of the controller's listener.", ASK_CHECK;
    Refuses ClonedDirectory, "controller returned error INVALID_REGISTRATION",
        "The controller refuses this broker's directory ids. Its disk may be a copy of another's.",
        ASK_DISKS, KEEP_IDENTITY;

    // What a sound start logs for a while
    Waits NodeIdRepeated, "DUPLICATE_BROKER_REGISTRATION",
        "Another broker with this node id is registered. After a kill, that lasts until \
         broker.session.timeout.ms has passed.",
        "Stop the other broker, or give a new node another id.", KEEP_IDENTITY;
    Waits NotAVoter, "INVALID_VOTER_KEY" | "doesn't match the local key" | "didn't match the local key",
        "A voter has another directory id than the voter set, or its address leads to another node.",
        ASK_CHECK, "If that finds nothing:", ASK_QUORUM,
        KEEP_IDENTITY;
    Waits NodeLockedOut | SuperUserMissing, "AuthorizerNotReadyException" | "UNKNOWN_SERVER_ERROR in VOTE",
        "The authorizer refuses all but super users until the node has metadata, and the nodes are none.",
        "Name the nodes' principal in super.users, with semicolons between several.";
    Waits ListenerProtocolsDiffer,
        "Unexpected Kafka request of type" | "Invalid receive (size" | "terminated during authentication",
        "Two nodes, or a client and a node, speak different security protocols on one listener.",
        "Give all nodes the same listener.security.protocol.map.", ASK_CHECK;
    Waits HostUnknown | NameNeedsReadiness,
        "RaftManager…UnknownHostException" | "ToControllerChannelManager…UnknownHostException"
            | "Couldn't resolve server" | "InetAddress…java.net.UnknownHostException",
        "The name of a controller does not resolve.",
        "Check the name, and that this controller runs. In Kubernetes, its headless Service needs \
         publishNotReadyAddresses: true.", ASK_CHECK;
    Waits ControllerUnreachable | VoterAddressesChanged,
        "RaftManager…could not be established" | "ToControllerChannelManager…could not be established"
            | "RaftManager…socket connection setup timeout" | "RaftManager…Error connecting to node",
        "The node cannot connect to a controller.",
        "If that controller has ended, its log has the cause. Otherwise, it has to listen on this host \
         and port, and no firewall or Service may be in the way.", ASK_CHECK;
    Waits NoLeader | ListenerMismatch | NotAVoter | VotersNotConfigured | MetadataLogMissing,
        "still don't know the high water" | "Unable to register the broker because the RPC",
        "The node finds no leader of the controllers, and its log does not show why.",
        "A majority of the voters has to run, and to reach each other. Read their logs too.", ASK_CHECK,
        "If that finds nothing:", ASK_QUORUM, KEEP_IDENTITY;
    GivesUp NoLeader | ListenerMismatch | NotAVoter | VotersNotConfigured | MetadataLogMissing,
        "unable to register with the controller quorum" | "Timed out while waiting for"
            | "controller to acknowledge that we are caught up",
        "The broker has given up waiting for a leader of the controllers.",
        "A majority of the voters has to run, and to be reachable. Read their logs too.", ASK_CHECK,
        "If that finds nothing:", ASK_QUORUM, KEEP_IDENTITY;
}
