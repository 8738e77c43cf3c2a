//! Reads the input files of a check, skips duplicates, and groups the files by kind.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::mem;

use krabka_format_config::text::TextFile;
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, Fault};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use krabka_format_formatter::internal::filesystem::clean;
use krabka_format_formatter::internal::shown::Shown;
use zeroize::Zeroizing;

use super::flag_file;
use super::manifests::ManifestFiles;
use crate::container::files::{resolve, split_path};
use crate::discovery::NameIndex;
use crate::discovery::comments::IgnoreComments;
use crate::discovery::evidence::{configures_node, has_server_image, runs_client_tool};
use crate::discovery::file_kind::{FileKind, has_compose_name, has_yaml_name};
use crate::discovery::git::WorkTrees;
use crate::discovery::input::{Input, InputResult};
use crate::discovery::keywords::{ShortHash, contains_text};
use crate::discovery::patterns::Patterns;
use crate::discovery::request::{Inputs, MAX_CONFIG_BYTES, MAX_FILE_BYTES, Request};
use crate::discovery::unsupported::{Unsupported, single_finding_result};
use crate::discovery::walk::{
    Chart, DirectoryWalk, DiscoveredFiles, no_configuration, unreadable_note,
};

/// Keywords with which a compose file takes its image or settings from another file.
const EXTERNAL_REFERENCE_KEYWORDS: [&str; 5] =
    ["env_file", "extends", "include", "image: $", "image: \"$"];

/// A `server.properties`. If it cannot be read, `input` is empty and `unreadable` has the error.
pub(crate) struct PropertiesFile {
    pub(crate) input: Input,
    pub(crate) unreadable: Option<Diagnostic>,
}

/// The files of a check.
#[derive(Default)]
pub(crate) struct Collection {
    pub(crate) properties: Vec<PropertiesFile>,
    pub(crate) compose: Vec<Input>,
    pub(crate) manifests: ManifestFiles,
    /// The shell scripts that may run a format.
    pub(crate) scripts: Vec<Input>,
    /// The finished results of the files that depend on no other file.
    pub(crate) results: Vec<InputResult>,
    /// The comments of each file that has been read.
    pub(crate) comments: BTreeMap<String, IgnoreComments>,
    /// False if all inputs are files of command lines.
    pub(crate) has_configuration: bool,
    /// True if the user passed a file, and not only directories.
    pub(crate) has_named_file: bool,
    /// The number of paths that a `.gitignore` excluded.
    pub(crate) gitignored_paths: usize,
    /// The cleaned paths of the files in other languages that mention a node.
    pub(crate) in_other_languages: BTreeSet<String>,
}

impl Collection {
    /// Reads all inputs. An unreadable path is an error only if it is the single path of
    /// `krabka-format`. Otherwise it becomes a finding.
    pub(crate) fn read(
        request: &Request,
        inputs: &dyn Inputs,
        trees: &WorkTrees<'_>,
    ) -> Result<Self, Fault> {
        let excluded = request.excluded.iter();
        let excluded = excluded.map(|pattern| match pattern.strip_prefix('.') {
            // Shell completion gives `./web`, which matches nothing in Git. Treat it as `/web`.
            Some(anchored) if anchored.starts_with('/') => anchored.as_bytes(),
            _ => pattern.as_bytes(),
        });
        let mut collector = Collector {
            request,
            inputs,
            trees,
            excluded: Patterns::parse(excluded),
            index: NameIndex::default(),
            seen: BTreeSet::new(),
            by_content: BTreeMap::new(),
            collection: Self::default(),
        };
        // Files come before directories, so that a file that is also discovered counts as explicit.
        let mut directories = Vec::new();
        for path in &request.paths {
            if let Err(fault) = collector.add_explicit(path) {
                directories.push((path, fault));
            }
        }
        for (path, fault) in directories {
            match collector.add_directory(path, fault) {
                Err(fault) if request.has_one_path() => return Err(fault),
                Err(fault) => collector.add_unreadable(path, fault),
                Ok(()) => {}
            }
        }
        let mut manifests = mem::take(&mut collector.collection.manifests);
        let index = mem::take(&mut collector.index);
        // Such a file is checked with the pod that mounts it.
        let generated = manifests.add_generated(inputs);
        let properties = &mut collector.collection.properties;
        properties.retain(|file| {
            file.input.is_explicit || !generated.contains(&resolve(".", &file.input.path))
        });
        manifests.add_referenced(index, &mut |path| collector.read_discovered(path));
        Ok(Self {
            manifests,
            ..collector.collection
        })
    }
}

struct Collector<'a> {
    request: &'a Request,
    inputs: &'a dyn Inputs,
    trees: &'a WorkTrees<'a>,
    excluded: Patterns,
    index: NameIndex,
    /// The cleaned paths of the files and directories so far.
    seen: BTreeSet<String>,
    /// The paths of the files so far, by a hash of their content.
    by_content: BTreeMap<ShortHash, Vec<String>>,
    collection: Collection,
}

