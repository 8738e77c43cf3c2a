//! Explanations of the codes that `doctor` reports only for server logs.

use krabka_format_formatter::Code;

use super::{ExplainedCodes, Section};

pub(super) const SERVER_LOG_FINDINGS: Section = Section {
    title: "Findings from server logs",
    introduction: "For a [log](../guide/diagnose.md#read-the-log), `doctor` also uses the other codes.",
    rows: &[
        ExplainedCodes {
            codes: &[Code::NoCauseInLog],
            meaning: "The last start succeeded, is still in progress, or failed with an \
                      unrecognized error. Or the log lacks the beginning of the start, or has an \
                      unknown format.",
            help: "Pass the complete log of the failed start. Run `check` on the configuration, \
                   and `doctor` on the disks.",
        },
        ExplainedCodes {
            codes: &[Code::ControllerUnreachable],
            meaning: "The node cannot connect to a controller.",
            help: "Read that controller's log. Check its address in the list of voters, its listener, \
                   and the network between the two.",
        },
        ExplainedCodes {
            codes: &[Code::NoLeader],
            meaning: "The node cannot find the quorum leader, and its log does not show why.",
            help: "Read the logs of all controllers, and run `check` on their configurations. \
                   Then stop them, and run `quorum` on their disks. Do not format any node.",
        },
        ExplainedCodes {
            codes: &[Code::TlsHandshake],
            meaning: "The TLS handshake between two nodes fails.",
            help: "Each certificate must cover its node's hostnames, and be signed by a CA that \
                   is in every trust store.",
        },
        ExplainedCodes {
            codes: &[Code::JavaUnfit],
            meaning: "Java is missing, is too old or too new, or cannot run on this machine.",
            help: "Use Java 17 or later, built for this CPU architecture. Before Kafka 3.9.1, SASL \
                   fails on Java 23 and later.",
        },
    ],
};
