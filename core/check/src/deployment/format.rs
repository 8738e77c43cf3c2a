//! Checks a *format container*: an init container or a Compose service that runs `krabka-format`.
//!
//! Its command line is checked on its own, against the node that starts after it, and against the
//! other format containers of the cluster.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::finding::{ConfigFinding, ConfigProblem, Place, PlannedBootstrap};
use krabka_format_config::images::Variable;
use krabka_format_config::properties::address::Address;
use krabka_format_config::properties::dialect::Dialect;
use krabka_format_config::properties::node::NodeConfig;
use krabka_format_config::properties::review::UNCHECKED_INITIAL_CONTROLLERS;
use krabka_format_config::rule::declare_rules;
use krabka_format_formatter::Code;
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::internal::features::ZeroCheckpointRecords;
use krabka_format_formatter::internal::format::{
    CheckedRequest, IGNORE_VARIABLE, Quorum, parse_ignore_variable,
};
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::voters::Endpoint;
use zeroize::Zeroizing;

use super::container_spec::{CheckedContainer, ContainerSpec};
use super::credentials;
use super::member::InitialVoters;
use super::storage_commands::founding_unguarded;
use crate::cluster::flags::CheckedNode;
use crate::container::mounts::Mounts;
use crate::container::runtime::{Security, User};
use crate::container::text::{PartialText, Variables};
use crate::report::finding::Finding;
use crate::report::result::Checked;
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

    fn only_formats() {
        name: "formatter/only-formats",
        code: FormatMismatch,
        severity: Error,
        message: "the krabka-format-init image only formats: it has no other command.",
        help: "Pass the flags of a format, or use the krabka-format image.",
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

/// The default user of the `krabka-format` images.
pub(crate) const FORMATTER_UID: u32 = 65_532;

const SCRAM_FILE: &str = "--add-scram-file";

/// The flags whose values may be unknown, each with a placeholder argument to parse instead.
const PLACEHOLDER_ARGUMENTS: [[&str; 2]; 4] = [
    ["--found-until", "--found-until=2000-01-01T00:00:00Z"],
    ["--replaced-nodes", "--replaced-nodes="],
    ["--add-scram", "--add-scram-file=users"],
    ["--add-scram-file", "--add-scram-file=users"],
];

fn placeholder_for(flag: &str) -> Option<&'static str> {
    let mut all = PLACEHOLDER_ARGUMENTS.into_iter();
    all.find_map(|[name, placeholder]| (name == flag).then_some(placeholder))
}

/// The command-line parser of `krabka-format`, which the CLI crate supplies.
pub trait FormatParser {
    /// Parses the arguments of a format, or returns `None` for another subcommand. The line number
    /// in the result is ignored.
    fn parse(&self, arguments: &[String]) -> Option<Result<CheckedNode, Finding>>;

    /// Describes the flag that one argument has swallowed, whatever the rest of its text is.
    fn joined_flag(&self, argument: &str, is_drop_in: bool) -> Option<String>;

    /// Parses the arguments of `kafka-storage`. `config` reads the file passed to `--config`.
    ///
    /// Returns `None` for another subcommand, or if the result depends on the running container.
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

/// A variant of the `krabka-format` image, as named by `packaging/dist`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FormatterImage {
    Native,
    /// The `.wasm` that traps when it refuses to format.
    Init,
    Wasm,
    Runwasi,
    Other,
}

impl FormatterImage {
    pub(crate) fn from_image_name(image_name: &str) -> Option<Self> {
        Some(match image_name.strip_prefix("krabka-format")? {
            "" => Self::Native,
            "-init" => Self::Init,
            "-wasm" => Self::Wasm,
            "-runwasi" => Self::Runwasi,
            _ => Self::Other,
        })
    }

    /// Reports a program or a command that this image lacks.
    pub(crate) fn check_entrypoint(self, process: &ContainerProcess) -> Option<ConfigProblem> {
        self.check_program(process)
            .or_else(|| self.check_command(process))
    }

