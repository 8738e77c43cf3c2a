//! Kafka's `apiKey` of each record type that a replay looks at.

pub(crate) const REGISTER_BROKER: i16 = 0;
pub(crate) const UNREGISTER_BROKER: i16 = 1;
pub(crate) const TOPIC: i16 = 2;
pub(crate) const PARTITION: i16 = 3;
pub(crate) const CONFIG: i16 = 4;
pub(crate) const PARTITION_CHANGE: i16 = 5;
pub(crate) const FENCE_BROKER: i16 = 7;
pub(crate) const UNFENCE_BROKER: i16 = 8;
pub(crate) const REMOVE_TOPIC: i16 = 9;
pub(crate) const DELEGATION_TOKEN: i16 = 10;
pub(crate) const USER_SCRAM_CREDENTIAL: i16 = 11;
pub(crate) const FEATURE_LEVEL: i16 = 12;
pub(crate) const CLIENT_QUOTA: i16 = 14;
pub(crate) const PRODUCER_IDS: i16 = 15;
pub(crate) const BROKER_REGISTRATION_CHANGE: i16 = 17;
pub(crate) const ACCESS_CONTROL_ENTRY: i16 = 18;
pub(crate) const REMOVE_ACCESS_CONTROL_ENTRY: i16 = 19;
pub(crate) const NO_OP: i16 = 20;
pub(crate) const REMOVE_USER_SCRAM_CREDENTIAL: i16 = 22;
pub(crate) const BEGIN_TRANSACTION: i16 = 23;
pub(crate) const END_TRANSACTION: i16 = 24;
pub(crate) const ABORT_TRANSACTION: i16 = 25;
pub(crate) const REMOVE_DELEGATION_TOKEN: i16 = 26;
pub(crate) const REGISTER_CONTROLLER: i16 = 27;
pub(crate) const CLEAR_ELR: i16 = 28;
pub(crate) const UNREGISTER_CONTROLLER: i16 = 29;
