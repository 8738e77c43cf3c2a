//! Reports the environment variables that no rule covers.
//!
//! Each variable is checked by another rule, is listed here as harmless, or gets a "not checked"
//! note (INV-12). In the lists, a trailing `*` matches any suffix.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::LazyCell;

use krabka_format_config::definitions::{Definitions, Key, Scope};
use krabka_format_config::image_table::image::Image;
use krabka_format_config::images::key_without_prefix;
use krabka_format_config::properties::node_environment::JAVA_OPTIONS;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::mask::HIDDEN;

use super::node_container::{ConfigSource, NodeContainer};

declare_rules! {
    pub(super) fn value_needs(name: &str, variable: &str) {
        name: "container/value-needs",
        code: NotChecked,
        check: Note,
        message: "not checked: the value of {name}, because {variable} is not available.",
        help: "For Compose, set the variable in the environment or in .env.",
    }

    fn variable_not_known(name: &str) {
        name: "container/variable-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: the effect of the variable {name} on the node.",
        advice: "Compare the name with the image's documentation. If it is right, accept the note.",
    }

    fn variable_of_no_key(name: &str) {
        name: "container/variable-of-no-key",
        code: NotChecked,
        check: Note,
        message: "not checked: {name} sets no key that Kafka is known to read.",
        help: "Correct the name, or remove the variable.",
    }

    fn variable_beside_file(name: &str) {
        name: "container/variable-beside-file",
        code: NotChecked,
        check: Note,
        message: "not checked: {name} sets no key, since the command passes a configuration file \
                  to Kafka.",
        help: "Set the key in that file.",
    }
}

/// The variables that set no Kafka key, but that the JVM and start script rules check.
const CHECKED: &str = "CLUSTER_ID JMX_PORT KAFKA_CLUSTER_ID KAFKA_JMX_PORT KAFKA_KRAFT_CLUSTER_ID \
    KAFKA_SSL_KEYSTORE_CREDENTIALS KAFKA_SSL_KEYSTORE_FILENAME KAFKA_SSL_KEY_CREDENTIALS \
    KAFKA_SSL_TRUSTSTORE_CREDENTIALS KAFKA_SSL_TRUSTSTORE_FILENAME KRABKA_FORMAT_FOUND_UNTIL \
    KRABKA_FORMAT_IGNORE KRABKA_FORMAT_REPLACED_NODES LOG_DIR";

/// The additional variables that the rules for Bitnami's start script check.
const CHECKED_FOR_BITNAMI: &str = "BROKER_ID_COMMAND KAFKA_BROKER_ID_COMMAND KAFKA_BROKER_PASSWORD \
    KAFKA_BROKER_USER KAFKA_CERTIFICATE_PASSWORD* KAFKA_CLIENT_LISTENER_NAME KAFKA_CLIENT_PASSWORDS* \
    KAFKA_CLIENT_SASL_MECHANISM KAFKA_CLIENT_USERS* KAFKA_CLUSTER_ID_FILE KAFKA_CONTROLLER_PASSWORD* \
    KAFKA_CONTROLLER_QUORUM_* KAFKA_CONTROLLER_USER* KAFKA_INITIAL_CONTROLLERS* \
    KAFKA_INTER_BROKER_PASSWORD* KAFKA_INTER_BROKER_USER* KAFKA_KRAFT_CLUSTER_ID_FILE \
    KAFKA_KRAFT_BOOTSTRAP_SCRAM_USERS KAFKA_KRAFT_VERSION KAFKA_LOGS_DIRS KAFKA_MAX_MESSAGE_BYTES KAFKA_NODE_ID_COMMAND \
    KAFKA_SEGMENT_BYTES KAFKA_SKIP_KRAFT_STORAGE_INIT KAFKA_TLS_*";

/// The variables that change only the language, the time zone, or what is logged.
const HARMLESS: &str = "BITNAMI_DEBUG KAFKA_JMX_HOSTNAME KAFKA_LOG4J_LOGGERS \
    KAFKA_LOG4J_ROOT_LOGLEVEL KAFKA_TOOLS_LOG4J_LOGLEVEL KAFKA_VERSION LANG LANGUAGE LC_* TZ";

/// The variables that are often copied from examples for older or other images. No known start
/// script needs them, and Kafka ignores the resulting keys.
const WITHOUT_EFFECT: &str = "ALLOW_ANONYMOUS_LOGIN ALLOW_PLAINTEXT_LISTENER KAFKA_ADVERTISED_HOST_NAME \
    KAFKA_ALLOW_PLAINTEXT_LISTENER KAFKA_BROKERCONNECT KAFKA_CFG_CLUSTER_ID KAFKA_CFG_ENABLE_KRAFT \
    KAFKA_CFG_KRAFT_CLUSTER_ID KAFKA_CFG_KRAFT_MODE KAFKA_AUTO_CREATE_TOPICS KAFKA_CREATE_TOPICS \
    KAFKA_ENABLE_KRAFT KAFKA_KRAFT_MODE KRAFT_MODE KAFKA_SCHEMA_REGISTRY_URL";

/// The keys of Confluent's own builds. Apache Kafka ignores them.
const CONFLUENT_ONLY: &str =
    "CONFLUENT_METRICS_* CONFLUENT_SUPPORT_* KAFKA_CONFLUENT_* KAFKA_REST_*";

/// The keys that Confluent Server reads outside its `confluent.` namespace.
const CONFLUENT_SERVER_KEYS: &str = "broker.users cluster.link.* kafka.rest.* ldap.* multitenant.*";

