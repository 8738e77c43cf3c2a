//! A container in which this program formats, by itself and against the node that starts after it.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use super::credentials;
use super::images::Variable;
use super::instance::{Instance, Reviewed};
use super::member::FirstVoters;
use super::mounts::Mounts;
use super::runtime::{Security, User};
use super::text::Text;
use crate::Code;
use crate::check::flags::CheckedNode;
use crate::check::result::{Checked, Finding};
use crate::config::address::Address;
use crate::config::dialect::Dialect;
use crate::config::node::NodeConfig;
use crate::config::review::FIRST_VOTERS;
use crate::format::{Quorum, Request};
use crate::ids::GivenClusterId;
use crate::layout::Layout;
use crate::problems::Problem;
use crate::problems::configuration::formatter as problem;
use crate::rules::configuration::{ConfigFinding, Place};
use crate::voters::Endpoint;

/// The user of this program's images.
pub(super) const OWN_USER: u32 = 65_532;

const SCRAM_FILE: &str = "--add-scram-file";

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

/// Returns the name of an image without its registry, owner and tag.
pub(super) fn image_name(image: &str) -> &str {
    let image = image.split('@').next().unwrap_or_default();
    let name = image.rsplit('/').next().unwrap_or_default();
    name.split(':').next().unwrap_or_default()
}

/// An image of this program, as `packaging/dist` names it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Build {
    Native,
    /// The `.wasm` that ends a refusal with a trap.
    Init,
    Wasm,
    Runwasi,
    Other,
}

impl Build {
    pub(super) fn of(image_name: &str) -> Option<Self> {
        Some(match image_name.strip_prefix("krabka-format")? {
            "" => Self::Native,
            "-init" => Self::Init,
            "-wasm" => Self::Wasm,
            "-runwasi" => Self::Runwasi,
            _ => Self::Other,
        })
    }

    /// Returns the fault of a container that names a program which the image lacks.
    pub(super) fn lacks(self, process: &Process) -> Option<Problem> {
        let program = process.words.first().filter(|_| process.names_program)?;
        let program = program.known()?;
        let has_it = match self {
            Self::Native => {
                matches!(
                    program,
                    "krabka-format" | "/krabka-format" | "/usr/bin/krabka-format"
                ) || program.starts_with("/usr/libexec/krabka-format/")
            }
            Self::Init | Self::Wasm | Self::Runwasi => program.ends_with("krabka-format.wasm"),
            Self::Other => true,
        };
        (!has_it && process.mounts.find(program).is_none()).then(problem::program_missing)
    }
}

/// A container, as the rules about a format see it.
pub(super) struct Process {
    pub(super) words: Vec<Text>,
    /// True if the first word replaces the entry point of the image.
    pub(super) names_program: bool,
    pub(super) place: Place,
    pub(super) mounts: Mounts,
    pub(super) user: Option<u32>,
}

/// Returns the user of a container, if it is known. `of_image` is that of its image.
pub(super) fn user(security: &Security, of_image: Option<u32>) -> Option<u32> {
    match security.user.as_ref().map(|user| user.value) {
        None => of_image,
        Some(User::Id(id)) => Some(id),
        Some(User::OfImage) => of_image.filter(|id| *id != OWN_USER),
        Some(User::NotKnown) => None,
    }
}

pub(super) fn user_of_node(node: &Instance) -> Option<u32> {
    let of_image = node.reference.map(|reference| reference.traits().user.uid);
    user(&node.runtime.security, of_image)
}

/// The format of one container.
pub(super) struct Format {
    process: Process,
    node: CheckedNode,
}

impl Format {
    /// Returns `None` if the container runs `doctor`, which only keeps a node down.
    pub(super) fn of(
        mut process: Process,
        name: &Arc<str>,
        formatter: &dyn Formatter,
    ) -> Result<Option<Self>, ConfigFinding> {
        process.place = process.place.in_service(Some(name));
        let (place, mut arguments) = (&process.place, Zeroizing::new(Vec::<String>::new()));
        let other_command = || ConfigFinding::new(place, problem::other_command());
        let mut words = process.words.iter().peekable();
        if let Some(program) = words.next_if(|_| process.names_program)
            && program.text.contains("kafka-storage")
        {
            return Err(other_command());
        }
        if words.peek().is_some_and(|first| *first.text == "doctor") {
            return Ok(None);
        }
        for word in words {
            if let Some(known) = word.known() {
                arguments.push(known.into());
                continue;
            }
            let flag = word.text.split('=').next().unwrap_or_default();
            let before = arguments.pop_if(|last| stand_in(last).is_some());
            let Some(stand_in) = stand_in(before.as_deref().unwrap_or(flag)) else {
                let needed = word.needed_variable(flag).unwrap_or_default();
                return Err(ConfigFinding::new(place, problem::format_needs(&needed)));
            };
            if !arguments.iter().any(|earlier| earlier == stand_in) {
                arguments.push(stand_in.into());
            }
        }
        let parsed = formatter.parse(&arguments).ok_or_else(other_command)?;
        let mut node = parsed.map_err(|refused| as_finding(&refused, place))?;
        node.name = Some(Arc::clone(name));
        Ok(Some(Self { process, node }))
    }

