//! The command `check` as a function, from paths to the verdict.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::filesystem::{Fault, clean};
use zeroize::Zeroizing;

use super::collection::{Collection, PropertiesFile};
use super::{compose, properties};
use crate::cluster::Cluster;
use crate::compose::ComposeOptions;
use crate::discovery::comments::Comments;
use crate::discovery::input::{Input, InputResult};
use crate::discovery::request::{Inputs, Program, Request};
use crate::discovery::unread::alone;
use crate::discovery::walk::{nothing_found, version_unknown};
use crate::properties::dialect::Dialect;
use crate::properties::release::Kafka;
use crate::properties::server_properties::ServerProperties;
use crate::report::result::{Checked, Finding};

/// The answer of [`run`].
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Answer {
    /// The findings and the verdicts.
    pub checked: Checked,
    /// False if all files have flags.
    pub has_configuration: bool,
}

/// Checks files and directories. `kafka` has the rules for a node whose image names no release.
///
/// # Errors
/// The only path of [`Program::KrabkaFormat`] cannot be read. Other such faults are findings.
pub fn run(request: &Request, kafka: &Kafka, inputs: &dyn Inputs) -> Result<Answer, Fault> {
    let (mut files, dialect) = (Collection::of(request, inputs)?, kafka.dialect);
    let outside = &request.outside;
    let options = ComposeOptions {
        dialect,
        outside,
        formatter: Some(inputs),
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
    (files.properties).retain(|file| file.input.is_named || !is_mounted(&file.input));
    let mut parts = check_properties(files.properties, request, dialect, inputs);
    parts.extend(files.parts.into_iter().chain(projects.parts));
    parts.sort_by_key(|part| part.position);
    let mut parts: Vec<Checked> = parts.into_iter().map(|part| part.checked).collect();
    parts.extend(files.manifests.check(dialect, inputs, outside));
    let first_path = request.paths.first().map_or("-", String::as_str);
    if parts.is_empty() {
        let note = ConfigFinding::new(&Place::file(first_path), nothing_found());
        parts.push(alone(&note.without_node()));
        files.has_configuration = true;
    }
    // Only a node whose image names no release gets the rules of `kafka`.
    let uses_dialect = |part: &Checked| part.releases.contains(&dialect.in_words());
    if let Some(version) = kafka
        .unknown_version()
        .filter(|_| parts.iter().any(uses_dialect))
    {
        let gap = ConfigFinding::new(&Place::file(first_path), version_unknown(&version));
        parts.push(alone(&gap));
    }
    let mut checked = Checked::joined(parts);
    checked.gitignored_paths = files.gitignored_paths;
    // A mounted script or a Dockerfile has been checked with its container.
    let unread = files.in_other_languages.into_iter();
    checked.files_in_other_languages = unread
        .filter(|path| !projects.read.contains(path))
        .collect();
    accept(&mut checked, request, files.comments, inputs);
    let needs_a_node = request.is_strict || request.program == Program::KrabkaFormat;
    let is_green = !checked.has_gaps() && !checked.findings.iter().any(Finding::is_defect);
    if (needs_a_node && !checked.has_looked()) || (request.is_strict && !is_green) {
        checked.refuse_success();
    }
    Ok(Answer {
        checked,
        has_configuration: files.has_configuration,
    })
}

fn check_properties(
    mut files: Vec<PropertiesFile>,
    request: &Request,
    dialect: Dialect,
    inputs: &dyn Inputs,
) -> Vec<InputResult> {
    let clusters = if request.is_each_alone {
        (0..files.len()).map(|file| Vec::from([file])).collect()
    } else {
        let inputs: Vec<_> = files.iter().map(|file| &file.input).collect();
        properties::clusters(&inputs)
    };
    let check = |members: Vec<usize>| {
        let (mut cluster, mut position) = (Cluster::default(), usize::MAX);
        for member in members {
            let Some(PropertiesFile { input, unreadable }) = files.get_mut(member) else {
                continue;
            };
            let bytes = mem::take(&mut *input.bytes);
            let read = || ServerProperties::of_file(&input.path, bytes, dialect, inputs);
            match unreadable.take().map_or_else(read, Err) {
                Ok(file) if !input.is_named => cluster.add_discovered_file(&input.path, file),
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

/// Marks the findings that `--ignore` or a comment accepts.
fn accept(
    checked: &mut Checked,
    request: &Request,
    mut comments: BTreeMap<String, Comments>,
    inputs: &dyn Inputs,
) {
    let first_path = request.paths.first().map_or("-", String::as_str);
    checked.accept(&mut |finding: &Finding| {
        let path = finding.file.as_deref().unwrap_or(first_path);
        // A compose file names further files.
        let comments = comments.entry(path.into()).or_insert_with(|| {
            let bytes = Zeroizing::new(inputs.found_file(path).unwrap_or_default());
            Comments::of(path, &bytes)
        });
        let mut selectors = request.ignored.iter().chain(comments.about(finding.line));
        selectors.any(|selector| selector.selects_finding(finding))
    });
}
