//! `kafka-storage format`: a format whose settings come from the node's configuration.
//!
//! With the configuration available, it has one more step than a format with flags: `doctor`
//! examines the planned result, and each failure that it predicts becomes a warning (INV-14).

use std::ffi::OsString;
use std::ops::ControlFlow;

use krabka_format_command::form::{Form, MAX_INPUT_BYTES};
use krabka_format_command::format::{Prepared, finish_success, has_meta_properties, hint, prepare};
use krabka_format_config::finding::ConfigFinding;
use krabka_format_config::properties::{
    Dialect, FormatCommand, Kafka, NodeConfig, ParsedConfig, Refusal, Review, Sources, Storage,
    Surroundings,
};
use krabka_format_disks::doctor::PlannedFormat;
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::format::{Event, Report};
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::{
    FormatError, GuestAccess, Plan, Run, check_on_host, check_outside, note_on_product,
    note_on_refusal,
};
use krabka_format_formatter::internal::json::with_exit_code;
use krabka_format_formatter::internal::pasted::is_garbled;
use krabka_format_formatter::{Code, ExitCode, Note};

use super::format_output::{error_message, lines};
use super::{help, missing_flags};
use crate::commands::configuration::question;
use crate::commands::configuration::{CommandContext, environment, kafka_version, load, variable};
use crate::commands::doctor;
use crate::commands::drop_in_options::{self, flags};
use crate::kafka_arguments::{Arguments, Command, required_message};
use crate::render::{self, Line};

/// A run whose settings have passed all checks.
struct ValidatedFormat {
    prepared: Prepared,
    /// True if the user gave a release or a feature level.
    has_levels: bool,
    /// Notes about the errors that were tolerated because the node is already formatted.
    waived: Vec<Note>,
}

/// Lists the missing flags of a format that lacks a required one. Other errors are ignored here.
pub(super) fn print_missing_flags(arguments: &Arguments, context: &mut CommandContext<'_>) {
    let Ok(kafka) = kafka_version::detect(context) else {
        return;
    };
    // Read only a regular file, because a pipe could block forever.
    let is_file = |path: &str| context.form.open_input_file(path).is_ok();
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
) -> Result<ExitCode, Refusal> {
    let (validated, kafka, configuration) = match read_and_validate(arguments, context)? {
        ControlFlow::Continue(ready) => ready,
        ControlFlow::Break(exit_code) => return Ok(exit_code),
    };
    let prepared = &validated.prepared;
    let emit = &mut |_: Event<'_>| ();
    let mut run = Run::start(&prepared.request, &prepared.options, context.form, emit);
    let result = format(&mut run, context, &kafka, configuration, prepared);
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
) -> Result<ControlFlow<ExitCode, Prepared>, Refusal> {
    let (validated, kafka, configuration) = match read_and_validate(arguments, context)? {
        ControlFlow::Continue(ready) => ready,
        ControlFlow::Break(exit_code) => return Ok(ControlFlow::Break(exit_code)),
    };
    let Prepared {
        request, options, ..
    } = &validated.prepared;
    let mut refusals = literal_passwords(&configuration, context, kafka.dialect, environment)?;
    refusals.retain(|note| options.refuses(note.code, note.severity()));
    let checked = if refusals.is_empty() {
        let access = GuestAccess::Everything;
        check_outside(request, options, access, context.form, &mut |_| ())
    } else {
        let mut options = options.clone();
        options.argument_notes.extend(refusals);
        check_on_host(request, &options, context.form, &mut |_| ())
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
) -> Result<Vec<Note>, Refusal> {
    let (Ok(config), Some(_)) = (&configuration.parsed.config, &configuration.review) else {
        return Ok(Vec::new());
    };
    let form = &*context.form;
    let host = HostSources { environment, form };
    let file = load::properties(context, dialect)?.file.with_sources(&host);
    let findings = config.check_passwords(&file).into_iter();
    Ok(findings
        .map(|finding| finding.format_note(configuration.has_new_paths))
        .collect())
}

/// All variables and files of the sandbox's host.
struct HostSources<'a> {
    environment: &'a [(OsString, OsString)],
    form: &'a dyn Form,
}

