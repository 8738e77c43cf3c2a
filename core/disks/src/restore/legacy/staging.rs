//! The steps that write a restored log, and the check of what they have written.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Depth, DirectoryFacts, NodeFacts};
use krabka_format_formatter::filesystem::{Filesystem, Readers, fill, join};
use krabka_format_formatter::format::{FormatError, PlannedFile, Remark, Report, Request};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::METADATA_PARTITION;
use krabka_format_formatter::log_directories::restoring::MARKER_COMMENT;
use krabka_format_formatter::log_directories::{
    BrokerData, Leftovers, Place, Source, State, Steps, Survey,
};
use krabka_format_formatter::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};
use krabka_format_formatter::shown::Shown;
use sha2::{Digest as _, Sha256};

use super::source::{Copied, RestoredLog, Watched, files};
use super::{FileProgress, Restore};
use crate::node::{NodeOnDisk, ReplayScope};
use crate::quorum::notes;
use crate::restore::new_log::error::RestoreRefusal;
use crate::startup::check_staged_log;

/// A log may have credentials and stored passwords.
const READERS: Readers = Readers::Owner;

/// The beginning of the second line of a restored `meta.properties`, if the run had a plan.
const PLAN_COMMENT: &str = "#plan ";

/// The part of a run that restores.
pub(super) struct Staging<'a> {
    request: &'a Request,
    restore: &'a Restore,
    /// A refusal counts only if the run comes to the metadata log directory.
    log: Result<RestoredLog, RestoreRefusal>,
    is_staged: bool,
    progress: &'a dyn Fn(FileProgress<'_>),
}

impl<'a> Staging<'a> {
    pub(super) const fn new(
        request: &'a Request,
        restore: &'a Restore,
        log: Result<RestoredLog, RestoreRefusal>,
        progress: &'a dyn Fn(FileProgress<'_>),
    ) -> Self {
        Self {
            request,
            restore,
            log,
            is_staged: false,
            progress,
        }
    }

    fn path(&self) -> &str {
        let paths = self.request.log_directories();
        paths.first().map_or("", String::as_str)
    }

    /// Returns the lines with which the `meta.properties` of this restore begins.
    fn comment(&self) -> Vec<u8> {
        let mut comment = Vec::from(MARKER_COMMENT);
        if let Some(id) = &self.restore.plan {
            comment.extend(format!("{PLAN_COMMENT}{}\n", Shown(id)).bytes());
        }
        comment
    }

    /// Adds the restore to the report of the run.
    pub(super) fn complete(self, report: &mut Report) {
        if let (Ok(log), true) = (self.log, self.is_staged) {
            // The list of losses takes the place of the image in memory.
            drop(log.beginning);
            let mut restored = log.segment.restored;
            let outlook = log.segment.outlook;
            restored.losses = outlook.losses.iter().map(Into::into).collect();
            restored.kept_topics = outlook.kept.iter().map(Into::into).collect();
            restored.stray_topics = outlook.strays.iter().map(Into::into).collect();
            restored.unseen_brokers = outlook.unread_brokers.into_iter().collect();
            report.features = log.features;
            report.restored = Some(restored.into());
        }
    }

    /// Refuses data directories that contradict the fate of this node.
    fn check_own_disks(&self, survey: &Survey, log: &RestoredLog) -> Result<(), RestoreRefusal> {
        let id = self.request.node_id().get();
        let directories = NodeFacts::observe(survey, Depth::Names).directories;
        if self.restore.lost.contains(&id) {
            let has_partitions = |data: &BrokerData| data.partitions > 0 || data.more;
            let mut used = directories.iter();
            let used = used.find(|facts| facts.broker_data.as_ref().is_some_and(has_partitions));
            return used.map_or(Ok(()), |used| {
                Err(RestoreRefusal::LostWithData(used.path.clone()))
            });
        }
        let Some(registered) = &log.own_directories else {
            return Ok(());
        };
        let is_given = |id: &Uuid| {
            let mut ids = directories.iter().map(DirectoryFacts::directory_id);
            ids.any(|given| given.unwrap_or(Uuid::ZERO) == *id)
        };
        // Before metadata.version 3.7, a broker registers no directories.
        let has_run = directories.iter().any(|facts| facts.broker_data.is_some());
        if has_run && registered.iter().all(is_given) {
            Ok(())
        } else {
            Err(RestoreRefusal::EmptyBroker(id))
        }
    }
}

/// Leaves an empty directory for the log, and nothing else. That directory stays throughout: if other
/// directories are published already, it shows the next run that it has to finish the job.
fn clear(steps: &mut Steps, place: Place, leftovers: &Leftovers) -> Place {
    let log = match leftovers.metadata_partition {
        None => steps.create_metadata_log(place),
        Some(_) => steps.empty_metadata_log(place, leftovers),
    };
    // The marker is what makes the files of the log ours. So the old one outlasts them, and no file
    // comes back beside a torn new one.
    if leftovers.metadata_partition.is_some() {
        steps.sync(log);
    }
    if !leftovers.files.is_empty() {
        steps.sync(place);
        for name in &leftovers.files {
            steps.remove_file(place, name);
        }
        steps.sync(place);
    }
    log
}

