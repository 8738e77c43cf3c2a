//! Finds the files below a directory that may describe a node.
//!
//! The name of a file decides first, and then a [`Glance`]. No file is kept or parsed here, and of an
//! unrelated one at most the path and a few hashes stay.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::filesystem::{
    Directory, Entry, EntryKind, ErrorKind, Fault, Operation, join,
};
use krabka_format_formatter::text_file::TextFile;
use zeroize::Zeroizing;

use super::file_kind::{
    has_ending, is_named_compose, is_named_kustomization, is_named_values, is_named_yaml,
    without_template_ending,
};
use super::glance::{Glance, Scanner};
use super::index::NameIndex;
use super::other_languages;
use super::patterns::Patterns;
use super::request::Inputs;
use crate::container::files::unreadable;
use krabka_format_formatter::diagnostics::Detail;

use crate::rule::declare_rules;

declare_rules! {
    pub(crate) fn nothing_found() {
        name: "inputs/nothing-found",
        code: NotChecked,
        severity: Note,
        message: "not checked: no file here describes a Kafka node. Files that match .gitignore \
                  or --exclude were skipped.",
        advice: "Check the path and the --exclude patterns. Pass a file directly if .gitignore \
                 excludes it.",
    }

    pub(crate) fn version_unknown(fact: Detail<'_>) {
        name: "inputs/version-unknown",
        code: NotChecked,
        severity: Note,
        message: "not checked: the rules that depend on the Kafka version. {fact}",
        advice: "Upgrade krabka-format, or pass a known version to --kafka-version.",
    }

    fn link_not_followed() {
        name: "inputs/link-not-followed",
        code: NotChecked,
        severity: Note,
        message: "not checked: this symlink is broken, or points outside the searched directory.",
        help: "Pass its target, or skip it with --exclude.",
    }

    fn too_deep(most: usize) {
        name: "inputs/too-deep",
        code: NotChecked,
        severity: Note,
        message: "not checked: the directory is more than {most} levels deep.",
        help: "Pass it directly, or skip it with --exclude.",
    }
}

/// The maximum depth of directories.
pub const MOST_DEPTH: usize = 64;

const IGNORE_FILE: &str = ".gitignore";
const MOST_IGNORE_BYTES: usize = 1 << 20;

/// The directories that tools fill.
const OF_TOOLS: [&str; 9] = [
    ".cache",
    ".git",
    ".hg",
    ".jj",
    ".svn",
    ".terraform",
    ".tox",
    ".venv",
    "node_modules",
];

/// What directories hold, each in the order of the names.
#[derive(Default)]
pub(crate) struct DiscoveredFiles {
    /// The files that mention Kafka, and the kustomizations.
    pub(crate) files: Vec<String>,
    /// The compose files that do not mention Kafka. They may change or name one that does.
    pub(crate) other_compose_files: Vec<String>,
    /// The files in other languages that mention a node.
    pub(crate) in_other_languages: Vec<String>,
    pub(crate) charts: Vec<Chart>,
    /// The gaps for what cannot be read.
    pub(crate) gaps: Vec<ConfigFinding>,
    /// True if a file has the name of a configuration, whatever is in it.
    pub(crate) has_any: bool,
    /// The number of directories and configuration files that a `.gitignore` excluded.
    pub(crate) gitignored_paths: usize,
}

/// A chart of Helm, whose files are templates.
pub(crate) struct Chart {
    pub(crate) path: String,
    /// Its files that mention Kafka.
    pub(crate) files: Vec<String>,
}

impl Chart {
    /// Returns whether Helm reads a file below the chart. Other files there are checked as usual.
    fn owns(&self, path: &str) -> bool {
        let below = path.strip_prefix(&join(&self.path, "")).unwrap_or(path);
        let is_of_helm = |name| matches!(name, "Chart.yaml" | "requirements.yaml" | "templates");
        is_named_values(path) || below.split('/').any(is_of_helm)
    }
}

pub(crate) struct DirectoryWalk<'a> {
    inputs: &'a dyn Inputs,
    /// The named directory.
    root: &'a str,
    excluded: &'a Patterns,
    /// Gets the manifests that do not mention Kafka.
    index: &'a mut NameIndex,
    /// The patterns of each `.gitignore` from the named directory down to the present one.
    ignored: Vec<Ignored>,
    /// The number of bytes that the named directory takes in each path.
    root_bytes: usize,
    is_in_chart: bool,
    scanner: Scanner,
    found: DiscoveredFiles,
}

/// Why a path is left out.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Exclusion {
    Flag,
    Gitignore,
}

