//! `check` in `krabka-format` and `kafka-storage`: its flags, I/O and output. The rules are in the
//! `krabka_format_check` crate.

mod empty_disks;
mod first_format;
mod inputs;
mod rerun;
mod shell_parser;
mod usage_errors;

use clap::Parser;
use clap::builder::ArgPredicate;
use krabka_format_check::cluster::OutsideName;
use krabka_format_check::discovery::{MAX_FILE_BYTES, Program, Request, Selector};
use krabka_format_check::report::Checked;
use krabka_format_command::console::{Console, Styled};
use krabka_format_command::exit::{finish, finish_with_error, print_usage};
use krabka_format_command::format::GlobalFlags;
use krabka_format_command::names;
use krabka_format_command::system::{Inputs, System};
use krabka_format_command::usage::Usage;
use krabka_format_formatter::Code;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, FsError};
use krabka_format_formatter::format::Failure;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::format::RefusedRun;
use krabka_format_formatter::internal::shown::Shown;

use super::config_files::{CONFIG_FILES, ConfigFiles};
use super::configuration::{CommandContext, NodeOptions, Syntax, kafka_version, variable};
use super::sandbox_inputs::SandboxInputs;
use crate::operands::as_operand;
use crate::render;
use inputs::CheckInputs;

/// The arguments of `check`.
#[derive(Debug, Clone, PartialEq, Eq, Parser)]
#[command(
    name = names::CHECK,
    bin_name = "krabka-format check",
    override_usage = "krabka-format check [OPTIONS] [FILE]...",
    about = "Check the configuration of a cluster before it starts",
    after_long_help = AFTER_LONG_HELP,
    disable_version_flag = true,
    mut_arg(CONFIG_FILES, |flag| flag.help("A server.properties to check; the same as passing it without the flag")),
)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct CheckInvocation {
    /// A directory, a server.properties, a compose file, Kubernetes manifests, a flag file, or -
    /// for standard input
    #[arg(value_name = "FILE", default_value = ".")]
    #[arg(default_value_ifs([
        ("compose_files", ArgPredicate::IsPresent, ""),
        (CONFIG_FILES, ArgPredicate::IsPresent, ""),
    ]))]
    pub file: String,

    #[arg(value_name = "FILE", hide = true)]
    more_files: Vec<String>,

    /// Merge these compose files in this order, as docker compose -f does; repeatable
    #[arg(short = 'f', long = "file", value_name = "FILE")]
    compose_files: Vec<String>,

    /// The deployed version of the files. Also report each edit that stops a node that has run, or
    /// loses its data
    #[arg(long, value_name = "OLD")]
    against: Option<String>,

    /// The Kafka version to check against, unless an image tag sets it [default: from `KAFKA_HOME`
    /// or `KAFKA_VERSION`; otherwise a value is an error only if every version since 3.9 rejects
    /// it]
    #[arg(long, value_name = "VERSION")]
    kafka_version: Option<String>,

    /// Check each server.properties separately, not as part of one cluster
    #[arg(long)]
    each: bool,

    /// Also exit with 4 if a node was checked only in part, or a note says that something may not work
    #[arg(long)]
    strict: bool,

    /// Accept findings with this code or rule name; repeatable or comma-separated
    #[arg(long, value_name = "CODE", value_delimiter = ',', value_parser = parse_selector)]
    ignore: Vec<Selector>,

    /// Skip paths that match this .gitignore pattern; repeatable
    #[arg(long, value_name = "PATTERN")]
    exclude: Vec<String>,

    /// Read only the files that Git would commit
    #[arg(long)]
    tracked: bool,

    /// Assume that this host resolves to a node, although no file defines it; repeatable.
    /// `*.DOMAIN` matches a whole domain
    #[arg(long, value_name = "HOST")]
    outside_name: Vec<OutsideName>,

    /// Also print the findings as GitHub Actions annotations
    #[arg(long, conflicts_with = "json")]
    github: bool,

    /// Print each note and each cluster, and what was left out
    #[arg(long)]
    verbose: bool,

    /// Print one JSON object
    #[arg(long)]
    pub json: bool,

    #[command(flatten)]
    pub(crate) configs: ConfigFiles,

    /// The program's path, which is used to find Kafka's jars.
    #[arg(skip)]
    program: Inputs,

    /// True for `--codes`.
    #[arg(skip)]
    names_rules: bool,
}

const AFTER_LONG_HELP: &str = "\
Detects the type of each file from its content, and prints one verdict per \
cluster. Respects .gitignore. Reads no log directories or credential files.

To accept a finding, put a comment on or above its line. --codes shows the rule:
  # krabka-format: ignore RULE, CODE

