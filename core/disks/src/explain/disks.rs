//! Explanations of the codes that `dump`, `doctor` and `quorum` report.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const DUMP_ERRORS: Section = Section {
    title: "Errors from dump",
    introduction: "`dump` exits with 3 after these errors, or with 0 for some files that are \
                   [not read](dump.md#verdicts-of---verify).\nIf a node has a corrupt file, [`doctor \
                   --deep`](../guide/diagnose.md) prints the remedy. Do not copy a single\nsegment from \
                   another replica: the segments of two replicas can begin at different offsets.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::BatchLength],
            meaning: "The length field of the batch is below 14, Kafka's minimum.",
            help: "The file is corrupt, unless `dump` also reports `zeros` at the same position.",
        },
        ExplainedCodes {
            codes: &[Code::TornBatch, Code::TrailingBytes],
            meaning: "The last batch is truncated, or the file ends with too few bytes to form a \
                      batch.",
            help: "After a crash, the node removes this batch from its last segment. After a \
                   clean shutdown, the node keeps it and loses later writes. Run `dump --verify` \
                   on the whole log directory, and see `torn-after-clean-shutdown`.",
        },
        ExplainedCodes {
            codes: &[Code::SkippedBytes, Code::NoBatchFollows],
            meaning: "The file is corrupt from this position to the next valid batch, or to its \
                      end.",
            help: "Run `doctor --deep`.",
        },
        ExplainedCodes {
            codes: &[Code::Zeros],
            meaning: "The file ends with zeros: it was preallocated, or a crash lost its end.",
            help: "This is normal for the last segment of a running node with `log.preallocate`. \
                   Otherwise, see `torn-batch`.",
        },
        ExplainedCodes {
            codes: &[Code::GaveUp],
            meaning: "The search for the next valid batch gave up: too many bytes looked like a \
                      batch, but had a wrong checksum.",
            help: "Check the path. The file is not a log, or was crafted to look like one.",
        },
        ExplainedCodes {
            codes: &[Code::Magic, Code::ShortBatch],
            meaning: "The batch has an invalid magic number, or is shorter than the 61-byte \
                      header.",
            help: "The file is corrupt. Run `doctor --deep`.",
        },
        ExplainedCodes {
            codes: &[Code::LongBatch],
            meaning: "The batch exceeds the [size limit](dump.md#memory-and-size-limits) of `dump`.",
            help: "The length is corrupt, the topic has very large messages, or the file is a \
                   snapshot of a very large cluster.",
        },
        ExplainedCodes {
            codes: &[Code::Checksum],
            meaning: "The batch's checksum does not match its contents.",
            help: "Run `doctor --deep`.",
        },
        ExplainedCodes {
            codes: &[Code::Offset, Code::LeaderEpoch],
            meaning: "The offset of a batch does not follow the previous batch, or its leader \
                      epoch is lower.",
            help: "The field is corrupt, or the file was concatenated from several logs.",
        },
        ExplainedCodes {
            codes: &[Code::Record, Code::ControlRecord, Code::MetadataRecord],
            meaning: "A record cannot be decoded.",
            help: "The file is corrupt, a defective client wrote the record, or the file is not \
                   a metadata log.",
        },
        ExplainedCodes {
            codes: &[Code::RecordOffset, Code::LastOffset],
            meaning: "The offset of a record is inconsistent with the previous record or with \
                      the batch header.",
            help: "A defective client wrote the batch.",
        },
        ExplainedCodes {
            codes: &[Code::RecordVersion, Code::ControlRecordType],
            meaning: "The record version or the control record type is unknown to this \
                      krabka-format release.",
            help: "Use a newer krabka-format.",
        },
        ExplainedCodes {
            codes: &[Code::NoHeader, Code::NoFooter],
            meaning: "The snapshot lacks its header or its footer.",
            help: "If the directory has an older snapshot and all segments after it, move the \
                   damaged snapshot out of the log directory.",
        },
        ExplainedCodes {
            codes: &[Code::MetaProperties],
            meaning: "A broker does not start with this `meta.properties`.",
            help: "The message has the reason.",
        },
        ExplainedCodes {
            codes: &[Code::BootstrapRecords],
            meaning: "`bootstrap.records.bin` or `bootstrap.json` cannot be decoded. In `info`, \
                      the file can also be a corrupt checkpoint, or a file that no formatter \
                      wrote.",
            help: "No node reads `bootstrap.json`. For the other files, format a new directory \
                   with the same flags and ids, move the old bootstrap files away, and put the \
                   new ones in their place.",
        },
        ExplainedCodes {
            codes: &[Code::FilesDisagree],
            meaning: "The files in a directory are inconsistent, or a file or some records are \
                      missing.",
            help: "The message names the first difference. If the node cannot vote, set \
                   `directory.id` in `meta.properties` to the directory id that the message has \
                   for the voter.",
        },
        ExplainedCodes {
            codes: &[Code::DamagedFiles, Code::FilesNotRead],
            meaning: "Some files of the directory are damaged, or were not read.",
            help: "The lines before this message name the files.",
        },
        ExplainedCodes {
            codes: &[Code::DamagedPartitions],
            meaning: "Some partitions have segments that are out of sequence, or have no \
                      segments.",
            help: "The lines before this message name the partitions.",
        },
        ExplainedCodes {
            codes: &[Code::TooLargeRecords],
            meaning: "A record is too large to be held in memory. With `--state`, the cause can \
                      also be that compressed batches have [too many records](dump.md#memory-and-size-limits).",
            help: "This program cannot verify the record. It has verified the other batches.",
        },
        ExplainedCodes {
            codes: &[Code::OldFormat],
            meaning: "The file has messages in the format of Kafka before 0.11. Only their \
                      checksums are verified.",
            help: "This program cannot verify the content of these messages.",
        },
        ExplainedCodes {
            codes: &[Code::RecordType],
            meaning: "`bootstrap.records.bin` or `bootstrap.json` has a krabka record that \
                      `dump` does not decode, or a log has a record type from a newer Kafka \
                      version.",
            help: "This program cannot verify the record. It has verified the other records.",
        },
        ExplainedCodes {
            codes: &[Code::NoRecords],
            meaning: "The file contains no records: it is an index or an offset checkpoint.",
            help: "No action is needed.",
        },
        ExplainedCodes {
            codes: &[Code::UnknownFile],
            meaning: "The file does not belong in a log directory.",
            help: "Pass a segment, a snapshot or a log directory.",
        },
        ExplainedCodes {
            codes: &[Code::NothingInIt],
            meaning: "The directory holds no file that `dump` reads.",
            help: "Check the path, and whether the disk is mounted.",
        },
        ExplainedCodes {
            codes: &[Code::Removed],
            meaning: "The node removed the file after the directory was listed.",
            help: "No action is needed.",
        },
        ExplainedCodes {
            codes: &[Code::Changed],
            meaning: "The file changed while it was read. With `--follow`, the node truncated the \
                      log.",
            help: "Read the file again, or stop the node first. With `--follow`, no action is \
                   needed.",
        },
        ExplainedCodes {
            codes: &[Code::NoWholeBatch],
            meaning: "No complete batch fits within `--max-bytes`.",
            help: "Raise `--max-bytes`.",
        },
        ExplainedCodes {
            codes: &[Code::RecordConflict],
            meaning: "With `--state`: a record [contradicts earlier \
                      records](dump.md#conflicting-records), and Kafka cannot replay it.",
            help: "Run `dump --state` on the other controllers. Check that the snapshot and the \
                   segments are from the same node.",
        },
        ExplainedCodes {
            codes: &[Code::StateTooLarge],
            meaning: "The state has [too many partitions](dump.md#large-clusters), or the process \
                      gets too little memory. The exit code is 4.",
            help: "Add `--topic`. For more memory, raise `ulimit -v`, or leave out `--sandbox`.",
        },
        ExplainedCodes {
            codes: &[Code::TooLarge],
            meaning: "The file is too large to be held in memory, or `--state` needs a snapshot \
                      that is longer than `--max-bytes`.",
            help: "Check the path, or raise `--max-bytes`. If `info` names a file with bootstrap \
                   records, no action is needed: `dump` shows the records.",
        },
        ExplainedCodes {
            codes: &[Code::NotCompared],
            meaning: "The bootstrap records are too large to be compared with each other.",
            help: "No action is needed: `dump --verify` verifies each file by itself.",
        },
        ExplainedCodes {
            codes: &[Code::MoreFaults],
            meaning: "A file has more errors than `dump` lists.",
            help: "Fix the listed errors first.",
        },
    ],
};

