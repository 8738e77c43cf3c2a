//! Messages about misplaced records, and about the folders into which repairs move entries.

use krabka_format_formatter::internal::diagnostics::{Detail, declare_rules};
use krabka_format_formatter::internal::shown::Shown;

declare_rules! {
    pub(crate) fn misplaced_files(log: Detail<'_>) {
        code: RecordsElsewhere,
        doctor: ByState,
        message: "belongs to the log of {log}, but Kafka does not serve it from there",
        meaning: "A file or directory contains [records that the node does not \
                  serve](../guide/diagnose.md#misplaced-records).",
        advice: "Keep it. If the records can be restored, `doctor` prints the command, with \
                 `--accept-old-records` if they may have been deleted.",
    }

    pub(crate) fn misplaced_records(first: i64, last: i64, log: Detail<'_>) {
        code: RecordsElsewhere,
        doctor: ByState,
        message: "has records that {log} lacks, at offsets {first} to {last}. Kafka does not serve \
                  them from there",
    }

    pub(crate) fn unowned_records() {
        code: RecordsElsewhere,
        doctor: ByState,
        message: "has records that match no replica of this node. Kafka does not serve them",
    }

    pub(crate) fn segment_after_the_end(end: i64) {
        code: RecordsElsewhere,
        doctor: Degraded,
        message: "lies beyond offset {end}, where the log ended at its last shutdown. It may be \
                  another partition's, but Kafka serves it as this one's",
    }

    pub(crate) fn log_directory_below() {
        code: LogDirectoryBelow,
        doctor: Degraded,
        message: "is a log directory with records, nested in a log directory that has none. Kafka \
                  does not read nested log directories",
        meaning: "The directory contains a log directory of this node or of another node.",
        advice: "Correct `log.dirs`, `metadata.log.dir` or the mount.",
    }

    pub(crate) fn other_log_directory(owner: Detail<'_>) {
        code: LogDirectoryBelow,
        doctor: ByState,
        message: "is the log directory of {owner}. This node does not serve its records",
    }

    pub(crate) fn not_searched(why: Detail<'_>) {
        code: NotSearched,
        doctor: ByState,
        message: "was not searched for records: {why}",
        meaning: "A file or directory was not searched for records. It is unreadable, compressed, \
                  or exceeds the [search limits](doctor.md#search-for-misplaced-records).",
        advice: "Add `--deep`, run `doctor` as root, or unpack the file in place.",
    }

    pub(crate) fn outdated_copy(log: Detail<'_>) {
        code: OutdatedCopy,
        doctor: Note,
        message: "is an earlier copy of {log}, from before retention or compaction",
        meaning: "A copy of a partition has records that retention or compaction has removed.",
        advice: "No action is needed.",
    }

    pub(crate) fn old_aside() {
        code: AsideName,
        doctor: ByState,
        message: "is a repair folder with the old name. Kafka before 3.6.1 stops because of that \
                  name",
        logs: "is not in the form of topic-partition",
        meaning: "The repair folder has the name that krabka-format 0.3.0 used, which stops older \
                  Kafka versions.",
        advice: "Run the command that `doctor` prints. It renames the repair folder.",
    }

    pub(crate) fn aside_removable() {
        code: SetAside,
        doctor: Note,
        message: "is left from earlier repairs. The node has every record in it",
        meaning: "Earlier repairs moved files into the [repair \
                  folder](../guide/diagnose.md#the-repair-folder).",
        advice: "Remove the repair folder only if the note says that this is safe.",
    }

    pub(crate) fn aside_with_records(loss: Detail<'_>) {
        code: SetAside,
        doctor: Note,
        message: "holds files that repairs moved aside. {loss}",
    }

    pub(crate) fn aside_with_other_node(path: Shown<'_>, owner: Detail<'_>) {
        code: SetAside,
        doctor: Note,
        message: "holds files that repairs moved aside. {path} is the log directory of {owner}",
    }

    pub(crate) fn aside_unfinished(repair: Shown<'_>) {
        code: SetAside,
        doctor: Note,
        message: "has the unfinished repair {repair}",
    }
}
