//! Accumulates findings and builds the final [`Checked`]: it sorts them by file and line, merges
//! those that several services share, and assigns them to clusters.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::cluster::node::ClusterNode;
use krabka_format_config::properties::node::NodeConfig;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::shown::joined;

use crate::report::finding::Finding;
use crate::report::result::Checked;
use crate::report::verdict::ClusterVerdict;

/// The maximum number of service names before a message. The rest become "and N more".
const MAX_LISTED_SERVICES: usize = 3;

/// The findings and node counts so far.
#[derive(Debug, Clone, Default)]
pub(super) struct ClusterReport {
    /// The number of nodes that all rules were applied to.
    pub(super) nodes: usize,
    /// The number of nodes that were checked only partly, because some keys are unknown.
    pub(super) nodes_in_part: usize,
    pub(super) not_checked: BTreeSet<String>,
    pub(super) releases: BTreeSet<String>,
    /// The sort position of each file.
    file_positions: BTreeMap<String, usize>,
    rows: Vec<Row>,
    /// Indexes into `rows`. Services that have the same finding in the same line share one row.
    row_by_key: BTreeMap<FindingKey, usize>,
    /// The services and pods whose node was checked, fully or partly.
    checked_services: BTreeSet<Arc<str>>,
    /// The files of the fully checked nodes.
    checked_files: BTreeSet<Arc<str>>,
    groups: Vec<ComparedNodes>,
}

/// Nodes that were compared with each other.
#[derive(Debug, Clone)]
struct ComparedNodes {
    /// The file of the first node.
    file: String,
    first_service: String,
    services: BTreeSet<Arc<str>>,
    nodes: usize,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct FindingKey {
    file: usize,
    line: usize,
    message: String,
}

/// A finding, with the sort position of its file and the services that it applies to.
#[derive(Debug, Clone)]
struct Row {
    file: usize,
    finding: Finding,
    services: Vec<Arc<str>>,
}

impl ClusterReport {
    /// Returns the sort position of a file. A new file goes last.
    pub(super) fn register_file(&mut self, path: &str) -> usize {
        let next = self.file_positions.len();
        *self.file_positions.entry(path.into()).or_insert(next)
    }

    pub(super) fn add(&mut self, found: &Diagnostic) {
        let finding = Finding::from_diagnostic(found);
        let file = self.register_file(finding.file.as_deref().unwrap_or_default());
        let service = found
            .place()
            .in_file()
            .and_then(|line| Some(line.service.as_ref()?.text.clone()));
        if let Some(service) = &service {
            let key = FindingKey {
                file,
                line: finding.line,
                message: finding.message.clone(),
            };
            let row = *self.row_by_key.entry(key).or_insert(self.rows.len());
            if let Some(row) = self.rows.get_mut(row) {
                return row.services.push(Arc::clone(service));
            }
        }
        self.rows.push(Row {
            file,
            finding,
            services: Vec::from_iter(service),
        });
    }

    pub(super) fn add_new(&mut self, findings: &[Diagnostic]) {
        if findings.is_empty() {
            return;
        }
        let key = |finding: &Finding| (finding.file.clone(), finding.line, finding.code);
        let reported: BTreeSet<_> = self.rows.iter().map(|row| key(&row.finding)).collect();
        for finding in findings {
            if !reported.contains(&key(&Finding::from_diagnostic(finding))) {
                self.add(finding);
            }
        }
    }

    /// Records that a node was checked. `node` is `None` if it was checked only partly.
    pub(super) fn record_checked_node(
        &mut self,
        service: Option<&Arc<str>>,
        node: Option<&NodeConfig>,
    ) {
        self.checked_services.extend(service.cloned());
        let line = node.and_then(|node| node.places.whole.in_file());
        self.checked_files
            .extend(line.map(|line| Arc::clone(&line.path)));
    }

    pub(super) fn add_group(&mut self, nodes: &[ClusterNode]) {
        let Some(first) = nodes.first() else {
            return;
        };
        let line = first.config.places.whole.in_file();
        self.groups.push(ComparedNodes {
            file: line.map_or("", |line| &line.path).into(),
            first_service: first.name().into(),
            services: nodes
                .iter()
                .filter_map(|node| node.service.clone())
                .collect(),
            nodes: nodes.len(),
        });
    }

    /// Drops the note that a field is not checked, if another finding says that Compose refuses it.
    fn drop_notes_on_refused_keys(&mut self) {
        let place = |row: &Row| (row.file, row.finding.line, row.finding.key.clone());
        let has_rule = |row: &Row, name| row.finding.rule.as_deref() == Some(name);
        let refused = self
            .rows
            .iter()
            .filter(|row| has_rule(row, "compose/key-unknown"));
        let refused: BTreeSet<_> = refused.map(place).collect();
        self.rows.retain(|row| {
            !has_rule(row, "container/field-not-judged") || !refused.contains(&place(row))
        });
    }

    /// Drops a note on one node's addresses, if its file has copied the id or the address of another
    /// node. That error is the cause.
    fn drop_notes_on_copied_settings(&mut self) {
        for (cause, rule) in [
            (Code::NodeIdRepeated, "node/address-of-other-voter"),
            (
                Code::AddressAdvertisedTwice,
                "listeners/advertised-port-not-bound",
            ),
        ] {
            let causes = self.rows.iter().filter(|row| row.finding.code == cause);
            let files: BTreeSet<usize> = causes.map(|row| row.file).collect();
            self.rows.retain(|row| {
                row.finding.rule.as_deref() != Some(rule) || !files.contains(&row.file)
            });
        }
    }

