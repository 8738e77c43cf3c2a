//! States of the disk after a crash.
//!
//! The fault model is that of docs/internals/durability.md, with five possible contents for each
//! unsynced file:
//! - Synced data survives. The sync of a file keeps only the bytes of this file, and the sync of a
//!   directory keeps only the entries of this directory. If directories cannot be synced, the sync
//!   of a file also keeps its name and the names of the directories above it.
//! - Each unsynced change of an entry is lost or kept, independently of other changes. There is one
//!   exception: if a change is kept, all earlier changes of the same name in the same directory are
//!   kept too. A rename is one change of two names. A rename across directories is durable once
//!   both are synced.
//! - An unsynced file is empty, cut in half, cut in half and filled up with zeros, all zeros, or
//!   complete.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::fmt;

use super::SimulatedFilesystem;
use super::image::Body;
use super::pending::Change;
use super::snapshot::Contents;
use super::state::State;
use crate::random::Random;

/// The maximum number of states that [`SimulatedFilesystem::crash_states`] lists. Above it, states
/// are sampled at random.
pub const MAX_CRASH_STATES: usize = 4096;

/// The environment variable with the seed for sampling crash states.
pub const SEED_VARIABLE: &str = "KRABKA_FORMAT_SEED";

/// One state that a crash may leave.
#[derive(Debug)]
pub struct CrashState {
    /// The argument with which [`SimulatedFilesystem::crash_state`] returns this state again, after
    /// a run of the same steps. It begins with the number of steps begun. A digit for each pending
    /// change follows (1 if it was kept). Then comes a letter for each unsynced file (`l` lost, `c`
    /// cut, `f` cut and filled with zeros, `z` zeros, `k` kept).
    pub id: String,
    /// The disk after the crash. All of it is durable, and no step is counted yet.
    pub disk: SimulatedFilesystem,
}

impl SimulatedFilesystem {
    /// Returns the states that a crash may leave now, without duplicates.
    ///
    /// Above [`MAX_CRASH_STATES`], returns a random sample and prints its seed, which
    /// [`SEED_VARIABLE`] can set. The sample starts with the two extremes: everything unsynced is
    /// lost, and everything is kept.
    pub fn crash_states(&self) -> Vec<CrashState> {
        self.crash_states_up_to(MAX_CRASH_STATES)
    }

    /// Returns the same as [`crash_states`](Self::crash_states), with another maximum.
    pub fn crash_states_up_to(&self, max: usize) -> Vec<CrashState> {
        let state = self.state.borrow();
        let outcomes =
            CrashOutcome::all(&state, max).unwrap_or_else(|| sample_outcomes(&state, max));
        let mut seen: BTreeSet<Contents> = BTreeSet::new();
        outcomes
            .iter()
            .map(|outcome| outcome.to_crash_state(&state))
            .filter(|crashed| seen.insert(crashed.disk.contents()))
            .collect()
    }

    /// Returns the state that [`CrashState::id`] names, or `None` if the steps taken or the fault
    /// model don't allow it.
    pub fn crash_state(&self, id: &str) -> Option<CrashState> {
        let state = self.state.borrow();
        let outcome = CrashOutcome::parse(&state, id)?;
        Some(outcome.to_crash_state(&state))
    }
}

/// The state of an unsynced file's bytes after a crash.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum FileOutcome {
    Lost,
    Truncated,
    ZeroPadded,
    Zeros,
    Kept,
}

impl FileOutcome {
    const ALL: [Self; 5] = [
        Self::Lost,
        Self::Truncated,
        Self::ZeroPadded,
        Self::Zeros,
        Self::Kept,
    ];

    const fn letter(self) -> char {
        match self {
            Self::Lost => 'l',
            Self::Truncated => 'c',
            Self::ZeroPadded => 'f',
            Self::Zeros => 'z',
            Self::Kept => 'k',
        }
    }

    /// Returns what a crash leaves of the written bytes.
    fn surviving_bytes(self, bytes: &[u8]) -> Vec<u8> {
        let half = &bytes[..bytes.len() / 2];
        let mut surviving = match self {
            Self::Lost | Self::Zeros => Vec::new(),
            Self::Truncated | Self::ZeroPadded => half.to_vec(),
            Self::Kept => bytes.to_vec(),
        };
        if matches!(self, Self::ZeroPadded | Self::Zeros) {
            surviving.resize(bytes.len(), 0);
        }
        surviving
    }
}

/// The result of a crash for everything that was not durable.
#[derive(Debug, Clone, Default)]
struct CrashOutcome {
    /// For each pending change, whether it was kept.
    kept: Vec<bool>,
    /// For each unsynced file, in the order of inodes.
    files: Vec<FileOutcome>,
}

impl CrashOutcome {
    /// Returns all results that the fault model allows, or `None` if there are more than `max`.
    fn all(state: &State, max: usize) -> Option<Vec<Self>> {
        let mut all = vec![Self::default()];
        for change in 0..state.pending.changes().len() {
            all = expand(&all, max, |outcome| {
                let changes = state.pending.changes();
                let kept = may_be_kept(changes, &outcome.kept, change);
                let choices = if kept { &[false, true][..] } else { &[false] };
                choices
                    .iter()
                    .map(|choice| outcome.with_change(*choice))
                    .collect()
            })?;
        }
        for _ in &state.unsynced {
            all = expand(&all, max, |outcome| {
                FileOutcome::ALL
                    .iter()
                    .map(|file| outcome.with_file(*file))
                    .collect()
            })?;
        }
        Some(all)
    }

