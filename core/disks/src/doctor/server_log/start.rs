//! Tracks one start attempt of a node through its log entries, and decides its outcome.
//!
//! The first fatal cause normally wins. An error is discarded if the node later comes up, or keeps
//! running long after it. A *wait* is a message that healthy nodes also log for a while, such as a
//! failed connection to a controller. It counts as the cause only if the start is stuck.

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::features::KafkaVersion;

use super::causes::{CauseKind, Mark, Stage};
use super::entry::{CauseMatch, Quote};

const SECONDS_PER_DAY: u32 = 24 * 60 * 60;

/// A start that waits this long is stuck. Nodes that start together wait for a few seconds.
const STUCK_AFTER_SECONDS: u32 = 10;

/// A node that has run on for this many seconds or entries after an error has survived it.
const SURVIVED_AFTER: LogPosition = LogPosition {
    seconds: 120,
    entries: 2000,
};

/// A position in the log of a start, or a distance. Without timestamps, only `entries` advances.
#[derive(Debug, Clone, Copy, Default)]
struct LogPosition {
    seconds: u32,
    entries: u64,
}

impl LogPosition {
    const fn seconds_since(self, earlier: Self) -> u32 {
        self.seconds.saturating_sub(earlier.seconds)
    }

    const fn is_long_after(self, earlier: Self) -> bool {
        self.seconds_since(earlier) > SURVIVED_AFTER.seconds
            || self.entries.saturating_sub(earlier.entries) > SURVIVED_AFTER.entries
    }
}

#[derive(Debug)]
struct TimedMatch {
    hit: CauseMatch,
    at: LogPosition,
}

/// The way in which a process has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Termination {
    Died,
    /// A signal stopped it. The value is the line number.
    Signalled(u64),
}

/// The state of a command that has begun after a failed attempt.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum NextCommand {
    #[default]
    None,
    Running,
    Died,
}

/// The outcome of a start attempt.
#[derive(Debug)]
pub(super) enum Outcome {
    Failed {
        hit: CauseMatch,
        /// The number of the line that reported a successful start, if the node failed only later.
        started: Option<u64>,
        /// An error from an earlier stage, such as the start script, after which the start went on.
        script_error: Option<CauseMatch>,
    },
    /// The node is waiting, but the log ends too early to show that it is stuck.
    Waiting(CauseMatch),
    /// The node runs, but does not serve all of its data.
    Degraded {
        hits: Vec<CauseMatch>,
        /// The error that has taken a log directory offline.
        directory_error: Option<CauseMatch>,
    },
    /// The log lacks the beginning of the start, and has only a symptom.
    BeginningMissing(CauseMatch),
    /// The broker has given up although the quorum had a leader. The value is its first error.
    NotAccepted(Quote),
    /// krabka has exited with an error that matches no known cause.
    Exited(Quote),
    /// No known cause matches. `started` and `signalled` are line numbers.
    NoKnownCause {
        started: Option<u64>,
        signalled: Option<u64>,
        error: Option<Quote>,
    },
}

#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub(super) struct StartAttempt {
    now: LogPosition,
    /// The second of the day of the latest entry that has one.
    clock: Option<u32>,
    /// The latest stage that has begun.
    stage: Option<Stage>,
    /// The number of the line that reported a successful start.
    started: Option<u64>,
    /// Whether the node has reached the quorum leader. `None` until a line shows it.
    has_leader: Option<bool>,
    end: Option<Termination>,
    /// The number of the entry that first reported the death of the process.
    fatal_entry: Option<u64>,
    /// The second at which the node announced its exit.
    exit_announced: Option<u32>,
    has_exited: bool,
    /// The error with which krabka has exited.
    exit_error: Option<Quote>,
    next_command: NextCommand,
    /// True if the attempt is only the output of a command after a failed start.
    pub(super) is_later_command: bool,
    /// The best explanation of a failure so far.
    cause: Option<TimedMatch>,
    /// The value of `cause` when the node came up. Another thread may still stop the node because
    /// of it.
    cause_before_up: Option<TimedMatch>,
    script_error: Option<CauseMatch>,
    /// The latest occurrence of each kind of wait.
    waits: Vec<TimedMatch>,
    waits_since: Option<LogPosition>,
    gave_up: Option<CauseMatch>,
    /// The first error, for the case that no known cause matches.
    error: Option<Quote>,
    has_initialized: bool,
    pub(super) has_formatted: bool,
    pub(super) version: Option<KafkaVersion>,
    /// The reasons why data is not served, one for each code.
    degradations: Vec<CauseMatch>,
    /// The number of the latest entry with [`Mark::DirectoryError`].
    directory_error_entry: Option<u64>,
    directory_error: Option<CauseMatch>,
    pub(super) note: Option<CauseMatch>,
}

