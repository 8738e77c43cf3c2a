//! `kafka-storage format`: a format whose settings come from the node's configuration.
//!
//! The command has that file, so its review has one more step than a format with flags: `doctor`
//! examines the planned result, and each of its predictions of a failure is a warning (INV-14).

use krabka_format_check::properties::{
    Dialect, FormatCommand, Kafka, NodeConfig, ParsedConfig, Refusal, Review,
};
use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::filesystem::join;
use krabka_format_formatter::format::{
    Event, FormatError, Note, Plan, Remark, Report, Run, note_on_refusal,
};
use krabka_format_formatter::json::{encoded, with_exit_code};
use krabka_format_formatter::meta_properties::FILE_NAME;
use krabka_format_formatter::{Code, ExitCode};

use super::arguments::{Arguments, Flag};
use super::format_options::{self, flags};
use super::format_output::{in_kafkas_words, lines};
use super::missing;
use crate::commands::configuration::{Call, environment, keys, release};
use crate::commands::doctor;
use crate::commands::format::{Prepared, hint, prepare};
use crate::ending::close;
use crate::render;

/// A run whose settings have passed all checks.
struct Accepted {
    prepared: Prepared,
    /// True if the user gave a release or a feature level.
    has_levels: bool,
    /// The notes on the refusals that do not hold for this run.
    waived: Vec<Remark>,
}

/// Prints what a format without a required flag lacks. A later run reports all other faults.
pub(super) fn name_missing(arguments: &Arguments, call: &mut Call<'_>) {
    let Ok(kafka) = release::find(call) else {
        return;
    };
    // A pipe may never end.
    let is_file = |path: &str| call.form.open_input_file(path).is_ok();
    let reading = (arguments.get(Flag::Config).is_some_and(is_file))
        .then(|| keys::config(call, kafka.dialect).ok())
        .flatten();
    let config = reading.and_then(|reading| reading.config.ok());
    let command = FormatCommand::new(flags(arguments, ""), &kafka, call);
    let missing = missing::list(arguments, &command, config.as_ref());
    missing::print(&missing, call);
}

pub(super) fn run(arguments: &Arguments, call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    // A rerun can do without a valid --kafka-version.
    let named = release::find(call);
    let kafka = named
        .clone()
        .unwrap_or_else(|refusal| Kafka::new(Err(refusal)));
    let configuration = Configuration::read(call, kafka.dialect);
    let configuration = configuration.map_err(|refusal| named.clone().err().unwrap_or(refusal))?;
    let accepted = accept(arguments, call, &kafka, named.err(), &configuration.parsed);
    let mut accepted = accepted.map_err(|refused| {
        let notes = configuration.notes.iter().map(render::remark);
        call.console.print_all(&notes.collect::<Vec<_>>());
        missing::print(&refused.missing_flags, call);
        with_hint(refused.refusal)
    })?;

    let options = &mut accepted.prepared.options;
    let early_notes = configuration.notes.iter().chain(&accepted.waived).cloned();
    options.notes.splice(..0, early_notes.map(Note::Other));
    let Prepared {
        request, options, ..
    } = &accepted.prepared;
    let emit = &mut |_: Event<'_>| ();
    let mut run = Run::start(request, options, call.form, emit);
    let result = format(&mut run, call, &kafka, configuration, &accepted.prepared);
    Ok(match run.finish(result) {
        Ok(report) => print_result(report, None, &accepted, &kafka, call),
        Err(failed) => print_result(failed.report, Some(failed.error), &accepted, &kafka, call),
    })
}

/// Kafka's message often says what is wrong, but not what to write.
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
    notes: Vec<Remark>,
}

impl Configuration {
    fn read(call: &Call<'_>, dialect: Dialect) -> Result<Self, Refusal> {
        let given = keys::given(call, dialect)?;
        let parsed = ParsedConfig::of(&given.file);
        let findings = given.findings();
        let notes = findings.iter().chain(&parsed.value_notes);
        let notes = notes.map(ConfigFinding::remark).collect();
        // The review opens key stores and JAAS files, which a restart must not depend on.
        let may_write = parsed.storage.as_ref().is_some_and(|storage| {
            let paths = storage.directories();
            paths
                .into_iter()
                .any(|path| call.form.open_input_file(&join(path, FILE_NAME)).is_err())
        });
        let review = (may_write && parsed.config.is_ok())
            .then(|| Review::of(given.file, &keys::surroundings(call)));
        Ok(Self {
            parsed,
            review,
            notes,
        })
    }
}

/// The refusal of a command, and the flags that it lacks.
struct Refused {
    refusal: Refusal,
    missing_flags: Vec<&'static str>,
}

impl From<Refusal> for Refused {
    fn from(refusal: Refusal) -> Self {
        let missing_flags = Vec::new();
        Self {
            refusal,
            missing_flags,
        }
    }
}

