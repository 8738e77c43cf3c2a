//! Loads a Compose project: merges its files, and resolves `include`, `extends`, the override file
//! and `.env`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::providers::Sources;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::env_file::EnvFileParser;
use super::merge::{apply_tags, without_resets};
use super::service::{ComposeScope, ScopedValue, Service, path_needs};
use crate::container::file::File;
use crate::container::files::{FileCache, resolve, split_path};
use crate::container::limits::{VALUE_BYTES, check_compose_size, check_depth};
use crate::container::text::{PartialText, Variables};
use crate::container::yaml::Yaml;

declare_rules! {
    fn base_not_found(name: &str) {
        name: "compose/base-not-found",
        code: NotChecked,
        check: Note,
        message: "not checked: the service extends {name}, which was not found.",
        advice: "Correct the service and the file under extends.",
    }
}

/// The names that Compose looks for if no file is named.
const DEFAULT_NAMES: [&str; 4] = [
    "compose.yaml",
    "compose.yml",
    "docker-compose.yaml",
    "docker-compose.yml",
];

/// Compose adds the first of these files that it finds, whichever default name the main file has.
const OVERRIDE_NAMES: [&str; 4] = [
    "compose.override.yml",
    "compose.override.yaml",
    "docker-compose.override.yml",
    "docker-compose.override.yaml",
];

/// One file of a project. Each file overrides those before it.
#[derive(Clone)]
pub(crate) struct Layer<'a> {
    pub(crate) path: String,
    /// The content, if the file has been read.
    pub(crate) bytes: Option<&'a [u8]>,
}

impl<'a> Layer<'a> {
    pub(crate) fn new(path: &str, bytes: &'a [u8]) -> Self {
        Self {
            path: path.into(),
            bytes: Some(bytes),
        }
    }

    pub(super) fn file(&self, files: &mut FileCache<'_>) -> Result<Rc<File>, Diagnostic> {
        match self.bytes {
            Some(bytes) => {
                check_compose_size(&self.path, bytes)?;
                files.add(&self.path, bytes)
            }
            None => files.read(&self.path, &Place::file(&*self.path)),
        }
    }
}

/// How the files of a project were selected.
#[derive(Clone)]
pub(crate) enum Selection {
    /// They were found in a directory.
    Discovered,
    /// They are paths on the command line.
    Named,
    /// `-f` lists them.
    Flags,
    /// `COMPOSE_FILE` lists them, for a Compose that runs in `folder`.
    Variable { folder: String },
}

impl Selection {
    /// Returns whether Compose adds no other file.
    pub(crate) const fn is_exact(&self) -> bool {
        matches!(self, Self::Flags | Self::Variable { .. })
    }
}

/// The merged files of a project.
#[derive(Default)]
pub(super) struct Project {
    /// The services, by their names.
    pub(super) services: BTreeMap<String, Service>,
    /// True if a network is shared with containers of other projects.
    pub(super) has_external_network: bool,
    /// The notes on included files that cannot be read.
    pub(super) notes: Vec<Diagnostic>,
    /// True if Compose is known to run these files without any other.
    pub(super) has_all_files: bool,
    /// All documents in merge order, except those of files that are only used by `extends`.
    pub(super) documents: Vec<ScopedValue>,
}

