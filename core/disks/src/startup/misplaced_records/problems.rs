//! Messages about misplaced records, and about the folders into which repairs move entries.

use krabka_format_formatter::internal::diagnostics::{Detail, problems};
use krabka_format_formatter::internal::shown::Shown;

problems! {
    misplaced_files(log: Detail<'_>) => RecordsElsewhere,
        "belongs to the log of {log}, but Kafka does not serve it from there";
    misplaced_records(first: i64, last: i64, log: Detail<'_>) => RecordsElsewhere,
        "has records that {log} lacks, at offsets {first} to {last}. Kafka does not serve them from \
         there";
    unowned_records() => RecordsElsewhere,
        "has records that match no replica of this node. Kafka does not serve them";
    segment_after_the_end(end: i64) => RecordsElsewhere,
        "lies beyond offset {end}, where the log ended at its last shutdown. It may be another \
         partition's, but Kafka serves it as this one's";
    log_directory_below() => LogDirectoryBelow,
        "is a log directory with records, nested in a log directory that has none. Kafka does \
         not read nested log directories";
    other_log_directory(owner: Detail<'_>) => LogDirectoryBelow,
        "is the log directory of {owner}. This node does not serve its records";
    not_searched(why: Detail<'_>) => NotSearched, "was not searched for records: {why}";
    outdated_copy(log: Detail<'_>) => OutdatedCopy,
        "is an earlier copy of {log}, from before retention or compaction";

    old_aside() => AsideName, "is a repair folder with the old name. Kafka before 3.6.1 stops \
                               because of that name",
        logs "is not in the form of topic-partition";
    aside_removable() => SetAside, "is left from earlier repairs. The node has every record in it";
    aside_with_records(loss: Detail<'_>) => SetAside, "holds files that repairs moved aside. \
                                                       {loss}";
    aside_with_other_node(path: Shown<'_>, owner: Detail<'_>) => SetAside,
        "holds files that repairs moved aside. {path} is the log directory of {owner}";
    aside_unfinished(repair: Shown<'_>) => SetAside, "has the unfinished repair {repair}";
}