    /// Returns a random result that the fault model allows.
    fn random(state: &State, random: &mut Random) -> Self {
        let mut outcome = Self::default();
        let changes = state.pending.changes();
        for change in 0..changes.len() {
            let kept = may_be_kept(changes, &outcome.kept, change) && random.below(2) == 1;
            outcome.kept.push(kept);
        }
        for _ in &state.unsynced {
            outcome.files.push(FileOutcome::ALL[random.below(5)]);
        }
        outcome
    }

    /// Returns the result with everything lost, or everything kept.
    fn uniform(state: &State, kept: bool) -> Self {
        let file = if kept {
            FileOutcome::Kept
        } else {
            FileOutcome::Lost
        };
        Self {
            kept: vec![kept; state.pending.changes().len()],
            files: vec![file; state.unsynced.len()],
        }
    }

    fn with_change(&self, kept: bool) -> Self {
        let mut outcome = self.clone();
        outcome.kept.push(kept);
        outcome
    }

    fn with_file(&self, file: FileOutcome) -> Self {
        let mut outcome = self.clone();
        outcome.files.push(file);
        outcome
    }

    fn to_crash_state(&self, state: &State) -> CrashState {
        let mut image = state.durable.clone();
        for (change, kept) in state.pending.changes().iter().zip(&self.kept) {
            if *kept {
                change.apply(&mut image);
            }
        }
        for (inode, file) in state.unsynced.iter().zip(&self.files) {
            let Body::File(bytes) = &state.live.get(*inode).body else {
                panic!("only a file is ever unsynced");
            };
            image.get_mut(*inode).body = Body::File(file.surviving_bytes(bytes));
        }
        image.forget_changes();
        let mut crashed = State::new(image, state.working_directory);
        crashed.syncs_directories = state.syncs_directories;
        crashed.locks_directories = state.locks_directories;
        let disk = SimulatedFilesystem::new();
        *disk.state.borrow_mut() = crashed;
        CrashState {
            id: format!("{}.{self}", state.steps.len()),
            disk,
        }
    }

    fn parse(state: &State, id: &str) -> Option<Self> {
        let mut parts = id.split('.');
        let steps: usize = parts.next()?.parse().ok()?;
        let mut outcome = Self::default();
        for digit in parts.next()?.chars() {
            outcome.kept.push(digit == '1');
        }
        for letter in parts.next()?.chars() {
            let file = FileOutcome::ALL
                .into_iter()
                .find(|file| file.letter() == letter);
            outcome.files.push(file?);
        }
        let changes = state.pending.changes();
        let is_allowed = (0..outcome.kept.len()).all(|index| {
            !outcome.kept[index] || may_be_kept(changes, &outcome.kept[..index], index)
        });
        let matches_state = steps == state.steps.len()
            && outcome.kept.len() == changes.len()
            && outcome.files.len() == state.unsynced.len();
        (matches_state && is_allowed).then_some(outcome)
    }
}

impl fmt::Display for CrashOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for kept in &self.kept {
            f.write_str(if *kept { "1" } else { "0" })?;
        }
        f.write_str(".")?;
        for file in &self.files {
            write!(f, "{}", file.letter())?;
        }
        Ok(())
    }
}

/// Returns whether the fault model allows that change `index` is kept. `before` says
/// which of the earlier changes were kept.
fn may_be_kept(changes: &[Change], before: &[bool], index: usize) -> bool {
    let Some(change) = changes.get(index) else {
        return false;
    };
    changes
        .iter()
        .zip(before)
        .all(|(earlier, kept)| *kept || !earlier.shares_name(change))
}

/// Replaces each of `all` with its `choices`. Returns `None` if the result has more than `max`
/// elements.
fn expand(
    all: &[CrashOutcome],
    max: usize,
    choices: impl Fn(&CrashOutcome) -> Vec<CrashOutcome>,
) -> Option<Vec<CrashOutcome>> {
    let expanded: Vec<CrashOutcome> = all.iter().flat_map(choices).take(max + 1).collect();
    (expanded.len() <= max).then_some(expanded)
}

fn sample_outcomes(state: &State, max: usize) -> Vec<CrashOutcome> {
    let seed = seed();
    print_seed_once(max, seed);
    let mut random = Random::new(seed);
    let extremes = [
        CrashOutcome::uniform(state, false),
        CrashOutcome::uniform(state, true),
    ];
    let samples = (extremes.len()..max).map(|_| CrashOutcome::random(state, &mut random));
    extremes.into_iter().chain(samples).collect()
}

thread_local! {
    /// Whether this test printed the seed already. Each test has its own thread.
    static SEED_PRINTED: Cell<bool> = const { Cell::new(false) };
}

fn print_seed_once(max: usize, seed: u64) {
    if !SEED_PRINTED.replace(true) {
        eprintln!("more than {max} crash states: drawing that many with {SEED_VARIABLE}={seed}");
    }
}

fn seed() -> u64 {
    let given = std::env::var(SEED_VARIABLE).ok();
    given.map_or(1, |seed| seed.parse().expect("a seed is a 64-bit number"))
}
