//! The quota of a user, a client id or an IP address (KIP-546).

use alloc::string::String;
use alloc::vec::Vec;

/// Kafka's `ClientQuotaRecord`, krabka's `V1ClientQuota`. Values are equal if their bits are equal.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct ClientQuota {
    /// The clients that the quota applies to. A client must match each part.
    pub entity: Vec<QuotaEntity>,
    /// The name of the quota, e.g. `producer_byte_rate`.
    pub key: String,
    /// The limit. `None` removes the quota.
    pub value: Option<f64>,
}

impl ClientQuota {
    /// Creates a quota.
    pub fn new(entity: Vec<QuotaEntity>, key: impl Into<String>, value: Option<f64>) -> Self {
        let key = key.into();
        Self { entity, key, value }
    }
}

impl PartialEq for ClientQuota {
    fn eq(&self, other: &Self) -> bool {
        let Self { entity, key, value } = self;
        *entity == other.entity
            && *key == other.key
            && value.map(f64::to_bits) == other.value.map(f64::to_bits)
    }
}

impl Eq for ClientQuota {}

/// A part of the entity of a [`ClientQuota`].
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct QuotaEntity {
    /// `user`, `client-id` or `ip`.
    pub entity_type: String,
    /// The name. `None` stands for the default of the type.
    pub name: Option<String>,
}

impl QuotaEntity {
    /// Creates a part of an entity.
    pub fn new(entity_type: impl Into<String>, name: Option<&str>) -> Self {
        Self {
            entity_type: entity_type.into(),
            name: name.map(String::from),
        }
    }
}
