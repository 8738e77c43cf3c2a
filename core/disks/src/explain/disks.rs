//! The codes of what `dump`, `doctor` and `quorum` find.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const FILES_THAT_DUMP_READS: Section = Section {
    title: "Files that dump reads",
    introduction: "After these errors, `dump` ends with exit code 3, or with 0 for some files \
                   that are [not\n\
                   read](DUMP.md#verdicts). If a file of a node is damaged, [`doctor \
                   --deep`](DOCTOR.md) has the remedy. Do\n\
                   not copy a single segment from another replica, since the segments of two \
                   replicas can begin at\n\
                   different offsets.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::BatchLength],
            meaning: "The length field of the batch is below 14, Kafka's minimum.",
            help: "The bytes are damaged, unless `dump` also reports `zeros` at the same \
                   position.",
        },
        ExplainedCodes {
            codes: &[Code::TornBatch, Code::TrailingBytes],
            meaning: "The file ends inside its last batch, or with too few bytes for another.",
            help: "After a crash, the node cuts this batch off its last segment. After a clean \
                   shutdown, it does not, and loses later writes. Run `dump --verify` on the \
                   whole log directory, and see `torn-after-clean-shutdown`.",
        },
        ExplainedCodes {
            codes: &[Code::SkippedBytes, Code::NoBatchFollows],
            meaning: "Bytes are damaged up to the next valid batch, or to the end.",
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
            help: "The file is not a log, or was made to mislead.",
        },
        ExplainedCodes {
            codes: &[Code::Magic, Code::ShortBatch],
            meaning: "The batch has an invalid magic number, or less than its header of 61 bytes.",
            help: "The bytes are damaged.",
        },
        ExplainedCodes {
            codes: &[Code::LongBatch],
            meaning: "The batch is longer than the limit of this program.",
            help: "The length is damaged, the topic has very large messages, or the file is a \
                   snapshot of a very large cluster.",
        },
        ExplainedCodes {
            codes: &[Code::Checksum],
            meaning: "The checksum does not match the bytes.",
            help: "Run `doctor --deep`.",
        },
        ExplainedCodes {
            codes: &[Code::Offset, Code::LeaderEpoch],
            meaning: "The offset of a batch does not follow the previous batch, or its leader \
                      epoch is lower.",
            help: "The field is damaged, or the file was put together from several logs.",
        },
        ExplainedCodes {
            codes: &[Code::Record, Code::ControlRecord, Code::MetadataRecord],
            meaning: "A record cannot be decoded.",
            help: "The bytes are damaged, a defective client wrote them, or the file is not a \
                   metadata log.",
        },
        ExplainedCodes {
            codes: &[Code::RecordOffset, Code::LastOffset],
            meaning: "The offset of a record does not fit the previous record, or the header of \
                      the batch.",
            help: "A defective client wrote the batch.",
        },
        ExplainedCodes {
            codes: &[Code::RecordVersion, Code::ControlRecordType],
            meaning: "A record has a version, or a control record a type, that this program does \
                      not know.",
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
                      the file can also be a damaged checkpoint, or a file that no formatter \
                      wrote.",
            help: "No node reads `bootstrap.json`. For the other files, format a new directory \
                   with the same flags and ids, move the old bootstrap files away, and put the \
                   new ones in their place.",
        },
        ExplainedCodes {
            codes: &[Code::FilesDisagree],
            meaning: "The files of a directory do not belong together, or a file or some records \
                      are missing.",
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
            meaning: "In some partitions, the segments do not follow each other, or there are no \
                      segments.",
            help: "The lines before this message name the partitions.",
        },
        ExplainedCodes {
            codes: &[Code::TooLargeRecords],
            meaning: "A record is too large to be held in memory. With `--state`, the cause can \
                      also be that compressed batches have [too many records](DUMP.md#memory).",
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
            meaning: "`bootstrap.records.bin` or `bootstrap.json` has a record of krabka that \
                      `dump` does not decode, or a log has a record type of a later Kafka.",
            help: "This program cannot verify the record. It has verified the other records.",
        },
        ExplainedCodes {
            codes: &[Code::NoRecords],
            meaning: "The file holds no records: it is an index or a checkpoint of offsets.",
            help: "No action is needed.",
        },
        ExplainedCodes {
            codes: &[Code::UnknownFile],
            meaning: "The file does not belong in a log directory.",
            help: "Name a segment, a snapshot or a log directory.",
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
            meaning: "No whole batch lies within `--max-bytes`.",
            help: "Raise `--max-bytes`.",
        },
        ExplainedCodes {
            codes: &[Code::RecordConflict],
            meaning: "With `--state`: a record [contradicts earlier \
                      records](DUMP.md#conflicting-records), and Kafka cannot replay it.",
            help: "Run `dump --state` on the other controllers. Check that the snapshot and the \
                   segments are from the same node.",
        },
        ExplainedCodes {
            codes: &[Code::StateTooLarge],
            meaning: "The state has [too many partitions](DUMP.md#large-clusters), or the process \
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
            meaning: "A file has more faults than `dump` lists.",
            help: "Repair the listed faults first.",
        },
    ],
};

