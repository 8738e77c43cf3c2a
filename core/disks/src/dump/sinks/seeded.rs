//! krabka's bootstrap records as JSON.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use krabka_format_formatter::json::{encoded, object};
use krabka_format_formatter::records::MetadataRecord;
use krabka_format_formatter::records::kafka::schema::REDACTED;

use crate::metadata_log::Seeded;

/// Returns the fields of a record, in the order in which krabka writes them.
pub(super) fn data(seeded: &Seeded<'_>, redact: bool) -> String {
    let secret = |bytes: &[u8]| {
        if redact {
            encoded(REDACTED)
        } else {
            encoded(&STANDARD.encode(bytes))
        }
    };
    match seeded.record {
        MetadataRecord::Topic(topic) => object(&[
            ("name", encoded(&topic.name)),
            ("topicId", encoded(&topic.topic_id.to_string())),
            ("partitions", encoded(&topic.partitions)),
            ("replicationFactor", encoded(&topic.replication_factor)),
        ]),
        MetadataRecord::Partition(partition) => {
            let directories = partition.directories.iter().map(ToString::to_string);
            object(&[
                ("topic", encoded(&partition.topic)),
                ("partitionId", encoded(&partition.partition)),
                ("leader", encoded(&partition.leader)),
                ("replicas", encoded(&partition.replicas)),
                ("isr", encoded(&partition.isr)),
                ("leaderEpoch", encoded(&partition.leader_epoch)),
                ("addingReplicas", encoded(&partition.adding_replicas)),
                ("removingReplicas", encoded(&partition.removing_replicas)),
                ("directories", encoded(&directories.collect::<Vec<_>>())),
                ("partitionEpoch", encoded(&partition.partition_epoch)),
            ])
        }
        MetadataRecord::ScramCredential(credential) => object(&[
            ("name", encoded(&credential.user)),
            ("mechanism", encoded(&credential.mechanism.name())),
            ("salt", secret(&credential.salt)),
            ("storedKey", secret(&credential.stored_key)),
            ("serverKey", secret(&credential.server_key)),
            ("iterations", encoded(&credential.iterations)),
        ]),
        MetadataRecord::AccessControlEntry(entry) => object(&[
            ("resourceType", encoded(&entry.resource_type.code())),
            ("resourceName", encoded(&entry.resource_name)),
            ("patternType", encoded(&entry.pattern_type.code())),
            ("principal", encoded(&entry.principal)),
            ("host", encoded(&entry.host)),
            ("operation", encoded(&entry.operation.code())),
            ("permissionType", encoded(&entry.permission.code())),
        ]),
        MetadataRecord::FeatureLevel(feature) => object(&[
            ("name", encoded(&feature.name)),
            ("featureLevel", encoded(&feature.level)),
        ]),
        _ => {
            let mut data = String::new();
            if let Some(mut message) = seeded.message.clone() {
                if redact {
                    message.redact();
                }
                message.write_json(&mut data);
            }
            data
        }
    }
}
