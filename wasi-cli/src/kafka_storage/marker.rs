//! The `meta.properties` of a directory as Kafka's tool reads it, which follows a symbolic link.

use krabka_format_core::Code;
use krabka_format_core::filesystem::join;
use krabka_format_core::ids::DirectoryId;
use krabka_format_core::info::{DirectoryInfo, Info};
use krabka_format_core::log_directories::DirectoryState;
use krabka_format_core::meta_properties::{FILE_NAME, KafkaMetaProperties, MOST_BYTES};

use super::Call;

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

/// Returns a directory if it is formatted.
pub(super) fn read(call: &Call<'_>, path: &str) -> Option<DirectoryInfo> {
    let directory = look(call, path).directories.pop()?;
    (directory.state == DirectoryState::Formatted).then_some(directory)
}
