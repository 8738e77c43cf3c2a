//! Real processes with failing disks, failing system calls and competing processes.

/// Like `cases!`, but for [`Suite::case_in`].
macro_rules! cases_in {
    ($suite:expr, $forms:expr, $reason:expr, [$($case:ident),+ $(,)?]) => {
        $suite$(.case_in($forms, $reason, stringify!($case), $case))+
    };
}

/// Like `cases!`, but for [`Suite::case_requiring`].
macro_rules! cases_where {
    ($suite:expr, $needed:expr, $forms:expr, $reason:expr, [$($case:ident),+ $(,)?]) => {
        $suite$(.case_requiring($needed, $forms, $reason, stringify!($case), $case))+
    };
}

mod concurrent;
mod disks;
mod system_calls;

use std::process::ExitCode;

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

/// The forms of the native binary. Unlike a third-party WASI runtime, they see locks and owners.
const OWN_FORMS: [Form; 2] = [Form::Native, Form::Sandboxed];

fn main() -> ExitCode {
    // This call may execute the suite again, so it comes first.
    let mounts = disks::mount::enter_mount_namespace();
    Suite::new()
        .group("disks", &[], |suite| disks::cases(suite, &mounts))
        .group("system_calls", &[], system_calls::cases)
        .group("concurrent", &[], concurrent::cases)
        .run()
}
