//! `__cluster_metadata-0`.

use super::Detail;

problems! {
    no_directory() => NotADirectory, "is not a directory, so the node stops";
    dangling_link() => NotADirectory, "is a link that leads nowhere, so the node stops";
    without_records() => MetadataLogMissing,
        "has no records and no voters. Whether the node starts depends on other controllers";
    not_read(why: Detail<'_>) => FilesNotRead, "was not read: {why}";
    election_damaged() => QuorumState, "is damaged, so the node stops";
    transaction_index_damaged() => WrongIndex, "is damaged, so the node stops",
        logs "Unexpected aborted transaction version";
    no_initial_voters() => NoFirstVoter,
        "was formatted without voters, and controller.quorum.bootstrap.servers names only this node. \
         No leader is elected, so the node never serves";
    only_joins() => NoFirstVoter,
        "was formatted without voters, so this controller can only join a quorum. It starts only if \
         controller.quorum.bootstrap.servers leads to another node that was formatted with \
         --standalone or --initial-controllers, which was not checked";
    sole_voter_not_configured() => VotersNotConfigured,
        "is the log of a static quorum, but controller.quorum.voters is not set. This node is then no \
         voter, and the quorum has no other",
        logs "unable to register with the controller quorum";
    voters_not_configured() => VotersNotConfigured,
        "is the log of a static quorum, but controller.quorum.voters is not set. This node is then no \
         voter, and starts only if a majority of the voters still has that key";
    voters_moved(stored: Detail<'_>, configured: Detail<'_>) => VoterAddressesChanged,
        "has this voter at {stored}, but the configuration has {configured}, and none of its bootstrap \
         servers is in the log. The voters elect a leader only if a majority answers at the addresses \
         of the log";
    voters_changed(configured: &str, stored: &str) => VotersChanged,
        "the configuration has the voters {configured}, but this node last ran with {stored}. Voters \
         without this log can elect a leader among themselves. They then start another cluster, and \
         the topics of this one are lost";

    // Snapshots
    snapshot_missing(begin: i64) => SnapshotMissing,
        "begins at offset {begin}, and no snapshot has the records before it. The node stops",
        logs "Inconsistent snapshot state";
    snapshot_corrupt(fault: &str) => SnapshotDamaged,
        "is the latest snapshot, and is damaged: {fault}. The node stops, or never serves",
        logs "Record is corrupt";
    snapshot_unusable(fault: &str) => SnapshotDamaged,
        "is the latest snapshot, and is damaged: {fault}. The node stops, or never serves";
    snapshot_is_a_directory() => SnapshotDamaged,
        "is the latest snapshot, and is damaged: it is not a file. The node stops, or never serves",
        logs "Is a directory";
    snapshot_tolerated(fault: &str) => SnapshotDamaged,
        "is the latest snapshot, and is damaged: {fault}. Kafka loads it all the same";

    // Batches that Kafka keeps, but cannot use
    batch_before_its_segment(due: i64, found: i64, magic: i8) => RecordConflict,
        "cannot be loaded: the batch at offset {due} has the offset {found} and the magic {magic}. \
         The node stops",
        logs "Split operation is only permitted";
    batch_misfits(due: i64, found: i64, magic: i8) => RecordConflict,
        "cannot be loaded: the batch at offset {due} has the offset {found} and the magic {magic}. \
         The node stops";
    controller_cannot_replay(offset: i64, conflict: &str, gap: &str) => RecordConflict,
        "cannot be replayed: the record at offset {offset} does not fit: {conflict}{gap}. A controller \
         stops",
        logs "Encountered fatal fault";
    broker_cannot_replay(offset: i64, conflict: &str, gap: &str) => RecordConflict,
        "cannot be replayed: the record at offset {offset} does not fit: {conflict}{gap}. The broker's \
         metadata stays wrong",
        logs "Encountered metadata loading fault";

    // Offsets that the segments lack, or have twice
    gap(first: i64, last: i64) => MetadataLogGap, "lacks the records at offsets {first} to {last}";
    gap_at_the_end(end: i64) => MetadataLogGap,
        "has no records, and the log before it ends at offset {end}. The node hangs, without an error",
        logs "Reading KRaft snapshot and log as part of the initialization";
    end_hidden_and_fetched(end: i64) => SegmentsOverlap,
        "has no records, but the log before it goes on to offset {end}. The node takes the name for \
         the end of the log, and fetches the rest again";
    end_hidden_and_dropped(end: i64) => SegmentsOverlap,
        "has no records, but the log before it goes on to offset {end}. The node takes the name for \
         the end of the log, and drops the records after the snapshot";
    end_hidden_for_good(end: i64) => SegmentsOverlap,
        "has no records, but the log before it goes on to offset {end}. The node takes the name for \
         the end of the log, and never serves";

    // Records that the log has had
    end_lost(first: i64, last: i64) => MetadataLogCut,
        "has lost its records from offset {first} to {last}";
    segments_lost(first: i64) => MetadataLogCut,
        "has lost its last segment, and with it any records from offset {first} on";
    cut(offset: i64) => MetadataLogCut,
        "is damaged at offset {offset}. Kafka drops all later records of the log",
        logs "Corruption found in segment";
    cut_without_loss(offset: i64) => MetadataLogCut,
        "is damaged at offset {offset}. Kafka drops all later records of the log. Of those that can be \
         read, none has a lasting change",
        logs "Corruption found in segment";
    cut_with_loss(offset: i64, changes: u64) => MetadataLogCut,
        "is damaged at offset {offset}. Kafka drops all later records of the log. The only voter loses \
         {changes} changes of topics, settings or users",
        logs "Corruption found in segment";

    // krabka
    election_refused_by_krabka() => QuorumState, "is damaged, so a controller stops";
    doubtful_for_krabka(fault: &str) => DamagedFiles, "{fault}. What krabka does then is not known";
}
