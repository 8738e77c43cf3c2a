//! `kafka-storage format`: a format whose settings come from the node's configuration.

use std::ffi::OsString;
use std::ops::ControlFlow;

use krabka_format_command::format::finish_success;
use krabka_format_command::system::System;
use krabka_format_config::properties::{FormatCommand, Kafka, NodeEnvironment, Sources};
use krabka_format_config::registry::hint;
use krabka_format_disks::drop_in::{Configuration, DropInFormat, Installation, Rejection};
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::format::{Event, Report};
use krabka_format_formatter::internal::binder::Prepared;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::filesystem::MAX_INPUT_BYTES;
use krabka_format_formatter::internal::flags::{Flag, FormatArguments};
use krabka_format_formatter::internal::format::{FormatError, Run};
use krabka_format_formatter::internal::json::with_exit_code;
use krabka_format_formatter::{Code, ExitCode};

use super::format_output::{error_message, lines};
use super::{help, missing_flags};
use crate::commands::configuration::{CommandContext, environment, kafka_version, load, variable};
use crate::commands::dump::ConsoleProgress;
use crate::kafka_arguments::syntax::format_arguments;
use crate::kafka_arguments::{Arguments, Command, required_message};
use crate::render::{self, Line};

/// A valid format, and the node that it is for.
struct Bound {
    format: DropInFormat,
    kafka: Kafka,
    configuration: Configuration,
}

/// Lists the missing flags of a format that lacks a required one. Other errors are ignored here.
pub(super) fn print_missing_flags(arguments: &Arguments, context: &mut CommandContext<'_>) {
    let Ok(kafka) = kafka_version::detect(context) else {
        return;
    };
    // Read only a regular file, because a pipe could block forever.
    let is_file = |path: &str| context.system.open_input_file(path).is_ok();
    let parsed = (arguments.get(Flag::Config).is_some_and(is_file))
        .then(|| load::parsed_config(context, kafka.dialect).ok())
        .flatten();
    let config = parsed.and_then(|parsed| parsed.config.ok());
    let given = format_arguments(arguments, context.inputs);
    let command = FormatCommand::new(&given, &kafka, context);
    let missing = missing_flags::list(arguments, &command, config.as_ref());
    missing_flags::print(&missing, context);
}

/// Formats the log directories, and prints the result.
pub(super) fn run(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ExitCode, Diagnostic> {
    let Bound {
        format,
        kafka,
        mut configuration,
    } = match read_and_bind(arguments, context)? {
        ControlFlow::Continue(bound) => bound,
        ControlFlow::Break(exit_code) => return Ok(exit_code),
    };
    // A restart has no review, and does not look for the jars again.
    if configuration.review.is_some() {
        configuration.installation = find_installation(context);
    }
    let Prepared {
        request, options, ..
    } = &format.prepared;
    let emit = &mut |_: Event<'_>| ();
    let mut run = Run::start(request, options, context.system, emit);
    let progress = &mut ConsoleProgress(context.console);
    let result = format.plan(&mut run, configuration, &kafka, context.system, progress);
    let result = result.and_then(|(survey, plan)| run.apply(&plan, &survey, context.system));
    let (report, error) = match run.finish(result) {
        Ok(report) => (report, None),
        Err(failed) => (failed.report, Some(failed.error)),
    };
    Ok(print_result(
        report, error, &format, &kafka, arguments, context,
    ))
}

/// Does the host's part of a sandboxed format: validates the inputs, and makes the checks that the
/// guest cannot make through its handles. Breaks with the exit code if it has printed a refusal.
pub(super) fn prepare_for_sandbox(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
    environment: &[(OsString, OsString)],
) -> Result<ControlFlow<ExitCode, Prepared>, Diagnostic> {
    let Bound {
        format,
        kafka,
        configuration,
    } = match read_and_bind(arguments, context)? {
        ControlFlow::Continue(bound) => bound,
        ControlFlow::Break(exit_code) => return Ok(ControlFlow::Break(exit_code)),
    };
    let system = &*context.system;
    let host = HostSources {
        environment,
        system,
    };
    let read = || {
        Ok(load::properties(context, kafka.dialect)?
            .file
            .with_sources(&host))
    };
    let warnings = configuration.literal_passwords(read)?;
    let checked = format.check_for_sandbox(warnings, context.system);
    let Err(failed) = checked else {
        return Ok(ControlFlow::Continue(format.prepared));
    };
    let error = Some(failed.error);
    let exit_code = print_result(failed.report, error, &format, &kafka, arguments, context);
    Ok(ControlFlow::Break(exit_code))
}

/// All variables and files of the sandbox's host.
struct HostSources<'a> {
    environment: &'a [(OsString, OsString)],
    system: &'a dyn System,
}

impl Sources for HostSources<'_> {
    fn variable(&self, name: &str) -> Option<String> {
        variable(self.environment, name)
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        self.system.read_input_file(path, MAX_INPUT_BYTES)
    }

    fn real_path(&self, path: &str) -> Option<Result<String, Fault>> {
        self.system.real_path(path)
    }
}

