//! The guest: `krabka-format` under WASI. It can access only the
//! directories that the runtime preopened.

mod guest;

fn main() -> std::process::ExitCode {
    // Only this guest runs in the sandbox, whose host describes the terminal.
    guest::main(|inputs, form, _| {
        krabka_format_cli::run(
            inputs,
            form,
            &mut krabka_format_cli::ProcessStreams::with_terminal_layout(),
        )
    })
}
