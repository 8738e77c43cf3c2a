//! `krabka-format initial-controllers`: builds the value of `--initial-controllers` from the
//! controllers' configurations or addresses. A format stores that list permanently, so files that
//! disagree are refused.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_config::cluster::node::{ClusterNode, controllers};
use krabka_format_config::properties::address::Address;
use krabka_format_config::properties::keys::{BOOTSTRAP_SERVERS, LISTENERS, VOTERS};
use krabka_format_config::properties::node::NodeConfig;
use krabka_format_config::properties::node_environment::NodeEnvironment;
use krabka_format_config::properties::review::Review;
use krabka_format_config::properties::server_properties::ServerProperties;
use krabka_format_formatter::ids::{Entropy, NodeId, Uuid};
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::pasted;
use krabka_format_formatter::internal::shown::{Refused, Shown};
use krabka_format_formatter::internal::voters::reachability::{
    Destination, HostKind, expand_short_ipv4, is_valid_host,
};
use krabka_format_formatter::internal::voters::{VoterSet, parse_initial_controllers};
use krabka_format_formatter::voters::ListenerName;
use krabka_format_formatter::{Code, Note};

use super::rules;

declare_rules! {
    fn static_quorum() {
        name: "initial-controllers/static-quorum",
        code: QuorumModesMixed,
        check: Error,
        message: "controller.quorum.voters defines a static quorum, which takes no \
                  --initial-controllers.",
        help: "For a dynamic quorum, replace the key with controller.quorum.bootstrap.servers.",
    }

    fn host_unknown(listener: &str) {
        name: "initial-controllers/host-unknown",
        code: ServerProperties,
        check: Error,
        message: "the listener {listener} has no host at which other nodes reach this controller.",
        help: "Add the listener to advertised.listeners, or pass ID@HOST:PORT instead of this file.",
    }

    fn servers_differ(other: Detail<'_>) {
        name: "initial-controllers/servers-differ",
        code: VoterSetsDiffer,
        check: Error,
        message: "controller.quorum.bootstrap.servers lists other controllers than {other}.",
        help: "Give all controllers the same list, and pass only the files of one cluster.",
    }
}

/// Collects the controllers from the command's operands.
#[derive(Debug, Default)]
pub struct InitialControllers {
    nodes: Vec<ClusterNode>,
    addresses: Vec<ControllerAddress>,
    notes: Vec<Note>,
}

#[derive(Debug)]
struct ControllerAddress {
    node_id: NodeId,
    host: String,
    port: u16,
    /// The operand, for messages.
    source: String,
}

impl InitialControllers {
    /// Returns whether an operand looks like `ID@HOST:PORT` rather than a file name.
    pub fn is_value(operand: &str) -> bool {
        let is_id = |id: &str| id.bytes().all(|byte| byte.is_ascii_digit());
        let Some((id, address)) = operand.split_once('@') else {
            return false;
        };
        // Accept a missing port or a mistyped id here, so that it is reported as a malformed value.
        // File names rarely have either shape.
        (is_id(id) || address.contains(':')) && !operand.contains('/')
    }

    /// Adds `ID@HOST:PORT`, or a comma-separated list of such values.
    pub fn add_values(&mut self, list: &str) -> Result<(), Diagnostic> {
        // As in `--initial-controllers`, a comma may end the list.
        let values = list.split(',').map(|value| value.trim_matches(' '));
        for value in values.filter(|value| !value.is_empty()) {
            let address = ControllerAddress::parse(value).ok_or_else(|| malformed(value))?;
            self.addresses.push(address);
        }
        Ok(())
    }

