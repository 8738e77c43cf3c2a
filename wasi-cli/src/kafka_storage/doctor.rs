//! `doctor`, `repair` and `restore`, for the node of a configuration.

use krabka_format_core::ExitCode;
use krabka_format_core::config::{Refusal, Sources as _};

use super::arguments::Flag;
use super::{Call, environment, files, release};
use crate::commands::doctor::{self, DoctorInvocation};
use crate::commands::kit::{self, KitInvocation};
use crate::commands::repair::{self, RepairInvocation};
use crate::render::SourceFiles;

/// What to do with the node, in place of the answer of `doctor`.
#[derive(Clone)]
pub(crate) enum Task {
    Repair(RepairInvocation),
    Restore(KitInvocation),
}

pub(super) fn run(call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let kafka = release::find(call)?;
    let dialect = kafka.dialect;
    let (config, review) = files::reviewed(call, dialect)?;
    let mut question = config.question_with(review);
    config.name_kafka(&kafka, &mut question);
    let cluster_id = environment::cluster_id(call, dialect)?.filter(|id| !id.is_default);
    question.cluster_id = cluster_id.map(|id| id.text);
    question.is_deep = call.arguments.has(Flag::Deep);
    question.ignored = call.ignored_codes()?;
    question.program = Some(call.program.clone());
    if let Some(task) = call.task {
        return Ok(match task {
            Task::Repair(it) => repair::run(&it.of_node(question), call.form, call.console),
            Task::Restore(it) => kit::run(&it.of_node(question), call.form, call.console),
        });
    }
    let json = call.arguments.has(Flag::Json);
    let (invocation, sources) = (DoctorInvocation { question, json }, sources(call));
    Ok(doctor::run_with(
        &invocation,
        &sources,
        call.form,
        call.console,
    ))
}

/// Reads the configuration again for a terminal, unless it came from a pipe.
fn sources(call: &Call<'_>) -> SourceFiles {
    let mut sources = SourceFiles::default();
    if let Some(path) = call.arguments.get(Flag::Config)
        && call.console.screen().is_some()
        && call.form.open_input_file(path).is_ok()
    {
        sources.add_missing(path, || call.file(path).ok());
    }
    sources
}
