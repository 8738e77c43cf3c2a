//! The guest for init containers, which only formats.

use krabka_format_command::streams::PlainStreams;
use krabka_format_command::{guest, init};

fn main() -> std::process::ExitCode {
    guest::main(env!("CARGO_BIN_NAME"), |inputs, system| {
        init::run_init(inputs, system, &mut PlainStreams::default())
    })
}
