//! Derives the Kafka configuration of one container, and applies the single-node rules to it.
//!
//! The configuration comes from the image's start script, which translates environment variables,
//! or from the file that the command passes to `kafka-server-start`.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem::take;

use krabka_format_config::image_table::Image;
use krabka_format_config::images::configure::is_format_failure;
use krabka_format_config::images::{Container, Translation, Variable, run_script};
use krabka_format_config::properties::NoSources;
use krabka_format_config::properties::dialect::Dialect;
use krabka_format_config::properties::dialect::spares_latest_kafka;
use krabka_format_config::properties::edit_mistakes;
use krabka_format_config::properties::entry::Entry;
use krabka_format_config::properties::identity::is_legacy;
use krabka_format_config::properties::keys::{ROLES, ZOOKEEPER};
use krabka_format_config::properties::node_environment::{
    ContainerDetails, JAVA_OPTIONS, NodeEnvironment,
};
use krabka_format_config::properties::providers::Sources;
use krabka_format_config::properties::review::{Review, UNCHECKED_INITIAL_CONTROLLERS};
use krabka_format_config::properties::server_properties::ServerProperties;
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::format::Quorum;
use zeroize::Zeroizing;

use super::chart_config::ChartConfig;
use super::command::{
    self, Argument, Launch, Purpose, StartMethod, command_unsupported, guard_not_known,
};
use super::env_references::EnvReferences;
use super::first_format::{MountedFiles, OtherFormats};
use super::influence::Influence;
use super::member::InitialVoters;
use super::provider_references::{self, forget_provider_values};
use super::restarts::{self, ScriptVoters};
use super::rules;
use super::rules::node_container::{ConfigSource, NodeContainer};
use super::storage_commands::{self, FormattedNode, StorageCommands, resolve_argument};
use crate::container::files::{FileCache, split_path};
use crate::container::hosts::checkable_value;
use crate::container::mounted;
use crate::container::mounts::{MountSource, Mounts, VolumeKind};
use crate::container::programs::{is_below, is_bitnami};
use crate::container::reference::{ImageVersion, KafkaImage};
use crate::container::runtime::Runtime;
use crate::container::text::{Assignment, PartialText, Variables, is_set};
use crate::deployed::{NodeFormat, Rerun};
use crate::format_command::{FormatCall, FormatVariables, Formatter};
use crate::shell::syntax::ShellParser;
use crate::shell::{HostNames, ShellContext};

declare_rules! {
    pub(crate) fn image_unknown(image: &str) {
        name: "compose/image-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: the start script of its image {image} is not known.",
        advice: "Copy the generated server.properties out of the container, and check that file.",
    }

    fn release_unknown(relation: StaticText) {
        name: "compose/release-unknown",
        code: NotChecked,
        check: Note,
        message: "not checked: the image's Kafka version is {relation}.",
        advice: "For a newer image, upgrade krabka-format. For an older one, test it by starting a \
                 node.",
    }

    fn image_withdrawn() {
        name: "container/image-withdrawn",
        code: ImageWithdrawn,
        check: Note,
        message: "Docker Hub reportedly no longer has this tag of bitnami/kafka.",
        help: "If the pull fails, use bitnamilegacy/kafka, which gets no updates.",
    }

    pub(crate) fn needs_zookeeper() {
        name: "compose/needs-zookeeper",
        code: NotChecked,
        check: Note,
        message: "not checked: this node needs ZooKeeper, which Kafka supports only before 4.0.",
        advice: "Only KRaft nodes can be checked.",
    }

    fn may_have_more_keys() {
        name: "compose/may-have-more-keys",
        code: NotChecked,
        check: Note,
        message: "not checked: a mounted file, or this build of the image, may set more keys.",
        advice: "Check the final server.properties of the running container.",
    }

    fn may_be_changed(error: Detail<'_>) {
        name: "inputs/may-be-changed",
        code: NotChecked,
        check: Note,
        message: "not checked: a variable that was not read may change these settings. As they are \
                  written: {error}.",
        help: "Check the file that Kafka finally reads.",
    }

    fn zookeeper_removed() {
        name: "container/zookeeper-removed",
        code: StartScript,
        check: Error,
        message: "the image's start script fails: the image has Kafka 4, which has no ZooKeeper \
                  mode.",
        help: "Pin the image tag that the cluster has run with, or configure KRaft for a new \
               cluster.",
    }

    fn file_not_given() {
        name: "deployment/file-not-given",
        code: NotChecked,
        check: Note,
        message: "not checked: the server.properties that the command passes to Kafka is not \
                  among these files.",
        advice: "Mount the file from the repository or from a ConfigMap, or check it separately.",
    }

    fn nothing_formats() {
        name: "deployment/nothing-formats",
        code: NotChecked,
        check: Note,
        message: "not checked: how the log directories get formatted, since kafka-server-start \
                  does not format them.",
        advice: "Run kafka-storage format --ignore-formatted before kafka-server-start.",
    }

    fn service_variable(name: &str) {
        name: "kubernetes/service-variable",
        code: ServiceVariable,
        check: Error,
        message: "Kubernetes sets {name} in the pod for this Service, which makes the image's \
                  start script fail.",
        help: "Set enableServiceLinks: false in the pod.",
    }
}

