//! Searches a directory tree for files that may describe a node.
//!
//! Files are filtered first by name, and then by a keyword [`Scanner`]. No candidate is parsed or
//! kept in memory here. An unrelated file costs at most its path and a few hashes.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::text::TextFile;
use krabka_format_formatter::filesystem::{
    Directory, Entry, EntryKind, ErrorKind, Fault, Operation,
};
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::filesystem::join;
use zeroize::Zeroizing;

use super::file_kind::{
    has_compose_name, has_extension, has_kustomization_name, has_values_name, has_yaml_name,
    is_template_of_node, may_be_template_name, without_template_extension,
};
use super::git::{MAX_TEXT_BYTES, WorkTree};
use super::index::NameIndex;
use super::other_languages;
use super::patterns::Patterns;
use super::request::{Inputs, MAX_CONFIG_BYTES};
use super::scanner::{ScanResult, Scanner};
use crate::container::files::unreadable;
use crate::container::yaml::template;

declare_rules! {
    pub(crate) fn nothing_found(skipped: Detail<'_>) {
        name: "inputs/nothing-found",
        code: NotChecked,
        check: Note,
        message: "not checked: no file here describes a Kafka node. Files that {skipped} were \
                  skipped.",
        advice: "Check the path and the --exclude patterns. Pass a file directly if .gitignore \
                 or --tracked excludes it.",
    }

    pub(crate) fn no_configuration() {
        name: "inputs/no-configuration",
        code: NotChecked,
        check: Note,
        message: "not checked: no file here describes a Kafka node, or is named like a \
                  configuration.",
        help: "For log directories, run krabka-format doctor DIR...",
    }

    pub(crate) fn version_unknown(fact: Detail<'_>) {
        name: "inputs/version-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: the rules that depend on the Kafka version. {fact}",
        advice: "Upgrade krabka-format, or pass a known version to --kafka-version.",
    }

    fn link_not_followed() {
        name: "inputs/link-not-followed",
        code: NotChecked,
        check: Note,
        message: "not checked: this symlink is broken, or points outside the searched directory or \
                  to a file that --tracked leaves out.",
        help: "Pass its target, or skip it with --exclude.",
    }

    pub(crate) fn index_not_read() {
        name: "inputs/index-not-read",
        code: NotChecked,
        check: Note,
        message: "not checked: which files Git tracks. The search has followed .gitignore instead.",
        help: "--tracked needs a repository whose top directory can be read, and no split index: \
               run git update-index --no-split-index.",
    }

    fn too_deep(most: usize) {
        name: "inputs/too-deep",
        code: NotChecked,
        check: Note,
        message: "not checked: the directory is more than {most} levels deep.",
        help: "Pass it directly, or skip it with --exclude.",
    }
}

/// The maximum depth of directories.
pub const MAX_DEPTH: usize = 64;

const GITIGNORE: &str = ".gitignore";

