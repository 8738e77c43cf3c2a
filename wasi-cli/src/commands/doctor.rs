//! `krabka-format doctor`: whether a node will start.

use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use clap::{Parser, value_parser};
use krabka_format_disks::doctor::{self, Examination, Question, examine};
use krabka_format_formatter::format::{Plan, Remark};
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::{Code, ExitCode};

use super::configuration::{ConfigurationArguments, NodeOptions, release};
use super::directories::DirectoryArguments;
use super::dump::Printer;
use super::logs;
use crate::console::Console;
use crate::ending::{close, print_usage};
use crate::form::Form;
use crate::render::{self, SourceFiles};
use crate::usage::Usage;

/// The arguments of `doctor`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = "doctor",
    bin_name = "krabka-format doctor",
    override_usage = "krabka-format doctor [OPTIONS] <DIR>...\n       krabka-format doctor [OPTIONS] -c <FILE>\n       krabka-format doctor [--json] <LOG>...",
    about = "Diagnose a node from its disks or its server log",
    long_about = None,
    after_long_help = LONG_END,
    disable_version_flag = true,
)]
pub(crate) struct DoctorArguments {
    #[command(flatten)]
    directories: DirectoryArguments,

    #[command(flatten)]
    configuration: ConfigurationArguments,

    /// Read every batch and index, not only the tails of the segments
    #[arg(long)]
    deep: bool,

    /// The server that uses the directories [default: inferred]
    #[arg(long, value_name = "NAME", conflicts_with = "configuration", value_parser = PossibleValuesParser::new(["kafka", "krabka"])
        .map(|name| if name == "kafka" { Layout::Kafka } else { Layout::Krabka }))]
    broker: Option<Layout>,

    /// The Kafka version that the node will run, such as 4.3.1. Use it to check an upgrade or a
    /// downgrade. A server log is read the same way for all versions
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
    #[arg(long, value_name = "CODE", value_delimiter = ',', value_parser = ignored_code)]
    ignore: Vec<Code>,

    /// Print one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

impl DoctorArguments {
    /// Returns the node, if a configuration describes the node.
    pub(crate) fn configured(&self) -> Option<NodeOptions> {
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
pub(crate) fn ignored_code(name: &str) -> Result<Code, &'static str> {
    Code::from_name(name).ok_or("there is no such code: --json shows the code of each finding")
}

const LONG_END: &str = "\
Reports whether a node will start, what data it would lose, and how to fix it.
Pass all log directories of one node, or its configuration, and run as the
node's user. Given Kafka's server log, or - for standard input, it finds the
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

/// The question to `doctor`, and the form of its answer.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct DoctorInvocation {
    /// The node.
    pub question: Question,
    /// True if the answer is JSON.
    pub json: bool,
    /// True if no flag names a path as a log directory.
    may_be_logs: bool,
}

impl DoctorInvocation {
    pub(crate) const fn of_disks(question: Question, json: bool) -> Self {
        Self {
            question,
            json,
            may_be_logs: false,
        }
    }

    /// Returns whether the paths are logs, and not log directories.
    #[doc(hidden)]
    pub fn reads_logs(&self, form: &dyn Form) -> bool {
        self.may_be_logs
            && self
                .question
                .paths
                .iter()
                .any(|path| logs::is_log(path, form))
    }

    pub(crate) fn new(arguments: DoctorArguments) -> Result<Self, Usage> {
        let has = |role: &str| arguments.roles.iter().any(|given| given == role);
        let mut question = Question::default();
        (question.paths, question.metadata_holds_partitions) = arguments.directories.paths()?;
        question.roles = (!arguments.roles.is_empty()).then(|| (has("broker"), has("controller")));
        question.broker = arguments.broker;
        if let Some(text) = &arguments.kafka_version {
            let refused = |why| Usage::value(text, "--kafka-version <VERSION>", why);
            let kafka = release::parse_flag(text).map_err(refused)?;
            if arguments.broker == Some(Layout::Krabka) {
                return Err(Usage::new(
                    "--kafka-version cannot be used with --broker krabka",
                ));
            }
            kafka.name_in(&mut question);
            question.broker = Some(Layout::Kafka);
        }
        question.node_id = arguments.node_id;
        question.cluster_id = arguments.cluster_id;
        question.is_deep = arguments.deep;
        question.ignored = arguments.ignore;
        let json = arguments.json;
        let may_be_logs = question.metadata_holds_partitions.is_none();
        Ok(Self {
            question,
            json,
            may_be_logs,
        })
    }
}

/// Prints the verdict and its reasons, and returns the exit code.
pub(crate) fn run(
    invocation: &DoctorInvocation,
    form: &dyn Form,
    console: &mut dyn Console,
) -> ExitCode {
    if !invocation.reads_logs(form) {
        return run_with(invocation, &SourceFiles::default(), form, console);
    }
    let (paths, json) = (&invocation.question.paths, invocation.json);
    let mut allowed = Question::default();
    allowed.paths.clone_from(paths);
    // The patterns cover every Kafka version, so the version does not change the answer.
    allowed.kafka = invocation.question.kafka;
    allowed
        .unknown_release
        .clone_from(&invocation.question.unknown_release);
    let names_kafka = allowed.kafka.is_some() || allowed.unknown_release.is_some();
    allowed.broker = names_kafka.then_some(Layout::Kafka);
    if invocation.question != allowed {
        let usage = Usage::new("with a server log, doctor accepts only --json and --kafka-version");
        return print_usage(&Usage { json, ..usage }, console);
    }
    logs::run(paths, json, form, console)
}

/// Does the same for a node whose findings may name lines of these files.
pub(crate) fn run_with(
    invocation: &DoctorInvocation,
    files: &SourceFiles,
    form: &dyn Form,
    console: &mut dyn Console,
) -> ExitCode {
    let answer = ask(&invocation.question, form, console);
    if invocation.json {
        console.print(&render::answer(answer.to_json()));
    } else if let Some(screen) = console.screen() {
        console.print_all(&render::examination_on_screen(&answer, files, screen));
    } else {
        console.print_all(&render::examination(&answer));
    }
    close(answer.exit_code, console)
}

/// Reads and judges a node, with progress on a terminal.
pub fn ask(question: &Question, form: &dyn Form, console: &mut dyn Console) -> Examination {
    let open = |path: &str| form.open_input_file(path);
    examine(
        question,
        form.filesystem(),
        &open,
        &mut Printer::new(form, console),
    )
}

/// Returns what `doctor` predicts for the result of a plan, except for the `reported` warnings.
pub(crate) fn warnings_before_format(
    question: &Question,
    plan: &Plan,
    reported: &[Remark],
    form: &dyn Form,
    console: &mut dyn Console,
) -> Vec<Remark> {
    let open = |path: &str| form.open_input_file(path);
    let progress = &mut Printer::new(form, console);
    doctor::warnings_before_format(question, plan, reported, form.filesystem(), &open, progress)
}