/// The file to which the image `apache/kafka` appends the variables.
const APACHE_CONFIG_FILE: &str = "/mnt/shared/config/server.properties";

/// The file that replaces the environment variables in Bitnami's image.
const BITNAMI_CONFIG_FILE: &str = "/bitnami/kafka/config/server.properties";

/// The variables that identify a container as a Kafka node, whatever its image.
const NODE_VARIABLES: [&str; 9] = [
    "PROCESS_ROLES",
    "KAFKA_PROCESS_ROLES",
    "KAFKA_CFG_PROCESS_ROLES",
    "KAFKA_ADVERTISED_LISTENERS",
    "KAFKA_CFG_ADVERTISED_LISTENERS",
    "KAFKA_NODE_ID",
    "KAFKA_CFG_NODE_ID",
    "KAFKA_CONTROLLER_QUORUM_VOTERS",
    "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS",
];

pub(crate) fn has_node_variables(variables: &Variables) -> bool {
    NODE_VARIABLES.iter().any(|name| is_set(variables, name))
}

/// The result for a container that runs a node.
pub(crate) struct CheckedContainer {
    pub(crate) review: Review,
    pub(crate) node_environment: NodeEnvironment,
    /// The id with which the node is formatted.
    pub(crate) cluster_id: Option<Variable>,
    /// True if the node is formatted with a random id of its own.
    pub(crate) generates_cluster_id: bool,
    /// The initial voters that the command, or Bitnami's chart, formats the node with.
    pub(super) initial_voters: Option<InitialVoters>,
    /// The note to report unless another container formats the node.
    pub(super) unformatted_note: Option<Diagnostic>,
    /// The format in the command, if the check compares versions.
    pub(super) format: Option<NodeFormat>,
    pub(super) rerun: Rerun,
    pub(super) script_voters: ScriptVoters,
    pub(crate) mounts: Mounts,
}

impl CheckedContainer {
    /// Checks the `kafka-storage` calls in the command at `place`, and records their effects.
    fn check_storage_commands(
        &mut self,
        node: &FormattedNode<'_>,
        commands: &StorageCommands<'_>,
        place: &Place,
        formatter: &dyn Formatter,
    ) {
        let launch = node.launch;
        let Some(config) = &self.review.config else {
            return;
        };
        let place = commands
            .format
            .as_ref()
            .map_or(place, |it| &it.call().place);
        let problems = storage_commands::check_directories(launch, config).into_iter();
        (self.review.findings).extend(problems.map(|it| it.at(place)));
        if let Some(format) = &commands.format {
            self.generates_cluster_id |= format.generates_cluster_id();
            if let Some(checked) = format.check(node, &mut self.review, formatter) {
                let has_list = matches!(checked.request.quorum(), Quorum::InitialControllers(_));
                self.initial_voters =
                    has_list.then(|| InitialVoters::of_request(&checked.request, place));
                self.review
                    .not_checked
                    .remove(UNCHECKED_INITIAL_CONTROLLERS);
                self.format = checked.rerun.is_some().then(|| NodeFormat {
                    command: Arc::new(checked),
                    tool: node.tool,
                    place: place.clone(),
                });
            }
        } else if commands.unknown_format.is_some() {
            // The format already has its own note.
        } else if launch.unformatted_note.is_some() {
            self.unformatted_note.clone_from(&launch.unformatted_note);
        } else if let StartMethod::Server(server) = &launch.start {
            let not_checked = nothing_formats().at(&server.place);
            self.unformatted_note = Some(not_checked);
        } else if launch.trace.steps.skips_format {
            self.unformatted_note = Some(nothing_formats().at(place));
        }
    }
}

