//! The settings of a topic, as Kafka's `ConfigRecord`.

use alloc::borrow::Cow;
use alloc::string::String;

use crate::records::kafka::error::EncodeError;
use crate::records::kafka::message::FieldError;
use crate::records::kafka::schema::Struct;
use crate::records::{MetadataRecord, TopicConfig};

/// Kafka's `ConfigResource.Type.TOPIC`.
const TOPIC: i8 = 2;

/// The maximum length of a topic's name in Kafka (`Topic.MAX_NAME_LENGTH`). The record of each
/// setting repeats the name, so the limit also keeps the output in proportion to the input.
const MAX_TOPIC_NAME: usize = 249;

/// Splits a topic configuration into one record per setting, as Kafka stores it. Yields any other
/// record unchanged.
pub fn split_for_kafka(record: &MetadataRecord) -> impl Iterator<Item = Cow<'_, MetadataRecord>> {
    let (whole, config) = match record {
        MetadataRecord::TopicConfig(config) => (None, Some(config)),
        other => (Some(Cow::Borrowed(other)), None),
    };
    let settings = config.into_iter().flat_map(|config| {
        let settings = config.overrides.iter();
        settings.map(|setting| TopicConfig::new(&config.topic, [setting]))
    });
    settings
        .map(MetadataRecord::TopicConfig)
        .map(Cow::Owned)
        .chain(whole)
}

pub(super) fn set(fields: &mut Struct, config: &TopicConfig) -> Result<(), EncodeError> {
    let count = config.overrides.len();
    let (1, Some((name, value))) = (count, config.overrides.first_key_value()) else {
        return Err(EncodeError::NotOneSetting(count));
    };
    if config.topic.len() > MAX_TOPIC_NAME {
        return Err(EncodeError::FieldTooLong("resourceName"));
    }
    fields.set("resourceType", TOPIC);
    fields.set("resourceName", config.topic.as_str());
    fields.set("name", name.as_str());
    fields.set("value", value.as_str());
    Ok(())
}

/// Reads one topic setting. Refuses other resource types and deletions (a null value), which
/// [`TopicConfig`] cannot represent.
pub(super) fn read(mut fields: Struct) -> Result<MetadataRecord, FieldError> {
    fields.code("resourceType", |code| (code == TOPIC).then_some(()))?;
    let topic: String = fields.take("resourceName")?;
    let setting: (String, String) = (fields.take("name")?, fields.take("value")?);
    Ok(MetadataRecord::TopicConfig(TopicConfig::new(
        topic,
        [setting],
    )))
}

#[cfg(test)]
mod tests {
    use super::super::encode;
    use super::*;

    /// Kafka's `Topic.MAX_NAME_LENGTH` is 249.
    #[test]
    fn refuses_a_topic_name_that_kafka_refuses() {
        let encode_with_name_length = |length| {
            let config = TopicConfig::new("t".repeat(length), [("retention.ms", "1")]);
            encode(&MetadataRecord::TopicConfig(config), 0)
        };
        assert!(encode_with_name_length(249).is_ok());
        assert_eq!(
            encode_with_name_length(250),
            Err(EncodeError::FieldTooLong("resourceName"))
        );
    }
}
