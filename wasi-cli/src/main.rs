//! The guest: `krabka-format` under WASI. It can access only the
//! directories that the runtime preopened.

use krabka_format_cli::ProcessStreams;
use krabka_format_command::guest;

fn main() -> std::process::ExitCode {
    guest::main(env!("CARGO_BIN_NAME"), |inputs, system| {
        // Only this guest runs in the sandbox, whose host describes the terminal.
        let mut console = ProcessStreams::with_terminal_layout();
        krabka_format_cli::run(inputs, system, &mut console)
    })
}

/// Replaces the function of WASI's libc, so that the module does not import the scheduler. The cache
/// of the shell parser calls it while it waits for a lock, which a single thread never does.
#[cfg(target_os = "wasi")]
#[expect(unsafe_code, reason = "the signature is that of libc's function")]
#[unsafe(no_mangle)]
const extern "C" fn sched_yield() -> core::ffi::c_int {
    0
}