/// The usual names for the fields of a pod, and the variables of the programs with which a node
/// shares its `env_file`.
const UNRELATED: &str = "COMPOSE_* DATABASE_* DB_* GF_* HOSTNAME HOST_IP KAFKAJS_* MINIO_* MONGO_* MYSQL_* MY_* \
    NAMESPACE NODE_IP NODE_NAME POD POD_* POSTGRES_* REDIS_* SCHEMA_REGISTRY_* SPRING_*";

/// The variables that affect the shell, the dynamic loader or Kafka's scripts. They are reported
/// even if the command mentions them.
const SYSTEM_VARIABLES: &str = "BASH* CLASSPATH DAEMON_MODE ENV IFS JAVA_HOME KAFKA_DEBUG LD_* PATH PYTHON* \
    SHELLOPTS";

/// The keys that determine a node's identity, storage or reachability.
const ESSENTIAL_KEYS: &str = "advertised.listeners* controller.* inter.broker.listener* listener* log.dir* \
    metadata.log.dir node.id offsets.topic.replication.factor process.roles sasl.* ssl.*";

fn is_listed(names: &str, name: &str) -> bool {
    let mut listed = names.split_ascii_whitespace();
    listed.any(|listed| match listed.strip_suffix('*') {
        Some(prefix) => name.starts_with(prefix),
        None => name == listed,
    })
}

pub(super) fn check(container: &NodeContainer<'_>, findings: &mut Vec<Diagnostic>) {
    let image = container.reference.map(|reference| reference.image);
    let is_confluent_server = image == Some(Image::ConfluentServer);
    let words: LazyCell<BTreeSet<String>, _> = LazyCell::new(container.words);
    // A `VariableNotRead` note does not establish that the name it suggests is a valid key.
    let earlier = container.review.findings.iter();
    let key_findings = earlier.filter(|finding| finding.code() != Code::VariableNotRead);
    let with_finding: BTreeSet<&Place> = key_findings.map(Diagnostic::place).collect();
    for (name, assignment) in container.variables {
        let key = key_of(name).filter(|_| container.config_source != ConfigSource::File);
        let is_covered = key.as_deref().is_some_and(is_kafka_key)
            || (is_confluent_server && key.as_deref().is_some_and(is_confluent_server_key))
            || JAVA_OPTIONS.contains(&name.as_str())
            || (image == Some(Image::Bitnami) && is_listed(CHECKED_FOR_BITNAMI, name))
            || [CHECKED, HARMLESS, WITHOUT_EFFECT, CONFLUENT_ONLY, UNRELATED]
                .iter()
                .any(|names| is_listed(names, name))
            || (!is_listed(SYSTEM_VARIABLES, name) && words.contains(name));
        // Unlike a password, a JAAS entry has a syntax to check, so its value is needed.
        let needed = assignment
            .value
            .missing_variable(name)
            .filter(|_| name.ends_with("_JAAS_CONFIG") && assignment.value.needs_user_input());
        if is_covered && needed.is_none() {
            continue;
        }
        let place = container.place_of(name);
        let has_finding = with_finding.contains(&place);
        let problem = match key {
            _ if is_covered => value_needs(name, &needed.unwrap_or_default()),
            Some(key) if has_finding && !misspells_essential_key(&key, container) => continue,
            // No list of the vendor's keys is complete, so the name may well be right.
            Some(_) if is_confluent_server && !has_finding => variable_not_known(name),
            Some(_) => variable_of_no_key(name),
            None if key_of(name).is_some() => variable_beside_file(name),
            None if may_be_wrapped_secret(name) => variable_not_known(HIDDEN),
            None => variable_not_known(name),
        };
        findings.push(problem.at(&place));
    }
}

/// An env file turns the second line of a base64 value into a name. Real names have one letter
/// case, or a separator.
fn may_be_wrapped_secret(name: &str) -> bool {
    name.contains(char::is_lowercase)
        && name.contains(char::is_uppercase)
        && !name.contains(['_', '.'])
}

/// Returns the key that a variable sets in any of the images. Another rule reports a prefix that
/// belongs to a different image.
fn key_of(name: &str) -> Option<String> {
    let name = name.strip_prefix("KAFKA_")?;
    let name = name.trim_prefix("CFG_");
    Some(key_without_prefix(name))
}

/// Returns whether a release of Kafka defines a key, by itself or for a listener.
fn is_kafka_key(key: &str) -> bool {
    let is_defined = |key: &str| Key::find(Scope::Broker, key).is_some();
    if let Some(listener_key) = key.strip_prefix("listener.name.") {
        let mut dots = listener_key.match_indices('.').take(8);
        return dots.any(|(dot, _)| {
            listener_key
                .get(dot.saturating_add(1)..)
                .is_some_and(is_defined)
        });
    }
    // The authorizer and the providers define these themselves.
    is_defined(key)
        || matches!(key, "super.users" | "allow.everyone.if.no.acl.found")
        || key.starts_with("config.providers")
}

/// Returns whether a key belongs to Confluent Server, by itself or for a listener.
fn is_confluent_server_key(key: &str) -> bool {
    match key.strip_prefix("listener.name.") {
        Some(listener_key) => listener_key
            .split('.')
            .skip(1)
            .any(|part| matches!(part, "confluent" | "ldap")),
        None => is_listed(CONFLUENT_SERVER_KEYS, key),
    }
}

/// Returns whether `key` looks like a misspelling of an essential key that is not set. The existing
/// note, that Kafka ignores `key`, is then not enough.
fn misspells_essential_key(key: &str, container: &NodeContainer<'_>) -> bool {
    let definitions = Definitions::of(container.review.dialect.release);
    let intended = definitions.and_then(|all| all.nearest(Scope::Broker, key));
    intended.is_some_and(|intended| {
        is_listed(ESSENTIAL_KEYS, intended) && container.entry(intended).is_none()
    })
}
