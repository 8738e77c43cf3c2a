//! Extends the formatter's allowlist of configuration keys to environment variables.
//!
//! A name is *harmless* if its value is known not to be a secret, and may therefore be printed. A
//! name is *known* if Kafka or an image defines it, even if its value is a secret.

use alloc::string::String;

use krabka_format_formatter::internal::mask::{
    is_allowlisted_key, is_harmless_key, is_known_key, is_password_key,
};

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
        let form = if FREE_FORM_SUFFIXES
            .iter()
            .any(|suffix| name.ends_with(suffix))
        {
            Self::Free
        } else {
            Self::Plain
        };
        is_allowlisted_key(name).then_some(form)
    }
}

/// Returns whether a character can be part of a key or variable name.
pub const fn is_setting_name_char(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '.' | '_' | '-')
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

/// Returns whether a name is a known key or variable, so that the name itself is safe to print.
///
/// Plugin keys do not count: only their suffixes are known, and the part before may be a secret.
pub fn is_known(name: &str) -> bool {
    HARMLESS_VARIABLES.contains(&name) || is_known_key(&to_key(name))
}

/// Returns whether a name suggests a secret. False does not mean that the value is safe to print:
/// use [`is_harmless`] for that.
pub fn is_name_of_secret(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let last_word = lower.rsplit(['.', '_', '-']).next().unwrap_or_default();
    SECRET_WORDS.contains(&last_word)
        || lower.ends_with("jaas.config")
        || lower.ends_with("jaas_config")
        || is_password_key(&to_key(name))
}