impl Project {
    /// Merges the files as `-f` does. A lone file with a default name also gets its override file.
    pub(super) fn load(
        file: &File,
        overlays: &[Layer<'_>],
        selection: &Selection,
        files: &mut FileCache<'_>,
    ) -> Result<Self, Diagnostic> {
        let (folder, name) = split_path(&file.path);
        let scope = project_scope(folder, selection, &file.whole(), files)?;
        let mut project = Self::default();
        project.add(file, &scope, files, 0)?;
        for overlay in overlays {
            match overlay.file(files) {
                Err(note) if note.code() == Code::NotChecked => {
                    // The missing file may change any service.
                    for service in project.services.values_mut() {
                        service.unread_definition = Some(note.clone());
                    }
                    project.notes.push(note);
                }
                file => project.add(&*file?, &scope, files, 0)?,
            }
        }
        let has_default_name =
            is_default_name(name) && overlays.is_empty() && !selection.is_exact();
        for name in OVERRIDE_NAMES.iter().filter(|_| has_default_name) {
            if let Some(file) = files.read_implied(&resolve(folder, name), &file.whole())? {
                project.add(&file, &scope, files, 0)?;
                break;
            }
        }
        project.has_external_network = project.uses_external_network(files);
        let list = if selection.is_exact() {
            None
        } else {
            scope.variable("COMPOSE_FILE", files)
        };
        if let Some(name) = list
            .as_ref()
            .and_then(|list| list.missing_variable("COMPOSE_FILE"))
        {
            project.notes.push(path_needs(&name).at(&file.whole()));
        }
        // `COMPOSE_FILE` does not list this file if the variable is unset, or if the directory
        // search has found the file on its own.
        let is_unlisted = list.is_none() || matches!(selection, Selection::Discovered);
        project.has_all_files = selection.is_exact() || (is_unlisted && has_default_name);
        Ok(project)
    }

    /// Creates a project from a self-contained document, without a `.env`.
    pub(super) fn from_document(document: &Yaml, folder: &str) -> Self {
        let mut project = Self::default();
        let scope = ComposeScope::default().in_folder(folder);
        for (name, yaml) in document.get("services").into_iter().flat_map(Yaml::pairs) {
            let mut service = Service::new(name, yaml.place.clone());
            service.definitions.push(scope.with(yaml));
            service.effective.push(scope.with(yaml));
            project.services.insert(name.into(), service);
        }
        project
    }

    /// Returns the entries of a section such as `volumes`, each with its definitions in their
    /// order.
    pub(super) fn section(&self, key: &str) -> BTreeMap<&str, Vec<ScopedValue>> {
        let mut entries = BTreeMap::<_, Vec<_>>::new();
        for document in &self.documents {
            let Some(section) = document.yaml.get(key) else {
                continue;
            };
            if section.replaces {
                entries.clear();
            }
            for (name, entry) in section.pairs() {
                if entry.replaces {
                    entries.remove(name);
                }
                if !entry.is_reset() {
                    entries
                        .entry(name)
                        .or_default()
                        .push(document.scope.with(entry));
                }
            }
        }
        entries
    }

    /// Returns whether a service is in an external network. A `name` alone does not make one.
    fn uses_external_network(&self, files: &FileCache<'_>) -> bool {
        let mut used = BTreeSet::new();
        for service in self.services.values() {
            let names = service.names("networks", files);
            if names.is_empty() && service.last("network_mode").is_none() {
                used.insert("default".into());
            }
            used.extend(names.into_keys());
        }
        let mut items = self
            .services
            .values()
            .flat_map(|service| service.items("networks"));
        let may_use_all = items.any(|item| !item.yaml.is_map() && item.known(files).is_none());
        self.section("networks").iter().any(|(key, definitions)| {
            let external = definitions
                .iter()
                .rev()
                .find_map(|definition| definition.get("external"));
            let external = external.filter(|value| !value.yaml.is_reset());
            (may_use_all || used.contains(*key))
                && external.is_some_and(|value| value.boolean(files) != Some(false))
        })
    }

    /// Adds the documents of a file. Each changes the services of those before it.
    fn add(
        &mut self,
        file: &File,
        scope: &ComposeScope,
        files: &mut FileCache<'_>,
        depth: usize,
    ) -> Result<(), Diagnostic> {
        for document in files.documents(file)?.iter() {
            files.budget.charge(document.bytes(), &document.place)?;
            for include in document.get("include").map_or(&[][..], Yaml::items) {
                check_depth(depth, &include.place, StaticText("include"))?;
                match self.include(include, scope, files, depth.saturating_add(1)) {
                    Err(note) if note.code() == Code::NotChecked => self.notes.push(note),
                    other => other?,
                }
            }
            self.documents.push(scope.with(document));
            let services = document.get("services");
            if services.is_some_and(|services| services.replaces) {
                self.services.clear();
            }
            for (name, yaml) in services.into_iter().flat_map(Yaml::pairs) {
                if yaml.replaces {
                    self.services.remove(name);
                }
                if yaml.is_reset() {
                    continue;
                }
                let service = self.services.entry(name.into());
                let service = service.or_insert_with(|| Service::new(name, yaml.place.clone()));
                // Tags in an extended base affect only that base's own bases. `extend` applies
                // those.
                apply_tags(&mut service.effective, yaml, &files.budget)?;
                match extend(service, scope.with(yaml), document, files, 0) {
                    Err(note) if note.code() == Code::NotChecked => {
                        service.unread_definition = Some(note);
                    }
                    other => other?,
                }
            }
        }
        Ok(())
    }

    /// Adds an included project, which has a folder and a `.env` of its own.
    fn include(
        &mut self,
        include: &Yaml,
        outer: &ComposeScope,
        files: &mut FileCache<'_>,
        depth: usize,
    ) -> Result<(), Diagnostic> {
        let read_all = |paths: &Yaml, files: &mut FileCache<'_>| {
            let paths = paths.one_or_more().iter();
            let read = paths.map(|path| outer.with(path).file(files));
            read.collect::<Result<Vec<_>, _>>()
        };
        let included = read_all(include.get("path").unwrap_or(include), files)?;
        let folder = match (include.get("project_directory"), included.first()) {
            (Some(folder), _) => outer.with(folder).path(files)?,
            (None, Some(first)) => split_path(&first.path).0.into(),
            (None, None) => return Ok(()),
        };
        let dotenv = match include.get("env_file") {
            Some(paths) => read_all(paths, files)?,
            None => Vec::from_iter(files.read_implied(&resolve(&folder, ".env"), &include.place)?),
        };
        let scope = scope_with_env_files(&folder, &dotenv, outer, files)?;
        let mut all = included.iter();
        all.try_for_each(|file| self.add(file, &scope, files, depth))
    }
}

