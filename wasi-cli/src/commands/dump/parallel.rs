//! Runs half of a long dump on a second thread. WASI has no threads.

use std::{hint, thread};

use krabka_format_disks::dump::Both;

/// The address space for a thread with a heap of its own, and for the text that it prints.
const NEEDED_BYTES: usize = 192 << 20;

/// Returns a function that runs two jobs in parallel, if the process has two cores and enough
/// address space.
pub(super) fn runner() -> Option<Both> {
    if !thread::available_parallelism().is_ok_and(|cores| cores.get() > 1) {
        return None;
    }
    let mut probe = Vec::<u8>::new();
    probe.try_reserve_exact(NEEDED_BYTES).ok()?;
    hint::black_box(probe);
    Some(run_in_parallel)
}

/// Runs both jobs, in sequence if no thread can be spawned.
fn run_in_parallel(first: &mut (dyn FnMut() + Send), second: &mut dyn FnMut()) {
    let was_spawned = thread::scope(|scope| {
        let started = thread::Builder::new().spawn_scoped(scope, &mut *first);
        second();
        started.is_ok()
    });
    if !was_spawned {
        first();
    }
}