/// Directories of version control systems and build tools, which are never searched.
const TOOL_DIRECTORIES: [&str; 9] = [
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

/// The result of a search. Each list is in traversal order, which sorts by name.
#[derive(Default)]
pub(crate) struct DiscoveredFiles {
    /// The files that mention Kafka, and the kustomizations.
    pub(crate) files: Vec<String>,
    /// The compose files that do not mention Kafka. They may override or include one that does.
    pub(crate) other_compose_files: Vec<String>,
    /// The files in other languages that mention a node.
    pub(crate) in_other_languages: Vec<String>,
    /// The shell scripts that mention a formatter.
    pub(crate) scripts: Vec<String>,
    pub(crate) charts: Vec<Chart>,
    /// The "not checked" notes for paths that could not be read or followed.
    pub(crate) unchecked: Vec<Diagnostic>,
    /// True if any file is named like a configuration, if a path was left out, or if the directory is
    /// a Git repository.
    pub(crate) has_candidates: bool,
    /// The number of directories and configuration files that a `.gitignore` excluded.
    pub(crate) gitignored_paths: usize,
}

/// A Helm chart, whose files are templates.
pub(crate) struct Chart {
    pub(crate) path: String,
    /// Its files that mention Kafka.
    pub(crate) files: Vec<String>,
}

impl Chart {
    /// Returns whether Helm reads a file below the chart. Other files there are checked as usual.
    fn owns(&self, path: &str) -> bool {
        let below = path.strip_prefix(&join(&self.path, "")).unwrap_or(path);
        let is_helm_entry = |name| matches!(name, "Chart.yaml" | "requirements.yaml" | "templates");
        has_values_name(path) || below.split('/').any(is_helm_entry)
    }
}

pub(crate) struct DirectoryWalk<'a> {
    inputs: &'a dyn Inputs,
    /// The directory that the user passed.
    root: &'a str,
    excluded: &'a Patterns,
    /// Receives the manifests that do not mention Kafka.
    index: &'a mut NameIndex,
    /// Each `.gitignore` from the root down to the current directory.
    gitignores: Vec<Gitignore>,
    /// The length of the prefix to strip to make a path relative to the root.
    root_prefix_len: usize,
    work_tree: Option<Rc<WorkTree>>,
    /// The reason to leave out every untracked path in the current directory.
    untracked: Option<Exclusion>,
    is_in_chart: bool,
    scanner: Scanner,
    found: DiscoveredFiles,
}

/// Why a path is left out.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Exclusion {
    Flag,
    Gitignore,
    Untracked,
}

struct Gitignore {
    /// The length of the prefix to strip to make a path relative to this file's directory.
    prefix_len: usize,
    patterns: Patterns,
}

impl<'a> DirectoryWalk<'a> {
    /// Searches a directory. Follows symlinks to files, but not to directories.
    pub(crate) fn search(
        path: &'a str,
        work_tree: Option<Rc<WorkTree>>,
        is_tracked_only: bool,
        excluded: &'a Patterns,
        index: &'a mut NameIndex,
        inputs: &'a dyn Inputs,
    ) -> Result<DiscoveredFiles, Fault> {
        let mut walk = Self {
            inputs,
            root: path,
            excluded,
            index,
            gitignores: Vec::new(),
            root_prefix_len: join(path, "").len(),
            work_tree,
            untracked: None,
            is_in_chart: false,
            scanner: Scanner::new(),
            found: DiscoveredFiles::default(),
        };
        match &walk.work_tree {
            Some(_) if is_tracked_only => walk.untracked = Some(Exclusion::Untracked),
            Some(tree) => {
                walk.add_ignore_file(tree.local_excludes(path, inputs.filesystem()), path);
            }
            None => {}
        }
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
        // A hook checks any repository, even one without a single configuration file.
        self.found.has_candidates |= has(".git");
        let inherited_count = self.gitignores.len();
        let inherited_untracked = self.untracked;
        // An ignored directory is entered only for its tracked files.
        if depth > 0 && self.untracked.is_none() && self.flag_excludes(path, true).is_none() {
            self.untracked = self.gitignore_exclusion(path, true);
        }
        if has(GITIGNORE) {
            self.add_ignore_file(directory.read(GITIGNORE, MAX_TEXT_BYTES).ok(), path);
        }
        let begins_chart = !self.is_in_chart && has("Chart.yaml");
        if begins_chart {
            self.found.charts.push(Chart {
                path: path.into(),
                files: Vec::new(),
            });
            self.is_in_chart = true;
        }
        for entry in &entries {
            self.add_entry(directory, entry, path, depth);
        }
        self.is_in_chart &= !begins_chart;
        self.gitignores.truncate(inherited_count);
        self.untracked = inherited_untracked;
        Ok(())
    }

    /// As in Git, a file that cannot be read excludes nothing.
    fn add_ignore_file(&mut self, bytes: Option<Vec<u8>>, path: &str) {
        if let Some(bytes) = bytes {
            let file = TextFile::lossy(&bytes);
            self.gitignores.push(Gitignore {
                prefix_len: join(path, "").len(),
                patterns: Patterns::parse(file.lines().map(|(_, line)| line)),
            });
        }
    }

