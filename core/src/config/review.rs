//! All rules about the configuration of one node, for `check` and `doctor`. A format needs fewer:
//! see [`NodeConfig`].

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::dialect::Dialect;
use super::findings::Findings;
use super::node::NodeConfig;
use super::properties::ServerProperties;
use super::released::{self, RefusedLine};
use super::surroundings::Surroundings;
use super::{lasting, security, values};
use crate::rules::configuration::{ConfigFinding, Suspicion};

/// What the rules say about one node.
#[derive(Debug)]
#[non_exhaustive]
pub struct Review {
    /// The roles, listeners, directories and quorum, if they are known and Kafka accepts them.
    pub config: Option<NodeConfig>,
    /// The faults and the notes. The code tells them apart.
    pub findings: Vec<ConfigFinding>,
    /// For programs of commit e6c78285: the same, with the numbers of their lines.
    pub found: Vec<RefusedLine>,
    /// What the disks of the node may decide otherwise than a first start.
    pub(super) suspicions: Vec<Suspicion>,
    /// What may still stop the node, but was not looked at.
    pub not_checked: BTreeSet<String>,
    pub(super) dialect: Dialect,
}

impl Review {
    /// Applies every rule.
    pub fn of(file: ServerProperties<'_>, surroundings: &Surroundings) -> Self {
        let (mut findings, dialect) = (Findings::default(), file.dialect);
        findings.leave_out("the network");
        let config = if surroundings.is_complete {
            findings.keep(NodeConfig::read(&file))
        } else {
            findings.leave_out("keys from places that were not read");
            None
        };
        values::review(&file, config.as_ref(), surroundings, &mut findings);
        security::review(&file, config.as_ref(), surroundings, &mut findings);
        if let Some(config) = &config {
            findings.keep(config.listeners.check_port_range(&file, config.roles));
            lasting::review(&file, &config.storage, surroundings, &mut findings);
            if config.roles.is_controller && !config.quorum.is_static() && !surroundings.reads_files
            {
                findings.leave_out("the voters with which a dynamic quorum is formatted");
            }
        }
        for note in file.into_findings() {
            findings.add(note);
        }
        Self {
            config,
            found: released::lines_of(&findings.found, &findings.suspicions),
            findings: findings.found,
            suspicions: findings.suspicions,
            not_checked: findings.not_checked,
            dialect,
        }
    }
}
