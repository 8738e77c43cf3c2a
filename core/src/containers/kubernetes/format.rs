//! An init container with this program, against the node that starts after it.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString as _};
use alloc::sync::Arc;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use super::container::Container;
use super::names::{Name, Names};
use super::workload::Pod;
use crate::Code;
use crate::check::flags::CheckedNode;
use crate::check::result::{Checked, Finding};
use crate::config::address::Address;
use crate::config::dialect::Dialect;
use crate::config::node::NodeConfig;
use crate::config::review::FIRST_VOTERS;
use crate::containers::images::Variable;
use crate::containers::instance::Reviewed;
use crate::containers::member::FirstVoters;
use crate::containers::mounts::Mounts;
use crate::containers::text::Text;
use crate::format::{Quorum, Request};
use crate::ids::GivenClusterId;
use crate::layout::Layout;
use crate::problems::Problem;
use crate::problems::configuration::kubernetes as problem;
use crate::rules::configuration::{ConfigFinding, Place};
use crate::voters::Endpoint;

/// The flags whose values no rule needs, each with an argument that stands in for it.
const NOT_NEEDED: [[&str; 2]; 4] = [
    ["--found-until", "--found-until=2000-01-01T00:00:00Z"],
    ["--replaced-nodes", "--replaced-nodes="],
    ["--add-scram", "--add-scram-file=users"],
    ["--add-scram-file", "--add-scram-file=users"],
];

fn stand_in(flag: &str) -> Option<&'static str> {
    let mut all = NOT_NEEDED.into_iter();
    all.find_map(|[name, stand_in]| (name == flag).then_some(stand_in))
}

/// The parser of the command line of `krabka-format`, which the caller has.
pub trait Formatter {
    /// Returns what these arguments format, or `None` if they name another command. The line of the
    /// result is not used.
    fn parse(&self, arguments: &[String]) -> Option<Result<CheckedNode, Finding>>;
}

/// The format of one pod.
pub(super) struct Format<'a> {
    pod: Pod<'a>,
    place: Place,
    node: CheckedNode,
    mounts: Mounts,
}

impl<'a> Format<'a> {
    /// Returns `None` if the container runs another command than a format.
    pub(super) fn of(
        container: Container<'_>,
        pod: Pod<'a>,
        name: &Arc<str>,
        formatter: &dyn Formatter,
    ) -> Result<Option<Self>, ConfigFinding> {
        let place = container.command_place.in_service(Some(name));
        let has_command = container.yaml.at(&["command"]).is_some();
        let mut arguments = Zeroizing::new(Vec::<String>::new());
        for argument in container.arguments.iter().skip(has_command.into()) {
            if let Some(known) = argument.value.known() {
                arguments.push(known.into());
                continue;
            }
            let flag = argument.value.text.split('=').next().unwrap_or_default();
            let before = arguments.pop_if(|last| stand_in(last).is_some());
            let Some(stand_in) = stand_in(before.as_deref().unwrap_or(flag)) else {
                let needed = argument.value.needed_variable(flag).unwrap_or_default();
                return Err(ConfigFinding::new(&place, problem::format_needs(&needed)));
            };
            if !arguments.iter().any(|earlier| earlier == stand_in) {
                arguments.push(stand_in.into());
            }
        }
        let parsed = formatter.parse(&arguments).transpose();
        let parsed = parsed.map_err(|refused| as_finding(&refused, &place))?;
        Ok(parsed.map(|mut node| {
            node.name = Some(Arc::clone(name));
            Self {
                pod,
                place,
                node,
                mounts: container.mounts,
            }
        }))
    }

    const fn request(&self) -> &Request {
        &self.node.request
    }

    fn findings(&self, problems: Vec<Problem>) -> Vec<ConfigFinding> {
        let finding = |problem| ConfigFinding::new(&self.place, problem);
        problems.into_iter().map(finding).collect()
    }

