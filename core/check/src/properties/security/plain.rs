//! The PLAIN credentials with which a node logs in to its peers, and those that it accepts.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use super::jaas::LoginEntry;
use super::sasl::{PLAIN, login_key, own_plain_entry};
use super::settings::ListenerSettings;
use crate::properties::known::Outline;
use crate::properties::server_properties::ServerProperties;

/// The login entry of a listener between nodes.
#[derive(Clone, derive_more::Debug)]
pub(crate) struct PlainLogin {
    pub(crate) listener: String,
    /// The key that has the entry.
    pub(crate) key: String,
    /// True if the node also accepts logins on this listener.
    pub(crate) is_server: bool,
    #[debug(skip)]
    entry: Arc<LoginEntry>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Credential<'a> {
    user: &'a str,
    password: &'a str,
}

impl PlainLogin {
    /// Returns the entries that the keys show in full, and that Kafka's own classes read.
    pub(crate) fn all(file: &ServerProperties<'_>, node: Outline<'_>) -> Vec<Self> {
        if !file
            .keys()
            .any(|key| key.ends_with(".plain.sasl.jaas.config"))
        {
            return Vec::new();
        }
        let login = |listener: ListenerSettings<'_>| {
            Some(Self {
                entry: Arc::new(own_plain_entry(&listener).ok()??),
                key: login_key(&listener, PLAIN),
                is_server: listener.is_bound,
                listener: listener.name,
            })
        };
        let listeners = ListenerSettings::all(file, node).into_iter();
        listeners
            .filter(|listener| listener.protocol.has_sasl())
            .filter_map(login)
            .collect()
    }

    pub(crate) fn credential(&self) -> Option<Credential<'_>> {
        Some(Credential {
            user: self.entry.option("username")?,
            password: self.entry.option("password")?,
        })
    }

    /// Decides as `PlainServerCallbackHandler` does.
    pub(crate) fn accepts(&self, credential: Credential<'_>) -> bool {
        let option = Zeroizing::new(format!("user_{}", credential.user));
        self.entry.option(&option) == Some(credential.password)
    }
}