pub(super) const WHAT_DOCTOR_FINDS: Section = Section {
    title: "What doctor finds",
    introduction: "Each finding of [`doctor`](DOCTOR.md) has its own remedy. It also uses the \
                   codes of a format and of `dump`.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::NodeRunning],
            meaning: "A node has locked the directories.",
            help: "Stop the node, keep it from restarting, and ask again.",
        },
        ExplainedCodes {
            codes: &[Code::ForeignName],
            meaning: "Kafka cannot parse a name in a log directory or in a partition.",
            help: "Run the command of the finding, which first looks for records in the entry. Do \
                   not delete it.",
        },
        ExplainedCodes {
            codes: &[Code::RecordsElsewhere],
            meaning: "An entry has [records that the node does not \
                      serve](DOCTOR.md#records-in-the-wrong-place).",
            help: "Keep it. If the records can come back, the finding has the command. It needs \
                   `--accept-old-records` if they may have been deleted.",
        },
        ExplainedCodes {
            codes: &[Code::LogDirectoryBelow],
            meaning: "A log directory of this node or of another node lies inside the given one.",
            help: "Correct `log.dirs`, `metadata.log.dir` or the mount.",
        },
        ExplainedCodes {
            codes: &[Code::NotSearched],
            meaning: "An entry is unreadable, packed, or beyond the [limits of the \
                      search](RECOVERY.md#the-search-for-records).",
            help: "Add `--deep`, ask as root, or unpack it where it is.",
        },
        ExplainedCodes {
            codes: &[Code::OutdatedCopy],
            meaning: "A copy of a partition has records that retention or compaction has removed.",
            help: "No action is needed.",
        },
        ExplainedCodes {
            codes: &[Code::SetAside],
            meaning: "Repairs have [set things aside](DOCTOR.md#the-folder-of-things-set-aside).",
            help: "Remove the folder only if the note says that it can go.",
        },
        ExplainedCodes {
            codes: &[Code::AsideName],
            meaning: "Old releases of Kafka stop on the folder of a repair of version 0.3.0.",
            help: "Run the command, which renames it.",
        },
        ExplainedCodes {
            codes: &[Code::SharedSegment],
            meaning: "The empty last segments of two partitions are hard links to one file.",
            help: "Run the command, and keep tools that link equal files away from log directories.",
        },
        ExplainedCodes {
            codes: &[Code::ClonedDirectory],
            meaning: "Another broker has registered this directory id.",
            help: "Give the node its former id, or give a new node new, empty directories.",
        },
        ExplainedCodes {
            codes: &[Code::NoAccess, Code::OwnedByRoot],
            meaning: "The user of the node cannot use a file.",
            help: "Give the file to the node's user, and run `doctor` as that user.",
        },
        ExplainedCodes {
            codes: &[
                Code::OffsetCheckpoint,
                Code::EpochCheckpoint,
                Code::PartitionMetadata,
                Code::QuorumState,
            ],
            meaning: "Kafka refuses this small file, or the file lacks an entry.",
            help: "Run the command of the finding. For a voter's `quorum-state`, follow its \
                   steps: the file has a vote.",
        },
        ExplainedCodes {
            codes: &[Code::NotAVoter, Code::DirectoryIdChanged],
            meaning: "The directory id is not that of the latest voter set, or of the partitions.",
            help: "If the disk is the old one, the command puts the former id back. For a new \
                   disk, `quorum` prints the steps.",
        },
        ExplainedCodes {
            codes: &[Code::SeedLost],
            meaning: "Apache Kafka runs on a directory that was formatted without \
                      `--kafka-layout`. The cluster [lacks the seeded \
                      records](FORMAT.md#how-apache-kafka-starts-from-these-files).",
            help: "Before the first start, format new directories with the flag. Later, add the \
                   records with Kafka's tools.",
        },
        ExplainedCodes {
            codes: &[
                Code::LevelNotSupported,
                Code::RecordNotSupported,
                Code::SettingRefused,
            ],
            meaning: "The release of `--kafka-version` [refuses](UPGRADE-KAFKA.md) \
                      a feature level, a record of the metadata log, or a stored setting.",
            help: "Stay with the release that has last run, and do there what the finding says.",
        },
        ExplainedCodes {
            codes: &[Code::VotersChanged],
            meaning: "`controller.quorum.voters` differs from the voters that the node \
                      last ran with.",
            help: "Put the former voters back. Do not delete `quorum-state`.",
        },
        ExplainedCodes {
            codes: &[
                Code::SnapshotDamaged,
                Code::SnapshotMissing,
                Code::MetadataLogCut,
                Code::MetadataLogGap,
            ],
            meaning: "The metadata log lacks records.",
            help: "Follow the finding's [steps](DOCTOR.md#a-damaged-node-of-a-cluster). If all \
                   nodes are stopped, [restore the cluster](RESTORE.md).",
        },
        ExplainedCodes {
            codes: &[Code::DuplicatePartition, Code::StrayPartition],
            meaning: "A partition is there twice, or the metadata does not assign it to the node.",
            help: "Run the command, if the finding has one: it keeps the copy with all records. \
                   Delete neither.",
        },
        ExplainedCodes {
            codes: &[Code::PartitionMissing, Code::DiskMissing],
            meaning: "A replica, or its whole log directory, is gone.",
            help: "Check the mounts. If it is gone for good, [keep the node \
                   down](DOCTOR.md#a-damaged-node-of-a-cluster) until others lead its partitions.",
        },
        ExplainedCodes {
            codes: &[
                Code::PartitionShort,
                Code::RecordsMissing,
                Code::SegmentsOverlap,
                Code::StartBeyondEnd,
            ],
            meaning: "The segments do not fit each other, or the checkpoints.",
            help: "Follow the finding. With other replicas, [keep the node \
                   down](DOCTOR.md#a-damaged-node-of-a-cluster) until they lead.",
        },
        ExplainedCodes {
            codes: &[Code::CutAtStart, Code::DamagedBatch],
            meaning: "A batch is damaged. Kafka cuts the log there, or does not notice it.",
            help: "Copy the disk, and follow the finding. With other replicas, [keep the node \
                   down](DOCTOR.md#a-damaged-node-of-a-cluster) until they lead.",
        },
        ExplainedCodes {
            codes: &[Code::WrongIndex],
            meaning: "An index does not fit its segment.",
            help: "Run the command of the finding. Kafka builds the index again.",
        },
        ExplainedCodes {
            codes: &[Code::AbortedRecordsServed],
            meaning: "A transaction index is missing or incomplete, so consumers with \
                      `read_committed` get aborted records.",
            help: "Run the command of the finding, before consumers read the partition.",
        },
        ExplainedCodes {
            codes: &[Code::CleanerDies],
            meaning: "A `cleaner-offset-checkpoint` lists a partition of another log directory. \
                      That ends the log cleaner of Kafka 4.1 and later.",
            help: "Run the command of the finding.",
        },
        ExplainedCodes {
            codes: &[Code::StrayDirectory],
            meaning: "An earlier start has renamed a partition to `-stray`. Its records are still \
                      there.",
            help: "Keep it. If its records can come back, the finding has the command.",
        },
    ],
};

