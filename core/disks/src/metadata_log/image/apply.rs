//! Applies metadata records to the image, as Kafka's `MetadataDelta.replay` does.

use alloc::collections::BTreeMap;
use alloc::collections::btree_map::Entry;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_config::finding::MigrationState;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::records::kafka::FieldError;
use krabka_format_formatter::internal::records::kafka::control::read_endpoint;
use krabka_format_formatter::internal::records::kafka::message::Reader;
use krabka_format_formatter::internal::records::kafka::schema::{
    Frame, Struct, Value, decode_metadata,
};
use krabka_format_formatter::records::ScramMechanism;

use super::ControllerRegistration;
use super::StoredCredential;
use super::error::Conflict;
use super::partition::PartitionUpdate;
use super::{AccessControl, ConfigResourceType, Grouped, Metadata, Registration, Token, key};
use crate::metadata_log::redaction::redact;

/// The context that affects how a record is applied.
#[derive(Debug, Default)]
pub(super) struct ReplayContext {
    /// True if krabka wrote the log, as far as the files and records so far show.
    pub(super) is_krabka: bool,
    /// True if the image has more than bootstrap records.
    pub(super) has_log: bool,
    /// If set, only the partitions of this topic are kept.
    pub(super) topic: Option<String>,
}

impl Metadata {
    /// Applies one encoded record. After an error, the image is what a broker would have:
    /// unchanged, except for the few records that only Kafka's controller rejects.
    pub(super) fn apply(
        &mut self,
        value: &[u8],
        context: &mut ReplayContext,
    ) -> Result<(), Conflict> {
        let mut reader = Reader::new(value);
        let frame = Frame::read(&mut reader)?;
        match frame.api_key {
            api_key @ (key::PARTITION | key::PARTITION_CHANGE) => {
                let is_change = api_key == key::PARTITION_CHANGE;
                let update = PartitionUpdate::read(reader.rest(), frame.version, is_change)?;
                self.topics.update(&update, context.is_krabka)
            }
            key::NO_OP => {
                // krabka wraps each of its own records in a `NoOpRecord` with a single tagged
                // field, whose tag is above 1000.
                let tagged = (reader.unsigned_varint(), reader.unsigned_varint());
                context.is_krabka |= matches!(tagged, (Ok(1), Ok(1001..)));
                Ok(())
            }
            key::FENCE_BROKER | key::UNFENCE_BROKER | key::CLEAR_ELR if context.is_krabka => {
                Err(Conflict::UnsupportedByKrabka)
            }
            api_key => {
                let mut message = decode_metadata(Some(value))?;
                // The image keeps only a credential's verifier, which no command prints.
                if api_key != key::USER_SCRAM_CREDENTIAL {
                    redact(&mut message);
                }
                let fields = message.body_mut();
                // Each of these ignores the record types that it does not handle.
                self.apply_topic_record(api_key, fields, context)?;
                self.apply_node_record(api_key, fields, context)?;
                self.apply_client_record(api_key, fields, context)
            }
        }
    }

    fn apply_topic_record(
        &mut self,
        api_key: i16,
        fields: &mut Struct,
        context: &ReplayContext,
    ) -> Result<(), Conflict> {
        match api_key {
            key::TOPIC => {
                let name: String = fields.take("name")?;
                let exists = self.topics.named(&name).is_some();
                if !(exists && context.is_krabka) {
                    let keeps_partitions =
                        context.topic.as_ref().is_none_or(|topic| *topic == name);
                    self.topics
                        .create(name.clone(), fields.take("topicId")?, keeps_partitions);
                }
                if exists {
                    return Err(Conflict::TopicExists(name));
                }
            }
            key::REMOVE_TOPIC => {
                let name = self.topics.remove(fields.take("topicId")?)?;
                self.configurations
                    .remove(&(ConfigResourceType::Topic, name));
            }
            key::CLEAR_ELR => self.topics.clear_eligible(fields.take("topicName")?)?,
            key::CONFIG => {
                let owner: String = fields.take("resourceName")?;
                let resource_type = match fields.int("resourceType")? {
                    2 if context.is_krabka
                        && context.has_log
                        && self.topics.named(&owner).is_none() =>
                    {
                        return Err(Conflict::NotFound("topic", owner));
                    }
                    2_i8 => ConfigResourceType::Topic,
                    4 => ConfigResourceType::Broker,
                    16 => ConfigResourceType::ClientMetrics,
                    32 => ConfigResourceType::Group,
                    _ => ConfigResourceType::Unknown,
                };
                let name = fields.take("name")?;
                let value = fields.take("value").ok();
                set_or_remove(
                    &mut self.configurations,
                    (resource_type, owner),
                    name,
                    value,
                );
            }
            _ => {}
        }
        Ok(())
    }

