//! Checks the `kafka-storage` calls that a container's command makes before it starts the node.
//!
//! The real command judges each format. The rules here compare it with the node and its restarts.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::images::Variable;
use krabka_format_config::properties::NoSources;
use krabka_format_config::properties::{Dialect, Entry, NodeConfig, Review, ServerProperties};
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::flags::{Command, Flag};
use krabka_format_formatter::internal::format::{CheckedRequest, Quorum};
use zeroize::Zeroizing;

use super::command::{Launch, StartMethod};
use super::first_format::{self, MountedFiles};
use crate::container::files::resolve;
use crate::container::mounts::Mounts;
use crate::container::programs::is_below;
use crate::container::text::{PartialText, Variables, kafka_variables};
use crate::format_command::{
    CheckedNode, CommandFiles, FormatCall, FormatVariables, Formatter, Tool, Words,
};
use crate::shell::Invocation;

declare_rules! {
    pub(super) fn cluster_id_at_each_start() {
        name: "deployment/cluster-id-at-each-start",
        code: ClusterIdMismatch,
        check: Error,
        message: "the command generates a new cluster id at each start, so the second start fails \
                  on the formatted volume, also with --ignore-formatted.",
        help: "Use one fixed id on all nodes. For a node that has run, krabka-format info shows it.",
    }

    fn formats_only_once() {
        name: "deployment/formats-only-once",
        code: AlreadyFormatted,
        check: Error,
        message: "at the second start, this format command refuses the formatted volume, and the \
                  script exits before it starts the node.",
        help: "Add --ignore-formatted.",
    }

    fn format_without_voters() {
        name: "deployment/format-without-voters",
        code: FormatMismatch,
        check: Error,
        message: "the controller has no controller.quorum.voters, and this format command sets \
                  no initial controllers.",
        help: "Pass --standalone or --initial-controllers.",
    }

    fn format_not_checked(what: StaticText) {
        name: "deployment/format-not-judged",
        code: NotChecked,
        check: Note,
        message: "not checked: this kafka-storage command, which has {what}.",
        advice: "Write the arguments of kafka-storage literally, or test the command on an empty \
                 directory.",
    }

    fn tests_other_directory() {
        name: "deployment/tests-other-directory",
        code: NotChecked,
        check: Note,
        message: "not checked: restarts, since the command looks for meta.properties outside the \
                  log directories.",
        advice: "Test for meta.properties in a log directory, or format with --ignore-formatted.",
    }

    fn creates_in_log_directory() {
        name: "deployment/creates-in-log-directory",
        code: NotChecked,
        check: Note,
        message: "not checked: the subdirectory that the command creates in a log directory, \
                  which may keep a broker from starting.",
        advice: "Create the directory outside the log directories.",
    }

    fn credentials_on_broker() {
        name: "formatter/credentials-on-broker",
        code: StrictRefusal,
        check: Error,
        message: "the format command uses --strict, and refuses credentials on a node that is \
                  not a controller, where they have no effect.",
        help: "Remove --add-scram-file from this node.",
    }
}

const OTHER_SETTINGS: &str = "different settings from the node";

/// The run of `kafka-storage format` that reads the node's configuration.
pub(super) struct NodeFormat<'a> {
    call: &'a Invocation,
    words: Words,
}

/// The combined effect of the `kafka-storage` calls in a command.
#[derive(Default)]
pub(super) struct StorageCommands<'a> {
    pub(super) format: Option<NodeFormat<'a>>,
    /// True if `kafka-storage properties` writes the variables into the file of the node.
    pub(super) writes_variables: bool,
    /// The note for a format that cannot be compared with the node.
    pub(super) unknown_format: Option<Diagnostic>,
}

/// Resolves a path argument against the working directory of the call.
pub(super) fn resolve_argument(call: &Invocation, path: &PartialText) -> Option<String> {
    let directory = call.directory.as_deref().unwrap_or(".");
    Some(resolve(directory, path.known()?))
}

fn subcommand(call: &Invocation) -> Option<&str> {
    call.arguments.first()?.known()
}

impl<'a> StorageCommands<'a> {
    /// Finds out what the calls are for. Fails on a call that may write the configuration in another
    /// way. `variables` is the node's environment.
    pub(super) fn read(launch: &'a Launch, variables: &Variables) -> Result<Self, Diagnostic> {
        let mut calls = launch.trace.storage_calls.iter();
        match Self::read_calls(launch, variables) {
            // A format changes no setting, so the rules about the configuration still apply.
            Err(note) if calls.all(|call| subcommand(call) == Some("format")) => Ok(Self {
                unknown_format: Some(note),
                ..Self::default()
            }),
            result => result,
        }
    }

