//! What each metadata record does to the image (`MetadataDelta.replay`).

use alloc::collections::BTreeMap;
use alloc::collections::btree_map::Entry;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::records::ScramMechanism;
use krabka_format_formatter::records::kafka::FieldError;
use krabka_format_formatter::records::kafka::control::endpoint;
use krabka_format_formatter::records::kafka::message::Reader;
use krabka_format_formatter::records::kafka::schema::{Frame, Struct, Value, decode_metadata};

use super::error::Conflict;
use super::partition::Update;
use super::{AccessControl, Configured, Grouped, Metadata, Registration, Token, key};

/// What decides the effect of a record, besides the image.
#[derive(Debug, Default)]
pub(super) struct Rules {
    /// True if krabka wrote the log, as far as the files and records so far show.
    pub(super) is_krabka: bool,
    /// True if the image has more than bootstrap records.
    pub(super) has_log: bool,
    /// The only topic whose partitions are held.
    pub(super) topic: Option<String>,
}

impl Metadata {
    /// Applies the value of a record. After a conflict, the image is that of a broker. This is the
    /// unchanged image, except for the few records that only Kafka's controller rejects.
    pub(super) fn apply(&mut self, value: &[u8], rules: &mut Rules) -> Result<(), Conflict> {
        let mut reader = Reader::new(value);
        let frame = Frame::read(&mut reader)?;
        match frame.api_key {
            kind @ (key::PARTITION | key::PARTITION_CHANGE) => {
                let is_change = kind == key::PARTITION_CHANGE;
                let update = Update::read(reader.rest(), frame.version, is_change)?;
                self.topics.update(&update, rules.is_krabka)
            }
            key::NO_OP => {
                // krabka puts each of its own records into one tagged field.
                let tagged = (reader.unsigned_varint(), reader.unsigned_varint());
                rules.is_krabka |= matches!(tagged, (Ok(1), Ok(1001..)));
                Ok(())
            }
            key::FENCE_BROKER | key::UNFENCE_BROKER | key::CLEAR_ELR if rules.is_krabka => {
                Err(Conflict::NotOfKrabka)
            }
            kind => {
                let mut message = decode_metadata(Some(value))?;
                message.redact();
                let fields = message.body_mut();
                self.of_topics(kind, fields, rules)?;
                self.of_nodes(kind, fields, rules)?;
                self.of_clients(kind, fields, rules)
            }
        }
    }

    fn of_topics(&mut self, kind: i16, fields: &mut Struct, rules: &Rules) -> Result<(), Conflict> {
        match kind {
            key::TOPIC => {
                let name: String = fields.take("name")?;
                let exists = self.topics.named(&name).is_some();
                if !(exists && rules.is_krabka) {
                    let is_held = rules.topic.as_ref().is_none_or(|topic| *topic == name);
                    self.topics
                        .create(name.clone(), fields.take("topicId")?, is_held);
                }
                if exists {
                    return Err(Conflict::TopicExists(name));
                }
            }
            key::REMOVE_TOPIC => {
                let name = self.topics.remove(fields.take("topicId")?)?;
                self.configurations.remove(&(Configured::Topic, name));
            }
            key::CLEAR_ELR => self.topics.clear_eligible(fields.take("topicName")?)?,
            key::CONFIG => {
                let owner: String = fields.take("resourceName")?;
                let configured = match fields.int("resourceType")? {
                    2 if rules.is_krabka
                        && rules.has_log
                        && self.topics.named(&owner).is_none() =>
                    {
                        return Err(Conflict::Absent("topic", owner));
                    }
                    2_i8 => Configured::Topic,
                    4 => Configured::Broker,
                    16 => Configured::ClientMetrics,
                    32 => Configured::Group,
                    _ => Configured::Unknown,
                };
                let (name, value) = (fields.take("name")?, fields.take("value").ok());
                set(&mut self.configurations, (configured, owner), name, value);
            }
            _ => {}
        }
        Ok(())
    }

