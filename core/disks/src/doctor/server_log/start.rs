//! One start of a node: how far it has come, and its first cause.

use alloc::vec::Vec;

use krabka_format_formatter::Code;

use super::entry::{Hit, Quote};
use crate::explain::causes::{CauseKind, Mark, Stage};

const SECONDS_A_DAY: u32 = 24 * 60 * 60;

/// The seconds after which a start that still waits is stuck. Nodes that start together need a few.
const STUCK_AFTER: u32 = 10;

/// A node that has run on for this many seconds or entries after an error has survived it.
const SURVIVED_AFTER: Moment = Moment {
    seconds: 120,
    entries: 2000,
};

/// A place in a start, or a distance. A log without times has only entries.
#[derive(Debug, Clone, Copy, Default)]
struct Moment {
    seconds: u32,
    entries: u64,
}

impl Moment {
    const fn seconds_since(self, earlier: Self) -> u32 {
        self.seconds.saturating_sub(earlier.seconds)
    }

    const fn is_long_after(self, earlier: Self) -> bool {
        self.seconds_since(earlier) > SURVIVED_AFTER.seconds
            || self.entries.saturating_sub(earlier.entries) > SURVIVED_AFTER.entries
    }
}

#[derive(Debug)]
struct Timed {
    hit: Hit,
    at: Moment,
}

/// How a process has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum End {
    Died,
    /// In this line.
    Signalled(u64),
}

/// What came of a start.
#[derive(Debug)]
pub(super) enum Outcome {
    Failed {
        hit: Hit,
        /// The line in which the node had come up before.
        started: Option<u64>,
        /// The cause of the start script, if the node has only lacked what that should have done.
        of_script: Option<Hit>,
    },
    /// The log ends before it shows that this lasts.
    Waiting(Hit),
    /// The node runs, but does not serve all of its data.
    Degraded {
        hits: Vec<Hit>,
        /// The error that has taken a log directory offline.
        directory_error: Option<Hit>,
    },
    /// The log lacks the beginning of the start, and has only a symptom.
    CutOff(Hit),
    /// No row fits.
    Open {
        started: Option<u64>,
        signalled: Option<u64>,
        error: Option<Quote>,
    },
}

#[derive(Debug, Default)]
pub(super) struct Start {
    now: Moment,
    /// The second of the day of the latest entry that has one.
    clock: Option<u32>,
    /// The latest program that has begun.
    stage: Option<Stage>,
    started: Option<u64>,
    /// `None` until a line says either.
    has_leader: Option<bool>,
    end: Option<End>,
    /// The number of the entry with which the process has begun to die.
    fatal_entry: Option<u64>,
    has_exited: bool,
    cause: Option<Timed>,
    /// The cause that the node had when it came up. Another thread may still end the node for it.
    before_up: Option<Timed>,
    of_script: Option<Hit>,
    /// The latest entry of each thing that the node waits for.
    waits: Vec<Timed>,
    waits_since: Option<Moment>,
    gave_up: Option<Hit>,
    error: Option<Quote>,
    has_initialized: bool,
    pub(super) has_formatted: bool,
    /// One entry for each code of data that is not served.
    degradations: Vec<Hit>,
    /// The number of the latest entry with [`Mark::DirectoryError`].
    directory_error_entry: Option<u64>,
    directory_error: Option<Hit>,
    pub(super) note: Option<Hit>,
}

impl Start {
    /// Returns whether the log includes the beginning of this start.
    pub(super) const fn has_beginning(&self) -> bool {
        self.stage.is_some() || self.has_initialized
    }

    pub(super) fn next_entry(&mut self, time: Option<u32>) {
        self.now.entries = self.now.entries.saturating_add(1);
        let Some(time) = time else {
            return;
        };
        let since =
            |clock| time.saturating_add(SECONDS_A_DAY).saturating_sub(clock) % SECONDS_A_DAY;
        let passed = self.clock.map_or(0, since);
        // Threads log slightly out of order, which is no new day.
        if passed < SECONDS_A_DAY - 60 {
            self.now.seconds = self.now.seconds.saturating_add(passed);
            self.clock = Some(time);
        }
    }

    fn is_up(&self) -> bool {
        self.started.is_some() && self.has_leader != Some(false)
    }

    /// Returns whether the lines are known to be those of a start, and not of a node that runs.
    fn is_starting(&self) -> bool {
        !self.is_up() && (self.stage.is_some() || self.has_leader == Some(false))
    }

