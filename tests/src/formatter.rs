//! A format that a test advances step by step, to try the interleavings of concurrent runs.

use std::cell::OnceCell;
use std::fmt::Debug;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use krabka_format_formatter::filesystem::{Filesystem as _, Identity};
use krabka_format_formatter::format::run_in_turn;
use krabka_format_formatter::ids::{Entropy, EntropyError};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::format::{CheckedRequest, FormatError, Plan, plan};
use krabka_format_formatter::internal::log_directories::{
    self, Nesting, Survey, Walk, confirm, observe,
};

use crate::memory::SimulatedFilesystem;
use crate::platform::FIXED_MS;

const PARTITION: &str = "__cluster_metadata-0";

/// A survey and its plan, kept while the run applies the plan.
pub type PlanCell = OnceCell<(Survey, Plan)>;

/// A run that advances only when a test advances it.
#[allow(missing_debug_implementations, reason = "it is never printed")]
pub struct SteppedFormat<'a> {
    /// The disk, as the process of this run sees it.
    disk: SimulatedFilesystem,
    request: CheckedRequest,
    entropy: ProcessEntropy,
    planned: &'a PlanCell,
    progress: Progress<'a>,
    /// The directory of the metadata log after the last step of this run. If another run replaced
    /// it since, this run may still have a handle on the old directory.
    partition: Option<Identity>,
    steps_taken: usize,
}

enum Progress<'a> {
    NotStarted,
    Surveyed(Survey),
    Applying(Walk<'a>),
    Ended(Result<(), (u8, String)>),
}

impl<'a> SteppedFormat<'a> {
    /// Creates a run that has not begun, in the process with this number. Each process generates
    /// its own ids.
    pub fn new(
        disk: &SimulatedFilesystem,
        process: u8,
        request: CheckedRequest,
        planned: &'a PlanCell,
    ) -> Self {
        Self {
            disk: disk.for_process(process),
            request,
            entropy: ProcessEntropy {
                process,
                draw_count: 0,
            },
            planned,
            progress: Progress::NotStarted,
            partition: None,
            steps_taken: 0,
        }
    }

    /// Returns the result, if the run has ended. An error has the exit code and the message.
    pub fn ended(&self) -> Option<&Result<(), (u8, String)>> {
        match &self.progress {
            Progress::Ended(outcome) => Some(outcome),
            _ => None,
        }
    }

    /// Ends the run at once, like a signal.
    pub fn kill(&mut self) {
        self.progress = Progress::Ended(Err((0, "killed".to_owned())));
        self.disk.end_process();
    }

    /// Advances the run once. The first time, it surveys the disk. The second time,
    /// it locks the directories and plans. Each later time, it applies one step.
    pub fn advance(&mut self) {
        let current = std::mem::replace(&mut self.progress, Progress::NotStarted);
        self.progress = match self.next(current) {
            Ok(progress) => progress,
            Err(error) => {
                Progress::Ended(Err((error.code().exit_code().number(), error.to_string())))
            }
        };
        if self.ended().is_some() {
            self.disk.end_process();
        }
        self.steps_taken += 1;
        self.partition = self.current_partition();
    }

    fn next(&mut self, progress: Progress<'a>) -> Result<Progress<'a>, FormatError> {
        Ok(match progress {
            Progress::NotStarted => Progress::Surveyed(observe(
                &self.disk,
                self.request.log_directories(),
                self.request.layout(),
                Nesting::default(),
            )?),
            Progress::Surveyed(mut survey) => {
                survey.claim()?;
                let plan = plan(
                    &self.request,
                    &survey,
                    &mut self.entropy,
                    FIXED_MS,
                    run_in_turn,
                )?;
                confirm(&survey)?;
                let (survey, plan) = self.planned.get_or_init(|| (survey, plan));
                Progress::Applying(Walk::new(&plan.steps, &plan.places, survey))
            }
            Progress::Applying(mut walk) => {
                if walk.take_step(&mut |_: &log_directories::Progress| {})? {
                    Progress::Applying(walk)
                } else {
                    Progress::Ended(Ok(()))
                }
            }
            ended @ Progress::Ended(_) => ended,
        })
    }

    fn current_partition(&self) -> Option<Identity> {
        let metadata = self.request.log_directories().first()?;
        let opened = self.disk.open(&join(metadata, PARTITION)).ok()?;
        let exists = opened.missing.is_empty();
        exists.then(|| opened.directory.identity().ok()).flatten()
    }

    /// Returns a text that describes the state of this run. The rest of the run
    /// depends only on this state and on the disk.
    pub fn fingerprint(&self) -> String {
        let phase: &dyn Debug = match &self.progress {
            Progress::NotStarted => &"begun",
            Progress::Surveyed(survey) => &states(survey),
            Progress::Applying(_) => &"walking",
            Progress::Ended(outcome) => return format!("{outcome:?}"),
        };
        let plan = self.planned.get().map(|(_, plan)| hash(&plan.steps));
        let replaced = self.partition != self.current_partition();
        format!("{phase:?} {plan:?} {} {replaced}", self.steps_taken)
    }
}

/// Formats the states of the directories, without their handles.
fn states(survey: &Survey) -> String {
    let states: Vec<_> = survey
        .directories
        .iter()
        .map(|directory| &directory.state)
        .collect();
    format!("{states:?}")
}

/// Hashes the `Debug` text of a value.
pub fn hash(value: &impl Debug) -> u64 {
    let mut hasher = DefaultHasher::new();
    format!("{value:?}").hash(&mut hasher);
    hasher.finish()
}

/// Reproducible entropy. Each draw of each run is different.
struct ProcessEntropy {
    process: u8,
    draw_count: u8,
}

impl Entropy for ProcessEntropy {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        self.draw_count += 1;
        let mut bytes = [self.process; 16];
        bytes[5] = self.draw_count;
        Ok(bytes)
    }
}
