//! Disables unclean elections for a kit, in a way that records the original settings.
//!
//! Kafka parses booleans case-insensitively, so an unusual spelling of `false` can carry the
//! original value. A second restore and any copy of `finish.sh` thereby tell a suspended setting
//! from the operator's own `false`. `UncleanElections.java` has the same spellings.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::format::UncleanElection;
use krabka_format_formatter::records::kafka::EncodeError;
use krabka_format_formatter::records::kafka::metadata::changes::{self, Resource};

use super::writer::Writer;
use crate::cluster::outlook::Outlook;
use crate::metadata_log::image::{Configured, Metadata};

pub(super) const UNCLEAN: &str = "unclean.leader.election.enable";

const WAS_TRUE: &str = "fALSE";
const WAS_FALSE: &str = "faLSE";
const WAS_UNSET: &str = "falSE";

/// Returns whether an earlier restore has disabled elections that `finish.sh` has yet to enable.
pub(super) fn is_suspended(metadata: &Metadata) -> bool {
    metadata
        .configurations
        .values()
        .any(|settings| settings.get(UNCLEAN).is_some_and(|value| value == WAS_TRUE))
}

/// Writes the settings, and returns the topics and single brokers that had enabled the elections.
/// The default of all brokers is always written, because it tells `finish.sh` that its step is due.
pub(super) fn suspend(
    metadata: &Metadata,
    outlook: &Outlook,
    writer: &mut Writer,
) -> Result<Vec<UncleanElection>, EncodeError> {
    let default = metadata
        .configurations
        .get(&(Configured::Broker, String::new()))
        .and_then(|settings| settings.get(UNCLEAN));
    let value = suspended_value(default.map(String::as_str));
    writer.add(changes::setting(Resource::Broker, "", UNCLEAN, value))?;
    let mut enabled = Vec::new();
    for ((kind, owner), settings) in &metadata.configurations {
        let (resource, entity_type) = match kind {
            // The settings of a topic that was replaced are gone.
            Configured::Topic if !outlook.has_created(owner) => (Resource::Topic, "topics"),
            Configured::Broker if !owner.is_empty() => (Resource::Broker, "brokers"),
            _ => continue,
        };
        if suspended_value(settings.get(UNCLEAN).map(String::as_str)) == WAS_TRUE {
            writer.add(changes::setting(resource, owner, UNCLEAN, WAS_TRUE))?;
            enabled.push(UncleanElection::new(
                entity_type.into(),
                owner.clone(),
                true,
            ));
        }
    }
    Ok(enabled)
}

fn suspended_value(current: Option<&str>) -> &'static str {
    match current {
        None | Some(WAS_UNSET) => WAS_UNSET,
        Some(value) if value == WAS_TRUE || value.trim().eq_ignore_ascii_case("true") => WAS_TRUE,
        Some(_) => WAS_FALSE,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_restore_keeps_the_original_setting() {
        for (original, expected) in [
            (None, WAS_UNSET),
            (Some(" TRUE"), WAS_TRUE),
            (Some("false"), WAS_FALSE),
            (Some("False"), WAS_FALSE),
            (Some("FALSE"), WAS_FALSE),
        ] {
            assert!(expected.eq_ignore_ascii_case("false"));
            assert_eq!(suspended_value(original), expected);
            assert_eq!(suspended_value(Some(expected)), expected);
        }
    }
}
