//! Explains the errors and notes of `restore`.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Explanation;

pub(crate) const EXPLANATIONS: &[Explanation] = &[
    Explanation {
        codes: &[Code::KitUnusable],
        meaning: "The directory is not a kit, or is inside a log directory. Or one of its files is \
                  corrupt, too large, left over from an earlier restore, or from a newer \
                  krabka-format release.",
        advice: "Copy the kit again, or collect into a new one.",
    },
    Explanation {
        codes: &[Code::StepMissing],
        meaning: "The kit lacks a report, a current plan or a receipt.",
        advice: "Run the step that the message names, and merge all copies of the kit.",
    },
    Explanation {
        codes: &[Code::NoPlan],
        meaning: "A flag or a node is missing, or the disks allow no safe restore.",
        advice: "Add the flag, or collect the node, that [the refusal](restore.md#refusals) names.",
    },
    Explanation {
        codes: &[Code::LossNotAccepted],
        meaning: "The plan takes readable records out of service.",
        advice: "Review the listed records, and run `restore plan` again with the printed \
                 `--accept-loss`.",
    },
    Explanation {
        codes: &[Code::OldRecordsNotAccepted],
        meaning: "The restored cluster may serve deleted records again.",
        advice: "Review the kit's `delete-records.json`, and run `restore plan` again with the \
                 printed `--accept-old-records`. `restore verify` prints the command that deletes \
                 the records again.",
    },
    Explanation {
        codes: &[Code::NodeUnfit],
        meaning: "The directories belong to another node, some of the node's directories are \
                  missing, or they have an error that a restore does not fix.",
        advice: "Check the machine and the mounts, and run `doctor`.",
    },
    Explanation {
        codes: &[Code::NodeChanged],
        meaning: "The node has run since its disks were collected or restored.",
        advice: "If the restored cluster is running, no action is needed. Otherwise, run `restore \
                 collect` and `restore plan` again.",
    },
    Explanation {
        codes: &[Code::RestorePending],
        meaning: "The node has applied a plan, and has not started.",
        advice: "Continue with that plan, or revert it with `restore apply --undo`.",
    },
    Explanation {
        codes: &[Code::ReplicaSetAside],
        meaning: "A corrupt replica or metadata log, or a tail that Kafka would truncate, is moved \
                  to the repair folder, `__cluster_metadata-999`.",
        advice: "`dump` can read it there. `doctor` reports when the repair folder can be removed.",
    },
    Explanation {
        codes: &[Code::OpenTransaction],
        meaning: "A transaction has no commit or abort marker in the leader replica.",
        advice: "`finish.sh` finds out whether a coordinator will end it.",
    },
    Explanation {
        codes: &[Code::SourceUnfit],
        meaning: "The latest metadata log has an unknown metadata.version or too many segments, or \
                  its epochs cannot be raised.",
        advice: "Keep all disks as they are. For an unknown version, use a later krabka-format.",
    },
    Explanation {
        codes: &[Code::ReplicasLost],
        meaning: "A note: these partitions have no intact replica left from their ISR.",
        advice: "`forecast.txt` in the kit lists [what is lost](restore.md#what-is-lost). If \
                 another disk has survived, collect it and plan again.",
    },
    Explanation {
        codes: &[Code::ReplicasNotCompared],
        meaning: "A note: the restore has not inspected all partitions of these brokers. A replica \
                  that has lost records may become leader, and the other replicas then drop those \
                  records too.",
        advice: "Collect all log directories of each broker, and plan again.",
    },
    Explanation {
        codes: &[Code::TopicKept, Code::TopicNotKept],
        meaning: "A note: a survivor has partitions that are missing from the source's metadata.",
        advice: "The note says whether the plan [keeps the \
                 topic](restore.md#topics-missing-from-the-source). Keep your backup of the \
                 survivors until you have checked its records.",
    },
];
