//! Checks the `kafka-storage` calls that a container's command makes before it starts the node.
//!
//! Their flags are compared with the node's configuration. An unrecognised call or flag is reported
//! as not checked.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::definitions::typos::is_within_edit_distance;
use krabka_format_config::finding::{ConfigFinding, ConfigProblem, Place, PlannedBootstrap};
use krabka_format_config::images::Variable;
use krabka_format_config::properties::dialect::Dialect;
use krabka_format_config::properties::node::NodeConfig;
use krabka_format_config::properties::review::Review;
use krabka_format_config::rule::{StaticText, declare_rules};
use krabka_format_formatter::Code;
use krabka_format_formatter::format::RunOptions;
use krabka_format_formatter::internal::Severity;
use krabka_format_formatter::internal::format::parse_ignore_variable;
use krabka_format_formatter::seed::ScramSpecification;
use zeroize::Zeroizing;

use super::command::{Launch, StartMethod};
use super::credentials;
use super::member::InitialVoters;
use crate::container::files::resolve;
use crate::container::mounts::Mounts;
use crate::container::programs::is_below;
use crate::container::text::{PartialText, Variables, kafka_variables};
use crate::shell::Invocation;

declare_rules! {
    pub(super) fn cluster_id_at_each_start() {
        name: "deployment/cluster-id-at-each-start",
        code: ClusterIdMismatch,
        severity: Error,
        message: "the command generates a new cluster id at each start, so the second start fails \
                  on the formatted volume, also with --ignore-formatted.",
        help: "Use one fixed id on all nodes. For a node that has run, krabka-format info shows it.",
    }

    fn format_flag_misspelt(meant: StaticText) {
        name: "deployment/format-flag-misspelt",
        code: FormatMismatch,
        severity: Error,
        message: "kafka-storage format fails on an unknown flag.",
        help: "Write {meant}.",
        advice: "Correct the flag's spelling, as the finding suggests.",
    }

    fn formats_only_once() {
        name: "deployment/formats-only-once",
        code: AlreadyFormatted,
        severity: Error,
        message: "at the second start, this format command refuses the formatted volume, and the \
                  script exits before it starts the node.",
        help: "Add --ignore-formatted.",
    }

    fn format_without_voters() {
        name: "deployment/format-without-voters",
        code: FormatMismatch,
        severity: Error,
        message: "the controller has no controller.quorum.voters, and this format command sets \
                  no initial controllers.",
        help: "Pass --standalone or --initial-controllers.",
    }

    fn format_not_checked(what: StaticText) {
        name: "deployment/format-not-judged",
        code: NotChecked,
        severity: Note,
        message: "not checked: this kafka-storage command, which has {what}.",
        advice: "Write the arguments of kafka-storage literally, or test the command on an empty \
                 directory.",
    }

    fn tests_other_directory() {
        name: "deployment/tests-other-directory",
        code: NotChecked,
        severity: Note,
        message: "not checked: restarts, since the command looks for meta.properties outside the \
                  log directories.",
        advice: "Test for meta.properties in a log directory, or format with --ignore-formatted.",
    }

    fn creates_in_log_directory() {
        name: "deployment/creates-in-log-directory",
        code: NotChecked,
        severity: Note,
        message: "not checked: the subdirectory that the command creates in a log directory, \
                  which may keep a broker from starting.",
        advice: "Create the directory outside the log directories.",
    }

    pub(super) fn founding_unguarded() {
        name: "formatter/founding-unguarded",
        code: FoundingUnguarded,
        severity: Note,
        message: "the format command sets initial controllers at each start, so nodes that lose \
                  their volumes bootstrap a new, empty cluster.",
        help: "Add --found-until and --replaced-nodes.",
    }

    fn credentials_on_broker() {
        name: "formatter/credentials-on-broker",
        code: StrictRefusal,
        severity: Error,
        message: "the format command uses --strict, and refuses credentials on a node that is \
                  not a controller, where they have no effect.",
        help: "Remove --add-scram-file from this node.",
    }
}

