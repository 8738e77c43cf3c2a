//! `krabka-format`: formats the log directories of a KRaft node.

use krabka_format::internal::{self, Caller};
use krabka_format_cli::ProcessStreams;
use krabka_format_command::system::Inputs;

fn main() -> std::process::ExitCode {
    let inputs = Inputs::of_this_process().with_krabka_version();
    internal::prepare();
    let run = || {
        let mut console = ProcessStreams::with_terminal_layout();
        let ended = internal::run(&inputs, Vec::new(), Caller::Program, &mut console);
        ended.exit_code
    };
    internal::run_without_panicking(run).number().into()
}