pub(super) const DOCTOR_FINDINGS: Section = Section {
    title: "Findings from doctor",
    introduction: "[`doctor`](../guide/diagnose.md) prints a remedy with each finding. It also uses the \
                   codes of formatting and of `dump`.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::NodeRunning],
            meaning: "A node has locked the directories.",
            help: "Stop the node, keep it from restarting, and run the command again.",
        },
        ExplainedCodes {
            codes: &[Code::ForeignName],
            meaning: "Kafka stops at startup on a name that it cannot parse. Either a \
                      subdirectory of a log directory, such as `lost+found` or a backup, is not \
                      named TOPIC-PARTITION, or a file in a partition has one of Kafka's \
                      extensions but no offset in its name.",
            help: "Do not delete the entry: it may contain records. Run `doctor` on the log \
                   directories, then the `repair` command that it prints, which searches the \
                   entry for records before moving it. fsck recreates `lost+found`, so on new \
                   nodes point `log.dirs` at a subdirectory of the mount. Do not just change \
                   `log.dirs` on a node that has data: it would start empty.",
        },
        ExplainedCodes {
            codes: &[Code::RecordsElsewhere],
            meaning: "A file or directory contains [records that the node does not \
                      serve](../guide/diagnose.md#misplaced-records).",
            help: "Keep it. If the records can be restored, `doctor` prints the command, with \
                   `--accept-old-records` if they may have been deleted.",
        },
        ExplainedCodes {
            codes: &[Code::LogDirectoryBelow],
            meaning: "The directory contains a log directory of this node or of another node.",
            help: "Correct `log.dirs`, `metadata.log.dir` or the mount.",
        },
        ExplainedCodes {
            codes: &[Code::NotSearched],
            meaning: "A file or directory was not searched for records. It is unreadable, \
                      compressed, or exceeds the [search \
                      limits](doctor.md#search-for-misplaced-records).",
            help: "Add `--deep`, run `doctor` as root, or unpack the file in place.",
        },
        ExplainedCodes {
            codes: &[Code::OutdatedCopy],
            meaning: "A copy of a partition has records that retention or compaction has removed.",
            help: "No action is needed.",
        },
        ExplainedCodes {
            codes: &[Code::SetAside],
            meaning: "Earlier repairs moved files into the [repair \
                      folder](../guide/diagnose.md#the-repair-folder).",
            help: "Remove the repair folder only if the note says that this is safe.",
        },
        ExplainedCodes {
            codes: &[Code::AsideName],
            meaning: "The repair folder has the name that krabka-format 0.3.0 used, which stops \
                      older Kafka versions.",
            help: "Run the command that `doctor` prints. It renames the repair folder.",
        },
        ExplainedCodes {
            codes: &[Code::SharedSegment],
            meaning: "The empty last segments of two partitions are hard links to one file.",
            help: "Run the command that `doctor` prints. Exclude log directories from tools that \
                   deduplicate files with hard links.",
        },
        ExplainedCodes {
            codes: &[Code::ClonedDirectory],
            meaning: "Another broker has registered this directory id.",
            help: "Set `node.id` to its previous value. For a new node, use new, empty \
                   directories.",
        },
        ExplainedCodes {
            codes: &[Code::NoAccess, Code::OwnedByRoot],
            meaning: "The node's user cannot read or write a file or directory, for example \
                      because root created it.",
            help: "`chown` it to the node's user, and run `doctor` as that user.",
        },
        ExplainedCodes {
            codes: &[
                Code::OffsetCheckpoint,
                Code::EpochCheckpoint,
                Code::PartitionMetadata,
                Code::QuorumState,
            ],
            meaning: "An offset checkpoint, `leader-epoch-checkpoint`, `partition.metadata` or \
                      `quorum-state` is corrupt, missing or incomplete.",
            help: "Run the command that `doctor` prints. For a voter's `quorum-state`, follow \
                   the printed steps: the file records the node's vote. After a restore, `restore \
                   verify` prints how to delete records again that have come back.",
        },
        ExplainedCodes {
            codes: &[Code::NotAVoter, Code::DirectoryIdChanged],
            meaning: "The directory id differs from the id in the latest voter set, or in the \
                      partition assignments.",
            help: "If this is the original disk, run the command that `doctor` prints to restore \
                   the previous id. For a new disk, `quorum` prints the steps.",
        },
        ExplainedCodes {
            codes: &[Code::SeedLost],
            meaning: "Apache Kafka runs on a directory that was formatted for krabka, or for a \
                      later Kafka. The cluster [lacks the bootstrap \
                      records](files.md#running-kafka-on-the-krabka-layout), such as \
                      SCRAM users, ACLs and feature levels.",
            help: "Before the first start, format new directories with `--kafka-version`. After \
                   it, add the records with Kafka's tools.",
        },
        ExplainedCodes {
            codes: &[
                Code::LevelNotSupported,
                Code::RecordNotSupported,
                Code::SettingRefused,
            ],
            meaning: "The Kafka version in `--kafka-version` [rejects](../guide/diagnose.md#before-an-upgrade-or-a-downgrade) a \
                      feature level, a metadata record or a stored setting.",
            help: "Stay on the Kafka version that last ran, and follow the finding's steps on \
                   that version.",
        },
        ExplainedCodes {
            codes: &[Code::VotersChanged],
            meaning: "`controller.quorum.voters` differs from the voters that the node \
                      last ran with.",
            help: "Restore the previous `controller.quorum.voters`. Do not delete `quorum-state`.",
        },
        ExplainedCodes {
            codes: &[
                Code::SnapshotDamaged,
                Code::SnapshotMissing,
                Code::MetadataLogCut,
                Code::MetadataLogGap,
            ],
            meaning: "Metadata records are missing: a snapshot is corrupt or missing, or the \
                      metadata log is truncated or has a gap.",
            help: "Follow the finding's [steps](../guide/restore.md#a-lost-or-damaged-disk). If all \
                   nodes are stopped, [restore the cluster](../guide/restore.md).",
        },
        ExplainedCodes {
            codes: &[Code::DeletedRecordsReturn],
            meaning: "A partition has records before its first leader epoch. Either they were deleted \
                      just before a kill, and Kafka serves them again, or the epochs were rebuilt.",
            help: "Start the node. If the records were deleted, delete them again with \
                   `kafka-delete-records`. Otherwise, pass `--ignore deleted-records-return`.",
        },
        ExplainedCodes {
            codes: &[Code::DuplicatePartition, Code::StrayPartition],
            meaning: "The node has two copies of a partition, which stops Kafka, or of which Kafka \
                      keeps the shorter one. Or the metadata does not assign the partition to this node, so Kafka does not serve it.",
            help: "If `doctor` prints a command, run it: it keeps the copy with all records. Do \
                   not delete either copy.",
        },
        ExplainedCodes {
            codes: &[Code::PartitionMissing, Code::DiskMissing],
            meaning: "A replica, or its whole log directory, is missing. As a note: a partition may \
                      have been left behind when a disk was drained by hand.",
            help: "Check the mounts and `log.dirs`. If the data is permanently lost, [keep the node \
                   down](../guide/restore.md#a-lost-or-damaged-disk) until other brokers lead its \
                   partitions.",
        },
        ExplainedCodes {
            codes: &[
                Code::PartitionShort,
                Code::RecordsMissing,
                Code::SegmentsOverlap,
                Code::StartBeyondEnd,
            ],
            meaning: "A partition is stale, ends before its recorded end offset, has missing or \
                      overlapping segments, or has a log start offset beyond its end.",
            help: "Follow the finding. With other replicas, [keep the node \
                   down](../guide/restore.md#a-lost-or-damaged-disk) until they lead.",
        },
        ExplainedCodes {
            codes: &[Code::ExpiredSegments],
            meaning: "A partition has segments from before its first leader epoch, which retention \
                      had already deleted. Kafka would serve their records again.",
            help: "If they came from a backup, move them out of the log directory, and keep them.",
        },
        ExplainedCodes {
            codes: &[Code::CutAtStart, Code::DamagedBatch],
            meaning: "A batch is corrupt. Kafka either truncates the log there at startup, or \
                      does not notice the corruption.",
            help: "Copy the disk, and follow the finding. With other replicas, [keep the node \
                   down](../guide/restore.md#a-lost-or-damaged-disk) until they lead.",
        },
        ExplainedCodes {
            codes: &[Code::WrongIndex],
            meaning: "An index does not match its segment.",
            help: "Run the command that `doctor` prints. Kafka then rebuilds the index.",
        },
        ExplainedCodes {
            codes: &[Code::AbortedRecordsServed],
            meaning: "A transaction index is missing or incomplete, so consumers with \
                      `read_committed` get aborted records.",
            help: "Run the command that `doctor` prints before consumers read the partition.",
        },
        ExplainedCodes {
            codes: &[Code::CleanerDies],
            meaning: "A `cleaner-offset-checkpoint` lists a partition of another log directory. \
                      This crashes the log cleaner in Kafka 4.1 and later.",
            help: "Run the command that `doctor` prints.",
        },
        ExplainedCodes {
            codes: &[Code::StrayDirectory],
            meaning: "An earlier start has renamed a partition to `-stray`. Its records are still \
                      there.",
            help: "Keep the directory. If its records can be restored, `doctor` prints the \
                   command.",
        },
    ],
};

