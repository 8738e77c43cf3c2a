//! Disables unclean elections for a kit. The original settings go into `finish.facts`.
//!
//! The default of all brokers is turned off, and each override that enables the elections is
//! removed. `finish.sh` can thereby tell an operator's later `false` from the restore's own change.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::records::kafka::EncodeError;

use super::changes;
use super::changes::Resource;
use super::writer::Writer;
use crate::cluster::forecast::RestoreForecast;
use crate::metadata_log::image::{ConfigResourceType, Metadata};

const UNCLEAN: &str = "unclean.leader.election.enable";

/// Kafka reads this as `false`, and shows the spelling. `UncleanElections.java` has the same value.
const SUSPENDED_DEFAULT: &str = "FaLsE";

/// Version 0.5.0 recorded the original value in these spellings.
const LEGACY_WAS_TRUE: &str = "fALSE";
const LEGACY_WAS_UNSET: &str = "falSE";

/// A setting [`UNCLEAN`] that a restore has turned off.
#[derive(Debug)]
pub(crate) struct UncleanElection {
    /// `topics` or `brokers`: the `--entity-type` of `kafka-configs`.
    pub(crate) entity_type: &'static str,
    /// The topic or the broker. It is empty for the default of all brokers.
    pub(crate) entity_name: String,
    /// True if the metadata had the setting. Otherwise, each `server.properties` decided.
    pub(crate) was_stored: bool,
}

/// Returns whether a restore by 0.5.0 has disabled elections that its script has yet to put back.
pub(super) fn has_legacy_markers(metadata: &Metadata) -> bool {
    metadata
        .configurations
        .values()
        .filter_map(|settings| settings.get(UNCLEAN))
        .any(|value| value == LEGACY_WAS_TRUE || value == LEGACY_WAS_UNSET)
}

/// Returns whether only the kit of an unfinished restore has the original settings.
pub(crate) fn is_still_suspended(metadata: &Metadata) -> bool {
    broker_default(metadata) == Some(SUSPENDED_DEFAULT)
}

fn broker_default(metadata: &Metadata) -> Option<&str> {
    let defaults = metadata
        .configurations
        .get(&(ConfigResourceType::Broker, String::new()))?;
    defaults.get(UNCLEAN).map(String::as_str)
}

/// Writes the changes, and returns the settings that a release puts back.
pub(super) fn suspend(
    metadata: &Metadata,
    outlook: &RestoreForecast,
    writer: &mut Writer,
) -> Result<Vec<UncleanElection>, EncodeError> {
    let mut enabled = Vec::new();
    let default = broker_default(metadata).filter(|value| *value != LEGACY_WAS_UNSET);
    // Without a stored default, a node's own file decides, and no disk shows that file.
    if default.is_none_or(was_enabled) {
        writer.add(changes::setting(
            Resource::Broker,
            "",
            UNCLEAN,
            SUSPENDED_DEFAULT,
        ))?;
        enabled.push(UncleanElection {
            entity_type: entity_type(Resource::Broker),
            entity_name: String::new(),
            was_stored: default.is_some(),
        });
    }
    for stored in stored_settings(metadata, outlook) {
        let is_default = stored.owner.is_empty();
        if !is_default && was_enabled(stored.value) {
            writer.add(changes::remove_setting(
                stored.resource,
                stored.owner,
                UNCLEAN,
            ))?;
            enabled.push(UncleanElection {
                entity_type: entity_type(stored.resource),
                entity_name: stored.owner.into(),
                was_stored: true,
            });
        }
    }
    Ok(enabled)
}

/// A value of [`UNCLEAN`] in the metadata.
struct StoredSetting<'a> {
    resource: Resource,
    /// A topic's name or a broker's id. Empty for the default of all brokers.
    owner: &'a str,
    value: &'a str,
}

/// Returns the values of [`UNCLEAN`] that still apply after the restore.
fn stored_settings<'a>(
    metadata: &'a Metadata,
    outlook: &'a RestoreForecast,
) -> impl Iterator<Item = StoredSetting<'a>> {
    let configurations = metadata.configurations.iter();
    configurations.filter_map(|((kind, owner), settings)| {
        let value = settings.get(UNCLEAN)?;
        let resource = match kind {
            // The settings of a topic that was replaced are gone.
            ConfigResourceType::Topic if !outlook.has_created(owner) => Resource::Topic,
            ConfigResourceType::Broker => Resource::Broker,
            _ => return None,
        };
        Some(StoredSetting {
            resource,
            owner,
            value,
        })
    })
}

/// Returns the `--entity-type` of `kafka-configs`.
const fn entity_type(resource: Resource) -> &'static str {
    match resource {
        Resource::Topic => "topics",
        Resource::Broker => "brokers",
    }
}

fn was_enabled(value: &str) -> bool {
    value == LEGACY_WAS_TRUE || value.trim().eq_ignore_ascii_case("true")
}
