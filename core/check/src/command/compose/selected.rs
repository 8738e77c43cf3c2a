//! Builds the Compose projects that the user selects with `COMPOSE_FILE`, or by the order of the
//! paths on the command line.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::iter::successors;

use krabka_format_config::text::TextFile;
use krabka_format_formatter::internal::filesystem::clean;

use super::project::{CheckedProject, Checker};
use crate::compose::{Layer, Selection, is_default_name, listed_files};
use crate::container::files::split_path;
use crate::discovery::input::Input;
use crate::discovery::keywords::{contains_text, has_node_keywords};

/// A file with one of these keywords configures its nodes itself, instead of adjusting a base file.
const NODE_CONFIGURATION_KEYWORDS: [&str; 6] = [
    "_PROCESS_ROLES",
    "_ZOOKEEPER_CONNECT",
    "server.properties",
    "/mnt/shared/config",
    "env_file",
    "extends",
];

/// Returns the folders above a path, the nearest first.
pub(super) fn ancestors(path: &str) -> impl Iterator<Item = String> {
    successors(Some(clean(split_path(path).0)), |folder| {
        let parent = clean(split_path(folder).0);
        (parent != *folder && split_path(folder).1 != "..").then_some(parent)
    })
}

/// Checks each `COMPOSE_FILE` list that includes one of the inputs. The variable is looked up for
/// each folder from an input up to the command line `paths`.
pub(super) fn by_variable<'a>(
    inputs: &'a [Input],
    paths: &[String],
    checker: &Checker<'_>,
) -> Vec<CheckedProject<'a>> {
    let mut roots: BTreeSet<String> = paths.iter().map(|path| clean(path)).collect();
    let mut folders = BTreeSet::new();
    for input in inputs {
        let (folder, name) = split_path(&input.path);
        if input.is_explicit {
            // An explicit file selects its folder's project only if it is the sole input, and has a
            // default name such as `compose.yaml`.
            if inputs.len() > 1 || !is_default_name(name) {
                continue;
            }
            roots.insert(clean(folder));
        }
        for folder in ancestors(&input.path) {
            let is_root = roots.contains(&folder);
            if !folders.insert(folder) || is_root {
                break;
            }
        }
    }
    let by_path: BTreeMap<String, &Input> = inputs
        .iter()
        .map(|input| (clean(&input.path), input))
        .collect();
    let layer = |path: String| match by_path.get(&path) {
        Some(input) => Layer::new(&input.path, &input.bytes),
        None => Layer { path, bytes: None },
    };
    let check = |folder: String| {
        let listed = listed_files(&folder, roots.contains(&folder), checker.sources)?;
        let position = listed.iter().find_map(|path| by_path.get(path))?.position;
        let layers = listed.into_iter().map(layer).collect();
        Some(checker.check(layers, Selection::Variable { folder }, position))
    };
    folders.into_iter().filter_map(check).collect()
}

/// Merges each explicitly passed overlay into the explicitly passed files before it.
pub(super) fn by_order<'a>(
    files: Vec<CheckedProject<'a>>,
    checker: &Checker<'_>,
) -> Vec<CheckedProject<'a>> {
    let mut projects: Vec<CheckedProject<'a>> = Vec::new();
    for file in files {
        let project = match projects.pop_if(|base| is_explicit_overlay(&file, base)) {
            Some(base) => checker.check(
                [base.layers, file.layers].concat(),
                Selection::Named,
                file.position,
            ),
            None => file,
        };
        projects.push(project);
    }
    projects
}

fn is_explicit_overlay(file: &CheckedProject<'_>, base: &CheckedProject<'_>) -> bool {
    let is_explicit = |project: &CheckedProject<'_>| matches!(project.selection, Selection::Named);
    // A shell glob puts `compose.prod.yaml` before `compose.yaml`, which is not its overlay.
    if !is_explicit(file) || !is_explicit(base) || file.precedes(base) {
        return false;
    }
    let contains = |project: &CheckedProject<'_>, search: fn(&[u8]) -> bool| {
        let mut contents = project.layers.iter().filter_map(|layer| layer.bytes);
        contents.any(|bytes| search(&TextFile::lossy(bytes)))
    };
    if file.folder() != base.folder() {
        return file.outline.lacks_images() && base.outline.contributes_to(&file.outline);
    }
    // A file that only replaces the image is valid alone, but is an overlay if it follows its base.
    let adjusts_node = file.outline.changes_node_of(&base.outline)
        && (base.outline.is_complete() || base.precedes(file))
        && contains(base, has_node_keywords)
        && !contains(file, |text| {
            NODE_CONFIGURATION_KEYWORDS
                .iter()
                .any(|word| contains_text(text, word))
        });
    adjusts_node
        || base.outline.contributes_to(&file.outline)
        || (base.outline.lacks_images() && file.outline.contributes_to(&base.outline))
}
