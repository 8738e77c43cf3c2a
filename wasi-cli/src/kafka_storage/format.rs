//! `kafka-storage format`: the request that a configuration and the flags stand for, and the report
//! in Kafka's words.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use krabka_format_core::features::{
    Feature, FeatureError, KafkaRelease, MetadataVersion, parse_feature_argument,
};
use krabka_format_core::format::{
    self, FormatError, QuorumSettings, Remark, Report, Request, Settings,
};
use krabka_format_core::ids::GivenClusterId;
use krabka_format_core::info::Info;
use krabka_format_core::layout::Layout;
use krabka_format_core::log_directories::DirectoryState;
use krabka_format_core::shown::Shown;
use krabka_format_core::voters::{ControllerListener, ListenerName};
use krabka_format_core::{Code, ExitCode, doctor};

use super::arguments::{Arguments, Flag};
use super::config::{BOOTSTRAP_SERVERS, Config, VOTERS};
use super::{Call, Refusal, java, questions, release};
use crate::commands::format::{FormatInvocation, Prepared, found_until, prepare};
use crate::ending::close;
use crate::render;

const FLAGS: &str =
    "one of the flags --standalone, --initial-controllers, or --no-initial-controllers is used";

pub(super) fn run(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let config = Config::of(call)?;
    if let Some(given) = call.arguments.get(Flag::Release) {
        let kafka = release::find(call)?.unwrap_or(KafkaRelease::LATEST);
        let version = kafka.version(given, config.is_unstable);
        version.map_err(|error| Refusal::new(Code::UnknownRelease, error))?;
    }
    let mut settings = settings(&config, &call.arguments)?;
    let has_levels = choose_release(call, &config, &mut settings)?;
    let scram = call.arguments.all(Flag::AddScram);
    let scram_file = call.arguments.get(Flag::AddScramFile);
    let mut invocation = FormatInvocation::of(settings, scram, scram_file, call.inputs)
        .map_err(|usage| Refusal::new(Code::Usage, usage.text))?;
    if let Some(time) = call.arguments.get(Flag::FoundUntil) {
        let usage = |why| Refusal::new(Code::Usage, format!("argument --found-until: {why}"));
        found_until::check(&invocation.settings.quorum)
            .map_err(|why| Refusal::new(Code::Usage, why))?;
        invocation.options.found_until_ms = Some(found_until::parse(time).map_err(usage)?);
    }
    invocation.options.dry_run = call.arguments.has(Flag::DryRun);
    let Prepared {
        request, options, ..
    } = prepare(&invocation, Vec::new(), call.form)
        .map_err(|error| Refusal::new(error.code(), in_kafkas_words(&error, None)))?;
    let (mut report, error) = match format::run(&request, &options, call.form, &mut |_| ()) {
        Ok(report) => (report, None),
        Err(failed) => (failed.report, Some(failed.error)),
    };
    // After an upgrade, Kafka's own release differs from that of the directories at every start.
    report
        .notes
        .retain(|note| has_levels || note.code != Code::FeatureLevelDiffers);
    if error.is_none()
        && !report.dry_run
        && report
            .notes
            .iter()
            .any(|note| note.code == Code::ForeignKept)
    {
        report.notes.extend(warnings(call, &config));
    }
    for note in &report.notes {
        call.console.print(&render::remark(note));
    }
    if call.arguments.has(Flag::Json) {
        call.console.print(&render::json(&report));
    } else if report.dry_run {
        call.console.print_all(&render::findings(&report));
    } else if error.is_none() {
        for line in lines(&request, &report) {
            call.say(line);
        }
    }
    Ok(match error {
        None => close(ExitCode::Success, call.console),
        Some(error) => {
            let text = in_kafkas_words(&error, Some(&report));
            call.console.print_all(&render::ending(error.code(), &text));
            report.exit_code()
        }
    })
}

/// Returns the settings that a configuration has by itself.
pub(super) fn of_config(config: &Config) -> Settings {
    let mut settings = Settings::new(config.paths(), config.node_id);
    (settings.layout, settings.like_kafka_storage) = (Layout::Kafka, true);
    settings.features.unstable = config.is_unstable;
    if config.voters.is_empty() {
        settings.quorum = QuorumSettings::NoInitialControllers;
    }
    settings
}