/// Reads the configuration, and validates it with the flags. Breaks after a usage error.
fn read_and_bind(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ControlFlow<ExitCode, Bound>, Diagnostic> {
    // A rerun can do without a valid --kafka-version.
    let detected = kafka_version::detect(context);
    let kafka = detected
        .clone()
        .unwrap_or_else(|refusal| Kafka::new(Err(refusal.into())));
    let configuration = load::properties(context, kafka.dialect).map(|loaded| {
        Configuration::new(
            loaded.file,
            loaded.notes,
            &format_node_environment(context),
            context.system,
        )
    });
    let configuration =
        configuration.map_err(|refusal| detected.clone().err().unwrap_or(refusal))?;
    let given = FormatArguments {
        cluster_id: environment::cluster_id(context, kafka.dialect)?.map(|id| id.text),
        ..format_arguments(arguments, context.inputs)
    };
    let command = FormatCommand::new(&given, &kafka, context);
    let missing = || {
        missing_flags::list(
            arguments,
            &command,
            configuration.parsed.config.as_ref().ok(),
        )
    };
    let (error, missing) =
        match DropInFormat::bind(&command, &configuration, detected.err(), context.system) {
            Ok(format) => {
                return Ok(ControlFlow::Continue(Bound {
                    format,
                    kafka,
                    configuration,
                }));
            }
            Err(Rejection::NoClusterId) => {
                return refuse_without_cluster_id(&missing(), context).map(ControlFlow::Break);
            }
            Err(Rejection::Node(error)) => (error, Vec::new()),
            Err(Rejection::Arguments(error)) => (error, missing()),
        };
    let notes = configuration.notes.iter().map(render::line_of);
    context.console.print_all(&notes.collect::<Vec<_>>());
    missing_flags::print(&missing, context);
    Err(with_hint(error))
}

fn refuse_without_cluster_id(
    missing: &[&str],
    context: &mut CommandContext<'_>,
) -> Result<ExitCode, Diagnostic> {
    if context.node.is_from_environment {
        return Err(environment::cluster_id_not_set(context));
    }
    missing_flags::print(missing, context);
    let text = required_message(Flag::ClusterId);
    Ok(help::print_usage_error(
        Some(Command::Format),
        &text,
        context,
    ))
}

/// Appends advice, because Kafka's message often says what is wrong, but not how to fix it.
fn with_hint(mut refusal: Diagnostic) -> Diagnostic {
    if let Some(hint) = hint(&refusal) {
        refusal.set_text(format!("{}\nNote: {hint}", refusal.text()));
    }
    refusal
}

/// Describes the node's environment. A provisioning script does not have the Java options of the
/// node's service (INV-16), unless the variables are the node's configuration.
fn format_node_environment(context: &CommandContext<'_>) -> NodeEnvironment {
    let mut node_environment = load::node_environment(context);
    node_environment.may_lack_mounts = true;
    node_environment
        .java_options
        .take_if(|_| !context.node.is_from_environment);
    node_environment
}

fn find_installation(context: &CommandContext<'_>) -> Option<Installation> {
    if let Some(named) = context.node.kafka_version.clone() {
        let jars = kafka_version::from_jars(context)?;
        return Some(Installation::Overridden { named, jars });
    }
    let installed =
        kafka_version::installed_version(context.inputs, context.variables, context.system);
    installed
        .or_else(|| (context.variables)("KAFKA_VERSION"))
        .map(Installation::Detected)
}

fn print_result(
    mut report: Report,
    error: Option<FormatError>,
    format: &DropInFormat,
    kafka: &Kafka,
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> ExitCode {
    // A rerun reports as notes the values that a first format rejects.
    let hide_secrets = arguments.secret_hider();
    for note in &mut report.notes {
        if note.code == Code::RefusalWaived {
            note.message = hide_secrets(&note.message);
        }
    }
    // After an upgrade, the default levels differ from the formatted ones at every start. So report
    // a difference only if the user chose the levels.
    report
        .notes
        .retain(|note| format.has_levels || note.code != Code::FeatureLevelDiffers);
    for note in &report.notes {
        context.console.print(&render::note(note));
    }
    if context.is_json {
        let exit_code = context.syntax.exit_code(report.exit_code());
        context.print_data(with_exit_code(&report, exit_code));
    } else if report.dry_run {
        context.console.print_all(&render::findings(&report));
    } else if error.is_none() {
        let is_terminal = context.console.screen().is_some();
        for line in lines(
            &format.prepared.request,
            &report,
            kafka.dialect,
            is_terminal,
        ) {
            context.console.print(&render::prose(line));
        }
        let stored = render::format_stored(&report, format.prepared.request.role());
        match stored {
            Some(line) if is_terminal => context.console.print(&render::prose(line)),
            // A pipe gets only Kafka's lines, and these cannot show an ACL.
            Some(line) if !report.seeded.acls.is_empty() => {
                context.console.print(&Line::stderr(line));
            }
            Some(_) | None => {}
        }
    }
    let Some(error) = error else {
        return finish_success(&report, context.console);
    };
    let text = match (&error, &kafka.why_not_known) {
        // That text names the version, and where it was found.
        (FormatError::NewerKafka, Some(refusal)) => refusal.text().into(),
        _ => error_message(&error, &report),
    };
    context
        .console
        .print_all(&render::ending(error.code(), &text));
    report.exit_code()
}