/// A container that may run a node.
pub(crate) struct ContainerSpec {
    pub(crate) place: Place,
    /// The name of its image, as it is written.
    pub(crate) image: String,
    /// The image, if its start script is known.
    pub(crate) reference: Option<KafkaImage>,
    /// The words that replace the image's entrypoint and command.
    pub(crate) command: Vec<Argument>,
    pub(crate) command_place: Place,
    pub(crate) variables: Variables,
    pub(crate) host: HostNames,
    pub(crate) mounts: Mounts,
    /// True if the image or the exposed ports suggest a server. A client needs no port.
    pub(crate) looks_like_server: bool,
    pub(crate) runtime: Runtime,
    /// The variables that the platform adds for Services, unless the container sets them.
    pub(crate) service_variables: Variables,
    pub(crate) references: EnvReferences,
    /// The configuration that Bitnami's chart generates, which replaces the variables.
    pub(crate) chart: Option<ChartConfig>,
    /// The notes about unread sources, such as a missing env file, that may set more variables.
    pub(crate) not_checked_notes: Vec<Diagnostic>,
    /// The influence of those sources.
    pub(crate) influence: Influence,
    /// The other findings of the platform's reader.
    pub(crate) findings: Vec<Diagnostic>,
}

/// The facts about a container's start that the container rules need.
struct StartInfo<'a> {
    config_source: ConfigSource,
    is_command_analyzed: bool,
    has_all_variables: bool,
    has_all_keys: bool,
    sources: &'a dyn Sources,
}

impl ContainerSpec {
    /// Checks the container. Returns `None` if it runs no node, and fails if the configuration
    /// cannot be determined. `dialect` applies if the image tag has no Kafka version.
    pub(crate) fn check(
        mut self,
        machine: &str,
        dialect: Dialect,
        formatter: &dyn Formatter,
        files: &mut FileCache<'_>,
    ) -> Result<Option<CheckedContainer>, Diagnostic> {
        for (name, assignment) in self.service_variables.clone() {
            self.variables.entry(name).or_insert(assignment);
        }
        let of_command = (formatter.compares_versions() && !self.command.is_empty()).then(|| {
            let context = self.shell_context(formatter.shell_parser());
            command::format_rerun(&self.command, context, files)
        });
        let launch = self.analyze_command(formatter.shell_parser(), files)?;
        self.check_format_flags(&launch, formatter, files)?;
        if !self.is_node(&launch.start) {
            return Ok(None);
        }
        let dialect = self.image_dialect(dialect)?;
        if self.reference.is_some_and(|image| image.is_withdrawn) {
            self.findings.push(image_withdrawn().at(&self.place));
        }
        let commands = StorageCommands::read(&launch, &self.variables)?;
        self.record_command(&launch, &commands);
        let has_all_variables = self.not_checked_notes.is_empty();
        let keys = self.derive_config(&launch, &commands, dialect, files)?;
        let place = self.command_place.clone();
        let start = StartInfo {
            config_source: match launch.start {
                StartMethod::Script => ConfigSource::Script,
                _ if commands.writes_variables => ConfigSource::Variables,
                _ => ConfigSource::File,
            },
            is_command_analyzed: launch.influence == Influence::Nothing,
            has_all_variables,
            has_all_keys: keys.is_complete,
            sources: files.sources,
        };
        let is_mounted = commands
            .format
            .as_ref()
            .is_some_and(|it| it.call().is_mounted);
        let tool = self.other_formats().storage_tool(is_mounted);
        let mut entries = commands
            .format
            .as_ref()
            .map_or_default(|_| keys.entries.clone());
        forget_provider_values(&mut entries);
        let node_place = self.place.clone();
        let rerun = restarts::rerun(self.reference, &launch, &commands, of_command);
        let by_script = self
            .reference
            .filter(|_| self.chart.is_none() && commands.format.is_none());
        let script_voters = restarts::bitnami_voters(by_script, &self.variables);
        let mut reviewed = self.check_config(keys, &start, machine, dialect)?;
        let mounts = take(&mut reviewed.mounts);
        let cluster_id = reviewed.cluster_id.clone();
        let node = FormattedNode {
            launch: &launch,
            tool,
            entries: &entries,
            place: &node_place,
            mounts: &mounts,
            cluster_id: cluster_id.as_ref(),
        };
        reviewed.check_storage_commands(&node, &commands, &place, formatter);
        Ok(Some(CheckedContainer {
            rerun,
            script_voters,
            mounts,
            ..reviewed
        }))
    }

