//! A container in which this program formats, by itself and against the node that starts after it.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place, PlannedBootstrap};
use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::features::ZeroCheckpointRecords;
use krabka_format_formatter::format::{Quorum, Request};
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::voters::Endpoint;
use zeroize::Zeroizing;

use super::credentials;
use super::instance::{Instance, Reviewed};
use super::member::FirstVoters;
use super::preparation::founding_unguarded;
use crate::cluster::flags::CheckedNode;
use crate::container::mounts::Mounts;
use crate::container::runtime::{Security, User};
use crate::container::text::Text;
use crate::images::Variable;
use crate::properties::address::Address;
use crate::properties::dialect::Dialect;
use crate::properties::node::NodeConfig;
use crate::properties::review::FIRST_VOTERS;
use crate::report::result::{Checked, Finding};
use crate::rule::declare_rules;
use crate::source_mask::HiddenWords;

declare_rules! {
    fn format_needs(variable: &str) {
        name: "formatter/format-needs",
        code: NotChecked,
        severity: Note,
        message: "not checked: the format command, which needs {variable}.",
        advice: "Supply the named variable or object to the check.",
    }

    pub(crate) fn unrecognised_run() {
        name: "formatter/other-command",
        code: NotChecked,
        severity: Note,
        message: "not checked: this krabka-format command, which is neither the node's only \
                  format command nor doctor.",
        advice: "Use one format command for each node, or review this command and accept the note.",
    }

    fn user_not_known() {
        name: "formatter/user-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the node and the format command run as the same user.",
        help: "Set the same numeric user id on both containers.",
    }

    fn owner_not_known() {
        name: "formatter/owner-not-known",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the node can use the formatted files, which belong to a \
                  different user.",
        help: "Run both containers as the same user.",
    }

    fn format_not_writing() {
        name: "formatter/format-not-writing",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the format command can write to its log directories.",
        help: "Mount them read-write.",
    }

    fn program_missing() {
        name: "formatter/program-missing",
        code: FormatMismatch,
        severity: Error,
        message: "the krabka-format image has neither this program nor a shell.",
        help: "Keep the image's entrypoint, and pass only arguments.",
    }

    pub(crate) fn runtime_unknown() {
        name: "formatter/runtime-unknown",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the runtime can run this image and return its exit code.",
        help: "Use crun or wasmtime as the runtime, or use the krabka-format image.",
    }

    fn writes_nothing() {
        name: "formatter/writes-nothing",
        code: FormatMismatch,
        severity: Error,
        message: "with --dry-run, the format command writes nothing, so the node does not start.",
        help: "Remove the flag.",
    }

    fn second_run_refused() {
        name: "formatter/second-run-refused",
        code: FormatMismatch,
        severity: Error,
        message: "the format command runs before each start and refuses a formatted directory, \
                  so the node starts only once.",
        help: "Add --ignore-formatted.",
    }

    fn files_of_other_user(formatter: i64, node: i64) {
        name: "formatter/files-of-other-user",
        code: FormatMismatch,
        severity: Error,
        message: "the format command runs as user {formatter}, so the node, as user {node}, \
                  cannot use the formatted files.",
        help: "Run both containers as user {node}.",
    }

    fn layout_of_krabka() {
        name: "formatter/layout-of-krabka",
        code: FormatDiffers,
        severity: StrictNote,
        message: "the init container formats for krabka, but the node is Apache Kafka.",
        help: "Add --kafka-version.",
    }

    fn seed_for_krabka() {
        name: "formatter/seed-for-krabka",
        code: FormatMismatch,
        severity: Error,
        message: "the init container formats for krabka, so Apache Kafka starts without the \
                  requested metadata.version, features and users.",
        help: "Add --kafka-version.",
    }

    fn release_too_late(version: &str, release: &str) {
        name: "formatter/release-too-late",
        code: FormatMismatch,
        severity: Error,
        message: "the init container writes metadata.version {version}, which the image's Kafka \
                  {release} does not support.",
        help: "Pass --kafka-version {release}, and do not request a newer metadata.version.",
    }

    fn other_node_id(formatted: i32, id: i32) {
        name: "formatter/other-node-id",
        code: FormatMismatch,
        severity: Error,
        message: "the init container formats for node {formatted}, but the node has the id {id}.",
        help: "Derive both ids from the same variable.",
    }

    pub(super) fn other_cluster_id(formatted: &str, id: &str) {
        name: "formatter/other-cluster-id",
        code: FormatMismatch,
        severity: Error,
        message: "the init container formats for the cluster {formatted}, but the node starts \
            with {id}.",
        help: "Use the same cluster id in both containers.",
    }

    fn directory_not_formatted(path: &str) {
        name: "formatter/directory-not-formatted",
        code: FormatMismatch,
        severity: Error,
        message: "the init container does not format the node's log directory {path}.",
        help: "Pass that directory to --log-dir, on a volume that both containers mount.",
    }

    fn other_metadata_directory(path: &str) {
        name: "formatter/other-metadata-directory",
        code: FormatMismatch,
        severity: Error,
        message: "the node has its metadata log in {path}, but the init container writes it \
            elsewhere.",
        help: "Pass that directory to --metadata-log-dir.",
    }

    fn no_first_voters() {
        name: "formatter/no-first-voters",
        code: FormatMismatch,
        severity: Error,
        message: "the controller has no controller.quorum.voters, and the init container sets no \
                  initial controllers, so no leader is elected.",
        help: "Pass --initial-controllers.",
    }

    fn other_listener_name(formatted: &str, name: &str) {
        name: "formatter/other-listener-name",
        code: FormatMismatch,
        severity: Error,
        message: "the init container records the listener {formatted} for the voters, but the \
            node has {name}.",
        help: "Pass --controller-listener-name {name}.",
    }
}

