//! Explanations of the codes of `repair`.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const REPAIR: Section = Section {
    title: "Errors from repair",
    introduction: "A refused [repair](../guide/diagnose.md#repair-the-node) moves nothing. If the node is running, \
                   the code is `locked`.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::FindingGone],
            meaning: "The disks do not have the finding that the command was printed for. They \
                      belong to another node, the node has run since, or the problem was fixed \
                      or has changed.",
            help: "Run `doctor` again, and use the command that it prints.",
        },
        ExplainedCodes {
            codes: &[Code::MountNotConfirmed],
            meaning: "The node lacks a disk, and the empty directory may be its mount point.",
            help: "Mount the old disk. If it is lost, mount a new one, and pass `--mounted=yes`.",
        },
        ExplainedCodes {
            codes: &[Code::StopNotConfirmed],
            meaning: "krabka has run on the directories, or they contain no files from Apache \
                      Kafka. krabka takes no lock, so `repair` cannot detect whether it is \
                      running.",
            help: "Stop the node, and pass `--stopped=yes`.",
        },
        ExplainedCodes {
            codes: &[Code::RepairRecord],
            meaning: "The record of an earlier run of this repair is corrupt, or lists more log \
                      directories than were passed.",
            help: "Pass all log directories. Otherwise, move the directory with that record \
                   away, and run `doctor` again.",
        },
    ],
};
