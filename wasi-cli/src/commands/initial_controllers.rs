//! `krabka-format initial-controllers`: prints a value for `--initial-controllers`.

use clap::{Parser, ValueHint};
use krabka_format_check::cluster::{InitialControllers, VoterList};
use krabka_format_check::properties::Refusal;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::json::{encoded, object};
use krabka_format_formatter::voters::Voter;

use super::configuration::{Call, NodeOptions, keys, release};
use super::json_result::JsonResult;
use super::shared::Shared;
use crate::console::Console;
use crate::ending::close;
use crate::form::{Form, Inputs};
use crate::render;

const LONG_END: &str = "\
Each run generates new directory ids. Run it once, keep the value, and pass the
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
    name = "initial-controllers",
    bin_name = "krabka-format initial-controllers",
    override_usage = "krabka-format initial-controllers [OPTIONS] <CONTROLLER>...",
    about = "Generate the value of --initial-controllers",
    after_long_help = LONG_END,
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

    /// The name of the program, beside which Kafka's jars may lie.
    #[arg(skip)]
    program: Inputs,
}

impl InitialControllersInvocation {
    pub(crate) fn typed_to(self, inputs: &Inputs) -> Self {
        let program = inputs.without_arguments();
        Self { program, ..self }
    }

    /// Reads what the guest of the sandbox gets. Fails if standard input cannot be read.
    pub fn shared(&self, form: &dyn Form) -> Result<Shared, Fault> {
        let operands = self.controllers.iter();
        let paths = operands.filter(|operand| !InitialControllers::is_value(operand));
        Shared::for_files(paths, &self.program, form)
    }

    pub(crate) fn run(&self, form: &mut dyn Form, console: &mut dyn Console) -> ExitCode {
        let node = NodeOptions {
            kafka_version: self.kafka_version.clone(),
            ..NodeOptions::default()
        };
        Call::of_krabka_format(&self.program, node, self.json, form, console, |call| {
            let list = self.voter_list(call)?;
            Ok(print(&list, call))
        })
    }

    fn voter_list(&self, call: &mut Call<'_>) -> Result<VoterList, Refusal> {
        let dialect = release::find(call)?.dialect;
        let mut controllers = InitialControllers::default();
        for operand in &self.controllers {
            if InitialControllers::is_value(operand) {
                controllers.add_values(operand)?;
            } else {
                call.node.config = Some(operand.clone());
                controllers.add_file(operand, &keys::given(call, dialect)?.file)?;
            }
        }
        controllers.finish(call.form)
    }
}

fn print(list: &VoterList, call: &mut Call<'_>) -> ExitCode {
    for note in &list.notes {
        call.console.print(&render::remark(note));
    }
    let entries: Vec<String> = list.voters.iter().map(Voter::to_string).collect();
    let value = entries.join(",");
    if !call.is_json {
        call.say(value);
        return close(ExitCode::Success, call.console);
    }
    let voters: Vec<String> = list.voters.iter().map(voter_json).collect();
    let members = vec![
        ("initialControllers", encoded(&value)),
        ("voters", format!("[{}]", voters.join(","))),
        ("notes", encoded(&list.notes)),
    ];
    JsonResult(members).print(call.console)
}

fn voter_json(voter: &Voter) -> String {
    object(&[
        ("nodeId", voter.node_id.to_string()),
        ("host", encoded(&voter.endpoint.host)),
        ("port", voter.endpoint.port.to_string()),
        ("directoryId", encoded(&voter.directory_id.to_string())),
    ])
}
