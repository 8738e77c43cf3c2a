//! The commands that only read: `info`, `doctor`, and those about features.

use krabka_format_core::config::{Refusal, Storage};
use krabka_format_core::features::{self, DependencyError, Feature};
use krabka_format_core::info::{DirectoryInfo, Info};
use krabka_format_core::log_directories::DirectoryState;
use krabka_format_core::shown::Shown;
use krabka_format_core::{Code, ExitCode};

use super::arguments::Flag;
use super::{Call, environment, files, java, marker, release};
use crate::commands::doctor::{self, DoctorInvocation};
use crate::ending::close;
use crate::render;

pub(super) fn doctor(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let kafka = release::find(call)?;
    let dialect = kafka.dialect;
    let (config, review) = files::reviewed(call, dialect)?;
    let mut question = config.question_after(review);
    config.name_kafka(&kafka, &mut question);
    let cluster_id = environment::cluster_id(call, dialect)?.filter(|id| !id.is_default);
    question.cluster_id = cluster_id.map(|id| id.text);
    question.is_deep = call.arguments.has(Flag::Deep);
    question.ignored = call.ignored_codes()?;
    let json = call.arguments.has(Flag::Json);
    Ok(doctor::run(
        &DoctorInvocation { question, json },
        call.form,
        call.console,
    ))
}

/// Returns the directories of the configuration, unless Kafka's tool is known to refuse it.
fn storage(call: &mut Call<'_>) -> Result<Storage, Refusal> {
    let dialect = release::find(call)?.dialect;
    let directories = files::config(call, dialect)?.into_directories()?;
    if let Some(note) = &directories.waived {
        call.console.print(&render::remark(note));
    }
    Ok(directories.storage)
}

/// Prints what Kafka's tool does, which looks only at `meta.properties`.
pub(super) fn info(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let storage = storage(call)?;
    if call.arguments.has(Flag::Json) {
        let info = Info::look(call.form.filesystem(), &storage.paths());
        call.say(info.to_json());
        return Ok(close(info.exit_code, call.console));
    }
    let (mut found, mut problems, mut first) = (Vec::new(), Vec::new(), None::<DirectoryInfo>);
    for path in storage.directories().into_iter().map(java::path) {
        let mut info = marker::look(call, &path);
        let (shown, directory) = (Shown(&path).to_string(), info.directories.pop());
        let fault = info.problems.into_iter().next();
        let code = fault.as_ref().map(|one| one.code);
        let is_directory = code != Some(Code::NotADirectory);
        let state = directory.as_ref().map(|one| one.state);
        found
            .extend((is_directory && state != Some(DirectoryState::Absent)).then(|| shown.clone()));
        let is_linked = code == Some(Code::MetaPropertiesLinked);
        problems.extend(
            match (
                directory.filter(|one| one.state == DirectoryState::Formatted),
                &first,
            ) {
                (Some(this), None) => first.replace(this).and(None),
                (Some(this), Some(first)) => [
                    ("cluster", this.cluster_id != first.cluster_id),
                    ("node", this.node_id != first.node_id),
                ]
                .into_iter()
                .find_map(|(what, differs)| {
                    differs.then(|| format!("Mismatched {what} IDs between storage directories."))
                }),
                (None, _)
                    if matches!(
                        state,
                        Some(DirectoryState::Foreign | DirectoryState::Interrupted)
                    ) && !is_linked =>
                {
                    Some(format!("{shown} is not formatted."))
                }
                (None, _) => fault.map(|one| one.message),
            },
        );
    }
    let mode = match first.as_ref().and_then(|directory| directory.version) {
        Some(0) if !storage.is_legacy => {
            Some("a cluster in KRaft mode, but the directories are formatted for legacy mode")
        }
        Some(1) if storage.is_legacy => {
            Some("a legacy cluster, but the directories are formatted for a cluster in KRaft mode")
        }
        _ => None,
    };
    problems
        .extend(mode.map(|mode| format!("The kafka configuration file appears to be for {mode}.")));
    section(
        call,
        ["Found log directory:", "Found log directories:"],
        &found,
    );
    if let Some(properties) = first.as_ref().and_then(render::meta_properties) {
        call.say(format!("Found metadata: {properties}"));
        call.say("");
    }
    section(call, ["Found problem:", "Found problems:"], &problems);
    let code = if problems.is_empty() {
        ExitCode::Success
    } else {
        ExitCode::NotFormatted
    };
    Ok(close(code, call.console))
}

fn section(call: &mut Call<'_>, [one, several]: [&str; 2], items: &[String]) {
    if !items.is_empty() {
        call.say(if items.len() == 1 { one } else { several });
        for item in items {
            call.say(format!("  {item}"));
        }
        call.say("");
    }
}

pub(super) fn version_mapping(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let found = release::find(call)?;
    let kafka = found.dialect.release;
    let name = match call.arguments.get(Flag::Release) {
        Some(given) => given.to_owned(),
        None => found
            .why_not_known
            .map_or(Ok(kafka), Err)?
            .latest(false)
            .name()
            .to_owned(),
    };
    let version = kafka
        .version(&name, true)
        .map_err(|error| Refusal::new(Code::UnknownRelease, error))?;
    call.say(format!(
        "metadata.version={} ({})",
        version.feature_level(),
        Shown(&name)
    ));
    for (feature, level) in features::version_mapping(version) {
        if let Some(highest) = kafka.highest_level(feature) {
            call.say(format!("{feature}={}", level.min(highest)));
        }
    }
    Ok(close(ExitCode::Success, call.console))
}

pub(super) fn feature_dependencies(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let kafka = release::find(call)?.dialect.release;
    for text in call.arguments.all(Flag::Feature) {
        let found =
            features::feature_dependency(text).and_then(|found @ (feature, level, _)| match kafka
                .highest_level(feature)
            {
                Some(highest) if level <= highest => Ok(found),
                None => Err(DependencyError::Feature(feature.name().into())),
                _ if feature == Feature::MetadataVersion => {
                    Err(DependencyError::MetadataVersion(level))
                }
                _ => Err(DependencyError::Level { feature, level }),
            });
        let found = found.map_err(|error| Refusal::new(error.code(), error))?;
        call.console.print_all(&render::dependency(found));
    }
    Ok(close(ExitCode::Success, call.console))
}
