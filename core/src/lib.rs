//! The stable interface of the `no_std` core, which has no I/O, clock or entropy of its own.
//!
//! This crate only re-exports the released items of `krabka-format-formatter`,
//! `krabka-format-disks` and `krabka-format-check`. Items are listed by name, so that none becomes
//! stable by accident. The hidden ones remain for compatibility with version 0.2.0.
#![no_std]

#[doc(hidden)]
pub use krabka_format_disks::explain::troubleshooting;
pub use krabka_format_formatter::{Code, Error, ExitCode, Finding, NoExitCode, Note, Retry};

// Re-exported whole: the module has no internal item, and its documentation is the guide for
// brokers.
#[doc(inline)]
pub use krabka_format_formatter::boot;

/// `krabka-format check`: do the flags, configurations or containers of several nodes form one
/// cluster? The check reads no log directory.
pub mod check {
    pub use krabka_format_check::cluster::CheckedNode;
    pub use krabka_format_check::report::{Checked, ClusterVerdict, Finding, Verdict};
    #[doc(hidden)]
    pub use krabka_format_formatter::voters::reachability::is_own_machine;
}

#[doc(hidden)]
pub mod config {
    pub use krabka_format_check::cluster::Cluster;
    pub use krabka_format_check::compose::{check_compose_file, is_compose_file};
    pub use krabka_format_check::properties::{
        Chosen, Dialect, Directories, Disks, Entry, FormatCommand, FormatFlags, JAVA_OPTIONS,
        Kafka, NodeConfig, QuorumFlag, Refusal, Review, ServerProperties, Sources, Storage,
        StoredIds, Surroundings, parse_version,
    };

    pub mod environment {
        pub use krabka_format_check::image_table::Image;
        pub use krabka_format_check::images::{Container, Translation, Variable};
    }
}

#[doc(hidden)]
pub mod definitions {
    pub use krabka_format_disks::definitions::{Definition, Definitions, InvalidValue, Scope};
}

/// `krabka-format doctor`: predicts whether a node will start and what it will lose, and proposes
/// remedies. The command changes nothing, and locks nothing.
pub mod doctor {
    pub use krabka_format_disks::doctor::{
        Assumed, Effect, Entry, Examination, OpenLinked, Question, Verdict, examine,
    };
    #[doc(hidden)]
    pub use krabka_format_disks::doctor::{enters_other, reads_file};
}

/// Reads a metadata log offline, prints the lines of `kafka-dump-log --cluster-metadata-decoder`,
/// and reports the faults in the log.
pub mod dump {
    pub use krabka_format_disks::dump::{
        CONTROL_TYPES, Contents, Dump, Extent, FileState, Filter, Findings, Form, GivenTime,
        LeftOut, NotRead, Options, Output, State, Verdict, Verified, VerifiedFile, Wait,
        parse_time, reads_directory, reads_file, sort_paths,
    };
    #[doc(hidden)]
    pub use krabka_format_formatter::date_time::parse_zoned_time;
    pub use krabka_format_formatter::records::kafka::log::{Log, Unread};
}

/// The features of a cluster: the known features, the requested features, and the levels
/// that a new cluster starts with (KIP-584, KIP-1022).
pub mod features {
    pub use krabka_format_formatter::features::{
        Dependency, DependencyError, Feature, FeatureArgumentError, FeatureError, FeatureSettings,
        FinalizedFeatures, InvalidKafkaVersion, InvalidKrabkaRelease, KafkaVersionError,
        KrabkaRelease, MetadataVersion, QuorumKind, TargetKafka, UnknownRelease, bootstrap_levels,
        feature_dependency, parse_feature_argument, resolve, version_mapping,
    };
    #[doc(hidden)]
    pub use krabka_format_formatter::features::{KafkaRelease, KafkaVersion};
}

/// The traits through which the core accesses log directories.
pub mod filesystem {
    #[doc(hidden)]
    pub use krabka_format_formatter::filesystem::in_blocks;
    pub use krabka_format_formatter::filesystem::{
        Access, Directory, Durability, Entry, EntryKind, ErrorKind, Fault, Filesystem, FsError,
        Holder, Identity, Lock, Nearest, Opened, Operation, Owner, ReadFile, Readers, Repairable,
        Room, clean, components, join, join_all, nearest,
    };
}

/// Formats the log directories of a node.
///
/// A [`Request`](crate::format::Request) has the checked settings, and a
/// [`Survey`](crate::log_directories::Survey) has the state of the log directories. From both, a
/// run computes a [`Plan`](crate::format::Plan), which it then applies.
pub mod format {
    pub use krabka_format_formatter::format::{
        DirectoryReport, DirectoryState, Event, FailedRun, Failure, FormatError, IdSource, Plan,
        PlannedDirectory, PlannedFile, Platform, Quorum, QuorumMode, QuorumSettings, Refusal,
        Report, Request, RunOptions, RunResult, SCHEMA, Seed, Seeded, SeededCredential, Settings,
        check_outside, note_on_refusal, notes_on_plan, notes_on_request, plan, run,
    };
}

