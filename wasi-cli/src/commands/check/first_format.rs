//! Runs a format command for `check`: the steps of the real command before its first write, on empty
//! disks in memory.

use std::collections::BTreeSet;
use std::sync::Arc;

use krabka_format_check::format_command::RerunFacts;
use krabka_format_check::format_command::{CheckedNode, FirstFormat, FirstRun};
use krabka_format_check::source_mask::HiddenWords;
use krabka_format_command::format;
use krabka_format_command::names;
use krabka_format_command::system::Inputs;
use krabka_format_command::usage::tips::Program;
use krabka_format_config::properties::{
    Dialect, Entry, FormatCommand, Kafka, NoSources, NodeConfig, NodeEnvironment, ServerProperties,
};
use krabka_format_disks::drop_in::{Configuration, DropInFormat, Rejection};
use krabka_format_formatter::Code;
use krabka_format_formatter::format::Event;
use krabka_format_formatter::internal::binder::Prepared;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::internal::flags::{Flag, FormatArguments};
use krabka_format_formatter::internal::format::{FormatError, Quorum, Run, plan_and_review};

use super::empty_disks::EmptyDisks;
use super::rerun::rerun_facts;
use super::usage_errors;
use crate::commands::configuration::kafka_version;
use crate::commands::dump::ConsoleProgress;
use crate::kafka_arguments::parser::{self, Parsed};
use crate::kafka_arguments::syntax::format_arguments;
use crate::kafka_arguments::{Arguments, Command, required_message};

/// Runs a command. `kafka` is the version of the check. No message has a secret.
pub(super) fn run(format: &FirstFormat<'_>, kafka: &Kafka) -> Result<Option<FirstRun>, Diagnostic> {
    if format.is_drop_in {
        return with_inputs(names::KAFKA_STORAGE, format, |inputs| {
            run_drop_in(format, inputs, kafka).map_err(on_one_line)
        });
    }
    let run_with = |arguments: &[String]| {
        let format = &FirstFormat {
            arguments,
            ..*format
        };
        with_inputs("krabka-format", format, |inputs| {
            run_with_flags(format, inputs)
        })
    };
    let mut run = run_with(format.arguments).map_err(|mut refusal| {
        refusal.set_text(usage_errors::message(&refusal, format.arguments, &|it| {
            run_with(it).err()
        }));
        refusal
    })?;
    let mut hidden = HiddenWords::default();
    hidden.add(format.arguments);
    for note in run.iter_mut().flat_map(|run| &mut run.notes) {
        note.set_text(hidden.mask(note.text()));
    }
    Ok(run)
}

/// The drop-in prints its notes below Kafka's message, but the message of a finding is one line.
fn on_one_line(mut refusal: Diagnostic) -> Diagnostic {
    refusal.set_text(refusal.text().replace('\n', " "));
    refusal
}

fn with_inputs<T>(program: &str, format: &FirstFormat<'_>, run: impl FnOnce(&Inputs) -> T) -> T {
    let arguments = format.arguments.iter().map(Into::into);
    let inputs = Inputs {
        arguments: [program.into()].into_iter().chain(arguments).collect(),
        ignore: format.variables.ignored.map(Into::into),
        found_until: format.variables.found_until.map(Into::into),
        replaced_nodes: format.variables.replaced_nodes.map(Into::into),
        krabka_version: format.krabka.map(Into::into),
        ..Inputs::default()
    };
    let result = run(&inputs);
    inputs.wipe();
    result
}

fn run_with_flags(
    format: &FirstFormat<'_>,
    inputs: &Inputs,
) -> Result<Option<FirstRun>, Diagnostic> {
    let parsed = format::parse_as(Program::Full, inputs);
    let mut parsed = match parsed {
        Ok(Some(parsed)) => parsed,
        Err(usage) if usage.is_error() => {
            return Err(Diagnostic::new(Code::Usage, usage.summary()));
        }
        Ok(None) | Err(_) => return Ok(None),
    };
    let version = parsed.arguments.kafka_version.as_deref();
    let kafka = version.filter(|_| format.may_rerun).map(|version| {
        kafka_version::parse(version).map_or(Dialect::NOT_KNOWN, |kafka| kafka.dialect)
    });
    let rerun = format
        .may_rerun
        .then(|| rerun_facts(&parsed.arguments, kafka));
    let mut disks = assume_first_start(&mut parsed.arguments, format);
    let prepared = format::prepare(&parsed, &disks).map_err(|error| refusal(&error))?;
    let mut node = checked_node(&prepared, &parsed.arguments);
    node.rerun = rerun.map(Arc::new);
    let prepared = for_planning(&node);
    let plan =
        |run: &mut Run<'_>, disks: &mut EmptyDisks<'_>| plan_and_review(run, disks).map(drop);
    conclude(node, &prepared, &mut disks, plan).map(Some)
}

