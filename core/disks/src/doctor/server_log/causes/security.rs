//! Log patterns for TLS, SASL and authorizer failures.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{Advice, RUN_CHECK};

const MOUNT: Advice =
    Advice::Text("Check the path and the mount, and that the node's user can read the file.");

causes! {
    // Kafka reports this as a failed connection or login, so it precedes the rows for those.
    Disconnected JavaUnfit, "getSubject is not supported" | "getSubject is supported only if",
        "SASL fails, because Java 23 and later are too new for this Kafka version.",
        "Run this Kafka version on Java 17, or upgrade to Kafka 3.9.1 or later.";

    // Key stores
    Fatal NamedFileUnreadable | FileNotMounted | TlsStore,
        "Modification time of key store could not be obtained"
            | "Failed to load SSL keystore…NoSuchFileException"
            | "Failed to load SSL keystore…AccessDeniedException"
            | "Failed to load SSL keystore…FileNotFoundException"
            | "Failed to load PEM SSL keystore…NoSuchFileException"
            | "Failed to load PEM SSL keystore…AccessDeniedException"
            | "FileBasedStore.load…NoSuchFileException" | "FileBasedStore.load…AccessDeniedException"
            | "FileBasedStore.load…Is a directory",
        "The node cannot open a key store or a trust store.", MOUNT;
    Fatal TlsStore,
        "keystore password was incorrect" | "Keystore was tampered with" | "Cannot recover key"
            | "Given final block not properly padded",
        "The password of a key store, a trust store or a key is wrong.",
        "Test the password with keytool -list. Look for quotes or a newline in the value.";
    Fatal TlsStore,
        "Failed to load SSL keystore" | "Failed to load PEM SSL keystore" | "Invalid PEM keystore configs"
            | "Invalid PEM truststore configs" | "Invalid keystore format"
            | "trustAnchors parameter must be non-empty",
        "A key store or a trust store is empty, corrupt, or not of the configured type.",
        "Check ssl.keystore.type and ssl.truststore.type. A PEM key must be in PKCS #8 format.";
    Fatal TlsStore,
        "SSL private key can be specified only" | "SSL private key is specified, but"
            | "Both SSL key store location" | "SSL certificate chain is specified, but"
            | "SSL key store password cannot be specified" | "SSL key store is not specified, but"
            | "SSL key store is specified, but" | "SSL trust store certs can be specified only"
            | "Both SSL trust store location" | "SSL trust store password cannot be specified"
            | "SSL trust store is not specified, but",
        "The key store or trust store settings are contradictory or incomplete.",
        "Give each store either as a file with its password, or as PEM text with the type PEM.", RUN_CHECK;

    // Handshakes
    Fatal TlsHandshake, "No name matching" | "No subject alternative",
        "A node's certificate does not cover the hostname that other nodes connect to.",
        "Reissue the certificate with the voter hosts and the hosts in advertised.listeners as \
         subject alternative names.";
    Fatal TlsHandshake,
        "CertificateExpiredException" | "CertificateNotYetValidException" | "certificate_expired",
        "A certificate has expired or is not yet valid.", "Renew it, or correct the clock.";
    Fatal TlsHandshake,
        "PKIX path building failed" | "PKIX path validation failed" | "alert: certificate_unknown"
            | "alert: bad_certificate" | "alert: certificate_required" | "alert: unknown_ca"
            | "Extended key usage does not permit",
        "The nodes do not accept each other's certificates.",
        "Each trust store needs the CA of every node. With ssl.client.auth, a node's certificate \
         must also be valid for client authentication.";
    Fatal TlsKeyMissing | TlsHandshake, "A client SSLEngine created with the provided settings",
        "The node cannot connect to itself with its key store and its trust store.",
        "Configure a private key for the inter-broker listener, and a trust store that accepts \
         its certificate.";
    Fatal TlsHandshake | TlsKeyMissing | ListenerProtocolsDiffer,
        "failed authentication due to: SSL handshake failed",
        "The TLS handshake with another node fails.",
        "The other node's log may have the reason.", RUN_CHECK;

    // Login entries
    Fatal LoginMissing, "Could not find a 'KafkaServer'" | "Could not find a 'KafkaClient'",
        "A SASL listener has no JAAS entry for one of its mechanisms.",
        "Set listener.name.LISTENER.MECHANISM.sasl.jaas.config for each mechanism. The default \
         mechanism is GSSAPI.", RUN_CHECK;
    Fatal LoginMissing, "No serviceName defined",
        "A listener uses Kerberos, but has no service name.",
        "If you do not use Kerberos, set sasl.enabled.mechanisms, \
         sasl.mechanism.controller.protocol and sasl.mechanism.inter.broker.protocol: they \
         default to GSSAPI.";
    Fatal NamedFileUnreadable | FileNotMounted,
        "java.lang.SecurityException…No such file or directory"
            | "java.lang.SecurityException…Permission denied"
            | "java.lang.SecurityException…Is a directory",
        "Java cannot read the JAAS file of java.security.auth.login.config.", MOUNT;
    FatalWithInput LoginMalformed,
        "JAAS config entry not terminated" | "Value not specified for key" | "module control flag"
            | "Login module not specified" | "java.lang.SecurityException…Configuration Error",
        "A JAAS entry does not parse.",
        "Write CLASS required NAME=\"VALUE\"; with the quotation marks and the semicolon.";
    Fatal ClassNotKnown, "No LoginModule found" | "unable to find LoginModule class",
        "Java cannot find the login module of a JAAS entry.",
        "Correct its name, or add its jar to the class path.";
    Fatal SystemProperty, "org.apache.kafka.sasl.oauthbearer.allowed.urls",
        "Kafka opens an OAuth URL only if a system property allows it.",
        "Add -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL to KAFKA_OPTS. Separate several URLs \
         with commas.";
    Fatal SystemProperty, "LoginModule is not allowed",
        "Kafka uses this login module only if a system property allows it.",
        "Use another module. To allow this one, add it to -Dorg.apache.kafka.allowed.login.modules in \
         KAFKA_OPTS if that is set, or else set -Dorg.apache.kafka.disallowed.login.modules without it.";

    // Logins between nodes
    Fatal LoginRefused | ScramBetweenVoters, "invalid credentials with SASL mechanism SCRAM",
        "Another node rejects this node's SCRAM user or password.",
        "For a new cluster, create the user with format --add-scram. Between voters, use PLAIN \
         or certificates: controllers load SCRAM users only after an election.";
    Fatal LoginRefused, "Unsupported SASL mechanism" | "not enabled in the server",
        "This node's SASL mechanism is not enabled on another node's listener.",
        "Add the value of sasl.mechanism.controller.protocol to that listener's \
         sasl.enabled.mechanisms.";
    Fatal ListenerProtocolsDiffer,
        "Unexpected handshake request" | "NetworkReceive.readFrom…OutOfMemoryError",
        "Two nodes, or a client and a node, use different security protocols on the same \
         listener.",
        "Give all nodes the same listener.security.protocol.map.", RUN_CHECK;
    Rejected LoginRefused, "Could not login",
        "The node's JAAS entry lacks the username or the password for its own connections.",
        "Add username and password to the entry.", RUN_CHECK;
    Fatal LoginRefused,
        "Invalid username or password" | "failed authentication due to",
        "The node cannot authenticate to another node or to itself.",
        "Its JAAS entry needs a username and a password that the other node's entry lists.", RUN_CHECK;

    // The authorizer
    Rejected NodeLockedOut | SuperUserMissing,
        "CLUSTER_AUTHORIZATION_FAILED" | "ClusterAuthorizationException",
        "The authorizer denies requests from the cluster's own nodes.",
        "Add the nodes' principals to super.users, separated by semicolons. Without \
         authentication, the principal is User:ANONYMOUS.";
}