    fn read_calls(launch: &'a Launch, variables: &Variables) -> Result<Self, Diagnostic> {
        let server = match &launch.start {
            StartMethod::Server(server) => Some(server),
            StartMethod::Script | StartMethod::Unrecognized { .. } => None,
        };
        let file = match server {
            Some(server) => (server.arguments.first()).and_then(|it| resolve_argument(server, it)),
            None => launch.trace.steps.config_file.map(String::from),
        };
        let mut commands = Self::default();
        for call in &launch.trace.storage_calls {
            let is_format = subcommand(call) == Some("format");
            let syntax = if is_format {
                Command::DropInFormat
            } else {
                Command::Properties
            };
            let words = Words::read(syntax, &call.arguments);
            let reads_variables = words.has(Flag::FromEnvironment);
            let names_node_file = |flag| {
                let path = words.get(flag).and_then(|it| resolve_argument(call, it));
                file.is_some() && path == file
            };
            if reads_variables && !kafka_variables(&call.variables).eq(kafka_variables(variables)) {
                return Err(not_checked(call, "different variables from the node"));
            } else if subcommand(call) == Some("properties")
                && reads_variables
                && names_node_file(Flag::Output)
                && words.has_only(&[Flag::FromEnvironment, Flag::Output])
            {
                commands.writes_variables = true;
            } else if is_format
                && commands.format.is_none()
                && (reads_variables || names_node_file(Flag::Config))
            {
                commands.format = Some(NodeFormat { call, words });
            } else {
                return Err(not_checked(
                    call,
                    "a different subcommand or file than the node needs",
                ));
            }
        }
        if let Some(NodeFormat { call, words }) = &commands.format {
            let has_other_source =
                words.has(Flag::FromEnvironment) && file.is_some() && !commands.writes_variables;
            if has_other_source || words.has(Flag::Override) || words.has(Flag::Image) {
                return Err(not_checked(call, OTHER_SETTINGS));
            }
        }
        Ok(commands)
    }
}

fn not_checked(call: &Invocation, what: &'static str) -> Diagnostic {
    format_not_checked(StaticText(what)).at(&call.place)
}

/// Checks the directories that a command tests or creates.
pub(super) fn check_directories(launch: &Launch, config: &NodeConfig) -> Vec<Diagnostic> {
    let paths = config.storage.paths();
    let trace = &launch.trace;
    let is_log_directory = |path: &String| paths.contains(&resolve("/", path));
    let tests_other = !trace.tested_directories.iter().all(is_log_directory);
    // A broker fails on a subdirectory of a log directory that is not a partition.
    let is_inside =
        |path: &String| !is_log_directory(path) && paths.iter().any(|log| is_below(path, log));
    let creates_inside = trace.created_directories.iter().any(is_inside);
    let problems = [
        tests_other.then(tests_other_directory),
        creates_inside.then(creates_in_log_directory),
    ];
    problems.into_iter().flatten().collect()
}

/// The node for which a command formats.
pub(super) struct FormattedNode<'a> {
    pub(super) launch: &'a Launch,
    pub(super) tool: Tool,
    /// The node's configuration, and its place.
    pub(super) entries: &'a [Entry],
    pub(super) place: &'a Place,
    pub(super) mounts: &'a Mounts,
    /// The id in the node's variables.
    pub(super) cluster_id: Option<&'a Variable>,
}

impl CommandFiles for FormattedNode<'_> {
    fn config(
        &self,
        _: Option<&str>,
        dialect: Dialect,
    ) -> Result<Option<ServerProperties<'_>>, Diagnostic> {
        let entries = self.entries.into();
        Ok(Some(ServerProperties::of_keys(
            self.place.clone(),
            entries,
            dialect,
            &NoSources,
        )))
    }

    fn credentials(&self, path: &str) -> Option<&str> {
        MountedFiles::credentials_in(self.mounts, path)
    }
}

