//! The services that a run needs from its caller, and the events that it reports back.

use alloc::boxed::Box;

use crate::Note;
use crate::filesystem::Filesystem;
use crate::ids::Entropy;
use crate::log_directories::{Progress, Unreadable};

/// The system that a run uses: entropy, a clock and a file system.
pub trait Platform: Entropy {
    /// Returns the file system of the log directories.
    fn filesystem(&self) -> &dyn Filesystem;

    /// Returns the time, in milliseconds since the epoch.
    fn now_ms(&self) -> i64;

    /// Returns false if [`now_ms`](Self::now_ms) is known to be earlier than the real time.
    fn is_clock_set(&self) -> bool {
        true
    }

    /// Returns the function that derives the keys of several SCRAM credentials. A platform with
    /// threads can use all its cores.
    fn job_runner(&self) -> JobRunner {
        run_in_turn
    }
}

/// A computation without I/O.
pub type Job<'a> = Box<dyn FnMut() + Send + 'a>;

/// Runs each job once, in any order, and returns when all have ended.
pub type JobRunner = fn(&mut [Job<'_>]);

/// The [`JobRunner`] of a platform without threads.
pub fn run_in_turn(jobs: &mut [Job<'_>]) {
    for job in jobs {
        job();
    }
}

/// An event of a run, reported when it happens.
#[derive(Debug, Clone, Copy)]
pub enum Event<'a> {
    /// A note.
    Note(&'a Note),
    /// A log directory cannot be read, for this reason.
    Unreadable(&'a Unreadable),
    /// The log directory of this path is left out, since it cannot be read.
    Ignored(&'a str),
    /// The log directory of this path is formatted already, and left as it is.
    Skipped(&'a str),
    /// A change of a log directory begins.
    Progress(&'a Progress),
    /// The run is about to derive the keys of this many SCRAM credentials, which may take seconds.
    DerivingKeys(usize),
}
