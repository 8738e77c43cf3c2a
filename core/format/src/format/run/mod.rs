//! One run, from the request to the report: survey, plan, review, apply.
//!
//! Only the last step changes anything on disk, so a refused run leaves no trace (INV-4). That step
//! reviews the real entries before it stages any file: see [`real_entries`].

mod real_entries;
mod requests;

use alloc::boxed::Box;
use alloc::vec::Vec;

use self::requests::Requests;
use super::consent::{Consent, asks_for_consent, is_about_disk};
use super::disk_proof::{DiskEvidence, NoDiskMissing, Unproven};
use super::error::FormatError;
use super::notes::{
    Outcomes, directories_not_synced, names_generated_id, note_on_id_mismatch,
    notes_on_newer_versions, notes_on_stored_values, review_plan, without_generated_id,
};
use super::options::RunOptions;
use super::plan::{Plan, plan};
use super::platform::{Event, Platform};
use super::report::{FailedRun, Report, RunResult};
use super::request::CheckedRequest;
use crate::diagnostics::Diagnostic;
use crate::filesystem::Durability;
use crate::layout::Layout;
use crate::log_directories::{
    Adoption, AllowedParents, FormerId, PathSource, Progress, ProgressListener, Step, Survey,
    SurveyError, SurveyedDirectory, Unreadable, Walk, confirm, observe, rehearse,
};
use crate::{Code, Note};

/// Runs all steps of a format.
///
/// # Errors
/// [`FailedRun`], with the report up to the failure.
pub fn run_checked(
    request: &CheckedRequest,
    options: &RunOptions,
    platform: &mut dyn Platform,
    emit: &mut dyn FnMut(Event<'_>),
) -> Result<Report, Box<FailedRun>> {
    let mut run = Run::start(request, options, platform, emit);
    let result = plan_and_review(&mut run, platform)
        .and_then(|(survey, plan)| run.apply(&plan, &survey, platform));
    run.finish(result)
}

/// Runs the steps before the first write.
///
/// # Errors
/// The directories, a value or a warning refuse the format.
pub fn plan_and_review(
    run: &mut Run<'_>,
    platform: &mut dyn Platform,
) -> Result<(Survey, Plan), FormatError> {
    let survey = run.survey(platform)?;
    let plan = run.plan(&survey, platform)?;
    let notes = run.notes_on_plan(&plan, &survey, platform);
    run.review(&plan, &survey, notes, platform)?;
    Ok((survey, plan))
}

/// The steps of a run, and its report so far. A command that adds a step of its own calls them in
/// the same order as [`run_checked`].
#[derive(derive_more::Debug)]
pub struct Run<'a> {
    requests: Requests<'a>,
    /// True if the survey has found the metadata log directory unformatted.
    is_new_node: bool,
    options: &'a RunOptions,
    #[debug(skip)]
    emit: &'a mut dyn FnMut(Event<'_>),
    report: Report,
    /// What the run has reported so far. The report has a view of each.
    diagnostics: Vec<Diagnostic>,
    /// The lock that would stop the real run. A dry run shows its plan before it ends with this
    /// error.
    lock_conflict: Option<SurveyError>,
    unreadable_metadata: Option<Unreadable>,
    /// The warning that names a generated cluster id. It waits until the id is about to be published,
    /// since one that is never written must not be given to other nodes.
    generated_id: Option<Diagnostic>,
    /// Without it, a node that has run gets a directory only with consent (INV-18).
    proof: Result<NoDiskMissing, Unproven>,
    /// The consent that a refusal about a disk offers.
    consent: Consent,
}