impl Staging<'_> {
    /// Gives the survey the directory from which the plan copies the log.
    pub(super) fn attach_source(&mut self, survey: &mut Survey) {
        let Ok(log) = &mut self.log else {
            return;
        };
        survey.source = log.directory.take().map(|directory| Source {
            path: join(&self.restore.source, METADATA_PARTITION),
            directory,
            new_segment_name: log.segment.name.clone(),
            new_segment: Box::new(log.segment.written.bytes.clone()),
        });
    }

    /// Refuses a metadata log directory that is formatted, but not by this restore.
    pub(super) fn refuse_other_format(&self, survey: &Survey) -> Result<(), FormatError> {
        let Some(metadata) = survey.directories.first().filter(|first| first.is_marked()) else {
            return Ok(());
        };
        let comment = self.comment();
        let mut beginning = alloc::vec![0; comment.len().saturating_add(PLAN_COMMENT.len())];
        if let Some((_, opened)) = &metadata.opened
            && let Ok(mut marker) = opened.directory.open_file(FILE_NAME)
            && fill(marker.as_mut(), &mut beginning).is_ok()
            && let Some(rest) = beginning.strip_prefix(comment.as_slice())
            && rest != PLAN_COMMENT.as_bytes()
        {
            return Ok(());
        }
        Err(RestoreRefusal::FormattedOtherwise(self.path().into()).into())
    }

    /// Adds the steps that stage the metadata log directory with this `meta.properties`, and returns
    /// its files.
    pub(super) fn stage(
        &mut self,
        survey: &Survey,
        steps: &mut Steps,
        place: Place,
        marker: &[u8],
    ) -> Result<Vec<PlannedFile>, FormatError> {
        let restored = self.log.as_ref().map_err(Clone::clone)?;
        self.check_own_disks(survey, restored)?;
        let log = match survey.directories.first().map(|metadata| &metadata.state) {
            Some(State::Interrupted(leftovers)) => clear(steps, place, leftovers),
            _ => clear(steps, place, &Leftovers::default()),
        };
        // The comment takes the place of Java's empty one.
        let marker = [
            &self.comment(),
            marker.strip_prefix(b"#\n").unwrap_or(marker),
        ]
        .concat();
        steps.write_file(place, TEMPORARY_FILE_NAME, marker.clone());
        steps.sync(place);
        let in_log = |name: &str| format!("{METADATA_PARTITION}/{name}");
        let mut files = Vec::new();
        let segment = Copied {
            name: restored.segment.name.clone(),
            size: restored.segment.written.bytes.size,
            sha256: restored.segment.written.bytes.sha256,
        };
        for copy in restored.copies.iter().chain([&segment]) {
            let size = usize::try_from(copy.size).unwrap_or(usize::MAX);
            files.push(PlannedFile::new(
                in_log(&copy.name),
                size,
                READERS,
                &copy.sha256,
            ));
            steps.copy_file(READERS, log, &copy.name, copy.size);
        }
        let digest = Sha256::digest(&marker);
        files.push(PlannedFile::new(
            FILE_NAME.into(),
            marker.len(),
            Readers::Everybody,
            &digest,
        ));
        self.is_staged = true;
        Ok(files)
    }

    /// Returns the notes of a run that has a plan.
    pub(super) fn notes(&self) -> Vec<Remark> {
        match &self.log {
            Ok(log) if self.is_staged => [
                notes::for_forecast_with_warnings(&log.segment.outlook),
                notes::for_unclean_elections(&log.segment.restored.unclean_elections),
                [notes::cleanup_not_suspended(), notes::prefer_restore()].into(),
            ]
            .concat(),
            _ => [notes::not_restored(self.path())].into(),
        }
    }

    /// Checks the staged log, before any directory is published.
    pub(super) fn check(&mut self, filesystem: &dyn Filesystem) -> Result<(), FormatError> {
        let (Ok(restored), true) = (&mut self.log, self.is_staged) else {
            return Ok(());
        };
        let (planned, beginning) = (restored.segment.written.end, restored.beginning.take());
        let output = &mut Watched::new(self.progress);
        let node =
            NodeOnDisk::read_metadata_log_only(files(filesystem), self.path(), beginning, output);
        let findings = check_staged_log(&node, self.request.node_id().get());
        let log = node.log.as_ref();
        let fault = match findings.first() {
            Some(finding) => finding.message(),
            None if log.is_none_or(|log| log.history().end != planned) => {
                "it does not end as planned".into()
            }
            None if log.is_some_and(|log| log.records.scope != ReplayScope::All) => {
                "its records differ from those first read from the source".into()
            }
            None => return Ok(()),
        };
        Err(RestoreRefusal::Unsound(fault.trim_end_matches('.').into()).into())
    }
}
