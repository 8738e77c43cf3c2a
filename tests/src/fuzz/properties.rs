//! Fuzzes the parsers and writers of Java properties files and of `meta.properties`.

use std::assert_matches;
use std::collections::BTreeMap;

use krabka_format_formatter::internal::java::properties::{load, store};
use krabka_format_formatter::internal::meta_properties::{
    KafkaMetaProperties, KafkaMetaPropertiesError,
};
use krabka_format_formatter::meta_properties::MetaProperties;

use super::assert_printable;

/// Checks that properties survive a round trip if they are ASCII. Other text
/// does not: Kafka writes UTF-8, but reads ISO-8859-1.
pub(super) fn properties(bytes: &[u8]) {
    let Ok(pairs) = load(bytes) else { return };
    let borrowed: Vec<(&str, &str)> = pairs
        .iter()
        .map(|(key, value)| (key.as_str(), value.as_str()))
        .collect();
    let text = store(&borrowed, "Thu Jan 01 00:00:00 UTC 1970");
    let reparsed: BTreeMap<String, String> = load(text.as_bytes()).expect("our own text");
    if text.is_ascii() {
        assert_eq!(reparsed, pairs, "{text}");
    }
}

/// Checks that [`KafkaMetaProperties`] accepts each file that [`MetaProperties`] accepts, and that
/// the ids survive a round trip.
pub(super) fn meta_properties(bytes: &[u8]) {
    let kafka_result = KafkaMetaProperties::parse(bytes);
    if let Err(error) = &kafka_result {
        assert_printable(&error.to_string());
    }
    if let Some(newer) = KafkaMetaProperties::parse_newer(bytes) {
        let refusal = KafkaMetaPropertiesError::UnknownVersion(newer.version.into());
        assert_eq!(kafka_result, Err(refusal));
    }
    let properties = match MetaProperties::parse(bytes) {
        Ok(properties) => properties,
        Err(error) => return assert_printable(&error.to_string()),
    };
    assert_matches!(kafka_result, Ok(KafkaMetaProperties::V1 { .. }));
    let written = properties.write(0);
    let reparsed = MetaProperties::parse(&written).expect("our own file");
    assert_eq!(reparsed.cluster_id(), properties.cluster_id());
    assert_eq!(reparsed.node_id(), properties.node_id());
    assert_eq!(reparsed.directory_id(), properties.directory_id());
    assert_eq!(reparsed.write(0), written);
}