impl<'a> Run<'a> {
    /// Starts a run, and emits the notes on its input.
    pub fn start(
        request: &'a CheckedRequest,
        options: &'a RunOptions,
        platform: &dyn Platform,
        emit: &'a mut dyn FnMut(Event<'_>),
    ) -> Self {
        for note in &options.notes {
            emit(Event::Note(&note.into()));
        }
        Self::after_input_notes(request, options, platform, emit)
    }

    /// Starts a run whose caller has already emitted the notes on the input.
    pub(super) fn after_input_notes(
        request: &'a CheckedRequest,
        options: &'a RunOptions,
        platform: &dyn Platform,
        emit: &'a mut dyn FnMut(Event<'_>),
    ) -> Self {
        let requests = Requests::new(request, options, platform);
        let mut report = Report::new(requests.get(false), options.dry_run);
        report.add_notes_before(&Vec::from_iter(options.notes.iter().map(Note::from)));
        Self {
            consent: Consent::new(request.node_id, platform),
            requests,
            is_new_node: false,
            options,
            emit,
            report,
            diagnostics: options.notes.clone(),
            lock_conflict: None,
            unreadable_metadata: None,
            generated_id: None,
            proof: Err(Unproven::LogNotRead),
        }
    }

    /// Step 1: finds the state of each log directory, and locks those that the run may change.
    ///
    /// # Errors
    /// A directory cannot be observed or locked.
    pub fn survey(&mut self, platform: &dyn Platform) -> Result<Survey, FormatError> {
        let observed = survey_directories(self.request(), platform).map(|mut survey| {
            let locked = lock(&mut survey, self.options);
            (survey, locked)
        });
        let directories = match &observed {
            Ok((survey, _)) => survey.directories.as_slice(),
            Err(_) => &[],
        };
        self.is_new_node = directories.first().is_some_and(SurveyedDirectory::is_new);
        let (cluster_id_notes, other_notes): (Vec<Diagnostic>, Vec<Diagnostic>) =
            notes_on_stored_values(self.request(), directories)
                .into_iter()
                .partition(|note| {
                    self.request().layout == Layout::Kafka
                        && matches!(note.code(), Code::ClusterIdRespelled | Code::ClusterIdText)
                });
        self.emit_notes(other_notes);

        let (mut survey, locked) = observed?;
        if self.options.inherit_owner {
            survey.inherit_owners();
        }
        survey.sets_modes = platform.filesystem().sets_modes();
        survey.prepare_permissions(platform.filesystem());
        survey.detect_history();
        self.report
            .add_survey(self.requests.get(self.is_new_node), &survey);
        if self.options.dry_run {
            self.lock_conflict = locked.err();
        } else {
            locked?;
        }

        // Kafka accepts any text as a cluster id, so an odd id that is already stored needs no
        // note.
        let given_id = self.request().cluster_id();
        if !given_id.is_some_and(|given| survey.has_cluster_id(&given.text)) {
            self.emit_notes(cluster_id_notes);
        }
        for (_, cause) in survey.unreadable() {
            self.report.add_unreadable(cause);
            (self.emit)(Event::Unreadable(cause));
        }
        self.emit_notes(notes_on_newer_versions(self.request(), &survey));
        Ok(survey)
    }

    /// Adds what the node's metadata log shows about the directories of the survey. Only a command that
    /// reads the log has this step.
    pub fn add_evidence(&mut self, survey: &mut Survey, evidence: DiskEvidence) {
        self.proof = evidence.proof;
        for (directory, id) in survey.directories.iter_mut().zip(evidence.former_ids) {
            directory.former_id = id;
        }
        // A replaced node may have been given a copy of another node's log. It must not get the vote of
        // its lost disk.
        if self.request().is_replaced
            && let Some(metadata) = survey.directories.first_mut()
        {
            metadata.former_id = FormerId::Unknown;
        }
    }

    /// Step 2: checks the directories against the request, and decides every byte to write.
    ///
    /// # Errors
    /// The directories contradict the request, or the run needs an invalid value.
    pub fn plan(
        &mut self,
        survey: &Survey,
        platform: &mut dyn Platform,
    ) -> Result<Plan, FormatError> {
        self.request()
            .require_clock(survey, self.options, platform)?;
        let credentials = self.request().seed().credentials.len();
        let metadata = survey.directories.first();
        if credentials > 0 && metadata.is_some_and(SurveyedDirectory::is_new) {
            (self.emit)(Event::DerivingKeys(credentials));
        }
        let now_ms = self.now_ms(platform);
        let run_jobs = platform.job_runner();
        plan(self.request(), survey, platform, now_ms, run_jobs)
            .map_err(|error| self.handle_plan_error(error, survey))
    }

    /// Returns the notes and warnings to pass to [`Self::review`], for a plan from [`Self::plan`].
    pub fn notes_on_plan(
        &self,
        plan: &Plan,
        survey: &Survey,
        platform: &dyn Platform,
    ) -> Vec<Diagnostic> {
        review_plan(
            self.request(),
            self.options,
            survey,
            plan,
            self.proof.as_ref(),
            platform.filesystem(),
        )
    }

    /// Step 3: reports the notes on a plan, and refuses it if the user has not accepted them.
    ///
    /// # Errors
    /// A warning or `--found-until` refuses the plan.
    pub fn review(
        &mut self,
        plan: &Plan,
        survey: &Survey,
        mut notes: Vec<Diagnostic>,
        platform: &dyn Platform,
    ) -> Result<(), FormatError> {
        if !plan.directories.is_empty() {
            notes.splice(..0, self.options.argument_notes.iter().cloned());
        }
        if self.proof.is_err()
            && !notes.iter().any(|note| self.refuses_any_consent(note))
            && let Err(refusal) =
                self.request()
                    .require_replaced_node(survey, self.options, platform)
        {
            // These say why the proof is missing. The other notes concern a plan that is void.
            notes.retain(|note| is_about_disk(note.code()));
            self.emit_notes(notes);
            return Err(refusal);
        }
        let verdict = self.require_consent(plan, &notes, false);
        if self.options.dry_run || verdict.is_err() {
            self.emit_notes(notes.into_iter().map(without_generated_id));
        } else {
            self.generated_id = notes.extract_if(.., |note| names_generated_id(note)).next();
            self.emit_notes(notes);
        }
        verdict?;
        self.report
            .add_plan(self.requests.get(self.is_new_node), plan);
        Ok(())
    }

    /// Step 4: carries out the plan. A dry run only checks whether its steps could succeed.
    ///
    /// # Errors
    /// A step has failed.
    pub fn apply(
        &mut self,
        plan: &Plan,
        survey: &Survey,
        platform: &dyn Platform,
    ) -> Result<(), FormatError> {
        let mut outcomes = Outcomes::predict(survey, plan);
        if !platform.filesystem().sets_modes() || outcomes.shares_credentials() {
            self.report.mark_credentials_shared();
        }
        if self.options.dry_run {
            return self.dry_run(plan, survey, &outcomes);
        }
        let existing_durability = confirm(survey)?;
        for path in &plan.ignored {
            (self.emit)(Event::Ignored(path));
        }
        for path in &plan.skipped {
            (self.emit)(Event::Skipped(path));
        }
        let new_durability = self.execute_steps(plan, survey, &mut outcomes, platform)?;
        self.emit_notes(outcomes.notes());
        if existing_durability == Durability::Durable && new_durability == Durability::Durable {
            self.report.durability = Some(Durability::Durable);
        } else {
            self.report.durability = Some(Durability::BestEffort);
            self.emit_notes([directories_not_synced()]);
        }
        self.report.mark_succeeded(if plan.directories.is_empty() {
            RunResult::Unchanged
        } else {
            RunResult::Formatted
        });
        Ok(())
    }

    /// Returns what the run has reported so far.
    pub fn diagnostics(&self) -> &[Diagnostic] {
        &self.diagnostics
    }

    /// Ends the run with the result of its steps.
    ///
    /// # Errors
    /// The error of `result`, with the report.
    pub fn finish(mut self, result: Result<(), FormatError>) -> Result<Report, Box<FailedRun>> {
        if let Some(unpublished) = self.generated_id.take() {
            self.emit_notes([without_generated_id(unpublished)]);
            self.report.forget_cluster_id();
        }
        let error = self.lock_conflict.map(FormatError::from).or(result.err());
        match error {
            None => Ok(self.report),
            Some(error) => Err(Box::new(
                self.report.into_failed_run(error, self.unreadable_metadata),
            )),
        }
    }

    fn request(&self) -> &CheckedRequest {
        self.requests.get(self.is_new_node)
    }

    fn emit_notes(&mut self, notes: impl IntoIterator<Item = Diagnostic>) {
        for note in notes {
            let view = Note::from(&note);
            self.report.add_note(&view);
            (self.emit)(Event::Note(&view));
            self.diagnostics.push(note);
        }
    }

    /// Returns whether a note refuses the run even with `--replaced-nodes`, which must then not be offered.
    fn refuses_any_consent(&self, note: &Diagnostic) -> bool {
        matches!(
            note.code(),
            Code::VolumeNotMounted | Code::SoleVoterLogElsewhere
        ) && self.options.refuses(note)
    }

    /// Refuses a run that would write despite a warning, among the reported ones or the `new` ones.
    fn require_consent(
        &self,
        plan: &Plan,
        new: &[Diagnostic],
        is_staged: bool,
    ) -> Result<(), FormatError> {
        let notes = self.diagnostics.iter().chain(new);
        // No node starts with a misplaced log, so this one refusal blocks no restart.
        let notes = notes.filter(|note| {
            !plan.directories.is_empty() || note.code() == Code::SoleVoterLogElsewhere
        });
        let is_replaced = self.request().is_replaced;
        let codes = self.options.unaccepted(is_replaced, notes.clone());
        if codes.is_empty() {
            return Ok(());
        }
        let mut refusing = notes.filter(|note| codes.contains(&note.code()));
        let offers_consent = !is_replaced
            && refusing.clone().any(asks_for_consent)
            && !refusing.any(|note| self.refuses_any_consent(note));
        Err(FormatError::Warnings {
            codes,
            consent: offers_consent.then_some(self.consent),
            is_strict: self.options.strict,
            is_staged,
        })
    }

    fn now_ms(&self, platform: &dyn Platform) -> i64 {
        let fixed = self.options.source_date_ms;
        fixed.unwrap_or_else(|| platform.now_ms())
    }

    /// Emits the notes and makes the syncs that a refusal needs. Returns the error that ends the
    /// run.
    fn handle_plan_error(&mut self, error: FormatError, survey: &Survey) -> FormatError {
        match &error {
            FormatError::Ensemble(mismatch) => {
                self.emit_notes(note_on_id_mismatch(mismatch, self.request(), survey));
            }
            FormatError::MetadataLogDirectory { .. } => {
                let unreadable = survey.unreadable_metadata();
                self.unreadable_metadata = unreadable.map(|(_, cause)| cause.clone());
            }
            // "Already formatted" has to remain true after a power failure.
            FormatError::AlreadyFormatted { .. } if !self.options.dry_run => {
                if let Err(not_synced) = confirm(survey) {
                    return not_synced.into();
                }
            }
            _ => {}
        }
        error
    }

    fn dry_run(
        &mut self,
        plan: &Plan,
        survey: &Survey,
        outcomes: &Outcomes<'_>,
    ) -> Result<(), FormatError> {
        if let Some(conflict) = self.lock_conflict.take() {
            return Err(conflict.into());
        }
        self.report.foresight = Some(rehearse(&plan.steps, &plan.places, survey)?);
        self.emit_notes(outcomes.notes());
        self.report.mark_succeeded(RunResult::Planned);
        Ok(())
    }

    /// Executes the steps of a plan. After a failure, records the state on disk in the report.
    fn execute_steps(
        &mut self,
        plan: &Plan,
        survey: &Survey,
        outcomes: &mut Outcomes<'_>,
        platform: &dyn Platform,
    ) -> Result<Durability, FormatError> {
        let mut walk = Walk::new(&plan.steps, &plan.places, survey);
        let mut result = self
            .create_directories(&mut walk, plan, outcomes)
            .and_then(|()| self.stage(&mut walk))
            .and_then(|()| self.publish(&mut walk));
        self.report.changed = walk.has_changed();
        if let Err(FormatError::Warnings { .. }) = result {
            match walk.take_back() {
                Ok(()) => self.report.changed = false,
                Err(error) => result = Err(error.into()),
            }
        }
        if result.is_err() {
            match survey_directories(self.request(), platform) {
                Ok(after_failure) => self.report.add_state_after_failure(&after_failure),
                Err(_) => self.report.add_unknown_state_after_failure(),
            }
        }
        result.map(|()| walk.durability())
    }

    /// Executes the steps that create the log directories, and reviews what new entries get there.
    fn create_directories(
        &mut self,
        walk: &mut Walk<'_>,
        plan: &Plan,
        outcomes: &mut Outcomes<'_>,
    ) -> Result<(), FormatError> {
        while let Some(step) = walk.next_step() {
            match step {
                Step::Announce(_) => return self.review_trials(walk, plan, outcomes),
                Step::CreateDirectory { parent, name } => {
                    self.review_new_owner(walk, plan, outcomes, *parent, name)?;
                }
                _ => {}
            }
            walk.take_step(&mut self.listener())?;
        }
        Ok(())
    }

    /// Executes the steps before the first `meta.properties` gets its name.
    fn stage(&mut self, walk: &mut Walk<'_>) -> Result<(), FormatError> {
        let is_staging = |step: &Step| !matches!(step, Step::Publish { .. });
        while walk.next_step().is_some_and(is_staging) {
            walk.take_step(&mut self.listener())?;
        }
        Ok(())
    }

    fn publish(&mut self, walk: &mut Walk<'_>) -> Result<(), FormatError> {
        let generated_id = self.generated_id.take();
        self.emit_notes(generated_id);
        while walk.take_step(&mut self.listener())? {}
        Ok(())
    }

    fn listener(&mut self) -> ProgressEvents<'_> {
        ProgressEvents {
            emit: self.emit,
            fail_after: self.options.fail_after.as_deref(),
        }
    }
}

