//! `krabka-format initial-controllers`: prints a value for `--initial-controllers`.

use clap::{Parser, ValueHint};
use krabka_format_check::cluster::InitialControllers;
use krabka_format_command::console::Console;
use krabka_format_command::exit::finish;
use krabka_format_command::names;
use krabka_format_command::system::{Inputs, System};
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::voters::{Voter, VoterSet};
use krabka_format_formatter::{ExitCode, Note};
use serde::Serialize;

use super::configuration::{CommandContext, NodeOptions, kafka_version, load};
use super::json_result::print_json;
use super::sandbox_inputs::SandboxInputs;
use crate::render;

const AFTER_LONG_HELP: &str = "\
Each run generates new directory ids. Run it once, keep the value, and pass the \
same value to the format of every controller.

Examples:
  CONTROLLERS=$(krabka-format initial-controllers c1.properties c2.properties \\
    c3.properties)
  CONTROLLERS=$(krabka-format initial-controllers 1@c1:9093 2@c2:9093 3@c3:9093)

Exit codes:
  0  the value was printed
  2  invalid command line, or a file that Kafka rejects
  3  the files or values do not describe one dynamic quorum
  4  a file cannot be read";

/// The arguments of `initial-controllers`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = names::INITIAL_CONTROLLERS,
    bin_name = "krabka-format initial-controllers",
    override_usage = "krabka-format initial-controllers [OPTIONS] <CONTROLLER>...",
    about = "Generate the value of --initial-controllers",
    after_long_help = AFTER_LONG_HELP,
    disable_version_flag = true
)]
pub struct InitialControllersInvocation {
    /// A controller's server.properties, or `ID@HOST:PORT`
    #[arg(value_name = "CONTROLLER", required = true, value_hint = ValueHint::FilePath)]
    controllers: Vec<String>,

    /// The Kafka version that reads the files [default: from `KAFKA_HOME` or `KAFKA_VERSION`]
    #[arg(long, value_name = "VERSION")]
    kafka_version: Option<String>,

    /// Print one JSON object
    #[arg(long)]
    pub(crate) json: bool,

    /// The program's path, which is used to find Kafka's jars.
    #[arg(skip)]
    program: Inputs,
}

impl InitialControllersInvocation {
    pub(crate) fn with_program_name(self, inputs: &Inputs) -> Self {
        let program = inputs.without_arguments();
        Self { program, ..self }
    }

    /// Collects the inputs for the sandbox guest. Fails if standard input cannot be read.
    pub fn sandbox_inputs(&self, system: &dyn System) -> Result<SandboxInputs, Fault> {
        let operands = self.controllers.iter();
        let paths = operands.filter(|operand| !InitialControllers::is_value(operand));
        SandboxInputs::for_files(paths, &self.program, system)
    }

    pub(crate) fn run(&self, system: &mut dyn System, console: &mut dyn Console) -> ExitCode {
        let node = NodeOptions {
            kafka_version: self.kafka_version.clone(),
            ..NodeOptions::default()
        };
        CommandContext::run_krabka_format(
            &self.program,
            node,
            self.json,
            system,
            console,
            |context| {
                let mut controllers = InitialControllers::default();
                let voters = self.collect_voters(&mut controllers, context);
                for note in controllers.notes() {
                    context.console.print(&render::note(note));
                }
                Ok(print(&voters?, controllers.notes(), context))
            },
        )
    }

    fn collect_voters(
        &self,
        controllers: &mut InitialControllers,
        context: &mut CommandContext<'_>,
    ) -> Result<VoterSet, Diagnostic> {
        let dialect = kafka_version::detect(context)?.dialect;
        for operand in &self.controllers {
            if InitialControllers::is_value(operand) {
                controllers.add_values(operand)?;
            } else {
                context.node.config = Some(operand.clone());
                controllers.add_file(operand, load::properties(context, dialect)?.file)?;
            }
        }
        controllers.finish(context.system)
    }
}

fn print(voters: &VoterSet, notes: &[Note], context: &mut CommandContext<'_>) -> ExitCode {
    let entries: Vec<String> = voters.iter().map(Voter::to_string).collect();
    let value = entries.join(",");
    if !context.is_json {
        context.print_data(value);
        return finish(ExitCode::Success, context.console);
    }
    let voter = |voter: &Voter| ListedVoter {
        node_id: voter.node_id,
        host: voter.endpoint.host.clone(),
        port: voter.endpoint.port,
        directory_id: voter.directory_id.to_string(),
    };
    let list = VoterList {
        initial_controllers: value,
        voters: voters.iter().map(voter).collect(),
        notes,
    };
    print_json(&list, context.console)
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct VoterList<'a> {
    initial_controllers: String,
    voters: Vec<ListedVoter>,
    notes: &'a [Note],
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ListedVoter {
    node_id: i32,
    host: String,
    port: u16,
    directory_id: String,
}
