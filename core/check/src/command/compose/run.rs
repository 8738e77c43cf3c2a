//! Checks each compose file of a run, alone or as a part of a project.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::filesystem::clean;
use zeroize::Zeroizing;

use super::project::{CheckedProject, Checker};
use super::{overlays, selected};
use crate::compose::{ComposeOptions, Layer, Selection};
use crate::discovery::input::{Input, InputResult};
use crate::discovery::request::{Inputs, Request};
use crate::discovery::unsupported::single_finding_result;
use crate::report::Finding;

/// The results of all projects.
#[derive(Default)]
pub(crate) struct Projects {
    pub(crate) results: Vec<InputResult>,
    /// The files that a project with nodes has read, such as a mounted `server.properties`.
    pub(crate) read: BTreeSet<String>,
    /// The files and directories that are mounted into a node that could not be checked.
    pub(crate) mounts_of_unchecked: BTreeSet<String>,
}

impl Projects {
    fn add(&mut self, project: &CheckedProject<'_>) {
        self.results.push(project.result());
        self.mounts_of_unchecked
            .extend(project.mounts_of_unchecked.iter().cloned());
        if !project.checked.is_without_node() {
            self.read.extend(project.read.iter().cloned());
        }
    }
}

/// Checks the projects that `COMPOSE_FILE`, `-f` or the order of the paths select. Each remaining
/// file is checked alone, or with its base if it is an overlay.
pub(crate) fn check(
    files: &[Input],
    request: &Request,
    options: ComposeOptions<'_>,
    inputs: &dyn Inputs,
) -> Projects {
    let checker = Checker {
        options,
        sources: inputs,
    };
    let mut output = Projects::default();
    let contents = read_all(&request.compose_files, inputs).unwrap_or_else(|unreadable| {
        output.results.push(InputResult {
            position: 0,
            checked: single_finding_result(&unreadable),
        });
        Vec::new()
    });
    let mut projects = selected::by_variable(files, &request.paths, &checker);
    if !contents.is_empty() {
        let layers = request.compose_files.iter().zip(&contents);
        let layers = layers.map(|(path, bytes)| Layer::new(path, bytes));
        projects.push(checker.check(layers.collect(), Selection::Flags, 0));
    }
    let layers = projects.iter().flat_map(|project| &project.layers);
    let selected_paths: BTreeSet<String> = layers.map(|layer| clean(&layer.path)).collect();
    let check_alone = |file| check_alone(file, &checker);
    let others = files
        .iter()
        .filter(|file| !selected_paths.contains(&clean(&file.path)));
    projects.extend(selected::by_order(
        others.map(check_alone).collect(),
        &checker,
    ));
    add_with_bases(&top_level(&projects), &checker, &mut output);
    output
}

fn read_all(paths: &[String], inputs: &dyn Inputs) -> Result<Vec<Zeroizing<Vec<u8>>>, Diagnostic> {
    let read = |path: &String| {
        let unreadable =
            |fault: Fault| Diagnostic::unreadable(path, fault.code(), &fault.at(path).to_string());
        inputs
            .named_file(path)
            .map(Zeroizing::new)
            .map_err(unreadable)
    };
    paths.iter().map(read).collect()
}

fn check_alone<'a>(file: &'a Input, checker: &Checker<'_>) -> CheckedProject<'a> {
    let selection = if file.is_explicit {
        Selection::Named
    } else {
        Selection::Discovered
    };
    checker.check(
        Vec::from([Layer::new(&file.path, &file.bytes)]),
        selection,
        file.position,
    )
}

