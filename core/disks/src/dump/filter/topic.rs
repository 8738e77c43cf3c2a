//! Finds the records about a topic. Most of these records have the id of the topic, not its name.

use alloc::collections::BTreeSet;
use alloc::string::String;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::records::{MetadataRecord, ResourceType};

use crate::metadata_log::content::Content;

/// The maximum number of ids to keep in a set. A topic that is deleted and created again gets a new
/// id.
const MAX_IDS: usize = 100_000;

/// `ConfigResource.Type.TOPIC`.
const TOPIC_CONFIG: i64 = 2;

/// The ids of a topic in the records that were read so far.
#[derive(Debug, Default)]
pub(crate) struct TopicIds {
    topics: BTreeSet<Uuid>,
    /// The ids of the access control entries that name the topic. A record that removes an entry
    /// has only the entry's id.
    acls: BTreeSet<Uuid>,
}

impl TopicIds {
    /// Returns whether no id of the topic itself is known.
    pub(crate) fn is_empty(&self) -> bool {
        self.topics.is_empty()
    }

    /// Returns whether a bootstrap record is about the topic.
    pub(super) fn is_bootstrap_about(&mut self, topic: &str, record: &MetadataRecord) -> bool {
        match record {
            MetadataRecord::Topic(created) if created.name == topic => {
                remember(&mut self.topics, Some(created.topic_id))
            }
            MetadataRecord::Partition(partition) => partition.topic == topic,
            MetadataRecord::TopicConfig(config) => config.topic == topic,
            MetadataRecord::AccessControlEntry(entry) => {
                entry.resource_type == ResourceType::Topic && entry.resource_name == topic
            }
            _ => false,
        }
    }

    /// Returns whether the record is about the topic, and remembers the ids that it introduces.
    pub(super) fn is_about(&mut self, topic: &str, content: &Content) -> bool {
        let Content::Metadata(message) = content else {
            return false;
        };
        let names_topic = |field| message.get::<String>(field).map(String::as_str) == Some(topic);
        let is_topic_resource =
            |kind: i64| message.get("resourceType") == Some(&kind) && names_topic("resourceName");
        let id = |field| message.get::<Uuid>(field).copied();
        match message.type_name() {
            "TOPIC_RECORD" => names_topic("name") && remember(&mut self.topics, id("topicId")),
            "CONFIG_RECORD" => is_topic_resource(TOPIC_CONFIG),
            "ACCESS_CONTROL_ENTRY_RECORD" => {
                is_topic_resource(ResourceType::Topic.code().into())
                    && remember(&mut self.acls, id("id"))
            }
            "REMOVE_ACCESS_CONTROL_ENTRY_RECORD" => {
                id("id").is_some_and(|id| self.acls.contains(&id))
            }
            "CLEAR_ELR_RECORD" => names_topic("topicName"),
            _ => id("topicId").is_some_and(|id| self.topics.contains(&id)),
        }
    }
}

/// Stores an id unless the set is full. Always returns true, because its record matches the topic.
fn remember(ids: &mut BTreeSet<Uuid>, id: Option<Uuid>) -> bool {
    ids.extend(id.filter(|_| ids.len() < MAX_IDS));
    true
}
