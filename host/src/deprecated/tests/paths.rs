//! Every public path of 0.1.0. The test is that this file compiles.
#![expect(unused_imports, reason = "the paths only have to exist")]

use crate::{
    ExitCode, InputFiles, Line, MetaProperties, MetadataRecord, NativeFilesystem, Outcome,
    Platform, Request, RunOptions, Seed, Settings, Stream, SystemEntropy, ThisProcess, boot,
    run_from_args, run_from_args_with_records, run_request, run_request_on,
};

mod in_boot {
    use crate::core::boot::{
        Boot, BootError, BootSettings, Change, ChangeKind, Findings, LogDirectory, Node, Unusable,
        UnusableDirectory, UsableDirectory, apply, check, observe,
    };
}

mod in_dump {
    use crate::core::dump::{CONTROL_TYPES, Dump, Filter, Form, Log, Options, Output, files};
}

mod in_features {
    use crate::core::features::{
        Feature, FeatureArgumentError, FeatureError, FeatureSettings, FinalizedFeatures,
        MetadataVersion, QuorumKind, bootstrap_levels, parse_feature_argument, resolve,
    };
}

mod in_filesystem {
    use crate::core::filesystem::{
        Directory, Durability, Entry, EntryKind, ErrorKind, Fault, Filesystem, FsError, Identity,
        Lock, Opened, Operation, ReadFile, clean, components, contains, join,
    };
}

mod in_format_layout {
    use crate::core::format::layout::{
        BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, DirectoryKind, METADATA_PARTITION, ZERO_CHECKPOINT,
    };
}

mod in_format {
    use crate::core::format::{
        DirectoryKind, EnsembleError, ExitCode, ForeignDirectory, FormatError, IdSource, Journal,
        Leftovers, Place, PlaceOrigin, Plan, PlannedDirectory, PlannedFile, Quorum, QuorumSettings,
        Request, Seed, Settings, State, Step, StepError, Survey, SurveyError, SurveyedDirectory,
        Unreadable, Walk, apply, confirm, observe, plan,
    };
}

mod in_ids_java_base64 {
    use crate::core::ids::java_base64::{Alphabet, Base64Error, decode};
}

mod in_ids {
    use crate::core::ids::{
        ClusterId, DirectoryId, Entropy, EntropyError, GivenClusterId, InvalidClusterId,
        InvalidDirectoryId, NegativeNodeId, NodeId, NotAnId, Uuid, UuidError,
    };
}

mod in_meta_properties {
    use crate::core::meta_properties::{
        FILE_NAME, KafkaMetaProperties, KafkaMetaPropertiesError, MOST_BYTES, MetaProperties,
        MetaPropertiesError, ReadError, TEMPORARY_FILE_NAME,
    };
}

mod in_properties {
    use crate::core::properties::{LAST_SECOND, PropertiesError, java_date, load, store};
}

mod in_records_kafka_batch {
    use crate::core::records::kafka::batch::{
        Attributes, Batch, BatchError, Compression, HEADER_LENGTH, Header, Record,
    };
}

mod in_records_kafka_control {
    use crate::core::records::kafka::control::{ControlError, ControlType, decode, encode};
}

mod in_records_kafka_metadata {
    use crate::core::records::kafka::metadata::{RecordError, decode, encode, version_for};
}

mod in_records_kafka_schema {
    use crate::core::records::kafka::schema::{
        ControlType, METADATA_TYPES, Message, PayloadError, Struct, Value, decode_control,
        decode_metadata,
    };
}

mod in_records_kafka_snapshot {
    use crate::core::records::kafka::snapshot::{
        MAX_BATCH_BYTES, Snapshot, SnapshotBatch, SnapshotError, SnapshotRecords, Timestamps,
        zero_checkpoint,
    };
}

mod in_records_kafka {
    use crate::core::records::kafka::{
        Batch, BatchError, ControlError, EncodeError, FieldError, RecordError, Snapshot,
        SnapshotError, Timestamps, zero_checkpoint,
    };
}

mod in_records_krabka_record {
    use crate::core::records::krabka::record::{DecodeError, decode, encode};
}

mod in_records_krabka {
    use crate::core::records::krabka::{
        DecodeError, EncodeError, FileError, manifest, read_records_file, records_file,
    };
}

mod in_records {
    use crate::core::records::{
        AccessControlEntry, AclOperation, AclPermission, ControlRecord, FeatureLevel, LeaderChange,
        LeaderRecoveryState, MetadataRecord, Partition, PatternType, ResourceType, ScramCredential,
        ScramMechanism, Topic, VoterEndpoint, VoterRecord, crc32c, crc32c_append,
    };
}

mod in_seed {
    use crate::core::seed::{
        AclError, AclSpecification, ScramError, ScramFileError, ScramFileFault, ScramSpecification,
        parse_scram_file,
    };
}

mod in_shown {
    use crate::core::shown::Shown;
}

mod in_voters {
    use crate::core::voters::{
        ControllerListener, ControllerListenerError, Endpoint, ListenerName, ListenerNameError,
        Voter, VoterError, VoterSet, VoterSetError, parse_initial_controllers, recorded_host,
    };
}
