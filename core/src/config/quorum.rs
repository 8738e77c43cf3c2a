//! The keys with which a node finds the controllers (`QuorumConfig`).

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::address::Address;
use super::identity::Roles;
use super::keys::{AUTO_JOIN, BOOTSTRAP_SERVERS, ROLES, VOTERS};
use super::properties::ServerProperties;
use super::refusal::RefusedLine;
use crate::ids::NodeId;

const VOTER_FORM: &str = "Each entry should be in the form `{id}@{host}:{port}`.";

/// The controllers that a node's file names.
#[derive(Debug, Clone)]
pub(super) struct QuorumConfig {
    /// The address of each voter of a static quorum, by its node id.
    pub(super) voters: BTreeMap<i32, Address>,
    pub(super) bootstrap_servers: Vec<Address>,
    /// `controller.quorum.auto.join.enable`, which Kafka has from 4.2 on.
    joins_by_itself: bool,
}

impl QuorumConfig {
    pub(super) fn read(file: &ServerProperties<'_>) -> Result<Self, RefusedLine> {
        Ok(Self {
            voters: voters(file)?,
            bootstrap_servers: bootstrap_servers(file)?,
            joins_by_itself: file.dialect.is_since("4.2") && file.flag(AUTO_JOIN)?,
        })
    }

    /// Returns whether the file lists the voters.
    pub(super) fn is_static(&self) -> bool {
        !self.voters.is_empty()
    }

    /// Returns whether the file names more than one controller.
    pub(super) fn names_several(&self) -> bool {
        self.voters.len() > 1 || self.bootstrap_servers.len() > 1
    }

    /// Checks that the node can find a controller. Bootstrap servers came with KIP-853, in 3.9.
    pub(super) fn check_reachable(&self, file: &ServerProperties<'_>) -> Result<(), RefusedLine> {
        let text = if self.is_static() {
            return Ok(());
        } else if !file.dialect.is_since("3.9") {
            format!("If using {ROLES}, {VOTERS} must contain a parseable set of voters.")
        } else if self.bootstrap_servers.is_empty() {
            format!(
                "If using {ROLES}, either {BOOTSTRAP_SERVERS} must contain the set of bootstrap \
                 controllers or {VOTERS} must contain a parseable set of controllers."
            )
        } else {
            return Ok(());
        };
        Err(file.refuse(VOTERS, &text))
    }

    /// Checks that the voters of a static quorum are exactly the controllers, as far as one file
    /// shows it (`KafkaConfig.validateValues`).
    pub(super) fn check_membership(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
        id: NodeId,
    ) -> Result<(), RefusedLine> {
        let is_voter = self.voters.contains_key(&id.get());
        let ids: Vec<String> = self.voters.keys().map(i32::to_string).collect();
        // Scala has a class of its own for each set of up to four elements.
        let class = if ids.len() > 4 { "HashSet" } else { "Set" };
        let be_a_voter = format!(
            "be included in the set of voters {VOTERS}={class}({})",
            ids.join(", ")
        );
        if roles.is_controller {
            let text = format!(
                "If {ROLES} contains the 'controller' role, the node id {id} must {be_a_voter}"
            );
            return file.require(VOTERS, is_voter || !self.is_static(), &text);
        }
        let text = format!(
            "If {ROLES} contains just the 'broker' role, the node id {id} must not {be_a_voter}"
        );
        file.require(VOTERS, !is_voter, &text)?;
        let text =
            format!("{AUTO_JOIN} is only supported when {ROLES} contains the 'controller' role.");
        file.require(AUTO_JOIN, !self.joins_by_itself, &text)
    }
}

/// Reads the entries `ID@HOST:PORT` (`QuorumConfig.parseVoterConnections`).
fn voters(file: &ServerProperties<'_>) -> Result<BTreeMap<i32, Address>, RefusedLine> {
    let refuse = |text: String| file.refuse(VOTERS, &text);
    let mut voters = BTreeMap::new();
    for entry in file.list(VOTERS)?.unwrap_or_default() {
        // Java's `split` drops the empty parts at the end.
        let parts: Vec<&str> = entry.trim_end_matches('@').split('@').collect();
        let [id, address] = parts[..] else {
            return Err(refuse(format!(
                "Invalid configuration value for {VOTERS}. {VOTER_FORM}"
            )));
        };
        let id = id
            .parse()
            .map_err(|_| refuse(format!("Failed to parse voter ID as an integer from {id}")))?;
        let address = Address::parse_of_controller(address, file.dialect).ok_or_else(|| {
            refuse(format!(
                "Failed to parse host name from entry {entry} for the configuration {VOTERS}. \
                 {VOTER_FORM}"
            ))
        })?;
        voters.insert(id, address);
    }
    Ok(voters)
}

/// Reads the entries `HOST:PORT` (`QuorumConfig.parseBootstrapServer`).
fn bootstrap_servers(file: &ServerProperties<'_>) -> Result<Vec<Address>, RefusedLine> {
    // Earlier releases ignore the key, as they do any that they do not know.
    if !file.dialect.is_since("3.8") {
        return Ok(Vec::new());
    }
    let parse = |entry: &String| {
        Address::parse_of_controller(entry, file.dialect).ok_or_else(|| {
            let text = format!(
                "Failed to parse host name from {entry} for the configuration \
                 {BOOTSTRAP_SERVERS}. Each entry should be in the form \"{{host}}:{{port}}\""
            );
            file.refuse(BOOTSTRAP_SERVERS, &text)
        })
    };
    let entries = file.list(BOOTSTRAP_SERVERS)?.unwrap_or_default();
    entries.iter().map(parse).collect()
}

#[cfg(test)]
mod tests {
    use crate::config::testing::assert_refused;

    #[test]
    fn refuses_a_malformed_voter() {
        assert_refused(
            &["controller.quorum.voters=localhost:23093"],
            "Invalid configuration value for controller.quorum.voters. Each entry should be in \
             the form `{id}@{host}:{port}`.",
        );
        assert_refused(
            &["controller.quorum.voters=\"1@localhost:23093\""],
            "Failed to parse voter ID as an integer from \"1",
        );
    }

    #[test]
    fn refuses_a_broker_among_the_voters() {
        assert_refused(
            &[
                "process.roles=broker",
                "listeners=PLAINTEXT://localhost:23092",
            ],
            "requirement failed: If process.roles contains just the 'broker' role, the node id \
             1 must not be included in the set of voters controller.quorum.voters=Set(1)",
        );
    }
}
