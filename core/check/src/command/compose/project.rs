//! Checks one *project*, a list of compose files that are merged in order, and records which other
//! files the check reads.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use krabka_format_config::properties::providers::Sources;
use krabka_format_config::text::TextFile;
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::diagnostics::{Place, declare_rules};
use krabka_format_formatter::internal::filesystem::clean;

use crate::compose::{ComposeOptions, Layer, Outline, Selection, check_compose, is_default_name};
use crate::container::files::split_path;
use crate::discovery::evidence::defines_node;
use crate::discovery::input::InputResult;
use crate::discovery::keywords::{contains_text, mentions_kafka};
use crate::report::finding::Finding;
use crate::report::result::Checked;

declare_rules! {
    fn variable_withheld(name: &str) {
        name: "compose/variable-withheld",
        code: NotChecked,
        check: Note,
        message: "not checked: {name} is set in the environment, but the sandbox hides its value.",
        help: "Unset the variable and put its value into .env, or leave out --sandbox.",
    }
}

/// The options and file access that all projects of a run share.
#[derive(Clone, Copy)]
pub(super) struct Checker<'a> {
    pub(super) options: ComposeOptions<'a>,
    pub(super) sources: &'a dyn Sources,
}

pub(super) struct CheckedProject<'a> {
    pub(super) layers: Vec<Layer<'a>>,
    pub(super) selection: Selection,
    /// The position of the result in the output.
    pub(super) position: usize,
    pub(super) checked: Checked,
    pub(super) outline: Outline,
    /// The paths of the other files that the check has read, such as env files and mounted files.
    pub(super) read: BTreeSet<String>,
    pub(super) mounts_of_unchecked: Vec<String>,
    /// True if one of those files mentions Kafka.
    has_read_kafka_file: bool,
}

impl Checker<'_> {
    pub(super) fn check<'a>(
        &self,
        layers: Vec<Layer<'a>>,
        selection: Selection,
        position: usize,
    ) -> CheckedProject<'a> {
        let recorder = RecordingSources {
            sources: self.sources,
            read: RefCell::default(),
            withheld: RefCell::default(),
            has_read_kafka_file: Cell::new(false),
        };
        let result = check_compose(&layers, &selection, self.options, &recorder);
        let mut project = CheckedProject {
            layers,
            selection,
            position,
            checked: result.checked,
            outline: result.outline,
            mounts_of_unchecked: result.mounts_of_unchecked,
            read: recorder.read.into_inner(),
            has_read_kafka_file: recorder.has_read_kafka_file.get(),
        };
        if !project.checked.is_without_node() {
            for name in recorder.withheld.into_inner() {
                let note = variable_withheld(&name).at(&Place::file(project.path()));
                add_finding(&mut project.checked, Finding::from_diagnostic(&note));
            }
        }
        project
    }
}

/// Adds a finding that concerns each cluster of a result.
pub(super) fn add_finding(checked: &mut Checked, finding: Finding) {
    for cluster in &mut checked.clusters {
        cluster.findings.push(checked.findings.len());
    }
    checked.findings.push(finding);
    checked.update_verdicts();
}

impl CheckedProject<'_> {
    /// Returns the path of the first file, whose directory is the project directory.
    pub(super) fn path(&self) -> &str {
        self.layers.first().map_or("-", |layer| &layer.path)
    }

    pub(super) fn folder(&self) -> String {
        clean(split_path(self.path()).0)
    }

    pub(super) fn has_default_name(&self) -> bool {
        is_default_name(split_path(self.path()).1)
    }

    /// Returns whether the names put this file first, as `kafka.yaml` before `kafka.prod.yaml`.
    pub(super) fn precedes(&self, other: &Self) -> bool {
        let stem = self
            .path()
            .rsplit_once('.')
            .map_or(self.path(), |(stem, _)| stem);
        let suffix = other
            .path()
            .rsplit_once('.')
            .and_then(|(other, _)| other.strip_prefix(stem));
        suffix.is_some_and(|suffix| suffix.starts_with(['.', '-', '_']))
            || (self.has_default_name() && !other.has_default_name())
    }

    /// Returns whether the files say if a node runs in KRaft mode or with `ZooKeeper`, or take that from others.
    pub(super) fn defines_mode(&self) -> bool {
        let mut contents = self.layers.iter().filter_map(|layer| layer.bytes);
        let keys = ["_PROCESS_ROLES", "_ZOOKEEPER_CONNECT", "_QUORUM_VOTERS"];
        self.has_read_kafka_file
            || contents.any(|bytes| {
                keys.iter()
                    .any(|key| contains_text(&TextFile::lossy(bytes), key))
            })
    }

    /// Returns false for discovered files that have nothing to do with Kafka.
    pub(super) fn is_reported(&self) -> bool {
        if matches!(self.selection, Selection::Named | Selection::Flags) {
            return true;
        }
        let mut contents = self.layers.iter().filter_map(|layer| layer.bytes);
        !self.checked.is_without_node()
            && (self.checked.has_looked()
                || self.has_read_kafka_file
                || contents.any(|bytes| mentions_kafka(&TextFile::lossy(bytes))))
    }

    pub(super) fn result(&self) -> InputResult {
        let paths: Vec<&str> = self.layers.iter().map(|layer| &*layer.path).collect();
        let mut checked = self.checked.clone();
        checked.name_clusters(&paths.join(" + "));
        for node in checked.deployed.nodes_mut() {
            node.files = paths.iter().copied().map(String::from).collect();
        }
        let has_node = |layer: &Layer<'_>| {
            layer
                .bytes
                .is_some_and(|bytes| defines_node(&layer.path, &TextFile::lossy(bytes)))
        };
        if !checked.has_looked() && self.layers.iter().any(has_node) {
            checked.expect_node();
        }
        InputResult {
            position: self.position,
            checked,
        }
    }
}

/// Records the files that a project reads, and the variables that it cannot see.
struct RecordingSources<'a> {
    sources: &'a dyn Sources,
    read: RefCell<BTreeSet<String>>,
    withheld: RefCell<BTreeSet<String>>,
    has_read_kafka_file: Cell<bool>,
}

impl Sources for RecordingSources<'_> {
    fn variable(&self, name: &str) -> Option<String> {
        self.sources.variable(name)
    }

    fn is_withheld(&self, name: &str) -> bool {
        let is_withheld = self.sources.is_withheld(name);
        if is_withheld {
            self.withheld.borrow_mut().insert(name.into());
        }
        is_withheld
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        let bytes = self.sources.file(path)?;
        self.read.borrow_mut().insert(clean(path));
        if mentions_kafka(&TextFile::lossy(&bytes)) {
            self.has_read_kafka_file.set(true);
        }
        Ok(bytes)
    }
}