/// The flags of `kafka-storage format` that a node depends on.
const FORMAT_FLAGS: [&str; 16] = [
    "--add-acl",
    "--add-scram",
    "--add-scram-file",
    "--cluster-id",
    "--config",
    "--feature",
    "--found-until",
    "--from-environment",
    "--ignore-formatted",
    "--initial-controllers",
    "--kafka-version",
    "--no-initial-controllers",
    "--release-version",
    "--replaced-nodes",
    "--standalone",
    "--strict",
];

/// The flag that selects the initial voters of a dynamic quorum.
enum VotersFlag {
    Standalone,
    InitialControllers(InitialVoters),
    NoInitialControllers,
}

/// A run of `kafka-storage format`.
pub(super) struct FormatCall {
    place: Place,
    /// The id, unless it comes from the variables.
    pub(super) cluster_id: Option<Variable>,
    /// True if `random-uuid` supplies that id.
    pub(super) generates_cluster_id: bool,
    ignores_formatted: bool,
    quorum: Option<VotersFlag>,
    /// The value of `--add-scram-file`.
    credentials: Option<PartialText>,
    /// True if `krabka-format` sets initial voters without `--found-until`.
    lacks_found_until: bool,
    /// The values of `--add-scram`.
    scram: Vec<PartialText>,
    /// The values of `--add-acl`.
    acls: Vec<PartialText>,
    /// `--strict` and `--ignore`, if the tool is known to be `krabka-format`.
    options: Option<RunOptions>,
}

/// The combined effect of the `kafka-storage` calls in a command.
#[derive(Default)]
pub(super) struct StorageCommands {
    pub(super) format: Option<FormatCall>,
    /// True if `kafka-storage properties` writes the variables into the file of the node.
    pub(super) writes_variables: bool,
    /// The note for a format that cannot be analysed.
    pub(super) unknown_format: Option<ConfigFinding>,
}

/// Resolves a path argument against the working directory of the call.
pub(super) fn resolve_argument(call: &Invocation, path: &PartialText) -> Option<String> {
    let directory = call.directory.as_deref().unwrap_or(".");
    Some(resolve(directory, path.known()?))
}

/// The arguments of a call that have not been consumed yet.
struct RemainingFlags(Vec<PartialText>);

impl RemainingFlags {
    fn parse(arguments: &[PartialText]) -> Self {
        let parts = |word: &PartialText| match word.text.split_once('=') {
            Some((flag, value)) if flag.starts_with("--") => {
                Vec::from([word.derive(flag), word.derive(value)])
            }
            _ => Vec::from([word.clone()]),
        };
        Self(arguments.iter().flat_map(parts).collect())
    }

    /// Returns the known flag that an argument probably misspells. Other unknown flags are not
    /// errors: `kafka-storage` accepts abbreviations, and a vendor's build may have more flags.
    fn find_misspelt(&self) -> Option<StaticText> {
        self.0
            .iter()
            .filter_map(PartialText::known)
            .find_map(|word| {
                let mut known = FORMAT_FLAGS.into_iter();
                if !word.starts_with("--") || known.clone().any(|flag| flag.starts_with(word)) {
                    return None;
                }
                known
                    .find(|flag| is_within_edit_distance(word.as_bytes(), flag.as_bytes(), 2))
                    .map(StaticText)
            })
    }

    fn position(&self, names: &[&str]) -> Option<usize> {
        self.0
            .iter()
            .position(|word| names.contains(&word.text.as_str()))
    }

    fn take_switch(&mut self, names: &[&str]) -> bool {
        self.position(names)
            .map(|index| self.0.remove(index))
            .is_some()
    }

    fn take_value(&mut self, names: &[&str]) -> Option<PartialText> {
        let index = self.position(names)?;
        self.0.get(index.checked_add(1)?)?;
        self.0.remove(index);
        Some(self.0.remove(index))
    }
}

