//! The verdict on one cluster.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

/// The outcome of a check for one cluster. Ignored findings do not affect it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Verdict {
    /// Every node was fully checked, and there is no error.
    Sound,
    /// There is no error, but something was not checked.
    #[default]
    Incomplete,
    /// There is at least one error.
    Faulty,
}

/// The verdict on nodes that were compared with each other, or on a file whose nodes could not be
/// checked.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ClusterVerdict {
    /// The cluster's first file. If the file has several clusters, a service or pod name follows in
    /// parentheses.
    pub name: String,
    /// The verdict.
    pub verdict: Verdict,
    /// The number of nodes that all rules were applied to.
    pub nodes: usize,
    /// The number of additional nodes that were checked only partly.
    pub nodes_in_part: usize,
    /// The indexes of the cluster's findings in the list of all findings.
    pub findings: Vec<usize>,
    /// The service or pod that tells the cluster from the others of its file.
    #[serde(skip)]
    pub(crate) service: Option<String>,
}

impl ClusterVerdict {
    pub(crate) fn name_after(&mut self, files: &str) {
        self.name = match &self.service {
            Some(service) => format!("{files} ({service})"),
            None => files.into(),
        };
    }
}