    /// Adds the configuration of a node. A broker is compared with the others, but is not listed.
    ///
    /// The findings of `check` become notes. Only an error that affects the list refuses the file.
    pub fn add_file(
        &mut self,
        path: &str,
        mut file: ServerProperties<'_>,
    ) -> Result<(), Diagnostic> {
        let config = NodeConfig::read(&file);
        // An error in reading the file may hide the key that has the controller's address.
        let mut read_findings = file.findings().into_iter();
        let read_error = read_findings.find(Diagnostic::is_fatal);
        let config = read_error.map_or(config, Err);
        let review = Review::from_borrowed(&mut file, &NodeEnvironment::default());
        let others = review
            .findings
            .iter()
            .filter(|found| config.as_ref().err() != Some(found));
        self.notes.extend(others.map(Note::from));
        let config = config.map_err(|found| refusal(&found))?;
        if config.quorum.is_static() {
            return Err(refusal(&file.finding(VOTERS, static_quorum())));
        }
        match config.listeners.controller_endpoints().first() {
            Some(listener) if config.roles.is_controller => {
                let port = u16::try_from(listener.port).ok().filter(|port| *port != 0);
                let Some(port) = port.filter(|_| can_be_voter_host(&listener.host)) else {
                    return Err(refusal(
                        &file.finding(LISTENERS, host_unknown(&listener.name)),
                    ));
                };
                self.addresses.push(ControllerAddress {
                    node_id: config.node_id,
                    host: listener.host.clone(),
                    port,
                    source: Shown(path).to_string(),
                });
            }
            _ => {
                let text = format!("{} is a broker, so it is not in the list.", Shown(path));
                self.notes
                    .push(Note::new(Code::VotersWithoutThisNode, text));
            }
        }
        self.nodes.push(ClusterNode::from_config(config));
        Ok(())
    }

    /// Compares the controllers, and gives each a new directory id.
    pub fn finish(&mut self, entropy: &mut dyn Entropy) -> Result<VoterSet, Diagnostic> {
        if self.addresses.is_empty() {
            let text = "no file has the controller role. Pass the controllers' server.properties.";
            return Err(Diagnostic::new(Code::NoFirstVoter, text));
        }
        let between_files = rules::check_all(&self.nodes, false).into_iter();
        let mut errors = between_files.filter(Diagnostic::is_fatal);
        if let Some(error) = errors
            .next()
            .or_else(|| check_same_bootstrap_servers(&self.nodes))
        {
            return Err(refusal(&error));
        }
        self.refuse_duplicates()?;
        self.notes.extend(self.unlisted_server_notes());
        self.notes.extend(self.loopback_note());

        let mut directory_ids = Vec::new();
        let mut entries = Vec::new();
        for address in &self.addresses {
            let id = Uuid::generate(entropy, &|id| directory_ids.contains(id));
            let id = id.map_err(|error| Diagnostic::new(Code::NoEntropy, error))?;
            directory_ids.push(id);
            entries.push(format!("{address}:{id}"));
        }
        // Parse the list as a format would, so that the format accepts it.
        let voters = parse_initial_controllers(&entries.join(","), &ListenerName::default());
        voters.map_err(|error| Diagnostic::new(error.code(), error))
    }

    /// Returns the notes on the operands so far. They may explain a refusal.
    pub fn notes(&self) -> &[Note] {
        &self.notes
    }

    fn refuse_duplicates(&self) -> Result<(), Diagnostic> {
        let mut by_id = BTreeMap::new();
        let mut by_address = BTreeMap::new();
        for address in &self.addresses {
            let source = &address.source;
            if let Some(earlier) = by_id.insert(address.node_id, source) {
                let id = address.node_id;
                let text = format!(
                    "{earlier} and {source} both have node id {id}. Give each controller its own id."
                );
                return Err(Diagnostic::new(Code::NodeIdRepeated, text));
            }
            let destination = address.destination();
            if let Some(earlier) = by_address.insert(destination.clone(), source) {
                let text = format!(
                    "{earlier} and {source} both have the address {destination}. Give each controller its own address."
                );
                return Err(Diagnostic::new(Code::VoterAddressRepeated, text));
            }
        }
        Ok(())
    }

    /// Returns a note if only some controllers have a loopback address. A proxy on each machine
    /// could make that work.
    fn loopback_note(&self) -> Option<Note> {
        let with_kind = |kind| {
            self.addresses
                .iter()
                .find(|address| HostKind::of(&address.host) == kind)
        };
        let local = with_kind(HostKind::Loopback)?;
        let remote = with_kind(HostKind::Other)?;
        let text = format!(
            "{local} is a different machine on each node, but {remote} is not. Unless all nodes run \
             on one machine, use hosts that every node can resolve."
        );
        Some(Note::new(Code::VotersOnOwnMachine, text))
    }