impl NodeFormat<'_> {
    pub(super) const fn call(&self) -> &Invocation {
        self.call
    }

    /// Returns the id of `--cluster-id`.
    pub(super) fn cluster_id(&self) -> Option<Variable> {
        let id = self.words.get(Flag::ClusterId)?.known();
        let id = id.map(|id| Zeroizing::new(id.into()));
        Some(Variable::at(
            self.call.place.clone(),
            Flag::ClusterId.long().into(),
            id,
        ))
    }

    /// Returns whether `random-uuid` supplies the cluster id.
    pub(super) fn generates_cluster_id(&self) -> bool {
        (self.words.get(Flag::ClusterId)).is_some_and(PartialText::is_random)
    }

    /// Judges the format, and adds its findings to those of the node. Returns it if it is fully known.
    pub(super) fn check(
        &self,
        node: &FormattedNode<'_>,
        review: &mut Review,
        formatter: &dyn Formatter,
    ) -> Option<CheckedNode> {
        let config = review.config.as_ref()?;
        let (checked, mut problems) = match self.judge(node, config, review.dialect, formatter) {
            Ok(judged) => judged,
            Err(problem) => (None, Vec::from([problem])),
        };
        // The node's own rules have said the same about its configuration or its cluster id.
        let is_reported = |code: Code| review.findings.iter().any(|it| it.code() == code);
        problems.retain(|it| it.rule_name().is_some() || it.is_fatal() || !is_reported(it.code()));
        if let Some(checked) = &checked {
            problems.extend(check_quorum(&checked.request, config));
            problems.extend(self.check_restart(node, &checked.request, review.dialect));
            // Only this program has `--found-until`, and the other flags that show it.
            let is_drop_in = node.tool == Tool::DropIn || self.words.has(Flag::FromEnvironment);
            let file = self.words.get(Flag::AddScramFile);
            problems.extend(first_format::check(checked, is_drop_in, file, node.mounts));
        }
        let place = &self.call.place;
        let findings = problems.into_iter().map(|it| it.at(place));
        review.findings.extend(findings);
        first_format::check_against_config(checked.as_ref()?, review, place);
        checked
    }

    fn judge(
        &self,
        node: &FormattedNode<'_>,
        config: &NodeConfig,
        dialect: Dialect,
        formatter: &dyn Formatter,
    ) -> Result<(Option<CheckedNode>, Vec<Diagnostic>), Diagnostic> {
        // `--override` applies only to the server, so the format sees other values.
        let affects_format = |word: &PartialText| {
            let keys = [
                "node.id=",
                "broker.id=",
                "log.dir",
                "process.roles=",
                "controller.",
            ];
            keys.iter().any(|key| word.text.contains(key))
        };
        if let StartMethod::Server(server) = &node.launch.start
            && server.arguments.iter().skip(1).any(affects_format)
        {
            return Err(format_not_checked(StaticText(OTHER_SETTINGS)));
        }
        let has_voters = config.quorum.is_static() || self.words.has_quorum_flag();
        if config.roles.is_controller && !has_voters && self.words.rest.is_none() {
            return Err(format_without_voters());
        }
        let mut words = self.call.arguments.clone();
        if let Some(variable) = node.cluster_id
            && self.words.has(Flag::FromEnvironment)
            && !self.words.has(Flag::ClusterId)
        {
            let mut word = PartialText::new([Flag::ClusterId.long(), "="].concat());
            let id = variable.value.as_deref().map(PartialText::new);
            word.append(id.unwrap_or_else(|| PartialText::unset(&variable.name)));
            words.push(word);
        }
        let call = FormatCall {
            variables: &FormatVariables::of(&self.call.variables),
            kafka: Some(dialect),
            ..FormatCall::new(node.tool, &words, node)
        };
        let judged = call.judge(formatter)?;
        let judged = judged.ok_or_else(|| format_not_checked(StaticText("--help")))?;
        let refuses_credentials = judged.refused_for.contains(&Code::CredentialsIgnored);
        if refuses_credentials && self.words.has(Flag::AddScramFile) && !config.roles.is_controller
        {
            return Err(credentials_on_broker());
        }
        Ok((judged.node, judged.problems))
    }

    /// Explains why the command exits on a restart.
    fn check_restart(
        &self,
        node: &FormattedNode<'_>,
        request: &CheckedRequest,
        dialect: Dialect,
    ) -> Option<Diagnostic> {
        let mut paths = request.log_directories().iter();
        let is_persistent = paths.any(|path| node.mounts.is_persistent(path));
        let generates_id = self.generates_cluster_id();
        Some(if !node.launch.starts_only_once {
            return None;
        } else if generates_id && is_persistent && dialect.compares_ids() {
            cluster_id_at_each_start()
        } else if generates_id && request.ignore_formatted {
            format_not_checked(StaticText("a new cluster id at each start"))
        } else if request.ignore_formatted {
            // The interpreter knows the flag only by its two plain spellings.
            return None;
        } else if is_persistent {
            formats_only_once()
        } else {
            format_not_checked(StaticText("no --ignore-formatted"))
        })
    }
}

/// Notes a quorum flag whose effect depends on the formats of other containers, which are not compared.
fn check_quorum(request: &CheckedRequest, config: &NodeConfig) -> Option<Diagnostic> {
    let is_controller = config.roles.is_controller;
    let is_independent = match request.quorum() {
        Quorum::Static => true,
        Quorum::NoInitialControllers => !is_controller,
        Quorum::Standalone(_) => !config.quorum.lists_several_controllers(),
        Quorum::InitialControllers(voters) => {
            is_controller && voters.get(config.node_id.get()).is_some()
        }
    };
    let what = StaticText("a quorum flag that may not match the configuration");
    (!is_independent).then(|| format_not_checked(what))
}