/// The ids of a node: cluster id, directory id and node id, with their text forms in Kafka.
pub mod ids {
    pub use krabka_format_formatter::ids::{
        ClusterId, DirectoryId, Entropy, EntropyError, GivenClusterId, InvalidClusterId,
        InvalidDirectoryId, NegativeNodeId, NodeId, NotAnId, Uuid, UuidError,
    };
}

/// `krabka-format info`: reports the state of log directories.
pub mod info {
    pub use krabka_format_disks::info::{DirectoryInfo, Info, InfoResult, MetadataInfo, Problem};
}

/// The Java text formats that Kafka's files and messages use.
pub mod java {

    /// Java's base64 decoder, `java.util.Base64.Decoder`, as Kafka uses it.
    pub mod base64 {
        pub use krabka_format_formatter::java::base64::{Alphabet, Base64Error, decode};
    }

    #[doc(hidden)]
    pub mod order {
        pub use krabka_format_check::java::order::sorted;
    }

    /// Java's properties files (`java.util.Properties`): the reader, the writer, and the date
    /// that the writer puts at the top.
    pub mod properties {
        #[doc(hidden)]
        pub use krabka_format_formatter::java::properties::load_with_lines;
        pub use krabka_format_formatter::java::properties::{
            LAST_SECOND, PropertiesError, java_date, load, store,
        };
    }
}

/// The names of the files in a log directory, the two layouts, and the kinds of directory.
///
/// The names of `meta.properties` and its temporary file are in [`crate::meta_properties`].
pub mod layout {
    #[doc(hidden)]
    pub use krabka_format_formatter::layout::is_snapshot_or_segment;
    pub use krabka_format_formatter::layout::{
        BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, DirectoryKind, Layout,
        METADATA_PARTITION, SEEDED_FILES, ZERO_CHECKPOINT,
    };
}

/// Inspects and changes log directories. Formatting and the boot of a broker both use this module.
pub mod log_directories {
    pub use krabka_format_formatter::log_directories::{
        BrokerData, DirectoryState, EnclosingLogDirectory, EnsembleError, ForeignDirectory,
        Foresight, Journal, Leftovers, LogRemedy, MisplacedLog, Place, PlaceOrigin, Progress,
        State, Step, StepError, Survey, SurveyError, SurveyedDirectory, Unreadable, Walk, apply,
        confirm, observe, rehearse,
    };

    /// Recognises the files of an interrupted run by their first bytes.
    pub mod unfinished {
        pub use krabka_format_formatter::log_directories::unfinished::{
            TELLING_BYTES, can_be_left, reads_as_left,
        };
    }
}

/// A file system in memory, and a platform for it.
pub mod memory {
    pub use krabka_format_formatter::memory::{MemoryEntry, MemoryFilesystem, MemoryPlatform};
}

/// The reader and the writer of `meta.properties`, the file that names the cluster and the
/// node of a log directory.
pub mod meta_properties {
    pub use krabka_format_formatter::meta_properties::{
        Comparison, FILE_NAME, KafkaMetaProperties, KafkaMetaPropertiesError, MOST_BYTES,
        MetaProperties, MetaPropertiesError, ReadError, StartError, StoreError,
        TEMPORARY_FILE_NAME,
    };
}

/// The name of a partition's directory in a log directory.
pub mod partition_name {
    pub use krabka_format_formatter::partition_name::{PartitionName, PartitionState};
}

/// `krabka-format quorum`: describes a quorum from the disks of its nodes. The command changes
/// nothing, and locks nothing.
pub mod quorum {
    pub use krabka_format_disks::quorum::{
        Broker, Changed, Description, Recovery, Risk, RiskCause, Row, Voter, describe,
    };
}

/// The bootstrap records of a metadata log, and their two encodings.
pub mod records {
    pub use krabka_format_formatter::records::{
        AccessControlEntry, AclOperation, AclPermission, ClientQuota, ControlRecord, FeatureLevel,
        LeaderChange, LeaderRecoveryState, MetadataRecord, Partition, PatternType, QuotaEntity,
        ResourceType, ScramCredential, ScramMechanism, Topic, TopicConfig, VoterEndpoint,
        VoterRecord, crc32c, crc32c_append,
    };

    /// Kafka's encoding: big-endian.
    pub mod kafka {
        pub use krabka_format_formatter::records::kafka::{
            Batch, ControlError, EncodeError, FieldError, Snapshot, SnapshotError, Timestamps,
            zero_checkpoint,
        };