/// Checks the configuration and the flags as the release's tool does. A rerun continues despite a
/// refusal, and then checks only the node's identity.
fn accept(
    arguments: &Arguments,
    call: &Call<'_>,
    kafka: &Kafka,
    invalid_version: Option<Refusal>,
    parsed: &ParsedConfig,
) -> Result<Accepted, Refused> {
    let cluster_id = environment::required_cluster_id(call, kafka.dialect)?;
    let command = FormatCommand::new(flags(arguments, &cluster_id), kafka, call);
    let storage = parsed.storage.as_ref();
    let mut missing_flags = Vec::new();
    let identity = || command.identity_settings(storage?);
    let (refusal, settings) = match (invalid_version, &parsed.config) {
        (Some(refusal), _) => (refusal, identity()),
        (None, Err(refusal)) => (
            refusal.clone(),
            storage.and_then(|it| command.despite(refusal, it)),
        ),
        (None, Ok(config)) => match accept_all_values(arguments, call, &command, config) {
            Ok(accepted) => return Ok(accepted),
            Err(refusal) => {
                missing_flags = missing::list(arguments, &command, Some(config));
                (refusal, identity())
            }
        },
    };
    let invocation =
        settings.map(|it| format_options::without_bootstrap(it, arguments, call.inputs));
    let prepared = invocation
        .transpose()?
        .and_then(|it| prepare(&it, Vec::new(), call.form).ok());
    let Some(prepared) = prepared else {
        return Err(Refused {
            refusal,
            missing_flags,
        });
    };
    Ok(Accepted {
        prepared,
        has_levels: false,
        waived: vec![refusal.waived("the metadata log directory is formatted already")],
    })
}

fn accept_all_values(
    arguments: &Arguments,
    call: &Call<'_>,
    command: &FormatCommand<'_>,
    config: &NodeConfig,
) -> Result<Accepted, Refusal> {
    let chosen = command.choose(config)?;
    let invocation = format_options::invocation(chosen.settings, arguments, call.inputs)?;
    let prepared = prepare(&invocation, Vec::new(), call.form).map_err(|error| {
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
    Ok(Accepted {
        prepared,
        has_levels: chosen.has_levels,
        waived: Vec::new(),
    })
}

fn format(
    run: &mut Run<'_>,
    call: &mut Call<'_>,
    kafka: &Kafka,
    configuration: Configuration,
    prepared: &Prepared,
) -> Result<(), FormatError> {
    let survey = run.survey(call.form)?;
    let plan = run.plan(&survey, call.form)?;
    let mut notes = run.notes_on_plan(&plan, &survey, call.form);
    if !plan.directories.is_empty()
        && let (Ok(config), Some(review)) = (configuration.parsed.config, configuration.review)
    {
        let earlier = prepared.options.notes.iter().chain(&notes);
        let reported: Vec<Remark> = earlier.map(Note::remark).collect();
        let mut question = config.question_with(review);
        config.name_kafka(kafka, &mut question);
        let mut warnings = Vec::from_iter(against_jars(&config, &plan, prepared, call));
        warnings.extend(doctor::warnings_before_format(
            &question,
            &plan,
            &reported,
            call.form,
            call.console,
        ));
        notes.extend(warnings.into_iter().map(Note::Other));
    }
    run.review(&plan, notes, call.form)?;
    run.apply(&plan, &survey, call.form)
}

/// `--kafka-version` counts more than the installed jars, but the node starts with the jars.
fn against_jars(
    config: &NodeConfig,
    plan: &Plan,
    prepared: &Prepared,
    call: &Call<'_>,
) -> Option<Remark> {
    let named = call
        .node
        .kafka_version
        .as_ref()
        .filter(|_| plan.formats_metadata())?;
    let installed = release::of_jars(call)?;
    config.unsupported_by_installed(prepared.request.features(), named, installed)
}

fn print_result(
    mut report: Report,
    error: Option<FormatError>,
    accepted: &Accepted,
    kafka: &Kafka,
    call: &mut Call<'_>,
) -> ExitCode {
    // After an upgrade, Kafka's own release differs from that of the directories at every start.
    report
        .notes
        .retain(|note| accepted.has_levels || note.code != Code::FeatureLevelDiffers);
    for note in &report.notes {
        call.console.print(&render::remark(note));
    }
    if call.is_json {
        let exit_code = call.syntax.exit_code(report.exit_code());
        call.say(with_exit_code(encoded(&report), exit_code));
    } else if report.dry_run {
        call.console.print_all(&render::findings(&report));
    } else if error.is_none() {
        for line in lines(&accepted.prepared.request, &report, kafka.dialect) {
            call.console.print(&render::prose(line));
        }
    }
    let Some(error) = error else {
        return close(ExitCode::Success, call.console);
    };
    let text = match (&error, &kafka.why_not_known) {
        // That text names the version, and where it was found.
        (FormatError::NewerKafka, Some(refusal)) => refusal.text.clone(),
        _ => in_kafkas_words(&error, &report),
    };
    call.console.print_all(&render::ending(error.code(), &text));
    report.exit_code()
}
