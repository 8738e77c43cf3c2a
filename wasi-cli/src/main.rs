//! The guest: `krabka-format` under WASI. It can access only the
//! directories that the runtime preopened.

mod guest;

fn main() -> std::process::ExitCode {
    guest::main(krabka_format_cli::run)
}
