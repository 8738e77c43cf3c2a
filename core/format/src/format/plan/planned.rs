//! The result of planning: everything that a run will write.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::filesystem::{Durability, Readers};
use crate::format::planned_file::PlannedFile;
use crate::ids::{ClusterId, DirectoryId, NodeId};
use crate::layout::DirectoryKind;
use crate::log_directories::{Place, PlaceOrigin, Progress, Step, StepError, Survey, apply};
use crate::records::MetadataRecord;
use crate::voters::VoterSet;

/// The plan of a run: the directories to format, their ids and files, and the steps.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    /// The id of the cluster. If its text is not a UUID, this is a digest of the text.
    pub cluster_id: ClusterId,
    /// The text of the cluster id, as the run writes it into `meta.properties`.
    pub cluster_id_text: String,
    /// The source of the cluster id.
    pub cluster_id_source: IdSource,
    /// The id of the node.
    pub node_id: NodeId,
    /// The voters that are written, if there are any.
    pub voters: Option<VoterSet>,
    /// The number of bootstrap records. 0 if the run does not format the metadata log directory.
    pub seed_records: usize,
    /// The bootstrap records other than feature levels.
    pub seed: Vec<MetadataRecord>,
    /// The directories that the run formats, the metadata log directory first.
    pub directories: Vec<PlannedDirectory>,
    /// The paths of the directories that are left out, since they cannot be read.
    pub ignored: Vec<String>,
    /// The paths of the directories that are formatted already.
    pub skipped: Vec<String>,
    /// The steps.
    pub steps: Vec<Step>,
    /// The directories that the steps refer to.
    pub places: Vec<PlaceOrigin>,
}

impl Plan {
    /// Returns whether the run formats the metadata log directory. If not, no feature
    /// levels, no voters and no seed are written.
    pub fn formats_metadata(&self) -> bool {
        let mut directories = self.directories.iter();
        directories.any(|directory| directory.kind != DirectoryKind::Data)
    }

    /// Carries out the steps on the directories of `survey`, as [`apply`] does, but with a closure
    /// whose parameter needs no type.
    ///
    /// # Errors
    /// [`StepError`].
    pub fn apply(
        &self,
        survey: &Survey,
        mut on_progress: &mut dyn FnMut(&Progress),
    ) -> Result<Durability, StepError> {
        apply(&self.steps, &self.places, survey, &mut on_progress)
    }

    /// Returns the path of a directory that a step refers to.
    pub fn path(&self, place: Place) -> &str {
        place.path(&self.places)
    }
}

/// One directory that the run formats.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlannedDirectory {
    /// The path, as it was given.
    pub path: String,
    /// The kind.
    pub kind: DirectoryKind,
    /// The directory id.
    pub directory_id: DirectoryId,
    /// The source of the id.
    pub id_source: IdSource,
    /// The files, with `meta.properties` last.
    pub files: Vec<PlannedFile>,
    /// The users who may read `__cluster_metadata-0`, if the run creates that directory.
    pub(crate) metadata_log: Option<Readers>,
    pub(crate) place: Place,
}

/// The source of an id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum IdSource {
    /// A formatted directory has the id, or the metadata log has it for this directory.
    Kept,
    /// The request has the id.
    Given,
    /// The run generates the id.
    Generated,
}
