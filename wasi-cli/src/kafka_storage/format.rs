//! `kafka-storage format`: a format whose settings come from the node's configuration.

use std::ffi::OsString;
use std::ops::ControlFlow;

use krabka_format_command::format::{Prepared, finish_success, prepare};
use krabka_format_command::system::{MAX_INPUT_BYTES, System};
use krabka_format_config::properties::{
    Dialect, FormatCommand, Kafka, NodeConfig, NodeEnvironment, ParsedConfig, Sources, waived,
};
use krabka_format_config::registry::hint;
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::format::{Event, Report};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::{
    FormatError, GuestAccess, Plan, Run, check_on_host, check_outside, note_on_product,
};
use krabka_format_formatter::internal::json::with_exit_code;
use krabka_format_formatter::{Code, ExitCode};

use super::format_output::{error_message, lines};
use super::{help, missing_flags};
use crate::commands::configuration::{CommandContext, environment, kafka_version, load, variable};
use crate::commands::drop_in_format::{self, Configuration, DropInFormat};
use crate::commands::drop_in_options::{self, flags};
use crate::kafka_arguments::{Arguments, Command, required_message};
use crate::render::{self, Line};

/// A run whose settings have passed all checks.
struct ValidatedFormat {
    prepared: Prepared,
    /// True if the user gave a release or a feature level.
    has_levels: bool,
    /// Notes about the errors that were tolerated because the node is already formatted.
    waived: Vec<Diagnostic>,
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
    let command = FormatCommand::new(flags(arguments, None), &kafka, context);
    let missing = missing_flags::list(arguments, &command, config.as_ref());
    missing_flags::print(&missing, context);
}

