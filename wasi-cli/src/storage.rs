//! The guest that replaces Apache Kafka's `kafka-storage`.

use krabka_format_cli::ProcessStreams;
use krabka_format_command::guest;
use krabka_format_formatter::ExitCode;

fn main() -> std::process::ExitCode {
    guest::main(env!("CARGO_BIN_NAME"), |inputs, system| {
        let console = &mut ProcessStreams::default();
        let environment: Vec<_> = std::env::vars_os().collect();
        let code = krabka_format_cli::kafka_storage::run(inputs, &environment, system, console);
        ExitCode::from_number(code).unwrap_or(ExitCode::Write)
    })
}
