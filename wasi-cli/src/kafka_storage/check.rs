//! `kafka-storage check`: whether the `server.properties` of several nodes form one cluster.

use krabka_format_core::check::{Checked, CheckedNode, Finding, is_own_machine};
use krabka_format_core::features::KafkaRelease;
use krabka_format_core::filesystem::components;
use krabka_format_core::ids::GivenClusterId;
use krabka_format_core::shown::Shown;
use krabka_format_core::{Code, ExitCode};

use super::arguments::Flag;
use super::config::{BOOTSTRAP_SERVERS, Config, Fault, File, Listener, METADATA_LOG_DIR, VOTERS};
use super::{Call, Refusal, release, settings};
use crate::ending::close;
use crate::render;

const NAMES: &str = "controller.listener.names";

/// A file that Kafka accepts.
struct Node<'a> {
    path: &'a str,
    file: File<'a>,
    config: Config,
}

impl Node<'_> {
    fn finding(&self, key: &str, code: Code, message: String) -> Finding {
        Finding::new(self.file.line(key), code, message).in_file(self.path)
    }

    fn place(&self, key: &str) -> String {
        format!("{}:{}", Shown(self.path), self.file.line(key))
    }

    /// Returns the key and the host of each address that other nodes connect to.
    fn hosts(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let Config {
            voters,
            bootstrap_servers,
            listeners,
            ..
        } = &self.config;
        let key = if listeners.advertised.is_some() {
            "advertised.listeners"
        } else {
            "listeners"
        };
        let own = listeners
            .advertised
            .as_ref()
            .unwrap_or(&listeners.bound)
            .iter();
        let own = own
            .filter(|one| !matches!(&*one.host, "" | "0.0.0.0" | "::"))
            .map(move |one| (key, &*one.host));
        let voters = voters.values().map(|(host, _)| (VOTERS, &**host));
        voters
            .chain(
                bootstrap_servers
                    .iter()
                    .map(|(host, _)| (BOOTSTRAP_SERVERS, &**host)),
            )
            .chain(own)
    }
}

pub(super) fn run(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let dialect = release::find(call)?.dialect;
    let (mut nodes, mut findings) = (Vec::new(), Vec::new());
    for path in &call.arguments.files {
        let told = |Fault {
                        line, code, text, ..
                    }| Finding::new(line, code, text).in_file(path);
        let read = File::read(path, call.form, call.variables, dialect).and_then(|file| {
            let config = Config::read(&file);
            findings.extend(file.notes.take().into_iter().map(told));
            Ok(Node {
                path,
                config: config?,
                file,
            })
        });
        match read {
            Ok(node) => nodes.push(node),
            Err(fault) => findings.push(told(fault)),
        }
    }
    // A file that Kafka refuses may be that of a voter.
    let is_whole = nodes.len() == call.arguments.files.len();
    findings.extend(as_command_lines(&nodes));
    findings.extend(voters(&nodes, is_whole));
    findings.extend(listener_names(&nodes));
    findings.extend(own_machine(&nodes));
    findings.extend(nodes.iter().filter_map(temporary));
    let order = |one: &Finding| {
        call.arguments
            .files
            .iter()
            .position(|path| Some(path) == one.file.as_ref())
    };
    findings.sort_by_cached_key(|one| (order(one), one.line));
    let checked = Checked::with(nodes.len(), findings);
    drop(nodes);
    if call.arguments.has(Flag::Json) {
        call.say(checked.to_json());
    } else {
        call.console.print_all(&render::checked(&checked));
    }
    Ok(close(checked.exit_code, call.console))
}

