//! Finds accepted passwords that are the reference of a config provider without a value. Kafka leaves
//! such a reference as it is (`ConfigTransformer`), so whoever knows the configuration can log in.

use alloc::vec::Vec;

use krabka_format_formatter::internal::java::text::trim;

use super::jaas::{self, LoginEntry};
use super::sasl::{self, PLAIN};
use super::settings::ListenerSettings;
use crate::finding::ConfigFinding;
use crate::properties::node::NodeConfig;
use crate::properties::server_properties::ServerProperties;
use crate::rule::declare_rules;

declare_rules! {
    fn reference_as_password(listener: &str) {
        name: "security/reference-as-password",
        code: UnexpandedVariable,
        severity: Warning,
        in_format: RefusesNewNode,
        message: "the listener {listener} accepts a password whose config provider has no value here. \
                  Kafka then takes the reference itself as the password.",
        help: "Set the variable or the file. Better, make the whole value one reference, so that a \
               node without it stops.",
    }
}

impl NodeConfig {
    /// Checks the `user_NAME` options of each listener that accepts PLAIN. `file` must have the node's
    /// own variables and files.
    pub fn check_passwords(&self, file: &ServerProperties<'_>) -> Vec<ConfigFinding> {
        let listeners = ListenerSettings::all(file, self.view());
        listeners.iter().filter_map(check_listener).collect()
    }
}

fn check_listener(listener: &ListenerSettings<'_>) -> Option<ConfigFinding> {
    if !listener.is_bound || !listener.protocol.has_sasl() {
        return None;
    }
    let file = listener.file;
    let key = sasl::jaas_config_key(listener, PLAIN);
    let line = trim(file.secret(&key)?.reveal());
    if !line.contains("${") || line.len() > jaas::MAX_BYTES {
        return None;
    }
    let enabled = sasl::enabled_mechanisms(listener).ok();
    if enabled.is_some_and(|enabled| enabled.iter().all(|mechanism| mechanism != PLAIN)) {
        return None;
    }
    // A line that does not parse stops the node.
    let entry = LoginEntry::parse(line).ok()?;
    let mut passwords = entry.accepted_passwords();
    passwords
        .any(|password| file.keeps_reference(&key, password))
        .then(|| file.finding(&key, reference_as_password(&listener.name)))
}
