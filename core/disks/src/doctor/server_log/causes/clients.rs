//! Log patterns for a client, such as a producer, that cannot use a cluster. They apply only to a
//! log without the output of a node, because a node logs the same words about other nodes.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::Advice;

const READ_BROKER_LOG: Advice = Advice::Text("The broker's log may have the reason.");

causes! {
    // The client reports this as a failed connection or login, so it precedes the rows for those.
    Rejected JavaUnfit, "getSubject is not supported" | "getSubject is supported only if",
        "SASL fails, because Java 23 and later are too new for this client's Kafka version.",
        "Run the client on Java 17, or upgrade its Kafka libraries to 3.9.1 or later.";

    // The client's own settings
    Fatal TlsStore,
        "Failed to load SSL keystore" | "Failed to load PEM SSL keystore" | "Invalid PEM keystore configs"
            | "Invalid PEM truststore configs" | "trustAnchors parameter must be non-empty",
        "This client cannot load its key store or its trust store.",
        "Check the path, the type and the password in the client's ssl settings.";
    Fatal LoginMissing, "Could not find a 'KafkaClient'" | "No serviceName defined",
        "This client uses SASL, but has no login for its mechanism.",
        "Set sasl.jaas.config and sasl.mechanism in the client. The default mechanism is GSSAPI.";

    // Handshakes and logins
    Fatal TlsHandshake, "No name matching" | "No subject alternative",
        "The broker's certificate does not cover the hostname that this client connects to.",
        "Connect to a name in the certificate, or reissue the certificate with the bootstrap host and \
         the hosts in advertised.listeners.";
    Fatal TlsHandshake, "failed authentication due to: SSL handshake failed" | "SSLHandshakeException",
        "The TLS handshake between this client and a broker fails.",
        "The client's trust store needs the CA of the brokers, and no certificate may have expired. \
         With ssl.client.auth, the client needs a key store too.", READ_BROKER_LOG;
    Fatal LoginRefused, "invalid credentials with SASL mechanism SCRAM",
        "The broker rejects this client's SCRAM user or password.",
        "Check the client's sasl.jaas.config and sasl.mechanism. A formatted disk keeps its first \
         password, whatever a later --add-scram says: add --dry-run to the format command to see \
         whether they differ. Add a user or change a password with kafka-configs.";
    Fatal LoginRefused, "Unsupported SASL mechanism" | "not enabled in the server",
        "This client's SASL mechanism is not enabled on the broker's listener.",
        "Set the client's sasl.mechanism to one of the listener's sasl.enabled.mechanisms.";
    Fatal ListenerProtocolsDiffer,
        "Unexpected handshake request" | "NetworkReceive.readFrom…OutOfMemoryError",
        "This client and the broker's listener use different security protocols.",
        "Set the client's security.protocol to the protocol of the listener on that port.";
    Fatal LoginRefused, "Invalid username or password" | "failed authentication due to",
        "The broker rejects this client's login.",
        "Check the client's sasl.jaas.config. With PLAIN, the listener's JAAS entry must list the \
         user and the password.", READ_BROKER_LOG;
    Rejected LoginRefused, "_AUTHORIZATION_FAILED" | "AuthorizationException",
        "The authorizer denies this client's request.",
        "Grant the client's principal the operation with kafka-acls.";

    // Messages that a client also logs while a broker restarts
    Waiting ListenerProtocolsDiffer, "terminated during authentication",
        "The broker closes this client's connection during the login.",
        "Set the client's security.protocol to the protocol of the listener on that port.", READ_BROKER_LOG;
    Waiting HostUnknown, "Couldn't resolve server" | "java.net.UnknownHostException",
        "This client cannot resolve the hostname of a broker.",
        "Check the client's bootstrap.servers, and the broker's advertised.listeners.";
    Waiting ClientsMissBrokers, "could not be established",
        "This client cannot connect to a broker.",
        "Check that the broker runs. A negative node id is an address in the client's \
         bootstrap.servers, and any other is an address in the broker's advertised.listeners.";
}
