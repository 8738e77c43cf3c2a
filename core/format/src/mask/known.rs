//! The allowlist of configuration keys, environment variables and YAML fields.
//!
//! A name is *harmless* if its value is known not to be a secret, and may therefore be printed. A
//! name is *known* if Kafka or an image defines it, even if its value is a secret.

use alloc::string::String;

use crate::definitions::{Key, Scope};

/// Harmless keys that Kafka reads, but does not declare in its `ConfigDef`.
const UNDECLARED_KEYS: [&str; 8] = [
    "advertised.host.name",
    "advertised.port",
    "allow.everyone.if.no.acl.found",
    "cluster.id",
    "follower.replication.throttled.rate",
    "leader.replication.throttled.rate",
    "replica.alter.log.dirs.io.max.bytes.per.second",
    "super.users",
];

/// Suffixes of harmless plugin keys, which name a class or restrict a config provider.
const PLUGIN_KEY_SUFFIXES: [&str; 4] = [
    ".class",
    ".class.name",
    ".param.allowed.paths",
    ".param.allowlist.pattern",
];

/// Suffixes of keys whose values are [`ValueSyntax::Free`].
const FREE_FORM_SUFFIXES: [&str; 11] = [
    ".dir",
    ".dirs",
    ".file",
    ".location",
    ".overrides",
    ".path",
    ".paths",
    ".pattern",
    ".rules",
    ".url",
    ".users",
];

/// Environment variables of container images that do not map to a configuration key.
const HARMLESS_VARIABLES: [&str; 16] = [
    "CLUSTER_ID",
    "HOSTNAME",
    "JMX_PORT",
    "KAFKA_HEAP_OPTS",
    "KAFKA_INITIAL_CONTROLLERS",
    "KAFKA_JMX_HOSTNAME",
    "KAFKA_JMX_PORT",
    "KAFKA_KRAFT_CLUSTER_ID",
    "KAFKA_KRAFT_VERSION",
    "KAFKA_PORT",
    "KAFKA_SKIP_KRAFT_STORAGE_INIT",
    "KAFKA_TLS_CLIENT_AUTH",
    "KAFKA_TLS_TYPE",
    "POD_IP",
    "POD_NAME",
    "POD_NAMESPACE",
];

/// Fields of Compose files and Kubernetes manifests.
const HARMLESS_FIELDS: [&str; 41] = [
    "aliases",
    "apiVersion",
    "claimName",
    "clusterIP",
    "containerPort",
    "container_name",
    "depends_on",
    "enableServiceLinks",
    "env_file",
    "expose",
    "fieldPath",
    "fsGroup",
    "hostNetwork",
    "hostPort",
    "hostname",
    "image",
    "kind",
    "mem_limit",
    "memory",
    "mountPath",
    "name",
    "namespace",
    "network_mode",
    "networks",
    "podManagementPolicy",
    "port",
    "ports",
    "profiles",
    "publishNotReadyAddresses",
    "readOnly",
    "readOnlyRootFilesystem",
    "read_only",
    "replicas",
    "runAsGroup",
    "runAsNonRoot",
    "runAsUser",
    "serviceName",
    "subPath",
    "targetPort",
    "user",
    "volumes",
];

/// A name that ends in one of these words is assumed to hold a secret.
const SECRET_WORDS: [&str; 9] = [
    "credentials",
    "key",
    "license",
    "pass",
    "passphrase",
    "password",
    "passwords",
    "secret",
    "token",
];

/// The syntax of a harmless key's valid values. Text that does not fit may belong to another key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValueSyntax {
    /// Comma-separated numbers, words, class names or addresses.
    Plain,
    /// A path, a principal or a pattern, which may contain `=` and spaces.
    Free,
}

impl ValueSyntax {
    /// Returns the syntax of a key's value, or `None` if the key is not on the allowlist or is a
    /// password in any Kafka release.
    pub fn for_key(name: &str) -> Option<Self> {
        let has_suffix = |suffixes: &[&str]| suffixes.iter().any(|suffix| name.ends_with(suffix));
        let is_harmless = match find_kafka_key(name) {
            Some(key) => !key.is_secret(),
            None => UNDECLARED_KEYS.contains(&name) || has_suffix(&PLUGIN_KEY_SUFFIXES),
        };
        let form = if has_suffix(&FREE_FORM_SUFFIXES) {
            Self::Free
        } else {
            Self::Plain
        };
        is_harmless.then_some(form)
    }
}

/// Returns whether a character can be part of a key or variable name.
pub const fn is_setting_name_char(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '.' | '_' | '-')
}

/// Looks up a broker or topic key. Also accepts `listener.name.LISTENER.[MECHANISM.]KEY`.
fn find_kafka_key(name: &str) -> Option<Key> {
    let Some(listener_and_key) = name.strip_prefix("listener.name.") else {
        return Key::find(Scope::Broker, name).or_else(|| Key::find(Scope::Topic, name));
    };
    // The listener name may contain dots, because images turn its underscores into dots.
    let dots = listener_and_key.match_indices('.').take(8);
    let mut suffixes =
        dots.filter_map(|(position, _)| listener_and_key.get(position..)?.strip_prefix('.'));
    suffixes.find_map(|suffix| Key::find(Scope::Broker, suffix))
}

/// Converts a variable such as `KAFKA_NODE_ID` to its key. Returns any other name unchanged.
fn to_key(name: &str) -> String {
    let prefixed = name
        .strip_prefix("KAFKA_CFG_")
        .or(name.strip_prefix("KAFKA_"));
    match prefixed {
        Some(rest) => rest.to_ascii_lowercase().replace('_', "."),
        None => name.into(),
    }
}

/// Returns whether the value of a key or variable is safe to print.
pub fn is_harmless(name: &str) -> bool {
    HARMLESS_VARIABLES.contains(&name) || is_harmless_key(&to_key(name))
}

/// Returns whether the value of a key is safe to print.
pub(crate) fn is_harmless_key(key: &str) -> bool {
    // URL keys have a syntax because rules compare their values, but a query string may hold a
    // token.
    ValueSyntax::for_key(key).is_some() && !key.contains(".url")
}

/// Returns whether a name is a known key or variable, so that the name itself is safe to print.
///
/// Plugin keys do not count: only their suffixes are known, and the part before may be a secret.
pub fn is_known(name: &str) -> bool {
    let key = to_key(name);
    HARMLESS_VARIABLES.contains(&name)
        || UNDECLARED_KEYS.contains(&key.as_str())
        || find_kafka_key(&key).is_some()
}

/// Returns whether the value of a Compose or Kubernetes field is safe to print.
pub fn is_harmless_field(name: &str) -> bool {
    HARMLESS_FIELDS.contains(&name)
}

/// Returns whether `subject` is a key or variable whose value must be hidden. Returns false for
/// harmless fields, flags and phrases.
pub fn is_masked_setting(subject: &str) -> bool {
    let is_name = !subject.starts_with('-') && subject.chars().all(is_setting_name_char);
    is_name && !is_harmless(subject) && !is_harmless_field(subject)
}

/// Returns whether a name suggests a secret. False does not mean that the value is safe to print:
/// use [`is_harmless`] for that.
pub fn is_name_of_secret(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let last_word = lower.rsplit(['.', '_', '-']).next().unwrap_or_default();
    SECRET_WORDS.contains(&last_word)
        || lower.ends_with("jaas.config")
        || lower.ends_with("jaas_config")
        || find_kafka_key(&to_key(name)).is_some_and(|key| key.is_secret())
}
