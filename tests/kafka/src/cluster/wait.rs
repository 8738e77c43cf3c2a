//! Waits with a time limit.

use std::process::{Child, ExitStatus};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// The time limit of a wait, long enough for a busy machine. Kafka's clients
/// give up earlier, after a minute (`default.api.timeout.ms`). So a call that
/// finds no leader fails in time, and can be repeated.
pub(super) const TIMEOUT: Duration = Duration::from_mins(3);

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Calls `answer` repeatedly until it returns a value. Panics if it returns no value within the
/// time limit. `what` names the awaited thing for the message.
#[track_caller]
pub fn until<T>(what: &str, mut answer: impl FnMut() -> Option<T>) -> T {
    let started = Instant::now();
    loop {
        if let Some(answer) = answer() {
            return answer;
        }
        assert!(
            started.elapsed() < TIMEOUT,
            "waited {TIMEOUT:?} in vain for {what}"
        );
        sleep(POLL_INTERVAL);
    }
}

/// Waits until `child` ends, and returns its status. Returns `None` if it still
/// runs after `timeout`.
pub(super) fn wait_for_exit(child: &mut Child, timeout: Duration) -> Option<ExitStatus> {
    let started = Instant::now();
    while started.elapsed() < timeout {
        let status = child.try_wait().expect("a child is waited for");
        if status.is_some() {
            return status;
        }
        sleep(POLL_INTERVAL);
    }
    None
}
