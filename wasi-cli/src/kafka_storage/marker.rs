//! The `meta.properties` of a directory as Kafka's tool reads it, which follows a symbolic link.

use krabka_format_core::Code;
use krabka_format_core::config::{Disks, StoredIds};
use krabka_format_core::features::Feature;
use krabka_format_core::filesystem::join;
use krabka_format_core::ids::DirectoryId;
use krabka_format_core::info::Info;
use krabka_format_core::log_directories::DirectoryState;
use krabka_format_core::meta_properties::{FILE_NAME, KafkaMetaProperties, MOST_BYTES};

use crate::commands::configuration::Call;

/// Reads the state of one directory.
pub(super) fn look(call: &Call<'_>, path: &str) -> Info {
    let mut info = Info::look(call.form.filesystem(), &[path.to_owned()]);
    let mut problems = info.problems.iter();
    if problems.any(|problem| problem.code == Code::MetaPropertiesLinked)
        && let Some(directory) = info.directories.first_mut()
        && let Ok(bytes) = call
            .form
            .read_input_file(&join(path, FILE_NAME), MOST_BYTES)
        && let Ok(properties) = KafkaMetaProperties::parse(&bytes)
    {
        directory.state = DirectoryState::Formatted;
        directory.cluster_id = properties.cluster_id().map(Into::into);
        directory.node_id = properties.node_id();
        directory.directory_id = properties.directory_id().map(DirectoryId);
        directory.version = Some(matches!(properties, KafkaMetaProperties::V1 { .. }).into());
    }
    info
}

impl Disks for Call<'_> {
    fn ids(&self, path: &str) -> Option<StoredIds> {
        let directory = look(self, path).directories.pop()?;
        let mut ids = StoredIds::default();
        (ids.cluster_id, ids.node_id) = (directory.cluster_id, directory.node_id);
        (directory.state == DirectoryState::Formatted).then_some(ids)
    }

    fn metadata_level(&self, path: &str) -> Option<i16> {
        let levels = look(self, path).metadata?.features?;
        levels.get(Feature::MetadataVersion.name()).copied()
    }
}
