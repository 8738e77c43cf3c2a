//! Parses the value of `--add-acl`, and creates its access control entry.

use alloc::format;
use alloc::string::String;
use core::fmt::{self, Write as _};
use core::str::FromStr;

use super::repeated::RepeatedKey;
use crate::ids::{Entropy, EntropyError, Uuid};
use crate::pasted::is_mistaken_for_comma;
use crate::records::{AccessControlEntry, AclOperation, AclPermission, PatternType, ResourceType};
use crate::shown::Refused;

/// The keys of a specification.
const KEYS: [&str; 5] = ["principal", "host", "operation", "permission", "resource"];

/// The values that krabka's formatter accepts, which exclude delegation tokens and users.
const OPERATIONS: &[AclOperation] = AclOperation::ALL.split_at(12).0;
const RESOURCE_TYPES: &[ResourceType] = ResourceType::ALL.split_at(4).0;

/// The reason why an ACL specification is refused. The messages are krabka's, except for
/// [`SecondEntry`](Self::SecondEntry).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AclError {
    /// A comma-separated part has no equals sign.
    #[error("malformed pair: {}", Refused(.0))]
    MalformedPair(String),
    /// There is no such key.
    #[error("unknown key: {}", Refused(.0))]
    UnknownKey(String),
    /// There is no such operation.
    #[error("unknown operation: {}", Refused(.0))]
    UnknownOperation(String),
    /// There is no such permission.
    #[error("unknown permission: {}", Refused(.0))]
    UnknownPermission(String),
    /// The resource has no colon.
    #[error("missing resource name")]
    NoResourceName,
    /// There is no such pattern.
    #[error("unknown pattern: {}", Refused(.0))]
    UnknownPattern(String),
    /// There is no such type of resource.
    #[error("unknown resource type: {}", Refused(.0))]
    UnknownResourceType(String),
    /// There is no resource.
    #[error("resource required")]
    NoResource,
    /// There is no principal.
    #[error("principal required")]
    NoPrincipal,
    /// There is no host.
    #[error("host required")]
    NoHost,
    /// There is no operation.
    #[error("operation required")]
    NoOperation,
    /// There is no permission.
    #[error("permission required")]
    NoPermission,
    /// Every key occurs more than once, so the text holds several entries.
    #[error("the value holds more than one entry. Give each entry its own --add-acl.")]
    SecondEntry,
}

impl AclError {
    /// Lists the valid values, if the error is about an unknown one.
    pub(crate) fn valid_values(&self) -> Option<String> {
        let values: &dyn fmt::Debug = match self {
            Self::UnknownOperation(_) => &OPERATIONS,
            Self::UnknownPermission(_) => &AclPermission::ALL,
            Self::UnknownPattern(_) => &PatternType::ALL,
            Self::UnknownResourceType(_) => &RESOURCE_TYPES,
            _ => return None,
        };
        Some(format!("{values:?}"))
    }
}

/// A requested entry of the access control list. It has no id yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AclSpecification {
    resource: Resource,
    principal: String,
    host: String,
    operation: AclOperation,
    permission: AclPermission,
    repeated: RepeatedKey,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Resource {
    kind: ResourceType,
    name: String,
    pattern: PatternType,
}

impl AclSpecification {
    /// Creates an entry that allows `principal` an operation on one resource, from any host.
    ///
    /// The names are taken as they are. So unlike the text of `--add-acl`, they may have commas and
    /// colons.
    ///
    /// ```
    /// use krabka_format_formatter::records::{AclOperation, PatternType, ResourceType};
    /// use krabka_format_formatter::seed::AclSpecification;
    ///
    /// let principal = "User:CN=orders,OU=shop,O=Example";
    /// let entry = AclSpecification::allow(principal, AclOperation::Read, ResourceType::Topic, "orders.")
    ///     .with_pattern(PatternType::Prefixed)
    ///     .with_host("10.0.0.7");
    /// ```
    pub fn allow(
        principal: impl Into<String>,
        operation: AclOperation,
        resource_type: ResourceType,
        resource_name: impl Into<String>,
    ) -> Self {
        Self {
            resource: Resource {
                kind: resource_type,
                name: resource_name.into(),
                pattern: PatternType::Literal,
            },
            principal: principal.into(),
            host: "*".into(),
            operation,
            permission: AclPermission::Allow,
            repeated: RepeatedKey::default(),
        }
    }

