//! Checks a *format container*: an init container or a Compose service that runs `krabka-format`.
//!
//! Its command line is checked on its own, against the node that starts after it, and against the
//! other format containers of the cluster.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::images::Variable;
use krabka_format_config::mask::InService as _;
use krabka_format_config::properties::review::UNCHECKED_INITIAL_CONTROLLERS;
use krabka_format_config::properties::{Dialect, NodeConfig};
use krabka_format_formatter::Code;
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::features::ZeroCheckpointRecords;
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::{CheckedRequest, Quorum};
use krabka_format_formatter::internal::layout::Layout;

use super::container_spec::{CheckedContainer, ContainerSpec};
use super::first_format::{self, MountedFiles};
use super::member::InitialVoters;
use crate::cluster::flags::compare_formats;
use crate::container::mounts::Mounts;
use crate::container::runtime::{Security, User};
use crate::container::text::PartialText;
use crate::deployed::NodeFormat;
use crate::format_command::{CheckedNode, FormatCall, FormatVariables, Formatter, Tool, Words};
use crate::report::finding::Finding;
use crate::source_mask::HiddenWords;

declare_rules! {
    pub(crate) fn unrecognised_run() {
        name: "formatter/other-command",
        code: NotChecked,
        check: Note,
        message: "not checked: this krabka-format command, which is neither the node's only \
                  format command nor doctor.",
        advice: "Use one format command for each node, or review this command and accept the note.",
    }

    fn user_not_known() {
        name: "formatter/user-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the node and the format command run as the same user.",
        help: "Set the same numeric user id on both containers.",
    }

    fn owner_not_known() {
        name: "formatter/owner-not-known",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the node can use the formatted files, which belong to a \
                  different user.",
        help: "Run both containers as the same user.",
    }

    fn format_not_writing() {
        name: "formatter/format-not-writing",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the format command can write to its log directories.",
        help: "Mount them read-write.",
    }

    fn program_missing() {
        name: "formatter/program-missing",
        code: FormatMismatch,
        check: Error,
        message: "the krabka-format image has neither this program nor a shell.",
        help: "Keep the image's entrypoint, and pass only arguments.",
    }

    fn only_formats() {
        name: "formatter/only-formats",
        code: FormatMismatch,
        check: Error,
        message: "the krabka-format-init image only formats: it has no other command.",
        help: "Pass the flags of a format, or use the krabka-format image.",
    }

    pub(crate) fn runtime_unknown() {
        name: "formatter/runtime-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the runtime can run this image and return its exit code.",
        help: "Use crun or wasmtime as the runtime, or use the krabka-format image.",
    }

    fn lost_and_found(path: &str) {
        name: "formatter/lost-and-found",
        code: LostAndFound,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the log directory {path} is the root of a PVC. On ext4 it contains lost+found, \
                  which makes the format fail.",
        help: "For a new node, use a directory below it.",
    }

    fn second_run_refused() {
        name: "formatter/second-run-refused",
        code: FormatMismatch,
        check: Error,
        message: "the format command runs before each start and refuses a formatted directory, \
                  so the node starts only once.",
        help: "Add --ignore-formatted.",
    }

    fn files_of_other_user(formatter: i64, node: i64) {
        name: "formatter/files-of-other-user",
        code: FormatMismatch,
        check: Error,
        message: "the format command runs as user {formatter}, so the node, as user {node}, \
                  cannot use the formatted files.",
        help: "Run both containers as user {node}.",
    }

    fn layout_of_krabka() {
        name: "formatter/layout-of-krabka",
        code: FormatDiffers,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the init container formats for krabka, but the node is Apache Kafka.",
        help: "Add --kafka-version.",
    }

    fn seed_for_krabka() {
        name: "formatter/seed-for-krabka",
        code: FormatMismatch,
        check: Error,
        message: "the init container formats for krabka, so Apache Kafka starts without the \
                  requested metadata.version, features and users.",
        help: "Add --kafka-version.",
    }

    fn release_too_late(version: &str, release: &str) {
        name: "formatter/release-too-late",
        code: FormatMismatch,
        check: Error,
        message: "the init container writes metadata.version {version}, which the image's Kafka \
                  {release} does not support.",
        help: "Pass --kafka-version {release}, and do not request a newer metadata.version.",
    }

    fn other_node_id(formatted: i32, id: i32) {
        name: "formatter/other-node-id",
        code: FormatMismatch,
        check: Error,
        message: "the init container formats for node {formatted}, but the node has the id {id}.",
        help: "Derive both ids from the same variable.",
    }

    pub(super) fn other_cluster_id(formatted: &str, id: &str) {
        name: "formatter/other-cluster-id",
        code: FormatMismatch,
        check: Error,
        message: "the init container formats for the cluster {formatted}, but the node starts \
            with {id}.",
        help: "Use the same cluster id in both containers.",
    }

    fn directory_not_formatted(path: &str) {
        name: "formatter/directory-not-formatted",
        code: FormatMismatch,
        check: Error,
        message: "the init container does not format the node's log directory {path}.",
        help: "Pass that directory to --log-dir, on a volume that both containers mount.",
    }

    fn other_metadata_directory(path: &str) {
        name: "formatter/other-metadata-directory",
        code: FormatMismatch,
        check: Error,
        message: "the node has its metadata log in {path}, but the init container writes it \
            elsewhere.",
        help: "Pass that directory to --metadata-log-dir.",
    }

    fn no_first_voters() {
        name: "formatter/no-first-voters",
        code: FormatMismatch,
        check: Error,
        message: "the controller has no controller.quorum.voters, and the init container sets no \
                  initial controllers, so no leader is elected.",
        help: "Pass --initial-controllers.",
    }

    fn other_listener_name(formatted: &str, name: &str) {
        name: "formatter/other-listener-name",
        code: FormatMismatch,
        check: Error,
        message: "the init container records the listener {formatted} for the voters, but the \
            node has {name}.",
        help: "Pass --controller-listener-name {name}.",
    }
}

