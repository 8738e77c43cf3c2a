//! What a command does to the log directories before its node starts, against the keys of that node.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place, PlannedBootstrap};
use krabka_format_formatter::Code;
use krabka_format_formatter::definitions::near::is_within;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::format::RunOptions;
use krabka_format_formatter::seed::ScramSpecification;
use zeroize::Zeroizing;

use super::command::{Launch, StartMethod};
use super::credentials;
use super::member::FirstVoters;
use crate::container::files::resolve;
use crate::container::mounts::Mounts;
use crate::container::programs::is_below;
use crate::container::text::{Text, Variables};
use crate::images::Variable;
use crate::properties::dialect::Dialect;
use crate::properties::node::NodeConfig;
use crate::properties::review::Review;
use crate::rule::{Words, declare_rules};
use crate::shell::Call;

declare_rules! {
    pub(super) fn cluster_id_at_each_start() {
        name: "deployment/cluster-id-at-each-start",
        code: ClusterIdMismatch,
        severity: Error,
        message: "the command generates a new cluster id at each start, so the second start fails \
                  on the formatted volume, also with --ignore-formatted.",
        help: "Use one fixed id on all nodes. For a node that has run, krabka-format info shows it.",
    }

    fn format_flag_misspelt(meant: Words) {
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

    fn format_not_judged(what: Words) {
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
const OF_FORMAT: [&str; 15] = [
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

/// The flag of a format about the first voters.
enum VotersFlag {
    Standalone,
    Listed(FirstVoters),
    Joins,
}

/// A run of `kafka-storage format`.
pub(super) struct Format {
    place: Place,
    /// The id, unless it comes from the variables.
    pub(super) cluster_id: Option<Variable>,
    /// True if `random-uuid` supplies that id.
    pub(super) generates_cluster_id: bool,
    ignores_formatted: bool,
    quorum: Option<VotersFlag>,
    /// The value of `--add-scram-file`.
    credentials: Option<Text>,
    /// True if this program names first voters without `--found-until`.
    is_unguarded: bool,
    /// The values of `--add-scram`.
    scram: Vec<Text>,
    /// `--strict` and `--ignore`.
    options: RunOptions,
}

/// What the runs of `kafka-storage` in a command do.
#[derive(Default)]
pub(super) struct Preparation {
    pub(super) format: Option<Format>,
    /// True if `kafka-storage properties` writes the variables into the file of the node.
    pub(super) writes_variables: bool,
}

/// Returns the path that a tool reads.
pub(super) fn path_in(call: &Call, path: &Text) -> Option<String> {
    let directory = call.directory.as_deref().unwrap_or(".");
    Some(resolve(directory, path.known()?))
}

/// The flags of a tool that have not been taken yet.
struct Flags(Vec<Text>);

impl Flags {
    fn of(arguments: &[Text]) -> Self {
        let parts = |word: &Text| match word.text.split_once('=') {
            Some((flag, value)) if flag.starts_with("--") => {
                Vec::from([word.part(flag), word.part(value)])
            }
            _ => Vec::from([word.clone()]),
        };
        Self(arguments.iter().flat_map(parts).collect())
    }

    /// Returns the flag of a format that a word is near to. The tool takes the beginning of a flag, and
    /// that of a vendor may have others.
    fn misspelt(&self) -> Option<Words> {
        self.0.iter().filter_map(Text::known).find_map(|word| {
            let mut known = OF_FORMAT.into_iter();
            if !word.starts_with("--") || known.clone().any(|flag| flag.starts_with(word)) {
                return None;
            }
            known
                .find(|flag| is_within(word.as_bytes(), flag.as_bytes(), 2))
                .map(Words)
        })
    }

    fn position(&self, names: &[&str]) -> Option<usize> {
        self.0
            .iter()
            .position(|word| names.contains(&word.text.as_str()))
    }

    fn switch(&mut self, names: &[&str]) -> bool {
        self.position(names).map(|at| self.0.remove(at)).is_some()
    }

    fn value(&mut self, names: &[&str]) -> Option<Text> {
        let at = self.position(names)?;
        self.0.get(at.checked_add(1)?)?;
        self.0.remove(at);
        Some(self.0.remove(at))
    }
}

/// Returns the variables that become keys.
fn of_kafka(variables: &Variables) -> impl Iterator<Item = [&str; 2]> {
    let all = variables
        .iter()
        .map(|(name, assigned)| [name.as_str(), &assigned.value.text]);
    all.filter(|[name, _]| name.starts_with("KAFKA_") || *name == "CLUSTER_ID")
}

impl Preparation {
    /// Fails with a gap for a run that is not judged. `variables` are those of the node.
    pub(super) fn of(launch: &Launch, variables: &Variables) -> Result<Self, ConfigFinding> {
        let file = match &launch.start {
            StartMethod::Server(server) => server
                .arguments
                .first()
                .and_then(|path| path_in(server, path)),
            _ => None,
        };
        let (mut preparation, mut of_environment) = (Self::default(), None);
        for call in &launch.trace.storage_calls {
            let gap = |what| ConfigFinding::new(&call.place, format_not_judged(Words(what)));
            let (command, arguments) = call
                .arguments
                .split_first()
                .ok_or_else(|| gap("no subcommand"))?;
            let mut flags = Flags::of(arguments);
            if let Some(meant) = flags.misspelt().filter(|_| *command.text == "format") {
                return Err(ConfigFinding::new(&call.place, format_flag_misspelt(meant)));
            }
            let reads_variables = flags.switch(&["--from-environment"]);
            if reads_variables && !of_kafka(&call.variables).eq(of_kafka(variables)) {
                return Err(gap("different variables from the node"));
            }
            let path = flags.value(if reads_variables {
                &["--output"]
            } else {
                &["--config", "-c"]
            });
            let is_of_node =
                file.is_some() && path.as_ref().and_then(|path| path_in(call, path)) == file;
            match command.text.as_str() {
                "properties" if reads_variables && is_of_node => {
                    preparation.writes_variables = true;
                }
                "format"
                    if preparation.format.is_none()
                        && (if reads_variables {
                            path.is_none()
                        } else {
                            is_of_node
                        }) =>
                {
                    let format = Format::of(&mut flags, &call.place, reads_variables);
                    preparation.format = Some(format.map_err(gap)?);
                    of_environment =
                        reads_variables.then(|| gap("different settings from the node"));
                }
                _ => return Err(gap("a different subcommand or file than the node needs")),
            }
            if !flags.0.is_empty() {
                return Err(gap("an extra flag"));
            }
        }
        match of_environment {
            Some(gap) if file.is_some() && !preparation.writes_variables => Err(gap),
            _ => Ok(preparation),
        }
    }

    pub(super) fn first_voters(&self) -> Option<FirstVoters> {
        match &self.format.as_ref()?.quorum {
            Some(VotersFlag::Listed(voters)) => Some(voters.clone()),
            _ => None,
        }
    }

    /// Decides the rules of a review that depend on the voters and the users of the format.
    pub(super) fn judge_review(&self, review: &mut Review, mounts: &Mounts) {
        let (Some(format), Some(config)) = (&self.format, &review.config) else {
            return;
        };
        let bootstrap = PlannedBootstrap {
            voter_ports: format.voter_ports(config),
            credentials: format.known_credentials(mounts),
            has_access_control_entries: false,
        };
        let joins = matches!(format.quorum, Some(VotersFlag::Joins));
        review.judge_deployed_format(&bootstrap, joins, &format.options, &format.place);
    }

    /// Compares the command with the node. `place` is the line of the command.
    pub(super) fn judge(
        &self,
        launch: &Launch,
        config: &NodeConfig,
        dialect: Dialect,
        mounts: &Mounts,
        place: &Place,
    ) -> Vec<ConfigFinding> {
        let (paths, trace, mut problems) = (config.storage.paths(), &launch.trace, Vec::new());
        let is_log_directory = |path: &String| paths.contains(&resolve("/", path));
        if !trace.tested_directories.iter().all(is_log_directory) {
            problems.push(tests_other_directory());
        }
        // A broker stops on a folder in its log directory that is no partition.
        let is_inside =
            |path: &String| !is_log_directory(path) && paths.iter().any(|log| is_below(path, log));
        if trace.created_directories.iter().any(is_inside) {
            problems.push(creates_in_log_directory());
        }
        if let Some(format) = &self.format {
            problems.extend(format.against_quorum(config));
            let file = format.credentials.as_ref();
            problems.extend(file.and_then(|path| credentials::judge(path, mounts)));
            let has_credentials = file.is_some() || !format.scram.is_empty();
            let refuses_credentials = format.options.refuses_warning(Code::CredentialsIgnored);
            if has_credentials && refuses_credentials && !config.roles.is_controller {
                problems.push(credentials_on_broker());
            }
            problems.extend(format.is_unguarded.then(founding_unguarded));
            if launch.starts_only_once {
                let is_persistent = paths.iter().any(|path| mounts.lasts(path));
                problems.push(format.refused_rerun(is_persistent, dialect));
            }
            // The format does not get the overrides of the node.
            let is_of_format = |word: &Text| {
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
            if matches!(&launch.start, StartMethod::Server(server) if server.arguments.iter().skip(1).any(is_of_format))
            {
                problems.push(format_not_judged(Words("different settings from the node")));
            }
        }
        let place = self.format.as_ref().map_or(place, |format| &format.place);
        problems
            .into_iter()
            .map(|problem| ConfigFinding::new(place, problem))
            .collect()
    }
}

impl Format {
    /// Fails with the subject of a gap.
    fn of(flags: &mut Flags, place: &Place, reads_variables: bool) -> Result<Self, &'static str> {
        const UNKNOWN_ID: &str = "a cluster id that these files do not define";
        let ignores_formatted = flags.switch(&["--ignore-formatted", "-g"]);
        let given_id = flags.value(&["--cluster-id", "-t"]);
        let generates_cluster_id = given_id.as_ref().is_some_and(Text::is_random);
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
        let quorum = if let Some(list) = flags.value(&["--initial-controllers", "-I"]) {
            let voters = list
                .known()
                .and_then(|list| FirstVoters::parse(list, place));
            Some(VotersFlag::Listed(
                voters.ok_or("initial controllers that cannot be parsed")?,
            ))
        } else if flags.switch(&["--standalone", "-s"]) {
            Some(VotersFlag::Standalone)
        } else {
            flags
                .switch(&["--no-initial-controllers", "-N"])
                .then_some(VotersFlag::Joins)
        };
        let scram = core::iter::from_fn(|| flags.value(&["--add-scram", "-S"])).collect();
        // Only this program has these flags, and `--from-environment` shows that it runs.
        let (mut credentials, mut is_unguarded) = (None, false);
        let mut options = RunOptions::default();
        if reads_variables {
            credentials = flags.value(&["--add-scram-file"]);
            let founds = matches!(quorum, Some(VotersFlag::Standalone | VotersFlag::Listed(_)));
            is_unguarded = flags.value(&["--found-until"]).is_none() && founds;
            flags.value(&["--replaced-nodes"]);
            options.strict = flags.switch(&["--strict"]);
            while let Some(list) = flags.value(&["--ignore"]) {
                for name in list.known().unwrap_or_default().split(',') {
                    let code = Code::from_name(name);
                    options
                        .ignored
                        .push(code.ok_or("an --ignore value that is not a warning code")?);
                }
            }
        }
        Ok(Self {
            place: place.clone(),
            cluster_id,
            generates_cluster_id,
            ignores_formatted,
            quorum,
            credentials,
            is_unguarded,
            scram,
            options,
        })
    }

    /// Returns why the command ends at its second start.
    fn refused_rerun(&self, is_persistent: bool, dialect: Dialect) -> Problem {
        if self.generates_cluster_id && is_persistent && dialect.compares_ids() {
            cluster_id_at_each_start()
        } else if self.generates_cluster_id && self.ignores_formatted {
            format_not_judged(Words("a new cluster id at each start"))
        } else if is_persistent {
            formats_only_once()
        } else {
            format_not_judged(Words("no --ignore-formatted"))
        }
    }

    fn voter_ports(&self, config: &NodeConfig) -> BTreeMap<i32, u16> {
        match &self.quorum {
            None | Some(VotersFlag::Joins) => BTreeMap::new(),
            Some(VotersFlag::Standalone) => {
                let own = config.configured_quorum().own;
                own.map(|own| (config.node_id.get(), own.port))
                    .into_iter()
                    .collect()
            }
            Some(VotersFlag::Listed(first)) => {
                let voters = first.voters.iter();
                voters.map(|(id, address)| (*id, address.port)).collect()
            }
        }
    }

    /// Returns `None` if a credential comes from a place that these files do not show.
    fn known_credentials(&self, mounts: &Mounts) -> Option<Vec<ScramSpecification>> {
        let parse = |text: &Text| ScramSpecification::parse(text.known()?).ok();
        let mut known: Vec<ScramSpecification> =
            self.scram.iter().map(parse).collect::<Option<_>>()?;
        if let Some(path) = &self.credentials {
            known.extend(credentials::read(path, mounts)?);
        }
        Some(known)
    }

    fn against_quorum(&self, config: &NodeConfig) -> Option<Problem> {
        let (is_controller, is_static) = (config.roles.is_controller, config.quorum.is_static());
        let fits = match &self.quorum {
            None if is_controller && !is_static => return Some(format_without_voters()),
            None => true,
            // Whether a tool takes a flag beside static voters depends on its release.
            Some(_) if is_static => false,
            Some(VotersFlag::Joins) => !is_controller,
            Some(VotersFlag::Standalone) => is_controller && !config.quorum.names_several(),
            Some(VotersFlag::Listed(first)) => {
                is_controller && first.voters.contains_key(&config.node_id.get())
            }
        };
        (!fits).then(|| {
            format_not_judged(Words(
                "a quorum flag that may not match the \
                                                 configuration",
            ))
        })
    }
}
