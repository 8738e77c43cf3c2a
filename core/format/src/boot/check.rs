//! Decides whether the node may start, and which files it lacks. This is a pure
//! function of the settings, the findings, entropy and the time.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::slice;

use super::error::{BootError, UnusableDirectory};
use super::findings::{BootSettings, Findings};
use crate::Code;
use crate::diagnostics::{mounts, verify};
use crate::filesystem::join;
use crate::ids::{ClusterId, DirectoryId, Entropy, NodeId};
use crate::layout::METADATA_PARTITION;
use crate::log_directories::{
    ForeignDirectory, PlaceOrigin, Progress, State, Step, Steps, SurveyedDirectory,
};
use crate::meta_properties::{FILE_NAME, MetaProperties, TEMPORARY_FILE_NAME};

/// A node that may start, once `apply` has written the missing files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Boot {
    /// The id of the cluster.
    pub cluster_id: ClusterId,
    /// The id of the node.
    pub node_id: NodeId,
    /// The directories that the node can use, the metadata log directory first. Each has a
    /// different directory id (INV-6).
    pub directories: Vec<UsableDirectory>,
    /// The directories that the node starts without.
    pub unusable: Vec<UnusableDirectory>,
    /// The directories that the steps refer to.
    pub places: Vec<PlaceOrigin>,
}

/// A log directory that the node can use.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UsableDirectory {
    /// The path, in the first spelling that was given.
    pub path: String,
    /// The directory id. If there is a `change`, the id is new and not on disk yet.
    pub directory_id: DirectoryId,
    /// The change that writes `meta.properties`, if the directory has no such file, or if the file
    /// has no `directory.id`.
    pub change: Option<Change>,
    /// The index of the directory in the survey.
    pub(super) index: usize,
}

/// The files to write into one log directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    /// The cause.
    pub kind: ChangeKind,
    /// The steps, with the bytes. They publish `meta.properties` as the formatter does: after a
    /// crash, `meta.properties` is as it was, or is the new file. A `meta.properties.tmp` may
    /// remain. The next boot finishes the job.
    pub steps: Vec<Step>,
}

/// The reason for a `Change`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChangeKind {
    /// The directory has no `meta.properties`: it was added after the node was formatted.
    WriteMetaProperties,
    /// The `meta.properties` has no `directory.id` (Kafka before 3.7).
    AddDirectoryId,
}

impl Boot {
    /// Returns the steps for all directories.
    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.directories
            .iter()
            .filter_map(|directory| directory.change.as_ref())
            .flat_map(|change| &change.steps)
    }
}

/// Decides whether the node may start, and which files to write for it.
///
/// It checks, in Kafka's order:
/// 1. At least one directory is formatted.
/// 2. The formatted directories have the same cluster id, the id of this node, and distinct
///    directory ids. They are compared in the order of their paths.
/// 3. The metadata log directory can be read.
/// 4. No other directory holds a metadata log.
/// 5. No directory that lacks `meta.properties` belongs on an unmounted volume. Kafka has no such check.
/// 6. The metadata log directory is formatted.
///
/// Then it decides on each directory in turn. A directory with foreign files stops the boot, and an
/// unreadable directory is left out. A directory without `meta.properties` or `directory.id` gets
/// what it lacks.
///
/// `now_ms` is the date to write into the files, in milliseconds since 1970. Entropy is
/// drawn for directory ids only.
///
/// # Errors
/// The first [`BootError`].
///
/// ```
/// use krabka_format_formatter::boot::BootSettings;
/// use krabka_format_formatter::internal::boot::{self, BootError};
/// use krabka_format_formatter::filesystem::{ErrorKind, Fault, Filesystem, Opened, Operation};
/// use krabka_format_formatter::ids::{Entropy, EntropyError, NodeId};
///
/// struct FailedDisk;
///
/// impl Filesystem for FailedDisk {
///     fn open(&self, _: &str) -> Result<Opened, Fault> {
///         Err(Fault::new(Operation::Open, ErrorKind::InputOutput))
///     }
/// }
///
/// struct NoEntropy;
///
/// impl Entropy for NoEntropy {
///     fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
///         Err(EntropyError::Unavailable("there is none".to_owned()))
///     }
/// }
///
/// let settings = BootSettings::new("/krabka", ["/krabka"], NodeId::new(1)?);
/// let findings = boot::observe(&FailedDisk, &settings)?;
/// let checked = boot::check(&settings, &findings, &mut NoEntropy, 0);
/// assert_eq!(checked, Err(BootError::NoneReadable));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn check(
    settings: &BootSettings,
    findings: &Findings,
    entropy: &mut dyn Entropy,
    now_ms: i64,
) -> Result<Boot, BootError> {
    let cluster_id =
        verify(&findings.survey, None, settings.node_id)?.ok_or(BootError::NoneReadable)?;
    if let Some((path, cause)) = findings.survey.unreadable_metadata() {
        let cause = cause.clone().into();
        return Err(BootError::MetadataLogDirectory { path, cause });
    }
    if let Some(misplaced) = findings.survey.misplaced_log() {
        return Err(BootError::MisplacedMetadata {
            path: join(&misplaced.path, METADATA_PARTITION),
            metadata_log_directory: misplaced.metadata,
        });
    }
    let mut unmounted = findings.unmounted.iter();
    if let Some(volume) = unmounted.find(|volume| mounts::forbids_format(volume, &findings.survey))
    {
        return Err(BootError::NotMounted(volume.clone()));
    }
    require_formatted_metadata(findings)?;
    let mut planner = BootPlanner {
        cluster_id,
        node_id: settings.node_id,
        unix_seconds: now_ms.div_euclid(1000),
        used_ids: findings.survey.directory_ids().collect(),
        entropy,
        steps: Steps::default(),
        directories: Vec::new(),
        unusable: Vec::new(),
    };
    for (index, directory) in findings.survey.directories.iter().enumerate() {
        planner.add_directory(index, directory)?;
    }
    let (_, places) = planner.steps.into_parts();
    Ok(Boot {
        cluster_id,
        node_id: settings.node_id,
        directories: planner.directories,
        unusable: planner.unusable,
        places,
    })
}

