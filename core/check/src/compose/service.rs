//! A Compose service, as a stack of definitions that are merged on demand.
//!
//! Values are interpolated only when they are read, so unrelated services cause no findings.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::interpolation::Interpolation;
use crate::container::file::File;
use crate::container::files::{FileCache, resolve};
use crate::container::text::{PartialText, Variables};
use crate::container::yaml::Yaml;

declare_rules! {
    /// The message has no part of the URL, which may hold a token.
    fn remote_file() {
        name: "compose/remote-file",
        code: NotChecked,
        check: Note,
        message: "not checked: a remote file, which check does not download.",
        help: "Run: docker compose config | krabka-format check -",
    }

    pub(super) fn path_needs(variable: &str) {
        name: "compose/path-needs",
        code: NotChecked,
        check: Note,
        message: "not checked: a file whose path needs the variable {variable}.",
        advice: "Set the variable in the environment or in .env, or give it a default.",
    }
}

/// The context for resolving relative paths and variables in a part of a compose file.
#[derive(Clone, Default)]
pub(super) struct ComposeScope {
    folder: Rc<str>,
    /// The `.env` of each project, the outermost first.
    dotenvs: Rc<[Rc<Variables>]>,
}

impl ComposeScope {
    /// Returns the scope of a project that this one includes.
    pub(super) fn inner(&self, folder: &str, dotenv: Variables) -> Self {
        let dotenvs = self.dotenvs.iter().cloned();
        Self {
            folder: folder.into(),
            dotenvs: dotenvs.chain([Rc::new(dotenv)]).collect(),
        }
    }

    pub(super) fn in_folder(&self, folder: &str) -> Self {
        Self {
            folder: folder.into(),
            dotenvs: Rc::clone(&self.dotenvs),
        }
    }

    pub(super) fn with(&self, yaml: &Yaml) -> ScopedValue {
        ScopedValue {
            yaml: yaml.clone(),
            scope: self.clone(),
        }
    }

    /// Returns a variable of the environment, or else of a `.env`.
    pub(super) fn variable(&self, name: &str, files: &FileCache<'_>) -> Option<PartialText> {
        // A withheld variable is set, so its unknown value overrides `.env` and any default.
        if files.sources.is_withheld(name) {
            return Some(PartialText::unset(name));
        }
        let from_process = files.sources.variable(name).map(PartialText::new);
        from_process.or_else(|| self.dotenv_variable(name))
    }

    pub(super) fn dotenv_variable(&self, name: &str) -> Option<PartialText> {
        let assignment = self.dotenvs.iter().find_map(|dotenv| dotenv.get(name))?;
        Some(assignment.value.clone())
    }

    pub(super) fn resolve(&self, path: &str) -> String {
        resolve(&self.folder, path)
    }
}

/// A YAML value, with the scope that resolves its variables and paths.
#[derive(Clone)]
pub(super) struct ScopedValue {
    pub(super) yaml: Yaml,
    pub(super) scope: ComposeScope,
}

impl ScopedValue {
    pub(super) fn get(&self, key: &str) -> Option<Self> {
        Some(self.scope.with(self.yaml.get(key)?))
    }

    /// Returns the items of a list, or else the value itself.
    pub(super) fn one_or_more(&self) -> impl Iterator<Item = Self> {
        let items = self.yaml.one_or_more().iter();
        items.map(|item| self.scope.with(item))
    }

    /// Returns the interpolated string, which is empty for a value that is not a scalar.
    pub(super) fn text(&self, files: &FileCache<'_>) -> Result<PartialText, Diagnostic> {
        let interpolation = Interpolation {
            lookup: &|name| self.scope.variable(name, files),
            budget: &files.budget,
            place: &self.yaml.place,
        };
        interpolation.apply(self.yaml.text().unwrap_or_default())
    }

    /// Returns the interpolated string, if it is valid and fully known.
    pub(super) fn known(&self, files: &FileCache<'_>) -> Option<String> {
        self.yaml.text()?;
        self.text(files).ok()?.known().map(Into::into)
    }

    /// Parses a boolean, in any spelling that Compose accepts.
    pub(super) fn boolean(&self, files: &FileCache<'_>) -> Option<bool> {
        match self.known(files)?.to_ascii_lowercase().as_str() {
            "true" | "yes" | "y" | "on" => Some(true),
            "false" | "no" | "n" | "off" => Some(false),
            _ => None,
        }
    }

