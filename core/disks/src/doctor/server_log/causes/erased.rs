//! Log patterns for records that the recovery of a log has erased.
//!
//! "Corruption found in segment" is no pattern: Kafka also logs it for the unfinished batch that a
//! kill leaves, which no client has seen acknowledged.
//!
//! Each row is `Kind Codes, patterns, meaning, advice;`. The parent module defines the syntax.

use super::Advice;

const FIND_A_COPY: Advice = Advice::Text(
    "Check whether another replica of each partition has the records. If none has, only a backup \
     can bring them back.",
);

causes! {
    Erased CutAtStart | NoSpace, "Found invalid offset during recovery",
        "Recovery has emptied a segment, and erased the records of its partition from there on.",
        "Kafka 4.0 to 4.4.0 also does this to an intact segment if the disk is full (KAFKA-21629), so \
         check the free space with df before the next start.", FIND_A_COPY;
    // Kafka verifies only complete batches, so these errors do not come from an unfinished write.
    Erased CutAtStart,
        "Record is corrupt…Found invalid messages in log segment"
            | "Invalid magic found…Found invalid messages in log segment",
        "Recovery has truncated a segment at a corrupt batch, and erased its records from there on.",
        FIND_A_COPY;
    Erased StartBeyondEnd, "Deleting all segments",
        "Recovery has erased all records of a partition, because it ended before its log start offset.",
        "That is harmless if the records had expired or were deleted on purpose. Otherwise:", FIND_A_COPY;
    // A kill damages only the last segment, so no segment follows the truncated one.
    Erased CutAtStart, "Deleting segments as part of log recovery",
        "Recovery has deleted the segments after a damaged one, and erased their records.", FIND_A_COPY;
    // The unused end of a preallocated segment consists of zeros, and so does a lost page.
    Note CutAtStart, "Found invalid messages in log segment",
        "Recovery has truncated a segment at bytes that are no batch. Any records after them are erased.",
        "That is harmless after a kill if log.preallocate is set. Otherwise:", FIND_A_COPY;
}