Examples:
  krabka-format check --kafka-version 4.3.1 node-*.properties
  krabka-format check .
  krabka-format check --against ../deployed .
  krabka-format check -f compose.yaml -f compose.prod.yaml
  helm template CHART | krabka-format check -

A flag file has the format flags of one node per line, in shell syntax:
  --kafka-version 4.3.1 --node-id 1 --log-dir /data -t 5L6g3nShT-eMCtK--X86sw \\
    --standalone --controller-listener c1:9093
  --kafka-version 4.3.1 --node-id 2 --log-dir /data -t 5L6g3nShT-eMCtK--X86sw \\
    --no-initial-controllers
A line may also be a kafka-storage format command. Its --config is relative to \
the flag file. The format commands in shell scripts are checked too.

Exit codes:
  0  each node was checked, and no errors were found
  2  syntax error, or a value that Kafka rejects
  3  the nodes do not form a working cluster, one is left open, or an edit
     breaks a node that has run
  4  a node could not be judged, there is none, a file cannot be read, the
     initial controllers are invalid, or --strict failed
  5  invalid metadata.version, feature level or quorum mode";

impl CheckInvocation {
    /// Adds what precedes the command's own arguments: the program's path, and the global flags.
    pub(crate) fn with_program(self, inputs: &Inputs, global: GlobalFlags) -> Self {
        Self {
            program: inputs.without_arguments(),
            names_rules: global.codes,
            ..self
        }
    }

    fn paths(&self) -> Vec<String> {
        let paths = [&self.file].into_iter().chain(&self.more_files);
        // With `-f` or `-c`, the default path is empty.
        let has_default = self.compose_files.is_empty() && self.configs.files().is_empty();
        let typed = paths.filter(|path| !path.is_empty() || has_default);
        let mut paths = typed.cloned().collect();
        let operand = |file: &String| match file.as_str() {
            "-" => file.clone(),
            path => as_operand(path),
        };
        let configs: Vec<String> = self.configs.files().iter().map(operand).collect();
        self.configs.insert(&configs, &mut paths);
        paths
    }

    /// Collects the inputs for the sandbox guest, or prints why standard input cannot be read.
    ///
    /// # Errors
    /// The exit code of the run.
    pub fn sandbox_inputs(
        &self,
        system: &dyn System,
        console: &mut dyn Console,
    ) -> Result<SandboxInputs, ExitCode> {
        let deployed = Vec::from_iter(self.against.clone());
        let paths = [self.paths(), self.compose_files.clone(), deployed].concat();
        let shared = SandboxInputs::for_check(&paths, self.tracked, &self.program, system);
        shared.map_err(|fault| report_unreadable("-", fault, self.json, console))
    }
}

/// Parses a value of `--ignore`.
pub(crate) fn parse_selector(name: &str) -> Result<Selector, &'static str> {
    Selector::parse(name)
        .ok_or("there is no such code or rule: --codes shows both for each finding")
}