        /// The record batch, magic 2 (`DefaultRecordBatch`, `DefaultRecord`). Its header has 61
        /// bytes. The checksum in the header is the CRC-32C of all bytes from the attributes on.
        /// The lengths and deltas in the records are zigzag varints.
        pub mod batch {
            pub use krabka_format_formatter::records::kafka::batch::{
                Attributes, Batch, Compression, HEADER_LENGTH, MAX_BATCH_BYTES, Record,
            };
            #[doc(hidden)]
            pub use krabka_format_formatter::records::kafka::batch::{
                BatchHeader, UNCHECKED_LENGTH, int, write_part,
            };
        }

        /// The records of a compressed batch, in the framing of Kafka's codecs: gzip
        /// members, the blocks of snappy-java, LZ4 frames and Zstandard frames.
        pub mod compression {
            pub use krabka_format_formatter::records::kafka::compression::{
                DecompressError, Decompressor, MAX_HELD_BYTES,
            };
        }

        /// Control records (`ControlRecordType`, `ControlRecordUtils`).
        ///
        /// The key consists of a version and a type. The value is a bare message, whose first field
        /// is its version. Unlike a metadata record, it has no frame before the message.
        pub mod control {
            pub use krabka_format_formatter::records::kafka::control::{
                ControlError, decode, encode,
            };
        }

        /// Reads the records of a log or a snapshot batch by batch, and reports any damage.
        pub mod log {
            pub use krabka_format_formatter::records::kafka::log::{
                Log, LogDamage, RecordError, Unread,
            };
        }

        /// The values of metadata records (`AbstractApiMessageSerde`). A value begins with three
        /// unsigned varints: a frame version, the type of the record (its `apiKey`) and the version
        /// of its schema. The message comes after them. The schemas are Kafka's
        /// `metadata/src/main/resources/common/metadata/*.json`.
        pub mod metadata {
            pub use krabka_format_formatter::records::kafka::metadata::{
                encode, from_message, version_for,
            };
        }

        /// All types and versions of the messages in Kafka's metadata log, as values. A `Message`
        /// is decoded from the bytes of a record. It can be encoded again, or printed as the JSON
        /// of `kafka-dump-log --cluster-metadata-decoder`.
        pub mod schema {
            pub use krabka_format_formatter::records::kafka::schema::{
                ControlType, METADATA_TYPE_NAMES, Message, PayloadError, Struct, Value,
                decode_control, decode_metadata,
            };
        }

        /// The snapshot of a metadata log (`RecordsSnapshotWriter`). The first batch
        /// has control records and begins with the snapshot's header. Batches of
        /// metadata records follow. The last batch has the snapshot's footer. Offsets
        /// in the file begin at 0.
        pub mod snapshot {
            pub use krabka_format_formatter::records::kafka::snapshot::{
                MAX_BATCH_BYTES, Snapshot, SnapshotBatch, SnapshotError, SnapshotRecords,
                Timestamps, zero_checkpoint,
            };
        }
    }

    /// krabka's encoding, as krabka 1.x reads it: little-endian.
    pub mod krabka {
        pub use krabka_format_formatter::records::krabka::{
            DecodeError, EncodeError, FileError, ManifestError, ManifestFile, manifest,
            read_records_file, records_file,
        };

        /// The payload of one record: the index of its variant in krabka's `MetadataRecord`, and
        /// the variant's fields in their order. The indexes and the fields are the same in all
        /// releases 1.x of krabka.
        pub mod record {
            pub use krabka_format_formatter::records::krabka::record::{decode, encode};
        }
    }
}

/// The bootstrap records that flags can add to the feature levels: SCRAM credentials
/// (`--add-scram`, `--add-scram-file`) and ACLs (`--add-acl`).
pub mod seed {
    pub use krabka_format_formatter::seed::{
        AclError, AclSpecification, ScramError, ScramFileError, ScramFileFault, ScramSpecification,
        parse_scram_file,
    };
}

/// Untrusted text, escaped for messages.
pub mod shown {
    pub use krabka_format_formatter::shown::{NOT_SHOWN, Refused, Shown, looks_like_a_credential};
    #[doc(hidden)]
    pub use krabka_format_formatter::shown::{counted, noun};
}

/// Decodes text files as editors and shells save them: UTF-8 or UTF-16, with any line ending.
pub mod text_file {
    pub use krabka_format_formatter::text_file::{EncodingError, EncodingFault, TextFile};
}

/// The voters of a dynamic quorum (KIP-853): their form on the command line,
/// and their form in the records.
pub mod voters {
    pub use krabka_format_formatter::voters::{
        Addresses, AddressesError, ControllerListener, ControllerListenerError, Endpoint,
        InitialController, ListenerName, ListenerNameError, Voter, VoterError, VoterSet,
        VoterSetError, parse_initial_controllers, recorded_host,
    };
}
