//! Tracks topic creations and deletions in a metadata log, including those in segments that the
//! snapshot already covers. The metadata image alone shows neither deleted topics nor reused names.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;

use krabka_format_formatter::ids::Uuid;

use crate::metadata_log::image::ClusterImage;

#[derive(Debug, Default)]
pub(crate) struct TopicHistory {
    /// The names of the topics that the segments create.
    created: BTreeMap<Uuid, String>,
    deleted: BTreeSet<Uuid>,
    deleted_names: BTreeSet<String>,
    /// True if a deleted topic's name is unknown, because its creation is no longer in the log.
    has_unnamed_deletion: bool,
    /// The topics that may reuse the name of a deleted topic.
    possibly_recreated: BTreeSet<Uuid>,
}

impl TopicHistory {
    pub(super) fn create(&mut self, name: &str, id: Uuid) {
        if self.has_unnamed_deletion || self.deleted_names.contains(name) {
            self.possibly_recreated.insert(id);
        }
        self.created.insert(id, name.into());
    }

    /// Records a deletion. `image` is the state before the deletion, or that of a later snapshot.
    pub(super) fn delete(&mut self, id: Uuid, image: Option<&ClusterImage>) {
        let in_image = || Some(String::from(&*image?.metadata.topics.with_id(id)?.name));
        let name = self.created.remove(&id).or_else(in_image);
        self.has_unnamed_deletion |= name.is_none();
        self.deleted_names.extend(name);
        self.deleted.insert(id);
    }

    pub(crate) fn is_deleted(&self, id: Uuid) -> bool {
        self.deleted.contains(&id)
    }

    pub(crate) fn has_deleted_name(&self, name: &str) -> bool {
        self.deleted_names.contains(name)
    }

    /// Returns whether the topic `id` may reuse the name of a deleted topic.
    pub(crate) fn may_be_recreated(&self, id: Uuid) -> bool {
        self.possibly_recreated.contains(&id)
    }
}
