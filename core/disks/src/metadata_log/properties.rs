//! Reads `meta.properties`, and checks whether a node starts with it.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::meta_properties::{
    KafkaMetaProperties, MOST_BYTES, MetaPropertiesError,
};
use krabka_format_formatter::internal::records::kafka::log::{Window, to_u64};
use krabka_format_formatter::meta_properties::MetaProperties;

use super::damage::Damage;
use super::report::Report;
use super::sink::{Event, Sink};
use super::verdict::{Contents, NotRead};

/// Reads the file, and returns the ids in it. Returns `None` if no Kafka broker starts with the
/// file, or if the file could not be read whole.
pub(super) fn read(
    window: &mut Window<'_>,
    sink: &mut dyn Sink,
    report: &mut Report<'_>,
) -> Result<Option<Contents>, Fault> {
    let bytes: Vec<u8> = window.peek(MOST_BYTES)?.to_vec();
    window.skip(to_u64(bytes.len()))?;
    if window.has_shrunk() {
        return Ok(None);
    }
    if window.left() > 0 {
        report
            .tally
            .set_not_read(NotRead::TooLarge(to_u64(MOST_BYTES)));
        return Ok(None);
    }
    sink.event(Event::Properties(&bytes), report);
    if MetaProperties::parse_for_kafka(&bytes).is_err_and(|error| error.is_newer()) {
        report.tally.set_not_read(NotRead::LaterFile);
        return Ok(None);
    }
    Ok(parse_for_startup(&bytes)
        .map_err(|text| report.file_damage(&Damage::Properties(text)))
        .ok())
}

fn parse_for_startup(bytes: &[u8]) -> Result<Contents, String> {
    let properties = KafkaMetaProperties::parse(bytes).map_err(|error| error.to_string())?;
    let (node_id, cluster_id) = properties
        .check_start()
        .map_err(|error| error.to_string())?;
    let krabka_error = MetaProperties::parse(bytes).err();
    Ok(Contents::MetaProperties {
        node_id,
        cluster_id: cluster_id.to_string(),
        refused_by_krabka: krabka_error.map(|error| match error {
            MetaPropertiesError::Version0 => "the file is version 0".to_string(),
            other => other.to_string(),
        }),
    })
}