    fn of_nodes(
        &mut self,
        kind: i16,
        fields: &mut Struct,
        rules: &mut Rules,
    ) -> Result<(), Conflict> {
        match kind {
            key::FEATURE_LEVEL => {
                match (fields.take::<String>("name")?, fields.int("featureLevel")?) {
                    // Only a control record sets this level.
                    (name, _) if name == "kraft.version" => {}
                    (name, 0) => _ = self.features.remove(&name),
                    (name, level) => _ = self.features.insert(name, level),
                }
            }
            key::REGISTER_BROKER => {
                rules.recognise(fields)?;
                let broker = Registration {
                    epoch: fields.int("brokerEpoch")?,
                    endpoints: fields.each("endPoints", endpoint)?,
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
                if found.is_ok() || !rules.is_krabka {
                    self.brokers.remove(&id);
                }
                found?;
            }
            key::FENCE_BROKER | key::UNFENCE_BROKER => {
                let broker = self.broker(fields.int("id")?, fields.int("epoch")?)?;
                broker.is_fenced = kind == key::FENCE_BROKER;
            }
            key::BROKER_REGISTRATION_CHANGE => {
                let broker = self.broker(fields.int("brokerId")?, fields.int("brokerEpoch")?)?;
                // 0 keeps a flag, 1 sets it, and -1 clears it. An empty list keeps the directories.
                let from = |least| move |code| (least..=1).contains(&code).then_some(code);
                let fenced = fields.code("fenced", from(-1))?;
                broker.is_shutting_down |= fields.code("inControlledShutdown", from(0))? == 1;
                broker.is_fenced = fenced == 1 || fenced == 0 && broker.is_fenced;
                let directories = fields.each("logDirs", Ok)?;
                if !directories.is_empty() {
                    broker.directories = directories;
                }
            }
            key::REGISTER_CONTROLLER => {
                rules.recognise(fields)?;
                let endpoints = fields.each("endPoints", |mut part: Struct| {
                    part.code("securityProtocol", |code| {
                        matches!(code, 0..=3).then_some(())
                    })?;
                    endpoint(part)
                })?;
                self.controllers
                    .insert(fields.int("controllerId")?, endpoints);
            }
            key::UNREGISTER_CONTROLLER => {
                let id: i32 = fields.int("controllerId")?;
                let absent = || Conflict::Absent("controller", id.to_string());
                self.controllers.remove(&id).ok_or_else(absent)?;
            }
            _ => {}
        }
        Ok(())
    }

    fn broker(&mut self, id: i32, epoch: i64) -> Result<&mut Registration, Conflict> {
        let broker = self.brokers.get_mut(&id).filter(|one| one.epoch == epoch);
        broker.ok_or(Conflict::NoBroker(id, epoch))
    }

    fn of_clients(
        &mut self,
        kind: i16,
        fields: &mut Struct,
        rules: &Rules,
    ) -> Result<(), Conflict> {
        match kind {
            key::USER_SCRAM_CREDENTIAL | key::REMOVE_USER_SCRAM_CREDENTIAL => {
                let mechanism = ScramMechanism::from_code(fields.int("mechanism")?);
                let mechanism = mechanism.map_or("unknown mechanism", ScramMechanism::name);
                let user: String = fields.take("name")?;
                let iterations = fields.int("iterations").ok();
                let former = set(&mut self.users, user.clone(), mechanism.into(), iterations);
                if former.or(iterations).is_none() && !rules.is_krabka {
                    return Err(Conflict::Absent("such credential of the user", user));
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
                let absent = || Conflict::Absent("access control entry", id.to_string());
                self.access_control.remove(&id).ok_or_else(absent)?;
            }
            key::CLIENT_QUOTA => {
                let value = match fields.field("value") {
                    Some(Value::Float(value)) if !is_set(fields, "remove") => Some(*value),
                    _ => None,
                };
                set(
                    &mut self.quotas,
                    entity(fields)?,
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

impl Rules {
    /// Learns from the features that a node supports whether it is krabka.
    fn recognise(&mut self, registration: &mut Struct) -> Result<(), FieldError> {
        let names = registration.each("features", |mut feature: Struct| {
            feature.take::<String>("name")
        })?;
        if !names.is_empty() {
            self.is_krabka = names.iter().any(|name| name == "krabka.version");
        }
        Ok(())
    }
}

/// Sets or removes a value, and returns the former one.
fn set<K: Ord, V>(all: &mut Grouped<K, V>, owner: K, name: String, value: Option<V>) -> Option<V> {
    match (all.entry(owner), value) {
        (values, Some(value)) => values.or_default().insert(name, value),
        (Entry::Vacant(_), None) => None,
        (Entry::Occupied(mut values), None) => {
            let former = values.get_mut().remove(&name);
            if values.get().is_empty() {
                values.remove();
            }
            former
        }
    }
}

fn is_set(fields: &Struct, name: &str) -> bool {
    fields.field(name) == Some(&Value::Bool(true))
}

/// Returns the entity of a quota. The order of its parts in the record does not matter.
fn entity(fields: &mut Struct) -> Result<String, FieldError> {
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
