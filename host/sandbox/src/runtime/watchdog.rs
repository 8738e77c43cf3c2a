//! Stops a guest at its time limit, even in a loop that never calls the host.
//!
//! The clock is read at each call of the host, at its return, and when the engine's epoch advances.

use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

use wasmtime::{Engine, Store, UpdateDeadline};

use super::engine::State;
use crate::limits::{Allowances, Limit, TimeLimit};

/// The time between two epochs, and so the longest that a loop can outlast the limit.
const TICK: Duration = Duration::from_millis(250);

#[cfg(test)]
thread_local! {
    pub(crate) static REFUSES_THREADS: std::cell::Cell<bool> = const { std::cell::Cell::new(false) };
}

/// Keeps the epochs advancing until it is dropped.
struct Ticking {
    _stop: Sender<()>,
}

/// Starts a thread that advances the engine's epoch. Returns `None` if the system refuses it.
fn start_ticking(engine: &Engine) -> Option<Ticking> {
    #[cfg(test)]
    if REFUSES_THREADS.get() {
        return None;
    }
    let (stop, stopped) = mpsc::channel();
    let engine = engine.clone();
    let tick = move || {
        while stopped.recv_timeout(TICK) == Err(RecvTimeoutError::Timeout) {
            engine.increment_epoch();
        }
    };
    thread::Builder::new().spawn(tick).ok()?;
    Some(Ticking { _stop: stop })
}

/// Makes the guest of a store fail with [`Limit::Time`] once its time is up.
pub(crate) fn limit_time(store: &mut Store<State>, time: TimeLimit, allowances: Arc<Allowances>) {
    let start = Instant::now();
    let check_clock = move || -> wasmtime::Result<()> {
        if start.elapsed().saturating_sub(allowances.printing()) >= time.max_duration {
            return Err(Limit::Time.into());
        }
        Ok(())
    };
    let check_at_call = check_clock.clone();
    store.call_hook(move |_, _| check_at_call());

    // Without the thread, the deadline is always due. Each function and each loop of the guest then
    // reads the clock, which is slow, but as safe.
    let ticking = start_ticking(store.engine());
    store.set_epoch_deadline(0);
    store.epoch_deadline_callback(move |_| {
        check_clock()?;
        Ok(UpdateDeadline::Continue(u64::from(ticking.is_some())))
    });
}