/// The user of this program's images.
pub(crate) const OWN_USER: u32 = 65_532;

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

    /// Does the same for the arguments of `kafka-storage`. `config` returns the file of `--config`.
    /// Also returns `None` if the result depends on what only the container has.
    fn parse_drop_in(
        &self,
        arguments: &[String],
        config: &dyn Fn(&str) -> Option<Vec<u8>>,
    ) -> Option<Result<CheckedNode, Finding>>;
}

/// Returns the name of an image without its registry, owner and tag.
pub(crate) fn image_name(image: &str) -> &str {
    let image = image.split('@').next().unwrap_or_default();
    let name = image.rsplit('/').next().unwrap_or_default();
    name.split(':').next().unwrap_or_default()
}

/// An image of this program, as `packaging/dist` names it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Build {
    Native,
    /// The `.wasm` that ends a refusal with a trap.
    Init,
    Wasm,
    Runwasi,
    Other,
}

impl Build {
    pub(crate) fn of(image_name: &str) -> Option<Self> {
        Some(match image_name.strip_prefix("krabka-format")? {
            "" => Self::Native,
            "-init" => Self::Init,
            "-wasm" => Self::Wasm,
            "-runwasi" => Self::Runwasi,
            _ => Self::Other,
        })
    }

    /// Returns the fault of a container that names a program which the image lacks.
    pub(crate) fn lacks(self, process: &Process) -> Option<Problem> {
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
        (!has_it && process.mounts.find(program).is_none()).then(program_missing)
    }
}

/// A container, as the rules about a format see it.
pub(crate) struct Process {
    pub(crate) words: Vec<Text>,
    /// True if the first word replaces the entry point of the image.
    pub(crate) names_program: bool,
    pub(crate) place: Place,
    pub(crate) mounts: Mounts,
    pub(crate) user: Option<u32>,
}

/// Returns the user of a container, if it is known. `of_image` is that of its image.
pub(crate) fn user(security: &Security, of_image: Option<u32>) -> Option<u32> {
    match security.user.as_ref().map(|user| user.value) {
        None => of_image,
        Some(User::Id(id)) => Some(id),
        Some(User::OfImage) => of_image.filter(|id| *id != OWN_USER),
        Some(User::NotKnown) => None,
    }
}

pub(crate) fn user_of_node(node: &Instance) -> Option<u32> {
    let of_image = node.reference.map(|reference| reference.traits().user.uid);
    user(&node.runtime.security, of_image)
}

