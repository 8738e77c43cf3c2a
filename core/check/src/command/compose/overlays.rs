//! Checks an *overlay*, a compose file that is incomplete by itself, together with the *base* files
//! that it may extend.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Detail, Place, declare_rules};
use krabka_format_formatter::internal::shown::Shown;

use super::project::{CheckedProject, Checker, add_finding};
use crate::compose::{Layer, Selection};
use crate::discovery::unsupported::single_finding_result;
use crate::report::finding::Finding;

declare_rules! {
    fn base_ambiguous(arguments: Detail<'_>) {
        name: "compose/base-ambiguous",
        code: NotChecked,
        check: Note,
        message: "not checked: Compose does not accept this file alone, and it has several \
                  possible base files.",
        help: "Run check with {arguments}.",
    }
}

/// The maximum number of bases that are tried and listed for one overlay.
const MAX_BASES: usize = 8;

/// Returns the best bases for `overlay`: those that supply everything it lacks, or else all missing
/// images, or else the image of a node.
pub(super) fn possible_bases<'p, 'a>(
    overlay: &CheckedProject<'a>,
    candidates: &[&'p CheckedProject<'a>],
) -> Vec<&'p CheckedProject<'a>> {
    let overlay_outline = &overlay.outline;
    let mut complete = Vec::new();
    let mut with_images = Vec::new();
    let mut partial = Vec::new();
    for &base in candidates {
        let base_outline = &base.outline;
        // An incomplete file counts as a base only if the file names put it first.
        if !base_outline.contributes_to(overlay_outline)
            || !(base_outline.is_complete() || base.precedes(overlay))
        {
            continue;
        }
        if base_outline.completes(overlay_outline) && overlay_outline.completes(base_outline) {
            complete.push(base);
        } else if overlay_outline.lacks_images() && base_outline.supplies_images_of(overlay_outline)
        {
            with_images.push(base);
        } else if overlay_outline.lacks_images() && overlay_outline.changes_node_of(base_outline) {
            partial.push(base);
        }
    }
    let mut ranked = [complete, with_images, partial].into_iter();
    ranked.find(|bases| !bases.is_empty()).unwrap_or_default()
}

/// Checks an overlay with its bases. Returns `None` if the overlay changes nothing for any node.
pub(super) fn check<'a>(
    overlay: &CheckedProject<'a>,
    bases: &[&CheckedProject<'a>],
    checker: &Checker<'_>,
) -> Option<CheckedProject<'a>> {
    let mut is_relevant = matches!(overlay.selection, Selection::Named)
        || bases
            .iter()
            .any(|base| overlay.outline.changes_node_of(&base.outline));
    let mut combinations = Vec::new();
    for base in bases.iter().take(MAX_BASES) {
        let mut combined = combine(base, overlay, checker);
        is_relevant |= overlay.outline.changes_node_of(&combined.outline);
        let base_findings: BTreeSet<_> =
            base.checked.findings.iter().map(FindingKey::new).collect();
        for finding in &mut combined.checked.findings {
            if base_findings.contains(&FindingKey::new(finding)) {
                continue;
            }
            is_relevant = true;
            // The line is valid without the overlay, so the message must name the overlay.
            if finding.counts() && finding.file.as_deref() != Some(overlay.path()) {
                finding.message = format!("{} (With {}.)", finding.message, Shown(overlay.path()));
            }
        }
        combinations.push(combined);
    }
    if !is_relevant || !combinations.iter().any(CheckedProject::is_reported) {
        return None;
    }
    if bases.len() == 1 {
        return combinations.pop();
    }
    report_ambiguous_base(overlay, combinations, bases.len() <= MAX_BASES)
}

/// Checks a file alone, with notes for its undefined names. The file may extend a project in a
/// parent directory, or be a separate project, in which case a merge would invent conflicts.
pub(super) fn check_without_base<'a>(
    overlay: &CheckedProject<'a>,
    checker: &Checker<'_>,
) -> CheckedProject<'a> {
    let mut lenient = *checker;
    lenient.options.may_be_overlay = true;
    lenient.check(
        overlay.layers.clone(),
        overlay.selection.clone(),
        overlay.position,
    )
}

fn combine<'a>(
    base: &CheckedProject<'a>,
    overlay: &CheckedProject<'a>,
    checker: &Checker<'_>,
) -> CheckedProject<'a> {
    // A main file may leave its images to the files that follow it.
    let is_reversed = overlay.precedes(base) && overlay.folder() == base.folder();
    let order = if is_reversed {
        [overlay, base]
    } else {
        [base, overlay]
    };
    let layers = order.into_iter().flat_map(|project| project.layers.clone());
    checker.check(
        layers.collect(),
        overlay.selection.clone(),
        overlay.position,
    )
}

/// Reports that the base is ambiguous, together with the overlay's errors that occur with every
/// base.
fn report_ambiguous_base<'a>(
    overlay: &CheckedProject<'a>,
    mut combinations: Vec<CheckedProject<'a>>,
    has_tried_all: bool,
) -> Option<CheckedProject<'a>> {
    let choices: Vec<String> = combinations
        .iter()
        .map(|combination| file_flags(&combination.layers))
        .collect();
    let problem = base_ambiguous(&choices.join(" or "));
    let mut checked = single_finding_result(&problem.at(&Place::file(overlay.path())));
    let mut project = combinations.pop()?;
    let mut errors = project.checked.findings;
    errors.retain(|finding| {
        has_tried_all && finding.counts() && finding.file.as_deref() == Some(overlay.path())
    });
    for other in combinations {
        let keys: BTreeSet<_> = other.checked.findings.iter().map(FindingKey::new).collect();
        errors.retain(|finding| keys.contains(&FindingKey::new(finding)));
        project.read.extend(other.read);
    }
    for error in errors {
        add_finding(&mut checked, error);
    }
    project.checked = checked;
    project.layers.clone_from(&overlay.layers);
    Some(project)
}

fn file_flags(layers: &[Layer<'_>]) -> String {
    let words = layers.iter().flat_map(|layer| ["-f", &layer.path]);
    // Only a zero byte cannot be quoted, and no path has one.
    shlex::try_join(words).unwrap_or_default()
}

/// Identifies a finding across combinations.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct FindingKey {
    file: Option<String>,
    line: usize,
    rule: Option<String>,
}

impl FindingKey {
    fn new(finding: &Finding) -> Self {
        Self {
            file: finding.file.clone(),
            line: finding.line,
            rule: finding.rule.clone(),
        }
    }
}
