//! Summarises the names that a Compose project defines, and those that it lacks.
//!
//! The caller compares these outlines to work out which files of a directory belong together.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::filesystem::clean;

use super::consistency::{SECTIONS, referenced_names};
use super::project::Project;
use crate::container::files::FileCache;

/// An entry of a top-level section, such as a volume.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct EntryName {
    section: &'static str,
    name: String,
}

/// The line at which the definition of a service begins.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Definition {
    path: String,
    line: usize,
}

impl Definition {
    fn at(place: &Place) -> Option<Self> {
        let line = place.in_file()?;
        Some(Self {
            path: clean(&line.path),
            line: line.number,
        })
    }
}

/// The summary of a merged project. It is empty for a CI pipeline, and for files that do not parse.
#[derive(Default)]
pub(crate) struct Outline {
    /// The cleaned paths of the merged and included files.
    pub(crate) files: BTreeSet<String>,
    pub(crate) services: BTreeSet<String>,
    /// The services that may run a node.
    pub(crate) nodes: BTreeMap<String, Definition>,
    /// The definitions in other files that the services extend.
    pub(crate) extended: BTreeSet<Definition>,
    without_image: BTreeSet<String>,
    defined: BTreeSet<EntryName>,
    undefined: BTreeSet<EntryName>,
}

impl Outline {
    pub(super) fn new(project: &Project, nodes: &BTreeSet<String>, files: &FileCache<'_>) -> Self {
        let mut outline = Self::default();
        for document in &project.documents {
            let start = Definition::at(&document.yaml.place);
            outline.files.extend(start.map(|start| start.path));
        }
        for (name, service) in &project.services {
            outline.services.insert(name.clone());
            if !service.can_run() {
                outline.without_image.insert(name.clone());
            }
            if nodes.contains(name)
                && let Some(definition) = Definition::at(&service.place)
            {
                outline.nodes.insert(name.clone(), definition);
            }
            let definitions = service.definitions.iter();
            let definitions =
                definitions.filter_map(|definition| Definition::at(&definition.yaml.place));
            outline
                .extended
                .extend(definitions.filter(|definition| !outline.files.contains(&definition.path)));
        }
        for (_, section) in SECTIONS {
            let entry = |name: String| EntryName { section, name };
            let implied = (section == "networks").then_some("default");
            let defined = project.section(section).into_keys().chain(implied);
            outline.defined.extend(defined.map(String::from).map(entry));
            for service in project.services.values() {
                let names = referenced_names(service, section, files)
                    .into_keys()
                    .map(entry);
                outline
                    .undefined
                    .extend(names.filter(|name| !outline.defined.contains(name)));
            }
        }
        outline
    }

    /// Returns whether Compose needs no further file.
    pub(crate) fn is_complete(&self) -> bool {
        !self.lacks_images() && self.undefined.is_empty()
    }

    pub(crate) fn lacks_images(&self) -> bool {
        !self.without_image.is_empty()
    }

    fn has_image(&self, service: &str) -> bool {
        self.services.contains(service) && !self.without_image.contains(service)
    }

    /// Returns whether this project has an image for every service that lacks one in `other`.
    pub(crate) fn supplies_images_of(&self, other: &Self) -> bool {
        other.without_image.iter().all(|name| self.has_image(name))
    }

    /// Returns whether this project has everything that `other` lacks.
    pub(crate) fn completes(&self, other: &Self) -> bool {
        self.supplies_images_of(other) && other.undefined.is_subset(&self.defined)
    }

    /// Returns whether this project has anything that `other` lacks.
    pub(crate) fn contributes_to(&self, other: &Self) -> bool {
        other.without_image.iter().any(|name| self.has_image(name))
            || !other.undefined.is_disjoint(&self.defined)
    }

    /// Returns whether this project defines a service that runs a node in `other`.
    pub(crate) fn changes_node_of(&self, other: &Self) -> bool {
        other.nodes.keys().any(|name| self.services.contains(name))
    }
}
