//! Explains the causes that only a server log shows.

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Explanation;

pub(crate) const EXPLANATIONS: &[Explanation] = &[
    Explanation {
        codes: &[Code::NoCauseInLog],
        meaning: "The last start succeeded, is still in progress, or failed with an unrecognized \
                  error. Or the log lacks the beginning of the start, or has an unknown format.",
        advice: "Pass the complete log of the failed start. Run `check` on the configuration, and \
                 `doctor` on the disks.",
    },
    Explanation {
        codes: &[Code::FatalError],
        meaning: "krabka has exited with an error that `doctor` only quotes.",
        advice: "Correct the flag or the setting that the error names. Run `check` on the \
                 configuration, and `doctor` on the disks.",
    },
    Explanation {
        codes: &[Code::ControllerUnreachable],
        meaning: "The node cannot connect to a controller.",
        advice: "Read that controller's log. Check its address in the list of voters, its \
                 listener, and the network between the two.",
    },
    Explanation {
        codes: &[Code::NoLeader],
        meaning: "The node cannot find the quorum leader, and its log does not show why.",
        advice: "Read the logs of all controllers, and run `check` on their configurations. Then \
                 stop them, and run `quorum` on their disks. Do not format any node.",
    },
    Explanation {
        codes: &[Code::TlsHandshake],
        meaning: "The TLS handshake between two nodes fails.",
        advice: "Each certificate must cover its node's hostnames, and be signed by a CA that is \
                 in every trust store.",
    },
    Explanation {
        codes: &[Code::JavaUnfit],
        meaning: "Java is missing, is too old or too new, or cannot run on this machine.",
        advice: "Use Java 17 or later, built for this CPU architecture. Before Kafka 3.9.1, SASL \
                 fails on Java 23 and later.",
    },
];
