//! Recognises the names that Kafka gives its files. Any other file has to be identified by its
//! content: see `search`.

use krabka_format_formatter::internal::layout::{
    BROKER_FILES, PARTITION_FILES, SEEDED_FILES, ZERO_CHECKPOINT, is_snapshot_or_segment,
};
use krabka_format_formatter::meta_properties::FILE_NAME;

const OFFSET_DIGITS: usize = 20;

const SNAPSHOT_NAME_LENGTH: usize = ZERO_CHECKPOINT.len();

/// A file name that starts with a 20-digit offset.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OffsetName<'a> {
    pub(crate) offset: i64,
    /// The rest of the name, such as `.log.1`.
    pub(crate) suffix: &'a str,
}

pub(crate) fn parse_offset_name(name: &str) -> Option<OffsetName<'_>> {
    let (digits, suffix) = name.split_at_checked(OFFSET_DIGITS)?;
    let offset = digits.parse().ok()?;
    (!digits.starts_with(['+', '-'])).then_some(OffsetName { offset, suffix })
}

/// Removes the text before a 20-digit offset, so that `copy of 00…22.log` becomes `00…22.log`.
pub(crate) fn trim_before_offset(name: &str) -> Option<&str> {
    let starts = name.match_indices('0').filter_map(|(at, _)| name.get(at..));
    starts
        .into_iter()
        .find(|rest| parse_offset_name(rest).is_some())
}

/// Finds a snapshot's file name within `name`, which may have a prefix or a suffix.
pub(crate) fn find_snapshot_name(name: &str) -> Option<&str> {
    let name = trim_before_offset(name)?.get(..SNAPSHOT_NAME_LENGTH)?;
    is_snapshot_or_segment(name).then_some(name)
}

/// Returns whether this is a temporary or deleted file that Kafka would remove, or a gzipped copy
/// of one.
pub(crate) fn is_leftover(name: &str) -> bool {
    let name = name.trim_suffix(".gz");
    let stems = [".deleted", ".cleaned", ".part"].map(|end| name.strip_suffix(end));
    stems.into_iter().flatten().any(is_kafka_file_name) || is_unfinished_snapshot(name)
}

fn is_unfinished_snapshot(name: &str) -> bool {
    parse_offset_name(name).is_some_and(|file| file.suffix.ends_with(".checkpoint.part"))
}

/// Returns whether this is one of Kafka's files that holds no log records, such as an index.
pub(crate) fn is_auxiliary(name: &str) -> bool {
    let Some(file) = parse_offset_name(name) else {
        let name = &name.trim_suffix(".tmp");
        return PARTITION_FILES.contains(name)
            || BROKER_FILES.contains(name)
            || SEEDED_FILES.contains(name)
            || *name == FILE_NAME;
    };
    let suffix = file.suffix.strip_suffix(".swap").unwrap_or(file.suffix);
    [".index", ".timeindex", ".txnindex", ".snapshot"].contains(&suffix)
}

/// Returns whether Kafka writes a file with this name.
pub(crate) fn is_kafka_file_name(name: &str) -> bool {
    is_auxiliary(name)
        || parse_offset_name(name).is_some_and(|file| [".log", ".log.swap"].contains(&file.suffix))
        || find_snapshot_name(name) == Some(name)
        || is_leftover(name)
}