impl StartAttempt {
    /// Returns whether the log includes the beginning of this start.
    pub(super) const fn has_beginning(&self) -> bool {
        self.stage.is_some() || self.has_initialized
    }

    /// Returns whether a mark shows that a node has run. Clients have scripts and JVMs too.
    pub(super) const fn has_run_node(&self) -> bool {
        self.has_initialized || self.has_leader.is_some() || self.started.is_some()
    }

    /// Advances to the next entry. `time` is its second of the day, which wraps at midnight.
    pub(super) fn next_entry(&mut self, time: Option<u32>) {
        self.now.entries = self.now.entries.saturating_add(1);
        let Some(time) = time else {
            return;
        };
        let since =
            |clock| time.saturating_add(SECONDS_PER_DAY).saturating_sub(clock) % SECONDS_PER_DAY;
        let passed = self.clock.map_or(0, since);
        // A small step back is not a new day: threads log slightly out of order.
        if passed < SECONDS_PER_DAY - 60 {
            self.now.seconds = self.now.seconds.saturating_add(passed);
            self.clock = Some(time);
        }
    }

    pub(super) const fn has_come_up(&self) -> bool {
        self.started.is_some()
    }

    fn is_up(&self) -> bool {
        self.started.is_some() && self.has_leader != Some(false)
    }

    /// Returns whether the node is known to be still starting, as opposed to running.
    fn is_starting(&self) -> bool {
        !self.is_up() && (self.stage.is_some() || self.has_leader == Some(false))
    }

    /// Returns whether the process has died before the current entry.
    pub(super) fn has_died_earlier(&self) -> bool {
        self.is_later_command || (self.fatal_entry).is_some_and(|fatal| fatal < self.now.entries)
    }

    /// Returns whether the process has died, in the current entry or before it.
    const fn has_died(&self) -> bool {
        self.is_later_command || self.fatal_entry.is_some()
    }

    /// Returns whether no process is left that could add an error to the current entry. The lines of
    /// one command form one entry, in which the most specific cause wins.
    pub(super) fn is_between_commands(&self) -> bool {
        self.has_died() && self.next_command != NextCommand::Running
    }

    /// Returns whether the node has announced its exit before the current second. Two appenders may
    /// print one announcement twice, but with the same time.
    pub(super) fn has_announced_exit_earlier(&self) -> bool {
        self.exit_announced
            .is_some_and(|second| second < self.now.seconds)
    }

    /// Records that another command begins. That matters only if this attempt has ended or failed.
    pub(super) fn return_to_shell(&mut self) {
        let has_error = self.cause.is_some() || self.gave_up.is_some() || !self.waits.is_empty();
        if self.has_died() || self.is_signalled() || (has_error && !self.is_up()) {
            self.next_command = NextCommand::Running;
        }
    }

    /// Returns whether this attempt has failed, and another command has begun since.
    pub(super) fn has_returned(&self) -> bool {
        self.next_command != NextCommand::None
    }

    pub(super) const fn has_exited(&self) -> bool {
        self.has_exited
    }

    /// Returns whether an error still matters: as the first one, or as that of a later command.
    pub(super) fn needs_error(&self) -> bool {
        self.error.is_none() || self.has_died() || self.has_returned()
    }

    pub(super) const fn has_events(&self) -> bool {
        self.cause.is_some()
            || self.started.is_some()
            || self.end.is_some()
            || self.has_exited
            || !self.waits.is_empty()
            || !self.degradations.is_empty()
    }

    /// Returns whether `stage` continues this attempt instead of beginning a new one. A start
    /// script runs several JVMs.
    pub(super) fn continues_with(&self, stage: Stage) -> bool {
        let has_run = self.stage == Some(Stage::Node)
            || self.started.is_some()
            || self.has_leader.is_some()
            || !self.degradations.is_empty()
            || self.note.is_some();
        stage != Stage::Script && !has_run && self.end.is_none()
    }

