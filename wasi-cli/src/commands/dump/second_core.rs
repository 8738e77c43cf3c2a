//! A second thread for long dumps. WASI has none.

use std::{hint, thread};

use krabka_format_disks::dump::Both;

/// The address space for a thread with a heap of its own, and for the text that it prints.
const NEEDED_BYTES: usize = 192 << 20;

/// Returns a way to work on two cores, if the process may use two and has memory to spare.
pub(super) fn find() -> Option<Both> {
    if !thread::available_parallelism().is_ok_and(|cores| cores.get() > 1) {
        return None;
    }
    let mut room = Vec::<u8>::new();
    room.try_reserve_exact(NEEDED_BYTES).ok()?;
    hint::black_box(room);
    Some(both)
}

/// Calls the functions in turn if the system refuses a thread.
fn both(first: &mut (dyn FnMut() + Send), second: &mut dyn FnMut()) {
    let has_run = thread::scope(|scope| {
        let started = thread::Builder::new().spawn_scoped(scope, &mut *first);
        second();
        started.is_ok()
    });
    if !has_run {
        first();
    }
}
