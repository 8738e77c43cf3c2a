//! The steps that write a restored log, and the check of what they have written.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use sha2::{Digest as _, Sha256};

use super::error::Refusal;
use super::source::{RestoredLog, Watched, files};
use super::{Reading, Restore, notes};
use crate::filesystem::{Filesystem, Readers, join};
use crate::format::{FormatError, PlannedFile, Remark, Report, Request, Restoration};
use crate::ids::Uuid;
use crate::layout::METADATA_PARTITION;
use crate::log_directories::restoring::COMMENT;
use crate::log_directories::{BrokerData, Leftovers, Place, Source, State, Steps, Survey};
use crate::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};
use crate::node::{Depth, NodeFacts, NodeOnDisk, Scope};
use crate::rules::start::judge_staged_log;

/// A log may have credentials and stored passwords.
const READERS: Readers = Readers::Owner;

/// The part of a run that restores.
pub(super) struct Staging<'a> {
    request: &'a Request,
    restore: &'a Restore,
    /// A refusal counts only if the run comes to the metadata log directory.
    log: Result<RestoredLog, Refusal>,
    is_staged: bool,
    progress: &'a dyn Fn(Reading<'_>),
}

impl<'a> Staging<'a> {
    pub(super) const fn new(
        request: &'a Request,
        restore: &'a Restore,
        log: Result<RestoredLog, Refusal>,
        progress: &'a dyn Fn(Reading<'_>),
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

    /// Adds the restore to the report of the run.
    pub(super) fn complete(self, report: &mut Report) {
        if let (Ok(log), true) = (self.log, self.is_staged) {
            // The list of losses takes the place of the image in memory.
            drop(log.beginning);
            let mut restored = log.segment.restored;
            restored.losses = log.segment.losses.iter().collect();
            report.features = log.features;
            report.restored = Some(restored.into());
        }
    }

    /// Refuses data directories that contradict the fate of this node.
    fn check_own_disks(&self, survey: &Survey, log: &RestoredLog) -> Result<(), Refusal> {
        let id = self.request.node_id().get();
        let directories = NodeFacts::observe(survey, Depth::Names).directories;
        if self.restore.lost.contains(&id) {
            let has_partitions = |data: &BrokerData| data.partitions > 0 || data.more;
            let mut used = directories.iter();
            let used = used.find(|facts| facts.broker_data.as_ref().is_some_and(has_partitions));
            return used.map_or(Ok(()), |used| Err(Refusal::LostWithData(used.path.clone())));
        }
        let Some(registered) = &log.own_directories else {
            return Ok(());
        };
        let is_given = |id: &Uuid| {
            directories
                .iter()
                .any(|facts| facts.directory_id() == Some(*id))
        };
        // Before metadata.version 3.7, a broker registers no directories.
        let has_run = directories.iter().any(|facts| facts.broker_data.is_some());
        if has_run && registered.iter().all(is_given) {
            Ok(())
        } else {
            Err(Refusal::EmptyBroker(id))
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

impl Restoration for Staging<'_> {
    fn enter(&mut self, survey: &mut Survey) {
        survey.recognise_with(Survey::recognise_restore);
        let directory = self.log.as_mut().ok().and_then(|log| log.directory.take());
        survey.source = directory.map(|directory| Source {
            path: join(&self.restore.source, METADATA_PARTITION),
            directory,
        });
    }

    fn stage(
        &mut self,
        survey: &Survey,
        steps: &mut Steps,
        place: Place,
        marker: &[u8],
    ) -> Result<Vec<PlannedFile>, FormatError> {
        self.check_own_disks(survey, self.log.as_ref().map_err(Clone::clone)?)?;
        let restored = self.log.as_mut().map_err(|refusal| refusal.clone())?;
        let log = match survey.directories.first().map(|metadata| &metadata.state) {
            Some(State::Interrupted(leftovers)) => clear(steps, place, leftovers),
            _ => clear(steps, place, &Leftovers::default()),
        };
        // The comment takes the place of Java's empty one.
        let marker = [COMMENT, marker.strip_prefix(b"#\n").unwrap_or(marker)].concat();
        steps.write_file(place, TEMPORARY_FILE_NAME, marker.clone());
        steps.sync(place);
        let in_log = |name: &str| format!("{METADATA_PARTITION}/{name}");
        let mut files = Vec::new();
        for copy in &restored.copies {
            let size = usize::try_from(copy.size).unwrap_or(usize::MAX);
            files.push(PlannedFile::new(
                in_log(&copy.name),
                size,
                READERS,
                &copy.sha256,
            ));
            steps.copy_file(READERS, log, &copy.name, copy.size);
        }
        let (name, bytes) = (
            &restored.segment.name,
            mem::take(&mut restored.segment.bytes),
        );
        files.push(PlannedFile::new(
            in_log(name),
            bytes.len(),
            READERS,
            &Sha256::digest(&bytes),
        ));
        steps.write_file_for(READERS, log, name, bytes);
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

    fn notes(&self) -> Vec<Remark> {
        match &self.log {
            Ok(log) if self.is_staged => notes::of(&log.segment),
            _ => [notes::not_restored(self.path())].into(),
        }
    }

    fn check(&mut self, filesystem: &dyn Filesystem) -> Result<(), FormatError> {
        let (Ok(restored), true) = (&mut self.log, self.is_staged) else {
            return Ok(());
        };
        let (planned, beginning) = (restored.segment.end, restored.beginning.take());
        let output = &mut Watched::new(self.progress);
        let node = NodeOnDisk::of_log_alone(files(filesystem), self.path(), beginning, output);
        let findings = judge_staged_log(&node, self.request.node_id().get());
        let log = node.log.as_ref();
        let fault = match findings.first() {
            Some(finding) => finding.message(),
            None if log.is_none_or(|log| log.history().end != planned) => {
                "it does not end as planned".into()
            }
            None if log.is_some_and(|log| log.records.scope != Scope::All) => {
                "it has other records than the source had at first".into()
            }
            None => return Ok(()),
        };
        Err(Refusal::Unsound(fault.trim_end_matches('.').into()).into())
    }
}
