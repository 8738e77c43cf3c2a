//! `kafka-storage format`: the run, and its report in Kafka's words.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use krabka_format_core::features::{Feature, FeatureError};
use krabka_format_core::format::{self, FormatError, Remark, Report, Request, RunOptions};
use krabka_format_core::log_directories::DirectoryState;
use krabka_format_core::shown::{Refused, Shown};
use krabka_format_core::{Code, ExitCode, doctor};

use super::arguments::Flag;
use super::config::{Config, Reading, VOTERS};
use super::dialect::Dialect;
use super::release::Kafka;
use super::settings::{self, Chosen};
use super::{Call, Refusal, java, questions, release, restart};
use crate::commands::format::{FormatInvocation, Prepared, found_until, prepare};
use crate::ending::close;
use crate::render;

const FLAGS: &str =
    "one of the flags --standalone, --initial-controllers, or --no-initial-controllers is used";

const WITHOUT_FEATURE: &str = "Try removing the --feature flag for kraft.version.";

/// A run whose settings have passed all checks.
struct Accepted {
    prepared: Prepared,
    /// True if the user gave a release or a feature level.
    has_levels: bool,
    /// The note on the refusal that does not hold for this run, if there is one.
    waived: Option<Remark>,
}

/// Checks the configuration and the flags as the release's tool does.
fn accept(call: &Call<'_>, config: &Config, kafka: &Kafka) -> Result<Accepted, Refusal> {
    let Chosen {
        settings,
        has_levels,
    } = settings::choose(call, config, kafka)?;
    restart::compare_unread_ids(call, &config.storage(), kafka.dialect, &settings)?;
    let scram = call.arguments.all(Flag::AddScram);
    let scram_file = call.arguments.get(Flag::AddScramFile);
    let mut invocation = FormatInvocation::of(settings, scram, scram_file, call.inputs)
        .map_err(|usage| Refusal::new(Code::Usage, usage.text).only_ours())?;
    if let Some(time) = call.arguments.get(Flag::FoundUntil) {
        let usage = |why: String| Refusal::new(Code::Usage, why).only_ours();
        found_until::check(&invocation.settings.quorum).map_err(|why| usage(why.into()))?;
        let parsed =
            found_until::parse(time).map_err(|why| usage(format!("argument --found-until: {why}")));
        invocation.options.found_until_ms = Some(parsed?);
    }
    let prepared = prepare(&invocation, Vec::new(), call.form)
        .map_err(|error| refusal(&error, kafka.dialect))?;
    settings::check_levels(config, kafka.dialect, prepared.request.features())?;
    Ok(Accepted {
        prepared,
        has_levels,
        waived: None,
    })
}

/// Accepts a restart, if the refusal does not hold for it.
fn waive(
    call: &Call<'_>,
    refusal: &Refusal,
    reading: &Reading,
    dialect: Dialect,
) -> Option<Accepted> {
    let settings = restart::despite(call, refusal, reading.storage.as_ref()?, dialect)?;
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

pub(super) fn run(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let kafka = release::find(call)?;
    let reading = Reading::of(call, kafka.dialect)?;
    let config = reading.config.as_ref().map_err(Refusal::clone);
    let Accepted {
        prepared,
        has_levels,
        waived,
    } = config
        .and_then(|config| accept(call, config, &kafka))
        .or_else(|refusal| waive(call, &refusal, &reading, kafka.dialect).ok_or(refusal))?;
    let Prepared {
        request,
        mut options,
        ..
    } = prepared;
    options.dry_run = call.arguments.has(Flag::DryRun);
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
        report.notes.extend(warnings(call, config));
    }
    for note in &report.notes {
        call.console.print(&render::remark(note));
    }
    if call.arguments.has(Flag::Json) {
        call.console.print(&render::json(&report));
    } else if report.dry_run {
        call.console.print_all(&render::findings(&report));
    } else if error.is_none() {
        for line in lines(&request, &report, kafka.dialect) {
            call.say(line);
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

/// Returns the refusal of settings, in the words of the release.
fn refusal(error: &FormatError, dialect: Dialect) -> Refusal {
    let FormatError::Feature(cause) = error else {
        let refusal = Refusal::new(error.code(), error);
        return match error.code() {
            Code::ScramUnsupported | Code::NoVoters | Code::RepeatedVoter => refusal,
            // The grammars of voters and credentials are stricter than Kafka's.
            _ => refusal.only_ours(),
        };
    };
    let is_by_flag = !dialect.has_quorum_in_config();
    let text = match cause {
        FeatureError::DynamicQuorumAtKRaftVersion0 if is_by_flag => format!(
            "Cannot set kraft.version to 0 if KIP-853 configuration is present. {WITHOUT_FEATURE}"
        ),
        FeatureError::DynamicQuorumAtKRaftVersion0 => format!(
            "Cannot set kraft.version to 0 if {VOTERS} is empty and {FLAGS}. For dynamic controllers \
             support, try removing the --feature flag for kraft.version."
        ),
        FeatureError::StaticQuorumAtKRaftVersion { level } if is_by_flag => format!(
            "Cannot set kraft.version to {level} unless KIP-853 configuration is present. \
             {WITHOUT_FEATURE}"
        ),
        FeatureError::StaticQuorumAtKRaftVersion { level } => format!(
            "Cannot set kraft.version to {level} unless {VOTERS} is empty and {FLAGS}. For dynamic \
             controllers support, try using one of --standalone, --initial-controllers, or \
             --no-initial-controllers and removing {VOTERS}."
        ),
        FeatureError::UnsupportedFeature { name } => {
            let is_listed = |feature: &&Feature| {
                **feature != Feature::MetadataVersion
                    && dialect.release.highest_level(**feature).is_some()
            };
            let listed = Feature::BY_NAME.iter().filter(is_listed);
            let names: Vec<&str> = listed.map(|feature| feature.name()).collect();
            format!(
                "Unsupported feature: {}. Supported features are: {}",
                Refused(name),
                names.join(", ")
            )
        }
        _ => error.to_string(),
    };
    Refusal::new(error.code(), text)
}

/// Returns the error of a run. Of several formatted directories, Kafka names the first in a hash map.
fn in_kafkas_words(error: &FormatError, report: &Report) -> String {
    let first = java::first_of_copy(with_state(report, DirectoryState::Formatted));
    match (error, first) {
        (FormatError::AlreadyFormatted { path }, Some(first)) => error.to_string().replacen(
            &format!(" {} is", Shown(path)),
            &format!(" {} is", Shown(first)),
            1,
        ),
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
        let kind = planned.get(path).filter(|_| dialect.is_since("3.9"));
        let kind = kind.map_or(String::new(), |kind| format!("{} ", kind.description()));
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
