//! The entry point of `check`: collects the files, checks each kind, and merges the results.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use krabka_format_config::properties::dialect::Dialect;
use krabka_format_config::properties::release::Kafka;
use krabka_format_config::properties::server_properties::ServerProperties;
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::filesystem::FsError;
use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::filesystem::clean;
use zeroize::Zeroizing;

use crate::changes;
use crate::cluster::Cluster;
use crate::command::collection::{Collection, PropertiesFile};
use crate::command::versions::FileCluster;
use crate::command::{compose, properties, scripts};
use crate::compose::ComposeOptions;
use crate::container::files::split_path;
use crate::deployed::{DeployedNode, DeployedNodes};
use crate::discovery::comments::IgnoreComments;
use crate::discovery::git::{TrackedInputs, WorkTrees};
use crate::discovery::input::{Input, InputResult};
use crate::discovery::request::{Inputs, Program, Request};
use crate::discovery::unsupported::single_finding_result;
use crate::discovery::walk::{index_not_read, no_configuration, nothing_found, version_unknown};
use crate::registry::unprinted_advice;
use crate::report::finding::{Finding, Unjudged};
use crate::report::result::Checked;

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
/// The only path of [`Program::KrabkaFormat`], or the deployed version, cannot be read. Other I/O errors
/// become findings.
pub fn run(request: &Request, kafka: &Kafka, inputs: &dyn Inputs) -> Result<Answer, FsError> {
    let Some(deployed) = &request.against else {
        return Ok(check_version(request, kafka, inputs)?.finish(request, inputs));
    };
    let old_request = &request.for_deployed(deployed, inputs);
    let request = &request.excluding(deployed);
    let mut new = check_version(request, kafka, inputs)?;
    let mut old = check_version(old_request, kafka, inputs)?.finish(old_request, inputs);
    let checked = &mut new.answer.checked;
    changes::add_findings((checked, request), (&mut old.checked, old_request), inputs);
    Ok(new.finish(request, inputs))
}

/// The result for one version of the files, before `--ignore` and `--strict` apply.
struct OpenResult {
    answer: Answer,
    comments: BTreeMap<String, IgnoreComments>,
    has_named_file: bool,
}

impl OpenResult {
    fn finish(mut self, request: &Request, inputs: &dyn Inputs) -> Answer {
        let checked = &mut self.answer.checked;
        apply_ignores(checked, request, self.comments, inputs);
        add_cures(checked);
        if is_refused(checked, request, self.has_named_file) {
            checked.refuse_success();
        }
        self.answer
    }
}

fn check_version(
    request: &Request,
    kafka: &Kafka,
    inputs: &dyn Inputs,
) -> Result<OpenResult, FsError> {
    let trees = &WorkTrees::new(inputs);
    let result = if request.is_tracked_only {
        let tracked = &TrackedInputs::new(request, inputs, trees);
        check_inputs(request, kafka, tracked, trees)
    } else {
        check_inputs(request, kafka, inputs, trees)
    };
    result.map_err(|fault| fault.at(request.paths.first().map_or("-", String::as_str)))
}

fn check_inputs(
    request: &Request,
    kafka: &Kafka,
    inputs: &dyn Inputs,
    trees: &WorkTrees<'_>,
) -> Result<OpenResult, Fault> {
    let mut files = Collection::read(request, inputs, trees)?;
    let dialect = kafka.dialect;
    let outside = &request.outside;
    let options = ComposeOptions {
        dialect,
        outside,
        formatter: inputs,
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
    let configs: Vec<String> = files
        .properties
        .iter()
        .map(|file| file.input.path.clone())
        .collect();
    let mut results = check_properties(
        files.properties,
        &projects.mounts_of_unchecked,
        request,
        dialect,
        inputs,
    );
    results.extend(files.results.into_iter().chain(projects.results));
    for script in files.scripts.iter().filter(|script| !is_mounted(script)) {
        if let Some(result) = scripts::check(script, &configs, dialect.is_known, inputs) {
            files.in_other_languages.remove(&clean(&script.path));
            results.push(result);
        }
    }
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
        let note = nothing_found(&skipped).at(&Place::file(first_path));
        results.push(single_finding_result(&note.without_node()));
        files.has_configuration = true;
    }
    note_unknown_version(&mut results, kafka, first_path);
    results.extend(check_index(request, trees));
    let mut checked = Checked::joined(results);
    checked.gitignored_paths = files.gitignored_paths;
    // A mounted script or a Dockerfile has been checked with its container.
    let unread = files.in_other_languages.into_iter();
    checked.files_in_other_languages = unread
        .filter(|path| !projects.read.contains(path))
        .collect();
    Ok(OpenResult {
        answer: Answer {
            checked,
            has_configuration: files.has_configuration || request.against.is_some(),
        },
        comments: files.comments,
        has_named_file: files.has_named_file,
    })
}

/// An unknown version matters only if some node fell back to it.
fn note_unknown_version(results: &mut [Checked], kafka: &Kafka, first_path: &str) {
    let uses_dialect =
        |result: &&mut Checked| result.releases.contains(&kafka.dialect.display_name());
    if let Some(version) = kafka.unknown_version() {
        let note = version_unknown(&version).at(&Place::file(first_path));
        for result in results.iter_mut().filter(uses_dialect) {
            result.add_to_each_cluster(Finding::from_diagnostic(&note));
        }
    }
}

