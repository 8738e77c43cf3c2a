//! The first screen, and the command `help`.

use krabka_format_formatter::ExitCode;

use crate::form::Inputs;
use crate::usage::Usage;

pub(crate) const HELP: &str = "help";

/// It fits a terminal of 80 by 24, with the prompts before and after it.
pub(crate) const OVERVIEW: &str = "\
Format a node
  for Apache Kafka   krabka-format kafka-storage format -t ID -c FILE \\
                       --kafka-version 4.3.1 --standalone
  for krabka         krabka-format --log-dir DIR --node-id ID
  with a new id      krabka-format random-uuid

Check a cluster before it starts, from server.properties, compose or flags
                     krabka-format check FILE...

Find out why a node is dead
  from its log       krabka-format doctor LOG      then   explain CODE
  from its disks     krabka-format doctor DIR...   or   doctor -c FILE
  to mend it         krabka-format repair ..., as doctor prints it
  the whole cluster  krabka-format quorum DIR...   then   restore

Look into a stopped node
  ids and formats    krabka-format info DIR...     or   info -c FILE
  metadata           krabka-format dump --topics DIR   or   dump --state DIR

DIR is a log directory, and FILE after -c is the node's server.properties.
krabka-format help COMMAND explains a command, and --help lists them all.";

/// Returns the first screen, if it is asked for. A run without arguments is still an error.
pub(crate) fn answer(inputs: &Inputs) -> Option<Usage> {
    let words = match inputs.place_of_command() {
        Some(at) => inputs.arguments.get(at..)?,
        None => &[],
    };
    let exit_code = match words {
        [] => ExitCode::Usage,
        [only] if only == "-h" || only == HELP => ExitCode::Success,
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
pub(crate) fn with_help_as_flag(inputs: &Inputs) -> Option<Inputs> {
    if inputs.command() != Some(HELP) {
        return None;
    }
    let mut asked = inputs.without_arguments();
    let words = inputs.arguments.iter().skip(inputs.place_of_command()?);
    let about = words.filter(|word| *word != HELP);
    asked.arguments.extend(about.cloned());
    asked.arguments.push("--help".into());
    Some(asked)
}