impl Sources for HostSources<'_> {
    fn variable(&self, name: &str) -> Option<String> {
        variable(self.environment, name)
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        self.form.read_input_file(path, MAX_INPUT_BYTES)
    }
}

/// Reads the configuration, and validates it with the flags. Breaks after a usage error.
fn read_and_validate(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ControlFlow<ExitCode, (ValidatedFormat, Kafka, Configuration)>, Refusal> {
    // A rerun can do without a valid --kafka-version.
    let detected = kafka_version::detect(context);
    let kafka = detected
        .clone()
        .unwrap_or_else(|refusal| Kafka::new(Err(refusal)));
    let configuration = Configuration::read(context, kafka.dialect);
    let configuration =
        configuration.map_err(|refusal| detected.clone().err().unwrap_or(refusal))?;
    let cluster_id = environment::cluster_id(context, kafka.dialect)?.map(|id| id.text);
    let command = FormatCommand::new(flags(arguments, cluster_id.as_deref()), &kafka, context);
    // An invalid configuration has its own error, and a rerun keeps the stored id.
    let config = configuration.parsed.config.as_ref().ok();
    let may_omit_id = arguments.has(Flag::KafkaVersion)
        && config.is_none_or(|config| command.is_sole_voter(config));
    if cluster_id.is_none() && !may_omit_id {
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
    let config_notes: Vec<_> = configuration
        .findings
        .iter()
        .map(|finding| finding.format_note(configuration.has_new_paths))
        .collect();
    let mut validated = validated.map_err(|error| {
        let notes = config_notes.iter().map(render::note);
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
) -> Result<ExitCode, Refusal> {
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
fn with_hint(mut refusal: Refusal) -> Refusal {
    if let Some(hint) = refusal.hint() {
        refusal.text = format!("{}\nNote: {hint}", refusal.text);
    }
    refusal
}

/// The node's configuration. It is read once, since it may come from a pipe.
struct Configuration {
    parsed: ParsedConfig,
    /// The result of all rules, if Kafka's tool accepts the file.
    review: Option<Review>,
    /// The notes and warnings that every run prints.
    findings: Vec<ConfigFinding>,
    /// True if the node is new, or gets a directory whose path includes a comment or is garbled.
    has_new_paths: bool,
}

impl Configuration {
    fn read(context: &CommandContext<'_>, dialect: Dialect) -> Result<Self, Refusal> {
        let loaded = load::properties(context, dialect)?;
        let parsed = ParsedConfig::of(&loaded.file);
        let mut findings = loaded.findings();
        findings.extend_from_slice(&parsed.value_notes);
        let paths = parsed.storage.iter().flat_map(Storage::directories);
        let (formatted, new): (Vec<_>, Vec<_>) =
            paths.partition(|path| has_meta_properties(path, context.form));
        let is_mistaken = |path: &&str| path.contains('#') || is_garbled(path);
        let has_new_paths = formatted.is_empty() || new.iter().any(is_mistaken);
        // The review opens key stores and JAAS files, which a restart must not depend on.
        let may_write = !new.is_empty();
        let review = (may_write && parsed.config.is_ok())
            .then(|| Review::of(loaded.file, &format_surroundings(context)));
        Ok(Self {
            parsed,
            review,
            findings,
            has_new_paths,
        })
    }
}

/// Describes the node's environment. A provisioning script does not have the Java options of the
/// node's service (INV-16), unless the variables are the node's configuration.
fn format_surroundings(context: &CommandContext<'_>) -> Surroundings {
    let mut surroundings = load::surroundings(context);
    surroundings.may_lack_mounts = true;
    surroundings
        .java_options
        .take_if(|_| !context.node.is_from_environment);
    surroundings
}

/// The reason why a format is invalid, and the flags that it lacks.
struct ValidationError {
    refusal: Refusal,
    missing_flags: Vec<&'static str>,
}

impl From<Refusal> for ValidationError {
    fn from(refusal: Refusal) -> Self {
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
    invalid_version: Option<Refusal>,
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
        .and_then(|it| prepare(&it, context.form).ok());
    let Some(prepared) = prepared else {
        return Err(ValidationError {
            refusal,
            missing_flags,
        });
    };
    Ok(ValidatedFormat {
        prepared,
        has_levels: false,
        waived: vec![refusal.waived("the metadata log directory is formatted already")],
    })
}

fn validate_all_values(
    arguments: &Arguments,
    context: &CommandContext<'_>,
    command: &FormatCommand<'_>,
    config: &NodeConfig,
) -> Result<ValidatedFormat, Refusal> {
    let chosen = command.choose(config)?;
    let invocation = drop_in_options::invocation(chosen.settings, arguments, context.inputs)?;
    let prepared = prepare(&invocation, context.form).map_err(|error| {
        let mut refusal = command.refusal(&error);
        let hints = [
            note_on_refusal(&invocation.settings, &error),
            hint(&invocation, &error),
        ];
        for hint in hints.into_iter().flatten() {
            refusal.text = format!("{}\n{}", refusal.text, render::note(&hint).text());
        }
        refusal
    })?;
    command.check_levels(config, prepared.request.features())?;
    Ok(ValidatedFormat {
        prepared,
        has_levels: chosen.has_levels,
        waived: Vec::new(),
    })
}

/// Inspects the directories, plans the format, adds the warnings of `doctor`, and applies the plan.
fn format(
    run: &mut Run<'_>,
    context: &mut CommandContext<'_>,
    kafka: &Kafka,
    configuration: Configuration,
    prepared: &Prepared,
) -> Result<(), FormatError> {
    let mut survey = run.survey(context.form)?;
    let config = configuration.parsed.config.ok();
    let review = config.zip(configuration.review).map(|(config, review)| {
        let denied_inputs = review.notes_on_denied_inputs();
        let question = question::for_node(&config, review, kafka);
        (config, question, denied_inputs)
    });
    if let Some((_, question, _)) = &review
        && survey.used_directory().is_some()
    {
        let evidence = doctor::compare_disks(question, &survey, context.form, context.console);
        run.add_evidence(&mut survey, evidence);
    }
    let plan = run.plan(&survey, context.form)?;
    let mut notes = run.notes_on_plan(&plan, &survey, context.form);
    if !plan.directories.is_empty()
        && let Some((config, question, denied_inputs)) = review
    {
        let planned = PlannedFormat {
            plan: &plan,
            input_notes: &prepared.options.notes,
            config_findings: &configuration.findings,
            has_new_paths: configuration.has_new_paths,
        };
        notes.extend(denied_inputs);
        notes.extend(check_installed_jars(&config, &plan, prepared, context));
        let form = &*context.form;
        notes = doctor::review_format(&question, planned, notes, form, context.console);
        if plan.formats_metadata() {
            let others = config.notes_on_first_format(&prepared.request, &plan);
            notes.extend(others);
        }
        notes.extend(note_on_installed_product(context));
    }
    run.review(&plan, &survey, notes, context.form)?;
    run.apply(&plan, &survey, context.form)
}

/// Returns the note on Confluent Server, unless `--kafka-version` has named the product.
fn note_on_installed_product(context: &CommandContext<'_>) -> Option<Note> {
    if context.node.kafka_version.is_some() {
        return None;
    }
    let installed =
        kafka_version::installed_version(context.inputs, context.variables, context.form);
    note_on_product(&installed.or_else(|| (context.variables)("KAFKA_VERSION"))?)
}

/// Warns if the installed jars do not support the planned feature levels. `--kafka-version`
/// overrides the jars for the format, but the node starts with the jars.
fn check_installed_jars(
    config: &NodeConfig,
    plan: &Plan,
    prepared: &Prepared,
    context: &CommandContext<'_>,
) -> Option<Note> {
    let named = context
        .node
        .kafka_version
        .as_ref()
        .filter(|_| plan.formats_metadata())?;
    let installed = kafka_version::from_jars(context)?;
    config.unsupported_by_installed(prepared.request.features(), named, installed)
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
        (FormatError::NewerKafka, Some(refusal)) => refusal.text.clone(),
        _ => error_message(&error, &report),
    };
    context
        .console
        .print_all(&render::ending(error.code(), &text));
    report.exit_code()
}
