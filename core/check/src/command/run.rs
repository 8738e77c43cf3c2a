//! The entry point of `check`: collects the files, checks each kind, and merges the results.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use krabka_format_config::finding::{ConfigFinding, Place};
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::filesystem::clean;
use zeroize::Zeroizing;

use super::collection::{Collection, PropertiesFile};
use super::{compose, properties, scripts};
use crate::cluster::Cluster;
use crate::compose::ComposeOptions;
use crate::discovery::comments::IgnoreComments;
use crate::discovery::git::TrackedInputs;
use crate::discovery::input::{Input, InputResult};
use crate::discovery::request::{Inputs, Program, Request};
use crate::discovery::unsupported::single_finding_result;
use crate::discovery::walk::{no_configuration, nothing_found, version_unknown};
use crate::properties::dialect::Dialect;
use crate::properties::release::Kafka;
use crate::properties::server_properties::ServerProperties;
use crate::report::result::{Checked, Finding};

/// The result of [`run`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    /// The findings and the verdicts.
    pub checked: Checked,
    /// False if all inputs are files of command lines.
    pub has_configuration: bool,
}

/// Checks files and directories. `kafka` is the version to assume unless a node's image names one.
///
/// # Errors
/// The only path of [`Program::KrabkaFormat`] cannot be read. Other I/O errors become findings.
pub fn run(request: &Request, kafka: &Kafka, inputs: &dyn Inputs) -> Result<Answer, Fault> {
    if request.is_tracked_only {
        check_inputs(request, kafka, &TrackedInputs::new(request, inputs))
    } else {
        check_inputs(request, kafka, inputs)
    }
}

fn check_inputs(request: &Request, kafka: &Kafka, inputs: &dyn Inputs) -> Result<Answer, Fault> {
    let mut files = Collection::read(request, inputs)?;
    let dialect = kafka.dialect;
    let outside = &request.outside;
    let options = ComposeOptions {
        dialect,
        outside,
        formatter: Some(inputs),
        may_be_overlay: false,
        needs_outline: files
            .compose
            .len()
            .saturating_add(request.compose_files.len())
            > 1,
    };
    let projects = compose::check(&files.compose, request, options, inputs);
    files.has_configuration |= !request.compose_files.is_empty();
    // A mounted file has been checked with the variables of its container.
    let is_mounted = |input: &Input| projects.read.contains(&clean(&input.path));
    files
        .properties
        .retain(|file| file.input.is_explicit || !is_mounted(&file.input));
    let sources = &files.in_other_languages;
    let mut results = check_properties(files.properties, sources, request, dialect, inputs);
    results.extend(files.results.into_iter().chain(projects.results));
    results.sort_by_key(|result| result.position);
    let mut results: Vec<Checked> = results.into_iter().map(|result| result.checked).collect();
    results.extend(files.manifests.check(dialect, inputs, outside));
    let first_path = request.paths.first().map_or("-", String::as_str);
    if results.is_empty() {
        let skipped = if request.is_tracked_only {
            "are untracked or match --exclude"
        } else {
            "match .gitignore or --exclude"
        };
        let note = ConfigFinding::new(&Place::file(first_path), nothing_found(&skipped));
        results.push(single_finding_result(&note.without_node()));
        files.has_configuration = true;
    }
    // An unknown version matters only if some node fell back to it.
    let uses_dialect = |result: &&mut Checked| result.releases.contains(&dialect.display_name());
    if let Some(version) = kafka.unknown_version() {
        let note = ConfigFinding::new(&Place::file(first_path), version_unknown(&version));
        for result in results.iter_mut().filter(uses_dialect) {
            result.add_to_each_cluster(Finding::from_config_finding(&note));
        }
    }
    let mut checked = Checked::joined(results);
    checked.gitignored_paths = files.gitignored_paths;
    // A mounted script or a Dockerfile has been checked with its container.
    let unread = files.in_other_languages.into_iter();
    checked.files_in_other_languages = unread
        .filter(|path| !projects.read.contains(path))
        .collect();
    apply_ignores(&mut checked, request, files.comments, inputs);
    let needs_a_node = request.is_strict || request.program == Program::KrabkaFormat;
    let passes_strict = !checked.has_gaps() && !checked.findings.iter().any(Finding::is_defect);
    if has_wrong_directory(&checked)
        || (needs_a_node && !checked.has_looked())
        || (request.is_strict && !passes_strict)
    {
        checked.refuse_success();
    }
    Ok(Answer {
        checked,
        has_configuration: files.has_configuration,
    })
}

/// Returns whether a directory has nothing that could be a configuration. That is a mistyped path or
/// a missing mount, which no script may take for success.
fn has_wrong_directory(checked: &Checked) -> bool {
    let rule = no_configuration().rule().map(|rule| rule.name);
    let mut findings = checked.findings.iter();
    findings.any(|finding| !finding.ignored && finding.rule.as_deref() == rule)
}

/// `sources` are the files in other languages, which may edit the files.
fn check_properties(
    mut files: Vec<PropertiesFile>,
    sources: &BTreeSet<String>,
    request: &Request,
    dialect: Dialect,
    inputs: &dyn Inputs,
) -> Vec<InputResult> {
    let all: Vec<&Input> = files.iter().map(|file| &file.input).collect();
    let mut edits = scripts::find_edits(sources, &all, inputs);
    let clusters = if request.is_each_alone {
        (0..files.len()).map(|file| Vec::from([file])).collect()
    } else {
        properties::group_into_clusters(&all)
    };
    let check = |members: Vec<usize>| {
        let mut cluster = Cluster::default();
        let mut position = usize::MAX;
        for member in members {
            let Some(PropertiesFile { input, unreadable }) = files.get_mut(member) else {
                continue;
            };
            let bytes = mem::take(&mut *input.bytes);
            let read = || ServerProperties::of_file(&input.path, bytes, dialect, inputs);
            match unreadable.take().map_or_else(read, Err) {
                Ok(file) if !input.is_explicit => {
                    cluster.add_discovered_file(&input.path, file, edits.remove(&input.path));
                }
                file => cluster.add_file(&input.path, file),
            }
            position = position.min(input.position);
        }
        let checked = if request.is_each_alone {
            cluster.check_alone()
        } else {
            cluster.check_with(&request.outside)
        };
        InputResult { position, checked }
    };
    clusters.into_iter().map(check).collect()
}

/// Marks the findings that `--ignore` or an ignore comment selects.
fn apply_ignores(
    checked: &mut Checked,
    request: &Request,
    mut comments: BTreeMap<String, IgnoreComments>,
    inputs: &dyn Inputs,
) {
    let first_path = request.paths.first().map_or("-", String::as_str);
    checked.ignore_matching(&mut |finding: &Finding| {
        let path = finding.file.as_deref().unwrap_or(first_path);
        // The finding may be in a file that only a compose file refers to, so read comments on
        // demand.
        let comments = comments.entry(path.into()).or_insert_with(|| {
            let bytes = Zeroizing::new(inputs.found_file(path).unwrap_or_default());
            IgnoreComments::parse(path, &bytes)
        });
        let mut selectors = request
            .ignored
            .iter()
            .chain(comments.for_line(finding.line));
        selectors.any(|selector| selector.selects(finding.code, finding.rule.as_deref()))
    });
}
