//! The one-screen summary for `-h`, and the `help` command.

use krabka_format_formatter::ExitCode;

use super::Usage;
use crate::names;
use crate::system::Inputs;

/// The summary. It fits an 80 by 24 terminal, including the prompts before and after it.
pub const OVERVIEW: &str = "\
Format a node, here the only controller of a new Kafka cluster:
  krabka-format --kafka-version 4.3.1 --log-dir /data/node --node-id 1 \\
    --standalone --controller-listener host1:9093

      --kafka-version VERSION          For Kafka; krabka takes --krabka-version
      --log-dir DIR                    Log directories, comma-separated
      --node-id ID                     The node id
  -t, --cluster-id ID                  The same on all nodes; see random-uuid
  -s, --standalone                     Bootstrap with only this controller
      --controller-listener HOST:PORT  Its address
  -I, --initial-controllers VOTERS     Bootstrap with ID@HOST:PORT:DIR_ID,...
  -N, --no-initial-controllers         Join as a broker or a later controller
      --add-scram-file FILE            Create SCRAM users
  -g, --ignore-formatted               Skip formatted directories
      --strict                         Refuse every warning
      --dry-run                        Print the plan, and change nothing

To format and check:   kafka-storage, check, info, explain
For ids and features:  random-uuid, initial-controllers, version-mapping,
                       feature-dependencies
For an outage:         doctor, repair, quorum, restore, dump (less proven)
Run krabka-format --help for all flags, or krabka-format help COMMAND.";

/// Returns the summary for a lone `-h` or `help`. Without arguments, returns it as a usage error.
pub fn if_requested(inputs: &Inputs) -> Option<Usage> {
    let words = match inputs.command_index() {
        Some(at) => inputs.arguments.get(at..)?,
        None => &[],
    };
    let exit_code = match words {
        [] => ExitCode::Usage,
        [only] if only == "-h" || only == names::HELP => ExitCode::Success,
        _ => return None,
    };
    Some(Usage {
        text: OVERVIEW.into(),
        exit_code,
        json: false,
        codes: false,
    })
}

/// Turns `help COMMAND` into `COMMAND --help`.
pub fn with_help_as_flag(inputs: &Inputs) -> Option<Inputs> {
    if inputs.command() != Some(names::HELP) {
        return None;
    }
    let mut rewritten = inputs.without_arguments();
    let words = inputs.arguments.iter().skip(inputs.command_index()?);
    let topic = words.filter(|word| *word != names::HELP);
    rewritten.arguments.extend(topic.cloned());
    rewritten.arguments.push("--help".into());
    Some(rewritten)
}