/// The default user of the `krabka-format` images.
pub(crate) const FORMATTER_UID: u32 = 65_532;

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
    pub(crate) fn check_entrypoint(self, process: &ContainerProcess) -> Option<Diagnostic> {
        self.check_program(process)
            .or_else(|| self.check_command(process))
    }

    fn check_command(self, process: &ContainerProcess) -> Option<Diagnostic> {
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
    fn check_program(self, process: &ContainerProcess) -> Option<Diagnostic> {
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
    pub(crate) variables: FormatVariables,
    /// The image, as it is written.
    pub(crate) image: String,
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

/// A format container with a valid command.
pub(crate) struct FormatContainer {
    process: ContainerProcess,
    tool: Tool,
    words: Words,
    node: CheckedNode,
    /// The errors of the file of `--config`, which need not be the node's.
    config_errors: Vec<Diagnostic>,
}

/// Returns whether an image is krabka's, by its name without registry, owner and tag.
pub(crate) fn is_krabka(image: &str) -> bool {
    matches!(image, "krabka" | "krabka-broker")
}

impl ContainerProcess {
    /// Returns the program that formats, and its arguments.
    fn format_command(&self) -> Option<(Tool, &[PartialText])> {
        let (tool, arguments) = match self.words.split_first() {
            Some((program, arguments)) if self.overrides_entrypoint => {
                if program.text.contains("kafka-storage") {
                    return Some((Tool::DropIn, arguments));
                }
                let is_in_image = self.mounts.find(&program.text).is_none();
                if is_in_image && is_krabka(image_name(&self.image)) {
                    return Some((Tool::KrabkaOwn, arguments));
                }
                Tool::of_arguments(arguments)
            }
            Some(_) | None => Tool::of_arguments(&self.words),
        };
        // `doctor` can only keep a node from starting.
        let mut words = arguments.iter().map(|word| word.text.as_str());
        let first = words.find(|word| !matches!(*word, "--sandbox" | "--codes"));
        (first != Some("doctor")).then_some((tool, arguments))
    }
}

impl FormatContainer {
    /// Judges the container's command, and adds its findings. Returns `None` for `doctor`, and fails
    /// if the command is invalid or has a gap.
    pub(crate) fn read(
        mut process: ContainerProcess,
        name: &Arc<str>,
        formatter: &dyn Formatter,
        findings: &mut Vec<Diagnostic>,
    ) -> Result<Option<Self>, Diagnostic> {
        process.place = process.place.in_service(Some(name));
        let Some((tool, arguments)) = process.format_command() else {
            return Ok(None);
        };
        let at_command = |problem: Diagnostic| problem.at(&process.place);
        let files = MountedFiles(&process.mounts);
        let call = FormatCall {
            variables: &process.variables,
            krabka: process
                .image
                .rsplit(':')
                .next()
                .map(|tag| tag.trim_prefix('v')),
            ..FormatCall::new(tool, arguments, &files)
        };
        let judged = call.judge(formatter).map_err(at_command)?;
        let mut judged = judged.ok_or_else(|| at_command(unrecognised_run()))?;
        let gap = judged.problems.pop_if(|_| judged.node.is_none());
        findings.extend(judged.problems.into_iter().map(at_command));
        let Some(mut node) = judged.node else {
            return Err(at_command(gap.unwrap_or_else(unrecognised_run)));
        };
        node.name = Some(Arc::clone(name));
        let mut config_errors = judged.config_findings;
        config_errors.retain(Diagnostic::is_check_error);
        let format = Self {
            tool,
            words: Words::read(tool.syntax(), arguments),
            node,
            config_errors,
            process,
        };
        findings.extend(format.check());
        Ok(Some(format))
    }

    pub(crate) const fn request(&self) -> &CheckedRequest {
        &self.node.request
    }

    pub(super) const fn mounts(&self) -> &Mounts {
        &self.process.mounts
    }

    pub(super) fn as_node_format(&self) -> NodeFormat {
        NodeFormat {
            command: Arc::new(self.node.clone()),
            tool: self.tool,
            place: self.process.place.clone(),
        }
    }

    /// Turns problems into findings at the line of the format command.
    pub(crate) fn findings(
        &self,
        problems: impl IntoIterator<Item = Diagnostic>,
    ) -> Vec<Diagnostic> {
        let finding = |problem: Diagnostic| problem.at(&self.process.place);
        problems.into_iter().map(finding).collect()
    }

    /// Checks the format command on its own.
    fn check(&self) -> Vec<Diagnostic> {
        let request = self.request();
        let is_ours = self.tool != Tool::KrabkaOwn;
        let scram_file = self.words.get(Flag::AddScramFile);
        let mut problems =
            first_format::check(&self.node, is_ours, scram_file, &self.process.mounts);
        if !request.ignore_formatted {
            problems.push(second_run_refused());
        }
        let mut mounted = request
            .log_directories()
            .iter()
            .filter_map(|path| self.process.mounts.find(path));
        if mounted.any(|mounted| mounted.mount.is_read_only) {
            problems.push(format_not_writing());
        }
        self.findings(problems)
    }

    /// Notes a log directory at the root of a PVC. Both this program and krabka's formatter refuse a
    /// directory with a foreign entry.
    pub(super) fn check_lost_and_found(&self) -> Option<Diagnostic> {
        let mut paths = self.request().log_directories().iter();
        let is_root = |path: &&String| {
            self.process
                .mounts
                .find(path)
                .is_some_and(|it| it.is_root_of_pvc())
        };
        paths.find(is_root).map(|path| lost_and_found(path))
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
    pub(super) fn check_user(&self, node_uid: Option<u32>) -> Option<Diagnostic> {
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

    pub(crate) fn initial_voters(&self) -> InitialVoters {
        InitialVoters::of_request(self.request(), &self.process.place)
    }

    /// Checks the format against an Apache Kafka node, and records its cluster id in `node`.
    pub(crate) fn check_against_kafka(
        &self,
        node: &mut CheckedContainer,
        user: Option<u32>,
    ) -> Vec<Diagnostic> {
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
        first_format::check_against_config(&self.node, &mut node.review, &self.process.place);
        // The node reports an error of a configuration that both read.
        let is_reported = |error: &Diagnostic| {
            let mut of_node = node.review.findings.iter();
            of_node.any(|finding| finding.code() == error.code())
        };
        let errors = self
            .config_errors
            .iter()
            .filter(|error| !is_reported(error));
        problems.extend(errors.map(Diagnostic::cause));
        node.generates_cluster_id = false;
        node.review
            .not_checked
            .remove(UNCHECKED_INITIAL_CONTROLLERS);
        self.findings(problems)
    }

    /// Returns whether the format writes `bootstrap.checkpoint`.
    fn writes_kafka_checkpoint(&self) -> bool {
        let request = self.request();
        request.layout() == Layout::Kafka
            || request.adds_kafka_checkpoint()
            || request.names_no_broker() && self.node.has_unknown_credentials
    }

    /// Reports krabka's layout on a Kafka node. Kafka starts on it, but the requested bootstrap records
    /// reach the metadata log only from a file that this version reads.
    fn check_layout(&self, dialect: Dialect) -> Option<Diagnostic> {
        let request = self.request();
        if request.layout() == Layout::Kafka {
            return None;
        }
        let has_zero_checkpoint = !self.initial_voters().voters.is_empty();
        let may_keep_records = match dialect.release.node().zero_checkpoint_records {
            ZeroCheckpointRecords::Logged if has_zero_checkpoint => true,
            ZeroCheckpointRecords::LoadedLocally if has_zero_checkpoint => false,
            ZeroCheckpointRecords::Logged
            | ZeroCheckpointRecords::LoadedLocally
            | ZeroCheckpointRecords::Ignored => self.writes_kafka_checkpoint(),
        };
        let has_custom_records = self.node.has_unknown_credentials || request.has_chosen_records();
        if has_custom_records && !may_keep_records {
            return Some(seed_for_krabka());
        }
        Some(layout_of_krabka())
    }

    /// A node stops on a `metadata.version` that it does not know (`BootstrapMetadata`).
    fn check_metadata_version(&self, dialect: Dialect, is_unstable: bool) -> Option<Diagnostic> {
        let version = self.request().features().metadata_version();
        let release = dialect.release;
        (dialect.is_known && version > release.latest(is_unstable))
            .then(|| release_too_late(version.name(), release.name()))
    }

    pub(super) fn check_node_id(&self, id: i32) -> Option<Diagnostic> {
        let formatted = self.request().node_id().get();
        (formatted != id).then(|| other_node_id(formatted, id))
    }

    /// Checks that the node's log directories are the formatted ones, even if the two containers
    /// mount them at different paths. The first of `paths` is the metadata log directory.
    pub(super) fn check_directories(
        &self,
        paths: &[String],
        mounts: &Mounts,
    ) -> Option<Diagnostic> {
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

    fn check_quorum(&self, config: &NodeConfig) -> Option<Diagnostic> {
        let is_dynamic = config.roles.is_controller && !config.quorum.is_static();
        if is_dynamic && *self.request().quorum() == Quorum::Static {
            return Some(no_first_voters());
        }
        let own = match self.request().quorum() {
            Quorum::Standalone(own) if self.request().node_id() == config.node_id => own,
            Quorum::InitialControllers(voters) => &voters.get(config.node_id.get())?.endpoint,
            Quorum::Static | Quorum::Standalone(_) | Quorum::NoInitialControllers => return None,
        };
        let name = config.listeners.quorum_listener_name()?;
        (own.listener != name).then(|| other_listener_name(&own.listener, &name))
    }
}

fn as_finding(finding: &Finding, place: &Place) -> Diagnostic {
    Diagnostic::new(finding.code, &finding.message).at(place)
}

/// Checks that the format commands of one cluster agree, using the rules for a file of flags.
///
/// `lacks_a_replica` is true if an initial voter names a pod beyond its workload's replica count.
pub(crate) fn check_cluster(
    formats: impl Iterator<Item = FormatContainer>,
    lacks_a_replica: bool,
) -> Vec<Diagnostic> {
    let mut places = Vec::new();
    let mut nodes = Vec::new();
    let mut findings = Vec::new();
    let mut hidden = HiddenWords::default();
    for (line, format) in formats.enumerate() {
        if !format.tool.is_kafka_storage() {
            hidden.add(&format.words.arguments);
        }
        places.push(format.process.place);
        nodes.push(CheckedNode {
            line,
            ..format.node
        });
    }
    for mut finding in compare_formats(&nodes) {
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
