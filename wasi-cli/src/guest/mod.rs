//! A process under WASI, as a module of preview 1 or as a component of WASI 0.2. Its file system
//! consists of the directories that the runtime preopens.
//!
//! Only the modules that handle paths as text are compiled for other targets, for their tests.

#[cfg(target_os = "wasi")]
mod directory;
#[cfg(target_os = "wasi")]
mod exit;
#[cfg(target_os = "wasi")]
mod filesystem;
#[cfg(target_os = "wasi")]
mod owners;
#[cfg(any(target_os = "wasi", test))]
mod preopen_index;
#[cfg(target_os = "wasi")]
mod preopens;
#[cfg(any(target_os = "wasi", test))]
mod windows_path;

use std::process::ExitCode;

use krabka_format_cli::{Console, Form, Inputs};

type Run = fn(&Inputs, &mut dyn Form, &mut dyn Console) -> krabka_format_formatter::ExitCode;

#[cfg(target_os = "wasi")]
pub(crate) fn main(run: Run) -> ExitCode {
    let inputs = Inputs::of_this_process().with_krabka_version();
    let filesystem = filesystem::PreopenedFilesystem::new();
    let mut form = krabka_format_cli::ThisProcess::new(filesystem);
    let mut console = krabka_format_cli::ProcessStreams::default();
    exit::with_code(run(&inputs, &mut form, &mut console).number())
}

#[cfg(not(target_os = "wasi"))]
pub(crate) fn main(_: Run) -> ExitCode {
    use std::io::Write as _;

    // `eprintln!` would panic if standard error is closed.
    writeln!(
        std::io::stderr(),
        "{} runs only under WASI: outside of it, run krabka-format",
        env!("CARGO_BIN_NAME")
    )
    .ok();
    ExitCode::from(4)
}