    fn apply_node_record(
        &mut self,
        api_key: i16,
        fields: &mut Struct,
        context: &mut ReplayContext,
    ) -> Result<(), Conflict> {
        match api_key {
            key::FEATURE_LEVEL => {
                match (fields.take::<String>("name")?, fields.int("featureLevel")?) {
                    // Only a control record sets this level.
                    (name, _) if name == "kraft.version" => {}
                    (name, 0) => _ = self.features.remove(&name),
                    (name, level) => _ = self.features.insert(name, level),
                }
            }
            key::ZK_MIGRATION_STATE => {
                self.migration = match fields.int("zkMigrationState")? {
                    0_i8 => MigrationState::None,
                    2 => MigrationState::Waiting,
                    1 | 3 | 4 => MigrationState::Copied,
                    other => MigrationState::Undefined(other),
                };
            }
            key::REGISTER_BROKER => {
                context.read_features(fields)?;
                let broker = Registration {
                    epoch: fields.int("brokerEpoch")?,
                    endpoints: fields.each("endPoints", read_endpoint)?,
                    rack: fields.take("rack").ok(),
                    is_fenced: is_set(fields, "fenced"),
                    is_shutting_down: is_set(fields, "inControlledShutdown"),
                    directories: fields.each("logDirs", Ok)?,
                };
                self.brokers.insert(fields.int("brokerId")?, broker);
            }
            key::UNREGISTER_BROKER => {
                let id = fields.int("brokerId")?;
                let found = self.broker(id, fields.int("brokerEpoch")?).map(drop);
                if found.is_ok() || !context.is_krabka {
                    self.brokers.remove(&id);
                }
                found?;
            }
            key::FENCE_BROKER | key::UNFENCE_BROKER => {
                let broker = self.broker(fields.int("id")?, fields.int("epoch")?)?;
                broker.is_fenced = api_key == key::FENCE_BROKER;
            }
            key::BROKER_REGISTRATION_CHANGE => {
                let broker = self.broker(fields.int("brokerId")?, fields.int("brokerEpoch")?)?;
                // 0 keeps a flag, 1 sets it, and -1 clears it. An empty list keeps the directories.
                let at_least = |min| move |code| (min..=1).contains(&code).then_some(code);
                let fenced = fields.code("fenced", at_least(-1))?;
                broker.is_shutting_down |= fields.code("inControlledShutdown", at_least(0))? == 1;
                broker.is_fenced = fenced == 1 || fenced == 0 && broker.is_fenced;
                let directories = fields.each("logDirs", Ok)?;
                if !directories.is_empty() {
                    broker.directories = directories;
                }
            }
            key::REGISTER_CONTROLLER => {
                let registration = read_controller(fields, context)?;
                self.controllers
                    .insert(fields.int("controllerId")?, registration);
            }
            key::UNREGISTER_CONTROLLER => {
                let id: i32 = fields.int("controllerId")?;
                let absent = || Conflict::NotFound("controller", id.to_string());
                self.controllers.remove(&id).ok_or_else(absent)?;
            }
            _ => {}
        }
        Ok(())
    }

    fn broker(&mut self, id: i32, epoch: i64) -> Result<&mut Registration, Conflict> {
        let broker = self
            .brokers
            .get_mut(&id)
            .filter(|broker| broker.epoch == epoch);
        broker.ok_or(Conflict::NoBroker(id, epoch))
    }

