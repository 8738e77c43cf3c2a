//! One run, from the request to the report.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::error::FormatError;
use super::notes::{
    Note, note_on_modes, note_on_other_ids, notes_on_newer_versions, notes_on_plan,
    notes_on_request,
};
use super::options::RunOptions;
use super::plan::{Plan, plan_with};
use super::report::{FailedRun, Report, RunResult};
use super::request::Request;
use super::restoration::Restoration;
use super::warnings;
use crate::filesystem::{Durability, Filesystem};
use crate::ids::Entropy;
use crate::layout::Layout;
use crate::log_directories::{
    Adoption, Journal, Outer, Progress, Survey, SurveyError, Unreadable, Walk, confirm,
    observe_nested, observe_unmarked_nested, rehearse,
};

/// The system that a run uses: entropy, a clock and a file system.
pub trait Platform: Entropy {
    /// Returns the file system of the log directories.
    fn filesystem(&self) -> &dyn Filesystem;

    /// Returns the time, in milliseconds since the epoch.
    fn now_ms(&self) -> i64;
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
    /// The run derives the keys of this number of SCRAM credentials, which may take seconds.
    DerivingKeys(usize),
}

/// Carries out a request.
///
/// Every check comes before the first change; `docs/reference/format.md` has the order of the checks. `tell` is
/// called for each event when it happens. The report has the same information as the events.
///
/// # Errors
/// [`FailedRun`], with the report up to the failure.
pub fn run(
    request: &Request,
    options: &RunOptions,
    platform: &mut dyn Platform,
    tell: &mut dyn FnMut(Event<'_>),
) -> Result<Report, Box<FailedRun>> {
    run_restoring(request, options, platform, tell, None)
}

/// Carries out a request that may restore a metadata log.
#[doc(hidden)]
pub fn run_restoring(
    request: &Request,
    options: &RunOptions,
    platform: &mut dyn Platform,
    tell: &mut dyn FnMut(Event<'_>),
    restoration: Option<&mut dyn Restoration>,
) -> Result<Report, Box<FailedRun>> {
    let joiner = request.after_founding(options, platform);
    let mut run = Run::new(joiner.as_ref().unwrap_or(request), options, tell);
    if let Some(restoration) = restoration {
        run.restoration = Some(restoration);
    }
    run.end(|run| {
        options.notes.iter().for_each(|note| run.note(note));
        run.format(platform)
    })
}

/// Checks what a run in a sandbox cannot see from its handles. These are the directories above and
/// below the log directories, and the processes that have locked a log directory.
///
/// If a log directory is locked, or is one level above a node's data, this function makes the same
/// checks as the run itself, up to the first error. Otherwise, it parses no `meta.properties`.
///
/// # Errors
/// [`FailedRun`], if the run is refused.
pub fn check_outside(
    request: &Request,
    options: &RunOptions,
    platform: &mut dyn Platform,
    tell: &mut dyn FnMut(Event<'_>),
) -> Result<(), Box<FailedRun>> {
    check_outside_restoring(request, options, platform, tell, None)
}

/// Does what [`check_outside`] does, for a request that may restore a metadata log.
#[doc(hidden)]
pub fn check_outside_restoring(
    request: &Request,
    options: &RunOptions,
    platform: &mut dyn Platform,
    tell: &mut dyn FnMut(Event<'_>),
    mut restoration: Option<&mut dyn Restoration>,
) -> Result<(), Box<FailedRun>> {
    for note in &options.notes {
        tell(Event::Note(note));
    }
    let mut observed = observe_unmarked_nested(
        platform.filesystem(),
        request.log_directories(),
        request.layout(),
        request.nesting,
    );
    let is_free = |survey: &mut Survey| {
        if let Some(restoration) = &mut restoration {
            restoration.enter(survey);
        }
        let is_hidden_from_guest = survey.foreign().is_some_and(|foreign| {
            foreign.in_use.is_some() || foreign.log_directory_below().is_some()
        });
        !is_hidden_from_guest && claim(survey, options).is_ok()
    };
    if observed.as_mut().is_ok_and(is_free) {
        return Ok(());
    }
    let joiner = request.after_founding(options, platform);
    let mut run = Run::new(joiner.as_ref().unwrap_or(request), options, tell);
    if let Some(restoration) = restoration {
        run.restoration = Some(restoration);
    }
    let decided = run.end(|run| {
        // `tell` has received these notes already, so they are only added to the report.
        for note in &options.notes {
            run.report.add_note(note);
        }
        run.note_request();
        // Releases the locks, since the next survey takes them again.
        drop(observed?);
        let mut survey = run.observe(platform)?;
        run.decide(&mut survey, platform)?.map(drop)
    });
    decided.map(drop)
}

struct Run<'a> {
    request: &'a Request,
    options: &'a RunOptions,
    tell: &'a mut dyn FnMut(Event<'_>),
    report: Report,
    /// The notes on the text of the cluster id, which hold only if no directory has that text.
    unless_on_disk: Vec<Note>,
    restoration: Option<&'a mut dyn Restoration>,
}

impl<'a> Run<'a> {
    fn new(
        request: &'a Request,
        options: &'a RunOptions,
        tell: &'a mut dyn FnMut(Event<'_>),
    ) -> Self {
        Self {
            request,
            options,
            tell,
            report: Report::new(request, options.dry_run),
            unless_on_disk: Vec::new(),
            restoration: None,
        }
    }

    fn end(
        mut self,
        act: impl FnOnce(&mut Self) -> Result<(), FormatError>,
    ) -> Result<Report, Box<FailedRun>> {
        match act(&mut self) {
            Ok(()) => Ok(self.report),
            Err(error) => Err(Box::new(self.report.failed(error))),
        }
    }

    fn note(&mut self, note: &Note) {
        self.report.add_note(note);
        (self.tell)(Event::Note(note));
    }

    fn note_request(&mut self) {
        for note in notes_on_request(self.request) {
            if self.request.layout() == Layout::Kafka && matches!(note, Note::ClusterId(_)) {
                self.unless_on_disk.push(note);
            } else {
                self.note(&note);
            }
        }
    }

    fn note_cluster_id(&mut self, survey: &Survey) {
        let given = self.request.cluster_id();
        if !given.is_some_and(|given| survey.has_cluster_id(&given.text)) {
            for note in core::mem::take(&mut self.unless_on_disk) {
                self.note(&note);
            }
        }
    }

    fn observe(&mut self, platform: &dyn Platform) -> Result<Survey, SurveyError> {
        let request = self.request;
        let mut survey = observe_nested(
            platform.filesystem(),
            request.log_directories(),
            request.layout(),
            request.nesting,
        )?;
        if request.accepts_newer_kafka {
            survey.accept_newer_versions();
        }
        if request.like_kafka_storage {
            survey.adopt_foreign(Adoption::All);
        } else if request.nesting.outer != Outer::None {
            survey.adopt_foreign(Adoption::AroundLogDirectories);
        }
        if let Some(restoration) = &mut self.restoration {
            restoration.enter(&mut survey);
        }
        Ok(survey)
    }

    fn format(&mut self, platform: &mut dyn Platform) -> Result<(), FormatError> {
        self.note_request();
        let mut survey = self.observe(platform)?;
        let planned = self.decide(&mut survey, platform)?;
        if self.options.dry_run {
            let plan = planned?;
            let foresight = rehearse(&plan.steps, &plan.places, &survey)?;
            self.report.foresight = Some(foresight);
            self.report.succeeded(RunResult::Planned);
            return Ok(());
        }
        self.carry_out(planned, &survey, platform)
    }

    /// Locks the log directories, and plans the run. Returns the plan, or the reason why
    /// there is none.
    ///
    /// # Errors
    /// The directories can't be locked.
    fn decide(
        &mut self,
        survey: &mut Survey,
        platform: &mut dyn Platform,
    ) -> Result<Result<Plan, FormatError>, FormatError> {
        let claimed = claim(survey, self.options);
        self.report.add_survey(self.request, survey);
        if !self.options.dry_run {
            claimed.clone()?;
        }
        self.note_cluster_id(survey);
        for (_, cause) in survey.unreadable() {
            self.report.add_unreadable(cause);
            (self.tell)(Event::Unreadable(cause));
        }
        for note in notes_on_newer_versions(self.request, survey) {
            self.note(&note);
        }
        let now_ms = self.options.source_date_ms;
        let now_ms = now_ms.unwrap_or_else(|| platform.now_ms());
        let credentials = self.request.seed().credentials.len();
        if credentials > 0 {
            (self.tell)(Event::DerivingKeys(credentials));
        }
        let restoration = self.restoration.as_deref_mut();
        let planned = plan_with(self.request, survey, platform, now_ms, restoration);
        let planned = planned.and_then(|plan| {
            self.request.require_named(&plan, self.options, platform)?;
            self.review(&plan, survey, platform.filesystem())?;
            self.report.add_plan(self.request, &plan);
            Ok(plan)
        });
        if let Err(FormatError::Ensemble(error)) = &planned
            && let Some(note) = note_on_other_ids(error, survey)
        {
            self.note(&note);
        }
        claimed?;
        Ok(planned)
    }

    /// Reports the notes and warnings about a plan.
    ///
    /// # Errors
    /// [`FormatError::Strict`].
    fn review(
        &mut self,
        plan: &Plan,
        survey: &Survey,
        filesystem: &dyn Filesystem,
    ) -> Result<(), FormatError> {
        let mut notes = warnings::on_plan(self.request, self.options, survey, plan);
        notes.extend(notes_on_plan(self.request, survey, plan));
        notes.extend(note_on_modes(plan, filesystem));
        if let Some(restoration) = &self.restoration {
            notes.extend(restoration.notes().into_iter().map(Note::Restore));
        }
        let reported = self.report.notes.iter().map(|note| note.code);
        let codes = reported.chain(notes.iter().map(Note::code));
        let accepted = warnings::enforce(self.options, plan, codes);
        for mut note in notes {
            // An id that is never written must not be given to other nodes.
            if self.options.dry_run || accepted.is_err() {
                note = note.of_a_dry_run();
            }
            self.note(&note);
        }
        accepted
    }

    fn carry_out(
        &mut self,
        planned: Result<Plan, FormatError>,
        survey: &Survey,
        platform: &dyn Platform,
    ) -> Result<(), FormatError> {
        let confirmed = match &planned {
            Ok(_) | Err(FormatError::AlreadyFormatted { .. }) => confirm(survey)?,
            Err(_) => Durability::Durable,
        };
        let plan = planned?;
        for path in &plan.ignored {
            (self.tell)(Event::Ignored(path));
        }
        for path in &plan.skipped {
            (self.tell)(Event::Skipped(path));
        }
        let applied = self.apply(&plan, survey, platform)?;
        let is_durable = [confirmed, applied] == [Durability::Durable; 2];
        if !is_durable {
            self.note(&Note::DirectoriesNotSynced);
        }
        self.report.durability = Some(if is_durable {
            Durability::Durable
        } else {
            Durability::BestEffort
        });
        self.report.succeeded(if plan.directories.is_empty() {
            RunResult::Unchanged
        } else {
            RunResult::Formatted
        });
        Ok(())
    }

    /// Carries out the steps of a plan. If a step fails, surveys the log directories again, and
    /// adds their state to the report.
    fn apply(
        &mut self,
        plan: &Plan,
        survey: &Survey,
        platform: &dyn Platform,
    ) -> Result<Durability, FormatError> {
        let mut journal = Told {
            tell: self.tell,
            fail_after: self.options.fail_after.as_deref(),
        };
        let mut walk = Walk::new(&plan.steps, &plan.places, survey);
        let mut unchecked = self.restoration.as_deref_mut();
        let taken = loop {
            if let Some(restoration) = unchecked.take_if(|_| walk.publishes_next())
                && let Err(error) = restoration.check(platform.filesystem())
            {
                break Err(error);
            }
            match walk.take_step(&mut journal) {
                Ok(true) => {}
                Ok(false) => break Ok(()),
                Err(error) => break Err(error.into()),
            }
        };
        self.report.changed = walk.has_changed();
        if taken.is_err() {
            match self.observe(platform) {
                Ok(remains) => self.report.add_remains(&remains),
                Err(_) => self.report.add_unknown_remains(),
            }
        }
        taken?;
        Ok(walk.durability())
    }
}

/// Locks the log directories. A dry run only checks that no other process has locked them.
fn claim(survey: &mut Survey, options: &RunOptions) -> Result<(), SurveyError> {
    if options.dry_run {
        survey.require_unlocked()
    } else {
        survey.claim()
    }
}

struct Told<'a> {
    tell: &'a mut dyn FnMut(Event<'_>),
    fail_after: Option<&'a str>,
}

impl Journal for Told<'_> {
    fn begins(&mut self, progress: &Progress) {
        (self.tell)(Event::Progress(progress));
    }

    fn fails_after(&self, name: &str) -> bool {
        self.fail_after == Some(name)
    }
}
