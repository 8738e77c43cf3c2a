//! Renders krabka's bootstrap records as JSON.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use krabka_format_formatter::internal::json::{encoded, object};
use krabka_format_formatter::internal::records::kafka::schema::REDACTED;
use krabka_format_formatter::records::MetadataRecord;

use crate::metadata_log::BootstrapEntry;

/// Returns the fields of a record, in the order in which krabka writes them.
pub(super) fn to_json(entry: &BootstrapEntry<'_>, redact: bool) -> String {
    let secret = |bytes: &[u8]| {
        if redact {
            encoded(REDACTED)
        } else {
            encoded(&STANDARD.encode(bytes))
        }
    };
    match entry.record {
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
        MetadataRecord::AccessControlEntry(acl) => object(&[
            ("resourceType", encoded(&acl.resource_type.code())),
            ("resourceName", encoded(&acl.resource_name)),
            ("patternType", encoded(&acl.pattern_type.code())),
            ("principal", encoded(&acl.principal)),
            ("host", encoded(&acl.host)),
            ("operation", encoded(&acl.operation.code())),
            ("permissionType", encoded(&acl.permission.code())),
        ]),
        MetadataRecord::FeatureLevel(feature) => object(&[
            ("name", encoded(&feature.name)),
            ("featureLevel", encoded(&feature.level)),
        ]),
        _ => {
            let mut data = String::new();
            if let Some(mut message) = entry.message.clone() {
                if redact {
                    message.redact();
                }
                message.write_json(&mut data);
            }
            data
        }
    }
}
