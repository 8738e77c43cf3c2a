//! The exceptions that Kafka throws for a malformed checkpoint file, `partition.metadata` or
//! `quorum-state`.

/// An exception from one of Kafka's file parsers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ParserException {
    /// True for an `IOException`, which Kafka treats as a disk failure.
    pub(crate) is_io: bool,
    /// True if the file has a higher version than any known Kafka writes.
    pub(crate) is_newer: bool,
    /// A fragment of the line that Kafka logs.
    pub(super) line: Option<&'static str>,
}

const fn io_exception(line: &'static str) -> ParserException {
    let line = Some(line);
    ParserException {
        is_io: true,
        is_newer: false,
        line,
    }
}

const fn runtime_exception(line: &'static str) -> ParserException {
    let line = Some(line);
    ParserException {
        is_io: false,
        is_newer: false,
        line,
    }
}

impl ParserException {
    pub(crate) const DIRECTORY: Self = io_exception("Is a directory");
    pub(crate) const DANGLING_LINK: Self = io_exception("NoSuchFileException");
    pub(crate) const NOT_UTF_8: Self = io_exception("MalformedInputException");
    pub(crate) const NOT_A_NUMBER: Self = runtime_exception("NumberFormatException");

    // `CheckpointFile`
    pub(crate) const CHECKPOINT_LINE: Self = io_exception("Malformed line in checkpoint file");
    pub(crate) const CHECKPOINT_VERSION: Self = io_exception("Unrecognised version");
    pub(crate) const CHECKPOINT_COUNT: Self = io_exception("entries in checkpoint file");
    pub(crate) const NEGATIVE_COUNT: Self = runtime_exception("Illegal Capacity");
    pub(crate) const NEGATIVE_EPOCH: Self =
        runtime_exception("invalid partition leader epoch entry");

    // `PartitionMetadataReadBuffer`, `UnifiedLog`
    pub(crate) const TOPIC_ID_LINE: Self =
        io_exception("Malformed line in partition metadata file");
    pub(crate) const TOPIC_ID_VERSION: Self =
        io_exception("Unrecognized version of partition metadata");
    pub(crate) const TOPIC_ID_ZERO: Self =
        io_exception("Invalid topic ID in partition metadata file");
    pub(crate) const TOPIC_ID_MISSING: Self = runtime_exception("NullPointerException");
    pub(crate) const TOPIC_ID_MALFORMED: Self = runtime_exception("IllegalArgumentException");
    pub(crate) const TOPIC_ID_OTHER: Self = runtime_exception("InconsistentTopicIdException");

    // `FileQuorumStateStore`
    pub(crate) const NOT_JSON: Self =
        io_exception("Error while reading the Quorum status from the file");
    pub(crate) const NEGATIVE_LEADER: Self = runtime_exception("Illegal leader Id");
    /// An invalid election state. The log line, if any, depends on the field and the Kafka version.
    pub(crate) const UNUSABLE_ELECTION: Self = Self {
        is_io: false,
        is_newer: false,
        line: None,
    };

    /// Records that a newer Kafka wrote the refused file.
    #[must_use]
    pub(crate) const fn for_newer_file(self) -> Self {
        Self {
            is_newer: true,
            ..self
        }
    }
}