/// Returns whether Compose looks for this file name when no file is given.
pub(crate) fn is_default_name(name: &str) -> bool {
    DEFAULT_NAMES.contains(&name)
}

/// Returns the paths of the optional files that Compose loads along with a compose file.
pub fn implied_files(path: &str) -> Vec<String> {
    let (folder, name) = split_path(path);
    let overrides = OVERRIDE_NAMES.into_iter().filter(|_| is_default_name(name));
    let names = overrides.chain([".env"]);
    names.map(|name| resolve(folder, name)).collect()
}

/// Returns the files that `COMPOSE_FILE` lists for a folder.
///
/// The process environment applies only if the user named the folder (`is_named`). The folder's own
/// `.env` always applies.
pub(crate) fn listed_files(
    folder: &str,
    is_named: bool,
    sources: &dyn Sources,
) -> Option<Vec<String>> {
    let files = &mut FileCache::new(sources);
    // An unreadable `.env` is reported when the folder's projects are loaded.
    let scope = project_scope(folder, &Selection::Discovered, &Place::file(folder), files).ok()?;
    let list = if is_named {
        scope.variable("COMPOSE_FILE", files)?
    } else {
        scope.dotenv_variable("COMPOSE_FILE")?
    };
    let separator = scope
        .variable("COMPOSE_PATH_SEPARATOR", files)
        .unwrap_or_default();
    let is_windows = sources.has_windows_paths();
    let separator = Some(separator.known()?)
        .filter(|text| !text.is_empty())
        .unwrap_or(if is_windows { ";" } else { ":" });
    let list = match list.known()? {
        list if is_windows => list.replace('\\', "/"),
        list => list.into(),
    };
    let paths = list.split(separator).filter(|path| !path.is_empty());
    Some(paths.map(|path| resolve(folder, path)).collect())
}

