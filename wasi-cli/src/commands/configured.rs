//! Runs `info`, `doctor`, `repair` and `restore` with `--config` or `--from-environment`, where the
//! node's configuration supplies the log directories.

use krabka_format_command::console::Console;
use krabka_format_command::system::{Inputs, System};
use krabka_format_config::properties::Sources as _;
use krabka_format_disks::doctor::DoctorOptions;
use krabka_format_disks::doctor_options;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::diagnostics::Diagnostic;

use super::configuration::{CommandContext, NodeOptions, environment, kafka_version, load};
use super::doctor;
use super::info::{self, InfoInvocation};
use super::repair::{self, RepairInvocation};
use super::restore::{self, RestoreInvocation};
use super::sandbox_inputs::SandboxInputs;
use crate::render::SourceFiles;

/// The command to run on the node.
#[derive(Clone)]
pub(crate) enum Task {
    Info,
    Doctor { is_verbose: bool },
    Repair(Box<RepairInvocation>),
    Restore(Box<RestoreInvocation>),
}

impl Task {
    pub(crate) const fn doctor(arguments: &doctor::DoctorArguments) -> Self {
        Self::Doctor {
            is_verbose: arguments.verbose,
        }
    }
}

/// A command of `krabka-format` whose node a configuration describes.
#[derive(Clone, derive_more::Debug)]
#[debug("ConfiguredInvocation {{ .. }}")]
pub struct ConfiguredInvocation {
    /// The program's path, which is used to find Kafka's jars.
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

    /// Collects the inputs for the sandbox guest. Returns `None` if the sandbox cannot run the
    /// command, because it changes a node or needs the whole environment.
    pub fn sandbox_inputs(&self, system: &dyn System) -> Option<Result<SandboxInputs, Fault>> {
        let examines = match self.task {
            Task::Info => false,
            Task::Doctor { .. } => true,
            Task::Repair(_) | Task::Restore(_) => return None,
        };
        let shared =
            SandboxInputs::for_node(self.node.config.as_ref()?, &self.node, &self.inputs, system);
        Some(shared.map(|shared| SandboxInputs {
            has_doctor_access: examines,
            ..shared
        }))
    }

    pub(crate) fn run(&self, system: &mut dyn System, console: &mut dyn Console) -> ExitCode {
        let node = self.node.clone();
        CommandContext::run_krabka_format(
            &self.inputs,
            node,
            self.json,
            system,
            console,
            |context| run(&self.task, context),
        )
    }
}

pub(crate) fn run(task: &Task, context: &mut CommandContext<'_>) -> Result<ExitCode, Diagnostic> {
    let json = context.is_json;
    Ok(match task {
        Task::Info => {
            let paths = load::storage(context)?.paths();
            info::run(
                &InfoInvocation { paths, json },
                context.system,
                context.console,
            )
        }
        Task::Doctor { is_verbose } => {
            let options = options(context)?;
            let sources = sources(context);
            doctor::run_on_directories(
                &options,
                json,
                *is_verbose,
                &sources,
                context.system,
                context.console,
            )
        }
        Task::Repair(repair) => repair::run(
            &repair.for_node(options(context)?),
            context.system,
            context.console,
        ),
        Task::Restore(step) => restore::run(
            &step.for_node(options(context)?),
            context.system,
            context.console,
        ),
    })
}

/// Builds the input of `doctor` from the node's configuration.
fn options(context: &mut CommandContext<'_>) -> Result<DoctorOptions, Diagnostic> {
    let kafka = kafka_version::detect(context)?;
    let dialect = kafka.dialect;
    let (config, review) = load::reviewed_config(context, dialect)?;
    let mut options = doctor_options::for_node(&config, review, &kafka);
    let cluster_id = environment::cluster_id(context, dialect)?.filter(|id| !id.is_default);
    options.cluster_id = cluster_id.map(|id| id.text);
    options.is_kafka_detected = context.node.kafka_version.is_none();
    options.is_deep = context.node.is_deep;
    options.ignored.clone_from(&context.node.ignored);
    options.program = Some(context.program.clone());
    Ok(options)
}

/// Rereads the configuration for excerpts on a terminal, unless it came from a pipe.
fn sources(context: &CommandContext<'_>) -> SourceFiles {
    let mut sources = SourceFiles::default();
    if let Some(path) = &context.node.config
        && context.console.screen().is_some()
        && context.system.open_input_file(path).is_ok()
    {
        sources.add_missing(path, || context.file(path).ok());
    }
    sources
}
