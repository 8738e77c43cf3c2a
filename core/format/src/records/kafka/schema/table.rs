//! The types and `const` builders in which message schemas are written, with one row per field.
//!
//! The rows repeat Kafka's message definitions (`versions`, `tag`, `taggedVersions`,
//! `nullableVersions`, `default`), so a new release of Kafka only needs new rows. Some
//! types of Kafka are left out, because the metadata log does not use them: `uint32`,
//! `records` and nullable structs.

/// The schema of a message. Kafka's generator creates a class from each schema.
#[derive(Debug)]
pub struct Schema {
    /// Kafka's `apiKey`: the type of a metadata record, or −1 for the value of
    /// a control record.
    pub api_key: i16,
    /// The highest version; the lowest version is 0.
    pub(super) max_version: i16,
    /// The name of the type, e.g. `FEATURE_LEVEL_RECORD`, and the fields.
    pub(super) body: StructSchema,
}

impl Schema {
    /// Returns the name of the type.
    pub const fn type_name(&self) -> &'static str {
        self.body.name
    }

    /// Returns whether the message has this version.
    pub const fn has_version(&self, version: i16) -> bool {
        0 <= version && version <= self.max_version
    }
}

/// The fields of a message, or of a struct inside a message.
#[derive(Debug)]
pub(crate) struct StructSchema {
    /// The name. For a struct, it is the name of its class in Kafka.
    pub(super) name: &'static str,
    /// The fields. The untagged fields are in the order in which they are encoded.
    pub(super) fields: &'static [Field],
    /// The index after the last field that is untagged in some version.
    pub(super) untagged_end: usize,
}

/// One field.
#[derive(Debug)]
pub(crate) struct Field {
    /// The name in JSON.
    pub(super) name: &'static str,
    /// The type of the field's value.
    pub(super) kind: Kind,
    /// The versions that have the field.
    pub(super) versions: Versions,
    /// The versions in which the field may be null.
    pub(super) nullable: Versions,
    /// The tag.
    pub(super) tag: Option<u32>,
    /// The versions in which the field is tagged.
    pub(super) tagged: Versions,
    /// The value if the field is left out.
    pub(super) default: DefaultValue,
}

/// The type of a value.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Kind {
    /// One byte; only 0 is false.
    Bool,
    /// A signed 8-bit integer.
    Int8,
    /// A signed 16-bit integer.
    Int16,
    /// An unsigned 16-bit integer.
    Uint16,
    /// A signed 32-bit integer.
    Int32,
    /// A signed 64-bit integer.
    Int64,
    /// A 64-bit floating point number.
    Float64,
    /// An id of 16 bytes.
    Uuid,
    /// A compact string.
    String,
    /// A compact byte array.
    Bytes,
    /// A compact array.
    Array(&'static Kind),
    /// A struct, with tagged fields of its own.
    Struct(&'static StructSchema),
}

impl Kind {
    /// Returns the size of a fixed-width type. Such a value can be skipped without validation.
    pub(super) const fn fixed_width(self) -> Option<usize> {
        match self {
            Self::Bool | Self::Int8 => Some(1),
            Self::Int16 | Self::Uint16 => Some(2),
            Self::Int32 => Some(4),
            Self::Int64 | Self::Float64 => Some(8),
            Self::Uuid => Some(16),
            Self::String | Self::Bytes | Self::Array(_) | Self::Struct(_) => None,
        }
    }
}

/// The value of a field that is left out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DefaultValue {
    /// Java's default: 0, false, the zero id, or an empty value.
    Empty,
    /// Null.
    Null,
    /// True.
    True,
    /// An integer.
    Int(i64),
}

/// A range of versions.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Versions {
    first: i16,
    last: i16,
}

impl Versions {
    /// No version.
    const NONE: Self = Self { first: 1, last: 0 };

    /// Returns the versions from `first` on, including unknown versions. If `first` is 0,
    /// negative versions are included too, because Kafka's readers do not check for them.
    const fn since(first: i16) -> Self {
        Self {
            first: if first == 0 { i16::MIN } else { first },
            last: i16::MAX,
        }
    }

    /// Returns whether the range contains a version.
    pub(super) const fn contains(self, version: i16) -> bool {
        self.first <= version && version <= self.last
    }
}

/// Creates the schema of a metadata record.
pub(super) const fn record(
    api_key: i16,
    name: &'static str,
    max_version: i16,
    fields: &'static [Field],
) -> Schema {
    Schema {
        api_key,
        max_version,
        body: struct_schema(name, fields),
    }
}

/// Creates the schema of a control record's value.
pub(super) const fn control(
    name: &'static str,
    max_version: i16,
    fields: &'static [Field],
) -> Schema {
    record(-1, name, max_version, fields)
}

/// Creates the schema of a struct inside a message.
pub(super) const fn struct_schema(name: &'static str, fields: &'static [Field]) -> StructSchema {
    let mut front = fields;
    while let [before @ .., last] = front
        && last.tag.is_some()
        && last.tagged.first <= last.versions.first
    {
        front = before;
    }
    StructSchema {
        name,
        fields,
        untagged_end: front.len(),
    }
}

/// Creates a field that every version has.
pub(super) const fn field(name: &'static str, kind: Kind) -> Field {
    Field {
        name,
        kind,
        versions: Versions::since(0),
        nullable: Versions::NONE,
        tag: None,
        tagged: Versions::NONE,
        default: DefaultValue::Empty,
    }
}

impl Field {
    /// Returns whether this version has the field, and encodes it by position instead of by tag.
    #[inline]
    pub(super) const fn is_untagged_in(&self, version: i16) -> bool {
        self.versions.contains(version) && !self.tagged.contains(version)
    }

    /// Limits the field to `version` and later versions.
    pub(super) const fn since(self, version: i16) -> Self {
        Self {
            versions: Versions::since(version),
            ..self
        }
    }

    /// Allows null from `version` on.
    pub(super) const fn nullable(self, version: i16) -> Self {
        Self {
            nullable: Versions::since(version),
            ..self
        }
    }

    /// Tags the field from `version` on.
    pub(super) const fn tagged(self, tag: u32, version: i16) -> Self {
        Self {
            tag: Some(tag),
            tagged: Versions::since(version),
            ..self
        }
    }

    /// Sets the value of the field for messages that leave it out.
    pub(super) const fn default(self, value: DefaultValue) -> Self {
        Self {
            default: value,
            ..self
        }
    }
}
