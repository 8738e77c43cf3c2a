//! The settings of security that stop a node, or make a listener useless.
//!
//! No message has a part of a password, of a key or of a JAAS line.

pub(crate) mod allowed;
pub(crate) mod authorizer;
pub(crate) mod classes;
pub(crate) mod first_users;
mod jaas;
mod jaas_file;
mod java_options;
pub(crate) mod plain;
pub(crate) mod principals;
pub(crate) mod sasl;
mod settings;
pub(crate) mod tls;

use super::findings::NodeFindings;
use super::known::Outline;
use super::server_properties::ServerProperties;
use super::surroundings::Surroundings;
use jaas_file::JaasFile;
use settings::{ListenerSettings, settle};

/// Applies the rules. Without a `node`, it is not known which listeners there are.
pub(crate) fn review(
    file: &ServerProperties<'_>,
    node: Option<Outline<'_>>,
    surroundings: &Surroundings,
    into: &mut NodeFindings,
) {
    let listeners = node.map(|node| ListenerSettings::all(file, node));
    let listeners = listeners.unwrap_or_default();
    classes::review(file, &listeners, into);
    if !file.is_complete || !listeners.iter().any(|listener| listener.is_bound) {
        into.leave_out("listener security");
    }
    let Some(node) = node else {
        return;
    };
    for listener in &listeners {
        if listener.protocol.has_sasl() {
            settle(sasl::review_scram(listener, node, into), into);
        } else if listener.protocol.has_tls() {
            settle(principals::review_certificates(listener, into), into);
        }
    }
    settle(authorizer::review_given(file, into), into);
    if file.is_complete {
        return review_with_defaults(file, node, &listeners, surroundings, into);
    }
    for listener in listeners.iter().filter(|it| it.protocol.has_sasl()) {
        settle(sasl::review_given(listener, surroundings, into), into);
    }
}

/// Applies the rules that rest on the absence of a key.
fn review_with_defaults(
    file: &ServerProperties<'_>,
    node: Outline<'_>,
    listeners: &[ListenerSettings<'_>],
    surroundings: &Surroundings,
    into: &mut NodeFindings,
) {
    let named = |name| ListenerSettings::named(name, file, node);
    let between_brokers = node.inter_broker_listener.and_then(named);
    if let Some(listener) = between_brokers.filter(|listener| listener.protocol.has_sasl()) {
        settle(sasl::review_between_brokers(&listener, into), into);
    }
    settle(first_users::review(listeners, into), into);
    let mut jaas_file = None;
    for listener in listeners {
        if listener.protocol.has_sasl() {
            let jaas_file = jaas_file.get_or_insert_with(|| JaasFile::find(file, surroundings));
            settle(sasl::review(listener, jaas_file, surroundings, into), into);
        }
        if listener.protocol.has_tls() {
            settle(tls::review(listener, surroundings, into), into);
        }
        if listener.leads_to_quorum {
            settle(authorizer::review(listener, node, into), into);
        }
    }
}