    pub(super) fn mark(&mut self, mark: Mark, line_number: u64) {
        let was_up = self.is_up();
        match mark {
            Mark::Begins(stage) => {
                self.stage = Some(stage);
                self.next_command = NextCommand::None;
                self.is_later_command = false;
                // The next stage has begun, so earlier errors were not fatal.
                self.script_error = self
                    .cause
                    .take()
                    .map(|timed| timed.hit)
                    .or(self.script_error.take());
                self.error = None;
                self.waits_since = None;
                self.waits.clear();
            }
            Mark::Initializes => self.has_initialized = true,
            Mark::DirectoryError => self.directory_error_entry = Some(self.now.entries),
            Mark::Formatted => self.has_formatted = true,
            Mark::Formats(_) | Mark::Uncaught | Mark::Harmless => {}
            // Threads may log `LacksLeader` and `HasLeader` in either order.
            Mark::LacksLeader => self.has_leader = self.has_leader.or(Some(false)),
            Mark::HasLeader => {
                self.has_leader = Some(true);
                // The node has reached a leader, so earlier connection failures explain nothing.
                self.waits
                    .retain(|wait| !wait.hit.is_routine() && !wait.hit.is_symptom());
                self.waits_since.take_if(|_| self.waits.is_empty());
            }
            Mark::Started => self.started = Some(line_number),
            Mark::Dies => self.die(),
            Mark::Exits => {
                self.exit_announced = Some(self.now.seconds);
                self.die();
            }
            Mark::Signalled => self.end = self.end.or(Some(Termination::Signalled(line_number))),
        }
        if self.is_up() && !was_up {
            self.cause_before_up = self
                .cause
                .take()
                .filter(|timed| timed.hit.kind == CauseKind::Fatal);
            self.error = None;
            self.gave_up = None;
            self.waits_since = None;
            self.waits.clear();
        }
    }

    pub(super) fn exit(&mut self) {
        self.die();
        self.has_exited = true;
    }

    pub(super) fn exit_with(&mut self, error: Quote) {
        self.exit();
        self.exit_error = Some(error);
    }

    fn die(&mut self) {
        if self.has_returned() {
            self.next_command = NextCommand::Died;
        }
        self.discard_survived_cause();
        self.end = self.end.or(Some(Termination::Died));
        self.fatal_entry.get_or_insert(self.now.entries);
    }

    /// Discards the cause if the node has kept running long after it.
    fn discard_survived_cause(&mut self) {
        if !self.is_starting() && self.end.is_none() {
            self.cause.take_if(|cause| self.now.is_long_after(cause.at));
        }
    }

    /// Errors after a signal are ignored, because the shutdown itself causes them.
    const fn is_signalled(&self) -> bool {
        matches!(self.end, Some(Termination::Signalled(_)))
    }

    /// Returns whether the cause so far is only a summary that the current entry may replace.
    /// Entries after the fatal one may not, since they show its effects.
    fn can_replace_summary(&self) -> bool {
        let is_in_time = (self.fatal_entry).is_none_or(|fatal| fatal == self.now.entries);
        is_in_time
            && (self.cause.as_ref()).is_some_and(|timed| timed.hit.kind == CauseKind::Summary)
    }

    /// Returns whether `hit` has the reason for a failed handshake, which Kafka logs only afterwards.
    fn refines_cause(&self, hit: &CauseMatch) -> bool {
        let is_more_general = |old: &TimedMatch| {
            old.hit.code == Code::TlsHandshake
                && old.hit.code == hit.code
                && hit.cause_index < old.hit.cause_index
        };
        self.cause.as_ref().is_some_and(is_more_general)
    }

    pub(super) fn add_error(&mut self, error: Quote) {
        if !self.is_signalled() {
            self.error.get_or_insert(error);
        }
    }

    pub(super) fn add(&mut self, hit: CauseMatch) {
        if self.is_signalled() {
            return;
        }
        self.discard_survived_cause();
        let at = self.now;
        if hit.kind == CauseKind::Fatal && self.directory_error_entry == Some(at.entries) {
            self.directory_error.get_or_insert_with(|| hit.clone());
        }
        match hit.kind {
            CauseKind::Offline | CauseKind::Degraded => self.add_degradation(hit),
            // The node keeps its losses, which outlast this start.
            CauseKind::Erased => {}
            CauseKind::Disconnected => {
                // A start may not need the connection, and come up without it.
                self.add_degradation(hit.clone());
                if !self.is_up() {
                    self.cause.get_or_insert(TimedMatch { hit, at });
                }
            }
            CauseKind::Note => {
                self.note.get_or_insert(hit);
            }
            // A running node logs the same messages about misconfigured clients.
            CauseKind::Rejected | CauseKind::Waiting if self.is_up() => {}
            CauseKind::Summary if self.cause.is_none() => {
                let recent = self
                    .cause_before_up
                    .take()
                    .filter(|timed| !at.is_long_after(timed.at));
                let hit = recent.map_or(hit, |timed| timed.hit);
                self.cause = Some(TimedMatch { hit, at });
            }
            CauseKind::Fatal if self.can_replace_summary() || self.refines_cause(&hit) => {
                self.cause = Some(TimedMatch { hit, at });
            }
            CauseKind::Fatal
            | CauseKind::FatalWithInput
            | CauseKind::Summary
            | CauseKind::Rejected => {
                self.cause.get_or_insert(TimedMatch { hit, at });
            }
            CauseKind::GaveUp => {
                self.gave_up.get_or_insert(hit);
            }
            CauseKind::Waiting if self.end.is_some() || self.gave_up.is_some() => {}
            CauseKind::Waiting => {
                self.waits_since.get_or_insert(at);
                self.waits
                    .retain(|wait| wait.hit.cause_index != hit.cause_index);
                self.waits.push(TimedMatch { hit, at });
            }
        }
    }

