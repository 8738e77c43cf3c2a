//! `kafka-storage format`: the run, and its report in Kafka's words.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use krabka_format_check::properties::{
    Chosen, Dialect, FormatCommand, FormatFlags, NodeConfig, ParsedConfig, QuorumFlag, Refusal,
};
use krabka_format_disks::doctor;
use krabka_format_formatter::format::{self, FormatError, Remark, Report, Request, RunOptions};
use krabka_format_formatter::json::{encoded, with_exit_code};
use krabka_format_formatter::log_directories::DirectoryState;
use krabka_format_formatter::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};

use super::arguments::{Arguments, Flag};
use super::options::ignored;
use super::{java, missing};
use crate::commands::configuration::{Call, environment, keys, release};
use crate::commands::format::{FormatInvocation, Prepared, found_until, parse_warning, prepare};
use crate::ending::close;
use crate::render;

/// A run whose settings have passed all checks.
struct Accepted {
    prepared: Prepared,
    /// True if the user gave a release or a feature level.
    has_levels: bool,
    /// The note on the refusal that does not hold for this run, if there is one.
    waived: Option<Remark>,
}

fn flags<'a>(arguments: &'a Arguments, cluster_id: &'a str) -> FormatFlags<'a> {
    let mut flags = FormatFlags::default();
    flags.cluster_id = cluster_id;
    flags.release = arguments.get(Flag::Release);
    flags.features = arguments.all(Flag::Feature).collect();
    flags.ignore_formatted = arguments.has(Flag::IgnoreFormatted);
    flags.adds_scram = arguments.has(Flag::AddScram);
    flags.quorum = match arguments.get(Flag::InitialControllers) {
        Some(voters) => QuorumFlag::InitialControllers(voters),
        None if arguments.has(Flag::Standalone) => QuorumFlag::Standalone,
        None if arguments.has(Flag::NoInitialControllers) => QuorumFlag::NoInitialControllers,
        None => QuorumFlag::Absent,
    };
    flags
}

/// Checks the configuration and the flags as the release's tool does.
fn accept(
    arguments: &Arguments,
    call: &Call<'_>,
    command: &FormatCommand<'_>,
    config: &NodeConfig,
) -> Result<Accepted, Refusal> {
    let Chosen {
        settings,
        has_levels,
        ..
    } = command.choose(config)?;
    let scram = arguments.all(Flag::AddScram);
    let scram_file = arguments.get(Flag::AddScramFile);
    let mut invocation = FormatInvocation::of(settings, scram, scram_file, call.inputs)
        .map_err(|usage| Refusal::new(Code::Usage, usage.text).only_ours())?;
    if arguments.has(Flag::FoundUntil) {
        found_until::check(&invocation.settings.quorum).map_err(|why| usage(why.into()))?;
    }
    limit(arguments, &mut invocation.options)?;
    let prepared =
        prepare(&invocation, Vec::new(), call.form).map_err(|error| command.refusal(&error))?;
    command.check_levels(config, prepared.request.features())?;
    Ok(Accepted {
        prepared,
        has_levels,
        waived: None,
    })
}

fn usage(why: String) -> Refusal {
    Refusal::new(Code::Usage, why).only_ours()
}

/// Sets the limits on empty directories.
fn limit(arguments: &Arguments, options: &mut RunOptions) -> Result<(), Refusal> {
    if let Some(time) = arguments.get(Flag::FoundUntil) {
        let parsed = found_until::parse(time);
        let parsed = parsed.map_err(|why| usage(format!("argument --found-until: {why}")));
        options.found_until_ms = Some(parsed?);
    }
    if let Some(ids) = arguments.get(Flag::ReplacedNodes) {
        let refuse = |why| usage(format!("argument --replaced-nodes: {why}"));
        if options.found_until_ms.is_none() && !arguments.has(Flag::Strict) {
            return Err(refuse("it needs --found-until or --strict"));
        }
        options.replaced_nodes = Some(found_until::parse_replaced(ids).map_err(refuse)?.0);
    }
    Ok(())
}