struct Ignored {
    /// The number of bytes that its directory takes in each path.
    folder_bytes: usize,
    patterns: Patterns,
}

impl<'a> DirectoryWalk<'a> {
    /// Searches a directory. Follows a link to a file, but none to a directory.
    pub(crate) fn search(
        path: &'a str,
        excluded: &'a Patterns,
        index: &'a mut NameIndex,
        inputs: &'a dyn Inputs,
    ) -> Result<DiscoveredFiles, Fault> {
        let mut walk = Self {
            inputs,
            root: path,
            excluded,
            index,
            ignored: Vec::new(),
            root_bytes: join(path, "").len(),
            is_in_chart: false,
            scanner: Scanner::new(),
            found: DiscoveredFiles::default(),
        };
        walk.add_directory(&*inputs.filesystem().open(path)?.directory, path, 0)?;
        Ok(walk.found)
    }

    fn add_directory(
        &mut self,
        directory: &dyn Directory,
        path: &str,
        depth: usize,
    ) -> Result<(), Fault> {
        let mut entries = directory.list(usize::MAX)?;
        // Some WASI runtimes list nothing else if one name is not UTF-8.
        if matches!(&*entries, [only] if only.kind == EntryKind::Other && only.name == "\u{fffd}") {
            return Err(Fault::new(Operation::List, ErrorKind::InvalidName));
        }
        entries.sort_unstable();
        let has = |name: &str| entries.iter().any(|entry| entry.name == name);
        let outer = self.ignored.len();
        if has(IGNORE_FILE) {
            self.read_ignore_file(directory, path);
        }
        let begins_chart = !self.is_in_chart && has("Chart.yaml");
        if begins_chart {
            let (path, files) = (path.into(), Vec::new());
            self.found.charts.push(Chart { path, files });
            self.is_in_chart = true;
        }
        for entry in &entries {
            self.add_entry(directory, entry, path, depth);
        }
        self.is_in_chart &= !begins_chart;
        self.ignored.truncate(outer);
        Ok(())
    }

    /// As in Git, a file that cannot be read excludes nothing.
    fn read_ignore_file(&mut self, directory: &dyn Directory, path: &str) {
        let bytes = directory.read(IGNORE_FILE, MOST_IGNORE_BYTES);
        if let Some(file) = bytes.ok().and_then(|bytes| TextFile::decode(&bytes).ok()) {
            self.ignored.push(Ignored {
                folder_bytes: join(path, "").len(),
                patterns: Patterns::of(file.lines().map(|(_, line)| line)),
            });
        }
    }

    fn add_entry(&mut self, directory: &dyn Directory, entry: &Entry, folder: &str, depth: usize) {
        let name = entry.name.as_str();
        if entry.kind == EntryKind::File && other_languages::is_named_as_source(name) {
            return self.add_source_file(directory, name, join(folder, name));
        }
        let is_directory = entry.kind == EntryKind::Directory;
        let is_other_link = entry.kind == EntryKind::SymbolicLink && !may_be_configuration(name);
        let is_searched = || !OF_TOOLS.contains(&name) && !name.starts_with("..");
        let is_wanted = match entry.kind {
            // A mounted ConfigMap has its files a second time in a directory such as `..2026_01_01`.
            EntryKind::Directory => is_searched(),
            EntryKind::SymbolicLink if is_other_link => {
                is_searched() && self.may_be_outside_directory(&join(folder, name))
            }
            EntryKind::File | EntryKind::SymbolicLink => may_be_configuration(name),
            EntryKind::Other => false,
        };
        if !is_wanted {
            return;
        }
        let path = join(folder, name);
        self.found.has_any |= !is_directory && !is_other_link;
        if self.exclude(&path, is_directory) {
            return;
        }
        if is_other_link {
            return self.add_unfollowed_link(&path);
        }
        let added = if !is_directory {
            self.add_file(directory, entry, &path)
        } else if depth < MOST_DEPTH {
            let below = directory.open_directory(name);
            below.and_then(|below| self.add_directory(&*below, &path, depth.saturating_add(1)))
        } else {
            let gap = ConfigFinding::new(&Place::file(&*path), too_deep(MOST_DEPTH));
            return self.found.gaps.push(gap);
        };
        match added {
            Err(fault)
                if entry.kind == EntryKind::SymbolicLink && fault.kind == ErrorKind::NotFound =>
            {
                self.add_unfollowed_link(&path);
            }
            Err(fault) => self.found.gaps.extend(gap_for(&path, &fault)),
            Ok(()) => {}
        }
    }

