//! Runs computations on all cores.

use std::num::NonZero;
use std::sync::{Mutex, PoisonError};
use std::thread;

use krabka_format_formatter::format::Job;

/// Runs each job once. This thread takes jobs too, so all of them run even if the system refuses
/// every other thread.
pub(crate) fn run_on_all_cores(jobs: &mut [Job<'_>]) {
    let workers = match jobs.len() {
        0 | 1 => 1,
        count => count.min(thread::available_parallelism().map_or(1, NonZero::get)),
    };
    let waiting = Mutex::new(jobs.iter_mut());
    let take = || {
        waiting
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .next()
    };
    let work = || {
        while let Some(job) = take() {
            job();
        }
    };
    thread::scope(|scope| {
        for _ in 1..workers {
            if thread::Builder::new().spawn_scoped(scope, work).is_err() {
                break;
            }
        }
        work();
    });
}
