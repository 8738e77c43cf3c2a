//! Partitions, their segments and their indexes.

use super::Detail;
use crate::ids::Uuid;
use crate::shown::Shown;

problems! {
    // Names and small files
    name_without_offset() => ForeignName,
        "has a suffix of Kafka's files, but no offset in its name, so the node stops",
        logs "NumberFormatException";
    snapshot_name_without_offset() => ForeignName,
        "has a suffix of Kafka's files, but no offset in its name, so the node stops";
    directory_for_a_file() => IsADirectory, "is a directory", logs "Is a directory";
    epochs_damaged() => EpochCheckpoint, "is damaged";
    topic_id_damaged() => PartitionMetadata, "is damaged";

    // The directories against the metadata
    duplicate(end: i64, other: Shown<'_>, other_end: i64) => DuplicatePartition,
        "ends at offset {end}, and {other} is the same partition and ends at {other_end}. A broker \
         stops",
        logs "Duplicate log directories";
    future_beside_live() => DuplicatePartition,
        "is a future log beside its live log. Kafka cannot rename it, and takes the log directory \
         offline or stops",
        logs "DirectoryNotEmptyException";
    on_another_disk(directory_id: Uuid) => DiskMissing,
        "is on the disk with directory id {directory_id}, which is none of these directories. The node \
         does not serve its records";
    missing() => PartitionMissing, "is missing. The node creates it again, without records";
    missing_after(end: i64) => PartitionMissing,
        "is missing, although it reached offset {end}. The node creates it again, without records";
    unclean_stop() => UncleanStop,
        "was not shut down cleanly. Only the other replicas show whether it has lost its last records";
    restored_empty(replicas: Detail<'_>, leaderless: usize) => RestoredEmpty,
        "was restored, and the node has not started since. It lacks {replicas}, and cannot lead them. \
         It fetches each from its leader; {leaderless} have no leader";
    no_directory() => NotADirectory, "is not a directory", logs "FileAlreadyExistsException";
    dangling_link() => NotADirectory, "is a link that leads nowhere",
        logs "FileAlreadyExistsException";

    // Directories that Kafka renames to -stray, or has renamed
    second_copy(other: Shown<'_>) => StrayPartition,
        "lacks the id of its topic, and the partition also has {other}. Kafka renames this directory \
         to -stray";
    of_a_deleted_topic() => StrayPartition,
        "belongs to a deleted topic. Kafka renames the directory to -stray, and does not serve its \
         records",
        logs "marked stray and renamed";
    topic_id_missing() => StrayPartition,
        "is missing. Kafka renames the directory to -stray, and does not serve its records",
        logs "marked stray and renamed";
    other_topic_id(found: Uuid, expected: Uuid) => StrayPartition,
        "has the topic id {found} instead of {expected}. Kafka renames the directory to -stray, and \
         does not serve its records";
    perhaps_no_replica() => StrayPartition,
        "is no replica of this node in its copy of the metadata. If the controllers say the same, \
         Kafka renames the directory to -stray, and does not serve its records";
    no_replica() => StrayPartition,
        "is no replica of this node in the metadata. Kafka renames the directory to -stray, and does \
         not serve its records",
        logs "marked stray and renamed";
    renamed(content: &str, topic: Shown<'_>, reason: &str) => StrayDirectory,
        "has {content} of the topic {topic}. Kafka has set it aside, and neither serves nor deletes \
         it. {reason}";

    shared_segment(other: Shown<'_>) => SharedSegment,
        "is a hard link to {other}. The two partitions would overwrite each other's new records";

    // Damaged batches
    batch_damaged(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}";
    batch_not_split(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}. Kafka fails to split the segment there, and stops",
        logs "Split operation is only permitted";
    batch_repeats(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}. Consumers skip the offsets that come again";
    batch_hides_producers(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}. A broker stops when it looks for the producers there",
        logs "smaller than minimum record overhead";
    batch_blocks_consumers(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}. The node starts, but consumers cannot read on from \
         there";
    cut_beyond_checkpoints(offset: i64, fault: Detail<'_>) => CutAtStart,
        "is damaged at offset {offset}: {fault}. Kafka cuts the log there. No checkpoint lies behind \
         that offset";
    cut_at_torn_end(offset: i64, fault: Detail<'_>) => CutAtStart,
        "is damaged at offset {offset}: {fault}. Kafka cuts the log there";
    cut_at_damage(offset: i64, fault: Detail<'_>) => CutAtStart,
        "is damaged at offset {offset}: {fault}. Kafka cuts the log there",
        logs "Found invalid messages in log segment";
    torn_after_shutdown() => TornAfterCleanShutdown,
        "ends inside a batch. After a clean shutdown, Kafka does not cut that batch off: it \
         acknowledges writes behind it, and loses them";
    unreadable_after_shutdown(offset: i64, fault: Detail<'_>) => TornAfterCleanShutdown,
        "is damaged at offset {offset}: {fault}. After a clean shutdown, a broker stops on that",
        logs "smaller than minimum record overhead";

    // Indexes
    index_stops_the_broker() => WrongIndex, "does not fit its segment. A broker stops";
    index_hides_records() => WrongIndex,
        "does not fit its segment. Kafka takes the segment for empty, and gives its offsets to new \
         records";
    index_misleads_consumers() => WrongIndex,
        "does not fit its segment. Consumers that begin at some offsets get wrong records or errors";
    index_misleads_searches() => WrongIndex,
        "does not fit its segment. Searches by time and retention may go wrong";
    aborts_torn() => WrongIndex,
        "ends inside an entry. It lacks no transaction, but Kafka could not read entries that it \
         appends";
    abort_unlisted(first: i64, last: i64) => AbortedRecordsServed,
        "is missing or lacks the aborted transaction at offsets {first} to {last}. Consumers with \
         read_committed get aborted records";

    // Offsets that the segments lack, or have twice
    gap_in_the_index(first: i64, last: i64) => RecordsMissing,
        "lacks the records at offsets {first} to {last}, although an index has them. Consumers skip \
         them";
    gap(first: i64, last: i64) => RecordsMissing,
        "lacks the records at offsets {first} to {last}, and nothing shows that it was compacted. \
         Consumers skip them";
    beginning_lost(first: i64, last: i64) => RecordsMissing,
        "lacks its first records, at offsets {first} to {last}";
    overlap(begin: i64, end: i64) => SegmentsOverlap,
        "begins at offset {begin}, but the segment before it goes on to {end}. Kafka may hide the \
         records between them";
    start_beyond_end(end: i64, checkpoint: &str, start: i64) => StartBeyondEnd,
        "ends at offset {end}, but {checkpoint} lets it begin at {start}. Kafka deletes all its \
         segments",
        logs "Deleting all segments";
    shorter_than_checkpoint(end: i64, reached: i64) => PartitionShort,
        "ends at offset {end}, but its checkpoint has {reached}. The node goes on without the rest";
    shorter_than_its_files(end: i64, reached: i64) => PartitionShort,
        "ends at offset {end}, but its other files have {reached}. The node goes on without the rest";
}