    fn add_entry(&mut self, directory: &dyn Directory, entry: &Entry, folder: &str, depth: usize) {
        let name = entry.name.as_str();
        if entry.kind == EntryKind::File && other_languages::has_source_name(name) {
            return self.add_source_file(directory, name, join(folder, name));
        }
        if entry.kind == EntryKind::File
            && !may_be_configuration(name)
            && may_be_template_name(name)
        {
            return self.add_if_template(directory, name, &join(folder, name));
        }
        let is_directory = entry.kind == EntryKind::Directory;
        let may_link_to_directory =
            entry.kind == EntryKind::SymbolicLink && !may_be_configuration(name);
        let is_searched = || !TOOL_DIRECTORIES.contains(&name) && !name.starts_with("..");
        let is_wanted = match entry.kind {
            // A mounted ConfigMap has its files a second time in a directory such as
            // `..2026_01_01`.
            EntryKind::Directory => is_searched(),
            EntryKind::SymbolicLink if may_link_to_directory => {
                is_searched() && self.may_be_outside_directory(&join(folder, name))
            }
            EntryKind::File | EntryKind::SymbolicLink => may_be_configuration(name),
            EntryKind::Other => false,
        };
        if !is_wanted {
            return;
        }
        let path = join(folder, name);
        self.found.has_candidates |= !is_directory && !may_link_to_directory;
        if self.exclude(&path, is_directory) {
            return;
        }
        if may_link_to_directory {
            return self.add_unfollowed_link(&path);
        }
        let added = if !is_directory {
            self.add_file(directory, entry, &path)
        } else if depth < MAX_DEPTH {
            let below = directory.open_directory(name);
            below.and_then(|below| self.add_directory(&*below, &path, depth.saturating_add(1)))
        } else {
            let note = too_deep(MAX_DEPTH).at(&Place::file(&*path));
            return self.found.unchecked.push(note);
        };
        match added {
            Err(fault)
                if entry.kind == EntryKind::SymbolicLink && fault.kind == ErrorKind::NotFound =>
            {
                self.add_unfollowed_link(&path);
            }
            Err(fault) => self.found.unchecked.extend(unreadable_note(&path, &fault)),
            Ok(()) => {}
        }
    }

    fn add_source_file(&mut self, directory: &dyn Directory, name: &str, path: String) {
        if self.exclusion(&path, false).is_some() {
            return;
        }
        let mentions = other_languages::Mentions::read(directory, name);
        // A chart's scripts are templates.
        if mentions.has_formatter && !self.is_in_chart {
            self.found.scripts.push(path.clone());
        }
        if mentions.has_node {
            self.found.in_other_languages.push(path);
        }
    }

    /// Reports the template of a node, whatever its extension. A chart is reported as a whole.
    fn add_if_template(&mut self, directory: &dyn Directory, name: &str, path: &str) {
        if self.is_in_chart || self.exclusion(path, false).is_some() {
            return;
        }
        let bytes = Zeroizing::new(directory.read(name, MAX_CONFIG_BYTES).unwrap_or_default());
        if is_template_of_node(&TextFile::lossy(&bytes)) {
            let note = template(path).at(&Place::file(path));
            self.found.unchecked.push(note.omitting_node());
        }
    }

    fn add_unfollowed_link(&mut self, path: &str) {
        let note = link_not_followed().at(&Place::file(path));
        self.found.unchecked.push(note);
    }

