//! Recognises a node that holds no data. Only such a node is advised to format again if its cluster
//! id or its node id is wrong.

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::internal::layout::{LOST_AND_FOUND, METADATA_PARTITION};

use crate::node::{Disk, LoadedLog};

/// Returns whether the disks prove that the node has no topic and no partition. Returns false if
/// anything could not be read.
pub(crate) fn holds_no_data(disks: &[Option<Disk>], log: Option<&LoadedLog>) -> bool {
    let has_no_topics = log.is_some_and(|log| {
        let topics = log.image().map(|image| &image.metadata.topics);
        log.records.truncation.is_none() && topics.is_some_and(|all| all.iter().next().is_none())
    });
    let is_empty = |(number, disk): (usize, &Option<Disk>)| {
        disk.as_ref().is_some_and(|disk| {
            let is_empty_log = |name| name == METADATA_PARTITION && number == 0 && has_no_topics;
            let mut folders = disk.listing.names(EntryKind::Directory);
            !disk.access_problems.has_unread_files()
                && disk.offsets.is_empty()
                && folders.all(|name| name == LOST_AND_FOUND || is_empty_log(name))
        })
    };
    !disks.is_empty() && disks.iter().enumerate().all(is_empty)
}
