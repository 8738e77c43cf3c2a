//! Reads and validates the `controller.quorum.*` keys, as Kafka's `QuorumConfig` does.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::address::Address;
use super::findings::{NodeFindings, read_if_known};
use super::identity::Roles;
use super::keys::{AUTO_JOIN, BOOTSTRAP_SERVERS, VOTERS};
use super::server_properties::ServerProperties;
use crate::rule::StaticText;

declare_rules! {
    fn no_voters() {
        name: "node/no-voters",
        code: ServerProperties,
        check: Error,
        message: "If using process.roles, controller.quorum.voters must contain a parseable set \
            of voters.",
        advice: "List all controllers in controller.quorum.voters, as ID@HOST:PORT.",
    }

    fn no_controllers() {
        name: "node/no-controllers",
        code: ServerProperties,
        check: Error,
        message: "If using process.roles, either controller.quorum.bootstrap.servers must contain \
            the set of bootstrap controllers or controller.quorum.voters must contain a parseable \
            set of controllers.",
        advice: "Set controller.quorum.bootstrap.servers for a dynamic quorum, or \
                 controller.quorum.voters for a static one.",
    }

    fn controller_no_voter(id: i32, class: StaticText, voters: &str) {
        name: "node/controller-no-voter",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: If process.roles contains the 'controller' role, the node \
            id {id} must be included in the set of voters \
            controller.quorum.voters={class}({voters})",
        advice: "Make node.id and this controller's entry in controller.quorum.voters agree. A node \
                 that has run must keep its id.",
    }

    fn broker_is_voter(id: i32, class: StaticText, voters: &str) {
        name: "node/broker-is-voter",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: If process.roles contains just the 'broker' role, the node \
            id {id} must not be included in the set of voters \
            controller.quorum.voters={class}({voters})",
        advice: "List only controllers in controller.quorum.voters. Give a new broker an id that no \
                 controller has.",
    }

    fn broker_joins() {
        name: "node/broker-joins",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: controller.quorum.auto.join.enable is only supported when \
            process.roles contains the 'controller' role.",
        advice: "Remove controller.quorum.auto.join.enable from this broker.",
    }

    fn voter_malformed() {
        name: "node/voter-malformed",
        code: ServerProperties,
        check: Error,
        message: "Invalid configuration value for controller.quorum.voters. Each entry should be \
            in the form `{{id}}@{{host}}:{{port}}`.",
        advice: "Write each voter as ID@HOST:PORT, with commas between them.",
    }

    fn voter_id_malformed(id: &str) {
        name: "node/voter-id-malformed",
        code: ServerProperties,
        check: Error,
        message: "Failed to parse voter ID as an integer from {id}",
        advice: "Write the controller's numeric node.id before the @.",
    }

    fn voter_address_malformed(entry: &str) {
        name: "node/voter-address-malformed",
        code: ServerProperties,
        check: Error,
        message: "Failed to parse host name from entry {entry} for the configuration \
            controller.quorum.voters. Each entry should be in the form `{{id}}@{{host}}:{{port}}`.",
        advice: "Write HOST:PORT after the @, with an IPv6 address in brackets.",
    }

    fn bootstrap_server_malformed(entry: &str) {
        name: "node/bootstrap-server-malformed",
        code: ServerProperties,
        check: Error,
        message: "Failed to parse host name from {entry} for the configuration \
            controller.quorum.bootstrap.servers. Each entry should be in the form \
            \"{{host}}:{{port}}\"",
        advice: "Write each server as HOST:PORT, without a node id.",
    }
}

/// The controllers that a node's file names.
#[derive(Debug, Clone, Default)]
pub struct QuorumConfig {
    /// The address of each voter of a static quorum, by its node id.
    pub voters: BTreeMap<i32, Address>,
    pub bootstrap_servers: Vec<Address>,
    /// `controller.quorum.auto.join.enable`, which Kafka has from 4.2 on.
    pub auto_join: bool,
}

impl QuorumConfig {
    pub(crate) fn read(file: &ServerProperties<'_>) -> Result<Self, Diagnostic> {
        Ok(Self {
            voters: voters(file)?,
            bootstrap_servers: bootstrap_servers(file)?,
            auto_join: auto_join(file)?,
        })
    }

    /// Applies the rules whose keys are known. Returns the quorum if its controllers are known.
    pub(crate) fn read_partial(
        file: &ServerProperties<'_>,
        roles: Roles,
        id: Option<NodeId>,
        findings: &mut NodeFindings,
    ) -> Option<Self> {
        let voters = read_if_known(file, VOTERS, voters, findings);
        let servers = read_if_known(file, BOOTSTRAP_SERVERS, bootstrap_servers, findings);
        let is_known = voters
            .as_ref()
            .is_some_and(|all| !all.is_empty() || servers.is_some());
        let quorum = Self {
            voters: voters.unwrap_or_default(),
            bootstrap_servers: servers.unwrap_or_default(),
            auto_join: findings.ok_or_report(auto_join(file)).unwrap_or_default(),
        };
        if is_known {
            findings.ok_or_report(quorum.check_reachable(file));
        }
        if let Some(id) = id {
            findings.ok_or_report(quorum.check_membership(file, roles, id));
        }
        findings.ok_or_report(quorum.check_auto_join(file, roles));
        is_known.then_some(quorum)
    }