    pub(super) const fn has_exited(&self) -> bool {
        self.has_exited
    }

    pub(super) const fn lacks_error(&self) -> bool {
        self.error.is_none()
    }

    pub(super) const fn shows_anything(&self) -> bool {
        self.cause.is_some()
            || self.started.is_some()
            || self.end.is_some()
            || self.has_exited
            || !self.waits.is_empty()
            || !self.degradations.is_empty()
    }

    /// Returns whether a program that begins belongs to this start. A script runs several JVMs.
    pub(super) fn goes_on_with(&self, stage: Stage) -> bool {
        let has_run = self.stage == Some(Stage::Node)
            || self.started.is_some()
            || self.has_leader.is_some()
            || !self.degradations.is_empty()
            || self.note.is_some();
        stage != Stage::Script && !has_run && self.end.is_none()
    }

    pub(super) fn mark(&mut self, mark: Mark, number: u64) {
        let was_up = self.is_up();
        match mark {
            Mark::Begins(stage) => {
                self.stage = Some(stage);
                // What came before has not ended the start.
                self.of_script = self.cause.take().map(|it| it.hit).or(self.of_script.take());
                (self.error, self.waits_since) = (None, None);
                self.waits.clear();
            }
            Mark::Initializes => self.has_initialized = true,
            Mark::DirectoryError => self.directory_error_entry = Some(self.now.entries),
            Mark::Formatted => self.has_formatted = true,
            Mark::Formats | Mark::Uncaught | Mark::Harmless => {}
            // Threads may log the two in either order.
            Mark::LacksLeader => self.has_leader = self.has_leader.or(Some(false)),
            Mark::HasLeader => {
                self.has_leader = Some(true);
                // The node has reached a leader, so earlier connection failures explain nothing.
                self.waits
                    .retain(|wait| !wait.hit.is_routine() && !wait.hit.is_symptom());
                self.waits_since.take_if(|_| self.waits.is_empty());
            }
            Mark::Started => self.started = Some(number),
            Mark::Dies => self.die(),
            Mark::Signalled => self.end = self.end.or(Some(End::Signalled(number))),
        }
        if self.is_up() && !was_up {
            self.before_up = self
                .cause
                .take()
                .filter(|it| it.hit.kind == CauseKind::Ends);
            (self.error, self.gave_up, self.waits_since) = (None, None, None);
            self.waits.clear();
        }
    }

    pub(super) fn exit(&mut self) {
        self.die();
        self.has_exited = true;
    }

    fn die(&mut self) {
        self.forget_survived();
        self.end = self.end.or(Some(End::Died));
        self.fatal_entry.get_or_insert(self.now.entries);
    }

    fn forget_survived(&mut self) {
        if !self.is_starting() && self.end.is_none() {
            self.cause.take_if(|cause| self.now.is_long_after(cause.at));
        }
    }

    /// A shutdown has errors of its own.
    const fn is_signalled(&self) -> bool {
        matches!(self.end, Some(End::Signalled(_)))
    }

    /// Returns whether this entry may still explain a sum. Those after the fatal one show its effects.
    fn has_only_a_sum(&self) -> bool {
        let is_in_time = (self.fatal_entry).is_none_or(|fatal| fatal == self.now.entries);
        is_in_time && (self.cause.as_ref()).is_some_and(|it| it.hit.kind == CauseKind::Sums)
    }

    pub(super) fn add_error(&mut self, error: Quote) {
        if !self.is_signalled() {
            self.error.get_or_insert(error);
        }
    }

    pub(super) fn add(&mut self, hit: Hit) {
        if self.is_signalled() {
            return;
        }
        self.forget_survived();
        let at = self.now;
        if hit.kind == CauseKind::Ends && self.directory_error_entry == Some(at.entries) {
            self.directory_error.get_or_insert_with(|| hit.clone());
        }
        match hit.kind {
            CauseKind::Offline | CauseKind::Degrades => self.add_degradation(hit),
            CauseKind::Notes => {
                self.note.get_or_insert(hit);
            }
            // Clients of a node that is up are refused too.
            CauseKind::Refuses | CauseKind::Waits if self.is_up() => {}
            CauseKind::Sums if self.cause.is_none() => {
                let recent = self.before_up.take().filter(|it| !at.is_long_after(it.at));
                let hit = recent.map_or(hit, |it| it.hit);
                self.cause = Some(Timed { hit, at });
            }
            CauseKind::Ends if self.has_only_a_sum() => self.cause = Some(Timed { hit, at }),
            CauseKind::Ends | CauseKind::Quotes | CauseKind::Sums | CauseKind::Refuses => {
                self.cause.get_or_insert(Timed { hit, at });
            }
            CauseKind::GivesUp => {
                self.gave_up.get_or_insert(hit);
            }
            CauseKind::Waits if self.end.is_some() || self.gave_up.is_some() => {}
            CauseKind::Waits => {
                self.waits_since.get_or_insert(at);
                self.waits.retain(|wait| wait.hit.cause != hit.cause);
                self.waits.push(Timed { hit, at });
            }
        }
    }

