//! The SCRAM login with which a broker connects to the other brokers.

use super::bootstrap_users::MECHANISMS;
use super::sasl;
use super::settings::ListenerSettings;
use crate::finding::BrokerLogin;
use crate::properties::partial::NodeView;
use crate::properties::server_properties::ServerProperties;

/// Returns the login, if the configuration has its user and its password.
pub(crate) fn read(file: &ServerProperties<'_>, node: NodeView<'_>) -> Option<BrokerLogin> {
    if !file.keys().any(|key| key.contains(".scram-sha-")) {
        return None;
    }
    let mut listeners = ListenerSettings::all(file, node).into_iter();
    let listener = listeners.find(|it| it.connects_to_brokers && it.protocol.has_sasl())?;
    let name = sasl::outbound_mechanism(&listener).ok()??;
    let mechanism = MECHANISMS.into_iter().find(|it| it.name() == name)?;
    Some(BrokerLogin {
        place: listener.place(&sasl::jaas_config_key(&listener, &name)),
        mechanism,
        user: sasl::outbound_user(&listener)?,
        password: sasl::outbound_password(&listener).filter(|it| !it.contains("${"))?,
    })
}