    /// Creates an entry that denies what [`allow`](Self::allow) allows.
    pub fn deny(
        principal: impl Into<String>,
        operation: AclOperation,
        resource_type: ResourceType,
        resource_name: impl Into<String>,
    ) -> Self {
        Self {
            permission: AclPermission::Deny,
            ..Self::allow(principal, operation, resource_type, resource_name)
        }
    }

    /// Limits the entry to clients with this IP address.
    #[must_use]
    pub fn with_host(mut self, host: impl Into<String>) -> Self {
        self.host = host.into();
        self
    }

    /// Sets whether the resource's name is a whole name, which is the default, or a prefix.
    #[must_use]
    pub const fn with_pattern(mut self, pattern: PatternType) -> Self {
        self.resource.pattern = pattern;
        self
    }

    /// Reads `KEY=VALUE,…`, with the keys in any order, as krabka 1.x does.
    ///
    /// - `principal`: e.g. `User:alice`; not checked
    /// - `host`: an address or `*`; not checked
    /// - `operation`: `All`, `Read`, `Write`, `Create`, `Delete`, `Alter`, `Describe`,
    ///   `ClusterAction`, `DescribeConfigs`, `AlterConfigs`, `IdempotentWrite` or `TwoPhaseCommit`
    /// - `permission`: `Allow` or `Deny`
    /// - `resource`: `TYPE:NAME` or `TYPE:NAME:PATTERN`. The type is `Topic`, `Group`, `Cluster` or
    ///   `TransactionalId`. The pattern is `Literal` (the default) or `Prefixed`.
    ///
    /// Kafka's constants, such as `DESCRIBE_CONFIGS`, are accepted too.
    ///
    /// All keys are required. If a key is repeated, the last value counts. Keys and values
    /// are case-sensitive, and are not trimmed. A value cannot contain a comma, and a
    /// resource name cannot contain a colon.
    ///
    /// # Errors
    ///
    /// `AclError::SecondEntry` for several entries, whatever separates them. Otherwise
    /// `AclError` for the first faulty `KEY=VALUE` from the left. If there is none, for the first
    /// missing key, in the order `resource`, `principal`, `host`, `operation`, `permission`.
    pub fn parse(text: &str) -> Result<Self, AclError> {
        let is_repeated = |key: &&str| {
            let after = text.split(*key).skip(1);
            after.filter(|rest| rest.starts_with('=')).count() > 1
        };
        if KEYS.iter().all(is_repeated) {
            return Err(AclError::SecondEntry);
        }
        let mut values = [None; KEYS.len()];
        let mut repeated = RepeatedKey::default();
        let mut resource = None;
        let mut principal = None;
        let mut host = None;
        let mut operation = None;
        let mut permission = None;
        for piece in text.split(',') {
            let (key, value) = piece
                .split_once('=')
                .ok_or_else(|| AclError::MalformedPair(piece.into()))?;
            let earlier = KEYS
                .iter()
                .zip(&mut values)
                .find(|(known, _)| **known == key);
            if earlier
                .and_then(|(_, earlier)| earlier.replace(value))
                .is_some_and(|old| old != value)
            {
                repeated.add(key, &KEYS);
            }
            match key {
                "principal" => principal = Some(value.into()),
                "host" => host = Some(value.into()),
                "operation" => {
                    operation = Some(parse_variant(
                        OPERATIONS,
                        value,
                        AclError::UnknownOperation,
                    )?);
                }
                "permission" => {
                    permission = Some(parse_variant(
                        AclPermission::ALL,
                        value,
                        AclError::UnknownPermission,
                    )?);
                }
                "resource" => resource = Some(parse_resource(value)?),
                _ => return Err(AclError::UnknownKey(key.into())),
            }
        }
        Ok(Self {
            resource: resource.ok_or(AclError::NoResource)?,
            principal: principal.ok_or(AclError::NoPrincipal)?,
            host: host.ok_or(AclError::NoHost)?,
            operation: operation.ok_or(AclError::NoOperation)?,
            permission: permission.ok_or(AclError::NoPermission)?,
            repeated,
        })
    }

