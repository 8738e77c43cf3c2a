//! Checks that the formatted directories belong to one node of one cluster.

use alloc::borrow::ToOwned as _;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::filesystem::join;
use crate::ids::{ClusterId, DirectoryId, NodeId};
use crate::layout::Layout;
use crate::log_directories::{EnsembleError, Survey};
use crate::meta_properties::{FILE_NAME, MetaProperties};

/// Checks that the formatted directories agree with each other and with the request. Returns the
/// requested cluster id, or else that of the formatted directories.
///
/// # Errors
/// The first [`EnsembleError`].
pub(crate) fn verify(
    survey: &Survey,
    cluster_id: Option<&str>,
    node_id: NodeId,
) -> Result<Option<ClusterId>, EnsembleError> {
    let formatted = survey
        .formatted()
        .map(|(directory, properties)| (&*directory.path, properties));
    let mut errors =
        id_conflicts(survey.layout, formatted.collect(), cluster_id, node_id).into_iter();
    let found = survey
        .formatted()
        .next()
        .map(|(_, properties)| properties.cluster_id());
    errors
        .next()
        .map_or(Ok(cluster_id.map(ClusterId::from_any_text).or(found)), Err)
}

/// Lists the id conflicts in the order of Kafka's `MetaPropertiesEnsemble.verify`: by path, and
/// then cluster id, node id, directory id.
pub fn id_conflicts<'a>(
    broker: Layout,
    mut formatted: Vec<(&str, &'a MetaProperties)>,
    mut cluster_id: Option<&'a str>,
    node_id: NodeId,
) -> Vec<EnsembleError> {
    // Java compares strings by UTF-16 units.
    formatted.sort_unstable_by(|(a, _), (b, _)| a.encode_utf16().cmp(b.encode_utf16()));
    let mut errors = Vec::new();
    let mut seen: BTreeMap<DirectoryId, &str> = BTreeMap::new();
    for (path, properties) in formatted {
        let read = properties.cluster_id_text();
        let expected = *cluster_id.get_or_insert(read);
        if !is_same_cluster(broker, expected, read) {
            errors.push(EnsembleError::ClusterId {
                path: join(path, FILE_NAME),
                expected: expected.to_owned(),
                read: read.to_owned(),
            });
        }
        if properties.node_id() != node_id.get() {
            errors.push(EnsembleError::NodeId {
                path: join(path, FILE_NAME),
                expected: node_id,
                stored: properties.node_id(),
            });
        }
        let Some(id) = properties.directory_id() else {
            continue;
        };
        if id.is_reserved() {
            let path = path.to_owned();
            errors.push(EnsembleError::ReservedDirectoryId { path, id });
        } else if let Some(first) = seen.insert(id, path) {
            errors.push(EnsembleError::DuplicateDirectoryId {
                id,
                first: first.to_owned(),
                second: path.to_owned(),
            });
        }
    }
    errors
}

/// Returns whether two texts name the same cluster. Kafka compares the texts, and krabka the bytes.
pub fn is_same_cluster(broker: Layout, first: &str, other: &str) -> bool {
    first == other
        || broker == Layout::Krabka
            && ClusterId::from_any_text(first) == ClusterId::from_any_text(other)
}
