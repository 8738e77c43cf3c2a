//! What the other crates of this workspace need beyond the public interface. Any release may change
//! it.

pub use crate::registry::REGISTRY;

pub mod append {
    pub use crate::append::*;
}

pub mod binder {
    pub use crate::binder::directories::{
        NO_DIRECTORY, invalid_value, log_directories, metadata_log_directory,
    };
    pub use crate::binder::node::{KRABKA_VERSION_VARIABLE, check_values, parse_node};
    pub use crate::binder::parser::{
        Cause, FAIL_AFTER_VARIABLE, SOURCE_DATE_VARIABLE, Syntax, parse_arguments,
    };
    pub use crate::binder::request::{
        PlatformWithFiles, Prepared, bind, first_paragraph, has_meta_properties, hints,
    };
}

pub mod boot {
    pub use crate::boot::apply::apply;
    pub use crate::boot::check::{Boot, ChangeKind, check};
    pub use crate::boot::error::BootError;
    pub use crate::boot::findings::{Findings, observe};
}

pub mod date_time {
    pub use crate::date_time::*;
}

pub mod diagnostics {
    pub use crate::diagnostics::*;
}

pub mod features {
    pub use crate::features::argument::{FeatureArgumentError, parse_feature_argument};
    pub use crate::features::error::FeatureError;
    pub use crate::features::finalized::{FinalizedFeatures, bootstrap_levels};
    pub use crate::features::kafka_version::{KafkaVersion, Support};
    pub use crate::features::parsed_version::{
        Build, InvalidKafkaVersion, Numbering, ParsedVersion,
    };
    pub use crate::features::queries::{
        Dependency, DependencyError, feature_dependency, version_mapping,
    };
    pub use crate::features::releases::{
        ConfigBehavior, FeatureFlag, KafkaRelease, Patches, ToolBehavior, ZeroCheckpointRecords,
    };
    pub use crate::features::resolve::{FeatureSettings, QuorumKind, resolve};
    pub use crate::features::target_kafka::KafkaVersionError;
}

pub mod filesystem {
    pub use crate::filesystem::access::NodeUser;
    pub use crate::filesystem::finish_program::FinishProgram;
    pub use crate::filesystem::input_files::{InputFiles, MAX_INPUT_BYTES};
    pub use crate::filesystem::path::{
        clean, components, is_absolute, is_below, join, join_all, split_drive,
    };
    pub use crate::filesystem::read_file::{fill, in_blocks};
    pub use crate::filesystem::repairable::{RenameLimits, Repairable};
    pub use crate::filesystem::volume::{Users, VolumeOwner};
}

pub mod flags {
    pub use crate::flags::*;
}

pub mod format {
    pub use crate::format::consent::{
        FOUND_UNTIL_VARIABLE, IGNORE_VARIABLE, REPLACED_NODES_VARIABLE, how_to_accept,
    };
    pub use crate::format::deferred::NeededFor;
    pub use crate::format::disk_proof::{DiskEvidence, Inventory, NoDiskMissing, Unproven};
    pub use crate::format::error::FormatError;
    pub use crate::format::host_check::{GuestAccess, check_on_host, check_outside};
    pub use crate::format::notes::{
        foreign_link, note_on_later_krabka, note_on_product, notes_on_request,
    };
    pub use crate::format::plan::{IdSource, Plan, PlannedFile, plan, voter_record};
    pub use crate::format::quorum::{Quorum, QuorumMode};
    pub use crate::format::report::{RefusedRun, SCHEMA, Seeded, SeededCredential};
    pub use crate::format::request::{
        BootstrapServers, CheckedRequest, ConfiguredRole, KafkaSupport, ScramUse,
    };
    pub use crate::format::run::{Run, plan_and_review, run_checked};
    pub use crate::format::settings::RawSettings;
}

pub mod ids {
    pub use crate::ids::directory_id::InvalidDirectoryId;
}

pub mod java {
    pub use crate::java::*;
}

pub mod json {
    pub use crate::json::*;
}

pub mod key_table {
    pub use crate::key_table::*;
}

pub mod layout {
    pub use crate::layout::*;
}

pub mod log_directories {
    pub use crate::log_directories::*;
}

pub mod mask {
    pub use crate::mask::*;
}

pub mod memory {
    pub use crate::memory::file::MemoryFile;
}

pub mod meta_properties {
    pub use crate::meta_properties::error::MetaPropertiesError;
    pub use crate::meta_properties::file::{MOST_BYTES, TEMPORARY_FILE_NAME};
    pub use crate::meta_properties::kafka::{KafkaMetaProperties, KafkaMetaPropertiesError};
}

pub mod partition_name {
    pub use crate::partition_name::*;
}

pub mod pasted {
    pub use crate::pasted::*;
}

pub mod records {
    pub use crate::records::control_record::{ControlRecord, VoterEndpoint, VoterRecord};
    pub use crate::records::crc::{CRC_32, crc32c, crc32c_append};
    pub use crate::records::topic_config::keep_last_configs;
    pub mod kafka {
        pub use crate::records::kafka::*;
    }
    pub mod krabka {
        pub use crate::records::krabka::*;
    }
}

pub mod seed {
    pub use crate::seed::scram::ScramError;
    pub use crate::seed::scram_file::parse_scram_file;
}

pub mod shown {
    pub use crate::shown::*;
}

pub mod text_file {
    pub use crate::text_file::*;
}

pub mod voters {
    pub use crate::voters::addresses::Addresses;
    pub use crate::voters::host::recorded_host;
    pub use crate::voters::initial_controllers::{VoterError, parse_initial_controllers};
    pub use crate::voters::listener::ControllerListenerError;
    pub use crate::voters::listener_name::ListenerNameError;
    pub use crate::voters::voter_set::{Endpoint, Voter, VoterSet, VoterSetError};
    pub mod krabka_syntax {
        pub use crate::voters::krabka_syntax::{accepts_address, accepts_listener_name};
    }
    pub mod reachability {
        pub use crate::voters::reachability::*;
    }
}
