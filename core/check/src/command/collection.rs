//! Reads the files of a check, each once, and sorts them by their kinds.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::mem;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, Fault, clean};
use krabka_format_formatter::shown::Shown;
use zeroize::Zeroizing;

use super::manifests::ManifestFiles;
use crate::container::files::split_path;
use crate::discovery::NameIndex;
use crate::discovery::comments::Comments;
use crate::discovery::evidence::{configures_node, has_server_image, runs_client_tool};
use crate::discovery::file_kind::{FileKind, is_named_compose, is_named_yaml};
use crate::discovery::input::{Input, InputResult};
use crate::discovery::marks::{ShortHash, has, searchable};
use crate::discovery::patterns::Patterns;
use crate::discovery::request::{Inputs, MOST_FILE_BYTES, Request};
use crate::discovery::unread::{Unread, alone};
use crate::discovery::walk::{Chart, DirectoryWalk, DiscoveredFiles, gap_for};

/// The words with which a compose file takes its image or its keys from another file.
const REFERS_ELSEWHERE: [&str; 5] = ["env_file", "extends", "include", "image: $", "image: \"$"];

/// A `server.properties`. One that cannot be read has no bytes.
pub(super) struct PropertiesFile {
    pub(super) input: Input,
    pub(super) unreadable: Option<ConfigFinding>,
}

/// The files of a check.
#[derive(Default)]
pub(super) struct Collection {
    pub(super) properties: Vec<PropertiesFile>,
    pub(super) compose: Vec<Input>,
    pub(super) manifests: ManifestFiles,
    /// The results of the files that no other file matters for.
    pub(super) parts: Vec<InputResult>,
    /// The comments of each file that has been read.
    pub(super) comments: BTreeMap<String, Comments>,
    /// False if all files have flags.
    pub(super) has_configuration: bool,
    /// The number of paths that a `.gitignore` excluded.
    pub(super) gitignored_paths: usize,
    /// The cleaned paths of the files in other languages that mention a node.
    pub(super) in_other_languages: BTreeSet<String>,
}

impl Collection {
    /// Fails if the only path of `krabka-format` cannot be read.
    pub(super) fn of(request: &Request, inputs: &dyn Inputs) -> Result<Self, Fault> {
        let excluded = request.excluded.iter();
        let excluded = excluded.map(|pattern| match pattern.strip_prefix('.') {
            // A shell completes `./web`, which fits nothing for Git.
            Some(anchored) if anchored.starts_with('/') => anchored.as_bytes(),
            _ => pattern.as_bytes(),
        });
        let mut collector = Collector {
            request,
            inputs,
            excluded: Patterns::of(excluded),
            index: NameIndex::default(),
            seen: BTreeSet::new(),
            by_content: BTreeMap::new(),
            all: Self::default(),
        };
        // A file that is named and also found counts as named.
        let mut directories = Vec::new();
        for path in &request.paths {
            if let Err(fault) = collector.add_named(path) {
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
        let mut manifests = mem::take(&mut collector.all.manifests);
        let index = mem::take(&mut collector.index);
        manifests.add_used(index, &mut |path| collector.read_found(path));
        Ok(Self {
            manifests,
            ..collector.all
        })
    }
}

struct Collector<'a> {
    request: &'a Request,
    inputs: &'a dyn Inputs,
    excluded: Patterns,
    index: NameIndex,
    /// The cleaned paths of the files and directories so far.
    seen: BTreeSet<String>,
    /// The paths of the files so far, by a hash of their content.
    by_content: BTreeMap<ShortHash, Vec<String>>,
    all: Collection,
}

impl Collector<'_> {
    /// Adds a file that the user has named. Fails for a directory, and for the only path.
    fn add_named(&mut self, path: &str) -> Result<(), Fault> {
        if !self.seen.insert(clean(path)) {
            return Ok(());
        }
        let read = self.inputs.named_file(path).map(Zeroizing::new);
        let is_directory = matches!(&read, Err(fault) if fault.kind == ErrorKind::IsADirectory);
        if self.excluded.excludes(path, is_directory) == Some(true) {
            return Ok(());
        }
        match read {
            Ok(bytes) => {
                if let Some(input) = self.input(path, bytes, true) {
                    let kind = FileKind::of(path, &input.bytes);
                    self.add(kind.unwrap_or(self.request.default_kind()), input);
                }
            }
            // A hook gives each YAML file of a repository.
            Err(fault)
                if fault.kind == ErrorKind::FileTooLarge
                    && self.request.is_each_alone
                    && is_named_yaml(path)
                    && !is_named_compose(path) =>
            {
                self.add_gap(&Unread::TooLarge.gap(path));
            }
            Err(fault) if is_directory || self.request.has_one_path() => return Err(fault),
            Err(fault) => self.add_unreadable(path, fault),
        }
        Ok(())
    }