/// Leaves out the files that Compose reads as a part of another project: an override file, an
/// included file, and a file whose nodes are all templates for `extends`.
fn top_level<'p, 'a>(projects: &'p [CheckedProject<'a>]) -> Vec<&'p CheckedProject<'a>> {
    let mut readers = BTreeMap::<&str, Vec<&CheckedProject<'_>>>::new();
    for project in projects
        .iter()
        .filter(|project| !project.checked.is_without_node())
    {
        for path in &project.read {
            readers.entry(path).or_default().push(project);
        }
    }
    let is_part_of_other = |project: &CheckedProject<'_>| {
        let outline = &project.outline;
        // If two files read each other, both stay at the top level.
        let readers = readers.get(&*clean(project.path())).into_iter().flatten();
        let readers = readers.filter(|reader| !project.read.contains(&clean(reader.path())));
        // An invalid reader has an empty outline. Assume that it merges the file, unless the file
        // has a default name such as `compose.yaml`.
        let is_merged = readers.clone().any(|reader| {
            outline.files.is_subset(&reader.outline.files)
                || (reader.outline.files.is_empty() && !project.has_default_name())
        });
        let is_extended = |node| {
            readers
                .clone()
                .any(|reader| reader.outline.extended.contains(node))
        };
        let is_template = readers.clone().next().is_some()
            && !project.has_default_name()
            && outline.nodes.values().all(is_extended);
        !project.selection.is_exact() && (is_merged || is_template)
    };
    projects
        .iter()
        .filter(|project| !is_part_of_other(project))
        .collect()
}

/// Adds the result of each project, with a base if Compose does not accept the project alone.
fn add_with_bases(projects: &[&CheckedProject<'_>], checker: &Checker<'_>, output: &mut Projects) {
    let mut by_folder = BTreeMap::<String, Vec<&CheckedProject<'_>>>::new();
    for project in projects {
        by_folder.entry(project.folder()).or_default().push(project);
    }
    let mut standalone = Vec::new();
    let mut completed = BTreeSet::new();
    for project in projects {
        let folders = selected::ancestors(project.path()).take(folders_to_search(project));
        let bases = folders
            .filter_map(|folder| by_folder.get(&folder))
            .map(|candidates| overlays::possible_bases(project, candidates))
            .find(|bases| !bases.is_empty())
            .or_else(|| bases_of_node_overlay(project, &by_folder));
        let Some(bases) = bases else {
            standalone.push(project);
            continue;
        };
        if let Some(combined) = overlays::check(project, &bases, checker) {
            if let [base] = *bases
                && base.outline.lacks_images()
                && combined.outline.is_complete()
            {
                completed.insert(base.path());
            }
            output.add(&combined);
        }
    }
    for project in standalone {
        if !project.is_reported() || completed.contains(project.path()) {
            continue;
        }
        let parents = selected::ancestors(project.path()).skip(1);
        let mut above = parents
            .filter_map(|folder| by_folder.get(&folder))
            .flatten();
        let lacks_names = !project.selection.is_exact() && !project.outline.is_complete();
        if lacks_names && above.any(|base| base.outline.completes(&project.outline)) {
            output.add(&overlays::check_without_base(project, checker));
        } else {
            output.add(project);
        }
    }
}

/// Returns the bases of a file that Compose accepts alone, but whose nodes have no roles. It only changes
/// the nodes of a file beside or above it, such as their image.
fn bases_of_node_overlay<'p, 'a>(
    project: &CheckedProject<'a>,
    by_folder: &BTreeMap<String, Vec<&'p CheckedProject<'a>>>,
) -> Option<Vec<&'p CheckedProject<'a>>> {
    let has_error = project.checked.findings.iter().any(Finding::counts);
    if project.selection.is_exact() || !has_error || project.defines_mode() {
        return None;
    }
    let is_base = |base: &&&CheckedProject<'_>| {
        base.defines_mode()
            && base.outline.is_complete()
            && project.outline.changes_node_of(&base.outline)
    };
    // Compose runs a file with a default name without the files beside it.
    let folders = selected::ancestors(project.path()).skip(project.has_default_name().into());
    folders
        .filter_map(|folder| by_folder.get(&folder))
        .map(|candidates| {
            candidates
                .iter()
                .filter(is_base)
                .copied()
                .collect::<Vec<_>>()
        })
        .find(|bases| !bases.is_empty())
}

/// Returns how many folders to search for a base file, starting with the project's own and going
/// up.
fn folders_to_search(project: &CheckedProject<'_>) -> usize {
    if project.selection.is_exact() || project.outline.is_complete() {
        0
    } else if project.outline.lacks_images() {
        usize::MAX
    } else {
        // Compose runs a file with a default name alone, so its undefined references are errors
        // regardless of the files beside it.
        usize::from(!project.has_default_name())
    }
}