impl StorageCommands {
    /// Parses the calls. Fails on a misspelt call, and on an unsupported call that may write the
    /// configuration. `variables` is the node's environment.
    pub(super) fn parse(launch: &Launch, variables: &Variables) -> Result<Self, ConfigFinding> {
        let is_format = |call: &Invocation| {
            call.arguments.first().and_then(PartialText::known) == Some("format")
        };
        let only_formats = launch.trace.storage_calls.iter().all(is_format);
        match Self::parse_calls(launch, variables) {
            // A format changes no setting, so the rules about the configuration still apply.
            Err(note) if note.is_not_checked() && only_formats => Ok(Self {
                unknown_format: Some(note),
                ..Self::default()
            }),
            result => result,
        }
    }

    fn parse_calls(launch: &Launch, variables: &Variables) -> Result<Self, ConfigFinding> {
        let file = match &launch.start {
            StartMethod::Server(server) => server
                .arguments
                .first()
                .and_then(|path| resolve_argument(server, path)),
            StartMethod::Script => launch.trace.steps.config_file.map(String::from),
            StartMethod::Unrecognized { .. } => None,
        };
        let mut commands = Self::default();
        let mut mismatch_note = None;
        for call in &launch.trace.storage_calls {
            let not_checked =
                |what| ConfigFinding::new(&call.place, format_not_checked(StaticText(what)));
            let (command, arguments) = call
                .arguments
                .split_first()
                .ok_or_else(|| not_checked("no subcommand"))?;
            let mut flags = RemainingFlags::parse(arguments);
            if let Some(suggestion) = flags.find_misspelt().filter(|_| *command.text == "format") {
                return Err(ConfigFinding::new(
                    &call.place,
                    format_flag_misspelt(suggestion),
                ));
            }
            let reads_variables = flags.take_switch(&["--from-environment"]);
            if reads_variables && !kafka_variables(&call.variables).eq(kafka_variables(variables)) {
                return Err(not_checked("different variables from the node"));
            }
            let path = flags.take_value(if reads_variables {
                &["--output"]
            } else {
                &["--config", "-c"]
            });
            let is_node_config = file.is_some()
                && path.as_ref().and_then(|path| resolve_argument(call, path)) == file;
            match command.text.as_str() {
                "properties" if reads_variables && is_node_config => {
                    commands.writes_variables = true;
                }
                "format"
                    if commands.format.is_none()
                        && (if reads_variables {
                            path.is_none()
                        } else {
                            is_node_config
                        }) =>
                {
                    let format = FormatCall::parse(&mut flags, call, reads_variables);
                    commands.format = Some(format.map_err(not_checked)?);
                    mismatch_note =
                        reads_variables.then(|| not_checked("different settings from the node"));
                }
                _ => {
                    return Err(not_checked(
                        "a different subcommand or file than the node needs",
                    ));
                }
            }
            if !flags.0.is_empty() {
                return Err(not_checked("an extra flag"));
            }
        }
        match mismatch_note {
            Some(not_checked) if file.is_some() && !commands.writes_variables => Err(not_checked),
            _ => Ok(commands),
        }
    }

    pub(super) fn initial_voters(&self) -> Option<InitialVoters> {
        match &self.format.as_ref()?.quorum {
            Some(VotersFlag::InitialControllers(voters)) => Some(voters.clone()),
            _ => None,
        }
    }

    /// Applies the configuration rules that depend on the initial voters and SCRAM users.
    pub(super) fn check_bootstrap(&self, review: &mut Review, mounts: &Mounts) {
        let (Some(format), Some(config)) = (&self.format, &review.config) else {
            return;
        };
        let bootstrap = PlannedBootstrap {
            voter_ports: format.voter_ports(config),
            credentials: format.known_credentials(mounts),
            has_access_control_entries: !format.acls.is_empty(),
            metadata_level: None,
        };
        let joins = matches!(format.quorum, Some(VotersFlag::NoInitialControllers));
        review.check_container_format(&bootstrap, joins, format.options.as_ref(), &format.place);
    }

