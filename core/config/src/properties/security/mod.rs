//! Finds SASL, TLS and authorizer settings that stop a node or make a listener unusable.
//!
//! No message includes any part of a password, a private key or a JAAS entry.

pub(crate) mod allow_lists;
pub(crate) mod authorizer;
pub(crate) mod bootstrap_users;
pub(crate) mod broker_login;
pub(crate) mod classes;
mod jaas;
mod jaas_file;
mod java_options;
pub(crate) mod literal_passwords;
pub mod plain;
pub(crate) mod principals;
pub(crate) mod sasl;
mod settings;
pub(crate) mod tls;
pub(crate) mod voter_access;

use super::findings::NodeFindings;
use super::node_environment::NodeEnvironment;
use super::partial::NodeView;
use super::server_properties::ServerProperties;
use jaas_file::JaasFile;
use settings::{ListenerSettings, report_if_unknown};

/// Applies the security rules. Without `node`, the listeners are unknown, and only class names are
/// checked.
pub(crate) fn check(
    file: &ServerProperties<'_>,
    node: Option<NodeView<'_>>,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) {
    let listeners = node.map(|node| ListenerSettings::all(file, node));
    let listeners = listeners.unwrap_or_default();
    classes::check(file, &listeners, findings);
    if !file.is_complete || !listeners.iter().any(|listener| listener.is_bound) {
        findings.mark_unchecked("listener security");
    }
    let Some(node) = node else {
        return;
    };
    for listener in &listeners {
        if listener.protocol.has_sasl() {
            report_if_unknown(
                sasl::check_controller_scram(listener, node, findings),
                findings,
            );
        } else if listener.protocol.has_tls() {
            report_if_unknown(
                principals::check_certificate_mapping(listener, findings),
                findings,
            );
        }
    }
    report_if_unknown(authorizer::check_explicit_keys(file, findings), findings);
    if file.is_complete {
        return check_complete_config(file, node, &listeners, node_environment, findings);
    }
    for listener in listeners.iter().filter(|it| it.protocol.has_sasl()) {
        report_if_unknown(
            sasl::check_explicit_keys(listener, node_environment, findings),
            findings,
        );
    }
}

/// Applies the rules that assume the default for a missing key.
fn check_complete_config(
    file: &ServerProperties<'_>,
    node: NodeView<'_>,
    listeners: &[ListenerSettings<'_>],
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) {
    let find = |name| ListenerSettings::find(name, file, node);
    let inter_broker = node.inter_broker_listener.and_then(find);
    if let Some(listener) = inter_broker.filter(|listener| listener.protocol.has_sasl()) {
        report_if_unknown(
            sasl::check_inter_broker_mechanism(&listener, findings),
            findings,
        );
    }
    report_if_unknown(bootstrap_users::check(listeners, findings), findings);
    let mut jaas_file = None;
    for listener in listeners {
        if listener.protocol.has_sasl() {
            let jaas_file = jaas_file.get_or_insert_with(|| JaasFile::find(file, node_environment));
            report_if_unknown(
                sasl::check(listener, jaas_file, node_environment, findings),
                findings,
            );
        }
        if listener.protocol.has_tls() {
            report_if_unknown(tls::check(listener, node_environment, findings), findings);
        }
        if listener.connects_to_quorum {
            report_if_unknown(authorizer::check(listener, node, findings), findings);
        }
    }
}