pub(super) const WHAT_QUORUM_FINDS: Section = Section {
    title: "What quorum finds",
    introduction: "[`quorum`](DOCTOR.md#no-leader-is-elected) also uses the codes of `doctor`.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::FoundedSeparately],
            meaning: "The nodes began with different voters, have no voter in common, or share \
                      none of the committed records.",
            help: "Do not start these nodes together. Give `quorum` only the disks of the cluster \
                   that has the data.",
        },
        ExplainedCodes {
            codes: &[Code::LogsConflict],
            meaning: "Two logs have different records at the same offset and epoch, or the most \
                      up-to-date one lacks committed records.",
            help: "Start none of them. Copy the disks, and compare their metadata with `dump \
                   --state`.",
        },
        ExplainedCodes {
            codes: &[Code::EmptyMajority],
            meaning: "Voters without records can elect one of themselves. Do not start them.",
            help: "[Restore the cluster](RESTORE.md) from the voters that have records.",
        },
        ExplainedCodes {
            codes: &[Code::ReportUnusable],
            meaning: "A given file is damaged, too large, or not this release's `quorum --json` for \
                      one directory.",
            help: "Run `quorum --json` on that node again, with this release.",
        },
        ExplainedCodes {
            codes: &[Code::UncommittedTail],
            meaning: "A note: a leader with the most up-to-date log cuts these records. Nothing \
                      shows that they were committed.",
            help: "Give the disks of all voters: another one may show a commit.",
        },
        ExplainedCodes {
            codes: &[Code::BrokerWithoutDisk],
            meaning: "A note: the disk of a registered broker was not given, or is empty. \
                      Starting it empty can erase the other replicas.",
            help: "Give its disk or its report too. If it is lost, [restore the \
                   cluster](RESTORE.md) before the broker starts.",
        },
        ExplainedCodes {
            codes: &[Code::ObserverAhead],
            meaning: "A note: an observer has records that no given voter has.",
            help: "Give the disks of all voters. If those are lost, [a restore](RESTORE.md) can \
                   take the log of the observer.",
        },
    ],
};