    /// Resolves the value as a local path. Fails with a note for a URL or an unset variable.
    pub(super) fn path(&self, files: &FileCache<'_>) -> Result<String, Diagnostic> {
        let path = self.text(files)?;
        if path.text.contains("://") || path.text.starts_with("git@") {
            return Err(remote_file().at(&self.yaml.place));
        }
        match path.missing_variable("its path") {
            None => Ok(self.scope.resolve(&path.text)),
            Some(name) => Err(path_needs(&name).at(&self.yaml.place)),
        }
    }

    /// Reads the file that the value names.
    pub(super) fn file(&self, files: &mut FileCache<'_>) -> Result<Rc<File>, Diagnostic> {
        let path = self.path(files)?;
        files.read(&path, &self.yaml.place)
    }
}

/// An entry of `depends_on`.
#[derive(Default)]
pub(super) struct Dependency {
    /// `None` for the default, `service_started`, and for a value that is not known.
    pub(super) condition: Option<String>,
    /// True for `required: false`, with which Compose only warns if the condition fails.
    pub(super) is_optional: bool,
}

/// A service of a compose file.
pub(super) struct Service {
    pub(super) name: String,
    pub(super) place: Place,
    /// The definitions as they are written. A later one changes the earlier ones.
    pub(super) definitions: Vec<ScopedValue>,
    /// The definitions after `!reset` and `!override` are applied.
    pub(super) effective: Vec<ScopedValue>,
    /// The note about a base definition or an overlay file that could not be read.
    pub(super) unread_definition: Option<Diagnostic>,
}

impl Service {
    pub(super) fn new(name: &str, place: Place) -> Self {
        Self {
            name: name.into(),
            place,
            definitions: Vec::new(),
            effective: Vec::new(),
            unread_definition: None,
        }
    }

    /// Returns whether the service has, or may have, something to run.
    pub(super) fn can_run(&self) -> bool {
        let mut keys = ["image", "build", "provider"].into_iter();
        self.unread_definition.is_some() || keys.any(|key| self.last(key).is_some())
    }

    /// Returns the values of a key that Compose merges, in their order.
    pub(super) fn merged(&self, key: &str) -> Vec<ScopedValue> {
        let values = self
            .effective
            .iter()
            .filter_map(|definition| definition.get(key));
        // A null value overrides nothing, except for `command` and `entrypoint`.
        let keeps_null = matches!(key, "command" | "entrypoint");
        values
            .filter(|value| keeps_null || !value.yaml.is_null())
            .collect()
    }

    /// Returns the latest value at a path of nested maps.
    pub(super) fn last_at(&self, path: &[&str]) -> Option<ScopedValue> {
        let mut latest_first = self.effective.iter().rev();
        latest_first.find_map(|definition| Some(definition.scope.with(definition.yaml.at(path)?)))
    }

    /// Returns the entries of `depends_on`, by the name of the other service.
    pub(super) fn dependencies(&self, files: &FileCache<'_>) -> BTreeMap<String, Dependency> {
        let mut all = BTreeMap::<String, Dependency>::new();
        for value in self.merged("depends_on") {
            // The list form stands for the defaults, and so undoes an earlier condition.
            let listed = value.one_or_more().filter_map(|item| item.known(files));
            all.extend(listed.map(|name| (name, Dependency::default())));
            for (name, fields) in value.yaml.pairs() {
                let fields = value.scope.with(fields);
                let dependency = all.entry(name.into()).or_default();
                if let Some(condition) = fields.get("condition") {
                    dependency.condition = condition.known(files);
                }
                if let Some(required) = fields.get("required") {
                    dependency.is_optional = required.boolean(files) == Some(false);
                }
            }
        }
        all
    }

    /// Returns the value of a key in the last definition that sets it, unless it is null.
    pub(super) fn last(&self, key: &str) -> Option<ScopedValue> {
        self.merged(key).pop().filter(|last| !last.yaml.is_null())
    }

    /// Returns the known names in a key that is a list of names, or a map by names.
    pub(super) fn names(&self, key: &str, files: &FileCache<'_>) -> BTreeMap<String, Place> {
        let mut names = BTreeMap::new();
        for value in self.merged(key) {
            for item in value.yaml.items() {
                let name = value.scope.with(item).known(files);
                names.extend(name.map(|name| (name, item.place.clone())));
            }
            for (name, definition) in value.yaml.pairs() {
                names.insert(name.into(), definition.place.clone());
            }
        }
        names
    }

    /// Returns the items of a list that Compose merges.
    pub(super) fn items(&self, key: &str) -> Vec<ScopedValue> {
        let lists = self.merged(key);
        lists.iter().flat_map(ScopedValue::one_or_more).collect()
    }
}