    /// Adds the files below a path that `fault` has kept from being read as a file.
    fn add_directory(&mut self, path: &str, fault: Fault) -> Result<(), Fault> {
        if fault.kind != ErrorKind::IsADirectory {
            return Err(fault);
        }
        let found = DirectoryWalk::search(path, &self.excluded, &mut self.index, self.inputs)?;
        let DiscoveredFiles {
            files,
            other_compose_files,
            in_other_languages,
            charts,
            gaps,
            has_any,
            gitignored_paths,
        } = found;
        self.all.gitignored_paths = self.all.gitignored_paths.saturating_add(gitignored_paths);
        self.all
            .in_other_languages
            .extend(in_other_languages.iter().map(|path| clean(path)));
        if !has_any && gaps.is_empty() && gitignored_paths == 0 {
            return Err(fault);
        }
        self.all.has_configuration = true;
        for chart in charts {
            if (chart.path == path && files.is_empty()) || self.may_install_kafka(&chart) {
                self.add_gap(&Unread::Chart.gap(&chart.path));
            }
        }
        for gap in &gaps {
            self.add_gap(gap);
        }
        for path in &files {
            if let Some(input) = self.read_found(path)
                && let Some(kind) = FileKind::of_found(path, &input.bytes)
            {
                self.add(kind, input);
            }
        }
        self.add_other_compose_files(&other_compose_files);
        Ok(())
    }

    /// The chart of a client mentions Kafka too.
    fn may_install_kafka(&self, chart: &Chart) -> bool {
        let mut has_image = false;
        let mut is_client = false;
        for path in &chart.files {
            let Ok(bytes) = self.inputs.found_file(path).map(Zeroizing::new) else {
                return true;
            };
            let text = searchable(&bytes);
            if configures_node(path, &text) {
                return true;
            }
            has_image |= has_server_image(&text);
            is_client |= runs_client_tool(&text);
        }
        has_image && !is_client
    }

    /// Adds those that may change a file with Kafka beside them, or have Kafka from another file.
    fn add_other_compose_files(&mut self, paths: &[String]) {
        let folder = |path: &str| clean(split_path(path).0);
        let with_kafka = self.all.compose.iter().map(|input| folder(&input.path));
        let with_kafka: BTreeSet<String> = with_kafka.collect();
        for path in paths {
            let refers_elsewhere = |bytes: Vec<u8>| {
                let bytes = Zeroizing::new(bytes);
                let text = searchable(&bytes);
                REFERS_ELSEWHERE.iter().any(|word| has(&text, word))
            };
            let is_wanted = with_kafka.contains(&folder(path))
                || self.inputs.found_file(path).is_ok_and(refers_elsewhere);
            if is_wanted && let Some(input) = self.read_found(path) {
                self.all.compose.push(input);
            }
        }
    }

