//! Finds passwords that are the reference of a config provider without a value. Kafka leaves
//! such a reference as it is (`ConfigTransformer`), so whoever knows the configuration can log in.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::java::text::trim;
use krabka_format_formatter::internal::mask::is_password_key;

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

    fn reference_as_secret(key: &str) {
        name: "security/reference-as-secret",
        code: UnexpandedVariable,
        severity: StrictNote,
        message: "{key} has a reference whose config provider has no value here. Kafka then takes \
                  the reference itself as the secret.",
        help: "Set the variable or the file, or run doctor in the node's environment.",
    }
}

impl NodeConfig {
    /// Checks the `user_NAME` options of each listener that accepts PLAIN. `file` must have the node's
    /// own variables and files.
    pub fn check_passwords(&self, file: &ServerProperties<'_>) -> Vec<ConfigFinding> {
        let listeners = ListenerSettings::all(file, self.view());
        listeners.iter().filter_map(check_listener).collect()
    }

    /// Completes the `findings` of a review for `doctor`, which runs in the node's environment. There,
    /// any secret that stays a reference degrades the node.
    pub fn judge_secrets(&self, file: &ServerProperties<'_>, findings: &mut Vec<ConfigFinding>) {
        let listeners = ListenerSettings::all(file, self.view());
        let accepted: Vec<_> = listeners.iter().filter_map(check_listener).collect();
        findings.retain(|finding| !accepted.contains(finding));
        let stays_reference = |key: &&str| {
            let value = file.secret(key);
            value.is_some_and(|value| file.keeps_reference(key, value.reveal()))
        };
        let others: Vec<_> = (file.keys())
            .filter(|key| is_password_key(key) && is_used(key, &listeners))
            .filter(stays_reference)
            .map(|key| file.finding(key, reference_as_secret(key)))
            .filter(|finding| accepted.iter().all(|it| it.place() != finding.place()))
            .collect();
        let all = accepted.into_iter().chain(others);
        findings.extend(all.map(ConfigFinding::degrading));
    }
}

/// Returns whether the node uses a secret. A template often has keys for listeners, protocols or
/// mechanisms that this node lacks.
fn is_used(key: &str, listeners: &[ListenerSettings<'_>]) -> bool {
    if key.starts_with("delegation.token.") {
        return true;
    }
    listeners.iter().any(|listener| {
        let own = key.strip_prefix(&listener.prefix);
        if own.unwrap_or(key).starts_with("ssl.") {
            let is_overridden = listener.file.has(&format!("{}{key}", listener.prefix));
            return listener.protocol.has_tls() && !is_overridden;
        }
        let mechanism = own.and_then(|own| own.strip_suffix(".sasl.jaas.config"));
        let mechanism = mechanism.filter(|_| listener.protocol.has_sasl());
        mechanism.is_some_and(|mechanism| has_mechanism(listener, mechanism))
    })
}

/// Returns whether a listener accepts a mechanism, or logs in to the controllers with it.
fn has_mechanism(listener: &ListenerSettings<'_>, mechanism: &str) -> bool {
    let is_it = |name: &str| name.eq_ignore_ascii_case(mechanism);
    let accepts = |names: Vec<String>| names.iter().any(|name| is_it(name));
    let sends = || {
        let name = listener.file.text("sasl.mechanism.controller.protocol");
        name.is_ok_and(|name| name.is_some_and(|name| is_it(&name)))
    };
    listener.is_bound && sasl::enabled_mechanisms(listener).is_ok_and(accepts)
        || listener.connects_to_quorum && sends()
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
