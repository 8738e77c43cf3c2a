//! Whether a node may run on the directories although nothing is locked. krabka's broker takes no
//! lock, and its disks get Kafka's remedies if Kafka is named, or if krabka's own files are not seen.
//! So only what is on the disks counts here, and nothing that was given.

use alloc::string::String;

use krabka_format_formatter::filesystem::{Directory, Filesystem};
use krabka_format_formatter::layout::{
    BOOTSTRAP_CHECKPOINT, BROKER_FILES, BROKER_LOCK, INCARNATION_ID, METADATA_PARTITION,
    PARTITION_METADATA,
};

/// Returns true if krabka has run on one of the directories, or if none shows Kafka: a data directory
/// of krabka has no file that tells whose it is.
pub(crate) fn may_run_unlocked(filesystem: &dyn Filesystem, paths: &[String]) -> bool {
    let mut shows_kafka = false;
    // A disk that cannot be opened has a finding of its own, and shows neither.
    let opened = paths.iter().filter_map(|path| filesystem.open(path).ok());
    for opened in opened.filter(|opened| opened.missing.is_empty()) {
        let directory = opened.directory.as_ref();
        if has(directory, INCARNATION_ID) {
            return true;
        }
        shows_kafka = shows_kafka || has_file_of_kafka(directory);
    }
    !shows_kafka
}

fn has_file_of_kafka(directory: &dyn Directory) -> bool {
    // `repair` creates the file of the lock itself.
    let of_broker = BROKER_FILES.into_iter().filter(|name| *name != BROKER_LOCK);
    let mut names = of_broker.chain([BOOTSTRAP_CHECKPOINT]);
    // A controller on krabka's layout leaves only the topic id of the metadata log.
    names.any(|name| has(directory, name))
        || (directory.open_directory(METADATA_PARTITION))
            .is_ok_and(|log| has(log.as_ref(), PARTITION_METADATA))
}

fn has(directory: &dyn Directory, name: &str) -> bool {
    matches!(directory.lookup(name), Ok(Some(_)))
}