fn settings(config: &Config, arguments: &Arguments) -> Result<Settings, Refusal> {
    let usage = |text: &dyn std::fmt::Display| Refusal::new(Code::Usage, text);
    let mut settings = of_config(config);
    settings.cluster_id = arguments.get(Flag::ClusterId).map(GivenClusterId::as_typed);
    settings.ignore_formatted = arguments.has(Flag::IgnoreFormatted);
    settings.features.release = arguments.get(Flag::Release).map(Into::into);
    let features = arguments.all(Flag::Feature).map(parse_feature_argument);
    let features: Result<BTreeMap<String, i16>, _> = features.collect();
    settings.features.features = features
        .map_err(|error| usage(&error))?
        .into_iter()
        .collect();
    let (voters, is_standalone) = (
        arguments.get(Flag::InitialControllers),
        arguments.has(Flag::Standalone),
    );
    if voters.is_none() && !is_standalone {
        if config.roles.is_controller
            && config.voters.is_empty()
            && !arguments.has(Flag::NoInitialControllers)
        {
            return Err(usage(&format_args!(
                "Because {VOTERS} is not set on this controller, you must specify one of the \
                 following: --standalone, --initial-controllers, or --no-initial-controllers."
            )));
        }
        return Ok(settings);
    }
    if !config.voters.is_empty() {
        return Err(usage(&format_args!(
            "You cannot specify {VOTERS} and format the node with --initial-controllers or \
             --standalone. If you want to use dynamic quorum, please remove {VOTERS} and specify \
             {BOOTSTRAP_SERVERS} instead."
        )));
    }
    let name = config
        .listeners
        .controller_names
        .first()
        .map(|name| ListenerName::parse(name));
    settings.controller_listener_name = name.transpose().map_err(|error| usage(&error))?;
    let own = config
        .listeners
        .of_controller()
        .into_iter()
        .find(|_| config.roles.is_controller);
    settings.quorum = match (voters, own) {
        (Some(voters), _) => QuorumSettings::InitialControllers(voters.into()),
        (None, None) => return Err(usage(&"You can only use --standalone on a controller.")),
        (None, Some(own)) => {
            let address = match &*own.host {
                "" => format!("localhost:{}", own.port),
                host if host.contains(':') => format!("[{host}]:{}", own.port),
                host => format!("{host}:{}", own.port),
            };
            QuorumSettings::Standalone(
                ControllerListener::parse(&address).map_err(|error| usage(&error))?,
            )
        }
    };
    Ok(settings)
}

/// Sets the Kafka whose levels count, and its release unless the user gave one. Returns whether the
/// user gave one, or a feature level.
fn choose_release(
    call: &Call<'_>,
    config: &Config,
    settings: &mut Settings,
) -> Result<bool, Refusal> {
    let (kafka, features) = (release::find(call)?, &mut settings.features);
    features.kafka = Some(kafka.clone().unwrap_or(KafkaRelease::LATEST));
    let is_version = |(name, _): &(String, i16)| name == Feature::MetadataVersion.name();
    if features.release.is_some() || features.features.iter().any(is_version) {
        return Ok(true);
    }
    let version = match kafka {
        Ok(kafka) => kafka.latest(config.is_unstable),
        // Only the metadata log directory has the release in it.
        Err(why) => {
            let info = Info::look(
                call.form.filesystem(),
                std::slice::from_ref(&config.metadata_log_dir),
            );
            let levels = info.metadata.ok_or(why)?.features.unwrap_or_default();
            let level = levels.get(Feature::MetadataVersion.name());
            let stored = level.and_then(|level| MetadataVersion::from_feature_level(*level));
            let latest = KafkaRelease::LATEST.latest(config.is_unstable);
            stored.map_or(latest, |stored| stored.min(latest))
        }
    };
    features.release = Some(version.name().into());
    Ok(!features.features.is_empty())
}

/// Returns what `doctor` finds on a node that was formatted around foreign entries.
fn warnings(call: &mut Call<'_>, config: &Config) -> Vec<Remark> {
    let answer =
        crate::commands::doctor::ask(&questions::question(config), call.form, call.console);
    let alarms = answer
        .findings
        .iter()
        .filter(|one| one.consequence != doctor::Effect::Note);
    alarms
        .map(|one| one.remark("kafka-storage doctor has the remedy."))
        .collect()
}

fn with_state(report: &Report, state: DirectoryState) -> Vec<&str> {
    let directories = report.directories.iter().filter(|one| one.before == state);
    java::hashed(directories.map(|one| &*one.path).collect())
}

fn in_kafkas_words(error: &FormatError, report: Option<&Report>) -> String {
    let first = report
        .and_then(|report| java::first_of_copy(with_state(report, DirectoryState::Formatted)));
    match (error, first) {
        (FormatError::Feature(FeatureError::DynamicQuorumAtKRaftVersion0), _) => format!(
            "Cannot set kraft.version to 0 if {VOTERS} is empty and {FLAGS}. For dynamic controllers \
             support, try removing the --feature flag for kraft.version."
        ),
        (FormatError::Feature(FeatureError::StaticQuorumAtKRaftVersion { level }), _) => format!(
            "Cannot set kraft.version to {level} unless {VOTERS} is empty and {FLAGS}. For dynamic \
             controllers support, try using one of --standalone, --initial-controllers, or \
             --no-initial-controllers and removing {VOTERS}."
        ),
        (FormatError::AlreadyFormatted { path }, Some(first)) => error.to_string().replacen(
            &format!(" {} is", Shown(path)),
            &format!(" {} is", Shown(first)),
            1,
        ),
        _ => error.to_string(),
    }
}

fn lines(request: &Request, report: &Report) -> Vec<String> {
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
    lines.push(bootstrap_metadata(request));
    for path in java::hashed(planned.keys().copied().collect()) {
        let (kind, version) = (
            planned.get(path).map_or("", |kind| kind.description()),
            report.metadata_version,
        );
        lines.push(format!(
            "Formatting {kind} {} with metadata.version {version}.",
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
