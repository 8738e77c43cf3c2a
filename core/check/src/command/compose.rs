//! Tells the projects among compose files apart: a file by itself, or a file with its overlays.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use krabka_format_formatter::filesystem::{Fault, clean};

use crate::compose::{ComposeOptions, FileOutline, Overlay, check_compose};
use crate::container::files::split_path;
use crate::discovery::input::{Input, InputResult};
use crate::discovery::marks::{mentions_kafka, searchable};
use crate::properties::providers::Sources;
use crate::report::result::Checked;

/// The maximum number of files of one project that are combined by their names.
const MOST_LAYERS: usize = 8;

/// The results of all projects.
pub(super) struct Projects {
    pub(super) parts: Vec<InputResult>,
    /// The files that a project with nodes has read, such as a mounted `server.properties`.
    pub(super) read: BTreeSet<String>,
}

struct ComposeFile<'a> {
    input: &'a Input,
    outline: FileOutline,
    has_marks_of_a_node: bool,
}

struct Project<'a> {
    /// The file that Compose reads first, and its overlays.
    files: Vec<&'a ComposeFile<'a>>,
    checked: Checked,
    /// The further files that they name.
    read: BTreeSet<String>,
    /// True if one of those mentions Kafka.
    has_read_of_kafka: bool,
}

pub(super) fn check(
    inputs: &[Input],
    options: ComposeOptions<'_>,
    sources: &dyn Sources,
) -> Projects {
    let file = |input| ComposeFile::of(input, inputs.len() > 1);
    let files: Vec<ComposeFile<'_>> = inputs.iter().map(file).collect();
    let mut by_folder = BTreeMap::<String, Vec<&ComposeFile<'_>>>::new();
    for file in &files {
        by_folder.entry(file.folder()).or_default().push(file);
    }
    let (mut projects, mut overlaid) = (Vec::new(), Vec::new());
    for stack in stacks_as_named(&files) {
        let beside = stack.first().and_then(|file| by_folder.get(&file.folder()));
        let whole = with_bases(stack.clone(), beside.map_or(&[], Vec::as_slice));
        if whole.len() == stack.len() {
            projects.push(Project::check(whole, options, sources));
        } else {
            overlaid.push(whole);
        }
    }
    // An override file, or one that is included or extended, has been checked with its project.
    let read: BTreeSet<String> = projects.iter().flat_map(Project::read_for_nodes).collect();
    for stack in overlaid {
        if !stack.last().is_some_and(|last| read.contains(&last.path())) {
            projects.push(Project::check(stack, options, sources));
        }
    }
    let mut users = BTreeMap::<String, Vec<&Project<'_>>>::new();
    for project in &projects {
        let below = project.files.iter().rev().skip(1);
        let incomplete = below.filter(|file| file.outline.is_fragment);
        for path in project
            .read_for_nodes()
            .chain(incomplete.map(|file| file.path()))
        {
            users.entry(path).or_default().push(project);
        }
    }
    let kept = projects.iter().filter(|project| project.counts(&users));
    Projects {
        parts: kept.filter_map(Project::part).collect(),
        read: users.into_keys().collect(),
    }
}

/// Combines each named overlay with the named files before it, as `-f` does.
fn stacks_as_named<'a>(files: &'a [ComposeFile<'a>]) -> Vec<Vec<&'a ComposeFile<'a>>> {
    let mut stacks: Vec<Vec<&ComposeFile<'_>>> = Vec::new();
    for file in files {
        let takes = |base: &&ComposeFile<'_>| {
            let are_named = base.input.is_named && file.input.is_named;
            let is_part = file.outline.is_fragment && !base.outline.is_fragment;
            let is_related = base.folder() == file.folder() && file.changes(base);
            are_named && !base.is_named_after(file) && (is_related || is_part && file.shares(base))
        };
        // A shell's `*` puts `compose.dev.yaml` and `compose.prod.yaml` before `compose.yaml`.
        let is_overlay = |first: &&ComposeFile<'_>| {
            let mut others = files.iter();
            others.any(|other| first.is_named_after(other) && first.changes(other))
        };
        let is_base = |first| takes(first) && !is_overlay(first);
        match stacks.last() {
            Some(stack) if stack.first().is_some_and(is_base) => {
                let longer = stacks.pop().into_iter().flatten().chain([file]).collect();
                stacks.push(longer);
            }
            _ => stacks.push(Vec::from([file])),
        }
    }
    stacks
}

/// Puts the files of the same folder that an overlay changes before it.
fn with_bases<'a>(
    mut stack: Vec<&'a ComposeFile<'a>>,
    beside: &[&'a ComposeFile<'a>],
) -> Vec<&'a ComposeFile<'a>> {
    while stack.len() < MOST_LAYERS
        && let Some(overlay) = stack.first().copied()
    {
        let is_new = |base: &ComposeFile<'_>| stack.iter().all(|own| !core::ptr::eq(*own, base));
        let bases = beside.iter().rev().copied().filter(|base| {
            let is_part = overlay.outline.is_fragment && !base.outline.is_fragment;
            let is_meant = overlay.is_named_after(base) || is_part && !base.is_named_after(overlay);
            is_meant && overlay.changes(base) && is_new(base)
        });
        let Some(base) = bases.max_by_key(|base| {
            let shared_name = overlay.is_named_after(base).then(|| base.stem().len());
            (shared_name, base.outline.has_default_name)
        }) else {
            break;
        };
        stack.insert(0, base);
    }
    stack
}