    fn add_source_file(&mut self, directory: &dyn Directory, name: &str, path: String) {
        if self.exclusion(&path, false).is_none() && other_languages::mentions_node(directory, name)
        {
            self.found.in_other_languages.push(path);
        }
    }

    fn add_unfollowed_link(&mut self, path: &str) {
        let gap = ConfigFinding::new(&Place::file(path), link_not_followed());
        self.found.gaps.push(gap);
    }

    /// Returns whether a link may lead to a directory that the search does not reach by itself.
    fn may_be_outside_directory(&self, link: &str) -> bool {
        let identity = |path: &str| self.inputs.filesystem().open(path)?.directory.identity();
        let root = identity(self.root).ok();
        let mut ancestor = String::from(link);
        for _ in 0..=MOST_DEPTH {
            match identity(&ancestor) {
                Ok(found) if root.as_ref() == Some(&found) => return false,
                Ok(_) => ancestor.push_str("/.."),
                // A sandbox refuses the target without saying what it is.
                Err(fault) => {
                    return !matches!(
                        fault.kind,
                        ErrorKind::NotFound | ErrorKind::DanglingLink | ErrorKind::NotADirectory
                    );
                }
            }
        }
        true
    }

    /// Returns whether a path is left out, and counts it if a `.gitignore` is the reason.
    fn exclude(&mut self, path: &str, is_directory: bool) -> bool {
        let exclusion = self.exclusion(path, is_directory);
        if exclusion == Some(Exclusion::Gitignore) {
            self.found.gitignored_paths = self.found.gitignored_paths.saturating_add(1);
        }
        exclusion.is_some()
    }

    fn exclusion(&self, path: &str, is_directory: bool) -> Option<Exclusion> {
        let below = |bytes: usize| path.get(bytes..).unwrap_or(path);
        let by_git = |ignored: &Ignored| {
            let path = below(ignored.folder_bytes);
            ignored.patterns.excludes(path, is_directory)
        };
        let by_flag = |path| self.excluded.excludes(path, is_directory);
        if let Some(is_excluded) = by_flag(path).or_else(|| by_flag(below(self.root_bytes))) {
            return is_excluded.then_some(Exclusion::Flag);
        }
        let is_ignored = self.ignored.iter().rev().find_map(by_git) == Some(true);
        is_ignored.then_some(Exclusion::Gitignore)
    }

    fn add_file(
        &mut self,
        directory: &dyn Directory,
        entry: &Entry,
        path: &str,
    ) -> Result<(), Fault> {
        let name = entry.name.as_str();
        let glance = if entry.kind == EntryKind::File {
            self.scanner
                .glance_at_file(&mut *directory.open_file(name)?)?
        } else {
            let mut glance = Glance::default();
            let bytes = Zeroizing::new(self.inputs.found_file(path)?);
            self.scanner.scan(&bytes, &mut glance);
            glance
        };
        // Much JSON mentions Kafka, and some of it is large.
        let is_data = has_ending(name, &["json"]) && !glance.has_objects && !glance.has_services;
        // The values of Kafka's chart need not mention Kafka.
        let is_about_kafka = (glance.mentions_kafka && !is_data)
            || (path.contains("kafka") && is_named_values(name));
        let chart = self.found.charts.last_mut();
        if let Some(chart) = chart.filter(|chart| self.is_in_chart && chart.owns(path)) {
            if is_about_kafka {
                chart.files.push(path.into());
            }
        } else if is_about_kafka || is_named_kustomization(name) {
            self.found.files.push(path.into());
        } else if glance.has_objects {
            self.index.add(path, glance.names);
        } else if is_named_compose(name) {
            self.found.other_compose_files.push(path.into());
        }
        Ok(())
    }
}

fn may_be_configuration(name: &str) -> bool {
    // These make a log directory, for which the user needs another command.
    if matches!(name, "meta.properties" | "bootstrap.json") {
        return false;
    }
    let name = without_template_ending(name);
    is_named_yaml(name) || has_ending(name, &["json", "nodes", "properties"])
}

/// Returns the gap for a path that cannot be read, unless there is no file behind it.
pub(crate) fn gap_for(path: &str, fault: &Fault) -> Option<ConfigFinding> {
    let is_no_file = matches!(
        fault.kind,
        ErrorKind::NotFound | ErrorKind::IsADirectory | ErrorKind::NotARegularFile
    );
    // A name that is not UTF-8 has lost bytes, so it is not found although its file is there.
    (!is_no_file || path.contains('\u{fffd}'))
        .then(|| ConfigFinding::new(&Place::file(path), unreadable(path, &fault.kind)))
}