fn run_drop_in(
    format: &FirstFormat<'_>,
    inputs: &Inputs,
    kafka: &Kafka,
) -> Result<Option<FirstRun>, Diagnostic> {
    let arguments = match parser::parse(&inputs.arguments, &EmptyDisks::default()) {
        Parsed::Command(arguments) if arguments.command == Command::Format => arguments,
        Parsed::Incomplete(_, text) | Parsed::Refused(_, text) => {
            return Err(Diagnostic::new(Code::Usage, text));
        }
        Parsed::Command(_) | Parsed::Help(_) | Parsed::Version => return Ok(None),
    };
    let hide_secrets = arguments.secret_hider();
    let mut run = run_configured(format, &arguments, inputs, kafka).map_err(|mut refusal| {
        refusal.set_text(hide_secrets(refusal.text()));
        refusal
    })?;
    for note in &mut run.notes {
        note.set_text(hide_secrets(note.text()));
    }
    Ok(Some(run))
}

fn run_configured(
    format: &FirstFormat<'_>,
    arguments: &Arguments,
    inputs: &Inputs,
    kafka: &Kafka,
) -> Result<FirstRun, Diagnostic> {
    let mut kafka = kafka_of(format, arguments, kafka)?;
    let mut given = format_arguments(arguments, inputs);
    let rerun = format
        .may_rerun
        .then(|| rerun_facts(&given, Some(kafka.dialect)));
    let mut disks = assume_first_start(&mut given, format);
    let file = configuration(format, arguments, kafka.dialect)?;
    let lacks_config = file.is_none();
    if lacks_config && given.cluster_id.is_none() {
        // The unknown node may be a sole voter, which needs none.
        given.cluster_id = Flag::ClusterId.placeholder().map(String::from);
    }
    let file = file.unwrap_or_else(|| placeholder_configuration(&given, kafka.dialect));
    let mut configuration =
        Configuration::new(file, Vec::new(), &NodeEnvironment::default(), &disks);
    let config = configuration.parsed.config.as_ref().ok();
    // The real command would detect the Kafka that is installed on its node.
    let lacks_version = kafka.unknown_version().is_none()
        && FormatCommand::new(&given, &kafka, &disks).lacks_release(config);
    if lacks_version {
        kafka = Kafka::new(Ok(Dialect::new(KafkaRelease::LATEST, None)));
    }
    let command = FormatCommand::new(&given, &kafka, &disks);
    let mut bound = DropInFormat::bind(&command, &configuration, None, &disks)
        .map_err(|rejection| describe(rejection, &configuration))?;
    let mut node = checked_node(&bound.prepared, &given);
    node.is_static_voter = config.is_some_and(NodeConfig::is_static_voter);
    if let Some(quorum) = config.map(|config| &config.quorum) {
        let addresses = quorum.voters.values().chain(&quorum.bootstrap_servers);
        node.controllers = addresses
            .map(|it| format!("{}:{}", it.host, it.port))
            .collect();
    }
    node.rerun = rerun.map(|facts| {
        let config = configuration
            .review
            .as_ref()
            .and_then(|it| it.config.clone());
        Arc::new(RerunFacts { config, ..facts })
    });
    bound.prepared = for_planning(&node);

    // `doctor` would compare the configuration with the stored keys, which this plan lacks.
    let mut config_findings = Vec::new();
    if let Some(review) = &mut configuration.review {
        let joins = given.quorum == Quorum::NoInitialControllers;
        review.judge_format(&node.bootstrap(), joins, &Place::Defaults);
        config_findings.clone_from(&review.findings);
    }
    let plan = |run: &mut Run<'_>, disks: &mut EmptyDisks<'_>| {
        let progress = &mut ConsoleProgress(&mut Vec::new());
        bound
            .plan(run, configuration, &kafka, disks, progress)
            .map(drop)
    };
    let mut run = conclude(node, &bound.prepared, &mut disks, plan)?;
    let is_about_config = |code| {
        config_findings
            .iter()
            .map(Diagnostic::code)
            .any(|it| it == code)
    };
    // `doctor` predicts the failure that an error of the configuration already names.
    let has_error = config_findings.iter().any(Diagnostic::is_fatal);
    let is_own = |code: Code| code.is_note() || !has_error || run.refused_for.contains(&code);
    run.notes
        .retain(|note| !is_about_config(note.code()) && is_own(note.code()));
    Ok(FirstRun {
        config_findings,
        lacks_config,
        lacks_version,
        ..run
    })
}

fn describe(rejection: Rejection, configuration: &Configuration) -> Diagnostic {
    match rejection {
        Rejection::NoClusterId => Diagnostic::new(Code::Usage, required_message(Flag::ClusterId)),
        Rejection::Arguments(error) => error,
        Rejection::Node(mut error) => {
            // A byte order mark, for example, may explain the refusal.
            for note in &configuration.notes {
                error.set_text(format!("{}. {note}", error.text().trim_end_matches('.')));
            }
            error
        }
    }
}

