//! Renders krabka's bootstrap records as JSON.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::records::kafka::schema::REDACTED;
use krabka_format_formatter::records::MetadataRecord;
use serde::Serialize;

use crate::metadata_log::{BootstrapEntry, redaction};

/// The fields of a record, in the order in which krabka writes them.
#[derive(Serialize)]
#[serde(untagged, rename_all_fields = "camelCase")]
enum Fields<'a> {
    Topic {
        name: &'a str,
        topic_id: String,
        partitions: i32,
        replication_factor: i16,
    },
    Partition {
        topic: &'a str,
        partition_id: i32,
        leader: Option<i32>,
        replicas: &'a [i32],
        isr: &'a [i32],
        leader_epoch: i32,
        adding_replicas: &'a [i32],
        removing_replicas: &'a [i32],
        directories: Vec<String>,
        partition_epoch: i32,
    },
    Credential {
        name: &'a str,
        mechanism: &'a str,
        salt: String,
        stored_key: String,
        server_key: String,
        iterations: u32,
    },
    Acl {
        resource_type: i8,
        resource_name: &'a str,
        pattern_type: i8,
        principal: &'a str,
        host: &'a str,
        operation: i8,
        permission_type: i8,
    },
    Feature {
        name: &'a str,
        feature_level: i16,
    },
}

pub(super) fn to_json(entry: &BootstrapEntry<'_>, redact: bool) -> String {
    let secret = |bytes: &[u8]| {
        if redact {
            REDACTED.into()
        } else {
            STANDARD.encode(bytes)
        }
    };
    encoded(&match entry.record {
        MetadataRecord::Topic(topic) => Fields::Topic {
            name: &topic.name,
            topic_id: topic.topic_id.to_string(),
            partitions: topic.partitions,
            replication_factor: topic.replication_factor,
        },
        MetadataRecord::Partition(partition) => Fields::Partition {
            topic: &partition.topic,
            partition_id: partition.partition,
            leader: partition.leader,
            replicas: &partition.replicas,
            isr: &partition.isr,
            leader_epoch: partition.leader_epoch,
            adding_replicas: &partition.adding_replicas,
            removing_replicas: &partition.removing_replicas,
            directories: partition
                .directories
                .iter()
                .map(ToString::to_string)
                .collect(),
            partition_epoch: partition.partition_epoch,
        },
        MetadataRecord::ScramCredential(credential) => Fields::Credential {
            name: &credential.user,
            mechanism: credential.mechanism.name(),
            salt: secret(&credential.salt),
            stored_key: secret(&credential.stored_key),
            server_key: secret(&credential.server_key),
            iterations: credential.iterations,
        },
        MetadataRecord::AccessControlEntry(acl) => Fields::Acl {
            resource_type: acl.resource_type.code(),
            resource_name: &acl.resource_name,
            pattern_type: acl.pattern_type.code(),
            principal: &acl.principal,
            host: &acl.host,
            operation: acl.operation.code(),
            permission_type: acl.permission.code(),
        },
        MetadataRecord::FeatureLevel(feature) => Fields::Feature {
            name: &feature.name,
            feature_level: feature.level,
        },
        _ => return as_kafka_message(entry, redact),
    })
}

fn as_kafka_message(entry: &BootstrapEntry<'_>, redact: bool) -> String {
    let mut data = String::new();
    if let Some(mut message) = entry.message.clone() {
        if redact {
            redaction::redact(&mut message);
        }
        message.write_json(&mut data);
    }
    data
}
