//! Checks a format's initial controllers against the node's roles, listeners and static voters.
//! `kafka-storage` checks none of this before 4.2, and only part of it since.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};

use super::address::Address;
use super::keys::{BOOTSTRAP_SERVERS, LISTENERS, ROLES, VOTERS};
use super::node::NodeConfig;
use crate::finding::{ClusterFacts, Expectation, Expected, PlannedBootstrap, Suspicion};
use crate::node::ConfiguredQuorum;

declare_rules! {
    /// Each node starts, but they do not form one cluster.
    fn static_voters_overridden() {
        name: "formatter/static-voters-overridden",
        code: FormatMismatch,
        format: Refuse,
        check: Error,
        doctor: Degraded,
        message: "the format sets other voters than controller.quorum.voters, and Kafka uses those \
                  of the format. Controllers that are formatted this way elect several leaders.",
        help: "For a static quorum, format without --standalone and --initial-controllers. For a \
               dynamic one, replace the key with controller.quorum.bootstrap.servers.",
    }

    fn voter_is_broker(id: i32) {
        name: "formatter/voter-is-broker",
        code: FormatMismatch,
        format: Refuse,
        check: Error,
        doctor: Fails,
        message: "the format makes node {id} a voter, but the node is not a controller.",
        help: "List only controllers in --initial-controllers, and format this node with \
               --no-initial-controllers.",
    }

    /// A leader may correct the recorded address, if the other voters can elect one.
    fn voter_port_differs(id: i32, listener: &str, port: i32) {
        name: "formatter/voter-port-differs",
        code: FormatDiffers,
        format: Warn,
        check: Strict,
        doctor: MayNotStart,
        message: "the format has another port for voter {id} than its controller listener \
                  {listener}, so the other nodes cannot reach it.",
        help: "Format with port {port} for this voter.",
    }

    fn nothing_to_join() {
        name: "formatter/nothing-to-join",
        code: FormatMismatch,
        check: Error,
        message: "the format sets no initial controllers, and controller.quorum.bootstrap.servers \
                  lists only this node, so no leader is elected.",
        help: "For a new cluster, format with --standalone. To join a cluster, list its controllers.",
    }
}

impl NodeConfig {
    /// Returns what the configuration expects of the voters of a format.
    pub(super) fn voter_expectations(&self) -> Vec<Suspicion> {
        let node_id = self.node_id.get();
        let expect = |key, expected, problem| {
            Suspicion::from_expectation(Expectation {
                place: self.places.for_key(key),
                expected,
                problem,
            })
        };
        if !self.roles.is_controller {
            let no_voter = Expected::NoVoter { node_id };
            return Vec::from([expect(ROLES, no_voter, voter_is_broker(node_id))]);
        }
        let mut expectations = Vec::new();
        if self.quorum.is_static() {
            let voters = Expected::Voters(self.static_voters());
            expectations.push(expect(VOTERS, voters, static_voters_overridden()));
        }
        if let Some(quorum_listener) = self.listeners.controller_endpoints().first() {
            // The advertised port counts too, since a port may be forwarded.
            let advertised = self.listeners.advertised.iter().flatten();
            let all = self.listeners.bound.iter().chain(advertised);
            let ports = all
                .filter(|listener| listener.name == quorum_listener.name)
                .map(|listener| listener.port)
                .collect();
            let problem = voter_port_differs(node_id, &quorum_listener.name, quorum_listener.port);
            expectations.push(expect(
                LISTENERS,
                Expected::VoterPort { node_id, ports },
                problem,
            ));
        }
        expectations
    }

    /// Resolves the conditional findings for the first start after a planned format. Findings about
    /// the format itself are reported at `command`.
    pub(super) fn check_planned_format(
        &self,
        suspicions: Vec<Suspicion>,
        bootstrap: &PlannedBootstrap,
        command: &Place,
    ) -> Vec<Diagnostic> {
        let history = ClusterFacts::planned(bootstrap, self.node_id.get(), &self.static_voters());
        let resolve = |suspicion: Suspicion| {
            let is_about_format = matches!(suspicion, Suspicion::Format(_));
            let finding = suspicion.resolve(&history)?;
            Some(if is_about_format {
                finding.moved_to(command)
            } else {
                finding
            })
        };
        suspicions.into_iter().filter_map(resolve).collect()
    }

    /// Checks that a controller formatted with `--no-initial-controllers` has another controller to
    /// join. `doctor` applies the same rule to a formatted disk.
    pub(super) fn check_join_target(&self, command: &Place) -> Option<Diagnostic> {
        let is_alone =
            self.roles.is_controller && self.configured_quorum().lists_only_own_address();
        let servers = self.places.for_key(BOOTSTRAP_SERVERS);
        is_alone.then(|| nothing_to_join().at(command).contradicted_by(servers))
    }

    pub fn configured_quorum(&self) -> ConfiguredQuorum {
        let servers = self.quorum.bootstrap_servers.iter();
        ConfiguredQuorum {
            is_static: self.quorum.is_static(),
            own: self.controller_address(),
            listener_name: self.listeners.quorum_listener_name(),
            bootstrap_servers: servers.map(Address::destination).collect(),
        }
    }

    /// Returns whether `controller.quorum.voters` lists this node.
    pub fn is_static_voter(&self) -> bool {
        self.quorum.voters.contains_key(&self.node_id.get())
    }

    fn static_voters(&self) -> BTreeSet<i32> {
        self.quorum.voters.keys().copied().collect()
    }
}
