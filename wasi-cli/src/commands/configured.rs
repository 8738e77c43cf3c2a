//! `info`, `doctor`, `repair` and `restore`, for the node of a configuration.

use krabka_format_check::properties::{Refusal, Sources as _, Storage};
use krabka_format_disks::doctor::Question;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::Fault;

use super::configuration::{Call, NodeOptions, environment, keys, release};
use super::doctor::{self, DoctorInvocation};
use super::info::{self, InfoInvocation};
use super::repair::{self, RepairInvocation};
use super::restore::{self, KitInvocation};
use super::shared::Shared;
use crate::console::Console;
use crate::form::{Form, Inputs};
use crate::render::{self, SourceFiles};

/// What to do with the node.
#[derive(Clone)]
pub(crate) enum Task {
    Info,
    Doctor,
    Repair(Box<RepairInvocation>),
    Restore(Box<KitInvocation>),
}

/// A command of `krabka-format` whose node a configuration describes.
#[derive(Clone, derive_more::Debug)]
#[debug("ConfiguredInvocation {{ .. }}")]
pub struct ConfiguredInvocation {
    /// The name of the program. Kafka's jars may lie beside it.
    inputs: Inputs,
    node: NodeOptions,
    task: Task,
    pub(crate) json: bool,
}

impl ConfiguredInvocation {
    pub(crate) fn new(inputs: &Inputs, node: NodeOptions, task: Task, json: bool) -> Self {
        Self {
            inputs: inputs.without_arguments(),
            node,
            task,
            json,
        }
    }

    /// Reads what the guest of the sandbox gets. Returns `None` if the command would change a node,
    /// or needs all variables.
    pub fn shared(&self, form: &dyn Form) -> Option<Result<Shared, Fault>> {
        let examines = match self.task {
            Task::Info => false,
            Task::Doctor => true,
            Task::Repair(_) | Task::Restore(_) => return None,
        };
        let shared = Shared::for_node(self.node.config.as_ref()?, &self.node, &self.inputs, form);
        Some(shared.map(|shared| Shared { examines, ..shared }))
    }

    pub(crate) fn run(&self, form: &mut dyn Form, console: &mut dyn Console) -> ExitCode {
        let node = self.node.clone();
        Call::of_krabka_format(&self.inputs, node, self.json, form, console, |call| {
            run(&self.task, call)
        })
    }
}

pub(crate) fn run(task: &Task, call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    let json = call.is_json;
    Ok(match task {
        Task::Info => {
            let paths = storage(call)?.paths();
            info::run(&InfoInvocation { paths, json }, call.form, call.console)
        }
        Task::Doctor => {
            let question = question(call)?;
            let (invocation, sources) = (DoctorInvocation::of_disks(question, json), sources(call));
            doctor::run_with(&invocation, &sources, call.form, call.console)
        }
        Task::Repair(repair) => {
            repair::run(&repair.of_node(question(call)?), call.form, call.console)
        }
        Task::Restore(step) => {
            restore::run(&step.of_node(question(call)?), call.form, call.console)
        }
    })
}

/// Returns the directories of the configuration, unless Kafka's tool is known to refuse it.
pub(crate) fn storage(call: &mut Call<'_>) -> Result<Storage, Refusal> {
    let dialect = release::find(call)?.dialect;
    let directories = keys::config(call, dialect)?.into_directories()?;
    if let Some(note) = &directories.waived {
        call.console.print(&render::remark(note));
    }
    Ok(directories.storage)
}

fn question(call: &mut Call<'_>) -> Result<Question, Refusal> {
    let kafka = release::find(call)?;
    let dialect = kafka.dialect;
    let (config, review) = keys::reviewed(call, dialect)?;
    let mut question = config.question_with(review);
    config.name_kafka(&kafka, &mut question);
    let cluster_id = environment::cluster_id(call, dialect)?.filter(|id| !id.is_default);
    question.cluster_id = cluster_id.map(|id| id.text);
    question.is_deep = call.node.is_deep;
    question.ignored.clone_from(&call.node.ignored);
    question.program = Some(call.program.clone());
    Ok(question)
}

/// Reads the configuration again for a terminal, unless it came from a pipe.
fn sources(call: &Call<'_>) -> SourceFiles {
    let mut sources = SourceFiles::default();
    if let Some(path) = &call.node.config
        && call.console.screen().is_some()
        && call.form.open_input_file(path).is_ok()
    {
        sources.add_missing(path, || call.file(path).ok());
    }
    sources
}
