//! Chooses the cluster id and the directory ids of a run: given, kept from disk, or generated.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::planned::IdSource;
use crate::filesystem::join;
use crate::format::error::FormatError;
use crate::format::quorum::Quorum;
use crate::format::request::CheckedRequest;
use crate::ids::{ClusterId, DirectoryId, Entropy, Uuid};
use crate::layout::Layout;
use crate::log_directories::{FormerId, State, Survey};
use crate::meta_properties::FILE_NAME;

/// The ids of one run.
#[derive(Debug)]
pub(super) struct Ids {
    pub(super) cluster_id: ClusterId,
    pub(super) cluster_id_source: IdSource,
    /// The ids of the directories that the run formats.
    pub(super) directories: Vec<AssignedId>,
}

/// The id of one directory.
#[derive(Debug)]
pub(super) struct AssignedId {
    /// The index of the directory in the survey.
    pub(super) index: usize,
    pub(super) id: DirectoryId,
    pub(super) source: IdSource,
}

/// Returns the text of the requested cluster id. Kafka compares ids as text, so in its layout a
/// spelling that is already on disk is never normalised.
pub(super) fn requested_cluster_id(request: &CheckedRequest, survey: &Survey) -> Option<String> {
    let given = request.cluster_id.as_ref()?;
    if request.layout == Layout::Kafka && survey.has_cluster_id(&given.text) {
        return Some(given.text.clone());
    }
    Some(request.new_cluster_id_text(given))
}

/// Checks that a formatted metadata log directory has the id in `--directory-id`, since its id is
/// never changed.
pub(super) fn check_metadata_directory_id(
    request: &CheckedRequest,
    survey: &Survey,
) -> Result<(), FormatError> {
    let (Some(expected), Some(metadata)) = (request.directory_id, survey.directories.first())
    else {
        return Ok(());
    };
    match &metadata.state {
        State::Formatted(properties) if properties.directory_id() != Some(expected) => {
            Err(FormatError::DirectoryId {
                path: join(&metadata.path, FILE_NAME),
                expected,
                read: properties.directory_id(),
            })
        }
        _ => Ok(()),
    }
}

/// Chooses the ids of the cluster and of every directory that the run formats. A generated
/// directory id differs from every other directory id that the run knows, including those of the
/// voters.
pub(super) fn choose(
    request: &CheckedRequest,
    survey: &Survey,
    stored_cluster_id: Option<ClusterId>,
    entropy: &mut dyn Entropy,
) -> Result<Ids, FormatError> {
    let (cluster_id, cluster_id_source) = match (&request.cluster_id, stored_cluster_id) {
        (Some(given), _) => (given.id, IdSource::Given),
        (None, Some(stored)) => (stored, IdSource::Kept),
        (None, None) => {
            let id = Uuid::generate(entropy, &|_| false)?;
            (ClusterId(id), IdSource::Generated)
        }
    };
    let mut used_ids = used_directory_ids(request, survey);
    let mut directories = Vec::new();
    for (index, directory) in survey.directories.iter().enumerate() {
        if !directory.is_new() {
            continue;
        }
        let given = if index == 0 {
            metadata_directory_id(request, survey)?
        } else {
            None
        };
        // The log outranks the request, since a voter may have been replaced after the first format.
        let (id, source) = match (directory.former_id, given) {
            (FormerId::Recorded(id), _) => (id, IdSource::Kept),
            (FormerId::Unknown | FormerId::Unrecorded, Some(id)) => (id, IdSource::Given),
            (FormerId::Unknown | FormerId::Unrecorded, None) => (
                DirectoryId::generate(entropy, &used_ids)?,
                IdSource::Generated,
            ),
        };
        used_ids.insert(id);
        directories.push(AssignedId { index, id, source });
    }
    Ok(Ids {
        cluster_id,
        cluster_id_source,
        directories,
    })
}

/// Returns the requested id of the metadata log directory, if there is one. Refuses this id if
/// another directory has it.
fn metadata_directory_id(
    request: &CheckedRequest,
    survey: &Survey,
) -> Result<Option<DirectoryId>, FormatError> {
    let Some(id) = request.requested_directory_id() else {
        return Ok(None);
    };
    for (directory, properties) in survey.formatted() {
        if properties.directory_id() == Some(id) {
            return Err(FormatError::DirectoryIdTaken {
                id,
                path: directory.path.clone(),
            });
        }
    }
    Ok(Some(id))
}

/// Returns the directory ids that a generated id must not repeat.
fn used_directory_ids(request: &CheckedRequest, survey: &Survey) -> BTreeSet<DirectoryId> {
    let mut used_ids: BTreeSet<_> = survey.directory_ids().chain(request.directory_id).collect();
    if let Quorum::InitialControllers(voters) = &request.quorum {
        used_ids.extend(voters.iter().map(|voter| DirectoryId(voter.directory_id)));
    }
    used_ids
}