    fn check_command(self, process: &ContainerProcess) -> Option<ConfigProblem> {
        let words = process
            .words
            .iter()
            .skip(process.overrides_entrypoint.into());
        let mut arguments = words.map(|word| word.text.as_str());
        let first = arguments.find(|word| !matches!(*word, "--sandbox" | "--codes"));
        let is_other_command = first.is_some_and(|word| {
            word != "format" && word.starts_with(|first: char| first.is_ascii_lowercase())
        });
        (self == Self::Init && is_other_command).then(only_formats)
    }

    /// Reports an entrypoint that is neither in this image nor on a mount.
    fn check_program(self, process: &ContainerProcess) -> Option<ConfigProblem> {
        let program = process
            .words
            .first()
            .filter(|_| process.overrides_entrypoint)?;
        let program = program.known()?;
        let is_in_image = match self {
            Self::Native => {
                matches!(
                    program,
                    "krabka-format" | "/krabka-format" | "/usr/bin/krabka-format"
                ) || program.starts_with("/usr/libexec/krabka-format/")
            }
            Self::Init | Self::Wasm | Self::Runwasi => program.ends_with("krabka-format.wasm"),
            Self::Other => true,
        };
        (!is_in_image && process.mounts.find(program).is_none()).then(program_missing)
    }
}

/// The command, mounts and user of a format container, or of a krabka broker.
pub(crate) struct ContainerProcess {
    pub(crate) words: Vec<PartialText>,
    /// True if the first word replaces the entry point of the image.
    pub(crate) overrides_entrypoint: bool,
    pub(crate) place: Place,
    pub(crate) mounts: Mounts,
    pub(crate) user: Option<u32>,
    /// The value of `KRABKA_FORMAT_IGNORE`.
    pub(crate) ignored: Option<PartialText>,
}

/// Returns the value of `KRABKA_FORMAT_IGNORE`, if it is set.
pub(crate) fn ignored_codes(variables: &Variables) -> Option<PartialText> {
    Some(variables.get(IGNORE_VARIABLE)?.value.clone())
}

/// Returns the user id that a container runs as, if it is known.
pub(crate) fn effective_uid(security: &Security, image_uid: Option<u32>) -> Option<u32> {
    match security.user.as_ref().map(|user| user.value) {
        None => image_uid,
        Some(User::Id(id)) => Some(id),
        Some(User::ImageDefault) => image_uid.filter(|id| *id != FORMATTER_UID),
        Some(User::Unknown) => None,
    }
}

pub(crate) fn node_uid(node: &ContainerSpec) -> Option<u32> {
    let image_uid = node.reference.map(|reference| reference.traits().user.uid);
    effective_uid(&node.runtime.security, image_uid)
}

/// A format container with its parsed command line.
pub(crate) struct FormatContainer {
    process: ContainerProcess,
    /// The arguments that were parsed.
    arguments: Zeroizing<Vec<String>>,
    node: CheckedNode,
    /// True for `kafka-storage format`, which reads a configuration.
    is_drop_in: bool,
}