/// Returns the Kafka of the command's flag, of its image, or else of the check.
fn kafka_of(
    format: &FirstFormat<'_>,
    arguments: &Arguments,
    kafka: &Kafka,
) -> Result<Kafka, Diagnostic> {
    Ok(match (arguments.get(Flag::KafkaVersion), format.kafka) {
        (Some(version), _) => {
            kafka_version::parse(version).map_err(Diagnostic::stricter_than_kafka)?
        }
        (None, Some(dialect)) if dialect.is_known => Kafka::new(Ok(dialect)),
        (None, Some(_)) => Kafka::new(Err(Diagnostic::new(Code::ReleaseRequired, "").into())),
        (None, None) => kafka.clone(),
    })
}

/// Returns the configuration with its overrides, if the check has it.
fn configuration<'a>(
    format: &FirstFormat<'a>,
    arguments: &Arguments,
    dialect: Dialect,
) -> Result<Option<ServerProperties<'a>>, Diagnostic> {
    let mut file = format.files.config(arguments.get(Flag::Config), dialect)?;
    for pair in arguments.all(Flag::Override) {
        let entry = Entry::of_override(pair)?;
        if let Some(file) = &mut file {
            file.set(entry);
        }
    }
    Ok(file)
}

/// Returns a node that suits the flags, so that only a flag that no node accepts is refused.
fn placeholder_configuration(
    flags: &FormatArguments,
    dialect: Dialect,
) -> ServerProperties<'static> {
    let is_dynamic = dialect.release.has_dynamic_quorum()
        && !flags.features.iter().any(|it| it == "kraft.version=0");
    let (roles, listeners) = match flags.quorum {
        Quorum::Static | Quorum::NoInitialControllers => ("broker", "PLAINTEXT://unknown:9092"),
        Quorum::Standalone(()) | Quorum::InitialControllers(()) => {
            ("controller", "CONTROLLER://unknown:9093")
        }
    };
    let pairs = [
        ("process.roles", roles),
        ("node.id", "1"),
        ("listeners", listeners),
        ("controller.listener.names", "CONTROLLER"),
        ("log.dirs", "/unknown"),
        ("unstable.feature.versions.enable", "true"),
        if is_dynamic || roles == "controller" {
            ("controller.quorum.bootstrap.servers", "unknown:9093")
        } else {
            ("controller.quorum.voters", "2@unknown:9093")
        },
    ];
    let entry = |(key, value): (&str, &str)| {
        Entry::at(
            Place::Defaults,
            key.into(),
            Some(String::from(value).into()),
        )
    };
    ServerProperties::of_keys(
        Place::Defaults,
        pairs.map(entry).into(),
        dialect,
        &NoSources,
    )
}

/// Makes a command that of the cluster's first start, and returns its machine.
fn assume_first_start<'a>(given: &mut FormatArguments, format: &FirstFormat<'a>) -> EmptyDisks<'a> {
    let mut disks = EmptyDisks::default();
    disks.credentials =
        (given.credentials_file.as_deref()).and_then(|path| format.files.credentials(path));
    let unread_file = given
        .credentials_file
        .take_if(|_| disks.credentials.is_none());
    given.has_unknown_credentials = format.has_unknown_credentials || unread_file.is_some();
    // With a deadline, the clock decides whether a node counts as replaced.
    let options = &mut given.options;
    options.replaced_nodes_until_ms.clear();
    (options.replaced_nodes).take_if(|_| options.found_until_ms.is_some());
    disks
}

fn checked_node(prepared: &Prepared, given: &FormatArguments) -> CheckedNode {
    CheckedNode {
        line: 1,
        request: prepared.request.clone(),
        has_unknown_credentials: given.has_unknown_credentials,
        options: prepared.options.clone(),
        is_static_voter: false,
        controllers: BTreeSet::new(),
        name: None,
        rerun: None,
    }
}

/// Returns the inputs of a dry run that derives no SCRAM key. That would take milliseconds for each
/// user of each replica.
fn for_planning(node: &CheckedNode) -> Prepared {
    Prepared {
        request: node.request.clone().without_derived_keys(),
        options: node.options.clone().with_dry_run(true),
        scram_file: None,
    }
}

/// Runs `plan`, and returns what it has reported.
fn conclude(
    node: CheckedNode,
    prepared: &Prepared,
    disks: &mut EmptyDisks<'_>,
    plan: impl FnOnce(&mut Run<'_>, &mut EmptyDisks<'_>) -> Result<(), FormatError>,
) -> Result<FirstRun, Diagnostic> {
    let emit = &mut |_: Event<'_>| ();
    let mut run = Run::start(&prepared.request, &prepared.options, disks, emit);
    let result = plan(&mut run, disks);
    let notes = run.diagnostics().to_vec();
    let refused_for = match result {
        Ok(()) => Vec::new(),
        Err(FormatError::Warnings { codes, .. }) => codes,
        Err(error) => return Err(refusal(&error)),
    };
    Ok(FirstRun {
        node,
        notes,
        config_findings: Vec::new(),
        refused_for,
        lacks_config: false,
        lacks_version: false,
    })
}

fn refusal(error: &FormatError) -> Diagnostic {
    let refusal = Diagnostic::new(error.code(), error);
    if error.is_also_refused_by_krabka() {
        refusal
    } else {
        refusal.stricter_than_kafka()
    }
}
