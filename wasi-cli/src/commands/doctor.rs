//! `krabka-format doctor`: predicts whether a node will start, or finds out why it did not.

use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use clap::{Parser, value_parser};
use krabka_format_command::console::Console;
use krabka_format_command::exit::{finish, print_usage};
use krabka_format_command::names;
use krabka_format_command::system::{Inputs, System};
use krabka_format_command::usage::Usage;
use krabka_format_disks::doctor::{DoctorOptions, Examination, examine};
use krabka_format_disks::doctor_options;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::{Code, ExitCode};

use super::configuration::{ConfigurationArguments, NodeOptions, kafka_version, variable};
use super::directories::DirectoryArguments;
use super::dump::Printer;
use super::sandbox_inputs::SandboxInputs;
use super::server_log;
use crate::render::{self, SourceFiles};

/// The arguments of `doctor`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = names::DOCTOR,
    bin_name = "krabka-format doctor",
    override_usage = "krabka-format doctor [OPTIONS] <DIR>...\n       krabka-format doctor [OPTIONS] -c <FILE>\n       krabka-format doctor [--json] <LOG>...",
    about = "Diagnose a node from its disks or its server log",
    long_about = None,
    after_long_help = AFTER_LONG_HELP,
    disable_version_flag = true,
)]
pub(crate) struct DoctorArguments {
    #[command(flatten)]
    directories: DirectoryArguments,

    #[command(flatten)]
    configuration: ConfigurationArguments,

    /// Read every batch and index, not only 256 MiB beyond what the node reads at startup
    #[arg(long)]
    deep: bool,

    /// The server that uses the directories [default: inferred]
    #[arg(long, value_name = "NAME", conflicts_with = "configuration", value_parser = PossibleValuesParser::new(["kafka", "krabka"])
        .map(|name| if name == "kafka" { Layout::Kafka } else { Layout::Krabka }))]
    broker: Option<Layout>,

    /// The Kafka version that the node will run, such as 4.3.1. Use it to check an upgrade or a
    /// downgrade. A server log is read the same way for all versions [default: from
    /// `KAFKA_HOME` or `KAFKA_VERSION`]
    #[arg(long, value_name = "VERSION")]
    kafka_version: Option<String>,

    /// The roles of the node, as in process.roles [default: inferred]
    #[arg(long, value_name = "ROLES", conflicts_with = "configuration", value_delimiter = ',', value_parser = ["broker", "controller"])]
    roles: Vec<String>,

    /// The node id in the node's configuration [default: inferred]
    #[arg(long, value_name = "ID", conflicts_with = "configuration", value_parser = value_parser!(i32).range(0..))]
    node_id: Option<i32>,

    /// The cluster id expected in meta.properties
    #[arg(long, value_name = "ID", allow_hyphen_values = true)]
    cluster_id: Option<String>,

    /// Accept findings with this code: they affect the exit code only if the node fails to start;
    /// repeatable or comma-separated
    #[arg(long, value_name = "CODE", value_delimiter = ',', value_parser = parse_ignored_code)]
    ignore: Vec<Code>,

    /// Also print what a clean verdict assumes about the node
    #[arg(long)]
    pub(crate) verbose: bool,

    /// Print one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

impl DoctorArguments {
    /// Returns the node's options, if `--config` or `--from-environment` was passed.
    pub(crate) fn node_options(&self) -> Option<NodeOptions> {
        Some(NodeOptions {
            is_deep: self.deep,
            kafka_version: self.kafka_version.clone(),
            cluster_id: self.cluster_id.clone(),
            ignored: self.ignore.clone(),
            ..self.configuration.node()?
        })
    }
}

/// Parses a value of `--ignore`.
pub(crate) fn parse_ignored_code(name: &str) -> Result<Code, &'static str> {
    Code::from_name(name).ok_or("there is no such code: --json shows the code of each finding")
}

const AFTER_LONG_HELP: &str = "\
Reports whether a node will start, what data it would lose, and how to fix it. \
Pass all log directories of one node, or its configuration, and run as the \
node's user. Given Kafka's server log, or - for standard input, it finds the \
cause of a failed start. It changes nothing.

Examples:
  krabka-format doctor --kafka-version 4.3.1 /data/1 /data/2
  krabka-format doctor -c server.properties
  kubectl logs kafka-0 | krabka-format doctor -

Exit codes:
  0  starts, or --ignore accepts all findings
  1  fails, but only needs formatting
  2  invalid command line
  3  fails, or degraded: the node comes up, but loses or cannot serve data
  4  unknown: something could not be inspected, or the log shows no cause";

/// One invocation of `doctor`.
#[derive(Clone, derive_more::Debug)]
pub struct DoctorInvocation {
    /// The program's path, which is used to find Kafka's jars.
    #[debug(skip)]
    inputs: Inputs,
    /// The node to diagnose.
    pub options: DoctorOptions,
    /// True if the answer is JSON.
    pub json: bool,
    is_verbose: bool,
    /// True if no flag names a path as a log directory.
    may_be_server_logs: bool,
}

