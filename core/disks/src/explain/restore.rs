//! The codes of `restore` and `--restore-from`.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const A_RESTORE: Section = Section {
    title: "A restore",
    introduction: "A refused [restore](RESTORE.md) changes no log directory.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::LeaderLacksRecords, Code::ReplicasDiffer],
            meaning: "A shorter, damaged or empty replica could lead, and the others would be \
                      cut. With the first code, the disks show that records were lost.",
            help: "Start no node, and run `restore`.",
        },
        ExplainedCodes {
            codes: &[Code::UncleanStop],
            meaning: "A broker with replicas was killed, or has lost power.",
            help: "If all nodes are stopped, give `quorum` all their disks.",
        },
        ExplainedCodes {
            codes: &[Code::KitUnusable],
            meaning: "The folder is no kit, lies in a log directory, or has a file that is \
                      damaged, too large, left from an earlier restore or of a later release.",
            help: "Copy the kit again, or collect into a new one.",
        },
        ExplainedCodes {
            codes: &[Code::StepMissing],
            meaning: "The kit lacks a report, a current plan or a receipt.",
            help: "Run the step that the message names, and merge all copies of the kit.",
        },
        ExplainedCodes {
            codes: &[Code::NoPlan],
            meaning: "A flag or a node is missing, or the disks allow no safe restore.",
            help: "See [the refusals](RESTORE.md#refusals).",
        },
        ExplainedCodes {
            codes: &[Code::LossNotAccepted],
            meaning: "The plan takes readable records out of service.",
            help: "Read which, and plan again with the printed `--accept-loss`.",
        },
        ExplainedCodes {
            codes: &[Code::NodeUnfit],
            meaning: "The directories are not those of this node, are not all of them, or have a \
                      fault that a restore does not mend.",
            help: "Check the machine and the mounts, and ask `doctor`.",
        },
        ExplainedCodes {
            codes: &[Code::NodeChanged],
            meaning: "The node has run since its disks were collected or restored.",
            help: "If the restored cluster runs, nothing is needed. Otherwise collect and \
                      plan again.",
        },
        ExplainedCodes {
            codes: &[Code::RestorePending],
            meaning: "The node has applied a plan, and has not started.",
            help: "Go on with that plan, or take it back with `restore apply --undo`.",
        },
        ExplainedCodes {
            codes: &[Code::ReplicaSetAside],
            meaning: "A damaged replica or metadata log, or a tail that Kafka would cut, goes \
                      into `__cluster_metadata-999`.",
            help: "`dump` reads it there. `doctor` says when that folder can go.",
        },
        ExplainedCodes {
            codes: &[Code::OpenTransaction],
            meaning: "A transaction has no marker in the replica that leads.",
            help: "`finish.sh` finds out whether a coordinator will end it.",
        },
        ExplainedCodes {
            codes: &[Code::CleanupHeld],
            meaning: "A restore has suspended retention and compaction, because the restored \
                      settings may be out of date. Disks fill meanwhile.",
            help: "Review the settings, and run `finish.sh --release`.",
        },
        ExplainedCodes {
            codes: &[Code::CleanupNotSuspended],
            meaning: "A note: `--restore-from` keeps retention settings that may be out of date, \
                      and Kafka deletes records by them.",
            help: "Use `restore`, which suspends retention and compaction.",
        },
        ExplainedCodes {
            codes: &[Code::SourceUnfit, Code::SourceInUse],
            meaning: "The source is damaged, empty or no metadata log directory of Apache Kafka, \
                      or its node runs.",
            help: "Stop the node, and copy it again. Or ask `quorum` without this disk.",
        },
        ExplainedCodes {
            codes: &[Code::SourceBehind],
            meaning: "A survivor has later records than the source.",
            help: "Take the log of that survivor.",
        },
        ExplainedCodes {
            codes: &[Code::NodesUnaccounted],
            meaning: "A voter or a registered broker is not exactly one of survivor and lost, or \
                      the disks of this node contradict that.",
            help: "Give `quorum` every disk that is left, and use its commands.",
        },
        ExplainedCodes {
            codes: &[Code::SurvivorsCanElect],
            meaning: "A majority of the voters keeps its log, which `--restore-from` does not replace.",
            help: "Use `restore`.",
        },
        ExplainedCodes {
            codes: &[Code::VotersBehind],
            meaning: "A majority of the voters lacks records that another node has, as backups or \
                      old disks do. They would elect a leader without those records.",
            help: "Start no node. Run `restore`, which takes the latest log.",
        },
        ExplainedCodes {
            codes: &[Code::OtherPlan],
            meaning: "The source, the reports in `--reports`, the flags or the version of the \
                      program are not those of the plan. The run would write another log than \
                      the other nodes get.",
            help: "Copy the source and all reports again. If you plan anew, begin again on every \
                   node, with empty directories.",
        },
        ExplainedCodes {
            codes: &[Code::RestoresDiffer],
            meaning: "Two nodes have different restored logs. One would erase what the cluster \
                      has acknowledged with the other.",
            help: "If no node has started, restore all of them again, by one plan and with one \
                   version. Otherwise, give `quorum` only the disks of the cluster that has run.",
        },
        ExplainedCodes {
            codes: &[Code::FormattedNotRestored],
            meaning: "The metadata log directory is formatted, but not by this restore. An init \
                      container or an earlier restore may have done that.",
            help: "Keep the node and its init container stopped, and give it a new, empty directory.",
        },
        ExplainedCodes {
            codes: &[Code::RestoreUnsound],
            meaning: "The written log does not pass the rules of `doctor`. No directory was \
                      published.",
            help: "See whether the source has changed, or the new disk is faulty.",
        },
        ExplainedCodes {
            codes: &[Code::RestoreUnfinished],
            meaning: "A restore was interrupted, so the directory may have only a part of the log.",
            help: "Run the same command again.",
        },
        ExplainedCodes {
            codes: &[Code::RestoredEmpty],
            meaning: "A note: a restored node has not started yet, and has no partitions. The log \
                      lets it lead none of them.",
            help: "Nothing.",
        },
        ExplainedCodes {
            codes: &[Code::ReplicasLost],
            meaning: "A note: these partitions have lost every sound replica that was in sync.",
            help: "See [what is lost](RESTORE.md#what-is-lost).",
        },
        ExplainedCodes {
            codes: &[Code::ReplicasNotCompared],
            meaning: "A note: the restore has not seen all partitions of these brokers. One that has \
                      lost records may lead, and the others then drop theirs.",
            help: "Ask each broker with `quorum --json --log-dir` and all its log directories, and \
                   plan again.",
        },
        ExplainedCodes {
            codes: &[Code::TopicKept, Code::TopicNotKept],
            meaning: "A note: a survivor has partitions that the source does not know.",
            help: "See [topics that the source lacks](RESTORE.md#topics-that-the-source-lacks).",
        },
        ExplainedCodes {
            codes: &[Code::UncleanElectionOff],
            meaning: "A note: an unclean election could choose an empty replica, so the restored \
                      log turns it off.",
            help: "Turn it on again once all replicas are in sync.",
        },
        ExplainedCodes {
            codes: &[Code::NotRestored],
            meaning: "A note: with `--ignore-formatted`, a metadata log directory that is restored \
                      already stays as it is.",
            help: "Nothing, if this is the same restore again.",
        },
    ],
};
