//! Fallback log patterns, which apply only if no more specific one matches.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::{KEEP_FILES, RUN_DOCTOR};

causes! {
    Fatal NoAccess | VolumeOfRoot, "Error while writing meta.properties",
        "Kafka cannot write to a log directory.", "Check that it belongs to the node's user.", RUN_DOCTOR;
    Summary DamagedFiles,
        "Shutdown broker because" | "Error while loading log dir" | "LogLoader.load…Exception"
            | "There was an error in one of the threads during logs loading",
        "Kafka cannot load or use a log directory.", RUN_DOCTOR, KEEP_FILES;
}