/// Formats the log directories, and prints the result.
pub(super) fn run(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ExitCode, Diagnostic> {
    let (validated, kafka, configuration) = match read_and_validate(arguments, context)? {
        ControlFlow::Continue(ready) => ready,
        ControlFlow::Break(exit_code) => return Ok(exit_code),
    };
    let prepared = &validated.prepared;
    let emit = &mut |_: Event<'_>| ();
    let mut run = Run::start(&prepared.request, &prepared.options, context.system, emit);
    // A restart has no review, and does not look for the jars again.
    let installation = configuration
        .review
        .as_ref()
        .map(|_| Installation::find(context));
    let planned = DropInFormat {
        prepared,
        configuration,
        kafka: &kafka,
        installation_note: &|config, plan| installation.as_ref()?.note(config, plan, prepared),
    };
    let result = planned.plan(&mut run, context.system, context.console);
    let result = result.and_then(|(survey, plan)| run.apply(&plan, &survey, context.system));
    let (report, error) = match run.finish(result) {
        Ok(report) => (report, None),
        Err(failed) => (failed.report, Some(failed.error)),
    };
    Ok(print_result(
        report, error, &validated, &kafka, arguments, context,
    ))
}

/// Does the host's part of a sandboxed format: validates the inputs, and makes the checks that the
/// guest cannot make through its handles. Breaks with the exit code if it has printed a refusal.
pub(super) fn prepare_for_sandbox(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
    environment: &[(OsString, OsString)],
) -> Result<ControlFlow<ExitCode, Prepared>, Diagnostic> {
    let (validated, kafka, configuration) = match read_and_validate(arguments, context)? {
        ControlFlow::Continue(ready) => ready,
        ControlFlow::Break(exit_code) => return Ok(ControlFlow::Break(exit_code)),
    };
    let Prepared {
        request, options, ..
    } = &validated.prepared;
    let mut refusals = literal_passwords(&configuration, context, kafka.dialect, environment)?;
    refusals.retain(|note| options.refuses(note));
    let checked = if refusals.is_empty() {
        let access = GuestAccess::Everything;
        check_outside(request, options, access, context.system, &mut |_| ())
    } else {
        let mut options = options.clone();
        options.argument_notes.extend(refusals);
        check_on_host(request, &options, context.system, &mut |_| ())
    };
    let Err(failed) = checked else {
        return Ok(ControlFlow::Continue(validated.prepared));
    };
    let error = Some(failed.error);
    let exit_code = print_result(failed.report, error, &validated, &kafka, arguments, context);
    Ok(ControlFlow::Break(exit_code))
}

/// Returns the warnings about passwords whose config provider has no value on the host. The guest
/// is not given the variables and files of providers, so it cannot find them.
fn literal_passwords(
    configuration: &Configuration,
    context: &CommandContext<'_>,
    dialect: Dialect,
    environment: &[(OsString, OsString)],
) -> Result<Vec<Diagnostic>, Diagnostic> {
    let (Ok(config), Some(_)) = (&configuration.parsed.config, &configuration.review) else {
        return Ok(Vec::new());
    };
    let system = &*context.system;
    let host = HostSources {
        environment,
        system,
    };
    let file = load::properties(context, dialect)?.file.with_sources(&host);
    let findings = config.check_passwords(&file).into_iter();
    Ok(findings
        .map(|finding| finding.in_format(configuration.has_new_paths))
        .collect())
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
fn read_and_validate(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ControlFlow<ExitCode, (ValidatedFormat, Kafka, Configuration)>, Diagnostic> {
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
    let cluster_id = environment::cluster_id(context, kafka.dialect)?.map(|id| id.text);
    let command = FormatCommand::new(flags(arguments, cluster_id.as_deref()), &kafka, context);
    let config = configuration.parsed.config.as_ref().ok();
    if cluster_id.is_none() && !drop_in_options::may_omit_cluster_id(arguments, &command, config) {
        let missing = missing_flags::list(arguments, &command, config);
        return refuse_without_cluster_id(&missing, context).map(ControlFlow::Break);
    }
    let validated = validate(
        arguments,
        context,
        &command,
        detected.err(),
        &configuration.parsed,
    );
    let config_notes = configuration.notes();
    let mut validated = validated.map_err(|error| {
        let notes = config_notes.iter().map(render::line_of);
        context.console.print_all(&notes.collect::<Vec<_>>());
        missing_flags::print(&error.missing_flags, context);
        with_hint(error.refusal)
    })?;

    let options = &mut validated.prepared.options;
    let early_notes = config_notes.iter().chain(&validated.waived).cloned();
    options.notes.splice(..0, early_notes);
    Ok(ControlFlow::Continue((validated, kafka, configuration)))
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

/// The reason why a format is invalid, and the flags that it lacks.
struct ValidationError {
    refusal: Diagnostic,
    missing_flags: Vec<&'static str>,
}

impl From<Diagnostic> for ValidationError {
    fn from(refusal: Diagnostic) -> Self {
        let missing_flags = Vec::new();
        Self {
            refusal,
            missing_flags,
        }
    }
}

/// Validates the configuration and the flags as this Kafka version's tool does. A rerun on a
/// formatted node continues despite an error, and then checks only the node's identity.
fn validate(
    arguments: &Arguments,
    context: &CommandContext<'_>,
    command: &FormatCommand<'_>,
    invalid_version: Option<Diagnostic>,
    parsed: &ParsedConfig,
) -> Result<ValidatedFormat, ValidationError> {
    let storage = parsed.storage.as_ref();
    let mut missing_flags = Vec::new();
    let identity = || command.identity_settings(storage?);
    let (refusal, settings) = match (invalid_version, &parsed.config) {
        (Some(refusal), _) => (refusal, identity()),
        (None, Err(refusal)) => (
            refusal.clone(),
            storage.and_then(|it| command.despite(refusal, it)),
        ),
        (None, Ok(config)) => match validate_all_values(arguments, context, command, config) {
            Ok(validated) => return Ok(validated),
            Err(refusal) => {
                missing_flags = missing_flags::list(arguments, command, Some(config));
                (refusal, identity())
            }
        },
    };
    let invocation =
        settings.map(|it| drop_in_options::without_bootstrap(it, arguments, context.inputs));
    let prepared = invocation
        .transpose()?
        .and_then(|it| prepare(&it, context.system).ok());
    let Some(prepared) = prepared else {
        return Err(ValidationError {
            refusal,
            missing_flags,
        });
    };
    Ok(ValidatedFormat {
        prepared,
        has_levels: false,
        waived: vec![waived(
            &refusal,
            "the metadata log directory is formatted already",
        )],
    })
}

fn validate_all_values(
    arguments: &Arguments,
    context: &CommandContext<'_>,
    command: &FormatCommand<'_>,
    config: &NodeConfig,
) -> Result<ValidatedFormat, Diagnostic> {
    let chosen = command.choose(config)?;
    let invocation = drop_in_options::invocation(chosen.settings, arguments, context.inputs)?;
    Ok(ValidatedFormat {
        prepared: drop_in_format::validate(&invocation, command, config, context.system)?,
        has_levels: chosen.has_levels,
        waived: Vec::new(),
    })
}

/// The Kafka that is installed beside the command.
enum Installation {
    /// `--kafka-version` overrides these jars for the format, but the node starts with the jars.
    Overridden {
        named: String,
        jars: Option<Dialect>,
    },
    /// The version of the jars, or else `KAFKA_VERSION`.
    Detected(Option<String>),
}

impl Installation {
    fn find(context: &CommandContext<'_>) -> Self {
        if let Some(named) = context.node.kafka_version.clone() {
            let jars = kafka_version::from_jars(context);
            return Self::Overridden { named, jars };
        }
        let installed =
            kafka_version::installed_version(context.inputs, context.variables, context.system);
        Self::Detected(installed.or_else(|| (context.variables)("KAFKA_VERSION")))
    }

    /// Warns of jars that do not support the planned feature levels, and of Confluent Server.
    fn note(&self, config: &NodeConfig, plan: &Plan, prepared: &Prepared) -> Option<Diagnostic> {
        match self {
            Self::Overridden { named, jars } => {
                let jars = jars.filter(|_| plan.formats_metadata())?;
                config.unsupported_by_installed(prepared.request.features(), named, jars)
            }
            Self::Detected(version) => note_on_product(version.as_ref()?),
        }
    }
}

fn print_result(
    mut report: Report,
    error: Option<FormatError>,
    validated: &ValidatedFormat,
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
        .retain(|note| validated.has_levels || note.code != Code::FeatureLevelDiffers);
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
            &validated.prepared.request,
            &report,
            kafka.dialect,
            is_terminal,
        ) {
            context.console.print(&render::prose(line));
        }
        let stored = render::format_stored(&report, validated.prepared.request.role());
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
