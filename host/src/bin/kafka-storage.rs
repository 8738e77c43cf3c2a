//! `kafka-storage`: Apache Kafka's tool of this name, without a JVM.

use krabka_format::process;
use krabka_format_cli::{Inputs, ProcessStreams, ThisProcess, kafka_storage};
use krabka_format_formatter::ExitCode;
use krabka_format_native::NativeFilesystem;

fn main() -> std::process::ExitCode {
    let inputs = Inputs::of_this_process();
    process::prepare();
    // Kafka's tool exits with 1 after any failure, so a panic does too.
    let mut code = 1;
    process::run_without_panicking(|| {
        let mut form = ThisProcess::new(NativeFilesystem);
        let mut console = ProcessStreams::with_terminal_layout();
        let environment: Vec<_> = std::env::vars_os().collect();
        code = kafka_storage::run_in(&inputs, &environment, &mut form, &mut console);
        ExitCode::Success
    });
    code.into()
}