    fn add_degradation(&mut self, hit: Hit) {
        match self
            .degradations
            .iter_mut()
            .find(|old| old.code == hit.code)
        {
            Some(old) if hit.cause < old.cause => *old = hit,
            Some(_) => {}
            None => self.degradations.push(hit),
        }
    }

    /// Returns the most special thing that the node has waited for to the end, and for how long it has
    /// waited.
    fn wait(&mut self) -> Option<(Hit, u32)> {
        let last = self.waits.last()?.at;
        let lasting = self.waits.drain(..);
        let lasting = lasting.filter(|wait| last.seconds_since(wait.at) <= STUCK_AFTER);
        let wait = lasting.min_by_key(|wait| wait.hit.cause)?;
        let is_current = self.is_starting() || !self.now.is_long_after(last);
        is_current.then_some((wait.hit, last.seconds_since(self.waits_since?)))
    }

    pub(super) fn outcome(mut self) -> Outcome {
        let is_cut_off = !self.has_beginning();
        let has_died = self.end == Some(End::Died);
        let outcome = self.apparent_outcome();
        let has_run = match &outcome {
            // A running node survives the error that takes one of its directories offline.
            Outcome::Failed { .. } => {
                let is_offline = self
                    .degradations
                    .iter()
                    .any(|hit| hit.kind == CauseKind::Offline);
                is_offline && is_cut_off && !has_died && !self.is_starting()
            }
            _ => self.is_up() || !has_died,
        };
        match outcome {
            _ if has_run && !self.degradations.is_empty() => Outcome::Degraded {
                hits: self.degradations,
                directory_error: self.directory_error,
            },
            Outcome::Failed { hit, .. } if is_cut_off && hit.is_symptom() => Outcome::CutOff(hit),
            Outcome::Waiting(hit) if is_cut_off && (hit.is_symptom() || hit.is_routine()) => {
                Outcome::CutOff(hit)
            }
            // The node has given up although the quorum had a leader.
            Outcome::Failed { hit, started, .. }
                if hit.code == Code::NoLeader && self.has_leader == Some(true) =>
            {
                Outcome::Open {
                    started,
                    signalled: None,
                    error: self.error.or(Some(hit.quote)),
                }
            }
            outcome => outcome,
        }
    }

    /// Returns what the errors and the waits suggest, without regard to missing lines or unserved data.
    fn apparent_outcome(&mut self) -> Outcome {
        self.forget_survived();
        let (started, wait) = (self.started.filter(|_| self.is_up()), self.wait());
        let has_died = self.end == Some(End::Died);
        let cause = self.cause.take().filter(|_| has_died || started.is_none());
        let hit = match (cause, self.gave_up.take(), wait) {
            (Some(cause), ..) => Some(cause.hit),
            (None, Some(gave_up), wait) => Some(wait.map_or(gave_up, |(hit, _)| hit)),
            // The warnings of a sound start do not explain an error that no row has.
            (None, None, Some(_)) if has_died && self.error.is_some() => None,
            (None, None, Some((hit, seconds))) if self.is_starting() && seconds >= STUCK_AFTER => {
                Some(hit)
            }
            (None, None, Some((hit, _))) => return Outcome::Waiting(hit),
            (None, None, None) => None,
        };
        let signalled = match self.end {
            Some(End::Signalled(number)) => Some(number),
            _ => None,
        };
        match hit {
            Some(hit) => Outcome::Failed {
                hit,
                started,
                of_script: self.of_script.take(),
            },
            None => Outcome::Open {
                started,
                signalled,
                error: self.error.take(),
            },
        }
    }
}
