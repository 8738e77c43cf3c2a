//! Explains the errors of `repair`.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Explanation;

pub(crate) const EXPLANATIONS: &[Explanation] = &[
    Explanation {
        codes: &[Code::FindingGone],
        meaning: "The disks do not have the finding that the command was printed for. They belong \
                  to another node, the node has run since, or the problem was fixed or has \
                  changed.",
        advice: "Run `doctor` again, and use the command that it prints.",
    },
    Explanation {
        codes: &[Code::MountNotConfirmed],
        meaning: "The node lacks a disk, and the empty directory may be its mount point.",
        advice: "Mount the old disk. If it is lost, mount a new one, and pass `--mounted=yes`.",
    },
    Explanation {
        codes: &[Code::StopNotConfirmed],
        meaning: "krabka has run on the directories, or they contain no files from Apache Kafka. \
                  krabka takes no lock, so `repair` cannot detect whether it is running.",
        advice: "Stop the node, and pass `--stopped=yes`.",
    },
    Explanation {
        codes: &[Code::RepairRecord],
        meaning: "The record of an earlier run of this repair is corrupt, or lists more log \
                  directories than were passed.",
        advice: "Pass all log directories. Otherwise, move the directory with that record away, \
                 and run `doctor` again.",
    },
];
