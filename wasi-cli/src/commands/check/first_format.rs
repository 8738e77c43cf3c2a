//! Runs a format command for `check`: the steps of the real command before its first write, on empty
//! disks in memory.

use krabka_format_check::format_command::{CheckedNode, FirstFormat, FirstRun};
use krabka_format_check::source_mask::HiddenWords;
use krabka_format_command::format::{self, ParsedFormat, Prepared};
use krabka_format_command::names;
use krabka_format_command::system::Inputs;
use krabka_format_command::usage::tips::Program;
use krabka_format_config::properties::{
    Dialect, Entry, FormatCommand, FormatFlags, Kafka, NoSources, NodeEnvironment, QuorumFlag,
    ServerProperties,
};
use krabka_format_formatter::Code;
use krabka_format_formatter::format::Event;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};
use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::internal::flags::Flag;
use krabka_format_formatter::internal::format::{FormatError, Run, ScramUse, plan_and_review};

use super::empty_disks::EmptyDisks;
use super::usage_errors;
use crate::commands::configuration::kafka_version;
use crate::commands::drop_in_format::{self, Configuration, DropInFormat};
use crate::commands::drop_in_options;
use crate::kafka_arguments::parser::{self, Parsed};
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
    let (mut disks, has_unknown_credentials) = assume_first_start(&mut parsed, format);
    let prepared = format::prepare(&parsed, &disks).map_err(|error| refusal(&error))?;
    let node = checked_node(prepared, has_unknown_credentials);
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
    let cluster_id = arguments.get(Flag::ClusterId);
    let flags = drop_in_options::flags(arguments, cluster_id);
    let file = configuration(format, arguments, kafka.dialect)?;
    let lacks_config = file.is_none();
    let file = file.unwrap_or_else(|| placeholder_configuration(&flags, kafka.dialect));
    let no_disks = &EmptyDisks::default();
    let mut configuration =
        Configuration::new(file, Vec::new(), &NodeEnvironment::default(), no_disks);
    let notes = configuration.notes();
    let config = configuration.parsed.config.clone().map_err(|mut refusal| {
        // A byte order mark, for example, may explain the refusal.
        for note in &notes {
            refusal.set_text(format!(
                "{}. {}",
                refusal.text().trim_end_matches('.'),
                note
            ));
        }
        refusal
    })?;
    // The real command would detect the Kafka that is installed on its node.
    let lacks_version = kafka.unknown_version().is_none()
        && FormatCommand::new(flags.clone(), &kafka, no_disks).lacks_release(Some(&config));
    if lacks_version {
        kafka = Kafka::new(Ok(Dialect::new(KafkaRelease::LATEST, None)));
    }
    let command = FormatCommand::new(flags, &kafka, no_disks);
    if cluster_id.is_none()
        && !lacks_config
        && !drop_in_options::may_omit_cluster_id(arguments, &command, Some(&config))
    {
        return Err(Diagnostic::new(
            Code::Usage,
            required_message(Flag::ClusterId),
        ));
    }
    let settings = command.choose(&config)?.settings;
    let mut parsed = drop_in_options::invocation(settings, arguments, inputs)?;
    let (mut disks, has_unknown_credentials) = assume_first_start(&mut parsed, format);
    let prepared = drop_in_format::validate(&parsed, &command, &config, &disks)?;
    let mut node = checked_node(prepared, has_unknown_credentials);
    node.is_static_voter = config.is_static_voter();

    // `doctor` would compare the configuration with the stored keys, which this plan lacks.
    let mut config_findings = Vec::new();
    if let Some(review) = &mut configuration.review {
        let joins = arguments.has(Flag::NoInitialControllers);
        review.judge_format(&node.bootstrap(), joins, &Place::Defaults);
        config_findings.clone_from(&review.findings);
    }
    let mut prepared = for_planning(&node);
    prepared.options.notes.extend(notes);
    let planned = DropInFormat {
        prepared: &prepared,
        configuration,
        kafka: &kafka,
        installation_note: &|_, _| None,
    };
    let plan = |run: &mut Run<'_>, disks: &mut EmptyDisks<'_>| {
        planned.plan(run, disks, &mut Vec::new()).map(drop)
    };
    let mut run = conclude(node, &prepared, &mut disks, plan)?;
    let is_about_config = |code| {
        config_findings
            .iter()
            .map(Diagnostic::code)
            .any(|it| it == code)
    };
    // `doctor` predicts the failure that an error of the configuration already names.
    let has_error = config_findings.iter().any(|it| it.is_fatal());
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
    flags: &FormatFlags<'_>,
    dialect: Dialect,
) -> ServerProperties<'static> {
    let is_dynamic =
        dialect.release.has_dynamic_quorum() && !flags.features.contains(&"kraft.version=0");
    let (roles, listeners) = match flags.quorum {
        QuorumFlag::Absent | QuorumFlag::NoInitialControllers => {
            ("broker", "PLAINTEXT://unknown:9092")
        }
        QuorumFlag::Standalone | QuorumFlag::InitialControllers(_) => {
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

/// Makes a command that of the cluster's first start. Returns its machine, and whether it has
/// credentials that the check cannot read.
fn assume_first_start<'a>(
    parsed: &mut ParsedFormat,
    format: &FirstFormat<'a>,
) -> (EmptyDisks<'a>, bool) {
    let mut disks = EmptyDisks::default();
    disks.credentials =
        (parsed.scram_file.as_deref()).and_then(|path| format.files.credentials(path));
    let unread_file = parsed.scram_file.take_if(|_| disks.credentials.is_none());
    let has_unknown_credentials = format.has_unknown_credentials || unread_file.is_some();
    if has_unknown_credentials {
        parsed.settings.scram = ScramUse::Typed;
    }
    // With a deadline, the clock decides whether a node counts as replaced.
    let options = &mut parsed.options;
    options.replaced_nodes_until_ms.clear();
    (options.replaced_nodes).take_if(|_| options.found_until_ms.is_some());
    (disks, has_unknown_credentials)
}

fn checked_node(prepared: Prepared, has_unknown_credentials: bool) -> CheckedNode {
    CheckedNode {
        line: 1,
        request: prepared.request,
        has_unknown_credentials,
        options: prepared.options,
        is_static_voter: false,
        name: None,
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
