//! Collects the settings that a file sets explicitly, and that some Kafka version defines.

use alloc::collections::BTreeMap;
use alloc::string::String;

use krabka_format_formatter::Code;

use crate::definitions::{Key, Scope};
use crate::properties::findings::NodeFindings;
use crate::properties::node_environment::NodeEnvironment;
use crate::properties::partial::NodeView;
use crate::properties::server_properties::ServerProperties;

/// The prefix of a per-listener override.
pub(super) const LISTENER_PREFIX: &str = "listener.name.";

/// A key of the file.
#[derive(Debug)]
pub(super) struct ExplicitSetting {
    pub(super) key: Key,
    /// The value, if it is known before the node runs.
    pub(super) value: Option<String>,
}

/// The explicit settings of a node. Secrets are excluded, so that no message can show one.
#[derive(Debug)]
pub(super) struct ExplicitSettings<'a> {
    pub(super) file: &'a ServerProperties<'a>,
    /// The settings by their names in the file.
    pub(super) settings: BTreeMap<&'a str, ExplicitSetting>,
    /// True if a key that the file lacks has its default.
    pub(super) is_complete: bool,
}

impl<'a> ExplicitSettings<'a> {
    /// Reads the values. An unresolvable value is reported as not checked, unless its key accepts
    /// any text.
    pub(super) fn read(
        file: &'a ServerProperties<'a>,
        node: Option<NodeView<'_>>,
        node_environment: &NodeEnvironment,
        findings: &mut NodeFindings,
    ) -> Self {
        let mut settings = BTreeMap::new();
        for name in file.keys() {
            let key = Key::find(Scope::Broker, name).or_else(|| listener_override_key(name, node?));
            let Some(key) = key.filter(|key| !key.is_secret()) else {
                continue;
            };
            let value = match file.literal(name) {
                Some(value) if !may_need_provider(value, file, node_environment) => {
                    Some(value.into())
                }
                _ if key.accepts_any_text() => None,
                Some(_) => resolve_with_provider(name, file, node_environment, findings),
                None => findings.ok_or_report(file.text(name)).flatten(),
            };
            settings.insert(name, ExplicitSetting { key, value });
        }
        Self {
            file,
            settings,
            is_complete: node_environment.is_complete,
        }
    }
}

/// Returns the key in `listener.name.LISTENER.[MECHANISM.]KEY`. Kafka parses it when it opens that
/// listener, and ignores it otherwise (`AbstractConfig.valuesWithPrefixOverride`).
fn listener_override_key(name: &str, node: NodeView<'_>) -> Option<Key> {
    let (listener, rest) = name.strip_prefix(LISTENER_PREFIX)?.split_once('.')?;
    let mut bound = node.listeners.bound.iter();
    bound.find(|bound| bound.name.to_lowercase() == listener)?;
    Key::find(Scope::Broker, rest).or_else(|| Key::find(Scope::Broker, rest.split_once('.')?.1))
}

fn may_need_provider(
    value: &str,
    file: &ServerProperties<'_>,
    node_environment: &NodeEnvironment,
) -> bool {
    value.contains("${") && (file.has("config.providers") || !node_environment.is_complete)
}

/// Resolves a value through its config provider. This works only if the check runs on the node.
fn resolve_with_provider(
    name: &str,
    file: &ServerProperties<'_>,
    node_environment: &NodeEnvironment,
    findings: &mut NodeFindings,
) -> Option<String> {
    let resolved = match node_environment.reads_files.then(|| file.text(name)) {
        Some(Ok(text)) => text,
        Some(Err(finding)) if finding.code() == Code::NotChecked => {
            findings.add(finding);
            None
        }
        Some(Err(_)) | None => None,
    };
    let value = resolved.filter(|value| !value.contains("${"));
    if value.is_none() {
        findings.mark_unchecked("values from config providers");
    }
    value
}