    /// Returns whether the file lists the voters.
    pub fn is_static(&self) -> bool {
        !self.voters.is_empty()
    }

    /// Returns whether the file names more than one controller.
    pub fn lists_several_controllers(&self) -> bool {
        self.voters.len() > 1 || self.bootstrap_servers.len() > 1
    }

    /// Returns whether the effective list has several controllers. `controller.quorum.voters` takes
    /// precedence over the bootstrap servers.
    pub(crate) fn lists_several_voters(&self) -> bool {
        self.voters.len() != 1 && self.lists_several_controllers()
    }

    /// Checks that the node can find a controller. Bootstrap servers came with KIP-853, in 3.9.
    pub(crate) fn check_reachable(&self, file: &ServerProperties<'_>) -> Result<(), Diagnostic> {
        if self.is_static() {
            return Ok(());
        }
        file.require(VOTERS, file.dialect.release.has_dynamic_quorum(), no_voters)?;
        let has_servers = !self.bootstrap_servers.is_empty();
        file.require(VOTERS, has_servers, no_controllers)
    }

    /// Checks that the voters of a static quorum are exactly the controllers, as far as one file
    /// shows it (`KafkaConfig.validateValues`).
    pub(crate) fn check_membership(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
        id: NodeId,
    ) -> Result<(), Diagnostic> {
        let is_voter = self.voters.contains_key(&id.get());
        let ids: Vec<String> = self.voters.keys().map(i32::to_string).collect();
        // Kafka's message prints a Scala set, which is a `HashSet` from five elements on.
        let class = StaticText(if ids.len() > 4 { "HashSet" } else { "Set" });
        let id = id.get();
        let ids = ids.join(", ");
        if roles.is_controller {
            let no_voter = || controller_no_voter(id, class, &ids);
            return file.require(VOTERS, is_voter || !self.is_static(), no_voter);
        }
        file.require(VOTERS, !(roles.is_broker && is_voter), || {
            broker_is_voter(id, class, &ids)
        })
    }

    /// Checks that only a controller asks to become a voter.
    pub(crate) fn check_auto_join(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), Diagnostic> {
        let is_refused = self.auto_join && roles.is_only_broker();
        file.require(AUTO_JOIN, !is_refused, broker_joins)
    }
}

fn auto_join(file: &ServerProperties<'_>) -> Result<bool, Diagnostic> {
    Ok(file.dialect.has_key(AUTO_JOIN) && file.flag(AUTO_JOIN)?)
}

/// Reads the entries `ID@HOST:PORT` (`QuorumConfig.parseVoterConnections`).
fn voters(file: &ServerProperties<'_>) -> Result<BTreeMap<i32, Address>, Diagnostic> {
    let refuse = |problem| file.finding(VOTERS, problem);
    let mut voters = BTreeMap::new();
    for entry in file.list(VOTERS)?.unwrap_or_default() {
        // Java's `split` drops the empty parts at the end.
        let parts: Vec<&str> = entry.trim_end_matches('@').split('@').collect();
        let [id, address] = parts[..] else {
            return Err(refuse(voter_malformed()));
        };
        let id = id.parse().map_err(|_| refuse(voter_id_malformed(id)))?;
        let address = Address::parse_controller_address(address, file.dialect)
            .ok_or_else(|| refuse(voter_address_malformed(&entry)))?;
        voters.insert(id, address);
    }
    Ok(voters)
}

/// Reads the entries `HOST:PORT` (`QuorumConfig.parseBootstrapServer`).
fn bootstrap_servers(file: &ServerProperties<'_>) -> Result<Vec<Address>, Diagnostic> {
    // Earlier releases ignore the key, as they do any that they do not know.
    if !file.dialect.has_key(BOOTSTRAP_SERVERS) {
        return Ok(Vec::new());
    }
    let parse = |entry: &String| {
        let refuse = || file.finding(BOOTSTRAP_SERVERS, bootstrap_server_malformed(entry));
        Address::parse_controller_address(entry, file.dialect).ok_or_else(refuse)
    };
    let entries = file.list(BOOTSTRAP_SERVERS)?.unwrap_or_default();
    entries.iter().map(parse).collect()
}

#[cfg(test)]
mod tests {
    use crate::properties::testing::assert_refused;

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
