//! The settings of security that stop a node, or make a listener useless.
//!
//! No message has a part of a password, of a key or of a JAAS line.

mod authorizer;
mod classes;
mod jaas;
mod jaas_file;
mod sasl;
mod settings;
mod tls;

use super::findings::Findings;
use super::node::NodeConfig;
use super::properties::ServerProperties;
use super::surroundings::Surroundings;
use jaas_file::JaasFile;
use settings::{ListenerSettings, settle};

/// Applies the rules. Without a `config`, it is not known which listeners the node has.
pub(super) fn review(
    file: &ServerProperties<'_>,
    config: Option<&NodeConfig>,
    surroundings: &Surroundings,
    into: &mut Findings,
) {
    let listeners = config.map(|config| ListenerSettings::all(file, config));
    let listeners = listeners.unwrap_or_default();
    classes::review(file, &listeners, into);
    let Some(config) = config else {
        return into.leave_out("the security of listeners");
    };
    let between_brokers = ListenerSettings::named(&config.inter_broker_listener, file, config);
    if let Some(listener) = between_brokers.filter(|listener| listener.protocol.has_sasl()) {
        settle(sasl::review_between_brokers(&listener, into), into);
    }
    let mut jaas_file = None;
    for listener in &listeners {
        if listener.protocol.has_sasl() {
            let jaas_file = jaas_file.get_or_insert_with(|| JaasFile::find(file, surroundings));
            settle(sasl::review(listener, jaas_file, into), into);
        }
        if listener.protocol.has_tls() {
            settle(tls::review(listener, surroundings, into), into);
        }
        if listener.leads_to_quorum {
            settle(authorizer::review(listener, config, into), into);
        }
    }
}