/// Returns the note that `--tracked` could not be applied to some path.
fn check_index(request: &Request, trees: &WorkTrees<'_>) -> Option<Checked> {
    let paths = request.paths.iter().chain(&request.compose_files);
    let mut paths = paths.filter(|path| request.is_tracked_only && *path != "-");
    let path = paths.find(|path| trees.containing(path).is_none())?;
    let mut note = Finding::from_diagnostic(&index_not_read().at(&Place::file(&**path)));
    note.unjudged = Some(Unjudged::TrackedFiles);
    Some(Checked::with(0, Vec::from([note])))
}

/// A note that fails the check must say what to do, even if its rule leaves that to `explain`.
fn add_cures(checked: &mut Checked) {
    for finding in checked
        .findings
        .iter_mut()
        .filter(|finding| finding.prevents_verdict())
    {
        if let Some(advice) = finding.rule.as_deref().and_then(unprinted_advice) {
            finding.add_help(&advice);
        }
    }
}

/// Returns whether the check fails for another reason than an error, or a node without a verdict.
fn is_refused(checked: &Checked, request: &Request, has_named_file: bool) -> bool {
    if has_wrong_directory(checked) {
        return true;
    }
    if request.is_strict {
        let fails = |finding: &Finding| finding.is_gap() || finding.is_defect();
        return !checked.has_looked() || checked.findings.iter().any(fails);
    }
    // A commit hook searches a repository, or passes any changed file with `--each`.
    let may_lack_node = request.program == Program::KafkaStorage
        && request.compose_files.is_empty()
        && (!has_named_file || request.is_each_alone);
    let accepts_node = |finding: &Finding| {
        finding.ignored && (finding.blocks_other_rules || finding.unjudged == Some(Unjudged::Node))
    };
    !checked.has_looked() && !may_lack_node && !checked.findings.iter().any(accepts_node)
}

/// Returns whether a directory has nothing that could be a configuration. That is a mistyped path or
/// a missing mount, which no script may take for success.
fn has_wrong_directory(checked: &Checked) -> bool {
    let rule = no_configuration().rule_name();
    let mut findings = checked.findings.iter();
    findings.any(|finding| !finding.ignored && finding.rule.as_deref() == rule)
}

/// A container may add keys to the files in `mounted`.
fn check_properties(
    mut files: Vec<PropertiesFile>,
    mounted: &BTreeSet<String>,
    request: &Request,
    dialect: Dialect,
    inputs: &dyn Inputs,
) -> Vec<InputResult> {
    let all: Vec<&Input> = files.iter().map(|file| &file.input).collect();
    let clusters = if request.is_each_alone {
        let alone = |file| FileCluster {
            files: Vec::from([file]),
            may_be_whole: false,
        };
        (0..files.len()).map(alone).collect()
    } else {
        properties::group_into_clusters(&all)
    };
    let check = |members: FileCluster| {
        let mut cluster = Cluster::default();
        let mut position = usize::MAX;
        let mut discovered = BTreeSet::new();
        for member in members.files {
            let Some(PropertiesFile { input, unreadable }) = files.get_mut(member) else {
                continue;
            };
            let bytes = mem::take(&mut *input.bytes);
            let read = || ServerProperties::of_file(&input.path, bytes, dialect, inputs);
            let mut file = unreadable.take().map_or_else(read, Err);
            let is_mounted = |path: &&str| mounted.contains(&clean(path));
            if let Ok(file) = &mut file {
                let paths = [&*input.path, split_path(&input.path).0];
                file.is_complete = input.is_explicit || !paths.iter().any(is_mounted);
            }
            cluster.add_file(&input.path, file);
            discovered.extend((!input.is_explicit).then(|| input.path.clone()));
            position = position.min(input.position);
        }
        let nodes = cluster
            .nodes()
            .iter()
            .filter(|_| inputs.compares_versions());
        let deployed = nodes.map(|node| DeployedNode::of_config(node.config.clone(), dialect));
        let deployed = DeployedNodes::of_cluster(deployed.collect());
        let mut checked = if request.is_each_alone {
            cluster.check_alone()
        } else {
            cluster.check_with(&request.outside, members.may_be_whole)
        };
        offer_to_accept(&mut checked, &discovered);
        checked.deployed = deployed;
        InputResult { position, checked }
    };
    clusters.into_iter().map(check).collect()
}

/// A search also finds files that Kafka never reads as they are, and no script is analysed to tell.
fn offer_to_accept(checked: &mut Checked, discovered: &BTreeSet<String>) {
    for error in checked
        .findings
        .iter_mut()
        .filter(|finding| finding.counts())
    {
        if error
            .file
            .as_ref()
            .is_some_and(|file| discovered.contains(file))
        {
            error.add_help(&format!(
                "If a script corrects this file before the start, skip it with --exclude, or put \
                 \"# krabka-format: ignore {}\" above this line.",
                error.selector()
            ));
        }
    }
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
        selectors.any(|selector| selector.selects(finding))
    });
}