impl Collector<'_> {
    /// Adds a file that the user passed. Fails for a directory, and if the only path is unreadable.
    fn add_explicit(&mut self, path: &str) -> Result<(), Fault> {
        if !self.seen.insert(clean(path)) {
            return Ok(());
        }
        let read = self.inputs.named_file(path).map(Zeroizing::new);
        let is_directory = matches!(&read, Err(fault) if fault.kind == ErrorKind::IsADirectory);
        if self.excluded.excludes_with_parents(path, is_directory) {
            return Ok(());
        }
        match read {
            Ok(bytes) => {
                if let Some(input) = self.register_input(path, bytes, true) {
                    let kind = FileKind::detect(path, &input.bytes, &|head| {
                        self.inputs.is_server_log(head)
                    });
                    let is_alone = self.request.has_one_path();
                    let kind =
                        kind.unwrap_or_else(|| FileKind::fallback(path, &input.bytes, is_alone));
                    self.collection.has_named_file = true;
                    self.add(kind, input);
                }
            }
            // A commit hook passes every YAML file of a repository, so a large one is not an error.
            Err(fault)
                if fault.kind == ErrorKind::FileTooLarge
                    && self.request.is_each_alone
                    && has_yaml_name(path)
                    && !has_compose_name(path) =>
            {
                self.add_unchecked(&Unsupported::TooLarge.note(path));
            }
            Err(fault) if is_directory || self.request.has_one_path() => return Err(fault),
            Err(fault) => self.add_unreadable(path, fault),
        }
        Ok(())
    }

    /// Searches `path` if `fault`, the error from reading it as a file, says that it is a
    /// directory. Returns `fault` if it is not one.
    fn add_directory(&mut self, path: &str, fault: Fault) -> Result<(), Fault> {
        if fault.kind != ErrorKind::IsADirectory {
            return Err(fault);
        }
        let found = DirectoryWalk::search(
            path,
            self.trees.containing(path),
            self.request.is_tracked_only,
            &self.excluded,
            &mut self.index,
            self.inputs,
        )?;
        let DiscoveredFiles {
            files,
            other_compose_files,
            in_other_languages,
            scripts,
            charts,
            unchecked,
            has_candidates,
            gitignored_paths,
        } = found;
        self.collection.gitignored_paths = self
            .collection
            .gitignored_paths
            .saturating_add(gitignored_paths);
        self.collection
            .in_other_languages
            .extend(in_other_languages.iter().map(|path| clean(path)));
        if !has_candidates && unchecked.is_empty() {
            let note = no_configuration().at(&Place::file(path));
            self.add_unchecked(&note.without_node());
        }
        self.collection.has_configuration = true;
        for chart in charts {
            let note = Unsupported::Chart.note(&chart.path);
            if self.may_install_kafka(&chart) {
                self.add_unchecked(&note.omitting_node());
            } else if chart.path == path && files.is_empty() {
                self.add_unchecked(&note);
            }
        }
        for note in &unchecked {
            self.add_unchecked(note);
        }
        for path in &files {
            if let Some(input) = self.read_discovered(path)
                && let Some(kind) = FileKind::detect_discovered(path, &input.bytes, &|head| {
                    self.inputs.is_server_log(head)
                })
            {
                self.add(kind, input);
            }
        }
        for path in &scripts {
            let script = self.read_discovered(path);
            self.collection.scripts.extend(script);
        }
        self.add_other_compose_files(&other_compose_files);
        Ok(())
    }

    /// Distinguishes a Kafka server's chart from a client's chart, which also mentions Kafka.
    fn may_install_kafka(&self, chart: &Chart) -> bool {
        let mut has_image = false;
        let mut is_client = false;
        for path in &chart.files {
            let Ok(bytes) = self.inputs.found_file(path).map(Zeroizing::new) else {
                return true;
            };
            let text = TextFile::lossy(&bytes);
            if configures_node(path, &text) {
                return true;
            }
            has_image |= has_server_image(&text);
            is_client |= runs_client_tool(&text);
        }
        has_image && !is_client
    }

    /// Adds compose files that do not mention Kafka, if they are in the same folder as one that
    /// does, or refer to other files.
    fn add_other_compose_files(&mut self, paths: &[String]) {
        let folder = |path: &str| clean(split_path(path).0);
        let with_kafka = self
            .collection
            .compose
            .iter()
            .map(|input| folder(&input.path));
        let with_kafka: BTreeSet<String> = with_kafka.collect();
        for path in paths {
            let refers_elsewhere = |bytes: Vec<u8>| {
                let bytes = Zeroizing::new(bytes);
                let text = TextFile::lossy(&bytes);
                EXTERNAL_REFERENCE_KEYWORDS
                    .iter()
                    .any(|word| contains_text(&text, word))
            };
            let is_wanted = with_kafka.contains(&folder(path))
                || self.inputs.found_file(path).is_ok_and(refers_elsewhere);
            if is_wanted && let Some(input) = self.read_discovered(path) {
                self.collection.compose.push(input);
            }
        }
    }

    /// Returns `None` for a file that has been read before, or that cannot be read.
    fn read_discovered(&mut self, path: &str) -> Option<Input> {
        if !self.seen.insert(clean(path)) {
            return None;
        }
        let note = match self.inputs.found_file(path) {
            Ok(bytes) => return self.register_input(path, Zeroizing::new(bytes), false),
            Err(fault) if fault.kind == ErrorKind::FileTooLarge => Unsupported::TooLarge.note(path),
            Err(fault) => unreadable_note(path, &fault)?,
        };
        self.add_unchecked(&note);
        None
    }

    /// Creates an input. Returns `None` if the same file was already read under another path.
    fn register_input(
        &mut self,
        path: &str,
        bytes: Zeroizing<Vec<u8>>,
        is_explicit: bool,
    ) -> Option<Input> {
        let same_hash = self.by_content.entry(ShortHash::new(&bytes)).or_default();
        let is_same = |other: &String| is_same_file(path, other, &bytes, self.inputs);
        // Compare only the latest few: with many identical copies, comparing all would be
        // quadratic.
        if same_hash.iter().rev().take(8).any(is_same) {
            return None;
        }
        same_hash.push(path.into());
        let comments = IgnoreComments::parse(path, &bytes);
        self.collection.comments.insert(path.into(), comments);
        Some(Input {
            path: path.into(),
            bytes,
            is_explicit,
            position: self.seen.len(),
        })
    }

    fn add(&mut self, kind: FileKind, input: Input) {
        self.collection.has_configuration |= kind != FileKind::Flags;
        match kind {
            FileKind::Flags => {
                let mut checked = flag_file::check(&input.path, &input.bytes, self.inputs);
                if !input.is_explicit || !self.request.has_one_path() {
                    checked.label_with_path(&input.path);
                }
                let position = input.position;
                self.collection
                    .results
                    .push(InputResult { position, checked });
            }
            FileKind::Compose => self.collection.compose.push(input),
            FileKind::Manifest => self.collection.manifests.add(&input),
            FileKind::Unsupported(Unsupported::Script) if input.is_explicit => {
                self.collection.scripts.push(input);
            }
            FileKind::Unsupported(kind) => {
                let note = kind.note_for_content(&input.path, &TextFile::lossy(&input.bytes));
                // A search passes on only the files that have a node.
                self.add_unchecked(&if input.is_explicit {
                    note
                } else {
                    note.omitting_node()
                });
                if kind == Unsupported::Script {
                    self.collection.scripts.push(input);
                }
            }
            FileKind::Properties if input.bytes.len() > MAX_CONFIG_BYTES => {
                let limit = MAX_CONFIG_BYTES >> 20;
                let text = format!("{} is longer than {limit} MiB", Shown(&input.path));
                let finding = Diagnostic::unreadable(&input.path, Code::Usage, &text);
                self.add_unread_properties(&input.path, finding);
            }
            FileKind::Properties => {
                let unreadable = None;
                self.collection
                    .properties
                    .push(PropertiesFile { input, unreadable });
            }
        }
    }

    fn add_unchecked(&mut self, note: &Diagnostic) {
        self.collection.has_configuration = true;
        let position = self.seen.len();
        let checked = single_finding_result(note);
        self.collection
            .results
            .push(InputResult { position, checked });
    }

    /// Records an unreadable file among the properties files, since it may configure any node.
    fn add_unreadable(&mut self, path: &str, fault: Fault) {
        self.collection.has_configuration = true;
        let code = fault.code();
        let text: String = if fault.kind == ErrorKind::FileTooLarge {
            format!(
                "{} is longer than {} MiB",
                Shown(path),
                MAX_FILE_BYTES >> 20
            )
        } else {
            fault.at(path).to_string()
        };
        self.add_unread_properties(path, Diagnostic::unreadable(path, code, &text));
    }

    fn add_unread_properties(&mut self, path: &str, finding: Diagnostic) {
        let input = Input {
            path: path.into(),
            bytes: Zeroizing::default(),
            is_explicit: true,
            position: self.seen.len(),
        };
        let unreadable = Some(finding);
        self.collection
            .properties
            .push(PropertiesFile { input, unreadable });
    }
}

/// Returns whether two paths count as one file: `other` has the same bytes, and either both are the
/// same directory entry, or one of them is a symlink.
fn is_same_file(path: &str, other: &str, bytes: &[u8], inputs: &dyn Inputs) -> bool {
    let locate = |path: &str| {
        let (folder, name) = split_path(path);
        let directory = inputs.filesystem().open(folder).ok()?.directory;
        let is_link = directory.lookup(name).ok()? == Some(EntryKind::SymbolicLink);
        Some((directory.identity().ok()?, is_link))
    };
    let (Some((folder, is_link)), Some((other_folder, is_other_link))) =
        (locate(path), locate(other))
    else {
        return false;
    };
    // Some WASI runtimes report inode 0 for every directory.
    let is_same_folder = folder == other_folder && folder.inode != 0;
    let is_same_entry = is_same_folder && split_path(path).1 == split_path(other).1;
    let has_bytes = |others: Vec<u8>| *Zeroizing::new(others) == bytes;
    (is_same_entry || is_link || is_other_link) && inputs.found_file(other).is_ok_and(has_bytes)
}
