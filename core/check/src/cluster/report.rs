//! The findings of a check, in the order of the files and their lines.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::shown::joined;

use super::node::ClusterNode;
use crate::properties::node::NodeConfig;
use crate::report::result::{Checked, Finding};
use crate::report::verdict::ClusterVerdict;

/// The number of services that a finding names. It counts the others.
const MOST_NAMED: usize = 3;

/// What a check has found so far.
#[derive(Debug, Clone, Default)]
pub(super) struct ClusterReport {
    /// The number of nodes that all rules were applied to.
    pub(super) nodes: usize,
    /// The number of nodes of which some keys are not known.
    pub(super) nodes_in_part: usize,
    pub(super) not_checked: BTreeSet<String>,
    pub(super) releases: BTreeSet<String>,
    /// The position of each file among the others.
    files: BTreeMap<String, usize>,
    rows: Vec<FileFinding>,
    /// The row of each finding about a service. Services that share a line get one finding.
    shared: BTreeMap<Wording, usize>,
    /// The services and pods that count as nodes, and the files of all nodes that do.
    counted: BTreeSet<Arc<str>>,
    counted_files: BTreeSet<Arc<str>>,
    groups: Vec<ComparedNodes>,
}

/// Nodes that were compared with each other.
#[derive(Debug, Clone)]
struct ComparedNodes {
    /// The file and the service of its first node.
    file: String,
    first: String,
    services: BTreeSet<Arc<str>>,
    nodes: usize,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Wording {
    file: usize,
    line: usize,
    message: String,
}

#[derive(Debug, Clone)]
struct FileFinding {
    file: usize,
    finding: Finding,
    services: Vec<Arc<str>>,
}

impl ClusterReport {
    /// Returns the position of a file, which comes last if it is new.
    pub(super) fn name_file(&mut self, path: &str) -> usize {
        let next = self.files.len();
        *self.files.entry(path.into()).or_insert(next)
    }

    pub(super) fn add(&mut self, found: &ConfigFinding) {
        let finding = Finding::of_configuration(found);
        let file = self.name_file(finding.file.as_deref().unwrap_or_default());
        let service = found
            .place()
            .in_file()
            .and_then(|line| line.service.clone());
        if let Some(service) = &service {
            let wording = Wording {
                file,
                line: finding.line,
                message: finding.message.clone(),
            };
            let row = *self.shared.entry(wording).or_insert(self.rows.len());
            if let Some(row) = self.rows.get_mut(row) {
                return row.services.push(Arc::clone(service));
            }
        }
        self.rows.push(FileFinding {
            file,
            finding,
            services: Vec::from_iter(service),
        });
    }

    /// Notes that the rules were applied to a node, or those whose keys are known.
    pub(super) fn add_counted(&mut self, service: Option<&Arc<str>>, node: Option<&NodeConfig>) {
        self.counted.extend(service.cloned());
        let line = node.and_then(|node| node.places.whole.in_file());
        self.counted_files
            .extend(line.map(|line| Arc::clone(&line.path)));
    }

    pub(super) fn add_group(&mut self, nodes: &[ClusterNode]) {
        let Some(first) = nodes.first() else {
            return;
        };
        let line = first.config.places.whole.in_file();
        self.groups.push(ComparedNodes {
            file: line.map_or("", |line| &line.path).into(),
            first: first.name().into(),
            services: nodes
                .iter()
                .filter_map(|node| node.service.clone())
                .collect(),
            nodes: nodes.len(),
        });
    }

    /// Drops the note that a field is not checked, if another finding says that Compose refuses it.
    fn drop_notes_on_refused_keys(&mut self) {
        let place = |row: &FileFinding| (row.file, row.finding.line, row.finding.key.clone());
        let has_rule = |row: &FileFinding, name| row.finding.rule.as_deref() == Some(name);
        let refused = self
            .rows
            .iter()
            .filter(|row| has_rule(row, "compose/key-unknown"));
        let refused: BTreeSet<_> = refused.map(place).collect();
        self.rows.retain(|row| {
            !has_rule(row, "container/field-not-judged") || !refused.contains(&place(row))
        });
    }