    /// Keeps one finding for each fault of a node's authorizer: the one that says most.
    fn drop_repeated_authorizer_findings(&mut self) {
        const CAUSES: [&str; 3] = [
            "values/misspelled-guard",
            "images/authorizer-not-read",
            "reading/hidden-key",
        ];
        let has_rule = |row: &Row, names: &[&str]| {
            row.finding
                .rule
                .as_deref()
                .is_some_and(|name| names.contains(&name))
        };
        for (causes, effect) in [
            (&CAUSES[..], "cluster/authorizer-missing"),
            (&["cluster/voters-not-authorized"], "security/no-super-user"),
        ] {
            let causes = self.rows.iter().filter(|row| has_rule(row, causes));
            let files: BTreeSet<usize> = causes.map(|row| row.file).collect();
            self.rows
                .retain(|row| !has_rule(row, &[effect]) || !files.contains(&row.file));
        }
    }

    pub(super) fn finish(mut self) -> Checked {
        self.drop_repeated_authorizer_findings();
        self.drop_notes_on_refused_keys();
        self.drop_notes_on_copied_settings();
        self.rows.sort_by_key(|row| (row.file, row.finding.line));
        let clusters = if self.groups.len() > 1 {
            self.verdict_per_group()
        } else {
            Vec::from_iter(self.single_verdict())
        };
        for row in &mut self.rows {
            let file = row.finding.file.as_deref().unwrap_or_default();
            let was_checked = match &*row.services {
                [] => self.checked_files.contains(file),
                services => services
                    .iter()
                    .all(|name| self.checked_services.contains(name)),
            };
            row.finding.blocks_other_rules = row.finding.is_fatal && !was_checked;
        }
        let findings = self.rows.into_iter().map(Row::finish);
        let mut checked = Checked {
            not_checked: self.not_checked.into_iter().collect(),
            releases: self.releases,
            nodes_in_part: self.nodes_in_part,
            clusters,
            members: self
                .checked_services
                .iter()
                .map(|name| String::from(&**name))
                .collect(),
            ..Checked::with(self.nodes, findings.collect())
        };
        checked.update_verdicts();
        checked
    }

    /// Returns one verdict for all findings, or `None` if the input has no sign of a node.
    fn single_verdict(&self) -> Option<ClusterVerdict> {
        let about_node = self.rows.iter().find(|row| !row.finding.hides_no_node());
        if self.nodes == 0 && self.nodes_in_part == 0 && about_node.is_none() {
            return None;
        }
        let first_file = self
            .file_positions
            .iter()
            .find(|(_, position)| **position == 0);
        let node_file = self.groups.first().map(|group| &group.file);
        let first_error = self.rows.iter().find(|row| row.finding.counts());
        let row = first_error.or(about_node);
        let name = node_file.or(row.and_then(|row| row.finding.file.as_ref()));
        let name = name.or(first_file.map(|(path, _)| path));
        Some(ClusterVerdict {
            name: name.cloned().unwrap_or_default(),
            nodes: self.nodes,
            nodes_in_part: self.nodes_in_part,
            findings: (0..self.rows.len()).collect(),
            ..ClusterVerdict::default()
        })
    }

    /// Returns a verdict for each group. A finding without a service applies to every group.
    /// Findings about services outside all groups get one extra verdict.
    fn verdict_per_group(&self) -> Vec<ClusterVerdict> {
        let verdict = |group: &ComparedNodes| {
            let mut cluster = ClusterVerdict {
                service: Some(String::from(&*group.first_service)),
                nodes: group.nodes,
                ..ClusterVerdict::default()
            };
            cluster.name_after(&group.file);
            cluster
        };
        let mut clusters: Vec<ClusterVerdict> = self.groups.iter().map(verdict).collect();
        let mut groups_by_service = BTreeMap::<&str, Vec<usize>>::new();
        for (position, group) in self.groups.iter().enumerate() {
            for service in &group.services {
                groups_by_service.entry(service).or_default().push(position);
            }
        }
        let compared = self.groups.iter().map(|group| group.nodes);
        let mut ungrouped = ClusterVerdict {
            nodes: compared.fold(self.nodes, usize::saturating_sub),
            nodes_in_part: self.nodes_in_part,
            ..ClusterVerdict::default()
        };
        for (position, row) in self.rows.iter().enumerate() {
            let mut affected_groups = BTreeSet::new();
            for service in &row.services {
                if let Some(groups) = groups_by_service.get(&**service) {
                    affected_groups.extend(groups.iter().copied());
                } else if ungrouped.findings.last() != Some(&position) {
                    ungrouped.findings.push(position);
                    if ungrouped.name.is_empty() {
                        let file = row.finding.file.as_deref().unwrap_or_default();
                        ungrouped.service = Some(String::from(&**service));
                        ungrouped.name_after(file);
                    }
                }
            }
            if row.services.is_empty() {
                affected_groups.extend(0..clusters.len());
            }
            for group in affected_groups {
                if let Some(cluster) = clusters.get_mut(group) {
                    cluster.findings.push(position);
                }
            }
        }
        clusters.extend(Some(ungrouped).filter(|ungrouped| !ungrouped.findings.is_empty()));
        clusters
    }
}

impl Row {
    /// Prefixes the message with the service names.
    fn finish(mut self) -> Finding {
        // A service can repeat: one without a Compose profile is compared once for each profile.
        let mut seen = BTreeSet::new();
        self.services.retain(|name| seen.insert(Arc::clone(name)));
        if !self.services.is_empty() {
            let listed = joined(self.services.iter().take(MAX_LISTED_SERVICES));
            let others = match self.services.len().saturating_sub(MAX_LISTED_SERVICES) {
                0 => String::new(),
                count => format!(" and {count} more"),
            };
            self.finding.add_prefix(&format!("{listed}{others}: "));
        }
        self.finding.services = self.services;
        self.finding
    }
}