    /// Compares the command with the node. `place` is the line of the command.
    pub(super) fn check(
        &self,
        launch: &Launch,
        config: &NodeConfig,
        dialect: Dialect,
        mounts: &Mounts,
        place: &Place,
    ) -> Vec<ConfigFinding> {
        let paths = config.storage.paths();
        let trace = &launch.trace;
        let mut problems = Vec::new();
        let is_log_directory = |path: &String| paths.contains(&resolve("/", path));
        if !trace.tested_directories.iter().all(is_log_directory) {
            problems.push(tests_other_directory());
        }
        // A broker fails on a subdirectory of a log directory that is not a partition.
        let is_inside =
            |path: &String| !is_log_directory(path) && paths.iter().any(|log| is_below(path, log));
        if trace.created_directories.iter().any(is_inside) {
            problems.push(creates_in_log_directory());
        }
        if let Some(format) = &self.format {
            problems.extend(format.check_quorum(config));
            let file = format.credentials.as_ref();
            problems.extend(file.and_then(|path| credentials::check(path, mounts)));
            let has_credentials = file.is_some() || !format.scram.is_empty();
            let refuses_credentials = (format.options.as_ref()).is_some_and(|options| {
                options.refuses(Code::CredentialsIgnored, Severity::Warning)
            });
            if has_credentials && refuses_credentials && !config.roles.is_controller {
                problems.push(credentials_on_broker());
            }
            problems.extend(format.lacks_found_until.then(founding_unguarded));
            if launch.starts_only_once {
                let is_persistent = paths.iter().any(|path| mounts.is_persistent(path));
                problems.push(format.restart_problem(is_persistent, dialect));
            }
            // `--override` applies only to the server, so the format would see other values.
            let affects_format = |word: &PartialText| {
                [
                    "node.id=",
                    "broker.id=",
                    "log.dir",
                    "process.roles=",
                    "controller.",
                ]
                .iter()
                .any(|key| word.text.contains(key))
            };
            if let StartMethod::Server(server) = &launch.start
                && server.arguments.iter().skip(1).any(affects_format)
            {
                problems.push(format_not_checked(StaticText(
                    "different settings from the node",
                )));
            }
        }
        let place = self.format.as_ref().map_or(place, |format| &format.place);
        problems
            .into_iter()
            .map(|problem| ConfigFinding::new(place, problem))
            .collect()
    }
}

/// Consumes `--strict` and `--ignore`. The error is the description for a "not checked" note.
fn take_options(
    flags: &mut RemainingFlags,
    variables: &Variables,
) -> Result<RunOptions, &'static str> {
    let mut options = RunOptions::default().with_strict(flags.take_switch(&["--strict"]));
    let from_flags = core::iter::from_fn(|| flags.take_value(&["--ignore"]));
    for list in from_flags.chain(super::format::ignored_codes(variables)) {
        let codes = list
            .known()
            .and_then(|list| parse_ignore_variable(list).ok());
        options
            .ignored
            .extend(codes.ok_or("an --ignore value that is not a warning code")?);
    }
    Ok(options)
}

