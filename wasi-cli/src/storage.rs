//! The guest that replaces Apache Kafka's `kafka-storage`.

mod guest;

use krabka_format_formatter::ExitCode;

fn main() -> std::process::ExitCode {
    guest::main(|inputs, form, console| {
        let environment: Vec<_> = std::env::vars_os().collect();
        let code = krabka_format_cli::kafka_storage::run_in(inputs, &environment, form, console);
        ExitCode::from_number(code).unwrap_or(ExitCode::Write)
    })
}
