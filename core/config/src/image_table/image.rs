//! The images whose start scripts are known.

/// A family of images with one start script.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Image {
    /// `apache/kafka` and `apache/kafka-native`.
    Apache,
    /// `confluentinc/cp-kafka`.
    Confluent,
    /// `confluentinc/cp-server`.
    ConfluentServer,
    /// `confluentinc/confluent-local`.
    ConfluentLocal,
    /// `bitnami/kafka` and `bitnamilegacy/kafka`.
    Bitnami,
}

impl Image {
    /// Every family.
    pub const ALL: [Self; 5] = [
        Self::Apache,
        Self::Confluent,
        Self::ConfluentServer,
        Self::ConfluentLocal,
        Self::Bitnami,
    ];

    /// Returns the name by which a user chooses the family.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Apache => "apache",
            Self::Confluent => "cp-kafka",
            Self::ConfluentServer => "cp-server",
            Self::ConfluentLocal => "confluent-local",
            Self::Bitnami => "bitnami",
        }
    }
}
