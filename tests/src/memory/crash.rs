//! States of the disk after a crash.
//!
//! The fault model is that of docs/internals/durability.md, with five possible contents for each unsynced
//! file:
//! - Synced data survives. The sync of a file keeps only the bytes of this file, and the sync of a
//!   directory keeps only the entries of this directory. If directories cannot be synced, the sync
//!   of a file also keeps its name and the names of the directories above it.
//! - Each unsynced change of an entry is lost or kept, independently of other changes. There is one
//!   exception: if a change is kept, all earlier changes of the same name in the same directory are
//!   kept too. A rename is one change of two names. One between two directories is durable once
//!   both are synced.
//! - An unsynced file is empty, cut in half, cut in half and filled up with zeros, all zeros, or
//!   complete.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::fmt;

use super::MemoryFilesystem;
use super::image::Body;
use super::pending::Change;
use super::snapshot::Contents;
use super::state::State;
use crate::random::Random;

/// The maximum number of states that [`MemoryFilesystem::crash_states`] lists. If there are more
/// states, it draws this number of states at random.
pub const CRASH_STATES_MAX: usize = 4096;

/// The environment variable with the seed for drawing crash states.
pub const SEED_VARIABLE: &str = "KRABKA_FORMAT_SEED";

/// One state that a crash may leave.
#[derive(Debug)]
pub struct CrashState {
    /// The argument with which [`MemoryFilesystem::crash_state`] returns this state again, after a
    /// run of the same steps. It begins with the number of steps begun. A digit for each pending
    /// change follows (1 if it was kept). Then comes a letter for each unsynced file (`l` lost, `c`
    /// cut, `f` cut and filled with zeros, `z` zeros, `k` kept).
    pub id: String,
    /// The disk after the crash. All of it is durable, and no step is counted yet.
    pub disk: MemoryFilesystem,
}

impl MemoryFilesystem {
    /// Returns the states that a crash may leave now, without duplicates.
    ///
    /// If there may be more than [`CRASH_STATES_MAX`] states, it draws this number of them at
    /// random. In the first of these states, everything unsynced is lost, and in the second,
    /// everything is kept. It prints the seed, which [`SEED_VARIABLE`] can set.
    pub fn crash_states(&self) -> Vec<CrashState> {
        self.crash_states_up_to(CRASH_STATES_MAX)
    }

    /// Returns the same as [`crash_states`](Self::crash_states), with another maximum.
    pub fn crash_states_up_to(&self, most: usize) -> Vec<CrashState> {
        let state = self.state.borrow();
        let fates = Fates::all(&state, most).unwrap_or_else(|| drawn(&state, most));
        let mut seen: BTreeSet<Contents> = BTreeSet::new();
        fates
            .iter()
            .map(|fates| fates.come_true(&state))
            .filter(|found| seen.insert(found.disk.contents()))
            .collect()
    }

    /// Returns the state that [`CrashState::id`] names, or `None` if the steps taken or the fault
    /// model don't allow it.
    pub fn crash_state(&self, id: &str) -> Option<CrashState> {
        let state = self.state.borrow();
        let fates = Fates::parse(&state, id)?;
        Some(fates.come_true(&state))
    }
}

/// The state of an unsynced file's bytes after a crash.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Lost,
    Cut,
    Filled,
    Zeros,
    Kept,
}

impl Fate {
    const ALL: [Self; 5] = [Self::Lost, Self::Cut, Self::Filled, Self::Zeros, Self::Kept];

    const fn letter(self) -> char {
        match self {
            Self::Lost => 'l',
            Self::Cut => 'c',
            Self::Filled => 'f',
            Self::Zeros => 'z',
            Self::Kept => 'k',
        }
    }

    /// Returns what a crash leaves of the written bytes.
    fn left_of(self, bytes: &[u8]) -> Vec<u8> {
        let half = &bytes[..bytes.len() / 2];
        let mut left = match self {
            Self::Lost | Self::Zeros => Vec::new(),
            Self::Cut | Self::Filled => half.to_vec(),
            Self::Kept => bytes.to_vec(),
        };
        if matches!(self, Self::Filled | Self::Zeros) {
            left.resize(bytes.len(), 0);
        }
        left
    }
}

/// The result of a crash for everything that was not durable.
#[derive(Debug, Clone, Default)]
struct Fates {
    /// For each pending change, whether it was kept.
    kept: Vec<bool>,
    /// For each unsynced file, in the order of inodes.
    files: Vec<Fate>,
}