    fn other_formats(&self) -> OtherFormats<'_> {
        OtherFormats {
            command: &self.command,
            place: &self.command_place,
            mounts: &self.mounts,
            variables: &self.variables,
            image: self.reference.filter(|_| !self.may_have_unknown_files()),
        }
    }

    /// Fails on a format whose flags no node accepts. No gap in the configuration can hide that.
    fn check_format_flags(
        &self,
        launch: &Launch,
        formatter: &dyn Formatter,
        files: &mut FileCache<'_>,
    ) -> Result<(), Diagnostic> {
        let formats = self.other_formats();
        if launch.trace.storage_calls.is_empty() {
            return formats.check(formatter, files);
        }
        let no_files = MountedFiles(&Mounts::default());
        launch.trace.storage_calls.iter().try_for_each(|call| {
            let tool = formats.storage_tool(call.is_mounted);
            let format = FormatCall {
                variables: &FormatVariables::of(&call.variables),
                ..FormatCall::new(tool, &call.arguments, &no_files)
            };
            formats.check_call(format, &call.place, formatter)
        })
    }

    fn is_node(&self, start: &StartMethod) -> bool {
        let purpose = match start {
            StartMethod::Server(_) => return true,
            StartMethod::Script => Purpose::MayStartNode,
            StartMethod::Unrecognized { purpose, .. } => *purpose,
        };
        has_node_variables(&self.variables)
            || match purpose {
                Purpose::MayStartNode => self.reference.is_some() || self.looks_like_server,
                Purpose::Client => self.looks_like_server,
                Purpose::OtherServer => false,
            }
    }

    /// Records the effects of the command, and the notes on its unknown parts.
    fn record_command(&mut self, launch: &Launch, commands: &StorageCommands<'_>) {
        self.influence = self.influence.max(launch.influence);
        self.runtime.removes_lost_and_found |= launch.trace.removes_lost_and_found;
        let notes = match launch.influence {
            Influence::Nothing | Influence::WritesFiles => &mut self.findings,
            Influence::AddsKeys | Influence::Anything => &mut self.not_checked_notes,
        };
        notes.extend(launch.not_checked.clone());
        self.findings.extend(commands.unknown_format.clone());
        if let Some(guard) = &launch.trace.guard {
            self.findings.push(guard_not_known().at(guard));
        }
    }

    /// Returns whether an unknown may change even the values that the files show.
    fn may_override_values(&self) -> bool {
        let replaces_scripts = self.reference.is_some_and(|reference| {
            self.mounts
                .all()
                .any(|(target, _)| is_below(target, reference.traits().scripts))
        });
        self.influence == Influence::Anything
            || replaces_scripts
            || self.chart.as_ref().is_some_and(|chart| !chart.is_complete)
    }

    /// Returns the dialect for the image's Kafka version. Fails if that version is too old.
    fn image_dialect(&mut self, default: Dialect) -> Result<Dialect, Diagnostic> {
        match self.reference.map(|reference| reference.release) {
            Some(ImageVersion::Known(dialect)) => Ok(dialect),
            Some(ImageVersion::Latest | ImageVersion::Unspecified) | None => Ok(default),
            Some(ImageVersion::Newer) => {
                let relation = StaticText(
                    "newer than the known ones, so only the rules that need no version apply",
                );
                self.findings
                    .push(release_unknown(relation).at(&self.place));
                Ok(Dialect::NOT_KNOWN)
            }
            Some(ImageVersion::Older) => {
                let relation = StaticText("older than the known ones");
                Err(release_unknown(relation).at(&self.place))
            }
        }
    }

    const fn may_have_unknown_files(&self) -> bool {
        self.runtime.has_changed_image || self.mounts.may_be_incomplete
    }

    fn shell_context<'a>(&'a self, parser: &'a dyn ShellParser) -> ShellContext<'a> {
        ShellContext {
            parser,
            reference: self.reference,
            place: &self.command_place,
            host: &self.host,
            mounts: &self.mounts,
            variables: &self.variables,
            has_all_variables: self.not_checked_notes.is_empty(),
            may_have_unknown_files: self.may_have_unknown_files() || self.is_newer(),
            is_formatted: false,
            has_foreign_disks: false,
        }
    }

    /// Analyses the command, and updates the variables to those that the node receives.
    fn analyze_command(
        &mut self,
        parser: &dyn ShellParser,
        files: &mut FileCache<'_>,
    ) -> Result<Launch, Diagnostic> {
        let mut launch = command::analyze(&self.command, self.shell_context(parser), files)?;
        if let Some(variables) = launch.variables.take() {
            self.variables = variables;
        }
        if is_bitnami(self.reference)
            && let Some(id) = command::bitnami_node_id(self.shell_context(parser), files)
        {
            self.variables.remove("KAFKA_NODE_ID_COMMAND");
            self.variables.remove("KAFKA_NODE_ID");
            self.variables.insert("KAFKA_CFG_NODE_ID".into(), id);
        }
        Ok(launch)
    }

    fn check_config(
        mut self,
        mut keys: Translation,
        start: &StartInfo<'_>,
        machine: &str,
        dialect: Dialect,
    ) -> Result<CheckedContainer, Diagnostic> {
        let lacks_variable =
            |name: &str| start.has_all_variables && !self.variables.contains_key(name);
        let unresolved = provider_references::check(&keys.entries, &lacks_variable);
        self.findings.extend(unresolved);
        forget_provider_values(&mut keys.entries);
        let file = ServerProperties::of_keys(
            self.place.clone(),
            keys.entries.clone(),
            dialect,
            &NoSources,
        );
        if is_legacy(&file) {
            return Err(self.zookeeper_finding(&file, keys.is_complete));
        }
        if !keys.is_complete && self.not_checked_notes.is_empty() {
            let problem = may_have_more_keys();
            self.not_checked_notes.push(problem.at(&self.place));
        }
        let node_environment = NodeEnvironment {
            java_options: keys.java_options.take(),
            is_complete: keys.is_complete,
            ..self.node_environment(machine, start.config_source)
        };
        let has_roles = file.has(ROLES);
        let mut review = Review::of(file, &node_environment);
        skip_overridable_errors(&mut review, &keys.overridable);
        review
            .findings
            .retain(|finding| !self.has_latest_kafka() || !spares_latest_kafka(finding));
        review
            .partial_config
            .take_if(|_| self.may_override_values());
        if let Some((chart, config)) = self.chart.as_ref().zip(review.config.as_ref()) {
            self.findings
                .extend(chart.check_container(config, &self.variables, dialect));
        }
        let chart = self.chart.as_mut();
        let initial_voters = chart.and_then(|chart| chart.initial_voters.take());
        if initial_voters.is_some() {
            review.not_checked.remove(UNCHECKED_INITIAL_CONTROLLERS);
        }
        // So little is known that the node must not count as checked, even in part.
        let mut findings = review.findings.iter().chain(&keys.script_faults);
        if !has_roles
            && !keys.is_complete
            && findings.all(|finding| !finding.is_fatal())
            && let Some(not_checked) = self.not_checked_notes.first()
        {
            return Err(not_checked.clone());
        }
        self.add_findings(&mut keys, start, &mut review);
        self.check_container(&keys.entries, keys.cluster_id.as_ref(), start, &mut review);
        self.list_missing_inputs(&mut review);
        review
            .findings
            .retain(|finding| !self.is_newer() || !rests_on_known_image(finding));
        Ok(CheckedContainer {
            review,
            node_environment,
            cluster_id: keys.cluster_id,
            generates_cluster_id: keys.generates_cluster_id,
            initial_voters,
            unformatted_note: None,
            format: None,
            rerun: Rerun::Unknown,
            script_voters: ScriptVoters::None,
            mounts: self.mounts,
        })
    }

    /// Moves the findings about the start script and the container into the review.
    fn add_findings(&mut self, keys: &mut Translation, start: &StartInfo<'_>, review: &mut Review) {
        if !keys.script_faults.is_empty() {
            // Kafka would report the same missing setting as the start script.
            let is_omission = |finding: &Diagnostic| *finding.place() == self.place;
            review
                .findings
                .retain(|finding| !finding.is_fatal() || !is_omission(finding));
        }
        if self.shows_identity(keys.cluster_id.as_ref(), start) {
            self.not_checked_notes
                .retain(|note| !self.references.unread_secrets.contains(note.place()));
        }
        let findings = [
            &mut keys.script_faults,
            &mut keys.script_notes,
            &mut self.not_checked_notes,
            &mut self.findings,
        ];
        review.findings.extend(findings.into_iter().flat_map(take));
    }

    /// Returns whether the files show which node of which cluster this is, so that a Secret need not.
    fn shows_identity(&self, cluster_id: Option<&Variable>, start: &StartInfo<'_>) -> bool {
        let is_given = |suffix: &str| self.variables.keys().any(|name| name.ends_with(suffix));
        start.config_source == ConfigSource::File
            || cluster_id.is_some_and(|id| id.value.is_some())
                && is_given("_NODE_ID")
                && is_given("_PROCESS_ROLES")
                && (is_given("_QUORUM_VOTERS") || is_given("_QUORUM_BOOTSTRAP_SERVERS"))
    }

    fn is_newer(&self) -> bool {
        self.reference
            .is_some_and(|image| image.release == ImageVersion::Newer)
    }

    /// Returns whether the image tag stands for the latest known Kafka, or a later one.
    fn has_latest_kafka(&self) -> bool {
        self.reference.is_some_and(|image| {
            matches!(image.release, ImageVersion::Latest | ImageVersion::Newer)
        })
    }

    /// Returns the finding for a node in `ZooKeeper` mode, which the `latest` images lack.
    fn zookeeper_finding(&self, file: &ServerProperties<'_>, is_complete: bool) -> Diagnostic {
        if self.has_latest_kafka() && !file.dialect.is_known && is_complete {
            return file.finding(ZOOKEEPER, zookeeper_removed());
        }
        needs_zookeeper().at(&self.place)
    }

    /// Adds the inputs that the user could still supply to the summary of what was not checked.
    fn list_missing_inputs(&self, review: &mut Review) {
        let variables = self.variables.iter();
        let kafka_variables =
            variables.filter(|(name, _)| name.starts_with("KAFKA_") || *name == "CLUSTER_ID");
        let unset = kafka_variables
            .filter_map(|(name, assignment)| assignment.value.missing_variable(name));
        review
            .not_checked
            .extend(unset.map(|name| format!("values that need {name}")));
        if !review.dialect.is_known && !self.is_newer() {
            let what = "the Kafka version of an image without a version tag (pass \
                        --kafka-version)";
            review.not_checked.insert(what.into());
        }
    }

    /// Applies the rules about the container itself, such as its JVM options and mounts.
    fn check_container(
        &mut self,
        entries: &[Entry],
        cluster_id: Option<&Variable>,
        start: &StartInfo<'_>,
        review: &mut Review,
    ) {
        self.references
            .report_unexpanded(&self.variables, &mut review.findings);
        // The variables injected for Services were already checked with the start script.
        for (name, injected) in &self.service_variables {
            if (self.variables.get(name)).is_some_and(|own| own.place == injected.place) {
                self.variables.remove(name);
            }
        }
        let container_findings = rules::check_all(&NodeContainer {
            place: &self.place,
            reference: self.reference,
            config_source: start.config_source,
            is_command_analyzed: start.is_command_analyzed,
            has_all_variables: start.has_all_variables,
            has_all_keys: start.has_all_keys,
            variables: &self.variables,
            words: &|| self.words(entries),
            mounts: &self.mounts,
            runtime: &self.runtime,
            entries,
            cluster_id,
            review,
            sources: start.sources,
        });
        // A line that already fails `--strict` needs no additional "not checked" note.
        let failing = review
            .findings
            .iter()
            .filter(|finding| finding.is_not_checked() || finding.is_fatal());
        let failing: BTreeSet<Place> = failing
            .map(|finding| finding.place().without_key())
            .collect();
        let is_new = |finding: &Diagnostic| {
            let line = finding.place().without_key();
            !finding.is_not_checked() || line == self.place || !failing.contains(&line)
        };
        review
            .findings
            .extend(container_findings.into_iter().filter(is_new));
    }

    /// Returns the words of all texts in the container that may name a variable.
    fn words(&self, entries: &[Entry]) -> BTreeSet<String> {
        let mut words = self.references.names.clone();
        let mut add = |text: &str| {
            let parts = text.split(|next: char| !next.is_ascii_alphanumeric() && next != '_');
            words.extend(parts.filter(|part| !part.is_empty()).map(String::from));
        };
        self.command.iter().for_each(|word| add(&word.value.text));
        self.runtime
            .probes
            .iter()
            .for_each(|probe| add(&probe.command.value));
        let values = self.variables.values().map(|own| own.value.text.as_str());
        let config_values = entries.iter().filter_map(|entry| entry.value.as_deref());
        let values = values.chain(config_values.map(String::as_str));
        values
            .filter(|value| value.contains('$'))
            .for_each(&mut add);
        for (_, mount) in self.mounts.all() {
            if let MountSource::Embedded(texts) = &mount.source {
                for file in texts.values() {
                    add(&file.text);
                }
            }
        }
        words
    }

    fn node_environment(&self, machine: &str, source: ConfigSource) -> NodeEnvironment {
        NodeEnvironment {
            volumes: (!self.mounts.may_be_incomplete)
                .then(|| self.mounts.targets_where(|it| it.is_persistent)),
            machine: Some(machine.into()),
            container: Some(self.in_container(source)),
            ..NodeEnvironment::default()
        }
    }

    fn in_container(&self, source: ConfigSource) -> ContainerDetails {
        let docker_volumes = self
            .mounts
            .targets_where(|mount| mount.kind == VolumeKind::DockerVolume);
        let is_known = self.influence == Influence::Nothing && !self.may_have_unknown_files();
        ContainerDetails {
            image: self.reference.map(|reference| reference.image),
            traits: self.reference.map(KafkaImage::traits),
            runner: self.runtime.runner,
            ignores_variables: source == ConfigSource::File,
            runs_as_root: self.runtime.security.may_be_root(),
            ephemeral: self.mounts.targets_where(|mount| !mount.is_persistent),
            docker_volumes,
            untouched_volumes: self
                .mounts
                .targets_where(|mount| mount.is_untouched)
                .into_iter()
                .filter(|_| is_known)
                .collect(),
        }
    }

    /// Derives the configuration that the node starts with.
    fn derive_config(
        &mut self,
        launch: &Launch,
        commands: &StorageCommands<'_>,
        dialect: Dialect,
        files: &mut FileCache<'_>,
    ) -> Result<Translation, Diagnostic> {
        let image = self.reference.map(|reference| reference.image);
        let mut keys = match (&launch.start, image) {
            (StartMethod::Script, Some(image)) => self.translate(image, dialect, files)?,
            (StartMethod::Server(server), _) => {
                let problem = command_unsupported(StaticText("a server argument"));
                let not_checked = problem.at(&server.place);
                let (path, overrides) = server
                    .arguments
                    .split_first()
                    .ok_or_else(|| not_checked.clone())?;
                let mut keys = if commands.writes_variables {
                    self.translate(Image::Apache, dialect, files)?
                } else {
                    let path = resolve_argument(server, path).ok_or_else(|| not_checked.clone())?;
                    self.read_config_file(&path, files)?
                };
                keys.script_faults.clear();
                keys.entries.extend(
                    self.parse_overrides(overrides, &server.place)
                        .ok_or(not_checked)?,
                );
                keys
            }
            (StartMethod::Unrecognized { reason, .. }, Some(_)) => return Err(reason.clone()),
            (_, None) => {
                return Err(image_unknown(&self.image).at(&self.place));
            }
        };
        if let Some(chart) = &self.chart {
            keys.is_complete &= chart.is_complete;
            self.not_checked_notes.extend(chart.findings.clone());
        }
        if launch.influence >= Influence::AddsKeys {
            keys.script_faults.clear();
            keys.generates_cluster_id = false;
        }
        if launch.trace.steps.skips_format {
            keys.script_faults.retain(|fault| !is_format_failure(fault));
        }
        if commands.unknown_format.is_some() || launch.trace.steps.skips_format {
            keys.generates_cluster_id = false;
            keys.cluster_id = None;
        }
        if let Some(format) = &commands.format {
            keys.generates_cluster_id = false;
            keys.cluster_id = format.cluster_id().or(keys.cluster_id);
        }
        for (name, assignment) in &self.service_variables {
            let place = assignment.place.clone().with_key(name);
            keys.entries.retain(|entry| entry.place != place);
            // A pod created before the Service lacks the variable, but gets it when it is
            // recreated.
            for error in &mut keys.script_faults {
                if *error.place() == place {
                    *error = service_variable(name).at(&place);
                }
            }
        }
        Ok(keys)
    }

    /// Returns the keys of a mounted file that no script changes.
    fn read_config_file(
        &mut self,
        path: &str,
        files: &mut FileCache<'_>,
    ) -> Result<Translation, Diagnostic> {
        let entries = mounted::read_properties(&self.mounts, path, &self.command_place, files)?;
        let entries = entries.ok_or_else(|| file_not_given().at(&self.command_place))?;
        self.findings.extend(edit_mistakes::find(&entries));
        let option = |name: &&str| match self.variables.get(*name) {
            Some(assignment) => assignment.value.known(),
            None => self.not_checked_notes.is_empty().then_some(""),
        };
        let options: Option<Vec<&str>> = JAVA_OPTIONS.iter().map(option).collect();
        Ok(Translation {
            entries,
            is_complete: true,
            java_options: options.map(|options| Zeroizing::new(options.join(" ").trim().into())),
            ..Translation::default()
        })
    }

    /// Reads `--override KEY=VALUE`. Returns `None` for any other argument.
    fn parse_overrides(
        &mut self,
        mut arguments: &[PartialText],
        place: &Place,
    ) -> Option<Vec<Entry>> {
        let mut entries = Vec::new();
        while let [first, rest @ ..] = arguments {
            let (pair, rest) = match first.text.strip_prefix("--override")? {
                "" => rest
                    .split_first()
                    .map(|(pair, rest)| (pair.clone(), rest))?,
                joined => (first.derive(joined.strip_prefix('=')?), rest),
            };
            let (key, value) = pair.text.split_once('=')?;
            let key: String = pair.derive(key).known()?.into();
            let value = checkable_value(
                &key,
                &pair.derive(value),
                place,
                &mut self.not_checked_notes,
            );
            entries.push(Entry::at(place.clone(), key, value));
            arguments = rest;
        }
        Some(entries)
    }

    /// Emulates the image's start script, which translates variables into a configuration.
    fn translate(
        &mut self,
        image: Image,
        dialect: Dialect,
        files: &mut FileCache<'_>,
    ) -> Result<Translation, Diagnostic> {
        let has_all_variables = self.not_checked_notes.is_empty();
        let mut variables = Vec::new();
        for (name, Assignment { place, value }) in &self.variables {
            let place = place.clone().with_key(name);
            let value = checkable_value(name, value, &place, &mut self.not_checked_notes);
            variables.push(Variable::at(place, name.clone(), value));
        }
        let path = match image {
            Image::Apache => Some(APACHE_CONFIG_FILE),
            Image::Bitnami => Some(BITNAMI_CONFIG_FILE),
            Image::Confluent | Image::ConfluentServer | Image::ConfluentLocal => None,
        };
        let mut mounts = self.mounts.targets();
        let mounted = match (&self.chart, path) {
            (Some(chart), _) if image == Image::Bitnami => Some(chart.entries.clone()),
            (_, Some(path)) if self.is_in_empty_mount(path) => {
                mounts.retain(|target| target != split_path(path).0);
                None
            }
            (_, Some(path)) => self.read_script_config(path, files)?,
            (_, None) => None,
        };
        self.findings
            .extend(edit_mistakes::find(mounted.as_deref().unwrap_or_default()));
        // In Apache's image, an unread variable wins over the visible value in a mounted file.
        let mut overridable = Vec::new();
        if let Some(entries) = &mounted
            && image == Image::Apache
            && !has_all_variables
        {
            self.influence = Influence::Anything;
            overridable.extend(entries.iter().map(|entry| entry.place.without_key()));
        }
        let container = Container {
            has_all_variables,
            mounts: &mounts,
            mounted_entries: mounted.as_deref(),
            ..Container::at(&self.place, &variables)
        };
        let mut keys = run_script(image, dialect, &container)?;
        keys.overridable = overridable;
        Ok(keys)
    }

    /// Returns whether `path` is on a volume that neither the command nor another container fills.
    fn is_in_empty_mount(&self, path: &str) -> bool {
        self.influence < Influence::Anything
            && self
                .mounts
                .find(path)
                .is_some_and(|found| found.mount.starts_empty)
    }

    /// Reads the file that is mounted for the start script. An unreadable file gets a note.
    fn read_script_config(
        &mut self,
        path: &str,
        files: &mut FileCache<'_>,
    ) -> Result<Option<Vec<Entry>>, Diagnostic> {
        let Some(found) = self.mounts.find(path) else {
            return Ok(None);
        };
        match mounted::read_properties(&self.mounts, path, &found.mount.place, files) {
            Err(note) if note.code() == Code::NotChecked => {
                // A mount further up is a data volume, which rarely has a configuration.
                if is_below(found.target, split_path(path).0) {
                    self.not_checked_notes.push(note);
                }
                Ok(None)
            }
            result => result,
        }
    }
}

/// Returns whether an error follows from the scripts, users or files of the known images. A newer image
/// may have others.
fn rests_on_known_image(finding: &Diagnostic) -> bool {
    let is_about_image = matches!(
        finding.code(),
        Code::StartScript
            | Code::NotWritable
            | Code::UserRefused
            | Code::VolumeHidden
            | Code::VolumeOfRoot
            | Code::ServiceVariable
    );
    is_about_image && finding.is_check_error()
}

/// Reports the errors in these lines as not checked, because an unread variable may replace them.
fn skip_overridable_errors(review: &mut Review, overridable: &[Place]) {
    for finding in &mut review.findings {
        let is_overridable = overridable.contains(&finding.place().without_key());
        if is_overridable && finding.is_check_error() {
            let problem = may_be_changed(&finding.text().trim_end_matches('.'));
            *finding = problem.at(finding.place());
        }
    }
}
