//! Real processes that are killed at each relevant system call, and system
//! calls that fail. Afterwards, the disk must be valid, and the same command
//! must finish the job.
//!
//! `strace` injects the signals and the errors. So the suite needs `strace`,
//! and the permission to trace processes.
#![expect(
    clippy::disallowed_methods,
    reason = "the suite looks at real disks itself"
)]

mod fail;
mod fixture;
mod kill;
mod modes;
mod owners;
mod read;
mod repair;
mod several_disks;
mod signals;
mod strace;
mod system;

use krabka_format_tests::forms::Unavailable;
use krabka_format_tests::suite::Suite;

pub(crate) fn cases(suite: Suite, mounts: &Result<(), Unavailable>) -> Suite {
    let traced = strace::available();
    let suite = kill::add(suite, &traced);
    let suite = fail::add(suite, &traced);
    let suite = modes::add(suite, &traced);
    let suite = owners::add(suite, &traced);
    let suite = read::add(suite, &traced);
    let suite = repair::add(suite, &traced);
    let suite = several_disks::add(suite, &traced.clone().and(mounts.clone()));
    let suite = system::add(suite, &traced);
    signals::add(suite, &traced)
}