    fn apply_client_record(
        &mut self,
        api_key: i16,
        fields: &mut Struct,
        context: &ReplayContext,
    ) -> Result<(), Conflict> {
        match api_key {
            key::USER_SCRAM_CREDENTIAL | key::REMOVE_USER_SCRAM_CREDENTIAL => {
                let mechanism = ScramMechanism::from_code(fields.int("mechanism")?);
                let mechanism = mechanism.map_or("unknown mechanism", ScramMechanism::name);
                let user: String = fields.take("name")?;
                let credential = fields
                    .int("iterations")
                    .ok()
                    .map(|iterations| StoredCredential {
                        iterations,
                        salt: fields.take("salt").unwrap_or_default(),
                        stored_key: fields.take("storedKey").unwrap_or_default(),
                    });
                let is_removal = credential.is_none();
                let previous =
                    set_or_remove(&mut self.users, user.clone(), mechanism.into(), credential);
                if is_removal && previous.is_none() && !context.is_krabka {
                    return Err(Conflict::NotFound("such credential of the user", user));
                }
            }
            key::ACCESS_CONTROL_ENTRY => {
                let entry = AccessControl {
                    principal: fields.take("principal")?,
                    host: fields.take("host")?,
                    operation: fields.int("operation")?,
                    permission_type: fields.int("permissionType")?,
                    resource_type: fields.int("resourceType")?,
                    resource_name: fields.take("resourceName")?,
                    pattern_type: fields.int("patternType")?,
                };
                self.access_control.insert(fields.take("id")?, entry);
            }
            key::REMOVE_ACCESS_CONTROL_ENTRY => {
                let id: Uuid = fields.take("id")?;
                let absent = || Conflict::NotFound("access control entry", id.to_string());
                self.access_control.remove(&id).ok_or_else(absent)?;
            }
            key::CLIENT_QUOTA => {
                let value = match fields.field("value") {
                    Some(Value::Float(value)) if !is_set(fields, "remove") => Some(*value),
                    _ => None,
                };
                set_or_remove(
                    &mut self.quotas,
                    quota_entity(fields)?,
                    fields.take("key")?,
                    value,
                );
            }
            key::DELEGATION_TOKEN => {
                let names = ["owner", "requester", "renewers"].map(|name| fields.field(name));
                names.into_iter().flatten().try_for_each(check_principals)?;
                let token = Token {
                    owner: fields.take("owner")?,
                    expiration_timestamp: fields.int("expirationTimestamp")?,
                };
                self.tokens.insert(fields.take("tokenId")?, token);
            }
            key::PRODUCER_IDS => {
                self.next_producer_id = self.next_producer_id.max(fields.int("nextProducerId")?);
            }
            key::REMOVE_DELEGATION_TOKEN => {
                self.tokens.remove(&fields.take::<String>("tokenId")?);
            }
            _ => {}
        }
        Ok(())
    }
}

impl ReplayContext {
    /// Returns the highest supported level of each feature in a registration, and detects from them
    /// whether the node runs krabka.
    fn read_features(
        &mut self,
        registration: &mut Struct,
    ) -> Result<Vec<(String, i16)>, FieldError> {
        let features = registration.each("features", |mut feature: Struct| {
            Ok((
                feature.take::<String>("name")?,
                feature.int("maxSupportedVersion")?,
            ))
        })?;
        if !features.is_empty() {
            self.is_krabka = features.iter().any(|(name, _)| name == "krabka.version");
        }
        Ok(features)
    }
}

fn read_controller(
    fields: &mut Struct,
    context: &mut ReplayContext,
) -> Result<ControllerRegistration, FieldError> {
    let mut features = context.read_features(fields)?.into_iter();
    let endpoints = fields.each("endPoints", |mut part: Struct| {
        part.code("securityProtocol", |code| {
            matches!(code, 0..=3).then_some(())
        })?;
        read_endpoint(part)
    })?;
    Ok(ControllerRegistration {
        endpoints,
        max_metadata_level: features
            .find_map(|(name, level)| (name == "metadata.version").then_some(level)),
    })
}

/// Sets or removes a value, and returns the former one.
fn set_or_remove<K: Ord, V>(
    groups: &mut Grouped<K, V>,
    owner: K,
    name: String,
    value: Option<V>,
) -> Option<V> {
    match (groups.entry(owner), value) {
        (values, Some(value)) => values.or_default().insert(name, value),
        (Entry::Vacant(_), None) => None,
        (Entry::Occupied(mut values), None) => {
            let previous = values.get_mut().remove(&name);
            if values.get().is_empty() {
                values.remove();
            }
            previous
        }
    }
}

fn is_set(fields: &Struct, name: &str) -> bool {
    fields.field(name) == Some(&Value::Bool(true))
}

/// Returns the entity of a quota. The order of its parts in the record does not matter.
fn quota_entity(fields: &mut Struct) -> Result<String, FieldError> {
    let parts = fields.each("entity", |mut part: Struct| {
        let kind: String = part.take("entityType")?;
        let name = part.take::<String>("entityName");
        let text = format!("{kind}={}", name.as_deref().unwrap_or("<default>"));
        Ok((kind, text))
    })?;
    let parts: Vec<String> = BTreeMap::from_iter(parts).into_values().rev().collect();
    Ok(parts.join(","))
}

fn check_principals(value: &Value) -> Result<(), Conflict> {
    match value {
        Value::String(text) if !text.contains(':') => Err(Conflict::Principal(text.clone())),
        Value::Array(values) => values.iter().try_for_each(check_principals),
        _ => Ok(()),
    }
}
