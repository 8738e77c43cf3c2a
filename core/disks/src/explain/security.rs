//! Explanations of the codes for security settings, and for settings that must agree across nodes.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const SECURITY_AND_CLUSTER: Section = Section {
    title: "Security and cluster configuration",
    introduction: "See the [security rules](check.md#security-settings) of `check`.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::LoginMissing, Code::LoginNotSeen],
            meaning: "A SASL listener has no JAAS entry for one of its mechanisms. \
                      `login-not-seen` is a note: the JVM options are unknown, so a JAAS file \
                      may have the entry.",
            help: "Set `listener.name.LISTENER.MECHANISM.sasl.jaas.config`, in lowercase. Run \
                   `doctor` with the node's `KAFKA_OPTS`.",
        },
        ExplainedCodes {
            codes: &[Code::LoginMalformed],
            meaning: "Kafka cannot parse a JAAS entry. The entry is not printed, because it may \
                      contain secrets.",
            help: "Write `CLASS required NAME=\"VALUE\";`.",
        },
        ExplainedCodes {
            codes: &[Code::LoginRefused],
            meaning: "The node cannot authenticate to its own controller.",
            help: "Enable the node's mechanism on the listener, and add its user to the JAAS \
                   entry. A SCRAM user must be in the metadata log.",
        },
        ExplainedCodes {
            codes: &[Code::ScramBetweenVoters],
            meaning: "Voters authenticate to each other with SCRAM. A controller loads SCRAM \
                      users only after an election, so voters that start together cannot elect a \
                      leader.",
            help: "Use PLAIN or certificates between the controllers.",
        },
        ExplainedCodes {
            codes: &[Code::SystemProperty, Code::SystemPropertyNotSeen],
            meaning: "Kafka uses this OAuth URL or login module only if a system property allows \
                      it. `system-property-not-seen` is a note: the JVM options or the Kafka \
                      version are unknown.",
            help: "Add the option that the message names to `KAFKA_OPTS`.",
        },
        ExplainedCodes {
            codes: &[Code::TlsStore],
            meaning: "The key store or trust store settings are contradictory or incomplete.",
            help: "Configure either a store file and its password, or PEM without a store \
                   password.",
        },
        ExplainedCodes {
            codes: &[Code::TlsKeyMissing],
            meaning: "A listener between nodes has TLS, but no private key.",
            help: "Set `ssl.keystore.location`.",
        },
        ExplainedCodes {
            codes: &[Code::ListenerUnusable],
            meaning: "The node starts, but a login or a handshake on this listener \
                      fails.",
            help: "Add what the message names, or remove the listener.",
        },
        ExplainedCodes {
            codes: &[Code::NamedFileUnreadable],
            meaning: "`doctor`: a key store, a trust store or the JAAS file cannot be read.",
            help: "Check the path and the mount. Run `doctor` as the node's user, in its \
                   working directory.",
        },
        ExplainedCodes {
            codes: &[Code::NodeLockedOut, Code::SuperUserMissing],
            meaning: "The authorizer denies requests from the cluster's own nodes. \
                      `super-user-missing` is a note: ACLs or other principals may grant access.",
            help: "Add the nodes' principals to `super.users`, separated by semicolons.",
        },
        ExplainedCodes {
            codes: &[Code::AuthorizerMissing],
            meaning: "`check`: a node has no authorizer, although another node of its cluster has \
                      one. It allows every request.",
            help: "Set the same `authorizer.class.name` on all brokers and controllers.",
        },
        ExplainedCodes {
            codes: &[Code::ClassRemoved],
            meaning: "The class does not exist in this Kafka version, or requires ZooKeeper.",
            help: "Use the replacement that the message names.",
        },
        ExplainedCodes {
            codes: &[Code::ClassNotKnown],
            meaning: "A note: the class is in a Kafka package, but may not exist in this Kafka \
                      version.",
            help: "Check its spelling.",
        },
        ExplainedCodes {
            codes: &[Code::ListenerProtocolsDiffer],
            meaning: "`check`: two nodes have different security protocols for a listener \
                      between them.",
            help: "Use the same `listener.security.protocol.map` on all nodes.",
        },
        ExplainedCodes {
            codes: &[Code::AddressAdvertisedTwice],
            meaning: "`check`: two nodes advertise the same host and port.",
            help: "Give each node its own address in `advertised.listeners`.",
        },
        ExplainedCodes {
            codes: &[Code::ClientsMissBrokers],
            meaning: "`check`: clients cannot reach every broker through a listener, \
                      because of its addresses or protocols.",
            help: "Advertise a unique address for each broker, and use the same protocol on all \
                   brokers.",
        },
        ExplainedCodes {
            codes: &[Code::TooFewBrokers],
            meaning: "A note: an internal topic needs more replicas than there are brokers.",
            help: "Lower the replication factor, or add brokers.",
        },
        ExplainedCodes {
            codes: &[Code::NoVolume],
            meaning: "`check`: a log directory is not on a persistent volume, so it \
                      is lost with its container or pod.",
            help: "Follow the note. Do not mount a volume at a path that the image lacks.",
        },
        ExplainedCodes {
            codes: &[Code::VotersNotConfigured],
            meaning: "`doctor`: the disk belongs to a static quorum, but the configuration has \
                      only bootstrap servers.",
            help: "Restore the previous `controller.quorum.voters`.",
        },
        ExplainedCodes {
            codes: &[Code::VoterAddressesChanged],
            meaning: "`doctor`: the configured controller addresses of a dynamic quorum differ \
                      from those in the metadata log.",
            help: "Give the controllers their former addresses, or [restore the \
                   cluster](../guide/restore.md) with `--new-addresses`.",
        },
    ],
};