    fn add_degradation(&mut self, hit: CauseMatch) {
        match self
            .degradations
            .iter_mut()
            .find(|old| old.code == hit.code)
        {
            Some(old) if hit.cause_index < old.cause_index => *old = hit,
            Some(_) => {}
            None => self.degradations.push(hit),
        }
    }

    /// Returns the most specific wait that lasted to the end, and the total seconds of waiting.
    fn take_final_wait(&mut self) -> Option<(CauseMatch, u32)> {
        let last = self.waits.last()?.at;
        let lasting = self.waits.drain(..);
        let lasting = lasting.filter(|wait| last.seconds_since(wait.at) <= STUCK_AFTER_SECONDS);
        let wait = lasting.min_by_key(|wait| wait.hit.cause_index)?;
        let is_current = self.is_starting() || !self.now.is_long_after(last);
        is_current.then_some((wait.hit, last.seconds_since(self.waits_since?)))
    }

    /// Decides the outcome after the last entry of this attempt.
    pub(super) fn outcome(mut self) -> Outcome {
        let lacks_beginning = !self.has_beginning();
        let has_died = self.end == Some(Termination::Died);
        let outcome = match (self.apparent_outcome(), self.exit_error.take()) {
            (Outcome::NoKnownCause { .. } | Outcome::Waiting(_), Some(error)) => {
                return Outcome::Exited(error);
            }
            (outcome, _) => outcome,
        };
        let has_run = match &outcome {
            // A running node survives the error that takes one of its directories offline.
            Outcome::Failed { .. } => {
                let is_offline = self
                    .degradations
                    .iter()
                    .any(|hit| hit.kind == CauseKind::Offline);
                is_offline && lacks_beginning && !has_died && !self.is_starting()
            }
            _ => self.is_up() || !has_died,
        };
        match outcome {
            _ if has_run && !self.degradations.is_empty() => Outcome::Degraded {
                hits: self.degradations,
                directory_error: self.directory_error,
            },
            Outcome::Failed { hit, .. } if lacks_beginning && hit.is_symptom() => {
                Outcome::BeginningMissing(hit)
            }
            Outcome::Waiting(hit) if lacks_beginning && (hit.is_symptom() || hit.is_routine()) => {
                Outcome::BeginningMissing(hit)
            }
            // The node has given up although the quorum had a leader.
            Outcome::Failed { hit, started, .. }
                if hit.code == Code::NoLeader && self.has_leader == Some(true) =>
            {
                let error = self.error.unwrap_or(hit.quote);
                if hit.kind == CauseKind::GaveUp && started.is_none() {
                    return Outcome::NotAccepted(error);
                }
                Outcome::NoKnownCause {
                    started,
                    signalled: None,
                    error: Some(error),
                }
            }
            outcome => outcome,
        }
    }

    /// Returns the outcome that the errors and waits suggest, ignoring a missing beginning and
    /// unserved data.
    fn apparent_outcome(&mut self) -> Outcome {
        self.discard_survived_cause();
        let started = self.started.filter(|_| self.is_up());
        let wait = self.take_final_wait();
        let has_died = self.end == Some(Termination::Died);
        let cause = self.cause.take().filter(|_| has_died || started.is_none());
        let hit = match (cause, self.gave_up.take(), wait) {
            (Some(cause), ..) => Some(cause.hit),
            (None, Some(gave_up), wait) => Some(wait.map_or(gave_up, |(hit, _)| hit)),
            // Routine waits do not explain why a node died with an unknown error.
            (None, None, Some(_)) if has_died && self.error.is_some() => None,
            (None, None, Some((hit, seconds)))
                if self.is_starting() && seconds >= STUCK_AFTER_SECONDS =>
            {
                Some(hit)
            }
            (None, None, Some((hit, _))) => return Outcome::Waiting(hit),
            (None, None, None) => None,
        };
        let signalled = match self.end {
            Some(Termination::Signalled(line_number)) => Some(line_number),
            _ => None,
        };
        match hit {
            Some(hit) => Outcome::Failed {
                hit,
                started,
                script_error: self.script_error.take(),
            },
            None => Outcome::NoKnownCause {
                started,
                signalled,
                error: self.error.take(),
            },
        }
    }
}
