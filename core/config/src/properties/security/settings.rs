//! Resolves the settings of one listener: `listener.name.NAME.KEY` overrides the *base key* `KEY`
//! (`AbstractConfig.valuesWithPrefixOverride`).

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};

use crate::mask::Secret;
use crate::properties::findings::NodeFindings;
use crate::properties::identity::Roles;
use crate::properties::keys::{LISTENERS, PROTOCOL_MAP};
use crate::properties::listeners::Protocol;
use crate::properties::partial::NodeView;
use crate::properties::server_properties::ServerProperties;

pub(super) const LISTENER_PREFIX: &str = "listener.name.";

/// Aborts a rule because the value of this key is unknown until the node runs.
#[derive(Debug)]
pub(super) struct UnknownValue(pub(super) String);

/// If a rule was aborted by an unknown value, lists that value as not checked.
pub(super) fn report_if_unknown(result: Result<(), UnknownValue>, findings: &mut NodeFindings) {
    if let Err(UnknownValue(key)) = result {
        findings.mark_unchecked(format!("the value of {key}"));
    }
}

/// Returns a non-secret value. If a config provider fails here, the value is unknown rather than
/// invalid, because the provider may work on the node.
pub(super) fn text(file: &ServerProperties<'_>, key: &str) -> Result<Option<String>, UnknownValue> {
    match file.text(key) {
        Ok(Some(text)) if needs_provider(file, &text) => Err(UnknownValue(key.into())),
        result => result.map_err(|_| UnknownValue(key.into())),
    }
}

/// Returns a value that may be a secret. Config providers are never queried for it.
pub(super) fn secret<'a>(
    file: &'a ServerProperties<'_>,
    key: &str,
) -> Result<Option<&'a Secret>, UnknownValue> {
    match file.secret(key) {
        Some(text) if !needs_provider(file, text.reveal()) => Ok(Some(text)),
        None if !file.has(key) => Ok(None),
        _ => Err(UnknownValue(key.into())),
    }
}

fn needs_provider(file: &ServerProperties<'_>, text: &str) -> bool {
    text.contains("${") && file.has("config.providers")
}

/// Returns the bytes of a file that the node opens.
pub(super) fn read(file: &ServerProperties<'_>, path: &str) -> Result<Vec<u8>, Fault> {
    // Java treats `-` as an ordinary file name, not as standard input.
    file.sources.file(if path == "-" { "./-" } else { path })
}

/// A listener that the node has, or that it connects to.
#[derive(Debug)]
pub(super) struct ListenerSettings<'a> {
    pub(super) file: &'a ServerProperties<'a>,
    pub(super) name: String,
    /// `listener.name.NAME.`, in lower case (`ListenerName.configPrefix`).
    pub(super) prefix: String,
    pub(super) protocol: Protocol,
    pub(super) roles: Roles,
    /// True if the node listens on it.
    pub(super) is_bound: bool,
    /// True if the node connects to the controllers with it.
    pub(super) connects_to_quorum: bool,
    /// True if the node connects to the brokers with it.
    pub(super) connects_to_brokers: bool,
}

impl<'a> ListenerSettings<'a> {
    /// Returns the listeners that the node opens, and the one with which it reaches the
    /// controllers.
    pub(super) fn all(file: &'a ServerProperties<'a>, node: NodeView<'_>) -> Vec<Self> {
        let bound = node.listeners.bound.iter();
        let mut names: BTreeSet<String> = bound.map(|listener| listener.name.clone()).collect();
        names.extend(node.listeners.quorum_listener_name());
        let settings = |name: String| Self::find(&name, file, node);
        names.into_iter().filter_map(settings).collect()
    }

    pub(super) fn find(
        name: &str,
        file: &'a ServerProperties<'a>,
        node: NodeView<'_>,
    ) -> Option<Self> {
        let listeners = node.listeners;
        let roles = node.roles;
        Some(Self {
            file,
            name: name.into(),
            prefix: format!("{LISTENER_PREFIX}{}.", name.to_lowercase()),
            protocol: listeners.protocol(name)?,
            roles,
            is_bound: listeners.is_bound(name),
            connects_to_quorum: listeners.quorum_listener_name().as_deref() == Some(name),
            connects_to_brokers: roles.is_broker && Some(name) == node.inter_broker_listener,
        })
    }

    /// Returns the listener's override of `base_key` if it is set, and otherwise `base_key`.
    pub(super) fn effective_key(&self, base_key: &str) -> String {
        let prefixed = format!("{}{base_key}", self.prefix);
        if self.file.has(&prefixed) {
            prefixed
        } else {
            base_key.into()
        }
    }

    /// Returns whether no unread source can override the [`Self::effective_key`].
    pub(super) fn is_final(&self, base_key: &str) -> bool {
        self.file.is_final(&format!("{}{base_key}", self.prefix))
    }

    pub(super) fn has(&self, base_key: &str) -> bool {
        self.file.has(&self.effective_key(base_key))
    }

    pub(super) fn text(&self, base_key: &str) -> Result<Option<String>, UnknownValue> {
        text(self.file, &self.effective_key(base_key))
    }

    /// Returns a finding at [`Self::place`].
    pub(super) fn finding(&self, base_key: &str, problem: Diagnostic) -> Diagnostic {
        self.file.finding(&self.key_to_report(base_key), problem)
    }

    /// Returns where the key is set, or else where the listener gets its security protocol.
    pub(super) fn place(&self, base_key: &str) -> Place {
        self.file.places.for_key(&self.key_to_report(base_key))
    }

    fn key_to_report(&self, base_key: &str) -> String {
        let mut keys = [self.effective_key(base_key), PROTOCOL_MAP.into()].into_iter();
        keys.find(|key| self.file.has(key))
            .unwrap_or(LISTENERS.into())
    }
}