    /// Returns a note for each bootstrap server that is not in the list. It may be a forgotten
    /// controller, but also a load balancer or a controller that joins later.
    fn unlisted_server_notes(&self) -> Vec<Note> {
        let listed: BTreeSet<Destination> = self
            .addresses
            .iter()
            .map(ControllerAddress::destination)
            .collect();
        let servers: BTreeSet<Destination> = controllers(&self.nodes)
            .flat_map(bootstrap_destinations)
            .collect();
        let note = |server: &Destination| {
            let text = format!(
                "controller.quorum.bootstrap.servers has {server}, which is not in the list. If it \
                 is an initial controller, pass its file too."
            );
            Note::new(Code::NotChecked, text)
        };
        servers.difference(&listed).map(note).collect()
    }
}

impl ControllerAddress {
    fn parse(value: &str) -> Option<Self> {
        let (node_id, address) = value.split_once('@')?;
        let (host, port) = address.rsplit_once(':')?;
        let in_brackets = host.strip_circumfix('[', ']');
        let host = in_brackets.or(Some(host).filter(|host| !host.contains(':')))?;
        Some(Self {
            node_id: NodeId::new(node_id.parse().ok()?).ok()?,
            host: can_be_voter_host(host).then(|| host.into())?,
            port: port.parse().ok().filter(|port| *port != 0)?,
            source: Shown(value).to_string(),
        })
    }

    fn destination(&self) -> Destination {
        Destination::new(&self.host, self.port)
    }
}

impl core::fmt::Display for ControllerAddress {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        let Self {
            node_id,
            host,
            port,
            ..
        } = self;
        if host.contains(':') {
            write!(f, "{node_id}@[{host}]:{port}")
        } else {
            write!(f, "{node_id}@{host}:{port}")
        }
    }
}

/// Returns whether other nodes can use a host, exactly as it is written, to reach a controller.
fn can_be_voter_host(host: &str) -> bool {
    is_valid_host(host)
        && HostKind::of(host) != HostKind::Wildcard
        && expand_short_ipv4(host).is_none()
}

fn malformed(value: &str) -> Diagnostic {
    let invisible = pasted::invisible_character(value);
    let expanded = value.split(['@', ':']).nth(1).and_then(expand_short_ipv4);
    let cause = match (invisible, expanded) {
        (Some(found), _) => format!(" It includes {found}."),
        (None, Some(address)) => format!(" Kafka would read the host as {address}."),
        (None, None) => String::new(),
    };
    let text = format!(
        "'{}' is not ID@HOST:PORT, as in 1@c1:9093 or 1@[fd00::1]:9093. Use the host at which other \
         nodes reach the controller, and no directory id.{cause}",
        Refused(value)
    );
    Diagnostic::new(Code::Usage, text)
}

fn refusal(found: &Diagnostic) -> Diagnostic {
    Diagnostic::new(found.code(), found)
}

fn bootstrap_destinations(node: &ClusterNode) -> BTreeSet<Destination> {
    let servers = node.config.quorum.bootstrap_servers.iter();
    servers.map(Address::destination).collect()
}

/// Checks that all controllers have the same bootstrap servers. Each may omit its own address.
fn check_same_bootstrap_servers(nodes: &[ClusterNode]) -> Option<Diagnostic> {
    let with_own_address = |node: &ClusterNode| {
        let mut servers = bootstrap_destinations(node);
        servers.extend(node.config.configured_quorum().own);
        servers
    };
    let first = controllers(nodes).next()?;
    let differs = |node: &&ClusterNode| {
        bootstrap_destinations(node) != bootstrap_destinations(first)
            && with_own_address(node) != with_own_address(first)
    };
    let other = controllers(nodes).find(differs)?;
    let problem = servers_differ(&first.place(BOOTSTRAP_SERVERS));
    Some(other.finding(BOOTSTRAP_SERVERS, problem))
}
