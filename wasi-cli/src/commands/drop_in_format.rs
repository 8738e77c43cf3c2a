//! The steps of `kafka-storage format` before its first write, which `check` runs too.
//!
//! With the configuration available, it has one more step than a format with flags: `doctor`
//! examines the planned result, and each failure that it predicts becomes a warning (INV-14).

use krabka_format_command::console::Console;
use krabka_format_command::format::{ParsedFormat, Prepared, has_meta_properties, hint, prepare};
use krabka_format_command::system::System;
use krabka_format_config::properties::{
    FormatCommand, Kafka, NodeConfig, NodeEnvironment, ParsedConfig, Review, ServerProperties,
    Storage,
};
use krabka_format_disks::doctor::PlannedFormat;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::format::{FormatError, Plan, Run, note_on_refusal};
use krabka_format_formatter::internal::log_directories::Survey;
use krabka_format_formatter::internal::pasted::is_garbled;
use krabka_format_os::InputFiles;

use super::configuration::doctor_options;
use super::doctor;
use crate::render;

/// The node's configuration. It is read once, since it may come from a pipe.
pub(crate) struct Configuration {
    pub(crate) parsed: ParsedConfig,
    /// The result of all rules, if Kafka's tool accepts the file.
    pub(crate) review: Option<Review>,
    /// The notes and warnings that every run prints.
    findings: Vec<Diagnostic>,
    /// True if the node is new, or gets a directory whose path includes a comment or is garbled.
    pub(crate) has_new_paths: bool,
}

impl Configuration {
    /// Reads a configuration. `findings` are the notes on the variables from which it was made.
    pub(crate) fn new(
        file: ServerProperties<'_>,
        mut findings: Vec<Diagnostic>,
        node_environment: &NodeEnvironment,
        files: &dyn InputFiles,
    ) -> Self {
        let parsed = ParsedConfig::of(&file);
        findings.extend(file.findings());
        findings.extend_from_slice(&parsed.value_notes);
        let paths = parsed.storage.iter().flat_map(Storage::directories);
        let (formatted, new): (Vec<_>, Vec<_>) =
            paths.partition(|path| has_meta_properties(path, files));
        let is_mistaken = |path: &&str| path.contains('#') || is_garbled(path);
        let has_new_paths = formatted.is_empty() || new.iter().any(is_mistaken);
        // The review opens key stores and JAAS files, which a restart must not depend on.
        let may_write = !new.is_empty();
        let review =
            (may_write && parsed.config.is_ok()).then(|| Review::of(file, node_environment));
        Self {
            parsed,
            review,
            findings,
            has_new_paths,
        }
    }

    /// Returns the notes and warnings that every run prints.
    pub(crate) fn notes(&self) -> Vec<Diagnostic> {
        let findings = self.findings.iter();
        findings
            .map(|it| it.clone().in_format(self.has_new_paths))
            .collect()
    }
}

/// Validates the values of a format, and words an error as this Kafka version's tool does.
pub(crate) fn validate(
    invocation: &ParsedFormat,
    command: &FormatCommand<'_>,
    config: &NodeConfig,
    system: &dyn System,
) -> Result<Prepared, Diagnostic> {
    let prepared = prepare(invocation, system).map_err(|error| {
        let mut refusal = command.refusal(&error);
        let hints = [
            note_on_refusal(&invocation.settings, &error),
            hint(invocation, &error),
        ];
        for hint in hints.into_iter().flatten() {
            refusal.set_text(format!(
                "{}\n{}",
                refusal.text(),
                render::line_of(&hint).text()
            ));
        }
        refusal
    })?;
    command.check_levels(config, prepared.request.features())?;
    Ok(prepared)
}

/// A valid format, and the node that it is for.
pub(crate) struct DropInFormat<'a> {
    pub(crate) prepared: &'a Prepared,
    pub(crate) configuration: Configuration,
    pub(crate) kafka: &'a Kafka,
    /// Returns a note on the Kafka that is installed beside the command.
    pub(crate) installation_note: &'a dyn Fn(&NodeConfig, &Plan) -> Option<Diagnostic>,
}

impl DropInFormat<'_> {
    /// Inspects the directories, plans the format, and refuses it for a warning, which may be one of
    /// `doctor`.
    pub(crate) fn plan(
        self,
        run: &mut Run<'_>,
        system: &mut dyn System,
        console: &mut dyn Console,
    ) -> Result<(Survey, Plan), FormatError> {
        let Self {
            prepared,
            configuration,
            ..
        } = self;
        let mut survey = run.survey(system)?;
        let config = configuration.parsed.config.ok();
        if let Some(config) = config.as_ref().filter(|it| it.roles.is_controller) {
            let options = doctor_options::for_metadata_log(config);
            run.add_vote_in_log(doctor::is_only_voter_of_misplaced_log(
                &options, &survey, system, console,
            ));
        }
        let review = config.zip(configuration.review).map(|(config, review)| {
            let options = doctor_options::for_node(&config, review, self.kafka);
            (config, options)
        });
        if let Some((_, options)) = &review
            && survey.used_directory().is_some()
        {
            let evidence = doctor::compare_disks(options, &survey, system, console);
            run.add_evidence(&mut survey, evidence);
        }
        let plan = run.plan(&survey, system)?;
        let mut notes = run.notes_on_plan(&plan, &survey, system);
        if !plan.directories.is_empty()
            && let Some((config, options)) = review
        {
            let planned = PlannedFormat {
                plan: &plan,
                input_notes: &prepared.options.notes,
                config_findings: &configuration.findings,
                has_new_paths: configuration.has_new_paths,
            };
            notes.extend((self.installation_note)(&config, &plan));
            notes = doctor::review_format(&options, planned, notes, system, console);
            if plan.formats_metadata() {
                notes.extend(config.notes_on_first_format(&prepared.request, &plan));
            }
        }
        run.review(&plan, &survey, notes, system)?;
        Ok((survey, plan))
    }
}
