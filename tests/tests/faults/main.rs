//! Real processes with failing disks, failing system calls and competing processes.

mod concurrent;
mod disks;
mod system_calls;

use std::process::ExitCode;

use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    // This call may execute the suite again, so it comes first.
    let mounts = disks::mount::in_a_namespace_of_its_own();
    Suite::new()
        .group("disks", &[], |suite| disks::cases(suite, &mounts))
        .group("system_calls", &[], system_calls::cases)
        .group("concurrent", &[], concurrent::cases)
        .run()
}
