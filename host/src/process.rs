//! Sets up the process: signal handlers, panic reporting, and protection against memory dumps.

use std::panic::{self, AssertUnwindSafe, PanicHookInfo};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use krabka_format_cli::ProcessStreams;
use krabka_format_command::console::Console as _;
use krabka_format_command::render;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};
use rustix::process::{Resource, Rlimit, setrlimit};
use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGXFSZ};
use signal_hook::flag;

use krabka_format_native::internal::ambient;

const TERMINATION_SIGNALS: [i32; 4] = [SIGHUP, SIGINT, SIGQUIT, SIGTERM];

/// Prepares the process. If the system refuses a setting, the run continues without it.
pub fn prepare() {
    keep_memory_private();
    handle_file_size_signal();
    handle_termination_as_pid_1();
}

/// Runs the program, and returns its exit code. A panic is reported on standard
/// error, and has an exit code, like any other failure. wasmtime panics if certain
/// system calls fail.
pub fn run_without_panicking(run: impl FnOnce() -> ExitCode) -> ExitCode {
    panic::set_hook(Box::new(report_panic));
    panic::catch_unwind(AssertUnwindSafe(run)).unwrap_or(ExitCode::Write)
}

fn report_panic(panic: &PanicHookInfo<'_>) {
    let cause = panic.payload_as_str().unwrap_or("for an unknown reason");
    // The folder is left out, because it exists only on the build machine.
    let location = panic.location().map_or_else(String::new, |location| {
        let file = location.file().rsplit('/').next().unwrap_or_default();
        format!(" ({file}:{})", location.line())
    });
    let text = format!("stopped: {}{location}", Shown(cause));
    ProcessStreams::default().print_all(&render::ending(Code::OtherFault, &text));
}

/// Disables core dumps, which could show passwords, or keys from the files of a log directory. On
/// Linux, also keeps other processes of this user from reading the memory.
fn keep_memory_private() {
    #[cfg(target_os = "linux")]
    {
        use rustix::process::{DumpableBehavior, set_dumpable_behavior};
        set_dumpable_behavior(DumpableBehavior::NotDumpable).ok();
    }
    let none = Rlimit {
        current: Some(0),
        maximum: Some(0),
    };
    setrlimit(Resource::Core, none).ok();
}

/// Turns a write beyond `ulimit -f` into an error, whose message names the file.
/// Without a handler, SIGXFSZ ends the process without a message.
fn handle_file_size_signal() {
    let unused_flag = Arc::new(AtomicBool::new(false));
    flag::register(SIGXFSZ, unused_flag).ok();
}

/// Makes PID 1, the first process of a container, exit on [`TERMINATION_SIGNALS`] with 128 plus the
/// signal number. The kernel does not deliver them to PID 1 without a handler. Running the same
/// command again completes the interrupted work (INV-2).
///
/// Every other process keeps the default action, which kills it. So a shell notices that Ctrl-C
/// ended its command, and ends its script too.
///
/// Signals that the caller ignores stay ignored, as with `nohup`.
fn handle_termination_as_pid_1() {
    if std::process::id() != 1 {
        return;
    }
    let ignored = ambient::ignored_signals();
    let is_ignored = |signal: i32| {
        let set = ignored.checked_shr(signal.cast_unsigned().saturating_sub(1));
        set.is_some_and(|set| set % 2 == 1)
    };
    for signal in TERMINATION_SIGNALS
        .into_iter()
        .filter(|signal| !is_ignored(*signal))
    {
        let always = Arc::new(AtomicBool::new(true));
        flag::register_conditional_shutdown(signal, signal.saturating_add(128), always).ok();
    }
}
