//! The codes of the rules about security, and about the nodes of a cluster together.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const SECURITY_AND_SEVERAL_NODES: Section = Section {
    title: "Security, and several nodes",
    introduction: "[CONFIGURATION.md](CONFIGURATION.md#security) has the rules.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::LoginMissing, Code::LoginNotSeen],
            meaning: "A listener has SASL, but no key has a login entry for one of its \
                      mechanisms. The second code is a note: a JAAS file may have the entry, and \
                      the Java options are not known.",
            help: "Set `listener.name.LISTENER.MECHANISM.sasl.jaas.config`, in small letters. \
                   Run `doctor` with the node's `KAFKA_OPTS`.",
        },
        ExplainedCodes {
            codes: &[Code::LoginMalformed],
            meaning: "Kafka cannot parse a JAAS line. The message has no part of it.",
            help: "Write `CLASS required NAME=\"VALUE\";`.",
        },
        ExplainedCodes {
            codes: &[Code::LoginRefused],
            meaning: "The node cannot log in at its own controller.",
            help: "Enable its mechanism on the listener, and give the login entry its user. A \
                   user of SCRAM has to be in the metadata log.",
        },
        ExplainedCodes {
            codes: &[Code::ScramBetweenVoters],
            meaning: "Several voters log in to each other with SCRAM. A controller knows the \
                      users only after an election, so voters that start together elect no leader.",
            help: "Use PLAIN or certificates between the controllers.",
        },
        ExplainedCodes {
            codes: &[Code::SystemProperty, Code::SystemPropertyNotSeen],
            meaning: "Kafka uses this OAuth URL or login module only if a system property allows \
                      it. The second code is a note: the Java options or the release are not known.",
            help: "Add the option that the message names to `KAFKA_OPTS`.",
        },
        ExplainedCodes {
            codes: &[Code::TlsStore],
            meaning: "The keys of a key store or a trust store contradict each other, or one is \
                      missing.",
            help: "Give a file and its password, or PEM without the store's password.",
        },
        ExplainedCodes {
            codes: &[Code::TlsKeyMissing],
            meaning: "A listener between nodes has TLS, but no private key.",
            help: "Set `ssl.keystore.location`.",
        },
        ExplainedCodes {
            codes: &[Code::ListenerUnusable],
            meaning: "A note: the node starts, but a login or a handshake on this listener \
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
            meaning: "The authorizer refuses the nodes themselves. The second code is a note: \
                      access control entries or other principals may let them in.",
            help: "Name the nodes in `super.users`, with semicolons between them.",
        },
        ExplainedCodes {
            codes: &[Code::ClassRemoved],
            meaning: "This release of Kafka lacks the class, or it needs ZooKeeper.",
            help: "Use the successor that the message names.",
        },
        ExplainedCodes {
            codes: &[Code::ClassNotKnown],
            meaning: "A note: the class is in a package of Kafka, but the release may lack it.",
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
            meaning: "`check`: two nodes advertise one host and port.",
            help: "Give each node its own address in `advertised.listeners`.",
        },
        ExplainedCodes {
            codes: &[Code::ClientsMissBrokers],
            meaning: "A note of `check`: the clients of a listener cannot reach every broker, \
                      for its address or its protocol.",
            help: "Give each broker its own address, and all the same protocol.",
        },
        ExplainedCodes {
            codes: &[Code::TooFewBrokers],
            meaning: "A note: an internal topic needs more replicas than there are brokers.",
            help: "Lower the replication factor, or add brokers.",
        },
        ExplainedCodes {
            codes: &[Code::NoVolume],
            meaning: "A note of `check`: a log directory is lost with its container or its pod.",
            help: "Follow the note. Do not mount a volume at a path that the image lacks.",
        },
        ExplainedCodes {
            codes: &[Code::VotersNotConfigured],
            meaning: "`doctor`: the disk is that of a static quorum, but the configuration has \
                      only bootstrap servers.",
            help: "Set `controller.quorum.voters` again, as it was.",
        },
        ExplainedCodes {
            codes: &[Code::VoterAddressesChanged],
            meaning: "`doctor`: the controllers of a dynamic quorum have other addresses in the \
                      configuration than in the log.",
            help: "Give the controllers their former addresses, or [restore the \
                   cluster](RESTORE.md) with `--new-addresses`.",
        },
    ],
};
