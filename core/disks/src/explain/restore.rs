//! Explanations of the codes of `restore`.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const RESTORE: Section = Section {
    title: "Errors and notes from restore",
    introduction: "A refused [restore](../guide/restore.md) changes no log directory.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::LeaderLacksRecords, Code::ReplicasDiffer],
            meaning: "A shorter, corrupt or empty replica could become leader, and the other \
                      replicas would be truncated. With `leader-lacks-records`, the disks show \
                      that records were lost.",
            help: "Do not start any node. Run `restore`.",
        },
        ExplainedCodes {
            codes: &[Code::UncleanStop],
            meaning: "A broker with replicas was killed, or has lost power.",
            help: "If all nodes are stopped, run `quorum` on all their disks.",
        },
        ExplainedCodes {
            codes: &[Code::KitUnusable],
            meaning: "The directory is not a kit, or is inside a log directory. Or one of its \
                      files is corrupt, too large, left over from an earlier restore, or from a \
                      newer krabka-format release.",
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
            help: "Add the flag, or collect the node, that [the refusal](restore.md#refusals) names.",
        },
        ExplainedCodes {
            codes: &[Code::LossNotAccepted],
            meaning: "The plan takes readable records out of service.",
            help: "Review the listed records, and run `restore plan` again with the printed \
                   `--accept-loss`.",
        },
        ExplainedCodes {
            codes: &[Code::OldRecordsNotAccepted],
            meaning: "The restored cluster may serve deleted records again.",
            help: "Review the kit's `delete-records.json`, and run `restore plan` again with the \
                   printed `--accept-old-records`. `restore verify` prints the command that deletes \
                   the records again.",
        },
        ExplainedCodes {
            codes: &[Code::NodeUnfit],
            meaning: "The directories belong to another node, some of the node's directories are \
                      missing, or they have an error that a restore does not fix.",
            help: "Check the machine and the mounts, and run `doctor`.",
        },
        ExplainedCodes {
            codes: &[Code::NodeChanged],
            meaning: "The node has run since its disks were collected or restored.",
            help: "If the restored cluster is running, no action is needed. Otherwise, run \
                   `restore collect` and `restore plan` again.",
        },
        ExplainedCodes {
            codes: &[Code::RestorePending],
            meaning: "The node has applied a plan, and has not started.",
            help: "Continue with that plan, or revert it with `restore apply --undo`.",
        },
        ExplainedCodes {
            codes: &[Code::ReplicaSetAside],
            meaning: "A corrupt replica or metadata log, or a tail that Kafka would truncate, is \
                      moved to the repair folder, `__cluster_metadata-999`.",
            help: "`dump` can read it there. `doctor` reports when the repair folder can be \
                   removed.",
        },
        ExplainedCodes {
            codes: &[Code::OpenTransaction],
            meaning: "A transaction has no commit or abort marker in the leader replica.",
            help: "`finish.sh` finds out whether a coordinator will end it.",
        },
        ExplainedCodes {
            codes: &[Code::CleanupHeld],
            meaning: "A restore has suspended retention and compaction, because the restored \
                      settings may be out of date. Disks fill meanwhile.",
            help: "Review the settings, and run `finish.sh --release`.",
        },
        ExplainedCodes {
            codes: &[Code::SourceUnfit],
            meaning: "The latest metadata log has an unknown metadata.version or too many segments, \
                      or its epochs cannot be raised.",
            help: "Keep all disks as they are. For an unknown version, use a later krabka-format.",
        },
        ExplainedCodes {
            codes: &[Code::VotersBehind],
            meaning: "A majority of the voters lacks records that another node has, as happens \
                      with backups or old disks. They would elect a leader without those records.",
            help: "Do not start any node. Run `restore`, which uses the most recent log.",
        },
        ExplainedCodes {
            codes: &[Code::RestoresDiffer],
            meaning: "Two nodes have different restored logs. One would erase what the cluster \
                      has acknowledged with the other.",
            help: "If no node has started, restore all nodes again with the same plan and \
                   krabka-format release. Otherwise, run `quorum` only on the disks of the \
                   cluster that has run.",
        },
        ExplainedCodes {
            codes: &[Code::RestoreUnfinished],
            meaning: "`--restore-from` of 0.9.0 or earlier was interrupted, so the directory may \
                      have only a part of the log. No node has run on it.",
            help: "Keep all nodes stopped. Move its contents out of the log directories, and run \
                   `restore` on all nodes.",
        },
        ExplainedCodes {
            codes: &[Code::RestoredEmpty],
            meaning: "A note: a restored node has not started yet, and has no partitions. The \
                      restored metadata does not let it lead any partition.",
            help: "No action is needed.",
        },
        ExplainedCodes {
            codes: &[Code::ReplicasLost],
            meaning: "A note: these partitions have no intact replica left from their ISR.",
            help: "`forecast.txt` in the kit lists [what is lost](restore.md#what-is-lost). If another disk has \
                   survived, collect it and plan again.",
        },
        ExplainedCodes {
            codes: &[Code::ReplicasNotCompared],
            meaning: "A note: the restore has not inspected all partitions of these brokers. A \
                      replica that has lost records may become leader, and the other replicas \
                      then drop those records too.",
            help: "Collect all log directories of each broker, and plan again.",
        },
        ExplainedCodes {
            codes: &[Code::TopicKept, Code::TopicNotKept],
            meaning: "A note: a survivor has partitions that are missing from the source's \
                      metadata.",
            help: "The note says whether the plan [keeps the topic](restore.md#topics-missing-from-the-source). \
                   Keep your backup of the survivors until you have checked its records.",
        },
    ],
};