impl FormatContainer {
    /// Parses the container's command. Returns `None` for `doctor`, which can only keep a node from
    /// starting.
    pub(crate) fn parse(
        mut process: ContainerProcess,
        name: &Arc<str>,
        formatter: &dyn FormatParser,
    ) -> Result<Option<Self>, ConfigFinding> {
        process.place = process.place.in_service(Some(name));
        let place = &process.place;
        let mut arguments = Zeroizing::new(Vec::<String>::new());
        let other_command = || ConfigFinding::new(place, unrecognised_run());
        let mut words = process.words.iter().peekable();
        let program = words.next_if(|_| process.overrides_entrypoint);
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
            // Any other word may be a whole script.
            let is_flag_or_value = word.text.starts_with("--")
                || arguments.last().is_some_and(|last| last.starts_with("--"));
            if is_flag_or_value && let Some(text) = formatter.joined_flag(&word.text, is_drop_in) {
                let problem = ConfigProblem::from_error(Code::Usage, &text);
                return Err(ConfigFinding::new(place, problem));
            }
            let flag = word.text.split('=').next().unwrap_or_default();
            let before = arguments.pop_if(|last| placeholder_for(last).is_some());
            let Some(placeholder) = placeholder_for(before.as_deref().unwrap_or(flag)) else {
                let needed = word.missing_variable(flag).unwrap_or_default();
                return Err(ConfigFinding::new(place, format_needs(&needed)));
            };
            if !arguments.iter().any(|earlier| earlier == placeholder) {
                arguments.push(placeholder.into());
            }
        }
        let parsed = if is_drop_in {
            let config = |path: &str| Some(process.mounts.text_at(path)?.as_bytes().to_vec());
            formatter.parse_drop_in(&arguments, &config)
        } else {
            formatter.parse(&arguments)
        };
        let parsed = parsed.ok_or_else(other_command)?;
        let mut node = parsed.map_err(|error| as_finding(&error, place))?;
        node.name = Some(Arc::clone(name));
        if let (Some(list), Some(options)) = (&process.ignored, &mut node.options) {
            let unknown =
                || format_needs(&list.missing_variable(IGNORE_VARIABLE).unwrap_or_default());
            let list = list
                .known()
                .ok_or_else(|| ConfigFinding::new(place, unknown()))?;
            let codes = parse_ignore_variable(list).map_err(|error| {
                ConfigFinding::new(place, ConfigProblem::from_error(Code::Usage, &error))
            })?;
            options.ignored.extend(codes);
        }
        // These rules run on the node's own configuration instead, where its container is known.
        node.config_findings.clear();
        Ok(Some(Self {
            process,
            arguments,
            node,
            is_drop_in,
        }))
    }

    pub(crate) const fn request(&self) -> &CheckedRequest {
        &self.node.request
    }

    /// Turns problems into findings at the line of the format command.
    pub(crate) fn findings(
        &self,
        problems: impl IntoIterator<Item = ConfigProblem>,
    ) -> Vec<ConfigFinding> {
        let finding = |problem| ConfigFinding::new(&self.process.place, problem);
        problems.into_iter().map(finding).collect()
    }

    /// Returns the value of a flag. For a flag that takes no value, only `is_some` is meaningful.
    fn flag_value(&self, name: &str) -> Option<PartialText> {
        let mut words = self.process.words.iter();
        let word = words.find(|word| word.text.split('=').next() == Some(name))?;
        let joined = word
            .text
            .split_once('=')
            .map(|(_, value)| word.derive(value));
        Some(joined.or_else(|| words.next().cloned()).unwrap_or_default())
    }

    /// Checks the format command on its own.
    pub(crate) fn check(&self) -> Vec<ConfigFinding> {
        let request = self.request();
        let mut problems = Vec::new();
        if self.flag_value("--dry-run").is_some() {
            problems.push(writes_nothing());
        }
        if !request.ignore_formatted {
            problems.push(second_run_refused());
        }
        let is_initial_voter = self.voters().contains_key(&request.node_id().get());
        if is_initial_voter && self.flag_value("--found-until").is_none() {
            problems.push(founding_unguarded());
        }
        let mut mounted = request
            .log_directories()
            .iter()
            .filter_map(|path| self.process.mounts.find(path));
        if mounted.any(|mounted| mounted.mount.is_read_only) {
            problems.push(format_not_writing());
        }
        problems.extend(
            self.flag_value(SCRAM_FILE)
                .and_then(|path| credentials::check(&path, &self.process.mounts)),
        );
        self.findings(problems)
    }

    /// Returns whether a user who may not be root formats a persistent volume.
    pub(crate) fn needs_fs_group(&self) -> bool {
        let paths = self.request().log_directories().iter();
        let mut mounted = paths.filter_map(|path| self.process.mounts.find(path));
        self.process.user != Some(0) && mounted.any(|mounted| mounted.mount.is_persistent)
    }

    /// Checks that the node's user can use the formatted files.
    ///
    /// With a container's umask, a new directory has mode 0755. A node that runs as another user
    /// stops with `AccessDeniedException`.
    pub(super) fn check_user(&self, node_uid: Option<u32>) -> Option<ConfigProblem> {
        let (Some(format_uid), Some(node_uid)) = (self.process.user, node_uid) else {
            return Some(user_not_known());
        };
        if format_uid == node_uid || node_uid == 0 {
            return None;
        }
        // The root of a volume already exists, and may be writable by a group of both users.
        let paths = self.request().log_directories().iter();
        let mut mounted = paths.filter_map(|path| self.process.mounts.find(path));
        if mounted.all(|mounted| mounted.relative_path.is_empty()) {
            return Some(owner_not_known());
        }
        Some(files_of_other_user(format_uid.into(), node_uid.into()))
    }

    /// Returns the initial voters by node id.
    fn voters(&self) -> BTreeMap<i32, &Endpoint> {
        match self.request().quorum() {
            Quorum::Standalone(own) => [(self.request().node_id().get(), own)].into(),
            Quorum::InitialControllers(voters) => {
                (voters.iter().map(|it| (it.node_id, &it.endpoint))).collect()
            }
            Quorum::Static | Quorum::NoInitialControllers => BTreeMap::new(),
        }
    }

    pub(crate) fn initial_voters(&self) -> InitialVoters {
        let address = |(id, Endpoint { host, port, .. }): (i32, &Endpoint)| {
            let host = host.clone();
            let port = *port;
            (id, Address { host, port })
        };
        InitialVoters {
            voters: self.voters().into_iter().map(address).collect(),
            place: self.process.place.clone(),
        }
    }

    /// Checks the format against an Apache Kafka node, and records its cluster id in `node`.
    pub(crate) fn check_against_kafka(
        &self,
        node: &mut CheckedContainer,
        user: Option<u32>,
    ) -> Vec<ConfigFinding> {
        let request = self.request();
        let review = &node.review;
        let mut problems = Vec::new();
        problems.extend(self.check_layout(review.dialect));
        problems.extend(self.check_user(user));
        let is_unstable = review.config.as_ref().is_none_or(|it| it.is_unstable);
        if self.writes_kafka_checkpoint() {
            problems.extend(self.check_metadata_version(review.dialect, is_unstable));
        }
        if let Some(config) = &review.config {
            problems.extend(self.check_node_id(config.node_id.get()));
            problems.extend(self.check_directories(&config.storage.paths(), &node.mounts));
            problems.extend(self.check_quorum(config));
        }
        if let Some(id) = request.cluster_id().map(GivenClusterId::kafka_text) {
            // The start script formats again, and refuses a directory of another cluster.
            let script_id = node.cluster_id.as_ref().and_then(|it| it.value.as_ref());
            if let Some(other) = script_id.filter(|other| other.trim() != id) {
                problems.push(other_cluster_id(&id, other));
            }
            let variable = Variable::at(self.process.place.clone(), String::new(), Some(id.into()));
            node.cluster_id = Some(variable);
        }
        let joins = *request.quorum() == Quorum::NoInitialControllers;
        let command = &self.process.place;
        // Only the drop-in `kafka-storage format` reads the configuration.
        let options = self.node.options.clone().filter(|_| self.is_drop_in);
        node.review
            .check_container_format(&self.bootstrap(), joins, options.as_ref(), command);
        node.generates_cluster_id = false;
        node.review
            .not_checked
            .remove(UNCHECKED_INITIAL_CONTROLLERS);
        self.findings(problems)
    }

    fn bootstrap(&self) -> PlannedBootstrap {
        let mut bootstrap = PlannedBootstrap::from_request(self.request());
        if self.node.has_scram_file {
            // An `--add-scram` with an unknown value was parsed as a placeholder
            // `--add-scram-file`.
            let is_in_file = self
                .flag_value("--add-scram")
                .is_none_or(|it| it.known().is_some());
            let path = self.flag_value(SCRAM_FILE).filter(|_| is_in_file);
            let from_file = path.and_then(|path| credentials::read(&path, &self.process.mounts));
            let both = bootstrap.credentials.zip(from_file);
            bootstrap.credentials =
                both.map(|(from_flags, from_file)| [from_flags, from_file].concat());
        }
        bootstrap
    }

    /// Returns whether the format writes `bootstrap.checkpoint`.
    fn writes_kafka_checkpoint(&self) -> bool {
        let request = self.request();
        request.layout() == Layout::Kafka
            || request.adds_kafka_checkpoint()
            || request.names_no_broker() && self.node.has_scram_file
    }

    /// Reports krabka's layout on a Kafka node. Kafka starts on it, but the requested bootstrap records
    /// reach the metadata log only from a file that this version reads.
    fn check_layout(&self, dialect: Dialect) -> Option<ConfigProblem> {
        let request = self.request();
        if request.layout() == Layout::Kafka {
            return None;
        }
        let has_zero_checkpoint = !self.voters().is_empty();
        let may_keep_records = match dialect.release.node().zero_checkpoint_records {
            ZeroCheckpointRecords::Logged if has_zero_checkpoint => true,
            ZeroCheckpointRecords::LoadedLocally if has_zero_checkpoint => false,
            ZeroCheckpointRecords::Logged
            | ZeroCheckpointRecords::LoadedLocally
            | ZeroCheckpointRecords::Ignored => self.writes_kafka_checkpoint(),
        };
        let has_custom_records = self.node.has_scram_file || request.has_chosen_records();
        if has_custom_records && !may_keep_records {
            return Some(seed_for_krabka());
        }
        Some(layout_of_krabka())
    }

    /// A node stops on a `metadata.version` that it does not know (`BootstrapMetadata`).
    fn check_metadata_version(&self, dialect: Dialect, is_unstable: bool) -> Option<ConfigProblem> {
        let version = self.request().features().metadata_version();
        let release = dialect.release;
        (dialect.is_known && version > release.latest(is_unstable))
            .then(|| release_too_late(version.name(), release.name()))
    }

    pub(super) fn check_node_id(&self, id: i32) -> Option<ConfigProblem> {
        let formatted = self.request().node_id().get();
        (formatted != id).then(|| other_node_id(formatted, id))
    }

    /// Checks that the node's log directories are the formatted ones, even if the two containers
    /// mount them at different paths. The first of `paths` is the metadata log directory.
    pub(super) fn check_directories(
        &self,
        paths: &[String],
        mounts: &Mounts,
    ) -> Option<ConfigProblem> {
        if self.process.mounts.may_be_incomplete || mounts.may_be_incomplete {
            return None;
        }
        let formatted = self.request().log_directories().iter();
        let formatted: Vec<_> = formatted
            .map(|path| self.process.mounts.storage_id(path))
            .collect();
        let is_formatted = |path: &&String| {
            let storage = mounts.storage_id(path);
            storage.is_some() && formatted.contains(&storage)
        };
        if let Some(path) = paths.iter().find(|path| !is_formatted(path)) {
            return Some(directory_not_formatted(path));
        }
        let metadata = paths.first()?;
        (formatted.first() != Some(&mounts.storage_id(metadata)))
            .then(|| other_metadata_directory(metadata))
    }

    fn check_quorum(&self, config: &NodeConfig) -> Option<ConfigProblem> {
        let is_dynamic = config.roles.is_controller && !config.quorum.is_static();
        if is_dynamic && *self.request().quorum() == Quorum::Static {
            return Some(no_first_voters());
        }
        let own = *self.voters().get(&config.node_id.get())?;
        let name = config.listeners.quorum_listener_name()?;
        (own.listener != name).then(|| other_listener_name(&own.listener, &name))
    }
}

fn as_finding(finding: &Finding, place: &Place) -> ConfigFinding {
    ConfigFinding::new(
        place,
        ConfigProblem::from_error(finding.code, &finding.message),
    )
}

/// Checks that the format commands of one cluster agree, using the rules for a file of flags.
///
/// `lacks_a_replica` is true if an initial voter names a pod beyond its workload's replica count.
pub(crate) fn check_cluster(
    formats: impl Iterator<Item = FormatContainer>,
    lacks_a_replica: bool,
) -> Vec<ConfigFinding> {
    let mut places = Vec::new();
    let mut nodes = Vec::new();
    let mut findings = Vec::new();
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
        // Missing nodes may be defined in other files. The cross-node rules report them.
        let is_certain = match finding.code {
            Code::NoFirstVoter => false,
            Code::VoterWithoutNode => lacks_a_replica,
            _ => true,
        };
        if is_certain && let Some(place) = places.get(finding.line) {
            findings.push(as_finding(&finding, place));
        }
    }
    findings
}
