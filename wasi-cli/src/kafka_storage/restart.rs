//! `format --ignore-formatted` on a node that is formatted already. A start script runs it at every
//! start, so a refusal stops a node that would run. Only the directories and their ids count then,
//! unless Kafka's own tool is known to refuse too.

use krabka_format_core::Code;
use krabka_format_core::format::Settings;
use krabka_format_core::ids::{GivenClusterId, NodeId};
use krabka_format_core::info::DirectoryInfo;
use krabka_format_core::shown::Shown;

use super::arguments::Flag;
use super::config::{Storage, is_unresolved};
use super::dialect::Dialect;
use super::{Call, Refusal, marker, settings};

/// The refusals of `--add-scram-file`. No script that was written for Kafka's tool has this flag.
const OF_OUR_FLAGS: [Code; 3] = [
    Code::ScramFileUnreadable,
    Code::ScramFileEmpty,
    Code::ScramFileInvalid,
];

/// Returns the settings with which a run continues despite a refusal. They write no metadata.
pub(super) fn despite(
    call: &Call<'_>,
    refusal: &Refusal,
    storage: &Storage,
    dialect: Dialect,
) -> Option<Settings> {
    let stands = refusal.is_certain_of(dialect) || OF_OUR_FLAGS.contains(&refusal.code);
    if stands || storage.is_legacy || !call.arguments.has(Flag::IgnoreFormatted) {
        return None;
    }
    let stored = marker::read(call, &storage.metadata_log_dir)?;
    let mut accidents = storage.log_dirs.iter().filter(|path| is_unresolved(path));
    if !accidents.all(|path| marker::read(call, path).is_some()) {
        return None;
    }
    let stored_node_id = NodeId::new(stored.node_id?).ok()?;
    let (cluster_id, node_id) = if with_unread_ids(call, storage, dialect).is_some() {
        (stored.cluster_id?, stored_node_id)
    } else {
        let given = call.arguments.get(Flag::ClusterId)?;
        (given.into(), storage.node_id.unwrap_or(stored_node_id))
    };
    let mut settings = settings::of_storage(storage, node_id);
    settings.cluster_id = Some(GivenClusterId::as_typed(&cluster_id));
    settings.ignore_formatted = true;
    let version = settings::stored_version(call, &storage.metadata_log_dir, false);
    settings.features.release = Some(version?.name().into());
    Some(settings)
}

/// Returns the metadata log directory, if the release's tool ends without reading any id.
fn with_unread_ids(call: &Call<'_>, storage: &Storage, dialect: Dialect) -> Option<DirectoryInfo> {
    let mut paths = storage.log_dirs.iter();
    let is_unread = !dialect.compares_ids()
        && call.arguments.has(Flag::IgnoreFormatted)
        && paths.all(|path| marker::read(call, path).is_some());
    marker::read(call, is_unread.then_some(&storage.metadata_log_dir)?)
}

/// Refuses ids that differ from the stored ones, in a way that [`despite`] waives. Scripts for Kafka
/// before 3.7 may draw a new cluster id at every start.
pub(super) fn compare_unread_ids(
    call: &Call<'_>,
    storage: &Storage,
    dialect: Dialect,
    given: &Settings,
) -> Result<(), Refusal> {
    let Some(stored) = with_unread_ids(call, storage, dialect) else {
        return Ok(());
    };
    let (cluster_id, node_id) = (stored.cluster_id.unwrap_or_default(), stored.node_id);
    let is_same_cluster = given.cluster_id.iter().all(|id| id.text == cluster_id);
    let Some(node_id) = node_id.filter(|id| *id != given.node_id.get() || !is_same_cluster) else {
        return Ok(());
    };
    let text = format!(
        "{} has other ids than this command: it belongs to node {node_id} of cluster {}.",
        Shown(&stored.path),
        Shown(&cluster_id)
    );
    Err(Refusal::new(Code::ClusterIdMismatch, text).only_ours())
}
