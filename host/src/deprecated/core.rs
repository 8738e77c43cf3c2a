//! The module paths of 0.1.0.
//!
//! Replace `run_request` with `format`, `run_request_on` with `format_on`, and
//! `krabka_format::core::…` with the modules at the crate root, where `dump::Output` needs `text`
//! and `end_line` instead of `line`. The library refuses settings without a log directory, and
//! reserved directory ids. `boot` locks the directories that it writes to, and fails if another
//! process has locked or is formatting one.
//!
//! These uses need a change:
//!
//! | In 0.1.0 | Replacement |
//! |---|---|
//! | `Platform` with `entropy`, `read_input` and the methods that print | Import `LegacyPlatform as Platform`. `Platform` requires `Entropy`. |
//! | `run_from_args` reads `SOURCE_DATE_EPOCH` and `KRABKA_FORMAT_FAIL_AFTER` | `format` with `RunOptions::source_date_ms` and `fail_after` |
//! | `Settings::controller_listener_name` | An `Option` |
//! | `Directory::create_file`, `Step::WriteFile` | Add `Readers`. |
//! | `impl Directory` | Implement every method that is not deprecated. |
//! | `Step::Announce(String)` | It holds a `Progress`, which implements `Display`. |
//! | `in_use` of `ForeignDirectory` and `SurveyedDirectory` | `in_use.is_some()` |
//! | `State::Foreign`, `SurveyError::InUse` | Add `..` to patterns. `entries` holds `Entry` values. |
//! | `FormatError::Scram`, `Acl`, `ScramFileLine` | The field `cause` of `Scram`, `Acl`, `ScramFileContent` |
//! | The fields of `ScramFileError` | `ScramFileError::Line` |
//! | `SnapshotError`: `Batch`, `UnusualBatch(usize)`, `Copy` | `Log`, `UnusualBatch(u64)`, `Clone` |
//! | `ControlError::Field { source, .. }` | `Field(source)` |
//! | `ControlError::UnsupportedVersion`, `Garbage`; `FieldError::NotUtf8`, `TaggedFieldSize` | Remove the arm: the decoders do not return these errors. |
//! | A `match` on `dump::Form` | Add `State`. |
//! | `dump::Dump` is `Send` and `Sync` | Create it in the thread that uses it. |
#![expect(missing_docs, reason = "these modules only hold aliases")]

pub use krabka_format_core::{boot, features, meta_properties, seed, shown, voters};

pub mod dump {
    pub use crate::deprecated::dump::{Dump, Output, files};
    pub use krabka_format_core::dump::{CONTROL_TYPES, Filter, Form, Log, Options};
}

pub mod filesystem {
    pub use crate::deprecated::format::contains;
    pub use krabka_format_core::filesystem::{
        Directory, Durability, Entry, EntryKind, ErrorKind, Fault, Filesystem, FsError, Identity,
        Lock, Opened, Operation, ReadFile, clean, components, join,
    };
}

pub mod format {
    pub use crate::deprecated::format::{Walk, apply, observe};
    pub use krabka_format_core::ExitCode;
    pub use krabka_format_core::format::{
        FormatError, IdSource, Plan, PlannedDirectory, PlannedFile, Quorum, QuorumSettings,
        Request, Seed, Settings, plan,
    };
    pub use krabka_format_core::layout::DirectoryKind;
    pub use krabka_format_core::log_directories::{
        EnsembleError, ForeignDirectory, Journal, Leftovers, Place, PlaceOrigin, State, Step,
        StepError, Survey, SurveyError, SurveyedDirectory, Unreadable, confirm,
    };

    pub mod layout {
        pub use krabka_format_core::layout::{
            BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, DirectoryKind, METADATA_PARTITION,
            ZERO_CHECKPOINT,
        };
    }
}

pub mod ids {
    pub use krabka_format_core::ids::{
        ClusterId, DirectoryId, Entropy, EntropyError, GivenClusterId, InvalidClusterId,
        InvalidDirectoryId, NegativeNodeId, NodeId, NotAnId, Uuid, UuidError,
    };

    pub mod java_base64 {
        pub use krabka_format_core::java::base64::{Alphabet, Base64Error, decode};
    }
}

pub mod properties {
    pub use krabka_format_core::java::properties::{
        LAST_SECOND, PropertiesError, java_date, load, store,
    };
}

pub mod records {
    pub use krabka_format_core::records::{
        AccessControlEntry, AclOperation, AclPermission, ControlRecord, FeatureLevel, LeaderChange,
        LeaderRecoveryState, MetadataRecord, Partition, PatternType, ResourceType, ScramCredential,
        ScramMechanism, Topic, VoterEndpoint, VoterRecord, crc32c, crc32c_append,
    };

    pub mod kafka {
        pub use crate::deprecated::batch::{Batch, BatchError};
        pub use crate::deprecated::payload::RecordError;
        pub use krabka_format_core::records::kafka::{
            ControlError, EncodeError, FieldError, Snapshot, SnapshotError, Timestamps, snapshot,
            zero_checkpoint,
        };

        pub mod batch {
            pub use crate::deprecated::batch::{Batch, BatchError, Header, Record};
            pub use krabka_format_core::records::kafka::batch::{
                Attributes, Compression, HEADER_LENGTH,
            };
        }

        pub mod control {
            pub use crate::deprecated::payload::control_record as decode;
            pub use krabka_format_core::records::kafka::control::{ControlError, encode};
            pub use krabka_format_core::records::kafka::schema::ControlType;
        }

        pub mod metadata {
            pub use crate::deprecated::payload::{RecordError, metadata_record as decode};
            pub use krabka_format_core::records::kafka::metadata::{encode, version_for};
        }

        pub mod schema {
            pub use crate::deprecated::payload::{PayloadError, decode_control, decode_metadata};
            pub use krabka_format_core::records::kafka::schema::{
                ControlType, METADATA_TYPES, Message, Struct, Value,
            };
        }
    }

    pub mod krabka {
        pub use krabka_format_core::records::krabka::{
            DecodeError, EncodeError, FileError, manifest, read_records_file, records_file,
        };

        pub mod record {
            pub use krabka_format_core::records::krabka::DecodeError;
            pub use krabka_format_core::records::krabka::record::{decode, encode};
        }
    }
}
