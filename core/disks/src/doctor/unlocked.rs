//! Detects whether a broker may be running on the directories without holding a lock.
//!
//! krabka takes no lock, so a free lock does not prove that it is stopped. Its disks can still get
//! repairs, if the user names Kafka or if krabka's own files are not seen. This check therefore
//! trusts only the files, and none of the user's options.

use alloc::string::String;

use krabka_format_formatter::filesystem::{Directory, Filesystem};
use krabka_format_formatter::internal::layout::{
    BOOTSTRAP_CHECKPOINT, BROKER_FILES, BROKER_LOCK, INCARNATION_ID, METADATA_PARTITION,
    PARTITION_METADATA,
};

/// Returns true if krabka has run on one of the directories, or if none has a file specific to
/// Kafka. A krabka data directory has no file that identifies it.
pub(crate) fn may_run_unlocked(filesystem: &dyn Filesystem, paths: &[String]) -> bool {
    let mut shows_kafka = false;
    // A directory that cannot be opened is reported separately, and is no evidence either way.
    let opened = paths.iter().filter_map(|path| filesystem.open(path).ok());
    for opened in opened.filter(|opened| opened.missing.is_empty()) {
        let directory = opened.directory.as_ref();
        if has(directory, INCARNATION_ID) {
            return true;
        }
        shows_kafka = shows_kafka || has_kafka_file(directory);
    }
    !shows_kafka
}

fn has_kafka_file(directory: &dyn Directory) -> bool {
    // The lock file is no evidence, because `repair` creates it too.
    let broker_files = BROKER_FILES.into_iter().filter(|name| *name != BROKER_LOCK);
    let mut names = broker_files.chain([BOOTSTRAP_CHECKPOINT]);
    // The only trace of a Kafka controller on krabka's layout is the metadata log's topic id.
    names.any(|name| has(directory, name))
        || (directory.open_directory(METADATA_PARTITION))
            .is_ok_and(|log| has(log.as_ref(), PARTITION_METADATA))
}

fn has(directory: &dyn Directory, name: &str) -> bool {
    matches!(directory.lookup(name), Ok(Some(_)))
}
