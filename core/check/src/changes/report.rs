//! Adds the findings about an edit to the result for the new files.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::comparison::{ClusterChange, Comparison};
use super::edits::not_compared;
use super::version::{Node, Side, Version};
use crate::cluster::Cluster;
use crate::discovery::request::{Inputs, Request};
use crate::report::{Checked, ClusterVerdict, Finding, Unjudged};

declare_rules! {
    fn may_be_unsafe(error: &Diagnostic) {
        name: "changes/may-be-unsafe",
        code: ChangeNeedsStep,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "unless a source that was not read overrides the edit: {error}",
        meaning: "An edit breaks a node as far as the files show, but they do not show all its settings.",
        advice: "Supply the missing variable, file or Secret to both versions, or undo the edit.",
    }
}

/// Compares the nodes of two results. A fault that only the old files have is not reported.
pub(crate) fn add_findings(
    (checked, request): (&mut Checked, &Request),
    (deployed, old_request): (&mut Checked, &Request),
    inputs: &dyn Inputs,
) {
    let (old_unread, new_unread) = (UnreadNodes::of(deployed), UnreadNodes::of(checked));
    let old_is_faulty = deployed
        .findings
        .iter()
        .any(|it| it.counts() && it.is_fatal);
    let (old, new) = Version::of_both(
        &mut Side {
            checked: deployed,
            request: old_request,
        },
        &mut Side { checked, request },
    );
    let mut files = request.paths.iter().chain(&request.compose_files);
    let first_file = new.nodes.first().and_then(|node| node.files.first());
    let fallback = &Place::file(first_file.or(files.next()).map_or("-", String::as_str));
    let comparison = Comparison {
        inputs,
        has_all_new_nodes: new_unread.invalid == 0 && new_unread.unknown <= old_unread.unknown,
        fallback,
    };
    let changes = comparison.run(&old, &new);
    let compared = changes.iter().map(|change| change.old.len()).sum();
    checked.compared_nodes = Some(compared);
    for change in &changes {
        add_cluster_findings(checked, change);
    }
    let has_gap = old_unread.unknown != new_unread.unknown && new_unread.invalid == 0;
    if has_gap || compared < old.nodes.len() {
        let mut gap = Finding::from_diagnostic(&not_compared().at(fallback));
        gap.add_help("Check each version by itself, and supply what its notes ask for.");
        checked.findings.push(gap);
    }
    if old_is_faulty {
        checked
            .not_checked
            .push("the deployed nodes that could never start".into());
    }
    checked.update_verdicts();
}

/// The nodes of a result that cannot be compared.
struct UnreadNodes {
    invalid: usize,
    unknown: usize,
}

impl UnreadNodes {
    fn of(checked: &Checked) -> Self {
        let findings = || checked.findings.iter();
        let unjudged = findings().filter(|it| it.unjudged == Some(Unjudged::Node));
        let unjudged: usize = unjudged.map(|it| it.services.len().max(1)).sum();
        let described = checked
            .deployed
            .clusters
            .iter()
            .flatten()
            .filter(|it| it.is_partial);
        let partial = checked.nodes_in_part.saturating_sub(described.count());
        Self {
            invalid: findings().filter(|it| it.blocks_other_rules).count(),
            unknown: unjudged
                .saturating_add(partial)
                .saturating_add(checked.deployed.undescribed),
        }
    }
}

fn add_cluster_findings(checked: &mut Checked, change: &ClusterChange<'_>) {
    let nodes = || change.old.iter().chain(change.new.iter().copied());
    let is_partial = nodes().any(|node| node.is_partial);
    let has_secrets = nodes().any(|node| node.has_secret_values);
    // The replicas of a workload share their lines, and so their findings.
    let mut merged = Cluster::default();
    for found in &change.findings {
        merged.add_finding(&if is_partial && found.is_fatal() {
            found.restated(may_be_unsafe).at(found.place())
        } else {
            found.clone()
        });
    }
    let mut verdicts = checked.clusters.iter();
    let verdict = verdicts.position(|verdict| change.new.iter().any(|it| is_about(verdict, it)));
    let mut findings: Vec<Finding> = merged.check_alone().findings;
    findings.dedup();
    for mut finding in findings {
        finding.blocks_other_rules = false;
        if has_secrets {
            finding.hide_values();
        }
        if let Some(verdict) = verdict.and_then(|position| checked.clusters.get_mut(position)) {
            verdict.findings.push(checked.findings.len());
        }
        checked.findings.push(finding);
    }
}

fn is_about(verdict: &ClusterVerdict, node: &Node) -> bool {
    let files = node.files.join(" + ");
    let service = verdict.service.as_deref();
    verdict.name == files || verdict.name.starts_with(&files) && service == node.name.as_deref()
}
