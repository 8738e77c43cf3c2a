//! ACL entries and their enums, with the numbers that Kafka and krabka store for each variant.

use alloc::string::String;

use crate::ids::Uuid;

/// Kafka's `AccessControlEntryRecord`, krabka's `V1AccessControlEntry`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct AccessControlEntry {
    /// The id of the entry; only in Kafka's encoding.
    pub id: Uuid,
    /// The type of the resource.
    pub resource_type: ResourceType,
    /// The name of one resource, or a prefix of several names.
    pub resource_name: String,
    /// The kind of `resource_name`: a complete name or a prefix.
    pub pattern_type: PatternType,
    /// The principal that the entry is for, e.g. `User:alice`.
    pub principal: String,
    /// The host that the entry is for, or `*` for all hosts.
    pub host: String,
    /// The operation on the resource.
    pub operation: AclOperation,
    /// The permission: allow or deny.
    pub permission: AclPermission,
}

/// Defines an enum with conversions. Each row is `Variant = (krabka's index, Kafka's code)`.
macro_rules! wire_enum {
    (
        $(#[$enumeration:meta])*
        $name:ident { $($(#[$variant_doc:meta])* $variant:ident = ($index:literal, $code:literal),)+ }
    ) => {
        $(#[$enumeration])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum $name {
            $($(#[$variant_doc])* $variant,)+
        }

        impl $name {
            /// All values, in the order of krabka's indexes.
            pub const ALL: &[Self] = &[$(Self::$variant,)+];

            /// Returns the code that `fromCode` of Kafka's enumeration reads.
            pub const fn code(self) -> i8 {
                match self { $(Self::$variant => $code,)+ }
            }

            /// Returns the value with Kafka's `code`. Records never contain `UNKNOWN` or
            /// Kafka's filters (`ANY`, `MATCH`), so this enumeration leaves them out.
            pub const fn from_code(code: i8) -> Option<Self> {
                match code { $($code => Some(Self::$variant),)+ _ => None }
            }

            /// Returns krabka's variant index.
            pub const fn index(self) -> u32 {
                match self { $(Self::$variant => $index,)+ }
            }

            /// Returns the value with krabka's variant `index`.
            pub const fn from_index(index: u32) -> Option<Self> {
                match index { $($index => Some(Self::$variant),)+ _ => None }
            }
        }
    };
}

wire_enum! {
    /// `org.apache.kafka.common.resource.ResourceType`.
    #[non_exhaustive]
    ResourceType {
        /// A topic.
        Topic = (0, 2),
        /// A consumer group.
        Group = (1, 3),
        /// The cluster.
        Cluster = (2, 4),
        /// A transactional id.
        TransactionalId = (3, 5),
        /// A delegation token.
        DelegationToken = (4, 6),
        /// A user principal.
        User = (5, 7),
    }
}

wire_enum! {
    /// The pattern types of `org.apache.kafka.common.resource.PatternType` that
    /// an entry can have.
    PatternType {
        /// The name of one resource, or `*` for all resources.
        Literal = (0, 3),
        /// A prefix of the names of resources.
        Prefixed = (1, 4),
    }
}

wire_enum! {
    /// `org.apache.kafka.common.acl.AclOperation`.
    #[non_exhaustive]
    AclOperation {
        /// Every operation.
        All = (0, 2),
        /// Read.
        Read = (1, 3),
        /// Write.
        Write = (2, 4),
        /// Create.
        Create = (3, 5),
        /// Delete.
        Delete = (4, 6),
        /// Alter.
        Alter = (5, 7),
        /// Describe.
        Describe = (6, 8),
        /// Operations between brokers.
        ClusterAction = (7, 9),
        /// Describe configurations.
        DescribeConfigs = (8, 10),
        /// Alter configurations.
        AlterConfigs = (9, 11),
        /// Idempotent writes.
        IdempotentWrite = (10, 12),
        /// Two-phase commit (KIP-939).
        TwoPhaseCommit = (11, 15),
        /// Create delegation tokens.
        CreateTokens = (12, 13),
        /// Describe delegation tokens.
        DescribeTokens = (13, 14),
    }
}

wire_enum! {
    /// `org.apache.kafka.common.acl.AclPermissionType`.
    AclPermission {
        /// The operation is allowed.
        Allow = (0, 3),
        /// The operation is denied.
        Deny = (1, 2),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec::Vec;

    /// Checks that each value has its own index and its own code.
    macro_rules! assert_bijective {
        ($($name:ident),+) => {
            $(
                for (index, value) in (0u32..).zip($name::ALL) {
                    assert_eq!(value.index(), index);
                    assert_eq!($name::from_index(index), Some(*value));
                    assert_eq!($name::from_code(value.code()), Some(*value));
                }
                let codes = (i8::MIN..=i8::MAX).filter_map($name::from_code).count();
                assert_eq!(codes, $name::ALL.len());
                assert_eq!($name::from_index(u32::try_from(codes).unwrap()), None);
                assert_eq!($name::from_index(u32::MAX), None);
            )+
        };
    }

    #[test]
    fn each_value_has_its_own_index_and_code() {
        assert_bijective!(ResourceType, PatternType, AclOperation, AclPermission);
    }

    /// The codes of Kafka 4.3.1's enumerations, in krabka's order.
    #[test]
    fn codes_are_the_same_as_in_kafka() {
        let resource_types: Vec<i8> = ResourceType::ALL.iter().map(|it| it.code()).collect();
        assert_eq!(resource_types, [2, 3, 4, 5, 6, 7]);
        let pattern_types: Vec<i8> = PatternType::ALL.iter().map(|it| it.code()).collect();
        assert_eq!(pattern_types, [3, 4]);
        let operations: Vec<i8> = AclOperation::ALL.iter().map(|it| it.code()).collect();
        assert_eq!(operations, [2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 15, 13, 14]);
        let permissions: Vec<i8> = AclPermission::ALL.iter().map(|it| it.code()).collect();
        assert_eq!(permissions, [3, 2]);
    }
}