/// Reads the state of the log directories, with the request's policy on foreign entries.
fn survey_directories(
    request: &CheckedRequest,
    platform: &dyn Platform,
) -> Result<Survey, SurveyError> {
    let mut survey = observe(
        platform.filesystem(),
        request.log_directories(),
        request.layout(),
        request.nesting,
    )?;
    if request.accepts_newer_kafka() {
        survey.accept_newer_versions();
    }
    if request.like_kafka_storage {
        survey.path_source = PathSource::Configuration;
        survey.adopt_foreign(Adoption::All);
    } else if request.nesting.outer != AllowedParents::None {
        survey.adopt_foreign(Adoption::ParentsOfLogDirectories);
    } else if request.adds_kafka_checkpoint() {
        survey.adopt_foreign(Adoption::KafkaCheckpoint);
    }
    Ok(survey)
}

/// Locks the log directories. A dry run only checks that no other process has locked them.
pub(super) fn lock(survey: &mut Survey, options: &RunOptions) -> Result<(), SurveyError> {
    if options.dry_run {
        survey.require_unlocked()
    } else {
        survey.claim()
    }
}

/// Turns the progress of the steps into events.
struct ProgressEvents<'a> {
    emit: &'a mut dyn FnMut(Event<'_>),
    fail_after: Option<&'a str>,
}

impl ProgressListener for ProgressEvents<'_> {
    fn begins(&mut self, progress: &Progress) {
        (self.emit)(Event::Progress(progress));
    }

    fn fails_after(&self, name: &str) -> bool {
        self.fail_after == Some(name)
    }
}
