//! The keys as one listener sees them (`AbstractConfig.valuesWithPrefixOverride`).

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::mask::Secret;

use crate::properties::findings::NodeFindings;
use crate::properties::identity::Roles;
use crate::properties::keys::{LISTENERS, PROTOCOL_MAP};
use crate::properties::known::Outline;
use crate::properties::listeners::Protocol;
use crate::properties::server_properties::ServerProperties;

pub(super) const LISTENER_PREFIX: &str = "listener.name.";

/// The key of a value that is known only where the node runs. It ends the rules that need it.
#[derive(Debug)]
pub(super) struct Unknown(pub(super) String);

/// Lists the value that has ended a rule as not checked.
pub(super) fn settle(result: Result<(), Unknown>, into: &mut NodeFindings) {
    if let Err(Unknown(key)) = result {
        into.leave_out(format!("the value of {key}"));
    }
}

/// Returns a value that is no secret. A provider that fails here may work beside the node.
pub(super) fn text(file: &ServerProperties<'_>, key: &str) -> Result<Option<String>, Unknown> {
    match file.text(key) {
        Ok(Some(text)) if needs_provider(file, &text) => Err(Unknown(key.into())),
        result => result.map_err(|_| Unknown(key.into())),
    }
}

/// Returns a value that may be a secret. No provider is asked for it.
pub(super) fn secret<'a>(
    file: &'a ServerProperties<'_>,
    key: &str,
) -> Result<Option<&'a Secret>, Unknown> {
    match file.secret(key) {
        Some(text) if !needs_provider(file, text.reveal()) => Ok(Some(text)),
        None if !file.has(key) => Ok(None),
        _ => Err(Unknown(key.into())),
    }
}

fn needs_provider(file: &ServerProperties<'_>, text: &str) -> bool {
    text.contains("${") && file.has("config.providers")
}

/// Returns the bytes of a file that the node opens.
pub(super) fn read(file: &ServerProperties<'_>, path: &str) -> Result<Vec<u8>, Fault> {
    // For Java, `-` is a name like any other.
    file.sources.file(if path == "-" { "./-" } else { path })
}

/// A listener that the node has, or that it connects to.
#[derive(Debug)]
pub(super) struct ListenerSettings<'a> {
    pub(super) file: &'a ServerProperties<'a>,
    pub(super) name: String,
    /// `listener.name.NAME.`, in small letters (`ListenerName.configPrefix`).
    pub(super) prefix: String,
    pub(super) protocol: Protocol,
    pub(super) roles: Roles,
    /// True if the node listens on it.
    pub(super) is_bound: bool,
    /// True if the node connects to the controllers with it.
    pub(super) leads_to_quorum: bool,
    /// True if the node connects to the brokers with it.
    pub(super) leads_to_brokers: bool,
}

impl<'a> ListenerSettings<'a> {
    /// Returns the listeners that the node opens, and the one with which it reaches the controllers.
    pub(super) fn all(file: &'a ServerProperties<'a>, node: Outline<'_>) -> Vec<Self> {
        let bound = node.listeners.bound.iter();
        let mut names: BTreeSet<String> = bound.map(|listener| listener.name.clone()).collect();
        names.extend(node.listeners.of_quorum());
        let settings = |name: String| Self::named(&name, file, node);
        names.into_iter().filter_map(settings).collect()
    }

    pub(super) fn named(
        name: &str,
        file: &'a ServerProperties<'a>,
        node: Outline<'_>,
    ) -> Option<Self> {
        let (listeners, roles) = (node.listeners, node.roles);
        Some(Self {
            file,
            name: name.into(),
            prefix: format!("{LISTENER_PREFIX}{}.", name.to_lowercase()),
            protocol: listeners.protocol(name)?,
            roles,
            is_bound: listeners.is_bound(name),
            leads_to_quorum: listeners.of_quorum().as_deref() == Some(name),
            leads_to_brokers: roles.is_broker && Some(name) == node.inter_broker_listener,
        })
    }

    /// Returns the key that counts: the listener's own if it is set, or else the general one.
    pub(super) fn key(&self, general: &str) -> String {
        let own = format!("{}{general}", self.prefix);
        if self.file.has(&own) {
            own
        } else {
            general.into()
        }
    }

    /// Returns whether no key from a place that was not read can count in place of [`Self::key`].
    pub(super) fn is_settled(&self, general: &str) -> bool {
        self.file.is_settled(&format!("{}{general}", self.prefix))
    }

    pub(super) fn has(&self, general: &str) -> bool {
        self.file.has(&self.key(general))
    }

    pub(super) fn text(&self, general: &str) -> Result<Option<String>, Unknown> {
        text(self.file, &self.key(general))
    }

    /// Returns a finding at [`Self::place`].
    pub(super) fn finding(&self, general: &str, problem: Problem) -> ConfigFinding {
        self.file.finding(&self.given_key(general), problem)
    }

    /// Returns the place of a key, or else that of the key which secures the listener.
    pub(super) fn place(&self, general: &str) -> Place {
        self.file.places.of(&self.given_key(general))
    }

    fn given_key(&self, general: &str) -> String {
        let mut keys = [self.key(general), PROTOCOL_MAP.into()].into_iter();
        keys.find(|key| self.file.has(key))
            .unwrap_or(LISTENERS.into())
    }
}