/// Returns the scope of the project in `folder`, with the env files that Compose reads for it.
fn project_scope(
    folder: &str,
    selection: &Selection,
    implied_by: &Place,
    files: &mut FileCache<'_>,
) -> Result<ComposeScope, Diagnostic> {
    let process = ComposeScope::default();
    // Compose reads these two variables only from the process environment.
    let setting = |name: &str| {
        let value = process.variable(name, files).unwrap_or_default();
        let known = value.known().map(String::from);
        known.ok_or_else(|| path_needs(name).at(implied_by))
    };
    let listed = setting("COMPOSE_ENV_FILES")?;
    let disabled = setting("COMPOSE_DISABLE_ENV_FILE")?.to_ascii_lowercase();
    let working_directory = match selection {
        Selection::Discovered => folder,
        Selection::Named | Selection::Flags => ".",
        Selection::Variable { folder } => folder,
    };
    if !listed.is_empty() || matches!(&*disabled, "1" | "t" | "true") {
        let paths = listed.split(',').filter(|path| !path.is_empty());
        let read = paths.map(|path| files.read(&resolve(working_directory, path), implied_by));
        let env_files: Vec<Rc<File>> = read.collect::<Result<_, _>>()?;
        return scope_with_env_files(folder, &env_files, &process, files);
    }
    // The `.env` of the working directory takes precedence over that of the project directory.
    let outer = match selection {
        Selection::Variable { .. } => {
            scope_with_dotenv(working_directory, &process, implied_by, files)?
        }
        _ => process,
    };
    scope_with_dotenv(folder, &outer, implied_by, files)
}

/// Returns the scope with the `.env` of a folder.
fn scope_with_dotenv(
    folder: &str,
    outer: &ComposeScope,
    implied_by: &Place,
    files: &mut FileCache<'_>,
) -> Result<ComposeScope, Diagnostic> {
    let dotenv = files.read_implied(&resolve(folder, ".env"), implied_by)?;
    scope_with_env_files(folder, dotenv.as_slice(), outer, files)
}

/// Returns the scope with these env files. The variables of `outer` take precedence.
fn scope_with_env_files(
    folder: &str,
    dotenv: &[Rc<File>],
    outer: &ComposeScope,
    files: &FileCache<'_>,
) -> Result<ComposeScope, Diagnostic> {
    let lookup = |name: &str| -> Option<PartialText> { outer.variable(name, files) };
    let mut variables = Variables::new();
    for file in dotenv {
        let parser = EnvFileParser {
            file,
            outer: &lookup,
            budget: &files.budget,
            is_raw: false,
        };
        parser.read(&mut variables)?;
    }
    Ok(outer.inner(folder, variables))
}

/// Appends a definition to a service, after the definitions that it extends.
fn extend(
    service: &mut Service,
    definition: ScopedValue,
    document: &Yaml,
    files: &mut FileCache<'_>,
    depth: usize,
) -> Result<(), Diagnostic> {
    let ScopedValue { yaml, .. } = &definition;
    files.budget.charge(yaml.bytes(), &yaml.place)?;
    let first_base = service.effective.len();
    let base_result = definition.get("extends").map_or(Ok(()), |extends| {
        check_depth(depth, &extends.yaml.place, StaticText("extends"))?;
        let (base, document) = find_base(&extends, document, files)?;
        extend(service, base, &document, files, depth.saturating_add(1))
    });
    let inherited = service.effective.get_mut(first_base..).unwrap_or_default();
    apply_tags(inherited, yaml, &files.budget)?;
    service
        .effective
        .push(definition.scope.with(&without_resets(yaml)));
    service.definitions.push(definition);
    base_result
}

/// Returns the definition that `extends` names, and the document that has it.
fn find_base(
    extends: &ScopedValue,
    document: &Yaml,
    files: &mut FileCache<'_>,
) -> Result<(ScopedValue, Yaml), Diagnostic> {
    let name = extends.get("service").unwrap_or_else(|| extends.clone());
    let name = name.text(files)?;
    let (scope, documents) = match extends.get("file") {
        Some(path) => {
            let file = path.file(files)?;
            let scope = extends.scope.in_folder(split_path(&file.path).0);
            (scope, files.documents(&file)?)
        }
        None => (extends.scope.clone(), Rc::from([document.clone()])),
    };
    // The search costs time for each document.
    let searched = documents.len().saturating_mul(VALUE_BYTES);
    files.budget.charge(searched, &extends.yaml.place)?;
    let found = documents.iter().find_map(|document| {
        let base = document.get("services")?.get(&name.text)?;
        Some((scope.with(base), document.clone()))
    });
    found.ok_or_else(|| base_not_found(&name.text).at(&extends.yaml.place))
}