fn require_formatted_metadata(findings: &Findings) -> Result<(), BootError> {
    let Some(SurveyedDirectory { path, state, .. }) = findings.survey.directories.first() else {
        return Ok(());
    };
    match state {
        State::Formatted(_) | State::Unreadable(_) => Ok(()),
        State::Foreign { entries, more } => {
            let foreign = ForeignDirectory::new(path, entries, *more, None);
            // Kafka's text advises to format the directory. That is wrong if its `meta.properties`
            // is a symbolic link, or if the directory still has the data of a broker.
            Err(if foreign.code() == Code::ForeignDirectory {
                BootError::NotFormatted { path: path.clone() }
            } else {
                foreign.into()
            })
        }
        State::Absent | State::Empty | State::Interrupted(_) => {
            Err(BootError::NotFormatted { path: path.clone() })
        }
    }
}

/// The state of [`check`] while it plans the files to write.
struct BootPlanner<'a> {
    cluster_id: ClusterId,
    node_id: NodeId,
    unix_seconds: i64,
    used_ids: BTreeSet<DirectoryId>,
    entropy: &'a mut dyn Entropy,
    steps: Steps,
    directories: Vec<UsableDirectory>,
    unusable: Vec<UnusableDirectory>,
}

impl BootPlanner<'_> {
    /// Decides whether to use, complete, leave out or refuse a directory.
    fn add_directory(
        &mut self,
        index: usize,
        directory: &SurveyedDirectory,
    ) -> Result<(), BootError> {
        let path = directory.path.clone();
        let (directory_id, kind) = match &directory.state {
            State::Unreadable(cause) => {
                let cause = cause.clone().into();
                self.unusable.push(UnusableDirectory { path, cause });
                return Ok(());
            }
            State::Foreign { entries, more } => {
                return Err(ForeignDirectory::new(&path, entries, *more, None).into());
            }
            State::Absent | State::Empty | State::Interrupted(_) => (
                self.generate_directory_id()?,
                Some(ChangeKind::WriteMetaProperties),
            ),
            State::Formatted(properties) => match properties.directory_id() {
                Some(id) => (id, None),
                None => (
                    self.generate_directory_id()?,
                    Some(ChangeKind::AddDirectoryId),
                ),
            },
        };
        let change = kind.map(|kind| Change {
            kind,
            steps: self.meta_properties_steps(index, directory, directory_id, kind),
        });
        self.directories.push(UsableDirectory {
            path,
            directory_id,
            change,
            index,
        });
        Ok(())
    }

    fn generate_directory_id(&mut self) -> Result<DirectoryId, BootError> {
        let id = DirectoryId::generate(self.entropy, &self.used_ids)?;
        self.used_ids.insert(id);
        Ok(id)
    }

    /// Returns the steps that write the `meta.properties` of a directory.
    fn meta_properties_steps(
        &mut self,
        index: usize,
        directory: &SurveyedDirectory,
        directory_id: DirectoryId,
        kind: ChangeKind,
    ) -> Vec<Step> {
        let Some((identity, opened)) = &directory.opened else {
            return Vec::new();
        };
        let path = join(&directory.path, FILE_NAME);
        self.steps.announce(match kind {
            ChangeKind::WriteMetaProperties => Progress::WritingMetaProperties { path },
            ChangeKind::AddDirectoryId => Progress::RewritingMetaProperties { path },
        });
        let place = match kind {
            ChangeKind::WriteMetaProperties => {
                let mut route = self.steps.route_to(index, *identity, opened);
                self.steps.create_missing(slice::from_mut(&mut route));
                route.place
            }
            ChangeKind::AddDirectoryId => self.steps.add_surveyed_place(index, opened),
        };
        if opened.missing.is_empty() {
            self.steps.lock(place);
        }
        if let State::Interrupted(leftovers) = &directory.state {
            self.steps.remove_leftovers(place, leftovers);
        }
        if directory.has_leftover {
            self.steps.remove_file(place, TEMPORARY_FILE_NAME);
        }
        let bytes = MetaProperties::new(self.cluster_id, self.node_id, directory_id)
            .write(self.unix_seconds);
        self.steps.write_file(place, TEMPORARY_FILE_NAME, bytes);
        self.steps.sync_dirty();
        match kind {
            ChangeKind::WriteMetaProperties => {
                self.steps.publish(&[place], TEMPORARY_FILE_NAME, FILE_NAME);
            }
            ChangeKind::AddDirectoryId => {
                self.steps.replace(place, TEMPORARY_FILE_NAME, FILE_NAME);
            }
        }
        self.steps.drain()
    }
}