impl FormatCall {
    /// Consumes the flags of a format. The error is the description for a "not checked" note.
    fn parse(
        flags: &mut RemainingFlags,
        call: &Invocation,
        reads_variables: bool,
    ) -> Result<Self, &'static str> {
        const UNKNOWN_ID: &str = "a cluster id that these files do not define";
        let place = &call.place;
        let ignores_formatted = flags.take_switch(&["--ignore-formatted", "-g"]);
        let given_id = flags.take_value(&["--cluster-id", "-t"]);
        let generates_cluster_id = given_id.as_ref().is_some_and(PartialText::is_random);
        let cluster_id = match given_id {
            Some(_) if generates_cluster_id => {
                Some(Variable::at(place.clone(), "--cluster-id".into(), None))
            }
            Some(id) => {
                let id = id.known().filter(|id| !id.is_empty()).ok_or(UNKNOWN_ID)?;
                let id = Some(Zeroizing::new(id.into()));
                Some(Variable::at(place.clone(), "--cluster-id".into(), id))
            }
            None if reads_variables => None,
            None => return Err(UNKNOWN_ID),
        };
        let quorum = if let Some(list) = flags.take_value(&["--initial-controllers", "-I"]) {
            let voters = list
                .known()
                .and_then(|list| InitialVoters::parse(list, place));
            Some(VotersFlag::InitialControllers(
                voters.ok_or("initial controllers that cannot be parsed")?,
            ))
        } else if flags.take_switch(&["--standalone", "-s"]) {
            Some(VotersFlag::Standalone)
        } else {
            flags
                .take_switch(&["--no-initial-controllers", "-N"])
                .then_some(VotersFlag::NoInitialControllers)
        };
        let scram = core::iter::from_fn(|| flags.take_value(&["--add-scram", "-S"])).collect();
        // Only `krabka-format` has these flags. `--from-environment` shows that it is the tool.
        let mut credentials = None;
        let mut lacks_found_until = false;
        let mut options = None;
        let mut acls = Vec::new();
        if reads_variables {
            acls.extend(core::iter::from_fn(|| flags.take_value(&["--add-acl"])));
            credentials = flags.take_value(&["--add-scram-file"]);
            let sets_voters = matches!(
                quorum,
                Some(VotersFlag::Standalone | VotersFlag::InitialControllers(_))
            );
            lacks_found_until = flags.take_value(&["--found-until"]).is_none() && sets_voters;
            flags.take_value(&["--replaced-nodes"]);
            options = Some(take_options(flags, &call.variables)?);
        }
        Ok(Self {
            place: place.clone(),
            cluster_id,
            generates_cluster_id,
            ignores_formatted,
            quorum,
            credentials,
            lacks_found_until,
            scram,
            acls,
            options,
        })
    }

    /// Explains why the command exits on a restart.
    fn restart_problem(&self, is_persistent: bool, dialect: Dialect) -> ConfigProblem {
        if self.generates_cluster_id && is_persistent && dialect.compares_ids() {
            cluster_id_at_each_start()
        } else if self.generates_cluster_id && self.ignores_formatted {
            format_not_checked(StaticText("a new cluster id at each start"))
        } else if is_persistent {
            formats_only_once()
        } else {
            format_not_checked(StaticText("no --ignore-formatted"))
        }
    }

    fn voter_ports(&self, config: &NodeConfig) -> BTreeMap<i32, u16> {
        match &self.quorum {
            None | Some(VotersFlag::NoInitialControllers) => BTreeMap::new(),
            Some(VotersFlag::Standalone) => {
                let own = config.configured_quorum().own;
                own.map(|own| (config.node_id.get(), own.port))
                    .into_iter()
                    .collect()
            }
            Some(VotersFlag::InitialControllers(initial)) => {
                let voters = initial.voters.iter();
                voters.map(|(id, address)| (*id, address.port)).collect()
            }
        }
    }

    /// Returns the SCRAM credentials, or `None` if any cannot be read from the input files.
    fn known_credentials(&self, mounts: &Mounts) -> Option<Vec<ScramSpecification>> {
        let parse = |text: &PartialText| ScramSpecification::parse(text.known()?).ok();
        let mut known: Vec<ScramSpecification> =
            self.scram.iter().map(parse).collect::<Option<_>>()?;
        if let Some(path) = &self.credentials {
            known.extend(credentials::read(path, mounts)?);
        }
        Some(known)
    }

    fn check_quorum(&self, config: &NodeConfig) -> Option<ConfigProblem> {
        let is_controller = config.roles.is_controller;
        let is_static = config.quorum.is_static();
        let is_consistent = match &self.quorum {
            None if is_controller && !is_static => return Some(format_without_voters()),
            None => true,
            // Whether a quorum flag is allowed with static voters depends on the Kafka version.
            Some(_) if is_static => false,
            Some(VotersFlag::NoInitialControllers) => !is_controller,
            Some(VotersFlag::Standalone) => {
                is_controller && !config.quorum.lists_several_controllers()
            }
            Some(VotersFlag::InitialControllers(initial)) => {
                is_controller && initial.voters.contains_key(&config.node_id.get())
            }
        };
        (!is_consistent).then(|| {
            format_not_checked(StaticText(
                "a quorum flag that may not match the \
                                                 configuration",
            ))
        })
    }
}
