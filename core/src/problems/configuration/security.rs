//! SASL, TLS, the authorizer, and classes. No row has a field for a part of a login entry.

use super::Words;
use crate::problems::{Detail, Problem};

rows! {
    // Mechanisms
    no_mechanism(listener: &str) => ListenerUnusable,
        "the listener {listener} has no mechanism, so nobody can log in. Name one in \
         sasl.enabled.mechanisms.";
    inter_broker_mechanism_not_enabled() => ServerProperties,
        "requirement failed: sasl.mechanism.inter.broker.protocol must be included in \
         sasl.enabled.mechanisms when SASL is used for inter-broker communication. The default of \
         both is GSSAPI.";

    // The node's own login. It goes into the first row, if the node cannot start without it.
    stops_the_broker(refusal: &Problem) => LoginRefused, "{refusal}";
    own_mechanism_not_enabled(listener: &str, own: &str, enabled: &str) => ListenerUnusable,
        "the listener {listener} lacks the mechanism {own}, with which this node logs in at the \
         controllers. Set sasl.mechanism.controller.protocol to one of {enabled}.";
    own_login_incomplete(listener: &str) => ListenerUnusable,
        "the listener {listener} is used between nodes, but its login entry lacks username or \
         password. Add both.";
    own_login_not_accepted(listener: &str) => ListenerUnusable,
        "the listener {listener} refuses the login of this node itself. Add user_NAME=\"PASSWORD\" to \
         the login entry, with the values of its username and password.";
    scram_user_missing(listener: &str, mechanism: &str) => ListenerUnusable,
        "the listener {listener} refuses the login of this node itself, since the cluster has no \
         {mechanism} credential for the username of its login entry. A new cluster gets one from \
         format --add-scram. Otherwise, use PLAIN on this listener until kafka-configs has added it.";
    scram_between_voters(listener: &str, mechanism: &str) => ScramBetweenVoters,
        "the voters log in to each other with {mechanism} on the listener {listener}, but a \
         controller knows the users of SCRAM only after an election, even those of --add-scram. So \
         voters that start together elect no leader. Use PLAIN in \
         sasl.mechanism.controller.protocol, or certificates.";
    once_voters_are_added(fault: &Problem) => ListenerUnusable,
        "this quorum works only while it has one voter. With more, {fault}";

    // What only a system property allows
    url_not_allowed(key: &str, property: Words) => SystemProperty,
        "Kafka opens the URL of {key} only if the system property {property} lists it. Add \
         -D{property}=URL to KAFKA_OPTS, with commas between several.";
    module_not_allowed(key: &str, property: Words) => SystemProperty,
        "Kafka refuses the login module of {key}, which the system property {property} lacks. Add it \
         there, or use another module.";
    module_disallowed(key: &str, property: Words) => SystemProperty,
        "Kafka refuses the login module of {key}, unless the system property {property} is set and \
         lacks it. Use another module, or set that property in KAFKA_OPTS.";
    unless_in_java_options(refusal: &Problem) => SystemPropertyNotSeen, "{refusal}";

    // The names of principals
    invalid_rule(key: &str, rule: &str, form: Words) => ServerProperties,
        "{key}: Invalid rule: `{rule}`. Write DEFAULT or {form}, with commas between the rules.";
    invalid_pattern(key: &str, rule: &str) => ServerProperties,
        "{key}: the pattern in `{rule}` has a bracket without its partner. In a file of properties, \
         write each \\ twice.";

    // Login entries
    login_malformed(key: &str, why: Detail<'_>) => LoginMalformed, "{key}: {why}";
    no_service_name(listener: &str) => LoginMissing,
        "the listener {listener} uses GSSAPI, for which the node needs sasl.kerberos.service.name or \
         a serviceName in the login entry. If Kerberos is not meant, name the mechanisms: GSSAPI is \
         the default of sasl.enabled.mechanisms and sasl.mechanism.controller.protocol.";
    unless_in_jaas_file(missing: &Problem) => LoginNotSeen, "{missing}";
    jaas_file_not_known(listener: &str, mechanism: &str, key: &str) => LoginNotSeen,
        "the listener {listener} has no key with a login entry for {mechanism}. The node starts only \
         if its Java options name a JAAS file with one. The key would be {key}.";
    jaas_file_not_named(listener: &str, mechanism: &str, key: &str) => LoginMissing,
        "the listener {listener} has no key with a login entry for {mechanism}. Neither KAFKA_OPTS \
         nor other Java options here have -Djava.security.auth.login.config=FILE. The key would be \
         {key}.";
    jaas_file_unreadable(listener: &str, mechanism: &str, key: &str, why: Detail<'_>)
        => NamedFileUnreadable,
        "the listener {listener} has no key with a login entry for {mechanism}. The JAAS file is \
         unreadable: {why}. The key would be {key}.";
    jaas_section_missing(listener: &str, mechanism: &str, key: &str, path: &str, section: &str)
        => LoginMissing,
        "the listener {listener} has no key with a login entry for {mechanism}. {path} has no section \
         KafkaServer or {section}. The key would be {key}.";

    // TLS
    stores_clash(listener: &str, key: &str, why: Words) => TlsStore,
        "the listener {listener} cannot use {key}: {why}.";
    store_without_path(listener: &str, key: &str) => TlsStore,
        "the listener {listener} has an empty {key}. Give it a path, or remove it.";
    store_not_granted(key: &str) => NotChecked,
        "not checked: the file of {key}, which the sandbox or the WASI runtime does not grant.";
    store_unreadable(listener: &str, key: &str, error: Detail<'_>) => NamedFileUnreadable,
        "the listener {listener} needs the file of {key}: {error}";
    no_key_for_nodes(listener: &str) => TlsKeyMissing,
        "the listener {listener} has TLS, but no key, so no node can connect to it. Set \
         ssl.keystore.location and ssl.keystore.password, or ssl.keystore.key for PEM.";
    no_key_for_clients(listener: &str) => ListenerUnusable,
        "the listener {listener} has TLS, but no key, so no client can connect to it. Set \
         ssl.keystore.location and ssl.keystore.password, or ssl.keystore.key for PEM.";

    // The authorizer
    super_user_malformed() => ServerProperties,
        "super.users: expected a string in format principalType:principalName. Write User:NAME for \
         each, with semicolons between them.";
    no_super_user(listener: &str, who: Words, effect: Words) => SuperUserMissing,
        "on the listener {listener} this node is {who}, which super.users lacks. {effect}. Let the \
         nodes log in there, and name them in super.users, with semicolons between them.";
    locked_out(no_super_user: &Problem) => NodeLockedOut, "{no_super_user}";

    // Classes
    class_removed(key: &str, class: &str, release: Words, successor: Words) => ClassRemoved,
        "{key} names {class}, which Kafka {release} has removed. Use {successor}.";
    class_needs_zookeeper(key: &str, class: &str, successor: Words) => ClassRemoved,
        "{key} names {class}, which needs ZooKeeper. Use {successor}.";
    class_may_be_removed(key: &str, class: &str, release: Words, successor: Words) => ClassNotKnown,
        "{key} names {class}, which Apache Kafka lacks from {release} on. Use {successor}.";
    class_may_not_be_loaded(unusable: &Problem) => ClassNotKnown, "{unusable}";
    class_unknown(key: &str, class: &str) => ClassNotKnown,
        "{key} names {class}, which is none of the classes that Kafka has for such a key. Check its \
         spelling, or that a plugin has it.";
}

/// Kafka's texts for the keys of a store that contradict each other (`DefaultSslEngineFactory`).
pub(crate) mod clashes {
    use super::Words;

    pub(crate) const KEY_WITHOUT_PEM: Words =
        Words("SSL private key can be specified only for PEM. Set ssl.keystore.type=PEM");
    pub(crate) const KEY_WITHOUT_CHAIN: Words =
        Words("SSL private key is specified, but certificate chain is not specified");
    pub(crate) const KEY_AND_FILE: Words =
        Words("Both SSL key store location and separate private key are specified");
    pub(crate) const CHAIN_WITHOUT_KEY: Words =
        Words("SSL certificate chain is specified, but private key is not specified");
    pub(crate) const KEY_PASSWORD_WITH_PEM: Words = Words(
        "SSL key store password cannot be specified with PEM format, only key password may be \
         specified",
    );
    pub(crate) const KEY_PASSWORD_WITHOUT_FILE: Words =
        Words("SSL key store is not specified, but key store password is specified");
    pub(crate) const KEY_FILE_WITHOUT_PASSWORD: Words =
        Words("SSL key store is specified, but key store password is not specified");
    pub(crate) const TRUSTED_WITHOUT_PEM: Words =
        Words("SSL trust store certs can be specified only for PEM. Set ssl.truststore.type=PEM");
    pub(crate) const TRUSTED_AND_FILE: Words =
        Words("Both SSL trust store location and separate trust certificates are specified");
    pub(crate) const TRUST_PASSWORD_WITH_PEM: Words =
        Words("SSL trust store password cannot be specified for PEM format");
    pub(crate) const TRUST_PASSWORD_WITHOUT_FILE: Words =
        Words("SSL trust store is not specified, but trust store password is specified");
}

// What happens to a controller that is no super user.
pub(crate) const NO_ELECTION: Words = Words(
    "Voters that start together cannot elect a leader, whatever the access control entries allow",
);
pub(crate) const NO_BROKER: Words =
    Words("Unless an access control entry allows it, a broker with this name cannot register");