    /// Returns the first voters, with their ids.
    fn voters(&self) -> BTreeMap<i32, &Endpoint> {
        match self.request().quorum() {
            Quorum::Standalone(own) => [(self.request().node_id().get(), own)].into(),
            Quorum::InitialControllers(voters) => {
                (voters.iter().map(|it| (it.node_id, &it.endpoint))).collect()
            }
            Quorum::Static | Quorum::NoInitialControllers => BTreeMap::new(),
        }
    }

    pub(super) fn first_voters(&self) -> FirstVoters {
        let address = |(id, Endpoint { host, port, .. }): (i32, &Endpoint)| {
            let (host, port) = (host.clone(), *port);
            (id, Address { host, port })
        };
        FirstVoters {
            voters: self.voters().into_iter().map(address).collect(),
            place: self.place.clone(),
        }
    }

    /// Compares the format with a node of Apache Kafka, which then has the cluster id of the format.
    pub(super) fn against_kafka(&self, reviewed: &mut Reviewed) -> Vec<ConfigFinding> {
        let request = self.request();
        let (review, mut problems) = (&reviewed.review, Vec::new());
        problems.extend(self.other_layout(review.dialect));
        let is_unstable = review.config.as_ref().is_none_or(|it| it.is_unstable);
        if request.layout() == Layout::Kafka {
            problems.extend(self.later_release(review.dialect, is_unstable));
        }
        if let Some(config) = &review.config {
            problems.extend(self.other_node_id(config.node_id.get()));
            problems.extend(self.other_directories(&config.storage.paths(), &reviewed.mounts));
            problems.extend(self.other_quorum(config));
        }
        if let Some(id) = request.cluster_id().map(GivenClusterId::kafka_text) {
            // The start script formats again, and refuses a directory of another cluster.
            let of_script = reviewed
                .cluster_id
                .as_ref()
                .and_then(|it| it.value.as_ref());
            if let Some(other) = of_script.filter(|other| other.trim() != id) {
                problems.push(problem::other_cluster_id(&id, other));
            }
            let variable = Variable::at(self.place.clone(), String::new(), Some(id.into()));
            reviewed.cluster_id = Some(variable);
        }
        reviewed.generates_cluster_id = false;
        reviewed.review.not_checked.remove(FIRST_VOTERS);
        self.findings(problems)
    }

    /// Compares the format with those flags of a broker of krabka that are given.
    pub(super) fn against_krabka(&self, broker: &Container<'_>) -> Vec<ConfigFinding> {
        let request = self.request();
        if request.layout() != Layout::Krabka {
            return self.findings(Vec::from([problem::layout_of_kafka()]));
        }
        let value = |flag: &str| {
            let mut words = broker.arguments.iter().map(|argument| &argument.value);
            let word = words.find(|word| word.text.split('=').next() == Some(flag))?;
            let joined = word.text.split_once('=').map(|(_, value)| word.part(value));
            let value: Text = joined.or_else(|| words.next().cloned())?;
            value.known().map(String::from)
        };
        let mut problems = Vec::new();
        let id = value("--broker-id").and_then(|id| id.parse().ok());
        problems.extend(id.and_then(|id| self.other_node_id(id)));
        let directory = Vec::from_iter(value("--log-dir"));
        problems.extend(self.other_directories(&directory, &broker.mounts));
        if let Some((given, other)) = request.cluster_id().zip(value("--cluster-id"))
            && GivenClusterId::parse(&other).is_ok_and(|other| other.id != given.id)
        {
            problems.push(problem::other_cluster_id(&given.text, &other));
        }
        self.findings(problems)
    }

    /// Kafka starts on krabka's layout, but with its own first records. Only a dynamic quorum of 4.4
    /// takes the seeded ones.
    fn other_layout(&self, dialect: Dialect) -> Option<Problem> {
        let request = self.request();
        if request.layout() == Layout::Kafka {
            return None;
        }
        let may_keep_seed = dialect.is_since("4.4") && !self.voters().is_empty();
        let is_seeded = self.node.has_scram_file || request.has_chosen_records();
        if is_seeded && !may_keep_seed {
            return Some(problem::seed_for_krabka());
        }
        Some(problem::layout_of_krabka())
    }

