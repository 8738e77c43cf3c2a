//! The topics that the metadata log on a disk creates and deletes, also before its snapshot.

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
    /// True if a topic was deleted whose name the disk no longer has.
    has_deleted_nameless: bool,
    /// The topics that may have the name of an earlier one.
    successors: BTreeSet<Uuid>,
}

impl TopicHistory {
    pub(super) fn create(&mut self, name: &str, id: Uuid) {
        if self.has_deleted_nameless || self.deleted_names.contains(name) {
            self.successors.insert(id);
        }
        self.created.insert(id, name.into());
    }

    /// Notes a deletion. `image` is the state before it, or that of a later snapshot.
    pub(super) fn delete(&mut self, id: Uuid, image: Option<&ClusterImage>) {
        let in_image = || Some(String::from(&*image?.metadata.topics.with_id(id)?.name));
        let name = self.created.remove(&id).or_else(in_image);
        self.has_deleted_nameless |= name.is_none();
        self.deleted_names.extend(name);
        self.deleted.insert(id);
    }

    pub(crate) fn is_deleted(&self, id: Uuid) -> bool {
        self.deleted.contains(&id)
    }

    /// Returns whether a deleted topic may have had the name of this one.
    pub(crate) fn is_successor(&self, id: Uuid) -> bool {
        self.successors.contains(&id)
    }
}