impl Fates {
    /// Returns all results that the fault model allows, or `None` if there are more than `most`.
    fn all(state: &State, most: usize) -> Option<Vec<Self>> {
        let mut all = vec![Self::default()];
        for change in 0..state.pending.changes().len() {
            all = spread(&all, most, |fates| {
                let changes = state.pending.changes();
                let kept = may_be_kept(changes, &fates.kept, change);
                let choices = if kept { &[false, true][..] } else { &[false] };
                choices
                    .iter()
                    .map(|choice| fates.with_change(*choice))
                    .collect()
            })?;
        }
        for _ in &state.unsynced {
            all = spread(&all, most, |fates| {
                Fate::ALL
                    .iter()
                    .map(|fate| fates.with_file(*fate))
                    .collect()
            })?;
        }
        Some(all)
    }

    /// Draws a result that the fault model allows.
    fn draw(state: &State, random: &mut Random) -> Self {
        let mut fates = Self::default();
        let changes = state.pending.changes();
        for change in 0..changes.len() {
            let kept = may_be_kept(changes, &fates.kept, change) && random.below(2) == 1;
            fates.kept.push(kept);
        }
        for _ in &state.unsynced {
            fates.files.push(Fate::ALL[random.below(5)]);
        }
        fates
    }

    /// Returns the result with everything lost, or everything kept.
    fn uniform(state: &State, kept: bool) -> Self {
        let fate = if kept { Fate::Kept } else { Fate::Lost };
        Self {
            kept: vec![kept; state.pending.changes().len()],
            files: vec![fate; state.unsynced.len()],
        }
    }

    fn with_change(&self, kept: bool) -> Self {
        let mut fates = self.clone();
        fates.kept.push(kept);
        fates
    }

    fn with_file(&self, fate: Fate) -> Self {
        let mut fates = self.clone();
        fates.files.push(fate);
        fates
    }

    fn come_true(&self, state: &State) -> CrashState {
        let mut image = state.durable.clone();
        for (change, kept) in state.pending.changes().iter().zip(&self.kept) {
            if *kept {
                change.apply(&mut image);
            }
        }
        for (inode, fate) in state.unsynced.iter().zip(&self.files) {
            let Body::File(bytes) = &state.live.get(*inode).body else {
                panic!("only a file is ever unsynced");
            };
            image.get_mut(*inode).body = Body::File(fate.left_of(bytes));
        }
        image.forget_changes();
        let mut found = State::of(image, state.working_directory);
        found.syncs_directories = state.syncs_directories;
        found.locks_directories = state.locks_directories;
        let disk = MemoryFilesystem::new();
        *disk.state.borrow_mut() = found;
        CrashState {
            id: format!("{}.{self}", state.steps.len()),
            disk,
        }
    }

    fn parse(state: &State, id: &str) -> Option<Self> {
        let mut parts = id.split('.');
        let steps: usize = parts.next()?.parse().ok()?;
        let mut fates = Self::default();
        for digit in parts.next()?.chars() {
            fates.kept.push(digit == '1');
        }
        for letter in parts.next()?.chars() {
            let fate = Fate::ALL.into_iter().find(|fate| fate.letter() == letter);
            fates.files.push(fate?);
        }
        let changes = state.pending.changes();
        let allowed = (0..fates.kept.len())
            .all(|index| !fates.kept[index] || may_be_kept(changes, &fates.kept[..index], index));
        let fits = steps == state.steps.len()
            && fates.kept.len() == changes.len()
            && fates.files.len() == state.unsynced.len();
        (fits && allowed).then_some(fates)
    }
}

impl fmt::Display for Fates {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for kept in &self.kept {
            f.write_str(if *kept { "1" } else { "0" })?;
        }
        f.write_str(".")?;
        for fate in &self.files {
            write!(f, "{}", fate.letter())?;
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

/// Replaces each of `all` with its `choices`. Returns `None` if the result has more than `most`
/// elements.
fn spread(
    all: &[Fates],
    most: usize,
    choices: impl Fn(&Fates) -> Vec<Fates>,
) -> Option<Vec<Fates>> {
    let spread: Vec<Fates> = all.iter().flat_map(choices).take(most + 1).collect();
    (spread.len() <= most).then_some(spread)
}

fn drawn(state: &State, most: usize) -> Vec<Fates> {
    let seed = seed();
    say_drawn(most, seed);
    let mut random = Random::new(seed);
    let extremes = [Fates::uniform(state, false), Fates::uniform(state, true)];
    let draws = (extremes.len()..most).map(|_| Fates::draw(state, &mut random));
    extremes.into_iter().chain(draws).collect()
}

thread_local! {
    /// Whether this test printed the seed already. Each test has its own thread.
    static SAID: Cell<bool> = const { Cell::new(false) };
}

#[expect(clippy::print_stderr, reason = "whoever sees a failure needs the seed")]
fn say_drawn(most: usize, seed: u64) {
    if !SAID.replace(true) {
        eprintln!("more than {most} crash states: drawing that many with {SEED_VARIABLE}={seed}");
    }
}

fn seed() -> u64 {
    let given = std::env::var(SEED_VARIABLE).ok();
    given.map_or(1, |seed| seed.parse().expect("a seed is a 64-bit number"))
}
