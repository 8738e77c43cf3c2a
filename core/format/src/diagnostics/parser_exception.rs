//! The reasons why Kafka refuses a small file, each with a part of the line that it logs.

/// The exception with which one of Kafka's parsers ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ParserException {
    /// True for an `IOException`, which Kafka takes for a failed disk.
    pub is_io: bool,
    /// True if the file has a higher version than any known Kafka writes.
    pub is_newer: bool,
    pub(super) line: Option<&'static str>,
}

const fn io(line: &'static str) -> ParserException {
    let line = Some(line);
    ParserException {
        is_io: true,
        is_newer: false,
        line,
    }
}

const fn other(line: &'static str) -> ParserException {
    let line = Some(line);
    ParserException {
        is_io: false,
        is_newer: false,
        line,
    }
}

impl ParserException {
    pub const DIRECTORY: Self = io("Is a directory");
    pub const DANGLING_LINK: Self = io("NoSuchFileException");
    pub const NOT_UTF_8: Self = io("MalformedInputException");
    pub const NOT_A_NUMBER: Self = other("NumberFormatException");

    // `CheckpointFile`
    pub const CHECKPOINT_LINE: Self = io("Malformed line in checkpoint file");
    pub const CHECKPOINT_VERSION: Self = io("Unrecognised version");
    pub const CHECKPOINT_COUNT: Self = io("entries in checkpoint file");
    pub const NEGATIVE_COUNT: Self = other("Illegal Capacity");
    pub const NEGATIVE_EPOCH: Self = other("invalid partition leader epoch entry");

    // `PartitionMetadataReadBuffer`, `UnifiedLog`
    pub const TOPIC_ID_LINE: Self = io("Malformed line in partition metadata file");
    pub const TOPIC_ID_VERSION: Self = io("Unrecognized version of partition metadata");
    pub const TOPIC_ID_ZERO: Self = io("Invalid topic ID in partition metadata file");
    pub const TOPIC_ID_MISSING: Self = other("NullPointerException");
    pub const TOPIC_ID_MALFORMED: Self = other("IllegalArgumentException");
    pub const TOPIC_ID_OTHER: Self = other("InconsistentTopicIdException");

    // `FileQuorumStateStore`
    pub const NOT_JSON: Self = io("Error while reading the Quorum status from the file");
    pub const NEGATIVE_LEADER: Self = other("Illegal leader Id");
    /// The line depends on the field and on the release, or there is none.
    pub const UNUSABLE_ELECTION: Self = Self {
        is_io: false,
        is_newer: false,
        line: None,
    };

    /// Marks the exception as that for a file of a newer Kafka.
    #[must_use]
    pub const fn of_newer_file(self) -> Self {
        Self {
            is_newer: true,
            ..self
        }
    }
}
