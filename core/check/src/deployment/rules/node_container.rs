//! The input of the container rules: everything known after the node's configuration was checked.

use alloc::collections::BTreeSet;
use alloc::string::String;

use krabka_format_config::image_table::traits::ImageTraits;
use krabka_format_config::images::Variable;
use krabka_format_config::properties::entry::Entry;
use krabka_format_config::properties::providers::Sources;
use krabka_format_config::properties::review::Review;
use krabka_format_formatter::internal::diagnostics::Place;

use crate::container::mounts::Mounts;
use crate::container::reference::KafkaImage;
use crate::container::runtime::Runtime;
use crate::container::text::Variables;

/// The origin of a node's configuration.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ConfigSource {
    /// The image's start script generates it from the environment.
    Script,
    /// The command generates it from the environment, with `kafka-storage properties`.
    Variables,
    /// The command passes an existing file to Kafka.
    File,
}

/// A container that runs a node.
pub(crate) struct NodeContainer<'a> {
    pub(crate) place: &'a Place,
    pub(crate) reference: Option<KafkaImage>,
    pub(crate) config_source: ConfigSource,
    /// False if the command has an unsupported step that may create files.
    pub(crate) is_command_analyzed: bool,
    /// False if an unread source may set more variables.
    pub(crate) has_all_variables: bool,
    /// False if an unread source may set more keys.
    pub(crate) has_all_keys: bool,
    /// The variables as the node gets them.
    pub(crate) variables: &'a Variables,
    /// Returns the words in the command, scripts and values, which may name variables.
    pub(crate) words: &'a dyn Fn() -> BTreeSet<String>,
    pub(crate) mounts: &'a Mounts,
    pub(crate) runtime: &'a Runtime,
    pub(crate) entries: &'a [Entry],
    pub(crate) cluster_id: Option<&'a Variable>,
    pub(crate) review: &'a Review,
    /// Reads the sources of bind mounts.
    pub(crate) sources: &'a dyn Sources,
}

impl NodeContainer<'_> {
    pub(super) fn traits(&self) -> Option<&'static ImageTraits> {
        self.reference.map(KafkaImage::traits)
    }

    /// Returns whether the container has only the files of a known image and of its mounts.
    pub(super) fn has_known_files(&self) -> bool {
        self.reference.is_some()
            && self.is_command_analyzed
            && !self.mounts.may_be_incomplete
            && !self.runtime.has_changed_image
    }

    /// Returns the value of a variable if it is known, and not empty.
    pub(super) fn variable(&self, name: &str) -> Option<&str> {
        let value = self.variables.get(name)?.value.known()?;
        (!value.is_empty()).then_some(value)
    }

    /// Returns whether a variable is certainly unset or empty, so that its default applies.
    pub(super) fn lacks_variable(&self, name: &str) -> bool {
        match self.variables.get(name) {
            Some(assignment) => assignment.value.known() == Some(""),
            None => self.has_all_variables,
        }
    }

    /// Returns the line that sets a variable, or else the line of the container.
    pub(super) fn place_of(&self, name: &str) -> Place {
        match self.variables.get(name) {
            Some(assignment) => assignment.place.clone().with_key(name),
            None => self.place.clone(),
        }
    }

    /// Returns the effective configuration entry for a key.
    pub(super) fn entry(&self, key: &str) -> Option<&Entry> {
        self.entries.iter().rfind(|entry| entry.key == key)
    }

    pub(super) fn is_broker(&self) -> bool {
        let storage = self.review.storage.as_ref();
        storage.is_some_and(|storage| storage.is_broker)
    }
}
