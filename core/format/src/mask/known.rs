//! The keys, variables and fields whose values are known to be no secrets.

use alloc::string::String;

use crate::definitions::{Key, Scope};

/// The keys that Kafka reads, but that its table of keys lacks.
const OTHER_KEYS: [&str; 8] = [
    "advertised.host.name",
    "advertised.port",
    "allow.everyone.if.no.acl.found",
    "cluster.id",
    "follower.replication.throttled.rate",
    "leader.replication.throttled.rate",
    "replica.alter.log.dirs.io.max.bytes.per.second",
    "super.users",
];

/// The ends of the keys of plugins that name a class, or limit a config provider.
const OF_PLUGINS: [&str; 4] = [
    ".class",
    ".class.name",
    ".param.allowed.paths",
    ".param.allowlist.pattern",
];

/// The ends of the keys whose values have the [`Form::Free`].
const FREE: [&str; 11] = [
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

/// The variables of images that stand for no key.
const VARIABLES: [&str; 16] = [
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

/// The fields of compose files and manifests.
const FIELDS: [&str; 41] = [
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

/// The last words of the names that users give to passwords.
const OF_PASSWORDS: [&str; 9] = [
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

/// What a sound value of a harmless key looks like.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// Numbers, words, classes and addresses, with commas between them.
    Plain,
    /// A path, a principal or a pattern, which may have `=` and blanks.
    Free,
}

impl Form {
    /// Returns `None` unless a key is known, and no password in any release of Kafka.
    pub fn of_key(name: &str) -> Option<Self> {
        let has_end = |ends: &[&str]| ends.iter().any(|end| name.ends_with(end));
        let is_harmless = match kafkas_key(name) {
            Some(key) => !key.is_secret(),
            None => OTHER_KEYS.contains(&name) || has_end(&OF_PLUGINS),
        };
        let form = if has_end(&FREE) {
            Self::Free
        } else {
            Self::Plain
        };
        is_harmless.then_some(form)
    }
}

pub const fn is_of_name(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '.' | '_' | '-')
}

/// Finds a key, also in `listener.name.LISTENER.[MECHANISM.]KEY`.
fn kafkas_key(name: &str) -> Option<Key> {
    let Some(of_listener) = name.strip_prefix("listener.name.") else {
        return Key::find(Scope::Broker, name).or_else(|| Key::find(Scope::Topic, name));
    };
    // The name of a listener may have dots, as it has after an image has replaced its underscores.
    let dots = of_listener.match_indices('.').take(8);
    let mut ends = dots.filter_map(|(position, _)| of_listener.get(position..)?.strip_prefix('.'));
    ends.find_map(|end| Key::find(Scope::Broker, end))
}

/// Returns the key that a name is, or that the images make of it.
fn key_of(name: &str) -> String {
    let prefixed = name
        .strip_prefix("KAFKA_CFG_")
        .or(name.strip_prefix("KAFKA_"));
    match prefixed {
        Some(rest) => rest.to_ascii_lowercase().replace('_', "."),
        None => name.into(),
    }
}

/// Returns whether the value of a key or a variable is known to be no secret.
pub fn is_harmless(name: &str) -> bool {
    VARIABLES.contains(&name) || is_harmless_key(&key_of(name))
}

/// Returns the same for a key.
pub(crate) fn is_harmless_key(key: &str) -> bool {
    // The rules compare a URL, but its query may have a token.
    Form::of_key(key).is_some() && !key.contains(".url")
}

/// Returns whether a name is that of a key, or of its variable, whatever its value is. The keys of
/// plugins do not count: only their ends are known, and a secret may be joined to the front.
pub fn is_known(name: &str) -> bool {
    let key = key_of(name);
    VARIABLES.contains(&name) || OTHER_KEYS.contains(&key.as_str()) || kafkas_key(&key).is_some()
}

pub fn is_harmless_field(name: &str) -> bool {
    FIELDS.contains(&name)
}

/// Returns whether a subject is a key or a variable whose value is not shown. A harmless field, a flag
/// and a phrase are none.
pub fn is_unknown_setting(subject: &str) -> bool {
    let is_name = !subject.starts_with('-') && subject.chars().all(is_of_name);
    is_name && !is_harmless(subject) && !is_harmless_field(subject)
}

/// Returns whether a name is meant for a password. A value is not shown just because this is false.
pub fn is_name_of_secret(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let last_word = lower.rsplit(['.', '_', '-']).next().unwrap_or_default();
    OF_PASSWORDS.contains(&last_word)
        || lower.ends_with("jaas.config")
        || lower.ends_with("jaas_config")
        || kafkas_key(&key_of(name)).is_some_and(|key| key.is_secret())
}