    /// Creates the entry, with a generated id. Kafka's record has the id, but krabka's
    /// record does not.
    ///
    /// # Errors
    ///
    /// [`EntropyError`] if no id could be generated.
    pub fn entry(&self, entropy: &mut dyn Entropy) -> Result<AccessControlEntry, EntropyError> {
        Ok(self.with_id(Uuid::generate(entropy, &|_| false)?))
    }

    /// Returns the first key that was given with different values.
    pub(crate) const fn repeated_key(&self) -> Option<&'static str> {
        self.repeated.0
    }

    /// Returns the principal and the resource name, if they seem to include stray text, as after a
    /// missing comma. This is not an error, because the syntax has no quotes to mark such a name as
    /// intended.
    pub(crate) fn names_with_stray_text(&self) -> impl Iterator<Item = &str> {
        let Resource { kind, name, .. } = &self.resource;
        // Group and principal names may contain spaces, but topic names may not.
        let is_invalid_topic = *kind == ResourceType::Topic && name.contains(is_mistaken_for_comma);
        let resource = (is_invalid_topic || has_stray_text(name)).then_some(name.as_str());
        let principal = has_stray_text(&self.principal).then_some(self.principal.as_str());
        principal.into_iter().chain(resource)
    }

    /// Creates the entry with this id.
    pub(crate) fn with_id(&self, id: Uuid) -> AccessControlEntry {
        AccessControlEntry {
            id,
            resource_type: self.resource.kind,
            resource_name: self.resource.name.clone(),
            pattern_type: self.resource.pattern,
            principal: self.principal.clone(),
            host: self.host.clone(),
            operation: self.operation,
            permission: self.permission,
        }
    }
}

impl FromStr for AclSpecification {
    type Err = AclError;

    /// Parses a text as [`parse`](Self::parse) does.
    fn from_str(text: &str) -> Result<Self, AclError> {
        Self::parse(text)
    }
}

/// Returns whether a name includes a line break, surrounding whitespace, or a later word that
/// starts another `KEY=` or principal.
fn has_stray_text(name: &str) -> bool {
    let has_key = |word: &str| {
        word.split_once('=')
            .is_some_and(|(key, _)| KEYS.contains(&key))
    };
    let mut later_words = name.split(is_mistaken_for_comma).skip(1);
    name.contains(['\n', '\r'])
        || name.trim() != name
        || later_words.any(|word| has_key(word) || word.starts_with("User:"))
}

/// Finds the variant whose `Debug` name is `text`, or whose constant in Kafka is.
fn parse_variant<T: Copy + fmt::Debug>(
    all: &[T],
    text: &str,
    error: fn(String) -> AclError,
) -> Result<T, AclError> {
    let mut name = String::new();
    let found = all.iter().find(|variant| {
        name.clear();
        write!(name, "{variant:?}").is_ok() && (text == name || is_constant_of(&name, text))
    });
    found.copied().ok_or_else(|| error(text.into()))
}

/// Returns whether `text` is `DESCRIBE_CONFIGS` for a name such as `DescribeConfigs`.
fn is_constant_of(name: &str, text: &str) -> bool {
    let constant = name.bytes().enumerate().flat_map(|(at, letter)| {
        let separator = (at > 0 && letter.is_ascii_uppercase()).then_some(b'_');
        separator.into_iter().chain([letter.to_ascii_uppercase()])
    });
    constant.eq(text.bytes())
}

/// Returns an entry as a value of `--add-acl`.
pub(crate) fn describe(entry: &AccessControlEntry) -> String {
    format!(
        "principal={},host={},operation={:?},permission={:?},resource={:?}:{}:{:?}",
        entry.principal,
        entry.host,
        entry.operation,
        entry.permission,
        entry.resource_type,
        entry.resource_name,
        entry.pattern_type
    )
}

