//! The steps between the request and the first write.

use alloc::boxed::Box;

use krabka_format_config::properties::Kafka;
use krabka_format_formatter::format::Platform;
use krabka_format_formatter::internal::binder::PlatformWithFiles;
use krabka_format_formatter::internal::format::{FormatError, Plan, Run};
use krabka_format_formatter::internal::log_directories::Survey;

use super::bind::DropInFormat;
use super::configuration::Configuration;
use crate::doctor::{PlannedFormat, compare_disks, is_only_voter_of_misplaced_log, review_format};
use crate::doctor_options;
use crate::metadata_log::Output;

/// Shows the progress of long reads.
pub trait Progress {
    /// Returns the output for one of them.
    fn output<'a>(&'a mut self, clock: &'a dyn Platform) -> Box<dyn Output + 'a>;
}

impl DropInFormat {
    /// Inspects the directories, plans the format, and refuses it for a warning, which may be one of
    /// `doctor`.
    pub fn plan(
        &self,
        run: &mut Run<'_>,
        configuration: Configuration,
        kafka: &Kafka,
        platform: &mut dyn PlatformWithFiles,
        progress: &mut dyn Progress,
    ) -> Result<(Survey, Plan), FormatError> {
        let request = &self.prepared.request;
        let mut survey = run.survey(platform)?;
        let config = configuration.parsed.config.ok();
        if let Some(config) = config.as_ref().filter(|it| it.roles.is_controller) {
            let node = doctor_options::for_metadata_log(config);
            let output = &mut *progress.output(platform);
            survey.is_only_voter_in_log =
                is_only_voter_of_misplaced_log(&node, &survey, platform, output);
        }
        let reviewed = config.zip(configuration.review).map(|(config, review)| {
            let node = doctor_options::for_node(&config, review, kafka);
            (config, node)
        });
        if let Some((_, node)) = &reviewed
            && survey.used_directory().is_some()
        {
            let evidence = compare_disks(node, &survey, platform, &mut *progress.output(platform));
            run.add_evidence(&mut survey, evidence);
        }
        let plan = run.plan(&survey, platform)?;
        let mut notes = run.notes_on_plan(&plan, &survey, platform);
        if !plan.directories.is_empty()
            && let Some((config, node)) = reviewed
        {
            let planned = PlannedFormat {
                plan: &plan,
                input_notes: &self.prepared.options.notes,
                config_findings: &configuration.notes,
                has_new_paths: configuration.has_new_paths,
            };
            let installation = configuration.installation.as_ref();
            notes.extend(installation.and_then(|it| it.note(&config, &plan, request)));
            notes = review_format(
                &node,
                planned,
                notes,
                platform,
                &mut *progress.output(platform),
            );
            if plan.formats_metadata() {
                notes.extend(config.notes_on_first_format(request, &plan));
            }
        }
        run.review(&plan, &survey, notes, platform)?;
        Ok((survey, plan))
    }
}