/// The format of one container.
pub(crate) struct Format {
    process: Process,
    /// The arguments that were parsed.
    arguments: Zeroizing<Vec<String>>,
    node: CheckedNode,
    /// True for `kafka-storage format`, which reads a configuration.
    is_drop_in: bool,
}

impl Format {
    /// Returns `None` if the container runs `doctor`, which only keeps a node down.
    pub(crate) fn of(
        mut process: Process,
        name: &Arc<str>,
        formatter: &dyn Formatter,
    ) -> Result<Option<Self>, ConfigFinding> {
        process.place = process.place.in_service(Some(name));
        let (place, mut arguments) = (&process.place, Zeroizing::new(Vec::<String>::new()));
        let other_command = || ConfigFinding::new(place, unrecognised_run());
        let mut words = process.words.iter().peekable();
        let program = words.next_if(|_| process.names_program);
        let is_drop_in = program.is_some_and(|program| program.text.contains("kafka-storage"))
            || words
                .next_if(|first| *first.text == "kafka-storage")
                .is_some();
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
                return Err(ConfigFinding::new(place, format_needs(&needed)));
            };
            if !arguments.iter().any(|earlier| earlier == stand_in) {
                arguments.push(stand_in.into());
            }
        }
        let parsed = if is_drop_in {
            let config = |path: &str| Some(process.mounts.text_at(path)?.as_bytes().to_vec());
            formatter.parse_drop_in(&arguments, &config)
        } else {
            formatter.parse(&arguments)
        };
        let parsed = parsed.ok_or_else(other_command)?;
        let mut node = parsed.map_err(|refused| as_finding(&refused, place))?;
        node.name = Some(Arc::clone(name));
        // The node's own configuration gets these rules, with what its container shows.
        node.config_findings.clear();
        Ok(Some(Self {
            process,
            arguments,
            node,
            is_drop_in,
        }))
    }

    pub(crate) const fn request(&self) -> &Request {
        &self.node.request
    }

    pub(crate) fn findings(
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
    pub(crate) fn judge(&self) -> Vec<ConfigFinding> {
        let (request, mut problems) = (self.request(), Vec::new());
        if self.flag("--dry-run").is_some() {
            problems.push(writes_nothing());
        }
        if !request.ignore_formatted {
            problems.push(second_run_refused());
        }
        let is_founder = self.voters().contains_key(&request.node_id().get());
        if is_founder && self.flag("--found-until").is_none() {
            problems.push(founding_unguarded());
        }
        let mut mounted =
            (request.log_directories().iter()).filter_map(|path| self.process.mounts.find(path));
        if mounted.any(|mounted| mounted.mount.is_read_only) {
            problems.push(format_not_writing());
        }
        problems.extend(
            self.flag(SCRAM_FILE)
                .and_then(|path| credentials::judge(&path, &self.process.mounts)),
        );
        self.findings(problems)
    }

    /// Returns whether a user other than root formats on a claim.
    pub(crate) fn needs_a_group(&self) -> bool {
        let paths = self.request().log_directories().iter();
        let mut mounted = paths.filter_map(|path| self.process.mounts.find(path));
        self.process.user != Some(0) && mounted.any(|mounted| mounted.mount.lasts)
    }

    /// A format creates directories with mode 0755, and files with credentials with mode 0600. A node
    /// of another user stops with `AccessDeniedException`.
    pub(super) fn other_user(&self, node: Option<u32>) -> Option<Problem> {
        let (Some(own), Some(node)) = (self.process.user, node) else {
            return Some(user_not_known());
        };
        if own == node || node == 0 {
            return None;
        }
        // The root of a volume is there already, and may be open to a group of both.
        let paths = self.request().log_directories().iter();
        let mut mounted = paths.filter_map(|path| self.process.mounts.find(path));
        if !self.node.has_scram_file && mounted.all(|mounted| mounted.below.is_empty()) {
            return Some(owner_not_known());
        }
        Some(files_of_other_user(own.into(), node.into()))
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

    pub(crate) fn first_voters(&self) -> FirstVoters {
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
    pub(crate) fn against_kafka(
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
                problems.push(other_cluster_id(&id, other));
            }
            let variable = Variable::at(self.process.place.clone(), String::new(), Some(id.into()));
            reviewed.cluster_id = Some(variable);
        }
        let joins = *request.quorum() == Quorum::NoInitialControllers;
        let command = &self.process.place;
        // With flags, `--strict` does not see the configuration.
        let options = self.node.options.clone().filter(|_| self.is_drop_in);
        reviewed.review.judge_deployed_format(
            &self.bootstrap(),
            joins,
            &options.unwrap_or_default(),
            command,
        );
        reviewed.generates_cluster_id = false;
        reviewed.review.not_checked.remove(FIRST_VOTERS);
        self.findings(problems)
    }

    fn bootstrap(&self) -> PlannedBootstrap {
        let mut bootstrap = PlannedBootstrap::of_request(self.request());
        if self.node.has_scram_file {
            // A credential whose variable is not known counts as such a file.
            let is_in_file = self
                .flag("--add-scram")
                .is_none_or(|it| it.known().is_some());
            let path = self.flag(SCRAM_FILE).filter(|_| is_in_file);
            let of_file = path.and_then(|path| credentials::read(&path, &self.process.mounts));
            let both = bootstrap.credentials.zip(of_file);
            bootstrap.credentials = both.map(|(of_flags, of_file)| [of_flags, of_file].concat());
        }
        bootstrap
    }

    /// Kafka starts on krabka's layout, but with its own first records. Only a dynamic quorum of 4.4
    /// takes the seeded ones.
    fn other_layout(&self, dialect: Dialect) -> Option<Problem> {
        let request = self.request();
        if request.layout() == Layout::Kafka {
            return None;
        }
        let records = dialect.release.node().zero_checkpoint_records;
        let may_keep_seed = records == ZeroCheckpointRecords::Logged && !self.voters().is_empty();
        let is_seeded = self.node.has_scram_file || request.has_chosen_records();
        if is_seeded && !may_keep_seed {
            return Some(seed_for_krabka());
        }
        Some(layout_of_krabka())
    }

    /// A node stops on a `metadata.version` that it does not know (`BootstrapMetadata`).
    fn later_release(&self, dialect: Dialect, is_unstable: bool) -> Option<Problem> {
        let version = self.request().features().metadata_version();
        let release = dialect.release;
        (dialect.is_known && version > release.latest(is_unstable))
            .then(|| release_too_late(version.name(), release.name()))
    }

    pub(super) fn other_node_id(&self, id: i32) -> Option<Problem> {
        let formatted = self.request().node_id().get();
        (formatted != id).then(|| other_node_id(formatted, id))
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
            return Some(directory_not_formatted(path));
        }
        let metadata = paths.first()?;
        (formatted.first() != Some(&mounts.storage_of(metadata)))
            .then(|| other_metadata_directory(metadata))
    }

    fn other_quorum(&self, config: &NodeConfig) -> Option<Problem> {
        let is_dynamic = config.roles.is_controller && !config.quorum.is_static();
        if is_dynamic && *self.request().quorum() == Quorum::Static {
            return Some(no_first_voters());
        }
        let own = *self.voters().get(&config.node_id.get())?;
        let name = config.listeners.of_quorum()?;
        (own.listener != name).then(|| other_listener_name(&own.listener, &name))
    }
}

fn as_finding(found: &Finding, place: &Place) -> ConfigFinding {
    ConfigFinding::new(place, Problem::of_error(found.code, &found.message))
}

/// Applies the rules about a file of flags to the formats of one cluster. `lacks_a_replica` is true if
/// a first voter has the name of a replica that its workload lacks.
pub(crate) fn compare(
    formats: impl Iterator<Item = Format>,
    lacks_a_replica: bool,
) -> Vec<ConfigFinding> {
    let (mut places, mut nodes, mut found) = (Vec::new(), Vec::new(), Vec::new());
    let mut hidden = HiddenWords::default();
    for (line, format) in formats.enumerate() {
        if !format.is_drop_in {
            hidden.add(&format.arguments);
        }
        places.push(format.process.place);
        nodes.push(CheckedNode {
            line,
            ..format.node
        });
    }
    for mut finding in Checked::of(&nodes, Vec::new()).findings {
        finding.message = hidden.mask(&finding.message);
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
