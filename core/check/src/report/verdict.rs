//! The verdict on one cluster.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

/// What a check says about a cluster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Verdict {
    /// Each node was fully checked, and no fault counts.
    Sound,
    /// No fault counts, but something was not checked.
    #[default]
    Incomplete,
    /// A fault counts.
    Faulty,
}

/// The nodes that were compared with each other, or a file that may hide some.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ClusterVerdict {
    /// Its first file. If that has several clusters, a service or a pod follows in brackets.
    pub name: String,
    /// The verdict.
    pub verdict: Verdict,
    /// The number of nodes that all rules were applied to.
    pub nodes: usize,
    /// The number of further nodes, of which only some keys were checked.
    pub nodes_in_part: usize,
    /// The positions of its findings among all findings, from 0.
    pub findings: Vec<usize>,
}
