//! Exits the guest so that a failure reaches the program that started the runtime.

use std::process::ExitCode;

/// The variable that asks for a trap instead of an exit code. crun with `WasmEdge` exits with 0
/// whatever the guest's exit code is, and fails only after a trap. A guest cannot see whether its
/// exit code will arrive, so the image for crun sets the variable.
#[cfg(target_env = "p1")]
const TRAP: &str = "KRABKA_FORMAT_TRAP";

/// Returns the exit code for `main`, or traps if the run failed and [`TRAP`] asks for that.
#[cfg(target_env = "p1")]
pub(super) fn with_code(code: u8) -> ExitCode {
    use std::io::Write as _;

    // Any other value counts as yes: a needless trap does less harm than a lost failure.
    let wants_trap = std::env::var_os(TRAP).is_some_and(|value| !value.is_empty() && value != "0");
    if code != 0 && wants_trap {
        let line = format!("The exit code is {code}. A trap follows, since {TRAP} is set.\n");
        std::io::stderr().write_all(line.as_bytes()).ok();
        std::arch::wasm32::unreachable();
    }
    ExitCode::from(code)
}

/// Exits with the code. The result of a component's `main` only says whether the run failed.
#[cfg(target_env = "p2")]
pub(super) fn with_code(code: u8) -> ExitCode {
    if code != 0 {
        wasip2::cli::exit::exit_with_code(code);
    }
    ExitCode::from(code)
}
