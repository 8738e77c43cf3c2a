//! The guest: `krabka-format` under WASI. It can access only the
//! directories that the runtime preopened.

use krabka_format_cli::ProcessStreams;
use krabka_format_command::guest;

fn main() -> std::process::ExitCode {
    guest::main(env!("CARGO_BIN_NAME"), |inputs, system| {
        // Only this guest runs in the sandbox, whose host describes the terminal.
        let mut console = ProcessStreams::with_terminal_layout();
        krabka_format_cli::run(inputs, system, &mut console)
    })
}
