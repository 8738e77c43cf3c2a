//! `kafka-storage`: Apache Kafka's tool of this name, without a JVM.

use krabka_format::internal;
use krabka_format_cli::{ProcessStreams, kafka_storage};
use krabka_format_command::system::Inputs;
use krabka_format_formatter::ExitCode;
use krabka_format_native::NativeFilesystem;
use krabka_format_os::ThisProcess;

fn main() -> std::process::ExitCode {
    let inputs = Inputs::of_this_process();
    internal::prepare();
    // Kafka's tool exits with 1 after any failure, so a panic does too.
    let mut code = 1;
    internal::run_without_panicking(|| {
        let mut system = ThisProcess::new(NativeFilesystem);
        let mut console = ProcessStreams::with_terminal_layout();
        let environment: Vec<_> = std::env::vars_os().collect();
        code = kafka_storage::run(&inputs, &environment, &mut system, &mut console);
        ExitCode::Success
    });
    code.into()
}
