//! The rows that count last. They only say where to look.

use super::{ASK_DISKS, KEEP_FILES};

causes! {
    Ends NoAccess | VolumeOfRoot, "Error while writing meta.properties",
        "Kafka cannot write to a log directory.", "Check that it belongs to the node's user.", ASK_DISKS;
    Sums DamagedFiles,
        "Shutdown broker because" | "Error while loading log dir" | "LogLoader.load…Exception"
            | "There was an error in one of the threads during logs loading",
        "Kafka cannot load or use a log directory.", ASK_DISKS, KEEP_FILES;
}