impl<'a> ComposeFile<'a> {
    /// A file without others needs no outline, which costs a second parse.
    fn of(input: &'a Input, has_others: bool) -> Self {
        let outline = has_others.then(|| FileOutline::of(&input.path, &input.bytes));
        Self {
            input,
            outline: outline.unwrap_or_default(),
            has_marks_of_a_node: has_others && input.has_marks_of_a_node(),
        }
    }

    fn path(&self) -> String {
        clean(&self.input.path)
    }

    fn folder(&self) -> String {
        clean(split_path(&self.input.path).0)
    }

    fn stem(&self) -> &str {
        let name = split_path(&self.input.path).1;
        name.rsplit_once('.').map_or(name, |(stem, _)| stem)
    }

    /// `compose.prod.yaml` is named after `compose.yaml`.
    fn is_named_after(&self, base: &Self) -> bool {
        let rest = self.stem().strip_prefix(base.stem());
        rest.is_some_and(|rest| rest.starts_with(['.', '-', '_'])) && self.folder() == base.folder()
    }

    fn shares(&self, base: &Self) -> bool {
        !self.outline.services.is_disjoint(&base.outline.services)
    }

    /// Returns whether both files have a service, and one of them is not enough for it.
    fn changes(&self, base: &Self) -> bool {
        let lacks_keys = base.has_marks_of_a_node && !self.outline.has_own_keys;
        self.shares(base) && (self.outline.is_fragment || base.outline.is_fragment || lacks_keys)
    }
}

impl<'a> Project<'a> {
    fn check(
        files: Vec<&'a ComposeFile<'a>>,
        options: ComposeOptions<'_>,
        sources: &dyn Sources,
    ) -> Self {
        let recorder = Recorder {
            sources,
            read: RefCell::default(),
            has_read_of_kafka: Cell::new(false),
        };
        let layer = |file: &&'a ComposeFile<'a>| Overlay {
            path: &file.input.path,
            bytes: &file.input.bytes,
        };
        let layers: Vec<Overlay<'_>> = files.iter().map(layer).collect();
        let checked = match &*layers {
            [base, overlays @ ..] => {
                check_compose(base.path, base.bytes, overlays, options, &recorder)
            }
            [] => Checked::with(0, Vec::new()),
        };
        Self {
            files,
            checked,
            read: recorder.read.into_inner(),
            has_read_of_kafka: recorder.has_read_of_kafka.get(),
        }
    }

    fn read_for_nodes(&self) -> impl Iterator<Item = String> {
        let has_nodes = !self.checked.is_without_node();
        self.read.iter().filter(move |_| has_nodes).cloned()
    }

    fn all_nodes(&self) -> usize {
        let checked = &self.checked;
        checked.nodes.saturating_add(checked.nodes_in_part)
    }

    /// Returns false if the result says nothing about Kafka, or nothing that another does not say.
    fn counts(&self, users: &BTreeMap<String, Vec<&Self>>) -> bool {
        let Some(last) = self.files.last() else {
            return false;
        };
        let has_it_all = |user: &&Self| {
            let is_mutual = user.files.iter().any(|own| self.read.contains(&own.path()));
            !is_mutual && user.all_nodes() >= self.all_nodes()
        };
        let mut users = users.get(&last.path()).into_iter().flatten();
        if users.any(has_it_all) {
            return false;
        }
        if last.input.is_named {
            return true;
        }
        let mut findings = self.checked.findings.iter();
        let has_own_finding = findings.any(|found| found.file.as_ref() == Some(&last.input.path));
        match &*self.files {
            _ if self.checked.is_without_node() => false,
            [_] => {
                self.checked.has_looked() || last.input.mentions_kafka() || self.has_read_of_kafka
            }
            // An overlay for other services makes no other cluster.
            _ => {
                let mut services = last.outline.services.iter();
                has_own_finding || services.any(|name| self.checked.members.contains(name))
            }
        }
    }

    fn part(&self) -> Option<InputResult> {
        let (position, mut checked) = (self.files.last()?.input.position, self.checked.clone());
        let paths: Vec<&str> = self.files.iter().map(|file| &*file.input.path).collect();
        checked.name_clusters(&paths.join(" + "));
        Some(InputResult { position, checked })
    }
}

/// Notes the files that a project reads.
struct Recorder<'a> {
    sources: &'a dyn Sources,
    read: RefCell<BTreeSet<String>>,
    has_read_of_kafka: Cell<bool>,
}

impl Sources for Recorder<'_> {
    fn variable(&self, name: &str) -> Option<String> {
        self.sources.variable(name)
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        let bytes = self.sources.file(path)?;
        self.read.borrow_mut().insert(clean(path));
        if mentions_kafka(&searchable(&bytes)) {
            self.has_read_of_kafka.set(true);
        }
        Ok(bytes)
    }
}