    /// A node stops on a `metadata.version` that it does not know (`BootstrapMetadata`).
    fn later_release(&self, dialect: Dialect, is_unstable: bool) -> Option<Problem> {
        let version = self.request().features().metadata_version();
        let release = dialect.release;
        (dialect.is_known && version > release.latest(is_unstable))
            .then(|| problem::release_too_late(version.name(), release.name()))
    }

    fn other_node_id(&self, id: i32) -> Option<Problem> {
        let formatted = self.request().node_id().get();
        (formatted != id).then(|| problem::other_node_id(formatted, id))
    }

    /// The containers may have one directory at different paths. The first is that of the metadata log.
    fn other_directories(&self, paths: &[String], mounts: &Mounts) -> Option<Problem> {
        if self.mounts.has_others || mounts.has_others {
            return None;
        }
        let formatted = self.request().log_directories().iter();
        let formatted: Vec<_> = formatted.map(|path| self.mounts.storage_of(path)).collect();
        let is_formatted = |path: &&String| {
            let storage = mounts.storage_of(path);
            storage.is_some() && formatted.contains(&storage)
        };
        if let Some(path) = paths.iter().find(|path| !is_formatted(path)) {
            return Some(problem::directory_not_formatted(path));
        }
        let metadata = paths.first()?;
        (formatted.first() != Some(&mounts.storage_of(metadata)))
            .then(|| problem::other_metadata_directory(metadata))
    }

    fn other_quorum(&self, config: &NodeConfig) -> Option<Problem> {
        let is_dynamic = config.roles.is_controller && !config.quorum.is_static();
        if is_dynamic && *self.request().quorum() == Quorum::Static {
            return Some(problem::no_first_voters());
        }
        let own = *self.voters().get(&config.node_id.get())?;
        if !config.roles.is_controller {
            return Some(problem::voter_is_broker(config.node_id.get()));
        }
        let name = config.listeners.of_quorum()?;
        (own.listener != name).then(|| problem::other_listener_name(&own.listener, &name))
    }
}

fn as_finding(found: &Finding, place: &Place) -> ConfigFinding {
    ConfigFinding::new(place, Problem::of_error(found.code, &found.message))
}

/// Applies the rules about a file of flags to the pods that share a cluster id, or else a workload.
pub(super) fn compare(formats: Vec<Format<'_>>, names: &Names<'_>) -> Vec<ConfigFinding> {
    let mut clusters = BTreeMap::<_, Vec<Format<'_>>>::new();
    for format in formats {
        let workload = format.pod.workload;
        let id = format.request().cluster_id().map(|it| it.id.to_string());
        let id = id.ok_or(&workload.object.name);
        let cluster = (id, workload.namespace, &workload.object.profiles.0);
        clusters.entry(cluster).or_default().push(format);
    }
    let mut found = Vec::new();
    for formats in clusters.into_values() {
        let lacks_a_replica = formats.iter().take(1).any(|format| {
            let mut voters = format.voters().into_values();
            voters.any(|it| matches!(names.resolve(format.pod, &it.host), Name::NoSuchReplica))
        });
        let (mut places, mut nodes) = (Vec::new(), Vec::new());
        for (line, format) in formats.into_iter().enumerate() {
            places.push(format.place);
            nodes.push(CheckedNode {
                line,
                ..format.node
            });
        }
        for finding in Checked::of(&nodes, Vec::new()).findings {
            // Other manifests may have the other nodes.
            let is_certain = match finding.code {
                Code::NoFirstVoter => false,
                Code::VoterWithoutNode => lacks_a_replica,
                _ => true,
            };
            if is_certain && let Some(place) = places.get(finding.line) {
                found.push(as_finding(&finding, place));
            }
        }
    }
    found
}