    pub(super) fn finish(mut self) -> Checked {
        self.drop_notes_on_refused_keys();
        self.rows.sort_by_key(|row| (row.file, row.finding.line));
        let clusters = if self.groups.len() > 1 {
            self.several_clusters()
        } else {
            Vec::from_iter(self.only_cluster())
        };
        for row in &mut self.rows {
            let file = row.finding.file.as_deref().unwrap_or_default();
            let is_counted = match &*row.services {
                [] => self.counted_files.contains(file),
                services => services.iter().all(|name| self.counted.contains(name)),
            };
            row.finding.stops_the_rules = !row.finding.code.is_note() && !is_counted;
        }
        let findings = self.rows.into_iter().map(FileFinding::finish);
        let mut checked = Checked {
            not_checked: self.not_checked.into_iter().collect(),
            releases: self.releases,
            nodes_in_part: self.nodes_in_part,
            clusters,
            members: self
                .counted
                .iter()
                .map(|name| String::from(&**name))
                .collect(),
            ..Checked::with(self.nodes, findings.collect())
        };
        checked.judge();
        checked
    }

    /// Returns `None` if nothing is a node, or may hide one.
    fn only_cluster(&self) -> Option<ClusterVerdict> {
        let hiding = self.rows.iter().find(|row| !row.finding.hides_no_node());
        if self.nodes == 0 && self.nodes_in_part == 0 && hiding.is_none() {
            return None;
        }
        let first_file = self.files.iter().find(|(_, position)| **position == 0);
        let of_node = self.groups.first().map(|group| &group.file);
        let name = of_node.or(hiding.and_then(|row| row.finding.file.as_ref()));
        let name = name.or(first_file.map(|(path, _)| path));
        Some(ClusterVerdict {
            name: name.cloned().unwrap_or_default(),
            nodes: self.nodes,
            nodes_in_part: self.nodes_in_part,
            findings: (0..self.rows.len()).collect(),
            ..ClusterVerdict::default()
        })
    }

    /// A finding about no service is about all clusters. The nodes that were compared with no others
    /// have a verdict of their own.
    fn several_clusters(&self) -> Vec<ClusterVerdict> {
        let verdict = |group: &ComparedNodes| ClusterVerdict {
            name: format!("{} ({})", group.file, group.first),
            nodes: group.nodes,
            ..ClusterVerdict::default()
        };
        let mut clusters: Vec<ClusterVerdict> = self.groups.iter().map(verdict).collect();
        let mut groups_of = BTreeMap::<&str, Vec<usize>>::new();
        for (position, group) in self.groups.iter().enumerate() {
            for service in &group.services {
                groups_of.entry(service).or_default().push(position);
            }
        }
        let compared = self.groups.iter().map(|group| group.nodes);
        let mut rest = ClusterVerdict {
            nodes: compared.fold(self.nodes, usize::saturating_sub),
            nodes_in_part: self.nodes_in_part,
            ..ClusterVerdict::default()
        };
        for (position, row) in self.rows.iter().enumerate() {
            let mut own = BTreeSet::new();
            for service in &row.services {
                if let Some(groups) = groups_of.get(&**service) {
                    own.extend(groups.iter().copied());
                } else if rest.findings.last() != Some(&position) {
                    rest.findings.push(position);
                    if rest.name.is_empty() {
                        let file = row.finding.file.as_deref().unwrap_or_default();
                        rest.name = format!("{file} ({service})");
                    }
                }
            }
            if row.services.is_empty() {
                own.extend(0..clusters.len());
            }
            for group in own {
                if let Some(cluster) = clusters.get_mut(group) {
                    cluster.findings.push(position);
                }
            }
        }
        clusters.extend(Some(rest).filter(|rest| !rest.findings.is_empty()));
        clusters
    }
}

impl FileFinding {
    /// Puts the services before the message.
    fn finish(mut self) -> Finding {
        // The nodes without a profile are compared once for each profile.
        let mut seen = BTreeSet::new();
        self.services.retain(|name| seen.insert(Arc::clone(name)));
        if !self.services.is_empty() {
            let named = joined(self.services.iter().take(MOST_NAMED));
            let others = match self.services.len().saturating_sub(MOST_NAMED) {
                0 => String::new(),
                count => format!(" and {count} more"),
            };
            self.finding.message = format!("{named}{others}: {}", self.finding.message);
        }
        self.finding
    }
}