fn parse_resource(text: &str) -> Result<Resource, AclError> {
    let (kind, rest) = text.split_once(':').ok_or(AclError::NoResourceName)?;
    let (name, pattern) = rest.split_once(':').unwrap_or((rest, "Literal"));
    // The pattern is checked before the type.
    let pattern = parse_variant(PatternType::ALL, pattern, AclError::UnknownPattern)?;
    Ok(Resource {
        kind: parse_variant(RESOURCE_TYPES, kind, AclError::UnknownResourceType)?,
        name: name.into(),
        pattern,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString as _;

    use crate::records::MetadataRecord;
    use crate::records::krabka::record::encode;
    use crate::seed::testing::{never, once, unavailable};

    /// Returns the text of an entry with these values, for `User:u` and all hosts.
    fn text(operation: &str, permission: &str, resource: &str) -> String {
        format!(
            "principal=User:u,host=*,operation={operation},permission={permission},resource={resource}"
        )
    }

    fn entry(text: &str) -> AccessControlEntry {
        let specification = AclSpecification::parse(text).expect(text);
        specification.entry(&mut once()).unwrap()
    }

    macro_rules! golden {
        ($name:literal) => {
            include_bytes!(concat!(
                env!("CARGO_MANIFEST_DIR"),
                "/../../tests/data/krabka-1.x/records/acl-",
                $name,
                ".bin"
            ))
            .as_slice()
        };
    }

    #[test]
    fn entries_are_encoded_as_krabka_wrote_them() {
        for (text, golden) in [
            (text("All", "Allow", "Topic:t"), golden!("op-All")),
            (text("Read", "Allow", "Topic:t"), golden!("op-Read")),
            (
                text("IdempotentWrite", "Allow", "Topic:t:Literal"),
                golden!("op-IdempotentWrite"),
            ),
            (text("All", "Deny", "Group:n"), golden!("resource-Group")),
            (
                "resource=Cluster:kafka-cluster,principal=User:admin,host=*,operation=All,permission=Allow"
                    .into(),
                golden!("cluster-all"),
            ),
            (
                "permission=Allow,operation=Read,host=10.0.0.1,principal=User:alice,resource=Topic:team-:Prefixed"
                    .into(),
                golden!("prefixed-read"),
            ),
        ] {
            let record = MetadataRecord::AccessControlEntry(entry(&text));
            assert_eq!(encode(&record).as_deref(), Ok(golden), "{text}");
        }
    }

    #[test]
    fn reads_every_operation_permission_and_resource_type() {
        for (word, operation) in [
            ("All", AclOperation::All),
            ("Read", AclOperation::Read),
            ("Write", AclOperation::Write),
            ("Create", AclOperation::Create),
            ("Delete", AclOperation::Delete),
            ("Alter", AclOperation::Alter),
            ("Describe", AclOperation::Describe),
            ("ClusterAction", AclOperation::ClusterAction),
            ("DescribeConfigs", AclOperation::DescribeConfigs),
            ("AlterConfigs", AclOperation::AlterConfigs),
            ("IdempotentWrite", AclOperation::IdempotentWrite),
            ("TwoPhaseCommit", AclOperation::TwoPhaseCommit),
        ] {
            assert_eq!(entry(&text(word, "Allow", "Topic:t")).operation, operation);
        }
        for (word, permission) in [
            ("Allow", AclPermission::Allow),
            ("Deny", AclPermission::Deny),
        ] {
            assert_eq!(entry(&text("All", word, "Topic:t")).permission, permission);
        }
        for (word, resource_type) in [
            ("Topic", ResourceType::Topic),
            ("Group", ResourceType::Group),
            ("Cluster", ResourceType::Cluster),
            ("TransactionalId", ResourceType::TransactionalId),
        ] {
            let entry = entry(&text("All", "Allow", &format!("{word}:t")));
            assert_eq!(entry.resource_type, resource_type);
        }
    }

    /// The constants are those of Kafka's `AclOperation`, `AclPermissionType`, `ResourceType` and `PatternType`.
    #[test]
    fn reads_the_constants_of_kafka() {
        let constants = "ALL READ WRITE CREATE DELETE ALTER DESCRIBE CLUSTER_ACTION DESCRIBE_CONFIGS \
                         ALTER_CONFIGS IDEMPOTENT_WRITE TWO_PHASE_COMMIT";
        let operation = |word| {
            entry(&text(word, "ALLOW", "TOPIC:t:LITERAL"))
                .operation
                .code()
        };
        let codes: alloc::vec::Vec<i8> = constants.split(' ').map(operation).collect();
        assert_eq!(codes, [2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 15]);
        assert_eq!(
            entry(&text("WRITE", "DENY", "TRANSACTIONAL_ID:READ:PREFIXED")),
            entry(&text("Write", "Deny", "TransactionalId:READ:Prefixed"))
        );
    }

    #[test]
    fn values_are_taken_as_they_are() {
        let entry = entry(
            "principal=x,host=,resource=Topic:,host= a=b\n,principal=,operation=Read,\
             operation=All,permission=Deny,resource=Group: é :Prefixed",
        );
        assert_eq!(entry.principal, "");
        assert_eq!(entry.host, " a=b\n");
        assert_eq!(entry.operation, AclOperation::All);
        assert_eq!(entry.resource_type, ResourceType::Group);
        assert_eq!(entry.resource_name, " é ");
        assert_eq!(entry.pattern_type, PatternType::Prefixed);
        assert_eq!(
            self::entry(&text("All", "Allow", "Topic:")).resource_name,
            ""
        );
    }

    #[test]
    fn an_entry_has_a_generated_id() {
        let specification = AclSpecification::parse(&text("All", "Allow", "Topic:t")).unwrap();
        let id = specification.entry(&mut once()).unwrap().id;
        let expected = Uuid::parse_hyphenated("00010203-0405-4607-8809-0a0b0c0d0e0f");
        assert_eq!(Some(id), expected);
        assert_eq!(specification.entry(&mut never()), Err(unavailable()));
    }

    #[test]
    fn refuses_malformed_entries_with_krabkas_messages() {
        let with_resource = |resource| text("All", "Allow", resource);
        for (text, message) in [
            (String::new(), "malformed pair: "),
            ("x".into(), "malformed pair: x"),
            (text("All", "Allow", "Topic:t") + ",", "malformed pair: "),
            ("host=a,b,x=y".into(), "malformed pair: b"),
            ("=".into(), "unknown key: "),
            (" host=a".into(), "unknown key:  host"),
            ("Host=a".into(), "unknown key: Host"),
            ("a\u{1b}=b".into(), "unknown key: a\\u{1b}"),
            (text("all", "Allow", "Topic:t"), "unknown operation: all"),
            (text("", "Allow", "Topic:t"), "unknown operation: "),
            (
                text("CreateTokens", "Allow", "Topic:t"),
                "unknown operation: CreateTokens",
            ),
            (
                text("DescribeTokens", "Allow", "Topic:t"),
                "unknown operation: DescribeTokens",
            ),
            (text("All", "allow", "Topic:t"), "unknown permission: allow"),
            (
                text("R_EAD", "Allow", "Topic:t"),
                "unknown operation: R_EAD",
            ),
            (with_resource("x"), "missing resource name"),
            (with_resource("Topic:t:literal"), "unknown pattern: literal"),
            (with_resource("Topic:t:"), "unknown pattern: "),
            (
                with_resource("Topic:t:Literal:x"),
                "unknown pattern: Literal:x",
            ),
            (with_resource("x:t:y"), "unknown pattern: y"),
            (with_resource("topic:t"), "unknown resource type: topic"),
            (
                with_resource("DelegationToken:t"),
                "unknown resource type: DelegationToken",
            ),
            (with_resource("User:t"), "unknown resource type: User"),
            (
                "permission=x,operation=y,resource=z".into(),
                "unknown permission: x",
            ),
            ("operation=x,operation=All".into(), "unknown operation: x"),
            ("host=a".into(), "resource required"),
            ("resource=Topic:t".into(), "principal required"),
            ("resource=Topic:t,principal=".into(), "host required"),
            (
                "resource=Topic:t,principal=,host=".into(),
                "operation required",
            ),
            (
                "resource=Topic:t,principal=,host=,operation=All".into(),
                "permission required",
            ),
        ] {
            let error = AclSpecification::parse(&text).expect_err(&text);
            assert_eq!(error.to_string(), message, "{text:?}");
        }
    }
}