/// Applies the rules of `krabka-format check`, to which each file is a line. The files do not have
/// the flags of the quorum, so [`voters`] judges that.
fn as_command_lines(nodes: &[Node<'_>]) -> Vec<Finding> {
    let line = |(number, node): (usize, &Node<'_>)| {
        let mut settings = settings::of_config(&node.config);
        settings.cluster_id = Some(GivenClusterId::as_typed("AQIDBAUGBwgJCgsMDQ4PEA"));
        settings.features.release = Some(KafkaRelease::LATEST.latest(false).name().into());
        Some(CheckedNode::new(number, settings.check().ok()?))
    };
    let lines: Vec<CheckedNode> = nodes.iter().enumerate().filter_map(line).collect();
    let placed = |finding: Finding| {
        let node = nodes.get(finding.line)?;
        match finding.code {
            Code::NoFirstVoter | Code::QuorumModesMixed => None,
            Code::NodeIdRepeated => {
                let (other, rest) = finding.message.strip_prefix("line ")?.split_once(' ')?;
                let other = nodes.get(other.parse::<usize>().ok()?)?.place("node.id");
                Some(node.finding("node.id", finding.code, format!("{other} {rest}")))
            }
            code => Some(node.finding(node.config.log_dirs.0, code, finding.message)),
        }
    };
    Checked::of(&lines, Vec::new())
        .findings
        .into_iter()
        .filter_map(placed)
        .collect()
}

fn voters(nodes: &[Node<'_>], is_whole: bool) -> Vec<Finding> {
    let mut findings = Vec::new();
    let controllers = || nodes.iter().filter(|node| node.config.roles.is_controller);
    let is_static = |node: &&Node<'_>| !node.config.voters.is_empty();
    let Some(first) = controllers()
        .find(is_static)
        .or_else(|| nodes.iter().find(is_static))
    else {
        return findings;
    };
    let (expected, place) = (&first.config.voters, first.place(VOTERS));
    for node in nodes {
        if is_static(&node) && node.config.voters != *expected {
            let text = format!("{VOTERS} differs from {place}. Give all nodes the same list.");
            findings.push(node.finding(VOTERS, Code::VoterSetsDiffer, text));
        } else if !is_static(&node) && node.config.roles.is_controller {
            let text = format!(
                "this controller has a dynamic quorum, but {place} has a static one. These nodes would not form one quorum."
            );
            findings.push(node.finding(BOOTSTRAP_SERVERS, Code::QuorumModesMixed, text));
        }
    }
    for (id, (host, port)) in expected {
        let is_same = |(other, address): (&i32, &(String, u16))| {
            other < id && *address == (host.clone(), *port)
        };
        if expected.iter().any(is_same) {
            let text = format!(
                "voter {id} has the address {}:{port} of another voter.",
                Shown(host)
            );
            findings.push(first.finding(VOTERS, Code::VoterAddressRepeated, text));
        }
        let Some(node) = controllers().find(|node| node.config.node_id.get() == *id) else {
            // One file is checked by itself.
            if is_whole && nodes.len() > 1 {
                let text =
                    format!("{VOTERS} names node {id}, but no file is that of this controller.");
                findings.push(first.finding(VOTERS, Code::VoterWithoutNode, text));
            }
            continue;
        };
        let listeners = &node.config.listeners;
        let all = listeners
            .bound
            .iter()
            .chain(listeners.advertised.iter().flatten());
        let own: Vec<&Listener> = all
            .filter(|one| Some(&one.name) == listeners.controller_names.first())
            .collect();
        if let Some(bound) = own
            .first()
            .filter(|_| own.iter().all(|one| one.port != i32::from(*port)))
        {
            let text = format!(
                "the listener {} has port {}, but {place} has port {port} for node {id}.",
                Shown(&bound.name),
                bound.port
            );
            findings.push(node.finding("listeners", Code::ListenerMismatch, text));
        }
    }
    findings
}

/// Checks that each node uses a listener that every controller, and every other broker, has.
fn listener_names(nodes: &[Node<'_>]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for node in nodes {
        let name = node
            .config
            .listeners
            .controller_names
            .first()
            .map(|name| name.to_uppercase())
            .unwrap_or_default();
        let lacks = |other: &&Node<'_>| {
            other.config.roles.is_controller
                && !other.config.listeners.controller_names.contains(&name)
        };
        if let Some(other) = nodes.iter().find(lacks) {
            let text = format!(
                "the controller listener name is {}, which {} lacks. Give all nodes the same listener name.",
                Shown(&name),
                other.place(NAMES)
            );
            findings.push(node.finding(NAMES, Code::ListenerNamesDiffer, text));
        }
        let Some(name) = node
            .config
            .listeners
            .inter_broker(&node.file)
            .ok()
            .filter(|_| node.config.roles.is_broker)
        else {
            continue;
        };
        let lacks = |other: &&Node<'_>| {
            other.config.roles.is_broker
                && other
                    .config
                    .listeners
                    .of_broker()
                    .all(|one| one.name != name)
        };
        if let Some(other) = nodes.iter().find(lacks) {
            let text = format!(
                "the listener between brokers is {}, which {} lacks.",
                Shown(&name),
                other.place("listeners")
            );
            findings.push(node.finding(
                "inter.broker.listener.name",
                Code::ListenerNamesDiffer,
                text,
            ));
        }
    }
    findings
}

/// Looks for `localhost` in a cluster whose files name another host too.
fn own_machine(nodes: &[Node<'_>]) -> Vec<Finding> {
    // Clients on the node's machine may have a listener of their own.
    let between = |node: &Node<'_>, host: &str| {
        let listeners = &node.config.listeners;
        let name = listeners.inter_broker(&node.file).ok();
        let mut own = listeners
            .of_broker()
            .filter(|one| one.host == host)
            .peekable();
        own.peek().is_none()
            || own.any(|one| Some(&one.name) == name.as_ref())
            || listeners.of_controller().iter().any(|one| one.host == host)
    };
    let hosts = || {
        nodes
            .iter()
            .flat_map(|node| node.hosts().map(move |(key, host)| (node, key, host)))
    };
    let hosts =
        || hosts().filter(|(node, key, host)| !key.ends_with("listeners") || between(node, host));
    let Some((other, key, host)) = hosts()
        .find(|(.., host)| !is_own_machine(host))
        .filter(|_| nodes.len() > 1)
    else {
        return Vec::new();
    };
    let (place, other) = (other.place(key), Shown(host));
    let mut findings: Vec<Finding> = hosts().filter(|(.., host)| is_own_machine(host)).map(|(node, key, host)| {
        let text = format!("{key} has the host {}, which is another machine on each node, but {place} has {other}. Give a host that all nodes can resolve.", Shown(host));
        node.finding(key, Code::LocalhostAmongHosts, text)
    }).collect();
    findings.dedup();
    findings
}

fn temporary(node: &Node<'_>) -> Option<Finding> {
    let (key, paths) = &node.config.log_dirs;
    let mut paths = paths
        .iter()
        .map(|path| (*key, path))
        .chain([(METADATA_LOG_DIR, &node.config.metadata_log_dir)]);
    let (key, path) = paths.find(|(_, path)| {
        path.starts_with('/') && matches!(components(path)[..], ["tmp", ..] | ["var", "tmp", ..])
    })?;
    let text = format!(
        "{} is in a directory that the system empties. Set {key} to a path that lasts.",
        Shown(path)
    );
    Some(node.finding(key, Code::TemporaryLogDirectory, text))
}
