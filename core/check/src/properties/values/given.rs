//! The values of the keys that some release of Kafka defines.

use alloc::collections::BTreeMap;
use alloc::string::String;

use krabka_format_formatter::definitions::{Key, Scope};

use crate::properties::findings::NodeFindings;
use crate::properties::known::Outline;
use crate::properties::server_properties::ServerProperties;
use crate::properties::surroundings::Surroundings;

/// The beginning of a key that holds for one listener.
pub(super) const LISTENER_PREFIX: &str = "listener.name.";

/// A key of the file.
#[derive(Debug)]
pub(super) struct GivenSetting {
    pub(super) key: Key,
    /// The value, if it is known before the node runs.
    pub(super) value: Option<String>,
}

/// The settings of a node. Secrets are not among them, so that no message can show one.
#[derive(Debug)]
pub(super) struct GivenSettings<'a> {
    pub(super) file: &'a ServerProperties<'a>,
    /// The settings by their names in the file.
    pub(super) settings: BTreeMap<&'a str, GivenSetting>,
    /// True if a key that the file lacks has its default.
    pub(super) is_complete: bool,
}

impl<'a> GivenSettings<'a> {
    /// Reads the values. Those that cannot be resolved are added to `into`, if a rule needs them.
    pub(super) fn read(
        file: &'a ServerProperties<'a>,
        node: Option<Outline<'_>>,
        surroundings: &Surroundings,
        into: &mut NodeFindings,
    ) -> Self {
        let mut settings = BTreeMap::new();
        for name in file.keys() {
            let key = Key::find(Scope::Broker, name).or_else(|| of_listener(name, node?));
            let Some(key) = key.filter(|key| !key.is_secret()) else {
                continue;
            };
            let value = match file.literal(name) {
                Some(value) if !may_be_provided(value, file, surroundings) => Some(value.into()),
                _ if key.accepts_any_text() => None,
                Some(_) => provided(name, file, surroundings, into),
                None => into.keep(file.text(name)).flatten(),
            };
            settings.insert(name, GivenSetting { key, value });
        }
        Self {
            file,
            settings,
            is_complete: surroundings.is_complete,
        }
    }
}

/// Returns the key in `listener.name.LISTENER.[MECHANISM.]KEY`. Kafka parses it when it opens that
/// listener, and ignores it otherwise (`AbstractConfig.valuesWithPrefixOverride`).
fn of_listener(name: &str, node: Outline<'_>) -> Option<Key> {
    let (listener, rest) = name.strip_prefix(LISTENER_PREFIX)?.split_once('.')?;
    let mut bound = node.listeners.bound.iter();
    bound.find(|bound| bound.name.to_lowercase() == listener)?;
    Key::find(Scope::Broker, rest).or_else(|| Key::find(Scope::Broker, rest.split_once('.')?.1))
}

fn may_be_provided(value: &str, file: &ServerProperties<'_>, surroundings: &Surroundings) -> bool {
    value.contains("${") && (file.has("config.providers") || !surroundings.is_complete)
}

/// Returns the value from a config provider. Only the node has its files and variables.
fn provided(
    name: &str,
    file: &ServerProperties<'_>,
    surroundings: &Surroundings,
    into: &mut NodeFindings,
) -> Option<String> {
    let resolved = surroundings.reads_files.then(|| file.text(name).ok()?);
    let value = resolved.flatten().filter(|value| !value.contains("${"));
    if value.is_none() {
        into.leave_out("values from config providers");
    }
    value
}
