//! The findings of a check, in the order of the files and their lines.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::check::result::{Checked, Finding};
use crate::rules::configuration::ConfigFinding;
use crate::shown::joined;

/// The number of services that a finding names. It counts the others.
const MOST_NAMED: usize = 3;

/// What a check has found so far.
#[derive(Debug, Clone, Default)]
pub(super) struct Report {
    /// The number of nodes that all rules were applied to.
    pub(super) nodes: usize,
    /// The number of nodes of which some keys are not known.
    pub(super) nodes_in_part: usize,
    pub(super) not_checked: BTreeSet<String>,
    pub(super) releases: BTreeSet<String>,
    /// The position of each file among the others.
    files: BTreeMap<String, usize>,
    rows: Vec<Row>,
    /// The row of each finding about a service. Services that share a line get one finding.
    shared: BTreeMap<Wording, usize>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Wording {
    file: usize,
    line: usize,
    message: String,
}

#[derive(Debug, Clone)]
struct Row {
    file: usize,
    finding: Finding,
    services: Vec<Arc<str>>,
}

impl Report {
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
        self.rows.push(Row {
            file,
            finding,
            services: Vec::from_iter(service),
        });
    }

    pub(super) fn finish(mut self) -> Checked {
        self.rows.sort_by_key(|row| (row.file, row.finding.line));
        let findings = self.rows.into_iter().map(Row::finish);
        Checked {
            not_checked: self.not_checked.into_iter().collect(),
            releases: self.releases,
            nodes_in_part: self.nodes_in_part,
            ..Checked::with(self.nodes, findings.collect())
        }
    }
}

impl Row {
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
