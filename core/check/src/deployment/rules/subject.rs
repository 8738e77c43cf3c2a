//! All that is known about a container once the keys of its node are judged.

use alloc::collections::BTreeSet;
use alloc::string::String;

use krabka_format_disks::config_finding::Place;

use crate::container::mounts::Mounts;
use crate::container::reference::Reference;
use crate::container::runtime::Runtime;
use crate::container::text::Variables;
use crate::image_table::traits::ImageTraits;
use crate::images::Variable;
use crate::properties::entry::Entry;
use crate::properties::providers::Sources;
use crate::properties::review::Review;

/// How the node gets its keys.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum KeySource {
    /// The start script of the image writes them from the variables.
    Script,
    /// The command writes them from the variables.
    Variables,
    /// The command gives a file to Kafka.
    File,
}

/// The container that the rules judge.
pub(crate) struct Subject<'a> {
    pub(crate) place: &'a Place,
    pub(crate) reference: Option<Reference>,
    pub(crate) key_source: KeySource,
    /// False if its command does something that was not followed, such as to create a file.
    pub(crate) is_followed: bool,
    /// The variables as the node gets them.
    pub(crate) variables: &'a Variables,
    /// The words of its command, its scripts and its values, which may name variables and files.
    pub(crate) words: &'a dyn Fn() -> BTreeSet<String>,
    pub(crate) mounts: &'a Mounts,
    pub(crate) runtime: &'a Runtime,
    pub(crate) entries: &'a [Entry],
    pub(crate) cluster_id: Option<&'a Variable>,
    pub(crate) review: &'a Review,
    /// The files beside a compose file.
    pub(crate) sources: &'a dyn Sources,
}

impl Subject<'_> {
    pub(super) fn traits(&self) -> Option<&'static ImageTraits> {
        self.reference.map(Reference::traits)
    }

    /// Returns whether the container has only the files of a known image and of its mounts.
    pub(super) fn has_known_files(&self) -> bool {
        self.reference.is_some()
            && self.is_followed
            && !self.mounts.has_others
            && !self.runtime.has_changed_image
    }

    /// Returns the value of a variable if it is known, and not empty.
    pub(super) fn value(&self, name: &str) -> Option<&str> {
        let value = self.variables.get(name)?.value.known()?;
        (!value.is_empty()).then_some(value)
    }

    pub(super) fn place_of(&self, name: &str) -> Place {
        match self.variables.get(name) {
            Some(assigned) => assigned.place.clone().of_key(name),
            None => self.place.clone(),
        }
    }

    pub(super) fn entry(&self, key: &str) -> Option<&Entry> {
        self.entries.iter().rfind(|entry| entry.key == key)
    }

    pub(super) fn is_broker(&self) -> bool {
        let storage = self.review.storage.as_ref();
        storage.is_some_and(|storage| storage.is_broker)
    }
}
