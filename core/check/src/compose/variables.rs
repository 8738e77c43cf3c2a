//! The variables that the container of a service gets, from `env_file` and `environment`.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::ErrorKind;
use zeroize::Zeroizing;

use super::env_file::EnvFile;
use super::service::{ScopedValue, Service};
use super::structure::item_is_map;
use crate::container::files::FileCache;
use crate::container::text::{Assigned, Text, Variables};
use crate::rule::declare_rules;

declare_rules! {
    fn value_not_text(name: &str) {
        name: "compose/value-not-text",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses a list or map for {name}.",
        help: "Quote the value.",
    }

    fn blank_in_name() {
        name: "compose/blank-in-name",
        code: ComposeFile,
        severity: Error,
        message: "Compose refuses a space before the =.",
        advice: "Write NAME=VALUE without a space in or after the name.",
    }
}

/// The variables of a container.
pub(super) struct Environment {
    pub(super) variables: Variables,
    /// The notes on the files of `env_file` that cannot be read.
    pub(super) unread: Vec<ConfigFinding>,
}

impl Environment {
    /// Reads the variables. Those of `environment` count before those of a file.
    pub(super) fn of(service: &Service, files: &mut FileCache<'_>) -> Result<Self, ConfigFinding> {
        let mut own = Variables::new();
        for environment in service.merged("environment") {
            add_map(&environment, files, &mut own)?;
            add_list(&environment, files, &mut own)?;
        }
        let (mut variables, mut unread) = (Variables::new(), Vec::new());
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
                Err(refusal) => return Err(refusal),
            };
            let outer = |name: &str| {
                let of_project = item.scope.variable(name, files);
                of_project.or_else(|| Some(own.get(name)?.value.clone()))
            };
            let reading = EnvFile {
                file: &file,
                outer: &outer,
                expansion: &files.expansion,
                is_raw: item.yaml.get("format").and_then(|format| format.text()) == Some("raw"),
            };
            reading.read(&mut variables)?;
        }
        variables.append(&mut own);
        Ok(Self { variables, unread })
    }

    /// Returns the variables of another program, for which a refused entry hides no other one.
    pub(super) fn readable_variables(service: &Service, files: &mut FileCache<'_>) -> Variables {
        if let Ok(environment) = Self::of(service, files) {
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
    let (mut positions, mut items) = (BTreeMap::new(), BTreeMap::new());
    for (index, item) in service.items("env_file").into_iter().enumerate() {
        let path = path_of(&item).known(files);
        let path = path.map(|path| (item.scope.resolve(&path), path));
        let position = path.map_or(index, |path| *positions.entry(path).or_insert(index));
        items.insert(position, item);
    }
    items.into_values().collect()
}

/// Returns whether Compose passes over an item of `env_file`.
fn is_optional_and_absent(item: &ScopedValue, files: &FileCache<'_>) -> bool {
    let is_absent = |path: String| {
        let bytes = files.sources.file(&path).map(Zeroizing::new);
        bytes.is_err_and(|fault| fault.kind == ErrorKind::NotFound)
    };
    let required = item.get("required");
    required.and_then(|required| required.switch(files)) == Some(false)
        && path_of(item).path(files).is_ok_and(is_absent)
}

/// Returns the value of a variable that is only named: Compose passes its own on.
fn passed_on(
    name: &str,
    written: &ScopedValue,
    files: &FileCache<'_>,
) -> Result<Text, ConfigFinding> {
    let value = written.scope.variable(name, files);
    let value = value.unwrap_or_else(|| Text::unset(name));
    files.expansion.add(value.text.len(), &written.yaml.place)?;
    Ok(value)
}

/// Adds the form `NAME: VALUE`.
fn add_map(
    map: &ScopedValue,
    files: &FileCache<'_>,
    into: &mut Variables,
) -> Result<(), ConfigFinding> {
    for (name, yaml) in map.yaml.pairs() {
        let (place, written) = (yaml.place.clone(), map.scope.with(yaml));
        let value = match yaml.text() {
            Some(_) => written.text(files)?,
            None if yaml.is_null() => passed_on(name, &written, files)?,
            None => return Err(ConfigFinding::new(&place, value_not_text(name))),
        };
        into.insert(name.into(), Assigned { place, value });
    }
    Ok(())
}

/// Adds the form `- NAME=VALUE`. Where Compose merges definitions, a text counts as one item.
fn add_list(
    list: &ScopedValue,
    files: &FileCache<'_>,
    into: &mut Variables,
) -> Result<(), ConfigFinding> {
    if list.yaml.is_map() {
        return Ok(());
    }
    for yaml in list.yaml.one_or_more() {
        let (place, written) = (yaml.place.clone(), list.scope.with(yaml));
        if yaml.is_map() {
            return Err(ConfigFinding::new(&place, item_is_map()));
        }
        let item = written.text(files)?;
        let (name, value): (String, _) = match item.text.split_once('=') {
            Some((name, value)) => (name.into(), item.part(value)),
            None => (
                item.text.as_str().into(),
                passed_on(&item.text, &written, files)?,
            ),
        };
        if name.ends_with(char::is_whitespace) {
            return Err(ConfigFinding::new(&place, blank_in_name()));
        }
        into.insert(name, Assigned { place, value });
    }
    Ok(())
}
