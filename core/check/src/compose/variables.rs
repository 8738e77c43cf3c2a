//! Builds the environment of a service's container from `env_file` and `environment`.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use zeroize::Zeroizing;

use super::env_file::EnvFileParser;
use super::schema_validation::item_is_map;
use super::service::{ScopedValue, Service};
use crate::container::files::FileCache;
use crate::container::text::{Assignment, PartialText, Variables};

declare_rules! {
    fn value_not_text(name: &str) {
        name: "compose/value-not-text",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses a list or map for {name}.",
        help: "Quote the value.",
    }

    fn blank_in_name() {
        name: "compose/blank-in-name",
        code: ComposeFile,
        check: Error,
        message: "Compose refuses a space before the =.",
        advice: "Write NAME=VALUE without a space in or after the name.",
    }
}

/// The variables of a container.
pub(super) struct Environment {
    pub(super) variables: Variables,
    /// The notes on the files of `env_file` that cannot be read.
    pub(super) unread: Vec<Diagnostic>,
}

impl Environment {
    /// Reads the variables. `environment` overrides `env_file`.
    pub(super) fn read(service: &Service, files: &mut FileCache<'_>) -> Result<Self, Diagnostic> {
        let mut inline = Variables::new();
        for environment in service.merged("environment") {
            add_map(&environment, files, &mut inline)?;
            add_list(&environment, files, &mut inline)?;
        }
        let mut variables = Variables::new();
        let mut unread = Vec::new();
        for item in env_files(service, files) {
            let file = match path_of(&item).file(files) {
                Ok(file) => file,
                Err(_) if is_optional_and_absent(&item, files) => continue,
                Err(note) if note.code() == Code::NotChecked => {
                    // The file may change each variable of the files before it.
                    variables.clear();
                    unread.push(note);
                    continue;
                }
                Err(error) => return Err(error),
            };
            let outer = |name: &str| {
                let from_project = item.scope.variable(name, files);
                from_project.or_else(|| Some(inline.get(name)?.value.clone()))
            };
            let parser = EnvFileParser {
                file: &file,
                outer: &outer,
                budget: &files.budget,
                is_raw: item.yaml.get("format").and_then(|format| format.text()) == Some("raw"),
            };
            parser.read(&mut variables)?;
        }
        variables.append(&mut inline);
        Ok(Self { variables, unread })
    }

    /// Returns the variables of a client service. If any entry is invalid, falls back to the valid
    /// entries of `environment`.
    pub(super) fn readable_variables(service: &Service, files: &mut FileCache<'_>) -> Variables {
        if let Ok(environment) = Self::read(service, files) {
            return environment.variables;
        }
        let mut variables = Variables::new();
        for ScopedValue { yaml, scope } in service.merged("environment") {
            for (name, value) in yaml.pairs() {
                let entry = scope.with(&yaml.with_pairs([(name, value.clone())]));
                add_map(&entry, files, &mut variables).ok();
            }
            for item in yaml.items() {
                add_list(&scope.with(item), files, &mut variables).ok();
            }
        }
        variables
    }
}

/// Returns the known paths in `env_file`.
pub(super) fn env_file_paths(service: &Service, files: &FileCache<'_>) -> Vec<String> {
    let items = env_files(service, files);
    items
        .iter()
        .filter_map(|item| path_of(item).path(files).ok())
        .collect()
}

fn path_of(env_file: &ScopedValue) -> ScopedValue {
    env_file.get("path").unwrap_or_else(|| env_file.clone())
}

/// Returns the items of `env_file`. A later one with the same path takes the place of the first.
fn env_files(service: &Service, files: &FileCache<'_>) -> Vec<ScopedValue> {
    let mut positions = BTreeMap::new();
    let mut items = BTreeMap::new();
    for (index, item) in service.items("env_file").into_iter().enumerate() {
        let path = path_of(&item).known(files);
        let path = path.map(|path| (item.scope.resolve(&path), path));
        let position = path.map_or(index, |path| *positions.entry(path).or_insert(index));
        items.insert(position, item);
    }
    items.into_values().collect()
}

/// Returns whether Compose skips an item of `env_file`.
fn is_optional_and_absent(item: &ScopedValue, files: &FileCache<'_>) -> bool {
    let is_absent = |path: String| {
        let bytes = files.sources.file(&path).map(Zeroizing::new);
        bytes.is_err_and(|fault| fault.kind == ErrorKind::NotFound)
    };
    let required = item.get("required");
    required.and_then(|required| required.boolean(files)) == Some(false)
        && path_of(item).path(files).is_ok_and(is_absent)
}

/// Returns the value of a variable that is listed without one, which Compose inherits from its own
/// environment.
fn inherited_value(
    name: &str,
    entry: &ScopedValue,
    files: &FileCache<'_>,
) -> Result<PartialText, Diagnostic> {
    let value = entry.scope.variable(name, files);
    let value = value.unwrap_or_else(|| PartialText::unset(name));
    files.budget.charge(value.text.len(), &entry.yaml.place)?;
    Ok(value)
}

/// Adds the form `NAME: VALUE`.
fn add_map(
    map: &ScopedValue,
    files: &FileCache<'_>,
    variables: &mut Variables,
) -> Result<(), Diagnostic> {
    for (name, yaml) in map.yaml.pairs() {
        let place = yaml.place.clone();
        let entry = map.scope.with(yaml);
        let value = match yaml.text() {
            Some(_) => entry.text(files)?,
            None if yaml.is_null() => inherited_value(name, &entry, files)?,
            None => return Err(value_not_text(name).at(&place)),
        };
        variables.insert(name.into(), Assignment { place, value });
    }
    Ok(())
}

/// Adds the form `- NAME=VALUE`. A lone string counts as one item, as it does in a merge.
fn add_list(
    list: &ScopedValue,
    files: &FileCache<'_>,
    variables: &mut Variables,
) -> Result<(), Diagnostic> {
    if list.yaml.is_map() {
        return Ok(());
    }
    for yaml in list.yaml.one_or_more() {
        let place = yaml.place.clone();
        let entry = list.scope.with(yaml);
        if yaml.is_map() {
            return Err(item_is_map().at(&place));
        }
        let item = entry.text(files)?;
        let (name, value): (String, _) = match item.text.split_once('=') {
            Some((name, value)) => (name.into(), item.derive(value)),
            None => (
                item.text.as_str().into(),
                inherited_value(&item.text, &entry, files)?,
            ),
        };
        if name.ends_with(char::is_whitespace) {
            return Err(blank_in_name().at(&place));
        }
        variables.insert(name, Assignment { place, value });
    }
    Ok(())
}
