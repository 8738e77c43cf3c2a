//! Checks a krabka broker against the format container that runs before it.
//!
//! `tests/kafka/tests/krabka/check.rs` starts a real broker for each error.

mod config_file;
pub(crate) mod rules;
pub(crate) mod settings;
mod syntax;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_config::properties::address::Address;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::format::Quorum;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::voters::reachability::is_loopback;

use super::format::{ContainerProcess, FormatContainer, other_cluster_id};
use crate::container::files::FileCache;
use crate::container::text::Variables;
use settings::{BrokerSettings, Setting};

declare_rules! {
    fn krabka_doubt(cause: StaticText) {
        name: "formatter/krabka-doubt",
        code: NotChecked,
        check: Note,
        message: "not checked: whether this krabka broker is reachable, since {cause}.",
        advice: "Compare the broker's advertised address with its listener and its service.",
    }

    fn voter_port_closed(listed: u16, port: u16) {
        name: "formatter/krabka-voter-port",
        code: ListenerMismatch,
        check: Error,
        message: "the format records port {listed} for the voters, but krabka's controller listens \
                  on port {port}, so the node does not start.",
        help: "Use the same port in the format command and in --controller-listen-addr.",
    }

    fn layout_of_kafka() {
        name: "formatter/layout-of-kafka",
        code: FormatMismatch,
        check: Error,
        message: "the init container formats for Apache Kafka, but the node is krabka.",
        help: "Remove --kafka-version.",
    }
}

/// The container of a krabka broker.
pub(crate) struct Broker<'a> {
    pub(crate) process: &'a ContainerProcess,
    pub(crate) variables: &'a Variables,
    /// A host name that leads to the container, with no port mapping.
    pub(crate) own_name: Option<&'a str>,
}

impl Broker<'_> {
    pub(crate) fn settings(&self, files: &mut FileCache<'_>) -> BrokerSettings {
        BrokerSettings::read(self.process, self.variables, files)
    }
}

pub(crate) fn check(
    format: &FormatContainer,
    broker: &Broker<'_>,
    files: &mut FileCache<'_>,
) -> Vec<Diagnostic> {
    let request = format.request();
    if request.layout() != Layout::Krabka {
        return format.findings([layout_of_kafka()]);
    }
    let settings = broker.settings(files);
    let mut problems = Vec::new();
    if let Some(Ok(id)) = settings.get(Setting::BrokerId).map(str::parse) {
        problems.extend(format.check_node_id(id));
    }
    problems.extend(rules::check_image(request, &broker.process.image));
    if let Some(paths) = settings.directories() {
        problems.extend(format.check_directories(&paths, &broker.process.mounts));
    }
    let cluster_id = settings.get(Setting::ClusterId).filter(|id| !id.is_empty());
    if let Some((given, other)) = request.cluster_id().zip(cluster_id)
        && !GivenClusterId::parse(other).is_ok_and(|other| other.id == given.id)
    {
        problems.push(other_cluster_id(&given.text, other));
    }
    problems.extend(format.check_user(broker.process.user));
    problems.extend(format.check_lost_and_found());

    let voters = format.initial_voters().voters;
    let mut of_broker = settings.problems.clone();
    of_broker.extend(rules::check_settings(&settings));
    if let Some(own) = voters.get(&request.node_id().get()) {
        of_broker.extend(check_own_voter(own, &voters, &settings, broker));
    }
    let doubts =
        client_doubts(&settings).chain(quorum_doubts(request.quorum(), &voters, &settings));
    of_broker.extend(doubts.map(|cause| krabka_doubt(StaticText(cause))));
    let at_broker = |problem: Diagnostic| problem.at(&broker.process.place);
    let mut findings = format.findings(problems);
    findings.extend(of_broker.into_iter().map(at_broker));
    findings
}

/// Checks that an initial controller listens where the format says.
fn check_own_voter(
    own: &Address,
    voters: &BTreeMap<i32, Address>,
    settings: &BrokerSettings,
    broker: &Broker<'_>,
) -> Option<Diagnostic> {
    let doubt = |cause| Some(krabka_doubt(StaticText(cause)));
    if settings.has_role("controller") == Some(false) {
        return doubt("it is an initial controller without the controller role");
    }
    let address = settings.controller_address()?;
    if address.port != own.port {
        // A leader that the others elect may correct the port, and so may a list of voters.
        let is_alike = voters.values().all(|voter| voter.port == own.port);
        let rest = broker.own_name.and_then(|name| own.host.strip_prefix(name));
        let is_direct = rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'));
        if is_alike && is_direct && settings.get(Setting::Voters) == Some("") {
            return Some(voter_port_closed(own.port, address.port));
        }
        return doubt("its controller port differs from the voter port that it is formatted with");
    }
    if is_loopback(&address.host) && !is_loopback(&own.host) {
        return doubt("its controller listens only on the loopback interface");
    }
    None
}

/// Returns the reasons why clients may not reach a broker that has its listener in flags.
fn client_doubts(settings: &BrokerSettings) -> impl Iterator<Item = &'static str> {
    let uses_flags = settings.has_role("broker") == Some(true) && settings.listeners.is_empty();
    let address = settings
        .get(Setting::ListenAddress)
        .and_then(Address::<u16>::parse);
    let is_loopback_only = address.is_some_and(|address| is_loopback(&address.host));
    let lacks_address = settings.get(Setting::AdvertisedListener) == Some("");
    let doubts = [
        is_loopback_only.then_some("it listens for clients only on the loopback interface"),
        lacks_address.then_some("it has no --advertised-listener"),
    ];
    doubts.into_iter().flatten().filter(move |_| uses_flags)
}

/// Returns the reasons why a node may not find the controllers of its format.
fn quorum_doubts(
    quorum: &Quorum,
    voters: &BTreeMap<i32, Address>,
    settings: &BrokerSettings,
) -> impl Iterator<Item = &'static str> {
    let voter_id = |entry: &str| {
        let (id, address) = entry.split_once('@')?;
        let id = id.parse().ok()?;
        (!voters
            .get(&id)?
            .differs_from(&Address::<u16>::parse(address)?))
        .then_some(id)
    };
    let listed = settings
        .get(Setting::Voters)
        .filter(|list| !list.is_empty());
    let voters_differ = listed.is_some_and(|list| {
        let ids: Option<BTreeSet<i32>> = list.split(',').map(voter_id).collect();
        ids.is_none_or(|ids| ids.len() < voters.len())
    });
    let is_voter = |server: &str| {
        let server = Address::<u16>::parse(server);
        server.is_some_and(|server| voters.values().any(|voter| !voter.differs_from(&server)))
    };
    let of_servers = match (settings.get(Setting::BootstrapServers), quorum) {
        (Some(""), Quorum::NoInitialControllers) => Some("it has no bootstrap server"),
        (Some("") | None, _) | (_, Quorum::Static | Quorum::NoInitialControllers) => None,
        (Some(list), Quorum::Standalone(_) | Quorum::InitialControllers(_)) => {
            (!list.split(',').all(is_voter))
                .then_some("a bootstrap server is not an initial controller")
        }
    };
    let of_voters = voters_differ
        .then_some("its --controller-quorum-voters may differ from the initial controllers");
    of_voters.into_iter().chain(of_servers)
}
