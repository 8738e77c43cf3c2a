//! Whether a controller's configuration still leads to the quorum of its metadata log.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::Start;
use super::voters::last_voters;
use crate::node::LoadedLog;
use crate::problems::metadata_log as problem;
use crate::records::{VoterEndpoint, VoterRecord};
use crate::remedy::metadata_log::{list_the_voters, restore_the_addresses};
use crate::rules::Consequence::{Fails, Unknown};
use crate::rules::Finding;
use crate::voters::reach::Destination;

/// What a node's configuration says about the controllers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ConfiguredQuorum {
    /// True if it lists the voters.
    pub(crate) is_static: bool,
    /// The node's own address as a controller. An empty host is the name of the machine.
    pub(crate) own: Option<Destination>,
    pub(crate) bootstrap_servers: Vec<Destination>,
}

impl ConfiguredQuorum {
    pub(crate) fn judge(&self, start: &Start<'_>) -> Option<Finding> {
        let (log, id) = (start.log?, start.node_id?);
        let recorded = &start.image().filter(|_| !start.is_observer())?.voters;
        if recorded.is_empty() {
            return without_voters(log, id).filter(|_| !self.is_static);
        }
        self.moved(log, id, recorded)
    }

    /// The voters of a dynamic quorum ask for votes at the addresses of the log, and only a leader
    /// can change these (`UpdateVoterHandler`). A sole voter needs no vote.
    ///
    /// Two hosts may be one machine, and the other voters may not have moved, so nothing is certain.
    fn moved(&self, log: &LoadedLog, id: i32, recorded: &[VoterRecord]) -> Option<Finding> {
        let own = self.own.as_ref().filter(|_| recorded.len() > 1)?;
        let destination = |at: &VoterEndpoint| Destination::new(&at.host, at.port);
        let voter = recorded.iter().find(|voter| voter.voter_id == id)?;
        let mut stored = voter.endpoints.iter().map(destination);
        if stored.any(|stored| stored == *own || own.host.is_empty() && stored.port == own.port) {
            return None;
        }
        let all = recorded.iter().flat_map(|voter| &voter.endpoints);
        let all: BTreeSet<Destination> = all.map(destination).collect();
        let servers = &self.bootstrap_servers;
        if servers.is_empty() || servers.iter().any(|server| all.contains(server)) {
            return None;
        }
        let problem = problem::voters_moved(&destination(voter.endpoints.first()?), own);
        Some(Unknown.at(&log.path, problem).with(restore_the_addresses()))
    }
}

/// The log of a static quorum has no voters, so without the key a node only observes
/// (`KRaftControlRecordStateMachine`).
fn without_voters(log: &LoadedLog, id: i32) -> Option<Finding> {
    let stored = last_voters(log);
    let finding = if stored.iter().eq([&id]) {
        Fails.at(&log.path, problem::sole_voter_not_configured())
    } else if stored.contains(&id) {
        Unknown.at(&log.path, problem::voters_not_configured())
    } else {
        return None;
    };
    Some(finding.with(list_the_voters()))
}