impl DoctorInvocation {
    /// Collects the log directories and the installed Kafka version for the sandbox guest.
    pub fn sandbox_inputs(&self, system: &dyn System) -> SandboxInputs {
        SandboxInputs {
            log_directories: self.options.paths.clone(),
            has_doctor_access: true,
            ..SandboxInputs::with_variables(&[], &self.inputs, system)
        }
    }

    /// Returns the options, with the installed Kafka version unless the flags name a server.
    fn with_installed_version(&self, system: &dyn System) -> DoctorOptions {
        let mut options = self.options.clone();
        let is_named = options.kafka.is_some() || options.unknown_release.is_some();
        if !is_named && options.broker != Some(Layout::Krabka) {
            let environment = system.variables();
            let variables = |name: &str| variable(&environment, name);
            let kafka = kafka_version::installed(&self.inputs, &variables, system);
            doctor_options::name_kafka(&kafka, &mut options);
            options.is_kafka_detected = true;
        }
        options
    }

    /// Returns whether the paths are Kafka's server logs instead of log directories.
    pub fn reads_server_logs(&self, system: &dyn System) -> bool {
        self.may_be_server_logs
            && self
                .options
                .paths
                .iter()
                .any(|path| server_log::is_log_operand(path, system))
    }

    pub(crate) fn new(arguments: DoctorArguments, inputs: &Inputs) -> Result<Self, Usage> {
        let has_role = |role: &str| arguments.roles.iter().any(|given| given == role);
        let mut options = DoctorOptions::default();
        let directories = arguments.directories.resolve()?;
        options.paths = directories.paths;
        options.metadata_holds_partitions = directories.metadata_holds_partitions;
        options.roles =
            (!arguments.roles.is_empty()).then(|| (has_role("broker"), has_role("controller")));
        options.broker = arguments.broker;
        if let Some(text) = &arguments.kafka_version {
            let refused = |why| Usage::invalid_value(text, "--kafka-version <VERSION>", why);
            let kafka = kafka_version::parse_flag(text).map_err(refused)?;
            if arguments.broker == Some(Layout::Krabka) {
                return Err(Usage::new(
                    "--kafka-version cannot be used with --broker krabka",
                ));
            }
            doctor_options::name_kafka(&kafka, &mut options);
            options.broker = Some(Layout::Kafka);
        }
        options.node_id = arguments.node_id;
        options.cluster_id = arguments.cluster_id;
        options.is_deep = arguments.deep;
        options.ignored = arguments.ignore;
        let json = arguments.json;
        let may_be_server_logs = options.metadata_holds_partitions.is_none();
        Ok(Self {
            inputs: inputs.without_arguments(),
            options,
            json,
            is_verbose: arguments.verbose,
            may_be_server_logs,
        })
    }
}

/// Prints the verdict and its reasons, and returns the exit code.
pub(crate) fn run(
    invocation: &DoctorInvocation,
    system: &dyn System,
    console: &mut dyn Console,
) -> ExitCode {
    if !invocation.reads_server_logs(system) {
        let options = &invocation.with_installed_version(system);
        return run_on_directories(
            options,
            invocation.json,
            invocation.is_verbose,
            &SourceFiles::default(),
            system,
            console,
        );
    }
    let json = invocation.json;
    if has_disk_options(&invocation.options) {
        let usage = Usage::new("with a server log, doctor accepts only --json and --kafka-version");
        return print_usage(&Usage { json, ..usage }, console);
    }
    server_log::run(&invocation.options.paths, json, system, console)
}

/// Returns whether an option is set that does not apply to a server log.
fn has_disk_options(options: &DoctorOptions) -> bool {
    let mut allowed = DoctorOptions::default();
    allowed.paths.clone_from(&options.paths);
    // The version is accepted but has no effect: the log patterns cover every Kafka version.
    allowed.kafka = options.kafka;
    allowed.unknown_release.clone_from(&options.unknown_release);
    let names_kafka = allowed.kafka.is_some() || allowed.unknown_release.is_some();
    allowed.broker = names_kafka.then_some(Layout::Kafka);
    *options != allowed
}

/// Diagnoses log directories and prints the result. Findings may quote lines of `files`.
pub(crate) fn run_on_directories(
    options: &DoctorOptions,
    is_json: bool,
    is_verbose: bool,
    files: &SourceFiles,
    system: &dyn System,
    console: &mut dyn Console,
) -> ExitCode {
    let answer = examine_node(options, system, console);
    if is_json {
        console.print(&render::data(answer.to_json()));
    } else if let Some(screen) = console.screen() {
        console.print_all(&render::examination_on_screen(
            &answer, is_verbose, files, screen,
        ));
    } else {
        console.print_all(&render::examination(&answer, is_verbose));
    }
    finish(answer.exit_code, console)
}

/// Diagnoses a node's log directories, and shows the progress on a terminal.
pub fn examine_node(
    options: &DoctorOptions,
    system: &dyn System,
    console: &mut dyn Console,
) -> Examination {
    let open = |path: &str| system.open_input_file(path);
    examine(
        options,
        system.filesystem(),
        &open,
        &mut Printer::new(system, console),
    )
}
