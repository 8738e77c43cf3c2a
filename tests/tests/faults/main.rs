//! Real processes with failing disks, failing system calls and competing processes.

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
        .group("system_calls", &[], |suite| {
            system_calls::cases(suite, &mounts)
        })
        .group("concurrent", &[], concurrent::cases)
        .run()
}