/// Prints the findings, and returns the exit code.
pub(crate) fn run(
    invocation: &CheckInvocation,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> ExitCode {
    let request = Request {
        paths: invocation.paths(),
        compose_files: invocation.compose_files.clone(),
        against: invocation.against.clone(),
        is_each_alone: invocation.each,
        is_tracked_only: invocation.tracked,
        is_strict: invocation.strict,
        ignored: invocation.ignore.clone(),
        outside: invocation.outside_name.iter().cloned().collect(),
        excluded: invocation.exclude.clone(),
        ..Request::default()
    };
    let node = NodeOptions {
        kafka_version: invocation.kafka_version.clone(),
        ..NodeOptions::default()
    };
    let inputs = &invocation.program;
    let json = invocation.json;
    CommandContext::run_krabka_format(inputs, node, json, system, console, |context| {
        let output = OutputFlags {
            prints_annotations: invocation.github,
            is_verbose: invocation.verbose,
            names_rules: invocation.names_rules,
        };
        check_and_print(&request, output, context)
    })
}

/// Runs the check for a library caller, without printing.
///
/// # Errors
/// The Kafka version does not exist, or the only path cannot be read.
pub fn check_silently(
    request: &Request,
    kafka_version: Option<String>,
    system: &mut dyn System,
) -> Result<Checked, Diagnostic> {
    let environment = system.variables();
    let context = &CommandContext {
        inputs: &Inputs::default(),
        node: NodeOptions {
            kafka_version,
            ..NodeOptions::default()
        },
        syntax: Syntax::KrabkaFormat,
        is_json: false,
        program: String::new(),
        variables: &|name: &str| variable(&environment, name),
        environment: Some(&environment),
        system,
        console: &mut Vec::new(),
    };
    let kafka = kafka_version::detect(context)?;
    let answer =
        krabka_format_check::run(request, &kafka, &CheckInputs::new(context, &kafka, request));
    let refusal = |error: FsError| Diagnostic::new(error.fault.code(), error);
    answer.map(|answer| answer.checked).map_err(refusal)
}

/// The flags that change only the output.
#[derive(Clone, Copy)]
pub(crate) struct OutputFlags {
    /// True for `--github`.
    pub(crate) prints_annotations: bool,
    pub(crate) is_verbose: bool,
    /// True for `--codes`.
    pub(crate) names_rules: bool,
}

/// Runs the check, and prints the result as JSON, for a terminal, or as plain lines.
pub(crate) fn check_and_print(
    request: &Request,
    output: OutputFlags,
    context: &mut CommandContext<'_>,
) -> Result<ExitCode, Diagnostic> {
    let mut files = request.paths.iter().chain(&request.compose_files);
    if request.against.as_deref() == Some("-") && files.any(|path| path == "-") {
        let text = "standard input can have only one version. Save the other one to a file.";
        return Err(Diagnostic::new(Code::Usage, text));
    }
    let kafka = kafka_version::detect(context)?;
    let first_path = request.paths.first().map_or("-", String::as_str);
    let inputs = CheckInputs::new(context, &kafka, request);
    let answer = match krabka_format_check::run(request, &kafka, &inputs) {
        Ok(answer) => answer,
        Err(error) => {
            return Ok(report_unreadable(
                &error.path,
                error.fault,
                context.is_json,
                context.console,
            ));
        }
    };
    let mut checked = answer.checked;
    if output.prints_annotations {
        set_default_file(&mut checked, first_path);
    }
    let layout = render::CheckLayout {
        is_verbose: output.is_verbose,
        names_rules: output.names_rules,
        quotes_notes: output.is_verbose || inputs.has_named_sources(),
    };
    let sources = inputs.into_sources(&checked);
    if output.prints_annotations {
        context.console.print_all(&render::annotations(&checked));
    }
    if context.is_json {
        context.print_data(checked.to_json());
    } else if let Some(screen) = context
        .console
        .screen()
        .filter(|_| !output.prints_annotations)
    {
        let lines = render::check_result_on_screen(&checked, layout, &sources, screen);
        context.console.print_all(&lines);
    } else {
        // Show the codes, because `--ignore` takes them. For a flag file, as for a format, they
        // appear only with `--codes`.
        let shows_codes = answer.has_configuration || request.program == Program::KafkaStorage;
        let lines = render::check_result(&checked, layout);
        Styled::new(context.console, shows_codes).print_all(&lines);
    }
    Ok(finish(checked.exit_code, context.console))
}

/// Fills in missing file names. Annotations need one, but findings about a lone flag file have
/// none.
fn set_default_file(checked: &mut Checked, path: &str) {
    for finding in &mut checked.findings {
        finding.file.get_or_insert_with(|| path.into());
    }
}

/// Reads the first file, or prints why it cannot be read.
///
/// # Errors
/// The exit code of the run.
pub fn read(
    invocation: &CheckInvocation,
    system: &dyn System,
    console: &mut dyn Console,
) -> Result<Vec<u8>, ExitCode> {
    let paths = invocation.paths();
    let file = paths.first().unwrap_or(&invocation.file);
    let read = system.read_input_file(file, MAX_FILE_BYTES);
    read.map_err(|fault| report_unreadable(file, fault, invocation.json, console))
}

/// Prints why the only file of a check cannot be read.
fn report_unreadable(file: &str, fault: Fault, json: bool, console: &mut dyn Console) -> ExitCode {
    let path = if file == "-" { "standard input" } else { file };
    if fault.kind == ErrorKind::FileTooLarge {
        let max_mib = MAX_FILE_BYTES >> 20;
        let usage = Usage {
            json,
            ..Usage::new(format!("{} is longer than {max_mib} MiB", Shown(path)))
        };
        return print_usage(&usage, console);
    }
    if fault.kind == ErrorKind::IsADirectory {
        console.print(&render::tip(
            "check takes files, or a directory with YAML, JSON or properties. For log \
             directories, run krabka-format doctor DIR...",
        ));
    }
    let error: FsError = fault.at(path);
    if json {
        let path = (file != "-").then_some(file);
        let failure = Failure::new(error.fault.code(), error.to_string(), path);
        console.print(&render::data(RefusedRun::new(failure).to_json()));
    }
    finish_with_error(error.fault.code(), &error, console)
}