    pub(super) const fn request(&self) -> &Request {
        &self.node.request
    }

    pub(super) fn findings(
        &self,
        problems: impl IntoIterator<Item = Problem>,
    ) -> Vec<ConfigFinding> {
        let finding = |problem| ConfigFinding::new(&self.process.place, problem);
        problems.into_iter().map(finding).collect()
    }

    /// Returns the value of a flag. That of a switch is the next word, or empty.
    fn flag(&self, name: &str) -> Option<Text> {
        let mut words = self.process.words.iter();
        let word = words.find(|word| word.text.split('=').next() == Some(name))?;
        let joined = word.text.split_once('=').map(|(_, value)| word.part(value));
        Some(joined.or_else(|| words.next().cloned()).unwrap_or_default())
    }

    /// Applies the rules that need no node.
    pub(super) fn judge(&self) -> Vec<ConfigFinding> {
        let (request, mut problems) = (self.request(), Vec::new());
        if self.flag("--dry-run").is_some() {
            problems.push(problem::writes_nothing());
        }
        if !request.ignore_formatted {
            problems.push(problem::second_run_refused());
        }
        let is_founder = self.voters().contains_key(&request.node_id().get());
        if is_founder && self.flag("--found-until").is_none() {
            problems.push(problem::founding_unguarded());
        }
        let mut mounted =
            (request.log_directories().iter()).filter_map(|path| self.process.mounts.find(path));
        if mounted.any(|mounted| mounted.mount.is_read_only) {
            problems.push(problem::format_not_writing());
        }
        problems.extend(
            self.flag(SCRAM_FILE)
                .and_then(|path| credentials::judge(&path, &self.process.mounts)),
        );
        self.findings(problems)
    }

    /// Returns whether a user other than root formats on a claim.
    pub(super) fn needs_a_group(&self) -> bool {
        let paths = self.request().log_directories().iter();
        let mut mounted = paths.filter_map(|path| self.process.mounts.find(path));
        self.process.user != Some(0) && mounted.any(|mounted| mounted.mount.lasts)
    }

    /// A format creates directories with mode 0755, and files with credentials with mode 0600. A node
    /// of another user stops with `AccessDeniedException`.
    pub(super) fn other_user(&self, node: Option<u32>) -> Option<Problem> {
        let (Some(own), Some(node)) = (self.process.user, node) else {
            return Some(problem::user_not_known());
        };
        if own == node || node == 0 {
            return None;
        }
        // The root of a volume is there already, and may be open to a group of both.
        let paths = self.request().log_directories().iter();
        let mut mounted = paths.filter_map(|path| self.process.mounts.find(path));
        if !self.node.has_scram_file && mounted.all(|mounted| mounted.below.is_empty()) {
            return Some(problem::owner_not_known());
        }
        Some(problem::files_of_other_user(own.into(), node.into()))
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
            place: self.process.place.clone(),
        }
    }

    /// Compares the format with a node of Apache Kafka, which then has the cluster id of the format.
    pub(super) fn against_kafka(
        &self,
        reviewed: &mut Reviewed,
        user: Option<u32>,
    ) -> Vec<ConfigFinding> {
        let request = self.request();
        let (review, mut problems) = (&reviewed.review, Vec::new());
        problems.extend(self.other_layout(review.dialect));
        problems.extend(self.other_user(user));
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
            let variable = Variable::at(self.process.place.clone(), String::new(), Some(id.into()));
            reviewed.cluster_id = Some(variable);
        }
        reviewed.generates_cluster_id = false;
        reviewed.review.not_checked.remove(FIRST_VOTERS);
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

    pub(super) fn other_node_id(&self, id: i32) -> Option<Problem> {
        let formatted = self.request().node_id().get();
        (formatted != id).then(|| problem::other_node_id(formatted, id))
    }

    /// The containers may have one directory at different paths. The first is that of the metadata log.
    pub(super) fn other_directories(&self, paths: &[String], mounts: &Mounts) -> Option<Problem> {
        if self.process.mounts.has_others || mounts.has_others {
            return None;
        }
        let formatted = self.request().log_directories().iter();
        let formatted: Vec<_> = formatted
            .map(|path| self.process.mounts.storage_of(path))
            .collect();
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

/// Applies the rules about a file of flags to the formats of one cluster. `lacks_a_replica` is true if
/// a first voter has the name of a replica that its workload lacks.
pub(super) fn compare(
    formats: impl Iterator<Item = Format>,
    lacks_a_replica: bool,
) -> Vec<ConfigFinding> {
    let (mut places, mut nodes, mut found) = (Vec::new(), Vec::new(), Vec::new());
    for (line, format) in formats.enumerate() {
        places.push(format.process.place);
        nodes.push(CheckedNode {
            line,
            ..format.node
        });
    }
    for finding in Checked::of(&nodes, Vec::new()).findings {
        // Other files may have the other nodes, which the rules between the nodes report.
        let is_certain = match finding.code {
            Code::NoFirstVoter => false,
            Code::VoterWithoutNode => lacks_a_replica,
            _ => true,
        };
        if is_certain && let Some(place) = places.get(finding.line) {
            found.push(as_finding(&finding, place));
        }
    }
    found
}