    /// Returns whether a symlink may point to a directory outside the root. Walks up from its
    /// target, looking for the root.
    fn may_be_outside_directory(&self, link: &str) -> bool {
        let identity = |path: &str| self.inputs.filesystem().open(path)?.directory.identity();
        let root = identity(self.root).ok();
        let mut ancestor = String::from(link);
        for _ in 0..=MAX_DEPTH {
            match identity(&ancestor) {
                Ok(found) if root.as_ref() == Some(&found) => return false,
                Ok(_) => ancestor.push_str("/.."),
                // A sandbox denies access without revealing whether the target is a directory.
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
        self.found.has_candidates |= exclusion.is_some();
        exclusion.is_some()
    }

    fn exclusion(&self, path: &str, is_directory: bool) -> Option<Exclusion> {
        if let Some(is_excluded) = self.flag_excludes(path, is_directory) {
            return is_excluded.then_some(Exclusion::Flag);
        }
        let exclusion = self
            .untracked
            .or_else(|| self.gitignore_exclusion(path, is_directory))?;
        // Git ignores only untracked files.
        let is_tracked = self
            .work_tree
            .as_ref()
            .is_some_and(|tree| tree.tracks(path, is_directory));
        (!is_tracked).then_some(exclusion)
    }

    /// Returns the decision of `--exclude`, or `None` if no pattern matches.
    fn flag_excludes(&self, path: &str, is_directory: bool) -> Option<bool> {
        let by_flag = |path| self.excluded.excludes(path, is_directory);
        by_flag(path).or_else(|| by_flag(path.get(self.root_prefix_len..).unwrap_or(path)))
    }

    fn gitignore_exclusion(&self, path: &str, is_directory: bool) -> Option<Exclusion> {
        let by_git = |gitignore: &Gitignore| {
            let path = path.get(gitignore.prefix_len..).unwrap_or(path);
            gitignore.patterns.excludes(path, is_directory)
        };
        let is_ignored = self.gitignores.iter().rev().find_map(by_git) == Some(true);
        is_ignored.then_some(Exclusion::Gitignore)
    }

    fn add_file(
        &mut self,
        directory: &dyn Directory,
        entry: &Entry,
        path: &str,
    ) -> Result<(), Fault> {
        let name = entry.name.as_str();
        let scan = if entry.kind == EntryKind::File {
            self.scanner.scan_file(&mut *directory.open_file(name)?)?
        } else {
            let mut scan = ScanResult::default();
            let bytes = Zeroizing::new(self.inputs.found_file(path)?);
            self.scanner.scan(&TextFile::lossy(&bytes), &mut scan);
            scan
        };
        // Skip plain JSON data, which often mentions Kafka and can be large.
        let is_data = has_extension(name, &["json"]) && !scan.has_objects && !scan.has_services;
        // The values file of a Kafka chart need not mention Kafka.
        let is_about_kafka =
            (scan.mentions_kafka && !is_data) || (path.contains("kafka") && has_values_name(name));
        let chart = self.found.charts.last_mut();
        if let Some(chart) = chart.filter(|chart| self.is_in_chart && chart.owns(path)) {
            if is_about_kafka {
                chart.files.push(path.into());
            }
        } else if is_about_kafka || has_kustomization_name(name) {
            self.found.files.push(path.into());
        } else if scan.has_objects {
            self.index.add(path, scan.names);
        } else if has_compose_name(name) {
            self.found.other_compose_files.push(path.into());
        }
        Ok(())
    }
}

fn may_be_configuration(name: &str) -> bool {
    // These files belong to a log directory, which `check` does not inspect.
    if matches!(name, "meta.properties" | "bootstrap.json") {
        return false;
    }
    let name = without_template_extension(name);
    has_yaml_name(name) || has_extension(name, &["json", "nodes", "properties"])
}

/// Returns the "not checked" note for an unreadable path, unless it is missing or not a regular
/// file.
pub(crate) fn unreadable_note(path: &str, fault: &Fault) -> Option<Diagnostic> {
    let is_no_file = matches!(
        fault.kind,
        ErrorKind::NotFound | ErrorKind::IsADirectory | ErrorKind::NotARegularFile
    );
    // A name that is not UTF-8 was decoded lossily, so its file exists but is not found.
    (!is_no_file || path.contains('\u{fffd}'))
        .then(|| unreadable(path, &fault.kind).at(&Place::file(path)))
}
