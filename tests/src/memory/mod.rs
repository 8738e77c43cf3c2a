//! A file system in memory, with the faults and crashes of a real file system.
//!
//! [`SimulatedFilesystem`] implements the core's `Filesystem` and hands out `Directory` handles. It
//! keeps two images of the disk. Calls see the *live* image. The *durable* image has only what is
//! certain to survive a power failure. The changes between the two images are pending. Each
//! [`CrashState`] is one possible result of a crash.
//!
//! Each call that changes the disk is one *operation*. It has one or more *steps*, which can fail
//! or crash separately. Creating a file takes three steps (create, write, sync), and any other
//! operation takes one step. Steps are counted from 0.
//!
//! ```
//! use krabka_format_formatter::filesystem::{Filesystem as _, Readers};
//! use krabka_format_tests::memory::SimulatedFilesystem;
//!
//! let disk = SimulatedFilesystem::new().directory("/d");
//! let opened = disk.open("/d").unwrap();
//! opened.directory.create_file("a", b"text", Readers::Everybody).unwrap();
//! assert_eq!(disk.operations(), ["create_file /d/a 4"]);
//! // The file's entry was not synced: a crash may keep the entry or lose it.
//! assert_eq!(disk.crash_states().len(), 2);
//! opened.directory.sync().unwrap();
//! assert_eq!(disk.crash_states().len(), 1);
//! ```

mod build;
mod crash;
mod handle;
mod image;
mod injection;
mod pending;
mod snapshot;
mod state;
mod walk;

use std::cell::RefCell;
use std::rc::Rc;

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Filesystem, Opened, Operation};

pub use crash::{CrashState, MAX_CRASH_STATES, SEED_VARIABLE};
pub use injection::CRASHED;
pub use snapshot::{Content, Contents, Node, Snapshot};

use injection::Injection;
use state::State;

/// A file system in memory. A clone is another handle on the same file system.
#[derive(Debug, Clone, Default)]
pub struct SimulatedFilesystem {
    state: Rc<RefCell<State>>,
    process: Process,
}

/// A change that another process makes in the file system.
pub(crate) type Interference = fn(&SimulatedFilesystem);

/// A process that has handles on the file system.
pub(crate) type Process = u8;

impl SimulatedFilesystem {
    /// Creates a file system with an empty root, which is also the working directory.
    pub fn new() -> Self {
        Self::default()
    }

    /// Makes step `step` fail with `kind` before it does anything. Faults
    /// injected at other steps stay.
    pub fn fail_at(&self, step: usize, kind: ErrorKind) {
        self.inject(step, Injection::Fail(kind));
    }

    /// Makes step `step` fail with `kind`. If the step is a write, half of the bytes are
    /// written first.
    pub fn fail_halfway_at(&self, step: usize, kind: ErrorKind) {
        self.inject(step, Injection::FailHalfway(kind));
    }

    /// Simulates a crash at step `step`. This step and every later call do nothing, and
    /// fail with [`CRASHED`].
    pub fn crash_at(&self, step: usize) {
        self.inject(step, Injection::Crash);
    }

    /// Continues after a crash of the program, but not of the machine. Injected faults are cleared,
    /// and steps are counted from 0 again. Unsynced changes are still pending.
    pub fn restart_process(&self) {
        self.state.borrow_mut().restart_process();
    }

    /// Makes step `step` do nothing and report success. A suite can skip a sync in this
    /// way, to check that it finds the defect.
    pub fn skip_at(&self, step: usize) {
        self.inject(step, Injection::Skip);
    }

    /// Runs `interfere` right before the next call with this `operation`. Only calls that read, lock
    /// or create a directory count, and the moves of a repair. `interfere` acts as another
    /// process.
    pub fn before_next(&self, operation: Operation, interfere: fn(&Self)) {
        self.state.borrow_mut().interference = Some((operation, interfere));
    }

    /// Returns the same file system for another process. A directory that one
    /// process locks is locked for the others.
    #[must_use]
    pub fn for_process(&self, process: u8) -> Self {
        Self {
            state: Rc::clone(&self.state),
            process,
        }
    }

    /// Ends this process and releases its locks, even if handles are left.
    pub fn end_process(&self) {
        let mut state = self.state.borrow_mut();
        state.locked.retain(|_, holder| *holder != self.process);
    }

    fn inject(&self, step: usize, injection: Injection) {
        self.state.borrow_mut().injections.push((step, injection));
    }

    /// Returns the operations called so far, including failed operations. Each is one line, such as
    /// `create_file /d/meta.properties.tmp 122` or `sync /d`.
    pub fn operations(&self) -> Vec<String> {
        self.state.borrow().operations.clone()
    }

    /// Returns the steps begun so far, including steps that failed or crashed. Each is one line,
    /// such as `write /d/meta.properties.tmp 122`.
    pub fn steps(&self) -> Vec<String> {
        self.state.borrow().steps.clone()
    }

    /// Returns every node by its absolute path, with the time of its last
    /// change. If two snapshots are equal, nothing changed between them.
    pub fn snapshot(&self) -> Snapshot {
        snapshot::capture(&self.state.borrow().live)
    }

    /// Returns every node by its absolute path, without times of change, to
    /// compare different file systems.
    pub fn contents(&self) -> Contents {
        snapshot::contents(&self.snapshot())
    }

    /// Returns the bytes of the file at `path`. It does not follow symbolic links.
    pub fn bytes(&self, path: &str) -> Option<Vec<u8>> {
        match self.contents().remove(path) {
            Some(Content::File(bytes)) => Some(bytes),
            _ => None,
        }
    }
}

impl Filesystem for SimulatedFilesystem {
    fn open(&self, path: &str) -> Result<Opened, Fault> {
        handle::open(&self.state, self.process, path)
    }
}
