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

use crate::system::{Inputs, System};

/// The work of a WASI program.
pub type Run = fn(&Inputs, &mut dyn System) -> krabka_format_formatter::ExitCode;

/// Calls `run` with the arguments of this process and its preopened directories.
#[cfg(target_os = "wasi")]
pub fn main(_program: &str, run: Run) -> ExitCode {
    let inputs = Inputs::of_this_process().with_krabka_version();
    let filesystem = filesystem::PreopenedFilesystem::new();
    let mut system = krabka_format_os::ThisProcess::new(filesystem);
    exit::with_code(run(&inputs, &mut system).number())
}

/// Reports that `program` runs only under WASI.
#[cfg(not(target_os = "wasi"))]
pub fn main(program: &str, _run: Run) -> ExitCode {
    use std::io::Write as _;

    // `eprintln!` would panic if standard error is closed.
    writeln!(
        std::io::stderr(),
        "{program} runs only under WASI: outside of it, run krabka-format"
    )
    .ok();
    ExitCode::from(4)
}
