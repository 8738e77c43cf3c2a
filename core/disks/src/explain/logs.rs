//! The codes that only the log of a node shows.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const WHAT_A_LOG_SHOWS: Section = Section {
    title: "What doctor finds in a log",
    introduction: "For a [log](DOCTOR.md#start-from-the-log), `doctor` also uses the other codes.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::NoCauseInLog],
            meaning: "The last start came up, has not ended, or has an error that this program does \
                      not know. Or the log lacks the beginning of the start, or has an unknown format.",
            help: "Give the whole log of the failed start. Run `check` on the configuration, and \
                   `doctor` on the disks.",
        },
        ExplainedCodes {
            codes: &[Code::ControllerUnreachable],
            meaning: "The node cannot connect to a controller.",
            help: "Read that controller's log. Check its address in the list of voters, its listener, \
                   and the network between the two.",
        },
        ExplainedCodes {
            codes: &[Code::NoLeader],
            meaning: "The node finds no leader of the controllers, and its log does not show why.",
            help: "Read the logs of all controllers, and run `check` on their configurations. Then stop \
                   them, and run `quorum` on their disks. Format no node.",
        },
        ExplainedCodes {
            codes: &[Code::TlsHandshake],
            meaning: "TLS between two nodes fails.",
            help: "Each certificate needs the hosts at which its node is reached, and an authority that \
                   all trust stores have.",
        },
        ExplainedCodes {
            codes: &[Code::JavaUnfit],
            meaning: "Java is missing, is too old, or cannot run on this machine.",
            help: "Use Java 17 or later, built for this processor.",
        },
    ],
};