/// Accepts a restart, if the refusal does not hold for it.
fn waive(
    command: &FormatCommand<'_>,
    refusal: &Refusal,
    reading: &ParsedConfig,
) -> Option<Accepted> {
    let settings = command.despite(refusal, reading.storage.as_ref()?)?;
    let prepared = Prepared {
        request: settings.check().ok()?,
        options: RunOptions::default(),
        scram_file: None,
    };
    let waived = Some(refusal.waived("the metadata log directory is formatted already"));
    Some(Accepted {
        prepared,
        has_levels: false,
        waived,
    })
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
    let kafka = release::find(call)?;
    let reading = keys::config(call, kafka.dialect)?;
    keys::note_refused_values(call, &reading);
    let cluster_id = environment::required_cluster_id(call, kafka.dialect)?;
    let command = FormatCommand::new(flags(arguments, &cluster_id), &kafka, call);
    let config = reading.config.as_ref().map_err(Refusal::clone);
    let known = reading.config.as_ref().ok();
    let missing = known.map(|config| missing::list(arguments, &command, Some(config)));
    let accepted = config
        .and_then(|config| accept(arguments, call, &command, config))
        .or_else(|refusal| waive(&command, &refusal, &reading).ok_or(refusal));
    let Accepted {
        prepared,
        has_levels,
        waived,
    } = accepted.inspect_err(|_| missing::print(&missing.unwrap_or_default(), call))?;
    let Prepared {
        request,
        mut options,
        ..
    } = prepared;
    // A restart whose refusal is waived may still format a data directory.
    if waived.is_some() && arguments.has(Flag::ReplacedNodes) {
        limit(arguments, &mut options)?;
    }
    options.dry_run = arguments.has(Flag::DryRun);
    options.strict = arguments.has(Flag::Strict);
    options.ignored = ignored(arguments, parse_warning)?;
    let (mut report, error) = match format::run(&request, &options, call.form, &mut |_| ()) {
        Ok(report) => (report, None),
        Err(failed) => (failed.report, Some(failed.error)),
    };
    // After an upgrade, Kafka's own release differs from that of the directories at every start.
    report
        .notes
        .retain(|note| has_levels || note.code != Code::FeatureLevelDiffers);
    report.notes.splice(..0, waived);
    if let Ok(config) = &reading.config
        && error.is_none()
        && !report.dry_run
        && report
            .notes
            .iter()
            .any(|note| note.code == Code::ForeignKept)
    {
        let findings = further_findings(call, config, &report);
        report.notes.extend(findings);
    }
    for note in &report.notes {
        call.console.print(&render::remark(note));
    }
    if arguments.has(Flag::Json) {
        let exit_code = call.syntax.exit_code(report.exit_code());
        call.say(with_exit_code(encoded(&report), exit_code));
    } else if report.dry_run {
        call.console.print_all(&render::findings(&report));
    } else if error.is_none() {
        for line in lines(&request, &report, kafka.dialect) {
            call.console.print(&render::prose(line));
        }
    }
    Ok(match error {
        None => close(ExitCode::Success, call.console),
        Some(error) => {
            let text = in_kafkas_words(&error, &report);
            call.console.print_all(&render::ending(error.code(), &text));
            report.exit_code()
        }
    })
}

/// Returns what `doctor` finds on a node that was formatted around foreign entries, unless a
/// warning has said it.
fn further_findings(call: &mut Call<'_>, config: &NodeConfig, report: &Report) -> Vec<Remark> {
    let answer = crate::commands::doctor::ask(&config.question(), call.form, call.console);
    let alarms = answer
        .findings
        .iter()
        .filter(|one| one.consequence != doctor::Effect::Note);
    let is_warned = |code| {
        report
            .notes
            .iter()
            .any(|note| note.warning && note.code == code)
    };
    alarms
        .filter(|finding| !is_warned(finding.code))
        .map(|one| one.remark("Run kafka-storage doctor for the fix."))
        .collect()
}

fn with_state(report: &Report, state: DirectoryState) -> Vec<&str> {
    let directories = report.directories.iter().filter(|one| one.before == state);
    java::hashed(directories.map(|one| &*one.path).collect())
}

/// Returns the error of a run. Of several formatted directories, Kafka names the first in a hash map.
fn in_kafkas_words(error: &FormatError, report: &Report) -> String {
    let first = java::first_of_copy(with_state(report, DirectoryState::Formatted));
    match (error, first) {
        (FormatError::AlreadyFormatted { .. }, Some(path)) => {
            FormatError::AlreadyFormatted { path: path.into() }.to_string()
        }
        _ => error.to_string(),
    }
}

fn lines(request: &Request, report: &Report, dialect: Dialect) -> Vec<String> {
    let ignored = |path| {
        format!(
            "I/O error trying to read log directory {}. Ignoring...",
            Shown(path)
        )
    };
    let mut lines: Vec<String> = with_state(report, DirectoryState::Unreadable)
        .into_iter()
        .map(ignored)
        .collect();
    let planned = report.directories.iter().filter(|one| one.is_planned());
    let planned: BTreeMap<&str, _> = planned.map(|one| (&*one.path, one.role)).collect();
    if planned.is_empty() {
        lines.push("All of the log directories are already formatted.".into());
        return lines;
    }
    if dialect.is_since("4.2") {
        lines.push(bootstrap_metadata(request));
    }
    for path in java::hashed(planned.keys().copied().collect()) {
        let kind = match planned.get(path) {
            Some(kind) if dialect.is_since("3.9") => format!("{} ", kind.description()),
            _ => String::new(),
        };
        let version = report.metadata_version;
        lines.push(format!(
            "Formatting {kind}{} with metadata.version {version}.",
            Shown(path)
        ));
    }
    lines
}

/// Returns the first records as Kafka prints them, but without salts and keys.
fn bootstrap_metadata(request: &Request) -> String {
    let levels = request.features().kafka_order();
    let levels = levels
        .map(|(name, level)| format!("FeatureLevelRecord(name='{name}', featureLevel={level})"));
    let credentials = request.seed().credentials.iter().map(|one| {
        let (name, mechanism, iterations) = one.described();
        format!(
            "UserScramCredentialRecord(name='{}', mechanism={mechanism}, salt=[hidden], \
             storedKey=[hidden], serverKey=[hidden], iterations={iterations})",
            Shown(name)
        )
    });
    let mut line = String::from("Bootstrap metadata: BootstrapMetadata(records=[");
    for (number, record) in levels.chain(credentials).enumerate() {
        let comma = if number == 0 { "" } else { ", " };
        write!(line, "{comma}ApiMessageAndVersion({record} at version 0)").ok();
    }
    let level = request.features().metadata_version().feature_level();
    write!(
        line,
        "], metadataVersionLevel={level}, source=format command)"
    )
    .ok();
    line
}