pub(super) const QUORUM_FINDINGS: Section = Section {
    title: "Findings from quorum",
    introduction: "[`quorum`](../guide/diagnose.md#no-leader-is-elected) also uses the codes of `doctor`.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::FoundedSeparately],
            meaning: "The nodes were bootstrapped with different voters, have no voter in \
                      common, or share no committed records.",
            help: "Do not start these nodes together. Run `quorum` only on the disks of the \
                   cluster that has the data.",
        },
        ExplainedCodes {
            codes: &[Code::LogsConflict],
            meaning: "Two logs have different records at the same offset and epoch, or the most \
                      up-to-date one lacks committed records.",
            help: "Do not start these nodes. Copy the disks, and compare their metadata with \
                   `dump --state`.",
        },
        ExplainedCodes {
            codes: &[Code::EmptyMajority],
            meaning: "The voters with empty logs can elect a leader among themselves. Do not \
                      start them.",
            help: "[Restore the cluster](../guide/restore.md) from the voters that have records: see \
                   `restore --help`.",
        },
        ExplainedCodes {
            codes: &[Code::ReportUnusable],
            meaning: "A report is corrupt, too large, or not the output of `quorum --json` for \
                      one node in a supported format.",
            help: "Run `quorum --json` on that node again, with this krabka-format release.",
        },
        ExplainedCodes {
            codes: &[Code::UncommittedTail],
            meaning: "A note: these records are truncated once the node with the most up-to-date \
                      log leads. There is no evidence that they were committed.",
            help: "Pass the disks of all voters: another disk may show that the records were \
                   committed.",
        },
        ExplainedCodes {
            codes: &[Code::BrokerWithoutDisk],
            meaning: "A note: the disk of a registered broker was not passed, or is empty. \
                      Starting the broker with an empty disk can erase the other replicas.",
            help: "Pass the broker's disk or report too. If the disk is lost, [restore the \
                   cluster](../guide/restore.md) before the broker starts.",
        },
        ExplainedCodes {
            codes: &[Code::ObserverAhead],
            meaning: "A note: an observer has records that none of the inspected voters has.",
            help: "Pass the disks of all voters. If they are lost, [a restore](../guide/restore.md) can \
                   use the observer's log.",
        },
    ],
};
