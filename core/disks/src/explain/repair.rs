//! The codes of `repair`.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const A_REPAIR: Section = Section {
    title: "A repair",
    introduction: "A refused [repair](DOCTOR.md#remedies) moves nothing. A running node gives \
                   `locked`.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::FindingGone],
            meaning: "The disks do not have the finding that the command was printed for. They \
                      are another node's, the node has run since, or something else has mended or \
                      changed the fault.",
            help: "Run `doctor` again, and use its command. For `--old-log`, check `KEPT`, or ask \
                   `quorum` for a new plan.",
        },
        ExplainedCodes {
            codes: &[Code::MountNotConfirmed],
            meaning: "The node lacks a disk, and the empty directory may be its mount point.",
            help: "Mount the old disk. If it is lost, mount a new one, and give `--mounted=yes`.",
        },
        ExplainedCodes {
            codes: &[Code::StopNotConfirmed],
            meaning: "krabka has run on the directories, or they have no file of Apache Kafka. \
                      krabka takes no lock, so `repair` cannot see whether it runs.",
            help: "Stop the node, and give `--stopped=yes`.",
        },
        ExplainedCodes {
            codes: &[Code::RepairRecord],
            meaning: "The record of an earlier run of this command is damaged, or names more log \
                      directories than were given.",
            help: "Give all log directories. Otherwise, move the folder of the record away, and \
                   run `doctor` again.",
        },
    ],
};
