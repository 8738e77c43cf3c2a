//! Reads `meta.properties` as Kafka's tool does.
//!
//! Unlike `krabka-format info`, it follows a symbolic link. If the Kafka version is unknown or
//! newer than the known ones, it also accepts a newer version of the file.

use krabka_format_config::properties::{Disks, StoredIds};
use krabka_format_disks::info::Info;
use krabka_format_formatter::Code;
use krabka_format_formatter::features::Feature;
use krabka_format_formatter::ids::DirectoryId;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::log_directories::DirectoryState;
use krabka_format_formatter::internal::meta_properties::{KafkaMetaProperties, MOST_BYTES};
use krabka_format_formatter::meta_properties::FILE_NAME;

use crate::commands::configuration::{CommandContext, kafka_version};

/// Reads the state of one directory.
pub(super) fn inspect(context: &CommandContext<'_>, path: &str) -> Info {
    let mut info = Info::look(context.system.filesystem(), &[path.to_owned()]);
    let is_unread = |code| matches!(code, Code::MetaPropertiesLinked | Code::MetaProperties);
    if !info.problems.iter().any(|problem| is_unread(problem.code)) {
        return info;
    }
    let is_linked = info
        .problems
        .iter()
        .any(|problem| problem.code == Code::MetaPropertiesLinked);
    let Ok(bytes) = context
        .system
        .read_input_file(&join(path, FILE_NAME), MOST_BYTES)
    else {
        return info;
    };
    if is_linked && let Ok(properties) = KafkaMetaProperties::parse(&bytes) {
        let version = matches!(properties, KafkaMetaProperties::V1 { .. }).into();
        set_formatted(&mut info, &properties, version);
    } else if let Some(newer) = KafkaMetaProperties::parse_newer(&bytes)
        && kafka_version::detect(context).is_ok_and(|kafka| kafka.why_not_known.is_some())
    {
        set_formatted(&mut info, &newer.ids, newer.version);
    }
    info
}

fn set_formatted(info: &mut Info, properties: &KafkaMetaProperties, version: u8) {
    if let Some(directory) = info.directories.first_mut() {
        directory.state = DirectoryState::Formatted;
        directory.cluster_id = properties.cluster_id().map(Into::into);
        directory.node_id = properties.node_id();
        directory.directory_id = properties.directory_id().map(DirectoryId);
        directory.version = Some(version);
    }
}

impl Disks for CommandContext<'_> {
    fn ids(&self, path: &str) -> Option<StoredIds> {
        let directory = inspect(self, path).directories.pop()?;
        let ids = StoredIds {
            cluster_id: directory.cluster_id,
            node_id: directory.node_id,
        };
        (directory.state == DirectoryState::Formatted).then_some(ids)
    }

    fn metadata_level(&self, path: &str) -> Option<i16> {
        let levels = inspect(self, path).metadata?.features?;
        levels.get(Feature::MetadataVersion.name()).copied()
    }
}
