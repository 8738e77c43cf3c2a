//! Finds the records about a topic. Most of these records have the id of the topic, not its name.

use alloc::collections::BTreeSet;
use alloc::string::String;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::records::{MetadataRecord, ResourceType};

use crate::metadata_log::content::Content;

/// The maximum number of ids to keep in a set. A topic that is deleted and created again gets a new
/// id.
const MOST_IDS: usize = 100_000;

/// `ConfigResource.Type.TOPIC`.
const TOPIC_CONFIG: i64 = 2;

/// The ids of a topic in the records that were read so far.
#[derive(Debug, Default)]
pub(crate) struct TopicIds {
    topics: BTreeSet<Uuid>,
    /// The ids of the access control entries that name the topic. A record that removes an entry
    /// has only the entry's id.
    entries: BTreeSet<Uuid>,
}

impl TopicIds {
    /// Returns whether no id of the topic itself is known.
    pub(crate) fn is_empty(&self) -> bool {
        self.topics.is_empty()
    }

    /// Returns whether a bootstrap record is about the topic.
    pub(super) fn is_seeded_for(&mut self, topic: &str, record: &MetadataRecord) -> bool {
        match record {
            MetadataRecord::Topic(created) if created.name == topic => {
                learn(&mut self.topics, Some(created.topic_id))
            }
            MetadataRecord::Partition(partition) => partition.topic == topic,
            MetadataRecord::TopicConfig(config) => config.topic == topic,
            MetadataRecord::AccessControlEntry(entry) => {
                entry.resource_type == ResourceType::Topic && entry.resource_name == topic
            }
            _ => false,
        }
    }

    /// Returns whether the record is about the topic.
    pub(super) fn is_about(&mut self, topic: &str, content: &Content) -> bool {
        let Content::Metadata(message) = content else {
            return false;
        };
        let names = |field| message.get::<String>(field).map(String::as_str) == Some(topic);
        let is_of = |kind: i64| message.get("resourceType") == Some(&kind) && names("resourceName");
        let id = |field| message.get::<Uuid>(field).copied();
        match message.type_name() {
            "TOPIC_RECORD" => names("name") && learn(&mut self.topics, id("topicId")),
            "CONFIG_RECORD" => is_of(TOPIC_CONFIG),
            "ACCESS_CONTROL_ENTRY_RECORD" => {
                is_of(ResourceType::Topic.code().into()) && learn(&mut self.entries, id("id"))
            }
            "REMOVE_ACCESS_CONTROL_ENTRY_RECORD" => {
                id("id").is_some_and(|id| self.entries.contains(&id))
            }
            "CLEAR_ELR_RECORD" => names("topicName"),
            _ => id("topicId").is_some_and(|id| self.topics.contains(&id)),
        }
    }
}

/// Keeps an id if there is room. Returns true, since its record is about the topic.
fn learn(ids: &mut BTreeSet<Uuid>, id: Option<Uuid>) -> bool {
    ids.extend(id.filter(|_| ids.len() < MOST_IDS));
    true
}
