//! Explains what `dump` reports about a file.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Explanation;

pub(crate) const EXPLANATIONS: &[Explanation] = &[
    Explanation {
        codes: &[Code::BatchLength],
        meaning: "The length field of the batch is below 14, Kafka's minimum.",
        advice: "The file is corrupt, unless `dump` also reports `zeros` at the same position.",
    },
    Explanation {
        codes: &[Code::SkippedBytes, Code::NoBatchFollows],
        meaning: "The file is corrupt from this position to the next valid batch, or to its end.",
        advice: "Run `doctor --deep`.",
    },
    Explanation {
        codes: &[Code::Zeros],
        meaning: "The file ends with zeros: it was preallocated, or a crash lost its end.",
        advice: "This is normal for the last segment of a running node with `log.preallocate`. \
                 Otherwise, see `torn-batch`.",
    },
    Explanation {
        codes: &[Code::GaveUp],
        meaning: "The search for the next valid batch gave up: too many bytes looked like a batch, \
                  but had a wrong checksum.",
        advice: "Check the path. The file is not a log, or was crafted to look like one.",
    },
    Explanation {
        codes: &[Code::Magic, Code::ShortBatch],
        meaning: "The batch has an invalid magic number, or is shorter than the 61-byte header.",
        advice: "The file is corrupt. Run `doctor --deep`.",
    },
    Explanation {
        codes: &[Code::LongBatch],
        meaning: "The batch exceeds the [size limit](dump.md#memory-and-size-limits) of `dump`.",
        advice: "The length is corrupt, the topic has very large messages, or the file is a \
                 snapshot of a very large cluster.",
    },
    Explanation {
        codes: &[Code::Checksum],
        meaning: "The batch's checksum does not match its contents.",
        advice: "Run `doctor --deep`.",
    },
    Explanation {
        codes: &[Code::Offset, Code::LeaderEpoch],
        meaning: "The offset of a batch does not follow the previous batch, or its leader epoch is \
                  lower.",
        advice: "The field is corrupt, or the file was concatenated from several logs.",
    },
    Explanation {
        codes: &[Code::Record, Code::ControlRecord, Code::MetadataRecord],
        meaning: "A record cannot be decoded.",
        advice: "The file is corrupt, a defective client wrote the record, or the file is not a \
                 metadata log.",
    },
    Explanation {
        codes: &[Code::RecordOffset, Code::LastOffset],
        meaning: "The offset of a record is inconsistent with the previous record or with the \
                  batch header.",
        advice: "A defective client wrote the batch.",
    },
    Explanation {
        codes: &[Code::RecordVersion, Code::ControlRecordType],
        meaning: "The record version or the control record type is unknown to this krabka-format \
                  release.",
        advice: "Use a newer krabka-format.",
    },
    Explanation {
        codes: &[Code::NoHeader, Code::NoFooter],
        meaning: "The snapshot lacks its header or its footer.",
        advice: "If the directory has an older snapshot and all segments after it, move the \
                 damaged snapshot out of the log directory.",
    },
    Explanation {
        codes: &[Code::DamagedPartitions],
        meaning: "Some partitions have segments that are out of sequence, or have no segments.",
        advice: "The lines before this message name the partitions.",
    },
    Explanation {
        codes: &[Code::TooLargeRecords],
        meaning: "A record is too large to be held in memory. With `--state`, the cause can also \
                  be that compressed batches have [too many \
                  records](dump.md#memory-and-size-limits).",
        advice: "This program cannot verify the record. It has verified the other batches.",
    },
    Explanation {
        codes: &[Code::OldFormat],
        meaning: "The file has messages in the format of Kafka before 0.11. Only their checksums \
                  are verified.",
        advice: "This program cannot verify the content of these messages.",
    },
    Explanation {
        codes: &[Code::RecordType],
        meaning: "`bootstrap.records.bin` or `bootstrap.json` has a krabka record that `dump` does \
                  not decode, or a log has a record type from a newer Kafka version.",
        advice: "This program cannot verify the record. It has verified the other records.",
    },
    Explanation {
        codes: &[Code::NoRecords],
        meaning: "The file contains no records: it is an index or an offset checkpoint.",
        advice: "No action is needed.",
    },
    Explanation {
        codes: &[Code::UnknownFile],
        meaning: "The file does not belong in a log directory.",
        advice: "Pass a segment, a snapshot or a log directory.",
    },
    Explanation {
        codes: &[Code::NothingInIt],
        meaning: "The directory holds no file that `dump` reads.",
        advice: "Check the path, and whether the disk is mounted.",
    },
    Explanation {
        codes: &[Code::Removed],
        meaning: "The node removed the file after the directory was listed.",
        advice: "No action is needed.",
    },
    Explanation {
        codes: &[Code::Changed],
        meaning: "The file changed while it was read. With `--follow`, the node truncated the log.",
        advice: "Read the file again, or stop the node first. With `--follow`, no action is \
                 needed.",
    },
    Explanation {
        codes: &[Code::NoWholeBatch],
        meaning: "No complete batch fits within `--max-bytes`.",
        advice: "Raise `--max-bytes`.",
    },
    Explanation {
        codes: &[Code::StateTooLarge],
        meaning: "The state has [too many partitions](dump.md#large-clusters), or the process gets \
                  too little memory. The exit code is 4.",
        advice: "Add `--topic`. For more memory, raise `ulimit -v`, or leave out `--sandbox`.",
    },
    Explanation {
        codes: &[Code::MoreFaults],
        meaning: "A file has more errors than `dump` lists.",
        advice: "Fix the listed errors first.",
    },
    Explanation {
        codes: &[Code::StartNotChecked],
        meaning: "`dump --verify` checks files, not whether the node starts.",
        advice: "Run `doctor`.",
    },
    Explanation {
        codes: &[Code::OffsetNotInName],
        meaning: "The file name contains no offset, so offsets are not checked against the name.",
        advice: "Keep the name that the node gave the file.",
    },
    Explanation {
        codes: &[Code::ObserverLeftOut],
        meaning: "A krabka node has a metadata log, and also snapshots from when it was only a \
                  broker. `--state` prints the state of the log.",
        advice: "For the state of the snapshots, pass only the `observer` directory.",
    },
    Explanation {
        codes: &[Code::PartitionLog],
        meaning: "The file is the log of a topic, not of the metadata.",
        advice: "Add `--deep-iteration`, which does not work with `--topic`. With `--state`, no \
                 action is needed.",
    },
    Explanation {
        codes: &[Code::TopicNotFound],
        meaning: "The files that were read have no record that creates the topic.",
        advice: "Pass the file with that record first, or pass the whole log directory.",
    },
    Explanation {
        codes: &[Code::TimeWithoutZone],
        meaning: "`--since` or `--until` has no time zone, and is taken as UTC.",
        advice: "End the [time](dump.md#time-formats) with `Z` or an offset.",
    },
    Explanation {
        codes: &[Code::TimeNotMilliseconds],
        meaning: "The number in `--since` or `--until` looks like seconds, or is far from the \
                  present. It is taken as milliseconds.",
        advice: "Append `000` to seconds, or pass a date.",
    },
];