    /// Returns `None` for a file that has been read before, or that cannot be read.
    fn read_found(&mut self, path: &str) -> Option<Input> {
        if !self.seen.insert(clean(path)) {
            return None;
        }
        let gap = match self.inputs.found_file(path) {
            Ok(bytes) => return self.input(path, Zeroizing::new(bytes), false),
            Err(fault) if fault.kind == ErrorKind::FileTooLarge => Unread::TooLarge.gap(path),
            Err(fault) => gap_for(path, &fault)?,
        };
        self.add_gap(&gap);
        None
    }

    /// Returns `None` for an earlier file under another path.
    fn input(&mut self, path: &str, bytes: Zeroizing<Vec<u8>>, is_named: bool) -> Option<Input> {
        let equal = self.by_content.entry(ShortHash::of(&bytes)).or_default();
        let is_same = |other: &String| is_same_file(path, other, &bytes, self.inputs);
        // Many equal files are copies, and a search among them all would take quadratic time.
        if equal.iter().rev().take(8).any(is_same) {
            return None;
        }
        equal.push(path.into());
        let comments = Comments::of(path, &bytes);
        self.all.comments.insert(path.into(), comments);
        Some(Input {
            path: path.into(),
            bytes,
            is_named,
            position: self.seen.len(),
        })
    }

    fn add(&mut self, kind: FileKind, input: Input) {
        self.all.has_configuration |= kind != FileKind::Flags;
        match kind {
            FileKind::Flags => {
                let mut checked = self.inputs.check_flags(&input.path, &input.bytes);
                if !input.is_named || !self.request.has_one_path() {
                    checked.name_file(&input.path);
                }
                let position = input.position;
                self.all.parts.push(InputResult { position, checked });
            }
            FileKind::Compose => self.all.compose.push(input),
            FileKind::Manifest => self.all.manifests.add(&input),
            FileKind::Unread(kind) => self.add_gap(&kind.gap(&input.path)),
            FileKind::Properties => {
                let unreadable = None;
                (self.all.properties).push(PropertiesFile { input, unreadable });
            }
        }
    }

    fn add_gap(&mut self, gap: &ConfigFinding) {
        self.all.has_configuration = true;
        let (position, checked) = (self.seen.len(), alone(gap));
        self.all.parts.push(InputResult { position, checked });
    }

    /// The file may be that of any node, so it stays among those of properties.
    fn add_unreadable(&mut self, path: &str, fault: Fault) {
        self.all.has_configuration = true;
        let code = fault.code();
        let text: String = if fault.kind == ErrorKind::FileTooLarge {
            format!(
                "{} is longer than {} MiB",
                Shown(path),
                MOST_FILE_BYTES >> 20
            )
        } else {
            fault.at(path).to_string()
        };
        let input = Input {
            path: path.into(),
            bytes: Zeroizing::default(),
            is_named: true,
            position: self.seen.len(),
        };
        let unreadable = Some(ConfigFinding::unreadable(path, code, &text));
        (self.all.properties).push(PropertiesFile { input, unreadable });
    }
}

/// Returns whether `other` has these bytes, and is the same entry of a directory or a link to it.
fn is_same_file(path: &str, other: &str, bytes: &[u8], inputs: &dyn Inputs) -> bool {
    let look = |path: &str| {
        let (folder, name) = split_path(path);
        let directory = inputs.filesystem().open(folder).ok()?.directory;
        let is_link = directory.lookup(name).ok()? == Some(EntryKind::SymbolicLink);
        Some((directory.identity().ok()?, is_link))
    };
    let (Some((folder, is_link)), Some((other_folder, is_other_link))) = (look(path), look(other))
    else {
        return false;
    };
    // Some WASI runtimes number no directory.
    let is_same_folder = folder == other_folder && folder.inode != 0;
    let is_same_entry = is_same_folder && split_path(path).1 == split_path(other).1;
    let has_bytes = |others: Vec<u8>| *Zeroizing::new(others) == bytes;
    (is_same_entry || is_link || is_other_link) && inputs.found_file(other).is_ok_and(has_bytes)
}
