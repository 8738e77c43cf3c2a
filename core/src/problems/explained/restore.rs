//! The codes of `--restore-from`.

use super::{Row, Section};
use crate::Code;

pub(super) const A_RESTORE: Section = Section {
    title: "A restore",
    introduction: "A refused [restore](RESTORE.md) writes nothing.",
    rows: &[
        Row {
            codes: &[Code::SourceUnfit, Code::SourceInUse],
            meaning: "The source is damaged, empty or no metadata log directory of Apache Kafka, \
                      or its node runs.",
            help: "Stop the node, and copy it again. Or ask `quorum` without this disk.",
        },
        Row {
            codes: &[Code::SourceBehind],
            meaning: "A survivor has later records than the source.",
            help: "Take the log of that survivor.",
        },
        Row {
            codes: &[Code::NodesUnaccounted],
            meaning: "A voter or a registered broker is not exactly one of survivor and lost, or \
                      the disks of this node contradict that.",
            help: "Give `quorum` every disk that is left, and use its commands.",
        },
        Row {
            codes: &[Code::SurvivorsCanElect],
            meaning: "A majority of the voters keeps its log, so the quorum needs no restore.",
            help: "Ask `quorum` how to start them.",
        },
        Row {
            codes: &[Code::VotersBehind],
            meaning: "A majority of the voters lacks records that another node has, as backups or \
                      old disks do. They would elect a leader without those records.",
            help: "Start no node. Follow the steps of `quorum`, which restore from the latest log.",
        },
        Row {
            codes: &[Code::OtherPlan],
            meaning: "The source, the answers in `--reports`, the flags or the version of the \
                      program are not those of the plan. The run would write another log than \
                      the other nodes get.",
            help: "Copy the source and all answers again. If you plan anew, begin again on every \
                   node, with empty directories.",
        },
        Row {
            codes: &[Code::RestoresDiffer],
            meaning: "Two nodes have different restored logs. One would erase what the cluster \
                      has acknowledged with the other.",
            help: "If no node has started, restore all of them again, by one plan and with one \
                   version. Otherwise, give `quorum` only the disks of the cluster that has run.",
        },
        Row {
            codes: &[Code::FormattedNotRestored],
            meaning: "The metadata log directory is formatted, but not by this restore. An init \
                      container or an earlier restore may have done that.",
            help: "Keep the node and its init container stopped, and give it a new, empty directory.",
        },
        Row {
            codes: &[Code::RestoreUnsound],
            meaning: "The written log does not pass the rules of `doctor`. No directory was \
                      published.",
            help: "See whether the source has changed, or the new disk is faulty.",
        },
        Row {
            codes: &[Code::RestoreUnfinished],
            meaning: "A restore was interrupted, so the directory may have only a part of the log.",
            help: "Run the same command again.",
        },
        Row {
            codes: &[Code::RestoredEmpty],
            meaning: "A note: a restored node has not started yet, and has no partitions. The log \
                      lets it lead none of them.",
            help: "Nothing.",
        },
        Row {
            codes: &[Code::ReplicasLost],
            meaning: "A note: these partitions have lost every sound replica that was in sync.",
            help: "See [what is lost](RESTORE.md#what-is-lost).",
        },
        Row {
            codes: &[Code::ReplicasNotCompared],
            meaning: "A note: the restore has not seen all partitions of these brokers. One that has \
                      lost records may lead, and the others then drop theirs.",
            help: "Ask each broker with `quorum --json --log-dir` and all its log directories, and \
                   plan again.",
        },
        Row {
            codes: &[Code::TopicKept, Code::TopicNotKept],
            meaning: "A note: a survivor has partitions that the source does not know.",
            help: "See [topics that the source lacks](RESTORE.md#topics-that-the-source-lacks).",
        },
        Row {
            codes: &[Code::UncleanElectionOff],
            meaning: "A note: an unclean election could choose an empty replica, so the restored \
                      log turns it off.",
            help: "Turn it on again once all replicas are in sync.",
        },
        Row {
            codes: &[Code::NotRestored],
            meaning: "A note: with `--ignore-formatted`, a metadata log directory that is restored \
                      already stays as it is.",
            help: "Nothing, if this is the same restore again.",
        },
    ],
};
